/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/placement.yaml
 * by scripts/gen.
 *
 * Changes of replica class. Each request is repeated while it applies, and expires
 * otherwise.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_PLACEMENT_H
#define _XOS_COMMON_WIRE_GENERATED_PLACEMENT_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/**
 * struct wire_placement_move - The coordinator requests that a node hand over its arc and
 *   join another class
 * @grid: Identity of the grid
 * @class: The new class (0 to 6)
 */
struct wire_placement_move {
	uint64_t grid;
	uint8_t class;
};

extern const struct wire_set wire_placement_move_set;

/**
 * struct wire_placement_move_response - The response to placement-move
 * @grid: Identity of the grid
 * @class: From the request (0 to 6)
 * @accepted: The node is moving
 */
struct wire_placement_move_response {
	uint64_t grid;
	uint8_t class;
	bool accepted;
};

extern const struct wire_set wire_placement_move_response_set;

/**
 * struct wire_placement_leaving - A leaving node requests that the coordinator plan
 *   without it
 * @grid: Identity of the grid
 */
struct wire_placement_leaving {
	uint64_t grid;
};

extern const struct wire_set wire_placement_leaving_set;

/* A whole placement-move message is never longer. */
#define WIRE_PLACEMENT_MOVE_SIZE_MAX 37

extern const struct wire_msg wire_placement_move_msg;

/**
 * wire_placement_move_encode() - append a whole message: The coordinator requests that a
 *   node hand over its arc and join another class
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_placement_move_encode(const struct wire_placement_move *m, struct buf *out)
{
	return wire_encode(&wire_placement_move_msg, m, out);
}

/**
 * wire_placement_move_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_placement_move_decode(struct bytes in, struct wire_placement_move *m)
{
	return wire_decode(&wire_placement_move_msg, in, m);
}

/**
 * wire_placement_move_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_placement_move_body_decode(const struct wire_header *h,
						  struct wire_placement_move *m)
{
	return wire_body_decode(&wire_placement_move_msg, h, m);
}

/* A whole placement-move-response message is never longer. */
#define WIRE_PLACEMENT_MOVE_RESPONSE_SIZE_MAX 43

extern const struct wire_msg wire_placement_move_response_msg;

/**
 * wire_placement_move_response_encode() - append a whole message: The response to
 *   placement-move
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_placement_move_response_encode(const struct wire_placement_move_response *m,
						      struct buf *out)
{
	return wire_encode(&wire_placement_move_response_msg, m, out);
}

/**
 * wire_placement_move_response_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_placement_move_response_decode(struct bytes in,
						      struct wire_placement_move_response *m)
{
	return wire_decode(&wire_placement_move_response_msg, in, m);
}

/**
 * wire_placement_move_response_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_placement_move_response_body_decode(const struct wire_header *h,
							   struct wire_placement_move_response *m)
{
	return wire_body_decode(&wire_placement_move_response_msg, h, m);
}

/* A whole placement-leaving message is never longer. */
#define WIRE_PLACEMENT_LEAVING_SIZE_MAX 30

extern const struct wire_msg wire_placement_leaving_msg;

/**
 * wire_placement_leaving_encode() - append a whole message: A leaving node requests that
 *   the coordinator plan without it
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_placement_leaving_encode(const struct wire_placement_leaving *m,
						struct buf *out)
{
	return wire_encode(&wire_placement_leaving_msg, m, out);
}

/**
 * wire_placement_leaving_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_placement_leaving_decode(struct bytes in, struct wire_placement_leaving *m)
{
	return wire_decode(&wire_placement_leaving_msg, in, m);
}

/**
 * wire_placement_leaving_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_placement_leaving_body_decode(const struct wire_header *h,
						     struct wire_placement_leaving *m)
{
	return wire_body_decode(&wire_placement_leaving_msg, h, m);
}

#endif
