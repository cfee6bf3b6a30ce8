// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/vnode.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/vnode.h>

const char *wire_vn_policy_name(uint64_t value)
{
	switch (value) {
	case WIRE_VN_POLICY_ACTIVE:
		return "active";
	case WIRE_VN_POLICY_WARM:
		return "warm";
	case WIRE_VN_POLICY_COLD:
		return "cold";
	case WIRE_VN_POLICY_SEMI_ACTIVE:
		return "semi-active";
	case WIRE_VN_POLICY_HOT:
		return "hot";
	case WIRE_VN_POLICY_PROGRAM:
		return "program";
	default:
		return NULL;
	}
}

const char *wire_vn_result_name(uint64_t value)
{
	switch (value) {
	case WIRE_VN_RESULT_OK:
		return "ok";
	case WIRE_VN_RESULT_FAILED:
		return "failed";
	case WIRE_VN_RESULT_NOT_LEADER:
		return "not-leader";
	case WIRE_VN_RESULT_UNKNOWN:
		return "unknown";
	case WIRE_VN_RESULT_BUSY:
		return "busy";
	case WIRE_VN_RESULT_NO_SESSION:
		return "no-session";
	case WIRE_VN_RESULT_BAD:
		return "bad";
	case WIRE_VN_RESULT_NO_GROUP:
		return "no-group";
	case WIRE_VN_RESULT_CHANGES:
		return "changes";
	default:
		return NULL;
	}
}

static const struct wire_field vn_member_fields[] = {
	[0] = {
		.name = "id",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_vn_member, id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "addr",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_vn_member, addr),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "tag",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_member, tag),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_member_set = {
	.name = "vn-member",
	.fields = vn_member_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_vn_member),
};

static const struct wire_field vn_about_fields[] = {
	[0] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_vn_about, name),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "path",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 1024ULL,
		.offset = offsetof(struct wire_vn_about, path),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "config",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 4096ULL,
		.offset = offsetof(struct wire_vn_about, config),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "policy",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_vn_policy_name,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_about, policy),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "scheduler",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_about, scheduler),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "time-max-ms",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_about, time_max_ms),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "memory-max",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_about, memory_max),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "fresh-entropy",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vn_about, fresh_entropy),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_about_set = {
	.name = "vn-about",
	.fields = vn_about_fields,
	.n = 8,
	.required = 0x7fULL,
	.size = sizeof(struct wire_vn_about),
};

static const struct wire_field vn_spec_fields[] = {
	[0] = {
		.name = "about",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_vn_about_set,
		.offset = offsetof(struct wire_vn_spec, about),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "secret",
		.kind = WIRE_K_BYTES,
		.min = 32,
		.max = 32ULL,
		.offset = offsetof(struct wire_vn_spec, secret),
		.has = offsetof(struct wire_vn_spec, has_secret),
	},
	[2] = {
		.name = "secret-since",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_spec, secret_since),
		.has = offsetof(struct wire_vn_spec, has_secret_since),
	},
	[3] = {
		.name = "revision3-since",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_spec, revision3_since),
		.has = offsetof(struct wire_vn_spec, has_revision3_since),
	},
};

const struct wire_set wire_vn_spec_set = {
	.name = "vn-spec",
	.fields = vn_spec_fields,
	.n = 4,
	.required = 0x1ULL,
	.size = sizeof(struct wire_vn_spec),
};

static const struct wire_field vn_request_fields[] = {
	[0] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_request, ticket),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "operation",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 64ULL,
		.offset = offsetof(struct wire_vn_request, operation),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "args",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 65536ULL,
		.offset = offsetof(struct wire_vn_request, args),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "callers",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_vh_caller_set,
		.offset = offsetof(struct wire_vn_request, callers),
		.has = WIRE_HAS_NONE,
		.count_max = 8,
		.list = 0,
	},
	[4] = {
		.name = "ended-before",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_request, ended_before),
		.has = offsetof(struct wire_vn_request, has_ended_before),
	},
	[5] = {
		.name = "http",
		.kind = WIRE_K_BYTES,
		.max = 33792ULL,
		.offset = offsetof(struct wire_vn_request, http),
		.has = offsetof(struct wire_vn_request, has_http),
	},
	[6] = {
		.name = "upload",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_request, upload),
		.has = offsetof(struct wire_vn_request, has_upload),
	},
	[7] = {
		.name = "length",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_request, length),
		.has = offsetof(struct wire_vn_request, has_length),
	},
};

