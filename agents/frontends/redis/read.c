// SPDX-License-Identifier: GPL-2.0-or-later
/* The reads of a transaction. It has at most WORK_WINDOW in flight, and queues while the node has no capacity. */
#include <frontends/redis/redis_priv.h>
#include <frontends/redis/keyspace/system.h>
#include <kv/api/check.h>

/* Bytes from which on a span with a limit ends before it. */
#define SPAN_BYTES (4UL * 1024 * 1024)
/* Time that a first attempt gets for each page, in addition to WORK_NS. */
#define PAGE_NS	   (100 * ENV_MS)

/* Reads in flight that occupy one of the node's slots; grouped reads do not. */
static uint32_t slots_taken(const struct redis *r)
{
	uint32_t grouped = dht_grouped(r->config.dht);

	return r->reads > grouped ? r->reads - grouped : 0;
}

static int read_start(struct work *w, struct dht_op *op)
{
	struct redis *r = w->r;
	int err = -ENOBUFS;

	if (!r->config.limits.reads_max || slots_taken(r) < r->config.limits.reads_max)
		err = dht_op_start(r->config.dht, op);
	if (!err) {
		r->reads++;
		w->reads.pending++;
	} else if (err != -ENOBUFS) {
		w->status = err;
	}
	return err;
}

static void read_done(struct work *w)
{
	struct redis *r = w->r;

	r->reads--;
	w->reads.pending--;
	work_read(w);
	if (!admit_queue_empty(&r->range_queue))
		admit_queue_run(&r->range_queue);
	admit_queue_run(&r->read_queue);
}

static void item_done(struct dht_op *op)
{
	struct item *item = op->ctx;
	struct work *w = item->work;
	bool again = item->known && !dht_version_cmp(&op->version, &item->version);

	item->reading = false;
	item->checked = true;
	item->guessed = false;
	if (op->status && op->status != -ENOENT) {
		w->status = op->status;
	} else if (!again) {
		w->reads.changed = w->reads.changed || item->known;
		/* Chunks that string_part() has read may be older than this version. */
		item->whole |= item->known;
		item->in_snapshot = false;
		item->found = !op->status;
		item->version = op->version;
		item->old = bytes_of(NULL, 0);
		item->unread = 0;
		if (item->found && !item_keep(item, op->value, op->len))
			item->found = false;
		item->known = true;
	}
	read_done(w);
}

/* If not, the next pass requests the value again, and work_read() waits for the class. */
static bool item_wants_whole(struct dht_op *op, uint32_t len)
{
	const struct item *item = op->ctx;

	class_need_value(item->work, len);
	return class_reach(item->work);
}

/* A transaction that writes, or has lost before, enters the wait queues of its keys. */
static bool takes_turns(const struct work *w)
{
	return w->batch.writes || (w->job.retry.lost && !w->job.retry.guard);
}

static int item_read(struct item *item)
{
	struct work *w = item->work;
	int err;

	if (!item->op)
		item->op = work_mem(w, &w->keep, sizeof(*item->op));
	if (!item->op)
		return w->status;
	*item->op = (struct dht_op){ .done = item_done,
				     .ctx = item,
				     .kind = DHT_GET,
				     .key = item->key,
				     .at = snapshot_time(w, item->key),
				     .known = item->known && item->guessed ? &item->version : NULL,
				     .wants_whole = item_wants_whole,
				     .fallback = item->advisory && redis_key_is_system(item->key),
				     .brief = !item->whole || work_validates(w) };
	/* For an element, the wait queue of its collection's key is enough. */
	if (takes_turns(w) && !item->advisory && item->key.data[0] != REDIS_HIDDEN)
		item->op->age = w->job.retry.age;
	err = read_start(w, item->op);
	item->reading = !err;
	return err;
}

/* The guesses that one check confirms. Until it has ended they count as checked. */
struct guess_check {
	struct dht_check check;
	struct cds_hlist_node node;
	struct work *work;
	uint64_t asked;
	struct item *item[];
};

static void check_done(struct dht_check *check)
{
	struct guess_check *c = check->ctx;
	struct work *w = c->work;

	cds_hlist_del(&c->node);
	for (uint64_t rest = c->asked; rest; rest &= rest - 1) {
		struct item *item = c->item[__builtin_ctzll(rest)];

		item->checked = check->holds & rest & -rest;
		item->guessed = !item->checked;
	}
	if (check->holds != c->asked)
		w->reads.at = 0;
	w->reads.pending--;
	work_read(w);
}

