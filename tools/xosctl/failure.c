// SPDX-License-Identifier: GPL-2.0-or-later
#include "failure.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "progress.h"
#include "scratch.h"
#include "xosctl.h"

struct failure_options failure_options;
char failure_first[1024];

int fail(int status, const char *fmt, ...)
{
	va_list args;
	char *text;
	int len;

	if (failure_options.quiet)
		return status;
	va_start(args, fmt);
	len = vasprintf(&text, fmt, args);
	va_end(args);
	if (len >= 0 && failure_options.context)
		len = asprintf(&text, "%s: %s", failure_options.context,
			       (char *)scratch_adopt(text));
	if (len < 0)
		abort();
	if (!*failure_first)
		snprintf(failure_first, sizeof(failure_first), "%s", text);
	progress_clear();
	fflush(stdout);
	if (print_options.json)
		print_json_error(text, status, xosctl.batch, xosctl.batch_line);
	else
		fprintf(stderr, "Error: %s%s\n", text, len && text[len - 1] == '?' ? "" : ".");
	free(text);
	return status;
}
