// SPDX-License-Identifier: GPL-2.0-or-later
/* Operations of clients on records in the transactional key store. */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/mutant.h>

#define PAGE_ITEMS  512
/* Records of each candidate plan that are counted at first, and at most; and the factor between. */
#define PROBE_FIRST 32
#define PROBE_MAX   16384
#define PROBE_STEP  8
/* A cursor is the condition of the plan, the number of the range, and a key. */
#define POS_KEY	    4

uint32_t ring_dir_left(const struct directory *d, const struct wire_dir_record *m)
{
	uint64_t now_ms = txn_now(d->cfg.txns) / 1000, end_ms = dir_record_end_ms(m);

	if (MUTANT(dir_shows_expired))
		return m->ttl_ms;
	return now_ms >= end_ms		   ? 0 :
	       end_ms - now_ms > m->ttl_ms ? m->ttl_ms :
					     (uint32_t)(end_ms - now_ms);
}

void ring_dir_read(struct dir_task *t, uint32_t limit, void (*done)(struct dht_op *op))
{
	struct dir_ring *r = &t->ring;
	int err;

	r->read = (struct dht_op){ .done = done,
				   .ctx = t,
				   .kind = limit ? DHT_RANGE : DHT_GET,
				   .key = bytes_of(r->range.from, r->range.from_len),
				   .to = bytes_of(r->range.to, limit ? r->range.to_len : 0),
				   .limit = limit };
	err = dht_op_start(t->d->cfg.dht, &r->read);
	r->reading = !err;
	if (err)
		task_end(t, err);
}

struct dir_task *ring_dir_reader(struct dht_op *op)
{
	struct dir_task *t = op->ctx;

	t->ring.reading = false;
	if (!op->status && op->kind == DHT_RANGE && !t->cleaning) {
		t->d->count.range_reads++;
		t->d->count.items_read += op->count;
	}
	if (!op->status || op->status == -ENOENT)
		return task_progress(t) ? t : NULL;
	task_end(t, op->status);
	return NULL;
}

void ring_dir_stop(struct dir_task *t)
{
	if (t->ring.reading)
		dht_op_stop(t->d->cfg.dht, &t->ring.read);
	if (t->ring.running)
		txn_run_stop(t->d->cfg.txns, &t->ring.run);
	t->ring.reading = false;
	t->ring.running = false;
	write_stop(t);
}

/* --- changes --------------------------------------------------------------------------- */

static void changed(struct dir_task *t)
{
	int status = t->ring.write[0].status;

	/* Expired records count against the quota until they are removed. */
	if (status == -EDQUOT && !t->ring.retried) {
		t->ring.retried = true;
		clean_sweep(t, 0, ring_dir_change);
		return;
	}
	if (!status && t->op->kind == DIRECTORY_PROVIDE)
		t->op->version = t->ring.write[0].stamp;
	t->d->count.over_quota += status == -EDQUOT;
	task_end(t, status);
}

void ring_dir_change(struct dir_task *t)
{
	struct dir_write *w = write_add(t, WRITE_RECORD);
	struct wire_dir_record m = task_record(t, 0);
	struct buf record = buf_of(t->record, sizeof(t->record));
	const struct directory_op *op = t->op;

	if (op->kind == DIRECTORY_PROVIDE && dir_record_encode(&m, op->attrs, &record)) {
		task_end(t, -EMSGSIZE);
		return;
	}
	w->request = (struct wire_forward_change){ .record = buf_bytes(&record),
						   .user = op->user,
						   .default_ttl = !op->ttl_ms && !op->permanent,
						   .if_version = op->if_version,
						   .has_if_version = op->conditional };
	w->key_len = dir_index_record(&t->space, m.key, &m.provider, w->key);
	write_start(t, changed);
}

/* --- queries --------------------------------------------------------------------------- */

static void page_read(struct dht_op *op);
static void probe_further(struct dir_task *t);

static void read_page(struct dir_task *t)
{
	const struct dir_ring *r = &t->ring;
	uint32_t left = r->probe_limit - r->probed;

	ring_dir_read(t, r->probe_limit && left < PAGE_ITEMS ? left : PAGE_ITEMS, page_read);
}

/* Begin a range after the key of the cursor; false if nothing is left of it. */
static bool skip_to_cursor(struct dir_task *t)
{
	struct bytes key = bytes_of(t->after.pos + POS_KEY, t->after.len - POS_KEY);
	struct dir_range *range = &t->ring.range;

	if (bytes_cmp(key, bytes_of(range->from, range->from_len)) >= 0) {
		memcpy(range->from, key.data, key.len);
		range->from[key.len] = 0;
		range->from_len = (uint16_t)(key.len + 1);
	}
	return bytes_cmp(bytes_of(range->from, range->from_len),
			 bytes_of(range->to, range->to_len)) < 0;
}

static bool resumes(const struct dir_task *t)
{
	return !t->ranked && t->after.len > POS_KEY;
}

/* Read the first range from @range_at on that is not empty; false if there is none. */
static bool read_range(struct dir_task *t)
{
	struct dir_ring *r = &t->ring;

	for (; r->range_at < dir_plan_ranges(&t->plan); r->range_at++) {
		if (t->op->by_key)
			dir_index_key(&t->space, t->op->key, &r->range);
		else if (!dir_plan_range(&t->space, &t->query, &t->plan, r->range_at, &r->range))
			continue;
		if (resumes(t) && r->range_at == be16_load(t->after.pos + 2) && !skip_to_cursor(t))
			continue;
		read_page(t);
		return true;
	}
	return false;
}

