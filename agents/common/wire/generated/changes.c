// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/changes.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/changes.h>

static const struct wire_field changes_request_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_changes_request, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "stream",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_changes_request, stream),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "from",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_changes_request, from),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "to",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_changes_request, to),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_changes_request_set = {
	.name = "changes-request",
	.fields = changes_request_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_changes_request),
};

static const struct wire_field changes_report_fields[] = {
	[0] = {
		.name = "stream",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_changes_report, stream),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "sequence",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_changes_report, sequence),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "keys",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 8192ULL,
		.offset = offsetof(struct wire_changes_report, keys),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "response",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_changes_report, response),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "arc",
		.kind = WIRE_K_NEST,
		.set = &wire_ring_arc_set,
		.offset = offsetof(struct wire_changes_report, arc),
		.has = offsetof(struct wire_changes_report, has_arc),
	},
};

const struct wire_set wire_changes_report_set = {
	.name = "changes-report",
	.fields = changes_report_fields,
	.n = 5,
	.required = 0x7ULL,
	.size = sizeof(struct wire_changes_report),
};

static const struct wire_field changes_invalidate_fields[] = {
	[0] = {
		.name = "source",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_changes_invalidate, source),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "target",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_changes_invalidate, target),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "caller",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 64ULL,
		.offset = offsetof(struct wire_changes_invalidate, caller),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "admin",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_changes_invalidate, admin),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "sequence",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_changes_invalidate, sequence),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "names",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 131072ULL,
		.offset = offsetof(struct wire_changes_invalidate, names),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "all",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_changes_invalidate, all),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "heartbeat",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_changes_invalidate, heartbeat),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "last",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_changes_invalidate, last),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_changes_invalidate_set = {
	.name = "changes-invalidate",
	.fields = changes_invalidate_fields,
	.n = 9,
	.required = 0x37ULL,
	.size = sizeof(struct wire_changes_invalidate),
};

static const struct wire_field changes_target_fields[] = {
	[0] = {
		.name = "source",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_changes_target, source),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "found",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_changes_target, found),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_changes_target_set = {
	.name = "changes-target",
	.fields = changes_target_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_changes_target),
};

static const struct wire_field changes_flush_fields[] = {
	[0] = {
		.name = "ended",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_changes_flush, ended),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_changes_flush_set = {
	.name = "changes-flush",
	.fields = changes_flush_fields,
	.n = 1,
	.size = sizeof(struct wire_changes_flush),
};

const struct wire_msg wire_changes_request_msg = {
	.name = "changes-request",
	.doc = "Start or renew a stream of reports",
	.set = &wire_changes_request_set,
	.type = WIRE_CHANGES_REQUEST,
};

const struct wire_msg wire_changes_report_msg = {
	.name = "changes-report",
	.doc = "Versions that were committed at an owner since its previous report",
	.set = &wire_changes_report_set,
	.type = WIRE_CHANGES_REPORT,
};

const struct wire_msg wire_changes_invalidate_msg = {
	.name = "changes-invalidate",
	.doc = "For CLIENT TRACKING with REDIRECT to a client of another node",
	.set = &wire_changes_invalidate_set,
	.type = WIRE_CHANGES_INVALIDATE,
};

const struct wire_msg wire_changes_target_msg = {
	.name = "changes-target",
	.doc = "The response to a heartbeat",
	.set = &wire_changes_target_set,
	.type = WIRE_CHANGES_TARGET,
};

const struct wire_msg wire_changes_flush_msg = {
	.name = "changes-flush",
	.doc = "FLUSHDB or FLUSHALL invalidates the caches of all clients",
	.set = &wire_changes_flush_set,
	.type = WIRE_CHANGES_FLUSH,
};
