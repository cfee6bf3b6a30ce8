// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/txn.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/txn.h>

#include <common/wire/codec.h>

const char *wire_txn_bulk_what_name(uint64_t value)
{
	switch (value) {
	case WIRE_TXN_BULK_WHAT_PREPARE:
		return "prepare";
	case WIRE_TXN_BULK_WHAT_FINAL:
		return "final";
	case WIRE_TXN_BULK_WHAT_RELEASE:
		return "release";
	case WIRE_TXN_BULK_WHAT_COMMIT:
		return "commit";
	case WIRE_TXN_BULK_WHAT_FORGET:
		return "forget";
	case WIRE_TXN_BULK_WHAT_INSTALL:
		return "install";
	default:
		return NULL;
	}
}

const char *wire_txn_what_name(uint64_t value)
{
	switch (value) {
	case WIRE_TXN_WHAT_CHECK:
		return "check";
	case WIRE_TXN_WHAT_PREPARE:
		return "prepare";
	case WIRE_TXN_WHAT_PROMISE:
		return "promise";
	case WIRE_TXN_WHAT_ACCEPT:
		return "accept";
	case WIRE_TXN_WHAT_DECIDE:
		return "decide";
	case WIRE_TXN_WHAT_FORGET:
		return "forget";
	default:
		return NULL;
	}
}

const char *wire_txn_state_name(uint64_t value)
{
	switch (value) {
	case WIRE_TXN_STATE_NONE:
		return "none";
	case WIRE_TXN_STATE_PREPARED:
		return "prepared";
	case WIRE_TXN_STATE_REFUSED:
		return "refused";
	case WIRE_TXN_STATE_BEHIND:
		return "behind";
	case WIRE_TXN_STATE_LOCKED:
		return "locked";
	case WIRE_TXN_STATE_OVERTAKEN:
		return "overtaken";
	case WIRE_TXN_STATE_COMMITTED:
		return "committed";
	case WIRE_TXN_STATE_DONE:
		return "done";
	case WIRE_TXN_STATE_ABORTED:
		return "aborted";
	default:
		return NULL;
	}
}

static const struct wire_field txn_part_fields[] = {
	[0] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_txn_part, key),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "write",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_part, write),
		.has = WIRE_HAS_NONE,
	},
};

WIRE_UNROLLED(txn_part)

const struct wire_set wire_txn_part_set = {
	.name = "txn-part",
	.encode = txn_part_encode,
	.decode_ordered = txn_part_decode,
	.fields = txn_part_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_txn_part),
};

static const struct wire_field txn_scope_fields[] = {
	[0] = {
		.name = "parts",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED | WIRE_F_LIST,
		.set = &wire_txn_part_set,
		.offset = offsetof(struct wire_txn_scope, parts),
		.has = WIRE_HAS_NONE,
		.count_max = 128,
		.list = 0,
	},
};

WIRE_UNROLLED(txn_scope)

const struct wire_set wire_txn_scope_set = {
	.name = "txn-scope",
	.encode = txn_scope_encode,
	.decode_ordered = txn_scope_decode,
	.fields = txn_scope_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_txn_scope),
};

