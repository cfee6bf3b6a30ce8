/* SPDX-License-Identifier: GPL-2.0-or-later */
/* An owner's watches and change streams. */
#ifndef _XOS_KV_REPLICA_WATCH_WATCH_PRIV_H
#define _XOS_KV_REPLICA_WATCH_WATCH_PRIV_H

#include <common/base/index.h>
#include <kv/base/changes.h>

#define HINT_BUCKETS 1024

/**
 * struct hint - a watch
 * @by_key: has the hash of the key; a collision causes a needless notification
 * @node: in the list of all, which is in the order of expiry
 * @from: the node that sent it
 * @version: that the sender knows
 * @until_ns: when it expires
 */
struct hint {
	struct index_node by_key;
	struct cds_list_head node;
	struct env_peer from;
	struct dht_version version;
	uint64_t until_ns;
};

struct dht_hints {
	dht_changed_fn changed;
	void *ctx;
	struct pool pool;
	struct cds_list_head watches;
	struct index by_key;
	struct index_node *bucket[HINT_BUCKETS];
};

struct listener {
	struct cds_list_head node;
	struct env_peer peer;
	uint64_t stream;
	uint64_t sequence;
	uint64_t until_ns;
	struct bytes from;
	struct bytes to;
	struct buf keys;
	uint8_t bounds[2][WIRE_CHANGES_BOUND_LEN];
	uint8_t mem[WIRE_CHANGES_KEYS_LEN];
};

struct reporter {
	struct dht *dht;
	struct cds_list_head listeners;
	struct pool pool;
	struct env_timer timer;
	uint64_t sent_ns;
};

#endif
