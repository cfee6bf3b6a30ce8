// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * An owner's side of bulk requests. The entries are served in rounds, each with one read of the store
 * and one write. The rules are those of ../owner.c; an entry that needs more than the usual case is left
 * for a single request.
 */
#include <kv/coordinator/bulk/bulk.h>

#include <kv/api/snapshot.h>

#define ROUND_KEYS  STORE_PREFETCH_MAX
#define ROUNDS_MAX  (BULK_ENTRIES_MAX / ROUND_KEYS)
/* A record usually has an old and a new value. */
#define ROUND_BYTES (ROUND_KEYS * (2 * BULK_VALUE_MAX + 1024))

/**
 * struct bulk_reply - a request whose changes are not durable yet
 * @txns: transactions
 * @to: the manager
 * @op: its number of the request
 * @class: replica class
 * @silent: no answer is sent
 * @pending: writes that the store has not reported
 * @epochs: those of all keys that are served; none before the first such key
 * @done: entries that were stored
 * @ticket: one for each write
 */
struct bulk_reply {
	struct txns *txns;
	struct env_peer to;
	uint64_t op;
	uint8_t class;
	bool silent;
	uint32_t pending;
	struct ring_epochs epochs;
	struct bulk_bits done;
	struct store_ticket ticket[ROUNDS_MAX];
};

/*
 * What remains to be done for an entry once the store has accepted its record, which has @votes.
 * @vote: that of the transaction @id, if it stays.
 */
struct change {
	uint32_t entry;
	uint32_t votes;
	bool anchored;
	struct bytes key;
	struct dht_version id;
	struct wire_dht_vote vote;
};

/**
 * struct txn_bulk_owner - the request that is being served
 * @replies: struct bulk_reply
 * @reasons: what a single request would be told
 * @key: the keys of all entries
 * @read: the records of the current round
 * @op: the changed ones
 * @change: one for each of @op
 * @key_mem: memory of the keys of @read
 * @records: memory of the values of @op
 */
struct txn_bulk_owner {
	struct pool replies;
	struct wire_txn_answer reasons;
	struct bytes key[BULK_ENTRIES_MAX];
	struct store_read read[ROUND_KEYS];
	struct store_op op[ROUND_KEYS];
	struct change change[ROUND_KEYS];
	uint8_t key_mem[ROUND_KEYS * PAGE_KEY_MAX];
	uint8_t records[ROUND_BYTES];
};

/*
 * @ask is the entry before @rest. @uniform: all keys are served, with the same epochs. @met: the
 * key_bit() of each key of the round so far. @silent: see bulk_silent().
 */
struct request {
	struct txns *txns;
	struct bulk_reply *reply;
	struct wire_txn_ask ask;
	struct bytes rest;
	uint32_t n;
	bool silent;
	bool uniform;
	uint64_t met;
};

static void reply_send(struct bulk_reply *r)
{
	uint8_t epochs[RING_EPOCHS_LEN];
	struct wire_txn_bulk_answer a = { .op = r->op,
					  .class = r->class,
					  .epochs = ring_epochs_put(&r->epochs, epochs),
					  .done = bytes_of(&r->done, sizeof(r->done)) };

	if (!r->silent)
		ring_link_send(r->txns->link, &wire_txn_bulk_answer_msg, &a, &r->to, true);
	r->silent = true;
}

static void reply_end(struct bulk_reply *r)
{
	reply_send(r);
	pool_put(&r->txns->bulk_owner->replies, r);
}

static void round_durable(void *ctx, int status)
{
	struct bulk_reply *r = ctx;

	r->silent |= status != 0;
	if (!--r->pending)
		reply_end(r);
}

