// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Which answers of the owners of a key count together: those that were given
 * with the same epochs of these owners' arcs. See ring_agreed_most().
 */
#include <kv/txn/txn_priv.h>

static bool leg_counts(const struct txn_leg *leg, int answer)
{
	xassert(answer >= TXN_UNVOTED);
	if (leg->state != TLEG_DONE)
		return false;
	if (answer == TXN_UNVOTED)
		return leg->unvoted;
	return answer == TXN_PROMISED ? leg->answer != WIRE_TXN_STATE_REFUSED :
					leg->answer == answer;
}

/*
 * The largest set of owners that agree, of those who have given the answer @answer, or TXN_PROMISED,
 * TXN_UNVOTED. Return: the bits of their classes.
 */
uint32_t txn_agreed(const struct txn *txn, uint32_t part, int answer)
{
	struct ring_said said[RING_CLASSES_MAX];
	uint32_t replicas = ring_replicas(txn->txns->ring), n = 0, most, classes = 0;

	xassert(part < txn->part_n);
	for (uint32_t c = 0; c < replicas; c++) {
		const struct txn_leg *leg = txn->part[part].leg[c];

		if (!leg_counts(leg, answer))
			continue;
		said[n].class = leg->class;
		said[n++].epochs = leg->epochs;
	}
	most = ring_agreed_most(said, n);
	for (uint32_t i = 0; i < n; i++)
		classes |= (most >> i & 1) << said[i].class;
	return classes;
}

uint32_t txn_agreed_count(const struct txn *txn, uint32_t part, int answer)
{
	xassert(part < txn->part_n);
	return ring_bits(txn_agreed(txn, part, answer));
}

/*
 * An answer has come. Those that were there and do not agree with it are asked
 * again after a pause: one of them will have heard more by then.
 */
void txn_disagreed(struct txn_leg *leg)
{
	struct ring_said mine = { .class = leg->class, .epochs = leg->epochs };
	struct txn *txn = leg->txn;
	uint32_t replicas = ring_replicas(txn->txns->ring);

	xassert(leg->state == TLEG_DONE);
	for (uint32_t c = 0; c < replicas; c++) {
		struct txn_leg *other = txn->part[leg->part].leg[c];
		struct ring_said its = { .class = (uint8_t)c };

		if (!other || other == leg || other->state != TLEG_DONE || !other->epochs.n)
			continue;
		its.epochs = other->epochs;
		if (ring_agree(&mine, &its))
			continue;
		txn->txns->count.disagreed++;
		txn_leg_again(other);
	}
}
