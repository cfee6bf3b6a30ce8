// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Requests that put many events into the log. Each first computes for a while, so that a replay
 * reads the log faster than it executes it. All reply with the number of steps so far.
 *
 *   lock N     N steps, each under a mutex
 *   sleep N    N steps with a short sleep
 *   clock N    N steps that read the clock
 *   get        no step
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <xos_vnode.h>

#define COMPUTE_STEPS 50000000

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static long steps;

static int start(void **state, const char *config)
{
	return 0;
}

static long step(const char *operation)
{
	struct timespec now;
	long result;

	if (!strcmp(operation, "sleep"))
		usleep(1);
	if (!strcmp(operation, "clock"))
		clock_gettime(CLOCK_REALTIME, &now);
	pthread_mutex_lock(&mutex);
	result = steps += !!strcmp(operation, "get");
	pthread_mutex_unlock(&mutex);
	return result;
}

static int invoke(void *state, const struct xos_vnode_request *r)
{
	char text[24];
	long n, result;

	snprintf(text, sizeof(text), "%.*s", (int)r->len, (const char *)r->args);
	n = strtol(text, NULL, 10);
	for (volatile int i = 0; n && i < COMPUTE_STEPS; i++)
		;
	do
		result = step(r->operation);
	while (--n > 0);
	return -xos_vnode_reply(text, (size_t)snprintf(text, sizeof(text), "%ld", result));
}

static int snapshot(void *state, xos_vnode_write_fn out, void *ctx)
{
	return out(ctx, &steps, sizeof(steps));
}

static int restore(void *state, xos_vnode_read_fn in, void *ctx)
{
	return in(ctx, &steps, sizeof(steps)) == sizeof(steps) ? 0 : -1;
}

const struct xos_vnode_service xos_vnode_service = {
	.abi = XOS_VNODE_ABI,
	.name = "busy",
	.start = start,
	.invoke = invoke,
	.snapshot = snapshot,
	.restore = restore,
};
