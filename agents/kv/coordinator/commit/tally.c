// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Which answers of the owners of a key count together: those that were given
 * with the same epochs of these owners' arcs. See ring_agreed_most().
 */
#include <kv/coordinator/txn_priv.h>

static bool leg_counts(const struct txn_leg *leg, int answer)
{
	xassert(answer >= TXN_UNVOTED);
	if (leg->rpc.state != RPC_DONE)
		return false;
	if (answer == TXN_UNVOTED)
		return leg->unvoted;
	return answer == TXN_PROMISED ? leg->answer != WIRE_TXN_STATE_REFUSED :
					leg->answer == answer;
}

/* The usual case: both know the same of all classes. */
static bool epochs_same(const struct txn_leg *a, const struct txn_leg *b, uint32_t replicas)
{
	bool same = a->rpc.epochs.n == replicas && b->rpc.epochs.n == replicas;

	for (uint32_t c = 0; c < replicas; c++)
		same &= a->rpc.epochs.v[c] == b->rpc.epochs.v[c];
	return same;
}

/* The largest set among @classes whose replies agree pairwise. */
static uint32_t agreed_most(struct txn_leg *const *legs, uint32_t classes)
{
	struct ring_said said[RING_CLASSES_MAX] = { 0 };
	uint32_t n = 0, most, agreed = 0;

	for (uint32_t c = 0; classes >> c; c++) {
		if (!(classes >> c & 1))
			continue;
		said[n].class = legs[c]->rpc.class;
		said[n++].epochs = legs[c]->rpc.epochs;
	}
	most = ring_agreed_most(said, n);
	for (uint32_t i = 0; i < n; i++)
		agreed |= (most >> i & 1) << said[i].class;
	return agreed;
}

/*
 * The largest set of owners that agree, of those who have given the answer @answer, or TXN_PROMISED,
 * TXN_UNVOTED. Return: the bits of their classes.
 */
uint32_t txn_agreed(const struct txn *txn, uint32_t part, int answer)
{
	uint32_t replicas = txn->classes, classes = 0;
	struct txn_leg *const *legs = txn->part[part].leg;
	const struct txn_leg *first = NULL;
	bool same = true;

	xassert(part < txn->part_n);
	for (uint32_t c = 0; c < replicas; c++) {
		if (!leg_counts(legs[c], answer))
			continue;
		classes |= 1u << c;
		if (first)
			same &= epochs_same(first, legs[c], replicas);
		else
			first = legs[c];
	}
	return same ? classes : agreed_most(legs, classes);
}

uint32_t txn_agreed_count(const struct txn *txn, uint32_t part, int answer)
{
	xassert(part < txn->part_n);
	return ring_bits(txn_agreed(txn, part, answer));
}

/*
 * An answer has come. Those that were there and do not agree with it are asked
 * again after a pause: one of them will have heard more by then. Return: true if there are any.
 */
bool txn_disagreed(struct txn_leg *leg)
{
	struct txn *txn = leg->txn;
	struct txn_leg *const *legs = txn->part[leg->part].leg;
	uint32_t replicas = txn->classes;
	bool any = false;

	xassert(leg->rpc.state == RPC_DONE);
	for (uint32_t c = 0; c < replicas; c++) {
		struct txn_leg *other = legs[c];
		uint32_t both = 1u << c | 1u << leg->rpc.class;

		if (other == leg || other->rpc.state != RPC_DONE ||
		    epochs_same(leg, other, replicas) || MUTANT(txn_tally_any_epoch))
			continue;
		txn->part[leg->part].epochs_differ = true;
		if (!other->rpc.epochs.n || agreed_most(legs, both) == both)
			continue;
		any = true;
		txn->txns->count.disagreed++;
		dht_rpc_retry_soon(&other->rpc);
	}
	return any;
}

struct txn_tally txn_tally(const struct txn *txn, uint32_t part)
{
	const struct txn_part *p = &txn->part[part];
	struct txn_tally t = { 0 };

	xassert(part < txn->part_n);
	for (uint32_t c = 0; c < txn->classes; c++) {
		uint8_t answer = p->leg[c]->answer;

		if (p->leg[c]->rpc.state != RPC_DONE)
			continue;
		if (answer == WIRE_TXN_STATE_PREPARED) {
			t.prepared++;
			continue;
		}
		t.against++;
		t.done += answer == WIRE_TXN_STATE_DONE;
		t.refused += answer == WIRE_TXN_STATE_REFUSED;
		t.aborted |= answer == WIRE_TXN_STATE_ABORTED;
		t.committed |= answer == WIRE_TXN_STATE_COMMITTED;
		t.overtaken |= answer == WIRE_TXN_STATE_OVERTAKEN;
	}
	if (p->epochs_differ) {
		t.prepared = txn_agreed_count(txn, part, WIRE_TXN_STATE_PREPARED);
		t.done = txn_agreed_count(txn, part, WIRE_TXN_STATE_DONE);
		t.refused = txn_agreed_count(txn, part, WIRE_TXN_STATE_REFUSED);
	}
	return t;
}

/* Owners of a key that have answered. */
uint32_t txn_answered(const struct txn *txn, uint32_t part)
{
	uint32_t n = 0;

	xassert(part < txn->part_n);
	for (uint32_t c = 0; c < txn->classes; c++)
		n += txn->part[part].leg[c]->rpc.state == RPC_DONE;
	return n;
}
