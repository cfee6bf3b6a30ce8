// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Expiry, eviction and the collection of tombstones have a fixed number of requests in flight. On a
 * saturated node their share therefore shrinks with every further client. While one of them runs at its
 * limit and what it deletes still grows, fewer transactions that add data may run at once.
 * The writers may use any node, so a node with writers polls the others for this state.
 */
#include <frontends/redis/call.h>

#define TICK_NS	     (200 * ENV_MS)
/* A shorter burst is not slowed. */
#define BEHIND_TICKS 5
/* Nodes that are polled at each tick; without writers, one in IDLE_TICKS. */
#define POLLS	     4
#define IDLE_TICKS   4
/* Deleted collections that may wait behind a large one. */
#define GARBAGE_FEW  8

/* The jobs work in bursts, so one counts as busy only if it was at its limit at both ends of the tick. */
static bool falls_behind(struct redis *r)
{
	struct throttle *t = &r->throttle;
	struct gc_load last = t->last, now = gc_load(r->config.gc);
	bool was_deleting = t->deleting;

	t->last = now;
	t->deleting = r->expiring >= DELETES_RUNNING || evict_busy(r) ||
		      (r->collect_more && r->garbage_n > GARBAGE_FEW);
	if (was_deleting && t->deleting && now.values > last.values)
		return true;
	/* Writers are not the cause if values only turn into tombstones. */
	return last.collecting && now.collecting && now.tombstones > last.tombstones &&
	       now.values + now.tombstones > last.values + last.tombstones;
}

static void load_send(struct redis *r, const struct env_peer *to, struct wire_redis_load m)
{
	ring_link_send(r->config.link, &wire_redis_load_msg, &m, to, false);
}

static void peers_poll(struct redis *r)
{
	struct throttle *t = &r->throttle;
	const struct wire_redis_load m = { .writing = t->wrote || r->admit.writers };
	uint32_t polls = m.writing ? POLLS : t->ticks++ % IDLE_TICKS == 0;
	uint32_t n = polls ? peers_list(r, NULL) : 0;
	struct env_peer *peers = n ? malloc(n * sizeof(*peers)) : NULL;

	if (!peers)
		return;
	peers_list(r, peers);
	/* Nodes that start together must not all poll the same member. */
	t->polled = t->polled ?: env_random_below(r->config.env, n);
	for (uint32_t i = 0; i < polls && i < n; i++)
		load_send(r, &peers[t->polled++ % n], m);
	free(peers);
	/* The node that was lagging last must not have to wait for its turn. */
	if (m.writing && r->admit.window && t->peer.addr.port && n > POLLS)
		load_send(r, &t->peer, m);
}

void throttle_recv(struct redis *r, const struct env_peer *from, const struct wire_redis_load *m)
{
	struct throttle *t = &r->throttle;

	if (m->lagging) {
		t->peer_lagging = true;
		t->peer = *from;
	} else if (m->writing && t->lagging) {
		load_send(r, from, (struct wire_redis_load){ .lagging = true });
	}
}

static bool is_idle(const struct redis *r)
{
	const struct throttle *t = &r->throttle;

	return !t->wrote && !r->admit.writers && !r->admit.window && !t->behind && !t->deleting &&
	       !t->last.collecting;
}

static void throttle_tick(void *ctx)
{
	struct redis *r = ctx;
	struct throttle *t = &r->throttle;
	bool behind = falls_behind(r);

	t->lagging = behind && (r->admit.window || ++t->behind >= BEHIND_TICKS);
	t->behind -= !behind && t->behind;
	admit_window_adjust(&r->admit, t->lagging || t->peer_lagging);
	peers_poll(r);
	env_timer_set_aligned(r->config.env, &t->timer, is_idle(r) ? ENV_TICK_NS : TICK_NS);
	t->peer_lagging = false;
	t->wrote = false;
}

static bool writer_start(void *ctx)
{
	struct work *w = ctx;

	if (!admit_writer(&w->ticket))
		return false;
	w->r->throttle.wrote = true;
	work_start(w);
	return true;
}

void throttle_enter(struct work *w)
{
	struct redis *r = w->r;

	if (!w->batch.adds || !r->config.gc) {
		work_start(w);
	} else if (!admit_queue_empty(&r->admit.writer_queue) || !writer_start(w)) {
		r->counters.writes_throttled++;
		admit_queue_enter(&r->admit.writer_queue, &w->ticket, writer_start);
	}
}

void throttle_init(struct redis *r)
{
	r->throttle.timer = (struct env_timer){ .fire = throttle_tick, .ctx = r };
	if (r->config.gc)
		env_timer_set(r->config.env, &r->throttle.timer, TICK_NS);
}

void throttle_exit(struct redis *r)
{
	env_timer_cancel(r->config.env, &r->throttle.timer);
}
