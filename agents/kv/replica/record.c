// SPDX-License-Identifier: GPL-2.0-or-later
/* The record of a key at its owner: the item, and the votes for it. */
#include <kv/replica/owner.h>

#include <common/base/be.h>
#include <common/wire/codec.h>
#include <overlay/ring/items/horizon.h>

/* The attributes of a record around its value: the version, and the header of the value. */
#define ITEM_OVERHEAD (3 * WIRE_TLV_LEN + 16)
/* Number of the attribute "votes" of dht-stored. */
#define ATTR_VOTES    7

/* Take the identities of aborted transactions apart. */
static int ended_parse(struct txn_record *r)
{
	struct bytes in = r->item.aborted;

	r->ended_n = 0;
	if (!r->item.has_aborted)
		return 0;
	if (in.len % 16 || in.len > sizeof(r->ended))
		return -EIO;
	for (; r->ended_n < in.len / 16; r->ended_n++) {
		const uint8_t *at = in.data + 16 * (size_t)r->ended_n;

		r->ended[r->ended_n] = (struct dht_version){ be64_load(at), be64_load(at + 8) };
	}
	return 0;
}

/*
 * The usual record has nothing after its only vote. The general decoder would read that vote twice.
 * Return: false for any other record.
 */
static bool one_vote_parse(struct txn_record *r, struct bytes in)
{
	size_t pos = 0, at = 0;
	struct tlv t = { 0 };

	while (pos < in.len && t.attr != ATTR_VOTES) {
		at = pos;
		if (tlv_read(in, &pos, &t))
			return false;
	}
	return t.attr == ATTR_VOTES && pos == in.len &&
	       !wire_set_decode(&wire_dht_stored_set, bytes_of(in.data, at), &r->item) &&
	       !wire_set_decode(&wire_dht_vote_set, t.value, r->vote);
}

/* Take a record apart; an empty one has nothing. Return: 0 or -EIO. */
int txn_record_parse(struct txn_record *r, struct bytes in)
{
	size_t pos = 0;

	r->vote_n = 0;
	r->ended_n = 0;
	r->spare = 0;
	r->exists = in.len != 0;
	r->stored = in;
	if (!in.len) {
		memset(&r->item, 0, sizeof(r->item));
		return 0;
	}
	if (one_vote_parse(r, in))
		r->vote_n = 1;
	else if (wire_set_decode(&wire_dht_stored_set, in, &r->item))
		return -EIO;
	while (r->vote_n < r->item.votes.n &&
	       wire_dht_vote_list_next(&r->item.votes, &pos, &r->vote[r->vote_n]))
		r->vote_n++;
	xassert(r->vote_n <= WIRE_DHT_VOTES);
	return ended_parse(r);
}

/* Put a record together. Return: 0 or -EMSGSIZE. */
int txn_record_encode(struct txn_record *r, struct buf *out)
{
	uint8_t ended[16 * TXN_ENDED_MAX];

	for (uint32_t i = 0; i < r->ended_n; i++) {
		be64_store(ended + 16 * (size_t)i, r->ended[i].counter);
		be64_store(ended + 16 * (size_t)i + 8, r->ended[i].writer);
	}
	r->item.aborted = bytes_of(ended, 16 * (size_t)r->ended_n);
	r->item.has_aborted = r->ended_n != 0;
	r->item.votes = (struct wire_dht_vote_list){ .v = r->vote, .n = r->vote_n };
	return wire_set_encode(&wire_dht_stored_set, &r->item, out);
}

/* Take apart the result of a read. Return: 0 (an empty record when there is none) or -EIO. */
int txn_record_take(struct replica *rp, const struct store_read *read, struct txn_record *r)
{
	uint64_t floor = ring_horizon(rp->ring)->floor;
	int err;

	r->class = read->key.data[1];
	r->key = bytes_of(read->key.data + 2, read->key.len - 2);
	if (read->err && read->err != -ENOENT)
		return -EIO;
	err = txn_record_parse(r, read->err ? bytes_of(NULL, 0) : read->value);
	/* The horizon stands in for the versions and watermarks of collected records. */
	if (r->item.floor < floor && !MUTANT(gc_late_vote))
		r->item.floor = floor;
	return err;
}

