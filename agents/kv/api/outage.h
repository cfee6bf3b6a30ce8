/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ranges that have lost the majority of their replicas, and reads that can do without them. See
 * Documentation/design/outage.rst.
 */
#ifndef _XOS_KV_API_OUTAGE_H
#define _XOS_KV_API_OUTAGE_H

#include <kv/api/dht.h>

/* Does the key lack a majority of replicas that can commit? This is a hint from the member table. */
bool dht_key_lost(struct dht *dht, struct bytes key);

/* Has a request failed because of a lost range within the last second? */
bool dht_outage_recent(const struct dht *dht);

/**
 * struct dht_fallback - local copies of some keys, for reads with &dht_op.fallback
 * @get: return 0 or -ENOENT and fill in @item, or -EAGAIN if the replicas must be read. With @late
 *	they have not responded in time
 * @seen: such a read has got @version from the replicas; NULL if this node has written the key
 * @reading: how many reads it has in flight to refresh its copies
 * @ctx: argument of these
 */
struct dht_fallback {
	int (*get)(void *ctx, struct bytes key, bool late, struct dht_item *item);
	void (*seen)(void *ctx, struct bytes key, const struct dht_version *version);
	uint32_t (*reading)(void *ctx);
	void *ctx;
};

/* @fallback is borrowed, and may be NULL. */
void dht_fallback_set(struct dht *dht, const struct dht_fallback *fallback);

/* This node has, or may have, written a key that has local copies. */
void dht_fallback_changed(struct dht *dht, struct bytes key);

#endif
