/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The text of a problem that several objects can have: it describes the first and names the others. */
#ifndef _XOS_DAEMON_HEALTH_SUMMARY_H
#define _XOS_DAEMON_HEALTH_SUMMARY_H

#include <common/daemon/health.h>

/* Bytes of the names of the other objects. A longer list ends with "...". */
#define HEALTH_OTHERS_MAX 140

/* Zeroed at first. @text is the result, and stays empty until an object is added. */
struct health_summary {
	char text[HEALTH_TEXT_MAX];
	size_t first_len;
	char others[HEALTH_OTHERS_MAX];
};

/* Add the object @name. @fmt describes its problem, and is used only for the first. */
__attribute__((format(printf, 3, 4))) void
health_summary_add(struct health_summary *s, const char *name, const char *fmt, ...);

#endif
