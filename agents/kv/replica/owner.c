// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The owner of a key: votes, and remembers what others decide. Everything that
 * it promises lies in the record of the key, and is durable before it is said.
 */
#include <kv/coordinator/txn_priv.h>

#include <kv/replica/line.h>
#include <kv/api/snapshot.h>
#include <kv/replica/repair/stale.h>
#include <kv/coordinator/thrifty/thrifty.h>

static void owner_say(struct txns *t, const struct env_peer *to, struct wire_txn_answer *a,
		      uint8_t state)
{
	xassert(state <= WIRE_TXN_STATE_ABORTED);
	a->state = state;
	ring_link_send(t->link, &wire_txn_answer_msg, a, to, true);
}

/* Those who wait at the key learn which votes its record has now. */
void txn_line_tell(struct txns *t, struct bytes key, const struct wire_dht_vote *votes, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		if (votes[i].write && dht_vote_holds(votes[i].state)) {
			dht_line_held(t->dht, key, votes[i].age);
			return;
		}
	}
	dht_line_free(t->dht, key);
}

/* Store the record, then answer. Return: 0, -EMSGSIZE it is too long, or why it cannot be done now. */
static int owner_store(struct txns *t, const struct env_peer *to, struct wire_txn_answer *a,
		       uint8_t state, bool silent)
{
	struct txn_write *w;
	int err;

	xassert(state <= WIRE_TXN_STATE_ABORTED);
	a->state = state;
	w = txn_write_new(t, to, a, silent);
	if (!w) {
		t->count.writes_refused++;
		return -ENOBUFS;
	}
	err = txn_record_save(t, &t->record, w);
	/* What was refused has changed nothing: neither the store nor what is remembered of it. */
	if (err)
		return err;
	txn_held_follow(t, t->record.key, t->record.vote, t->record.vote_n);
	txn_line_tell(t, t->record.key, t->record.vote, t->record.vote_n);
	return 0;
}

static void owner_busy(struct txns *t, const struct env_peer *to, struct wire_txn_answer *a)
{
	xassert(t->held_n <= t->cfg.votes_max);
	a->status = WIRE_DHT_STATUS_BUSY;
	a->unvoted = false;
	owner_say(t, to, a, WIRE_TXN_STATE_NONE);
}

/* Store the record, then answer; or say that it cannot be done now. */
static void owner_save(struct txns *t, const struct env_peer *to, struct wire_txn_answer *a,
		       uint8_t state, bool silent)
{
	if (owner_store(t, to, a, state, silent) && !silent)
		owner_busy(t, to, a);
}

/* Are there so many votes in memory that ballots need the rest? */
static bool table_full(const struct txns *t)
{
	xassert(t->cfg.votes_max);
	return t->held_full || t->held_n >= t->cfg.votes_max - t->cfg.votes_max / 8;
}

/*
 * No room for a vote of the first round. It is like a lock that many hold: who is older than the
 * youngest of them waits until one goes, the others give up. So nobody waits in a circle here, either.
 */
static void owner_full(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
		       struct wire_txn_answer *a)
{
	const struct txn_held *h = txn_held_youngest(t, table_full(t) ? NULL : &q->key);

	a->crowded = !q->write && !table_full(t) && t->record.vote_n;
	t->count.votes_refused++;
	txn_held_doubt(t, q->key);
	txn_held_crowded(t);
	if (h)
		owner_say(t, from, a, txn_answer_locked(t, a, h->age, h->id.writer));
	else
		owner_busy(t, from, a);
}

