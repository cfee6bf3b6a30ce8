// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/kv.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/kv.h>

#include <common/wire/codec.h>

static const struct wire_field kv_requests_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_kv_requests, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "sent",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_kv_requests, sent),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "entries",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 98304ULL,
		.offset = offsetof(struct wire_kv_requests, entries),
		.has = WIRE_HAS_NONE,
	},
};

WIRE_UNROLLED(kv_requests)

const struct wire_set wire_kv_requests_set = {
	.name = "kv-requests",
	.encode = kv_requests_encode,
	.decode_ordered = kv_requests_decode,
	.fields = kv_requests_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_kv_requests),
};

static const struct wire_field kv_results_fields[] = {
	[0] = {
		.name = "served",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_kv_results, served),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "synced",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_kv_results, synced),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "entries",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 98304ULL,
		.offset = offsetof(struct wire_kv_results, entries),
		.has = WIRE_HAS_NONE,
	},
};

WIRE_UNROLLED(kv_results)

const struct wire_set wire_kv_results_set = {
	.name = "kv-results",
	.encode = kv_results_encode,
	.decode_ordered = kv_results_decode,
	.fields = kv_results_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_kv_results),
};

const struct wire_msg wire_kv_requests_msg = {
	.name = "kv-requests",
	.doc = "Requests for any keys, of any reads and transactions",
	.set = &wire_kv_requests_set,
	.type = WIRE_KV_REQUESTS,
};

const struct wire_msg wire_kv_results_msg = {
	.name = "kv-results",
	.doc = "Results of entries of one or several kv-requests, in any order",
	.set = &wire_kv_results_set,
	.type = WIRE_KV_RESULTS,
};
