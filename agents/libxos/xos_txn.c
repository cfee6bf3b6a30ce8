// SPDX-License-Identifier: GPL-2.0-or-later
/* Transactions of libxos. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/wire/generated/control.h>

#include "xos_impl.h"

_Static_assert((int)XOS_EXPECT == (int)WIRE_CTL_TXN_KIND_EXPECT &&
		       (int)XOS_ACK == (int)WIRE_CTL_TXN_KIND_ACK &&
		       XOS_TXN_STEPS_MAX == WIRE_CTL_LARGE_STEPS,
	       "the kinds of steps are those of the control protocol");

/**
 * struct txn_op - a transaction under way: where the answer goes
 * @op: the call
 * @txn: options and result
 * @steps: steps
 * @n: how many
 * @stopped: what the caller's function for items has returned
 * @failed: no memory for a result
 * @cut: a range has ended early
 * @none: for a caller without options
 */
struct txn_op {
	struct xos_op op;
	struct xos_txn *txn;
	struct xos_step *steps;
	size_t n;
	int stopped;
	int failed;
	bool cut;
	struct xos_txn none;
};

static struct wire_ctl_txn_step step_wire(const struct xos_step *s)
{
	bool test = s->kind == XOS_TEST_SET;

	return (struct wire_ctl_txn_step){
		.kind = (uint8_t)s->kind,
		.key = bytes_of(s->key, s->key_len),
		.value = bytes_of(s->value, s->value_len),
		.has_value = s->kind == XOS_WRITE || test || s->kind == XOS_APPEND ||
			     s->kind == XOS_REMOVE || s->kind == XOS_PUBLISH || s->kind == XOS_ACK,
		.expect = bytes_of(s->expect, s->expect_len),
		.has_expect = test && !s->absent,
		.number = (uint64_t)s->number,
		.has_number = s->kind == XOS_ADD || s->kind == XOS_ACK,
		.to = bytes_of(s->to, s->to_len),
		.has_to = s->kind == XOS_RANGE && s->to_len,
		.limit = s->limit,
		.has_limit = s->kind == XOS_RANGE,
		.counter = s->version[0],
		.writer = s->version[1],
		.has_counter = s->kind == XOS_EXPECT,
		.has_writer = s->kind == XOS_EXPECT,
	};
}

static int take_result(struct txn_op *c, struct bytes msg)
{
	struct wire_ctl_txn_result m;
	struct xos_step *s;

	if (wire_ctl_txn_result_decode(msg, &m) || m.step >= c->n)
		return -EPROTO;
	s = &c->steps[m.step];
	s->status = -(int)m.error;
	s->version[0] = m.counter;
	s->version[1] = m.writer;
	if (m.has_number)
		s->number = (int64_t)m.number;
	/* Fewer items than the limit would otherwise look like all. */
	if (m.has_resume && (!s->limit || m.count < s->limit)) {
		s->status = -EMSGSIZE;
		c->cut = true;
		m.value = m.resume;
	} else if (!m.has_value) {
		return 0;
	}
	/* One byte more, so that an empty value is not NULL. */
	s->result = malloc(m.value.len + 1);
	if (!s->result) {
		c->failed = -ENOMEM;
		return 0;
	}
	if (m.value.len)
		memcpy(s->result, m.value.data, m.value.len);
	s->result_len = m.value.len;
	return 0;
}

static int txn_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_txn_item item;
	struct wire_ctl_txn_end end;
	struct txn_op *c = ctx;

	if (type == WIRE_CTL_TXN_RESULT)
		return take_result(c, msg);
	if (type == WIRE_CTL_TXN_END) {
		if (wire_ctl_txn_end_decode(msg, &end))
			return -EPROTO;
		c->txn->repeated = end.repeated;
		c->txn->version[0] = end.counter;
		c->txn->version[1] = end.writer;
		return 0;
	}
	if (type != WIRE_CTL_TXN_ITEM || wire_ctl_txn_item_decode(msg, &item))
		return -EPROTO;
	if (c->txn->item && !c->stopped)
		c->stopped = c->txn->item(c->txn->ctx, item.key.data, item.key.len,
					  item.has_type ? NULL : item.value.data, item.value.len);
	return 0;
}

