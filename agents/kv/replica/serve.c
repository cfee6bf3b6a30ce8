// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The loop that serves every request of a transaction. It works in rounds: read the records of some
 * requests, apply the rules (vote.c, ballot.c, decide.c) to each, and submit the changed records as one
 * write. The result of a request that changed a record is sent when that write is durable.
 *
 * A request does not see the changes of its own round, so requests that may depend on each other are in
 * different rounds.
 */
#include <kv/replica/owner.h>

#include <kv/api/snapshot.h>
#include <kv/replica/line.h>

/* Buffer for the records that a round reads, and again for those that it writes. */
#define ROUND_BYTES (2 * (size_t)PAGE_RECORD_MAX)

/* A result, with the memory of its epochs. */
struct txn_result {
	struct txn_result *next;
	struct wire_txn_answer answer;
	uint8_t epochs[RING_EPOCHS_LEN];
};

/* The write of one round, and the results that wait for it. */
struct txn_write {
	struct store_ticket ticket;
	struct replica *rp;
	struct replica_origin to;
	struct txn_result *results;
};

/**
 * struct change - what remains to be done for a request once the store has accepted its record
 * @q: the request
 * @result: its result; NULL if it gets none
 * @effects: enum txn_effect
 * @vote_n: votes in the record
 * @vote: the vote, if it is new and the only one; otherwise the record is parsed again
 */
struct change {
	const struct wire_txn_ask *q;
	struct txn_result *result;
	uint32_t effects;
	uint32_t vote_n;
	struct wire_dht_vote vote;
};

/**
 * struct txn_round - the round that is being served
 * @writes: struct txn_write
 * @results: struct txn_result
 * @from: the requester
 * @span: the keys of its requests
 * @out: the changed records, in @records
 * @read: the records of the requests
 * @op: the changed ones; &replica.staged is their number
 * @change: one for each of @op, and then that of the current request
 * @alone: requests whose shared write a full disk has refused; each gets a round of its own
 * @alone_n: their number
 * @keys: memory of the keys of @read
 * @copies: memory of the records that the store cannot lend
 * @records: memory of @out
 */
struct txn_round {
	struct pool writes;
	struct pool results;
	const struct replica_origin *from;
	struct replica_span span;
	struct buf out;
	struct store_read read[REPLICA_ROUND_MAX];
	struct store_op op[REPLICA_ROUND_MAX];
	struct change change[REPLICA_ROUND_MAX];
	const struct wire_txn_ask *alone[REPLICA_ROUND_MAX];
	uint32_t alone_n;
	uint8_t keys[REPLICA_ROUND_MAX * PAGE_KEY_MAX];
	uint8_t copies[ROUND_BYTES];
	uint8_t records[ROUND_BYTES];
};

/* --- one request --------------------------------------------------------------------- */

bool replica_ask_valid(const struct wire_txn_ask *q)
{
	bool votes = q->what == WIRE_TXN_WHAT_CHECK || q->what == WIRE_TXN_WHAT_PREPARE;
	bool ballot = q->what == WIRE_TXN_WHAT_PROMISE || q->what == WIRE_TXN_WHAT_ACCEPT;

	if (q->what > WIRE_TXN_WHAT_FORGET || !q->counter)
		return false;
	if (votes && !q->read && !q->write && !q->range)
		return false;
	if (votes && q->has_end && bytes_cmp(q->key, q->end) >= 0)
		return false;
	if (q->what == WIRE_TXN_WHAT_PREPARE && q->write &&
	    q->has_value + q->has_delta + q->tombstone != 1)
		return false;
	if (q->nonce && q->what != WIRE_TXN_WHAT_ACCEPT &&
	    (!q->write || q->abort || q->range || q->has_delta || q->has_value == q->tombstone))
		return false;
	if ((ballot && !q->round) || (q->final && (q->what != WIRE_TXN_WHAT_DECIDE || q->abort)))
		return false;
	return q->has_scope || (q->what != WIRE_TXN_WHAT_PREPARE && !ballot);
}

static bool ask_ranged(const struct wire_txn_ask *q)
{
	return q->range && q->what <= WIRE_TXN_WHAT_PREPARE;
}

/* The client has its reply when the votes are durable, unless they are those of a batch. */
static bool ask_lazy(const struct wire_txn_ask *q)
{
	return q->lazy || (q->what >= WIRE_TXN_WHAT_DECIDE && !q->release);
}