/* May this node act for @key, with the epochs of the keys before it? Only an answer has epochs. */
static bool key_served(const struct request *rq, struct bytes key)
{
	struct ring_epochs *epochs = &rq->reply->epochs, own;
	const struct ring *ring = rq->txns->ring;
	uint64_t epoch;

	if (ring_access(ring, rq->ask.class, key, true, &epoch) != RING_ACCESS_OK ||
	    epoch != rq->ask.epoch)
		return false;
	if (rq->silent)
		return true;
	ring_epochs(ring, key, &own);
	if (!epochs->n)
		*epochs = own;
	return !memcmp(epochs->v, own.v, sizeof(own.v));
}

/* Does key_served() hold for all keys? It takes no more than the lowest and the highest one. */
static bool keys_uniform(const struct request *rq)
{
	const struct bytes *key = rq->txns->bulk_owner->key;
	struct bytes low = key[0], high = key[0], cut;
	const struct ring *ring = rq->txns->ring;
	uint64_t epoch;

	for (uint32_t i = 1; i < rq->n && !MUTANT(txn_bulk_any_key); i++) {
		if (bytes_cmp(key[i], low) < 0)
			low = key[i];
		else if (bytes_cmp(key[i], high) > 0)
			high = key[i];
	}
	if (!key_served(rq, high))
		return false;
	return bytes_eq(low, high) ||
	       (ring_access_range(ring, rq->ask.class, low, high, &epoch) == RING_ACCESS_OK &&
		(rq->silent || !ring_epochs_end(ring, low, &cut) || bytes_cmp(high, cut) < 0));
}

/* Add a vote to t->record. */
static bool entry_vote(struct txns *t, const struct wire_txn_ask *q, struct change *c)
{
	struct txn_record *r = &t->record;
	struct wire_txn_answer *a = &t->bulk_owner->reasons;
	struct bytes value;

	c->anchored = txn_scope_anchored(q->key, q->scope);
	if (ring_locks_lost(t->ring, q->key) ||
	    txn_owner_judge(t, q, r, a) != WIRE_TXN_STATE_PREPARED || a->given_up ||
	    !txn_delta_apply(t, q, r->item.value, &value) || value.len > BULK_VALUE_MAX ||
	    !txn_owner_vote(t, q, NULL, value, c->anchored))
		return false;
	ring_requested(t->ring, q->key);
	c->vote = r->vote[r->vote_n - 1];
	return true;
}

/* Apply the decision to the vote @v of t->record, or forget it. */
static bool entry_decide(struct txns *t, const struct wire_txn_ask *q, struct wire_dht_vote *v,
			 struct change *c)
{
	if (q->what == WIRE_TXN_WHAT_FORGET ?
		    v->state != WIRE_DHT_VOTE_STATE_COMMITTED && !MUTANT(txn_bulk_forgets_lock) :
		    !dht_vote_holds(v->state) || v->range || !txn_owner_apply(t, q, v))
		return false;
	c->anchored = txn_scope_anchored(q->key, v->scope);
	if (q->managed) {
		txn_vote_commit(v, true);
		c->vote = *v;
	} else {
		txn_record_drop(&t->record, v);
	}
	return true;
}

static bool entry_step(struct txns *t, const struct wire_txn_ask *q, struct change *c)
{
	struct txn_record *r = &t->record;
	struct wire_dht_vote *v;

	c->id = (struct dht_version){ q->counter, q->writer };
	v = r->vote_n ? txn_record_vote(r, &c->id) : NULL;
	if (q->what == WIRE_TXN_WHAT_PREPARE)
		return !v && entry_vote(t, q, c);
	if (q->install) {
		c->anchored = false;
		return txn_owner_install(t, q);
	}
	if (MUTANT(txn_bulk_other_vote) && r->vote_n)
		v = r->vote;
	return v && entry_decide(t, q, v, c);
}

static uint64_t key_bit(struct bytes key)
{
	return 1ULL << (key.data[0] + key.data[key.len / 2] + key.data[key.len - 1]) % 64;
}