const struct wire_set wire_vn_request_set = {
	.name = "vn-request",
	.fields = vn_request_fields,
	.n = 8,
	.required = 0x7ULL,
	.size = sizeof(struct wire_vn_request),
};

static const struct wire_field vn_wake_fields[] = {
	[0] = {
		.name = "index",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_wake, index),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "thread",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_wake, thread),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "wait",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_wake, wait),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_wake_set = {
	.name = "vn-wake",
	.fields = vn_wake_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_vn_wake),
};

static const struct wire_field vn_decisions_fields[] = {
	[0] = {
		.name = "since",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_decisions, since),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "mutexes",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_LIST,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_decisions, mutexes),
		.has = WIRE_HAS_NONE,
		.count_max = 1024,
		.list = 0,
	},
	[2] = {
		.name = "threads",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_LIST,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_decisions, threads),
		.has = WIRE_HAS_NONE,
		.count_max = 1024,
		.list = 1,
	},
	[3] = {
		.name = "requests",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_LIST,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_decisions, requests),
		.has = WIRE_HAS_NONE,
		.count_max = 1024,
		.list = 2,
	},
	[4] = {
		.name = "values",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_LIST,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_decisions, values),
		.has = WIRE_HAS_NONE,
		.count_max = 1024,
		.list = 3,
	},
};

const struct wire_set wire_vn_decisions_set = {
	.name = "vn-decisions",
	.fields = vn_decisions_fields,
	.n = 5,
	.required = 0x1ULL,
	.size = sizeof(struct wire_vn_decisions),
};

static const struct wire_field vn_noop_fields[] = {
	[0] = {
		.name = "since",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_noop, since),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "count",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 64ULL,
		.offset = offsetof(struct wire_vn_noop, count),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_noop_set = {
	.name = "vn-noop",
	.fields = vn_noop_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_noop),
};

static const struct wire_field vn_skip_fields[] = {
	[0] = {
		.name = "index",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_skip, index),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "cut",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_skip, cut),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "checked",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vn_skip, checked),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_skip_set = {
	.name = "vn-skip",
	.fields = vn_skip_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_skip),
};

static const struct wire_field vn_switch_fields[] = {
	[0] = {
		.name = "policy",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_vn_policy_name,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_switch, policy),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "scheduler",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_switch, scheduler),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "path",
		.kind = WIRE_K_STRING,
		.min = 1,
		.max = 1024ULL,
		.offset = offsetof(struct wire_vn_switch, path),
		.has = offsetof(struct wire_vn_switch, has_path),
	},
	[3] = {
		.name = "fresh-entropy",
		.kind = WIRE_K_U8,
		.max = 1ULL,
		.offset = offsetof(struct wire_vn_switch, fresh_entropy),
		.has = offsetof(struct wire_vn_switch, has_fresh_entropy),
	},
};

const struct wire_set wire_vn_switch_set = {
	.name = "vn-switch",
	.fields = vn_switch_fields,
	.n = 4,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_switch),
};

static const struct wire_field vn_done_fields[] = {
	[0] = {
		.name = "indexes",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_LIST,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_done, indexes),
		.has = WIRE_HAS_NONE,
		.count_max = 512,
		.list = 0,
	},
	[1] = {
		.name = "hashes",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_LIST,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_done, hashes),
		.has = WIRE_HAS_NONE,
		.count_max = 512,
		.list = 1,
	},
	[2] = {
		.name = "effects",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_LIST,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_done, effects),
		.has = WIRE_HAS_NONE,
		.count_max = 512,
		.list = 2,
	},
	[3] = {
		.name = "withheld",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_LIST,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_done, withheld),
		.has = WIRE_HAS_NONE,
		.count_max = 512,
		.list = 3,
	},
	[4] = {
		.name = "final-below",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_done, final_below),
		.has = offsetof(struct wire_vn_done, has_final_below),
	},
};

