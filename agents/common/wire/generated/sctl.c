// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/sctl.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/sctl.h>

static const struct wire_field sctl_claim_renew_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_claim_renew, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "job",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 63ULL,
		.offset = offsetof(struct wire_sctl_claim_renew, job),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "ttl-ms",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_claim_renew, ttl_ms),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "min",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_claim_renew, min),
		.has = offsetof(struct wire_sctl_claim_renew, has_min),
	},
	[4] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_sctl_claim_renew, owner),
		.has = offsetof(struct wire_sctl_claim_renew, has_owner),
	},
};

const struct wire_set wire_sctl_claim_renew_set = {
	.name = "sctl-claim-renew",
	.fields = sctl_claim_renew_fields,
	.n = 5,
	.required = 0x7ULL,
	.size = sizeof(struct wire_sctl_claim_renew),
};

static const struct wire_field sctl_claim_release_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_claim_release, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "job",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 63ULL,
		.offset = offsetof(struct wire_sctl_claim_release, job),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "machine",
		.kind = WIRE_K_STRING,
		.max = 64ULL,
		.offset = offsetof(struct wire_sctl_claim_release, machine),
		.has = offsetof(struct wire_sctl_claim_release, has_machine),
	},
	[3] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_sctl_claim_release, owner),
		.has = offsetof(struct wire_sctl_claim_release, has_owner),
	},
};

const struct wire_set wire_sctl_claim_release_set = {
	.name = "sctl-claim-release",
	.fields = sctl_claim_release_fields,
	.n = 4,
	.required = 0x3ULL,
	.size = sizeof(struct wire_sctl_claim_release),
};

static const struct wire_field sctl_claim_list_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_claim_list, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "job",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_sctl_claim_list, job),
		.has = offsetof(struct wire_sctl_claim_list, has_job),
	},
};

const struct wire_set wire_sctl_claim_list_set = {
	.name = "sctl-claim-list",
	.fields = sctl_claim_list_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_sctl_claim_list),
};

static const struct wire_field sctl_claim_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_claim, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "job",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 63ULL,
		.offset = offsetof(struct wire_sctl_claim, job),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "machine",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 64ULL,
		.offset = offsetof(struct wire_sctl_claim, machine),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "left-ms",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_claim, left_ms),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "parts",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_ctl_shown_set,
		.offset = offsetof(struct wire_sctl_claim, parts),
		.has = WIRE_HAS_NONE,
		.count_max = 4,
		.list = 0,
	},
	[5] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.max = 63ULL,
		.offset = offsetof(struct wire_sctl_claim, owner),
		.has = offsetof(struct wire_sctl_claim, has_owner),
	},
};

const struct wire_set wire_sctl_claim_set = {
	.name = "sctl-claim",
	.fields = sctl_claim_fields,
	.n = 6,
	.required = 0xfULL,
	.size = sizeof(struct wire_sctl_claim),
};

static const struct wire_field sctl_group_fetch_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group_fetch, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "topic",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 512ULL,
		.offset = offsetof(struct wire_sctl_group_fetch, topic),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "group",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 126ULL,
		.offset = offsetof(struct wire_sctl_group_fetch, group),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "count",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group_fetch, count),
		.has = offsetof(struct wire_sctl_group_fetch, has_count),
	},
	[4] = {
		.name = "wait-ms",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group_fetch, wait_ms),
		.has = offsetof(struct wire_sctl_group_fetch, has_wait_ms),
	},
	[5] = {
		.name = "ack-ms",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group_fetch, ack_ms),
		.has = offsetof(struct wire_sctl_group_fetch, has_ack_ms),
	},
	[6] = {
		.name = "latest",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_sctl_group_fetch, latest),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_sctl_group_fetch_set = {
	.name = "sctl-group-fetch",
	.fields = sctl_group_fetch_fields,
	.n = 7,
	.required = 0x7ULL,
	.size = sizeof(struct wire_sctl_group_fetch),
};

static const struct wire_field sctl_group_message_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group_message, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "number",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_sctl_group_message, number),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "time",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_sctl_group_message, time),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "deliveries",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group_message, deliveries),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "message",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 16781312ULL,
		.offset = offsetof(struct wire_sctl_group_message, message),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_sctl_group_message_set = {
	.name = "sctl-group-message",
	.fields = sctl_group_message_fields,
	.n = 5,
	.required = 0x1fULL,
	.size = sizeof(struct wire_sctl_group_message),
};

static const struct wire_field sctl_group_fetched_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group_fetched, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "lost",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_sctl_group_fetched, lost),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_sctl_group_fetched_set = {
	.name = "sctl-group-fetched",
	.fields = sctl_group_fetched_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_sctl_group_fetched),
};

