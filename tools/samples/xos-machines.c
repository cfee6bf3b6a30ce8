// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Example of libxos: print machines as they are found, each with the time since the question, and
 * whether these are all.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <xos.h>

static double now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec * 1e3 + (double)t.tv_nsec / 1e6;
}

static int print(void *ctx, const struct xos_machine *m)
{
	const double *start = ctx;

	printf("%8.2f ms  %s  %s", now_ms() - *start, m->name, m->addr);
	for (size_t i = 0; i < m->shown_n; i++)
		printf("  %s", m->shown[i]);
	printf("\n");
	return 0;
}

int main(int argc, char **argv)
{
	struct xos_answer answer;
	struct xos *x;
	double start;
	int err;

	if (argc != 2) {
		fprintf(stderr, "Usage: %s QUERY\n", argv[0]);
		return 2;
	}
	err = xos_open(getenv("XOS_RUN_DIR"), 0, &x);
	if (err) {
		fprintf(stderr, "no agent: %s\n", strerror(-err));
		return 1;
	}
	/* Whoever reads this through a pipe does not want to wait either. */
	setvbuf(stdout, NULL, _IOLBF, 0);
	/* The last line says whether machines may be missing. */
	xos_accept_partial(x, 1);
	start = now_ms();
	err = xos_select(x, argv[1], print, &start, &answer);
	if (err)
		fprintf(stderr, "%s: %s\n", strerror(-err), xos_error(x));
	else
		printf("%8.2f ms  %u found, %s\n", now_ms() - start, answer.found,
		       answer.complete ? "all that match" : "there may be more");
	xos_close(x);
	return err != 0;
}
