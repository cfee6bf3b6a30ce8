// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * When to send the requests for votes. Each one costs every owner a sync and several wake-ups, so it
 * waits for all active clients. Without other managers that would leave the owners idle meanwhile, so
 * the clients then alternate in two halves.
 */
#include <kv/coordinator/bulk/request.h>

#include <common/base/minmax.h>

/* With this many clients, a request waits for more of them: one round trip at most, and this long. */
#define GATHER_CLIENTS 12
#define GATHER_NS      (4 * ENV_MS)
/* Sixteenths of the clients that it waits for, with and without other busy managers. */
#define GATHER_SHARED  16
#define GATHER_ALONE   7
/* Another manager counts as busy for this long after a request. */
#define SEEN_NS	       (100 * ENV_MS)

uint32_t bulk_gather_clients(const struct txns *t)
{
	return (uint32_t)min_u64(t->cfg.txns_max / 8, GATHER_CLIENTS);
}

void txn_bulk_seen(struct txns *t)
{
	t->bulks->gather.shared_until_ns = env_now(t->env) + SEEN_NS;
}

void bulk_gather_add(struct txns *t, uint64_t now)
{
	struct bulk_gather *g = &t->bulks->gather;
	uint32_t clients, share;

	g->waiting++;
	g->expected -= g->expected > 0;
	if (g->ends)
		return;
	clients = g->waiting + g->in_flight + g->expected;
	share = now < g->shared_until_ns ? GATHER_SHARED : GATHER_ALONE;
	g->ends = clients < bulk_gather_clients(t) || 16 * g->waiting >= share * clients;
	if (g->ends)
		env_timer_set(t->env, &g->timer, 0);
	else if (!env_timer_armed(&g->timer))
		env_timer_set(t->env, &g->timer, min_u64(g->rtt_ns, GATHER_NS));
}

void bulk_gather_sent(const struct bulk_request *b)
{
	struct bulk_gather *g = &b->txns->bulks->gather;

	g->waiting -= b->clients;
	g->in_flight += b->clients;
}

void bulk_gather_answered(const struct bulk_request *b)
{
	bool complete = ring_bits(b->answered) == ring_replicas(b->txns->ring);
	struct bulk_gather *g = &b->txns->bulks->gather;

	g->in_flight -= b->clients;
	/* A key that an owner has left out may be locked, and the next request must not wait for it. */
	for (const struct bulk_member *m = b->member; m < b->member + b->member_n; m++)
		g->expected += !m->shard && (m->done || !complete);
	g->rtt_ns = (7 * g->rtt_ns + env_now(b->txns->env) - b->sent_ns) / 8;
}

static void gather_fire(void *ctx)
{
	struct txn_bulks *all = ctx;

	/* The time is over, so the missing clients are doing something else. */
	if (!all->gather.ends)
		all->gather.expected = 0;
	all->gather.ends = false;
	bulk_send_all(&all->open[BULK_VOTES]);
}

void bulk_gather_init(struct txn_bulks *all)
{
	all->gather.timer = (struct env_timer){ .fire = gather_fire, .ctx = all };
}
