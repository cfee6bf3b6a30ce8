// SPDX-License-Identifier: GPL-2.0-or-later
#include "machines.h"

#include <errno.h>

#include <grid/settings/report.h>
#include <common/wire/generated/settings.h>

#include "agent.h"
#include "cmd/text.h"

/* @warning is NULL for lines that are no deviation. */
static const struct kind {
	const char *keyword;
	const char *key;
	const char *label;
	const char *warning;
} kinds[] = {
	{ REPORT_OVERRIDE, "overrides", "local override:", "is overridden by the local file:" },
	{ REPORT_RESTART, "restart",
	  "until a restart:", "needs a restart of the agent; until then it is" },
	{ REPORT_FAILED, "failed", "no effect:", "has no effect:" },
	{ REPORT_LISTENS, "listeners", "listens on", NULL },
	{ 0 },
};

/* With @strict, the first failure is an error, which sets @status, and there are no warnings. */
struct changed {
	const struct desired_change *v;
	uint32_t n;
	bool strict;
	int status;
};

static int show_machine(void *ctx, uint16_t type, struct bytes msg)
{
	char machine[CLIENT_TEXT_MAX];
	struct wire_settings_machine m;
	struct report_line line;
	const char *prefix = ctx;

	if (type != WIRE_SETTINGS_MACHINE || wire_settings_machine_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_string(PRINT_JSON, "machine", NULL, text_of(m.machine, machine, sizeof(machine)));
	print_bool(PRINT_JSON, "responds", NULL, !m.silent);
	if (m.silent)
		print_text("%s: is unreachable%s\n", machine,
			   m.text.len ? "; this is its last report" : "");
	for (const struct kind *k = kinds; k->keyword; k++) {
		print_open_object(k->key);
		for (struct bytes rest = m.text; report_next(&rest, k->keyword, &line);) {
			if (strncmp(line.name, prefix, strlen(prefix)))
				continue;
			print_text("%s: %s  %s ", machine, line.name, k->label);
			print_string(PRINT_ANY, line.name, "%s\n", line.value);
		}
		print_close_object();
	}
	print_close_object();
	return 0;
}

int config_machines_show(const char *prefix)
{
	int status;

	print_open_array("machines");
	status = AGENT_REQUEST(AGENT_XOSD, settings_show, show_machine, (void *)prefix);
	print_close_array();
	return status;
}

/* A listener's failure is reported for its port, whichever option of its section has caused it. */
static bool concerns(const struct changed *c, const struct kind *k, const char *name)
{
	for (uint32_t i = 0; i < c->n; i++) {
		const char *own = c->v[i].name;
		const char *last = strrchr(own, strcmp(k->keyword, REPORT_FAILED) ? 0 : '.');

		if (!strncmp(own, name, (size_t)(last - own) + 1))
			return true;
	}
	return false;
}

static int warn_machine(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_settings_machine m;
	struct report_line line;
	struct changed *c = ctx;

	if (type != WIRE_SETTINGS_MACHINE || wire_settings_machine_decode(msg, &m))
		return -EPROTO;
	for (const struct kind *k = kinds; k->warning && !m.silent; k++) {
		for (struct bytes rest = m.text; report_next(&rest, k->keyword, &line);) {
			if (c->status || !concerns(c, k, line.name))
				continue;
			if (!c->strict)
				fprintf(stderr, "Warning: on %.*s, %s %s %s\n", (int)m.machine.len,
					m.machine.data, line.name, k->warning, line.value);
			else if (!strcmp(k->keyword, REPORT_FAILED))
				c->status = fail(EXIT_REFUSED,
						 "it is stored, but on %.*s, %s %s %s",
						 (int)m.machine.len, m.machine.data, line.name,
						 k->warning, line.value);
		}
	}
	return 0;
}

int config_machines_warn(const struct desired_change *changes, uint32_t n)
{
	struct changed c = { .v = changes, .n = n };

	fflush(stdout);
	return AGENT_REQUEST(AGENT_XOSD, settings_show, warn_machine, &c);
}

int config_machines_check(const char *name)
{
	struct changed c = { .v = &(struct desired_change){ .name = name },
			     .n = 1,
			     .strict = true };

	return AGENT_REQUEST(AGENT_XOSD, settings_show, warn_machine, &c) ?: c.status;
}