const struct wire_set wire_vn_done_set = {
	.name = "vn-done",
	.fields = vn_done_fields,
	.n = 5,
	.size = sizeof(struct wire_vn_done),
};

static const struct wire_field vn_update_fields[] = {
	[0] = {
		.name = "maker",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_update, maker),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "piece",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_update, piece),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "last",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vn_update, last),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "outcomes",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_vh_outcome_set,
		.offset = offsetof(struct wire_vn_update, outcomes),
		.has = WIRE_HAS_NONE,
		.count_max = 256,
		.list = 0,
	},
	[4] = {
		.name = "change",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 65536ULL,
		.offset = offsetof(struct wire_vn_update, change),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_update_set = {
	.name = "vn-update",
	.fields = vn_update_fields,
	.n = 5,
	.required = 0x13ULL,
	.size = sizeof(struct wire_vn_update),
};

static const struct wire_field vn_pending_fields[] = {
	[0] = {
		.name = "index",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_pending, index),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "time-ns",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_pending, time_ns),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "session",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_pending, session),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "number",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_pending, number),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "entry",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 102400ULL,
		.offset = offsetof(struct wire_vn_pending, entry),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_pending_set = {
	.name = "vn-pending",
	.fields = vn_pending_fields,
	.n = 5,
	.required = 0x1fULL,
	.size = sizeof(struct wire_vn_pending),
};

static const struct wire_field vn_reply_fields[] = {
	[0] = {
		.name = "result",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_vn_result_name,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_reply, result),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_reply, error),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 61440ULL,
		.offset = offsetof(struct wire_vn_reply, data),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_reply_set = {
	.name = "vn-reply",
	.fields = vn_reply_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_vn_reply),
};

static const struct wire_field vn_ask_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_ask, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_vn_ask, name),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_ask_set = {
	.name = "vn-ask",
	.fields = vn_ask_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_ask),
};

static const struct wire_field vn_offer_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_offer, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "tag",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_offer, tag),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "revision",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_offer, revision),
		.has = offsetof(struct wire_vn_offer, has_revision),
	},
};

const struct wire_set wire_vn_offer_set = {
	.name = "vn-offer",
	.fields = vn_offer_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_offer),
};

static const struct wire_field vn_found_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_found, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "about",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_vn_about_set,
		.offset = offsetof(struct wire_vn_found, about),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "members",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_vn_member_set,
		.offset = offsetof(struct wire_vn_found, members),
		.has = WIRE_HAS_NONE,
		.count_max = 7,
		.list = 0,
	},
	[3] = {
		.name = "revision",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_found, revision),
		.has = offsetof(struct wire_vn_found, has_revision),
	},
};

const struct wire_set wire_vn_found_set = {
	.name = "vn-found",
	.fields = vn_found_fields,
	.n = 4,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_found),
};

static const struct wire_field vn_founded_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_founded, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_founded, error),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_founded_set = {
	.name = "vn-founded",
	.fields = vn_founded_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_founded),
};

