// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/dht.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/dht.h>

#include <common/wire/codec.h>

const char *wire_dht_vote_state_name(uint64_t value)
{
	switch (value) {
	case WIRE_DHT_VOTE_STATE_NONE:
		return "none";
	case WIRE_DHT_VOTE_STATE_PREPARED:
		return "prepared";
	case WIRE_DHT_VOTE_STATE_COMMITTED:
		return "committed";
	case WIRE_DHT_VOTE_STATE_ABORTED:
		return "aborted";
	case WIRE_DHT_VOTE_STATE_HELD:
		return "held";
	default:
		return NULL;
	}
}

const char *wire_dht_status_name(uint64_t value)
{
	switch (value) {
	case WIRE_DHT_STATUS_OK:
		return "ok";
	case WIRE_DHT_STATUS_INCOMPLETE:
		return "incomplete";
	case WIRE_DHT_STATUS_NOT_OWNER:
		return "not-owner";
	case WIRE_DHT_STATUS_MOVING:
		return "moving";
	case WIRE_DHT_STATUS_STALE:
		return "stale";
	case WIRE_DHT_STATUS_BUSY:
		return "busy";
	case WIRE_DHT_STATUS_NO_LEASE:
		return "no-lease";
	case WIRE_DHT_STATUS_RECOVERING:
		return "recovering";
	default:
		return NULL;
	}
}

static const struct wire_field dht_record_fields[] = {
	[0] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_record, counter),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_record, writer),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "tombstone",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_record, tombstone),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "value",
		.kind = WIRE_K_BYTES,
		.max = 65536ULL,
		.offset = offsetof(struct wire_dht_record, value),
		.has = offsetof(struct wire_dht_record, has_value),
	},
};

WIRE_UNROLLED(dht_record)

const struct wire_set wire_dht_record_set = {
	.name = "dht-record",
	.encode = dht_record_encode,
	.decode_ordered = dht_record_decode,
	.fields = dht_record_fields,
	.n = 4,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dht_record),
};

static const struct wire_field dht_vote_fields[] = {
	[0] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_vote, counter),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_vote, writer),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "state",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_dht_vote_state_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_dht_vote, state),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "age",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_vote, age),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "round",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_vote, round),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "proposer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_vote, proposer),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "accepted-round",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_vote, accepted_round),
		.has = offsetof(struct wire_dht_vote, has_accepted_round),
	},
	[7] = {
		.name = "accepted-proposer",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_vote, accepted_proposer),
		.has = offsetof(struct wire_dht_vote, has_accepted_proposer),
	},
	[8] = {
		.name = "abort",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_vote, abort),
		.has = WIRE_HAS_NONE,
	},
	[9] = {
		.name = "write",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_vote, write),
		.has = WIRE_HAS_NONE,
	},
	[10] = {
		.name = "tombstone",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_vote, tombstone),
		.has = WIRE_HAS_NONE,
	},
	[11] = {
		.name = "value",
		.kind = WIRE_K_BYTES,
		.max = 65536ULL,
		.offset = offsetof(struct wire_dht_vote, value),
		.has = offsetof(struct wire_dht_vote, has_value),
	},
	[12] = {
		.name = "range",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_vote, range),
		.has = WIRE_HAS_NONE,
	},
	[13] = {
		.name = "end",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_vote, end),
		.has = offsetof(struct wire_dht_vote, has_end),
	},
	[14] = {
		.name = "scope",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 24576ULL,
		.offset = offsetof(struct wire_dht_vote, scope),
		.has = WIRE_HAS_NONE,
	},
	[15] = {
		.name = "voters",
		.kind = WIRE_K_U8,
		.max = 255ULL,
		.offset = offsetof(struct wire_dht_vote, voters),
		.has = offsetof(struct wire_dht_vote, has_voters),
	},
	[16] = {
		.name = "copy",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_vote, copy),
		.has = offsetof(struct wire_dht_vote, has_copy),
	},
	[17] = {
		.name = "unsure",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_vote, unsure),
		.has = WIRE_HAS_NONE,
	},
	[18] = {
		.name = "managed",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_vote, managed),
		.has = WIRE_HAS_NONE,
	},
};

WIRE_UNROLLED(dht_vote)

