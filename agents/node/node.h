/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * One ring node: the cores put together (suspect, ring, dht) and messages
 * handed to whom they concern. Pure: the daemon and the simulator run this
 * very object, each behind its own env.h and store.h.
 */
#ifndef _XOS_XOSD_NODE_H
#define _XOS_XOSD_NODE_H

#include <common/base/arena.h>
#include <common/base/counter.h>
#include <kv/api/dht.h>
#include <kv/api/hot.h>
#include <kv/gc/gc.h>
#include <common/env/env.h>
#include <pubsub/pubsub.h>
#include <overlay/ring/ring.h>
#include <overlay/ring/witness/witness.h>
#include <common/store/store.h>
#include <kv/api/txn.h>

struct node;

/* Members that a node can be made to remember; a grid may have more. */
#define NODE_KNOWN_MAX	  1024
#define NODE_LARGE_PER_OP ((size_t)4 * 1024 * 1024)

/**
 * struct node_config - what a node is told at start
 * @id: identity; zero: the one in the store or, at the first start, a new one
 * @addr: where others reach this node, streams and datagrams
 * @grid: name of the grid; nodes of another grid are refused
 * @machine: machine; nodes of one machine join one replica class
 * @rack: rack of the machine
 * @site: site of that rack
 * @replicas: replica classes; used by the founder only, 1 to RING_CLASSES_MAX, 0: 3
 * @create: found a grid, when the store holds none yet
 * @client: take no arc
 * @seeds_n: addresses in @seeds
 * @seeds: nodes to join through
 * @ops_max: operations of clients at once, 0: 128
 * @large_bytes: memory for large values and large transactions, 0: NODE_LARGE_PER_OP for each
 *	operation, up to 512 MiB
 * @discard: returns freed parts of that memory to the system; may be NULL
 * @expiry: see struct gc_config
 * @known_max: members remembered, 0: 256
 * @ping_ns: time between two pings to a watched node, 0: 250 ms
 * @stabilize_ns: time between two rounds of ring maintenance, 0: 500 ms
 * @op_timeout_ns: default time of an operation, 0: 5 s
 * @move_rate: bytes a second that are copied from who hands keys over, 0: no limit
 * @chunk_max: bytes of items in one message when an arc moves, 0: 160 KiB
 * @lease_ns: how long a lease of an arc holds, 0: 3 s
 * @drift_ppm: how wrong a clock of the grid may run, 0: 1000; the same on all nodes
 * @balance_min: items that a neighbour has less before it is given some, 0: 64
 * @balance_load: items that one request a second weighs; 0: requests do not count
 * @balance_off: it is never given any
 * @keep_messages: messages that a topic keeps, 0: PUBSUB_KEEP_MESSAGES
 * @keep_bytes: ... their bytes, 0: PUBSUB_KEEP_BYTES
 * @keep_ns: ... for how long, 0: PUBSUB_KEEP_NS
 * @repair_every_ns: time between two comparisons of the node's items with the other classes, 0: 1 h
 * @repair_rate: bytes a second that these may send and receive, 0: 4 MiB
 * @repair_off: there are none
 * @collect_ns: how long a tombstone stays before it is collected, 0 for the default (30 s)
 * @fence_ns: how long a replica is down before collection leaves it out, 0 for ten times @collect_ns
 * @collect_off: collect no tombstones
 * @ids_ns: how long an idempotency record stays, 0 for the default (3 days)
 * @ids_share: how many of them a user may have, 0 for the default (10 million)
 * @unbatched: for tests: exchange single messages only
 * @listen_ns: how long to listen for an existing grid before founding one
 * @accept_copy: see struct witness_config
 * @hot: for reads that kernels answer; zero: the node takes no part in them
 */