/* May this node act for the key, or the range? Return: enum wire_dht_status. */
static uint8_t ask_status(const struct replica *rp, const struct wire_txn_ask *q, uint64_t *epoch)
{
	enum ring_access access =
		ask_ranged(q) ?
			ring_access_range(rp->ring, q->class, q->key, q->end, epoch) :
			replica_access(&rp->round->span, rp->ring, q->class, q->key, true, epoch);

	if (access == RING_ACCESS_OK && q->what == WIRE_TXN_WHAT_PREPARE && q->write &&
	    ring_locks_lost(rp->ring, q->key))
		return WIRE_DHT_STATUS_RECOVERING;
	/* Finished votes would fill the records, and the node could not take its arc back. */
	if (access == RING_ACCESS_NO_LEASE && q->what == WIRE_TXN_WHAT_FORGET)
		return WIRE_DHT_STATUS_OK;
	return replica_status(access, q->epoch, *epoch);
}

static struct bytes ask_epochs(const struct replica *rp, const struct wire_txn_ask *q, uint8_t *mem)
{
	struct ring_epochs e;

	if (!ask_ranged(q))
		return replica_epochs(&rp->round->span, rp->ring, q->key, mem);
	ring_epochs_range(rp->ring, q->key, q->end, &e);
	return ring_epochs_put(&e, mem);
}

/* Return: enum wire_txn_state. */
static uint8_t rule_apply(struct replica *rp, const struct wire_txn_ask *q,
			  struct wire_txn_answer *a)
{
	switch (q->what) {
	case WIRE_TXN_WHAT_CHECK:
		return txn_owner_judge(rp, q, &rp->record, a);
	case WIRE_TXN_WHAT_PREPARE:
		return txn_owner_prepare(rp, q, a);
	case WIRE_TXN_WHAT_PROMISE:
		return txn_owner_promise(rp, q, a);
	case WIRE_TXN_WHAT_ACCEPT:
		return txn_owner_accept(rp, q, a);
	case WIRE_TXN_WHAT_DECIDE:
		return txn_owner_decide(rp, q, a);
	default:
		return txn_owner_forget(rp, q, a);
	}
}

int txn_stage(struct replica *rp, uint32_t effects)
{
	struct txn_round *round = rp->round;
	struct change *c = &round->change[rp->staged];
	struct txn_record *r = &rp->record;
	struct buf out = buf_of(round->out.data + round->out.len, PAGE_RECORD_MAX - r->spare);
	int err = c->result || txn_ask_silent(c->q) ?
			  txn_record_op(r, &out, &round->op[rp->staged]) :
			  -ENOBUFS;

	if (err) {
		rp->count->writes_refused += err != -EMSGSIZE || !r->spare;
		return err;
	}
	c->effects = effects;
	c->vote_n = r->vote_n;
	if (r->vote_n == 1 && effects & TXN_VOTE_CAST)
		c->vote = r->vote[0];
	round->out.len += out.len;
	rp->staged++;
	return 0;
}

uint8_t txn_answer_busy(struct wire_txn_answer *a)
{
	a->status = WIRE_DHT_STATUS_BUSY;
	a->unvoted = false;
	return WIRE_TXN_STATE_NONE;
}

uint8_t txn_answer_stored(struct replica *rp, struct wire_txn_answer *a, uint8_t state)
{
	return txn_stage(rp, 0) ? txn_answer_busy(a) : state;
}

static void answer_address(struct wire_txn_answer *a, const struct wire_txn_ask *q)
{
	a->op = q->op;
	a->part = q->part;
	a->class = q->class;
	a->what = q->what;
}

/* Send the result of a request that has changed nothing. */
static void answer_now(struct txn_round *round, const struct change *c,
		       const struct wire_txn_answer *a)
{
	if (!txn_ask_silent(c->q))
		round->from->sink->txn(round->from, a, REPLICA_AT_ONCE);
	pool_put(&round->results, c->result);
}

static bool locks_range(const struct txn_record *r)
{
	for (uint32_t i = 0; i < r->vote_n; i++) {
		if (r->vote[i].range)
			return true;
	}
	return false;
}