static bool only_reads(const struct txn_op *c)
{
	for (const struct xos_step *s = c->steps; s < c->steps + c->n; s++) {
		if (s->kind != XOS_READ && s->kind != XOS_RANGE && s->kind != XOS_EXPECT)
			return false;
	}
	return true;
}

static int txn_verdict(const struct xos_op *op, int err)
{
	const struct txn_op *c = (const struct txn_op *)op;

	if (err)
		return err;
	/* An error must not hide that changes were committed. */
	return c->stopped					   ?:
		       c->failed				   ?:
		       c->cut && !c->txn->lenient && only_reads(c) ? -EMSGSIZE :
								     0;
}

/* All steps as the agent reads them; what the caller's have as results is forgotten. */
static int steps_send(struct xos *x, struct txn_op *c)
{
	struct wire_ctl_txn_step *wire = calloc(c->n, sizeof(*wire));
	struct wire_ctl_txn m = {
		.seq = client_next_seq(&x->client),
		.id = bytes_of(c->txn->id, c->txn->id_len),
		.has_id = c->txn->id_len != 0,
		.timeout_ms = c->txn->timeout_ms,
		.has_timeout_ms = c->txn->timeout_ms != 0,
		.strict = !c->txn->lenient,
		.steps = { .v = wire, .n = (uint32_t)c->n },
	};
	int err;

	if (!wire) {
		free(c);
		return -ENOMEM;
	}
	for (size_t i = 0; i < c->n; i++) {
		c->steps[i].status = 0;
		c->steps[i].result = NULL;
		c->steps[i].result_len = 0;
		wire[i] = step_wire(&c->steps[i]);
	}
	err = xos_op_send(x, &c->op, &wire_ctl_txn_msg, &m);
	free(wire);
	return err;
}

/* The agent counts the keys, and what is read. */
static int steps_check(struct xos *x, const struct xos_step *steps, size_t n)
{
	size_t bytes = 0;

	if (n > XOS_TXN_STEPS_MAX)
		return xos_refuse(x, -E2BIG, "the transaction has more than 200000 steps");
	for (size_t i = 0; i < n; i++) {
		struct wire_ctl_txn_step s = step_wire(&steps[i]);
		size_t value = s.has_value ? s.value.len : 0,
		       expect = s.has_expect ? s.expect.len : 0;

		if (value > XOS_LARGE_VALUE_MAX || expect > XOS_LARGE_VALUE_MAX)
			return xos_refuse(x, -EMSGSIZE, "a value is longer than 16 MiB");
		bytes += s.key.len + value + expect;
	}
	if (bytes > XOS_TXN_BYTES_MAX + XOS_VALUE_MAX)
		return xos_refuse(x, -E2BIG, "the steps have more than 32 MiB of keys and values");
	return n ? 0 : -EINVAL;
}

int xos_txn_run_async(struct xos *x, struct xos_txn *txn, struct xos_step *steps, size_t n,
		      xos_done_fn done, void *ctx)
{
	struct txn_op *c;
	int err;

	x->client.text[0] = 0;
	err = steps_check(x, steps, n);
	if (err)
		return err;
	c = xos_op_new(sizeof(*c), txn_item, done, ctx);
	if (!c)
		return -ENOMEM;
	c->op.verdict = txn_verdict;
	c->txn = txn ? txn : &c->none;
	c->steps = steps;
	c->n = n;
	c->txn->repeated = 0;
	return steps_send(x, c);
}

int xos_txn_run(struct xos *x, struct xos_txn *txn, struct xos_step *steps, size_t n)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, xos_txn_run_async(x, txn, steps, n, xos_waited_done, &w), &w);
}

int xos_txn_outcome_async(struct xos *x, const void *id, size_t id_len, xos_done_fn done, void *ctx)
{
	struct xos_op *op = xos_op_new(sizeof(*op), NULL, done, ctx);
	struct buf b = buf_of(x->request, sizeof(x->request));
	struct wire_ctl_txn_outcome m = {
		.seq = client_next_seq(&x->client),
		.id = bytes_of(id, id_len),
	};

	return op ? xos_op_begin(x, op, wire_ctl_txn_outcome_encode(&m, &b), &b) : -ENOMEM;
}

int xos_txn_outcome(struct xos *x, const void *id, size_t id_len)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, xos_txn_outcome_async(x, id, id_len, xos_waited_done, &w), &w);
}
