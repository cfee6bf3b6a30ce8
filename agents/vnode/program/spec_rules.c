// SPDX-License-Identifier: GPL-2.0-or-later
#include "spec_rules.h"

const char *spec_malformed(const struct wire_prog_spec *s)
{
	if (!s->command.len && !s->image.len)
		return "a name and a command or an image are required";
	if (!s->port && (s->http || s->proxy || s->has_vip))
		return "'http', 'proxy' and 'vip' need a 'port'";
	if (s->https.len && !s->has_vip)
		return "'https' needs a 'vip'";
	if (!s->hostname.len && !s->shared_parents)
		return "'shared-parents off' needs a 'hostname'";
	return nullptr;
}

const char *spec_forbidden(const struct wire_prog_spec *s)
{
	if (!s->image.len && bytes_eq(s->user, bytes_str("root")))
		return "a program cannot run as root; choose another user";
	return nullptr;
}

const char *spec_incompatible(const struct wire_prog_spec *s, const struct wire_prog_spec *old)
{
	if (old->data.len && !s->data.len)
		return "the program has a volume, so 'data' is required";
	if (!old->data.len && s->data.len)
		return "the program was created without a volume; to add one, delete it and create it again";
	return nullptr;
}

const char *spec_fault(const struct wire_prog_spec *s, const struct wire_prog_spec *old)
{
	const char *why = spec_malformed(s) ?: spec_forbidden(s);

	if (why && (!old || why != (spec_malformed(old) ?: spec_forbidden(old))))
		return why;
	return old ? spec_incompatible(s, old) : nullptr;
}