static const struct wire_field txn_ask_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "part",
		.kind = WIRE_K_U16,
		.flags = WIRE_F_REQUIRED,
		.max = 65535ULL,
		.offset = offsetof(struct wire_txn_ask, part),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_txn_ask, class),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, epoch),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "what",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_txn_what_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_txn_ask, what),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, counter),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, writer),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_txn_ask, key),
		.has = WIRE_HAS_NONE,
	},
	[9] = {
		.name = "age",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, age),
		.has = offsetof(struct wire_txn_ask, has_age),
	},
	[10] = {
		.name = "round",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, round),
		.has = offsetof(struct wire_txn_ask, has_round),
	},
	[11] = {
		.name = "proposer",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, proposer),
		.has = offsetof(struct wire_txn_ask, has_proposer),
	},
	[12] = {
		.name = "abort",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, abort),
		.has = WIRE_HAS_NONE,
	},
	[13] = {
		.name = "read",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, read),
		.has = WIRE_HAS_NONE,
	},
	[14] = {
		.name = "want-counter",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, want_counter),
		.has = offsetof(struct wire_txn_ask, has_want_counter),
	},
	[15] = {
		.name = "want-writer",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, want_writer),
		.has = offsetof(struct wire_txn_ask, has_want_writer),
	},
	[16] = {
		.name = "write",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, write),
		.has = WIRE_HAS_NONE,
	},
	[17] = {
		.name = "tombstone",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, tombstone),
		.has = WIRE_HAS_NONE,
	},
	[18] = {
		.name = "value",
		.kind = WIRE_K_BYTES,
		.max = 65536ULL,
		.offset = offsetof(struct wire_txn_ask, value),
		.has = offsetof(struct wire_txn_ask, has_value),
	},
	[19] = {
		.name = "range",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, range),
		.has = WIRE_HAS_NONE,
	},
	[20] = {
		.name = "end",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_txn_ask, end),
		.has = offsetof(struct wire_txn_ask, has_end),
	},
	[21] = {
		.name = "digest",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, digest),
		.has = offsetof(struct wire_txn_ask, has_digest),
	},
	[22] = {
		.name = "scope",
		.kind = WIRE_K_BYTES,
		.max = 24576ULL,
		.offset = offsetof(struct wire_txn_ask, scope),
		.has = offsetof(struct wire_txn_ask, has_scope),
	},
	[23] = {
		.name = "barren",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, barren),
		.has = WIRE_HAS_NONE,
	},
	[24] = {
		.name = "final",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, final),
		.has = WIRE_HAS_NONE,
	},
	[25] = {
		.name = "managed",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, managed),
		.has = WIRE_HAS_NONE,
	},
	[26] = {
		.name = "clears",
		.kind = WIRE_K_U16,
		.max = 65535ULL,
		.offset = offsetof(struct wire_txn_ask, clears),
		.has = offsetof(struct wire_txn_ask, has_clears),
	},
	[27] = {
		.name = "release",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, release),
		.has = WIRE_HAS_NONE,
	},
	[28] = {
		.name = "lazy",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, lazy),
		.has = WIRE_HAS_NONE,
	},
	[29] = {
		.name = "delta",
		.kind = WIRE_K_BYTES,
		.max = 65536ULL,
		.offset = offsetof(struct wire_txn_ask, delta),
		.has = offsetof(struct wire_txn_ask, has_delta),
	},
	[30] = {
		.name = "delta-head",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_txn_ask, delta_head),
		.has = offsetof(struct wire_txn_ask, has_delta_head),
	},
	[31] = {
		.name = "delta-tail",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_txn_ask, delta_tail),
		.has = offsetof(struct wire_txn_ask, has_delta_tail),
	},
	[32] = {
		.name = "delta-sum",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_txn_ask, delta_sum),
		.has = offsetof(struct wire_txn_ask, has_delta_sum),
	},
	[33] = {
		.name = "takes-more",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, takes_more),
		.has = WIRE_HAS_NONE,
	},
	[34] = {
		.name = "spared",
		.kind = WIRE_K_BYTES,
		.max = 8ULL,
		.offset = offsetof(struct wire_txn_ask, spared),
		.has = offsetof(struct wire_txn_ask, has_spared),
	},
	[35] = {
		.name = "except",
		.kind = WIRE_K_BYTES,
		.max = 8ULL,
		.offset = offsetof(struct wire_txn_ask, except),
		.has = offsetof(struct wire_txn_ask, has_except),
	},
	[36] = {
		.name = "install",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_ask, install),
		.has = WIRE_HAS_NONE,
	},
	[37] = {
		.name = "nonce",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_ask, nonce),
		.has = offsetof(struct wire_txn_ask, has_nonce),
	},
};

WIRE_UNROLLED(txn_ask)

