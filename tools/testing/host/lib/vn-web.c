// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A service that stores one document. Built with -DFLAGS=0 it does not look at HTTP, and with
 * -DABI=3 it is one of the first release.
 *
 *   doc    GET reads the document, DELETE removes it, other methods replace it and answer it
 *   head   answers what it sees of the request
 *   args   answers its arguments; read-only
 *   wsdl   read-only
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <xos_vnode.h>

#ifndef ABI
#define ABI XOS_VNODE_ABI
#endif
#ifndef FLAGS
#define FLAGS XOS_VNODE_HTTP
#endif

static char document[XOS_VNODE_BODY_MAX];
static size_t length;

static int start(void **state, const char *config)
{
	length = 0;
	return 0;
}

static int head(const struct xos_vnode_http *http)
{
	char text[1024];

	snprintf(text, sizeof(text), "%s %s %s %s", http->method, http->path,
		 http->query ? http->query : "-", xos_vnode_header("x-token"));
	if (xos_vnode_set_header("X-Split", "a\r\nb: c") != -EINVAL ||
	    xos_vnode_set_header("content-length", "1") != -EPERM ||
	    xos_vnode_set_status(100) != -EINVAL)
		return EIO;
	xos_vnode_set_status(201);
	xos_vnode_set_header("content-type", "text/plain");
	xos_vnode_set_header("Location", "/there");
	return -xos_vnode_reply(text, strlen(text));
}

static int invoke(void *state, const struct xos_vnode_request *r)
{
	const char *method = r->http ? r->http->method : "POST";

	if (!strcmp(r->operation, "head"))
		return r->http ? head(r->http) : EINVAL;
	if (!strcmp(r->operation, "wsdl"))
		return -xos_vnode_reply("<definitions/>", 14);
	if (strcmp(r->operation, "doc") != 0)
		return -xos_vnode_reply(r->args, r->len);
	if (strcmp(method, "GET") != 0) {
		length = r->len;
		memcpy(document, r->len ? r->args : "", r->len);
	}
	if (!strcmp(method, "DELETE"))
		return -xos_vnode_set_status(204);
	return -xos_vnode_reply(document, length);
}

static int snapshot(void *state, xos_vnode_write_fn put, void *ctx)
{
	return put(ctx, document, length);
}

static int restore(void *state, xos_vnode_read_fn get, void *ctx)
{
	length = (size_t)get(ctx, document, sizeof(document));
	return 0;
}

static const struct xos_vnode_operation operations[] = { { "doc", XOS_VNODE_READS_ON_GET },
							 { "args", XOS_VNODE_READ_ONLY },
							 { "wsdl", XOS_VNODE_READ_ONLY },
							 { 0 } };

const struct xos_vnode_service xos_vnode_service = { .abi = ABI,
						     .name = "web",
						     .start = start,
						     .invoke = invoke,
						     .snapshot = snapshot,
						     .restore = restore,
						     .operations = operations,
						     .flags = FLAGS };
