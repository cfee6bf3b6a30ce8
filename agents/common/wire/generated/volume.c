// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/volume.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/volume.h>

static const struct wire_field vol_change_fields[] = {
	[0] = {
		.name = "offset",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_change, offset),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "length",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vol_change, length),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 32768ULL,
		.offset = offsetof(struct wire_vol_change, data),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "record",
		.kind = WIRE_K_BYTES,
		.min = 40,
		.max = 40ULL,
		.offset = offsetof(struct wire_vol_change, record),
		.has = offsetof(struct wire_vol_change, has_record),
	},
};

const struct wire_set wire_vol_change_set = {
	.name = "vol-change",
	.fields = vol_change_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_vol_change),
};

static const struct wire_field vol_config_fields[] = {
	[0] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_config, version),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "size",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_config, size),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "meta",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 32768ULL,
		.offset = offsetof(struct wire_vol_config, meta),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "label",
		.kind = WIRE_K_BYTES,
		.max = 8192ULL,
		.offset = offsetof(struct wire_vol_config, label),
		.has = offsetof(struct wire_vol_config, has_label),
	},
};

const struct wire_set wire_vol_config_set = {
	.name = "vol-config",
	.fields = vol_config_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_vol_config),
};

static const struct wire_field vol_fetch_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_fetch, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "since",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_fetch, since),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "position",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_fetch, position),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "pass",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vol_fetch, pass),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "until",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_fetch, until),
		.has = offsetof(struct wire_vol_fetch, has_until),
	},
	[5] = {
		.name = "extra",
		.kind = WIRE_K_U8,
		.max = 255ULL,
		.offset = offsetof(struct wire_vol_fetch, extra),
		.has = offsetof(struct wire_vol_fetch, has_extra),
	},
};

const struct wire_set wire_vol_fetch_set = {
	.name = "vol-fetch",
	.fields = vol_fetch_fields,
	.n = 6,
	.required = 0xfULL,
	.size = sizeof(struct wire_vol_fetch),
};

static const struct wire_field vol_batch_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_batch, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "since",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_batch, since),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "position",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_batch, position),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "next",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_batch, next),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "index",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_batch, index),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "newest",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vol_batch, newest),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "changes",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 524288ULL,
		.offset = offsetof(struct wire_vol_batch, changes),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "more",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vol_batch, more),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vol_batch_set = {
	.name = "vol-batch",
	.fields = vol_batch_fields,
	.n = 8,
	.required = 0x7fULL,
	.size = sizeof(struct wire_vol_batch),
};

const struct wire_msg wire_vol_change_msg = {
	.name = "vol-change",
	.doc = "Log entry, or part of a batch or backup",
	.set = &wire_vol_change_set,
	.type = WIRE_VOL_CHANGE,
};

const struct wire_msg wire_vol_config_msg = {
	.name = "vol-config",
	.doc = "Log entry, and the whole snapshot of the log",
	.set = &wire_vol_config_set,
	.type = WIRE_VOL_CONFIG,
};

const struct wire_msg wire_vol_fetch_msg = {
	.name = "vol-fetch",
	.doc = "Requests the extents that have changed",
	.set = &wire_vol_fetch_set,
	.type = WIRE_VOL_FETCH,
};

const struct wire_msg wire_vol_batch_msg = {
	.name = "vol-batch",
	.doc = "Changed extents, or log entries",
	.set = &wire_vol_batch_set,
	.type = WIRE_VOL_BATCH,
};
