// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Steps: what a transaction reads comes from quorums and is remembered, what
 * it writes stays here until it commits. Nothing is locked before that.
 */
#include <kv/coordinator/txn_priv.h>

#include <kv/api/watch.h>
#include <kv/api/receipt.h>

/* Steps whose callers are told before other events get their turn. */
#define TELL_MAX 256

static void ops_fire(void *ctx);

/* The value as the transaction sees it: data is NULL when there is none. */
static struct bytes part_value(const struct txn_part *p)
{
	xassert(p->write || p->seen);
	if (p->write)
		return p->tombstone ? bytes_of(NULL, 0) : p->value;
	return p->old;
}

static bool step_replaces(const struct txn_step *s)
{
	return s->kind == TXN_WRITE || s->kind == TXN_DELETE;
}

/*
 * Must the key be read for a step? Whether it has an expected version the owners say at commit. But the
 * transaction has to go above that version, which may be none at all: then it is read, too.
 */
static bool step_reads(const struct txn *txn, const struct txn_part *p, const struct txn_step *s)
{
	if (p && p->seen)
		return false;
	if (s->kind == TXN_EXPECT)
		return txn->exec.again || !txn_clock_near(txn->txns, s->version.counter);
	if (p && p->write)
		return false;
	if (!step_replaces(s))
		return true;
	/* A wait for its turn cannot help a write that expects a version. */
	if (p && p->read)
		return false;
	/* The owners refuse a blind write to a container, which may be why the last attempt failed. */
	if (s->codec && txn->exec.again)
		return true;
	/* In a stuck range a read fails at once. A commit would wait, with its other keys locked. */
	return txn->exec.reads_first || dht_outage_suspects(txn->txns->dht, s->key);
}

/* Write a value that lies in the memory of the transaction. Return: 0 or -E2BIG. */
static int part_write(struct txn *txn, struct txn_part *p, struct bytes value)
{
	if (value.len < p->value.len)
		txn->table.write_bytes -= p->value.len - value.len;
	else if (txn_charge(txn, &txn->table.write_bytes, value.len - p->value.len))
		return -E2BIG;
	p->value = value;
	p->write = true;
	p->tombstone = !value.data;
	return 0;
}

static int part_set(struct txn *txn, struct txn_part *p, struct bytes value)
{
	struct bytes copy;

	xassert(p->key.len);
	return txn_copy(txn, value, &copy) ?: part_write(txn, p, copy);
}

/* The version that was seen must be the one when the transaction commits. */
static void part_expect(struct txn *txn, struct txn_part *p, const struct dht_version *version)
{
	xassert(p->key.len);
	if (p->read && !txn_id_eq(&p->want, version))
		txn->exec.doomed = true;
	p->read = true;
	p->want = *version;
	if (version->counter > txn->seen)
		txn->seen = version->counter;
}

static void part_old_len(struct txn_part *p, uint32_t len)
{
	if (len > DHT_INLINE_MAX)
		p->old_chunks = dht_chunks(len);
	else
		p->deleted = len;
}

/* @has: the version that the key has, NULL when it was not read. */
static int step_expect(struct txn *txn, struct txn_part *p, const struct txn_step *s,
		       const struct dht_version *has)
{
	xassert(s->kind == TXN_EXPECT);
	if (has && !txn_id_eq(has, &s->version)) {
		txn->exec.doomed = true;
		return -ECANCELED;
	}
	if (!p->seen)
		p->old = s->known;
	part_old_len(p, s->known_len);
	part_expect(txn, p, &s->version);
	return 0;
}

static int step_test_set(struct txn *txn, struct txn_part *p, struct txn_step *s, struct bytes old)
{
	bool same = s->absent ? !old.data : old.data && bytes_eq(old, s->expect);

	xassert(s->kind == TXN_TEST_SET);
	if (same)
		return part_set(txn, p, s->value);
	s->result = old;
	return -EEXIST;
}

int txn_decode(const struct txns *txns, const struct txn_codec *codec, struct bytes *value,
	       uint64_t *expires_us)
{
	int err = codec->decode(value, expires_us);

	if (!*expires_us)
		return err;
	return txn_time_status(txns) ?: *expires_us <= txn_now(txns) ? -ENOENT : err;
}

/* A transaction that has used a value must commit before that value expires. */
static int step_decode(struct txn *txn, const struct txn_step *s, struct bytes *value)
{
	uint64_t expires_us;
	int err = txn_decode(txn->txns, s->codec, value, &expires_us);

	if (err == -ENOENT) {
		*value = bytes_of(NULL, 0);
		return 0;
	}
	if (expires_us && (!txn->until || expires_us < txn->until))
		txn->until = expires_us;
	return err;
}