const struct wire_set wire_dht_vote_set = {
	.name = "dht-vote",
	.encode = dht_vote_encode,
	.decode_ordered = dht_vote_decode,
	.fields = dht_vote_fields,
	.n = 19,
	.required = 0x403fULL,
	.size = sizeof(struct wire_dht_vote),
};

static const struct wire_field dht_stored_fields[] = {
	[0] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_stored, counter),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_stored, writer),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "tombstone",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_stored, tombstone),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "value",
		.kind = WIRE_K_BYTES,
		.max = 65536ULL,
		.offset = offsetof(struct wire_dht_stored, value),
		.has = offsetof(struct wire_dht_stored, has_value),
	},
	[4] = {
		.name = "floor",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_stored, floor),
		.has = offsetof(struct wire_dht_stored, has_floor),
	},
	[5] = {
		.name = "lost",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_stored, lost),
		.has = offsetof(struct wire_dht_stored, has_lost),
	},
	[6] = {
		.name = "votes",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_dht_vote_set,
		.offset = offsetof(struct wire_dht_stored, votes),
		.has = WIRE_HAS_NONE,
		.count_max = 32,
		.list = 0,
	},
	[7] = {
		.name = "aborted",
		.kind = WIRE_K_BYTES,
		.max = 512ULL,
		.offset = offsetof(struct wire_dht_stored, aborted),
		.has = offsetof(struct wire_dht_stored, has_aborted),
	},
	[8] = {
		.name = "given-up",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_stored, given_up),
		.has = offsetof(struct wire_dht_stored, has_given_up),
	},
};

WIRE_UNROLLED(dht_stored)

const struct wire_set wire_dht_stored_set = {
	.name = "dht-stored",
	.encode = dht_stored_encode,
	.decode_ordered = dht_stored_decode,
	.fields = dht_stored_fields,
	.n = 9,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dht_stored),
};

static const struct wire_field dht_entry_fields[] = {
	[0] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_entry, key),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "record",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_dht_record_set,
		.offset = offsetof(struct wire_dht_entry, record),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "unsynced",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_entry, unsynced),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "in-doubt",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_entry, in_doubt),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "whole-len",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dht_entry, whole_len),
		.has = offsetof(struct wire_dht_entry, has_whole_len),
	},
};

WIRE_UNROLLED(dht_entry)

const struct wire_set wire_dht_entry_set = {
	.name = "dht-entry",
	.encode = dht_entry_encode,
	.decode_ordered = dht_entry_decode,
	.fields = dht_entry_fields,
	.n = 5,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dht_entry),
};

static const struct wire_field dht_part_fields[] = {
	[0] = {
		.name = "end",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_part, end),
		.has = offsetof(struct wire_dht_part, has_end),
	},
	[1] = {
		.name = "digest",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_part, digest),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dht_part_set = {
	.name = "dht-part",
	.fields = dht_part_fields,
	.n = 2,
	.required = 0x2ULL,
	.size = sizeof(struct wire_dht_part),
};

static const struct wire_field dht_seen_fields[] = {
	[0] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_seen, key),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_seen, counter),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_seen, writer),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dht_seen_set = {
	.name = "dht-seen",
	.fields = dht_seen_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_dht_seen),
};

static const struct wire_field dht_read_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_read, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_read, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_dht_read, class),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_read, epoch),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_read, key),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "version-only",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_read, version_only),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "at",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_read, at),
		.has = offsetof(struct wire_dht_read, has_at),
	},
	[7] = {
		.name = "waits",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_read, waits),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "age",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_read, age),
		.has = offsetof(struct wire_dht_read, has_age),
	},
	[9] = {
		.name = "chunks",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_read, chunks),
		.has = WIRE_HAS_NONE,
	},
	[10] = {
		.name = "value-max",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dht_read, value_max),
		.has = offsetof(struct wire_dht_read, has_value_max),
	},
	[11] = {
		.name = "turn-us",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dht_read, turn_us),
		.has = offsetof(struct wire_dht_read, has_turn_us),
	},
};

WIRE_UNROLLED(dht_read)

