/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Bulk requests: one message asks an owner for the same step on many keys, and one bitmap answers it.
 * They cover only the usual case, and store the same votes as single requests. A transaction that gets
 * any other result continues with single requests. See Documentation/design/txn.rst.
 */
#ifndef _XOS_KV_COORDINATOR_BULK_BULK_H
#define _XOS_KV_COORDINATOR_BULK_BULK_H

#include <kv/coordinator/txn_priv.h>

#define BULK_ENTRIES_MAX TXN_BATCH_KEYS
/* Longest value of an entry. */
#define BULK_VALUE_MAX	 (12 * 1024)

enum bulk_flag {
	BULK_FIRST = 1,
	BULK_READ = 2,
	BULK_WRITE = 4,
	BULK_TOMBSTONE = 8,
	BULK_DELTA = 16,
	BULK_SPARED = 32,
};

/* A bit for each entry of a request. */
struct bulk_bits {
	uint8_t byte[BULK_ENTRIES_MAX / 8];
};

static inline bool bulk_bit(const struct bulk_bits *bits, uint32_t i)
{
	return bits->byte[i / 8] >> i % 8 & 1;
}

static inline void bulk_bit_set(struct bulk_bits *bits, uint32_t i)
{
	bits->byte[i / 8] |= (uint8_t)(1u << i % 8);
}

/* @what: enum wire_txn_bulk_what. Return: true if the owners do not answer. */
static inline bool bulk_silent(uint8_t what)
{
	return what == WIRE_TXN_BULK_WHAT_FINAL || what == WIRE_TXN_BULK_WHAT_FORGET ||
	       what == WIRE_TXN_BULK_WHAT_INSTALL;
}

/* Return: the enum wire_txn_what for an enum wire_txn_bulk_what. */
static inline uint8_t bulk_single_what(uint8_t what)
{
	if (what == WIRE_TXN_BULK_WHAT_PREPARE)
		return WIRE_TXN_WHAT_PREPARE;
	return what == WIRE_TXN_BULK_WHAT_FORGET ? WIRE_TXN_WHAT_FORGET : WIRE_TXN_WHAT_DECIDE;
}

/* entry.c */
/* Upper bounds of the bytes of an entry, and of what the first one of a transaction adds. */
uint32_t bulk_entry_len(const struct txn_part *p);
uint32_t bulk_first_len(const struct txn *txn);
/* Append the entries of one shard of @txn->part. @what: enum wire_txn_bulk_what. */
void bulk_entries_put(const struct txn *txn, uint8_t shard, uint8_t what, struct buf *out);
/* The single request that has the same effect as the entries of @m, before the first one. */
struct wire_txn_ask bulk_ask_of(const struct wire_txn_bulk *m);
/* Get the key of the next entry, and advance @in. Return: false at the end, or if it is malformed. */
bool bulk_entry_skip(struct bytes *in, struct bytes *key);
/* The same, but make @q its request. After a malformed entry no further one is taken. */
bool bulk_entry_take(struct bytes *in, struct wire_txn_ask *q);

/* The manager's side; see request.h. */
size_t txn_bulks_size(const struct txn_config *cfg);
void txn_bulks_init(struct txns *t, struct arena *arena);
/*
 * Ask for @what (enum wire_txn_what) in bulk. Until the answers have come, the transaction has neither
 * legs nor a timer. Return: false if it needs single requests.
 */
bool txn_bulk_join(struct txn *txn, uint8_t what);
/* Another manager has sent this node a bulk request. */
void txn_bulk_seen(struct txns *t);
void txn_bulk_answered(struct txns *t, const struct env_peer *from, const struct wire_header *h);

/* owner.c */
size_t txn_bulk_owner_size(const struct txn_config *cfg);
void txn_bulk_owner_init(struct txns *t, struct arena *arena);
void txn_bulk_serve(struct txns *t, const struct env_peer *from, const struct wire_header *h);

#endif
