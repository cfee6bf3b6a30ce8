// SPDX-License-Identifier: GPL-2.0-or-later
/* A replica applies the decision of a transaction, and later deletes its vote. */
#include <kv/replica/owner.h>

#include <kv/api/snapshot.h>
#include <kv/replica/repair/stale.h>
#include <overlay/ring/items/fence.h>

/* Write what was decided, unless there is something newer. Return: false when it is not known. */
static bool value_apply(struct replica *rp, const struct wire_txn_ask *q,
			const struct wire_dht_vote *v)
{
	struct txn_record *r = &rp->record;
	struct dht_version id = { q->counter, q->writer };
	struct dht_version have = { r->item.counter, r->item.writer };
	bool from_vote = v && dht_vote_holds(v->state) && v->write;

	xassert(!q->abort);
	if (!q->write && !from_vote)
		return true;
	if (rp->writer_n)
		txn_writer_done(rp, r->key);
	dht_pins_offer(rp->dht, r->key, &r->item, &id);
	if (dht_version_cmp(&have, &id) >= 0 && !MUTANT(txn_older_write_wins))
		return true;
	if (!from_vote && !q->tombstone && !q->has_value)
		return false;
	if (!from_vote && !q->tombstone && !MUTANT(gc_late_decision) &&
	    dht_value_stale(rp->dht, r->key, &r->item, id.counter))
		return false;
	r->item.counter = id.counter;
	r->item.writer = id.writer;
	r->item.tombstone = from_vote ? v->tombstone : q->tombstone;
	r->item.value = from_vote ? v->value : q->value;
	r->item.has_value = !r->item.tombstone;
	return true;
}

/*
 * Commit a transaction of this key alone, whose owners were all prepared: as long as the item is what
 * it has written, that says that it was committed, and what comes later needs a majority that knows.
 * If it fails, the vote is settled like any other that is too old.
 */
static uint8_t owner_final(struct replica *rp, const struct wire_txn_ask *q,
			   struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct wire_dht_vote *v = txn_record_vote(&rp->record, &id);

	xassert(q->final && !q->abort);
	if (MUTANT(txn_final_other_vote) && rp->record.vote_n)
		v = rp->record.vote;
	/* Who has settled it since goes on with that. */
	if (!v || !dht_vote_holds(v->state))
		return WIRE_TXN_STATE_DONE;
	value_apply(rp, q, v);
	txn_record_drop(&rp->record, v);
	return txn_answer_stored(rp, a, WIRE_TXN_STATE_DONE);
}

static uint8_t owner_commit(struct replica *rp, const struct wire_txn_ask *q,
			    struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct txn_record *r = &rp->record;
	struct wire_dht_vote *v = txn_record_vote(r, &id);
	bool known = value_apply(rp, q, v);

	/* Also where it counts as aborted: see "Taking over" of txn.rst, who was away for too long. */
	xassert(!q->abort);
	if (v && v->state != WIRE_DHT_VOTE_STATE_COMMITTED)
		txn_vote_commit(v, q->managed);
	txn_record_unend(r, &id);
	/* Stored again even when nothing changed: the answer says that it is durable. */
	return txn_answer_stored(rp, a, known ? WIRE_TXN_STATE_DONE : WIRE_TXN_STATE_BEHIND);
}

/*
 * Remember that it was aborted, until all owners know: somebody who copies
 * this record must not find less than what was promised and accepted here.
 */
static void abort_keep(struct replica *rp, struct txn_record *r, struct wire_dht_vote *v)
{
	struct wire_dht_vote *oldest;
	uint32_t n;

	v->state = WIRE_DHT_VOTE_STATE_ABORTED;
	if (MUTANT(txn_abort_leaves_no_floor) || MUTANT(txn_abort_forgotten)) {
		txn_record_shut(r, v);
		return;
	}
	v->has_value = false;
	v->value = bytes_of(NULL, 0);
	oldest = txn_record_aborted(r, &n);
	xassert(oldest);
	/* A fenced owner will never confirm the abort, and a record with a marker is not collected. */
	if (ring_classes_at(rp->ring, r->key, RING_FENCED) && !MUTANT(fence_keeps_aborts)) {
		txn_record_lose(r, v);
		return;
	}
	if (n <= TXN_ABORTED_MAX && rp->held_n <= rp->cfg.votes_max / 2)
		return;
	rp->count->aborts_lost++;
	txn_record_lose(r, oldest);
}

