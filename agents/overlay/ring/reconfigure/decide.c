// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The outcome of a change, by single-decree Paxos. Only the coordinator proposes to commit, in ballot 1.
 * Any sealed node may run a later ballot, which cancels the change unless it finds that proposal.
 */
#include <overlay/ring/reconfigure/state.h>

/*
 * A bit for each class whose head is an acceptor: the old classes that have nodes, and also the new
 * ones if the old count tolerates no failure.
 */
static uint32_t acceptors(const struct ring *ring)
{
	const struct change_plan *plan = &ring->reconfigure->part.plan;
	uint32_t n = ring->hard.replicas >= 3 ? ring->hard.replicas : plan->head_n;

	return ((1U << n) - 1) & ~(uint32_t)plan->vacant;
}

static void vote_send(struct ring *ring)
{
	const struct change_decision *d = ring->reconfigure->decision;

	ring_link_send(ring->link, &wire_reconfigure_vote_msg, &d->vote, &d->proposer, true);
}

/*
 * All owners took part in @change before any node was sealed, and a commit leaves each of them sealed
 * for the rest of the generation. An owner that serves outside the change thus proves its cancellation,
 * even if the acceptors have long been replaced. An owner of a vacant class has no lease meanwhile.
 */
static bool proves_cancelled(const struct ring *ring, uint64_t change)
{
	return change == ring->reconfigure->cancelled || MUTANT(reconfigure_stranger_cancels) ||
	       (ring_leased(ring) && !ring->repair.status.rolled_back);
}

void change_ballot_recv(struct ring *ring, const struct env_peer *from,
			const struct wire_reconfigure_ballot *q)
{
	const struct wire_reconfigure_vote cancelled = { .change = q->change, .cancelled = true };
	struct change_decision *d = ring->reconfigure->decision;
	struct change_part *p = &ring->reconfigure->part;

	if (q->grid != ring->hard.grid || !q->change)
		return;
	if (q->change == p->plan.change && p->step != STEP(SEAL))
		change_part_cancel(ring);
	if (q->change != p->plan.change) {
		if (proves_cancelled(ring, q->change))
			ring_link_send(ring->link, &wire_reconfigure_vote_msg, &cancelled, from,
				       true);
		return;
	}
	if (d->save.busy || p->promised == UINT64_MAX)
		return;
	if (q->ballot >= p->promised || MUTANT(reconfigure_promise_ignored)) {
		p->promised = q->ballot;
		p->accepted = q->accept ? q->ballot : p->accepted;
		p->commit = q->accept ? q->commit : p->commit;
	}
	d->proposer = *from;
	d->vote = (struct wire_reconfigure_vote){ .change = q->change,
						  .promised = p->promised,
						  .accepted = p->accepted,
						  .commit = p->commit };
	/* If the disk is full, no vote is sent, and the proposer repeats its ballot. */
	(void)ring_save_start(ring, &d->save, vote_send);
}

static void request_send(struct ring *ring)
{
	const struct change_plan *plan = &ring->reconfigure->part.plan;
	const struct change_decision *d = ring->reconfigure->decision;
	struct env_peer to;

	for (uint32_t i = 0; i < plan->head_n; i++) {
		to = change_head(plan, i);
		members_address(ring, &to);
		if ((acceptors(ring) & ~d->votes) >> i & 1)
			ring_link_send(ring->link, &wire_reconfigure_ballot_msg, &d->request, &to,
				       true);
	}
	if (d->request.ballot > 1 && ring_known_pick(ring, &to))
		ring_link_send(ring->link, &wire_reconfigure_ballot_msg, &d->request, &to, true);
}

