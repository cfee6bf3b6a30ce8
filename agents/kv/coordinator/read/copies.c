// SPDX-License-Identifier: GPL-2.0-or-later
/* What each owner of a key has, as it is at that moment: nothing is mended or waited for. */
#include <kv/coordinator/read/dht_priv.h>

static void copies_step(struct dht_task *task)
{
	xassert(task->phase == PHASE_COPY);
	for (uint32_t i = 0; i < task->replicas; i++) {
		if (task->leg[i].rpc.state != RPC_IDLE && task->leg[i].rpc.state != RPC_DONE) {
			dht_task_arm(task);
			return;
		}
	}
	dht_task_end(task, 0);
}

/* The owners are found, or those that can be. */
void dht_copies_begin(struct dht_task *task)
{
	struct dht_lookup *l = task->lookup;

	xassert(l && l->copies && task->phase == PHASE_OWNER);
	task->deadline_ns = env_now(task->dht->env) + DHT_LOOKUP_NS;
	dht_task_phase(task, PHASE_COPY, copies_step);
	for (uint32_t i = 0; i < task->replicas; i++) {
		struct dht_leg *leg = &task->leg[i];
		bool found = leg->rpc.state == RPC_DONE;

		l->copy[i] = (struct dht_copy){ .status = -EHOSTUNREACH };
		dht_rpc_stop(&leg->rpc);
		if (found)
			dht_leg_ask(leg);
	}
	dht_task_arm(task);
}

void dht_copies_answer(struct dht_leg *leg, const struct wire_dht_read_answer *a)
{
	struct dht_copy *c = &leg->task->lookup->copy[leg->rpc.class];

	xassert(leg->rpc.state == RPC_ASKED);
	*c = (struct dht_copy){ .status = a->status ? -EAGAIN : 0,
				.any = a->has_record,
				.in_doubt = a->in_doubt };
	if (a->has_record) {
		c->version = (struct dht_version){ a->record.counter, a->record.writer };
		c->len = dht_head_len(a->record.value) ?: (uint32_t)a->record.value.len;
		c->tombstone = a->record.tombstone;
		c->unsynced = a->unsynced;
	}
	leg->rpc.state = RPC_DONE;
	leg->task->step(leg->task);
}
