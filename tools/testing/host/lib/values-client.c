// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Reads a key through libxos, or pipelines writes, so that the agent commits them in batches.
 *
 *	values-client RUN-DIR get KEY
 *	values-client RUN-DIR range FROM TO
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

static int print_item(void *ctx, const void *key, size_t key_len, const void *value, size_t len)
{
	printf("%.*s %s ", (int)key_len, (const char *)key, value ? "string" : "NULL");
	return 0;
}

/* Alone, and in a transaction. */
static void range(struct xos *x, const char *from, const char *to)
{
	struct xos_step step = { .kind = XOS_RANGE,
				 .key = from,
				 .key_len = strlen(from),
				 .to = to,
				 .to_len = strlen(to) };
	struct xos_txn txn = { .item = print_item };

	if (xos_range(x, from, strlen(from), to, strlen(to), 0, print_item, NULL) ||
	    xos_txn_run(x, &txn, &step, 1))
		errx(1, "%s", xos_error(x));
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
	else if (!strcmp(argv[2], "range"))
		range(x, argv[3], argv[4]);
	else
		write_all(x, argv + 3);
	xos_close(x);
	return 0;
}
