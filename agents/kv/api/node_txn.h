/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the node needs of the transactions, besides what its clients need. */
#ifndef _XOS_KV_API_NODE_TXN_H
#define _XOS_KV_API_NODE_TXN_H

#include <common/base/counter.h>
#include <common/store/store.h>
#include <kv/api/txn.h>

#define TXN_COUNTERS(X)                                                                            \
	X(begun, "txn_begun", "Transactions started.");                                            \
	X(committed, "txn_committed", "Transactions committed.");                                  \
	X(conflicts, "txn_conflicts", "Transactions aborted because of a conflict.");              \
	X(unknown, "txn_unknown", "Transactions whose outcome could not be determined.");          \
	X(disk_full, "txn_disk_full", "Transactions refused because disks were full.");            \
	X(refused, "txn_refused", "Transactions refused because too many were in flight.");        \
	X(reruns, "txn_reruns", "Transaction attempts that were retries.");                        \
	X(combined, "txn_combined",                                                                \
	  "Transactions that were batched with another one on the same key.");                     \
	X(second_rounds, "txn_second_rounds", "Commit decisions that needed a second round.");     \
	X(settled, "txn_settled", "Transactions of other nodes that this node recovered.");        \
	X(votes, "txn_votes", "Votes cast as a participant.");                                     \
	X(locked, "txn_locked", "Votes withheld because another transaction had locked the key."); \
	X(stale, "txn_stale", "Votes refused because the key had a newer version.");               \
	X(behind, "txn_behind", "Votes withheld because this replica was lagging.");               \
	X(writes_refused, "txn_writes_refused",                                                    \
	  "Transaction writes refused by the store, or because too many were waiting for it.");    \
	X(votes_refused, "txn_votes_refused",                                                      \
	  "Votes refused because the vote table or the record was full.");                         \
	X(strange, "txn_strange", "Transaction messages that could not be decoded.");              \
	X(late, "txn_late", "Transaction responses that arrived after their request had ended.");  \
	X(unsure, "txn_unsure",                                                                    \
	  "Votes copied in a takeover whose abort other replicas may have discarded.");            \
	X(aborts_lost, "txn_aborts_lost",                                                          \
	  "Aborted transactions discarded before all participants had been notified.");            \
	X(large, "txn_large", "Transactions that were committed or validated in batches.");        \
	X(too_large, "txn_too_large",                                                              \
	  "Steps and commits refused because they exceeded a limit of one transaction.");          \
	X(memory_refused, "txn_memory_refused",                                                    \
	  "Steps and commits deferred because the memory of large-mib was used up.");              \
	X(deltas, "txn_deltas",                                                                    \
	  "Requests for votes that were sent with a delta instead of the value.");                 \
	X(deltas_refused, "txn_deltas_refused",                                                    \
	  "Deltas that did not match the stored value and were requested again in full.");         \
	X(queued, "txn_queued", "Commits that waited because too many bytes were in flight.");     \
	X(slot_waits, "txn_slot_waits",                                                            \
	  "Transactions that waited because too many were in flight.");                            \
	X(slowdowns, "txn_slowdowns",                                                              \
	  "Times that the limit of bytes in flight was halved because votes took long.");          \
	X(crowded, "txn_crowded",                                                                  \
	  "times that the limit of commits that read crowded keys was halved");                    \
	X(readers_deferred, "txn_readers_deferred",                                                \
	  "read locks refused because an older transaction waited to write the key");              \
	X(writers_full, "txn_writers_full",                                                        \
	  "waiting writers that got no reservation because the table was full");                   \
	X(bulk_keys, "txn_bulk_keys",                                                              \
	  "Requests of transactions that this replica served from batches.");                      \
	X(late_votes, "txn_late_votes", "Votes cast in the recovery of a thrifty write.");         \
	X(ids_refused, "txn_ids_refused",                                                          \
	  "New idempotency IDs refused because their user's share was used up.");                  \
	X(ids_uncounted, "txn_ids_uncounted",                                                      \
	  "Idempotency IDs not counted toward a share because the table of users was full.");      \
	X(disagreed, "txn_disagreed",                                                              \
	  "Transaction requests repeated because the replicas' epochs did not agree.")

struct txn_counters {
	TXN_COUNTERS(COUNTER_FIELD);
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