static const struct wire_field vn_call_fields[] = {
	[0] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_call, ticket),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_call, group),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "kind",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_call, kind),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "session",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_call, session),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "number",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_call, number),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "operation",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 64ULL,
		.offset = offsetof(struct wire_vn_call, operation),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "args",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 65536ULL,
		.offset = offsetof(struct wire_vn_call, args),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "callers",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_vh_caller_set,
		.offset = offsetof(struct wire_vn_call, callers),
		.has = WIRE_HAS_NONE,
		.count_max = 8,
		.list = 0,
	},
	[8] = {
		.name = "ended-before",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_call, ended_before),
		.has = offsetof(struct wire_vn_call, has_ended_before),
	},
	[9] = {
		.name = "http",
		.kind = WIRE_K_BYTES,
		.max = 33792ULL,
		.offset = offsetof(struct wire_vn_call, http),
		.has = offsetof(struct wire_vn_call, has_http),
	},
	[10] = {
		.name = "length",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_call, length),
		.has = offsetof(struct wire_vn_call, has_length),
	},
	[11] = {
		.name = "relay",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_call, relay),
		.has = offsetof(struct wire_vn_call, has_relay),
	},
	[12] = {
		.name = "repeated",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vn_call, repeated),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_call_set = {
	.name = "vn-call",
	.fields = vn_call_fields,
	.n = 13,
	.required = 0x7fULL,
	.size = sizeof(struct wire_vn_call),
};

static const struct wire_field vn_answer_fields[] = {
	[0] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_answer, ticket),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "index",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_answer, index),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "result",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_vn_result_name,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_answer, result),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_answer, error),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 61440ULL,
		.offset = offsetof(struct wire_vn_answer, data),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "length",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_answer, length),
		.has = offsetof(struct wire_vn_answer, has_length),
	},
};

const struct wire_set wire_vn_answer_set = {
	.name = "vn-answer",
	.fields = vn_answer_fields,
	.n = 6,
	.required = 0x1fULL,
	.size = sizeof(struct wire_vn_answer),
};

static const struct wire_field vn_change_fields[] = {
	[0] = {
		.name = "add",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_vn_change, add),
		.has = offsetof(struct wire_vn_change, has_add),
	},
	[1] = {
		.name = "remove",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_vn_change, remove),
		.has = offsetof(struct wire_vn_change, has_remove),
	},
};

const struct wire_set wire_vn_change_set = {
	.name = "vn-change",
	.fields = vn_change_fields,
	.n = 2,
	.size = sizeof(struct wire_vn_change),
};

static const struct wire_field vn_join_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_join, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_vn_join, name),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_join_set = {
	.name = "vn-join",
	.fields = vn_join_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_join),
};

static const struct wire_field vn_joined_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_joined, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "tag",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_joined, tag),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_joined, error),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "revision",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_joined, revision),
		.has = offsetof(struct wire_vn_joined, has_revision),
	},
};

const struct wire_set wire_vn_joined_set = {
	.name = "vn-joined",
	.fields = vn_joined_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_vn_joined),
};

static const struct wire_field vn_leave_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_leave, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "tag",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_leave, tag),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_leave_set = {
	.name = "vn-leave",
	.fields = vn_leave_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_leave),
};

static const struct wire_field vn_return_fields[] = {
	[0] = {
		.name = "index",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_return, index),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "thread",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_return, thread),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "wait",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_return, wait),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "result",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_vn_result_name,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_return, result),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_return, error),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 61440ULL,
		.offset = offsetof(struct wire_vn_return, data),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_return_set = {
	.name = "vn-return",
	.fields = vn_return_fields,
	.n = 6,
	.required = 0x3fULL,
	.size = sizeof(struct wire_vn_return),
};

static const struct wire_field vn_caller_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_caller, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "used",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_caller, used),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "ended-before",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_caller, ended_before),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_caller_set = {
	.name = "vn-caller",
	.fields = vn_caller_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_vn_caller),
};

static const struct wire_field vn_called_fields[] = {
	[0] = {
		.name = "caller",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_vh_caller_set,
		.offset = offsetof(struct wire_vn_called, caller),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "index",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_called, index),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "ended",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vn_called, ended),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "result",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_vn_result_name,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_called, result),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_called, error),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 61440ULL,
		.offset = offsetof(struct wire_vn_called, data),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_called_set = {
	.name = "vn-called",
	.fields = vn_called_fields,
	.n = 6,
	.required = 0x3bULL,
	.size = sizeof(struct wire_vn_called),
};