void ring_dir_scan(struct dir_task *t)
{
	struct dir_ring *r = &t->ring;

	answer_restart(t);
	r->probe_limit = 0;
	r->range_at = resumes(t) ? be16_load(t->after.pos + 2) : 0;
	answer_explain(t);
	if (!read_range(t))
		task_end(t, 0);
}

/*
 * There are no statistics, so the records of each candidate plan are counted up to a limit, which
 * grows until one plan has fewer. That costs a bounded multiple of reading the best one.
 * An index on the sort attribute competes too: it is read up to the same limit.
 */
static void probe_next(struct dir_task *t, uint16_t after)
{
	struct dir_ring *r = &t->ring;

	for (;;) {
		if (dir_plan_next(&t->space, &t->query, after, &t->plan)) {
			r->probed = 0;
			r->range_at = 0;
			if (read_range(t))
				return;
			break;
		}
		if (r->best) {
			dir_plan_make(&t->space, &t->query, r->best, &t->plan);
			break;
		}
		if (t->ordered.active && r->probe_limit < UINT32_MAX / PROBE_STEP) {
			ordered_read(t, r->probe_limit, probe_further);
			return;
		}
		if (r->probe_limit >= PROBE_MAX) {
			dir_plan_best(&t->space, &t->query, &t->plan);
			break;
		}
		r->probe_limit *= PROBE_STEP;
		after = 0;
	}
	ring_dir_scan(t);
}

static void probe_further(struct dir_task *t)
{
	t->ring.probe_limit *= PROBE_STEP;
	probe_next(t, 0);
}

static void plan_probed(struct dir_task *t)
{
	struct dir_ring *r = &t->ring;

	if (!r->probed) {
		ring_dir_scan(t);
		return;
	}
	if (r->probed < r->probe_limit) {
		r->best = t->plan.condition;
		r->probe_limit = r->probed;
	}
	probe_next(t, t->plan.condition);
}

bool ring_dir_record(struct dir_task *t, const struct dht_item *item, struct wire_dir_record *m,
		     struct wire_dir_held *held)
{
	if (item->key.len > RING_DIR_KEY_MAX || item->value.len > DIR_RECORD_MAX ||
	    wire_dir_record_decode(item->value, m)) {
		t->d->count.malformed++;
		return false;
	}
	*held = (struct wire_dir_held){ .record = item->value, .left_ms = ring_dir_left(t->d, m) };
	return held->left_ms;
}

static void take_item(struct dir_task *t, const struct dht_item *item)
{
	const struct dir_ring *r = &t->ring;
	uint8_t pos[CURSOR_POS_MAX];
	struct wire_dir_held held;
	struct wire_dir_record m;

	if (!ring_dir_record(t, item, &m, &held))
		return;
	/* A record in several ranges counts in the first. */
	if (t->plan.n > 1 || (t->plan.n && t->plan.term[0].index == DIR_INDEX_KEY)) {
		dir_record_attrs(&m, &t->d->set);
		if (dir_plan_find(&t->space, &t->query, &t->plan, &m, &t->d->set) != r->range_at)
			return;
	}
	be16_store(pos, t->plan.condition);
	be16_store(pos + 2, (uint16_t)r->range_at);
	memcpy(pos + POS_KEY, item->key.data, item->key.len);
	answer_take(t, &m, &held, bytes_of(pos, POS_KEY + item->key.len));
}

static void page_read(struct dht_op *op)
{
	struct dir_task *t = ring_dir_reader(op);
	struct dht_item item;
	struct dir_ring *r;
	size_t pos = 0;

	if (!t)
		return;
	r = &t->ring;
	r->probed += op->count;
	while (!r->probe_limit && !t->stopped && dht_op_item(op, &pos, &item))
		take_item(t, &item);
	if (!t->stopped && (!r->probe_limit || r->probed < r->probe_limit)) {
		if (op->more) {
			xassert(op->resume.len <= sizeof(r->range.from));
			r->range.from_len = (uint16_t)op->resume.len;
			memcpy(r->range.from, op->resume.data, op->resume.len);
			read_page(t);
			return;
		}
		r->range_at++;
		if (read_range(t))
			return;
	}
	if (r->probe_limit)
		plan_probed(t);
	else
		task_end(t, 0);
}

static void choose_plan(struct dir_task *t)
{
	bool ordered = ordered_begin(t);
	uint32_t plans = dir_plan_best(&t->space, &t->query, &t->plan);

	/* The ordered read already keeps to an interval of its own index. */
	if (ordered && plans == 1 && t->plan.n == 1 && t->plan.term->index == t->ordered.index)
		plans = 0;
	if (plans + ordered > 1) {
		t->ring.best = 0;
		t->ring.probe_limit = PROBE_FIRST;
		probe_next(t, 0);
	} else if (ordered) {
		ordered_read(t, 0, NULL);
	} else {
		ring_dir_scan(t);
	}
}

void ring_dir_query(struct dir_task *t)
{
	if (!t->op->by_key && !resumes(t)) {
		choose_plan(t);
		return;
	}
	dir_plan_make(&t->space, &t->query, t->op->by_key ? 0 : be16_load(t->after.pos), &t->plan);
	ring_dir_scan(t);
}