struct node_config {
	struct xos_id id;
	struct xos_addr addr;
	char grid[RING_NAME_MAX];
	char machine[RING_NAME_MAX];
	char rack[RING_NAME_MAX];
	char site[RING_NAME_MAX];
	uint8_t replicas;
	bool create;
	bool client;
	uint32_t seeds_n;
	struct xos_addr seeds[RING_SEEDS_MAX];
	uint32_t ops_max;
	size_t large_bytes;
	heap_discard_fn discard;
	gc_expiry_fn expiry;
	uint32_t known_max;
	uint64_t ping_ns;
	uint64_t stabilize_ns;
	uint64_t op_timeout_ns;
	uint64_t move_rate;
	uint32_t chunk_max;
	uint64_t lease_ns;
	uint32_t drift_ppm;
	uint32_t balance_min;
	uint32_t balance_load;
	bool balance_off;
	uint64_t keep_messages;
	uint64_t keep_bytes;
	uint64_t keep_ns;
	uint64_t repair_every_ns;
	uint64_t repair_rate;
	bool repair_off;
	uint64_t collect_ns;
	uint64_t fence_ns;
	bool collect_off;
	uint64_t ids_ns;
	uint64_t ids_share;
	bool unbatched;
	uint64_t listen_ns;
	bool accept_copy;
	struct hot_host hot;
};

/**
 * node_arena_size() - memory that a node needs
 * @cfg: configuration
 *
 * Return: bytes for the arena of node_init().
 */
size_t node_arena_size(const struct node_config *cfg);

/**
 * node_init() - make a node from its configuration and its store
 * @arena: memory; the node lies in it
 * @env: environment; must outlive the node
 * @store: the node's own store; must outlive the node
 * @cfg: configuration, copied
 * @out: the node, not started
 *
 * Reads the store, sends nothing, arms no timer. A node that is given up is
 * simply forgotten (its timers with it): there is nothing to free.
 *
 * Return: 0; -EINVAL bad configuration; -EEXIST the store belongs to another
 * identity or grid; -EBADMSG a record in the store is damaged; -EIO.
 */
int node_init(struct arena *arena, struct env *env, struct store *store,
	      const struct node_config *cfg, struct node **out);

/**
 * node_id() - the node's identity, known from node_init() on
 * @node: node
 *
 * Return: the identity.
 */
const struct xos_id *node_id(const struct node *node);

/**
 * node_start() - begin: resume the arc in the store, found a grid, or join one
 * @node: node
 *
 * A node that knows other nodes first waits for their verdict; see witness.h.
 *
 * Return: 0, -EIO when the store refuses.
 */
int node_start(struct node *node);

/**
 * node_recv() - a message arrived
 * @node: node
 * @from: authenticated sender
 * @channel: how it came
 * @msg: the whole message; valid during the call
 */
void node_recv(struct node *node, const struct env_peer *from, enum env_channel channel,
	       struct bytes msg);

/**
 * node_view() - what the node knows of the ring
 * @node: node
 * @out: result
 */
void node_view(const struct node *node, struct ring_view *out);

/**
 * node_serving() - does the node answer for its arc?
 * @node: node
 *
 * Return: true when it owns an arc, holds a lease for it, and the grid is complete.
 */
bool node_serving(const struct node *node);

/**
 * node_leased() - may the node act for all of its arc now, as far as leases go?
 * @node: node
 *
 * Return: true when it holds a lease for all of it.
 */
bool node_leased(const struct node *node);

/**
 * node_serves() - would the node answer a read of a key now?
 * @node: node
 * @class: replica class
 * @key: key
 *
 * Return: true when it would.
 */
bool node_serves(const struct node *node, uint8_t class, struct bytes key);

/**
 * node_items() - items in the node's own arc, tombstones included
 * @node: node
 *
 * Return: the number.
 */
uint64_t node_items(const struct node *node);

/**
 * node_known_pick() - another node at random, for who needs somebody to talk to
 * @node: node
 * @out: result; may be down
 *
 * Return: false when none is known.
 */
bool node_known_pick(const struct node *node, struct env_peer *out);

