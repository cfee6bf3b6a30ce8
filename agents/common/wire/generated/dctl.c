// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/dctl.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/dctl.h>

static const struct wire_field dctl_spaces_show_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_spaces_show, seq),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dctl_spaces_show_set = {
	.name = "dctl-spaces-show",
	.fields = dctl_spaces_show_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_dctl_spaces_show),
};

static const struct wire_field dctl_spaces_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_spaces, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "text",
		.kind = WIRE_K_BYTES,
		.max = 16384ULL,
		.offset = offsetof(struct wire_dctl_spaces, text),
		.has = offsetof(struct wire_dctl_spaces, has_text),
	},
};

const struct wire_set wire_dctl_spaces_set = {
	.name = "dctl-spaces",
	.fields = dctl_spaces_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_dctl_spaces),
};

static const struct wire_field dctl_spaces_set_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_spaces_set, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "old",
		.kind = WIRE_K_BYTES,
		.max = 16384ULL,
		.offset = offsetof(struct wire_dctl_spaces_set, old),
		.has = offsetof(struct wire_dctl_spaces_set, has_old),
	},
	[2] = {
		.name = "new",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 16384ULL,
		.offset = offsetof(struct wire_dctl_spaces_set, new),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dctl_spaces_set_set = {
	.name = "dctl-spaces-set",
	.fields = dctl_spaces_set_fields,
	.n = 3,
	.required = 0x5ULL,
	.size = sizeof(struct wire_dctl_spaces_set),
};

static const struct wire_field dctl_provide_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_provide, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "space",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_dctl_provide, space),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 128ULL,
		.offset = offsetof(struct wire_dctl_provide, key),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "attrs",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_ctl_shown_set,
		.offset = offsetof(struct wire_dctl_provide, attrs),
		.has = WIRE_HAS_NONE,
		.count_max = 64,
		.list = 0,
	},
	[4] = {
		.name = "ttl-ms",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_provide, ttl_ms),
		.has = offsetof(struct wire_dctl_provide, has_ttl_ms),
	},
	[5] = {
		.name = "user",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_dctl_provide, user),
		.has = offsetof(struct wire_dctl_provide, has_user),
	},
};

const struct wire_set wire_dctl_provide_set = {
	.name = "dctl-provide",
	.fields = dctl_provide_fields,
	.n = 6,
	.required = 0x7ULL,
	.size = sizeof(struct wire_dctl_provide),
};

static const struct wire_field dctl_provided_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_provided, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "holders",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_provided, holders),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dctl_provided, version),
		.has = offsetof(struct wire_dctl_provided, has_version),
	},
};

const struct wire_set wire_dctl_provided_set = {
	.name = "dctl-provided",
	.fields = dctl_provided_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dctl_provided),
};

static const struct wire_field dctl_withdraw_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_withdraw, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "space",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_dctl_withdraw, space),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 128ULL,
		.offset = offsetof(struct wire_dctl_withdraw, key),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "user",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_dctl_withdraw, user),
		.has = offsetof(struct wire_dctl_withdraw, has_user),
	},
};

const struct wire_set wire_dctl_withdraw_set = {
	.name = "dctl-withdraw",
	.fields = dctl_withdraw_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_dctl_withdraw),
};

static const struct wire_field dctl_query_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_query, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "space",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_dctl_query, space),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.max = 128ULL,
		.offset = offsetof(struct wire_dctl_query, key),
		.has = offsetof(struct wire_dctl_query, has_key),
	},
	[3] = {
		.name = "query",
		.kind = WIRE_K_STRING,
		.max = 4096ULL,
		.offset = offsetof(struct wire_dctl_query, query),
		.has = offsetof(struct wire_dctl_query, has_query),
	},
	[4] = {
		.name = "user",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_dctl_query, user),
		.has = offsetof(struct wire_dctl_query, has_user),
	},
	[5] = {
		.name = "after",
		.kind = WIRE_K_STRING,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dctl_query, after),
		.has = offsetof(struct wire_dctl_query, has_after),
	},
	[6] = {
		.name = "progress",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dctl_query, progress),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dctl_query_set = {
	.name = "dctl-query",
	.fields = dctl_query_fields,
	.n = 7,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dctl_query),
};