/* Recovery has aborted a write that this owner holds; see dht_given_up(). */
static void vote_give_up(struct replica *rp, const struct wire_txn_ask *q,
			 const struct wire_dht_vote *v)
{
	struct txn_record *r = &rp->record;

	if (!v || !v->write || !dht_vote_holds(v->state) || q->round <= 1)
		return;
	if (q->counter > r->item.given_up) {
		r->item.given_up = q->counter;
		r->item.has_given_up = true;
	}
	if (!thrifty_voters(v->scope))
		return;
	dht_pins_given_up(rp->dht, r->key, &r->item,
			  &(struct dht_version){ q->counter, q->writer });
}

/* The decision for a key of an anchored transaction. The anchor remembers it, so the vote can go. */
static uint8_t owner_release(struct replica *rp, const struct wire_txn_ask *q,
			     struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct txn_record *r = &rp->record;
	struct wire_dht_vote *v = txn_record_vote(r, &id);
	bool known = q->abort || value_apply(rp, q, v);

	if (!v && (q->abort || !q->write || !known))
		return known ? WIRE_TXN_STATE_DONE : WIRE_TXN_STATE_BEHIND;
	if (q->abort)
		vote_give_up(rp, q, v);
	if (v)
		txn_record_drop(r, v);
	if (txn_stage(rp, v ? TXN_GROUP_LEFT : 0))
		return txn_answer_busy(a);
	return known ? WIRE_TXN_STATE_DONE : WIRE_TXN_STATE_BEHIND;
}

static uint8_t owner_abort(struct replica *rp, const struct wire_txn_ask *q,
			   struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct txn_record *r = &rp->record;
	struct wire_dht_vote *v = txn_record_vote(r, &id);
	bool below = id.counter <= r->item.floor || MUTANT(txn_abort_leaves_no_floor);

	xassert(q->abort);
	if (v && v->state == WIRE_DHT_VOTE_STATE_COMMITTED)
		return WIRE_TXN_STATE_COMMITTED;
	/* Without ballots it needs no memory: who has only voted has promised nothing. */
	if (!v && (!q->round || below))
		return WIRE_TXN_STATE_DONE;
	vote_give_up(rp, q, v);
	/* Of one that no ballot has proposed to commit nobody can have accepted that. */
	if (v && v->round && !q->barren) {
		abort_keep(rp, r, v);
	} else {
		/* A request to vote or to accept that comes late is not followed. */
		if (q->round || (v && v->round))
			txn_owner_shut(rp, q);
		if (v)
			txn_record_drop(r, v);
	}
	return txn_answer_stored(rp, a, WIRE_TXN_STATE_DONE);
}

uint8_t txn_owner_decide(struct replica *rp, const struct wire_txn_ask *q,
			 struct wire_txn_answer *a)
{
	if (q->final)
		return owner_final(rp, q, a);
	if (q->release)
		return owner_release(rp, q, a);
	return q->abort ? owner_abort(rp, q, a) : owner_commit(rp, q, a);
}

uint8_t txn_owner_forget(struct replica *rp, const struct wire_txn_ask *q,
			 struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct wire_dht_vote *v = txn_record_vote(&rp->record, &id);

	xassert(q->what == WIRE_TXN_WHAT_FORGET);
	if (v && (v->state == WIRE_DHT_VOTE_STATE_COMMITTED || MUTANT(txn_forget_drops_lock)))
		txn_record_drop(&rp->record, v);
	else if (v && v->state == WIRE_DHT_VOTE_STATE_ABORTED)
		txn_record_shut(&rp->record, v);
	else if (!txn_record_ended(&rp->record, &id))
		return WIRE_TXN_STATE_DONE;
	txn_record_unend(&rp->record, &id);
	return txn_answer_stored(rp, a, WIRE_TXN_STATE_DONE);
}
