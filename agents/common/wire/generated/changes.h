/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/changes.yaml
 * by scripts/gen.
 *
 * Reports of changed keys, from their owners to a node, and from there to the node of a
 * Redis client that caches them.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_CHANGES_H
#define _XOS_COMMON_WIRE_GENERATED_CHANGES_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/overlay.h>

/* Bytes of a bound of the range. */
#define WIRE_CHANGES_BOUND_LEN 32

/* Bytes of the keys in one report. */
#define WIRE_CHANGES_KEYS_LEN 8192

/* Bytes of the names in one invalidation. */
#define WIRE_CHANGES_NAMES_LEN 131072

#define WIRE_CHANGES_REQUEST_FROM_LEN_MAX 32
#define WIRE_CHANGES_REQUEST_TO_LEN_MAX	  32

/**
 * struct wire_changes_request - Start or renew a stream of reports
 * @grid: Identity of the grid
 * @stream: Random number of the sender
 * @from: First key of the range (at most 32 bytes)
 * @to: First key after it (at most 32 bytes)
 */
struct wire_changes_request {
	uint64_t grid;
	uint64_t stream;
	struct bytes from;
	struct bytes to;
};

extern const struct wire_set wire_changes_request_set;

#define WIRE_CHANGES_REPORT_KEYS_LEN_MAX 8192

/**
 * struct wire_changes_report - Versions that were committed at an owner since its
 *   previous report
 * @stream: From the request
 * @sequence: Starts at random, and rises by one
 * @keys: For each: counter and writer (8 bytes each), length (2 bytes), key (at most 8192
 *   bytes)
 * @response: It responds to a request
 * @arc: In a response: the sender's arc, if it holds the lease
 * @has_arc: is @arc there?
 */
struct wire_changes_report {
	uint64_t stream;
	uint64_t sequence;
	struct bytes keys;
	bool response;
	struct wire_ring_arc arc;
	bool has_arc;
};

extern const struct wire_set wire_changes_report_set;

#define WIRE_CHANGES_INVALIDATE_CALLER_LEN_MAX 64
#define WIRE_CHANGES_INVALIDATE_NAMES_LEN_MAX  131072

/**
 * struct wire_changes_invalidate - For CLIENT TRACKING with REDIRECT to a client of
 *   another node
 * @source: Random number of the redirection
 * @target: ID of the client that receives the invalidations
 * @caller: User of the tracked client (at most 64 bytes)
 * @admin: That user may redirect to any client
 * @sequence: Starts at 0, and rises by one
 * @names: For each: 1 if it continues a push message, length (4 bytes), name (at most
 *   131072 bytes)
 * @all: All keys are invalid
 * @heartbeat: The receiver responds with changes-target
 * @last: The redirection ends
 */
struct wire_changes_invalidate {
	uint64_t source;
	uint64_t target;
	struct bytes caller;
	bool admin;
	uint64_t sequence;
	struct bytes names;
	bool all;
	bool heartbeat;
	bool last;
};

extern const struct wire_set wire_changes_invalidate_set;

/**
 * struct wire_changes_target - The response to a heartbeat
 * @source: From the heartbeat
 * @found: The sender has that client
 */
struct wire_changes_target {
	uint64_t source;
	bool found;
};

extern const struct wire_set wire_changes_target_set;

/**
 * struct wire_changes_flush - FLUSHDB or FLUSHALL invalidates the caches of all clients
 * @ended: The command has ended. Otherwise it is starting
 */
struct wire_changes_flush {
	bool ended;
};

extern const struct wire_set wire_changes_flush_set;

/* A whole changes-request message is never longer. */
#define WIRE_CHANGES_REQUEST_SIZE_MAX 120

extern const struct wire_msg wire_changes_request_msg;

