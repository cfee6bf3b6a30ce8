// SPDX-License-Identifier: GPL-2.0-or-later
/* The first round at a replica: it votes for a transaction, which locks the key. */
#include <kv/replica/owner.h>

#include <common/base/crc32c.h>
#include <overlay/ring/reconfigure/reconfigure.h>

/* Are there so many votes in memory that ballots need the rest? */
static bool table_full(const struct replica *rp)
{
	xassert(rp->cfg.votes_max);
	return rp->held_full ||
	       rp->held_n + rp->staged >= rp->cfg.votes_max - rp->cfg.votes_max / 8;
}

/*
 * No room for a vote of the first round. It is like a lock that many hold: who is older than the
 * youngest of them waits until one goes, the others give up. So nobody waits in a circle here, either.
 */
static uint8_t owner_full(struct replica *rp, const struct wire_txn_ask *q,
			  struct wire_txn_answer *a)
{
	const struct txn_held *h = txn_held_youngest(rp, table_full(rp) ? NULL : &q->key);

	a->crowded = !q->write && !table_full(rp) && rp->record.vote_n;
	rp->count->votes_refused++;
	txn_held_doubt(rp, q->key);
	txn_held_crowded(rp);
	if (h)
		return txn_answer_locked(rp, a, h->age, h->id.writer);
	return txn_answer_busy(a);
}

static void vote_fill(struct wire_dht_vote *v, const struct wire_txn_ask *q, struct bytes value)
{
	xassert(v->counter == q->counter);
	v->state = WIRE_DHT_VOTE_STATE_PREPARED;
	v->age = q->age;
	v->write = q->write;
	v->tombstone = q->tombstone;
	v->value = value;
	v->has_value = q->has_value || q->has_delta;
	v->range = q->range;
	v->end = q->end;
	v->has_end = q->has_end;
	v->scope = q->scope;
	v->voters = 0;
	v->has_voters = false;
	v->unsure = false;
}

/*
 * Votes that recovery has decided are kept for TXN_RETAIN_NS. If they fill the record, the key would be
 * unusable meanwhile, so one transaction at a time may use half of the reserve.
 */
static bool record_takes_vote(const struct txn_record *r)
{
	if (r->vote_n < WIRE_DHT_VOTES - TXN_BALLOTS)
		return true;
	for (const struct wire_dht_vote *v = r->vote; v < r->vote + r->vote_n; v++) {
		if (v->state != WIRE_DHT_VOTE_STATE_COMMITTED &&
		    v->state != WIRE_DHT_VOTE_STATE_ABORTED)
			return false;
	}
	return r->vote_n < WIRE_DHT_VOTES - TXN_BALLOTS / 2;
}

/* Vote in rp->record for a request that was judged. @v: its vote so far. Return: false over a limit. */
bool txn_owner_vote(struct replica *rp, const struct wire_txn_ask *q, struct wire_dht_vote *v,
		    struct bytes value, bool grouped)
{
	struct dht_version id = { q->counter, q->writer };
	struct txn_record *r = &rp->record;

	if (!v && !table_full(rp) && record_takes_vote(r) &&
	    !(grouped && txn_groups_full(rp, &id))) {
		v = txn_record_add(r, &id);
		r->spare = TXN_SPARE_VOTE;
	}
	if (v)
		vote_fill(v, q, value);
	return v;
}

/* The value that a request writes, valid until the next call. Return: false if its delta is not for @old. */
static bool delta_apply(struct replica *rp, const struct wire_txn_ask *q, struct bytes old,
			struct bytes *value)
{
	struct buf b = buf_of(rp->patched, DHT_INLINE_MAX);

	*value = q->value;
	if (!q->has_delta)
		return true;
	if ((uint64_t)q->delta_head + q->delta_tail > old.len ||
	    buf_append(&b, old.data, q->delta_head) ||
	    buf_append(&b, q->delta.data, q->delta.len) ||
	    (q->delta_tail && buf_append(&b, old.data + old.len - q->delta_tail, q->delta_tail)))
		return false;
	*value = buf_bytes(&b);
	return crc32c(0, value->data, value->len) == q->delta_sum || MUTANT(txn_delta_unchecked);
}

uint8_t txn_owner_prepare(struct replica *rp, const struct wire_txn_ask *q,
			  struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct txn_record *r = &rp->record;
	struct wire_dht_vote *v = txn_record_vote(r, &id);
	bool voted = v && v->state == WIRE_DHT_VOTE_STATE_PREPARED;
	bool grouped = !v && txn_scope_anchored(q->key, q->scope);
	struct bytes value;
	uint8_t state = txn_record_outcome(r, v, &id);
	int err;

	xassert(q->what == WIRE_TXN_WHAT_PREPARE);
	ring_requested(rp->ring, q->key);
	if (state != WIRE_TXN_STATE_NONE)
		return state;
	if (v && v->round && !MUTANT(txn_votes_after_promise)) {
		a->round = v->round;
		a->has_round = true;
		return WIRE_TXN_STATE_OVERTAKEN;
	}
	if (!voted) {
		/* As for a guard, a manager waits if it holds no vote, and otherwise aborts. */
		if (reconfigure_reached(rp->ring, WIRE_RECONFIGURE_STEP_FENCE) &&
		    !MUTANT(reconfigure_no_fence))
			return txn_answer_locked(rp, a, 1, TXN_RESERVED);
		if (reconfigure_throttles(rp->ring)) {
			a->status = WIRE_DHT_STATUS_MOVING;
			return WIRE_TXN_STATE_NONE;
		}
		state = txn_owner_judge(rp, q, r, a);
		rp->count->stale += state == WIRE_TXN_STATE_REFUSED;
		rp->count->behind += state == WIRE_TXN_STATE_BEHIND;
		if (state != WIRE_TXN_STATE_PREPARED) {
			if (state == WIRE_TXN_STATE_LOCKED)
				txn_held_doubt(rp, q->key);
			return state;
		}
		/* The manager repeats the request, with the whole value. */
		if (!delta_apply(rp, q, r->item.value, &value)) {
			rp->count->deltas_refused++;
			return txn_answer_busy(a);
		}
		if (!txn_owner_vote(rp, q, v, value, grouped))
			return owner_full(rp, q, a);
	}
	a->takes_final = true;
	/* The transaction is above it, and so is its manager's clock. */
	a->has_seen = false;
	/* One that is there already is stored again: the answer waits for the same sync. */
	err = txn_stage(rp, (voted ? 0 : TXN_VOTE_CAST) | (grouped ? TXN_GROUP_JOINED : 0));
	if (err == -EMSGSIZE)
		return owner_full(rp, q, a);
	return err ? txn_answer_busy(a) : WIRE_TXN_STATE_PREPARED;
}
