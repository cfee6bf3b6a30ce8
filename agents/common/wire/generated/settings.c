// SPDX-License-Identifier: GPL-2.0-or-later
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/settings.yaml
 * by scripts/gen.
 */
#include <common/wire/generated/settings.h>

static const struct wire_field settings_report_fields[] = {
	[0] = {
		.name = "machine",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 63ULL,
		.offset = offsetof(struct wire_settings_report, machine),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "text",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 49152ULL,
		.offset = offsetof(struct wire_settings_report, text),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "sent",
		.kind = WIRE_K_U64,
		.flags = WIRE_F_REQUIRED,
		.max = 18446744073709551615ULL,
		.offset = offsetof(struct wire_settings_report, sent),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "response",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_settings_report, response),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_settings_report_set = {
	.name = "settings-report",
	.fields = settings_report_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_settings_report),
};

static const struct wire_field settings_show_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_settings_show, seq),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_settings_show_set = {
	.name = "settings-show",
	.fields = settings_show_fields,
	.n = 1,
	.required = 0x1ULL,
	.size = sizeof(struct wire_settings_show),
};

static const struct wire_field settings_machine_fields[] = {
	[0] = {
		.name = "seq",
		.kind = WIRE_K_U32,
		.flags = WIRE_F_REQUIRED,
		.max = 4294967295ULL,
		.offset = offsetof(struct wire_settings_machine, seq),
		.has = WIRE_HAS_NONE,
	},
	[1] = {
		.name = "machine",
		.kind = WIRE_K_STRING,
		.flags = WIRE_F_REQUIRED,
		.max = 63ULL,
		.offset = offsetof(struct wire_settings_machine, machine),
		.has = WIRE_HAS_NONE,
	},
	[2] = {
		.name = "text",
		.kind = WIRE_K_BYTES,
		.flags = WIRE_F_REQUIRED,
		.max = 49152ULL,
		.offset = offsetof(struct wire_settings_machine, text),
		.has = WIRE_HAS_NONE,
	},
	[3] = {
		.name = "silent",
		.kind = WIRE_K_FLAG,
		.offset = offsetof(struct wire_settings_machine, silent),
		.has = WIRE_HAS_NONE,
	},
};

const struct wire_set wire_settings_machine_set = {
	.name = "settings-machine",
	.fields = settings_machine_fields,
	.n = 4,
	.required = 0x7ULL,
	.size = sizeof(struct wire_settings_machine),
};

const struct wire_msg wire_settings_report_msg = {
	.name = "settings-report",
	.doc = "A node sends its report to another one, which responds with its own",
	.set = &wire_settings_report_set,
	.type = WIRE_SETTINGS_REPORT,
};

const struct wire_msg wire_settings_show_msg = {
	.name = "settings-show",
	.doc = "Collect the current reports of all machines",
	.set = &wire_settings_show_set,
	.type = WIRE_SETTINGS_SHOW,
};

const struct wire_msg wire_settings_machine_msg = {
	.name = "settings-machine",
	.doc = "The report of one machine",
	.set = &wire_settings_machine_set,
	.type = WIRE_SETTINGS_MACHINE,
};
