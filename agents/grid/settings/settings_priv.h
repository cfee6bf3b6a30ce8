/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_SETTINGS_PRIV_H
#define _XOS_SETTINGS_PRIV_H

#include <grid/desired/desired.h>
#include <grid/settings/settings.h>

#define SETTINGS_LISTENERS 8

/* @bound has port 0 while the listener is closed; @error then says why, unless it is disabled. */
struct listener_state {
	struct settings_listener config;
	struct xos_addr bound;
	char error[CONFIG_REASON_MAX];
};

/**
 * struct settings - the settings of one agent
 * @agent: the agent, whose configuration struct has the values in use
 * @origin: its table and its file
 * @base: a configuration struct with the defaults and the file
 * @wanted: one with the grid's settings too
 * @in_grid: for each option, whether @wanted has the grid's value
 * @invalid: a grid setting that this agent cannot use, and why; the name is empty if there is none
 * @reload_error: why the last reload of the file failed; empty if it did not
 * @watch: follows the desired state
 * @apply: see settings_start(); NULL before
 * @ctx: its argument
 * @listeners: the client listeners
 * @listeners_n: their number
 * @retry: opens those that have failed
 * @report_len: bytes in @report
 * @report: see report.h
 */
struct settings {
	struct agent *agent;
	struct config_origin *origin;
	char *base;
	char *wanted;
	bool in_grid[CONFIG_OPTIONS_MAX];
	struct report_line invalid;
	char reload_error[CONFIG_REASON_MAX];
	struct desired_watch watch;
	void (*apply)(void *ctx);
	void *ctx;
	struct listener_state listeners[SETTINGS_LISTENERS];
	uint32_t listeners_n;
	struct env_timer retry;
	size_t report_len;
	uint8_t report[REPORT_MAX];
};

static inline const struct config_option *settings_option(const struct settings *s,
							  const void *field)
{
	return setting_at(s->origin->options,
			  (size_t)((const char *)field - (const char *)s->agent->config));
}

/* listeners.c */
int settings_listeners_open_local(struct settings *s);
/* Return: false if one could not be opened. */
bool settings_listeners_move(struct settings *s);
void settings_listeners_report(const struct settings *s, struct buf *report, bool stopped);

/* status.c: update the report and the agent's problems. */
void settings_publish(struct settings *s, bool stopped);
/* Update only the problems. */
void settings_report_problems(const struct settings *s);

#endif
