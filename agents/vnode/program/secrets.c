// SPDX-License-Identifier: GPL-2.0-or-later
#include "secrets.h"

#include <stdio.h>

#include <common/base/crc32c.h>
#include <common/env/env.h>
#include <grid/desired/kinds.h>

bool program_uses_secret(const struct wire_prog_spec *spec, const char *secret)
{
	struct bytes variables = spec->secrets, files = spec->secret_files;
	struct secret_use use;

	while (secret_use_next(&variables, &use) || secret_use_next(&files, &use)) {
		if (!strcmp(use.secret, secret))
			return true;
	}
	return false;
}

bool secret_trial_find(const struct desired_state *s, const char *secret, uint64_t wall_ns,
		       struct wire_deploy_secret_trial *out)
{
	const struct desired_entry *trial = desired_find(s, DESIRED_SECRET_TRIAL, secret);
	const struct desired_entry *e = desired_find(s, DESIRED_SECRET_VALUE, secret);

	return trial && e && !wire_set_decode(&wire_deploy_secret_trial_set, trial->value, out) &&
	       out->tried == crc32c(0, e->value.data, e->value.len) &&
	       wall_ns / ENV_SEC < out->until;
}

bool secret_trial_awaits(const struct wire_deploy_secret_trial *t, const char *program)
{
	struct bytes rest = t->programs;

	for (const char *name; (name = bytes_next_string(&rest));) {
		if (!strcmp(name, program))
			return true;
	}
	return false;
}

uint64_t program_secrets_version(const struct wire_prog_spec *spec, const struct desired_state *s)
{
	struct bytes variables = spec->secrets, files = spec->secret_files;
	struct secret_use use;
	uint64_t version = 0;

	while (secret_use_next(&variables, &use) || secret_use_next(&files, &use)) {
		const struct desired_entry *e = desired_find(s, DESIRED_SECRET_VALUE, use.secret);

		if (!e)
			return 0;
		version = e->version > version ? e->version : version;
	}
	return version;
}

static const char *append_values(struct bytes uses, const struct desired_state *s, const char *what,
				 struct buf *out)
{
	static char why[256];
	struct secret_use use;

	while (secret_use_next(&uses, &use)) {
		const struct desired_entry *e = desired_find(s, DESIRED_SECRET_VALUE, use.secret);

		if (!e) {
			snprintf(why, sizeof(why),
				 "there is no secret '%.63s'; run 'xosctl secret set %.63s'",
				 use.secret, use.secret);
			return why;
		}
		if (buf_append(out, use.variable.data, use.variable.len) ||
		    buf_append(out, "=", 1) || buf_append(out, e->value.data, e->value.len) ||
		    buf_append(out, "", 1)) {
			snprintf(why, sizeof(why), "%s exceeds %zu bytes", what, out->cap);
			return why;
		}
	}
	return NULL;
}

const char *program_secrets_resolve(const struct wire_prog_spec *spec,
				    const struct desired_state *s, struct buf *out)
{
	uint8_t memory[WIRE_PROG_WORDS_MAX];
	struct buf env = buf_of(memory, sizeof(memory));
	bool full = buf_append(&env, spec->env.data, spec->env.len);
	const char *why = append_values(spec->secrets, s, "the environment with its secrets", &env);
	struct wire_prog_spec resolved = *spec;

	resolved.env = buf_bytes(&env);
	resolved.has_secrets = resolved.has_fallback = false;
	if (!why && (full || wire_prog_spec_encode(&resolved, out)))
		return "the options with their secrets are too long";
	return why;
}

const char *program_secret_files(const struct wire_prog_spec *spec, const struct desired_state *s,
				 struct wire_run_start *m)
{
	static uint8_t memory[WIRE_RUN_START_FILES_LEN_MAX];
	struct buf files = buf_of(memory, sizeof(memory));
	const char *why =
		append_values(spec->secret_files, s, "the sum of the secret files", &files);

	m->files = buf_bytes(&files);
	m->has_files = files.len;
	return why;
}
