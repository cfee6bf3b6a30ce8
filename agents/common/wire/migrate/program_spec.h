/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Definitions of programs that earlier releases stored. The next change stores the current form. */
#ifndef _XOS_WIRE_MIGRATE_PROGRAM_SPEC_H
#define _XOS_WIRE_MIGRATE_PROGRAM_SPEC_H

#include <common/wire/generated/program.h>

/* Release 0.3.0 had no host names, and gave every program the directories above its volume. */
static inline void spec_migrate(struct wire_prog_spec *s)
{
	s->shared_parents |= !s->hostname.len;
}

#endif
