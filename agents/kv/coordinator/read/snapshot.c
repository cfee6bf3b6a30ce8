// SPDX-License-Identifier: GPL-2.0-or-later
/* Choosing the time of a snapshot, a little ahead of all clocks, and telling the owners. */
#include <kv/api/snapshot.h>

#include <kv/base/context.h>

/* Time for a pin to arrive, besides that of the walk. */
#define LEAD_NS (500 * ENV_MS)

static void snapshot_end(void *ctx)
{
	struct dht_snapshot *s = ctx;

	s->done(s);
}

static void member_pin(struct ring_walk *walk, const struct ring_member *m)
{
	struct dht_snapshot *s = walk->ctx;
	struct wire_dht_pin q = { .grid = ring_grid(s->dht->ring), .at = s->at };

	xassert(s->at);
	ring_link_send(s->dht->link, &wire_dht_pin_msg, &q, &(struct env_peer){ m->id, m->addr },
		       true);
}

static void pinned(struct ring_walk *walk)
{
	struct dht_snapshot *s = walk->ctx;
	uint64_t now = env_now(s->dht->env);

	s->status = walk->status;
	env_timer_set(s->dht->env, &s->timer, s->due_ns > now ? s->due_ns - now : 0);
}

static int pin_all(struct dht_snapshot *s)
{
	s->walk = (struct ring_walk){ .member = member_pin, .done = pinned, .ctx = s };
	return ring_walk_start(s->dht->ring, &s->walk);
}

static void member_clock(struct ring_walk *walk, const struct ring_member *m)
{
	struct dht_snapshot *s = walk->ctx;
	uint64_t wall = ring_time_us(s->dht->ring);

	if (m->clock_us > wall + s->ahead_us && m->clock_us - wall < DHT_AHEAD_US)
		s->ahead_us = m->clock_us - wall;
}

static void clocks_read(struct ring_walk *walk)
{
	struct dht_snapshot *s = walk->ctx;
	uint64_t now = env_now(s->dht->env), lead_ns = LEAD_NS + 2 * (now - s->began_ns);

	xassert(!s->at);
	s->at = ring_time_us(s->dht->ring) + lead_ns / 1000 + s->ahead_us;
	s->due_ns = now + lead_ns;
	s->status = walk->status ? walk->status : pin_all(s);
	if (s->status)
		s->done(s);
}

int dht_snapshot_start(struct dht *dht, struct dht_snapshot *s)
{
	xassert(s->done && !s->dht);
	s->dht = dht;
	s->began_ns = env_now(dht->env);
	s->timer = (struct env_timer){ .fire = snapshot_end, .ctx = s };
	if (s->at)
		return pin_all(s);
	s->walk = (struct ring_walk){ .member = member_clock, .done = clocks_read, .ctx = s };
	return ring_walk_start(dht->ring, &s->walk);
}

void dht_snapshot_stop(struct dht_snapshot *s)
{
	xassert(s->dht);
	ring_walk_stop(s->dht->ring, &s->walk);
	env_timer_cancel(s->dht->env, &s->timer);
}

void dht_prefix_pin(struct dht *dht, uint64_t number, struct bytes prefix, uint64_t at)
{
	struct wire_dht_pin_prefix m = {
		.grid = ring_grid(dht->ring), .reader = number, .prefix = prefix, .at = at
	};
	uint8_t mem[DHT_KEY_MAX];
	struct bytes last = bytes_of(mem, sizeof(mem));

	xassert(prefix.len && prefix.len <= WIRE_PIN_PREFIX_LEN);
	memset(mem, 0xff, sizeof(mem));
	memcpy(mem, prefix.data, prefix.len);
	for (const struct dht_cached *c = NULL; (c = dht_cache_next(dht, c, prefix, last));)
		ring_link_send(dht->link, &wire_dht_pin_prefix_msg, &m, &c->owner, true);
}