static const struct wire_field vn_find_fields[] = {
	[0] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_vn_find, name),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_find, ticket),
		.has = offsetof(struct wire_vn_find, has_ticket),
	},
};

const struct wire_set wire_vn_find_set = {
	.name = "vn-find",
	.fields = vn_find_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_vn_find),
};

static const struct wire_field vn_place_fields[] = {
	[0] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_vn_place, name),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_place, group),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "members",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_vn_member_set,
		.offset = offsetof(struct wire_vn_place, members),
		.has = WIRE_HAS_NONE,
		.count_max = 7,
		.list = 0,
	},
	[3] = {
		.name = "applied",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_place, applied),
		.has = offsetof(struct wire_vn_place, has_applied),
	},
};

const struct wire_set wire_vn_place_set = {
	.name = "vn-place",
	.fields = vn_place_fields,
	.n = 4,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_place),
};

static const struct wire_field vn_http_fields[] = {
	[0] = {
		.name = "id",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_vn_http, id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "number",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_http, number),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "index",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_http, index),
		.has = offsetof(struct wire_vn_http, has_index),
	},
	[3] = {
		.name = "form",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_http, form),
		.has = offsetof(struct wire_vn_http, has_form),
	},
	[4] = {
		.name = "tls",
		.kind = WIRE_K_BYTES,
		.max = 3968ULL,
		.offset = offsetof(struct wire_vn_http, tls),
		.has = offsetof(struct wire_vn_http, has_tls),
	},
};

const struct wire_set wire_vn_http_set = {
	.name = "vn-http",
	.fields = vn_http_fields,
	.n = 5,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_http),
};

static const struct wire_field vn_check_fields[] = {
	[0] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_check, ticket),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_check_set = {
	.name = "vn-check",
	.fields = vn_check_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_vn_check),
};

static const struct wire_field vn_delete_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_delete, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "tag",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_delete, tag),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_delete_set = {
	.name = "vn-delete",
	.fields = vn_delete_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_delete),
};

static const struct wire_field vn_deleted_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_deleted, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_deleted, error),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_deleted_set = {
	.name = "vn-deleted",
	.fields = vn_deleted_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_deleted),
};

static const struct wire_field vn_secret_fields[] = {
	[0] = {
		.name = "secret",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 32,
		.max = 32ULL,
		.offset = offsetof(struct wire_vn_secret, secret),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_secret_set = {
	.name = "vn-secret",
	.fields = vn_secret_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_vn_secret),
};

static const struct wire_field vn_probe_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_probe, group),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_probe_set = {
	.name = "vn-probe",
	.fields = vn_probe_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_vn_probe),
};

static const struct wire_field vn_probed_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_probed, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "revision",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_probed, revision),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "started",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vn_probed, started),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "failure",
		.kind = WIRE_K_STRING,
		.max = 256ULL,
		.offset = offsetof(struct wire_vn_probed, failure),
		.has = offsetof(struct wire_vn_probed, has_failure),
	},
	[4] = {
		.name = "start-draws",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vn_probed, start_draws),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_probed_set = {
	.name = "vn-probed",
	.fields = vn_probed_fields,
	.n = 5,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_probed),
};

static const struct wire_field vn_piece_fields[] = {
	[0] = {
		.name = "upload",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_piece, upload),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "offset",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_piece, offset),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 65536ULL,
		.offset = offsetof(struct wire_vn_piece, data),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_piece_set = {
	.name = "vn-piece",
	.fields = vn_piece_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_vn_piece),
};

const struct wire_set wire_vn_audit_set = {
	.name = "vn-audit",
	.size = sizeof(struct wire_vn_audit),
};

static const struct wire_field vn_state_fields[] = {
	[0] = {
		.name = "index",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_state, index),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "hash",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_state, hash),
		.has = offsetof(struct wire_vn_state, has_hash),
	},
};

const struct wire_set wire_vn_state_set = {
	.name = "vn-state",
	.fields = vn_state_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_vn_state),
};

