// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A library for LD_PRELOAD that probes for io_uring when the event loop is created, as libuv 1.45
 * and later do, and logs the result. A ring that it gets stays open.
 */
#include <dlfcn.h>
#include <errno.h>
#include <linux/io_uring.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <uv.h>

int uv_loop_init(uv_loop_t *loop)
{
	int (*next)(uv_loop_t * loop) = dlsym(RTLD_NEXT, "uv_loop_init");
	struct io_uring_params params = { 0 };
	long ring = syscall(SYS_io_uring_setup, 1, &params);

	fprintf(stderr, "io_uring probe: %s\n", ring < 0 ? strerrorname_np(errno) : "available");
	return next(loop);
}
