// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/deploy.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/deploy.h>

static const struct wire_field deploy_member_fields[] = {
	[0] = {
		.name = "addr",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_deploy_member, addr),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "machine",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 63ULL,
		.offset = offsetof(struct wire_deploy_member, machine),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "in-roster",
		.kind = WIRE_K_U8,
		.max = 255ULL,
		.offset = offsetof(struct wire_deploy_member, in_roster),
		.has = offsetof(struct wire_deploy_member, has_in_roster),
	},
};

const struct wire_set wire_deploy_member_set = {
	.name = "deploy-member",
	.fields = deploy_member_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_deploy_member),
};

static const struct wire_field deploy_entry_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_entry, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "origin",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_entry, origin),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "members",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_deploy_member_set,
		.offset = offsetof(struct wire_deploy_entry, members),
		.has = WIRE_HAS_NONE,
		.count_max = 7,
		.list = 0,
	},
	[3] = {
		.name = "replicas",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 7ULL,
		.offset = offsetof(struct wire_deploy_entry, replicas),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "where",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 2048ULL,
		.offset = offsetof(struct wire_deploy_entry, where),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "moving",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_entry, moving),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "creator",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_deploy_entry, creator),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_entry_set = {
	.name = "deploy-entry",
	.fields = deploy_entry_fields,
	.n = 7,
	.required = 0x5bULL,
	.size = sizeof(struct wire_deploy_entry),
};

static const struct wire_field deploy_tombstone_fields[] = {
	[0] = {
		.name = "origin",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_tombstone, origin),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "superseded",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_tombstone, superseded),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_tombstone_set = {
	.name = "deploy-tombstone",
	.fields = deploy_tombstone_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_deploy_tombstone),
};

static const struct wire_field deploy_part_fields[] = {
	[0] = {
		.name = "file",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_deploy_part, file),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "size",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_part, size),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "offset",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_part, offset),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 98304ULL,
		.offset = offsetof(struct wire_deploy_part, data),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_part_set = {
	.name = "deploy-part",
	.fields = deploy_part_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_deploy_part),
};

static const struct wire_field deploy_query_fields[] = {
	[0] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_query, ticket),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_query, group),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 63ULL,
		.offset = offsetof(struct wire_deploy_query, name),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "file",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_deploy_query, file),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "load",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_query, load),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_query_set = {
	.name = "deploy-query",
	.fields = deploy_query_fields,
	.n = 5,
	.required = 0xfULL,
	.size = sizeof(struct wire_deploy_query),
};

static const struct wire_field deploy_status_fields[] = {
	[0] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_status, ticket),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_status, group),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "claiming",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_status, claiming),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "applied",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_status, applied),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "leader",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_status, leader),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "counts",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_status, counts),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "started",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_status, started),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "runs-file",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_status, runs_file),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "broken",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_status, broken),
		.has = WIRE_HAS_NONE,
	},
	[9] = {
		.name = "drained",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_status, drained),
		.has = WIRE_HAS_NONE,
	},
	[10] = {
		.name = "full",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_status, full),
		.has = WIRE_HAS_NONE,
	},
	[11] = {
		.name = "file-error",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_status, file_error),
		.has = WIRE_HAS_NONE,
	},
	[12] = {
		.name = "file-digest",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_status, file_digest),
		.has = WIRE_HAS_NONE,
	},
	[13] = {
		.name = "failure",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 400ULL,
		.offset = offsetof(struct wire_deploy_status, failure),
		.has = WIRE_HAS_NONE,
	},
	[14] = {
		.name = "hints",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_LIST,
		.offset = offsetof(struct wire_deploy_status, hints),
		.has = WIRE_HAS_NONE,
		.count_max = 7,
		.list = 0,
	},
};

const struct wire_set wire_deploy_status_set = {
	.name = "deploy-status",
	.fields = deploy_status_fields,
	.n = 15,
	.required = 0x380fULL,
	.size = sizeof(struct wire_deploy_status),
};

static const struct wire_field deploy_fetch_fields[] = {
	[0] = {
		.name = "file",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_deploy_fetch, file),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "offset",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_fetch, offset),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_fetch_set = {
	.name = "deploy-fetch",
	.fields = deploy_fetch_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_deploy_fetch),
};

