/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What all agents need for drains and retirements. grid/machines decides about them. */
#ifndef _XOS_DESIRED_MAINTENANCE_H
#define _XOS_DESIRED_MAINTENANCE_H

#include <stdarg.h>
#include <stdio.h>

#include <grid/desired/kinds.h>

static inline bool machine_retiring(const struct desired_state *s, const char *machine)
{
	return desired_find(s, DESIRED_RETIRE, machine);
}

/* A retiring machine is drained too. */
static inline bool machine_drained(const struct desired_state *s, const char *machine)
{
	return desired_find(s, DESIRED_DRAIN, machine) || machine_retiring(s, machine);
}

/* Append to a list of reasons to wait. A list that is too long ends with dots. */
__attribute__((format(printf, 3, 4))) static inline void reason_add(char *list, size_t size,
								    const char *fmt, ...)
{
	size_t len = strlen(list);
	va_list args;

	if (len)
		len += (size_t)snprintf(list + len, size - len, "; ");
	va_start(args, fmt);
	if (len >= size || (size_t)vsnprintf(list + len, size - len, fmt, args) >= size - len)
		memcpy(list + size - sizeof("..."), "...", sizeof("..."));
	va_end(args);
}

#endif
