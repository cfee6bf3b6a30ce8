// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Pipelines writes on one libxos handle, and checks their effect through another node.
 * Exits with status 1 at the first error.
 *
 *	write-order WRITER-RUN-DIR READER-RUN-DIR CASE
 */
#include <err.h>
#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <xos.h>

/* A key of the grid itself; begin() replaces each @ with a zero byte. */
#define RESERVED_KEY  "@xos@key"
#define ROUNDS	      5
#define LARGE_BYTES   ((size_t)4 * 1024 * 1024)
#define SHORT_BYTES   16
#define CALLS_MAX     2000
#define STREAM_KEYS   50
#define CLOSED_WRITES 20
#define OUTAGE_WRITES 200
/* Reads of a key before it must have its value. */
#define POLLS_MAX     20000
/* Expected result of a write without a majority: -ETIMEDOUT or -EHOSTUNREACH. */
#define OUTAGE	      1

enum verb { PUT, DEL, TXN };

struct call {
	char key[XOS_KEY_MAX + 1];
	struct xos_step step;
	int expected;
};

static struct xos *writer, *reader;
static struct call calls[CALLS_MAX];
static size_t begun, pending;
static char value[LARGE_BYTES];

static void done(void *ctx, int error)
{
	const struct call *c = ctx;

	if (c->expected == OUTAGE ? error != -ETIMEDOUT && error != -EHOSTUNREACH :
				    error != c->expected)
		errx(1, "%.40s: result %d, expected %d: %s", c->key, error, c->expected,
		     xos_error(writer));
	pending--;
}

static void dispatch(int wait_ms)
{
	struct pollfd fd = { .fd = xos_fd(writer), .events = POLLIN };

	poll(&fd, 1, wait_ms);
	if (xos_dispatch(writer))
		errx(1, "the connection was closed");
}

static void drain(void)
{
	while (pending)
		dispatch(100);
}

static int begin(enum verb verb, struct call *c, size_t len, size_t bytes)
{
	for (size_t i = 0; i < len; i++) {
		if (c->key[i] == '@')
			c->key[i] = 0;
	}
	if (verb == PUT)
		return xos_put_async(writer, c->key, len, value, bytes, done, c);
	if (verb == DEL)
		return xos_del_async(writer, c->key, len, done, c);
	c->step = (struct xos_step){
		.kind = XOS_WRITE, .key = c->key, .key_len = len, .value = value, .value_len = bytes
	};
	return xos_txn_run_async(writer, NULL, &c->step, 1, done, c);
}

/* The value begins with @number. */
static void send_write(enum verb verb, const char *key, int number, size_t bytes, int expected)
{
	struct call *c;
	int error;

	if (begun == CALLS_MAX)
		errx(2, "too many calls");
	c = &calls[begun++];
	snprintf(c->key, sizeof(c->key), "%s", key);
	snprintf(value, SHORT_BYTES, "%d", number);
	c->expected = expected;
	while ((error = begin(verb, c, strlen(key), bytes)) == -EAGAIN)
		dispatch(1);
	if (error)
		errx(1, "%.40s: %s", key, strerror(-error));
	pending++;
}

/* The result is valid until the next call. */
static const char *key_of(const char *name, int i)
{
	static char key[64];

	snprintf(key, sizeof(key), "order/%d/%s/%d", (int)getpid(), name, i);
	return key;
}

/* Return: the number in a key, or 0 if the key does not exist. */
static int number_of(const char *key)
{
	size_t len = sizeof(value);
	int error = xos_get(reader, key, strlen(key), value, &len);

	if (error && error != -ENOENT)
		errx(1, "get %s: %s", key, xos_error(reader));
	return error ? 0 : (int)strtol(value, NULL, 10);
}

static void expect(const char *key, int number)
{
	int found = number_of(key);

	if (found != number)
		errx(1, "%s is %d, expected %d", key, found, number);
}

static void await(const char *key, int number)
{
	for (int i = 0; i < POLLS_MAX && number_of(key) != number; i++)
		usleep(500);
	expect(key, number);
}

/* A reader that sees the flag must see the data. Each round has a new key, whose absence is quick to read. */
static void flag_after_data(enum verb data, enum verb flag)
{
	for (int round = 1; round <= ROUNDS; round++) {
		send_write(PUT, key_of("flag", 0), -1, SHORT_BYTES, 0);
		drain();
		send_write(data, key_of("data", round), round, LARGE_BYTES, 0);
		send_write(flag, key_of("flag", 0), round, SHORT_BYTES, 0);
		await(key_of("flag", 0), flag == DEL ? 0 : round);
		expect(key_of("data", round), round);
		drain();
	}
}

