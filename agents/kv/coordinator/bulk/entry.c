// SPDX-License-Identifier: GPL-2.0-or-later
/* The entries of txn-bulk. Documentation/wire/txn.yaml gives their format. */
#include <kv/coordinator/bulk/bulk.h>

#include <common/base/be.h>

/* Longest prefix in struct txn_spared. */
#define SPARED_MAX     8
/* An entry without its key and value, and what the first one of a transaction adds to its scope. */
#define ENTRY_OVERHEAD (2 + 2 + 1 + 16 + 2 * (2 + SPARED_MAX) + 12 + 2)
#define FIRST_OVERHEAD (24 + 2)

uint32_t bulk_entry_len(const struct txn_part *p)
{
	return (uint32_t)(ENTRY_OVERHEAD + p->key.len + p->value.len - p->delta.head -
			  p->delta.tail);
}

uint32_t bulk_first_len(const struct txn *txn)
{
	return FIRST_OVERHEAD + (uint32_t)txn->scope.len;
}

static uint8_t *put_string(uint8_t *at, struct bytes s)
{
	be16_store(at, (uint16_t)s.len);
	if (s.len)
		memcpy(at + 2, s.data, s.len);
	return at + 2 + s.len;
}

static uint8_t *put_version(uint8_t *at, const struct dht_version *v)
{
	be64_store(at, v->counter);
	be64_store(at + 8, v->writer);
	return at + 16;
}

/* What an owner needs to vote. */
static uint8_t *put_part(uint8_t *at, const struct txn_part *p, uint8_t *flags)
{
	const struct txn_delta *d = &p->delta;

	if (p->read) {
		*flags |= BULK_READ;
		at = put_version(at, &p->want);
	} else if (p->spared) {
		*flags |= BULK_SPARED;
		at = put_string(put_string(at, p->spared->prefix), p->spared->except);
	}
	if (d->head || d->tail) {
		*flags |= BULK_DELTA;
		be32_store(at, d->head);
		be32_store(at + 4, d->tail);
		be32_store(at + 8, d->sum);
		at += 12;
	}
	if (!p->write || p->tombstone)
		return at;
	return put_string(at, bytes_of(p->value.data + d->head, p->value.len - d->head - d->tail));
}

void bulk_entries_put(const struct txn *txn, uint8_t shard, uint8_t what, struct buf *out)
{
	bool prepare = what == WIRE_TXN_BULK_WHAT_PREPARE, first = true;
	uint8_t *at = out->data + out->len;

	for (const struct txn_part *p = txn->part; p < txn->part + txn->part_n; p++) {
		uint8_t *start = at, *flags;

		if (p->shard != shard)
			continue;
		flags = put_string(at + 2, p->key);
		*flags = (p->write ? BULK_WRITE : 0) | (p->tombstone ? BULK_TOMBSTONE : 0);
		at = flags + 1;
		if (first) {
			*flags |= BULK_FIRST;
			at = put_version(at, &txn->id);
		}
		if (first && prepare) {
			be64_store(at, txn->age);
			at = put_string(at + 8, txn->scope);
		}
		if (prepare)
			at = put_part(at, p, flags);
		else if (what == WIRE_TXN_BULK_WHAT_INSTALL && !p->tombstone)
			at = put_string(at, p->value);
		first = false;
		be16_store(start, (uint16_t)(at - start - 2));
		txn->txns->count.deltas += !!(*flags & BULK_DELTA);
	}
	out->len = (size_t)(at - out->data);
	xassert(out->len <= out->cap);
}

/* Return: @len bytes of @in, or NULL. */
static inline const uint8_t *take(struct bytes *in, size_t len)
{
	const uint8_t *at = in->data;

	if (len > in->len)
		return NULL;
	*in = bytes_of(at + len, in->len - len);
	return at;
}

static inline bool take_string(struct bytes *in, size_t most, struct bytes *s)
{
	const uint8_t *len = take(in, 2);

	if (!len)
		return false;
	s->len = be16_load(len);
	s->data = take(in, s->len);
	return s->data && s->len <= most;
}

