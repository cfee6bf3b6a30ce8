// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/copy.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/copy.h>

const char *wire_copy_kind_name(uint64_t value)
{
	switch (value) {
	case WIRE_COPY_KIND_RECORDS:
		return "records";
	case WIRE_COPY_KIND_DIGESTS:
		return "digests";
	case WIRE_COPY_KIND_RANGES:
		return "ranges";
	case WIRE_COPY_KIND_PROBE:
		return "probe";
	case WIRE_COPY_KIND_CHANGES:
		return "changes";
	case WIRE_COPY_KIND_EMPTY:
		return "empty";
	case WIRE_COPY_KIND_HELD:
		return "held";
	case WIRE_COPY_KIND_BROKEN:
		return "broken";
	default:
		return NULL;
	}
}

static const struct wire_field copy_request_fields[] = {
	[0] = {
		.name = "sequence",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_copy_request, sequence),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "kind",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_copy_kind_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_copy_request, kind),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "size",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_copy_request, size),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "credit",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_copy_request, credit),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "patience",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_copy_request, patience),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "run",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_copy_request, run),
		.has = offsetof(struct wire_copy_request, has_run),
	},
	[6] = {
		.name = "salt",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_copy_request, salt),
		.has = offsetof(struct wire_copy_request, has_salt),
	},
	[7] = {
		.name = "ranges",
		.kind = WIRE_K_BYTES,
		.max = 16384ULL,
		.offset = offsetof(struct wire_copy_request, ranges),
		.has = offsetof(struct wire_copy_request, has_ranges),
	},
	[8] = {
		.name = "hold",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_copy_request, hold),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_copy_request_set = {
	.name = "copy-request",
	.fields = copy_request_fields,
	.n = 9,
	.required = 0x1fULL,
	.size = sizeof(struct wire_copy_request),
};

static const struct wire_field copy_page_fields[] = {
	[0] = {
		.name = "sequence",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_copy_page, sequence),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "kind",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_copy_kind_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_copy_page, kind),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "from",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_copy_page, from),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "next",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_copy_page, next),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "changes-from",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_copy_page, changes_from),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "changes",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_copy_page, changes),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "service",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_copy_page, service),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "items",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 204800ULL,
		.offset = offsetof(struct wire_copy_page, items),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "last",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_copy_page, last),
		.has = WIRE_HAS_NONE,
	},
	[9] = {
		.name = "busy",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_copy_page, busy),
		.has = WIRE_HAS_NONE,
	},
	[10] = {
		.name = "full",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_copy_page, full),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_copy_page_set = {
	.name = "copy-page",
	.fields = copy_page_fields,
	.n = 11,
	.required = 0xffULL,
	.size = sizeof(struct wire_copy_page),
};
