// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Once it has a majority, a manager waits for the remaining owners, because their replies save a round.
 * It waits as long as they usually take. It does not wait for an owner that is silent, or so distant that
 * a second round with the nearest majority is faster.
 * No invariant depends on this choice.
 */
#include <kv/coordinator/txn_priv.h>

/* An owner is absent when it has been waited for in vain, and has then been silent for this long. */
#define ABSENT_NS (50 * ENV_MS)
/* Another owner of the class replaces one that has not been missed for this long. */
#define RECENT_NS (1 * ENV_SEC)

/* A leg that is still searching has a zero identity. */
static const struct xos_id *owner_of(const struct txn_leg *leg)
{
	static const struct xos_id unknown;

	return leg->rpc.state == RPC_ROUTING ? &unknown : &leg->rpc.owner.id;
}

static bool leg_absent(const struct txn_leg *leg, uint64_t now)
{
	const struct txn_missed *m = &leg->txn->txns->missed[leg->rpc.class];

	if (leg->rpc.state == RPC_WAIT && leg->rpc.due_ns >= leg->txn->vote.grace_ns)
		return true;
	return m->first_ns && now - m->first_ns >= ABSENT_NS && xos_id_eq(&m->id, owner_of(leg));
}

static void leg_missed(const struct txn_leg *leg, uint64_t now)
{
	struct txn_missed *m = &leg->txn->txns->missed[leg->rpc.class];

	if (!m->first_ns || now - m->last_ns >= RECENT_NS)
		*m = (struct txn_missed){ .id = *owner_of(leg), .first_ns = now, .last_ns = now };
	if (!xos_id_eq(&m->id, owner_of(leg)) || now - m->last_ns < ABSENT_NS)
		return;
	m->last_ns = now;
	/* The arc may have a new owner, and no transaction lasts long enough to find it. */
	dht_cache_seek(leg->txn->txns->dht, leg->rpc.class, leg->txn->part[leg->part].key);
}

static struct rpc_estimate leg_estimate(const struct txn_leg *leg, uint64_t now)
{
	return rpc_estimate(leg->txn->txns->dht->rpc, &leg->rpc.owner, RPC_VOTES, now);
}

/* Does the owner take longer than two rounds with those that have replied? */
static bool leg_distant(const struct txn_leg *leg, const struct rpc_estimate *e, uint64_t now)
{
	const struct txn *txn = leg->txn;
	uint64_t others_ns = 0;

	if (e->usual_ns < RPC_NEAR_NS || txn_large_paced(txn))
		return false;
	for (uint32_t c = 0; c < txn->classes; c++) {
		const struct txn_leg *other = txn->part[leg->part].leg[c];

		if (other->rpc.state == RPC_DONE)
			others_ns = max_u64(others_ns, leg_estimate(other, now).usual_ns);
	}
	/* The average follows a slower link sooner than the minimum, but also varies with load. */
	return max_u64(e->distance_ns, e->usual_ns / 4) >= 2 * others_ns + RPC_NEAR_NS;
}

/* Is the wait for the owners that have not replied over? If not, it lasts until @txn->vote.grace_ns. */
bool txn_grace_over(struct txn *txn)
{
	uint64_t now = env_now(txn->txns->env);

	for (uint32_t i = 0; i < txn->part_n; i++) {
		for (uint32_t c = 0; c < txn->classes; c++) {
			const struct txn_leg *leg = txn->part[i].leg[c];
			struct rpc_estimate e = { 0 };

			if (leg->rpc.state == RPC_ASKED)
				e = leg_estimate(leg, now);
			if (leg->rpc.state == RPC_DONE || leg_distant(leg, &e, now))
				continue;
			if (!e.silent_ns)
				txn->vote.grace_ns = max_u64(txn->vote.grace_ns,
							     txn->vote.phase_ns + e.timeout_ns);
			if (now < txn->vote.grace_ns && !leg_absent(leg, now))
				return false;
			if (leg->rpc.state != RPC_WAIT)
				leg_missed(leg, now);
		}
	}
	return true;
}

/* Has the owner been silent since it was last waited for in vain? */
static bool txn_owner_missed(const struct txns *t, uint8_t class, const struct xos_id *id)
{
	const struct txn_missed *m = &t->missed[class];

	return m->first_ns && xos_id_eq(&m->id, id);
}

/* An owner has replied, or with a zero @id: a search in its class has succeeded. */
void txn_owner_present(struct txns *t, uint8_t class, const struct xos_id *id)
{
	if (txn_owner_missed(t, class, id))
		t->missed[class].first_ns = 0;
}