static const struct wire_field deploy_orphan_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_orphan, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "replica",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_vn_member_set,
		.offset = offsetof(struct wire_deploy_orphan, replica),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "term",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_orphan, term),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "last",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_orphan, last),
		.has = offsetof(struct wire_deploy_orphan, has_last),
	},
	[4] = {
		.name = "relayed",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_orphan, relayed),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_orphan_set = {
	.name = "deploy-orphan",
	.fields = deploy_orphan_fields,
	.n = 5,
	.required = 0x7ULL,
	.size = sizeof(struct wire_deploy_orphan),
};

static const struct wire_field deploy_command_fields[] = {
	[0] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_command, ticket),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "request",
		.kind = WIRE_K_BYTES,
		.max = 4096ULL,
		.offset = offsetof(struct wire_deploy_command, request),
		.has = offsetof(struct wire_deploy_command, has_request),
	},
};

const struct wire_set wire_deploy_command_set = {
	.name = "deploy-command",
	.fields = deploy_command_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_deploy_command),
};

static const struct wire_field deploy_response_fields[] = {
	[0] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_response, ticket),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "message",
		.kind = WIRE_K_BYTES,
		.max = 131072ULL,
		.offset = offsetof(struct wire_deploy_response, message),
		.has = offsetof(struct wire_deploy_response, has_message),
	},
};

const struct wire_set wire_deploy_response_set = {
	.name = "deploy-response",
	.fields = deploy_response_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_deploy_response),
};

static const struct wire_field deploy_data_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_data, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "part",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_deploy_part_set,
		.offset = offsetof(struct wire_deploy_data, part),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_data_set = {
	.name = "deploy-data",
	.fields = deploy_data_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_deploy_data),
};

static const struct wire_field deploy_download_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_download, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_deploy_download, name),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "file",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_deploy_download, file),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "offset",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_download, offset),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "at",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_deploy_download, at),
		.has = offsetof(struct wire_deploy_download, has_at),
	},
};

const struct wire_set wire_deploy_download_set = {
	.name = "deploy-download",
	.fields = deploy_download_fields,
	.n = 5,
	.required = 0xfULL,
	.size = sizeof(struct wire_deploy_download),
};

static const struct wire_field deploy_import_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_import, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_deploy_import, name),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "file",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_deploy_import, file),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_import_set = {
	.name = "deploy-import",
	.fields = deploy_import_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_deploy_import),
};

static const struct wire_field deploy_create_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_create, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "about",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_vn_about_set,
		.offset = offsetof(struct wire_deploy_create, about),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "replicas",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 7ULL,
		.offset = offsetof(struct wire_deploy_create, replicas),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "where",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 2048ULL,
		.offset = offsetof(struct wire_deploy_create, where),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "wait-ms",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_create, wait_ms),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_create_set = {
	.name = "deploy-create",
	.fields = deploy_create_fields,
	.n = 5,
	.required = 0x1fULL,
	.size = sizeof(struct wire_deploy_create),
};

static const struct wire_field deploy_place_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_place, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_deploy_place, name),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "replicas",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 7ULL,
		.offset = offsetof(struct wire_deploy_place, replicas),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "where",
		.kind = WIRE_K_STRING,
		.max = 2048ULL,
		.offset = offsetof(struct wire_deploy_place, where),
		.has = offsetof(struct wire_deploy_place, has_where),
	},
};

const struct wire_set wire_deploy_place_set = {
	.name = "deploy-place",
	.fields = deploy_place_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_deploy_place),
};

static const struct wire_field deploy_placed_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_placed, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "version",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_placed, version),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_placed_set = {
	.name = "deploy-placed",
	.fields = deploy_placed_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_deploy_placed),
};

static const struct wire_field deploy_describe_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_describe, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_deploy_describe, name),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "item",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_describe, item),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_describe_set = {
	.name = "deploy-describe",
	.fields = deploy_describe_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_deploy_describe),
};

static const struct wire_field deploy_info_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_info, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "at",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_deploy_info, at),
		.has = offsetof(struct wire_deploy_info, has_at),
	},
	[2] = {
		.name = "file",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_deploy_info, file),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "snapshot-file",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_deploy_info, snapshot_file),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "replicas",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_info, replicas),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "where",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 2048ULL,
		.offset = offsetof(struct wire_deploy_info, where),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "settled",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_deploy_info, settled),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "started",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_deploy_info, started),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "failure",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 400ULL,
		.offset = offsetof(struct wire_deploy_info, failure),
		.has = WIRE_HAS_NONE,
	},
	[9] = {
		.name = "problem",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 400ULL,
		.offset = offsetof(struct wire_deploy_info, problem),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_info_set = {
	.name = "deploy-info",
	.fields = deploy_info_fields,
	.n = 10,
	.required = 0x37dULL,
	.size = sizeof(struct wire_deploy_info),
};

static const struct wire_field deploy_list_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_list, seq),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_list_set = {
	.name = "deploy-list",
	.fields = deploy_list_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_deploy_list),
};