void change_vote_recv(struct ring *ring, const struct env_peer *from,
		      const struct wire_reconfigure_vote *v)
{
	const struct change_part *p = &ring->reconfigure->part;
	struct change_decision *d = ring->reconfigure->decision;
	uint32_t i = 0;

	if (!p->step || v->change != p->plan.change || d->chosen)
		return;
	if (v->cancelled) {
		change_part_cancel(ring);
		return;
	}
	while (i < p->plan.head_n &&
	       !(acceptors(ring) >> i & 1 && xos_id_eq(&p->plan.head[i].id, &from->id)))
		i++;
	if (i == p->plan.head_n || !d->request.ballot)
		return;
	d->seen = max_u64(d->seen, v->promised);
	if ((d->request.accept ? v->accepted : v->promised) != d->request.ballot)
		return;
	if (!d->request.accept && v->accepted > d->best && !MUTANT(reconfigure_accepted_ignored)) {
		d->best = v->accepted;
		d->request.commit = v->commit;
	}
	d->votes |= 1U << i;
	if (ring_bits(d->votes) < quorum_majority(ring_bits(acceptors(ring))))
		return;
	d->chosen = d->request.accept;
	d->request.accept = true;
	d->votes = 0;
	/* Not at once: the rest of the batch that has brought this vote is of the old generation. */
	env_timer_set(ring->env, &d->timer, 0);
}

static void outcome_apply(struct ring *ring, bool commit)
{
	const struct change_plan plan = ring->reconfigure->part.plan;
	const struct wire_reconfigure_vote cancelled = { .change = plan.change, .cancelled = true };
	const struct grid_record record = { .grid = ring->hard.grid,
					    .change = plan.change,
					    .recovered = plan.recovered,
					    .generation = ring->link->record.generation + 1,
					    .replicas = plan.replicas,
					    .level = FEATURE_LEVEL_MIN };

	if (commit)
		change_adopt(ring, &record);
	else
		change_part_cancel(ring);
	for (uint32_t i = 0; i < plan.head_n; i++) {
		const struct env_peer to = change_head(&plan, i);

		if (commit)
			change_notify(ring, &to);
		else
			ring_link_send(ring->link, &wire_reconfigure_vote_msg, &cancelled, &to,
				       true);
	}
}

static void decision_fire(void *ctx)
{
	struct ring *ring = ctx;
	struct change_decision *d = ring->reconfigure->decision;
	uint64_t ns = RECONFIGURE_REPEAT_NS + 2 * ENV_MS * ring->reconfigure->part.plan.rtt_ms;

	if (ring->state == RING_FAILED)
		return;
	if (d->chosen) {
		outcome_apply(ring, d->request.commit);
		return;
	}
	if (!d->request.ballot || d->seen > d->request.ballot) {
		d->request.ballot = ((d->seen >> 40) + 1) << 40 | env_random(ring->env) >> 24;
		d->request.accept = d->request.commit = false;
		d->votes = 0;
		d->best = 0;
	}
	/* Competing proposers back off with each round. */
	ns += env_random_below(ring->env, ns * min_u64((d->seen >> 40) + 1, 16));
	env_timer_set(ring->env, &d->timer, ns);
	if (ring->state != RING_IDLE)
		request_send(ring);
}

/* Find the outcome, unless that has begun. @commit: the coordinator has a seal from every node. */
void change_decide(struct ring *ring, bool commit)
{
	struct change_decision *d = ring->reconfigure->decision;

	xassert(ring->reconfigure->part.step == STEP(SEAL));
	if (d->request.change)
		return;
	d->request =
		(struct wire_reconfigure_ballot){ .grid = ring->hard.grid,
						  .change = ring->reconfigure->part.plan.change,
						  .ballot = commit,
						  .accept = commit,
						  .commit = commit };
	env_timer_set(ring->env, &d->timer,
		      commit ? 0 : env_random_below(ring->env, RECONFIGURE_REPEAT_NS));
}

void change_decision_stop(struct ring *ring)
{
	struct change_decision *d = ring->reconfigure->decision;

	env_timer_cancel(ring->env, &d->timer);
	memset(d, 0, offsetof(struct change_decision, timer));
}

size_t change_decision_size(void)
{
	return sizeof(struct change_decision);
}

void change_decision_init(struct ring *ring, struct arena *arena)
{
	struct change_decision *d = arena_alloc(arena, sizeof(*d));

	ring->reconfigure->decision = d;
	d->timer = (struct env_timer){ .fire = decision_fire, .ctx = ring };
}
