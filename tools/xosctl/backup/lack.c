// SPDX-License-Identifier: GPL-2.0-or-later
#include "lack.h"

#include <stdarg.h>
#include <stdlib.h>

#include "check.h"
#include "scratch.h"

void lack_add(const char **lacks, const char *fmt, ...)
{
	va_list args;
	char *text;

	va_start(args, fmt);
	if (vasprintf(&text, fmt, args) < 0)
		abort();
	va_end(args);
	scratch_adopt(text);
	*lacks = *lacks ? scratch_printf("%s; %s", *lacks, text) : text;
}

int lack_report(const char *done, const char *lacks, bool accepted)
{
	if (!lacks)
		return EXIT_OK;
	if (!accepted)
		return fail(EXIT_REFUSED,
			    "%s, but it is incomplete: %s. The option 'partial' accepts this", done,
			    lacks);
	backup_notice("%s, but it is incomplete: %s", done, lacks);
	return EXIT_OK;
}