static const struct wire_field dctl_item_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_item, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 128ULL,
		.offset = offsetof(struct wire_dctl_item, key),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "provider",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_dctl_item, provider),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dctl_item, version),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "left-ms",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_item, left_ms),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "attrs",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_ctl_shown_set,
		.offset = offsetof(struct wire_dctl_item, attrs),
		.has = WIRE_HAS_NONE,
		.count_max = 64,
		.list = 0,
	},
	[6] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_dctl_item, owner),
		.has = offsetof(struct wire_dctl_item, has_owner),
	},
	[7] = {
		.name = "permanent",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dctl_item, permanent),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "event",
		.kind = WIRE_K_STRING,
		.max = 16ULL,
		.offset = offsetof(struct wire_dctl_item, event),
		.has = offsetof(struct wire_dctl_item, has_event),
	},
	[9] = {
		.name = "position",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dctl_item, position),
		.has = offsetof(struct wire_dctl_item, has_position),
	},
};

const struct wire_set wire_dctl_item_set = {
	.name = "dctl-item",
	.fields = dctl_item_fields,
	.n = 10,
	.required = 0x1fULL,
	.size = sizeof(struct wire_dctl_item),
};

static const struct wire_field dctl_summary_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_summary, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "outcome",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 64ULL,
		.offset = offsetof(struct wire_dctl_summary, outcome),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "found",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_summary, found),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "matched",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_summary, matched),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "asked",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_summary, asked),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "hops",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_summary, hops),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "warnings",
		.kind = WIRE_K_BYTES,
		.max = 2048ULL,
		.offset = offsetof(struct wire_dctl_summary, warnings),
		.has = offsetof(struct wire_dctl_summary, has_warnings),
	},
	[7] = {
		.name = "cursor",
		.kind = WIRE_K_STRING,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dctl_summary, cursor),
		.has = offsetof(struct wire_dctl_summary, has_cursor),
	},
	[8] = {
		.name = "at-least",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dctl_summary, at_least),
		.has = WIRE_HAS_NONE,
	},
	[9] = {
		.name = "examined",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dctl_summary, examined),
		.has = offsetof(struct wire_dctl_summary, has_examined),
	},
	[10] = {
		.name = "plan",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dctl_summary, plan),
		.has = offsetof(struct wire_dctl_summary, has_plan),
	},
};

const struct wire_set wire_dctl_summary_set = {
	.name = "dctl-summary",
	.fields = dctl_summary_fields,
	.n = 11,
	.required = 0x3fULL,
	.size = sizeof(struct wire_dctl_summary),
};

static const struct wire_field dctl_select_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_select, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "query",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 4096ULL,
		.offset = offsetof(struct wire_dctl_select, query),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "space",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_dctl_select, space),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "where",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 4096ULL,
		.offset = offsetof(struct wire_dctl_select, where),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "user",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_dctl_select, user),
		.has = offsetof(struct wire_dctl_select, has_user),
	},
};

const struct wire_set wire_dctl_select_set = {
	.name = "dctl-select",
	.fields = dctl_select_fields,
	.n = 5,
	.required = 0xfULL,
	.size = sizeof(struct wire_dctl_select),
};

static const struct wire_field dctl_update_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_update, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "space",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_dctl_update, space),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 128ULL,
		.offset = offsetof(struct wire_dctl_update, key),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "attrs",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_ctl_shown_set,
		.offset = offsetof(struct wire_dctl_update, attrs),
		.has = WIRE_HAS_NONE,
		.count_max = 64,
		.list = 0,
	},
	[4] = {
		.name = "ttl-ms",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_update, ttl_ms),
		.has = offsetof(struct wire_dctl_update, has_ttl_ms),
	},
	[5] = {
		.name = "permanent",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dctl_update, permanent),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "withdraw",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dctl_update, withdraw),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "owned",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dctl_update, owned),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_dctl_update, owner),
		.has = offsetof(struct wire_dctl_update, has_owner),
	},
	[9] = {
		.name = "if-version",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dctl_update, if_version),
		.has = offsetof(struct wire_dctl_update, has_if_version),
	},
	[10] = {
		.name = "user",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_dctl_update, user),
		.has = offsetof(struct wire_dctl_update, has_user),
	},
};

const struct wire_set wire_dctl_update_set = {
	.name = "dctl-update",
	.fields = dctl_update_fields,
	.n = 11,
	.required = 0x7ULL,
	.size = sizeof(struct wire_dctl_update),
};

static const struct wire_field dctl_watch_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_watch, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "space",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_dctl_watch, space),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "query",
		.kind = WIRE_K_STRING,
		.max = 4096ULL,
		.offset = offsetof(struct wire_dctl_watch, query),
		.has = offsetof(struct wire_dctl_watch, has_query),
	},
	[3] = {
		.name = "after",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dctl_watch, after),
		.has = offsetof(struct wire_dctl_watch, has_after),
	},
	[4] = {
		.name = "period-ms",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_watch, period_ms),
		.has = offsetof(struct wire_dctl_watch, has_period_ms),
	},
	[5] = {
		.name = "user",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_dctl_watch, user),
		.has = offsetof(struct wire_dctl_watch, has_user),
	},
};

