// SPDX-License-Identifier: GPL-2.0-or-later
#include "plan.h"

#include <stdio.h>

#include "chance.h"

/* A small seed tells one of the other stories once in so many times. */
#define STORY_EVERY 4
/* In a short run everything comes so much more often. */
#define HASTE	    3

/* Grids with somebody hostile on their network are not larger. */
#define HOSTILE_NODES_MAX 9

#define PERCENT (CHANCE_CERTAIN / 100)

/* Zero unless this seed has the fault, else a number between the bounds. */
static uint32_t maybe(struct rng *r, uint32_t percent, uint32_t lo, uint32_t hi)
{
	bool on = chance_hit(r, percent * PERCENT);
	uint32_t v = (uint32_t)chance_between(r, lo, hi);

	return on ? v : 0;
}

/* Between lo and hi with every order of magnitude as likely. */
static uint32_t scale(struct rng *r, uint32_t lo, uint32_t hi)
{
	uint32_t top = lo;

	while (top < hi && chance_hit(r, 70 * PERCENT))
		top *= 2;
	return (uint32_t)chance_between(r, lo, top < hi ? top : hi);
}

bool plan_is_large(uint64_t seed)
{
	return seed % PLAN_LARGE_EVERY == 1;
}

bool plan_tells(uint64_t seed, enum plan_story story)
{
	struct rng r;

	rng_seed(&r, seed ^ 0x73746f7279ULL);
	return plan_is_large(seed) || rng_below(&r, STORY_EVERY * PLAN_STORIES) == story;
}

static uint32_t draw_nodes(struct rng *r, bool large)
{
	uint64_t kind = rng_below(r, 100);

	if (!large)
		return (uint32_t)chance_between(r, 3, 7);
	if (kind < 40)
		return (uint32_t)chance_between(r, 5, 8);
	if (kind < 70)
		return (uint32_t)chance_between(r, 9, 20);
	return kind < 97 ? (uint32_t)chance_between(r, 50, 70) : 100;
}

static void draw_size(struct rng *r, struct plan *p, uint32_t nodes)
{
	uint64_t kind = rng_below(r, 100);

	p->replicas = 3;
	if (kind < 8)
		p->replicas = 5;
	else if (kind < 14)
		p->replicas = (uint32_t)chance_between(r, 1, 2);
	p->nodes = draw_nodes(r, p->large);
	if (nodes)
		p->nodes = nodes;
	if (p->nodes < p->replicas)
		p->nodes = p->replicas;
	p->join_ms = scale(r, 1000, 40000);
	p->join_any_ppm = maybe(r, 60, 10 * PERCENT, 100 * PERCENT);
	p->active_ms = (uint32_t)chance_between(r, 40000, 90000);
	if (p->nodes >= 50)
		p->active_ms = (uint32_t)chance_between(r, 50000, 70000);
	p->quiet_ms = maybe(r, 40, p->join_ms / 2, p->join_ms + 5000);
	p->after_ms = 3000;
	p->heal_ms = 120000;
}

static void draw_net(struct rng *r, struct plan_net *n)
{
	n->latency_us = scale(r, 50, 40000);
	n->spread_us = maybe(r, 50, 100, 30000);
	n->jitter_us = scale(r, 20, 20000);
	n->tail_ppm = maybe(r, 40, 100, 20000);
	n->loss_ppm = maybe(r, 60, 1000, 200000);
	n->dup_ppm = maybe(r, 50, 1000, 100000);
	n->reset_every_ms = maybe(r, 50, 200, 10000);
	n->clog_every_ms = maybe(r, 40, 500, 10000);
	n->clog_ms = scale(r, 100, 20000);
	n->part_every_ms = maybe(r, 60, 3000, 25000);
	n->part_ms = scale(r, 500, 25000);
	n->part_oneway_ppm = maybe(r, 60, 10 * PERCENT, 100 * PERCENT);
	n->part_pair_ppm = maybe(r, 40, 10 * PERCENT, 80 * PERCENT);
	n->stream_patience_ms = scale(r, 500, 30000);
	n->stream_queue_max = scale(r, 64, 1024);
	n->loose = chance_between(r, 1, 100) <= 70;
}

