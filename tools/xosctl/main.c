// SPDX-License-Identifier: GPL-2.0-or-later
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/daemon/fatal.h>

#include "lines.h"
#include "options.h"
#include "stream.h"
#include "terminal.h"
#include "vip/certificates.h"
#include "xosctl.h"

struct xosctl xosctl = { .run_dir = XOSCTL_RUN_DIR, .timeout_ms = XOSCTL_TIMEOUT_MS };

static int run_batch(const char *path)
{
	const struct print_options shared = print_options;
	const bool yes = xosctl.yes;
	char *words[LINE_WORDS_MAX];
	struct lines lines;
	int n, status = lines_open(&lines, path);

	if (status != EXIT_OK)
		return status;
	while (status == EXIT_OK && (n = lines_next(&lines, words))) {
		xosctl.batch_line = lines.number;
		xosctl.help = xosctl.version = false;
		xosctl.yes = yes;
		print_options = shared;
		xosctl.inner_quotes = lines.inner_quotes;
		if (n < 0)
			status = fail(EXIT_SYNTAX, "%s:%u: %s", path, lines.number, lines.error);
		else
			status = run_line(n, words);
		status = stream_flush_stdout() ?: status;
		/* A JSON error has the file and the line. */
		if (status != EXIT_OK && !print_options.json)
			fprintf(stderr, "Command failed %s:%u\n", path, lines.number);
	}
	lines_close(&lines);
	return status;
}

int main(int argc, char **argv)
{
	struct args args = { .argc = argc - 1, .argv = argv + 1 };
	const char *run_dir = getenv("XOS_RUN_DIR");
	int status = stream_reserve_standard();

	if (status != EXIT_OK)
		return status;
	terminal_init();
	fatal_watch_signals("xosctl");
	if (run_dir && *run_dir)
		xosctl.run_dir = run_dir;
	print_options.color = isatty(STDOUT_FILENO) && !getenv("NO_COLOR");
	print_options.ascii = terminal_needs_ascii();
	if (getenv(UACME_HOOK_ENV))
		return uacme_hook(&args);
	/* For the shell: xosctl --complete WORDS prints what may come next. */
	if (args_match(&args, "--complete"))
		return complete_words(args.argc, args.argv);
	status = options_leading(&args);
	if (status != EXIT_OK)
		return status;
	if (xosctl.batch && !args.argc && !xosctl.help && !xosctl.version)
		status = run_batch(xosctl.batch);
	else
		status = run_line(args.argc, args.argv);
	return stream_flush_stdout() ?: status;
}
