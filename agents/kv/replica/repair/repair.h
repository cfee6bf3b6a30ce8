/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Repair: a node compares the items of its arc with those of the other replica
 * classes, down a tree of digests over ranges of keys, and takes over what is newer there.
 * Nobody outside of this folder includes it.
 */
#ifndef _XOS_KV_REPLICA_REPAIR_REPAIR_H
#define _XOS_KV_REPLICA_REPAIR_REPAIR_H

#include <kv/replica/items.h>

/* The tree: children of a node, levels, and items of the sender in a leaf. */
#define REPAIR_PARTS_MAX  16
#define REPAIR_LEVELS	  3
#define REPAIR_LEAF_ITEMS 8
/* Items that one question for newer ones names. */
#define REPAIR_SEEN_MAX	  64
/* Bytes of keys in one question for newer items. */
#define REPAIR_KEYS_ROOM  (32 * 1024)

/**
 * enum repair_state - what a repair waits for
 * @REPAIR_REST: the next pass
 * @REPAIR_PAUSE: the time that its bandwidth allows the next question
 * @REPAIR_ROUTE: the owner of the next key
 * @REPAIR_COMPARE: an answer to digests
 * @REPAIR_FETCH: items
 * @REPAIR_STORE: these are being stored
 */
enum repair_state {
	REPAIR_REST,
	REPAIR_PAUSE,
	REPAIR_ROUTE,
	REPAIR_COMPARE,
	REPAIR_FETCH,
	REPAIR_STORE,
};

/**
 * struct repair_part - a range that was compared
 * @end: key behind it
 * @digest: of the node's own items
 */
struct repair_part {
	struct ring_key end;
	uint64_t digest;
};

/**
 * struct repair_level - nodes of the tree that were compared in one question
 * @at: where the first one begins
 * @n: how many
 * @open: the last of them has no end
 * @differ: bit of each of them that is not the same, and not repaired yet
 * @part: the nodes
 */
struct repair_level {
	struct ring_key at;
	uint32_t n;
	bool open;
	uint32_t differ;
	struct repair_part part[REPAIR_PARTS_MAX];
};

/**
 * struct repair_probe - a single key that is fetched outside of a pass (stale.c)
 * @op: number of the request
 * @until_ns: its answers count until then
 * @changes: state of the arc when it was sent
 * @key: the key
 */
struct repair_probe {
	uint64_t op;
	uint64_t until_ns;
	uint64_t changes;
	struct ring_key key;
};

/**
 * struct dht_repair - the node's comparison of its arc with the other classes
 * @dht: dht
 * @timer: what @state says, or the end of the time for an answer
 * @route: search for an owner
 * @state: what it waits for
 * @behind: the node may have missed writes: the pass is not put off, and faster
 * @failed: something was left out in this pass
 * @fails: passes in a row that left something out
 * @changes: state of the arc when the pass began
 * @next_ns: when the next pass is due
 * @op: number of the question
 * @tries: questions to one place in vain
 * @class: class that is compared with
 * @peer: owner there
 * @depth: level that it is at; 0 has a root, one after the other along the arc
 * @level: the way down: each has the children of the first part that differs in the one before
 * @from: first key of what is fetched
 * @to: its end; empty for the end of the class
 * @more: ... there is more behind what was fetched, from @next on
 * @next: see @more
 * @writes: items that are being stored
 * @debt: bytes sent and received since the last pause
 * @scanned: items that were read for the last question
 * @keys: REPAIR_KEYS_ROOM bytes
 * @probe: fetch of a single key
 */
struct dht_repair {
	struct dht *dht;
	struct env_timer timer;
	struct ring_route route;
	enum repair_state state;
	bool behind;
	bool failed;
	uint32_t fails;
	uint64_t changes;
	uint64_t next_ns;
	uint64_t op;
	uint32_t tries;
	uint8_t class;
	struct env_peer peer;
	uint32_t depth;
	struct repair_level level[REPAIR_LEVELS];
	struct ring_key from;
	struct ring_key to;
	bool more;
	struct ring_key next;
	uint32_t writes;
	uint64_t debt;
	uint64_t scanned;
	uint8_t *keys;
	struct repair_probe probe;
};

/* Memory that repair_init() takes. */
#define REPAIR_ARENA_SIZE (sizeof(struct dht_repair) + REPAIR_KEYS_ROOM + 64)

/**
 * repair_init() - make ready
 * @dht: dht
 * @arena: REPAIR_ARENA_SIZE
 */
void repair_init(struct dht *dht, struct arena *arena);

/**
 * repair_start() - begin to compare, now and then
 * @dht: dht
 */
void repair_start(struct dht *dht);

/* Take the interval and the rate from @cfg. A rate of 0 abandons the current pass. */
void repair_configure(struct dht *dht, const struct dht_config *cfg);

/**
 * repair_recv() - take a message that belongs to a repair
 * @dht: dht
 * @from: sender
 * @h: decoded header
 *
 * Return: true when it was one.
 */
bool repair_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h);

/* stale.c */
void repair_probe_answer(struct dht *dht, const struct wire_dht_newer_answer *a);
bool repair_vouches(struct dht *dht, const struct env_peer *from, const struct wire_dht_write *q);

/* compare.c */

/**
 * repair_digest() - digest of the items of a range, one after the other
 * @digest: of those before; the seed at first
 * @key: key
 * @v: its version
 *
 * Return: the digest.
 */
uint64_t repair_digest(uint64_t digest, struct bytes key, const struct dht_version *v);

/**
 * repair_item() - key and version of a stored record
 * @key: key in the store; becomes that of the item
 * @value: record
 * @v: result
 *
 * Return: false when there is no item: only votes, or it is damaged.
 */
bool repair_item(struct bytes *key, struct bytes value, struct dht_version *v);

/**
 * repair_range() - store keys of a range
 * @class: replica class
 * @from: first key
 * @to: key behind the last one
 * @open: there is no @to
 * @mem: 2 * PAGE_KEY_MAX bytes
 * @out: result: bounds for store_scan()
 */
void repair_range(uint8_t class, struct bytes from, struct bytes to, bool open, uint8_t *mem,
		  struct bytes out[2]);

/**
 * repair_serve() - answer who compares
 * @dht: dht
 * @from: sender
 * @h: decoded header
 *
 * Return: true when the message was a question of a repair.
 */
bool repair_serve(struct dht *dht, const struct env_peer *from, const struct wire_header *h);

#endif
