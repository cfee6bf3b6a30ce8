// SPDX-License-Identifier: GPL-2.0-or-later
#include "refusal.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

/* A fault is identified by its message. Each stored one excuses one report. */
struct fault {
	struct fault *next;
	char text[];
};

struct stored_faults {
	struct fault *first;
	bool collecting;
};

/* Without memory, the fault counts as new. */
static void remember(struct stored_faults *stored, const char *text)
{
	struct fault *f = malloc(sizeof(*f) + strlen(text) + 1);

	if (!f)
		return;
	memcpy(f->text, text, strlen(text) + 1);
	f->next = stored->first;
	stored->first = f;
}

static void drop(struct fault **at)
{
	struct fault *f = *at;

	*at = f->next;
	free(f);
}

static bool excuse(struct stored_faults *stored, const char *text)
{
	for (struct fault **at = &stored->first; *at; at = &(*at)->next) {
		if (!strcmp((*at)->text, text)) {
			drop(at);
			return true;
		}
	}
	return false;
}

int refuse(struct refusal *why, int err, const char *fmt, ...)
{
	va_list args;

	if (why->err)
		return why->err;
	va_start(args, fmt);
	vsnprintf(why->text, sizeof(why->text), fmt, args);
	va_end(args);
	if (why->stored && why->stored->collecting)
		remember(why->stored, why->text);
	else if (!why->stored || err == -ENOMEM || !excuse(why->stored, why->text))
		why->err = err;
	return why->err;
}

int new_faults(fault_check_fn *check, const void *before, const void *after, struct refusal *why)
{
	struct stored_faults stored = { .collecting = true };

	if (why->err || !check(after, why) || !before)
		return why->err;
	*why = (struct refusal){ .stored = &stored };
	check(before, why);
	stored.collecting = false;
	check(after, why);
	why->stored = nullptr;
	while (stored.first)
		drop(&stored.first);
	return why->err;
}
