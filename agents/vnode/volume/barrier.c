// SPDX-License-Identifier: GPL-2.0-or-later
#include "barrier.h"

#include <common/base/assert.h>
#include <common/base/mutant.h>

#define RETRY_NS     (5 * ENV_MS)
#define LEASE_NS     (30 * ENV_MS)
/* Far more than any drift of the clocks, and less than the start of a program. */
#define SUCCESSOR_NS (2 * LEASE_NS)

void barrier_cancel(struct barrier_wait *w)
{
	if (barrier_waiting(w))
		cds_list_del(&w->node);
	w->node.next = NULL;
}

static void admit_next(struct barrier *b)
{
	cds_list_splice(&b->next, &b->current);
	CDS_INIT_LIST_HEAD(&b->next);
	b->next_syncs = false;
}

static void release(struct barrier *b, bool passed)
{
	while (!cds_list_empty(&b->current)) {
		struct barrier_wait *w =
			cds_list_first_entry(&b->current, struct barrier_wait, node);

		barrier_cancel(w);
		w->done(w->ctx, passed);
	}
}

void barrier_reset(struct barrier *b, uint64_t term)
{
	order_cancel(&b->read);
	env_timer_cancel(b->env, &b->timer);
	b->term = term;
	b->lease_until_ns = 0;
	b->not_before_ns = term && !MUTANT(volume_lease_overlaps) ? env_now(b->env) + SUCCESSOR_NS :
								    0;
	b->reading = b->syncing = false;
	admit_next(b);
	release(b, false);
}

static void end_round(struct barrier *b)
{
	if (b->reading || b->syncing)
		return;
	if (MUTANT(volume_barrier_joins_round))
		admit_next(b);
	release(b, true);
	if (!cds_list_empty(&b->next))
		env_timer_set(b->env, &b->timer, 0);
}

static void confirmed(struct order_op *op, enum order_status status, uint64_t index,
		      struct bytes reply)
{
	struct barrier *b = op->ctx;

	b->reading = false;
	if (status != ORDER_OK) {
		barrier_reset(b, 0);
		return;
	}
	b->lease_until_ns =
		(MUTANT(volume_lease_from_reply) ? env_now(b->env) : b->round_ns) + LEASE_NS;
	end_round(b);
}

void barrier_synced(struct barrier *b)
{
	b->syncing = false;
	end_round(b);
}

static bool is_held(const struct barrier *b)
{
	return b->held && b->held(b->ctx);
}

static void begin_round(void *ctx)
{
	struct barrier *b = ctx;
	struct order_info info;
	bool leased;

	/* A follower's read would succeed too, with the help of the new leader. */
	order_group_info(b->group, &info);
	if ((info.role != ORDER_LEADER || info.term != b->term) &&
	    !MUTANT(volume_barrier_any_term)) {
		barrier_reset(b, 0);
		return;
	}
	b->round_ns = env_now(b->env);
	leased = volume_leased(b->volume, b->term);
	if (b->round_ns < b->not_before_ns || is_held(b) ||
	    (!leased && order_read(b->group, &b->read) != ORDER_OK)) {
		env_timer_set(b->env, &b->timer, RETRY_NS);
		return;
	}
	b->reading = !leased;
	b->syncing = b->next_syncs;
	admit_next(b);
	if (b->syncing)
		b->syncfs(b->ctx);
	else
		end_round(b);
}

static void request_round(struct barrier *b)
{
	if (!b->reading && !b->syncing && !env_timer_armed(&b->timer))
		env_timer_set(b->env, &b->timer, 0);
}

bool barrier_leased(struct barrier *b)
{
	uint64_t now = env_now(b->env);

	if (is_held(b))
		return false;
	if (now >= b->not_before_ns && volume_leased(b->volume, b->term))
		return true;
	if (now + LEASE_NS * 2 / 3 >= b->lease_until_ns)
		request_round(b);
	return now < b->lease_until_ns;
}

void barrier_enter(struct barrier *b, struct barrier_wait *w, bool syncfs)
{
	xassert(!barrier_waiting(w));
	cds_list_add_tail(&w->node, &b->next);
	b->next_syncs |= syncfs;
	request_round(b);
}

void barrier_init(struct barrier *b)
{
	CDS_INIT_LIST_HEAD(&b->next);
	CDS_INIT_LIST_HEAD(&b->current);
	b->read = (struct order_op){ .done = confirmed, .ctx = b };
	b->timer = (struct env_timer){ .fire = begin_round, .ctx = b };
}
