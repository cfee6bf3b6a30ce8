// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/select.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/select.h>

const char *wire_select_gossip_kind_name(uint64_t value)
{
	switch (value) {
	case WIRE_SELECT_GOSSIP_KIND_SWAP:
		return "swap";
	case WIRE_SELECT_GOSSIP_KIND_SWAP_ANSWER:
		return "swap-answer";
	case WIRE_SELECT_GOSSIP_KIND_TELL:
		return "tell";
	case WIRE_SELECT_GOSSIP_KIND_TELL_ANSWER:
		return "tell-answer";
	case WIRE_SELECT_GOSSIP_KIND_HERE:
		return "here";
	case WIRE_SELECT_GOSSIP_KIND_FIND:
		return "find";
	case WIRE_SELECT_GOSSIP_KIND_FIND_ANSWER:
		return "find-answer";
	default:
		return NULL;
	}
}

const char *wire_select_status_name(uint64_t value)
{
	switch (value) {
	case WIRE_SELECT_STATUS_DONE:
		return "done";
	case WIRE_SELECT_STATUS_WORKING:
		return "working";
	case WIRE_SELECT_STATUS_ELSEWHERE:
		return "elsewhere";
	default:
		return NULL;
	}
}

static const struct wire_field select_found_fields[] = {
	[0] = {
		.name = "id",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_select_found, id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "addr",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_select_found, addr),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "machine",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_select_found, machine),
		.has = offsetof(struct wire_select_found, has_machine),
	},
	[3] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.max = 48ULL,
		.offset = offsetof(struct wire_select_found, key),
		.has = offsetof(struct wire_select_found, has_key),
	},
	[4] = {
		.name = "same",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_found, same),
		.has = offsetof(struct wire_select_found, has_same),
	},
	[5] = {
		.name = "spread",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_found, spread),
		.has = offsetof(struct wire_select_found, has_spread),
	},
	[6] = {
		.name = "show",
		.kind = WIRE_K_BYTES,
		.max = 96ULL,
		.offset = offsetof(struct wire_select_found, show),
		.has = offsetof(struct wire_select_found, has_show),
	},
};

const struct wire_set wire_select_found_set = {
	.name = "select-found",
	.fields = select_found_fields,
	.n = 7,
	.required = 0x3ULL,
	.size = sizeof(struct wire_select_found),
};

static const struct wire_field select_axis_fields[] = {
	[0] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 23ULL,
		.offset = offsetof(struct wire_select_axis, name),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "kind",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_select_axis, kind),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "borders",
		.kind = WIRE_K_BYTES,
		.max = 62ULL,
		.offset = offsetof(struct wire_select_axis, borders),
		.has = offsetof(struct wire_select_axis, has_borders),
	},
	[3] = {
		.name = "mixed",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_select_axis, mixed),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_select_axis_set = {
	.name = "select-axis",
	.fields = select_axis_fields,
	.n = 4,
	.required = 0x3ULL,
	.size = sizeof(struct wire_select_axis),
};

static const struct wire_field select_wanted_fields[] = {
	[0] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 23ULL,
		.offset = offsetof(struct wire_select_wanted, name),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "kind",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_select_wanted, kind),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "code",
		.kind = WIRE_K_U16,
		.flags = WIRE_F_REQUIRED,
		.max = 65535ULL,
		.offset = offsetof(struct wire_select_wanted, code),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "tests",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 16,
		.max = 16ULL,
		.offset = offsetof(struct wire_select_wanted, tests),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "restless",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_select_wanted, restless),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_select_wanted_set = {
	.name = "select-wanted",
	.fields = select_wanted_fields,
	.n = 5,
	.required = 0xfULL,
	.size = sizeof(struct wire_select_wanted),
};

static const struct wire_field select_condition_fields[] = {
	[0] = {
		.name = "removed",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_condition, removed),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "untrue",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_condition, untrue),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "unknown",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_condition, unknown),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_select_condition_set = {
	.name = "select-condition",
	.fields = select_condition_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_select_condition),
};

static const struct wire_field select_tally_fields[] = {
	[0] = {
		.name = "machines",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_tally, machines),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "conditions",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_select_condition_set,
		.offset = offsetof(struct wire_select_tally, conditions),
		.has = WIRE_HAS_NONE,
		.count_max = 32,
		.list = 0,
	},
	[2] = {
		.name = "refused",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_tally, refused),
		.has = offsetof(struct wire_select_tally, has_refused),
	},
};