/* Return: true if the request may have locked or unlocked other keys than its own. */
static bool request_serve(struct replica *rp, const struct wire_txn_ask *q, struct store_read *read)
{
	struct txn_round *round = rp->round;
	uint32_t at = rp->staged;
	struct change *c = &round->change[at];
	struct txn_result unstored, *result;
	struct wire_txn_answer *a;
	bool ranged = false;

	c->q = q;
	c->result = txn_ask_silent(q) ? NULL : pool_get(&round->results);
	result = c->result ?: memset(&unstored, 0, offsetof(struct txn_result, epochs));
	round->op[at] = (struct store_op){ .key = read->key, .read = read };
	a = &result->answer;
	answer_address(a, q);
	a->status = ask_status(rp, q, &a->epoch);
	/* A record that cannot be read is not the same as an absent one. */
	if (a->status == WIRE_DHT_STATUS_OK && txn_record_take(rp, read, &rp->record))
		a->status = WIRE_DHT_STATUS_BUSY;
	if (a->status == WIRE_DHT_STATUS_OK) {
		a->has_epochs = !txn_ask_silent(q);
		if (a->has_epochs)
			a->epochs = ask_epochs(rp, q, result->epochs);
		ranged = q->range || locks_range(&rp->record);
		a->state = rule_apply(rp, q, a);
	} else if (a->status == WIRE_DHT_STATUS_NOT_OWNER) {
		a->has_hint = ring_hint(rp->ring, q->class, q->key, &a->hint);
	}
	xassert(rp->staged - at <= 1);
	if (rp->staged == at)
		answer_now(round, c, a);
	return ranged && !MUTANT(txn_round_continues_after_range);
}

/* --- the write of a round ------------------------------------------------------------ */

static void results_send(struct txn_write *w, bool durable)
{
	while (w->results) {
		struct txn_result *r = w->results;

		w->results = r->next;
		prefetch_range(r->next ?: r, STORE_RECORD_TYPICAL);
		if (durable)
			w->to.sink->txn(&w->to, &r->answer,
					w->ticket.lazy ? REPLICA_DEFERRED : REPLICA_SYNCED);
		pool_put(&w->rp->round->results, r);
	}
}

/* After a failed sync nothing is acknowledged, and the store refuses all further writes. */
static void write_done(void *ctx, int status)
{
	struct txn_write *w = ctx;

	results_send(w, !status);
	pool_put(&w->rp->round->writes, w);
}

static void queue_notify(struct dht *dht, struct bytes key, const struct wire_dht_vote *votes,
			 uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		if (votes[i].write && dht_vote_holds(votes[i].state)) {
			dht_line_held(dht, key, votes[i].age);
			return;
		}
	}
	dht_line_free(dht, key);
}

/* Bring the tables in memory up to date with a record that the store has accepted. */
static void change_accepted(struct replica *rp, const struct change *c, const struct store_op *op)
{
	const struct dht_version id = { c->q->counter, c->q->writer };
	const struct wire_dht_vote *votes = &c->vote;
	bool cast = c->effects & TXN_VOTE_CAST;

	if (c->vote_n > cast) {
		int err = txn_record_parse(&rp->record, op->value);

		xassert(!err);
		votes = rp->record.vote;
	}
	rp->count->votes += cast;
	txn_record_count(rp, !op->read->err, op);
	/* The only vote of a key needs no entry in the table if its transaction is anchored. */
	if (!(c->effects & TXN_GROUP_JOINED) || c->vote_n > 1 || c->q->range)
		txn_held_follow(rp, c->q->key, votes, c->vote_n);
	if (c->effects & TXN_GROUP_JOINED)
		txn_group_add(rp, c->q->key, &id, c->q->age, &rp->round->from->peer);
	if (c->effects & TXN_GROUP_LEFT)
		txn_group_drop(rp, &id);
	queue_notify(rp->dht, c->q->key, votes, c->vote_n);
}

static void change_refused(struct replica *rp, const struct change *c, bool disk_full)
{
	struct wire_txn_answer a = { .status = WIRE_DHT_STATUS_BUSY,
				     .disk_full = disk_full && c->effects & TXN_VOTE_CAST };
	struct txn_round *round = rp->round;

	/* The disk may have refused only another request's change. A deletion must not fail with it. */
	if (disk_full && rp->staged > 1) {
		pool_put(&round->results, c->result);
		round->alone[round->alone_n++] = c->q;
		return;
	}
	rp->count->writes_refused++;
	answer_address(&a, c->q);
	answer_now(round, c, &a);
}

static void round_submit(struct replica *rp, bool lazy)
{
	struct txn_round *round = rp->round;
	struct txn_write *w = pool_get(&round->writes);
	struct change *end = round->change + rp->staged;
	struct txn_result **tail;

	if (w)
		*w = (struct txn_write){ .ticket = { .done = write_done, .ctx = w, .lazy = lazy },
					 .rp = rp,
					 .to = *round->from };
	if (!w || store_submit(rp->store, round->op, rp->staged, &w->ticket)) {
		bool disk_full = w && w->ticket.disk_full;

		pool_put(&round->writes, w);
		for (const struct change *c = round->change; c < end; c++)
			change_refused(rp, c, disk_full);
		return;
	}
	tail = &w->results;
	for (const struct change *c = round->change; c < end; c++) {
		change_accepted(rp, c, &round->op[c - round->change]);
		if (!c->result)
			continue;
		*tail = c->result;
		tail = &c->result->next;
	}
	if (MUTANT(txn_answer_before_sync))
		results_send(w, true);
}

