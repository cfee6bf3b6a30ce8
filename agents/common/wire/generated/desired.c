// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/desired.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/desired.h>

static const struct wire_field desired_change_fields[] = {
	[0] = {
		.name = "kind",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 31ULL,
		.offset = offsetof(struct wire_desired_change, kind),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_desired_change, name),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "value",
		.kind = WIRE_K_BYTES,
		.max = 98304ULL,
		.offset = offsetof(struct wire_desired_change, value),
		.has = offsetof(struct wire_desired_change, has_value),
	},
	[3] = {
		.name = "expected",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_desired_change, expected),
		.has = offsetof(struct wire_desired_change, has_expected),
	},
};

const struct wire_set wire_desired_change_set = {
	.name = "desired-change",
	.fields = desired_change_fields,
	.n = 4,
	.required = 0x3ULL,
	.size = sizeof(struct wire_desired_change),
};

static const struct wire_field backup_schedule_fields[] = {
	[0] = {
		.name = "every-s",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_backup_schedule, every_s),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "keep",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_backup_schedule, keep),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "copies",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_backup_schedule, copies),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "directory",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 512ULL,
		.offset = offsetof(struct wire_backup_schedule, directory),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "where",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 2048ULL,
		.offset = offsetof(struct wire_backup_schedule, where),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "since",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_backup_schedule, since),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_backup_schedule_set = {
	.name = "backup-schedule",
	.fields = backup_schedule_fields,
	.n = 6,
	.required = 0x3fULL,
	.size = sizeof(struct wire_backup_schedule),
};

static const struct wire_field backup_result_fields[] = {
	[0] = {
		.name = "ended",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_backup_result, ended),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "error",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 300ULL,
		.offset = offsetof(struct wire_backup_result, error),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "complete",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_backup_result, complete),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "path",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 2048ULL,
		.offset = offsetof(struct wire_backup_result, path),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_backup_result_set = {
	.name = "backup-result",
	.fields = backup_result_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_backup_result),
};

static const struct wire_field desired_read_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_desired_read, seq),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_desired_read_set = {
	.name = "desired-read",
	.fields = desired_read_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_desired_read),
};

static const struct wire_field desired_follow_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_desired_follow, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "agent",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 15ULL,
		.offset = offsetof(struct wire_desired_follow, agent),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "addr",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_desired_follow, addr),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "origin",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_desired_follow, origin),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_desired_follow, version),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "saved",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_desired_follow, saved),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "busy",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 199ULL,
		.offset = offsetof(struct wire_desired_follow, busy),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_desired_follow_set = {
	.name = "desired-follow",
	.fields = desired_follow_fields,
	.n = 7,
	.required = 0x7fULL,
	.size = sizeof(struct wire_desired_follow),
};

static const struct wire_field desired_head_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_desired_head, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "origin",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_desired_head, origin),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_desired_head, version),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "machine",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 63ULL,
		.offset = offsetof(struct wire_desired_head, machine),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "fresh",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_desired_head, fresh),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_desired_head_set = {
	.name = "desired-head",
	.fields = desired_head_fields,
	.n = 5,
	.required = 0xfULL,
	.size = sizeof(struct wire_desired_head),
};

static const struct wire_field desired_part_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_desired_part, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 49152ULL,
		.offset = offsetof(struct wire_desired_part, data),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_desired_part_set = {
	.name = "desired-part",
	.fields = desired_part_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_desired_part),
};

static const struct wire_field desired_update_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_desired_update, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "changes",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_desired_change_set,
		.offset = offsetof(struct wire_desired_update, changes),
		.has = WIRE_HAS_NONE,
		.count_max = 64,
		.list = 0,
	},
};

const struct wire_set wire_desired_update_set = {
	.name = "desired-update",
	.fields = desired_update_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_desired_update),
};

static const struct wire_field desired_select_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_desired_select, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "agent",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 15ULL,
		.offset = offsetof(struct wire_desired_select, agent),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "query",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 4000ULL,
		.offset = offsetof(struct wire_desired_select, query),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_desired_select_set = {
	.name = "desired-select",
	.fields = desired_select_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_desired_select),
};

static const struct wire_field desired_ranked_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_desired_ranked, seq),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_desired_ranked_set = {
	.name = "desired-ranked",
	.fields = desired_ranked_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_desired_ranked),
};

const struct wire_msg wire_desired_read_msg = {
	.name = "desired-read",
	.doc = "Compare xosd's copy with the store",
	.set = &wire_desired_read_set,
	.type = WIRE_DESIRED_READ,
};

const struct wire_msg wire_desired_follow_msg = {
	.name = "desired-follow",
	.doc = "An agent reports its status, and waits up to a second for a later version",
	.set = &wire_desired_follow_set,
	.type = WIRE_DESIRED_FOLLOW,
};

const struct wire_msg wire_desired_head_msg = {
	.name = "desired-head",
	.doc = "Describes xosd's copy",
	.set = &wire_desired_head_set,
	.type = WIRE_DESIRED_HEAD,
};

const struct wire_msg wire_desired_part_msg = {
	.name = "desired-part",
	.doc = "The next bytes of the encoded state",
	.set = &wire_desired_part_set,
	.type = WIRE_DESIRED_PART,
};

const struct wire_msg wire_desired_update_msg = {
	.name = "desired-update",
	.doc = "Apply all changes or none; for administrators",
	.set = &wire_desired_update_set,
	.type = WIRE_DESIRED_UPDATE,
};

const struct wire_msg wire_desired_select_msg = {
	.name = "desired-select",
	.doc = "Find machines for a service",
	.set = &wire_desired_select_set,
	.type = WIRE_DESIRED_SELECT,
};

const struct wire_msg wire_desired_ranked_msg = {
	.name = "desired-ranked",
	.doc = "Precedes the machines of a desired-select whose query orders them",
	.set = &wire_desired_ranked_set,
	.type = WIRE_DESIRED_RANKED,
};
