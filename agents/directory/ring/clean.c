// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Garbage collection in the key store. A sweep removes the expired records of one namespace, found
 * in its expiry index. The walk passes slowly over all keys of the directory, for the remains of
 * deleted namespaces, for expired records that are not in that index, and for records to migrate.
 */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <directory/migrate/record1.h>

/* Batches that a sweep for a client removes; the periodic one removes all. */
#define SWEEP_PAGES 16
/* Items in a page of the walk, and pages without garbage in one round. */
#define WALK_ITEMS  64
#define WALK_PAGES  64

static void set_from(struct dir_range *range, struct bytes key)
{
	xassert(key.len <= sizeof(range->from));
	memmove(range->from, key.data, key.len);
	range->from_len = (uint16_t)key.len;
}

/* Count the records that were removed or converted. A failure ends the task: then false. */
static bool all_written(struct dir_task *t, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		int status = t->ring.write[i].status;

		if (t->ring.write[i].kind == WRITE_MIGRATE)
			t->d->count.migrated += !status;
		else
			t->d->count.cleaned += !status;
		if (status && status != -ESRCH) {
			task_end(t, status);
			return false;
		}
	}
	return true;
}

/* --- sweeps ---------------------------------------------------------------------------- */

static void due_read(struct dht_op *op);

static void sweep_on(struct dir_task *t)
{
	struct dir_ring *r = &t->ring;

	if (!all_written(t, r->batch))
		return;
	if (r->range.from_len && (t->cleaning || ++r->pages < SWEEP_PAGES)) {
		ring_dir_read(t, WRITE_BATCH, due_read);
		return;
	}
	/* The next sweep cannot begin where this one was meant to end. */
	if (r->range.from_len)
		r->last = 0;
	r->swept(t);
}

static void due_read(struct dht_op *op)
{
	struct dir_task *t = ring_dir_reader(op);
	struct dht_item item;
	size_t pos = 0;

	if (!t)
		return;
	while (dht_op_item(op, &pos, &item)) {
		struct dir_write *w = write_add(t, WRITE_EXPIRE);

		w->key_len = dir_index_expiring(&t->space, item.key, &w->due_ms, w->key);
		t->ring.writes_n -= !w->key_len;
	}
	t->ring.range.from_len = 0;
	if (op->more)
		set_from(&t->ring.range, op->resume);
	t->ring.batch = t->ring.writes_n;
	if (t->ring.writes_n)
		write_start(t, sweep_on);
	else
		sweep_on(t);
}

void clean_sweep(struct dir_task *t, uint64_t from_ms, void (*then)(struct dir_task *t))
{
	struct dir_ring *r = &t->ring;
	const struct bytes any = { 0 };

	r->swept = then;
	r->last = txn_now(t->d->cfg.txns) / 1000;
	r->range.from_len =
		dir_index_expiry(&t->space, from_ms < r->last ? from_ms : 0, any, r->range.from);
	r->range.to_len = dir_index_expiry(&t->space, r->last + 1, any, r->range.to);
	ring_dir_read(t, WRITE_BATCH, due_read);
}

/* --- the walk -------------------------------------------------------------------------- */

static void walk_read(struct dht_op *op);

static void walk(struct dir_task *t)
{
	t->d->clean_at = t->ring.range;
	if (t->ring.range.from_len && t->ring.pages < WALK_PAGES)
		ring_dir_read(t, WALK_ITEMS, walk_read);
	else
		task_end(t, 0);
}

static void expired(struct dir_task *t)
{
	if (all_written(t, t->ring.batch))
		walk(t);
}

static void purged(struct txn_run *run)
{
	struct dir_task *t = run->ctx;

	t->ring.running = false;
	t->d->count.cleaned += run->status ? 0 : t->ring.writes_n;
	t->ring.writes_n = 0;
	if (run->status)
		task_end(t, run->status);
	else
		walk(t);
}

/* Delete keys, provided that neither they nor the list of namespaces have changed. */
static void purge(struct dir_task *t)
{
	struct dir_ring *r = &t->ring;
	uint32_t n = 0;
	int err;

	r->step[n++] = (struct txn_step){ .kind = TXN_EXPECT,
					  .key = bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN),
					  .version = t->d->names.version };
	for (const struct dir_write *w = r->write; w < r->write + r->writes_n; w++) {
		struct bytes key = bytes_of(w->key, w->key_len);

		r->step[n++] =
			(struct txn_step){ .kind = TXN_EXPECT, .key = key, .version = w->version };
		r->step[n++] = (struct txn_step){ .kind = TXN_DELETE, .key = key };
	}
	r->run = (struct txn_run){
		.done = purged, .ctx = t, .steps = r->step, .steps_n = n, .strict = true
	};
	err = txn_own_start(t->d->cfg.txns, &r->run);
	r->running = !err;
	if (err)
		task_end(t, err);
}

