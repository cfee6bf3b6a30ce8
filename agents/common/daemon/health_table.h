/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The problems of one agent. Pure cores get a table, so that a simulation can have many agents. */
#ifndef _XOS_DAEMON_HEALTH_TABLE_H
#define _XOS_DAEMON_HEALTH_TABLE_H

#include <stdarg.h>

#include <common/daemon/health.h>

/**
 * struct health_table - the problems; all are absent in a zeroed table
 * @problems: by enum health_id
 * @reported: called after each report, and when a problem ends, with its level before; may be NULL
 */
struct health_table {
	struct health_problem problems[HEALTH_COUNT];
	void (*reported)(enum health_id id, enum health_level before, const char *text);
};

/* The table of health_report(), which logs. */
struct health_table *health_of_process(void);

/* As health_report() and health_clear(). */
__attribute__((format(printf, 4, 5))) void health_set(struct health_table *t, enum health_id id,
						      enum health_level level, const char *fmt,
						      ...);
void health_vset(struct health_table *t, enum health_id id, enum health_level level,
		 const char *fmt, va_list args);
void health_unset(struct health_table *t, enum health_id id, const char *text);
/* Describe a problem of @agent; false if the problem is absent. */
bool health_describe(const struct health_table *t, enum health_id id, const char *agent,
		     struct problem *out);

const char *health_name(enum health_id id);

#endif
