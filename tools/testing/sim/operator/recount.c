// SPDX-License-Identifier: GPL-2.0-or-later
/* The operator changes the replica count. */
#include <overlay/ring/reconfigure/reconfigure_priv.h>

#include "chance.h"
#include "machine.h"

void operator_recount(struct sim *s)
{
	struct machine *m = &s->machines[rng_below(&s->rng, s->plan.nodes)];
	/* With fewer than three replicas a lost disk is lost data. */
	uint8_t replicas = (uint8_t)chance_between(&s->rng, s->plan.node.lose_every_ms ? 3 : 1,
						   min_u64(s->plan.nodes, RING_CLASSES_MAX));

	if (!m->node || m->paused_until_ns > s->now_ns)
		return;
	/* Most requests wait for the running change, which they might cancel. */
	for (const struct machine *o = s->machines; o < s->machines + s->plan.nodes; o++) {
		if (o->node && reconfigure_status(node_ring(o->node))->running &&
		    rng_below(&s->rng, 8))
			return;
	}
	sim_say(s, (int)m->index, "is to change to %u replicas; last obstacle %d", replicas,
		reconfigure_status(node_ring(m->node))->obstacle);
	machine_enter(m);
	reconfigure_start(node_ring(m->node), replicas);
	machine_leave(m);
}

static void crash_sealed(void *ctx, uint64_t arg)
{
	struct sim *s = ctx;

	for (struct machine *m = s->machines; s->faults && m < s->machines + s->plan.nodes; m++) {
		if (m->node && !rng_below(&s->rng, 3))
			machine_crash(m, true);
	}
}

void operator_recount_check(struct machine *m)
{
	const struct ring *ring = node_ring(m->node);
	const struct change_part *part = &ring->reconfigure->part;
	const struct grid_record *record = reconfigure_record(ring);
	struct sim *s = m->sim;
	struct operator_state *o = &s->operator;

	if (record->generation > o->record.generation) {
		o->record = *record;
		s->plan.replicas = record->replicas;
		sim_say(s, (int)m->index, "generation %u has %u replicas", record->generation,
			record->replicas);
	}
	if (record->generation == o->record.generation && record->change != o->record.change)
		sim_fail(s, "generation", "two changes have made generation %u",
			 record->generation);
	if (record->generation < o->record.generation &&
	    node_serves(m->node, ring->hard.arc.class, ring_key_bytes(&ring->hard.arc.start)))
		sim_fail(s, "generation", "n%02u serves generation %u", m->index,
			 record->generation);
	/* Random crashes would rarely hit the few round trips around the commit. */
	if (part->step != STEP(SEAL) || !part->completed || part->plan.change == o->struck)
		return;
	o->struck = part->plan.change;
	if (s->plan.node.crash_every_ms && rng_below(&s->rng, 2))
		sim_after(s, rng_below(&s->rng, (5 * part->plan.rtt_ms + 20) * ENV_MS),
			  crash_sealed, s, 0);
}
