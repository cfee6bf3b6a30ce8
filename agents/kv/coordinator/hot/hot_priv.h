/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of this directory share. */
#ifndef _XOS_KV_COORDINATOR_HOT_HOT_PRIV_H
#define _XOS_KV_COORDINATOR_HOT_HOT_PRIV_H

#include <linux/xos_lookup.h>

#include <common/wire/generated/hot.h>
#include <common/base/rtt.h>
#include <kv/coordinator/read/dht_priv.h>
#include <kv/api/hot.h>
#include <kv/coordinator/hot/seal.h>

/* Replicas with which a coordinator has sessions. */
#define HOT_PEERS_MAX	256
/* Keys whose reads a coordinator counts. */
#define HOT_FILTER_SIZE 8192
/* Reads in flight; one that was cancelled keeps its slot until its replies are due. */
#define HOT_PROBES_MAX	(2 * HOT_TASKS_MAX)

/* The head of an item: flags, class, number of classes, version, and the epoch of each class. */
#define HOT_HEAD_FLAGS	 0
#define HOT_HEAD_CLASS	 1
#define HOT_HEAD_CLASSES 2
#define HOT_HEAD_COUNTER 3
#define HOT_HEAD_WRITER	 11
#define HOT_HEAD_EPOCHS	 19
#define HOT_HEAD_MAX	 (HOT_HEAD_EPOCHS + RING_EPOCHS_LEN)
#define HOT_EXISTS	 0x01
#define HOT_HAS_VALUE	 0x02

_Static_assert(HOT_HEAD_MAX + HOT_VALUE_MAX <= XOS_LOOKUP_DATA_MAX, "an item is too small");
_Static_assert(XOS_READ_CIPHER_LEN == XOS_LOOKUP_AEAD_KEY_LEN, "the keys differ in length");

/* One replica's share of a quorum read. @value is the whole value if @has_value. */
struct hot_copy {
	struct ring_said said;
	struct dht_version version;
	bool exists;
	bool has_value;
	struct bytes value;
};

/* The SipHash keys that turn a key into the id of its item. */
struct hot_id_key {
	uint64_t half[2][2];
};

/**
 * struct hot_peer - a coordinator's session with the kernel of a replica
 * @peer: the replica
 * @open_op: number of the request for a session that is unanswered, or 0
 * @open_ns: when the last such request was sent
 * @next_open_ns: no such request before then
 * @end_ns: end of the session
 * @keys: its number and keys
 * @counter: of its last request
 * @overdue: counter of a request that timed out, 0 once a reply has followed
 * @overdue_ns: when that request was sent
 * @rtt: round-trip time
 * @id_key: of the replica's table
 */
struct hot_peer {
	struct env_peer peer;
	uint64_t open_op;
	uint64_t open_ns;
	uint64_t next_open_ns;
	uint64_t end_ns;
	struct hot_keys keys;
	uint32_t counter;
	uint32_t overdue;
	uint64_t overdue_ns;
	struct rtt rtt;
	struct hot_id_key id_key;
};

/**
 * struct hot_call - a request to a kernel
 * @done: called once with the result, which is empty for a miss and NULL after a timeout
 * @ctx: of the caller
 * @class: of the caller
 * @hot: where it is in flight, else NULL
 * @node: in the list of calls in flight
 * @peer: the replica
 * @keys: of its session, which may have been renewed since
 * @counter: of the request
 * @polled: the timeout has been extended once
 * @sent_ns: when it was sent
 * @timer: timeout
 */
struct hot_call {
	void (*done)(struct hot_call *call, const struct bytes *result);
	void *ctx;
	uint8_t class;
	struct hot *hot;
	struct cds_list_head node;
	struct hot_peer *peer;
	struct hot_keys keys;
	uint32_t counter;
	bool polled;
	uint64_t sent_ns;
	struct env_timer timer;
};

/**
 * struct hot_heat - how a coordinator has fared with one key
 * @tag: part of the key's hash
 * @reads: recent reads, up to HOT_READS
 * @misses: recent misses, less the hits
 * @skip: reads that go by stream before the next attempt
 */
struct hot_heat {
	uint16_t tag;
	uint8_t reads : 4;
	uint8_t misses : 4;
	uint8_t skip;
};

/**
 * struct hot_probe - a read that waits for kernels
 * @hot: where it belongs
 * @task: the read; NULL when the slot is free
 * @id: of @task, which has ended if it has another one
 * @heat: counts for its key
 * @needed: replies for a quorum, including the node's own
 * @n: replies so far
 * @first: the first of them, but for the value, which is in the task's buffer
 * @said: classes and epochs of all of them
 * @call: one for each kernel
 */
struct hot_probe {
	struct hot *hot;
	struct dht_task *task;
	uint64_t id;
	struct hot_heat *heat;
	uint32_t needed;
	uint32_t n;
	struct hot_copy first;
	struct ring_said said[QUORUM_MAX];
	struct hot_call call[QUORUM_MAX];
};

/* A session that a replica has granted. */
struct hot_grant {
	struct xos_id holder;
	uint64_t end_ns;
};

struct hot {
	struct dht *dht;
	struct hot_host host;
	struct hot_counters count;
	/* As a replica. */
	struct hot_id_key id_key;
	uint64_t arc_changes;
	struct hot_grant grant[XOS_LOOKUP_SESSIONS_MAX];
	/* As a coordinator. */
	uint32_t busy_reads;
	uint32_t peers_n;
	struct cds_list_head calls;
	struct hot_probe probe[HOT_PROBES_MAX];
	struct hot_call owner_call[RING_CLASSES_MAX];
	struct hot_peer peer[HOT_PEERS_MAX];
	struct hot_heat heat[HOT_FILTER_SIZE];
};

/* item.c */
bool hot_copy_own(struct dht *dht, struct bytes key, struct hot_copy *out);
uint32_t hot_copy_encode(const struct hot_copy *c, uint8_t *out, uint32_t *head_len);
[[nodiscard]] bool hot_copy_decode(struct bytes in, bool whole, struct hot_copy *out);

/* table.c */
void hot_table_init(struct hot *hot);
void hot_table_admit(struct hot *hot, struct bytes key);

/* grant.c */
void hot_grant(struct hot *hot, const struct env_peer *from, const struct wire_hot_open *q);

/* peer.c */
struct hot_peer *hot_peer_get(struct hot *hot, const struct env_peer *owner, uint64_t now);
struct hot_peer *hot_peer_any(struct hot *hot, uint64_t now);
void hot_peer_opened(struct hot *hot, const struct env_peer *from,
		     const struct wire_hot_open_answer *a);

/* call.c */
void hot_call_start(struct hot *hot, struct hot_call *call, struct hot_peer *peer, uint16_t kind,
		    struct bytes body, uint32_t result_max);
void hot_call_stop(struct hot_call *call);

#endif
