// SPDX-License-Identifier: GPL-2.0-or-later
/* Runs that the node makes itself: single writes, deletions of anchors, queries for outcomes. */
#include <kv/runner/run.h>

/* A user at its share must still be able to abort the transactions whose outcome it does not know. */
constexpr uint32_t QUERY_SHARES = 2;

static void single_submit(struct run_request *r, void (*done)(struct txn_run *run), void *ctx,
			  uint64_t timeout_ns)
{
	r->mine.done = done;
	r->mine.ctx = ctx;
	r->mine.options.timeout_ns = timeout_ns;
	r->mine.steps = &r->step;
	r->mine.steps_n = 1;
	run_submit(r, &r->mine);
}

static void put_done(struct txn_run *run)
{
	struct dht_op *op = run->ctx;

	op->state = NULL;
	/* Nothing was done is not told apart from not knowing, when the time is over. */
	op->status = run->status == -ECANCELED ? -ETIMEDOUT : run->status;
	op->version = run->version;
	op->done(op);
}

int txn_put_start(struct txns *t, struct dht_op *op)
{
	struct run_request *r;

	xassert(op->done && (op->kind == DHT_PUT || op->kind == DHT_DEL));
	if (op->key.len > DHT_KEY_MAX || (op->kind == DHT_PUT && op->value.len > DHT_VALUE_MAX))
		return -EMSGSIZE;
	if (!op->key.len || dht_key_reserved(op->key))
		return -EINVAL;
	r = run_new(txns_runner(t));
	if (!r)
		return -ENOBUFS;
	r->step = (struct txn_step){ .kind = op->kind == DHT_PUT ? TXN_WRITE : TXN_DELETE,
				     .key = op->key,
				     .value = op->value,
				     .codec = r->runner->codec };
	r->mine.strict = true;
	op->state = r;
	op->count = 0;
	op->more = false;
	op->version = (struct dht_version){ 0 };
	single_submit(r, put_done, op, op->timeout_ns);
	return 0;
}

void txn_put_stop(struct txns *t, struct dht_op *op)
{
	struct run_request *r = op->state;

	xassert(op->kind == DHT_PUT || op->kind == DHT_DEL);
	if (!r || r->runner != txns_runner(t))
		return;
	op->state = NULL;
	run_stop(r);
}

static void hidden_deleted(struct txn_run *run)
{
}

void run_delete_hidden(struct runner *runner, struct bytes key, uint64_t above)
{
	struct run_request *r = run_new(runner);

	if (!r)
		return;
	xassert(key.len <= sizeof(r->key));
	memcpy(r->key, key.data, key.len);
	r->step = (struct txn_step){ .kind = TXN_DELETE, .key = bytes_of(r->key, key.len) };
	r->own = true;
	r->lazy = true;
	r->seen = above;
	single_submit(r, hidden_deleted, NULL, 0);
}

static int outcome_of(const struct txn_step *id)
{
	if (id->status == -ENOENT)
		return -EUSERS;
	return txn_id_committed(id->result) ? 0 : -ENOENT;
}

static void outcome_done(struct txn_run *run)
{
	struct txn_outcome *o = run->ctx;
	struct runner *runner = ((struct run_request *)o->state)->runner;
	const struct txn_step *id = &o->steps[0];

	o->state = NULL;
	o->status = run->status ?: outcome_of(id);
	if (!run->status && id->kind == TXN_TEST_SET && !id->status)
		shares_charge(runner, o->user);
	if (o->status == -ENOENT)
		o->since_us = period_start(runner, o->steps[1].result);
	runner->count->ids_refused += o->status == -EUSERS;
	o->done(o);
}

int txn_outcome_start(struct txns *txns, struct txn_outcome *outcome)
{
	struct run_request *r;

	xassert(outcome->done);
	if (!outcome->id.len)
		return -EINVAL;
	if (outcome->id.len > TXN_ID_MAX)
		return -EMSGSIZE;
	r = run_new(txns_runner(txns));
	if (!r)
		return -ENOBUFS;
	/* The transaction may still be in flight. Only the record of an abort makes the answer final. */
	outcome->steps[0] = (struct txn_step){ .kind = TXN_TEST_SET,
					       .absent = true,
					       .key = run_id_key(r, outcome->id),
					       .value = bytes_str(TXN_ID_NEVER) };
	if (shares_used(r->runner, outcome->user, QUERY_SHARES))
		outcome->steps[0].kind = TXN_READ;
	outcome->steps[1] =
		(struct txn_step){ .kind = TXN_READ,
				   .key = bytes_of(TXN_ID_PERIOD, sizeof(TXN_ID_PERIOD) - 1) };
	r->own = true;
	r->mine = (struct txn_run){ .done = outcome_done,
				    .ctx = outcome,
				    .options.timeout_ns = outcome->timeout_ns,
				    .steps = outcome->steps,
				    .steps_n = 2 };
	outcome->state = r;
	run_submit(r, &r->mine);
	return 0;
}

void txn_outcome_stop(struct txns *txns, struct txn_outcome *outcome)
{
	struct run_request *r = outcome->state;

	outcome->state = NULL;
	if (r)
		run_stop(r);
}