static const struct wire_field deploy_name_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_deploy_name, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_deploy_name, name),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_deploy_name_set = {
	.name = "deploy-name",
	.fields = deploy_name_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_deploy_name),
};

const struct wire_msg wire_deploy_query_msg = {
	.name = "deploy-query",
	.doc = "Requests a deploy-status",
	.set = &wire_deploy_query_set,
	.type = WIRE_DEPLOY_QUERY,
};

const struct wire_msg wire_deploy_status_msg = {
	.name = "deploy-status",
	.doc = "The state of a vnoded and of one of its replicas",
	.set = &wire_deploy_status_set,
	.type = WIRE_DEPLOY_STATUS,
};

const struct wire_msg wire_deploy_fetch_msg = {
	.name = "deploy-fetch",
	.doc = "Requests a deploy-data",
	.set = &wire_deploy_fetch_set,
	.type = WIRE_DEPLOY_FETCH,
};

const struct wire_msg wire_deploy_orphan_msg = {
	.name = "deploy-orphan",
	.doc = "A replica without a leader asks whether it is still a member",
	.set = &wire_deploy_orphan_set,
	.type = WIRE_DEPLOY_ORPHAN,
};

const struct wire_msg wire_deploy_command_msg = {
	.name = "deploy-command",
	.doc = "A control request that the sender has authorised, for a vnoded that has a replica",
	.set = &wire_deploy_command_set,
	.type = WIRE_DEPLOY_COMMAND,
};

const struct wire_msg wire_deploy_response_msg = {
	.name = "deploy-response",
	.doc = "One message of the response to a deploy-command",
	.set = &wire_deploy_response_set,
	.type = WIRE_DEPLOY_RESPONSE,
};

const struct wire_msg wire_deploy_data_msg = {
	.name = "deploy-data",
	.doc = "Part of a service file",
	.set = &wire_deploy_data_set,
	.type = WIRE_DEPLOY_DATA,
};

const struct wire_msg wire_deploy_download_msg = {
	.name = "deploy-download",
	.doc = "Read a service file of a virtual node",
	.set = &wire_deploy_download_set,
	.type = WIRE_DEPLOY_DOWNLOAD,
};

const struct wire_msg wire_deploy_import_msg = {
	.name = "deploy-import",
	.doc = "Make a file of the service directory available by its hash",
	.set = &wire_deploy_import_set,
	.type = WIRE_DEPLOY_IMPORT,
};

const struct wire_msg wire_deploy_create_msg = {
	.name = "deploy-create",
	.doc = "Select machines and create a virtual node on them",
	.set = &wire_deploy_create_set,
	.type = WIRE_DEPLOY_CREATE,
};

const struct wire_msg wire_deploy_place_msg = {
	.name = "deploy-place",
	.doc = "Change the placement",
	.set = &wire_deploy_place_set,
	.type = WIRE_DEPLOY_PLACE,
};

const struct wire_msg wire_deploy_placed_msg = {
	.name = "deploy-placed",
	.doc = "The new placement is stored",
	.set = &wire_deploy_placed_set,
	.type = WIRE_DEPLOY_PLACED,
};

const struct wire_msg wire_deploy_describe_msg = {
	.name = "deploy-describe",
	.doc = "Requests a deploy-info from the leader, or from another replica if there is no leader",
	.set = &wire_deploy_describe_set,
	.type = WIRE_DEPLOY_DESCRIBE,
};

const struct wire_msg wire_deploy_info_msg = {
	.name = "deploy-info",
	.doc = "The files and the placement of a virtual node; also a record of a backup",
	.set = &wire_deploy_info_set,
	.type = WIRE_DEPLOY_INFO,
};

const struct wire_msg wire_deploy_list_msg = {
	.name = "deploy-list",
	.doc = "Requests a deploy-name for each virtual node that is registered in the grid or has a replica here",
	.set = &wire_deploy_list_set,
	.type = WIRE_DEPLOY_LIST,
};

const struct wire_msg wire_deploy_name_msg = {
	.name = "deploy-name",
	.doc = "A virtual node",
	.set = &wire_deploy_name_set,
	.type = WIRE_DEPLOY_NAME,
};
