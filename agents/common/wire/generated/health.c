// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/health.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/health.h>

static const struct wire_field health_padding_fields[] = {
	[0] = {
		.name = "data",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 9216ULL,
		.offset = offsetof(struct wire_health_padding, data),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "echo",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_health_padding, echo),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_health_padding_set = {
	.name = "health-padding",
	.fields = health_padding_fields,
	.n = 2,
	.required = 0x1ULL,
	.size = sizeof(struct wire_health_padding),
};

static const struct wire_field health_service_down_fields[] = {
	[0] = {
		.name = "group",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_health_service_down, group),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "reason",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 255ULL,
		.offset = offsetof(struct wire_health_service_down, reason),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_health_service_down_set = {
	.name = "health-service-down",
	.fields = health_service_down_fields,
	.n = 2,
	.required = 0x3ULL,
	.size = sizeof(struct wire_health_service_down),
};

const struct wire_msg wire_health_padding_msg = {
	.name = "health-padding",
	.doc = "Precedes a probe on the same stream, so that the probe succeeds only if the path carries full-size packets",
	.set = &wire_health_padding_set,
	.type = WIRE_HEALTH_PADDING,
};

const struct wire_msg wire_health_service_down_msg = {
	.name = "health-service-down",
	.doc = "A leader repeats it to the other replicas while its virtual node cannot execute calls",
	.set = &wire_health_service_down_set,
	.type = WIRE_HEALTH_SERVICE_DOWN,
};
