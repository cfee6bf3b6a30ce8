// SPDX-License-Identifier: GPL-2.0-or-later
#include "hub.h"

#include <stdio.h>

#include <common/env/level.h>

/* A follower reports every second. After this time it counts as stopped. */
#define SILENT_NS  (8 * ENV_SEC)
#define BACKUPS_NS (10 * ENV_SEC)
#define REPORT_NS  (100 * ENV_MS)

static struct env *env_of(const struct desired_hub *h)
{
	return desired_host(h->desired)->env;
}

static uint64_t now_ns(const struct desired_hub *h)
{
	return env_now(env_of(h));
}

static bool runs(const struct desired_hub *h, const struct hub_follower *f)
{
	return *f->name && now_ns(h) - f->seen_ns < SILENT_NS;
}

static void reported(void *ctx, int err)
{
	struct desired_hub *h = ctx;

	h->reporting = false;
	if (err && err != -E2BIG && err != -EBADMSG && err != -EPROTO)
		env_timer_set(env_of(h), &h->timer, REPORT_NS);
}

static void check_backups(void *ctx)
{
	struct desired_hub *h = ctx;
	const struct desired_state *s = desired_current(h->desired);
	const char *machine = desired_machine(h->desired);
	enum local_restore local = h->restore ? h->restore(h->ctx) : LOCAL_RESTORE_NONE;

	/* systemd starts the restore after xosd. */
	if (local == LOCAL_RESTORE_STOPPED && now_ns(h) - h->opened_ns < BACKUPS_NS)
		local = LOCAL_RESTORE_RUNNING;
	backups_report(desired_host(h->desired)->health, s,
		       local == LOCAL_RESTORE_STOPPED ? machine : NULL,
		       env_wall(env_of(h)) / ENV_SEC);
	/* Report as soon as the store serves, so that no machine backs up the empty grid. */
	if (!h->reporting && backups_restore_change(s, machine, local, &h->change)) {
		h->reporting = true;
		h->report = (struct desired_job){
			.changes = &h->change, .n = 1, .done = reported, .ctx = h
		};
		desired_sync_submit(h->sync, &h->report);
	}
	env_timer_set_aligned(env_of(h), &h->timer, BACKUPS_NS);
}

static void state_changed(void *ctx)
{
	struct desired_hub *h = ctx;

	check_backups(h);
	if (h->drained == desired_drained(h->desired))
		return;
	h->drained = !h->drained;
	select_claims_close(h->select, h->drained);
	h->attributes_changed(h->ctx);
}

static bool has_claims(void *ctx, char why[DESIRED_BUSY_MAX])
{
	struct desired_hub *h = ctx;
	uint32_t n = 0, pos = 0;

	while (select_claims_job(h->select, &pos).len)
		n++;
	snprintf(why, DESIRED_BUSY_MAX, "claims remain (%u); see \"xosctl claim list\"", n);
	return n;
}

int hub_open(struct desired_hub *h, struct node *node, const char *machine)
{
	desired_set_machine(h->desired, machine);
	h->drained = desired_drained(h->desired);
	select_claims_close(h->select, h->drained);
	hub_attributes(h, select_attributes(h->select));
	h->watch = (struct desired_watch){ .changed = state_changed, .busy = has_claims, .ctx = h };
	desired_watch(h->desired, &h->watch);
	h->timer = (struct env_timer){ .fire = check_backups, .ctx = h };
	h->opened_ns = now_ns(h);
	env_timer_set(env_of(h), &h->timer, h->restore ? 0 : BACKUPS_NS);
	h->sync = desired_sync_create(h->desired, node, h->syskeys);
	return h->sync ? 0 : -ENOMEM;
}

void hub_close(struct desired_hub *h)
{
	if (env_timer_armed(&h->timer))
		env_timer_cancel(env_of(h), &h->timer);
	if (h->reporting)
		desired_sync_cancel(h->sync, &h->report);
	h->reporting = false;
	desired_unwatch(&h->watch);
	desired_sync_destroy(h->sync);
	h->sync = NULL;
}

bool hub_follower_seen(struct desired_hub *h, const struct wire_desired_follow *m)
{
	struct hub_follower *f = h->followers, *last = f + HUB_FOLLOWERS_MAX - 1;
	bool appeared;

	while (f < last && *f->name && !bytes_eq(bytes_str(f->name), m->agent))
		f++;
	appeared = !runs(h, f) || !xos_addr_eq(&f->addr, &m->addr);
	snprintf(f->name, sizeof(f->name), "%.*s", (int)m->agent.len, m->agent.data);
	snprintf(f->busy, sizeof(f->busy), "%.*s", (int)m->busy.len, m->busy.data);
	f->addr = m->addr;
	f->level = m->level;
	f->saved = m->origin == desired_current(h->desired)->origin ? m->saved : 0;
	f->seen_ns = now_ns(h);
	if (appeared)
		h->attributes_changed(h->ctx);
	return appeared;
}

uint8_t hub_follower_level(const struct desired_hub *h, const char *name)
{
	for (const struct hub_follower *f = h->followers; f < h->followers + HUB_FOLLOWERS_MAX;
	     f++) {
		if (runs(h, f) && !strcmp(f->name, name))
			return f->level;
	}
	return 0;
}

void hub_attributes(const struct desired_hub *h, struct attr_set *set)
{
	const struct attr drained = { .name = bytes_str("drained"), .type = ATTR_BOOL, .num = 1 };
	const struct attr retired = { .name = bytes_str("retired"), .type = ATTR_BOOL, .num = 1 };
	char name[ATTR_NAME_MAX], addr[XOS_ADDR_STR_MAX];

	if (h->drained)
		attr_set_put(set, &drained);
	if (h->idle)
		attr_set_put(set, &(struct attr){ .name = bytes_str("drained.version"),
						  .type = ATTR_INT,
						  .num = (int64_t)h->idle });
	if (h->retired)
		attr_set_put(set, &retired);
	for (int i = 0; i < HUB_FOLLOWERS_MAX; i++) {
		const struct hub_follower *f = &h->followers[i];

		if (!runs(h, f) || (h->leaving && !strcmp(f->name, "vnoded")))
			continue;
		snprintf(name, sizeof(name), "agent.%s", f->name);
		attr_set_put(set,
			     &(struct attr){ .name = bytes_str(name),
					     .type = ATTR_STRING,
					     .text = bytes_str(xos_addr_format(&f->addr, addr)) });
	}
}

uint32_t hub_list(struct desired_hub *h, struct wire_roster_agent *out)
{
	uint32_t n = 0;

	out[n++] =
		(struct wire_roster_agent){ .name = bytes_str("xosd"),
					    .saved = desired_saved(h->desired),
					    .busy = bytes_str(desired_busy(h->desired, h->busy)) };
	for (int i = 0; i < HUB_FOLLOWERS_MAX && *h->followers[i].name; i++) {
		const struct hub_follower *f = &h->followers[i];

		out[n++] = (struct wire_roster_agent){ .name = bytes_str(f->name),
						       .saved = f->saved,
						       .busy = bytes_str(f->busy),
						       .silent = !runs(h, f) };
	}
	return n;
}
