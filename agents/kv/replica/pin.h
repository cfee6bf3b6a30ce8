/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What an owner keeps for snapshots. Nobody outside of this folder includes it. */
#ifndef _XOS_KV_REPLICA_PIN_H
#define _XOS_KV_REPLICA_PIN_H

#include <kv/replica/items.h>
#include <kv/api/snapshot.h>

/* Memory that pins_init() takes. */
size_t pins_size(const struct dht_config *cfg);
void pins_init(struct dht *dht, struct arena *arena);

/* Remove what an earlier life of the node has kept. */
void pins_start(struct dht *dht);

/* Keep the snapshot of a time, or go on keeping it. */
void pin_hold(struct dht *dht, uint64_t at);

/* Begin or end the pin of a prefix. */
void pin_prefix(struct dht *dht, const struct wire_dht_pin_prefix *m);

/**
 * pin_read() - what a key was at the time of a snapshot
 * @dht: dht
 * @at: the time
 * @key: key
 * @room: memory for the result
 * @item: what is there now, and the result; with a counter of 0 there was none. It stays later
 *	than @at when the one before was not kept, or does not fit
 */
void pin_read(struct dht *dht, uint64_t at, struct bytes key, struct buf *room,
	      struct wire_dht_record *item);

/* May the record @s lack a write of the snapshot at @at that no majority has? See dht_pins_given_up(). */
bool pin_unsure(struct dht *dht, uint64_t at, struct bytes key, const struct wire_dht_stored *s);

#endif