static const struct wire_field vn_fetch_fields[] = {
	[0] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_fetch, ticket),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "offset",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_fetch, offset),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "reply",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vn_fetch, reply),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_fetch_set = {
	.name = "vn-fetch",
	.fields = vn_fetch_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_fetch),
};

static const struct wire_field vn_part_fields[] = {
	[0] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_part, ticket),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "offset",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_part, offset),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "reply",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vn_part, reply),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 262144ULL,
		.offset = offsetof(struct wire_vn_part, data),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_part_set = {
	.name = "vn-part",
	.fields = vn_part_fields,
	.n = 4,
	.required = 0xbULL,
	.size = sizeof(struct wire_vn_part),
};

const struct wire_set wire_vn_resume_set = {
	.name = "vn-resume",
	.size = sizeof(struct wire_vn_resume),
};

static const struct wire_field vn_inspect_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_inspect, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "tag",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_inspect, tag),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_vn_inspect, name),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "demoted",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_inspect, demoted),
		.has = offsetof(struct wire_vn_inspect, has_demoted),
	},
};

const struct wire_set wire_vn_inspect_set = {
	.name = "vn-inspect",
	.fields = vn_inspect_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_vn_inspect),
};

static const struct wire_field vn_lost_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_lost, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "tag",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_lost, tag),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "successor",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vn_lost, successor),
		.has = offsetof(struct wire_vn_lost, has_successor),
	},
};

const struct wire_set wire_vn_lost_set = {
	.name = "vn-lost",
	.fields = vn_lost_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vn_lost),
};

static const struct wire_field vn_revise_fields[] = {
	[0] = {
		.name = "revision",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vn_revise, revision),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vn_revise_set = {
	.name = "vn-revise",
	.fields = vn_revise_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_vn_revise),
};

const struct wire_msg wire_vn_spec_msg = {
	.name = "vn-spec",
	.doc = "Entry - what the virtual node is; the first one counts",
	.set = &wire_vn_spec_set,
	.type = WIRE_VN_SPEC,
};

const struct wire_msg wire_vn_request_msg = {
	.name = "vn-request",
	.doc = "Entry - a request",
	.set = &wire_vn_request_set,
	.type = WIRE_VN_REQUEST,
};

const struct wire_msg wire_vn_wake_msg = {
	.name = "vn-wake",
	.doc = "Entry - the time of a waiting thread is up",
	.set = &wire_vn_wake_set,
	.type = WIRE_VN_WAKE,
};

const struct wire_msg wire_vn_decisions_msg = {
	.name = "vn-decisions",
	.doc = "Entry - who got which mutex (LSA) or which value (semi-active), in this order",
	.set = &wire_vn_decisions_set,
	.type = WIRE_VN_DECISIONS,
};

const struct wire_msg wire_vn_noop_msg = {
	.name = "vn-noop",
	.doc = "Entry - empty requests (PDS)",
	.set = &wire_vn_noop_set,
	.type = WIRE_VN_NOOP,
};

const struct wire_msg wire_vn_skip_msg = {
	.name = "vn-skip",
	.doc = "Entry - a request crashed or hung; it counts up to here and no further",
	.set = &wire_vn_skip_set,
	.type = WIRE_VN_SKIP,
};

const struct wire_msg wire_vn_switch_msg = {
	.name = "vn-switch",
	.doc = "Entry - another policy, scheduler or file of the service, when what was ordered before has ended",
	.set = &wire_vn_switch_set,
	.type = WIRE_VN_SWITCH,
};

const struct wire_msg wire_vn_done_msg = {
	.name = "vn-done",
	.doc = "Entry - what the leader's replica answered; a replica that answers otherwise is rebuilt",
	.set = &wire_vn_done_set,
	.type = WIRE_VN_DONE,
};

const struct wire_msg wire_vn_update_msg = {
	.name = "vn-update",
	.doc = "Entry - a piece of what requests came to and changed (hot)",
	.set = &wire_vn_update_set,
	.type = WIRE_VN_UPDATE,
};

