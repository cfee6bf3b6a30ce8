/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What a handle of libxos is, and what its calls have in common; not installed.
 *
 * Each call is a struct of its own that begins with a struct xos_op. It is made by
 * xos_op_new(), sent by xos_op_begin(), and freed when it is over. The call that
 * blocks is the one that does not, and xos_wait().
 */
#ifndef _XOS_LIBXOS_XOS_IMPL_H
#define _XOS_LIBXOS_XOS_IMPL_H

#include <common/base/buf.h>

#include "client.h"
#include "xos.h"

/**
 * struct xos - a handle
 * @client: connection to the agent
 * @reply_fd_known: xos_reply_fd() has been called, so its result must not change
 * @partial: see xos_accept_partial()
 * @request: the message being built
 * @report: of the last query for machines
 * @redeliveries: see xos_topic.c; may be NULL
 */
struct xos {
	struct client client;
	bool reply_fd_known;
	bool partial;
	uint8_t request[CLIENT_MSG_MAX];
	struct xos_select_report report;
	struct xos_redeliveries *redeliveries;
};

/**
 * struct xos_op - a call under way
 * @req: its request; item and ctx are set
 * @verdict: what the caller is told, when the agent says @err; NULL: that
 * @done: of the caller
 * @ctx: its argument
 */
struct xos_op {
	struct client_request req;
	int (*verdict)(const struct xos_op *op, int err);
	xos_done_fn done;
	void *ctx;
};

/**
 * struct xos_waited - the end of a call that blocks; zero at first
 * @over: it has come
 * @err: what the call returns
 */
struct xos_waited {
	bool over;
	int err;
};

/**
 * xos_op_new() - memory for a call
 * @size: of its struct
 * @item: called for each item of the answer, with that struct as its argument
 * @done: of the caller; xos_waited_done for one that blocks
 * @ctx: its argument
 *
 * Return: the struct, zero otherwise; NULL without memory.
 */
void *xos_op_new(size_t size, client_item_fn item, xos_done_fn done, void *ctx);

/**
 * xos_op_begin() - send it
 * @x: handle
 * @op: call; freed at its end, or here when this fails
 * @unfit: why the message in @b could not be encoded, or 0
 * @b: message
 *
 * Return: 0, or why it cannot begin.
 */
int xos_op_begin(struct xos *x, struct xos_op *op, int unfit, const struct buf *b);

/**
 * xos_op_send() - encode a request of any length, and send it
 * @x: handle
 * @op: call; freed at its end, or here when this fails
 * @type: type of the message
 * @m: its struct
 *
 * Return: as xos_op_begin().
 */
struct wire_msg;
int xos_op_send(struct xos *x, struct xos_op *op, const struct wire_msg *type, const void *m);

/* Refuse a call that is over a limit. Return: @err. */
int xos_refuse(struct xos *x, int err, const char *text);

/* Of a call that blocks: see struct xos_waited. */
void xos_waited_done(void *ctx, int err);

/**
 * xos_wait() - block until a call is over
 * @x: handle
 * @err: what the beginning of the call has returned
 * @w: see struct xos_waited
 *
 * Return: what the call returns.
 */
int xos_wait(struct xos *x, int err, const struct xos_waited *w);

/* Append @text and a NUL to @mem. Return: the string, or "" if it does not fit. */
static inline const char *text_in(struct buf *mem, struct bytes text)
{
	const char *at = (const char *)mem->data + mem->len;

	return buf_append(mem, text.data, text.len) || buf_append(mem, "", 1) ? "" : at;
}

#endif
