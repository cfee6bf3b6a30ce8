// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/cache.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/cache.h>

static const struct wire_field cache_poll_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_cache_poll, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "seniority",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_cache_poll, seniority),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "exhausted",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_cache_poll, exhausted),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_cache_poll_set = {
	.name = "cache-poll",
	.fields = cache_poll_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_cache_poll),
};

static const struct wire_field cache_usage_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_cache_usage, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "seniority",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_cache_usage, seniority),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "exhausted",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_cache_usage, exhausted),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_cache_usage, class),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "extent",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_cache_usage, extent),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "bytes",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_cache_usage, bytes),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_cache_usage_set = {
	.name = "cache-usage",
	.fields = cache_usage_fields,
	.n = 6,
	.required = 0x3bULL,
	.size = sizeof(struct wire_cache_usage),
};

static const struct wire_field cache_uses_fields[] = {
	[0] = {
		.name = "keys",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 16384ULL,
		.offset = offsetof(struct wire_cache_uses, keys),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "wrote",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_cache_uses, wrote),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "copy",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_cache_uses, copy),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_cache_uses_set = {
	.name = "cache-uses",
	.fields = cache_uses_fields,
	.n = 3,
	.required = 0x1ULL,
	.size = sizeof(struct wire_cache_uses),
};

static const struct wire_field cache_changed_fields[] = {
	[0] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_cache_changed, version),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_cache_changed_set = {
	.name = "cache-changed",
	.fields = cache_changed_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_cache_changed),
};

const struct wire_msg wire_cache_poll_msg = {
	.name = "cache-poll",
	.doc = "Request a cache-usage",
	.set = &wire_cache_poll_set,
	.type = WIRE_CACHE_POLL,
};

const struct wire_msg wire_cache_usage_msg = {
	.name = "cache-usage",
	.doc = "The data in the sender's arc",
	.set = &wire_cache_usage_set,
	.type = WIRE_CACHE_USAGE,
};

const struct wire_msg wire_cache_uses_msg = {
	.name = "cache-uses",
	.doc = "The keys that the sender's clients have used since its last report",
	.set = &wire_cache_uses_set,
	.type = WIRE_CACHE_USES,
};

const struct wire_msg wire_cache_changed_msg = {
	.name = "cache-changed",
	.doc = "CONFIG SET has changed the grid's settings",
	.set = &wire_cache_changed_set,
	.type = WIRE_CACHE_CHANGED,
};
