// SPDX-License-Identifier: GPL-2.0-or-later
/* Whether the owner of a key can vote for a transaction, or confirm what that has read. */
#include <kv/replica/owner.h>

#include <kv/api/guard.h>
#include <kv/replica/line.h>
#include <kv/api/snapshot.h>

/* The vote that holds the key against what is asked. */
static const struct wire_dht_vote *record_conflict(const struct txn_record *r,
						   const struct wire_txn_ask *q)
{
	xassert(q->counter);
	for (uint32_t i = 0; i < r->vote_n; i++) {
		const struct wire_dht_vote *v = &r->vote[i];

		if (!dht_vote_holds(v->state) ||
		    (v->counter == q->counter && v->writer == q->writer))
			continue;
		if (v->write || (q->write && !MUTANT(txn_read_votes_ignored)))
			return v;
	}
	return NULL;
}

uint8_t txn_answer_locked(struct replica *rp, struct wire_txn_answer *a, uint64_t age,
			  uint64_t writer)
{
	xassert(a->class < RING_CLASSES_MAX);
	rp->count->locked++;
	a->holder_age = age;
	a->holder_writer = writer;
	a->has_holder_age = a->has_holder_writer = true;
	return WIRE_TXN_STATE_LOCKED;
}

/* Are the items of the range those that the transaction has read? Return: enum wire_txn_state. */
static uint8_t range_judge(struct replica *rp, const struct wire_txn_ask *q,
			   struct wire_txn_answer *a)
{
	struct txn_range_sum sum;

	if (txn_range_sum(rp, q, &sum))
		return WIRE_TXN_STATE_BEHIND;
	if (sum.locked)
		return txn_answer_locked(rp, a, sum.holder_age, sum.holder_writer);
	a->given_up |= sum.given_up;
	return sum.digest == q->digest || MUTANT(txn_range_not_validated) ?
		       WIRE_TXN_STATE_PREPARED :
		       WIRE_TXN_STATE_BEHIND;
}

/* Does another transaction hold or await a lock that conflicts with @q? If so, @a names it. */
static bool is_locked(struct replica *rp, const struct wire_txn_ask *q, const struct txn_record *r,
		      struct wire_txn_answer *a)
{
	const struct wire_dht_vote *v = MUTANT(txn_locks_ignored) ? NULL : record_conflict(r, q);
	const struct txn_held *h = v ? NULL : txn_held_conflict(rp, q);
	uint64_t age;

	if (v || h) {
		if (q->write && (v ? !v->write : h->range))
			txn_writer_blocked(rp, q);
		txn_answer_locked(rp, a, v ? v->age : h->age, v ? v->writer : h->id.writer);
		return true;
	}
	age = q->write ? dht_guarded(rp->dht, q->key, q->age) : txn_writer_ahead(rp, q);
	if (age)
		txn_answer_locked(rp, a, age, TXN_RESERVED);
	return age;
}

/* Can the owner do its part? Return: enum wire_txn_state. */
uint8_t txn_owner_judge(struct replica *rp, const struct wire_txn_ask *q,
			const struct txn_record *r, struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct dht_version have = { r->item.counter, r->item.writer };
	struct dht_version want = { q->want_counter, q->want_writer };
	uint64_t fence = dht_pins_fence(rp->dht, q->counter);
	bool read = q->read && !q->has_spared;
	int cmp;

	xassert(id.counter);
	a->seen = have.counter > r->item.floor ? have.counter : r->item.floor;
	a->has_seen = true;
	a->given_up = dht_given_up(&r->item);
	if (id.counter <= r->item.floor)
		return WIRE_TXN_STATE_REFUSED;
	if (q->write && txn_id_eq(&have, &id))
		return WIRE_TXN_STATE_COMMITTED;
	if (q->write && dht_version_cmp(&have, &id) > 0)
		return WIRE_TXN_STATE_REFUSED;
	cmp = read && !MUTANT(txn_versions_not_validated) ? dht_version_cmp(&have, &want) : 0;
	if (cmp > 0)
		return WIRE_TXN_STATE_REFUSED;
	if (cmp < 0)
		return WIRE_TXN_STATE_BEHIND;
	/* Not refused, which is for ever: a restart forgets the fence. */
	if (fence && q->what == WIRE_TXN_WHAT_PREPARE) {
		a->seen = fence > a->seen ? fence : a->seen;
		return WIRE_TXN_STATE_BEHIND;
	}
	/* Recovery relies on each voter having judged the latest value. */
	if (a->given_up && thrifty_voters(q->scope))
		return WIRE_TXN_STATE_BEHIND;
	if (is_locked(rp, q, r, a))
		return WIRE_TXN_STATE_LOCKED;
	/* Who has not read has not stood in line. No transaction is younger than this: it waits. */
	if (q->write && !read && dht_line_taken(rp->dht, q->key, q->age))
		return txn_answer_locked(rp, a, UINT64_MAX, UINT64_MAX);
	/* A majority includes an owner that has the latest value, or a lock for it. */
	if (q->has_spared && !MUTANT(txn_spared_replaced) &&
	    txn_spares(&(struct txn_spared){ q->spared, q->except }, r->item.value))
		return WIRE_TXN_STATE_BEHIND;
	/* The chunks of a large value must go with it. */
	a->chunks = dht_chunks(dht_head_len(r->item.value));
	a->has_chunks = q->has_clears && a->chunks > q->clears && !MUTANT(txn_chunks_left);
	if (a->has_chunks)
		return WIRE_TXN_STATE_BEHIND;
	return q->range ? range_judge(rp, q, a) : WIRE_TXN_STATE_PREPARED;
}
