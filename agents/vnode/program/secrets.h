/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A program's definition only names its secrets. Their values come from the desired state at each start. */
#ifndef _XOS_AGENTS_VNODED_PROGRAM_SECRETS_H
#define _XOS_AGENTS_VNODED_PROGRAM_SECRETS_H

#include <common/wire/generated/program.h>
#include <grid/desired/state.h>

struct secret_use {
	struct bytes variable;
	const char *secret;
};

/* Take the first pair from the rest of &wire_prog_spec.secrets. Return: false at the end. */
bool secret_use_next(struct bytes *rest, struct secret_use *out);

/* The version in which one of its secrets last changed; 0 if it has none, or one is missing. */
uint64_t program_secrets_version(const struct wire_prog_spec *spec, const struct desired_state *s);

/* Encode @spec with its secrets in the environment. Return: NULL, or why not, until the next call. */
const char *program_secrets_resolve(const struct wire_prog_spec *spec,
				    const struct desired_state *s, struct buf *out);
/* Set the files of @m. They and the result are valid until the next call. */
const char *program_secret_files(const struct wire_prog_spec *spec, const struct desired_state *s,
				 struct wire_run_start *m);

#endif
