/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What all agents need for drains and retirements. grid/machines decides about them. */
#ifndef _XOS_DESIRED_MAINTENANCE_H
#define _XOS_DESIRED_MAINTENANCE_H

#include <stdarg.h>
#include <stdio.h>

#include <common/base/be.h>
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

/*
 * A change of the guard entry, conditional on its version in @s. Of two updates that include it and
 * were decided on the same state, the second fails. @memory holds the value.
 */
static inline struct desired_change maintenance_guard(const struct desired_state *s,
						      uint8_t memory[sizeof(uint64_t)])
{
	const struct desired_entry *e = desired_find(s, DESIRED_MAINTENANCE, "guard");

	be64_store(memory, s->version);
	return (struct desired_change){ .kind = DESIRED_MAINTENANCE,
					.name = "guard",
					.value = bytes_of(memory, sizeof(uint64_t)),
					.conditional = true,
					.expected = e ? e->version : 0 };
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
