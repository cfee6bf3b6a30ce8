// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/pubsub.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/pubsub.h>

static const struct wire_field pubsub_member_fields[] = {
	[0] = {
		.name = "id",
		.kind = WIRE_K_ID,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_pubsub_member, id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "addr",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_pubsub_member, addr),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "until",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_member, until),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "count",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_pubsub_member, count),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "pattern",
		.kind = WIRE_K_BYTES,
		.max = 512ULL,
		.offset = offsetof(struct wire_pubsub_member, pattern),
		.has = offsetof(struct wire_pubsub_member, has_pattern),
	},
	[5] = {
		.name = "session",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_member, session),
		.has = offsetof(struct wire_pubsub_member, has_session),
	},
	[6] = {
		.name = "covers",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_pubsub_member, covers),
		.has = offsetof(struct wire_pubsub_member, has_covers),
	},
};

const struct wire_set wire_pubsub_member_set = {
	.name = "pubsub-member",
	.fields = pubsub_member_fields,
	.n = 7,
	.required = 0xfULL,
	.size = sizeof(struct wire_pubsub_member),
};

static const struct wire_field pubsub_topic_fields[] = {
	[0] = {
		.name = "first",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_topic, first),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "next",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_topic, next),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "bytes",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_topic, bytes),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "time",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_topic, time),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "changes",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_topic, changes),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "since",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_topic, since),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_pubsub_topic_set = {
	.name = "pubsub-topic",
	.fields = pubsub_topic_fields,
	.n = 6,
	.required = 0x3fULL,
	.size = sizeof(struct wire_pubsub_topic),
};

static const struct wire_field pubsub_members_fields[] = {
	[0] = {
		.name = "members",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_pubsub_member_set,
		.offset = offsetof(struct wire_pubsub_members, members),
		.has = WIRE_HAS_NONE,
		.count_max = 512,
		.list = 0,
	},
	[1] = {
		.name = "label",
		.kind = WIRE_K_BYTES,
		.max = 8192ULL,
		.offset = offsetof(struct wire_pubsub_members, label),
		.has = offsetof(struct wire_pubsub_members, has_label),
	},
};

const struct wire_set wire_pubsub_members_set = {
	.name = "pubsub-members",
	.fields = pubsub_members_fields,
	.n = 2,
	.size = sizeof(struct wire_pubsub_members),
};

static const struct wire_field pubsub_batch_fields[] = {
	[0] = {
		.name = "first",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_batch, first),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "time",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_batch, time),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "messages",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_LIST,
		.max = 16777216ULL,
		.offset = offsetof(struct wire_pubsub_batch, messages),
		.has = WIRE_HAS_NONE,
		.count_max = 256,
		.list = 0,
	},
};

const struct wire_set wire_pubsub_batch_set = {
	.name = "pubsub-batch",
	.fields = pubsub_batch_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_pubsub_batch),
};

static const struct wire_field pubsub_pending_fields[] = {
	[0] = {
		.name = "back",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_pending, back),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "until",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_pending, until),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "deliveries",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_pubsub_pending, deliveries),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_pubsub_pending_set = {
	.name = "pubsub-pending",
	.fields = pubsub_pending_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_pubsub_pending),
};

static const struct wire_field pubsub_cursor_fields[] = {
	[0] = {
		.name = "next",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_cursor, next),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "pending",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_pubsub_pending_set,
		.offset = offsetof(struct wire_pubsub_cursor, pending),
		.has = WIRE_HAS_NONE,
		.count_max = 1024,
		.list = 0,
	},
	[2] = {
		.name = "losses",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_cursor, losses),
		.has = offsetof(struct wire_pubsub_cursor, has_losses),
	},
	[3] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_pubsub_cursor, owner),
		.has = offsetof(struct wire_pubsub_cursor, has_owner),
	},
	[4] = {
		.name = "packed",
		.kind = WIRE_K_BYTES,
		.max = 409600ULL,
		.offset = offsetof(struct wire_pubsub_cursor, packed),
		.has = offsetof(struct wire_pubsub_cursor, has_packed),
	},
	[5] = {
		.name = "packed-count",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_pubsub_cursor, packed_count),
		.has = offsetof(struct wire_pubsub_cursor, has_packed_count),
	},
	[6] = {
		.name = "new-first",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_pubsub_cursor, new_first),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_pubsub_cursor_set = {
	.name = "pubsub-cursor",
	.fields = pubsub_cursor_fields,
	.n = 7,
	.required = 0x1ULL,
	.size = sizeof(struct wire_pubsub_cursor),
};

static const struct wire_field pubsub_news_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_news, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "topic",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 512ULL,
		.offset = offsetof(struct wire_pubsub_news, topic),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "batch",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_pubsub_batch_set,
		.offset = offsetof(struct wire_pubsub_news, batch),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "pass",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_node_set,
		.offset = offsetof(struct wire_pubsub_news, pass),
		.has = WIRE_HAS_NONE,
		.count_max = 512,
		.list = 0,
	},
	[4] = {
		.name = "stamp",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_news, stamp),
		.has = offsetof(struct wire_pubsub_news, has_stamp),
	},
};

const struct wire_set wire_pubsub_news_set = {
	.name = "pubsub-news",
	.fields = pubsub_news_fields,
	.n = 5,
	.required = 0x7ULL,
	.size = sizeof(struct wire_pubsub_news),
};

static const struct wire_field pubsub_count_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_count, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_count, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "topic",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 512ULL,
		.offset = offsetof(struct wire_pubsub_count, topic),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_pubsub_count_set = {
	.name = "pubsub-count",
	.fields = pubsub_count_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_pubsub_count),
};

static const struct wire_field pubsub_counted_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_pubsub_counted, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "count",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_pubsub_counted, count),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_pubsub_counted_set = {
	.name = "pubsub-counted",
	.fields = pubsub_counted_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_pubsub_counted),
};

const struct wire_msg wire_pubsub_news_msg = {
	.name = "pubsub-news",
	.doc = "Messages were published",
	.set = &wire_pubsub_news_set,
	.type = WIRE_PUBSUB_NEWS,
};

const struct wire_msg wire_pubsub_count_msg = {
	.name = "pubsub-count",
	.doc = "To a node whose listed pattern stands for others",
	.set = &wire_pubsub_count_set,
	.type = WIRE_PUBSUB_COUNT,
};

const struct wire_msg wire_pubsub_counted_msg = {
	.name = "pubsub-counted",
	.doc = "The response",
	.set = &wire_pubsub_counted_set,
	.type = WIRE_PUBSUB_COUNTED,
};
