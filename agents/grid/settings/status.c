// SPDX-License-Identifier: GPL-2.0-or-later
/* An agent's report on its settings, and the problems that follow from it. */
#include "settings_priv.h"

#include <common/daemon/health.h>
#include <common/daemon/log.h>

static void add_state(const struct settings *s, const struct config_option *o, struct buf *report)
{
	char name[SETTING_NAME_MAX], used[SETTING_VALUE_MAX], wanted[SETTING_VALUE_MAX];

	setting_name(s->origin->agent, o, o->name, name);
	setting_format(o, s->agent->config, used);
	if (o->scope == CONFIG_MACHINE)
		report_add(report, REPORT_LOCAL, name, used);
	if (o->scope & CONFIG_SHARED)
		report_add(report, REPORT_SHARED, name, used);
	if (o->scope & CONFIG_RESTART && strcmp(used, setting_format(o, s->wanted, wanted)))
		report_add(report, REPORT_RESTART, name, used);
}

static void add_overrides(const struct settings *s, const struct config_option *o,
			  struct buf *report)
{
	char name[SETTING_NAME_MAX], value[SETTING_VALUE_MAX];
	const struct config_pairs *pairs;

	if (o->name) {
		report_add(report, REPORT_OVERRIDE,
			   setting_name(s->origin->agent, o, o->name, name),
			   setting_format(o, s->base, value));
		return;
	}
	pairs = (const void *)(s->base + o->offset);
	for (uint32_t i = 0; i < pairs->n; i++)
		report_add(report, REPORT_OVERRIDE,
			   setting_name(s->origin->agent, o, pairs->v[i].name, name),
			   pairs->v[i].value);
}

/* Overrides come last: only they can fill the report. */
static void add_options(const struct settings *s, struct buf *report)
{
	const struct config_option *table = s->origin->options;

	if (*s->invalid.name)
		report_add(report, REPORT_FAILED, s->invalid.name, s->invalid.value);
	for (const struct config_option *o = table; o->section; o++) {
		if (o->scope & (CONFIG_SHARED | CONFIG_RESTART) ||
		    (o->type == CONFIG_UINT && s->origin->in_file[o - table]))
			add_state(s, o, report);
	}
	for (const struct config_option *o = table; o->section; o++) {
		if (o->scope & (CONFIG_GRID | CONFIG_SHARED) && s->origin->in_file[o - table])
			add_overrides(s, o, report);
	}
}

/* Return: whether the file or the grid sets an option that was removed. */
static bool report_removed(const struct settings *s)
{
	const struct config_option *table = s->origin->options;
	char name[SETTING_NAME_MAX];

	for (const struct config_option *o = table; o->section; o++) {
		if (!(o->scope & CONFIG_REMOVED))
			continue;
		setting_name(s->origin->agent, o, o->name, name);
		if (s->origin->in_file[o - table])
			health_report(HEALTH_setting_failed, HEALTH_WARNING,
				      "%s was removed: %s; then delete it from %s and reload", name,
				      o->doc, s->origin->path);
		else if (desired_find(desired_current(s->agent->desired), SETTING_KIND, name))
			health_report(HEALTH_setting_failed, HEALTH_WARNING,
				      "%s was removed: %s; then run \"xosctl config unset %s\"",
				      name, o->doc, name);
		else
			continue;
		return true;
	}
	return false;
}

void settings_report_problems(const struct settings *s)
{
	struct bytes failed = settings_report(s), restart = failed;
	struct report_line line;

	if (*s->reload_error)
		health_report(HEALTH_setting_failed, HEALTH_WARNING,
			      "%s cannot reload its configuration: %s; correct the file and reload "
			      "it, or the next start will fail",
			      s->origin->agent, s->reload_error);
	else if (report_next(&failed, REPORT_FAILED, &line))
		health_report(HEALTH_setting_failed, HEALTH_WARNING,
			      "the setting %s has no effect on this machine: %s; remove the cause, "
			      "or change it with \"xosctl config set\"",
			      line.name, line.value);
	else if (!report_removed(s))
		health_clear(HEALTH_setting_failed, "all settings are in effect");
	if (report_next(&restart, REPORT_RESTART, &line))
		health_report(HEALTH_setting_restart, HEALTH_WARNING,
			      "the setting %s has changed, but stays at %s until %s restarts; "
			      "restart it on one machine at a time",
			      line.name, line.value, s->origin->agent);
	else
		health_clear(HEALTH_setting_restart, "no setting waits for a restart");
}

/* A stopped agent leaves the addresses of its listeners, so that monitoring notices its absence. */
void settings_publish(struct settings *s, bool stopped)
{
	char path[AGENT_PATH_MAX], reason[SECURE_REASON_MAX];
	uint8_t text[REPORT_MAX];
	struct buf report = buf_of(text, sizeof(text));
	bool unchanged;

	settings_listeners_report(s, &report, stopped);
	if (!stopped)
		add_options(s, &report);
	unchanged = report.len && bytes_eq(buf_bytes(&report), settings_report(s));
	memcpy(s->report, text, report.len);
	s->report_len = report.len;
	if (!stopped)
		settings_report_problems(s);
	if (unchanged || !strcmp(s->origin->agent, "xosd"))
		return;
	snprintf(path, sizeof(path), REPORT_FILE, s->agent->config->run_dir, s->origin->agent);
	if (!report.len)
		remove(path);
	else if (secure_file_write(path, 0644 | SECURE_FILE_VOLATILE, text, report.len, reason))
		log_say(ENV_WARN, "\"xosctl config show\" will miss this agent: %s", reason);
}

struct bytes settings_report(const struct settings *s)
{
	return bytes_of(s->report, s->report_len);
}
