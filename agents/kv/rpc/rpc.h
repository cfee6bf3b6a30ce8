/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Requests from a coordinator to replicas, and their results. Each is an entry about one key. The entries
 * for one node share a message, whichever reads and transactions they belong to, and keep their order.
 * Load changes only when a message is sent. See Documentation/design/datapath.rst.
 */
#ifndef _XOS_KV_RPC_RPC_H
#define _XOS_KV_RPC_RPC_H

#include <common/wire/generated/kv.h>
#include <kv/api/check.h>
#include <kv/replica/replica.h>
#include <kv/rpc/request.h>

/* Nodes whose distances differ by less than this count as equally near. */
#define RPC_NEAR_NS (5 * ENV_MS)

/**
 * enum rpc_when - how long an entry may wait for others
 * @RPC_READS: until the next wave of reads
 * @RPC_VOTES: until the next wave of requests for votes
 * @RPC_DECISIONS: likewise, but only if such a wave is expected
 * @RPC_LATER: likewise, or some milliseconds
 * @RPC_NOW: until the end of this event-loop iteration
 *
 * The first two also name the waves, and the round-trip times without and with a sync.
 */
enum rpc_when { RPC_READS, RPC_VOTES, RPC_DECISIONS, RPC_LATER, RPC_NOW };

/* The coordinator, which gets the results. */
struct rpc_client {
	struct txns *txns;
	struct txn_counters *count;
	void (*txn)(struct txns *t, const struct env_peer *from, const struct wire_txn_answer *a);
	void (*read)(struct dht *dht, const struct env_peer *from,
		     const struct wire_dht_read_answer *a);
	void (*check)(struct dht *dht, const struct env_peer *from,
		      const struct wire_kv_check_answer *a);
};

size_t rpc_size(const struct txn_config *cfg);
void rpc_init(struct dht *dht, struct arena *arena, const struct txn_config *cfg,
	      const struct rpc_client *client);
/* Take a message with requests or results, in any encoding. Return: false if it is another one. */
bool rpc_recv(struct rpc *rpc, const struct env_peer *from, const struct wire_header *h);

/* Read this node's own replica. The coordinator may get the result before this returns. */
void rpc_read_local(struct rpc *rpc, const struct wire_dht_read *q);

/* Queue a request, which is copied. Return: as ring_link_send(). */
int rpc_ask(struct rpc *rpc, const struct env_peer *to, const struct wire_txn_ask *q,
	    enum rpc_when when);
int rpc_read(struct rpc *rpc, const struct env_peer *to, const struct wire_dht_read *q,
	     enum rpc_when when);
int rpc_ask_check(struct rpc *rpc, const struct env_peer *to, const struct wire_kv_check *q);
/* Send a scan or a write-back, after the entries that are queued for @to. */
int rpc_send(struct rpc *rpc, const struct env_peer *to, const struct wire_msg *msg, const void *m);

/* What a key of a kv-check takes besides its bytes. */
constexpr size_t CHECK_KEY_OVERHEAD = 2 + 16;

/* Encode the keys of a kv-check at @mem, which has space for them. */
struct bytes check_keys_put(const struct dht_check_key *keys, uint32_t n, uint8_t *mem);

/* An operation begins its first round trip, with entries for @wave. */
void rpc_wave_join(struct rpc *rpc, enum rpc_when wave);
/* That round trip is over. @returns: its client is likely to begin another operation at once. */
void rpc_wave_leave(struct rpc *rpc, enum rpc_when wave, bool returns);

/**
 * struct rpc_estimate - the recent round trips to a node; zero where nothing is known
 * @distance_ns: the shortest
 * @usual_ns: their moving average
 * @timeout_ns: a result that takes longer from when its request is queued is late
 * @silent_ns: if a result is late, the time for which the node has sent none
 */
struct rpc_estimate {
	uint64_t distance_ns;
	uint64_t usual_ns;
	uint64_t timeout_ns;
	uint64_t silent_ns;
};

struct rpc_estimate rpc_estimate(struct rpc *rpc, const struct env_peer *node, enum rpc_when wave,
				 uint64_t now);

/* Drop all entries that have not been sent. */
void rpc_discard(struct rpc *rpc);
/* As dht_distance_ns(), but a single fast result shows that a node is only busy, and not distant. */
uint64_t rpc_distance_ns(struct rpc *rpc, const struct env_peer *node);

#endif
