// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A takeover that fails after some grantors have confirmed it would keep the owner from resuming with
 * them. The node therefore notifies them that it will never save that epoch.
 */
#include <overlay/ring/ring_priv.h>

/* Rounds until all grantors have responded, one for each lease period. */
#define ROUNDS_MAX 200

static void round_start(void *ctx)
{
	struct ring *ring = ctx;
	struct ring_cover *cover = &ring->claim.withdrawal.cover;
	const struct ring_arc arc = cover->arc;

	if (ring->state != RING_FAILED)
		ring_cover_start(cover, COVER_CLAIM, &arc, ring_classes_beside(ring, &arc));
}

static void round_done(struct ring *ring)
{
	struct claim_withdrawal *w = &ring->claim.withdrawal;

	if (ring_cover_agreed(&w->cover) == ring_classes_beside(ring, &w->cover.arc))
		w->left = 0;
	else if (--w->left)
		env_timer_set(ring->env, &w->timer, ring->cfg.lease_ns);
	else
		ring->count.withdrawals_abandoned++;
}

void claim_withdraw(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;
	struct claim_withdrawal *w = &c->withdrawal;

	xassert(c->phase >= CLAIM_COPY);
	if (c->earlier >= c->arc.epoch || MUTANT(takeover_never_withdraws))
		return;
	ring->count.claims_withdrawn++;
	ring_cover_stop(&w->cover);
	w->cover.arc = c->arc;
	w->cover.base = MUTANT(takeover_withdraws_earlier) ? 0 : c->earlier;
	w->left = ROUNDS_MAX;
	env_timer_set(ring->env, &w->timer, 0);
}

void claim_withdrawal_init(struct ring *ring)
{
	struct claim_withdrawal *w = &ring->claim.withdrawal;

	ring_cover_init(ring, &w->cover, round_done);
	w->cover.step = WIRE_RING_STEP_WITHDRAW;
	w->timer = (struct env_timer){ .fire = round_start, .ctx = ring };
}
