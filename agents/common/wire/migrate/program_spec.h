/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Definitions of programs that earlier releases stored. The next change stores the current form. */
#ifndef _XOS_WIRE_MIGRATE_PROGRAM_SPEC_H
#define _XOS_WIRE_MIGRATE_PROGRAM_SPEC_H

#include <common/wire/generated/program.h>

#define SPEC_FORMAT	     2
#define SPEC_ALL_LOCAL_PORTS "all"

/* Options that a grid file of an earlier release does not name. Such a file must not take them away. */
enum spec_migrated {
	MIGRATED_NOSYNC = 1,
	MIGRATED_SHARED_TMP = 2,
	MIGRATED_VOLATILE_FILES = 4,
	MIGRATED_LOCAL_PORTS = 8,
	MIGRATED_SHARED_PARENTS = 16,
	MIGRATED_LISTEN = 32,
	MIGRATED_SOURCE = 64,
};

/* The bits of enum spec_migrated whose options @s has. */
static inline uint32_t spec_migrated_options(const struct wire_prog_spec *s)
{
	return s->nosync * MIGRATED_NOSYNC | s->shared_tmp * MIGRATED_SHARED_TMP |
	       s->volatile_files * MIGRATED_VOLATILE_FILES |
	       bytes_eq(s->local_ports, bytes_str(SPEC_ALL_LOCAL_PORTS)) * MIGRATED_LOCAL_PORTS |
	       s->shared_parents * MIGRATED_SHARED_PARENTS |
	       (s->listen || s->more_ports.n) * MIGRATED_LISTEN |
	       (s->source == WIRE_PROG_SOURCE_LOCAL) * MIGRATED_SOURCE;
}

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
	s->migrated = spec_migrated_options(s);
	s->has_migrated = s->migrated;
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