/* Replace @old, the end of the key's value, by @value, which is in the transaction's arena. */
static int part_update(struct txn *txn, struct txn_part *p, struct bytes old, struct bytes value)
{
	struct bytes stored = part_value(p);
	size_t header = old.data ? stored.len - old.len : 0;
	uint8_t *mem;

	if (!header)
		return part_write(txn, p, value);
	if (header + value.len > DHT_VALUE_MAX)
		return -EMSGSIZE;
	mem = txn_mem(txn, header + value.len);
	if (!mem)
		return -E2BIG;
	memcpy(mem, stored.data, header);
	memcpy(mem + header, value.data, value.len);
	return part_write(txn, p, bytes_of(mem, header + value.len));
}

static int step_apply(struct txn *txn, struct txn_part *p, struct txn_step *s)
{
	struct bytes old, out;
	int err;

	if (s->kind == TXN_WRITE)
		return part_set(txn, p, s->value);
	if (s->kind == TXN_DELETE)
		return part_write(txn, p, bytes_of(NULL, 0));
	old = part_value(p);
	err = s->codec && old.data ? step_decode(txn, s, &old) : 0;
	if (err)
		return err;
	switch (s->kind) {
	case TXN_READ:
		s->result = old;
		return old.data ? 0 : -ENOENT;
	case TXN_TEST_SET:
		return step_test_set(txn, p, s, old);
	case TXN_ADD:
		err = txn_value_add(txn, old, &s->number, &out);
		break;
	case TXN_APPEND:
		err = txn_value_append(txn, old, s->value, &out);
		break;
	default:
		xassert(s->kind == TXN_REMOVE);
		err = txn_value_remove(txn, old, s->value, &out);
		break;
	}
	if (err)
		return err;
	if (s->kind != TXN_ADD)
		s->result = out;
	return part_update(txn, p, old, out);
}

static int side_write(struct txn *txn, const struct txn_side_write *w)
{
	struct txn_part *p = txn_part_get(txn, w->key);

	if (!p)
		return -E2BIG;
	return w->value.data ? part_set(txn, p, w->value) : part_write(txn, p, w->value);
}

/*
 * Do a step on a key whose value is known when it needs to be. @stored is the start of that value in the
 * store, at version @p->want; it has no data if it is absent or unknown. Return: the status of the step.
 */
static int step_eval_on(struct txn *txn, struct txn_part *p, struct txn_step *s,
			struct bytes stored)
{
	const struct txn_codec *codec = s->codec;
	struct txn_side_write side;
	bool container;
	int err;

	s->version = p->want;
	p->spared = s->spared ?: p->spared;
	if (!codec)
		return step_apply(txn, p, s);
	container = !p->write && stored.data && codec->release(codec->ctx, p->key, stored, &side);
	/* A write that expects a version does not read its key, so it would not release a container. */
	if (container)
		s->version = (struct dht_version){ 0 };
	if (!p->write && step_replaces(s))
		p->spared = codec->containers;
	err = step_apply(txn, p, s);
	if (!err && container && p->write)
		err = side_write(txn, &side);
	if (!err && s->kind == TXN_DELETE && codec->companion(p->key, &side))
		err = side_write(txn, &side);
	return err;
}

static int step_eval(struct txn *txn, struct txn_part *p, struct txn_step *s)
{
	return step_eval_on(txn, p, s, p->seen ? p->old : bytes_of(NULL, 0));
}

static void op_ready(struct txn_op *op, int status)
{
	struct txn *txn = op->txn;

	xassert(op->state != TOP_READY);
	op->step->status = txn_mem_status(txn, status);
	txn->exec.reading -= op->state == TOP_READING;
	op->state = TOP_READY;
	if (cds_list_empty(&txn->exec.ready))
		env_timer_set(txn->txns->env, &txn->exec.ops_timer, 0);
	cds_list_del(&op->node);
	cds_list_add_tail(&op->node, &txn->exec.ready);
}

/* The key of a step has been read. @value: data NULL if it has none. */
static void op_found(struct txn_op *op, const struct dht_version *version, struct bytes value)
{
	struct txn *txn = op->txn;
	struct txn_part *p = txn_part_get(txn, op->step->key);

	if (p && op->step->kind == TXN_EXPECT) {
		op_ready(op, step_expect(txn, p, op->step, version));
		return;
	}
	if (p)
		p->old = bytes_of(NULL, 0);
	if (!p || (value.data && (txn_charge(txn, &txn->table.read_bytes, value.len) ||
				  txn_copy(txn, value, &p->old)))) {
		op_ready(op, -E2BIG);
		return;
	}
	p->seen = true;
	part_expect(txn, p, version);
	op_ready(op, step_eval(txn, p, op->step));
}

