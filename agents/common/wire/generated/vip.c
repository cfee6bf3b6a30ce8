// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/vip.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/vip.h>

const char *wire_vip_state_name(uint64_t value)
{
	switch (value) {
	case WIRE_VIP_STATE_STARTING:
		return "starting";
	case WIRE_VIP_STATE_SERVING:
		return "serving";
	case WIRE_VIP_STATE_UNHEALTHY:
		return "unhealthy";
	case WIRE_VIP_STATE_DOWN:
		return "down";
	case WIRE_VIP_STATE_DRAINING:
		return "draining";
	case WIRE_VIP_STATE_DRAINED:
		return "drained";
	default:
		return NULL;
	}
}

static const struct wire_field vip_port_fields[] = {
	[0] = {
		.name = "port",
		.kind = WIRE_K_U16,
		.flags = WIRE_F_REQUIRED,
		.max = 65535ULL,
		.offset = offsetof(struct wire_vip_port, port),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "server",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_vip_port, server),
		.has = offsetof(struct wire_vip_port, has_server),
	},
	[2] = {
		.name = "tls",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vip_port, tls),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "options",
		.kind = WIRE_K_BYTES,
		.max = 1024ULL,
		.offset = offsetof(struct wire_vip_port, options),
		.has = offsetof(struct wire_vip_port, has_options),
	},
};

const struct wire_set wire_vip_port_set = {
	.name = "vip-port",
	.fields = vip_port_fields,
	.n = 4,
	.required = 0x1ULL,
	.size = sizeof(struct wire_vip_port),
};

static const struct wire_field vip_override_fields[] = {
	[0] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_vip_override, name),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "weight",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 1000ULL,
		.offset = offsetof(struct wire_vip_override, weight),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "drain",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vip_override, drain),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "deadline-s",
		.kind = WIRE_K_U32,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vip_override, deadline_s),
		.has = offsetof(struct wire_vip_override, has_deadline_s),
	},
};

const struct wire_set wire_vip_override_set = {
	.name = "vip-override",
	.fields = vip_override_fields,
	.n = 4,
	.required = 0x3ULL,
	.size = sizeof(struct wire_vip_override),
};

static const struct wire_field vip_member_fields[] = {
	[0] = {
		.name = "name",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.min = 1,
		.max = 63ULL,
		.offset = offsetof(struct wire_vip_member, name),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "addr",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_vip_member, addr),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "state",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.enum_name = wire_vip_state_name,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vip_member, state),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "leaving",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vip_member, leaving),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_vip_member_set = {
	.name = "vip-member",
	.fields = vip_member_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_vip_member),
};

static const struct wire_field vip_spec_fields[] = {
	[0] = {
		.name = "ports",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_vip_port_set,
		.offset = offsetof(struct wire_vip_spec, ports),
		.has = WIRE_HAS_NONE,
		.count_max = 16,
		.list = 0,
	},
	[1] = {
		.name = "query",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 2048ULL,
		.offset = offsetof(struct wire_vip_spec, query),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "machines",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 4096ULL,
		.offset = offsetof(struct wire_vip_spec, machines),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "members",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 64ULL,
		.offset = offsetof(struct wire_vip_spec, members),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "via",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_vip_spec, via),
		.has = offsetof(struct wire_vip_spec, has_via),
	},
	[5] = {
		.name = "dev",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 15ULL,
		.offset = offsetof(struct wire_vip_spec, dev),
		.has = WIRE_HAS_NONE,
	},
	[6] = {
		.name = "check",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_vip_spec, check),
		.has = WIRE_HAS_NONE,
	},
	[7] = {
		.name = "deadline-s",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_vip_spec, deadline_s),
		.has = WIRE_HAS_NONE,
	},
	[8] = {
		.name = "owner",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_vip_spec, owner),
		.has = WIRE_HAS_NONE,
	},
	[9] = {
		.name = "overrides",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_vip_override_set,
		.offset = offsetof(struct wire_vip_spec, overrides),
		.has = WIRE_HAS_NONE,
		.count_max = 64,
		.list = 1,
	},
};

const struct wire_set wire_vip_spec_set = {
	.name = "vip-spec",
	.fields = vip_spec_fields,
	.n = 10,
	.required = 0x1eeULL,
	.size = sizeof(struct wire_vip_spec),
};

static const struct wire_field vip_placement_fields[] = {
	[0] = {
		.name = "generation",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vip_placement, generation),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "contact",
		.kind = WIRE_K_ADDR,
		.flags = WIRE_F_REQUIRED,
		.offset = offsetof(struct wire_vip_placement, contact),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "standby",
		.kind = WIRE_K_ADDR,
		.offset = offsetof(struct wire_vip_placement, standby),
		.has = offsetof(struct wire_vip_placement, has_standby),
	},
	[3] = {
		.name = "applied",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_vip_placement, applied),
		.has = WIRE_HAS_NONE,
	},
	[4] = {
		.name = "announced",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_vip_placement, announced),
		.has = WIRE_HAS_NONE,
	},
	[5] = {
		.name = "members",
		.kind = WIRE_K_NEST,
		.flags = WIRE_F_LIST,
		.set = &wire_vip_member_set,
		.offset = offsetof(struct wire_vip_placement, members),
		.has = WIRE_HAS_NONE,
		.count_max = 64,
		.list = 0,
	},
};

const struct wire_set wire_vip_placement_set = {
	.name = "vip-placement",
	.fields = vip_placement_fields,
	.n = 6,
	.required = 0xbULL,
	.size = sizeof(struct wire_vip_placement),
};

const struct wire_msg wire_vip_spec_msg = {
	.name = "vip-spec",
	.doc = "The entry \"vip ADDRESS\", which says what the administrator wants",
	.set = &wire_vip_spec_set,
	.type = WIRE_VIP_SPEC,
};

const struct wire_msg wire_vip_placement_msg = {
	.name = "vip-placement",
	.doc = "The entry \"vip-placement ADDRESS\", which handoffd maintains",
	.set = &wire_vip_placement_set,
	.type = WIRE_VIP_PLACEMENT,
};
