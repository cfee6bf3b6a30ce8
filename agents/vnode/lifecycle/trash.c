// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * To the replicated log, a kept replica is one whose machine is off, so opening it again is a restart.
 * A file marks it, because virtual nodes must also work without the store. Each machine counts the
 * days by its own clock, so one wrong clock erases only one copy.
 */
#include "trash.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/daemon/log.h>
#include <common/secure/file_batch.h>

#include "registry.h"

/* Its text is "FORMAT SECONDS NAME". */
#define MARK_FILE "%016" PRIx64 ".out"

static constexpr unsigned int MARK_FORMAT = 1;
static constexpr size_t MARK_SIZE = WIRE_VN_NAME_MAX + 64;

static const char *mark_path(const struct vnoded *d, uint64_t group, char out[AGENT_PATH_MAX])
{
	snprintf(out, AGENT_PATH_MAX, "%s/" MARK_FILE, d->config.agent.data_dir, group);
	return out;
}

static bool is_stored(struct vnoded *d, uint64_t group)
{
	return order_group_next(d->order, group - 1) == group;
}

bool replica_is_closed(struct vnoded *d, uint64_t group)
{
	return is_stored(d, group) && !replica_by_id(d, group);
}

static struct trashed *trash_new(struct vnoded *d, uint64_t group, struct bytes name)
{
	struct trashed *k = calloc(1, sizeof(*k));

	xassert(k);
	k->d = d;
	k->group = group;
	k->deleted_s = env_wall(vnoded_env(d)) / ENV_SEC;
	string_set(k->name, sizeof(k->name), name);
	cds_list_add_tail(&k->node, &d->lifecycle->trash);
	return k;
}

static void mark_update(struct trashed *k);

static void mark_written(void *ctx, int err, const char *reason)
{
	struct trashed *k = ctx;

	k->writing = false;
	k->durable = !err;
	if (k->fate == TRASH_FREE)
		free(k);
	else if (k->fate == TRASH_REOPEN)
		mark_update(k);
}

static void removal_log(void *ctx, int err, const char *reason)
{
	if (err)
		log_say(ENV_WARN, "cannot remove %s", reason);
}

/* A mark that returned after a crash would close a live replica, so that is opened only now. */
static void mark_removed(void *ctx, int err, const char *reason)
{
	struct trashed *k = ctx;
	struct vnoded *d = k->d;

	removal_log(NULL, err, reason);
	k->writing = false;
	if (k->fate == TRASH_KEEP ||
	    (k->fate == TRASH_REOPEN && replica_by_name(d, bytes_str(k->name)))) {
		k->fate = TRASH_KEEP;
		mark_update(k);
		return;
	}
	if (k->fate == TRASH_REOPEN) {
		cds_list_del(&k->node);
		if (replica_is_closed(d, k->group))
			replica_open(d, k->group);
	}
	free(k);
}

/* Make the file agree with the fate of @k. */
static void mark_update(struct trashed *k)
{
	char path[AGENT_PATH_MAX], text[MARK_SIZE];

	if (k->writing || (k->durable && k->fate == TRASH_KEEP))
		return;
	k->writing = true;
	k->durable = false;
	mark_path(k->d, k->group, path);
	snprintf(text, sizeof(text), "%u %" PRIu64 " %s", MARK_FORMAT, k->deleted_s, k->name);
	if (k->fate == TRASH_KEEP)
		file_write_later(path, 0600, bytes_str(text), mark_written, k);
	else
		file_remove_later(path, mark_removed, k);
}

static void trash_forget(struct vnoded *d, struct trashed *k)
{
	char path[AGENT_PATH_MAX];

	file_remove_later(mark_path(d, k->group, path), removal_log, NULL);
	cds_list_del(&k->node);
	k->fate = TRASH_FREE;
	if (!k->writing)
		free(k);
}

static int mark_read(struct vnoded *d, uint64_t group)
{
	char path[AGENT_PATH_MAX], text[MARK_SIZE] = "", *name = text;
	int fd = open(mark_path(d, group, path), O_RDONLY | O_CLOEXEC);
	int err = fd < 0 || read(fd, text, sizeof(text) - 1) < 0 ? -errno : 0;
	uint64_t deleted_s = 0;
	struct trashed *k;

	if (fd >= 0)
		close(fd);
	if (err)
		return err == -ENOENT ? 0 : agent_fail_errno(path, err);
	if (strtoul(text, &name, 10) == MARK_FORMAT)
		deleted_s = strtoull(name, &name, 10);
	if (!deleted_s || name[0] != ' ' || !name[1])
		return agent_fail(
			path,
			"it is damaged or of a later release; remove it to open that deleted replica again");
	k = trash_new(d, group, bytes_str(name + 1));
	k->deleted_s = deleted_s;
	k->durable = true;
	return 0;
}

int trash_begin(struct vnoded *d)
{
	for (uint64_t id = 0; (id = order_group_next(d->order, id));) {
		if (mark_read(d, id))
			return -1;
	}
	return 0;
}

void trash_end(struct vnoded *d)
{
	struct trashed *k, *next;

	cds_list_for_each_entry_safe(k, next, &d->lifecycle->trash, node)
		free(k);
}

struct trashed *trash_find(struct vnoded *d, uint64_t group)
{
	struct trashed *k;

	cds_list_for_each_entry(k, &d->lifecycle->trash, node) {
		if (k->group == group)
			return k;
	}
	return NULL;
}

bool trash_expired(const struct vnoded *d, uint64_t deleted_s)
{
	return env_wall(vnoded_env(d)) / ENV_SEC >= deleted_s + WIRE_DEPLOY_KEPT_SECONDS;
}

bool trash_add(struct vnoded *d, uint64_t group, struct bytes name)
{
	struct replica *r = replica_by_id(d, group);
	struct trashed *k = trash_find(d, group);

	if (!is_stored(d, group))
		return true;
	k = k ?: trash_new(d, group, name);
	if (r) {
		log_say(ENV_INFO, "%s: the virtual node was deleted", k->name);
		monitor_deleted(r);
		replica_close(r, false);
	}
	k->fate = TRASH_KEEP;
	mark_update(k);
	return k->durable;
}

void trash_erase(struct vnoded *d, uint64_t group)
{
	struct trashed *k = trash_find(d, group);

	if (replica_drop(d, group) == ORDER_OK)
		replied_delete(d->config.agent.run_dir, group);
	if (!k)
		return;
	log_say(ENV_INFO, "%s: the data of the deleted replica is erased", k->name);
	trash_forget(d, k);
}

void trash_reopen(struct vnoded *d, struct trashed *k)
{
	if (k->fate == TRASH_REOPEN)
		return;
	log_say(ENV_INFO, "%s: the virtual node is brought back", k->name);
	k->fate = TRASH_REOPEN;
	mark_update(k);
}

void trash_poll(struct vnoded *d)
{
	struct trashed *k, *next;

	cds_list_for_each_entry_safe(k, next, &d->lifecycle->trash, node) {
		/* Damaged storage has been set aside with it. */
		if (d->store && !replica_is_closed(d, k->group))
			trash_forget(d, k);
		else if (listing_purged(d->agent.desired, k->group) ||
			 trash_expired(d, k->deleted_s))
			trash_erase(d, k->group);
		else
			mark_update(k);
	}
}