const struct wire_set wire_select_tally_set = {
	.name = "select-tally",
	.fields = select_tally_fields,
	.n = 3,
	.required = 0x1ULL,
	.size = sizeof(struct wire_select_tally),
};

static const struct wire_field select_part_fields[] = {
	[0] = {
		.name = "name",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 64ULL,
		.offset = offsetof(struct wire_select_part, name),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "amount",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_part, amount),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "unit",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_select_part, unit),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_select_part_set = {
	.name = "select-part",
	.fields = select_part_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_select_part),
};

static const struct wire_field select_reservation_fields[] = {
	[0] = {
		.name = "job",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_select_reservation, job),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "left-ms",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_reservation, left_ms),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "parts",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_select_part_set,
		.offset = offsetof(struct wire_select_reservation, parts),
		.has = WIRE_HAS_NONE,
		.count_max = 4,
		.list = 0,
	},
	[3] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_select_reservation, owner),
		.has = offsetof(struct wire_select_reservation, has_owner),
	},
	[4] = {
		.name = "stamp",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_reservation, stamp),
		.has = offsetof(struct wire_select_reservation, has_stamp),
	},
};

const struct wire_set wire_select_reservation_set = {
	.name = "select-reservation",
	.fields = select_reservation_fields,
	.n = 5,
	.required = 0x3ULL,
	.size = sizeof(struct wire_select_reservation),
};

static const struct wire_field select_reservations_fields[] = {
	[0] = {
		.name = "claims",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_select_reservation_set,
		.offset = offsetof(struct wire_select_reservations, claims),
		.has = WIRE_HAS_NONE,
		.count_max = 832,
		.list = 0,
	},
};

const struct wire_set wire_select_reservations_set = {
	.name = "select-reservations",
	.fields = select_reservations_fields,
	.n = 1,
	.size = sizeof(struct wire_select_reservations),
};

static const struct wire_field select_release_fields[] = {
	[0] = {
		.name = "number",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_release, number),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "job",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_select_release, job),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 63ULL,
		.offset = offsetof(struct wire_select_release, owner),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "text",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 4096ULL,
		.offset = offsetof(struct wire_select_release, text),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_select_release_set = {
	.name = "select-release",
	.fields = select_release_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_select_release),
};

static const struct wire_field select_releases_fields[] = {
	[0] = {
		.name = "releases",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_select_release_set,
		.offset = offsetof(struct wire_select_releases, releases),
		.has = WIRE_HAS_NONE,
		.count_max = 512,
		.list = 0,
	},
};

const struct wire_set wire_select_releases_set = {
	.name = "select-releases",
	.fields = select_releases_fields,
	.n = 1,
	.size = sizeof(struct wire_select_releases),
};

static const struct wire_field select_gossip_fields[] = {
	[0] = {
		.name = "kind",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_select_gossip_kind_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_select_gossip, kind),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "space",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_gossip, space),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "find-id",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_gossip, find_id),
		.has = offsetof(struct wire_select_gossip, has_find_id),
	},
	[3] = {
		.name = "target",
		.kind = WIRE_K_BYTES,
		.min = 16,
		.max = 16ULL,
		.offset = offsetof(struct wire_select_gossip, target),
		.has = offsetof(struct wire_select_gossip, has_target),
	},
	[4] = {
		.name = "last",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_select_gossip, last),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "contacts",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 4096ULL,
		.offset = offsetof(struct wire_select_gossip, contacts),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "depth",
		.kind = WIRE_K_U8,
		.max = 128ULL,
		.offset = offsetof(struct wire_select_gossip, depth),
		.has = offsetof(struct wire_select_gossip, has_depth),
	},
	[7] = {
		.name = "news",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_gossip, news),
		.has = offsetof(struct wire_select_gossip, has_news),
	},
	[8] = {
		.name = "unsure",
		.kind = WIRE_K_BYTES,
		.min = 16,
		.max = 16ULL,
		.offset = offsetof(struct wire_select_gossip, unsure),
		.has = offsetof(struct wire_select_gossip, has_unsure),
	},
};

const struct wire_set wire_select_gossip_set = {
	.name = "select-gossip",
	.fields = select_gossip_fields,
	.n = 9,
	.required = 0x23ULL,
	.size = sizeof(struct wire_select_gossip),
};

static const struct wire_field select_query_fields[] = {
	[0] = {
		.name = "query-id",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_query, query_id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "ask-id",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_query, ask_id),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "space",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_query, space),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "region",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 16,
		.max = 16ULL,
		.offset = offsetof(struct wire_select_query, region),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "bits",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 128ULL,
		.offset = offsetof(struct wire_select_query, bits),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "hops",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_select_query, hops),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "want",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_query, want),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "budget-ms",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_query, budget_ms),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "text",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 4096ULL,
		.offset = offsetof(struct wire_select_query, text),
		.has = WIRE_HAS_NONE,
	},
	[9] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_select_query, owner),
		.has = offsetof(struct wire_select_query, has_owner),
	},
};

