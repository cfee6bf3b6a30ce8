// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Recovery of a thrifty transaction of release 0.2.0. Its manager may have committed it unless a voter denies that,
 * so recovery must not abort it, and may commit it only when a majority holds the key.
 */
#include <kv/coordinator/txn_priv.h>

static const struct wire_dht_vote *own_vote(const struct txn *txn)
{
	return replica_own_vote(txn->txns->dht->replica, txn->part->key, &txn->id);
}

void thrifty_offer(const struct txn_leg *leg, struct wire_txn_ask *m)
{
	const struct wire_dht_vote *v = own_vote(leg->txn);

	if (!v)
		return;
	m->nonce = leg->nonce;
	m->write = true;
	m->tombstone = v->tombstone;
	m->value = v->value;
	m->has_value = v->has_value;
}

/* Repeat the request for a promise to the owners that could vote late. Return: true if there are any. */
static bool late_votes_ask(struct txn *txn, uint32_t classes)
{
	bool any = false;

	for (uint32_t c = 0; classes >> c; c++) {
		struct txn_leg *leg = txn->part->leg[c];

		if (classes >> c & 1 && leg->votes_late) {
			dht_rpc_retry_soon(&leg->rpc);
			any = true;
		}
	}
	return any;
}

/**
 * struct promises - what a majority has promised
 * @prepared: the classes that are prepared
 * @unvoted: those that are not, and never will be
 * @superseded: an owner has a later version
 * @spared: the latest value must not be replaced
 */
struct promises {
	uint32_t prepared;
	uint32_t unvoted;
	bool superseded;
	bool spared;
};

static struct promises promises_of(const struct txn *txn, uint32_t promised)
{
	struct promises all = { .spared = true };
	uint64_t latest = 0;

	for (uint32_t c = 0; promised >> c; c++) {
		const struct txn_leg *leg = txn->part->leg[c];

		if (!(promised >> c & 1))
			continue;
		all.prepared |= (uint32_t)(leg->answer == WIRE_TXN_STATE_PREPARED) << c;
		all.unvoted |= (uint32_t)leg->unvoted << c;
		all.superseded |= leg->superseded;
		if (leg->latest >= latest)
			all.spared = leg->spares && (all.spared || leg->latest > latest);
		latest = leg->latest > latest ? leg->latest : latest;
	}
	return all;
}

int thrifty_value(struct txn *txn, uint32_t promised, int accepted)
{
	uint32_t voters = thrifty_voters(txn->vote.scope);
	struct promises all = promises_of(txn, promised);
	bool locked = ring_bits(all.prepared) >= quorum_majority(txn->classes);

	/* An owner without a vote may refuse to accept a commit, and would not have the value. */
	if (accepted > 0 && !locked && own_vote(txn) &&
	    late_votes_ask(txn, promised & ~all.prepared))
		return -1;
	if (accepted >= 0)
		return accepted;
	if (all.superseded)
		return 0;
	if (locked)
		return (all.prepared & voters) == voters || !all.spared ||
		       MUTANT(txn_thrifty_replaces_spared);
	if (all.unvoted & voters || MUTANT(txn_thrifty_aborts))
		return 0;
	late_votes_ask(txn, promised & ~all.prepared);
	return -1;
}
