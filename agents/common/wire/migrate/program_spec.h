/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Definitions of programs that earlier releases stored. The next change stores the current form. */
#ifndef _XOS_WIRE_MIGRATE_PROGRAM_SPEC_H
#define _XOS_WIRE_MIGRATE_PROGRAM_SPEC_H

#include <common/wire/generated/program.h>

#define SPEC_FORMAT	     2
#define SPEC_ALL_LOCAL_PORTS "all"

/* Up to release 0.4.0, only "http" had the barrier, and only an image was isolated from the machine. */
static inline void spec_migrate_format_1(struct wire_prog_spec *s)
{
	s->nosync |= s->data.len && !s->http;
	if (!s->image.len) {
		s->shared_tmp = s->volatile_files = true;
		s->local_ports = bytes_str(SPEC_ALL_LOCAL_PORTS);
		s->has_local_ports = true;
	}
	/* This default is not kept: it made remote clients look local. */
	if (s->source == WIRE_PROG_SOURCE_UNSET)
		s->source = WIRE_PROG_SOURCE_CLIENT;
	s->has_source = true;
	s->format = SPEC_FORMAT;
	s->has_format = true;
}

static inline void spec_migrate(struct wire_prog_spec *s)
{
	/* Release 0.3.0 had no host names, and gave every program the directories above its volume. */
	s->shared_parents |= !s->hostname.len;
	if (!s->has_format)
		spec_migrate_format_1(s);
}

#endif
