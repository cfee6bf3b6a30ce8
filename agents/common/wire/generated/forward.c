// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/forward.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/forward.h>

static const struct wire_field forward_step_fields[] = {
	[0] = {
		.name = "kind",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 6ULL,
		.offset = offsetof(struct wire_forward_step, kind),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "value",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 16384ULL,
		.offset = offsetof(struct wire_forward_step, value),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "expect",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 16384ULL,
		.offset = offsetof(struct wire_forward_step, expect),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "number",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_forward_step, number),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "absent",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_forward_step, absent),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "decode",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_forward_step, decode),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_forward_step_set = {
	.name = "forward-step",
	.fields = forward_step_fields,
	.n = 6,
	.required = 0xfULL,
	.size = sizeof(struct wire_forward_step),
};

static const struct wire_field forward_result_fields[] = {
	[0] = {
		.name = "error",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_forward_result, error),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "number",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_forward_result, number),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_forward_result, counter),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_forward_result, writer),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "superseded",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_forward_result, superseded),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "value",
		.kind = WIRE_K_BYTES,
		.max = 16384ULL,
		.offset = offsetof(struct wire_forward_result, value),
		.has = offsetof(struct wire_forward_result, has_value),
	},
};

const struct wire_set wire_forward_result_set = {
	.name = "forward-result",
	.fields = forward_result_fields,
	.n = 6,
	.required = 0x1fULL,
	.size = sizeof(struct wire_forward_result),
};

static const struct wire_field forward_command_fields[] = {
	[0] = {
		.name = "db",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_forward_command, db),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "proto",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.min = 2,
		.max = 3ULL,
		.offset = offsetof(struct wire_forward_command, proto),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "argc",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_forward_command, argc),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "queued",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_forward_command, queued),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_forward_command_set = {
	.name = "forward-command",
	.fields = forward_command_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_forward_command),
};

static const struct wire_field forward_probe_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_forward_probe, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "kind",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 1ULL,
		.offset = offsetof(struct wire_forward_probe, kind),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_forward_probe, key),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_forward_probe_set = {
	.name = "forward-probe",
	.fields = forward_probe_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_forward_probe),
};

static const struct wire_field forward_offer_fields[] = {
	[0] = {
		.name = "kind",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 1ULL,
		.offset = offsetof(struct wire_forward_offer, kind),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_forward_offer, key),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_forward_offer, class),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "distance-us",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_forward_offer, distance_us),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_forward_offer_set = {
	.name = "forward-offer",
	.fields = forward_offer_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_forward_offer),
};

static const struct wire_field forward_request_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_forward_request, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "kind",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 1ULL,
		.offset = offsetof(struct wire_forward_request, kind),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_forward_request, key),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "nonce",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_forward_request, nonce),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "until",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_forward_request, until),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "operations",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 16384ULL,
		.offset = offsetof(struct wire_forward_request, operations),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_forward_request_set = {
	.name = "forward-request",
	.fields = forward_request_fields,
	.n = 6,
	.required = 0x3fULL,
	.size = sizeof(struct wire_forward_request),
};

static const struct wire_field forward_response_fields[] = {
	[0] = {
		.name = "nonce",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_forward_response, nonce),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "results",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 16384ULL,
		.offset = offsetof(struct wire_forward_response, results),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_forward_response, counter),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_forward_response, writer),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "shared",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_forward_response, shared),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_forward_response_set = {
	.name = "forward-response",
	.fields = forward_response_fields,
	.n = 5,
	.required = 0xfULL,
	.size = sizeof(struct wire_forward_response),
};

const struct wire_msg wire_forward_probe_msg = {
	.name = "forward-probe",
	.doc = "Ask an owner of a key whether it would coordinate the writes",
	.set = &wire_forward_probe_set,
	.type = WIRE_FORWARD_PROBE,
};

const struct wire_msg wire_forward_offer_msg = {
	.name = "forward-offer",
	.doc = "The response to forward-probe",
	.set = &wire_forward_offer_set,
	.type = WIRE_FORWARD_OFFER,
};

const struct wire_msg wire_forward_request_msg = {
	.name = "forward-request",
	.doc = "Execute operations on one key, and commit their results as a receipt in the same transaction",
	.set = &wire_forward_request_set,
	.type = WIRE_FORWARD_REQUEST,
};

const struct wire_msg wire_forward_response_msg = {
	.name = "forward-response",
	.doc = "The response to forward-request",
	.set = &wire_forward_response_set,
	.type = WIRE_FORWARD_RESPONSE,
};
