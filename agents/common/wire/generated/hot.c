// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/hot.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/hot.h>

static const struct wire_field hot_session_fields[] = {
	[0] = {
		.name = "number",
		.kind = WIRE_K_U16,
		.flags = WIRE_F_REQUIRED,
		.max = 65535ULL,
		.offset = offsetof(struct wire_hot_session, number),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "secret",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 48ULL,
		.offset = offsetof(struct wire_hot_session, secret),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "id-key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_hot_session, id_key),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "lifetime-ms",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_hot_session, lifetime_ms),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_hot_session_set = {
	.name = "hot-session",
	.fields = hot_session_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_hot_session),
};

static const struct wire_field hot_open_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_hot_open, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_hot_open, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "aead",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_hot_open, aead),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_hot_open_set = {
	.name = "hot-open",
	.fields = hot_open_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_hot_open),
};

static const struct wire_field hot_open_answer_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_hot_open_answer, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "session",
		.kind = WIRE_K_NEST,
		.set = &wire_hot_session_set,
		.offset = offsetof(struct wire_hot_open_answer, session),
		.has = offsetof(struct wire_hot_open_answer, has_session),
	},
	[2] = {
		.name = "aead-session",
		.kind = WIRE_K_NEST,
		.set = &wire_hot_session_set,
		.offset = offsetof(struct wire_hot_open_answer, aead_session),
		.has = offsetof(struct wire_hot_open_answer, has_aead_session),
	},
};

const struct wire_set wire_hot_open_answer_set = {
	.name = "hot-open-answer",
	.fields = hot_open_answer_fields,
	.n = 3,
	.required = 0x1ULL,
	.size = sizeof(struct wire_hot_open_answer),
};

static const struct wire_field hot_admit_fields[] = {
	[0] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_hot_admit, key),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_hot_admit_set = {
	.name = "hot-admit",
	.fields = hot_admit_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_hot_admit),
};

const struct wire_msg wire_hot_open_msg = {
	.name = "hot-open",
	.doc = "Request a session",
	.set = &wire_hot_open_set,
	.type = WIRE_HOT_OPEN,
};

const struct wire_msg wire_hot_open_answer_msg = {
	.name = "hot-open-answer",
	.doc = "Answer to hot-open",
	.set = &wire_hot_open_answer_set,
	.type = WIRE_HOT_OPEN_ANSWER,
};

const struct wire_msg wire_hot_admit_msg = {
	.name = "hot-admit",
	.doc = "The sender reads a key often and has missed it in the kernel's table",
	.set = &wire_hot_admit_set,
	.type = WIRE_HOT_ADMIT,
};
