// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The machines. Most have the disk of a member of an empty grid that has lost power: an arc, and the
 * addresses of a few random members. The nodes find their neighbours and all else by themselves,
 * except that those of a very large grid are given their member tables.
 */
#include "large.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/wire/generated/common.h>
#include <overlay/ring/arc_wire.h>
#include <overlay/ring/members/members_priv.h>

#define GRID_ID	       1
#define KNOWN	       16
#define RACK_NODES     32
#define CLOCK_OFF_NS   (50 * ENV_MS)
/* When all nodes start at once, filling their tables by gossip takes the simulator n * n steps. */
#define COLD_NODES_MAX 512
#define STARTED_NS     (15 * ENV_SEC)

struct bytes key_name(uint32_t key, char mem[KEY_LEN + 1])
{
	snprintf(mem, KEY_LEN + 1, "k%07u", key % 10000000);
	return bytes_of(mem, KEY_LEN);
}

/* The defaults of xosd, except for the memory for requests. All nodes have the same single seed. */
static void configure(const struct machine *m, struct node_config *cfg)
{
	*cfg = (struct node_config){ .addr = m->addr,
				     .grid = "sim",
				     .ops_max = PLAN_OPS_SMALL,
				     .large_bytes = cfg->large_bytes,
				     .seeds_n = 1,
				     .seeds = { net_addr(0) } };
	snprintf(cfg->machine, sizeof(cfg->machine), "m%u", m->index);
	snprintf(cfg->rack, sizeof(cfg->rack), "r%u-%u", site_of(m), m->index / SITES / RACK_NODES);
	snprintf(cfg->site, sizeof(cfg->site), "s%u", site_of(m));
}

static void stored(void *ctx, int status)
{
	xassert(!status);
}

static void record_store(struct machine *m, const char *key, const struct wire_set *set,
			 const void *record)
{
	struct store_ticket ticket = { .done = stored };
	struct store_op op = { .key = bytes_str(key) };
	uint8_t mem[2048];
	struct buf b = buf_of(mem, sizeof(mem));
	int err = wire_set_encode(set, record, &b);

	op.value = buf_bytes(&b);
	m->busy = true;
	err = err ?: store_submit(storage_store(&m->disk), &op, 1, &ticket);
	xassert(!err);
	store_mem_log_sync(m->disk.log, STORE_MEM_ALL);
	m->busy = false;
}

/* Give @m the arc after @arc. Boundaries vary, so that those of different classes do not coincide. */
static void prepare(struct large *g, struct machine *m, struct ring_arc *arc)
{
	uint32_t owners = (g->nodes - site_of(m) + SITES - 1) / SITES, width = g->keys_n / owners;
	uint32_t end = (m->index / SITES + 1) * g->keys_n / owners - width / 4;
	struct wire_ring_epoch map[SITES];
	struct wire_node nodes[KNOWN];
	struct wire_ring_known known = { .nodes = { .v = nodes, .n = KNOWN } };
	struct wire_ring_record self = { .id = m->id,
					 .grid = GRID_ID,
					 .replicas = SITES,
					 .complete = true,
					 .has_arc = true,
					 .map = { .v = map, .n = SITES } };
	char name[KEY_LEN + 1];

	arc->start = arc->end;
	arc->open = m->index + SITES >= g->nodes;
	ring_key_set(&arc->end, key_name(end + rng_below(&g->sim.rng, width / 2), name));
	self.arc = ring_arc_wire(arc);
	for (uint8_t i = 0; i < SITES; i++)
		map[i] = (struct wire_ring_epoch){ .class = i, .epoch = RING_EPOCH_FIRST };
	for (uint32_t i = 0, step = (g->nodes - 1) / KNOWN; i < KNOWN; i++) {
		uint32_t distance = 1 + i * step + rng_below(&g->sim.rng, step);
		const struct machine *other = &g->sim.machines[(m->index + distance) % g->nodes];

		nodes[i] = (struct wire_node){ .id = other->id, .addr = other->addr };
	}
	record_store(m, "r/self", &wire_ring_record_set, &self);
	record_store(m, "r/known", &wire_ring_known_set, &known);
}