/**
 * wire_changes_request_encode() - append a whole message: Start or renew a stream of
 *   reports
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_changes_request_encode(const struct wire_changes_request *m, struct buf *out)
{
	return wire_encode(&wire_changes_request_msg, m, out);
}

/**
 * wire_changes_request_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_changes_request_decode(struct bytes in, struct wire_changes_request *m)
{
	return wire_decode(&wire_changes_request_msg, in, m);
}

/**
 * wire_changes_request_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_changes_request_body_decode(const struct wire_header *h,
						   struct wire_changes_request *m)
{
	return wire_body_decode(&wire_changes_request_msg, h, m);
}

/* A whole changes-report message is never longer. */
#define WIRE_CHANGES_REPORT_SIZE_MAX 10335

extern const struct wire_msg wire_changes_report_msg;

/**
 * wire_changes_report_encode() - append a whole message: Versions that were committed at
 *   an owner since its previous report
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_changes_report_encode(const struct wire_changes_report *m, struct buf *out)
{
	return wire_encode(&wire_changes_report_msg, m, out);
}

/**
 * wire_changes_report_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_changes_report_decode(struct bytes in, struct wire_changes_report *m)
{
	return wire_decode(&wire_changes_report_msg, in, m);
}

/**
 * wire_changes_report_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_changes_report_body_decode(const struct wire_header *h,
						  struct wire_changes_report *m)
{
	return wire_body_decode(&wire_changes_report_msg, h, m);
}

/* A whole changes-invalidate message is never longer. */
#define WIRE_CHANGES_INVALIDATE_SIZE_MAX 131230

extern const struct wire_msg wire_changes_invalidate_msg;

/**
 * wire_changes_invalidate_encode() - append a whole message: For CLIENT TRACKING with
 *   REDIRECT to a client of another node
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_changes_invalidate_encode(const struct wire_changes_invalidate *m,
						 struct buf *out)
{
	return wire_encode(&wire_changes_invalidate_msg, m, out);
}

/**
 * wire_changes_invalidate_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_changes_invalidate_decode(struct bytes in, struct wire_changes_invalidate *m)
{
	return wire_decode(&wire_changes_invalidate_msg, in, m);
}

/**
 * wire_changes_invalidate_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_changes_invalidate_body_decode(const struct wire_header *h,
						      struct wire_changes_invalidate *m)
{
	return wire_body_decode(&wire_changes_invalidate_msg, h, m);
}

/* A whole changes-target message is never longer. */
#define WIRE_CHANGES_TARGET_SIZE_MAX 36

extern const struct wire_msg wire_changes_target_msg;

/**
 * wire_changes_target_encode() - append a whole message: The response to a heartbeat
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_changes_target_encode(const struct wire_changes_target *m, struct buf *out)
{
	return wire_encode(&wire_changes_target_msg, m, out);
}

/**
 * wire_changes_target_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_changes_target_decode(struct bytes in, struct wire_changes_target *m)
{
	return wire_decode(&wire_changes_target_msg, in, m);
}

/**
 * wire_changes_target_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_changes_target_body_decode(const struct wire_header *h,
						  struct wire_changes_target *m)
{
	return wire_body_decode(&wire_changes_target_msg, h, m);
}

/* A whole changes-flush message is never longer. */
#define WIRE_CHANGES_FLUSH_SIZE_MAX 22

extern const struct wire_msg wire_changes_flush_msg;

/**
 * wire_changes_flush_encode() - append a whole message: FLUSHDB or FLUSHALL invalidates
 *   the caches of all clients
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_changes_flush_encode(const struct wire_changes_flush *m, struct buf *out)
{
	return wire_encode(&wire_changes_flush_msg, m, out);
}

/**
 * wire_changes_flush_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_changes_flush_decode(struct bytes in, struct wire_changes_flush *m)
{
	return wire_decode(&wire_changes_flush_msg, in, m);
}

/**
 * wire_changes_flush_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_changes_flush_body_decode(const struct wire_header *h,
						 struct wire_changes_flush *m)
{
	return wire_body_decode(&wire_changes_flush_msg, h, m);
}

#endif