/* Read and take apart the record of a key. Return: as txn_record_take(). */
int txn_record_load(struct replica *rp, uint8_t class, struct bytes key, struct txn_record *r)
{
	struct buf b = buf_of(rp->in, PAGE_RECORD_MAX);
	uint8_t mem[PAGE_KEY_MAX];
	struct store_read read = { .key = page_key(class, key, mem) };
	int err;

	xassert(class < RING_CLASSES_MAX);
	store_read_copies(rp->store, &read, 1, &b);
	err = txn_record_take(rp, &read, r);
	r->key = key;
	return err;
}

/* The length of the record when its votes are gone, if the newest one commits. */
static uint32_t later_len(const struct txn_record *r)
{
	const struct wire_dht_vote *v = &r->vote[r->vote_n - 1];

	return ITEM_OVERHEAD + (uint32_t)(v->has_value ? v->value.len : r->item.value.len);
}

/* The item's value usually comes from the stored record: from its item, or from a vote. */
static struct store_kept kept_part(const struct txn_record *r)
{
	uintptr_t from = (uintptr_t)r->item.value.data - (uintptr_t)r->stored.data;
	uint32_t len = (uint32_t)r->item.value.len;

	if (from >= r->stored.len)
		return (struct store_kept){ 0 };
	if (from == ITEM_OVERHEAD)
		return (struct store_kept){ .len = ITEM_OVERHEAD + len };
	return (struct store_kept){ .at = ITEM_OVERHEAD, .from = (uint32_t)from, .len = len };
}

/* Append the record to @out, and fill in @op but for its key. Return: 0 or -EMSGSIZE. */
int txn_record_op(struct txn_record *r, struct buf *out, struct store_op *op)
{
	size_t at = out->len;
	int err = 0;

	op->del = !r->vote_n && !r->item.counter && !r->item.has_floor && !r->item.has_lost &&
		  !r->ended_n;
	if (MUTANT(dht_tombstone_forgotten) && r->item.tombstone && !r->vote_n)
		op->del = true;
	if (!op->del)
		err = txn_record_encode(r, out);
	op->value = bytes_of(out->data + at, out->len - at);
	op->later_len = r->vote_n ? later_len(r) : 0;
	op->kept = kept_part(r);
	return err;
}

/* The store has accepted @op: count the record that it adds or removes. */
void txn_record_count(struct replica *rp, bool existed, const struct store_op *op)
{
	if (!op->del && !existed)
		ring_items_add(rp->ring);
	else if (op->del && existed)
		ring_items_drop(rp->ring);
}

struct wire_dht_vote *txn_record_vote(struct txn_record *r, const struct dht_version *id)
{
	xassert(r->vote_n <= WIRE_DHT_VOTES);
	for (uint32_t i = 0; i < r->vote_n; i++) {
		if (r->vote[i].counter == id->counter && r->vote[i].writer == id->writer)
			return &r->vote[i];
	}
	return NULL;
}

/* Return: a new vote, NULL when there are too many. */
struct wire_dht_vote *txn_record_add(struct txn_record *r, const struct dht_version *id)
{
	struct wire_dht_vote *v;

	xassert(!txn_record_vote(r, id));
	if (r->vote_n == WIRE_DHT_VOTES)
		return NULL;
	v = &r->vote[r->vote_n++];
	*v = (struct wire_dht_vote){ .counter = id->counter, .writer = id->writer };
	return v;
}

/* The vote has been applied, and only records the decision from now on. */
void txn_vote_commit(struct wire_dht_vote *v, bool managed)
{
	v->state = WIRE_DHT_VOTE_STATE_COMMITTED;
	v->managed = managed;
	v->has_value = false;
	v->value = bytes_of(NULL, 0);
}

