/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Many handles of libxos in one thread, each with one call under way: a load generator
 * that leaves the processors to who is measured.
 */
#ifndef _XOS_BENCH_FLEET_H
#define _XOS_BENCH_FLEET_H

#include <errno.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

#include <libxos/xos.h>

#define FLEET_MAX     512
#define FLEET_WAIT_MS 100
/* With a function that is to be called often. */
#define FLEET_TURN_MS 1

static inline uint64_t now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000000 + (uint64_t)t.tv_nsec / 1000;
}

/**
 * fleet_run() - hand on what the agents say until all calls have ended
 * @x: handles
 * @n: how many, FLEET_MAX at most
 * @busy: those with a call under way; the functions that learn of the ends count it down
 * @turn: called every FLEET_TURN_MS at least; may be NULL
 *
 * Return: 0 or a negative errno.
 */
static inline int fleet_run(struct xos *const *x, size_t n, const uint32_t *busy,
			    void (*turn)(void))
{
	struct epoll_event e[FLEET_MAX];
	int fd = epoll_create1(EPOLL_CLOEXEC), ready, err = fd < 0 ? -errno : 0;

	for (size_t i = 0; i < n && !err; i++) {
		e[0] = (struct epoll_event){ .events = EPOLLIN, .data.u64 = i };
		err = epoll_ctl(fd, EPOLL_CTL_ADD, xos_reply_fd(x[i]), &e[0]) ? -errno : 0;
	}
	while (*busy && !err) {
		ready = epoll_wait(fd, e, FLEET_MAX, turn ? FLEET_TURN_MS : FLEET_WAIT_MS);
		for (int i = 0; i < ready && !err; i++)
			err = xos_dispatch(x[e[i].data.u64]);
		/* Somebody's time may be over. */
		for (size_t i = 0; i < n && !ready && !err; i++)
			err = xos_dispatch(x[i]);
		if (turn)
			turn();
	}
	if (fd >= 0)
		close(fd);
	return err;
}

#endif
