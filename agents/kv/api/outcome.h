/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The stored outcomes of idempotency IDs (Documentation/design/txn.rst, "Idempotency"). */
#ifndef _XOS_KV_API_OUTCOME_H
#define _XOS_KV_API_OUTCOME_H

#include <errno.h>

#include <common/base/be.h>
#include <kv/api/txn.h>

/* Followed by an ID: its outcome. */
#define TXN_OWN_ID    DHT_RESERVED "txn/"
/* Followed by struct txn_options.id_user: how many outcomes that user has. */
#define TXN_ID_USAGE  DHT_RESERVED "txn-use/"
/* The time after which no outcome has been deleted. */
#define TXN_ID_PERIOD DHT_RESERVED "txn-since"

/* The two outcomes. From feature level 4 on, the digest of the steps follows TXN_ID_DONE. */
#define TXN_ID_DONE  "done"
#define TXN_ID_NEVER "never"

constexpr size_t TXN_ID_DONE_LEN = sizeof(TXN_ID_DONE) - 1;
constexpr size_t TXN_ID_RECORD_MAX = TXN_ID_DONE_LEN + sizeof(uint64_t);

static inline bool dht_key_outcome(struct bytes key)
{
	return bytes_has_prefix(key, bytes_of(TXN_OWN_ID, sizeof(TXN_OWN_ID) - 1));
}

static inline bool txn_id_committed(struct bytes record)
{
	return bytes_has_prefix(record, bytes_str(TXN_ID_DONE));
}

/* The status of a transaction with this @digest whose ID has a @record. 0 means that it is a repetition. */
static inline int txn_id_status(struct bytes record, uint64_t digest)
{
	if (!txn_id_committed(record))
		return -EPERM;
	if (record.len < TXN_ID_RECORD_MAX)
		return 0;
	return be64_load(record.data + TXN_ID_DONE_LEN) == digest ? 0 : -ENOTUNIQ;
}

/* Return: the highest version counter of an outcome that may be deleted now. Call it about once a second. */
uint64_t txn_ids_deletable(struct txns *txns);

/* Try in the background to raise the result of txn_ids_deletable() to @us. */
void txn_ids_expire(struct txns *txns, uint64_t us);

#endif