const struct wire_set wire_dht_read_set = {
	.name = "dht-read",
	.encode = dht_read_encode,
	.decode_ordered = dht_read_decode,
	.fields = dht_read_fields,
	.n = 12,
	.required = 0x1fULL,
	.size = sizeof(struct wire_dht_read),
};

static const struct wire_field dht_read_answer_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_read_answer, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_dht_read_answer, class),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "status",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_dht_status_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_dht_read_answer, status),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_read_answer, epoch),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "record",
		.kind = WIRE_K_NEST,
		.set = &wire_dht_record_set,
		.offset = offsetof(struct wire_dht_read_answer, record),
		.has = offsetof(struct wire_dht_read_answer, has_record),
	},
	[5] = {
		.name = "unsynced",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_read_answer, unsynced),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "hint",
		.kind = WIRE_K_NEST,
		.set = &wire_ring_peer_set,
		.offset = offsetof(struct wire_dht_read_answer, hint),
		.has = offsetof(struct wire_dht_read_answer, has_hint),
	},
	[7] = {
		.name = "in-doubt",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_read_answer, in_doubt),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "epochs",
		.kind = WIRE_K_BYTES,
		.max = 56ULL,
		.offset = offsetof(struct wire_dht_read_answer, epochs),
		.has = offsetof(struct wire_dht_read_answer, has_epochs),
	},
	[9] = {
		.name = "given-up",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_read_answer, given_up),
		.has = WIRE_HAS_NONE,
	},
	[10] = {
		.name = "guarded",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_read_answer, guarded),
		.has = WIRE_HAS_NONE,
	},
};

WIRE_UNROLLED(dht_read_answer)

const struct wire_set wire_dht_read_answer_set = {
	.name = "dht-read-answer",
	.encode = dht_read_answer_encode,
	.decode_ordered = dht_read_answer_decode,
	.fields = dht_read_answer_fields,
	.n = 11,
	.required = 0xfULL,
	.size = sizeof(struct wire_dht_read_answer),
};

static const struct wire_field dht_write_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_write, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_write, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_dht_write, class),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_write, epoch),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_write, key),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "record",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_dht_record_set,
		.offset = offsetof(struct wire_dht_write, record),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dht_write_set = {
	.name = "dht-write",
	.fields = dht_write_fields,
	.n = 6,
	.required = 0x3fULL,
	.size = sizeof(struct wire_dht_write),
};

static const struct wire_field dht_write_answer_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_write_answer, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_dht_write_answer, class),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "status",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_dht_status_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_dht_write_answer, status),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_write_answer, epoch),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "hint",
		.kind = WIRE_K_NEST,
		.set = &wire_ring_peer_set,
		.offset = offsetof(struct wire_dht_write_answer, hint),
		.has = offsetof(struct wire_dht_write_answer, has_hint),
	},
	[5] = {
		.name = "epochs",
		.kind = WIRE_K_BYTES,
		.max = 56ULL,
		.offset = offsetof(struct wire_dht_write_answer, epochs),
		.has = offsetof(struct wire_dht_write_answer, has_epochs),
	},
};

const struct wire_set wire_dht_write_answer_set = {
	.name = "dht-write-answer",
	.fields = dht_write_answer_fields,
	.n = 6,
	.required = 0xfULL,
	.size = sizeof(struct wire_dht_write_answer),
};

static const struct wire_field dht_scan_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_scan, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_scan, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_dht_scan, class),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_scan, epoch),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "from",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_scan, from),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "to",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_scan, to),
		.has = offsetof(struct wire_dht_scan, has_to),
	},
	[6] = {
		.name = "limit",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dht_scan, limit),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "room",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dht_scan, room),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "at",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_scan, at),
		.has = offsetof(struct wire_dht_scan, has_at),
	},
	[9] = {
		.name = "chunks",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_scan, chunks),
		.has = WIRE_HAS_NONE,
	},
	[10] = {
		.name = "listing",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_scan, listing),
		.has = WIRE_HAS_NONE,
	},
	[11] = {
		.name = "repair-from",
		.kind = WIRE_K_U8,
		.max = 6ULL,
		.offset = offsetof(struct wire_dht_scan, repair_from),
		.has = offsetof(struct wire_dht_scan, has_repair_from),
	},
};