const struct wire_set wire_dctl_watch_set = {
	.name = "dctl-watch",
	.fields = dctl_watch_fields,
	.n = 6,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dctl_watch),
};

static const struct wire_field dctl_unwatch_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_unwatch, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "watch",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_unwatch, watch),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dctl_unwatch_set = {
	.name = "dctl-unwatch",
	.fields = dctl_unwatch_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dctl_unwatch),
};

static const struct wire_field dctl_progress_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dctl_progress, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "synced",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dctl_progress, synced),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "position",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dctl_progress, position),
		.has = offsetof(struct wire_dctl_progress, has_position),
	},
	[3] = {
		.name = "warnings",
		.kind = WIRE_K_BYTES,
		.max = 2048ULL,
		.offset = offsetof(struct wire_dctl_progress, warnings),
		.has = offsetof(struct wire_dctl_progress, has_warnings),
	},
};

const struct wire_set wire_dctl_progress_set = {
	.name = "dctl-progress",
	.fields = dctl_progress_fields,
	.n = 4,
	.required = 0x1ULL,
	.size = sizeof(struct wire_dctl_progress),
};

const struct wire_msg wire_dctl_spaces_show_msg = {
	.name = "dctl-spaces-show",
	.doc = "Ask for the namespaces",
	.set = &wire_dctl_spaces_show_set,
	.type = WIRE_DCTL_SPACES_SHOW,
};

const struct wire_msg wire_dctl_spaces_msg = {
	.name = "dctl-spaces",
	.doc = "The namespaces",
	.set = &wire_dctl_spaces_set,
	.type = WIRE_DCTL_SPACES,
};

const struct wire_msg wire_dctl_spaces_set_msg = {
	.name = "dctl-spaces-set",
	.doc = "Change the namespaces, when they are still what somebody saw",
	.set = &wire_dctl_spaces_set_set,
	.type = WIRE_DCTL_SPACES_SET,
};

const struct wire_msg wire_dctl_provide_msg = {
	.name = "dctl-provide",
	.doc = "Provide a record, or give one of this node new attributes",
	.set = &wire_dctl_provide_set,
	.type = WIRE_DCTL_PROVIDE,
};

const struct wire_msg wire_dctl_provided_msg = {
	.name = "dctl-provided",
	.doc = "Where a record is",
	.set = &wire_dctl_provided_set,
	.type = WIRE_DCTL_PROVIDED,
};

const struct wire_msg wire_dctl_withdraw_msg = {
	.name = "dctl-withdraw",
	.doc = "Take a record of this node back",
	.set = &wire_dctl_withdraw_set,
	.type = WIRE_DCTL_WITHDRAW,
};

const struct wire_msg wire_dctl_query_msg = {
	.name = "dctl-query",
	.doc = "Find records",
	.set = &wire_dctl_query_set,
	.type = WIRE_DCTL_QUERY,
};

const struct wire_msg wire_dctl_item_msg = {
	.name = "dctl-item",
	.doc = "A record",
	.set = &wire_dctl_item_set,
	.type = WIRE_DCTL_ITEM,
};

const struct wire_msg wire_dctl_summary_msg = {
	.name = "dctl-summary",
	.doc = "Last item of the answer to dctl-query",
	.set = &wire_dctl_summary_set,
	.type = WIRE_DCTL_SUMMARY,
};

const struct wire_msg wire_dctl_select_msg = {
	.name = "dctl-select",
	.doc = "Find machines by what they say of themselves, then by what the directory knows of them",
	.set = &wire_dctl_select_set,
	.type = WIRE_DCTL_SELECT,
};

const struct wire_msg wire_dctl_update_msg = {
	.name = "dctl-update",
	.doc = "Provide or withdraw a record, with the options that need backend ring",
	.set = &wire_dctl_update_set,
	.type = WIRE_DCTL_UPDATE,
};

const struct wire_msg wire_dctl_watch_msg = {
	.name = "dctl-watch",
	.doc = "Report the records that match as dctl-item messages with the event exists, then a dctl-progress with synced, then every change",
	.set = &wire_dctl_watch_set,
	.type = WIRE_DCTL_WATCH,
};

const struct wire_msg wire_dctl_unwatch_msg = {
	.name = "dctl-unwatch",
	.doc = "End a watch of this connection",
	.set = &wire_dctl_unwatch_set,
	.type = WIRE_DCTL_UNWATCH,
};

const struct wire_msg wire_dctl_progress_msg = {
	.name = "dctl-progress",
	.doc = "A watch or a long query is still running",
	.set = &wire_dctl_progress_set,
	.type = WIRE_DCTL_PROGRESS,
};
