// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A version applies at once and is saved in the background, so that a full or stalled disk does
 * not delay a revocation. The file is the machine's name, padded with zeros, and the state.
 */
#include "source.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <kv/acl/acl.h>

#include "maintenance.h"

#define FRESH_NS (5 * ENV_SEC)

/**
 * struct desired - an agent's copy
 * @host: the agent
 * @state: the current version
 * @machine: the machine's name in xosd
 * @watches: the reconcilers
 * @fresh_until_ns: 0 before the first desired_confirm()
 * @expires_ns: 0 before the first desired_renew()
 * @saving: version of the last desired_image()
 * @saved: version of the file
 * @count: counters
 */
struct desired {
	struct grid_host *host;
	struct desired_state *state;
	char machine[DESIRED_MACHINE_MAX];
	struct cds_list_head watches;
	uint64_t fresh_until_ns;
	uint64_t expires_ns;
	uint64_t saving;
	uint64_t saved;
	struct desired_counters count;
};

void desired_check(const struct desired *d)
{
	xassert(d->saved <= d->saving && d->saving <= d->state->version);
	xassert(!d->fresh_until_ns || d->fresh_until_ns <= env_now(d->host->env) + FRESH_NS);
}

int desired_create(struct grid_host *host, struct bytes image, struct desired **out)
{
	struct desired *d;
	int err;

	if (image.len && image.len <= DESIRED_MACHINE_MAX)
		return -EBADMSG;
	d = calloc(1, sizeof(*d));
	if (!d)
		return -ENOMEM;
	if (image.len) {
		memcpy(d->machine, image.data, DESIRED_MACHINE_MAX - 1);
		image = bytes_of(image.data + DESIRED_MACHINE_MAX, image.len - DESIRED_MACHINE_MAX);
	}
	err = desired_state_decode(image, &d->state);
	if (err) {
		free(d);
		return err;
	}
	d->host = host;
	d->saved = d->saving = d->state->version;
	CDS_INIT_LIST_HEAD(&d->watches);
	*out = d;
	return 0;
}

struct buf desired_image(struct desired *d)
{
	size_t len = sizeof(d->machine) + d->state->encoded.len;
	struct buf image = buf_of(malloc(len), len);

	d->saving = d->state->version;
	if (image.data) {
		buf_append(&image, d->machine, sizeof(d->machine));
		buf_append(&image, d->state->encoded.data, d->state->encoded.len);
	}
	return image;
}

void desired_image_saved(struct desired *d, const char *failure)
{
	if (failure) {
		d->count.save_failed++;
		health_set(
			d->host->health, HEALTH_desired_state, HEALTH_WARNING,
			"cannot save the grid's desired state (%s), so a restart would begin with "
			"older settings; check the disk",
			failure);
		return;
	}
	d->saved = d->saving;
	health_unset(d->host->health, HEALTH_desired_state, "the grid's desired state is saved");
	desired_check(d);
}

static void save(struct desired *d)
{
	desired_check(d);
	if (d->state->encoded.len)
		d->host->ops->save(d->host);
}

void desired_destroy(struct desired *d)
{
	if (!d)
		return;
	/* Reconcilers that outlive the copy can still unlink themselves. */
	cds_list_del(&d->watches);
	free(d->state);
	free(d);
}

/* A callback may remove any watch. */
static void notify(struct desired *d)
{
	CDS_LIST_HEAD(pending);

	cds_list_splice(&d->watches, &pending);
	CDS_INIT_LIST_HEAD(&d->watches);
	while (!cds_list_empty(&pending)) {
		struct desired_watch *w =
			cds_list_first_entry(&pending, struct desired_watch, node);

		cds_list_del(&w->node);
		cds_list_add_tail(&w->node, &d->watches);
		if (w->changed)
			w->changed(w->ctx);
	}
}

void desired_adopt(struct desired *d, struct desired_state *s, bool fresh)
{
	struct desired_state *old = d->state;

	/* No revocation is undone, and only the store can replace the state with another grid's. */
	xassert(s->origin == old->origin ? s->version >= old->version : fresh || !old->version);
	if (s->origin != old->origin)
		d->saved = d->saving = 0;
	if (fresh)
		d->fresh_until_ns = env_now(d->host->env) + FRESH_NS;
	d->state = s;
	d->count.versions++;
	save(d);
	notify(d);
	free(old);
}

void desired_confirm(struct desired *d)
{
	bool was_fresh = desired_fresh(d);

	d->fresh_until_ns = env_now(d->host->env) + FRESH_NS;
	if (!was_fresh)
		notify(d);
}

void desired_renew(struct desired *d)
{
	d->expires_ns = env_now(d->host->env) + ACL_STALE_NS;
}

bool desired_expired(const struct desired *d)
{
	return *d->machine && env_now(d->host->env) >= d->expires_ns;
}

void desired_set_machine(struct desired *d, const char *machine)
{
	if (!strcmp(d->machine, machine))
		return;
	snprintf(d->machine, sizeof(d->machine), "%s", machine);
	save(d);
}

const char *desired_busy(struct desired *d, char why[DESIRED_BUSY_MAX])
{
	char one[DESIRED_BUSY_MAX];
	struct desired_watch *w;

	why[0] = '\0';
	cds_list_for_each_entry(w, &d->watches, node) {
		if (desired_drained(d) && w->busy && w->busy(w->ctx, one))
			reason_add(why, DESIRED_BUSY_MAX, "%s", one);
	}
	return why;
}

void desired_watch(struct desired *d, struct desired_watch *w)
{
	cds_list_add_tail(&w->node, &d->watches);
}

void desired_unwatch(struct desired_watch *w)
{
	if (w->node.next)
		cds_list_del_init(&w->node);
}

const struct desired_state *desired_current(const struct desired *d)
{
	return d->state;
}

bool desired_fresh(const struct desired *d)
{
	return d->fresh_until_ns && env_now(d->host->env) < d->fresh_until_ns;
}

const char *desired_machine(const struct desired *d)
{
	return d->machine;
}

bool desired_drained(const struct desired *d)
{
	return machine_drained(d->state, d->machine);
}

bool desired_retiring(const struct desired *d)
{
	return machine_retiring(d->state, d->machine);
}

uint64_t desired_saved(const struct desired *d)
{
	return d->saved;
}

struct grid_host *desired_host(const struct desired *d)
{
	return d->host;
}

struct desired_counters *desired_counters(struct desired *d)
{
	return &d->count;
}
