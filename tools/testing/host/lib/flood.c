// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Makes asynchronous libxos calls as fast as they are accepted, and reads replies only when it has to.
 * Exits with status 1 at the first error.
 *
 *	flood RUN-DIR KIND CONNECTIONS CALLS KEYS VALUE-BYTES
 *
 * "mixed" is a series of reads followed by two writes. Each value begins with the number of its call.
 */
#include <err.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <xos_sched.h>

#define CONNECTIONS_MAX 1000
/* The wait in the queues of a node grows with the load of the machine. */
#define TIMEOUT_MS	120000

struct call {
	struct xos *x;
	char key[48];
	size_t len;
	struct xos_step step;
	uint64_t number;
};

static struct xos *handle[CONNECTIONS_MAX];
static size_t connections, calls, keys, bytes, pending;
static char *value;

static void done(void *ctx, int error)
{
	struct call *c = ctx;

	if (error)
		errx(1, "%s: %s: %s", c->key, strerror(-error), xos_error(c->x));
	if (c->len != bytes)
		errx(1, "%s has %zu bytes", c->key, c->len);
	free(c->step.result);
	pending--;
}

static int item(void *ctx, const void *key, size_t key_len, const void *data, size_t len)
{
	((struct call *)ctx)->len = len;
	return 0;
}

static int begin(const char *kind, size_t i, struct call *c)
{
	size_t len = (size_t)snprintf(c->key, sizeof(c->key), "%zu/%06zu", bytes, i % keys);

	c->x = handle[i % connections];
	c->len = bytes;
	snprintf(value, bytes, "%zu", i);
	if (strcmp(kind, "mixed") == 0)
		kind = i + 2 < calls ? "get" : "put";
	if (strcmp(kind, "put") == 0)
		return xos_put_async(c->x, c->key, len, value, bytes, done, c);
	if (strcmp(kind, "get") == 0)
		return xos_get_async(c->x, c->key, len, value, &c->len, done, c);
	if (strcmp(kind, "publish") == 0)
		return xos_publish_async(c->x, c->key, value, bytes, &c->number, done, c);
	if (strcmp(kind, "provide") == 0)
		return xos_dir_provide_async(c->x, "flood", c->key, len, NULL, 0, NULL, done, c);
	if (strcmp(kind, "range") == 0) {
		c->len = 0;
		return xos_range_async(c->x, c->key, len, c->key, len + 1, 0, item, done, c);
	}
	c->step = (struct xos_step){ .kind = XOS_ADD, .key = c->key, .key_len = len, .number = 1 };
	return strcmp(kind, "add") == 0 ? xos_txn_run_async(c->x, NULL, &c->step, 1, done, c) :
					  -EINVAL;
}

static void dispatch(const struct xos *sender)
{
	static struct pollfd fds[CONNECTIONS_MAX];

	for (size_t i = 0; i < connections; i++) {
		fds[i].fd = xos_fd(handle[i]);
		fds[i].events = handle[i] == sender ? POLLIN | POLLOUT : POLLIN;
	}
	poll(fds, connections, 100);
	for (size_t i = 0; i < connections; i++) {
		if ((fds[i].revents || !xos_timeout(handle[i])) && xos_dispatch(handle[i]))
			errx(1, "connection %zu was closed", i);
	}
}

int main(int argc, char **argv)
{
	static struct call *call;

	if (argc != 7)
		errx(2, "usage: flood RUN-DIR KIND CONNECTIONS CALLS KEYS VALUE-BYTES");
	connections = strtoul(argv[3], NULL, 10);
	calls = strtoul(argv[4], NULL, 10);
	keys = strtoul(argv[5], NULL, 10);
	bytes = strtoul(argv[6], NULL, 10);
	if (!connections || connections > CONNECTIONS_MAX || !calls || !keys || !bytes)
		errx(2, "a number is out of range");
	call = calloc(calls, sizeof(*call));
	value = calloc(1, bytes);
	for (size_t i = 0; i < connections; i++) {
		if (!call || !value || xos_open(argv[1], TIMEOUT_MS, &handle[i]))
			errx(1, "cannot open connection %zu", i);
	}
	for (size_t i = 0; i < calls; i++, pending++) {
		int error;

		while ((error = begin(argv[2], i, &call[i])) == -EAGAIN)
			dispatch(call[i].x);
		if (error)
			errx(1, "call %zu: %s", i, strerror(-error));
	}
	while (pending)
		dispatch(NULL);
	return 0;
}
