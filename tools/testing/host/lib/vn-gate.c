// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A counter that a test controls through files beside its own: snapshot() waits for a writer of the
 * FIFO FILE.gate, and start() fails if FILE.fail exists.
 */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include <xos_vnode.h>

static int count;

static int opens(const char *suffix)
{
	char path[PATH_MAX];
	Dl_info self;
	int fd;

	dladdr(&count, &self);
	snprintf(path, sizeof(path), "%s.%s", self.dli_fname, suffix);
	fd = open(path, O_RDONLY);
	return fd >= 0 && !close(fd);
}

static int start(void **state, const char *config)
{
	return opens("fail") ? -EIO : 0;
}

static int invoke(void *state, const struct xos_vnode_request *r)
{
	char text[16];

	return -xos_vnode_reply(text, (size_t)snprintf(text, sizeof(text), "%d", ++count));
}

static int snapshot(void *state, xos_vnode_write_fn out, void *ctx)
{
	dprintf(STDERR_FILENO, "at the gate\n");
	opens("gate");
	return out(ctx, &count, sizeof(count));
}

static int restore(void *state, xos_vnode_read_fn in, void *ctx)
{
	return in(ctx, &count, sizeof(count)) == sizeof(count) ? 0 : -EIO;
}

const struct xos_vnode_service xos_vnode_service = {
	.abi = XOS_VNODE_ABI,
	.name = "gate",
	.start = start,
	.invoke = invoke,
	.snapshot = snapshot,
	.restore = restore,
};