const struct wire_set wire_dht_scan_set = {
	.name = "dht-scan",
	.fields = dht_scan_fields,
	.n = 12,
	.required = 0xdfULL,
	.size = sizeof(struct wire_dht_scan),
};

static const struct wire_field dht_scan_answer_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_scan_answer, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_dht_scan_answer, class),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "status",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_dht_status_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_dht_scan_answer, status),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_scan_answer, epoch),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "items",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_dht_entry_set,
		.offset = offsetof(struct wire_dht_scan_answer, items),
		.has = WIRE_HAS_NONE,
		.count_max = 1024,
		.list = 0,
	},
	[5] = {
		.name = "next",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_scan_answer, next),
		.has = offsetof(struct wire_dht_scan_answer, has_next),
	},
	[6] = {
		.name = "hint",
		.kind = WIRE_K_NEST,
		.set = &wire_ring_peer_set,
		.offset = offsetof(struct wire_dht_scan_answer, hint),
		.has = offsetof(struct wire_dht_scan_answer, has_hint),
	},
	[7] = {
		.name = "epochs",
		.kind = WIRE_K_BYTES,
		.max = 56ULL,
		.offset = offsetof(struct wire_dht_scan_answer, epochs),
		.has = offsetof(struct wire_dht_scan_answer, has_epochs),
	},
};

const struct wire_set wire_dht_scan_answer_set = {
	.name = "dht-scan-answer",
	.fields = dht_scan_answer_fields,
	.n = 8,
	.required = 0xfULL,
	.size = sizeof(struct wire_dht_scan_answer),
};

static const struct wire_field dht_compare_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_compare, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_compare, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_dht_compare, class),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "seed",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_compare, seed),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "from",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_compare, from),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "parts",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_dht_part_set,
		.offset = offsetof(struct wire_dht_compare, parts),
		.has = WIRE_HAS_NONE,
		.count_max = 16,
		.list = 0,
	},
};

const struct wire_set wire_dht_compare_set = {
	.name = "dht-compare",
	.fields = dht_compare_fields,
	.n = 6,
	.required = 0x1fULL,
	.size = sizeof(struct wire_dht_compare),
};

static const struct wire_field dht_compare_answer_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_compare_answer, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "status",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_dht_status_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_dht_compare_answer, status),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "parts",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dht_compare_answer, parts),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "differ",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_dht_compare_answer, differ),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dht_compare_answer_set = {
	.name = "dht-compare-answer",
	.fields = dht_compare_answer_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_dht_compare_answer),
};

static const struct wire_field dht_newer_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_newer, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_newer, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_dht_newer, class),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "from",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_newer, from),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "to",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_newer, to),
		.has = offsetof(struct wire_dht_newer, has_to),
	},
	[5] = {
		.name = "seen",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_dht_seen_set,
		.offset = offsetof(struct wire_dht_newer, seen),
		.has = WIRE_HAS_NONE,
		.count_max = 64,
		.list = 0,
	},
	[6] = {
		.name = "bytes",
		.kind = WIRE_K_U32,
		.max = 65536ULL,
		.offset = offsetof(struct wire_dht_newer, bytes),
		.has = offsetof(struct wire_dht_newer, has_bytes),
	},
	[7] = {
		.name = "split",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_newer, split),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dht_newer_set = {
	.name = "dht-newer",
	.fields = dht_newer_fields,
	.n = 8,
	.required = 0xfULL,
	.size = sizeof(struct wire_dht_newer),
};

static const struct wire_field dht_newer_answer_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_newer_answer, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "status",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_dht_status_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_dht_newer_answer, status),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "items",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_dht_entry_set,
		.offset = offsetof(struct wire_dht_newer_answer, items),
		.has = WIRE_HAS_NONE,
		.count_max = 512,
		.list = 0,
	},
	[3] = {
		.name = "next",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_newer_answer, next),
		.has = offsetof(struct wire_dht_newer_answer, has_next),
	},
	[4] = {
		.name = "splits",
		.kind = WIRE_K_BYTES,
		.max = 3072ULL,
		.offset = offsetof(struct wire_dht_newer_answer, splits),
		.has = offsetof(struct wire_dht_newer_answer, has_splits),
	},
};

