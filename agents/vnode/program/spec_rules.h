/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a program's definition must satisfy. The primary enforces it, and xosctl checks it beforehand. */
#ifndef _XOS_PROGRAM_SPEC_RULES_H
#define _XOS_PROGRAM_SPEC_RULES_H

#include <common/wire/generated/program.h>

/* These return what is wrong, or NULL. */

/* The options do not fit together. */
const char *spec_malformed(const struct wire_prog_spec *s);
/* They do, but no machine runs such a program. */
const char *spec_forbidden(const struct wire_prog_spec *s);
/* @s cannot replace @old. */
const char *spec_incompatible(const struct wire_prog_spec *s, const struct wire_prog_spec *old);
/* All three. @old may be NULL. A fault that it has too is accepted, because any release may have stored it. */
const char *spec_fault(const struct wire_prog_spec *s, const struct wire_prog_spec *old);

#endif