/* --- rounds -------------------------------------------------------------------------- */

/* Has a request before @q[@i] the same key? @filter is a Bloom filter of their keys. */
static bool key_repeats(const struct wire_txn_ask *q, uint32_t i, uint64_t *filter)
{
	struct bytes key = q[i].key;
	uint64_t before = *filter;
	uint32_t hash = 0;

	for (size_t at = key.len > 3 ? key.len - 3 : 0; at < key.len; at++)
		hash = 11 * hash + key.data[at];
	*filter |= 1ULL << hash % 64;
	if (*filter != before || MUTANT(txn_round_repeats_key))
		return false;
	while (i--) {
		if (bytes_eq(q[i].key, key))
			return true;
	}
	return false;
}

/*
 * Read the records of the first requests that can share a round. Lazy writes are kept apart, because a
 * full log still takes them. Return: their number.
 */
static uint32_t round_read(struct replica *rp, const struct wire_txn_ask *q, uint32_t most)
{
	struct txn_round *round = rp->round;
	struct buf copies = buf_of(round->copies, sizeof(round->copies));
	uint8_t *mem = round->keys;
	uint64_t filter = 0;
	uint32_t n = 0;

	for (; n < most && ask_lazy(&q[n]) == ask_lazy(q) && !key_repeats(q, n, &filter); n++) {
		if (n && q[n].range && !MUTANT(txn_round_hides_write_from_range))
			break;
		round->read[n].key = page_key(q[n].class, q[n].key, mem);
		mem += round->read[n].key.len;
	}
	/* A commit writes the old version for each snapshot, which would end the loan of the others. */
	if (q->range || dht_pins_any(rp->dht))
		store_read_copies(rp->store, round->read, n, &copies);
	else
		store_read(rp->store, round->read, n, &copies);
	return n;
}

/* Return: the number of requests that were served, at least 1. */
static uint32_t round_serve(struct replica *rp, const struct wire_txn_ask *q, uint32_t most)
{
	struct txn_round *round = rp->round;
	uint32_t n, done = 0;
	bool last;

	txn_held_sync(rp);
	n = round_read(rp, q, most);
	round->out = buf_of(round->records, sizeof(round->records));
	do {
		last = request_serve(rp, &q[done], &round->read[done]);
	} while (++done < n && !last && round->read[done].err != -EMSGSIZE &&
		 round->out.cap - round->out.len >= PAGE_RECORD_MAX);
	if (rp->staged)
		round_submit(rp, ask_lazy(q));
	rp->staged = 0;
	return done;
}

void replica_serve(struct replica *rp, const struct replica_origin *from,
		   const struct wire_txn_ask *q, uint32_t n)
{
	struct txn_round *round = rp->round;

	xassert(n && n <= REPLICA_ROUND_MAX && !round->from);
	round->from = from;
	round->span.n = 0;
	for (uint32_t i = 0; i < n; i++)
		replica_span_add(&round->span, q[i].key);
	replica_span_check(&round->span, rp->ring, q->class);
	for (uint32_t done = 0; done < n;) {
		done += round_serve(rp, q + done, n - done);
		for (uint32_t i = 0; i < round->alone_n; i++)
			round_serve(rp, round->alone[i], 1);
		round->alone_n = 0;
	}
	round->from = NULL;
}

static uint32_t results_max(const struct txn_config *cfg)
{
	return 4 * cfg->writes_max;
}

size_t txn_round_size(const struct txn_config *cfg)
{
	return sizeof(struct txn_round) + cfg->writes_max * (sizeof(struct txn_write) + 16) +
	       results_max(cfg) * (sizeof(struct txn_result) + 16) + 64;
}

void txn_round_init(struct replica *rp, struct arena *arena)
{
	rp->round = arena_alloc(arena, sizeof(*rp->round));
	pool_init(&rp->round->writes, arena, sizeof(struct txn_write), rp->cfg.writes_max);
	pool_init(&rp->round->results, arena, sizeof(struct txn_result), results_max(&rp->cfg));
	rp->round->results.zeroed = offsetof(struct txn_result, epochs);
}
