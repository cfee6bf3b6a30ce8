/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The parts of the commit protocol on which coordinators and replicas must agree. */
#ifndef _XOS_KV_BASE_PROTOCOL_H
#define _XOS_KV_BASE_PROTOCOL_H

#include <common/wire/generated/txn.h>
#include <kv/api/chunk.h>

/* A vote whose transaction is undecided for so long makes its owner take over; up to double. */
#define TXN_TAKEOVER_NS (1500 * ENV_MS)
/*
 * A manager that has not decided so long after it began to ask for votes no
 * longer says that nothing was done; and an owner keeps what it knows of a
 * decision that it did not hear of its manager for longer than that, by any clock.
 */
#define TXN_CLAIM_NS	(5 * ENV_SEC)
#define TXN_RETAIN_NS	(20 * ENV_SEC)
/* Key of the anchor of a large transaction: this, and the transaction's identity. */
#define TXN_ANCHOR	DHT_ANCHOR
#define TXN_ANCHOR_LEN	(sizeof(TXN_ANCHOR) - 1 + 16)
/* The holder of a key that is guarded or reserved, and not locked. Those of transactions are odd. */
#define TXN_RESERVED	0

/*
 * Release 0.2.0 committed blind writes of one key with the votes of a majority that it named beforehand, the
 * voters. Such thrifty transactions are still served and recovered. Their scope starts with this mark, the
 * voters, and the length of the spared prefix; a txn-scope starts with 0.
 */
#define THRIFTY_MARK	   0xff
#define THRIFTY_SCOPE_HEAD 3

/* Return: a bit for each voter's class; 0 if the transaction is not thrifty. */
static inline uint32_t thrifty_voters(struct bytes scope)
{
	return scope.len >= THRIFTY_SCOPE_HEAD && scope.data[0] == THRIFTY_MARK ? scope.data[1] : 0;
}

/* Does the request get no result if it succeeds? */
static inline bool txn_ask_silent(const struct wire_txn_ask *q)
{
	return q->what == WIRE_TXN_WHAT_FORGET || q->final;
}

static inline bool txn_id_eq(const struct dht_version *a, const struct dht_version *b)
{
	return a->counter == b->counter && a->writer == b->writer;
}

#endif