void txn_record_drop(struct txn_record *r, struct wire_dht_vote *v)
{
	xassert(v >= r->vote && v < r->vote + r->vote_n);
	if (v != &r->vote[--r->vote_n])
		*v = r->vote[r->vote_n];
}

/* The oldest transaction that is known to be aborted, and how many there are. Return: NULL: none. */
struct wire_dht_vote *txn_record_aborted(struct txn_record *r, uint32_t *n)
{
	struct wire_dht_vote *oldest = NULL;

	*n = 0;
	xassert(r->vote_n <= WIRE_DHT_VOTES);
	for (uint32_t i = 0; i < r->vote_n; i++) {
		if (r->vote[i].state != WIRE_DHT_VOTE_STATE_ABORTED)
			continue;
		++*n;
		if (!oldest || r->vote[i].counter < oldest->counter)
			oldest = &r->vote[i];
	}
	return oldest;
}

/* Forget that a transaction was aborted: from now on only the floor keeps late requests away. */
void txn_record_shut(struct txn_record *r, struct wire_dht_vote *v)
{
	xassert(v->state == WIRE_DHT_VOTE_STATE_ABORTED);
	if (v->counter > r->item.floor && !MUTANT(txn_abort_leaves_no_floor)) {
		r->item.floor = v->counter;
		r->item.has_floor = true;
	}
	txn_record_drop(r, v);
}

/* Is it one of those of which only that is known: that they were aborted? */
bool txn_record_ended(const struct txn_record *r, const struct dht_version *id)
{
	xassert(r->ended_n <= TXN_ENDED_MAX);
	for (uint32_t i = 0; i < r->ended_n; i++) {
		if (txn_id_eq(&r->ended[i], id))
			return true;
	}
	return false;
}

void txn_record_unend(struct txn_record *r, const struct dht_version *id)
{
	uint32_t kept = 0;

	xassert(r->ended_n <= TXN_ENDED_MAX);
	for (uint32_t i = 0; i < r->ended_n; i++) {
		if (!txn_id_eq(&r->ended[i], id))
			r->ended[kept++] = r->ended[i];
	}
	r->ended_n = kept;
}

/*
 * Remember of a transaction only that it was aborted. There is room for so many; of the oldest whoever
 * copies this record cannot tell any more whether it was aborted here or never heard of.
 */
void txn_record_end(struct txn_record *r, const struct dht_version *id)
{
	struct dht_version gone = *id;
	uint32_t oldest = 0;

	xassert(id->counter);
	if (txn_record_ended(r, id))
		return;
	if (r->ended_n < TXN_ENDED_MAX) {
		r->ended[r->ended_n++] = *id;
		return;
	}
	for (uint32_t i = 1; i < r->ended_n; i++) {
		if (dht_version_cmp(&r->ended[i], &r->ended[oldest]) < 0)
			oldest = i;
	}
	if (dht_version_cmp(id, &r->ended[oldest]) > 0) {
		gone = r->ended[oldest];
		r->ended[oldest] = *id;
	}
	if (gone.counter > r->item.lost) {
		r->item.lost = gone.counter;
		r->item.has_lost = true;
	}
}

/* No room for the vote of an aborted transaction, though not all owners know. */
void txn_record_lose(struct txn_record *r, struct wire_dht_vote *v)
{
	txn_record_end(r, &(struct dht_version){ v->counter, v->writer });
	txn_record_shut(r, v);
}

/* @v: the vote of @id, or NULL. Return: the decision if it is known here, else WIRE_TXN_STATE_NONE. */
uint8_t txn_record_outcome(const struct txn_record *r, const struct wire_dht_vote *v,
			   const struct dht_version *id)
{
	if (v ? v->state == WIRE_DHT_VOTE_STATE_ABORTED : txn_record_ended(r, id))
		return WIRE_TXN_STATE_ABORTED;
	return v && v->state == WIRE_DHT_VOTE_STATE_COMMITTED ? WIRE_TXN_STATE_COMMITTED :
								WIRE_TXN_STATE_NONE;
}
