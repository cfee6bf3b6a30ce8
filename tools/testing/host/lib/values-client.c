// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Reads a key through libxos, or pipelines writes, so that the agent commits them in batches.
 *
 *	values-client RUN-DIR get KEY
 *	values-client RUN-DIR write { KEY VALUE | KEY - }...
 */
#include <err.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include <xos.h>

static int pending;

static void done(void *ctx, int status)
{
	if (status)
		errx(1, "%s: %s", (const char *)ctx, strerror(-status));
	pending--;
}

static void get(struct xos *x, const char *key)
{
	char value[256];
	size_t len = sizeof(value);

	if (xos_get(x, key, strlen(key), value, &len))
		errx(1, "%s", xos_error(x));
	fwrite(value, 1, len, stdout);
}

static void write_all(struct xos *x, char **words)
{
	for (; words[0] && words[1]; words += 2, pending++) {
		char *key = words[0], *value = words[1];

		if (strcmp(value, "-") != 0 ?
			    xos_put_async(x, key, strlen(key), value, strlen(value), done, key) :
			    xos_del_async(x, key, strlen(key), done, key))
			errx(1, "%s", xos_error(x));
	}
	while (pending) {
		poll(&(struct pollfd){ .fd = xos_fd(x), .events = POLLIN }, 1, xos_timeout(x));
		if (xos_dispatch(x) < 0)
			errx(1, "%s", xos_error(x));
	}
}

int main(int argc, char **argv)
{
	struct xos *x;

	if (argc < 4 || xos_open(argv[1], 60000, &x))
		errx(2, "no arguments, or no agent");
	if (!strcmp(argv[2], "get"))
		get(x, argv[3]);
	else
		write_all(x, argv + 3);
	xos_close(x);
	return 0;
}
