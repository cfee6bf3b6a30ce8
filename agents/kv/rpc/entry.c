// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * An entry starts with its kind (u8), the replica class (u8) and flags (u16). Fixed fields follow, and then
 * one group of fields for each flag that has any. Numbers are big-endian. A value follows its length as
 * a u32, any other string as a u16. A new field needs a new header flag, because a reader cannot skip it.
 */
#include <kv/rpc/entry.h>
#include <kv/rpc/rpc.h>

#include <common/base/mutant.h>
#include <kv/rpc/fields.h>
#include <overlay/ring/epochs.h>

/* More than any entry takes besides its keys, value and scope. */
#define ENTRY_FIXED_MAX 256

_Static_assert(ENTRY_FIXED_MAX + 2 * RING_KEY_MAX + WIRE_DHT_VALUE_LEN + WIRE_DHT_SCOPE_LEN <=
		       WIRE_KV_ENTRIES_LEN,
	       "any entry fits into a message");

enum ask_flag {
	ASK_FIRST = 1 << 0,
	ASK_READ = 1 << 1,
	ASK_VALUE = 1 << 2,
	ASK_DELTA = 1 << 3,
	ASK_SPARED = 1 << 4,
	ASK_RANGE = 1 << 5,
	ASK_BALLOT = 1 << 6,
	ASK_CLEARS = 1 << 7,
	ASK_WRITE = 1 << 8,
	ASK_TOMBSTONE = 1 << 9,
	ASK_ABORT = 1 << 10,
	ASK_BARREN = 1 << 11,
	ASK_FINAL = 1 << 12,
	ASK_MANAGED = 1 << 13,
	ASK_RELEASE = 1 << 14,
	ASK_LAZY = 1 << 15,
};

enum read_flag {
	READ_SNAPSHOT = 1 << 0,
	READ_TO_WRITE = 1 << 1,
	READ_VALUE_MAX = 1 << 2,
	READ_WAITS = 1 << 3,
};

enum result_flag {
	RESULT_EPOCHS = 1 << 0,
	RESULT_HINT = 1 << 1,
	RESULT_GIVEN_UP = 1 << 2,
	/* Only in ENTRY_ANSWER. */
	ANSWER_SEEN = 1 << 3,
	ANSWER_DETAILS = 1 << 4,
	ANSWER_TAKES_FINAL = 1 << 5,
	/* Only in ENTRY_READ_ANSWER. */
	ITEM_RECORD = 1 << 3,
	ITEM_VALUE = 1 << 4,
	ITEM_TOMBSTONE = 1 << 5,
	ITEM_UNSYNCED = 1 << 6,
	ITEM_IN_DOUBT = 1 << 7,
	ITEM_GUARDED = 1 << 8,
};

enum detail_flag {
	DETAIL_ABORT = 1 << 0,
	DETAIL_SHUT = 1 << 1,
	DETAIL_UNVOTED = 1 << 2,
	DETAIL_CROWDED = 1 << 3,
	DETAIL_NONCE = 1 << 4,
	DETAIL_SUPERSEDED = 1 << 5,
	DETAIL_SPARES = 1 << 6,
	DETAIL_DISK_FULL = 1 << 7,
};

static inline uint8_t *put16(uint8_t *at, uint32_t v)
{
	be16_store(at, (uint16_t)v);
	return at + 2;
}

static inline uint8_t *put32(uint8_t *at, uint32_t v)
{
	be32_store(at, v);
	return at + 4;
}

static inline uint8_t *put64(uint8_t *at, uint64_t v)
{
	be64_store(at, v);
	return at + 8;
}

static inline uint8_t *put_bytes(uint8_t *at, struct bytes s)
{
	if (s.len)
		memcpy(at, s.data, s.len);
	return at + s.len;
}

static inline uint8_t *put_string(uint8_t *at, struct bytes s)
{
	return put_bytes(put16(at, (uint32_t)s.len), s);
}

static inline uint8_t *put_value(uint8_t *at, struct bytes s)
{
	return put_bytes(put32(at, (uint32_t)s.len), s);
}

static inline struct bytes take_value(struct entry_reader *in)
{
	return take_bytes(in, take32(in), WIRE_DHT_VALUE_LEN);
}

static inline uint8_t *put_head(uint8_t *at, enum entry_kind kind, uint8_t class, uint32_t flags)
{
	at[0] = (uint8_t)kind;
	at[1] = class;
	return put16(at + 2, flags);
}

/* --- requests ------------------------------------------------------------------------ */

