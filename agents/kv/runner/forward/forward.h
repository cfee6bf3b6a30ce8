/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Nodes that compete for a key send their jobs to one of its owners, the delegate, which combines them
 * with its own. It stores the results of each forwarded job in the same transaction, as a receipt.
 * An origin that gets no response overwrites the receipt itself, so a job is executed at most once and
 * survives the failure of the delegate. See Documentation/design/forward.rst.
 */
#ifndef _XOS_KV_RUNNER_FORWARD_H
#define _XOS_KV_RUNNER_FORWARD_H

#include <common/base/be.h>
#include <common/base/counter.h>
#include <common/wire/generated/forward.h>
#include <kv/api/attempt.h>
#include <kv/runner/retry.h>

/* Forwarded jobs that share a transaction on a topic or a group. */
#define FORWARD_JOBS_MAX      32
/* In a local network, a job waits at most this long for the clients of the previous one. */
#define FORWARD_LINGER_MAX_NS (16 * ENV_MS)

struct forwarder;
struct forward_call;

enum forward_kind {
	FORWARD_STEPS,
	FORWARD_REDIS,
	FORWARD_PUBLISH,
	FORWARD_GROUP,
	FORWARD_DIRECTORY,
	FORWARD_KINDS,
};

#define FORWARDER_COUNTERS(X)                                                                     \
	X(sent, "forward_sent",                                                                   \
	  "Batches of writes of a contended key that were forwarded to another node.");           \
	X(served, "forward_served",                                                               \
	  "Forwarded batches of other nodes that this node has committed.");                      \
	X(recovered, "forward_recovered",                                                         \
	  "Forwarded batches whose results were read from the store because no response came.");  \
	X(revoked, "forward_revoked",                                                             \
	  "Forwarded batches that were not executed, and were repeated on this node.");           \
	X(full, "forward_full",                                                                   \
	  "Keys or batches that were not forwarded, or not accepted, because a table was full."); \
	X(malformed, "forward_malformed",                                                         \
	  "Messages about forwarded writes that could not be decoded.")

struct forwarder_counters {
	FORWARDER_COUNTERS(COUNTER_FIELD);
};

/**
 * struct forward_job - another node's job at the delegate
 * @node: private, like the fields down to @nonce
 * @origin: the node that has sent it
 * @kind: of its operations
 * @hash: of its route
 * @attempted: an attempt has included it
 * @check: reads the receipt after a failed attempt
 * @nonce: from the request
 * @until: its transaction must have a lower counter
 * @expected: and must find the receipt at this version
 * @receipt: the key to which it must write the results
 * @idle: set by the service if it has written only its receipt; it does not prolong the forwarding
 */
struct forward_job {
	struct cds_list_head node;
	struct env_peer origin;
	enum forward_kind kind;
	uint64_t hash;
	bool attempted;
	struct dht_op check;
	uint64_t nonce;
	uint64_t until;
	struct dht_version expected;
	struct ring_key receipt;
	bool idle;
};

/* Start a job; the bytes are not kept. Return: true if forward_respond() follows, or has been called. */
typedef bool (*forward_serve_fn)(void *ctx, struct forward_job *job, struct bytes key,
				 struct bytes operations);

/* @status: 0; -ECANCELED: it has had no effect, and never will; -ETIMEDOUT: the outcome is unknown. */
typedef void (*forward_result_fn)(void *ctx, int status, struct bytes results,
				  struct dht_version version);

size_t forwarder_size(const struct txn_config *cfg);
struct forwarder *forwarder_init(struct arena *arena, const struct txn_home *home,
				 const struct txn_config *cfg, struct txns *txns);
struct forwarder *txns_forwarder(struct txns *txns);
/* Return: false if the message is of another family. */
bool forwarder_recv(struct forwarder *f, const struct env_peer *from, const struct wire_header *h);
const struct forwarder_counters *forward_counters(const struct forwarder *f);

/* Accept jobs of a kind. With NULL, stop that and discard those in progress. */
void forward_register(struct forwarder *f, enum forward_kind kind, forward_serve_fn serve,
		      void *ctx);
/* Before each attempt. Return: false if the job can no longer commit; else *@until includes its bound. */
bool forward_job_valid(struct forwarder *f, struct forward_job *job, uint64_t *until);
/* The steps that commit a job's receipt. A failure of the first is a conflict. */
void forward_receipt_steps(const struct forward_job *job, struct bytes results,
			   struct txn_step step[static 2]);
/* End a job. @results are those of its committed receipt, or empty after any failure. */
void forward_respond(struct forwarder *f, struct forward_job *job, struct bytes results,
		     struct dht_version version);

/* A job has lost a conflict at @key, or has waited there for another transaction. */
void forward_contended(struct forwarder *f, enum forward_kind kind, struct bytes key);
/* Does any key have a route? If not, the next four functions return 0. */
bool forward_active(struct forwarder *f);
bool forward_routed(struct forwarder *f, enum forward_kind kind, struct bytes key);
/* A client of this node writes @key. Return: true if another node is the key's delegate. */
bool forward_wanted(struct forwarder *f, enum forward_kind kind, struct bytes key);
/* After that: a number that changes with the delegate, and after any refusal. */
uint64_t forward_epoch(struct forwarder *f, enum forward_kind kind, struct bytes key);
/* How long the next job of @key should wait for the clients of the last one. */
uint64_t forward_linger_ns(struct forwarder *f, enum forward_kind kind, struct bytes key);

/*
 * After forward_wanted(). The first client of the job times out at @end_ns. @done gets the context of
 * @retry. Return: NULL if nothing was sent.
 */
struct forward_call *forward_send(struct forwarder *f, enum forward_kind kind, struct bytes key,
				  struct bytes operations, struct txn_retry *retry, uint64_t end_ns,
				  forward_result_fn done);
/* End a call without its callback. The outcome is unknown. */
void forward_abandon(struct forward_call *call);

static inline struct bytes forward_receipt(const struct forward_job *job)
{
	return ring_key_bytes(&job->receipt);
}

/* Append an element to a list, which txn_list_next() reads. Return: false if it does not fit. */
bool forward_list_add(struct buf *list, struct bytes element);
[[nodiscard]] bool forward_list_encode(struct buf *list, const struct wire_set *set,
				       const void *element);
/* Decode the element at *@at, and advance. Return: false at the end, or if it is malformed. */
[[nodiscard]] bool forward_list_decode(struct bytes list, size_t *at, const struct wire_set *set,
				       void *element);

#endif
