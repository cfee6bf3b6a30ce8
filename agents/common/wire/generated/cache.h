/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/cache.yaml
 * by scripts/gen.
 *
 * Between nodes, to measure the data of the grid and to keep it within the Redis setting
 * maxmemory.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_CACHE_H
#define _XOS_COMMON_WIRE_GENERATED_CACHE_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Bytes of the keys in one report. */
#define WIRE_CACHE_USES_LEN 16384

/**
 * struct wire_cache_poll - Request a cache-usage
 * @op: Chosen by the sender, returned in the response
 * @seniority: The node with the lowest value evicts; 0 if the sender cannot
 * @exhausted: The sender has found no key that the policy may evict
 */
struct wire_cache_poll {
	uint64_t op;
	uint64_t seniority;
	bool exhausted;
};

extern const struct wire_set wire_cache_poll_set;

/**
 * struct wire_cache_usage - The data in the sender's arc
 * @op: From the request
 * @seniority: As in cache-poll
 * @exhausted: As in cache-poll
 * @class: Replica class of the arc (0 to 6)
 * @extent: Hash of the arc's end minus that of its start; 0 without an arc. The sum over
 *   a whole class is 1
 * @bytes: Keys and values of clients
 */
struct wire_cache_usage {
	uint64_t op;
	uint64_t seniority;
	bool exhausted;
	uint8_t class;
	uint64_t extent;
	uint64_t bytes;
};

extern const struct wire_set wire_cache_usage_set;

#define WIRE_CACHE_USES_KEYS_LEN_MAX 16384

/**
 * struct wire_cache_uses - The keys that the sender's clients have used since its last
 *   report
 * @keys: For each key, 7 bytes of its hash and 1 byte that counts the uses (at most 16384
 *   bytes)
 * @wrote: The clients have also written
 * @copy: From the evictor to its successor; it is not passed on
 */
struct wire_cache_uses {
	struct bytes keys;
	bool wrote;
	bool copy;
};

extern const struct wire_set wire_cache_uses_set;

/**
 * struct wire_cache_changed - CONFIG SET has changed the grid's settings
 * @version: Version of the desired state
 */
struct wire_cache_changed {
	uint64_t version;
};

extern const struct wire_set wire_cache_changed_set;

/* A whole cache-poll message is never longer. */
#define WIRE_CACHE_POLL_SIZE_MAX 50

extern const struct wire_msg wire_cache_poll_msg;

/**
 * wire_cache_poll_encode() - append a whole message: Request a cache-usage
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_cache_poll_encode(const struct wire_cache_poll *m, struct buf *out)
{
	return wire_encode(&wire_cache_poll_msg, m, out);
}

/**
 * wire_cache_poll_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_cache_poll_decode(struct bytes in, struct wire_cache_poll *m)
{
	return wire_decode(&wire_cache_poll_msg, in, m);
}

/**
 * wire_cache_poll_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_cache_poll_body_decode(const struct wire_header *h,
					      struct wire_cache_poll *m)
{
	return wire_body_decode(&wire_cache_poll_msg, h, m);
}

/* A whole cache-usage message is never longer. */
#define WIRE_CACHE_USAGE_SIZE_MAX 85

extern const struct wire_msg wire_cache_usage_msg;

/**
 * wire_cache_usage_encode() - append a whole message: The data in the sender's arc
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_cache_usage_encode(const struct wire_cache_usage *m, struct buf *out)
{
	return wire_encode(&wire_cache_usage_msg, m, out);
}

/**
 * wire_cache_usage_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_cache_usage_decode(struct bytes in, struct wire_cache_usage *m)
{
	return wire_decode(&wire_cache_usage_msg, in, m);
}

/**
 * wire_cache_usage_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_cache_usage_body_decode(const struct wire_header *h,
					       struct wire_cache_usage *m)
{
	return wire_body_decode(&wire_cache_usage_msg, h, m);
}

/* A whole cache-uses message is never longer. */
#define WIRE_CACHE_USES_SIZE_MAX 16418

extern const struct wire_msg wire_cache_uses_msg;

/**
 * wire_cache_uses_encode() - append a whole message: The keys that the sender's clients
 *   have used since its last report
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_cache_uses_encode(const struct wire_cache_uses *m, struct buf *out)
{
	return wire_encode(&wire_cache_uses_msg, m, out);
}

/**
 * wire_cache_uses_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_cache_uses_decode(struct bytes in, struct wire_cache_uses *m)
{
	return wire_decode(&wire_cache_uses_msg, in, m);
}

/**
 * wire_cache_uses_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_cache_uses_body_decode(const struct wire_header *h,
					      struct wire_cache_uses *m)
{
	return wire_body_decode(&wire_cache_uses_msg, h, m);
}

/* A whole cache-changed message is never longer. */
#define WIRE_CACHE_CHANGED_SIZE_MAX 30

extern const struct wire_msg wire_cache_changed_msg;

/**
 * wire_cache_changed_encode() - append a whole message: CONFIG SET has changed the grid's
 *   settings
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_cache_changed_encode(const struct wire_cache_changed *m, struct buf *out)
{
	return wire_encode(&wire_cache_changed_msg, m, out);
}

/**
 * wire_cache_changed_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_cache_changed_decode(struct bytes in, struct wire_cache_changed *m)
{
	return wire_decode(&wire_cache_changed_msg, in, m);
}

/**
 * wire_cache_changed_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_cache_changed_body_decode(const struct wire_header *h,
						 struct wire_cache_changed *m)
{
	return wire_body_decode(&wire_cache_changed_msg, h, m);
}

#endif
