// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/directory.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/directory.h>

static const struct wire_field dir_attr_fields[] = {
	[0] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 64ULL,
		.offset = offsetof(struct wire_dir_attr, name),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "type",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_dir_attr, type),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "unit",
		.kind = WIRE_K_U8,
		.max = 255ULL,
		.offset = offsetof(struct wire_dir_attr, unit),
		.has = offsetof(struct wire_dir_attr, has_unit),
	},
	[3] = {
		.name = "num",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_attr, num),
		.has = offsetof(struct wire_dir_attr, has_num),
	},
	[4] = {
		.name = "text",
		.kind = WIRE_K_BYTES,
		.max = 256ULL,
		.offset = offsetof(struct wire_dir_attr, text),
		.has = offsetof(struct wire_dir_attr, has_text),
	},
};

const struct wire_set wire_dir_attr_set = {
	.name = "dir-attr",
	.fields = dir_attr_fields,
	.n = 5,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dir_attr),
};

static const struct wire_field dir_held_fields[] = {
	[0] = {
		.name = "left-ms",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dir_held, left_ms),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "record",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dir_held, record),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "proof",
		.kind = WIRE_K_BYTES,
		.max = 4224ULL,
		.offset = offsetof(struct wire_dir_held, proof),
		.has = offsetof(struct wire_dir_held, has_proof),
	},
	[3] = {
		.name = "copies",
		.kind = WIRE_K_U8,
		.max = 255ULL,
		.offset = offsetof(struct wire_dir_held, copies),
		.has = offsetof(struct wire_dir_held, has_copies),
	},
};

const struct wire_set wire_dir_held_set = {
	.name = "dir-held",
	.fields = dir_held_fields,
	.n = 4,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dir_held),
};

static const struct wire_field dir_watcher_fields[] = {
	[0] = {
		.name = "node",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_node_set,
		.offset = offsetof(struct wire_dir_watcher, node),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "until",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_watcher, until),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dir_watcher_set = {
	.name = "dir-watcher",
	.fields = dir_watcher_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dir_watcher),
};

static const struct wire_field dir_record_fields[] = {
	[0] = {
		.name = "space",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_dir_record, space),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 128ULL,
		.offset = offsetof(struct wire_dir_record, key),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "provider",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_dir_record, provider),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_record, version),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "ttl-ms",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dir_record, ttl_ms),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "gone",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dir_record, gone),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "attrs",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_dir_attr_set,
		.offset = offsetof(struct wire_dir_record, attrs),
		.has = WIRE_HAS_NONE,
		.count_max = 64,
		.list = 0,
	},
	[7] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_dir_record, owner),
		.has = offsetof(struct wire_dir_record, has_owner),
	},
	[8] = {
		.name = "written",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_record, written),
		.has = offsetof(struct wire_dir_record, has_written),
	},
	[9] = {
		.name = "counted",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dir_record, counted),
		.has = WIRE_HAS_NONE,
	},
	[10] = {
		.name = "author",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_dir_record, author),
		.has = offsetof(struct wire_dir_record, has_author),
	},
};

const struct wire_set wire_dir_record_set = {
	.name = "dir-record",
	.fields = dir_record_fields,
	.n = 11,
	.required = 0x1fULL,
	.size = sizeof(struct wire_dir_record),
};

static const struct wire_field dir_ask_fields[] = {
	[0] = {
		.name = "ask-id",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_ask, ask_id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "place",
		.kind = WIRE_K_BYTES,
		.min = 16,
		.max = 16ULL,
		.offset = offsetof(struct wire_dir_ask, place),
		.has = offsetof(struct wire_dir_ask, has_place),
	},
	[2] = {
		.name = "space",
		.kind = WIRE_K_STRING,
		.max = 32ULL,
		.offset = offsetof(struct wire_dir_ask, space),
		.has = offsetof(struct wire_dir_ask, has_space),
	},
	[3] = {
		.name = "part",
		.kind = WIRE_K_U8,
		.max = 255ULL,
		.offset = offsetof(struct wire_dir_ask, part),
		.has = offsetof(struct wire_dir_ask, has_part),
	},
	[4] = {
		.name = "parts",
		.kind = WIRE_K_U8,
		.max = 255ULL,
		.offset = offsetof(struct wire_dir_ask, parts),
		.has = offsetof(struct wire_dir_ask, has_parts),
	},
	[5] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.max = 128ULL,
		.offset = offsetof(struct wire_dir_ask, key),
		.has = offsetof(struct wire_dir_ask, has_key),
	},
	[6] = {
		.name = "text",
		.kind = WIRE_K_STRING,
		.max = 4096ULL,
		.offset = offsetof(struct wire_dir_ask, text),
		.has = offsetof(struct wire_dir_ask, has_text),
	},
	[7] = {
		.name = "from",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_ask, from),
		.has = offsetof(struct wire_dir_ask, has_from),
	},
	[8] = {
		.name = "bucket",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_ask, bucket),
		.has = offsetof(struct wire_dir_ask, has_bucket),
	},
};

const struct wire_set wire_dir_ask_set = {
	.name = "dir-ask",
	.fields = dir_ask_fields,
	.n = 9,
	.required = 0x1ULL,
	.size = sizeof(struct wire_dir_ask),
};

