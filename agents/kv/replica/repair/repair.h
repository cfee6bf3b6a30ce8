/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Anti-entropy: a node compares the items of its arc with those of the other replica classes, down a
 * tree of digests over ranges of keys, and fetches what is newer there.
 */
#ifndef _XOS_KV_REPLICA_REPAIR_REPAIR_H
#define _XOS_KV_REPLICA_REPAIR_REPAIR_H

#include <kv/replica/items.h>

size_t repair_size(const struct dht_config *cfg);
void repair_init(struct dht *dht, struct arena *arena);
void repair_start(struct dht *dht);

/* Take the interval and the rate from @cfg. A rate of 0 abandons the current pass. */
void repair_configure(struct dht *dht, const struct dht_config *cfg);

/* Return: true if the message belongs to repair. */
bool repair_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h);

/* May the key have a fetched item that is not durable yet? */
bool repair_unsynced(const struct dht *dht, struct bytes key);

/* Another node has a version with this counter that this node lacks. If it is old, a pass starts soon. */
void repair_missed(struct dht *dht, uint64_t counter);

/*
 * Start a pass soon, unless one has begun after @since_ns. Return: a bit for each class with which
 * such a pass has compared the whole arc, including the node's own.
 */
uint32_t repair_since(struct dht *dht, uint64_t since_ns);

#endif
