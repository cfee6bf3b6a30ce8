// SPDX-License-Identifier: GPL-2.0-or-later
/* Reads that wait for their turn, so that any number of them leaves slots to the node's other users. */
#include <pubsub/pubsub_priv.h>

static void op_done(struct dht_op *op)
{
	struct queued_op *q = cds_list_entry(op, struct queued_op, op);

	budget_return(&q->turn);
	q->done(op);
}

static void op_try(void *ctx)
{
	struct queued_op *q = ctx;
	int err = dht_op_start(q->p->home.dht, &q->op);

	if (err) {
		q->op.status = err;
		op_done(&q->op);
	}
}

void queued_op_start(struct pubsub *p, struct queued_op *q, const struct dht_op *op)
{
	xassert(!queued_op_active(q));
	*q = (struct queued_op){
		.p = p, .op = *op, .done = op->done, .turn = { .granted = op_try, .ctx = q }
	};
	q->op.done = op_done;
	if (budget_take(op->kind == DHT_RANGE ? &p->ranges : &p->gets, &q->turn, 1))
		op_try(q);
}

void queued_op_stop(struct queued_op *q)
{
	if (!queued_op_active(q))
		return;
	if (!q->turn.waits)
		dht_op_stop(q->p->home.dht, &q->op);
	budget_return(&q->turn);
}
