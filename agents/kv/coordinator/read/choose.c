// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Which replicas a read asks first: the nearest majority. The others are asked if one of these refuses or
 * is late. Any majority gives a correct result, so no invariant depends on the choice.
 */
#include <kv/coordinator/read/dht_priv.h>

/* The arc of a node that has been silent for this long may have a new owner. */
#define SEEK_NS ENV_SEC

static struct dht_candidate candidate_of(struct dht *dht, struct bytes key, uint8_t class,
					 uint64_t now)
{
	struct dht_candidate c = { .cached = dht_cache_find(dht, class, key),
				   .class = class,
				   .distance_ns = dht->cfg.op_ns };
	struct rpc_estimate e;

	if (!c.cached)
		return c;
	e = rpc_estimate(dht->rpc, &c.cached->owner, RPC_READS, now);
	if (e.silent_ns >= SEEK_NS)
		dht_cache_seek(dht, class, key);
	c.distance_ns = e.silent_ns ? dht->cfg.ask_ns : e.distance_ns;
	c.timeout_ns = e.timeout_ns;
	return c;
}

/* Among equals a node prefers its own class and those after it, which spreads the load and keeps its destinations few. */
uint32_t dht_candidates_sort(struct dht *dht, struct bytes key, uint32_t replicas, uint32_t quorum,
			     struct dht_candidate *c)
{
	const struct ring_arc *arc = ring_arc(dht->ring);
	uint32_t class = arc ? arc->class : dht->link->self.id.b[0] % replicas, n = 0;
	uint64_t now = env_now(dht->env);

	for (uint32_t near = 0; n < replicas && near < quorum; n++) {
		struct dht_candidate next = candidate_of(dht, key, (uint8_t)class, now);
		uint32_t at = n;

		for (; at && c[at - 1].distance_ns >= next.distance_ns + RPC_NEAR_NS; at--)
			c[at] = c[at - 1];
		c[at] = next;
		near += next.distance_ns < RPC_NEAR_NS;
		class = class + 1 < replicas ? class + 1 : 0;
	}
	return n;
}

/* How long the owners are to keep a contended key for a writer, so that its request for a vote can arrive. */
static uint32_t turn_us(const struct dht_task *task, uint64_t distance_ns)
{
	if (!task->op->age || distance_ns < RPC_NEAR_NS || distance_ns >= task->dht->cfg.ask_ns)
		return 0;
	return (uint32_t)(2 * distance_ns / 1000);
}

void dht_read_ask(struct dht_task *task, bool all)
{
	uint64_t now = env_now(task->dht->env), timeout_ns = 0;
	uint32_t quorum = dht_task_quorum(task), asked = 0;
	struct dht_candidate c[RING_CLASSES_MAX];
	uint32_t n = dht_candidates_sort(task->dht, task->key, task->replicas, quorum, c);

	xassert(quorum && quorum <= n);
	/* An unknown owner is searched for, as it may be nearer. A slow one may sort after it. */
	for (uint32_t i = 0; i < n; i++)
		all |= !c[i].cached;
	task->turn_us = turn_us(task, c[quorum - 1].distance_ns);
	task->leg[c->class].fetch |= !task->op->known;
	for (uint32_t i = 0; !all && i < quorum; i++) {
		struct dht_leg *leg = &task->leg[c[i].class];

		leg->version_only = c[i].distance_ns < RPC_NEAR_NS;
		dht_rpc_start_at(&leg->rpc, task->key, c[i].cached);
		timeout_ns = max_u64(timeout_ns, c[i].timeout_ns);
		asked |= 1u << c[i].class;
	}
	for (struct dht_leg *leg = task->leg; leg < task->leg + task->replicas; leg++) {
		if (all) {
			dht_leg_start(leg);
		} else if (!(asked >> leg->rpc.class & 1)) {
			leg->rpc.state = RPC_WAIT;
			leg->rpc.due_ns = now + RPC_NEAR_NS + timeout_ns;
			leg->spare = true;
		}
	}
}

void dht_read_widen(struct dht_task *task)
{
	dht_task_leave_wave(task);
	for (struct dht_leg *leg = task->leg; leg < task->leg + task->replicas; leg++) {
		if (!leg->spare || leg->rpc.state != RPC_WAIT)
			continue;
		task->dht->count.ungrouped_reads++;
		dht_leg_start(leg);
	}
}