static void draw_node(struct rng *r, struct plan_node *n, uint32_t nodes)
{
	n->crash_every_ms = maybe(r, 70, 1500, 20000);
	n->down_ms = scale(r, 200, 30000);
	n->down_max = (uint32_t)chance_between(r, 1, nodes > 6 ? nodes / 3 : 2);
	n->power_ppm = maybe(r, 70, 20 * PERCENT, 100 * PERCENT);
	n->outage_ppm = maybe(r, 30, 5 * PERCENT, 30 * PERCENT);
	n->pause_every_ms = maybe(r, 40, 1000, 15000);
	n->pause_ms = scale(r, 100, 15000);
	n->drift_ppm = maybe(r, 50, 10, PLAN_DRIFT_MAX);
	n->wall_jump_every_ms = maybe(r, 40, 2000, 20000);
	n->sync_us = scale(r, 20, 10000);
	n->sync_jitter_us = scale(r, 20, 20000);
	n->sync_tail_ppm = maybe(r, 40, 1000, 30000);
	n->sync_fail_ppm = maybe(r, 20, 50, 1000);
	n->sync_crash_ppm = maybe(r, 30, 100, 50000);
	n->ops_max = PLAN_OPS_SMALL;
}

static void draw_work(struct rng *r, struct plan_work *w)
{
	w->clients = (uint32_t)chance_between(r, 2, 8);
	w->keys = (uint32_t)chance_between(r, 4, 40);
	w->think_ms = scale(r, 20, 1500);
	w->timeout_ms = scale(r, 2000, 20000);
	w->hot_ppm = maybe(r, 40, 5 * PERCENT, 60 * PERCENT);
	w->put_weight = (uint32_t)chance_between(r, 20, 60);
	w->del_weight = maybe(r, 80, 3, 30);
	w->get_weight = (uint32_t)chance_between(r, 20, 60);
	w->range_weight = maybe(r, 70, 1, 10);
	w->value_max = scale(r, 16, 4096);
	w->txn_clients = maybe(r, 85, 1, 6);
}

/* Sealing costs real time: not in large grids. */
static void draw_hostile(struct plan *p)
{
	struct rng r;

	rng_seed(&r, p->seed ^ 0x686f7374ULL);
	p->net.hostile_every_ms = maybe(&r, p->large ? 15 : 3, 5, 200);
	if (p->nodes > HOSTILE_NODES_MAX)
		p->net.hostile_every_ms = 0;
	if (p->net.hostile_every_ms)
		p->net.aging_every_ms = maybe(&r, 60, 500, 5000);
}

/* Most attempts find the grid in a state that does not allow the event. */
static void draw_operator(struct plan *p)
{
	uint32_t slow = p->large ? 10 : 1;
	struct rng r;

	rng_seed(&r, p->seed ^ 0x6f706572ULL);
	p->node.wrong_clock_every_ms = slow * maybe(&r, 50, 200, 1500);
	p->node.refound_every_ms = slow * maybe(&r, 30, 200, 1500);
	p->node.clone_every_ms = slow * maybe(&r, 50, 100, 500);
}

/* Losses for good, and leases that pauses and crashes outlast more or less often. */
static void draw_loss(struct rng *r, struct plan *p)
{
	uint64_t way_us = (uint64_t)p->net.latency_us + p->net.spread_us + p->net.jitter_us;

	p->lease_ms = scale(r, 400, 3000);
	/* A lease has to be longer than it takes to ask all owners of an arc, one by one. */
	if (p->lease_ms < p->nodes * way_us / 1000)
		p->lease_ms = (uint32_t)(p->nodes * way_us / 1000);
	p->node.sleep_every_ms = maybe(r, 40, 3000, 20000);
	p->node.rot_every_ms = p->seed % 11 ? 0 : 3000;
	p->node.sources_rot = p->seed % 13 == 0;
	p->node.lose_every_ms = maybe(r, 50, 5000, 40000);
	p->node.gone_ppm = maybe(r, 60, 10 * PERCENT, 80 * PERCENT);
	p->node.siege_every_ms = maybe(r, 50, 2000, 15000);
	p->node.leave_every_ms = maybe(r, 50, 3000, 20000);
	/* With fewer classes nobody may take over what is lost. */
	if (p->replicas < 3)
		p->node.lose_every_ms = 0;
	p->node.move_bytes = scale(r, 512, 65536);
	p->node.balance_min = maybe(r, 60, 3, 30);
	p->node.balance_load = p->node.balance_min % 3;
}

