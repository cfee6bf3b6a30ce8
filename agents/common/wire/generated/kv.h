/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/kv.yaml
 * by scripts/gen.
 *
 * Batches between a coordinator and a replica of the key store. An entry has the meaning
 * of one txn-ask, txn-answer, dht-read or dht-read-answer; agents/kv/rpc/entry.c defines
 * its layout. Requests are sent only to a node whose messages have header flag 4.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_KV_H
#define _XOS_COMMON_WIRE_GENERATED_KV_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Greatest length of the entries of one message. Any single entry fits. */
#define WIRE_KV_ENTRIES_LEN 98304

#define WIRE_KV_REQUESTS_ENTRIES_LEN_MAX 98304

/**
 * struct wire_kv_requests - Requests for any keys, of any reads and transactions
 * @grid: Identity of the grid
 * @sent: Time by the sender's monotonic clock, in nanoseconds
 * @entries: The requests (at most 98304 bytes)
 */
struct wire_kv_requests {
	uint64_t grid;
	uint64_t sent;
	struct bytes entries;
};

extern const struct wire_set wire_kv_requests_set;

#define WIRE_KV_RESULTS_ENTRIES_LEN_MAX 98304

/**
 * struct wire_kv_results - Results of entries of one or several kv-requests, in any order
 * @served: The time in a request that was answered without waiting, or 0
 * @synced: The time in a request that was answered after a sync that was not deferred, or
 *   0
 * @entries: The results (at most 98304 bytes)
 */
struct wire_kv_results {
	uint64_t served;
	uint64_t synced;
	struct bytes entries;
};

extern const struct wire_set wire_kv_results_set;

/* A whole kv-requests message is never longer. */
#define WIRE_KV_REQUESTS_SIZE_MAX 98354

extern const struct wire_msg wire_kv_requests_msg;

/**
 * wire_kv_requests_encode() - append a whole message: Requests for any keys, of any reads
 *   and transactions
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_kv_requests_encode(const struct wire_kv_requests *m, struct buf *out)
{
	return wire_encode(&wire_kv_requests_msg, m, out);
}

/**
 * wire_kv_requests_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_kv_requests_decode(struct bytes in, struct wire_kv_requests *m)
{
	return wire_decode(&wire_kv_requests_msg, in, m);
}

/**
 * wire_kv_requests_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_kv_requests_body_decode(const struct wire_header *h,
					       struct wire_kv_requests *m)
{
	return wire_body_decode(&wire_kv_requests_msg, h, m);
}

/* A whole kv-results message is never longer. */
#define WIRE_KV_RESULTS_SIZE_MAX 98354

extern const struct wire_msg wire_kv_results_msg;

/**
 * wire_kv_results_encode() - append a whole message: Results of entries of one or several
 *   kv-requests, in any order
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_kv_results_encode(const struct wire_kv_results *m, struct buf *out)
{
	return wire_encode(&wire_kv_results_msg, m, out);
}

/**
 * wire_kv_results_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_kv_results_decode(struct bytes in, struct wire_kv_results *m)
{
	return wire_decode(&wire_kv_results_msg, in, m);
}

/**
 * wire_kv_results_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_kv_results_body_decode(const struct wire_header *h,
					      struct wire_kv_results *m)
{
	return wire_body_decode(&wire_kv_results_msg, h, m);
}

#endif
