// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Clients that send each request to a random node, at a fixed rate and without retries. A key gets its
 * next value only when the last one is confirmed. The history is then linearisable if every read
 * returns an issued value that is at least the one confirmed before the read began.
 */
#include "large.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/minmax.h>

#define REQUEST_EVERY_NS (5 * ENV_MS)
#define ALL_KEYS_NS	 (4 * ENV_SEC)
#define VALUE_LEN	 100
#define PICKS_MAX	 1000

/* @number is what a write writes, or the least that a read may return. */
struct request {
	struct cds_list_head node;
	struct machine *machine;
	struct dht_op op;
	uint32_t key;
	uint64_t number;
	uint64_t started_ns;
	char name[KEY_LEN + 1];
	uint8_t value[VALUE_LEN];
};

static void request_served(struct large *g, const struct request *r)
{
	uint64_t number = r->number, ms = (g->sim.now_ns - r->started_ns) / ENV_MS;
	struct key_state *k = &g->keys[r->key];

	if (r->op.kind == DHT_GET)
		number = r->op.status || r->op.value.len != VALUE_LEN ? 0 :
									be64_load(r->op.value.data);
	if (number < r->number || number > k->issued)
		sim_fail(&g->sim, "history",
			 "n%u read %" PRIu64 " from %s, expected %" PRIu64 " to %" PRIu64,
			 r->machine->index, number, r->name, r->number, k->issued);
	k->confirmed = max_u64(k->confirmed, number);
	g->load.served++;
	g->load.latency[min_u64(ms, CAA_ARRAY_SIZE(g->load.latency) - 1)]++;
}

static void request_done(struct dht_op *op)
{
	struct request *r = caa_container_of(op, struct request, op);
	struct large *g = op->ctx;

	if (!op->status || op->status == -ENOENT)
		request_served(g, r);
	else if (site_of(r->machine) != g->lost_site)
		g->load.failed++;
	cds_list_del(&r->node);
	free(r);
}

/* A node that has finished starting. It need not own an arc or hold a lease. */
static struct machine *coordinator_pick(struct large *g)
{
	for (uint32_t i = 0; i < PICKS_MAX; i++) {
		struct machine *m = &g->sim.machines[rng_below(&g->sim.rng, g->started)];

		if (m->node && site_of(m) != g->lost_site && ring_complete(node_ring(m->node)) &&
		    !ring_time_status(node_ring(m->node)))
			return m;
	}
	sim_fail(&g->sim, "clients", "no node accepts requests");
	return NULL;
}

static void request_start(struct large *g, enum dht_kind kind, uint32_t key)
{
	struct machine *m = coordinator_pick(g);
	struct request *r;
	int err;

	if (!m)
		return;
	r = malloc(sizeof(*r));
	xassert(r);
	*r = (struct request){ .machine = m, .key = key, .started_ns = g->sim.now_ns };
	r->number = kind == DHT_PUT ? ++g->keys[key].issued : g->keys[key].confirmed;
	be64_store(r->value, r->number);
	r->op = (struct dht_op){ .kind = kind,
				 .key = key_name(key, r->name),
				 .value = bytes_of(r->value, kind == DHT_PUT ? VALUE_LEN : 0),
				 .done = request_done,
				 .ctx = g };
	cds_list_add(&r->node, &g->load.pending);
	machine_enter(m);
	err = node_op(m->node, &r->op);
	machine_leave(m);
	if (err) {
		r->op.status = err;
		request_done(&r->op);
	}
}

static void request_next(void *ctx, uint64_t count)
{
	struct large *g = ctx;
	uint32_t key = rng_below(&g->sim.rng, g->keys_n);
	bool write = count % 2 && g->keys[key].confirmed == g->keys[key].issued;

	if (!g->load.running)
		return;
	request_start(g, write ? DHT_PUT : DHT_GET, key);
	sim_after(&g->sim, REQUEST_EVERY_NS, request_next, g, count + 1);
}

void load_start(struct large *g)
{
	g->load.running = true;
	request_next(g, 0);
}

static bool is_drained(struct sim *s, char *why)
{
	snprintf(why, SIM_REASON_MAX, "a request has not ended");
	return cds_list_empty(&caa_container_of(s, struct large, sim)->load.pending);
}

void load_stop(struct large *g)
{
	g->load.running = false;
	large_wait(g, is_drained);
}

/* Write or read all keys. Every request must succeed. */
void load_each_key(struct large *g, enum dht_kind kind)
{
	for (uint32_t i = 0; i < g->keys_n && !g->sim.failed; i++) {
		request_start(g, kind, i % g->nodes * KEYS_PER_NODE + i / g->nodes);
		large_run(g, ALL_KEYS_NS / g->keys_n);
	}
	load_stop(g);
	if (g->load.failed)
		sim_fail(&g->sim, "clients", "%" PRIu64 " keys are unavailable", g->load.failed);
}

/* The clients of a machine end with it. Their writes may still take effect. */
void load_abandon(struct large *g, const struct machine *m)
{
	struct request *r, *next;

	cds_list_for_each_entry_safe(r, next, &g->load.pending, node) {
		if (r->machine != m)
			continue;
		cds_list_del(&r->node);
		free(r);
	}
}

uint32_t load_latency_ms(const struct load *l, uint32_t percent)
{
	uint32_t ms = 0;

	for (uint64_t sum = l->latency[0]; sum * 100 < l->served * percent; sum += l->latency[ms])
		ms++;
	return ms;
}

void load_reset(struct load *l)
{
	l->served = 0;
	l->failed = 0;
	memset(l->latency, 0, sizeof(l->latency));
}