const struct wire_set wire_select_query_set = {
	.name = "select-query",
	.fields = select_query_fields,
	.n = 10,
	.required = 0x1ffULL,
	.size = sizeof(struct wire_select_query),
};

static const struct wire_field select_answer_fields[] = {
	[0] = {
		.name = "ask-id",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_answer, ask_id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "status",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_select_status_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_select_answer, status),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "missing",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_answer, missing),
		.has = offsetof(struct wire_select_answer, has_missing),
	},
	[3] = {
		.name = "visited",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_answer, visited),
		.has = offsetof(struct wire_select_answer, has_visited),
	},
	[4] = {
		.name = "depth",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_answer, depth),
		.has = offsetof(struct wire_select_answer, has_depth),
	},
	[5] = {
		.name = "found",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_select_found_set,
		.offset = offsetof(struct wire_select_answer, found),
		.has = WIRE_HAS_NONE,
		.count_max = 4096,
		.list = 0,
	},
	[6] = {
		.name = "count",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_answer, count),
		.has = offsetof(struct wire_select_answer, has_count),
	},
	[7] = {
		.name = "tally",
		.kind = WIRE_K_NEST,
		.set = &wire_select_tally_set,
		.offset = offsetof(struct wire_select_answer, tally),
		.has = offsetof(struct wire_select_answer, has_tally),
	},
	[8] = {
		.name = "notes",
		.kind = WIRE_K_BYTES,
		.max = 64ULL,
		.offset = offsetof(struct wire_select_answer, notes),
		.has = offsetof(struct wire_select_answer, has_notes),
	},
};

const struct wire_set wire_select_answer_set = {
	.name = "select-answer",
	.fields = select_answer_fields,
	.n = 9,
	.required = 0x3ULL,
	.size = sizeof(struct wire_select_answer),
};

static const struct wire_field select_claim_fields[] = {
	[0] = {
		.name = "ask-id",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_claim, ask_id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "text",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 4096ULL,
		.offset = offsetof(struct wire_select_claim, text),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "release",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_select_claim, release),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "attempt",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_claim, attempt),
		.has = offsetof(struct wire_select_claim, has_attempt),
	},
	[4] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_select_claim, owner),
		.has = offsetof(struct wire_select_claim, has_owner),
	},
	[5] = {
		.name = "admin",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_select_claim, admin),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "token",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_claim, token),
		.has = offsetof(struct wire_select_claim, has_token),
	},
	[7] = {
		.name = "confirm",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_select_claim, confirm),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "stamp",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_claim, stamp),
		.has = offsetof(struct wire_select_claim, has_stamp),
	},
	[9] = {
		.name = "releases",
		.kind = WIRE_K_BYTES,
		.max = 16384ULL,
		.offset = offsetof(struct wire_select_claim, releases),
		.has = offsetof(struct wire_select_claim, has_releases),
	},
};

const struct wire_set wire_select_claim_set = {
	.name = "select-claim",
	.fields = select_claim_fields,
	.n = 10,
	.required = 0x3ULL,
	.size = sizeof(struct wire_select_claim),
};

static const struct wire_field select_claim_answer_fields[] = {
	[0] = {
		.name = "ask-id",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_claim_answer, ask_id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "given",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_select_claim_answer, given),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "claims",
		.kind = WIRE_K_BYTES,
		.max = 512000ULL,
		.offset = offsetof(struct wire_select_claim_answer, claims),
		.has = offsetof(struct wire_select_claim_answer, has_claims),
	},
	[3] = {
		.name = "token",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_claim_answer, token),
		.has = offsetof(struct wire_select_claim_answer, has_token),
	},
	[4] = {
		.name = "provisional",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_select_claim_answer, provisional),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "confirmed",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_select_claim_answer, confirmed),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_select_claim_answer_set = {
	.name = "select-claim-answer",
	.fields = select_claim_answer_fields,
	.n = 6,
	.required = 0x1ULL,
	.size = sizeof(struct wire_select_claim_answer),
};

const struct wire_set wire_select_space_ask_set = {
	.name = "select-space-ask",
	.size = sizeof(struct wire_select_space_ask),
};

