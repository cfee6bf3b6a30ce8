/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Distant nodes that compete for a key send their jobs to one of its owners, the delegate, which combines
 * them with its own. It stores the results of each forwarded job in the same transaction, as a receipt.
 * An origin that gets no response creates that key itself, so a job is executed at most once and survives
 * the failure of the delegate. See Documentation/design/forward.rst.
 */
#ifndef _XOS_KV_RUNNER_FORWARD_H
#define _XOS_KV_RUNNER_FORWARD_H

#include <common/base/be.h>
#include <common/wire/generated/forward.h>
#include <kv/api/attempt.h>
#include <kv/runner/retry.h>

/* A receipt is stored, and later collected, as the record of an idempotency ID of 16 bytes. */
#define FORWARD_RECEIPT_LEN (sizeof(TXN_OWN_ID) - 1 + 16)

struct forwarder;
struct forward_call;

enum forward_kind { FORWARD_STEPS, FORWARD_REDIS, FORWARD_KINDS };

/**
 * struct forwarder_counters - events since the start
 * @sent: Batches of writes of a contended key that were forwarded to another node.
 * @served: Forwarded batches of other nodes that this node has committed.
 * @recovered: Forwarded batches whose results were read from the store because no response came.
 * @revoked: Forwarded batches that were not executed, and were repeated on this node.
 * @full: Keys or batches that were not forwarded, or not accepted, because a table was full.
 * @malformed: Messages about forwarded writes that could not be decoded.
 */
struct forwarder_counters {
	uint64_t sent;
	uint64_t served;
	uint64_t recovered;
	uint64_t revoked;
	uint64_t full;
	uint64_t malformed;
};

/**
 * struct forward_job - another node's job at the delegate
 * @node: private, like the fields down to @nonce
 * @origin: the node that has sent it
 * @kind: of its operations
 * @hash: of its route
 * @nonce: from the request
 * @until: its transaction must have a lower counter
 * @receipt: its transaction must create this key, with the results as the value
 */
struct forward_job {
	struct cds_list_head node;
	struct env_peer origin;
	enum forward_kind kind;
	uint64_t hash;
	uint64_t nonce;
	uint64_t until;
	uint8_t receipt[FORWARD_RECEIPT_LEN];
};

/* Start a job; the bytes are not kept. Return: true if forward_respond() follows, or has been called. */
typedef bool (*forward_serve_fn)(void *ctx, struct forward_job *job, struct bytes key,
				 struct bytes operations);

/* @status: 0; -ECANCELED: it has had no effect, and never will; -ETIMEDOUT: the outcome is unknown. */
typedef void (*forward_done_fn)(void *ctx, int status, struct bytes results,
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
/* End a job. @results are those of its committed receipt, or empty after any failure. */
void forward_respond(struct forwarder *f, struct forward_job *job, struct bytes results,
		     struct dht_version version);

/* A job that writes only @key has lost a conflict. */
void forward_contended(struct forwarder *f, enum forward_kind kind, struct bytes key);
/* Does any key have a route? If not, the next two functions return 0. */
bool forward_active(struct forwarder *f);
/* A client of this node writes @key. Return: true if another node is the key's delegate. */
bool forward_wanted(struct forwarder *f, enum forward_kind kind, struct bytes key);
/* How long the next job of @key should wait for the clients of the last one. */
uint64_t forward_linger_ns(struct forwarder *f, enum forward_kind kind, struct bytes key);

/*
 * After forward_wanted(). The first client of the job times out at @end_ns. @done gets the context of
 * @retry. Return: NULL if nothing was sent.
 */
struct forward_call *forward_send(struct forwarder *f, enum forward_kind kind, struct bytes key,
				  struct bytes operations, struct txn_retry *retry, uint64_t end_ns,
				  forward_done_fn done);
/* End a call without its callback. The outcome is unknown. */
void forward_abandon(struct forward_call *call);

static inline struct bytes forward_receipt(const struct forward_job *job)
{
	return bytes_of(job->receipt, sizeof(job->receipt));
}

/* Append an element to a list, which txn_list_next() reads. Return: false if it does not fit. */
bool forward_list_add(struct buf *list, struct bytes element);
bool forward_list_encode(struct buf *list, const struct wire_set *set, const void *element);

#endif