/* Never vote for the transaction, nor accept to commit it. */
static void owner_shut(struct txns *t, const struct wire_txn_ask *q)
{
	struct wire_dht_stored *item = &t->record.item;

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
static void ballot_full(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
			struct wire_txn_answer *a)
{
	xassert(!txn_record_vote(&t->record, &(struct dht_version){ q->counter, q->writer }));
	t->count.votes_refused++;
	if (q->what != WIRE_TXN_WHAT_PROMISE || thrifty_voters(q->scope)) {
		owner_busy(t, from, a);
		return;
	}
	owner_shut(t, q);
	a->status = WIRE_DHT_STATUS_BUSY;
	a->unvoted = true;
	owner_save(t, from, a, WIRE_TXN_STATE_NONE, false);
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

/* Vote in t->record for a request that was judged. @v: its vote so far. Return: false over a limit. */
bool txn_owner_vote(struct txns *t, const struct wire_txn_ask *q, struct wire_dht_vote *v,
		    struct bytes value, bool grouped)
{
	struct dht_version id = { q->counter, q->writer };
	struct txn_record *r = &t->record;

	if (!v && !table_full(t) && record_takes_vote(r) && !(grouped && txn_groups_full(t, &id))) {
		v = txn_record_add(r, &id);
		r->spare = TXN_SPARE_VOTE;
	}
	if (v)
		vote_fill(v, q, value);
	return v;
}

/* Is the decision known? Then say so. */
static bool owner_decided(struct txns *t, const struct env_peer *from, struct wire_txn_answer *a,
			  const struct wire_dht_vote *v, const struct dht_version *id)
{
	xassert(a->status == WIRE_DHT_STATUS_OK);
	if (!v && txn_record_ended(&t->record, id))
		owner_say(t, from, a, WIRE_TXN_STATE_ABORTED);
	else if (v && v->state == WIRE_DHT_VOTE_STATE_COMMITTED)
		owner_say(t, from, a, WIRE_TXN_STATE_COMMITTED);
	else if (v && v->state == WIRE_DHT_VOTE_STATE_ABORTED)
		owner_say(t, from, a, WIRE_TXN_STATE_ABORTED);
	else
		return false;
	return true;
}

static void owner_prepare(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
			  struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct txn_record *r = &t->record;
	struct wire_dht_vote *v = txn_record_vote(r, &id);
	bool voted = v && v->state == WIRE_DHT_VOTE_STATE_PREPARED;
	bool grouped = !v && txn_scope_anchored(q->key, q->scope);
	struct bytes value;
	uint8_t state;
	int err;

	xassert(q->what == WIRE_TXN_WHAT_PREPARE);
	ring_requested(t->ring, q->key);
	if (owner_decided(t, from, a, v, &id))
		return;
	if (v && v->round && !MUTANT(txn_votes_after_promise)) {
		a->round = v->round;
		a->has_round = true;
		owner_say(t, from, a, WIRE_TXN_STATE_OVERTAKEN);
		return;
	}
	if (!voted) {
		state = txn_owner_judge(t, q, r, a);
		t->count.stale += state == WIRE_TXN_STATE_REFUSED;
		t->count.behind += state == WIRE_TXN_STATE_BEHIND;
		if (state != WIRE_TXN_STATE_PREPARED) {
			if (state == WIRE_TXN_STATE_LOCKED)
				txn_held_doubt(t, q->key);
			owner_say(t, from, a, state);
			return;
		}
		/* The manager repeats the request, with the whole value. */
		if (!txn_delta_apply(t, q, r->item.value, &value)) {
			t->count.deltas_refused++;
			owner_busy(t, from, a);
			return;
		}
		if (!txn_owner_vote(t, q, v, value, grouped)) {
			owner_full(t, from, q, a);
			return;
		}
	}
	a->takes_final = true;
	/* The transaction is above it, and so is its manager's clock. */
	a->has_seen = false;
	/* One that is there already is stored again: the answer waits for the same sync. */
	err = owner_store(t, from, a, WIRE_TXN_STATE_PREPARED, false);
	if (err == -EMSGSIZE)
		owner_full(t, from, q, a);
	else if (err)
		owner_busy(t, from, a);
	else
		t->count.votes += !voted;
	if (!err && grouped)
		txn_group_add(t, q->key, &id, q->age, from);
}

/* The vote that a ballot is about, with that ballot promised; NULL: answered already. */
static struct wire_dht_vote *owner_ballot(struct txns *t, const struct env_peer *from,
					  const struct wire_txn_ask *q, struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct dht_version have = { t->record.item.counter, t->record.item.writer };
	struct dht_version asked = { q->round, q->proposer }, promised;
	struct wire_dht_vote *v = txn_record_vote(&t->record, &id);
	bool thrifty = thrifty_voters(q->scope);

	if (owner_decided(t, from, a, v, &id))
		return NULL;
	if ((!v || thrifty) && txn_id_eq(&have, &id)) {
		owner_say(t, from, a, WIRE_TXN_STATE_COMMITTED);
		return NULL;
	}
	/* It might bring back what was aborted: leave it to the others. */
	if (v && v->unsure) {
		t->count.votes_refused++;
		owner_busy(t, from, a);
		return NULL;
	}
	/* The manager's own ballot aborts: nobody has ever proposed to commit, so this is enough. */
	if (!v && q->abort && q->round == 1 && (!thrifty || MUTANT(txn_thrifty_abort_unstored))) {
		owner_shut(t, q);
		owner_save(t, from, a, WIRE_TXN_STATE_DONE, false);
		return NULL;
	}
	if (!v) {
		v = t->held_n < t->cfg.votes_max ? txn_record_add(&t->record, &id) : NULL;
		if (!v) {
			ballot_full(t, from, q, a);
			return NULL;
		}
		t->record.spare = TXN_SPARE;
		v->age = q->age;
		v->scope = q->scope;
	}
	promised = (struct dht_version){ v->round, v->proposer };
	xassert(asked.counter);
	if (txn_version_cmp(&asked, &promised) < 0 && !MUTANT(txn_promise_forgotten)) {
		a->round = v->round;
		a->has_round = true;
		owner_say(t, from, a, WIRE_TXN_STATE_OVERTAKEN);
		return NULL;
	}
	v->round = q->round;
	v->proposer = q->proposer;
	return v;
}

/* Store what @v has promised or accepted, then answer. */
static void ballot_save(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
			struct wire_txn_answer *a, struct wire_dht_vote *v, uint8_t state)
{
	int err = owner_store(t, from, a, state, false);

	xassert(v->round);
	if (err == -EMSGSIZE && t->record.spare) {
		txn_record_drop(&t->record, v);
		t->record.spare = 0;
		ballot_full(t, from, q, a);
	} else if (err) {
		owner_busy(t, from, a);
	}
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

static void owner_promise(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
			  struct wire_txn_answer *a)
{
	struct wire_dht_vote *v = owner_ballot(t, from, q, a);

	if (!v)
		return;
	xassert(v->state != WIRE_DHT_VOTE_STATE_COMMITTED);
	a->has_accepted_round = a->has_accepted_proposer = v->has_accepted_round;
	a->accepted_round = v->accepted_round;
	a->accepted_proposer = v->accepted_proposer;
	a->abort = v->abort;
	a->shut = accept_shut(&t->record, q);
	a->unvoted = v->state == WIRE_DHT_VOTE_STATE_NONE;
	if (thrifty_voters(v->scope))
		thrifty_promise(t, q, v, a);
	ballot_save(t, from, q, a, v,
		    txn_vote_counts(ring_replicas(t->ring) / 2 + 1, v) ? WIRE_TXN_STATE_PREPARED :
									 WIRE_TXN_STATE_NONE);
}

static void owner_accept(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
			 struct wire_txn_answer *a)
{
	struct wire_dht_vote *v;

	if (!q->abort && accept_shut(&t->record, q) && !MUTANT(txn_abort_forgotten)) {
		owner_say(t, from, a, WIRE_TXN_STATE_REFUSED);
		return;
	}
	v = owner_ballot(t, from, q, a);
	if (!v)
		return;
	xassert(v->round == q->round);
	v->accepted_round = q->round;
	v->accepted_proposer = q->proposer;
	v->has_accepted_round = v->has_accepted_proposer = true;
	v->abort = q->abort;
	ballot_save(t, from, q, a, v, WIRE_TXN_STATE_DONE);
}

/* Write what was decided, unless there is something newer. Return: false when it is not known. */
bool txn_owner_apply(struct txns *t, const struct wire_txn_ask *q, const struct wire_dht_vote *v)
{
	struct txn_record *r = &t->record;
	struct dht_version id = { q->counter, q->writer };
	struct dht_version have = { r->item.counter, r->item.writer };
	bool from_vote = v && dht_vote_holds(v->state) && v->write;

	xassert(!q->abort);
	if (!q->write && !from_vote)
		return true;
	if (t->writer_n)
		txn_writer_done(t, r->key);
	dht_pins_offer(t->dht, r->key, &r->item, &id);
	if (txn_version_cmp(&have, &id) >= 0 && !MUTANT(txn_older_write_wins))
		return true;
	if (!from_vote && !q->tombstone && !q->has_value)
		return false;
	if (!from_vote && !q->tombstone && !MUTANT(gc_late_decision) &&
	    dht_value_stale(t->dht, r->key, &r->item, id.counter))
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
static void owner_final(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
			struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct wire_dht_vote *v = txn_record_vote(&t->record, &id);

	xassert(q->final && !q->abort);
	/* Who has settled it since goes on with that. */
	if (!v || !dht_vote_holds(v->state))
		return;
	txn_owner_apply(t, q, v);
	txn_record_drop(&t->record, v);
	owner_save(t, from, a, WIRE_TXN_STATE_DONE, true);
}

/* Store the result of a thrifty transaction in t->record. Return: false if nothing has changed. */
bool txn_owner_install(struct txns *t, const struct wire_txn_ask *q)
{
	struct wire_dht_vote *v =
		txn_record_vote(&t->record, &(struct dht_version){ q->counter, q->writer });

	if (!txn_owner_apply(t, q, v))
		return false;
	/* A voter has counted the request with its vote. */
	if (!v)
		ring_requested(t->ring, q->key);
	else if (dht_vote_holds(v->state))
		txn_record_drop(&t->record, v);
	return true;
}

static void owner_install(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
			  struct wire_txn_answer *a)
{
	if (txn_owner_install(t, q) && owner_store(t, from, a, WIRE_TXN_STATE_DONE, true))
		owner_busy(t, from, a);
}

static void owner_commit(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
			 struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct txn_record *r = &t->record;
	struct wire_dht_vote *v = txn_record_vote(r, &id);
	bool known = txn_owner_apply(t, q, v);

	/* Also where it counts as aborted: see "Taking over" of txn.rst, who was away for too long. */
	xassert(!q->abort);
	if (v && v->state != WIRE_DHT_VOTE_STATE_COMMITTED)
		txn_vote_commit(v, q->managed);
	txn_record_unend(r, &id);
	/* Stored again even when nothing changed: the answer says that it is durable. */
	owner_save(t, from, a, known ? WIRE_TXN_STATE_DONE : WIRE_TXN_STATE_BEHIND, false);
}

/*
 * Remember that it was aborted, until all owners know: somebody who copies
 * this record must not find less than what was promised and accepted here.
 */
static void abort_keep(struct txns *t, struct txn_record *r, struct wire_dht_vote *v)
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
	if (n <= TXN_ABORTED_MAX && t->held_n <= t->cfg.votes_max / 2)
		return;
	t->count.aborts_lost++;
	txn_record_lose(r, oldest);
}

/* Recovery has aborted a write that this owner holds; see dht_given_up(). */
static void vote_give_up(struct txns *t, const struct wire_txn_ask *q,
			 const struct wire_dht_vote *v)
{
	struct txn_record *r = &t->record;

	if (!v || !v->write || !dht_vote_holds(v->state) || q->round <= 1)
		return;
	if (q->counter > r->item.given_up) {
		r->item.given_up = q->counter;
		r->item.has_given_up = true;
	}
	if (!thrifty_voters(v->scope))
		return;
	dht_pins_given_up(t->dht, r->key, &r->item, &(struct dht_version){ q->counter, q->writer });
}

/* The decision for a key of an anchored transaction. The anchor remembers it, so the vote can go. */
static void owner_release(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
			  struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct txn_record *r = &t->record;
	struct wire_dht_vote *v = txn_record_vote(r, &id);
	bool known = q->abort || txn_owner_apply(t, q, v);

	if (!v && (q->abort || !q->write || !known)) {
		owner_say(t, from, a, known ? WIRE_TXN_STATE_DONE : WIRE_TXN_STATE_BEHIND);
		return;
	}
	if (q->abort)
		vote_give_up(t, q, v);
	if (v)
		txn_record_drop(r, v);
	if (owner_store(t, from, a, known ? WIRE_TXN_STATE_DONE : WIRE_TXN_STATE_BEHIND, false))
		owner_busy(t, from, a);
	else if (v)
		txn_group_drop(t, &id);
}

static void owner_abort(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
			struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct txn_record *r = &t->record;
	struct wire_dht_vote *v = txn_record_vote(r, &id);
	bool below = id.counter <= r->item.floor || MUTANT(txn_abort_leaves_no_floor);

	xassert(q->abort);
	if (v && v->state == WIRE_DHT_VOTE_STATE_COMMITTED) {
		owner_say(t, from, a, WIRE_TXN_STATE_COMMITTED);
		return;
	}
	/* Without ballots it needs no memory: who has only voted has promised nothing. */
	if (!v && (!q->round || below)) {
		owner_say(t, from, a, WIRE_TXN_STATE_DONE);
		return;
	}
	vote_give_up(t, q, v);
	/* Of one that no ballot has proposed to commit nobody can have accepted that. */
	if (v && v->round && !q->barren) {
		abort_keep(t, r, v);
	} else {
		/* A request to vote or to accept that comes late is not followed. */
		if (q->round || (v && v->round))
			owner_shut(t, q);
		if (v)
			txn_record_drop(r, v);
	}
	owner_save(t, from, a, WIRE_TXN_STATE_DONE, false);
}

static void owner_forget(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
			 struct wire_txn_answer *a)
{
	struct dht_version id = { q->counter, q->writer };
	struct wire_dht_vote *v = txn_record_vote(&t->record, &id);

	xassert(q->what == WIRE_TXN_WHAT_FORGET);
	if (v && v->state == WIRE_DHT_VOTE_STATE_COMMITTED)
		txn_record_drop(&t->record, v);
	else if (v && v->state == WIRE_DHT_VOTE_STATE_ABORTED)
		txn_record_shut(&t->record, v);
	else if (!txn_record_ended(&t->record, &id))
		return;
	txn_record_unend(&t->record, &id);
	owner_save(t, from, a, WIRE_TXN_STATE_DONE, true);
}

/* May this node act for the key, or the range? Return: enum wire_dht_status. */
static uint8_t owner_check(struct txns *t, const struct wire_txn_ask *q, uint64_t *epoch)
{
	bool ranged = q->range && q->what <= WIRE_TXN_WHAT_PREPARE;
	enum ring_access access =
		ranged ? ring_access_range(t->ring, q->class, q->key, q->end, epoch) :
			 ring_access(t->ring, q->class, q->key, true, epoch);

	xassert(q->class < RING_CLASSES_MAX);
	switch (access) {
	case RING_ACCESS_OK:
		if (q->what == WIRE_TXN_WHAT_PREPARE && q->write &&
		    ring_locks_lost(t->ring, q->key))
			return WIRE_DHT_STATUS_RECOVERING;
		return !q->epoch || q->epoch == *epoch ? WIRE_DHT_STATUS_OK : WIRE_DHT_STATUS_STALE;
	case RING_ACCESS_INCOMPLETE:
		return WIRE_DHT_STATUS_INCOMPLETE;
	case RING_ACCESS_MOVING:
		return WIRE_DHT_STATUS_MOVING;
	case RING_ACCESS_NO_LEASE:
		/*
		 * What is over everywhere may be forgotten here, too. Else it would fill the
		 * records of this node, with no room left for what takes its arc back.
		 */
		return q->what == WIRE_TXN_WHAT_FORGET ? WIRE_DHT_STATUS_OK :
							 WIRE_DHT_STATUS_NO_LEASE;
	case RING_ACCESS_RECOVERING:
		return WIRE_DHT_STATUS_RECOVERING;
	default:
		return WIRE_DHT_STATUS_NOT_OWNER;
	}
}

static void owner_act(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q,
		      struct wire_txn_answer *a)
{
	xassert(a->status == WIRE_DHT_STATUS_OK);
	switch (q->what) {
	case WIRE_TXN_WHAT_CHECK:
		owner_say(t, from, a, txn_owner_judge(t, q, &t->record, a));
		break;
	case WIRE_TXN_WHAT_PREPARE:
		owner_prepare(t, from, q, a);
		break;
	case WIRE_TXN_WHAT_PROMISE:
		owner_promise(t, from, q, a);
		break;
	case WIRE_TXN_WHAT_ACCEPT:
		owner_accept(t, from, q, a);
		break;
	case WIRE_TXN_WHAT_DECIDE:
		if (q->install)
			owner_install(t, from, q, a);
		else if (q->final)
			owner_final(t, from, q, a);
		else if (q->release)
			owner_release(t, from, q, a);
		else if (q->abort)
			owner_abort(t, from, q, a);
		else
			owner_commit(t, from, q, a);
		break;
	default:
		owner_forget(t, from, q, a);
		break;
	}
}

/* Is the question one that makes sense? */
static bool ask_ok(const struct wire_txn_ask *q)
{
	bool votes = q->what == WIRE_TXN_WHAT_CHECK || q->what == WIRE_TXN_WHAT_PREPARE;
	bool ballot = q->what == WIRE_TXN_WHAT_PROMISE || q->what == WIRE_TXN_WHAT_ACCEPT;

	xassert(!votes || !ballot);
	if (q->what > WIRE_TXN_WHAT_FORGET || !q->counter)
		return false;
	if (votes && !q->read && !q->write && !q->range)
		return false;
	if (votes && q->has_end && bytes_cmp(q->key, q->end) >= 0)
		return false;
	if (q->what == WIRE_TXN_WHAT_PREPARE && q->write &&
	    q->has_value + q->has_delta + q->tombstone != 1)
		return false;
	if ((q->install || q->nonce) &&
	    (!q->write || q->abort || q->range || q->has_delta || q->has_value == q->tombstone))
		return false;
	if ((ballot && !q->round) || (q->final && (q->what != WIRE_TXN_WHAT_DECIDE || q->abort)))
		return false;
	return q->has_scope || (q->what != WIRE_TXN_WHAT_PREPARE && !ballot);
}

/* What this node knows of the epochs of the key, or of all of the range, at the moment it acts. */
static struct bytes owner_epochs(const struct txns *t, const struct wire_txn_ask *q, uint8_t *mem)
{
	struct ring_epochs e;

	if (q->range && q->what <= WIRE_TXN_WHAT_PREPARE)
		ring_epochs_range(t->ring, q->key, q->end, &e);
	else
		ring_epochs(t->ring, q->key, &e);
	xassert(e.n);
	return ring_epochs_put(&e, mem);
}

void txn_owner_ask(struct txns *t, const struct env_peer *from, const struct wire_txn_ask *q)
{
	bool silent = q->what == WIRE_TXN_WHAT_FORGET || q->final;
	uint8_t epochs[RING_EPOCHS_LEN];
	struct wire_txn_answer a = {
		.op = q->op,
		.part = q->part,
		.class = q->class,
		.what = q->what,
	};

	if (!ask_ok(q)) {
		t->count.strange++;
		return;
	}
	a.status = owner_check(t, q, &a.epoch);
	if (a.status == WIRE_DHT_STATUS_OK) {
		if (!silent)
			a.epochs = owner_epochs(t, q, epochs);
		a.has_epochs = true;
		txn_held_sync(t);
		/* A record that cannot be read is no record that does not exist. */
		if (!txn_record_load(t, q->class, q->key, &t->record)) {
			t->ask = q;
			owner_act(t, from, q, &a);
			t->ask = NULL;
			return;
		}
		a.status = WIRE_DHT_STATUS_BUSY;
	} else if (a.status == WIRE_DHT_STATUS_NOT_OWNER) {
		a.has_hint = ring_hint(t->ring, q->class, q->key, &a.hint);
	}
	if (!silent)
		owner_say(t, from, &a, WIRE_TXN_STATE_NONE);
}