const struct wire_msg wire_vn_pending_msg = {
	.name = "vn-pending",
	.doc = "In a snapshot - a request behind which the snapshot is, and that has no outcome yet (hot)",
	.set = &wire_vn_pending_set,
	.type = WIRE_VN_PENDING,
};

const struct wire_msg wire_vn_reply_msg = {
	.name = "vn-reply",
	.doc = "What a session remembers of a request",
	.set = &wire_vn_reply_set,
	.type = WIRE_VN_REPLY,
};

const struct wire_msg wire_vn_ask_msg = {
	.name = "vn-ask",
	.doc = "Whoever creates a virtual node asks a vnoded to take part",
	.set = &wire_vn_ask_set,
	.type = WIRE_VN_ASK,
};

const struct wire_msg wire_vn_offer_msg = {
	.name = "vn-offer",
	.doc = "A vnoded will take part",
	.set = &wire_vn_offer_set,
	.type = WIRE_VN_OFFER,
};

const struct wire_msg wire_vn_found_msg = {
	.name = "vn-found",
	.doc = "Found the group",
	.set = &wire_vn_found_set,
	.type = WIRE_VN_FOUND,
};

const struct wire_msg wire_vn_founded_msg = {
	.name = "vn-founded",
	.doc = "The replica is there",
	.set = &wire_vn_founded_set,
	.type = WIRE_VN_FOUNDED,
};

const struct wire_msg wire_vn_call_msg = {
	.name = "vn-call",
	.doc = "A request of a client, sent on to the leader",
	.set = &wire_vn_call_set,
	.type = WIRE_VN_CALL,
};

const struct wire_msg wire_vn_answer_msg = {
	.name = "vn-answer",
	.doc = "What became of a vn-call",
	.set = &wire_vn_answer_set,
	.type = WIRE_VN_ANSWER,
};

const struct wire_msg wire_vn_change_msg = {
	.name = "vn-change",
	.doc = "Content of a vn-call - change the replicas",
	.set = &wire_vn_change_set,
	.type = WIRE_VN_CHANGE,
};

const struct wire_msg wire_vn_join_msg = {
	.name = "vn-join",
	.doc = "The leader asks a vnoded to make an empty replica",
	.set = &wire_vn_join_set,
	.type = WIRE_VN_JOIN,
};

const struct wire_msg wire_vn_joined_msg = {
	.name = "vn-joined",
	.doc = "The empty replica is there, also when it was before",
	.set = &wire_vn_joined_set,
	.type = WIRE_VN_JOINED,
};

const struct wire_msg wire_vn_leave_msg = {
	.name = "vn-leave",
	.doc = "A replica is no member any more, which is committed; it can be deleted",
	.set = &wire_vn_leave_set,
	.type = WIRE_VN_LEAVE,
};

const struct wire_msg wire_vn_return_msg = {
	.name = "vn-return",
	.doc = "Entry - what a nested call of a request came to",
	.set = &wire_vn_return_set,
	.type = WIRE_VN_RETURN,
};

const struct wire_msg wire_vn_caller_msg = {
	.name = "vn-caller",
	.doc = "In a snapshot - a group whose requests call this virtual node",
	.set = &wire_vn_caller_set,
	.type = WIRE_VN_CALLER,
};

const struct wire_msg wire_vn_called_msg = {
	.name = "vn-called",
	.doc = "In a snapshot - a nested call that may be asked for again",
	.set = &wire_vn_called_set,
	.type = WIRE_VN_CALLED,
};

const struct wire_msg wire_vn_find_msg = {
	.name = "vn-find",
	.doc = "Who has a replica of this virtual node? Answered by vn-place by those that have one",
	.set = &wire_vn_find_set,
	.type = WIRE_VN_FIND,
};

const struct wire_msg wire_vn_place_msg = {
	.name = "vn-place",
	.doc = "Where a virtual node is",
	.set = &wire_vn_place_set,
	.type = WIRE_VN_PLACE,
};