/* The same kinds of trouble in less time. */
static void shorten(struct rng *r, struct plan *p)
{
	uint32_t *every[] = { &p->net.reset_every_ms,  &p->net.clog_every_ms,
			      &p->net.part_every_ms,   &p->node.crash_every_ms,
			      &p->node.pause_every_ms, &p->node.sleep_every_ms,
			      &p->node.siege_every_ms, &p->node.wall_jump_every_ms,
			      &p->node.leave_every_ms, &p->node.lose_every_ms };

	for (size_t i = 0; i < sizeof(every) / sizeof(every[0]); i++)
		*every[i] = (*every[i] + HASTE - 1) / HASTE;
	p->join_ms = scale(r, 500, 4000);
	p->quiet_ms /= HASTE * 2;
	p->active_ms = (uint32_t)chance_between(r, 5000, 13000);
	p->after_ms = 1000;
	p->settle = chance_hit(r, 25 * PERCENT);
	p->work.clients = (uint32_t)chance_between(r, 2, 4);
	p->work.keys = (uint32_t)chance_between(r, 3, 12);
	p->work.txn_clients = (p->work.txn_clients + 1) / 2;
}

void plan_draw(uint64_t seed, uint32_t nodes, struct plan *out)
{
	struct rng r;

	*out = (struct plan){ .seed = seed, .large = plan_is_large(seed), .settle = true };
	rng_seed(&r, seed ^ 0x706c616eULL);
	draw_size(&r, out, nodes);
	draw_net(&r, &out->net);
	draw_node(&r, &out->node, out->nodes);
	draw_work(&r, &out->work);
	draw_hostile(out);
	draw_operator(out);
	draw_loss(&r, out);
	if (!out->large)
		shorten(&r, out);
}

void plan_client_agents(struct plan *p)
{
	p->client_agents = p->nodes > p->replicas ? 1 + p->nodes / 16 : 0;
}

void plan_shared_hosts(struct plan *p)
{
	if (p->nodes == p->replicas)
		return;
	p->hosts = p->nodes / 3 > p->replicas ? p->nodes / 3 : p->replicas;
	/* These faults strike one node's disk or clock, which its host's other nodes would share. */
	p->node.lose_every_ms = p->node.refound_every_ms = p->node.clone_every_ms = 0;
	p->node.wrong_clock_every_ms = 0;
}

void plan_absences(struct plan *p)
{
	p->node.absence_every_ms = 500;
	p->active_ms += p->large ? 0 : 8000;
	p->work.del_weight = 40;
}

void plan_distance(struct plan *p)
{
	struct wan *w = &p->net.wan;
	struct rng r;

	rng_seed(&r, p->seed ^ 0x77616eULL);
	w->sites = maybe(&r, 12, 2, 3);
	if (!w->sites)
		return;
	w->near = maybe(&r, 40, w->sites - 1, w->sites - 1);
	w->rtt_ms = (uint32_t)chance_between(&r, 20, 200);
	w->loss_ppm = maybe(&r, 70, PERCENT / 10, PERCENT);
	w->kbytes_per_s = maybe(&r, 50, 1000, 20000);
	w->from_ms = maybe(&r, 50, 1, p->active_ms);
	if (p->lease_ms < 10 * w->rtt_ms)
		p->lease_ms = 10 * w->rtt_ms;
}

void plan_deploy(struct plan *p)
{
	static const uint32_t ops[] = { 0, 0, PLAN_OPS_SMALL, PLAN_OPS_SMALL / 4 };
	struct rng r;

	rng_seed(&r, p->seed ^ 0x6465706cULL);
	p->node.ops_max = ops[rng_below(&r, sizeof(ops) / sizeof(*ops))];
	plan_distance(p);
	p->work.large_every = maybe(&r, 12, 4, 24);
	if (chance_hit(&r, 20 * PERCENT))
		plan_client_agents(p);
	else if (chance_hit(&r, 15 * PERCENT))
		plan_shared_hosts(p);
	p->topology.sites = maybe(&r, 40, 1, 4);
	p->topology.racks = maybe(&r, 60, 1, 5);
	p->topology.rebuild_ms = (uint32_t)chance_between(&r, 500, 8000);
	if (p->seed % 5 == 2 && p->replicas >= 3)
		plan_absences(p);
}