static void check_start(struct work *w, struct item *const *items, uint32_t n)
{
	struct guess_check *c = work_mem(w, &w->keep, sizeof(*c) + n * sizeof(*c->item));
	struct dht_check_key keys[DHT_CHECK_KEYS_MAX];

	if (!c)
		return;
	*c = (struct guess_check){ .check = { .done = check_done, .ctx = c }, .work = w };
	for (uint32_t i = 0; i < n; i++) {
		c->item[i] = items[i];
		keys[i] = (struct dht_check_key){ items[i]->key, items[i]->version };
	}
	c->asked = dht_check_start(w->r->config.dht, &c->check, keys, n);
	if (!c->asked)
		return;
	for (uint32_t i = 0; i < n; i++)
		items[i]->checked = c->asked >> i & 1;
	cds_hlist_add_head(&c->node, &w->reads.checks);
	w->reads.pending++;
}

void guesses_check(struct work *w)
{
	struct item *items[DHT_CHECK_KEYS_MAX];
	uint32_t n = 0;

	if (takes_turns(w) || w->snapshot.state >= SNAPSHOT_PINNED || w->snapshot.fixed_at)
		return;
	for (uint32_t i = 0; i < w->items_n && w->reads.pending < WORK_WINDOW; i++) {
		struct item *item = w->item[i];

		if (item->guessed && item->wanted && !item->checked && !item->advisory)
			items[n++] = item;
		if (n == DHT_CHECK_KEYS_MAX || (n >= DHT_CHECK_KEYS_MIN && i + 1 == w->items_n)) {
			check_start(w, items, n);
			n = 0;
		}
	}
}

static bool span_grow(struct span *s, uint32_t need)
{
	struct work *w = s->work;
	size_t more = (2 * (size_t)need - s->cap) * sizeof(*s->items);
	struct dht_item *items = NULL;

	if (w->mem_used + more <= WORK_MEM_MAX)
		items = realloc(s->items, 2 * (size_t)need * sizeof(*items));
	if (!items) {
		w->status = -E2BIG;
		return false;
	}
	w->mem_used += more;
	s->items = items;
	s->cap = 2 * need;
	return true;
}

/* Keep the items of a page. */
static void span_take(struct span *s, const struct dht_op *op)
{
	struct work *w = s->work;
	struct dht_item item;
	size_t pos = 0;

	if (s->n + op->count > s->cap && !span_grow(s, s->n + op->count))
		return;
	while (dht_op_item(op, &pos, &item)) {
		struct dht_item *to = &s->items[s->n];

		if (s->filter && !s->filter(w->cmd[0], item.key))
			continue;
		if (!work_copy(w, &s->mem, item.key, &to->key) ||
		    !work_copy(w, &s->mem, item.value, &to->value))
			return;
		to->version = item.version;
		to->len = item.len;
		s->bytes += item.key.len + item.value.len;
		s->stored += item.len;
		s->n++;
	}
	w->class.ranged += op->count;
	s->more = op->more;
	if (op->more)
		work_copy(w, &s->mem, op->resume, &s->resume);
	s->known = !s->more || (s->limit && (s->n >= s->limit || s->bytes > SPAN_BYTES)) ||
		   (s->stored_max && s->stored >= s->stored_max);
}

/* Compare a page with what was read before. */
static void span_check(struct span *s, const struct dht_op *op)
{
	struct work *w = s->work;
	struct dht_item item;
	size_t pos = 0;

	while (!w->reads.changed && dht_op_item(op, &pos, &item))
		w->reads.changed = !span_same(s, &item);
	s->checked = !op->more;
	if (s->checked)
		w->reads.changed = w->reads.changed || s->seen < s->n;
	else
		work_copy(w, &s->mem, op->resume, &s->next);
}

static void span_done(struct dht_op *op)
{
	struct span *s = op->ctx;
	struct work *w = s->work;

	s->reading = false;
	w->r->ranges--;
	if (op->status)
		w->status = op->status;
	else if (work_validates(w))
		span_check(s, op);
	else
		span_take(s, op);
	if (work_validates(w) ? !s->checked && !w->reads.changed : !s->known)
		cds_list_add_tail(&s->unread, &w->reads.unread);
	if (w->job.retry.lost < 2 && op->more)
		w->job.retry.deadline_ns += PAGE_NS;
	read_done(w);
}

