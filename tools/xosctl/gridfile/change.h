/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Changes in the words of the commands. A value is NULL if the entry is absent. */
#ifndef _XOS_XOSCTL_GRIDFILE_CHANGE_H
#define _XOS_XOSCTL_GRIDFILE_CHANGE_H

#include <common/wire/generated/operation.h>

#include "words.h"

/* Kinds that occur only in plans and in the history. */
/* By name: the lines of its access rules. */
#define RULES_KIND   "permissions"
/* By name: the encoded fields of a definition, as release 0.4.0 recorded them; empty if it could not read them. */
#define PROGRAM_KIND "program"
#define SERVICE_KIND "service"

/* Append the options of an entry. Return: false if its kind has none that may be shown. */
bool change_describe(const char *kind, struct bytes value, struct fields *out);
bool change_differs(const char *kind, const struct bytes *before, const struct bytes *after);
/* Return: one line with @name and the options that change, in scratch memory. */
const char *change_text(const char *kind, const char *name, const struct bytes *before,
			struct bytes after);
/* In scratch memory. */
struct change_list {
	struct wire_grid_change *v;
	uint32_t n;
};

/* Append a change, unless it is not to be shown. @effect may be NULL. */
void change_list_add(struct change_list *list, const char *kind, const char *name,
		     const struct bytes *before, const struct bytes *after, const char *effect);
/* Print lines of text, or one JSON object. @effect may be NULL. */
void change_print_effect(const char *kind, const char *name, const struct bytes *before,
			 const struct bytes *after, const char *effect);
void change_print(const char *kind, const char *name, const struct bytes *before,
		  const struct bytes *after);

#endif
