// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Records in the transactional key store. A record and its places in the indexes change in
 * one transaction, which fails when the record is not what was read before. So an index
 * never shows what a record no longer says.
 */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

/* Times that a change is tried, each after reading the record again. */
#define TRIES_MAX   8
/* Items of a page; of one in which expired records are looked for. */
#define PAGE_ITEMS  512
#define CLEAN_ITEMS 64

static void read_page(struct dir_task *t);

/* Milliseconds that a record still counts. */
static uint32_t left_of(const struct directory *d, const struct wire_dir_record *m)
{
	uint64_t now_ms = txn_now(d->cfg.txns) / 1000, end_ms = m->version / 1000 + m->ttl_ms;

	if (MUTANT(dir_shows_expired))
		return m->ttl_ms;
	return now_ms >= end_ms		   ? 0 :
	       end_ms - now_ms > m->ttl_ms ? m->ttl_ms :
					     (uint32_t)(end_ms - now_ms);
}

/* --- changes --------------------------------------------------------------------------- */

static struct txn_step *add_step(struct dir_ring *r, enum txn_kind kind, struct bytes value)
{
	struct txn_step *s = &r->step[r->steps_n];

	*s = (struct txn_step){ .kind = kind, .value = value };
	s->key = bytes_of(r->key[r->steps_n], r->key_len[r->steps_n]);
	r->steps_n++;
	return s;
}

/* Take the record out of one place of an index, and put it into another. */
static void move_place(struct dir_task *t, uint32_t i, const struct wire_dir_record *old,
		       const struct wire_dir_record *new)
{
	struct directory *d = t->d;
	struct dir_ring *r = &t->ring;
	uint32_t at = r->steps_n;
	uint16_t old_len = 0;

	if (r->old_len && !MUTANT(dir_index_kept)) {
		dir_record_attrs(old, &d->set);
		old_len = dir_index_place(&t->space, i, old, &d->set, r->key[at]);
		r->key_len[at] = old_len;
		if (old_len)
			add_step(r, TXN_DELETE, bytes_of(NULL, 0));
	}
	if (!r->new_len)
		return;
	dir_record_attrs(new, &d->set);
	r->key_len[r->steps_n] = dir_index_place(&t->space, i, new, &d->set, r->key[r->steps_n]);
	if (r->key_len[r->steps_n])
		add_step(r, TXN_WRITE, bytes_of(r->new, r->new_len));
}

/* One transaction: the record is what was read, and becomes what it is to be. */
static void make_steps(struct dir_task *t)
{
	struct dir_ring *r = &t->ring;
	struct bytes old_bytes = bytes_of(r->old, r->old_len), key = { 0 };
	struct wire_dir_record old = { .ttl_ms = 0 }, new = { .ttl_ms = 0 };
	struct txn_step *s;

	/* What cannot be read has no places in indexes. */
	if (r->old_len && wire_dir_record_decode(old_bytes, &old))
		r->old_len = 0;
	xassert(!r->new_len || !wire_dir_record_decode(bytes_of(r->new, r->new_len), &new));
	r->steps_n = 0;
	r->key_len[0] = r->key_len[1] = (uint16_t)r->read.key.len;
	memcpy(r->key[0], r->read.key.data, r->read.key.len);
	memcpy(r->key[1], r->read.key.data, r->read.key.len);
	s = add_step(r, TXN_TEST_SET, r->new_len ? bytes_of(r->new, r->new_len) : old_bytes);
	s->expect = old_bytes;
	s->absent = !old_bytes.len;
	key = s->key;
	if (!r->new_len)
		add_step(r, TXN_DELETE, bytes_of(NULL, 0))->key = key;
	for (uint32_t i = 0; i < t->space.index_n; i++)
		move_place(t, i, &old, &new);
}

static void change_done(struct txn_run *run)
{
	struct dir_task *t = run->ctx;
	bool changed = run->status == -EEXIST;

	t->ring.running = false;
	if (t->cleaning) {
		t->d->count.cleaned += !run->status;
		read_page(t);
	} else if (changed && t->ring.tries < TRIES_MAX) {
		ring_dir_change(t);
	} else {
		task_end(t, changed ? -ECANCELED : run->status);
	}
}