/* More writes than the agent queues, of all kinds and sizes. The last one of each key wins. */
static void stream(void)
{
	int last[STREAM_KEYS] = { 0 };

	for (int i = 1; i <= CALLS_MAX; i++) {
		enum verb verb = i % 7 ? PUT : DEL;
		size_t bytes = i % 97 ? SHORT_BYTES : (size_t)i * 100;
		int key = i * i / 3 % STREAM_KEYS;

		if (i % 331 < 2)
			verb = TXN;
		/* Consecutive transactions are concurrent, so they must have different keys. */
		if (verb == TXN)
			key = i % STREAM_KEYS;
		send_write(verb, key_of("stream", key), i, bytes, 0);
		last[key] = verb == DEL ? 0 : i;
	}
	drain();
	for (int i = 0; i < STREAM_KEYS; i++)
		expect(key_of("stream", i), last[i]);
}

/* Each write has the result that it would have alone. */
static void results(void)
{
	char longest[XOS_KEY_MAX + 1];

	for (int i = 1; i <= 100; i++) {
		snprintf(longest, sizeof(longest), "%0*d", XOS_KEY_MAX, i);
		send_write(PUT, longest, i, SHORT_BYTES, 0);
		send_write(PUT, key_of("good", i), i, SHORT_BYTES, 0);
		send_write(DEL, key_of("missing", i), 0, 0, 0);
		send_write(PUT, key_of("empty", i), 0, 0, 0);
		if (i % 30 == 0)
			send_write(i % 60 ? PUT : DEL, RESERVED_KEY, i, SHORT_BYTES, -EINVAL);
	}
	drain();
	for (int i = 1; i <= 100; i++) {
		const char *empty;
		size_t len = 1;

		expect(key_of("good", i), i);
		empty = key_of("empty", i);
		if (xos_get(reader, empty, strlen(empty), value, &len) || len)
			errx(1, "%s does not have an empty value", empty);
	}
}

/* Leave without xos_close(), which would cancel the calls. */
static void disconnect(int writes, size_t first_bytes)
{
	for (int i = 1; i <= writes; i++)
		send_write(PUT, key_of("closed", i), i, i == 1 ? first_bytes : SHORT_BYTES, 0);
	close(xos_fd(writer));
}

/* The writes that take effect after a disconnect are the first ones. */
static void prefix(void)
{
	bool later = false;

	disconnect(CALLS_MAX / 2, SHORT_BYTES);
	for (int i = CALLS_MAX / 2; i; i--) {
		bool exists = number_of(key_of("closed", i));

		if (later && !exists)
			errx(1, "write %d is missing, but a later one took effect", i);
		later |= exists;
	}
}

/* Alternating kinds cannot share a commit. */
static void outage(void)
{
	for (int i = 0; i < OUTAGE_WRITES; i++)
		send_write(i % 2 ? TXN : PUT, key_of("outage", i), i, SHORT_BYTES, OUTAGE);
	drain();
}

/* Keep the queue full until the node stops. */
static void stalled(void)
{
	for (int i = 0; i < CALLS_MAX; i++)
		send_write(PUT, key_of("stalled", i), i, SHORT_BYTES, OUTAGE);
	drain();
}

int main(int argc, char **argv)
{
	const char *name = argc == 4 ? argv[3] : "";

	if (argc != 4)
		errx(2, "usage: write-order WRITER-RUN-DIR READER-RUN-DIR CASE");
	if (xos_open(argv[1], 30000, &writer) || xos_open(argv[2], 30000, &reader))
		errx(1, "cannot connect");
	if (strcmp(name, "put-put") == 0) {
		flag_after_data(PUT, PUT);
	} else if (strcmp(name, "put-del") == 0) {
		flag_after_data(PUT, DEL);
	} else if (strcmp(name, "put-txn") == 0) {
		flag_after_data(PUT, TXN);
	} else if (strcmp(name, "txn-put") == 0) {
		flag_after_data(TXN, PUT);
	} else if (strcmp(name, "stream") == 0) {
		stream();
	} else if (strcmp(name, "results") == 0) {
		results();
	} else if (strcmp(name, "close") == 0) {
		disconnect(CLOSED_WRITES, LARGE_BYTES);
		await(key_of("closed", CLOSED_WRITES), CLOSED_WRITES);
	} else if (strcmp(name, "prefix") == 0) {
		prefix();
	} else if (strcmp(name, "outage") == 0) {
		outage();
	} else if (strcmp(name, "stalled") == 0) {
		stalled();
	} else {
		errx(2, "unknown case: %s", name);
	}
	return 0;
}
