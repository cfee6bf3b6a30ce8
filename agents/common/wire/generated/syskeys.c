// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/syskeys.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/syskeys.h>

static const struct wire_field syskeys_version_fields[] = {
	[0] = {
		.name = "key",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_syskeys_version, key),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_syskeys_version, counter),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_syskeys_version, writer),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "order",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_syskeys_version, order),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "len",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 8388608ULL,
		.offset = offsetof(struct wire_syskeys_version, len),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "members",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_syskeys_version, members),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "absent",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_syskeys_version, absent),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "age",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_syskeys_version, age),
		.has = offsetof(struct wire_syskeys_version, has_age),
	},
};

const struct wire_set wire_syskeys_version_set = {
	.name = "syskeys-version",
	.fields = syskeys_version_fields,
	.n = 8,
	.required = 0x3fULL,
	.size = sizeof(struct wire_syskeys_version),
};

static const struct wire_field syskeys_gossip_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_syskeys_gossip, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "sent",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_syskeys_gossip, sent),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "response",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_syskeys_gossip, response),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "leased",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_syskeys_gossip, leased),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "versions",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_syskeys_version_set,
		.offset = offsetof(struct wire_syskeys_gossip, versions),
		.has = WIRE_HAS_NONE,
		.count_max = 32,
		.list = 0,
	},
};

const struct wire_set wire_syskeys_gossip_set = {
	.name = "syskeys-gossip",
	.fields = syskeys_gossip_fields,
	.n = 5,
	.required = 0x3ULL,
	.size = sizeof(struct wire_syskeys_gossip),
};

static const struct wire_field syskeys_pull_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_syskeys_pull, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "key",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_syskeys_pull, key),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "offset",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_syskeys_pull, offset),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_syskeys_pull_set = {
	.name = "syskeys-pull",
	.fields = syskeys_pull_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_syskeys_pull),
};

static const struct wire_field syskeys_part_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_syskeys_part, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "version",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_syskeys_version_set,
		.offset = offsetof(struct wire_syskeys_part, version),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "offset",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_syskeys_part, offset),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 65536ULL,
		.offset = offsetof(struct wire_syskeys_part, data),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_syskeys_part_set = {
	.name = "syskeys-part",
	.fields = syskeys_part_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_syskeys_part),
};

const struct wire_msg wire_syskeys_gossip_msg = {
	.name = "syskeys-gossip",
	.doc = "The versions of the sender's copies",
	.set = &wire_syskeys_gossip_set,
	.type = WIRE_SYSKEYS_GOSSIP,
};

const struct wire_msg wire_syskeys_pull_msg = {
	.name = "syskeys-pull",
	.doc = "Request a part of a copy",
	.set = &wire_syskeys_pull_set,
	.type = WIRE_SYSKEYS_PULL,
};

const struct wire_msg wire_syskeys_part_msg = {
	.name = "syskeys-part",
	.doc = "The response to syskeys-pull",
	.set = &wire_syskeys_part_set,
	.type = WIRE_SYSKEYS_PART,
};
