// SPDX-License-Identifier: GPL-2.0-or-later
/* Handles of libxos, and what its calls have in common. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/wire/generated/control.h>

#include "run_dir.h"
#include "xos_impl.h"

#define TIMEOUT_DEFAULT_MS 10000
/* Messages of one xos_dispatch(): others want their turn, too. */
#define DISPATCH_MAX	   256

static int open_agent(const char *agent, const char *run_dir, unsigned int timeout_ms,
		      struct xos **out)
{
	char path[128];
	struct xos *x;
	int err;

	if (snprintf(path, sizeof(path), "%s/%s.sock", run_dir_of(run_dir), agent) >=
	    (int)sizeof(path))
		return -ENAMETOOLONG;
	x = calloc(1, sizeof(*x));
	if (!x)
		return -ENOMEM;
	err = client_open(&x->client, path, timeout_ms ? timeout_ms : TIMEOUT_DEFAULT_MS);
	if (err) {
		free(x);
		return err;
	}
	*out = x;
	return 0;
}

int xos_open(const char *run_dir, unsigned int timeout_ms, struct xos **out)
{
	return open_agent("xosd", run_dir, timeout_ms, out);
}

int xos_vnode_open(const char *run_dir, unsigned int timeout_ms, struct xos **out)
{
	return open_agent("vnoded", run_dir, timeout_ms, out);
}

void xos_close(struct xos *x)
{
	if (!x)
		return;
	client_close(&x->client);
	free(x->redeliveries);
	free(x);
}

const char *xos_error(const struct xos *x)
{
	return x->client.text;
}

int xos_fd(const struct xos *x)
{
	return x->client.fd;
}

int xos_reply_fd(struct xos *x)
{
	if (!x->reply_fd_known)
		client_reply_pipe(&x->client);
	x->reply_fd_known = true;
	return x->client.reply_fd;
}

int xos_timeout(const struct xos *x)
{
	return client_left_ms(&x->client);
}

int xos_dispatch(struct xos *x)
{
	if (x->client.inside)
		return -EDEADLK;
	x->client.before = x->client.seq;
	x->client.older = x->client.under_way;
	for (int i = 0; i < DISPATCH_MAX && client_take(&x->client, false); i++) {
		/* Who was answered and asks again is not answered at once: do not look for nothing. */
		if (!x->client.older)
			break;
	}
	return x->client.error;
}

static void op_done(struct client_request *req, int err)
{
	struct xos_op *op = (struct xos_op *)req;

	if (op->verdict)
		err = op->verdict(op, err);
	op->done(op->ctx, err);
	free(op);
}

void *xos_op_new(size_t size, client_item_fn item, xos_done_fn done, void *ctx)
{
	struct xos_op *op = calloc(1, size);

	if (!op)
		return NULL;
	op->req = (struct client_request){ .item = item, .ctx = op, .done = op_done };
	op->done = done;
	op->ctx = ctx;
	return op;
}

int xos_op_begin(struct xos *x, struct xos_op *op, int unfit, const struct buf *b)
{
	bool blocks = op->done == xos_waited_done;
	int err = unfit;

	/* What was said of the call before. */
	x->client.text[0] = 0;
	if (!err && blocks && x->client.inside)
		err = -EDEADLK;
	if (!err)
		err = client_begin(&x->client, &op->req, buf_bytes(b), blocks);
	if (err)
		free(op);
	return err;
}

int xos_op_send(struct xos *x, struct xos_op *op, const struct wire_msg *type, const void *m)
{
	struct buf b = buf_of(x->request, sizeof(x->request));
	int err = wire_encode(type, m, &b);
	uint8_t *large = NULL;

	if (err == -EMSGSIZE) {
		/* Only the pages that are written take memory. */
		large = malloc(WIRE_CTL_MESSAGE_MAX);
		b = buf_of(large, large ? WIRE_CTL_MESSAGE_MAX : 0);
		err = large ? wire_encode(type, m, &b) : -ENOMEM;
	}
	err = xos_op_begin(x, op, err, &b);
	free(large);
	return err;
}

int xos_refuse(struct xos *x, int err, const char *text)
{
	snprintf(x->client.text, sizeof(x->client.text), "%s", text);
	return err;
}

void xos_waited_done(void *ctx, int err)
{
	*(struct xos_waited *)ctx = (struct xos_waited){ .over = true, .err = err };
}

int xos_wait(struct xos *x, int err, const struct xos_waited *w)
{
	while (!err && !w->over)
		client_take(&x->client, true);
	return err ? err : w->err;
}
