// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A counter with requests that fail in many ways, for vnode_poison.sh.
 *
 * The configuration text is a directory. "inc" crashes while a file "crash.all" is there, or
 * "crash.N" where N is the parent of this process; likewise "hang". "work" computes
 * until it finds "go.all".
 */
#include <err.h>
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <xos_vnode.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t never = PTHREAD_COND_INITIALIZER;
static pthread_rwlock_t rwlock = PTHREAD_RWLOCK_INITIALIZER;
static const char *directory;
static long count;

static int start(void **state, const char *config)
{
	directory = config;
	return 0;
}

static pid_t parent;

/* In start() and in requests, getppid() is the same at all replicas. */
__attribute__((constructor)) static void find_parent(void)
{
	parent = getppid();
}

static int marked(const char *name)
{
	char all[512], here[512];

	snprintf(all, sizeof(all), "%s/%s.all", directory, name);
	snprintf(here, sizeof(here), "%s/%s.%d", directory, name, parent);
	return !access(all, F_OK) || !access(here, F_OK);
}

static int add(long n)
{
	char text[32];

	pthread_rwlock_rdlock(&rwlock);
	pthread_mutex_lock(&lock);
	count += n;
	snprintf(text, sizeof(text), "%ld", count);
	pthread_mutex_unlock(&lock);
	pthread_rwlock_unlock(&rwlock);
	return -xos_vnode_reply(text, strlen(text));
}

static long recurse(long depth)
{
	volatile char frame[256];

	frame[0] = (char)depth;
	return depth ? recurse(depth - 1) + frame[0] : 0;
}

static void *add_one(void *arg)
{
	add(1);
	return NULL;
}

/* These add one where other requests can see it, and fail afterwards. */
static void fail_late(const char *how)
{
	pthread_t thread;

	if (!strcmp(how, "wait")) {
		pthread_mutex_lock(&lock);
		count++;
		for (;;)
			pthread_cond_wait(&never, &lock);
	}
	if (!strcmp(how, "joined") && !pthread_create(&thread, NULL, add_one, NULL)) {
		pthread_join(thread, NULL);
		abort();
	}
}

static void fail(const char *how)
{
	volatile int forever = 1;

	if (!strcmp(how, "exit"))
		exit(3);
	if (!strcmp(how, "_exit"))
		_exit(0);
	if (!strcmp(how, "errx"))
		errx(1, "giving up");
	if (!strcmp(how, "kill"))
		raise(SIGKILL);
	if (!strcmp(how, "stack"))
		recurse(1L << 40);
	if (!strcmp(how, "block"))
		pause();
	while (!strcmp(how, "spin") && forever)
		;
	if (!strcmp(how, "rwlock") && !pthread_rwlock_wrlock(&rwlock)) {
		count = -1;
		abort();
	}
}

static int invoke(void *state, const struct xos_vnode_request *r)
{
	if (!strcmp(r->operation, "get"))
		return add(0);
	if (!strcmp(r->operation, "work")) {
		while (!marked("go"))
			;
		return add(1);
	}
	if (!strcmp(r->operation, "inc")) {
		if (marked("crash"))
			abort();
		if (marked("hang"))
			pause();
		return add(1);
	}
	fail(r->operation);
	fail_late(r->operation);
	return ENOSYS;
}

static int snapshot(void *state, xos_vnode_write_fn write, void *ctx)
{
	return write(ctx, &count, sizeof(count));
}

static int restore(void *state, xos_vnode_read_fn read, void *ctx)
{
	return read(ctx, &count, sizeof(count)) == sizeof(count) ? 0 : -EBADMSG;
}

static const struct xos_vnode_operation operations[] = {
	{ "get", XOS_VNODE_READ_ONLY },
	{ NULL, 0 },
};

const struct xos_vnode_service xos_vnode_service = {
	.abi = XOS_VNODE_ABI,
	.name = "poison",
	.start = start,
	.invoke = invoke,
	.snapshot = snapshot,
	.restore = restore,
	.operations = operations,
};
