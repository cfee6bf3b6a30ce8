// SPDX-License-Identifier: GPL-2.0-or-later
#include "progress.h"

#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "print.h"
#include "terminal.h"

#define PERIOD_MS  500
#define ERASE_LINE "\r\033[K"

static long long last_ms;
static bool shown;

void progress_show(const char *fmt, ...)
{
	struct timespec now;
	long long now_ms;
	va_list args;

	clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
	now_ms = now.tv_sec * 1000LL + now.tv_nsec / 1000000;
	if (!last_ms)
		last_ms = now_ms;
	if (now_ms - last_ms < PERIOD_MS)
		return;
	last_ms = now_ms;
	if (print_options.json || !isatty(STDERR_FILENO))
		return;
	terminal_control(stderr, ERASE_LINE);
	va_start(args, fmt);
	vfprintf(stderr, fmt, args);
	va_end(args);
	shown = true;
}

void progress_clear(void)
{
	if (shown)
		terminal_control(stderr, ERASE_LINE);
	shown = false;
}