void plan_redis(struct plan *p)
{
	p->work.redis_clients = 6;
	p->work.clients = 1;
	p->work.txn_clients = 0;
}

void plan_calm(struct plan *p)
{
	struct plan_net *n = &p->net;
	struct plan_node *m = &p->node;

	n->tail_ppm = n->loss_ppm = n->dup_ppm = n->wan.loss_ppm = 0;
	n->reset_every_ms = n->clog_every_ms = n->part_every_ms = 0;
	n->stream_queue_max = 1024;
	n->loose = false;
	m->crash_every_ms = m->pause_every_ms = m->wall_jump_every_ms = 0;
	m->wrong_clock_every_ms = m->refound_every_ms = m->clone_every_ms = 0;
	m->rot_every_ms = m->absence_every_ms = 0;
	m->sources_rot = false;
	m->leave_every_ms = m->lose_every_ms = m->sleep_every_ms = m->siege_every_ms = 0;
	m->sync_tail_ppm = m->sync_fail_ppm = m->sync_crash_ppm = 0;
}

void plan_print(const struct plan *p)
{
	const struct plan_net *n = &p->net;
	const struct plan_node *m = &p->node;
	const struct plan_work *w = &p->work;

	printf("plan: seed %llu, %s, %u nodes, %u replicas, joins over %u ms, faults for %u ms\n",
	       (unsigned long long)p->seed, p->large ? "large" : "small", p->nodes, p->replicas,
	       p->join_ms, p->active_ms);
	printf("plan: net latency %u us + %u us, jitter %u us, tail %u ppm, loss %u ppm, dup %u ppm\n",
	       n->latency_us, n->spread_us, n->jitter_us, n->tail_ppm, n->loss_ppm, n->dup_ppm);
	printf("plan: net reset every %u ms, clog every %u ms, partition every %u ms (one-way %u ppm)\n",
	       n->reset_every_ms, n->clog_every_ms, n->part_every_ms, n->part_oneway_ppm);
	printf("plan: node crash every %u ms (power %u ppm, all %u ppm), pause every %u ms\n",
	       m->crash_every_ms, m->power_ppm, m->outage_ppm, m->pause_every_ms);
	printf("plan: disk sync %u us + %u us, failing %u ppm, cut off %u ppm; clock drift %u ppm\n",
	       m->sync_us, m->sync_jitter_us, m->sync_fail_ppm, m->sync_crash_ppm, m->drift_ppm);
	printf("plan: wrong clock every %u ms, wiped founder every %u ms, clone every %u ms\n",
	       m->wrong_clock_every_ms, m->refound_every_ms, m->clone_every_ms);
	printf("plan: %u client agents, %u shared hosts, ops_max %u, a large value every %u\n",
	       p->client_agents, p->hosts, m->ops_max, w->large_every);
	printf("plan: a journal of %u bytes\n", m->move_bytes);
	printf("plan: a node leaves every %u ms; neighbours may differ by %u items\n",
	       m->leave_every_ms, m->balance_min);
	if (n->wan.sites)
		printf("plan: %u sites (%u adjacent), from %u ms: round trip %u ms, loss %u ppm, %u kB/s\n",
		       n->wan.sites, n->wan.near, n->wan.from_ms, n->wan.rtt_ms, n->wan.loss_ppm,
		       n->wan.kbytes_per_s);
	if (n->aging_every_ms)
		printf("plan: the date of certificates jumps every %u ms\n", n->aging_every_ms);
	if (n->hostile_every_ms)
		printf("plan: somebody hostile acts every %u ms\n", n->hostile_every_ms);
	printf("plan: lease %u ms, disk lost every %u ms (machine gone %u ppm), sleep every %u ms, "
	       "siege every %u ms\n",
	       p->lease_ms, m->lose_every_ms, m->gone_ppm, m->sleep_every_ms, m->siege_every_ms);
	printf("plan: work %u clients, %u keys, think %u ms, timeout %u ms, values <= %u bytes\n",
	       w->clients, w->keys, w->think_ms, w->timeout_ms, w->value_max);
}