static const struct wire_field select_space_fields[] = {
	[0] = {
		.name = "epoch",
		.kind = WIRE_K_U16,
		.flags = WIRE_F_REQUIRED,
		.max = 65535ULL,
		.offset = offsetof(struct wire_select_space, epoch),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "age-ms",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_space, age_ms),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "axes",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_select_axis_set,
		.offset = offsetof(struct wire_select_space, axes),
		.has = WIRE_HAS_NONE,
		.count_max = 16,
		.list = 0,
	},
	[3] = {
		.name = "turns",
		.kind = WIRE_K_BYTES,
		.max = 96ULL,
		.offset = offsetof(struct wire_select_space, turns),
		.has = offsetof(struct wire_select_space, has_turns),
	},
};

const struct wire_set wire_select_space_set = {
	.name = "select-space",
	.fields = select_space_fields,
	.n = 4,
	.required = 0x3ULL,
	.size = sizeof(struct wire_select_space),
};

const struct wire_set wire_select_demand_ask_set = {
	.name = "select-demand-ask",
	.size = sizeof(struct wire_select_demand_ask),
};

static const struct wire_field select_demand_fields[] = {
	[0] = {
		.name = "wanted",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_select_wanted_set,
		.offset = offsetof(struct wire_select_demand, wanted),
		.has = WIRE_HAS_NONE,
		.count_max = 16,
		.list = 0,
	},
};

const struct wire_set wire_select_demand_set = {
	.name = "select-demand",
	.fields = select_demand_fields,
	.n = 1,
	.size = sizeof(struct wire_select_demand),
};

static const struct wire_field select_claim_file_fields[] = {
	[0] = {
		.name = "boot",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 36,
		.max = 36ULL,
		.offset = offsetof(struct wire_select_claim_file, boot),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "uptime-ns",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_select_claim_file, uptime_ns),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "claims",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 512000ULL,
		.offset = offsetof(struct wire_select_claim_file, claims),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "checksum",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_select_claim_file, checksum),
		.has = offsetof(struct wire_select_claim_file, has_checksum),
	},
};

const struct wire_set wire_select_claim_file_set = {
	.name = "select-claim-file",
	.fields = select_claim_file_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_select_claim_file),
};

const struct wire_msg wire_select_gossip_msg = {
	.name = "select-gossip",
	.doc = "Nodes that the sender knows",
	.set = &wire_select_gossip_set,
	.type = WIRE_SELECT_GOSSIP,
};

const struct wire_msg wire_select_query_msg = {
	.name = "select-query",
	.doc = "Cover a region",
	.set = &wire_select_query_set,
	.type = WIRE_SELECT_QUERY,
};

const struct wire_msg wire_select_answer_msg = {
	.name = "select-answer",
	.doc = "What the region has",
	.set = &wire_select_answer_set,
	.type = WIRE_SELECT_ANSWER,
};

const struct wire_msg wire_select_claim_msg = {
	.name = "select-claim",
	.doc = "Reserve this machine for a job, or end that",
	.set = &wire_select_claim_set,
	.type = WIRE_SELECT_CLAIM,
};

const struct wire_msg wire_select_claim_answer_msg = {
	.name = "select-claim-answer",
	.doc = "Whether the machine is reserved now",
	.set = &wire_select_claim_answer_set,
	.type = WIRE_SELECT_CLAIM_ANSWER,
};

const struct wire_msg wire_select_space_ask_msg = {
	.name = "select-space-ask",
	.doc = "Which space has the receiver joined? Answered by select-space",
	.set = &wire_select_space_ask_set,
	.type = WIRE_SELECT_SPACE_ASK,
};

const struct wire_msg wire_select_space_msg = {
	.name = "select-space",
	.doc = "The space that the sender has joined, and through it others",
	.set = &wire_select_space_set,
	.type = WIRE_SELECT_SPACE,
};

const struct wire_msg wire_select_demand_ask_msg = {
	.name = "select-demand-ask",
	.doc = "What do queries test that came by the receiver? Answered by select-demand",
	.set = &wire_select_demand_ask_set,
	.type = WIRE_SELECT_DEMAND_ASK,
};

const struct wire_msg wire_select_demand_msg = {
	.name = "select-demand",
	.doc = "What queries test that came by the sender lately",
	.set = &wire_select_demand_set,
	.type = WIRE_SELECT_DEMAND,
};

const struct wire_msg wire_select_claim_file_msg = {
	.name = "select-claim-file",
	.doc = "Stored as the file \"claims\" of the data directory; never sent",
	.set = &wire_select_claim_file_set,
	.type = WIRE_SELECT_CLAIM_FILE,
};