const struct wire_set wire_txn_ask_set = {
	.name = "txn-ask",
	.encode = txn_ask_encode,
	.decode_ordered = txn_ask_decode,
	.fields = txn_ask_fields,
	.n = 38,
	.required = 0x1ffULL,
	.size = sizeof(struct wire_txn_ask),
};

static const struct wire_field txn_answer_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_answer, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "part",
		.kind = WIRE_K_U16,
		.flags = WIRE_F_REQUIRED,
		.max = 65535ULL,
		.offset = offsetof(struct wire_txn_answer, part),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_txn_answer, class),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "status",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_dht_status_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_txn_answer, status),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_answer, epoch),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "what",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_txn_what_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_txn_answer, what),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "state",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_txn_state_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_txn_answer, state),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "seen",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_answer, seen),
		.has = offsetof(struct wire_txn_answer, has_seen),
	},
	[8] = {
		.name = "holder-age",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_answer, holder_age),
		.has = offsetof(struct wire_txn_answer, has_holder_age),
	},
	[9] = {
		.name = "holder-writer",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_answer, holder_writer),
		.has = offsetof(struct wire_txn_answer, has_holder_writer),
	},
	[10] = {
		.name = "round",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_answer, round),
		.has = offsetof(struct wire_txn_answer, has_round),
	},
	[11] = {
		.name = "accepted-round",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_answer, accepted_round),
		.has = offsetof(struct wire_txn_answer, has_accepted_round),
	},
	[12] = {
		.name = "accepted-proposer",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_answer, accepted_proposer),
		.has = offsetof(struct wire_txn_answer, has_accepted_proposer),
	},
	[13] = {
		.name = "abort",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_answer, abort),
		.has = WIRE_HAS_NONE,
	},
	[14] = {
		.name = "shut",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_answer, shut),
		.has = WIRE_HAS_NONE,
	},
	[15] = {
		.name = "hint",
		.kind = WIRE_K_NEST,
		.set = &wire_ring_peer_set,
		.offset = offsetof(struct wire_txn_answer, hint),
		.has = offsetof(struct wire_txn_answer, has_hint),
	},
	[16] = {
		.name = "epochs",
		.kind = WIRE_K_BYTES,
		.max = 56ULL,
		.offset = offsetof(struct wire_txn_answer, epochs),
		.has = offsetof(struct wire_txn_answer, has_epochs),
	},
	[17] = {
		.name = "unvoted",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_answer, unvoted),
		.has = WIRE_HAS_NONE,
	},
	[18] = {
		.name = "takes-final",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_answer, takes_final),
		.has = WIRE_HAS_NONE,
	},
	[19] = {
		.name = "given-up",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_answer, given_up),
		.has = WIRE_HAS_NONE,
	},
	[20] = {
		.name = "chunks",
		.kind = WIRE_K_U16,
		.max = 65535ULL,
		.offset = offsetof(struct wire_txn_answer, chunks),
		.has = offsetof(struct wire_txn_answer, has_chunks),
	},
	[21] = {
		.name = "more-parts",
		.kind = WIRE_K_U16,
		.max = 65535ULL,
		.offset = offsetof(struct wire_txn_answer, more_parts),
		.has = offsetof(struct wire_txn_answer, has_more_parts),
	},
	[22] = {
		.name = "crowded",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_answer, crowded),
		.has = WIRE_HAS_NONE,
	},
	[23] = {
		.name = "nonce",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_answer, nonce),
		.has = offsetof(struct wire_txn_answer, has_nonce),
	},
	[24] = {
		.name = "superseded",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_answer, superseded),
		.has = WIRE_HAS_NONE,
	},
	[25] = {
		.name = "latest",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_answer, latest),
		.has = offsetof(struct wire_txn_answer, has_latest),
	},
	[26] = {
		.name = "spares",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_answer, spares),
		.has = WIRE_HAS_NONE,
	},
};

WIRE_UNROLLED(txn_answer)