static void machines_set_up(struct large *g)
{
	struct sim *s = &g->sim;

	for (struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		const uint64_t id[2] = { rng_next(&s->rng), rng_next(&s->rng) };

		memcpy(m->id.b, id, sizeof(id));
		m->gone = true;
		machine_wall_jump(m, INT64_MIN / 2);
		machine_wall_jump(m, (int64_t)rng_below(&s->rng, CLOCK_OFF_NS));
	}
}

/* No machine runs yet. @spares of them have empty disks. */
struct large *large_create(uint32_t nodes, uint32_t spares, uint64_t seed)
{
	const struct plan plan = {
		.seed = seed,
		.no_modules = true,
		.nodes = nodes + spares,
		.replicas = SITES,
		.net = { .latency_us = 100,
			 .jitter_us = 100,
			 .wan = { .sites = SITES, .rtt_ms = 60, .loss_ppm = 1000 },
			 .stream_patience_ms = 10000,
			 .stream_queue_max = 1024 },
		.node = { .drift_ppm = 100, .sync_us = 1000, .move_bytes = 32 * 1024 },
		.work = { .keys = 1, .value_max = 8 },
	};
	struct large *g = calloc(1, sizeof(*g));

	xassert(g && nodes > KNOWN);
	sim_init(&g->sim, &plan, false);
	g->sim.configure = configure;
	g->sim.unchecked = true;
	g->nodes = nodes;
	g->lost_site = SITES;
	g->keys_n = nodes * KEYS_PER_NODE;
	g->keys = calloc(g->keys_n, sizeof(*g->keys));
	xassert(g->keys);
	CDS_INIT_LIST_HEAD(&g->load.pending);
	traffic_attach(g);
	machines_set_up(g);
	verify_holders(&g->sim, 0);
	for (uint8_t site = 0; site < SITES; site++) {
		struct ring_arc arc = { .class = site, .epoch = RING_EPOCH_FIRST };

		for (uint32_t i = site; i < nodes; i += SITES)
			prepare(g, &g->sim.machines[i], &arc);
	}
	return g;
}

void large_destroy(struct large *g)
{
	for (uint32_t i = 0; i < g->started; i++)
		load_abandon(g, &g->sim.machines[i]);
	sim_exit(&g->sim);
	free(g->keys);
	free(g);
}

/* Start the next machine that has never run. */
struct machine *large_join(struct large *g)
{
	struct machine *m = &g->sim.machines[g->started++];

	xassert(g->started <= g->sim.plan.nodes);
	m->gone = false;
	machine_boot(m);
	return m;
}

/* Give each node the table that gossip would have produced once all nodes serve. */
static void tables_prepare(struct large *g)
{
	struct wire_members_entry *all = calloc(g->nodes, sizeof(*all));

	xassert(all);
	for (uint32_t i = 0; i < g->nodes; i++) {
		all[i].member = ring_describe_self(node_ring(g->sim.machines[i].node));
		all[i].member.leased = true;
		all[i].member.size = SITES * KEYS_PER_NODE;
	}
	for (uint32_t i = 0; i < g->nodes; i++) {
		struct ring *ring = node_ring(g->sim.machines[i].node);

		member_table_bind(ring, GRID_ID);
		for (uint32_t k = 0; k < g->nodes; k++)
			member_table_merge(ring, &all[k]);
		ring->members->minor_ns = env_now(ring->env) + STARTED_NS;
	}
	free(all);
}

/* Start the machines with prepared disks. */
void large_start(struct large *g)
{
	while (g->started < g->nodes)
		large_join(g);
	if (g->nodes > COLD_NODES_MAX)
		tables_prepare(g);
}

/* Cut the power of a machine. */
void large_crash(struct large *g, struct machine *m)
{
	verify_no_walks(g, m);
	machine_crash(m, true);
	load_abandon(g, m);
}
