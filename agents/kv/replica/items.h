/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the replica's files share about items, and about the keys that the node may serve. */
#ifndef _XOS_KV_REPLICA_ITEMS_H
#define _XOS_KV_REPLICA_ITEMS_H

#include <kv/replica/replica.h>

/**
 * struct replica_span - the keys of several requests, for which one check of the ring usually suffices
 * @n: keys
 * @low: the lowest
 * @high: the highest
 * @class: replica class of the first request
 * @uniform: the node may read and write all keys between them in @class, with the same epochs
 * @epoch: if so, that of its arc
 * @epochs: and those of all classes
 */
struct replica_span {
	uint32_t n;
	struct bytes low;
	struct bytes high;
	uint8_t class;
	bool uniform;
	uint64_t epoch;
	struct ring_epochs epochs;
};

/* access.c; a span is zero at first, and one that was not checked is valid for any key. */
void replica_span_add(struct replica_span *s, struct bytes key);
void replica_span_check(struct replica_span *s, const struct ring *ring, uint8_t class);
/* As ring_access(), for a key of the span. */
enum ring_access replica_access(const struct replica_span *s, const struct ring *ring,
				uint8_t class, struct bytes key, bool write, uint64_t *epoch);
/* The encoded epochs of a key of the span, in the RING_EPOCHS_LEN bytes at @mem. */
struct bytes replica_epochs(const struct replica_span *s, const struct ring *ring, struct bytes key,
			    uint8_t *mem);
/* @wanted: the epoch in the request, or 0 for any. Return: enum wire_dht_status. */
uint8_t replica_status(enum ring_access access, uint64_t wanted, uint64_t epoch);

/* read.c */
size_t write_backs_size(const struct dht_config *cfg);
void write_backs_init(struct dht *dht, struct arena *arena);
struct wire_dht_record dht_stored_item(const struct wire_dht_stored *s);
/* Encode @s with another item; its floor and votes remain. Return: as wire_set_encode(). */
int dht_stored_replace(struct wire_dht_stored *s, const struct wire_dht_record *item,
		       struct buf *out);
int replica_get(struct dht *dht, uint8_t class, struct bytes key, struct wire_dht_stored *r);
/* Is the item durable and not in doubt, so that it counts for a read without further steps? */
bool replica_settled(const struct dht *dht, struct bytes key, const struct wire_dht_stored *s);
/* Acknowledge a write-back if the replica has that very version. The value in @q is not used. */
void replica_write_confirm(struct dht *dht, const struct env_peer *from,
			   const struct wire_dht_write *q);
void replica_scan(struct dht *dht, const struct env_peer *from, const struct wire_dht_scan *q);
bool dht_replica_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h);

/* held.c */
void txn_held_doubt(struct replica *rp, struct bytes key);

#endif