static uint32_t ask_flags(const struct wire_txn_ask *q)
{
	return ASK_READ * q->read | ASK_VALUE * q->has_value | ASK_DELTA * q->has_delta |
	       ASK_SPARED * q->has_spared | ASK_RANGE * q->range | (q->round ? ASK_BALLOT : 0) |
	       ASK_CLEARS * q->has_clears | ASK_WRITE * q->write | ASK_TOMBSTONE * q->tombstone |
	       ASK_ABORT * q->abort | ASK_BARREN * q->barren | ASK_FINAL * q->final |
	       ASK_MANAGED * q->managed | ASK_RELEASE * q->release | ASK_LAZY * q->lazy;
}

/* Within one phase of a transaction, all requests that have a scope have the same. */
static bool ask_continues(const struct entry_context *last, const struct wire_txn_ask *q)
{
	return last->op == q->op && last->counter == q->counter && last->writer == q->writer &&
	       last->age == q->age && last->scope.len == q->scope.len;
}

static uint8_t *ask_put(uint8_t *at, struct entry_context *last, const struct wire_txn_ask *q)
{
	uint32_t flags = ask_flags(q) | (ask_continues(last, q) ? 0 : ASK_FIRST);

	at = put_head(at, ENTRY_ASK, q->class, flags);
	*at++ = q->what;
	at = put_string(put64(put16(at, q->part), q->epoch), q->key);
	if (flags & ASK_FIRST) {
		at = put64(put64(put64(put64(at, q->op), q->counter), q->writer), q->age);
		at = put_string(at, q->scope);
		*last = (struct entry_context){ .op = q->op,
						.counter = q->counter,
						.writer = q->writer,
						.age = q->age,
						.scope.len = q->scope.len };
	}
	if (flags & ASK_READ)
		at = put64(put64(at, q->want_counter), q->want_writer);
	if (flags & ASK_VALUE)
		at = put_value(at, q->value);
	if (flags & ASK_DELTA) {
		at = put32(put32(put32(at, q->delta_head), q->delta_tail), q->delta_sum);
		at = put_value(at, q->delta);
	}
	if (flags & ASK_SPARED)
		at = put_string(put_string(at, q->spared), q->except);
	if (flags & ASK_RANGE)
		at = put_string(put64(at, q->digest), q->end);
	if (flags & ASK_BALLOT)
		at = put64(put64(put64(at, q->round), q->proposer), q->nonce);
	return flags & ASK_CLEARS ? put16(at, q->clears) : at;
}

static void ask_flags_set(struct wire_txn_ask *q, uint32_t flags)
{
	q->read = flags & ASK_READ;
	q->has_value = flags & ASK_VALUE;
	q->has_delta = flags & ASK_DELTA;
	q->has_spared = flags & ASK_SPARED;
	q->range = flags & ASK_RANGE;
	q->has_clears = flags & ASK_CLEARS;
	q->write = flags & ASK_WRITE;
	q->tombstone = flags & ASK_TOMBSTONE;
	q->abort = flags & ASK_ABORT;
	q->barren = flags & ASK_BARREN;
	q->final = flags & ASK_FINAL;
	q->managed = flags & ASK_MANAGED;
	q->release = flags & ASK_RELEASE;
	q->lazy = flags & ASK_LAZY;
}

static void ask_take(struct entry_reader *in, uint8_t class, uint32_t flags, struct wire_txn_ask *q)
{
	static const struct wire_txn_ask empty;
	struct entry_context *last = &in->last;
	const uint8_t *at = take(in, 11);

	*q = empty;
	q->class = class;
	q->what = at[0];
	q->part = be16_load(at + 1);
	q->epoch = be64_load(at + 3);
	q->key = take_string(in, RING_KEY_MAX);
	ask_flags_set(q, flags);
	if (flags & ASK_FIRST) {
		at = take(in, 32);
		last->op = be64_load(at);
		last->counter = be64_load(at + 8);
		last->writer = be64_load(at + 16);
		last->age = be64_load(at + 24);
		last->scope = take_string(in, WIRE_DHT_SCOPE_LEN);
	}
	q->op = last->op;
	q->counter = last->counter;
	q->writer = last->writer;
	q->age = last->age;
	q->scope = last->scope;
	q->has_scope = q->scope.len;
	if (flags & ASK_READ) {
		q->want_counter = take64(in);
		q->want_writer = take64(in);
	}
	if (flags & ASK_VALUE)
		q->value = take_value(in);
	if (flags & ASK_DELTA) {
		take_delta_bounds(in, q);
		q->delta = take_value(in);
	}
	if (flags & ASK_SPARED)
		take_spared(in, q);
	if (flags & ASK_RANGE) {
		q->digest = take64(in);
		q->end = take_string(in, RING_KEY_MAX);
		q->has_end = q->end.len;
	}
	if (flags & ASK_BALLOT) {
		q->round = take64(in);
		q->proposer = take64(in);
		q->nonce = take64(in);
	}
	if (flags & ASK_CLEARS)
		q->clears = be16_load(take(in, 2));
}

