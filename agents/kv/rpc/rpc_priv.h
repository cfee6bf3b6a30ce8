/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of kv/rpc share. */
#ifndef _XOS_KV_RPC_RPC_PRIV_H
#define _XOS_KV_RPC_RPC_PRIV_H

#include <common/base/rtt.h>
#include <kv/rpc/entry.h>
#include <kv/rpc/rpc.h>

#define RPC_WAVES	      (RPC_VOTES + 1)
/* Round trips that a request gets in addition to &dht_config.ask_ns, for the retransmissions of TCP. */
#define RPC_RETRY_ROUND_TRIPS 4
/* The longest time that an entry waits for its wave. */
#define HOLD_MAX_NS	      (50 * ENV_MS)

enum rpc_direction { RPC_REQUESTS, RPC_RESULTS, RPC_DIRECTIONS };

/**
 * struct rpc_rtt - round-trip times, smoothed as in TCP
 * @smoothed: the estimate
 * @least_ns: the shortest of the current window, and of the one before
 * @window_ns: when the current window began; 0 before the first sample
 */
struct rpc_rtt {
	struct rtt smoothed;
	uint64_t least_ns[2];
	uint64_t window_ns;
};

/**
 * struct rpc_peer - a node that this one exchanges entries with
 * @node: the node
 * @batch: the entries that are queued for it, or NULL
 * @used_ns: when a message was last sent to it
 * @asked_ns: when the last request that gets a result was sent
 * @awaited_ns: when the first such request after its last result was sent; 0 without one
 * @answered_ns: when its last result arrived
 * @echoed_ns: when the latest request that has a result was sent
 * @rtt: for each wave
 */
struct rpc_peer {
	struct env_peer node;
	struct rpc_batch *batch[RPC_DIRECTIONS];
	uint64_t used_ns;
	uint64_t asked_ns;
	uint64_t awaited_ns;
	uint64_t answered_ns;
	uint64_t echoed_ns;
	struct rpc_rtt rtt[RPC_WAVES];
};

/**
 * struct rpc_batch - entries for one node
 * @node: in &rpc.urgent or &rpc.waiting
 * @peer: the destination
 * @direction: what the entries are
 * @when: a bit for the enum rpc_when of each
 * @n: their number
 * @awaits: a request among them gets a result
 * @echo_ns: results: for each enum replica_wait, the time in the first request
 * @last: see struct entry_context
 * @entries: the encoded entries, in the BATCH_BYTES after this structure
 */
struct rpc_batch {
	struct cds_list_head node;
	struct rpc_peer *peer;
	enum rpc_direction direction;
	uint32_t when;
	uint32_t n;
	bool awaits;
	uint64_t echo_ns[REPLICA_DEFERRED + 1];
	struct entry_context last;
	struct buf entries;
};

/**
 * struct rpc_wave - the operations of one kind that are in their first round trip
 * @active: their number
 * @queued: those whose requests are not sent yet
 * @expected: clients that have their reply and may be about to begin another one
 * @rtt_ns: moving average of the round trips to all nodes
 * @queueing_ns: likewise, of the part above a node's distance
 */
struct rpc_wave {
	uint32_t active;
	uint32_t queued;
	uint32_t expected;
	uint64_t rtt_ns;
	uint64_t queueing_ns;
};

struct rpc {
	struct dht *dht;
	struct env *env;
	struct rpc_client client;

	/* peer.c: a hash table */
	struct rpc_peer *peer;
	uint32_t peer_mask;

	/* batch.c: the batches with entries for RPC_NOW, the others, and a buffer for one long entry */
	struct pool batches;
	struct cds_list_head urgent;
	struct cds_list_head waiting;
	uint8_t *long_entry;

	/* wave.c: a bit for each enum rpc_when that has entries, and since when */
	uint32_t pending;
	uint64_t since_ns[RPC_NOW + 1];
	struct rpc_wave wave[RPC_WAVES];
	uint64_t shared_until_ns;
	struct env_timer timer;
	uint64_t due_ns;
};

/* peer.c */
size_t rpc_peers_size(const struct txn_config *cfg);
void rpc_peers_init(struct rpc *rpc, struct arena *arena, const struct txn_config *cfg);
/* The node's entry, which replaces the least recently used one if it is new. */
struct rpc_peer *rpc_peer_get(struct rpc *rpc, const struct env_peer *node);
void rpc_peer_asked(struct rpc_peer *p, uint64_t now);
/* Has @node sent any result within half the timeout of a request? */
bool rpc_peer_responds(const struct rpc *rpc, const struct env_peer *node);
/* When @node last sent a result, if it has not reached the requests after @sent_ns yet; otherwise 0. */
uint64_t rpc_peer_progress_ns(const struct rpc *rpc, const struct env_peer *node, uint64_t sent_ns);
/* Results have arrived. The times are those of kv-results. */
void rpc_peer_answered(struct rpc *rpc, const struct env_peer *node, uint64_t served_ns,
		       uint64_t synced_ns);

/* batch.c */
extern const struct replica_sink rpc_batch_sink;
void rpc_check_result(const struct replica_origin *to, const struct wire_kv_check_answer *a);
size_t rpc_batches_size(const struct txn_config *cfg);
void rpc_batches_init(struct rpc *rpc, struct arena *arena, const struct txn_config *cfg);
/* Send the batches that have entries for one of the bits in @due. */
void rpc_batches_send(struct rpc *rpc, uint32_t due);
/* Send a batch now, or lose it if the link is full. */
void rpc_batch_evict(struct rpc *rpc, struct rpc_batch *b);

/* wave.c */
void rpc_waves_init(struct rpc *rpc);
void rpc_wave_queued(struct rpc *rpc, enum rpc_when when);
/* Return: true if entries for RPC_NOW get no timer, and the caller must send them with rpc_unplug(). */
bool rpc_plug(struct rpc *rpc);
void rpc_unplug(struct rpc *rpc);
void rpc_wave_sample(struct rpc_wave *w, uint64_t rtt_ns, uint64_t distance_ns);
/* The longest time that an entry waits for its wave. */
uint64_t rpc_wave_hold_ns(const struct rpc_wave *w);
/* Another coordinator has sent requests to this node. */
void rpc_wave_shared(struct rpc *rpc);

#endif
