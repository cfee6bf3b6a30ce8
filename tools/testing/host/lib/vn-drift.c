// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A service whose results depend on its environment, as if on a library: the first character of the
 * file that its configuration names. "reply" returns it, and "state" only stores it.
 * "sleep" stores a dot, and sleeps first in version c.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <xos_vnode.h>

static char version, history[64];

static int start(void **state, const char *config)
{
	FILE *f = fopen(config, "re");

	if (!f)
		return -errno;
	version = (char)fgetc(f);
	return fclose(f);
}

static int invoke(void *state, const struct xos_vnode_request *r)
{
	size_t len = strlen(history);

	if (!strcmp(r->operation, "get"))
		return -xos_vnode_reply(history, len);
	if (!strcmp(r->operation, "nothing"))
		return 0;
	if (len == sizeof(history) - 1)
		return ENOSPC;
	if (!strcmp(r->operation, "sleep")) {
		history[len] = '.';
		return version == 'c' ? usleep(4000000) : 0;
	}
	history[len] = version;
	return strcmp(r->operation, "reply") != 0 ? 0 : -xos_vnode_reply(&version, 1);
}

static int save(void *state, xos_vnode_write_fn put, void *ctx)
{
	return put(ctx, history, sizeof(history));
}

static int load(void *state, xos_vnode_read_fn get, void *ctx)
{
	return get(ctx, history, sizeof(history)) == sizeof(history) ? 0 : -EBADMSG;
}

const struct xos_vnode_service xos_vnode_service = {
	.abi = XOS_VNODE_ABI,
	.name = "drift",
	.operations = (const struct xos_vnode_operation[]){ { "get", XOS_VNODE_READ_ONLY }, { 0 } },
	.start = start,
	.invoke = invoke,
	.snapshot = save,
	.restore = load,
};
