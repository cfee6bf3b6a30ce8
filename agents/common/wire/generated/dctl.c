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
};

const struct wire_set wire_dctl_provide_set = {
	.name = "dctl-provide",
	.fields = dctl_provide_fields,
	.n = 5,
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
};

const struct wire_set wire_dctl_provided_set = {
	.name = "dctl-provided",
	.fields = dctl_provided_fields,
	.n = 2,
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
};

const struct wire_set wire_dctl_withdraw_set = {
	.name = "dctl-withdraw",
	.fields = dctl_withdraw_fields,
	.n = 3,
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
};

const struct wire_set wire_dctl_query_set = {
	.name = "dctl-query",
	.fields = dctl_query_fields,
	.n = 4,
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
};

const struct wire_set wire_dctl_item_set = {
	.name = "dctl-item",
	.fields = dctl_item_fields,
	.n = 6,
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
};

const struct wire_set wire_dctl_summary_set = {
	.name = "dctl-summary",
	.fields = dctl_summary_fields,
	.n = 7,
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
};

const struct wire_set wire_dctl_select_set = {
	.name = "dctl-select",
	.fields = dctl_select_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_dctl_select),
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
