// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Compose and shells replace "${NAME}" and "$NAME" in a value. XOS does not, so such a value is refused
 * instead of becoming a password. As in Compose, one more "$" before it makes it text.
 */
#include "variables.h"

#include <regex.h>
#include <string.h>

#include <common/base/assert.h>

#include "scratch.h"
#include "xosctl.h"

/*
 * Return: the first "$" of the first reference, or NULL. The fields of a password hash are none, so a
 * name without braces is one only in capitals, or as the whole value.
 */
static const char *find(const char *value, const char *from)
{
	static const char pattern[] = "(\\$+\\{[A-Za-z_][^}]*\\}|^\\$+[A-Za-z_][A-Za-z0-9_]*$)|"
				      "(^|[^[:alnum:]$])(\\$+[A-Z_][A-Z0-9_]+)($|[^[:alnum:]_$])";
	regmatch_t m[4];
	regex_t re;
	int err;

	xassert(!regcomp(&re, pattern, REG_EXTENDED));
	err = regexec(&re, from, 4, m, from == value ? 0 : REG_NOTBOL);
	regfree(&re);
	return err ? NULL : from + (m[1].rm_so >= 0 ? m[1].rm_so : m[3].rm_so);
}

int variables_unescape(const char *pair, const char **out)
{
	int name = (int)strcspn(pair, "=");
	const char *value = pair + name + 1, *rest = value;

	*out = scratch_printf("%.*s=", name, pair);
	for (const char *at; (at = find(value, rest));) {
		int dollars = (int)strspn(at, "$");

		if (dollars == 1)
			return fail(
				EXIT_SYNTAX,
				"env: %.*s refers to a variable, and variables are not replaced. For a password, run \"xosctl secret set NAME\", "
				"and write {secret: NAME} in a grid file or \"secret %.*s=NAME\" in a command. For the text itself, write $$ instead of $",
				name, pair, name, pair);
		*out = scratch_printf("%s%.*s", *out, (int)(at - rest) + dollars - 1, rest);
		rest = at + dollars;
	}
	*out = scratch_printf("%s%s", *out, rest);
	return EXIT_OK;
}

const char *variables_escape(const char *value)
{
	const char *out = "", *rest = value;

	for (const char *at; (at = find(value, rest));) {
		at += strspn(at, "$");
		out = scratch_printf("%s%.*s$", out, (int)(at - rest), rest);
		rest = at;
	}
	return scratch_printf("%s%s", out, rest);
}
