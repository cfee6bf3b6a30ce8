// SPDX-License-Identifier: GPL-2.0-or-later
/* A libxos program for interfaces.sh: client RUN-DIR prints what each call returns. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include <xos.h>

#define TIMEOUT_MS 30000
#define PENDING	   1

static int print_item(void *ctx, const void *key, size_t key_len, const void *value, size_t len)
{
	printf("item %.*s=%.*s\n", (int)key_len, (const char *)key, (int)len, (const char *)value);
	return 0;
}

static void keys(struct xos *x)
{
	char value[16] = "";
	size_t len = sizeof(value);
	int err;

	printf("put %d\n", xos_put(x, "lib/a", 5, "one", 3));
	printf("put %d\n", xos_put(x, "lib/n", 5, "40", 2));
	err = xos_get(x, "lib/a", 5, value, &len);
	printf("get %d %zu %s\n", err, len, value);
	printf("range %d\n", xos_range(x, "lib/", 4, "lib0", 4, 0, print_item, NULL));
	printf("del %d\n", xos_del(x, "lib/a", 5));
	printf("missing %d\n", xos_get(x, "lib/a", 5, value, &len) == -ENOENT);
}

static void transaction(struct xos *x)
{
	struct xos_step steps[] = {
		{ .kind = XOS_ADD, .key = "lib/n", .key_len = 5, .number = 2 },
		{ .kind = XOS_WRITE, .key = "lib/a", .key_len = 5, .value = "two", .value_len = 3 },
		{ .kind = XOS_READ, .key = "lib/n", .key_len = 5 },
	};
	struct xos_txn txn = { .timeout_ms = TIMEOUT_MS };
	int err = xos_txn_run(x, &txn, steps, 3);

	printf("txn %d %.*s\n", err, (int)steps[2].result_len,
	       steps[2].result ? (const char *)steps[2].result : "");
}

static void store_status(void *ctx, int err)
{
	*(int *)ctx = err;
}

static void asynchronous(struct xos *x)
{
	char value[16] = "";
	size_t len = sizeof(value);
	int status = PENDING;
	int err = xos_get_async(x, "lib/a", 5, value, &len, store_status, &status);

	while (err >= 0 && status == PENDING) {
		struct pollfd fd = { .fd = xos_fd(x), .events = POLLIN };

		poll(&fd, 1, xos_timeout(x));
		err = xos_dispatch(x);
	}
	printf("async %d %s\n", status, value);
}

/* After this many calls in a row, a newer library offers the agent a pipe. */
static void busy(struct xos *x)
{
	int right = 0;

	for (int i = 0; i < 300; i++) {
		char value[16];
		size_t len = sizeof(value);

		right += !xos_get(x, "lib/a", 5, value, &len) && len == 3;
	}
	printf("busy %d\n", right);
}

static int count_machine(void *ctx, const struct xos_machine *m)
{
	*(int *)ctx += m->name[0] == 'm';
	return 0;
}

static void machines(struct xos *x)
{
	struct xos_answer answer = { 0 };
	int named = 0;
	int err = xos_select(x, "cores >= 1", count_machine, &named, &answer);

	printf("select %d %d %u %d\n", err, answer.complete, answer.found, named);
}

int main(int argc, char **argv)
{
	struct xos *x;
	int err = argc == 2 ? xos_open(argv[1], TIMEOUT_MS, &x) : -EINVAL;

	if (err) {
		fprintf(stderr, "client: %s\n", strerror(-err));
		return 1;
	}
	keys(x);
	transaction(x);
	asynchronous(x);
	busy(x);
	machines(x);
	xos_close(x);
	return 0;
}
