/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The defaults and the ports of a prog-spec. */
#ifndef _XOS_WIRE_PROGRAM_SPEC_H
#define _XOS_WIRE_PROGRAM_SPEC_H

#include <common/wire/generated/program.h>
#include <common/wire/migrate/program_spec.h>

#define SPEC_STOP_TIMEOUT_S  10
#define SPEC_START_TIMEOUT_S 60
/* A changed program gets this many start timeouts at most, even if it is busy. */
#define SPEC_TRIAL_TIMEOUTS  10

/* Decode a stored definition, which any release may have written. Return: 0 or a negative errno. */
[[nodiscard]] static inline int spec_load(struct bytes stored, struct wire_prog_spec *out)
{
	int err = wire_prog_spec_decode(stored, out);

	if (!err)
		spec_migrate(out);
	return err;
}

static inline uint32_t spec_stop_timeout(const struct wire_prog_spec *s)
{
	return s->stop_timeout ?: SPEC_STOP_TIMEOUT_S;
}

static inline uint32_t spec_start_timeout(const struct wire_prog_spec *s)
{
	return s->start_timeout ?: SPEC_START_TIMEOUT_S;
}

/* A new definition has started when it has run for this long. Without a port or a check, time is the only test. */
static inline uint64_t spec_trial_ms(const struct wire_prog_spec *s)
{
	return s->port || s->check.len ? 2000 : 5000;
}

static inline uint64_t spec_claimed_memory(const struct wire_prog_spec *s)
{
	return s->stopped ? 0 : s->memory;
}

/* Does its output wait until its earlier file changes are on a majority? */
static inline bool spec_syncs(const struct wire_prog_spec *s)
{
	return s->data.len && !s->nosync;
}

/* All ports, with the first one at index 0. Return: their number. */
static inline uint32_t spec_ports(const struct wire_prog_spec *s,
				  struct wire_prog_port out[WIRE_PROG_PORTS_MAX])
{
	uint32_t n = 0;
	size_t pos = 0;

	if (!s->port)
		return 0;
	out[n++] = (struct wire_prog_port){ .port = s->port, .listen = s->listen };
	while (n < WIRE_PROG_PORTS_MAX && wire_prog_port_list_next(&s->more_ports, &pos, &out[n]))
		n++;
	return n;
}

#endif
