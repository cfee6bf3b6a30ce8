// SPDX-License-Identifier: GPL-2.0-or-later
#include "checkers/steady.h"

#include "machine.h"
#include "publog.h"

#define STEP_NS (20 * ENV_MS)

static uint64_t ops_failed(const struct sim *s)
{
	return s->stats.ops[HISTORY_FAILED] + s->stats.ops[HISTORY_UNKNOWN] +
	       s->stats.txns[HISTORY_UNKNOWN];
}

static void check_node(struct sim *s, const struct machine *m)
{
	const struct ring_counters *c = ring_counters(node_ring(m->node));

	if (!node_serving(m->node))
		sim_fail(s, "steady", "n%02u does not serve", m->index);
	if (c->failures || c->claims_done)
		sim_fail(s, "steady", "n%02u took a live node for failed", m->index);
}

static void check_published(struct sim *s, size_t first)
{
	if (first == s->pubwork->msg_n)
		sim_fail(s, "steady", "nothing was published");
	for (size_t i = first; i < s->pubwork->msg_n; i++) {
		const struct pubwork_msg *m = &s->pubwork->msg[i];

		if (m->outcome != HISTORY_OK && m->outcome != HISTORY_PENDING)
			sim_fail(s, "steady", "publishing message %zu failed after %llu ms", i,
				 (m->returned_ns - m->invoked_ns) / ENV_MS);
	}
}

void check_steady(struct sim *s)
{
	uint64_t failed;
	size_t published;

	sim_run_until(s, s->plan.quiet_ms * ENV_MS);
	failed = ops_failed(s);
	published = s->pubwork->msg_n;
	while (s->now_ns < s->plan.active_ms * ENV_MS && sim_run_until(s, s->now_ns + STEP_NS)) {
		for (uint32_t i = 0; i < s->plan.nodes; i++)
			check_node(s, &s->machines[i]);
		if (ops_failed(s) != failed)
			sim_fail(s, "steady", "an operation failed");
	}
	check_published(s, published);
}
