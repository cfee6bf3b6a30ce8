// SPDX-License-Identifier: GPL-2.0-or-later
/* Runs of one step that the node makes itself: single writes, deletions of anchors, queries for outcomes. */
#include <kv/runner/runner.h>

#include <kv/api/node_txn.h>

static void put_done(struct txn_run *run)
{
	struct txn_runner *r = run->ctx;
	struct dht_op *op = r->put;

	xassert(op->state == r);
	op->state = NULL;
	/* Nothing was done is not told apart from not knowing, when the time is over. */
	op->status = run->status == -ECANCELED ? -ETIMEDOUT : run->status;
	op->version = run->version;
	op->done(op);
}

int txn_put_start(struct txns *t, struct dht_op *op)
{
	struct txn_runner *r;

	xassert(op->done && (op->kind == DHT_PUT || op->kind == DHT_DEL));
	if (op->key.len > DHT_KEY_MAX || (op->kind == DHT_PUT && op->value.len > DHT_VALUE_MAX))
		return -EMSGSIZE;
	if (!op->key.len || dht_key_reserved(op->key))
		return -EINVAL;
	r = runner_new(t,
		       &(struct txn_run){ .done = put_done, .options.timeout_ns = op->timeout_ns });
	if (!r)
		return -ENOBUFS;
	r->put = op;
	r->step = (struct txn_step){ .kind = op->kind == DHT_PUT ? TXN_WRITE : TXN_DELETE,
				     .key = op->key,
				     .value = op->value };
	r->mine = (struct txn_run){ .done = put_done, .steps = &r->step, .steps_n = 1 };
	r->mine.strict = true;
	r->mine.state = r;
	r->mine.ctx = r;
	r->run = &r->mine;
	op->state = r;
	op->count = 0;
	op->more = false;
	op->version = (struct dht_version){ 0 };
	return 0;
}

void txn_put_stop(struct txns *t, struct dht_op *op)
{
	struct txn_runner *r = op->state;

	xassert(op->kind == DHT_PUT || op->kind == DHT_DEL);
	if (!r || r->txns != t)
		return;
	op->state = NULL;
	runner_stop(r);
}

static void hidden_deleted(struct txn_run *run)
{
}

/* Delete one of the transactions' own keys, whose version is @above. No caller waits for that. */
void txn_delete_hidden(struct txns *t, struct bytes key, uint64_t above)
{
	struct txn_runner *r = runner_new(t, &(struct txn_run){ .done = hidden_deleted });

	if (!r)
		return;
	xassert(key.len <= sizeof(r->key));
	memcpy(r->key, key.data, key.len);
	r->step = (struct txn_step){ .kind = TXN_DELETE, .key = bytes_of(r->key, key.len) };
	r->mine = (struct txn_run){
		.done = hidden_deleted, .steps = &r->step, .steps_n = 1, .state = r
	};
	r->run = &r->mine;
	r->retry.own = true;
	r->retry.urgent = true;
	r->lazy = true;
	r->seen = above;
}

static void outcome_done(struct txn_run *run)
{
	struct txn_runner *r = run->ctx;
	struct txn_outcome *o = r->outcome;
	bool was = r->step.status == -EEXIST && bytes_eq(r->step.result, bytes_str(TXN_ID_DONE));

	xassert(o->state == r);
	o->state = NULL;
	o->status = run->status;
	if (!run->status)
		o->status = was ? 0 : -ENOENT;
	o->done(o);
}

int txn_outcome_start(struct txns *txns, struct txn_outcome *outcome)
{
	struct txn_run run = { .done = outcome_done, .options.timeout_ns = outcome->timeout_ns };
	struct txn_runner *r;

	xassert(outcome->done);
	if (!outcome->id.len)
		return -EINVAL;
	if (outcome->id.len > TXN_ID_MAX)
		return -EMSGSIZE;
	r = runner_new(txns, &run);
	if (!r)
		return -ENOBUFS;
	/* When it is not there yet, it never will be: only then is the answer final. */
	r->step = (struct txn_step){ .kind = TXN_TEST_SET,
				     .absent = true,
				     .key = runner_id_key(r, outcome->id),
				     .value = bytes_str(TXN_ID_NEVER) };
	r->mine = (struct txn_run){ .done = outcome_done, .steps = &r->step, .steps_n = 1 };
	r->mine.state = r;
	r->mine.ctx = r;
	r->run = &r->mine;
	r->retry.own = true;
	r->outcome = outcome;
	outcome->state = r;
	return 0;
}

void txn_outcome_stop(struct txns *txns, struct txn_outcome *outcome)
{
	struct txn_runner *r = outcome->state;

	xassert(txns);
	outcome->state = NULL;
	if (r)
		runner_stop(r);
}
