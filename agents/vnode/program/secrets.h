/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A program's definition only names its secrets. Their values come from the desired state at each start. */
#ifndef _XOS_AGENTS_VNODED_PROGRAM_SECRETS_H
#define _XOS_AGENTS_VNODED_PROGRAM_SECRETS_H

#include <common/wire/generated/deploy.h>
#include <common/wire/generated/program.h>
#include <grid/desired/claims.h>

bool program_uses_secret(const struct wire_prog_spec *spec, const char *secret);

/* Return: false if the secret has no valid trial at the time @wall_ns. */
bool secret_trial_find(const struct desired_state *s, const char *secret, uint64_t wall_ns,
		       struct wire_deploy_secret_trial *out);
bool secret_trial_awaits(const struct wire_deploy_secret_trial *t, const char *program);

/* The version in which one of its secrets last changed; 0 if it has none, or one is missing. */
uint64_t program_secrets_version(const struct wire_prog_spec *spec, const struct desired_state *s);

/* Encode @spec with its secrets in the environment. Return: NULL, or why not, until the next call. */
const char *program_secrets_resolve(const struct wire_prog_spec *spec,
				    const struct desired_state *s, struct buf *out);
/* Set the files of @m. They and the result are valid until the next call. */
const char *program_secret_files(const struct wire_prog_spec *spec, const struct desired_state *s,
				 struct wire_run_start *m);

/* How "undone" in a prog-spec begins if the program has failed with a new value of a secret. */
#define SECRET_UNDONE "with the new value of the secret %s, "

#endif