const struct wire_set wire_dht_newer_answer_set = {
	.name = "dht-newer-answer",
	.fields = dht_newer_answer_fields,
	.n = 5,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dht_newer_answer),
};

static const struct wire_field dht_pin_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_pin, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "at",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_pin, at),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dht_pin_set = {
	.name = "dht-pin",
	.fields = dht_pin_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_dht_pin),
};

static const struct wire_field dht_watch_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_watch, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_watch, key),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_watch, counter),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_watch, writer),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "absent",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_watch, absent),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dht_watch_set = {
	.name = "dht-watch",
	.fields = dht_watch_fields,
	.n = 5,
	.required = 0xfULL,
	.size = sizeof(struct wire_dht_watch),
};

static const struct wire_field dht_changed_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_changed, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "key",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_changed, key),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "counter",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_changed, counter),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "writer",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_changed, writer),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dht_changed_set = {
	.name = "dht-changed",
	.fields = dht_changed_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_dht_changed),
};

static const struct wire_field dht_guard_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_guard, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "hashes",
		.kind = WIRE_K_BYTES,
		.max = 8192ULL,
		.offset = offsetof(struct wire_dht_guard, hashes),
		.has = offsetof(struct wire_dht_guard, has_hashes),
	},
	[2] = {
		.name = "age",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_guard, age),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "release",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_guard, release),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "keys",
		.kind = WIRE_K_U32,
		.max = 1000000ULL,
		.offset = offsetof(struct wire_dht_guard, keys),
		.has = offsetof(struct wire_dht_guard, has_keys),
	},
	[5] = {
		.name = "from",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_guard, from),
		.has = offsetof(struct wire_dht_guard, has_from),
	},
	[6] = {
		.name = "to",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_guard, to),
		.has = offsetof(struct wire_dht_guard, has_to),
	},
	[7] = {
		.name = "all",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_guard, all),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dht_guard_set = {
	.name = "dht-guard",
	.fields = dht_guard_fields,
	.n = 8,
	.required = 0x5ULL,
	.size = sizeof(struct wire_dht_guard),
};

static const struct wire_field dht_versions_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_versions, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_versions, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_dht_versions, class),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_versions, epoch),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "keys",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED | WIRE_F_LIST,
		.min = 1,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_versions, keys),
		.has = WIRE_HAS_NONE,
		.count_max = 64,
		.list = 0,
	},
	[5] = {
		.name = "with-values",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_dht_versions, with_values),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dht_versions_set = {
	.name = "dht-versions",
	.fields = dht_versions_fields,
	.n = 6,
	.required = 0x1fULL,
	.size = sizeof(struct wire_dht_versions),
};

static const struct wire_field dht_versions_answer_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_versions_answer, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_dht_versions_answer, class),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "settled",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_versions_answer, settled),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "epochs",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 56ULL,
		.offset = offsetof(struct wire_dht_versions_answer, epochs),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "versions",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_dht_versions_answer, versions),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "values",
		.kind = WIRE_K_BYTES,
		.max = 65792ULL,
		.offset = offsetof(struct wire_dht_versions_answer, values),
		.has = offsetof(struct wire_dht_versions_answer, has_values),
	},
};

WIRE_UNROLLED(dht_versions_answer)

const struct wire_set wire_dht_versions_answer_set = {
	.name = "dht-versions-answer",
	.encode = dht_versions_answer_encode,
	.decode_ordered = dht_versions_answer_decode,
	.fields = dht_versions_answer_fields,
	.n = 6,
	.required = 0x1fULL,
	.size = sizeof(struct wire_dht_versions_answer),
};

static const struct wire_field dht_pin_prefix_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_pin_prefix, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "reader",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_pin_prefix, reader),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "prefix",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 32ULL,
		.offset = offsetof(struct wire_dht_pin_prefix, prefix),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "at",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_dht_pin_prefix, at),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_dht_pin_prefix_set = {
	.name = "dht-pin-prefix",
	.fields = dht_pin_prefix_fields,
	.n = 4,
	.required = 0xfULL,
	.size = sizeof(struct wire_dht_pin_prefix),
};