static inline bool take_number(struct bytes *in, uint64_t *v)
{
	const uint8_t *at = take(in, 8);

	if (at)
		*v = be64_load(at);
	return at;
}

static bool take_delta(struct bytes *in, struct wire_txn_ask *q)
{
	const uint8_t *at = take(in, 12);

	if (!at)
		return false;
	q->delta_head = be32_load(at);
	q->delta_tail = be32_load(at + 4);
	q->delta_sum = be32_load(at + 8);
	return take_string(in, BULK_VALUE_MAX, &q->delta);
}

static inline bool take_part(struct bytes *in, uint8_t flags, struct wire_txn_ask *q)
{
	q->read = flags & BULK_READ;
	q->tombstone = flags & BULK_TOMBSTONE;
	q->has_spared = flags & BULK_SPARED;
	q->has_delta = flags & BULK_DELTA;
	q->has_value = q->write && !q->tombstone && !q->has_delta;
	q->has_clears = q->write;
	q->value = bytes_of(NULL, 0);
	if (q->write ? q->tombstone && q->has_delta : !q->read || q->tombstone || q->has_delta)
		return false;
	if (flags & BULK_FIRST &&
	    !(take_number(in, &q->age) && take_string(in, WIRE_DHT_SCOPE_LEN, &q->scope)))
		return false;
	if (q->read && !(take_number(in, &q->want_counter) && take_number(in, &q->want_writer)))
		return false;
	if (q->has_spared && (q->read || !take_string(in, SPARED_MAX, &q->spared) ||
			      !take_string(in, SPARED_MAX, &q->except)))
		return false;
	if (q->has_delta)
		return take_delta(in, q);
	return !q->has_value || take_string(in, BULK_VALUE_MAX, &q->value);
}

struct wire_txn_ask bulk_ask_of(const struct wire_txn_bulk *m)
{
	return (struct wire_txn_ask){ .class = m->class,
				      .epoch = m->epoch,
				      .what = bulk_single_what(m->what),
				      .final = m->what == WIRE_TXN_BULK_WHAT_FINAL,
				      .install = m->what == WIRE_TXN_BULK_WHAT_INSTALL,
				      .release = m->what == WIRE_TXN_BULK_WHAT_RELEASE,
				      .managed = m->what == WIRE_TXN_BULK_WHAT_COMMIT,
				      .has_scope = m->what == WIRE_TXN_BULK_WHAT_PREPARE,
				      .lazy = m->lazy };
}

/* @fields: result, what follows the key. */
static inline bool entry_next(struct bytes *in, struct bytes *key, struct bytes *fields)
{
	struct bytes rest = *in;

	if (!take_string(&rest, UINT16_MAX, fields) || !take_string(fields, RING_KEY_MAX, key) ||
	    !key->len)
		return false;
	*in = rest;
	return true;
}

bool bulk_entry_skip(struct bytes *in, struct bytes *key)
{
	struct bytes fields;

	return entry_next(in, key, &fields);
}

static bool take_result(struct bytes *in, uint8_t flags, struct wire_txn_ask *q)
{
	q->tombstone = flags & BULK_TOMBSTONE;
	q->has_value = !q->tombstone;
	q->value = bytes_of(NULL, 0);
	return q->write && (q->tombstone || take_string(in, BULK_VALUE_MAX, &q->value));
}

static bool take_fields(struct bytes in, struct wire_txn_ask *q)
{
	const uint8_t *flags = take(&in, 1);

	if (!flags || *flags >= 2 * BULK_SPARED)
		return false;
	if (*flags & BULK_FIRST && !(take_number(&in, &q->counter) && take_number(&in, &q->writer)))
		return false;
	q->write = *flags & BULK_WRITE;
	if (q->what == WIRE_TXN_WHAT_PREPARE && !take_part(&in, *flags, q))
		return false;
	if (q->install && !take_result(&in, *flags, q))
		return false;
	return q->counter && !in.len;
}

bool bulk_entry_take(struct bytes *in, struct wire_txn_ask *q)
{
	struct bytes fields;

	if (entry_next(in, &q->key, &fields) && take_fields(fields, q))
		return true;
	in->len = 0;
	return false;
}
