// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/reconfigure.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/reconfigure.h>

const char *wire_reconfigure_step_name(uint64_t value)
{
	switch (value) {
	case WIRE_RECONFIGURE_STEP_NONE:
		return "none";
	case WIRE_RECONFIGURE_STEP_CHECK:
		return "check";
	case WIRE_RECONFIGURE_STEP_PREPARE:
		return "prepare";
	case WIRE_RECONFIGURE_STEP_FREEZE:
		return "freeze";
	case WIRE_RECONFIGURE_STEP_COPY:
		return "copy";
	case WIRE_RECONFIGURE_STEP_PAUSE:
		return "pause";
	case WIRE_RECONFIGURE_STEP_FENCE:
		return "fence";
	case WIRE_RECONFIGURE_STEP_SEAL:
		return "seal";
	case WIRE_RECONFIGURE_STEP_RESUME:
		return "resume";
	default:
		return NULL;
	}
}

const char *wire_reconfigure_role_name(uint64_t value)
{
	switch (value) {
	case WIRE_RECONFIGURE_ROLE_OWNER:
		return "owner";
	case WIRE_RECONFIGURE_ROLE_LEARNER:
		return "learner";
	case WIRE_RECONFIGURE_ROLE_SPARE:
		return "spare";
	default:
		return NULL;
	}
}

static const struct wire_field reconfigure_plan_fields[] = {
	[0] = {
		.name = "change",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_plan, change),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "replicas",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 7ULL,
		.offset = offsetof(struct wire_reconfigure_plan, replicas),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_plan, epoch),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "recovered",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_plan, recovered),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "rtt-ms",
		.kind = WIRE_K_U16,
		.flags = WIRE_F_REQUIRED,
		.max = 65535ULL,
		.offset = offsetof(struct wire_reconfigure_plan, rtt_ms),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "heads",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_node_set,
		.offset = offsetof(struct wire_reconfigure_plan, heads),
		.has = WIRE_HAS_NONE,
		.count_max = 7,
		.list = 0,
	},
};

const struct wire_set wire_reconfigure_plan_set = {
	.name = "reconfigure-plan",
	.fields = reconfigure_plan_fields,
	.n = 6,
	.required = 0x1fULL,
	.size = sizeof(struct wire_reconfigure_plan),
};

static const struct wire_field reconfigure_stored_fields[] = {
	[0] = {
		.name = "record",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 30ULL,
		.offset = offsetof(struct wire_reconfigure_stored, record),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "plan",
		.kind = WIRE_K_NEST,
		.set = &wire_reconfigure_plan_set,
		.offset = offsetof(struct wire_reconfigure_stored, plan),
		.has = offsetof(struct wire_reconfigure_stored, has_plan),
	},
	[2] = {
		.name = "role",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_reconfigure_role_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_reconfigure_stored, role),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_reconfigure_stored, class),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "promised",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_stored, promised),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "accepted",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_stored, accepted),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "commit",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_reconfigure_stored, commit),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_reconfigure_stored_set = {
	.name = "reconfigure-stored",
	.fields = reconfigure_stored_fields,
	.n = 7,
	.required = 0x3dULL,
	.size = sizeof(struct wire_reconfigure_stored),
};

static const struct wire_field reconfigure_notice_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_notice, grid),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_reconfigure_notice_set = {
	.name = "reconfigure-notice",
	.fields = reconfigure_notice_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_reconfigure_notice),
};

static const struct wire_field reconfigure_request_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_request, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "plan",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_reconfigure_plan_set,
		.offset = offsetof(struct wire_reconfigure_request, plan),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "step",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_reconfigure_step_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_reconfigure_request, step),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_request, ticket),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "role",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_reconfigure_role_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_reconfigure_request, role),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "class",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 6ULL,
		.offset = offsetof(struct wire_reconfigure_request, class),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_reconfigure_request_set = {
	.name = "reconfigure-request",
	.fields = reconfigure_request_fields,
	.n = 6,
	.required = 0x3fULL,
	.size = sizeof(struct wire_reconfigure_request),
};

static const struct wire_field reconfigure_report_fields[] = {
	[0] = {
		.name = "change",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_report, change),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "completed",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_reconfigure_step_name,
		.max = 255ULL,
		.offset = offsetof(struct wire_reconfigure_report, completed),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "ticket",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_report, ticket),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "epoch",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_report, epoch),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "recovered",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_report, recovered),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "copied",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_report, copied),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_reconfigure_report_set = {
	.name = "reconfigure-report",
	.fields = reconfigure_report_fields,
	.n = 6,
	.required = 0x3fULL,
	.size = sizeof(struct wire_reconfigure_report),
};

static const struct wire_field reconfigure_pull_fields[] = {
	[0] = {
		.name = "change",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_pull, change),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "query-id",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_pull, query_id),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "range",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_REQUIRED,
		.set = &wire_ring_arc_set,
		.offset = offsetof(struct wire_reconfigure_pull, range),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "cursor",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_reconfigure_pull, cursor),
		.has = offsetof(struct wire_reconfigure_pull, has_cursor),
	},
	[4] = {
		.name = "position",
		.kind = WIRE_K_U64,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_pull, position),
		.has = offsetof(struct wire_reconfigure_pull, has_position),
	},
	[5] = {
		.name = "page",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_reconfigure_pull, page),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_reconfigure_pull_set = {
	.name = "reconfigure-pull",
	.fields = reconfigure_pull_fields,
	.n = 6,
	.required = 0x7ULL,
	.size = sizeof(struct wire_reconfigure_pull),
};