/* A write has read its key to wait for its turn. It depends on the old value only if that is a container. */
static void op_has_turn(struct txn_op *op)
{
	const struct txn_codec *codec = op->step->codec;
	struct bytes stored = bytes_of(NULL, 0);
	struct txn *txn = op->txn;
	struct txn_part *p = txn_part_get(txn, op->step->key);

	if (op->get.version.counter > txn->seen)
		txn->seen = op->get.version.counter;
	if (p && !op->get.status)
		part_old_len(p, op->get.len);
	if (p && !op->get.status && codec && txn_spares(codec->containers, op->get.value)) {
		stored = op->get.value;
		part_expect(txn, p, &op->get.version);
	}
	op_ready(op, p ? step_eval_on(txn, p, op->step, stored) : -E2BIG);
}

static struct bytes value_found(int status, struct bytes value)
{
	return status ? bytes_of(NULL, 0) : value.data ? value : bytes_str("");
}

/* Many reads on a busy node take long. That is no failure while they succeed. */
static void read_postpone(struct txn *txn, const struct txn_op *op)
{
	uint64_t now = env_now(txn->txns->env);

	if (txn->exec.read_ns)
		txn_extend(txn, now - txn->exec.read_ns);
	else if (op == txn->exec.queued_read)
		txn_extend(txn, dht_op_postponed_ns(&op->get));
	if (txn->exec.patient)
		txn->exec.read_ns = now;
}

static void op_read(struct dht_op *get)
{
	bool failed = get->status && get->status != -ENOENT;
	struct txn_op *op = get->ctx;

	xassert(op->state == TOP_READING);
	if (!failed)
		read_postpone(op->txn, op);
	if (op == op->txn->exec.queued_read)
		op->txn->exec.queued_read = NULL;
	if (failed) {
		op_ready(op, get->status);
	} else if (get->kind == DHT_RANGE) {
		txn_range_done(op->txn, op->step, get);
		op_ready(op, op->step->status);
	} else if (step_replaces(op->step)) {
		op_has_turn(op);
	} else if (op->txn->exec.long_len && op->step->kind != TXN_EXPECT &&
		   get->len > get->value.len) {
		*op->txn->exec.long_len = get->len;
		op_ready(op, -EFBIG);
	} else {
		op_found(op, &get->version, value_found(get->status, get->value));
	}
}

/* Take the key from this node's own replica; the votes validate it. Return: false if that fails. */
static bool op_guess(struct txn_op *op)
{
	struct txn *txn = op->txn;
	struct dht_item item;
	int err = dht_peek(txn->txns->dht, op->step->key, txn->age, &item);

	if (err && err != -ENOENT)
		return false;
	txn->exec.guessed = true;
	op_found(op, &item.version, value_found(err, item.value));
	return true;
}

/* Reads that enter wait queues go to all replicas, so a first attempt enters only those of its first keys. */
static uint64_t read_age(const struct txn *txn)
{
	bool first_keys = txn->table.key_n + txn->exec.reading < TXN_READS_MAX;

	return txn->exec.takes_turns && (txn->exec.again || first_keys) ? txn->age : 0;
}

/* Read what a step needs. */
static void op_start_read(struct txn_op *op)
{
	struct txns *t = op->txn->txns;
	struct txn_step *s = op->step;
	uint64_t now = env_now(t->env);
	int err;

	xassert(op->state == TOP_QUEUED);
	op->get = (struct dht_op){
		.done = op_read,
		.ctx = op,
		.kind = s->kind == TXN_RANGE ? DHT_RANGE : DHT_GET,
		.key = s->key,
		.to = s->to,
		.limit = s->limit,
		.brief = s->kind == TXN_EXPECT || step_replaces(s) ||
			 (op->txn->exec.long_len && s->kind != TXN_RANGE),
		.listing = s->listing,
		.age = read_age(op->txn),
		.timeout_ns = op->txn->deadline_ns > now ? op->txn->deadline_ns - now : 1,
	};
	err = dht_op_start(t->dht, &op->get);
	if (err) {
		op_ready(op, err);
		return;
	}
	op->state = TOP_READING;
	op->txn->exec.reading++;
	if (dht_op_waits(&op->get))
		op->txn->exec.queued_read = op;
}

/* Must the step wait for one before it? */
static bool op_blocked(const struct txn_op *op)
{
	struct txn_op *o;

	cds_list_for_each_entry(o, &op->txn->exec.ops, node) {
		if (o == op)
			return false;
		if (o->step->kind == TXN_RANGE || op->step->kind == TXN_RANGE ||
		    bytes_eq(o->step->key, op->step->key))
			return true;
	}
	xassert(false);
	return true;
}