/* A round has read its records before it writes any, so it can change a key only once. */
static bool key_changed(struct request *rq, uint32_t n, struct bytes key)
{
	uint64_t before = rq->met;

	rq->met |= key_bit(key);
	if (rq->met != before || MUTANT(txn_bulk_repeats_key))
		return false;
	while (n--) {
		if (bytes_eq(rq->txns->bulk_owner->change[n].key, key))
			return true;
	}
	return false;
}

/* Make operation @n of the round, for the entry in @rq->ask. Return: false if it is not the usual case. */
static bool entry_change(struct request *rq, struct store_read *read, uint32_t n, struct buf *out)
{
	const struct wire_txn_ask *q = &rq->ask;
	struct txns *t = rq->txns;
	struct txn_bulk_owner *o = t->bulk_owner;

	if ((!rq->uniform && !key_served(rq, q->key)) || key_changed(rq, n, q->key) ||
	    txn_record_take(t, read, &t->record) || t->record.ended_n)
		return false;
	if (!entry_step(t, q, &o->change[n]))
		return false;
	o->change[n].votes = t->record.vote_n;
	o->change[n].key = q->key;
	o->op[n] = (struct store_op){ .key = read->key, .read = read };
	return !txn_record_op(&t->record, out, &o->op[n]) &&
	       o->op[n].value.len <= PAGE_RECORD_MAX - t->record.spare;
}

static void change_stored(struct request *rq, const struct change *c, const struct store_op *op)
{
	bool prepare = rq->ask.what == WIRE_TXN_WHAT_PREPARE;
	const struct wire_dht_vote *votes = &c->vote;
	struct txns *t = rq->txns;
	bool others = c->votes > (prepare || rq->ask.managed);

	bulk_bit_set(&rq->reply->done, c->entry);
	t->count.votes += prepare;
	if (others) {
		xassert(!txn_record_parse(&t->record, op->value));
		votes = t->record.vote;
	}
	if (others || !c->anchored)
		txn_held_follow(t, c->key, votes, c->votes);
	if (c->anchored && prepare)
		txn_group_add(t, c->key, &c->id, c->vote.age, &rq->reply->to);
	else if (c->anchored)
		txn_group_drop(t, &c->id);
	txn_line_tell(t, c->key, votes, c->votes);
}

static void round_read(struct request *rq, uint32_t first, uint32_t n)
{
	struct txns *t = rq->txns;
	struct txn_bulk_owner *o = t->bulk_owner;
	struct buf copies = buf_of(t->in, PAGE_RECORD_MAX);
	uint8_t *mem = o->key_mem;

	for (uint32_t i = 0; i < n; i++) {
		o->read[i].key = page_key(rq->ask.class, o->key[first + i], mem);
		mem += o->read[i].key.len;
	}
	/* A commit writes the old version for each snapshot, which would end the loan of the others. */
	if (dht_pins_any(t->dht))
		store_read_copies(t->store, o->read, n, &copies);
	else
		store_read(t->store, o->read, n, &copies);
}

static void round_serve(struct request *rq, uint32_t first, uint32_t entries)
{
	struct bulk_reply *reply = rq->reply;
	struct store_ticket *ticket = &reply->ticket[reply->pending];
	struct txns *t = rq->txns;
	struct txn_bulk_owner *o = t->bulk_owner;
	struct buf out = buf_of(o->records, sizeof(o->records));
	uint32_t n = 0;

	round_read(rq, first, entries);
	rq->met = 0;
	for (uint32_t i = 0; i < entries; i++) {
		if (!bulk_entry_take(&rq->rest, &rq->ask))
			t->count.strange++;
		else if (entry_change(rq, &o->read[i], n, &out))
			o->change[n++].entry = first + i;
	}
	*ticket = (struct store_ticket){ .done = round_durable,
					 .ctx = reply,
					 .lazy = rq->ask.lazy || rq->silent };
	if (!n || store_submit(t->store, o->op, n, ticket))
		return;
	reply->pending++;
	for (uint32_t i = 0; i < n; i++) {
		txn_record_count(t, !o->op[i].read->err, &o->op[i]);
		change_stored(rq, &o->change[i], &o->op[i]);
	}
}

