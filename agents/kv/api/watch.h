/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Watches, which the owners of a key keep in memory. They are sent to the owners
 * that this node has cached, so the caller should have read the key. They are not acknowledged, may
 * be lost, and expire, so the caller repeats them. No invariant depends on them.
 */
#ifndef _XOS_KV_API_WATCH_H
#define _XOS_KV_API_WATCH_H

#include <common/store/store.h>
#include <kv/api/dht.h>

/* An owner keeps a watch for this long. */
#define DHT_WATCH_NS	 (6 * ENV_SEC)
/* Watches at an owner, as a multiple of struct dht_config.ops_max. */
#define DHT_HINTS_PER_OP 64

typedef void (*dht_changed_fn)(void *ctx, struct bytes key, const struct dht_version *version);

/* Set the one receiver of this node's notifications; NULL for none. */
void dht_watch_set(struct dht *dht, dht_changed_fn changed, void *ctx);

/**
 * dht_watch() - request a notification when a key is written
 * @dht: dht
 * @key: key
 * @version: the newest version that the caller knows; replaces that of an earlier call
 * @absent: the key does not exist in that version
 *
 * Each owner notifies once, at once if it has a newer version already.
 */
void dht_watch(struct dht *dht, struct bytes key, const struct dht_version *version, bool absent);

/**
 * dht_peek() - read a key from this node's own replica, without any message
 * @dht: dht
 * @key: key
 * @age: of the transaction if it is going to write, else 0
 * @item: result: a committed version, maybe not the newest; valid until the next call of the dht
 *
 * The caller must validate the version, by TXN_EXPECT or by another read, before it relies on it.
 *
 * Return: 0; -ENOENT; -EAGAIN this node has no replica, or another transaction is ahead at the key.
 */
int dht_peek(struct dht *dht, struct bytes key, uint64_t age, struct dht_item *item);

/* Start loading the records that dht_peek() is about to read, so that the cache misses overlap. */
#define DHT_PEEK_AHEAD STORE_PREFETCH_MAX
void dht_peek_prefetch(struct dht *dht, const struct bytes *keys, uint32_t n);

/* Inside of the dht. */
size_t hints_size(const struct dht_config *cfg);
void hints_init(struct dht *dht, struct arena *arena);
bool hints_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h);
/* A committed version of a key has arrived at this owner. */
void hints_offer(struct dht *dht, struct bytes key, const struct dht_version *version);

struct wire_dht_stored;

/* The record of a key in this node's replica. Return: 0, -ENOENT, or -EAGAIN if it has none. */
int dht_replica_own(struct dht *dht, struct bytes key, struct wire_dht_stored *r);

#endif