const struct wire_msg wire_dht_read_msg = {
	.name = "dht-read",
	.doc = "Read one replica of a key",
	.set = &wire_dht_read_set,
	.type = WIRE_DHT_READ,
};

const struct wire_msg wire_dht_read_answer_msg = {
	.name = "dht-read-answer",
	.doc = "Answer to dht-read",
	.set = &wire_dht_read_answer_set,
	.type = WIRE_DHT_READ_ANSWER,
};

const struct wire_msg wire_dht_write_msg = {
	.name = "dht-write",
	.doc = "Write one replica of a key, unless it has a newer version",
	.set = &wire_dht_write_set,
	.type = WIRE_DHT_WRITE,
};

const struct wire_msg wire_dht_write_answer_msg = {
	.name = "dht-write-answer",
	.doc = "Answer to dht-write, sent when the replica holds this version, or a newer one, durably",
	.set = &wire_dht_write_answer_set,
	.type = WIRE_DHT_WRITE_ANSWER,
};

const struct wire_msg wire_dht_scan_msg = {
	.name = "dht-scan",
	.doc = "Read keys of one replica in order",
	.set = &wire_dht_scan_set,
	.type = WIRE_DHT_SCAN,
};

const struct wire_msg wire_dht_scan_answer_msg = {
	.name = "dht-scan-answer",
	.doc = "Answer to dht-scan",
	.set = &wire_dht_scan_answer_set,
	.type = WIRE_DHT_SCAN_ANSWER,
};

const struct wire_msg wire_dht_compare_msg = {
	.name = "dht-compare",
	.doc = "Repair - has another replica class the same items?",
	.set = &wire_dht_compare_set,
	.type = WIRE_DHT_COMPARE,
};

const struct wire_msg wire_dht_compare_answer_msg = {
	.name = "dht-compare-answer",
	.doc = "Answer to dht-compare",
	.set = &wire_dht_compare_answer_set,
	.type = WIRE_DHT_COMPARE_ANSWER,
};

const struct wire_msg wire_dht_newer_msg = {
	.name = "dht-newer",
	.doc = "Repair - ask for what the sender lacks in a range, or has an older version of",
	.set = &wire_dht_newer_set,
	.type = WIRE_DHT_NEWER,
};

const struct wire_msg wire_dht_newer_answer_msg = {
	.name = "dht-newer-answer",
	.doc = "Answer to dht-newer",
	.set = &wire_dht_newer_answer_set,
	.type = WIRE_DHT_NEWER_ANSWER,
};

const struct wire_msg wire_dht_pin_msg = {
	.name = "dht-pin",
	.doc = "For the next 30 seconds, keep items up to a time when later ones replace them",
	.set = &wire_dht_pin_set,
	.type = WIRE_DHT_PIN,
};

const struct wire_msg wire_dht_watch_msg = {
	.name = "dht-watch",
	.doc = "Send one dht-changed if the key has a newer version now or within 6 seconds",
	.set = &wire_dht_watch_set,
	.type = WIRE_DHT_WATCH,
};

const struct wire_msg wire_dht_changed_msg = {
	.name = "dht-changed",
	.doc = "A watched key has a newer committed version",
	.set = &wire_dht_changed_set,
	.type = WIRE_DHT_CHANGED,
};

const struct wire_msg wire_dht_guard_msg = {
	.name = "dht-guard",
	.doc = "For one second from now, delay younger writers of the keys of a transaction",
	.set = &wire_dht_guard_set,
	.type = WIRE_DHT_GUARD,
};

const struct wire_msg wire_dht_versions_msg = {
	.name = "dht-versions",
	.doc = "Request the versions of several keys",
	.set = &wire_dht_versions_set,
	.type = WIRE_DHT_VERSIONS,
};

const struct wire_msg wire_dht_versions_answer_msg = {
	.name = "dht-versions-answer",
	.doc = "Response to dht-versions",
	.set = &wire_dht_versions_answer_set,
	.type = WIRE_DHT_VERSIONS_ANSWER,
};

const struct wire_msg wire_dht_pin_prefix_msg = {
	.name = "dht-pin-prefix",
	.doc = "As dht-pin, for the keys with a prefix",
	.set = &wire_dht_pin_prefix_set,
	.type = WIRE_DHT_PIN_PREFIX,
};
