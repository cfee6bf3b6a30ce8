/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the reads and lookups that a node coordinates. They hold between events. */
#ifndef _XOS_KV_COORDINATOR_READ_TESTS_INVARIANTS_H
#define _XOS_KV_COORDINATOR_READ_TESTS_INVARIANTS_H

#include <kv/coordinator/read/dht_priv.h>
#include <kv/rpc/rpc_priv.h>

/* The timer fires no later than the deadline and every retry. A nested read has its own. */
static inline void read_check_timer(const struct dht_task *task)
{
	if (task->range && task->range->busy) {
		xassert(task->range->sub.state);
		return;
	}
	xassert(env_timer_armed(&task->timer));
	if (task->dead)
		return;
	xassert(task->armed_ns <= task->deadline_ns);
	for (const struct dht_leg *leg = task->leg; leg < task->leg + task->replicas; leg++)
		xassert(!dht_rpc_timed(&leg->rpc) || task->armed_ns <= leg->rpc.due_ns);
}

/* A read has the greatest version of its replies, and writes it back only together with its value. */
static inline void read_check_task(const struct dht_task *task)
{
	xassert(!task->op != !task->lookup);
	xassert((task->op ? task->op->state : task->lookup->state) == task);
	xassert(!task->range == !(task->op && task->op->kind == DHT_RANGE));
	xassert(!task->large || task->gather);
	xassert(task->phase != PHASE_WRITE ||
		(task->best.counter && !task->bare && task->op && !task->op->at));
	for (const struct dht_leg *leg = task->leg; leg < task->leg + task->replicas; leg++) {
		xassert(!task->gather || leg->rpc.state == RPC_IDLE);
		if (task->phase == PHASE_READ && leg->rpc.state == RPC_DONE)
			xassert(dht_version_cmp(&leg->version, &task->best) <= 0);
	}
	read_check_timer(task);
}

/* No slot is lost, and no operation waits beside a free one unless it is about to be woken. */
static inline void read_check_slots(struct dht_slot_set *set)
{
	uint32_t unused = 0;

	for (const struct dht_task *task = set->free; task; task = task->next_free) {
		xassert(!task->used && !env_timer_armed(&task->timer));
		unused++;
	}
	xassert(set->used + unused == set->made && set->made <= set->n);
	xassert(set->used == set->n || cds_list_empty(&set->queue.list) ||
		env_timer_armed(&set->queue.timer));
}

/* The pools and the wave count exactly what the tasks have taken. */
static inline void reads_check(const struct dht *dht)
{
	struct dht_reads *all = dht->reads;
	uint32_t used = 0, ranges = 0, routes = 0, in_wave = dht_checks_used(dht);

	for (struct dht_slot_set *set = all->slots; set < all->slots + DHT_SLOT_KINDS; set++) {
		read_check_slots(set);
		for (const struct dht_task *t = set->task; t < set->task + set->made; t++) {
			if (!t->used)
				continue;
			read_check_task(t);
			used++;
			ranges += t->range != NULL;
			in_wave += t->in_wave;
			for (uint32_t i = 0; i < t->replicas; i++)
				routes += t->leg[i].rpc.route != NULL;
		}
	}
	xassert(used == all->tasks_used && in_wave == dht->rpc->wave[RPC_READS].active);
	xassert(ranges == all->ranges.used && routes == all->rpcs.routes.used);
}

#endif