static int span_read(struct span *s)
{
	struct work *w = s->work;
	uint32_t left = s->limit && !work_validates(w) ? s->limit - s->n : 0;
	int err;

	if (w->r->ranges && w->r->ranges == w->r->config.limits.ranges_max)
		return -ENOBUFS;
	s->op = (struct dht_op){ .done = span_done,
				 .ctx = s,
				 .kind = DHT_RANGE,
				 .key = work_validates(w) ? s->next : s->resume,
				 .to = work_validates(w) ? span_end(s) : s->to,
				 .at = snapshot_time(w, s->from),
				 .own = s->own,
				 .brief = !s->advisory,
				 .listing = s->listing || work_validates(w),
				 .limit = left < DHT_PAGE_ITEMS_MAX ? left : DHT_PAGE_ITEMS_MAX };
	err = read_start(w, &s->op);
	s->reading = !err;
	w->r->ranges += !err;
	if (!err)
		cds_list_del_init(&s->unread);
	return err;
}

/* The next item to be read, or NULL. */
static struct item *item_unread(struct work *w)
{
	struct item *awaited = w->replay.awaited;

	/* A pass pauses at its first missing value, so there is no other. */
	if (w->replay.paused && !work_validates(w))
		return awaited && !awaited->known && !awaited->reading ? awaited : NULL;
	for (; w->reads.at < w->items_n; w->reads.at++) {
		struct item *item = w->item[w->reads.at];

		if (item->wanted && !item->reading &&
		    (work_validates(w) ? !item->checked && !item->advisory : !item->known))
			return item;
	}
	return NULL;
}

static bool has_unread(struct work *w)
{
	return !w->status && (item_unread(w) || !cds_list_empty(&w->reads.unread));
}

/* Ranges have few slots. Reads of single keys must not wait behind them. */
static struct admit_queue *queue_for(struct work *w)
{
	return item_unread(w) ? &w->r->read_queue : &w->r->range_queue;
}

/* Reads start in bursts, which share messages, rather than one whenever a slot becomes free. */
static bool burst_fits(const struct redis *r)
{
	uint32_t max = r->config.limits.reads_max;

	return !max || slots_taken(r) + (max / 4 < WORK_WINDOW ? max / 4 : WORK_WINDOW) <= max;
}

static bool reads_resume(void *ctx)
{
	struct work *w = ctx;
	uint32_t started = 0;

	if (!burst_fits(w->r) && has_unread(w))
		return false;
	while (w->reads.pending < WORK_WINDOW && has_unread(w)) {
		struct item *item = item_unread(w);
		int err = item ? item_read(item) :
				 span_read(cds_list_first_entry(&w->reads.unread, struct span,
								unread));

		if (err == -ENOBUFS && !started)
			return false;
		/* The others have their turn before it goes on. */
		if (err == -ENOBUFS) {
			admit_queue_enter(queue_for(w), &w->ticket, reads_resume);
			return true;
		}
		started++;
	}
	if (!w->reads.pending)
		work_step(w);
	return true;
}

/* Return: false if the transaction has outgrown its class, and the next one is full. */
static bool may_grow(struct work *w)
{
	if (work_validates(w))
		return true;
	if (w->mem_used > WORK_MEM_SMALL && w->cmds_n > 1) {
		w->status = -E2BIG;
		return true;
	}
	class_need_reads(w);
	return class_reach(w);
}

void work_read(struct work *w)
{
	if (has_unread(w) && !may_grow(w)) {
		admit_queue_leave(&w->ticket);
		if (!w->reads.pending)
			class_enter(w);
	} else if (has_unread(w) && !work_validates(w) && snapshot_due(w)) {
		admit_queue_leave(&w->ticket);
		if (!w->reads.pending)
			commit_validate(w);
	} else if (has_unread(w)) {
		admit_queue_enter(queue_for(w), &w->ticket, reads_resume);
	} else {
		admit_queue_leave(&w->ticket);
		if (!w->reads.pending)
			work_step(w);
	}
}

bool work_has_unread(struct work *w)
{
	w->reads.at = 0;
	return has_unread(w);
}

void span_stop(struct span *s)
{
	if (!s->reading)
		return;
	dht_op_stop(s->work->r->config.dht, &s->op);
	s->work->r->reads--;
	s->work->r->ranges--;
	s->reading = false;
}

void work_reads_stop(struct work *w)
{
	struct guess_check *c;

	cds_hlist_for_each_entry_2(c, &w->reads.checks, node) dht_check_stop(&c->check);
	CDS_INIT_HLIST_HEAD(&w->reads.checks);
	for (uint32_t i = 0; i < w->items_n && w->reads.pending; i++) {
		if (!w->item[i]->reading)
			continue;
		dht_op_stop(w->r->config.dht, w->item[i]->op);
		w->r->reads--;
	}
	admit_queue_leave(&w->ticket);
}
