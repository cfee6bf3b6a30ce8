/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Problems that an administrator must see. The part of an agent that detects one reports it here,
 * and it appears in the log, "xosctl status", the status page, /healthz and the metrics until it
 * is cleared. Like the log, the table belongs to the process; only the event loop's thread uses it.
 */
#ifndef _XOS_DAEMON_HEALTH_H
#define _XOS_DAEMON_HEALTH_H

#include <stdbool.h>

#include <common/daemon/problem.h>

#define HEALTH_TEXT_MAX 512

/**
 * enum health_id - every problem
 * @HEALTH_COUNT: their number; the others are the lines of health.def
 */
enum health_id {
#define HEALTH_DEF(name, help) HEALTH_##name,
#include <common/daemon/health.def>
#undef HEALTH_DEF
	HEALTH_COUNT
};

/**
 * enum health_level - how serious a problem is; the value of its metric
 * @HEALTH_OK: the problem is absent
 * @HEALTH_WARNING: the agent serves, but an administrator should act
 * @HEALTH_CRITICAL: the agent cannot do its job; /healthz returns 503
 */
enum health_level { HEALTH_OK, HEALTH_WARNING, HEALTH_CRITICAL };

/**
 * struct health_problem - the state of one problem
 * @name: as in health.def
 * @help: as in health.def
 * @level: its current level
 * @text: what is wrong and what to do; empty at HEALTH_OK
 */
struct health_problem {
	const char *name;
	const char *help;
	enum health_level level;
	char text[HEALTH_TEXT_MAX];
};

/**
 * health_report() - report a problem, or update its text
 * @id: problem
 * @level: HEALTH_WARNING or HEALTH_CRITICAL
 * @fmt: what is wrong and what to do, as for printf()
 *
 * May be called as often as the condition is polled. The text is logged when the level changes,
 * and once a day while the problem lasts.
 */
__attribute__((format(printf, 3, 4))) void health_report(enum health_id id, enum health_level level,
							 const char *fmt, ...);

/**
 * health_clear() - the problem is absent
 * @id: problem
 * @text: logged if the problem was reported before
 */
void health_clear(enum health_id id, const char *text);

/**
 * health_get() - the state of a problem
 * @id: problem
 *
 * Return: its entry, which changes with later reports.
 */
const struct health_problem *health_get(enum health_id id);

/* For a viewer who is no administrator: replace a text that names users' data with one that does not. */
void problem_redact(struct problem *p);

/* Append to a comma-separated list of @size bytes, which ends with "..." once it is full. */
void health_list_add(char *list, size_t size, const char *name);

/**
 * health_critical() - find a reason why the agent cannot do its job
 *
 * Return: the first critical problem, or NULL.
 */
const struct health_problem *health_critical(void);

#endif
