/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How a problem is presented, by xosctl and by the status pages alike. */
#ifndef _XOS_DAEMON_PROBLEM_H
#define _XOS_DAEMON_PROBLEM_H

#include <stdbool.h>

#include <common/base/bytes.h>

/* Text fields of a problem in JSON; the boolean PROBLEM_KEY_CRITICAL follows them. */
#define PROBLEM_FIELDS	     3
#define PROBLEM_KEY_CRITICAL "critical"

/**
 * struct problem - a problem of any agent on any machine
 * @agent: the program that reports it
 * @name: its name in health.def
 * @text: what is wrong and what to do
 * @critical: the agent cannot do its job
 */
struct problem {
	struct bytes agent;
	struct bytes name;
	struct bytes text;
	bool critical;
};

static inline const char *problem_label(const struct problem *p)
{
	return p->critical ? "CRITICAL" : "WARNING";
}

/* Do requests fail? A warning says so if taking this node out of service would not help. */
static inline bool problem_is_failure(const struct problem *p)
{
	const struct bytes suffix = bytes_str("_failing");

	return p->critical ||
	       (p->name.len > suffix.len &&
		bytes_eq(bytes_of(p->name.data + p->name.len - suffix.len, suffix.len), suffix));
}

/* The text without its advice. A quoted key may contain a semicolon, but no space. */
static inline struct bytes problem_facts(const struct problem *p)
{
	const uint8_t *advice = p->text.len ? memmem(p->text.data, p->text.len, "; ", 2) : NULL;

	return advice ? bytes_of(p->text.data, (size_t)(advice - p->text.data)) : p->text;
}

/* Return the JSON key of field @i, and its value in @value. */
static inline const char *problem_field(const struct problem *p, int i, struct bytes *value)
{
	static const char *const keys[PROBLEM_FIELDS] = { "agent", "name", "text" };

	*value = i == 0 ? p->agent : i == 1 ? p->name : p->text;
	return keys[i];
}

#endif
