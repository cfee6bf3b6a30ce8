/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What a replica does about values that may be older than a collected tombstone
 * (Documentation/design/gc.rst).
 */
#ifndef _XOS_KV_REPLICA_REPAIR_STALE_H
#define _XOS_KV_REPLICA_REPAIR_STALE_H

#include <common/wire/generated/dht.h>
#include <kv/api/dht.h>

/*
 * May a value with this counter be one that was deleted? @have is the key's record. If so, the
 * caller must not store it. The replica fetches the key from the other classes instead, in case
 * it has merely missed the write.
 */
bool dht_value_stale(struct dht *dht, struct bytes key, const struct wire_dht_stored *have,
		     uint64_t counter);

/* The same test, without a fetch. */
bool dht_value_suspect(const struct dht *dht, const struct wire_dht_stored *have, uint64_t counter);

/* Fetch the key or the range first, and respond then. Return: false if that is not possible now. */
bool dht_write_back_defer(struct dht *dht, const struct env_peer *from,
			  const struct wire_dht_write *q);
bool dht_scan_defer(struct dht *dht, const struct env_peer *from, const struct wire_dht_scan *q);

/* Is this node fetching the key from another class? Its tombstone must stay until that ends. */
bool dht_fetching(const struct dht *dht, struct bytes key);

/* Cancel the late fetches of a key that is to be removed. Return: false if another one remains. */
bool dht_fetches_release(struct dht *dht, struct bytes key);

/* Store a tombstone in this node's arc soon, unless there is a newer version. */
void dht_tombstone_store(struct dht *dht, const struct wire_dht_seen *tombstone);

/* Is a snapshot pinned that is earlier than @counter? */
bool dht_pins_before(struct dht *dht, uint64_t counter);

#endif
