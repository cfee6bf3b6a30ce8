// SPDX-License-Identifier: GPL-2.0-or-later
/* A replica as a Paxos acceptor for the vote of its key: promises and accepted ballots. */
#include <kv/replica/owner.h>

#include <common/env/level.h>
#include <overlay/ring/items/horizon.h>

/* Never vote for the transaction, nor accept to commit it. */
void txn_owner_shut(struct replica *rp, const struct wire_txn_ask *q)
{
	struct wire_dht_stored *item = &rp->record.item;

	xassert(q->counter);
	if (q->counter <= item->floor || MUTANT(txn_abort_leaves_no_floor))
		return;
	item->floor = q->counter;
	item->has_floor = true;
}

/*
 * No room to take part in a ballot about a transaction that this owner has no vote for. All that it can
 * say without is that there will be none. When enough owners do, it is aborted without a ballot.
 */
static uint8_t ballot_full(struct replica *rp, const struct wire_txn_ask *q,
			   struct wire_txn_answer *a)
{
	xassert(!txn_record_vote(&rp->record, &(struct dht_version){ q->counter, q->writer }));
	rp->count->votes_refused++;
	if (q->what != WIRE_TXN_WHAT_PROMISE || thrifty_voters(q->scope))
		return txn_answer_busy(a);
	txn_owner_shut(rp, q);
	a->status = WIRE_DHT_STATUS_BUSY;
	a->unvoted = true;
	return txn_answer_stored(rp, a, WIRE_TXN_STATE_NONE);
}

/* The vote that a ballot is about, with that ballot promised; NULL: @a->state is the result. */
static struct wire_dht_vote *owner_ballot(struct replica *rp, const struct wire_txn_ask *q,
					  struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct dht_version have = { rp->record.item.counter, rp->record.item.writer };
	struct dht_version asked = { q->round, q->proposer }, promised;
	struct wire_dht_vote *v = txn_record_vote(&rp->record, &id);
	bool thrifty = thrifty_voters(q->scope);

	a->state = txn_record_outcome(&rp->record, v, &id);
	if (a->state != WIRE_TXN_STATE_NONE)
		return NULL;
	if ((!v || thrifty) && txn_id_eq(&have, &id)) {
		a->state = WIRE_TXN_STATE_COMMITTED;
		return NULL;
	}
	/* It might bring back what was aborted: leave it to the others. */
	if (v && v->unsure) {
		rp->count->votes_refused++;
		a->state = txn_answer_busy(a);
		return NULL;
	}
	/* The manager's own ballot aborts: nobody has ever proposed to commit, so this is enough. */
	if (!v && q->abort && q->round == 1 && (!thrifty || MUTANT(txn_thrifty_abort_unstored))) {
		txn_owner_shut(rp, q);
		a->state = txn_answer_stored(rp, a, WIRE_TXN_STATE_DONE);
		return NULL;
	}
	if (!v) {
		v = rp->held_n + rp->staged < rp->cfg.votes_max ? txn_record_add(&rp->record, &id) :
								  NULL;
		if (!v) {
			a->state = ballot_full(rp, q, a);
			return NULL;
		}
		rp->record.spare = TXN_SPARE;
		v->age = q->age;
		v->scope = q->scope;
	}
	promised = (struct dht_version){ v->round, v->proposer };
	xassert(asked.counter);
	if (dht_version_cmp(&asked, &promised) < 0 && !MUTANT(txn_promise_forgotten)) {
		a->round = v->round;
		a->has_round = true;
		a->state = WIRE_TXN_STATE_OVERTAKEN;
		return NULL;
	}
	v->round = q->round;
	v->proposer = q->proposer;
	return v;
}

/* Store what @v has promised or accepted, then answer. */
static uint8_t ballot_save(struct replica *rp, const struct wire_txn_ask *q,
			   struct wire_txn_answer *a, struct wire_dht_vote *v, uint8_t state)
{
	int err = txn_stage(rp, 0);

	xassert(v->round);
	if (err == -EMSGSIZE && rp->record.spare) {
		txn_record_drop(&rp->record, v);
		rp->record.spare = 0;
		return ballot_full(rp, q, a);
	}
	return err ? txn_answer_busy(a) : state;
}