/**
 * node_serves_alone() - is this the founder, and nobody has joined it yet?
 * @node: node
 *
 * Return: true when it owns an arc and never heard of another node.
 */
bool node_serves_alone(const struct node *node);

/**
 * node_leave() - hand the node's arc over and leave the ring
 * @node: node
 *
 * Return: as ring_leave().
 */
int node_leave(struct node *node);

/**
 * node_has_left() - is nothing lost when the node's store is thrown away?
 * @node: node
 *
 * Return: true when it has left the ring, and who has its arc has confirmed that.
 */
bool node_has_left(const struct node *node);

/**
 * node_walk() - visit every node of the ring
 * @node: node
 * @walk: the walk, callbacks set
 *
 * Return: 0 (then @walk->done follows, later), -ENOBUFS too many at once.
 */
int node_walk(struct node *node, struct ring_walk *walk);

/**
 * node_walk_cancel() - give a walk up; @done is not called
 * @node: node
 * @walk: walk in flight
 */
void node_walk_cancel(struct node *node, struct ring_walk *walk);

/**
 * node_op() - start an operation; what a client asks for
 * @node: node; one that has not joined yet answers -EAGAIN through @done
 * @op: operation: @done, @kind, @key and what the kind needs are set
 *
 * Return: 0 (then @op->done follows, later); -EINVAL empty key; -EMSGSIZE key
 * or value too long; -ENOBUFS too many writes at once. Then it does not.
 */
int node_op(struct node *node, struct dht_op *op);

/**
 * node_op_cancel() - give an operation up; @done is not called
 * @node: node
 * @op: operation in flight
 */
void node_op_cancel(struct node *node, struct dht_op *op);

/**
 * node_lookup() - find the owners of a key, each confirmed by itself
 * @node: node
 * @lookup: the lookup, @done and @key set
 *
 * Return: 0 (then @lookup->done follows, later); -EMSGSIZE.
 */
int node_lookup(struct node *node, struct dht_lookup *lookup);

/**
 * node_lookup_cancel() - give a lookup up; @done is not called
 * @node: node
 * @lookup: lookup in flight
 */
void node_lookup_cancel(struct node *node, struct dht_lookup *lookup);

/**
 * node_txns() - the transactions that this node manages for its clients
 * @node: node
 *
 * Return: what txn_begin(), txn_run_start() and txn_outcome_start() want.
 */
struct txns *node_txns(struct node *node);

/* Reads that kernels answer (kv/api/hot.h). */
struct hot *node_hot(struct node *node);

/* The garbage collector (kv/gc/gc.h). */
struct gc *node_gc(struct node *node);

/**
 * node_ring() - the node's place in the ring, to look at
 * @node: node
 *
 * Return: the ring, as long as the node.
 */
struct ring *node_ring(const struct node *node);

/**
 * node_witness() - the checks of the node's clock and identity, to look at
 * @node: node
 *
 * Return: the witness, valid as long as the node.
 */
const struct witness *node_witness(const struct node *node);

/**
 * node_dht() - what the node reads keys with, for its clients
 * @node: node
 *
 * Return: the dht, as long as the node.
 */
struct dht *node_dht(struct node *node);

/**
 * node_pubsub() - topics, for the node's clients
 * @node: node
 *
 * Return: the topics, as long as the node.
 */
struct pubsub *node_pubsub(struct node *node);

/* Takes a message of a family that the node does not know. Returns false if it does not either. */
typedef bool (*node_recv_fn)(void *ctx, const struct env_peer *from, const struct wire_header *h);

/* Let a front end exchange messages with other nodes. It sends them through node_link(). */
void node_frontend_set(struct node *node, node_recv_fn recv, void *ctx);
struct ring_link *node_link(struct node *node);

/* Report all counters of the node and its cores, in a fixed order. */
void node_counters(const struct node *node, const struct counter_sink *to);

#endif
