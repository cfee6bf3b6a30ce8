// SPDX-License-Identifier: GPL-2.0-or-later
#include "damage.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/daemon/log.h>
#include <common/store/store_disk.h>

#define LOOK_NS (500 * ENV_MS)

/* Folders in the data folder. This one is empty, and says what a damaged store cannot: r >= 3. */
#define REPLICATED "replicated"
/* The store is to go in here; then it gets the next name. */
#define GIVEN_UP   "damaged.new"
#define SET_ASIDE  "damaged"

static const char *path_of(const struct damage *d, const char *name, char *out)
{
	snprintf(out, AGENT_PATH_MAX, "%s/%s", d->agent->config->data_dir, name);
	return out;
}

static bool exists(const struct damage *d, const char *name)
{
	char path[AGENT_PATH_MAX];

	return !access(path_of(d, name, path), F_OK);
}

static bool make(const struct damage *d, const char *name)
{
	char path[AGENT_PATH_MAX];

	return !mkdir(path_of(d, name, path), 0700) || errno == EEXIST;
}

/* Begun again after a crash at any point: no half of a store is ever opened. */
static int move_files(int dir)
{
	static const char *const names[] = { "store.log", "store.db-wal", "store.db-shm",
					     STORE_DISK_ROCKSDB, "store.db" };
	char to[AGENT_PATH_MAX];

	if (fsync(dir))
		return -errno;
	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
		snprintf(to, sizeof(to), GIVEN_UP "/%s", names[i]);
		if (renameat(dir, names[i], dir, to) && errno != ENOENT)
			return -errno;
	}
	return fsync(dir) || renameat(dir, GIVEN_UP, dir, SET_ASIDE) || fsync(dir) ? -errno : 0;
}

static int set_aside(const struct damage *d)
{
	const char *folder = d->agent->config->data_dir;
	int dir = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC), err;

	if (dir < 0)
		return agent_fail_errno(folder, -errno);
	err = move_files(dir);
	close(dir);
	if (err)
		return agent_fail_errno("the damaged store cannot be set aside", err);
	log_say(ENV_WARN,
		"the damaged store is in %s/" SET_ASIDE "; keys are copied from the others",
		folder);
	return 0;
}

int damage_open(struct damage *d, struct agent *a, uint64_t table_max, uint64_t sqlite_max)
{
	int err;

	d->agent = a;
	if (exists(d, GIVEN_UP) && set_aside(d))
		return -1;
	d->rejoins = exists(d, SET_ASIDE);
	d->replicated = exists(d, REPLICATED);
	err = agent_disk(a, table_max, sqlite_max);
	d->found = err == -EBADMSG;
	return err ? -1 : 0;
}

/* Why the store cannot be given up; NULL: it can. */
static const char *hindrance(const struct damage *d)
{
	if (!d->replicated)
		return "with fewer than three replicas, no other node can take its keys over";
	if (exists(d, SET_ASIDE))
		return "so was the one before; check the disk, then remove the directory '" SET_ASIDE
		       "'";
	return NULL;
}

static void look(void *ctx)
{
	struct damage *d = ctx;
	struct ring_view view;
	const char *why;

	env_timer_set(env_uv_env(d->agent->env), &d->timer, LOOK_NS);
	node_view(d->node, &view);
	if (!d->replicated && view.complete && view.replicas >= 3)
		d->replicated = make(d, REPLICATED);
	if (!d->agent->disk || !store_disk_damaged(d->agent->disk))
		return;
	why = hindrance(d);
	if (!why && view.state == RING_OWNER && view.leases <= view.replicas / 2)
		why = "too few other replicas are running to copy from";
	if (!why)
		env_uv_stop(d->agent->env, 1);
	else if (!d->stays)
		log_say(ENV_ERR, "the store is damaged, and serves only what it can read: %s", why);
	d->stays = true;
}

void damage_watch(struct damage *d, struct node *node)
{
	d->node = node;
	d->timer = (struct env_timer){ .fire = look, .ctx = d };
	env_timer_set(env_uv_env(d->agent->env), &d->timer, 0);
}

void damage_failed(struct damage *d)
{
	const char *why;

	if (!d->found && !(d->agent && d->agent->disk && store_disk_damaged(d->agent->disk)))
		return;
	why = hindrance(d);
	if (!why && !make(d, GIVEN_UP))
		why = "its directory is not writable";
	log_say(ENV_ERR, "the store is damaged: %s",
		why ?: "the next start replaces it with copies from the others");
}