static uint8_t *read_put(uint8_t *at, const struct wire_dht_read *q)
{
	uint32_t flags = (q->at ? READ_SNAPSHOT : 0) | (q->age ? READ_TO_WRITE : 0) |
			 READ_VALUE_MAX * q->has_value_max | READ_WAITS * q->waits;

	at = put_head(at, ENTRY_READ, q->class, flags);
	at = put_string(put64(put64(at, q->op), q->epoch), q->key);
	if (flags & READ_SNAPSHOT)
		at = put64(at, q->at);
	if (flags & READ_TO_WRITE)
		at = put32(put64(at, q->age), q->turn_us);
	return flags & READ_VALUE_MAX ? put32(at, q->value_max) : at;
}

static void read_take(struct entry_reader *in, uint8_t class, uint32_t flags,
		      struct wire_dht_read *q)
{
	const uint8_t *at = take(in, 16);

	*q = (struct wire_dht_read){ .class = class,
				     .op = be64_load(at),
				     .epoch = be64_load(at + 8),
				     .waits = flags & READ_WAITS,
				     .has_value_max = flags & READ_VALUE_MAX,
				     .chunks = true };
	q->key = take_string(in, RING_KEY_MAX);
	if (flags & READ_SNAPSHOT)
		q->at = take64(in);
	if (flags & READ_TO_WRITE) {
		q->age = take64(in);
		q->turn_us = take32(in);
	}
	if (flags & READ_VALUE_MAX)
		q->value_max = take32(in);
}

/* --- results ------------------------------------------------------------------------- */

static uint32_t epochs_flag(const struct entry_context *last, uint64_t epoch, struct bytes epochs)
{
	if (MUTANT(rpc_epochs_of_first_entry) && last->epochs.len)
		return 0;
	return last->epoch == epoch && bytes_eq(last->epochs, epochs) ? 0 : RESULT_EPOCHS;
}

/* The groups of fields that both kinds of results have. Of a hint, only the address is used. */
static inline uint8_t *ring_put(uint8_t *at, struct entry_context *last, uint32_t flags,
				uint64_t epoch, struct bytes epochs, const struct xos_addr *hint)
{
	if (flags & RESULT_EPOCHS) {
		at = put_string(put64(at, epoch), epochs);
		last->epoch = epoch;
		last->epochs = bytes_of(at - epochs.len, epochs.len);
	}
	if (flags & RESULT_HINT)
		at = put16(put_bytes(at, bytes_of(hint->ip, sizeof(hint->ip))), hint->port);
	return at;
}

static inline void ring_take(struct entry_reader *in, uint32_t flags, struct xos_addr *hint)
{
	if (flags & RESULT_EPOCHS) {
		in->last.epoch = take64(in);
		in->last.epochs = take_string(in, (size_t)RING_EPOCHS_LEN);
	}
	if (flags & RESULT_HINT) {
		memcpy(hint->ip, take(in, sizeof(hint->ip)), sizeof(hint->ip));
		hint->port = be16_load(take(in, 2));
	}
}

/* What a promise reports, and why a request has not succeeded. */
static uint8_t *details_put(uint8_t *at, const struct wire_txn_answer *a)
{
	*at++ = DETAIL_ABORT * a->abort | DETAIL_SHUT * a->shut | DETAIL_UNVOTED * a->unvoted |
		DETAIL_CROWDED * a->crowded | DETAIL_NONCE * a->has_nonce |
		DETAIL_SUPERSEDED * a->superseded | DETAIL_SPARES * a->spares |
		DETAIL_DISK_FULL * a->disk_full;
	at = put16(at, a->has_chunks ? a->chunks : 0);
	at = put64(put64(put64(at, a->holder_age), a->holder_writer), a->round);
	at = put64(put64(at, a->has_accepted_round ? a->accepted_round : 0), a->accepted_proposer);
	return put64(put64(at, a->nonce), a->latest);
}

