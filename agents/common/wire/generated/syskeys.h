/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/syskeys.yaml
 * by scripts/gen.
 *
 * Gossip about the system keys, of which every node has a copy. All messages use streams.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_SYSKEYS_H
#define _XOS_COMMON_WIRE_GENERATED_SYSKEYS_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/**
 * struct wire_syskeys_version - The version of a copy
 * @key: 0: permissions; 1: desired state; 2: namespaces; 3: keyspace events; 4: flush
 *   record
 * @counter: Of the version in the store
 * @writer: Likewise
 * @order: Higher for a later copy, even if the key has been collected
 * @len: Bytes of the value (0 to 8388608)
 * @members: Running members when it was last read from the store
 * @absent: The key does not exist
 * @age: Nanoseconds since any node read this version from the store
 * @has_age: is @age there?
 */
struct wire_syskeys_version {
	uint8_t key;
	uint64_t counter;
	uint64_t writer;
	uint64_t order;
	uint32_t len;
	uint32_t members;
	bool absent;
	uint64_t age;
	bool has_age;
};

extern const struct wire_set wire_syskeys_version_set;

/**
 * struct wire_syskeys_version_list - list of struct wire_syskeys_version
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_syskeys_version_list {
	const struct wire_syskeys_version *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_syskeys_version_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_syskeys_version_list_next(const struct wire_syskeys_version_list *l,
						  size_t *pos, struct wire_syskeys_version *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_syskeys_version_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_SYSKEYS_GOSSIP_VERSIONS_COUNT_MAX 32

/**
 * struct wire_syskeys_gossip - The versions of the sender's copies
 * @grid: Identity of the grid
 * @sent: The requester's clock; returned in the response
 * @response: It is a response, and gets none
 * @leased: The sender has a lease
 * @versions: One for each copy (at most 32 elements)
 */
struct wire_syskeys_gossip {
	uint64_t grid;
	uint64_t sent;
	bool response;
	bool leased;
	struct wire_syskeys_version_list versions;
};

extern const struct wire_set wire_syskeys_gossip_set;

/**
 * struct wire_syskeys_pull - Request a part of a copy
 * @grid: Identity of the grid
 * @key: As in syskeys-version
 * @offset: First byte wanted
 */
struct wire_syskeys_pull {
	uint64_t grid;
	uint8_t key;
	uint32_t offset;
};

extern const struct wire_set wire_syskeys_pull_set;

#define WIRE_SYSKEYS_PART_DATA_LEN_MAX 65536

/**
 * struct wire_syskeys_part - The response to syskeys-pull
 * @grid: Identity of the grid
 * @version: Of the copy
 * @offset: Position of the data in the value
 * @data: A part of the value (at most 65536 bytes)
 */
struct wire_syskeys_part {
	uint64_t grid;
	struct wire_syskeys_version version;
	uint32_t offset;
	struct bytes data;
};

extern const struct wire_set wire_syskeys_part_set;

/* A whole syskeys-gossip message is never longer. */
#define WIRE_SYSKEYS_GOSSIP_SIZE_MAX 3096

extern const struct wire_msg wire_syskeys_gossip_msg;

/**
 * wire_syskeys_gossip_encode() - append a whole message: The versions of the sender's
 *   copies
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_syskeys_gossip_encode(const struct wire_syskeys_gossip *m, struct buf *out)
{
	return wire_encode(&wire_syskeys_gossip_msg, m, out);
}

/**
 * wire_syskeys_gossip_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_syskeys_gossip_decode(struct bytes in, struct wire_syskeys_gossip *m)
{
	return wire_decode(&wire_syskeys_gossip_msg, in, m);
}

/**
 * wire_syskeys_gossip_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_syskeys_gossip_body_decode(const struct wire_header *h,
						  struct wire_syskeys_gossip *m)
{
	return wire_body_decode(&wire_syskeys_gossip_msg, h, m);
}

/* A whole syskeys-pull message is never longer. */
#define WIRE_SYSKEYS_PULL_SIZE_MAX 47

extern const struct wire_msg wire_syskeys_pull_msg;

/**
 * wire_syskeys_pull_encode() - append a whole message: Request a part of a copy
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_syskeys_pull_encode(const struct wire_syskeys_pull *m, struct buf *out)
{
	return wire_encode(&wire_syskeys_pull_msg, m, out);
}

/**
 * wire_syskeys_pull_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_syskeys_pull_decode(struct bytes in, struct wire_syskeys_pull *m)
{
	return wire_decode(&wire_syskeys_pull_msg, in, m);
}

/**
 * wire_syskeys_pull_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_syskeys_pull_body_decode(const struct wire_header *h,
						struct wire_syskeys_pull *m)
{
	return wire_body_decode(&wire_syskeys_pull_msg, h, m);
}

/* A whole syskeys-part message is never longer. */
#define WIRE_SYSKEYS_PART_SIZE_MAX 65677

extern const struct wire_msg wire_syskeys_part_msg;

/**
 * wire_syskeys_part_encode() - append a whole message: The response to syskeys-pull
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_syskeys_part_encode(const struct wire_syskeys_part *m, struct buf *out)
{
	return wire_encode(&wire_syskeys_part_msg, m, out);
}

/**
 * wire_syskeys_part_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_syskeys_part_decode(struct bytes in, struct wire_syskeys_part *m)
{
	return wire_decode(&wire_syskeys_part_msg, in, m);
}

/**
 * wire_syskeys_part_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_syskeys_part_body_decode(const struct wire_header *h,
						struct wire_syskeys_part *m)
{
	return wire_body_decode(&wire_syskeys_part_msg, h, m);
}

#endif
