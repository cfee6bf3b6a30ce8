// SPDX-License-Identifier: GPL-2.0-or-later
/* Single keys and ranges of libxos. */
#include <errno.h>
#include <string.h>

#include <common/wire/generated/control.h>

#include "xos_impl.h"

/* A read: where the value goes, and the room that is there. */
struct get_op {
	struct xos_op op;
	void *value;
	size_t *value_len;
	size_t cap;
};

static int get_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_key_item item;
	struct get_op *g = ctx;

	if (type != WIRE_CTL_KEY_ITEM || wire_ctl_key_item_decode(msg, &item))
		return -EPROTO;
	*g->value_len = item.value.len;
	if (item.value.len && item.value.len <= g->cap)
		memcpy(g->value, item.value.data, item.value.len);
	return 0;
}

static int get_verdict(const struct xos_op *op, int err)
{
	const struct get_op *g = (const struct get_op *)op;

	return !err && *g->value_len > g->cap ? -EMSGSIZE : err;
}

int xos_get_async(struct xos *x, const void *key, size_t key_len, void *value, size_t *value_len,
		  xos_done_fn done, void *ctx)
{
	struct get_op *g = xos_op_new(sizeof(*g), get_item, done, ctx);
	struct buf b = buf_of(x->request, sizeof(x->request));
	struct wire_ctl_key_get m = {
		.seq = client_next_seq(&x->client),
		.key = bytes_of(key, key_len),
	};

	if (!g)
		return -ENOMEM;
	g->op.verdict = get_verdict;
	g->value = value;
	g->value_len = value_len;
	g->cap = *value_len;
	return xos_op_begin(x, &g->op, wire_ctl_key_get_encode(&m, &b), &b);
}

int xos_get(struct xos *x, const void *key, size_t key_len, void *value, size_t *value_len)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, xos_get_async(x, key, key_len, value, value_len, xos_waited_done, &w),
			&w);
}

int xos_put_async(struct xos *x, const void *key, size_t key_len, const void *value,
		  size_t value_len, xos_done_fn done, void *ctx)
{
	struct wire_ctl_key_put m = {
		.seq = client_next_seq(&x->client),
		.key = bytes_of(key, key_len),
		.value = bytes_of(value, value_len),
	};
	struct xos_op *op;

	if (value_len > XOS_LARGE_VALUE_MAX)
		return xos_refuse(x, -EMSGSIZE, "the value is longer than 16 MiB");
	op = xos_op_new(sizeof(*op), NULL, done, ctx);
	return op ? xos_op_send(x, op, &wire_ctl_key_put_msg, &m) : -ENOMEM;
}

int xos_put(struct xos *x, const void *key, size_t key_len, const void *value, size_t value_len)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, xos_put_async(x, key, key_len, value, value_len, xos_waited_done, &w),
			&w);
}

int xos_del_async(struct xos *x, const void *key, size_t key_len, xos_done_fn done, void *ctx)
{
	struct xos_op *op = xos_op_new(sizeof(*op), NULL, done, ctx);
	struct buf b = buf_of(x->request, sizeof(x->request));
	struct wire_ctl_key_del m = {
		.seq = client_next_seq(&x->client),
		.key = bytes_of(key, key_len),
	};

	return op ? xos_op_begin(x, op, wire_ctl_key_del_encode(&m, &b), &b) : -ENOMEM;
}

int xos_del(struct xos *x, const void *key, size_t key_len)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, xos_del_async(x, key, key_len, xos_waited_done, &w), &w);
}

/* A range: what sees its items; @stopped keeps the caller's verdict apart. */
struct range_op {
	struct xos_op op;
	xos_item_fn item;
	void *ctx;
	int stopped;
};

static int range_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_key_item item;
	struct range_op *r = ctx;

	if (type != WIRE_CTL_KEY_ITEM || wire_ctl_key_item_decode(msg, &item))
		return -EPROTO;
	r->stopped = r->item(r->ctx, item.key.data, item.key.len,
			     item.has_type ? NULL : item.value.data, item.value.len);
	return r->stopped ? -ECANCELED : 0;
}

static int range_verdict(const struct xos_op *op, int err)
{
	const struct range_op *r = (const struct range_op *)op;

	return r->stopped ? r->stopped : err;
}

static int range_begin(struct xos *x, struct bytes from, struct bytes to, uint64_t limit,
		       xos_item_fn item, void *item_ctx, xos_done_fn done, void *ctx)
{
	struct range_op *r = xos_op_new(sizeof(*r), range_item, done, ctx);
	struct buf b = buf_of(x->request, sizeof(x->request));
	struct wire_ctl_key_range m = {
		.seq = client_next_seq(&x->client),
		.from = from,
		.to = to,
		.limit = limit,
		.types = true,
	};

	if (!r)
		return -ENOMEM;
	r->op.verdict = range_verdict;
	r->item = item;
	r->ctx = item_ctx;
	return xos_op_begin(x, &r->op, wire_ctl_key_range_encode(&m, &b), &b);
}

int xos_range_async(struct xos *x, const void *from, size_t from_len, const void *to, size_t to_len,
		    uint64_t limit, xos_item_fn item, xos_done_fn done, void *ctx)
{
	return range_begin(x, bytes_of(from, from_len), bytes_of(to, to_len), limit, item, ctx,
			   done, ctx);
}

int xos_range(struct xos *x, const void *from, size_t from_len, const void *to, size_t to_len,
	      uint64_t limit, xos_item_fn item, void *ctx)
{
	struct xos_waited w = { 0 };

	return xos_wait(x,
			range_begin(x, bytes_of(from, from_len), bytes_of(to, to_len), limit, item,
				    ctx, xos_waited_done, &w),
			&w);
}
