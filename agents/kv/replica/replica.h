/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The interface of a node's replica to kv/rpc and kv/coordinator. They include no other header of it. */
#ifndef _XOS_KV_REPLICA_REPLICA_H
#define _XOS_KV_REPLICA_REPLICA_H

#include <kv/api/check.h>
#include <kv/api/node_txn.h>
#include <kv/base/context.h>
#include <kv/base/protocol.h>

/* Requests of one call. They share a read of the store, and usually a log record. */
#define REPLICA_ROUND_MAX STORE_PREFETCH_MAX

struct replica_origin;
struct txn_vote_scan;

/* What a result has waited for. Only the first two measure a round trip. */
enum replica_wait { REPLICA_AT_ONCE, REPLICA_SYNCED, REPLICA_DEFERRED };

/* Encodes the results for a requester. It must not call the replica. */
struct replica_sink {
	void (*txn)(const struct replica_origin *to, const struct wire_txn_answer *a,
		    enum replica_wait wait);
	void (*read)(const struct replica_origin *to, const struct wire_dht_read_answer *a,
		     enum replica_wait wait);
};

/**
 * struct replica_origin - where requests come from; copied for results that wait
 * @peer: the coordinator
 * @sink: takes the results
 * @ctx: for @sink
 * @sent_ns: for @sink
 */
struct replica_origin {
	struct env_peer peer;
	const struct replica_sink *sink;
	void *ctx;
	uint64_t sent_ns;
};

/* What needs recovery: a vote that blocks a request, any other vote, or an anchored transaction. */
enum replica_backlog { REPLICA_AWAITED, REPLICA_OVERDUE, REPLICA_ANCHORED };

/**
 * struct replica_recovery - the node's coordinator, which decides the votes that were left behind
 * @ctx: first argument of the others
 * @fits: can it begin another recovery of this kind?
 * @small: recover the transaction of vote @v for @key
 * @anchored: recover an anchored transaction
 */
struct replica_recovery {
	void *ctx;
	bool (*fits)(void *ctx, enum replica_backlog kind);
	void (*small)(void *ctx, struct bytes key, const struct wire_dht_vote *v);
	void (*anchored)(void *ctx, const struct dht_version *id, uint64_t age);
};

size_t replica_items_size(const struct dht_config *cfg);
void replica_items_init(struct dht *dht, struct arena *arena);
void replica_items_start(struct dht *dht);
size_t replica_votes_size(const struct txn_config *cfg);
void replica_votes_init(struct dht *dht, struct arena *arena, const struct txn_config *cfg,
			struct txn_counters *count, const struct replica_recovery *recovery);
void replica_votes_start(struct replica *rp);

/* Is the request well-formed? Each one that is gets one result, unless txn_ask_silent(). */
bool replica_ask_valid(const struct wire_txn_ask *q);
/* Serve 1 to REPLICA_ROUND_MAX valid requests, in order. */
void replica_serve(struct replica *rp, const struct replica_origin *from,
		   const struct wire_txn_ask *q, uint32_t n);
void replica_read(struct dht *dht, const struct replica_origin *from, const struct wire_dht_read *q,
		  uint32_t n);
/* Serve a single read. @wait is REPLICA_DEFERRED if it has waited in its key's queue. */
void replica_read_one(struct dht *dht, const struct replica_origin *from,
		      const struct wire_dht_read *q, enum replica_wait wait);
/* Return: a bit for each key that a read would find at its version, and settled. @epochs are those of all. */
uint64_t replica_confirm(struct dht *dht, uint8_t class, const struct dht_check_key *keys,
			 uint32_t n, struct ring_epochs *epochs);
/* Take a scan, a write-back, or a message about pins, watches, guards or repair. Return: false for others. */
bool replica_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h);
void txn_probe_answered(struct replica *rp, const struct wire_txn_probe_answer *a);

/* See struct reconfigure_user. */
bool replica_drained(struct replica *rp, uint64_t *recovered);
int replica_item_merge(struct replica *rp, struct bytes key, struct bytes have, struct bytes other,
		       bool served, struct buf *out);

/* --- the coordinator's view of its own replica, besides dht_peek() ---------------------- */

bool dht_replica_cacheable(struct dht *dht, struct bytes key, struct wire_dht_stored *s);
/* The vote of @id that locks @key and has not accepted an abort, or NULL. Valid until the next call. */
const struct wire_dht_vote *replica_own_vote(struct replica *rp, struct bytes key,
					     const struct dht_version *id);

/* A search for the votes of an anchored transaction; it begins within &replica_recovery.anchored. */
typedef void (*txn_vote_found_fn)(void *ctx, struct bytes key, bool write);
size_t txn_vote_scan_size(void);
void txn_vote_scan_init(struct txn_vote_scan *s, struct replica *rp, const struct dht_version *id,
			txn_vote_found_fn report, void *ctx);
/* Report up to @keys keys, which are valid until the next call. Return: true if the search goes on. */
bool txn_vote_scan_next(struct txn_vote_scan *s, uint32_t keys);

uint64_t txn_digest_add(uint64_t digest, struct bytes key, const struct dht_version *v);

/* Send a txn-probe or its response. */
void txn_probe_send(struct dht *dht, const struct wire_msg *msg, const void *m,
		    const struct env_peer *to);

#endif
