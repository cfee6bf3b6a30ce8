// SPDX-License-Identifier: GPL-2.0-or-later
/* The words of a command line, or of an option in a grid file. */
#include "xosctl.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/net/resolve.h>

#include "usage.h"

const char *running_usage = "";

char *args_next(struct args *args)
{
	if (!args->argc)
		return NULL;
	args->argc--;
	return *args->argv++;
}

bool args_match(struct args *args, const char *keyword)
{
	if (!args->argc || strcmp(*args->argv, keyword))
		return false;
	args_next(args);
	return true;
}

static int take_number(struct args *args, const char *what, unsigned long min, unsigned long max,
		       unsigned long *out)
{
	char *word = args_next(args), *end;
	unsigned long v;

	if (!word)
		return fail(EXIT_SYNTAX, "%s: a number is missing", what);
	errno = 0;
	v = strtoul(word, &end, 10);
	if (*word < '0' || *word > '9' || *end || errno || v > max)
		return fail(EXIT_SYNTAX, "%s: '%s' is not a number from %lu to %lu", what, word,
			    min, max);
	if (v < min)
		return fail(EXIT_SYNTAX, "%s: at least %lu is expected", what, min);
	*out = v;
	return 0;
}

int args_uint(struct args *args, const char *what, unsigned long max, unsigned long *out)
{
	return take_number(args, what, 0, max, out);
}

int args_positive(struct args *args, const char *what, unsigned long max, unsigned long *out)
{
	return take_number(args, what, 1, max, out);
}

int args_address(struct args *args, const char *what, uint16_t port, bool v6, struct xos_addr *out)
{
	const char *word = args_next(args), *wrong;
	struct resolved r;

	if (!word)
		return fail(EXIT_SYNTAX, "%s: an address or a host name is missing", what);
	wrong = resolve(word, port, &r);
	if (wrong)
		return fail(EXIT_SYNTAX, "%s: cannot resolve '%s': %s", what, word,
			    strchr(word, '/') ?
				    "give the address without a prefix length or a scheme" :
				    wrong);
	if (v6)
		resolve_prefer(&r, false);
	*out = r.v[0];
	return 0;
}

int args_end(struct args *args)
{
	struct suggestion s = { .typed = args->argc ? *args->argv : "" };

	if (!args->argc)
		return 0;
	usage_suggest(running_usage, &s);
	if (*s.best && strcmp(s.best, s.typed))
		return fail(EXIT_SYNTAX, "'%s' is not expected here; did you mean '%s'?", s.typed,
			    s.best);
	return fail(EXIT_SYNTAX, "'%s' is not expected here", s.typed);
}
