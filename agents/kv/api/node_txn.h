/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the node needs of the transactions, besides what its clients need. */
#ifndef _XOS_KV_API_NODE_TXN_H
#define _XOS_KV_API_NODE_TXN_H

#include <common/store/store.h>
#include <kv/api/txn.h>

/**
 * struct txn_counters - what has happened since start
 * @begun: transactions begun
 * @committed: ... committed
 * @conflicts: ... aborted because another one came first
 * @unknown: ... whose outcome could not be told
 * @refused: ... refused because too many were under way
 * @reruns: attempts of a run after the first
 * @combined: runs that went along with another one of the same key
 * @second_rounds: decisions that needed a second round
 * @settled: transactions of others that were settled
 * @votes: votes given as an owner
 * @locked: votes not given because another transaction held the key
 * @stale: votes refused because of a newer version
 * @behind: votes not given because something was missing here
 * @writes_refused: changes refused because too many waited for the store, or it refused them
 * @votes_refused: votes refused because the table or the record was full
 * @strange: messages that did not decode
 * @late: answers that nobody waited for
 * @unsure: votes copied in a takeover that others may have forgotten to be aborted
 * @aborts_lost: transactions whose abort was forgotten before all owners knew
 * @large: transactions that were committed or validated in batches
 * @too_large: steps and commits refused because they exceeded a limit of one transaction
 * @memory_refused: steps and commits put off because limits.large-mib was used up
 * @level_refused: always 0
 * @deltas: requests for votes that were sent with a delta instead of the value
 * @deltas_refused: deltas that did not match the stored value
 * @disagreed: answers asked for again because epochs did not agree
 * @slot_waits: transactions that waited for a slot
 * @queued: commits that waited because too many bytes were in flight
 * @slowdowns: times that the limit of these bytes was halved because votes took long
 * @crowded: times that the limit of commits that read crowded keys was halved
 * @readers_deferred: read locks refused because an older transaction waited to write the key
 * @writers_full: waiting writers that got no reservation because the table was full
 * @bulk_keys: requests of transactions that were served from batches
 * @bulk_retries: unused
 * @bulks_full: always 0
 * @thrifty: unused
 * @thrifty_aborts: unused
 * @installs_refused: unused
 * @late_votes: votes cast in the recovery of a thrifty write of release 0.2.0
 */
struct txn_counters {
	uint64_t begun;
	uint64_t committed;
	uint64_t conflicts;
	uint64_t unknown;
	uint64_t refused;
	uint64_t reruns;
	uint64_t combined;
	uint64_t second_rounds;
	uint64_t settled;
	uint64_t votes;
	uint64_t locked;
	uint64_t stale;
	uint64_t behind;
	uint64_t writes_refused;
	uint64_t votes_refused;
	uint64_t strange;
	uint64_t late;
	uint64_t unsure;
	uint64_t aborts_lost;
	uint64_t large;
	uint64_t too_large;
	uint64_t memory_refused;
	uint64_t level_refused;
	uint64_t deltas;
	uint64_t deltas_refused;
	uint64_t disagreed;
	uint64_t slot_waits;
	uint64_t queued;
	uint64_t slowdowns;
	uint64_t crowded;
	uint64_t readers_deferred;
	uint64_t writers_full;
	uint64_t bulk_keys;
	uint64_t bulk_retries;
	uint64_t bulks_full;
	uint64_t thrifty;
	uint64_t thrifty_aborts;
	uint64_t installs_refused;
	uint64_t late_votes;
};

/**
 * struct txn_home - what transactions stand on
 * @env: environment
 * @store: store, that of the ring
 * @ring: the ring
 * @link: sends
 * @dht: reads
 */
struct txn_home {
	struct env *env;
	struct store *store;
	struct ring *ring;
	struct ring_link *link;
	struct dht *dht;
};

/**
 * txn_arena_size() - memory needed
 * @cfg: limits
 *
 * Return: bytes.
 */
size_t txn_arena_size(const struct txn_config *cfg);

/**
 * txns_init() - make ready
 * @arena: memory
 * @home: what to stand on, copied
 * @cfg: limits, copied
 *
 * Return: the transactions of a node.
 */
struct txns *txns_init(struct arena *arena, const struct txn_home *home,
		       const struct txn_config *cfg);

/**
 * txns_start() - begin to look after votes that are left behind
 * @t: transactions
 */
void txns_start(struct txns *t);

/**
 * txns_recv() - take a message of the txn family
 * @t: transactions
 * @from: sender
 * @h: decoded header
 *
 * Return: true when the message was one of this family.
 */
bool txns_recv(struct txns *t, const struct env_peer *from, const struct wire_header *h);

/* Requests of reads and transactions could not be sent to @node: repeat them before their timeout. */
void txns_unreachable(struct txns *t, const struct env_peer *node);

/**
 * txn_put_start() - write or delete one key
 * @t: transactions
 * @op: of kind DHT_PUT or DHT_DEL
 *
 * Return: as node_op().
 */
int txn_put_start(struct txns *t, struct dht_op *op);

/**
 * txn_put_stop() - give it up; harmless when it is not under way
 * @t: transactions
 * @op: of kind DHT_PUT or DHT_DEL
 */
void txn_put_stop(struct txns *t, struct dht_op *op);

/**
 * txns_counters() - what has happened since start
 * @t: transactions
 *
 * Return: the counters.
 */
const struct txn_counters *txns_counters(const struct txns *t);

/* Durations of this node's transactions, from their beginning to the outcome of the commit. */
const struct histogram *txns_latency(const struct txns *t);

#endif
