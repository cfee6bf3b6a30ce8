// SPDX-License-Identifier: GPL-2.0-or-later
#include "checkers/check.h"

#include <stdio.h>

#include <overlay/ring/transfer/page.h>
#include <common/wire/generated/dht.h>

#include "machine.h"

/* Virtual time in which replicas must have become the same, and looks in it. */
#define EQUAL_TIME_NS (120 * ENV_SEC)
#define EQUAL_LOOK_NS (1 * ENV_SEC)

/**
 * struct equal - a comparison of a machine's items with those of the other classes
 * @m: machine
 * @until_us: the earliest clock when the check began, less any step back since
 * @why: what is not the same, empty when all is
 */
struct equal {
	struct machine *m;
	uint64_t until_us;
	char why[SIM_REASON_MAX];
};

static struct machine *owner_of(struct sim *s, uint8_t class, struct bytes key)
{
	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		struct machine *m = &s->machines[i];

		if (m->node && m->view.state == RING_OWNER && m->view.arc.class == class &&
		    ring_arc_has(&m->view.arc, key))
			return m;
	}
	return NULL;
}

static struct dht_version version_in(struct machine *m, uint8_t class, struct bytes key)
{
	static uint8_t mem[PAGE_RECORD_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	uint8_t at[PAGE_KEY_MAX];
	struct wire_dht_record r;

	if (store_get(storage_store(&m->disk), page_key(class, key, at), &b) ||
	    wire_set_decode(&wire_dht_record_set, buf_bytes(&b), &r))
		return (struct dht_version){ 0 };
	return (struct dht_version){ r.counter, r.writer };
}

/* The clients have stopped, so the tombstones of their keys must go, unless a clock was far ahead. */
static bool tombstone_may_stay(struct equal *e, struct bytes key, struct bytes record)
{
	const struct history *h = &e->m->sim->history;
	struct wire_dht_stored r;

	/* Such a clock also shows in the low watermark that an aborted transaction has left. */
	if (!wire_set_decode(&wire_dht_stored_set, record, &r) &&
	    (r.counter > e->until_us || r.floor > e->until_us))
		return true;
	for (uint32_t i = 0; i < h->key_count; i++) {
		if (!bytes_eq(history_key(h, i), key))
			continue;
		snprintf(e->why, sizeof(e->why), "n%02u has not collected the tombstone of key %u",
			 e->m->index, i);
		return false;
	}
	return true;
}

static bool equal_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct equal *e = ctx;
	struct sim *s = e->m->sim;
	struct wire_dht_record r;

	key = bytes_of(key.data + 2, key.len - 2);
	if (wire_set_decode(&wire_dht_record_set, value, &r) || !r.counter)
		return true;
	if (r.tombstone && machine_collects(s))
		return tombstone_may_stay(e, key, value);
	for (uint8_t c = 0; c < s->plan.replicas; c++) {
		struct machine *m = owner_of(s, c, key);
		struct dht_version v;

		if (c == e->m->view.arc.class || !m)
			continue;
		v = version_in(m, c, key);
		if (v.counter == r.counter && v.writer == r.writer)
			continue;
		snprintf(e->why, sizeof(e->why),
			 "n%02u has version %llx.%llx of %.*s%s, n%02u %llx.%llx", e->m->index,
			 (unsigned long long)r.counter, (unsigned long long)r.writer, (int)key.len,
			 (const char *)key.data, r.tombstone ? " (deleted)" : "", m->index,
			 (unsigned long long)v.counter, (unsigned long long)v.writer);
		return false;
	}
	return true;
}

static bool equal_now(struct sim *s, struct equal *e)
{
	e->why[0] = '\0';
	for (uint32_t i = 0; i < s->plan.nodes && !e->why[0]; i++) {
		struct machine *m = &s->machines[i];
		const struct ring_arc *a = &m->view.arc;
		uint8_t from[PAGE_KEY_MAX], to[PAGE_KEY_MAX];
		struct bytes last = page_key(a->class, ring_key_bytes(&a->end), to);

		if (!m->node || m->view.state != RING_OWNER)
			continue;
		if (a->open) {
			to[1] = (uint8_t)(a->class + 1);
			last.len = 2;
		}
		e->m = m;
		store_scan(storage_store(&m->disk),
			   page_key(a->class, ring_key_bytes(&a->start), from), last, equal_visit,
			   e);
	}
	return !e->why[0];
}

/* The agreed time steps back when the nodes that were ahead have left. */
static void clocks_sample(const struct sim *s, uint64_t began_ns, struct equal *e)
{
	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		const struct node *node = s->machines[i].node;
		uint64_t us = node ? ring_time_us(node_ring(node)) : UINT64_MAX;

		/* A slow clock is no step. */
		if (us < e->until_us + (s->now_ns - began_ns) / 2000)
			e->until_us = us - (s->now_ns - began_ns) / 1000;
	}
}

void check_equal(struct sim *s)
{
	uint64_t began_ns = s->now_ns, until = began_ns + EQUAL_TIME_NS;
	struct equal e = { .until_us = UINT64_MAX };

	clocks_sample(s, began_ns, &e);
	while (!s->failed && !equal_now(s, &e)) {
		if (s->now_ns >= until) {
			sim_fail(s, "equal", "%s", e.why);
			return;
		}
		sim_run_until(s, s->now_ns + EQUAL_LOOK_NS);
		clocks_sample(s, began_ns, &e);
	}
}
