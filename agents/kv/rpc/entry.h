/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The entries of kv-requests and kv-results. In memory an entry is the structure of a wire message,
 * without the grid and without the has_ members of attributes whose absence means 0.
 */
#ifndef _XOS_KV_RPC_ENTRY_H
#define _XOS_KV_RPC_ENTRY_H

#include <common/wire/generated/kv.h>
#include <common/wire/generated/txn.h>
#include <kv/api/check.h>

/* The first byte of an entry: txn-ask, dht-read, txn-answer, dht-read-answer, kv-check or kv-check-answer. */
enum entry_kind {
	ENTRY_ASK = 1,
	ENTRY_READ,
	ENTRY_ANSWER,
	ENTRY_READ_ANSWER,
	ENTRY_CHECK,
	ENTRY_CHECK_ANSWER,
};

/* What an entry omits if the one before it in the message has the same. Zero at first. */
struct entry_context {
	uint64_t op;
	uint64_t counter;
	uint64_t writer;
	uint64_t age;
	struct bytes scope;
	uint64_t epoch;
	struct bytes epochs;
};

/* The bytes that are still to be decoded. After an error they are empty and @bad is set. */
struct entry_reader {
	struct bytes rest;
	bool bad;
	struct entry_context last;
};

/* An upper bound of the encoded length, at most WIRE_KV_ENTRIES_LEN. */
size_t entry_len(enum entry_kind kind, const void *entry);
/* Append an entry to @out, which has space for entry_len() more bytes. */
void entry_put(struct buf *out, struct entry_context *last, enum entry_kind kind,
	       const void *entry);

/* Return: the kind of the next entry, which need not be valid, or 0 at the end. */
static inline uint8_t entry_next(const struct entry_reader *in)
{
	return in->rest.len ? in->rest.data[0] : 0;
}

/* Decode the next entry into the structure for its kind. Return: false if it is malformed. */
bool entry_take(struct entry_reader *in, void *entry);

/* Decode the keys of a kv-check. Return: their number; 0 if they are malformed. */
uint32_t check_keys_take(struct bytes encoded, struct dht_check_key keys[DHT_CHECK_KEYS_MAX]);

#endif