static void details_take(struct entry_reader *in, struct wire_txn_answer *a)
{
	uint8_t flags = *take(in, 1);

	a->abort = flags & DETAIL_ABORT;
	a->shut = flags & DETAIL_SHUT;
	a->unvoted = flags & DETAIL_UNVOTED;
	a->crowded = flags & DETAIL_CROWDED;
	a->has_nonce = flags & DETAIL_NONCE;
	a->superseded = flags & DETAIL_SUPERSEDED;
	a->spares = flags & DETAIL_SPARES;
	a->disk_full = flags & DETAIL_DISK_FULL;
	a->chunks = be16_load(take(in, 2));
	a->holder_age = take64(in);
	a->holder_writer = take64(in);
	a->round = take64(in);
	a->accepted_round = take64(in);
	a->accepted_proposer = take64(in);
	a->nonce = take64(in);
	a->latest = take64(in);
	a->has_chunks = a->chunks;
	a->has_round = a->round;
	a->has_accepted_round = a->accepted_round;
}

static uint8_t *answer_put(uint8_t *at, struct entry_context *last, const struct wire_txn_answer *a)
{
	bool plain = a->what != WIRE_TXN_WHAT_PROMISE &&
		     (a->state == WIRE_TXN_STATE_PREPARED || a->state == WIRE_TXN_STATE_DONE);
	uint32_t flags = epochs_flag(last, a->epoch, a->epochs) | RESULT_HINT * a->has_hint |
			 RESULT_GIVEN_UP * a->given_up | ANSWER_SEEN * a->has_seen |
			 (plain ? 0 : ANSWER_DETAILS) | ANSWER_TAKES_FINAL * a->takes_final;

	at = put64(put_head(at, ENTRY_ANSWER, a->class, flags), a->op);
	*at++ = a->status;
	*at++ = a->what;
	*at++ = a->state;
	at = ring_put(put16(at, a->part), last, flags, a->epoch, a->epochs, &a->hint.addr);
	if (flags & ANSWER_SEEN)
		at = put64(at, a->seen);
	return flags & ANSWER_DETAILS ? details_put(at, a) : at;
}

static void answer_take(struct entry_reader *in, uint8_t class, uint32_t flags,
			struct wire_txn_answer *a)
{
	const uint8_t *at = take(in, 13);

	*a = (struct wire_txn_answer){ .class = class,
				       .op = be64_load(at),
				       .status = at[8],
				       .what = at[9],
				       .state = at[10],
				       .part = be16_load(at + 11),
				       .has_hint = flags & RESULT_HINT,
				       .given_up = flags & RESULT_GIVEN_UP,
				       .has_seen = flags & ANSWER_SEEN,
				       .takes_final = flags & ANSWER_TAKES_FINAL };
	ring_take(in, flags, &a->hint.addr);
	a->epoch = in->last.epoch;
	a->epochs = in->last.epochs;
	if (flags & ANSWER_SEEN)
		a->seen = take64(in);
	if (flags & ANSWER_DETAILS)
		details_take(in, a);
}

static uint8_t *item_put(uint8_t *at, struct entry_context *last,
			 const struct wire_dht_read_answer *a)
{
	uint32_t flags = epochs_flag(last, a->epoch, a->epochs) | RESULT_HINT * a->has_hint |
			 RESULT_GIVEN_UP * a->given_up | ITEM_UNSYNCED * a->unsynced |
			 ITEM_IN_DOUBT * a->in_doubt | ITEM_GUARDED * a->guarded;

	if (a->has_record)
		flags |= ITEM_RECORD | ITEM_VALUE * a->record.has_value |
			 ITEM_TOMBSTONE * a->record.tombstone;
	at = put64(put_head(at, ENTRY_READ_ANSWER, a->class, flags), a->op);
	*at++ = a->status;
	at = ring_put(at, last, flags, a->epoch, a->epochs, &a->hint.addr);
	if (flags & ITEM_RECORD)
		at = put64(put64(at, a->record.counter), a->record.writer);
	return flags & ITEM_VALUE ? put_value(at, a->record.value) : at;
}

static void item_take(struct entry_reader *in, uint8_t class, uint32_t flags,
		      struct wire_dht_read_answer *a)
{
	const uint8_t *at = take(in, 9);

	*a = (struct wire_dht_read_answer){ .class = class,
					    .op = be64_load(at),
					    .status = at[8],
					    .has_hint = flags & RESULT_HINT,
					    .given_up = flags & RESULT_GIVEN_UP,
					    .has_record = flags & ITEM_RECORD,
					    .record.has_value = flags & ITEM_VALUE,
					    .record.tombstone = flags & ITEM_TOMBSTONE,
					    .unsynced = flags & ITEM_UNSYNCED,
					    .in_doubt = flags & ITEM_IN_DOUBT,
					    .guarded = flags & ITEM_GUARDED };
	ring_take(in, flags, &a->hint.addr);
	a->epoch = in->last.epoch;
	a->epochs = in->last.epochs;
	if (flags & ITEM_RECORD) {
		a->record.counter = take64(in);
		a->record.writer = take64(in);
	}
	if (flags & ITEM_VALUE)
		a->record.value = take_value(in);
}