static const struct wire_field dir_answer_fields[] = {
	[0] = {
		.name = "ask-id",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_answer, ask_id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "nodes",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_node_set,
		.offset = offsetof(struct wire_dir_answer, nodes),
		.has = WIRE_HAS_NONE,
		.count_max = 8,
		.list = 0,
	},
	[2] = {
		.name = "held",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_dir_held_set,
		.offset = offsetof(struct wire_dir_answer, held),
		.has = WIRE_HAS_NONE,
		.count_max = 256,
		.list = 1,
	},
	[3] = {
		.name = "next",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_answer, next),
		.has = offsetof(struct wire_dir_answer, has_next),
	},
	[4] = {
		.name = "refused",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dir_answer, refused),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "notes",
		.kind = WIRE_K_BYTES,
		.max = 64ULL,
		.offset = offsetof(struct wire_dir_answer, notes),
		.has = offsetof(struct wire_dir_answer, has_notes),
	},
	[6] = {
		.name = "incarnation",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_answer, incarnation),
		.has = offsetof(struct wire_dir_answer, has_incarnation),
	},
	[7] = {
		.name = "load",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dir_answer, load),
		.has = offsetof(struct wire_dir_answer, has_load),
	},
	[8] = {
		.name = "children",
		.kind = WIRE_K_U16,
		.max = 65535ULL,
		.offset = offsetof(struct wire_dir_answer, children),
		.has = offsetof(struct wire_dir_answer, has_children),
	},
	[9] = {
		.name = "overflow",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dir_answer, overflow),
		.has = WIRE_HAS_NONE,
	},
	[10] = {
		.name = "previous",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dir_answer, previous),
		.has = offsetof(struct wire_dir_answer, has_previous),
	},
};

const struct wire_set wire_dir_answer_set = {
	.name = "dir-answer",
	.fields = dir_answer_fields,
	.n = 11,
	.required = 0x1ULL,
	.size = sizeof(struct wire_dir_answer),
};

static const struct wire_field dir_store_fields[] = {
	[0] = {
		.name = "ask-id",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_store, ask_id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "held",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_dir_held_set,
		.offset = offsetof(struct wire_dir_store, held),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "stamp",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_store, stamp),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "bucket",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_store, bucket),
		.has = offsetof(struct wire_dir_store, has_bucket),
	},
	[4] = {
		.name = "child",
		.kind = WIRE_K_U8,
		.max = 255ULL,
		.offset = offsetof(struct wire_dir_store, child),
		.has = offsetof(struct wire_dir_store, has_child),
	},
	[5] = {
		.name = "quota",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dir_store, quota),
		.has = offsetof(struct wire_dir_store, has_quota),
	},
	[6] = {
		.name = "first",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dir_store, first),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "awaited",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dir_store, awaited),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dir_store_set = {
	.name = "dir-store",
	.fields = dir_store_fields,
	.n = 8,
	.required = 0x7ULL,
	.size = sizeof(struct wire_dir_store),
};

static const struct wire_field dir_head_fields[] = {
	[0] = {
		.name = "first",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_head, first),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "last",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_head, last),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "records",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dir_head, records),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "watchers",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_dir_watcher_set,
		.offset = offsetof(struct wire_dir_head, watchers),
		.has = WIRE_HAS_NONE,
		.count_max = 32,
		.list = 0,
	},
};

const struct wire_set wire_dir_head_set = {
	.name = "dir-head",
	.fields = dir_head_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_dir_head),
};

static const struct wire_field dir_change_fields[] = {
	[0] = {
		.name = "before",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dir_change, before),
		.has = offsetof(struct wire_dir_change, has_before),
	},
	[1] = {
		.name = "after",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dir_change, after),
		.has = offsetof(struct wire_dir_change, has_after),
	},
};

const struct wire_set wire_dir_change_set = {
	.name = "dir-change",
	.fields = dir_change_fields,
	.n = 2,
	.size = sizeof(struct wire_dir_change),
};

static const struct wire_field dir_notify_fields[] = {
	[0] = {
		.name = "space",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_dir_notify, space),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dir_notify_set = {
	.name = "dir-notify",
	.fields = dir_notify_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_dir_notify),
};

const struct wire_msg wire_dir_record_msg = {
	.name = "dir-record",
	.doc = "A record, as it is stored and handed on",
	.set = &wire_dir_record_set,
	.type = WIRE_DIR_RECORD,
};

const struct wire_msg wire_dir_ask_msg = {
	.name = "dir-ask",
	.doc = "Who is nearest to a place, and what is there? Without a place, only whether the receiver is there",
	.set = &wire_dir_ask_set,
	.type = WIRE_DIR_ASK,
};

const struct wire_msg wire_dir_answer_msg = {
	.name = "dir-answer",
	.doc = "Answer to dir-ask and dir-store",
	.set = &wire_dir_answer_set,
	.type = WIRE_DIR_ANSWER,
};

const struct wire_msg wire_dir_store_msg = {
	.name = "dir-store",
	.doc = "Hold a record, in place of an older one",
	.set = &wire_dir_store_set,
	.type = WIRE_DIR_STORE,
};

const struct wire_msg wire_dir_head_msg = {
	.name = "dir-head",
	.doc = "State of a namespace with backend ring; an item of the key store",
	.set = &wire_dir_head_set,
	.type = WIRE_DIR_HEAD,
};

const struct wire_msg wire_dir_change_msg = {
	.name = "dir-change",
	.doc = "An entry in the change log of a namespace with backend ring",
	.set = &wire_dir_change_set,
	.type = WIRE_DIR_CHANGE,
};

const struct wire_msg wire_dir_notify_msg = {
	.name = "dir-notify",
	.doc = "The change log of a namespace has grown",
	.set = &wire_dir_notify_set,
	.type = WIRE_DIR_NOTIFY,
};
