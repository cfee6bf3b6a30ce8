// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/members.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/members.h>

static const struct wire_field members_entry_fields[] = {
	[0] = {
		.name = "member",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_ring_member_set,
		.offset = offsetof(struct wire_members_entry, member),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_members_entry, version),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "state",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 3ULL,
		.offset = offsetof(struct wire_members_entry, state),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "expires",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_members_entry, expires),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "summary",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 4096ULL,
		.offset = offsetof(struct wire_members_entry, summary),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_members_entry_set = {
	.name = "members-entry",
	.fields = members_entry_fields,
	.n = 5,
	.required = 0x1fULL,
	.size = sizeof(struct wire_members_entry),
};

static const struct wire_field members_pull_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_members_pull, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "query-id",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_members_pull, query_id),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "buckets",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 4096ULL,
		.offset = offsetof(struct wire_members_pull, buckets),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "from",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_members_pull, from),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "recent",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_members_pull, recent),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_members_pull_set = {
	.name = "members-pull",
	.fields = members_pull_fields,
	.n = 5,
	.required = 0xfULL,
	.size = sizeof(struct wire_members_pull),
};

static const struct wire_field members_entries_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_members_entries, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "query-id",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_members_entries, query_id),
		.has = offsetof(struct wire_members_entries, has_query_id),
	},
	[2] = {
		.name = "entries",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_members_entry_set,
		.offset = offsetof(struct wire_members_entries, entries),
		.has = WIRE_HAS_NONE,
		.count_max = 256,
		.list = 0,
	},
	[3] = {
		.name = "next",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_members_entries, next),
		.has = offsetof(struct wire_members_entries, has_next),
	},
	[4] = {
		.name = "ready",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_members_entries, ready),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_members_entries_set = {
	.name = "members-entries",
	.fields = members_entries_fields,
	.n = 5,
	.required = 0x1ULL,
	.size = sizeof(struct wire_members_entries),
};

const struct wire_msg wire_members_pull_msg = {
	.name = "members-pull",
	.doc = "Request the entries of the buckets that differ",
	.set = &wire_members_pull_set,
	.type = WIRE_MEMBERS_PULL,
};

const struct wire_msg wire_members_entries_msg = {
	.name = "members-entries",
	.doc = "The response to members-pull, or a change that the sender has made",
	.set = &wire_members_entries_set,
	.type = WIRE_MEMBERS_ENTRIES,
};
