// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The lease under which a program runs. It lasts from the start of a round of heartbeats that a
 * majority has answered. Such a round began before any successor was elected, so a successor that
 * waits for the length in the log has outlasted the lease. It records a length of its own only
 * after that wait, so the latest record covers all earlier primaries.
 */
#include "volume_impl.h"

/* Lengths are rounded up to this, so that a varying round-trip time causes few records. */
#define STEP_MS	      50
#define LENGTH_MIN_MS 600
/* A successor adds one part in this many, for the drift of clocks and the runner's reaction. */
#define MARGIN_PART   8

static uint32_t wanted_ms(const struct volume *v)
{
	uint64_t ms = max_u64(order_silence_ns(v->io.group) / ENV_MS, LENGTH_MIN_MS);

	return (uint32_t)((ms + STEP_MS - 1) / STEP_MS * STEP_MS);
}

static bool record(struct volume *v, uint32_t ms)
{
	struct wire_vol_lease m = { .ms = ms };
	uint64_t index = order_append(v->io.group, volume_encode(v, &wire_vol_lease_msg, &m));

	xassert(v->state.term && env_now(v->io.env) >= v->lease.not_before_ns);
	if (index)
		v->lease.proposal = index;
	order_hurry(v->io.group);
	return index != 0;
}

static void lengthen(struct volume *v)
{
	if (v->lease.proposal || v->lease.ms >= wanted_ms(v))
		return;
	record(v, wanted_ms(v));
	if (MUTANT(volume_lease_uncommitted))
		v->lease.ms = wanted_ms(v);
}

void lease_applied(struct volume *v, uint64_t index, uint32_t ms)
{
	v->state.config.lease_ms = ms;
	v->state.config.has_lease_ms = ms && !MUTANT(volume_lease_not_in_snapshot);
	if (index != v->lease.proposal)
		return;
	v->lease.proposal = 0;
	v->lease.ms = ms;
	volume_notify(v);
}

void lease_begin(struct volume *v, uint64_t read_ns)
{
	uint64_t ns = MUTANT(volume_lease_not_awaited) ? 0 : v->state.config.lease_ms * ENV_MS;

	v->lease = (struct volume_lease){ .confirmed_ns = read_ns,
					  .not_before_ns = read_ns + ns + ns / MARGIN_PART };
}

void lease_tick(struct volume *v)
{
	struct volume_lease *l = &v->lease;
	uint64_t now = env_now(v->io.env);

	if (!v->state.term)
		return;
	if (l->acquired)
		lengthen(v);
	if (l->round) {
		if (!order_round_answered(v->io.group, l->round))
			return;
		xassert(l->round_ns >= l->confirmed_ns);
		v->io.stats->lease_lapses += l->acquired && now >= volume_lease_end(v);
		l->confirmed_ns = MUTANT(volume_lease_renewed_late) ? now : l->round_ns;
		volume_notify(v);
	}
	l->round = order_round_next(v->io.group);
	l->round_ns = now;
}

bool volume_lease_acquire(struct volume *v)
{
	uint64_t now = env_now(v->io.env);

	if (!v->state.term || now < v->lease.not_before_ns)
		return false;
	v->lease.acquired = true;
	lengthen(v);
	return v->lease.ms && now < volume_lease_end(v);
}

void volume_lease_release(struct volume *v)
{
	if (!v->state.term || !v->lease.acquired || !record(v, 0))
		return;
	v->lease.acquired = MUTANT(volume_lease_kept);
	if (!MUTANT(volume_lease_kept))
		v->lease.ms = 0;
}

uint64_t volume_lease_end(const struct volume *v)
{
	if (!v->state.term || !v->lease.acquired)
		return 0;
	if (order_alone(v->io.group))
		return UINT64_MAX;
	return v->lease.confirmed_ns + (v->lease.ms ?: wanted_ms(v)) * ENV_MS;
}

bool volume_leased(const struct volume *v, uint64_t term)
{
	return term == v->state.term && v->lease.ms && env_now(v->io.env) < volume_lease_end(v);
}
