// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A service that goes wrong in one process, whose number is the argument of each request.
 *
 *   get PID      answers the state; read-only
 *   reply PID    adds 1, there 2, and answers the state
 *   state PID    the same, but shows it only to xos_vnode_digest()
 *   locks PID    two threads take a mutex, there in the other order; nothing else shows
 */
#include <errno.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <xos_vnode.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static long sum;

static int start(void **state, const char *config)
{
	return 0;
}

static int say(long number)
{
	char text[32];

	return xos_vnode_reply(text, (size_t)snprintf(text, sizeof(text), "%ld", number));
}

static void *take(void *arg)
{
	pthread_mutex_lock(&lock);
	pthread_mutex_unlock(&lock);
	return NULL;
}

static int race(bool child_first)
{
	pthread_t child;

	if (!child_first)
		take(NULL);
	pthread_create(&child, NULL, take, NULL);
	pthread_join(child, NULL);
	if (child_first)
		take(NULL);
	return 0;
}

static int invoke(void *state, const struct xos_vnode_request *r)
{
	char text[32] = "";
	long pid = readlink("/proc/self", text, sizeof(text) - 1) > 0 ? atol(text) : -1;
	bool here;

	snprintf(text, sizeof(text), "%.*s", (int)r->len, (const char *)r->args);
	here = atol(text) == pid;
	if (!strcmp(r->operation, "get"))
		return say(sum);
	if (!strcmp(r->operation, "locks"))
		return race(here);
	sum += 1 + here;
	if (!strcmp(r->operation, "reply"))
		return say(sum);
	xos_vnode_digest(&sum, sizeof(sum));
	return 0;
}

static int snapshot(void *state, xos_vnode_write_fn put, void *ctx)
{
	return put(ctx, &sum, sizeof(sum));
}

static int restore(void *state, xos_vnode_read_fn get, void *ctx)
{
	return get(ctx, &sum, sizeof(sum)) == sizeof(sum) ? 0 : -EBADMSG;
}

static const struct xos_vnode_operation operations[] = { { "get", XOS_VNODE_READ_ONLY }, { 0 } };

const struct xos_vnode_service xos_vnode_service = { .abi = XOS_VNODE_ABI,
						     .name = "fickle",
						     .start = start,
						     .invoke = invoke,
						     .snapshot = snapshot,
						     .restore = restore,
						     .operations = operations };