const struct wire_set wire_txn_answer_set = {
	.name = "txn-answer",
	.encode = txn_answer_encode,
	.decode_ordered = txn_answer_decode,
	.fields = txn_answer_fields,
	.n = 27,
	.required = 0x7fULL,
	.size = sizeof(struct wire_txn_answer),
};

static const struct wire_field txn_probe_fields[] = {
	[0] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_probe, counter),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_probe, writer),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_txn_probe_set = {
	.name = "txn-probe",
	.fields = txn_probe_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_txn_probe),
};

static const struct wire_field txn_probe_answer_fields[] = {
	[0] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_probe_answer, counter),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_probe_answer, writer),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "active",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_probe_answer, active),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_txn_probe_answer_set = {
	.name = "txn-probe-answer",
	.fields = txn_probe_answer_fields,
	.n = 3,
	.required = 0x3ULL,
	.size = sizeof(struct wire_txn_probe_answer),
};

static const struct wire_field txn_bulk_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_bulk, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_bulk, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_txn_bulk, class),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_bulk, epoch),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "what",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_txn_bulk_what_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_txn_bulk, what),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "lazy",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_txn_bulk, lazy),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "entries",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 196608ULL,
		.offset = offsetof(struct wire_txn_bulk, entries),
		.has = WIRE_HAS_NONE,
	},
};

WIRE_UNROLLED(txn_bulk)

const struct wire_set wire_txn_bulk_set = {
	.name = "txn-bulk",
	.encode = txn_bulk_encode,
	.decode_ordered = txn_bulk_decode,
	.fields = txn_bulk_fields,
	.n = 7,
	.required = 0x5fULL,
	.size = sizeof(struct wire_txn_bulk),
};

static const struct wire_field txn_bulk_answer_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_txn_bulk_answer, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_txn_bulk_answer, class),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "epochs",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 56ULL,
		.offset = offsetof(struct wire_txn_bulk_answer, epochs),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "done",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 32ULL,
		.offset = offsetof(struct wire_txn_bulk_answer, done),
		.has = WIRE_HAS_NONE,
	},
};

WIRE_UNROLLED(txn_bulk_answer)

const struct wire_set wire_txn_bulk_answer_set = {
	.name = "txn-bulk-answer",
	.encode = txn_bulk_answer_encode,
	.decode_ordered = txn_bulk_answer_decode,
	.fields = txn_bulk_answer_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_txn_bulk_answer),
};

const struct wire_msg wire_txn_ask_msg = {
	.name = "txn-ask",
	.doc = "Ask an owner for its share in the decision of a transaction",
	.set = &wire_txn_ask_set,
	.type = WIRE_TXN_ASK,
};

const struct wire_msg wire_txn_answer_msg = {
	.name = "txn-answer",
	.doc = "Answer to txn-ask; what it says is durable",
	.set = &wire_txn_answer_set,
	.type = WIRE_TXN_ANSWER,
};

const struct wire_msg wire_txn_probe_msg = {
	.name = "txn-probe",
	.doc = "An owner asks the manager of an anchored transaction whether it is still working on it",
	.set = &wire_txn_probe_set,
	.type = WIRE_TXN_PROBE,
};

const struct wire_msg wire_txn_probe_answer_msg = {
	.name = "txn-probe-answer",
	.doc = "Answer to txn-probe",
	.set = &wire_txn_probe_answer_set,
	.type = WIRE_TXN_PROBE_ANSWER,
};

const struct wire_msg wire_txn_bulk_msg = {
	.name = "txn-bulk",
	.doc = "The same request for many keys, of one or several transactions",
	.set = &wire_txn_bulk_set,
	.type = WIRE_TXN_BULK,
};

const struct wire_msg wire_txn_bulk_answer_msg = {
	.name = "txn-bulk-answer",
	.doc = "Answer to txn-bulk, except to final, forget and install; what it says is durable",
	.set = &wire_txn_bulk_answer_set,
	.type = WIRE_TXN_BULK_ANSWER,
};
