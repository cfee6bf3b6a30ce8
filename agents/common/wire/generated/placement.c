// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/placement.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/placement.h>

static const struct wire_field placement_move_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_placement_move, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_placement_move, class),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_placement_move_set = {
	.name = "placement-move",
	.fields = placement_move_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_placement_move),
};

static const struct wire_field placement_move_response_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_placement_move_response, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_placement_move_response, class),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "accepted",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_placement_move_response, accepted),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_placement_move_response_set = {
	.name = "placement-move-response",
	.fields = placement_move_response_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_placement_move_response),
};

static const struct wire_field placement_leaving_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_placement_leaving, grid),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_placement_leaving_set = {
	.name = "placement-leaving",
	.fields = placement_leaving_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_placement_leaving),
};

const struct wire_msg wire_placement_move_msg = {
	.name = "placement-move",
	.doc = "The coordinator requests that a node hand over its arc and join another class",
	.set = &wire_placement_move_set,
	.type = WIRE_PLACEMENT_MOVE,
};

const struct wire_msg wire_placement_move_response_msg = {
	.name = "placement-move-response",
	.doc = "The response to placement-move",
	.set = &wire_placement_move_response_set,
	.type = WIRE_PLACEMENT_MOVE_RESPONSE,
};

const struct wire_msg wire_placement_leaving_msg = {
	.name = "placement-leaving",
	.doc = "A leaving node requests that the coordinator plan without it",
	.set = &wire_placement_leaving_set,
	.type = WIRE_PLACEMENT_LEAVING,
};
