// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Random numbers from every source, for vnode_random.sh and the compatibility test.
 *
 *   draw SOURCE   answers 16 bytes in hex, and keeps them
 *   last          what was drawn last
 *   seed          what start() drew
 *   long          answers how many bytes of a MiB each way of reading /dev/urandom gave
 */
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include <xos_vnode.h>

#define LEN  16
#define LONG (1 << 20)

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static unsigned char seed[LEN], last[LEN];
static FILE *kept_file;
static int kept_fd;

static int start(void **state, const char *config)
{
	kept_fd = open("/dev/urandom", O_RDONLY);
	kept_file = fopen("/dev/random", "r");
	return kept_fd >= 0 && kept_file && getrandom(seed, LEN, 0) == LEN ? 0 : -EIO;
}

static long read_fd(int fd, unsigned char *out, size_t len)
{
	long n = read(fd, out, len);

	close(fd);
	return n;
}

static long read_file(FILE *f, unsigned char *out, size_t len)
{
	long n = (long)fread(out, 1, len, f);

	fclose(f);
	return n;
}

static long draw(const char *source, unsigned char *out, size_t len)
{
	if (!strcmp(source, "srand")) {
		/* NOLINTNEXTLINE(bugprone-random-generator-seed): the test needs a fixed seed */
		srand(1);
		return getrandom(out, len, 0);
	}
	if (!strcmp(source, "getrandom"))
		return getrandom(out, len, 0);
	if (!strcmp(source, "getentropy"))
		return getentropy(out, len) ? -1 : (long)len;
	if (!strcmp(source, "arc4random")) {
		for (size_t i = 0; i < len; i++)
			out[i] = (unsigned char)(i % 2 ? arc4random() : arc4random_uniform(251));
		return (long)len;
	}
	if (!strcmp(source, "open"))
		return read_fd(open("/dev/random", O_RDONLY), out, len);
	if (!strcmp(source, "openat"))
		return read_fd(openat(AT_FDCWD, "/dev/urandom", O_RDONLY), out, len);
	if (!strcmp(source, "fopen"))
		return read_file(fopen("/dev/urandom", "r"), out, len);
	if (!strcmp(source, "fdopen"))
		return read_file(fdopen(dup(kept_fd), "r"), out, len);
	if (!strcmp(source, "kept-fd"))
		return read(kept_fd, out, len);
	return strcmp(source, "kept-file") ? -1 : (long)fread(out, 1, len, kept_file);
}

static int reply_hex(const unsigned char *bytes)
{
	char text[2 * LEN + 1];

	for (size_t i = 0; i < LEN; i++)
		snprintf(text + 2 * i, 3, "%02x", bytes[i]);
	return -xos_vnode_reply(text, strlen(text));
}

static int reply_lengths(void)
{
	static unsigned char bytes[LONG];
	long fd = draw("open", bytes, LONG), file = draw("fopen", bytes, LONG);
	long kept = draw("kept-fd", bytes, LONG);
	char text[64];

	snprintf(text, sizeof(text), "%ld %ld %ld", fd, file, kept);
	return -xos_vnode_reply(text, strlen(text));
}

static int invoke(void *state, const struct xos_vnode_request *r)
{
	char source[16] = "";
	int err;

	if (r->len && r->len < sizeof(source))
		memcpy(source, r->args, r->len);
	pthread_mutex_lock(&lock);
	if (!strcmp(r->operation, "draw"))
		err = draw(source, last, LEN) == LEN ? reply_hex(last) : EIO;
	else if (!strcmp(r->operation, "long"))
		err = reply_lengths();
	else
		err = reply_hex(strcmp(r->operation, "seed") ? last : seed);
	pthread_mutex_unlock(&lock);
	return err;
}

static int snapshot(void *state, xos_vnode_write_fn write, void *ctx)
{
	return write(ctx, last, LEN);
}

static int restore(void *state, xos_vnode_read_fn read, void *ctx)
{
	return read(ctx, last, LEN) == LEN ? 0 : -EBADMSG;
}

static const struct xos_vnode_operation operations[] = {
	{ "last", XOS_VNODE_READ_ONLY },
	{ "seed", XOS_VNODE_READ_ONLY },
	{ NULL, 0 },
};

const struct xos_vnode_service xos_vnode_service = {
	.abi = 3, /* the first release loads it too */
	.name = "dice",
	.start = start,
	.invoke = invoke,
	.snapshot = snapshot,
	.restore = restore,
	.operations = operations,
};
