// SPDX-License-Identifier: GPL-2.0-or-later
/* Calls of virtual nodes of libxos. Services make theirs by xos_vnode.h. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <vnode/order/key.h>
#include <common/wire/generated/vctl.h>

#include "xos_impl.h"

/* A call: where the reply goes; @said is what the caller is told when vnoded has no complaint. */
struct call_op {
	struct xos_op op;
	struct xos_reply *reply;
	bool keyed;
	int said;
};

static int result_errno(const struct call_op *c, const struct wire_vctl_reply *m)
{
	switch (m->result) {
	case WIRE_VN_RESULT_OK:
		return (int)m->error;
	case WIRE_VN_RESULT_FAILED:
		return -EIO;
	case WIRE_VN_RESULT_NOT_LEADER:
		return -EHOSTUNREACH;
	case WIRE_VN_RESULT_BUSY:
		return m->error == EDQUOT ? -EDQUOT : -EAGAIN;
	case WIRE_VN_RESULT_BAD:
		return c->keyed ? -EEXIST : -EINVAL;
	case WIRE_VN_RESULT_NO_GROUP:
		return -ENOENT;
	case WIRE_VN_RESULT_CHANGES:
		return -EPERM;
	default:
		return -ETIMEDOUT;
	}
}

static int reply_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_vctl_reply m;
	struct call_op *c = ctx;
	char *data;

	if (type != WIRE_VCTL_REPLY || wire_vctl_reply_decode(msg, &m))
		return -EPROTO;
	c->said = result_errno(c, &m);
	if (m.result != WIRE_VN_RESULT_OK || !c->reply || c->reply->data)
		return 0;
	data = malloc(m.data.len + 1);
	if (!data) {
		c->said = -ENOMEM;
		return 0;
	}
	if (m.data.len)
		memcpy(data, m.data.data, m.data.len);
	data[m.data.len] = 0;
	c->reply->data = data;
	c->reply->len = m.data.len;
	return 0;
}

static int call_verdict(const struct xos_op *op, int err)
{
	return err ? err : ((const struct call_op *)op)->said;
}

static struct call_op *call_new(struct xos *x, struct xos_reply *reply, xos_done_fn done, void *ctx)
{
	struct call_op *c = xos_op_new(sizeof(*c), reply_item, done, ctx);

	x->client.text[0] = 0;
	if (reply)
		*reply = (struct xos_reply){ .len = 0 };
	if (!c)
		return NULL;
	c->op.verdict = call_verdict;
	c->reply = reply;
	c->said = -EPROTO;
	return c;
}

int xos_call_async(struct xos *x, const char *name, const char *operation, const void *args,
		   size_t len, struct xos_reply *reply, const char *key, xos_done_fn done,
		   void *ctx)
{
	struct call_op *c = call_new(x, reply, done, ctx);
	struct buf b = buf_of(x->request, sizeof(x->request));
	struct wire_vctl_call m = {
		.seq = client_next_seq(&x->client),
		.name = bytes_str(name),
		.operation = bytes_str(operation),
		.args = bytes_of(args, len),
		.has_session = key != NULL,
		.has_number = key != NULL,
	};
	int unfit = key && !*key ? -EINVAL : 0;

	if (!c)
		return -ENOMEM;
	c->keyed = key != NULL;
	if (key) {
		m.session = order_key(bytes_str(""), bytes_str(key));
		m.number = order_print(m.operation, m.args);
		m.key = bytes_str(key);
		m.has_key = m.key.len <= WIRE_VCTL_CALL_KEY_LEN_MAX;
	}
	return xos_op_begin(x, &c->op, unfit ? unfit : wire_vctl_call_encode(&m, &b), &b);
}

int xos_call(struct xos *x, const char *name, const char *operation, const void *args, size_t len,
	     struct xos_reply *reply, const char *key)
{
	struct xos_waited w = { 0 };

	return xos_wait(
		x, xos_call_async(x, name, operation, args, len, reply, key, xos_waited_done, &w),
		&w);
}

int xos_call_read_async(struct xos *x, const char *name, const char *operation, const void *args,
			size_t len, struct xos_reply *reply, xos_done_fn done, void *ctx)
{
	struct call_op *c = call_new(x, reply, done, ctx);
	struct buf b = buf_of(x->request, sizeof(x->request));
	struct wire_vctl_read m = {
		.seq = client_next_seq(&x->client),
		.name = bytes_str(name),
		.operation = bytes_str(operation),
		.args = bytes_of(args, len),
	};

	return c ? xos_op_begin(x, &c->op, wire_vctl_read_encode(&m, &b), &b) : -ENOMEM;
}

int xos_call_read(struct xos *x, const char *name, const char *operation, const void *args,
		  size_t len, struct xos_reply *reply)
{
	struct xos_waited w = { 0 };

	return xos_wait(
		x, xos_call_read_async(x, name, operation, args, len, reply, xos_waited_done, &w),
		&w);
}
