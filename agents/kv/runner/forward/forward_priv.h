/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of kv/runner/forward share. */
#ifndef _XOS_KV_RUNNER_FORWARD_PRIV_H
#define _XOS_KV_RUNNER_FORWARD_PRIV_H

#include <kv/rpc/rpc.h>
#include <kv/runner/forward/forward.h>

/* An owner's response to a probe. */
struct forward_offer {
	struct env_peer owner;
	uint64_t distance_ns;
	uint64_t until_ns;
};

/* A receipt that no job in flight can write. @id is 0 if there is none. */
struct forward_spare {
	uint64_t id;
	struct dht_version version;
};

/**
 * struct forward_route - a contended key; a hint
 * @hash: of the key and the kind
 * @until_ns: when the entry expires
 * @shared_until_ns: until then, several nodes count as writers of the key
 * @paused_until_ns: after a failure, nothing is forwarded until then
 * @probe_ns: when the owners are to be probed again
 * @distance_ns: from this node to a majority of them
 * @call_ns: how long the last forwarded job took
 * @conflicts: the route is used once they reach CONFLICTS_MIN
 * @owners: the sum of their IDs at the last probe
 * @first: selects the replica class that is preferred
 * @writer: the node whose job this one has seen last
 * @written_ns: when that was
 * @spare: the receipt for the next job
 * @offer: for each replica class
 */
struct forward_route {
	uint64_t hash;
	uint64_t until_ns;
	uint64_t shared_until_ns;
	uint64_t paused_until_ns;
	uint64_t probe_ns;
	uint64_t distance_ns;
	uint64_t call_ns;
	uint32_t conflicts;
	uint32_t owners;
	uint32_t first;
	struct xos_id writer;
	uint64_t written_ns;
	struct forward_spare spare;
	struct forward_offer offer[RING_CLASSES_MAX];
};

/**
 * struct forward_call - a job at its origin
 * @job: as the delegate has it; in &forwarder.calls
 * @f: where it belongs
 * @retry: deadline of the job, and the context of @done
 * @done: gets the outcome
 * @delegate: where the request went
 * @sent_ns: when the request was sent
 * @revoke_ns: when the revocation starts at the latest
 * @expired_ns: from then on, this node's transactions have higher versions than the job can get
 * @timer: ends the wait for the response, or for @expired_ns
 * @receipt_id: names the receipt
 * @refused: the delegate has responded without results
 * @revoke: overwrites the receipt unless the job has done so
 * @step: of @revoke
 */
struct forward_call {
	struct forward_job job;
	struct forwarder *f;
	struct txn_retry *retry;
	forward_result_fn done;
	struct xos_id delegate;
	uint64_t sent_ns;
	uint64_t revoke_ns;
	uint64_t expired_ns;
	struct env_timer timer;
	uint64_t receipt_id;
	bool refused;
	struct txn_run revoke;
	struct txn_step step[3];
};

struct forwarder {
	struct txn_home home;
	struct txns *txns;
	struct forwarder_counters count;

	/* route.c: a hash table, and when its last entry expires */
	struct forward_route *route;
	uint32_t route_n;
	uint64_t until_ns;

	/* forward.c */
	struct pool call_pool;
	struct pool job_pool;
	struct cds_list_head calls;
	struct cds_list_head jobs;
	forward_serve_fn serve[FORWARD_KINDS];
	void *serve_ctx[FORWARD_KINDS];
};

/* route.c */
uint64_t forward_hash(enum forward_kind kind, struct bytes key);
/* Return: NULL unless the key is contended. */
struct forward_route *forward_route_find(struct forwarder *f, uint64_t hash);
/* Return: NULL if the key has no delegate. */
const struct forward_offer *forward_delegate(struct forwarder *f, uint64_t hash);
/* Another node has forwarded a job for @key to this node. */
void forward_route_serve(struct forwarder *f, uint64_t hash, struct bytes key);
/* A job of @origin has ended. Return: true if several nodes write the key. */
bool forward_route_written(struct forwarder *f, uint64_t hash, const struct xos_id *origin);
void forward_route_renew(struct forwarder *f, uint64_t hash);
/* A job was @refused, or has got no response. */
void forward_route_pause(struct forwarder *f, uint64_t hash, bool refused);
void forward_probe_recv(struct forwarder *f, const struct env_peer *from,
			const struct wire_forward_probe *m);
void forward_offer_recv(struct forwarder *f, const struct env_peer *from,
			const struct wire_forward_offer *m);

#endif