/* Start a step, or do it at once when it needs nothing from outside. */
static void op_start(struct txn_op *op)
{
	struct txn *txn = op->txn;
	struct txn_step *s = op->step;
	struct txn_part *p;

	xassert(op->state == TOP_QUEUED);
	if (s->kind == TXN_RANGE || step_reads(txn, txn_part_find(txn, s->key), s)) {
		if (s->kind == TXN_RANGE || !txn->exec.may_guess || !op_guess(op))
			op_start_read(op);
		return;
	}
	p = txn_part_get(txn, s->key);
	if (!p)
		op_ready(op, -E2BIG);
	else if (s->kind == TXN_EXPECT)
		op_ready(op, step_expect(txn, p, s, p->seen ? &p->want : NULL));
	else
		op_ready(op, step_eval(txn, p, s));
}

/* A transaction has one place in the queue for slots, so that a large one does not delay short reads. */
static void ops_start(struct txn *txn)
{
	struct txn_op *op, *next;

	xassert(txn->used);
	cds_list_for_each_entry_safe(op, next, &txn->exec.ops, node) {
		if (txn->exec.reading == TXN_READS_MAX || txn->exec.queued_read)
			return;
		if (op->state == TOP_QUEUED && !op_blocked(op))
			op_start(op);
	}
}

/* Start the steps that can start, and tell the callers of those that are done. */
static void ops_fire(void *ctx)
{
	struct txn *txn = ctx;
	struct txns *t = txn->txns;
	uint64_t op_id = txn->op;

	ops_start(txn);
	for (uint32_t n = 0; n < TELL_MAX && !cds_list_empty(&txn->exec.ready); n++) {
		struct txn_op *op = cds_list_first_entry(&txn->exec.ready, struct txn_op, node);
		struct txn_step *step = op->step;

		cds_list_del(&op->node);
		pool_put(&t->ops, op);
		txn->exec.op_n--;
		step->done(step);
		/* The caller may have done anything with the transaction. */
		if (!txn->used || txn->op != op_id)
			return;
	}
	if (!cds_list_empty(&txn->exec.ready))
		env_timer_set(t->env, &txn->exec.ops_timer, 0);
}

static int step_check(const struct txn_step *s)
{
	if (s->kind > TXN_EXPECT)
		return -EINVAL;
	if (s->key.len > DHT_KEY_MAX || s->to.len > DHT_KEY_MAX || s->value.len > DHT_VALUE_MAX)
		return -EMSGSIZE;
	if (s->kind == TXN_RANGE)
		return s->to.len && bytes_cmp(s->key, s->to) > 0 ? -EINVAL : 0;
	return s->key.len ? 0 : -EINVAL;
}

/* Add a step at the end. Return: 0 or -ENOBUFS. */
int txn_step_add(struct txn *txn, struct txn_step *step)
{
	struct txns *t = txn->txns;
	int err = step_check(step);
	struct txn_op *op;

	if (txn->exec.op_n >= TXN_STEPS_RESERVED && t->ops.used >= t->cfg.steps_max)
		return -ENOBUFS;
	op = pool_get(&t->ops);
	txn->exec.op_n++;
	if (txn->exec.own || step == &txn->exec.id_step ?
		    dht_key_internal(step->key) && step->kind != TXN_DELETE :
		    dht_key_reserved(step->key) ||
			    (dht_key_receipt(step->key) && step->kind != TXN_RANGE))
		err = -EINVAL;
	op->txn = txn;
	op->step = step;
	step->state = NULL;
	step->status = 0;
	step->result = bytes_of(NULL, 0);
	step->count = 0;
	step->more = false;
	txn->exec.ops_timer.fire = ops_fire;
	txn->exec.ops_timer.ctx = txn;
	cds_list_add_tail(&op->node, &txn->exec.ops);
	xassert(txn->phase == TXN_OPEN);
	if (err)
		op_ready(op, err);
	else
		ops_start(txn);
	return 0;
}

void txn_steps_stop(struct txn *txn)
{
	struct txn_op *op, *next;

	xassert(txn->used);
	if (!txn->exec.ops.next)
		return;
	txn->exec.queued_read = NULL;
	cds_list_splice(&txn->exec.ready, &txn->exec.ops);
	CDS_INIT_LIST_HEAD(&txn->exec.ready);
	cds_list_for_each_entry_safe(op, next, &txn->exec.ops, node) {
		if (op->state == TOP_READING)
			dht_op_stop(txn->txns->dht, &op->get);
		cds_list_del(&op->node);
		pool_put(&txn->txns->ops, op);
		txn->exec.op_n--;
	}
}