static void run_change(struct dir_task *t)
{
	struct dir_ring *r = &t->ring;
	int err;

	make_steps(t);
	r->run = (struct txn_run){ .done = change_done,
				   .ctx = t,
				   .steps = r->step,
				   .steps_n = r->steps_n,
				   .strict = true };
	err = txn_run_start(t->d->cfg.txns, &r->run);
	r->running = !err;
	if (err)
		task_end(t, err);
}

static void record_read(struct dht_op *op)
{
	struct dir_task *t = op->ctx;
	struct dir_ring *r = &t->ring;

	r->reading = false;
	if (op->status && op->status != -ENOENT) {
		task_end(t, op->status);
		return;
	}
	r->old_len = op->status || op->value.len > DIR_RECORD_MAX ? 0 : (uint16_t)op->value.len;
	if (r->old_len)
		memcpy(r->old, op->value.data, r->old_len);
	if (r->old_len || r->new_len)
		run_change(t);
	else
		task_end(t, -ESRCH);
}

static void start_read(struct dir_task *t)
{
	int err = dht_op_start(t->d->cfg.dht, &t->ring.read);

	t->ring.reading = !err;
	if (err)
		task_end(t, err);
}

void ring_dir_change(struct dir_task *t)
{
	struct dir_ring *r = &t->ring;
	uint16_t len =
		dir_index_record(&t->space, t->op->key, &t->d->kad.self.id, r->range[0].from);

	r->tries++;
	r->read = (struct dht_op){ .done = record_read,
				   .ctx = t,
				   .kind = DHT_GET,
				   .key = bytes_of(r->range[0].from, len) };
	start_read(t);
}

/* --- queries --------------------------------------------------------------------------- */

/* The first record of a page whose time is over is removed; then the page is read again. */
static bool clean_item(struct dir_task *t, const struct dht_item *item)
{
	struct dir_ring *r = &t->ring;
	struct wire_dir_record m;

	/* Others may write here, too: what is no record is left alone. */
	if (item->key.len > RING_DIR_KEY_MAX || item->value.len > DIR_RECORD_MAX ||
	    wire_dir_record_decode(item->value, &m) || left_of(t->d, &m))
		return false;
	r->old_len = (uint16_t)item->value.len;
	memcpy(r->old, item->value.data, item->value.len);
	r->new_len = 0;
	r->range[0].from_len = (uint16_t)item->key.len;
	memcpy(r->range[0].from, item->key.data, item->key.len);
	r->read.key = bytes_of(r->range[0].from, r->range[0].from_len);
	run_change(t);
	return true;
}

/* Of what is left over, go on behind what is in use; false when the key is not. */
static bool clean_behind(struct dir_task *t, struct bytes key)
{
	struct dir_range *range = &t->ring.range[0];
	uint16_t len = t->d->clean_rest ? dir_index_used(&t->d->names.all, key) : 0;

	if (!len)
		return false;
	memcpy(range->from, key.data, len);
	range->from[len - 1]++;
	range->from_len = len;
	read_page(t);
	return true;
}

static void take_item(struct dir_task *t, const struct dht_item *item)
{
	struct wire_dir_held held = { .record = item->value };
	struct wire_dir_record m;

	if (wire_dir_record_decode(item->value, &m)) {
		t->d->count.malformed++;
		return;
	}
	held.left_ms = left_of(t->d, &m);
	if (held.left_ms)
		answer_take(t, &m, &held);
}