/* --- checks -------------------------------------------------------------------------- */

struct bytes check_keys_put(const struct dht_check_key *keys, uint32_t n, uint8_t *mem)
{
	uint8_t *at = mem;

	for (const struct dht_check_key *k = keys; k < keys + n; k++)
		at = put64(put64(put_string(at, k->key), k->version.counter), k->version.writer);
	return bytes_of(mem, (size_t)(at - mem));
}

uint32_t check_keys_take(struct bytes encoded, struct dht_check_key keys[DHT_CHECK_KEYS_MAX])
{
	struct entry_reader in = { .rest = encoded };
	uint32_t n = 0;

	for (; in.rest.len && n < DHT_CHECK_KEYS_MAX; n++) {
		keys[n].key = take_string(&in, RING_KEY_MAX);
		keys[n].version.counter = take64(&in);
		keys[n].version.writer = take64(&in);
	}
	return in.bad || in.rest.len ? 0 : n;
}

static uint8_t *check_put(uint8_t *at, const struct wire_kv_check *q)
{
	return put_string(put64(put_head(at, ENTRY_CHECK, q->class, 0), q->op), q->keys);
}

static void check_take(struct entry_reader *in, uint8_t class, struct wire_kv_check *q)
{
	q->class = class;
	q->op = take64(in);
	q->keys = take_string(in, WIRE_KV_CHECK_LEN);
}

static uint8_t *check_answer_put(uint8_t *at, const struct wire_kv_check_answer *a)
{
	at = put64(put_head(at, ENTRY_CHECK_ANSWER, a->class, 0), a->op);
	return put_string(put64(at, a->holds), a->epochs);
}

static void check_answer_take(struct entry_reader *in, uint8_t class,
			      struct wire_kv_check_answer *a)
{
	a->class = class;
	a->op = take64(in);
	a->holds = take64(in);
	a->epochs = take_string(in, (size_t)RING_EPOCHS_LEN);
}

/* --- any entry ----------------------------------------------------------------------- */

size_t entry_len(enum entry_kind kind, const void *entry)
{
	const struct wire_txn_ask *q = entry;

	switch (kind) {
	case ENTRY_ASK:
		return ENTRY_FIXED_MAX + q->key.len + q->end.len + q->scope.len + q->delta.len +
		       (q->has_value ? q->value.len : 0);
	case ENTRY_READ:
		return ENTRY_FIXED_MAX + ((const struct wire_dht_read *)entry)->key.len;
	case ENTRY_CHECK:
		return ENTRY_FIXED_MAX + ((const struct wire_kv_check *)entry)->keys.len;
	case ENTRY_READ_ANSWER:
		return ENTRY_FIXED_MAX +
		       ((const struct wire_dht_read_answer *)entry)->record.value.len;
	default:
		return ENTRY_FIXED_MAX;
	}
}

void entry_put(struct buf *out, struct entry_context *last, enum entry_kind kind, const void *entry)
{
	uint8_t *at = out->data + out->len;

	if (kind == ENTRY_ASK)
		at = ask_put(at, last, entry);
	else if (kind == ENTRY_READ)
		at = read_put(at, entry);
	else if (kind == ENTRY_ANSWER)
		at = answer_put(at, last, entry);
	else if (kind == ENTRY_READ_ANSWER)
		at = item_put(at, last, entry);
	else if (kind == ENTRY_CHECK)
		at = check_put(at, entry);
	else
		at = check_answer_put(at, entry);
	out->len = (size_t)(at - out->data);
	xassert(out->len <= out->cap);
}

bool entry_take(struct entry_reader *in, void *entry)
{
	const uint8_t *head = take(in, 4);
	uint32_t flags = be16_load(head + 2);
	uint8_t class = head[1], kind = class < RING_CLASSES_MAX ? head[0] : 0;

	if (kind == ENTRY_ASK)
		ask_take(in, class, flags, entry);
	else if (kind == ENTRY_READ)
		read_take(in, class, flags, entry);
	else if (kind == ENTRY_ANSWER)
		answer_take(in, class, flags, entry);
	else if (kind == ENTRY_READ_ANSWER)
		item_take(in, class, flags, entry);
	else if (kind == ENTRY_CHECK)
		check_take(in, class, entry);
	else if (kind == ENTRY_CHECK_ANSWER)
		check_answer_take(in, class, entry);
	else
		reader_fail(in);
	return !in->bad;
}
