// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The failure detector over the machines that share a virtual node with this one, with two
 * thresholds (section 4.3 of the paper). Suspicion comes soon and costs an election at most. Failure
 * comes late, and only then may a leader have the log replace a replica (lifecycle/).
 */
#include "vnoded.h"

#include <errno.h>
#include <stdlib.h>

#include <vnode/order/timing.h>

/* How often those who are watched are compared with the members. */
#define MEMBERS_NS    (500 * ENV_MS)
/* Pings without a word until a machine is suspected; more where its answers come unevenly. */
#define SUSPECT_PINGS 3

/**
 * struct detector - who is watched
 * @d: daemon
 * @suspect: levels
 * @consumer: this one's number there
 * @timer: follows the members
 * @memory: of @suspect
 */
struct detector {
	struct vnoded *d;
	struct suspect suspect;
	uint32_t consumer;
	struct env_timer timer;
	_Alignas(16) struct suspect_watch memory[VNODED_WATCHED_MAX];
};

static void changed(void *ctx, const struct xos_id *id, enum suspect_state state)
{
	static const char *const names[] = { "up", "suspected", "failed" };
	struct detector *f = ctx;

	f->d->suspected += state == SUSPECT_SUSPECTED;
	f->d->failed += state == SUSPECT_FAILED;
	order_suspect(f->d->order, id, state != SUSPECT_UP);
	monitor_machine(f->d, &suspect_find(&f->suspect, id)->addr, names[state]);
}

static void follow_members(void *ctx)
{
	bool needed[VNODED_WATCHED_MAX] = { false };
	struct detector *f = ctx;
	struct suspect *s = &f->suspect;
	struct order_info info;
	struct replica *r;

	cds_list_for_each_entry(r, &f->d->replicas, node) {
		order_group_info(r->group, &info);
		for (uint32_t i = 0; i < info.members.n; i++) {
			const struct order_member *m = &info.members.v[i];

			if (m->tag != info.tag && !suspect_watch(s, f->consumer, &m->id, &m->addr))
				needed[suspect_find(s, &m->id) - s->watch] = true;
		}
	}
	for (uint32_t i = 0; i < s->watch_n; i++) {
		if (s->watch[i].consumers && !needed[i])
			suspect_unwatch(s, f->consumer, &s->watch[i].id);
	}
	/* The core is replaced when its files are damaged. */
	order_use_rtts(f->d->order, &s->rtts);
	f->d->unwatched = s->refused;
	env_timer_set(s->env, &f->timer, MEMBERS_NS);
}

bool detector_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	suspect_heard(&d->detector->suspect, &from->id);
	return suspect_recv(&d->detector->suspect, from, h) || vnode_health_recv(d, from, h);
}

enum suspect_state detector_state(const struct vnoded *d, const struct xos_id *id)
{
	return suspect_state(&d->detector->suspect, d->detector->consumer, id);
}

uint64_t detector_rtt_ns(const struct vnoded *d, const struct xos_addr *peer)
{
	const struct suspect *s = d->detector ? &d->detector->suspect : NULL;

	return s ? rtt_table_path_ns(&s->rtts, peer, env_now(s->env)) : 0;
}

static uint32_t failed_level(const struct vnoded *d)
{
	return (uint32_t)(d->config.replace_after_s * 1000 / d->config.heartbeat_ms) *
	       SUSPECT_LEVEL_PER_GAP;
}

void detector_configure(struct vnoded *d)
{
	if (d->detector)
		d->detector->suspect.consumer[d->detector->consumer].failed_at = failed_level(d);
}

int detector_begin(struct vnoded *d)
{
	uint64_t ping_ns = d->config.heartbeat_ms * ENV_MS;
	struct detector *f = calloc(1, sizeof(*f));
	struct suspect_consumer c = {
		.suspect_at = SUSPECT_PINGS * SUSPECT_LEVEL_PER_GAP,
		.failed_at = failed_level(d),
		.changed = changed,
		.ctx = f,
	};
	struct arena arena;

	if (!f)
		return -ENOMEM;
	f->d = d;
	arena_init(&arena, f->memory, sizeof(f->memory));
	suspect_init(&f->suspect, &arena, env_uv_env(d->agent.env), ping_ns, VNODED_WATCHED_MAX);
	f->consumer = suspect_add_consumer(&f->suspect, &c);
	f->timer = (struct env_timer){ .fire = follow_members, .ctx = f };
	d->detector = f;
	follow_members(f);
	vnode_health_start(d);
	return 0;
}

void detector_end(struct vnoded *d)
{
	struct detector *f = d->detector;

	if (!f)
		return;
	env_timer_cancel(f->suspect.env, &f->timer);
	env_timer_cancel(f->suspect.env, &f->suspect.timer);
	vnode_health_stop(d);
	order_use_rtts(d->order, NULL);
	free(f);
	d->detector = NULL;
}