/*
 * Transactions that were aborted are forgotten when all owners know, and what
 * was promised with them. What is left is the floor: below it, to commit is
 * not accepted any more, unless it had been before.
 */
static bool accept_shut(struct txn_record *r, const struct wire_txn_ask *q)
{
	struct dht_version id = { q->counter, q->writer };
	const struct wire_dht_vote *v = txn_record_vote(r, &id);

	xassert(q->counter);
	return q->counter <= r->item.floor && (!v || (v->state == WIRE_DHT_VOTE_STATE_NONE &&
						      (!v->has_accepted_round || v->abort)));
}

/*
 * Up to this counter, the record may lack an abort that another owner does not know of. A repair from
 * one sealed source leaves only the node's low watermark, and a second fenced owner can keep its vote.
 * Keys that still have their first epoch were never repaired.
 */
static uint64_t aborts_lost(const struct replica *rp)
{
	uint32_t replicas = ring_replicas(rp->ring);
	uint64_t lost = MUTANT(txn_nonce_ignores_lost) ? 0 : rp->record.item.lost;

	if (replicas - quorum_majority(replicas) < 2 ||
	    ring_arc(rp->ring)->epoch == RING_EPOCH_FIRST || MUTANT(txn_nonce_ignores_seal))
		return lost;
	return max_u64(lost, ring_horizon(rp->ring)->floor);
}

/*
 * Other transactions raise the floor too, and a commit that another owner has accepted would then keep
 * its key locked until all owners are up. An abort is forgotten only when all owners know it. So if the
 * coordinator repeats this nonce while it still holds the key itself, this owner has forgotten none.
 * Return: false if there is no such exception. *@nonce is 0 until a promise has been stored.
 */
static bool floor_nonce(struct replica *rp, const struct wire_txn_ask *q, uint64_t *nonce)
{
	if (q->counter <= aborts_lost(rp) || MUTANT(txn_floor_blocks_recovery))
		return false;
	*nonce = txn_held_nonce(rp, q->key, &(struct dht_version){ q->counter, q->writer });
	return true;
}

static bool floor_waived(struct replica *rp, const struct wire_txn_ask *q)
{
	uint64_t nonce;

	return q->nonce && floor_nonce(rp, q, &nonce) &&
	       (q->nonce == nonce || MUTANT(txn_any_nonce));
}

uint8_t txn_owner_promise(struct replica *rp, const struct wire_txn_ask *q,
			  struct wire_txn_answer *a)
{
	struct wire_dht_vote *v = owner_ballot(rp, q, a);

	if (!v)
		return a->state;
	xassert(v->state != WIRE_DHT_VOTE_STATE_COMMITTED);
	a->has_accepted_round = a->has_accepted_proposer = v->has_accepted_round;
	a->accepted_round = v->accepted_round;
	a->accepted_proposer = v->accepted_proposer;
	a->abort = v->abort;
	a->shut = accept_shut(&rp->record, q);
	a->unvoted = v->state == WIRE_DHT_VOTE_STATE_NONE;
	if (thrifty_voters(v->scope))
		thrifty_promise(rp, q, v, a);
	else if (a->shut)
		a->has_nonce = floor_nonce(rp, q, &a->nonce);
	return ballot_save(rp, q, a, v,
			   txn_vote_counts(quorum_majority(ring_replicas(rp->ring)), v) ?
				   WIRE_TXN_STATE_PREPARED :
				   WIRE_TXN_STATE_NONE);
}

uint8_t txn_owner_accept(struct replica *rp, const struct wire_txn_ask *q,
			 struct wire_txn_answer *a)
{
	struct wire_dht_vote *v;

	if (!q->abort && accept_shut(&rp->record, q) && !floor_waived(rp, q) &&
	    !MUTANT(txn_abort_forgotten))
		return WIRE_TXN_STATE_REFUSED;
	v = owner_ballot(rp, q, a);
	if (!v)
		return a->state;
	xassert(v->round == q->round);
	v->accepted_round = q->round;
	v->accepted_proposer = q->proposer;
	v->has_accepted_round = v->has_accepted_proposer = true;
	v->abort = q->abort;
	return ballot_save(rp, q, a, v, WIRE_TXN_STATE_DONE);
}
