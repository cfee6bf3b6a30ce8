// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/gc.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/gc.h>

const char *wire_gc_phase_name(uint64_t value)
{
	switch (value) {
	case WIRE_GC_PHASE_FENCE:
		return "fence";
	case WIRE_GC_PHASE_CHECK:
		return "check";
	case WIRE_GC_PHASE_REMOVE:
		return "remove";
	case WIRE_GC_PHASE_PROBE:
		return "probe";
	case WIRE_GC_PHASE_EXCLUDE:
		return "exclude";
	default:
		return NULL;
	}
}

static const struct wire_field gc_collect_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gc_collect, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gc_collect, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_gc_collect, class),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "phase",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_gc_phase_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_gc_collect, phase),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "horizon",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gc_collect, horizon),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "from",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_gc_collect, from),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "records",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_dht_seen_set,
		.offset = offsetof(struct wire_gc_collect, records),
		.has = WIRE_HAS_NONE,
		.count_max = 512,
		.list = 0,
	},
	[7] = {
		.name = "progress",
		.kind = WIRE_K_BYTES,
		.max = 8192ULL,
		.offset = offsetof(struct wire_gc_collect, progress),
		.has = offsetof(struct wire_gc_collect, has_progress),
	},
	[8] = {
		.name = "absent",
		.kind = WIRE_K_U8,
		.max = 255ULL,
		.offset = offsetof(struct wire_gc_collect, absent),
		.has = offsetof(struct wire_gc_collect, has_absent),
	},
	[9] = {
		.name = "range",
		.kind = WIRE_K_NEST,
		.set = &wire_ring_arc_set,
		.offset = offsetof(struct wire_gc_collect, range),
		.has = offsetof(struct wire_gc_collect, has_range),
	},
};

const struct wire_set wire_gc_collect_set = {
	.name = "gc-collect",
	.fields = gc_collect_fields,
	.n = 10,
	.required = 0x3fULL,
	.size = sizeof(struct wire_gc_collect),
};

static const struct wire_field gc_collected_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gc_collected, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "status",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_dht_status_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_gc_collected, status),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "epochs",
		.kind = WIRE_K_BYTES,
		.max = 56ULL,
		.offset = offsetof(struct wire_gc_collected, epochs),
		.has = offsetof(struct wire_gc_collected, has_epochs),
	},
	[3] = {
		.name = "end",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_gc_collected, end),
		.has = offsetof(struct wire_gc_collected, has_end),
	},
	[4] = {
		.name = "confirmed",
		.kind = WIRE_K_BYTES,
		.max = 64ULL,
		.offset = offsetof(struct wire_gc_collected, confirmed),
		.has = offsetof(struct wire_gc_collected, has_confirmed),
	},
	[5] = {
		.name = "absent",
		.kind = WIRE_K_U8,
		.max = 255ULL,
		.offset = offsetof(struct wire_gc_collected, absent),
		.has = offsetof(struct wire_gc_collected, has_absent),
	},
};

const struct wire_set wire_gc_collected_set = {
	.name = "gc-collected",
	.fields = gc_collected_fields,
	.n = 6,
	.required = 0x3ULL,
	.size = sizeof(struct wire_gc_collected),
};

static const struct wire_field gc_count_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gc_count, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gc_count, op),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_gc_count, class),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "from",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_gc_count, from),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "to",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 1024ULL,
		.offset = offsetof(struct wire_gc_count, to),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_gc_count_set = {
	.name = "gc-count",
	.fields = gc_count_fields,
	.n = 5,
	.required = 0x1fULL,
	.size = sizeof(struct wire_gc_count),
};

static const struct wire_field gc_counted_fields[] = {
	[0] = {
		.name = "op",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gc_counted, op),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "status",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_dht_status_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_gc_counted, status),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "keys",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gc_counted, keys),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "doubts",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gc_counted, doubts),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "next",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_gc_counted, next),
		.has = offsetof(struct wire_gc_counted, has_next),
	},
	[5] = {
		.name = "expiring",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_gc_counted, expiring),
		.has = offsetof(struct wire_gc_counted, has_expiring),
	},
};

const struct wire_set wire_gc_counted_set = {
	.name = "gc-counted",
	.fields = gc_counted_fields,
	.n = 6,
	.required = 0xfULL,
	.size = sizeof(struct wire_gc_counted),
};

const struct wire_msg wire_gc_collect_msg = {
	.name = "gc-collect",
	.doc = "One phase of a round",
	.set = &wire_gc_collect_set,
	.type = WIRE_GC_COLLECT,
};

const struct wire_msg wire_gc_collected_msg = {
	.name = "gc-collected",
	.doc = "Answer to gc-collect, sent when its effects are durable",
	.set = &wire_gc_collected_set,
	.type = WIRE_GC_COLLECTED,
};

const struct wire_msg wire_gc_count_msg = {
	.name = "gc-count",
	.doc = "Count the keys with a value in a range, as far as the arc of the receiver reaches",
	.set = &wire_gc_count_set,
	.type = WIRE_GC_COUNT,
};

const struct wire_msg wire_gc_counted_msg = {
	.name = "gc-counted",
	.doc = "Answer to gc-count",
	.set = &wire_gc_counted_set,
	.type = WIRE_GC_COUNTED,
};
