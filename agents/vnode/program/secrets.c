// SPDX-License-Identifier: GPL-2.0-or-later
#include "secrets.h"

#include <stdio.h>

bool secret_use_next(struct bytes *rest, struct secret_use *out)
{
	const char *pair = (const char *)rest->data;
	size_t len = rest->len ? strnlen(pair, rest->len) : 0;
	const char *equals = len < rest->len ? strchr(pair, '=') : NULL;

	if (!equals)
		return false;
	*out = (struct secret_use){ bytes_of(pair, (size_t)(equals - pair)), equals + 1 };
	*rest = bytes_of(pair + len + 1, rest->len - len - 1);
	return true;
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