const struct wire_msg wire_vn_http_msg = {
	.name = "vn-http",
	.doc = "Not sent between vnodeds - what another one has to know of a client's HTTP connection to go on with it",
	.set = &wire_vn_http_set,
	.type = WIRE_VN_HTTP,
};

const struct wire_msg wire_vn_check_msg = {
	.name = "vn-check",
	.doc = "Is a vn-call still being done? When it is not, and its answer got lost or it never came, the answer is a vn-answer with result unknown",
	.set = &wire_vn_check_set,
	.type = WIRE_VN_CHECK,
};

const struct wire_msg wire_vn_delete_msg = {
	.name = "vn-delete",
	.doc = "A member has the virtual node deleted",
	.set = &wire_vn_delete_set,
	.type = WIRE_VN_DELETE,
};

const struct wire_msg wire_vn_deleted_msg = {
	.name = "vn-deleted",
	.doc = "There is no replica here any more",
	.set = &wire_vn_deleted_set,
	.type = WIRE_VN_DELETED,
};

const struct wire_msg wire_vn_secret_msg = {
	.name = "vn-secret",
	.doc = "Entry - the secret of a group that was created without one; the first one counts",
	.set = &wire_vn_secret_set,
	.type = WIRE_VN_SECRET,
};

const struct wire_msg wire_vn_probe_msg = {
	.name = "vn-probe",
	.doc = "Asks a member for its revision and whether its service has started",
	.set = &wire_vn_probe_set,
	.type = WIRE_VN_PROBE,
};

const struct wire_msg wire_vn_probed_msg = {
	.name = "vn-probed",
	.doc = "The revision of a member",
	.set = &wire_vn_probed_set,
	.type = WIRE_VN_PROBED,
};

const struct wire_msg wire_vn_piece_msg = {
	.name = "vn-piece",
	.doc = "Entry - part of the arguments of a later vn-request",
	.set = &wire_vn_piece_set,
	.type = WIRE_VN_PIECE,
};

const struct wire_msg wire_vn_audit_msg = {
	.name = "vn-audit",
	.doc = "Entry - replicas hash their state after the requests before this entry",
	.set = &wire_vn_audit_set,
	.type = WIRE_VN_AUDIT,
};

const struct wire_msg wire_vn_state_msg = {
	.name = "vn-state",
	.doc = "Entry - the leader's hash for a vn-audit",
	.set = &wire_vn_state_set,
	.type = WIRE_VN_STATE,
};

const struct wire_msg wire_vn_fetch_msg = {
	.name = "vn-fetch",
	.doc = "Requests more of the long arguments of a vn-call, or of the long reply to it",
	.set = &wire_vn_fetch_set,
	.type = WIRE_VN_FETCH,
};

const struct wire_msg wire_vn_part_msg = {
	.name = "vn-part",
	.doc = "Part of long arguments or of a long reply",
	.set = &wire_vn_part_set,
	.type = WIRE_VN_PART,
};

const struct wire_msg wire_vn_resume_msg = {
	.name = "vn-resume",
	.doc = "Entry - the administrator accepts that earlier requests replay with other results than the log records",
	.set = &wire_vn_resume_set,
	.type = WIRE_VN_RESUME,
};

const struct wire_msg wire_vn_inspect_msg = {
	.name = "vn-inspect",
	.doc = "The leader asks the vnoded of a silent member whether it still has the replica",
	.set = &wire_vn_inspect_set,
	.type = WIRE_VN_INSPECT,
};

const struct wire_msg wire_vn_lost_msg = {
	.name = "vn-lost",
	.doc = "To the leader - a replica is missing, damaged or rolled back",
	.set = &wire_vn_lost_set,
	.type = WIRE_VN_LOST,
};

const struct wire_msg wire_vn_revise_msg = {
	.name = "vn-revise",
	.doc = "Entry - later requests follow this revision of the execution rules",
	.set = &wire_vn_revise_set,
	.type = WIRE_VN_REVISE,
};
