/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Decoding the fields of entries. A field that is cut short reads as zero and marks the reader as bad. */
#ifndef _XOS_KV_RPC_FIELDS_H
#define _XOS_KV_RPC_FIELDS_H

#include <common/base/be.h>
#include <kv/rpc/entry.h>

/* Longest prefix in struct txn_spared. */
#define FIELD_SPARED_MAX 8
/* Longest group of fields that take() returns. */
#define FIELD_GROUP_MAX	 80

static inline void reader_fail(struct entry_reader *in)
{
	in->bad = true;
	in->rest.len = 0;
}

static inline const uint8_t *take(struct entry_reader *in, size_t len)
{
	static const uint8_t zero[FIELD_GROUP_MAX];
	const uint8_t *at = in->rest.data;

	if (len > in->rest.len) {
		reader_fail(in);
		return zero;
	}
	in->rest = bytes_of(at + len, in->rest.len - len);
	return at;
}

static inline uint64_t take64(struct entry_reader *in)
{
	return be64_load(take(in, 8));
}

static inline uint32_t take32(struct entry_reader *in)
{
	return be32_load(take(in, 4));
}

static inline struct bytes take_bytes(struct entry_reader *in, size_t len, size_t most)
{
	if (len > most || len > in->rest.len) {
		reader_fail(in);
		len = 0;
	}
	return bytes_of(take(in, len), len);
}

/* Bytes after their length of 16 bits. */
static inline struct bytes take_string(struct entry_reader *in, size_t most)
{
	return take_bytes(in, be16_load(take(in, 2)), most);
}

static inline void take_spared(struct entry_reader *in, struct wire_txn_ask *q)
{
	q->spared = take_string(in, FIELD_SPARED_MAX);
	q->except = take_string(in, FIELD_SPARED_MAX);
}

static inline void take_delta_bounds(struct entry_reader *in, struct wire_txn_ask *q)
{
	q->delta_head = take32(in);
	q->delta_tail = take32(in);
	q->delta_sum = take32(in);
}

#endif
