// SPDX-License-Identifier: GPL-2.0-or-later
/* Reads that wait for their turn, so that any number of them leaves slots to the node's other users. */
#include <pubsub/pubsub_priv.h>

static void op_try(void *ctx);

static void op_done(struct dht_op *op)
{
	struct queued_op *q = cds_list_entry(op, struct queued_op, op);
	struct dht_op next;

	if (layout1_search_next(&q->search, op, &next)) {
		q->op = next;
		op_try(q);
		return;
	}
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

static void op_queue(struct pubsub *p, struct queued_op *q, const struct dht_op *op,
		     const struct layout1_search *search)
{
	xassert(!queued_op_active(q));
	*q = (struct queued_op){
		.p = p,
		.op = *op,
		.done = op->done,
		.turn = { .granted = op_try, .ctx = q },
		.immediate = q->immediate,
	};
	q->search = *search;
	q->op.done = op_done;
	if (q->immediate || budget_take(op->kind == DHT_RANGE ? &p->ranges : &p->gets, &q->turn, 1))
		op_try(q);
}

void queued_op_start(struct pubsub *p, struct queued_op *q, const struct dht_op *op)
{
	op_queue(p, q, op, &(struct layout1_search){ 0 });
}

void queued_search_start(struct pubsub *p, struct queued_op *q, struct dht_op op,
			 struct bytes topic, uint64_t number, uint8_t *keys)
{
	batches_range(&op, topic, number, keys);
	op_queue(p, q, &op,
		 &(struct layout1_search){ .topic = topic, .number = number, .keys = keys });
}

void queued_op_stop(struct queued_op *q)
{
	if (!queued_op_active(q) && !q->immediate)
		return;
	if (!q->turn.waits)
		dht_op_stop(q->p->home.dht, &q->op);
	budget_return(&q->turn);
}
