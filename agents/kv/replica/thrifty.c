// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * An owner's part in the recovery of a thrifty transaction. An owner that was no voter, or has only a
 * copy of a voter's vote, cannot deny that the manager has committed. It votes late instead.
 *
 * A late vote disregards the low watermark, which other transactions may have raised. A nonce takes its
 * place: the request was made after this owner's promise, by an owner that still held the key for the
 * transaction. So this owner has not forgotten an abort, and has collected no later tombstone.
 */
#include <kv/replica/owner.h>

#include <kv/api/snapshot.h>

uint8_t thrifty_copied_voters(const struct wire_dht_vote *v, uint8_t class)
{
	uint32_t voters = thrifty_voters(v->scope);

	if (MUTANT(txn_thrifty_copies_once))
		return 0;
	return voters >> class & 1 && v->state == WIRE_DHT_VOTE_STATE_HELD ? v->voters & voters : 0;
}

/* Does this owner know that its class has not voted in time, although it was a voter? */
static bool denies(const struct wire_dht_vote *v, uint8_t class)
{
	uint32_t voters = thrifty_voters(v->scope);

	return voters >> class & 1 && (v->state != WIRE_DHT_VOTE_STATE_HELD ||
				       !(v->voters & voters) || MUTANT(txn_thrifty_copy_denies));
}

/* Two thrifty writes may each need the other's lock. The later one takes it too, and replaces the other. */
static bool precedes(const struct wire_dht_vote *other, const struct wire_dht_vote *v)
{
	return thrifty_voters(other->scope) && !MUTANT(txn_thrifty_deadlock) &&
	       dht_version_cmp(&(struct dht_version){ other->counter, other->writer },
			       &(struct dht_version){ v->counter, v->writer }) < 0;
}

static bool vote_blocked(struct replica *rp, const struct wire_txn_ask *q,
			 const struct wire_dht_vote *v)
{
	const struct txn_record *r = &rp->record;

	for (const struct wire_dht_vote *other = r->vote; other < r->vote + r->vote_n; other++) {
		if (other != v && dht_vote_holds(other->state) && !precedes(other, v))
			return !MUTANT(txn_thrifty_ignores_lock);
	}
	return txn_held_conflict(rp, q) || ring_locks_lost(rp->ring, q->key) ||
	       (MUTANT(txn_thrifty_waits_for_pin) && dht_pins_fence(rp->dht, q->counter));
}

static void vote_late(struct replica *rp, const struct wire_txn_ask *q, struct wire_dht_vote *v,
		      struct wire_txn_answer *a)
{
	a->nonce = txn_held_nonce(rp, q->key, &(struct dht_version){ q->counter, q->writer });
	a->has_nonce = true;
	if (!q->nonce || (q->nonce != a->nonce && !MUTANT(txn_thrifty_any_nonce)))
		return;
	if (vote_blocked(rp, q, v)) {
		txn_held_doubt(rp, q->key);
		return;
	}
	/* It can neither restart with a later time, nor wait for a reader that waits for it. */
	dht_pins_unfence(rp->dht, q->counter);
	txn_owner_vote(rp, q, v, q->value, false);
	rp->record.spare = TXN_SPARE;
	rp->count->late_votes++;
}

/* Is it forbidden for the write to replace @value? */
static bool thrifty_spares(struct bytes scope, struct bytes value)
{
	size_t len = scope.len - THRIFTY_SCOPE_HEAD, prefix = scope.data[2];
	const uint8_t *at = scope.data + THRIFTY_SCOPE_HEAD;

	/* Its voters would have refused to leave the chunks behind. */
	if (dht_value_chunked(value))
		return true;
	return prefix && prefix < len &&
	       txn_spares(&(struct txn_spared){ bytes_of(at, prefix),
						bytes_of(at + prefix, len - prefix) },
			  value);
}

/* Report the latest write before @v that this owner knows of, and whether @v must not replace it. */
static void latest_report(const struct txn_record *r, const struct wire_dht_vote *v,
			  struct wire_txn_answer *a)
{
	uint64_t latest = dht_given_up(&r->item) ? r->item.given_up : r->item.counter;

	for (const struct wire_dht_vote *other = r->vote; other < r->vote + r->vote_n; other++) {
		if (dht_vote_holds(other->state) && precedes(other, v) && other->counter > latest)
			latest = other->counter;
	}
	a->latest = latest;
	a->has_latest = true;
	a->spares = latest == r->item.counter && thrifty_spares(v->scope, r->item.value);
}

void thrifty_promise(struct replica *rp, const struct wire_txn_ask *q, struct wire_dht_vote *v,
		     struct wire_txn_answer *a)
{
	const struct wire_dht_stored *item = &rp->record.item;

	latest_report(&rp->record, v, a);
	a->superseded = dht_version_cmp(&(struct dht_version){ item->counter, item->writer },
					&(struct dht_version){ v->counter, v->writer }) > 0 &&
			!MUTANT(txn_thrifty_not_superseded);
	a->unvoted = false;
	if (txn_vote_counts(quorum_majority(ring_replicas(rp->ring)), v))
		return;
	a->unvoted = a->superseded || denies(v, q->class);
	a->shut &= a->unvoted;
	/* Up to item->lost, it may have discarded an abort that not all owners knew of. */
	if (!a->unvoted && v->counter > item->lost)
		vote_late(rp, q, v, a);
}

const struct wire_dht_vote *replica_own_vote(struct replica *rp, struct bytes key,
					     const struct dht_version *id)
{
	const struct ring_arc *arc = ring_arc(rp->ring);
	const struct wire_dht_vote *v;
	uint64_t epoch;

	if (!arc || ring_access(rp->ring, arc->class, key, true, &epoch) != RING_ACCESS_OK ||
	    txn_record_load(rp, arc->class, key, &rp->record))
		return NULL;
	v = txn_record_vote(&rp->record, id);
	return v && dht_vote_holds(v->state) && !v->unsure && !v->abort ? v : NULL;
}