/* A request without an answer is not repeated, so the entries that are not @done are served singly. */
static void singles_serve(struct txns *t, const struct env_peer *from,
			  const struct wire_txn_bulk *m, const struct bulk_bits *done)
{
	struct wire_txn_ask q = bulk_ask_of(m);
	struct bytes rest = m->entries;

	/* As in a single request, a transaction is forgotten in any epoch. */
	if (q.what == WIRE_TXN_WHAT_FORGET)
		q.epoch = 0;
	for (uint32_t i = 0; rest.len && bulk_entry_take(&rest, &q); i++) {
		if (!bulk_bit(done, i))
			txn_owner_ask(t, from, &q);
	}
}

/* Collect the keys. Return: their number, or 0 if the request is malformed. */
static uint32_t entries_check(struct txns *t, const struct wire_txn_bulk *m)
{
	struct bytes rest = m->entries;
	uint32_t n = 0;

	while (n < BULK_ENTRIES_MAX && bulk_entry_skip(&rest, &t->bulk_owner->key[n]))
		n++;
	return rest.len || m->what > WIRE_TXN_BULK_WHAT_INSTALL ? 0 : n;
}

static void request_serve(struct txns *t, const struct wire_txn_bulk *m, uint32_t n,
			  struct bulk_reply *reply)
{
	struct request rq = { .txns = t,
			      .reply = reply,
			      .ask = bulk_ask_of(m),
			      .rest = m->entries,
			      .n = n,
			      .silent = bulk_silent(m->what) };

	rq.uniform = keys_uniform(&rq);
	txn_held_sync(t);
	for (uint32_t first = 0; first < n; first += ROUND_KEYS)
		round_serve(&rq, first, n - first < ROUND_KEYS ? n - first : ROUND_KEYS);
}

static bool bits_all(const struct bulk_bits *bits, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		if (!bulk_bit(bits, i))
			return false;
	}
	return true;
}

void txn_bulk_serve(struct txns *t, const struct env_peer *from, const struct wire_header *h)
{
	struct bulk_reply *reply, refusal;
	struct wire_txn_bulk m;
	uint32_t n = wire_txn_bulk_body_decode(h, &m) ? 0 : entries_check(t, &m);
	bool silent = n && bulk_silent(m.what);

	t->count.strange += !n;
	if (!n || m.grid != ring_grid(t->ring))
		return;
	if (!xos_id_eq(&from->id, &t->link->self.id))
		txn_bulk_seen(t);
	reply = pool_get(&t->bulk_owner->replies) ?: memset(&refusal, 0, sizeof(refusal));
	reply->txns = t;
	reply->to = *from;
	reply->op = m.op;
	reply->class = m.class;
	reply->silent = silent;
	if (reply != &refusal)
		request_serve(t, &m, n, reply);
	else
		t->count.bulks_full++;
	if (silent && !bits_all(&reply->done, n))
		singles_serve(t, from, &m, &reply->done);
	if (reply == &refusal || MUTANT(txn_bulk_unsynced))
		reply_send(reply);
	if (reply != &refusal && !reply->pending)
		reply_end(reply);
}

static uint32_t replies_max(const struct txn_config *cfg)
{
	return cfg->writes_max / 4 + 1;
}

size_t txn_bulk_owner_size(const struct txn_config *cfg)
{
	return sizeof(struct txn_bulk_owner) + replies_max(cfg) * (sizeof(struct bulk_reply) + 16) +
	       32;
}

void txn_bulk_owner_init(struct txns *t, struct arena *arena)
{
	t->bulk_owner = arena_alloc(arena, sizeof(*t->bulk_owner));
	pool_init(&t->bulk_owner->replies, arena, sizeof(struct bulk_reply), replies_max(&t->cfg));
}