static const struct wire_field reconfigure_items_fields[] = {
	[0] = {
		.name = "query-id",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_items, query_id),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "items",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_ring_item_set,
		.offset = offsetof(struct wire_reconfigure_items, items),
		.has = WIRE_HAS_NONE,
		.count_max = 1024,
		.list = 0,
	},
	[2] = {
		.name = "cursor",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_reconfigure_items, cursor),
		.has = offsetof(struct wire_reconfigure_items, has_cursor),
	},
	[3] = {
		.name = "position",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_items, position),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "horizon",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 256ULL,
		.offset = offsetof(struct wire_reconfigure_items, horizon),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "pending",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_reconfigure_items, pending),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "sealed",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_reconfigure_items, sealed),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_reconfigure_items_set = {
	.name = "reconfigure-items",
	.fields = reconfigure_items_fields,
	.n = 7,
	.required = 0x19ULL,
	.size = sizeof(struct wire_reconfigure_items),
};

static const struct wire_field reconfigure_ballot_fields[] = {
	[0] = {
		.name = "grid",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_ballot, grid),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "change",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_ballot, change),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "ballot",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_ballot, ballot),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "accept",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_reconfigure_ballot, accept),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "commit",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_reconfigure_ballot, commit),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_reconfigure_ballot_set = {
	.name = "reconfigure-ballot",
	.fields = reconfigure_ballot_fields,
	.n = 5,
	.required = 0x7ULL,
	.size = sizeof(struct wire_reconfigure_ballot),
};

static const struct wire_field reconfigure_vote_fields[] = {
	[0] = {
		.name = "change",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_vote, change),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "promised",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_vote, promised),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "accepted",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_reconfigure_vote, accepted),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "commit",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_reconfigure_vote, commit),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "cancelled",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_reconfigure_vote, cancelled),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_reconfigure_vote_set = {
	.name = "reconfigure-vote",
	.fields = reconfigure_vote_fields,
	.n = 5,
	.required = 0x7ULL,
	.size = sizeof(struct wire_reconfigure_vote),
};

static const struct wire_field reconfigure_command_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_reconfigure_command, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "replicas",
		.kind = WIRE_K_U8,
		.min = 1,
		.max = 7ULL,
		.offset = offsetof(struct wire_reconfigure_command, replicas),
		.has = offsetof(struct wire_reconfigure_command, has_replicas),
	},
};

const struct wire_set wire_reconfigure_command_set = {
	.name = "reconfigure-command",
	.fields = reconfigure_command_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_reconfigure_command),
};

static const struct wire_field reconfigure_state_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_reconfigure_state, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "replicas",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_reconfigure_state, replicas),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "generation",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_reconfigure_state, generation),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "target",
		.kind = WIRE_K_U8,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_reconfigure_state, target),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "text",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 511ULL,
		.offset = offsetof(struct wire_reconfigure_state, text),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_reconfigure_state_set = {
	.name = "reconfigure-state",
	.fields = reconfigure_state_fields,
	.n = 5,
	.required = 0x1fULL,
	.size = sizeof(struct wire_reconfigure_state),
};

const struct wire_msg wire_reconfigure_notice_msg = {
	.name = "reconfigure-notice",
	.doc = "Carries the sender's grid record to a node of another generation",
	.set = &wire_reconfigure_notice_set,
	.type = WIRE_RECONFIGURE_NOTICE,
};

const struct wire_msg wire_reconfigure_request_msg = {
	.name = "reconfigure-request",
	.doc = "From the change coordinator, repeated as a heartbeat",
	.set = &wire_reconfigure_request_set,
	.type = WIRE_RECONFIGURE_REQUEST,
};

const struct wire_msg wire_reconfigure_report_msg = {
	.name = "reconfigure-report",
	.doc = "The response to reconfigure-request; also sent when a step is complete",
	.set = &wire_reconfigure_report_set,
	.type = WIRE_RECONFIGURE_REPORT,
};

const struct wire_msg wire_reconfigure_pull_msg = {
	.name = "reconfigure-pull",
	.doc = "Request a page of items, or the items that have changed",
	.set = &wire_reconfigure_pull_set,
	.type = WIRE_RECONFIGURE_PULL,
};

const struct wire_msg wire_reconfigure_items_msg = {
	.name = "reconfigure-items",
	.doc = "The response to reconfigure-pull",
	.set = &wire_reconfigure_items_set,
	.type = WIRE_RECONFIGURE_ITEMS,
};

const struct wire_msg wire_reconfigure_ballot_msg = {
	.name = "reconfigure-ballot",
	.doc = "Paxos for the outcome of a change; only a sealed node sends it",
	.set = &wire_reconfigure_ballot_set,
	.type = WIRE_RECONFIGURE_BALLOT,
};

const struct wire_msg wire_reconfigure_vote_msg = {
	.name = "reconfigure-vote",
	.doc = "The durable state of an acceptor",
	.set = &wire_reconfigure_vote_set,
	.type = WIRE_RECONFIGURE_VOTE,
};

const struct wire_msg wire_reconfigure_command_msg = {
	.name = "reconfigure-command",
	.doc = "On the control socket of xosd",
	.set = &wire_reconfigure_command_set,
	.type = WIRE_RECONFIGURE_COMMAND,
};

const struct wire_msg wire_reconfigure_state_msg = {
	.name = "reconfigure-state",
	.doc = "The replica count, and the last change that this node has coordinated",
	.set = &wire_reconfigure_state_set,
	.type = WIRE_RECONFIGURE_STATE,
};
