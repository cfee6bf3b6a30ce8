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
	struct secret_use use;
	uint64_t version = 0;

	for (struct bytes rest = spec->secrets; secret_use_next(&rest, &use);) {
		const struct desired_entry *e = desired_find(s, DESIRED_SECRET_VALUE, use.secret);

		if (!e)
			return 0;
		version = e->version > version ? e->version : version;
	}
	return version;
}

const char *program_secrets_resolve(const struct wire_prog_spec *spec,
				    const struct desired_state *s, struct buf *out)
{
	static char why[256];
	uint8_t memory[WIRE_PROG_WORDS_MAX];
	struct buf env = buf_of(memory, sizeof(memory));
	bool full = buf_append(&env, spec->env.data, spec->env.len);
	struct wire_prog_spec resolved = *spec;
	struct secret_use use;

	for (struct bytes rest = spec->secrets; !full && secret_use_next(&rest, &use);) {
		const struct desired_entry *e = desired_find(s, DESIRED_SECRET_VALUE, use.secret);

		if (!e) {
			snprintf(why, sizeof(why),
				 "there is no secret '%.63s'; run 'xosctl secret set %.63s'",
				 use.secret, use.secret);
			return why;
		}
		full = buf_append(&env, use.variable.data, use.variable.len) ||
		       buf_append(&env, "=", 1) || buf_append(&env, e->value.data, e->value.len) ||
		       buf_append(&env, "", 1);
	}
	resolved.env = buf_bytes(&env);
	resolved.has_secrets = false;
	if (!full && !wire_prog_spec_encode(&resolved, out))
		return NULL;
	snprintf(why, sizeof(why), "the environment with its secrets exceeds %zu bytes", env.cap);
	return why;
}
