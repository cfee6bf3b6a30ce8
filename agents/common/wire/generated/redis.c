// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/redis.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/redis.h>

const char *wire_redis_action_name(uint64_t value)
{
	switch (value) {
	case WIRE_REDIS_ACTION_LIST:
		return "list";
	case WIRE_REDIS_ACTION_KILL:
		return "kill";
	case WIRE_REDIS_ACTION_UNBLOCK:
		return "unblock";
	case WIRE_REDIS_ACTION_UNBLOCK_ERROR:
		return "unblock-error";
	default:
		return NULL;
	}
}

static const struct wire_field redis_clients_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_redis_clients, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "action",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_redis_action_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_redis_clients, action),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "caller",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 64ULL,
		.offset = offsetof(struct wire_redis_clients, caller),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "admin",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_redis_clients, admin),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "after",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_redis_clients, after),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "ids",
		.kind = WIRE_K_BYTES,
		.max = 65536ULL,
		.offset = offsetof(struct wire_redis_clients, ids),
		.has = offsetof(struct wire_redis_clients, has_ids),
	},
	[6] = {
		.name = "addr",
		.kind = WIRE_K_BYTES,
		.max = 64ULL,
		.offset = offsetof(struct wire_redis_clients, addr),
		.has = offsetof(struct wire_redis_clients, has_addr),
	},
	[7] = {
		.name = "local",
		.kind = WIRE_K_BYTES,
		.max = 64ULL,
		.offset = offsetof(struct wire_redis_clients, local),
		.has = offsetof(struct wire_redis_clients, has_local),
	},
	[8] = {
		.name = "user",
		.kind = WIRE_K_BYTES,
		.max = 64ULL,
		.offset = offsetof(struct wire_redis_clients, user),
		.has = offsetof(struct wire_redis_clients, has_user),
	},
	[9] = {
		.name = "kind",
		.kind = WIRE_K_BYTES,
		.max = 16ULL,
		.offset = offsetof(struct wire_redis_clients, kind),
		.has = offsetof(struct wire_redis_clients, has_kind),
	},
};

const struct wire_set wire_redis_clients_set = {
	.name = "redis-clients",
	.fields = redis_clients_fields,
	.n = 10,
	.required = 0x17ULL,
	.size = sizeof(struct wire_redis_clients),
};

static const struct wire_field redis_clients_answer_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_redis_clients_answer, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "count",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_redis_clients_answer, count),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "text",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 65536ULL,
		.offset = offsetof(struct wire_redis_clients_answer, text),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "after",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_redis_clients_answer, after),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_redis_clients_answer_set = {
	.name = "redis-clients-answer",
	.fields = redis_clients_answer_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_redis_clients_answer),
};

static const struct wire_field redis_load_fields[] = {
	[0] = {
		.name = "writing",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_redis_load, writing),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "lagging",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_redis_load, lagging),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_redis_load_set = {
	.name = "redis-load",
	.fields = redis_load_fields,
	.n = 2,
	.size = sizeof(struct wire_redis_load),
};

const struct wire_msg wire_redis_clients_msg = {
	.name = "redis-clients",
	.doc = "Select the clients that match all filters that are present, and apply an action",
	.set = &wire_redis_clients_set,
	.type = WIRE_REDIS_CLIENTS,
};

const struct wire_msg wire_redis_clients_answer_msg = {
	.name = "redis-clients-answer",
	.doc = "The result",
	.set = &wire_redis_clients_answer_set,
	.type = WIRE_REDIS_CLIENTS_ANSWER,
};

const struct wire_msg wire_redis_load_msg = {
	.name = "redis-load",
	.doc = "A node with a Redis listener sends it to the members in turn",
	.set = &wire_redis_load_set,
	.type = WIRE_REDIS_LOAD,
};