static void page_read(struct dht_op *op)
{
	struct dir_task *t = op->ctx;
	struct dir_ring *r = &t->ring;
	struct dir_range *range = &r->range[r->range_at];
	struct dht_item item;
	size_t pos = 0;

	r->reading = false;
	if (op->status) {
		task_end(t, op->status);
		return;
	}
	while (dht_op_item(op, &pos, &item)) {
		if (!t->cleaning)
			take_item(t, &item);
		else if (clean_behind(t, item.key) || clean_item(t, &item))
			return;
	}
	if (op->more) {
		xassert(op->resume.len <= sizeof(range->from));
		range->from_len = (uint16_t)op->resume.len;
		memcpy(range->from, op->resume.data, op->resume.len);
	} else {
		r->range_at++;
	}
	if (r->range_at < r->ranges_n)
		read_page(t);
	else
		task_end(t, 0);
}

static void read_page(struct dir_task *t)
{
	struct dir_ring *r = &t->ring;
	const struct dir_range *range = &r->range[r->range_at];

	r->read = (struct dht_op){ .done = page_read,
				   .ctx = t,
				   .kind = DHT_RANGE,
				   .key = bytes_of(range->from, range->from_len),
				   .to = bytes_of(range->to, range->to_len),
				   .limit = t->cleaning ? CLEAN_ITEMS : PAGE_ITEMS };
	start_read(t);
}

void ring_dir_query(struct dir_task *t)
{
	struct dir_ring *r = &t->ring;

	r->range_at = 0;
	r->ranges_n = 1;
	if (t->op->by_key)
		dir_index_key(&t->space, t->op->key, r->range);
	else
		r->ranges_n = dir_index_plan(&t->space, &t->query, r->range);
	read_page(t);
}

void ring_dir_stop(struct dir_task *t)
{
	if (t->ring.reading)
		dht_op_stop(t->d->cfg.dht, &t->ring.read);
	if (t->ring.running)
		txn_run_stop(t->d->cfg.txns, &t->ring.run);
	t->ring.reading = false;
	t->ring.running = false;
}

/* --- expired records -------------------------------------------------------------------- */

/* The namespaces are known as they are now. */
void ring_dir_clean(struct dir_task *t)
{
	struct dir_ring *r = &t->ring;

	r->range_at = 0;
	r->ranges_n = 1;
	if (t->d->clean_rest && t->d->names.known) {
		/* Each key by itself. */
		t->space.index_n = 0;
		dir_index_all(r->range);
	} else if (!t->d->clean_rest && t->space.backend == DIR_RING) {
		dir_index_records(&t->space, r->range);
	} else {
		task_end(t, 0);
		return;
	}
	read_page(t);
}

static void clean_next(struct directory *d)
{
	uint64_t ns = d->cfg.clean_ns;

	env_timer_set(d->env, &d->clean, ns / 2 + env_random_below(d->env, ns));
}

static void clean_done(struct directory_op *op)
{
	clean_next(op->ctx);
}

/*
 * One namespace a time, and then what is left of others, by the nodes that look after the place
 * where it begins.
 */
static void clean(void *ctx)
{
	struct directory *d = ctx;
	const struct dir_spaces *all = &d->names.all;
	/* Without anything to clean: it is seen whether there are new namespaces. */
	const char *space = DIR_NODES;
	struct query_error err;
	bool found = false;

	for (uint32_t i = 0; i <= all->n && !found; i++) {
		uint32_t at = ++d->clean_space % (all->n + 1);
		struct dir_range range;

		d->clean_rest = at == all->n;
		if (d->clean_rest)
			dir_index_all(&range);
		else
			dir_index_records(&all->v[at], &range);
		found = (d->clean_rest || all->v[at].backend == DIR_RING) &&
			d->cfg.serves(d->cfg.ctx, bytes_of(range.from, range.from_len));
		if (found && !d->clean_rest)
			space = all->v[at].name;
	}
	d->clean_rest &= found;
	d->clean_op = (struct directory_op){
		.done = clean_done, .ctx = d, .kind = DIRECTORY_QUERY, .space = bytes_str(space)
	};
	xassert(!directory_start(d, &d->clean_op, &err));
}

void ring_dir_clean_run(struct directory *d)
{
	if (!d->cfg.dht)
		return;
	d->clean = (struct env_timer){ .fire = clean, .ctx = d };
	clean_next(d);
}