/* Nodes may still use a deleted namespace for a while, from their caches. */
static bool deletions_are_final(const struct directory *d)
{
	const struct dir_names *n = &d->names;

	return n->understood && n->version.counter &&
	       n->version.counter + 2 * d->cfg.clean_ns / 1000 < txn_now(d->cfg.txns);
}

/* @s: the namespace whose record the item is; NULL if nothing uses the key. */
static bool is_garbage(struct directory *d, const struct dht_item *item, const struct dir_space *s)
{
	struct wire_dir_record m;

	if (item->key.len > RING_DIR_KEY_MAX)
		return false;
	if (wire_dir_record_decode(item->value, &m))
		return !s && deletions_are_final(d) && dir_index_internal(item->key);
	if (s)
		return !ring_dir_left(d, &m);
	return record1_awaits_namespace(&m) ? !ring_dir_left(d, &m) : deletions_are_final(d);
}

static bool needs_migration(const struct dht_item *item)
{
	struct wire_dir_record m;

	return item->key.len <= RING_DIR_KEY_MAX && !wire_dir_record_decode(item->value, &m) &&
	       record1_is(&m);
}

/* Collect a batch of changes in one namespace. Return: whether the whole page was examined. */
static bool collect(struct dir_task *t, const struct dht_op *op, const struct dir_space **batch_of)
{
	struct dir_ring *r = &t->ring;
	struct dht_item item;
	size_t pos = 0;

	while (dht_op_item(op, &pos, &item)) {
		const struct dir_space *s = NULL;
		uint16_t len = dir_index_used(&t->d->names.all, item.key, &s);
		struct dir_write *w;
		bool garbage;

		/* Skip an index or a log that is in use. */
		if (len && !s && item.key.data[len - 1] != 0xff) {
			set_from(&r->range, bytes_of(item.key.data, len));
			r->range.from[len - 1]++;
			return false;
		}
		garbage = is_garbage(t->d, &item, s);
		if (!garbage && !(s && needs_migration(&item)))
			continue;
		if (r->writes_n == WRITE_BATCH || (r->writes_n && s != *batch_of)) {
			set_from(&r->range, item.key);
			return false;
		}
		*batch_of = s;
		w = write_add(t, garbage ? WRITE_EXPIRE : WRITE_MIGRATE);
		w->version = item.version;
		w->key_len = (uint16_t)item.key.len;
		memcpy(w->key, item.key.data, item.key.len);
	}
	return true;
}

static void walk_read(struct dht_op *op)
{
	struct dir_task *t = ring_dir_reader(op);
	const struct dir_space *s = NULL;

	if (!t)
		return;
	if (collect(t, op, &s)) {
		t->ring.range.from_len = 0;
		if (op->more)
			set_from(&t->ring.range, op->resume);
	}
	t->ring.batch = t->ring.writes_n;
	if (!t->ring.writes_n) {
		t->ring.pages++;
		walk(t);
	} else if (s) {
		t->space = *s;
		write_start(t, expired);
	} else {
		purge(t);
	}
}

/* --- rounds ---------------------------------------------------------------------------- */

static void sweep_done(struct dir_task *t)
{
	task_end(t, 0);
}

void clean_start(struct dir_task *t)
{
	struct directory *d = t->d;

	if (!d->clean_rest && t->space.backend == DIR_RING) {
		clean_sweep(t, 0, sweep_done);
	} else if (d->clean_rest && d->names.known) {
		if (!d->clean_at.from_len)
			dir_index_all(&d->clean_at);
		t->ring.range = d->clean_at;
		walk(t);
	} else {
		task_end(t, 0);
	}
}

static void sleep_until_next(struct directory *d)
{
	uint64_t ns = d->cfg.clean_ns;

	d->clean_space = 0;
	env_timer_set(d->env, &d->clean, ns / 2 + env_random_below(d->env, ns));
}

static void clean_done(struct directory_op *op)
{
	struct directory *d = op->ctx;

	if (d->clean_rest)
		sleep_until_next(d);
	else
		env_timer_set(d->env, &d->clean, 0);
}

/* The owner of the directory's first key sweeps one namespace after the other, and then walks. */
static void clean(void *ctx)
{
	struct directory *d = ctx;
	const struct dir_spaces *all = &d->names.all;
	struct query_error err;
	struct dir_range range;

	dir_index_all(&range);
	if (!d->cfg.serves(d->cfg.ctx, bytes_of(range.from, range.from_len))) {
		sleep_until_next(d);
		return;
	}
	while (d->clean_space < all->n && all->v[d->clean_space].backend != DIR_RING)
		d->clean_space++;
	d->clean_rest = d->clean_space >= all->n;
	d->clean_op = (struct directory_op){
		.done = clean_done,
		.ctx = d,
		.kind = DIRECTORY_QUERY,
		.space = bytes_str(d->clean_rest ? DIR_NODES : all->v[d->clean_space++].name)
	};
	xassert(!directory_start(d, &d->clean_op, &err));
}

void clean_run(struct directory *d)
{
	if (!d->cfg.dht)
		return;
	d->clean = (struct env_timer){ .fire = clean, .ctx = d };
	sleep_until_next(d);
}