static const struct wire_field sctl_group_ack_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group_ack, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "topic",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 512ULL,
		.offset = offsetof(struct wire_sctl_group_ack, topic),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "group",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 126ULL,
		.offset = offsetof(struct wire_sctl_group_ack, group),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "numbers",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED | WIRE_F_LIST,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_sctl_group_ack, numbers),
		.has = WIRE_HAS_NONE,
		.count_max = 256,
		.list = 0,
	},
	[4] = {
		.name = "retry-ms",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group_ack, retry_ms),
		.has = offsetof(struct wire_sctl_group_ack, has_retry_ms),
	},
};

const struct wire_set wire_sctl_group_ack_set = {
	.name = "sctl-group-ack",
	.fields = sctl_group_ack_fields,
	.n = 5,
	.required = 0xfULL,
	.size = sizeof(struct wire_sctl_group_ack),
};

static const struct wire_field sctl_group_list_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group_list, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "topic",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 512ULL,
		.offset = offsetof(struct wire_sctl_group_list, topic),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_sctl_group_list_set = {
	.name = "sctl-group-list",
	.fields = sctl_group_list_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_sctl_group_list),
};

static const struct wire_field sctl_group_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "group",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 126ULL,
		.offset = offsetof(struct wire_sctl_group, group),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "waiting",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_sctl_group, waiting),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "pending",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group, pending),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "losses",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_sctl_group, losses),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_sctl_group_set = {
	.name = "sctl-group",
	.fields = sctl_group_fields,
	.n = 5,
	.required = 0x1fULL,
	.size = sizeof(struct wire_sctl_group),
};

static const struct wire_field sctl_group_delete_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_sctl_group_delete, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "topic",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 512ULL,
		.offset = offsetof(struct wire_sctl_group_delete, topic),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "group",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 126ULL,
		.offset = offsetof(struct wire_sctl_group_delete, group),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_sctl_group_delete_set = {
	.name = "sctl-group-delete",
	.fields = sctl_group_delete_fields,
	.n = 3,
	.required = 0x7ULL,
	.size = sizeof(struct wire_sctl_group_delete),
};

const struct wire_msg wire_sctl_claim_renew_msg = {
	.name = "sctl-claim-renew",
	.doc = "Extend the claims of a job without taking other machines",
	.set = &wire_sctl_claim_renew_set,
	.type = WIRE_SCTL_CLAIM_RENEW,
};

const struct wire_msg wire_sctl_claim_release_msg = {
	.name = "sctl-claim-release",
	.doc = "End the claims of a job",
	.set = &wire_sctl_claim_release_set,
	.type = WIRE_SCTL_CLAIM_RELEASE,
};

const struct wire_msg wire_sctl_claim_list_msg = {
	.name = "sctl-claim-list",
	.doc = "List claims",
	.set = &wire_sctl_claim_list_set,
	.type = WIRE_SCTL_CLAIM_LIST,
};

const struct wire_msg wire_sctl_claim_msg = {
	.name = "sctl-claim",
	.doc = "A claim on one machine",
	.set = &wire_sctl_claim_set,
	.type = WIRE_SCTL_CLAIM,
};

const struct wire_msg wire_sctl_group_fetch_msg = {
	.name = "sctl-group-fetch",
	.doc = "Take messages as a member of a consumer group, which is created if necessary",
	.set = &wire_sctl_group_fetch_set,
	.type = WIRE_SCTL_GROUP_FETCH,
};

const struct wire_msg wire_sctl_group_message_msg = {
	.name = "sctl-group-message",
	.doc = "A message that must be acknowledged",
	.set = &wire_sctl_group_message_set,
	.type = WIRE_SCTL_GROUP_MESSAGE,
};

const struct wire_msg wire_sctl_group_fetched_msg = {
	.name = "sctl-group-fetched",
	.doc = "Last item of the response to sctl-group-fetch",
	.set = &wire_sctl_group_fetched_set,
	.type = WIRE_SCTL_GROUP_FETCHED,
};

const struct wire_msg wire_sctl_group_ack_msg = {
	.name = "sctl-group-ack",
	.doc = "Acknowledge messages, or set the time of their redelivery",
	.set = &wire_sctl_group_ack_set,
	.type = WIRE_SCTL_GROUP_ACK,
};

const struct wire_msg wire_sctl_group_list_msg = {
	.name = "sctl-group-list",
	.doc = "List the groups of a topic",
	.set = &wire_sctl_group_list_set,
	.type = WIRE_SCTL_GROUP_LIST,
};

const struct wire_msg wire_sctl_group_msg = {
	.name = "sctl-group",
	.doc = "A consumer group",
	.set = &wire_sctl_group_set,
	.type = WIRE_SCTL_GROUP,
};

const struct wire_msg wire_sctl_group_delete_msg = {
	.name = "sctl-group-delete",
	.doc = "Remove a consumer group",
	.set = &wire_sctl_group_delete_set,
	.type = WIRE_SCTL_GROUP_DELETE,
};
