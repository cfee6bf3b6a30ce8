// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * answer.c keeps the best records of whatever it is given, in any order. This file gives it the
 * promising ones first, and skips those that sort before the cursor or after a full page. That
 * works because the sort key of a number or a string (rank.c) has the bytes of its index key
 * (index.c), inverted for "desc". Other records have stages of their own.
 */
#include <directory/dir_priv.h>

#include <common/base/minmax.h>

/* Bytes of a number in a key, with its type. */
#define NUMBER_LEN 11
/* Bytes of a sort key that bound a range; the index has only the first 64 bytes of a string. */
#define SHARED_MAX 64

_Static_assert(ATTR_INT == DIR_RANGE_NUMBER + 1 && ATTR_STRING == DIR_RANGE_TEXT + 1,
	       "sort keys and index keys begin with the same byte");

/**
 * enum stage - which records are being read
 * @NUMBERS: those with a number
 * @STRINGS: those with a string that sorts by its bytes
 * @OTHERS: booleans and versions, which the index does not order
 * @DOTTED: strings such as 3.9.1, v1.9, 1e-05 or 0.12345, which sort as versions or numbers
 * @MISSING: records without the attribute, which are not in the index
 */
enum stage {
	NUMBERS = DIR_RANGE_NUMBER,
	STRINGS = DIR_RANGE_TEXT,
	OTHERS = DIR_RANGE_OTHER,
	DOTTED,
	MISSING,
	STAGES
};

static void read_next(struct dir_task *t);

static bool descends(const struct dir_task *t)
{
	return t->query.order->descending;
}

/* Turns the bytes of a sort key into those of an index key, and back. */
static uint8_t mask_of(const struct dir_task *t)
{
	return descends(t) ? 0xff : 0;
}

static enum stage stage_of(const struct dir_task *t)
{
	uint32_t at = t->ordered.stage;

	return descends(t) && at <= OTHERS ? OTHERS - at : at;
}

static bool reads_backward(const struct dir_task *t)
{
	return descends(t) && stage_of(t) <= STRINGS;
}

void ordered_break_tie(const struct dir_task *t, const struct wire_dir_record *m,
		       struct found_extra *e)
{
	uint8_t key[RING_DIR_KEY_MAX], mask = e->key[0] == RANK_MISSING ? 0 : mask_of(t);
	size_t len = dir_index_record(&t->space, m->key, &m->provider, key);

	for (size_t i = dir_index_key_at(&t->space); i < len && e->key_len < FOUND_KEY_MAX; i++)
		e->key[e->key_len++] = key[i] ^ mask;
}

/* --- what the conditions allow ----------------------------------------------------------- */

/* Reduce @r to the smallest range around the plan's ranges of one kind. */
static void keep_to_plan(const struct dir_task *t, uint32_t kind, struct dir_range *r)
{
	struct dir_range lowest = *r, highest = { .to_len = 0 }, one;

	for (uint32_t i = kind; i < dir_plan_ranges(&t->plan); i += DIR_RANGE_KINDS) {
		if (!dir_plan_range(&t->space, &t->query, &t->plan, i, &one))
			continue;
		if (!highest.to_len || bytes_cmp(dir_range_from(&one), dir_range_from(&lowest)) < 0)
			lowest = one;
		if (bytes_cmp(dir_range_to(&one), dir_range_to(&highest)) > 0)
			highest = one;
	}
	dir_range_raise(r, dir_range_from(&lowest));
	dir_range_lower(r, dir_range_to(&highest));
}

static void stage_begin(struct dir_task *t)
{
	struct dir_ordered *o = &t->ordered;
	const struct dir_term all = { .index = o->index };
	enum stage stage = stage_of(t);
	uint32_t kind = stage == DOTTED ? DIR_RANGE_TEXT : stage;
	struct dir_range *r = &o->range;

	if (stage == MISSING)
		dir_index_records(&t->space, r);
	else
		dir_index_range(&t->space, &t->query, &all, kind, r);
	if (stage == MISSING && !strcmp(t->space.index[o->index], "key"))
		r->to_len = 0;
	if (stage == DOTTED) {
		memcpy(r->to, r->from, r->from_len);
		r->from[r->from_len++] = '-';
		r->to[r->to_len++] = 'v';
		r->to[r->to_len++] = '9' + 1;
	}
	for (uint16_t c = 0; dir_plan_next(&t->space, &t->query, c, &t->plan);
	     c = t->plan.condition) {
		if (!dir_plan_uses_only(&t->plan, o->index))
			continue;
		if (stage == MISSING)
			r->to_len = 0;
		else
			keep_to_plan(t, kind, r);
	}
}

/* --- what the page can still use --------------------------------------------------------- */

/* Bytes at the start of a sort key that index keys have too. */
static size_t shared_len(const struct dir_task *t, struct bytes key)
{
	uint8_t zero = mask_of(t), type = key.data[0] ^ zero;
	size_t len = min_u64(key.len, SHARED_MAX);

	if (t->keyed)
		return len;
	if (type != ATTR_STRING)
		return min_u64(len, type == ATTR_INT ? NUMBER_LEN : 1);
	for (size_t i = 2; i < len; i++) {
		if (key.data[i - 1] == zero && key.data[i] == zero)
			return i + 1;
	}
	return len;
}

/* Drop the part of the range that sorts after @key if that is the @last one, else before it. */
static void cut(struct dir_task *t, struct bytes key, bool last)
{
	struct dir_ordered *o = &t->ordered;
	bool missing = stage_of(t) == MISSING;
	size_t len = missing ? dir_index_key_at(&t->space) :
			       dir_index_value_at(&t->space, o->index);
	uint8_t bound[RING_DIR_KEY_MAX], mask = missing ? 0 : mask_of(t);

	if (!key.len || (missing && key.data[0] != RANK_MISSING))
		return;
	memset(bound, 0xff, sizeof(bound));
	memcpy(bound, o->range.from, len);
	for (size_t i = missing, end = shared_len(t, key); i < end; i++)
		bound[len++] = key.data[i] ^ mask;
	if (last == reads_backward(t))
		dir_range_raise(&o->range, bytes_of(bound, len));
	else
		dir_range_lower(&o->range, bytes_of(bound, sizeof(bound)));
}

/* Can a sort key that begins with this byte lie between @first and @last? */
static bool admits(struct bytes first, struct bytes last, uint8_t type)
{
	return (!first.len || first.data[0] <= type) && (!last.len || type <= last.data[0]);
}

/* Return: false if nothing is left of the range. */
static bool keep_to_page(struct dir_task *t)
{
	struct bytes first = answer_first_key(t), last = answer_last_key(t, t->ordered.items);
	enum stage stage = stage_of(t);
	uint8_t mask = mask_of(t);

	if (dir_range_empty(&t->ordered.range))
		return false;
	t->ordered.skips |= last.len != 0;
	if (stage == OTHERS || stage == DOTTED)
		return admits(first, last, ATTR_VERSION ^ mask) ||
		       admits(first, last, (stage == OTHERS ? ATTR_BOOL : ATTR_INT) ^ mask);
	if (stage == MISSING && !admits(first, last, RANK_MISSING))
		return false;
	cut(t, first, false);
	cut(t, last, true);
	return !dir_range_empty(&t->ordered.range);
}

/* --- reading ----------------------------------------------------------------------------- */

/* After a string such as 2026-01, go to the next one that can have a point after its digits. */
static void skip_undotted(struct dir_task *t, struct bytes key)
{
	size_t start = dir_index_value_at(&t->space, t->ordered.index) + 1u, at = start + 1;
	uint8_t next[RING_DIR_KEY_MAX];

	while (at < key.len && key.data[at] >= '0' && key.data[at] <= '9')
		at++;
	/* The index has only the start of a long string. */
	if (at >= key.len || at - start >= SHARED_MAX)
		return;
	/* Further records can have a value such as v12, a number beyond 63 bits, or 1e-05. */
	if ((key.data[start] <= '9' || key.data[start] == 'v') &&
	    at > start + (key.data[start] == 'v') && (!key.data[at] || key.data[at] == 'e'))
		return;
	memcpy(next, key.data, at);
	next[at] = key.data[at] <= '.' ? '.' :
		   key.data[at] < '0'  ? '0' :
		   key.data[at] < 'e'  ? 'e' :
					 0xff;
	if (key.data[start] > '9' && key.data[start] < 'v') {
		at = start;
		next[at] = 'v';
	}
	dir_range_raise(&t->ordered.range, bytes_of(next, at + 1));
}

/* The ranges of three stages also contain records of other stages. */
static bool belongs_to_stage(struct dir_task *t, const struct wire_dir_record *m)
{
	enum stage stage = stage_of(t);
	uint8_t key[QUERY_KEY_MAX];
	bool dotted;

	if (stage == NUMBERS || stage == OTHERS)
		return true;
	record_attrs(m, &t->d->set);
	rank_key(&t->query, &t->d->set, 0, key);
	if (stage == MISSING)
		return key[0] == RANK_MISSING;
	dotted = (key[0] ^ mask_of(t)) != ATTR_STRING;
	t->ordered.misplaced += dotted && stage == STRINGS;
	return dotted == (stage == DOTTED);
}

static void items_read(struct dht_op *op)
{
	struct dir_task *t = ring_dir_reader(op);
	struct bytes last = bytes_of(NULL, 0);
	struct wire_dir_held held;
	struct wire_dir_record m;
	struct dir_ordered *o;
	struct dht_item item;
	size_t pos = 0;

	if (!t)
		return;
	o = &t->ordered;
	o->items += op->count;
	while (dht_op_item(op, &pos, &item)) {
		last = item.key;
		if (ring_dir_record(t, &item, &m, &held) && belongs_to_stage(t, &m))
			answer_take(t, &m, &held, bytes_of(NULL, 0));
	}
	dir_range_raise(&o->range, op->more ? op->resume : dir_range_to(&o->range));
	if (stage_of(t) == DOTTED)
		skip_undotted(t, last);
	else if (reads_backward(t))
		backward_split(&o->backward, op, &o->range);
	if (o->misplaced > t->d->cfg.page_max) {
		/* The index does not have the order of this attribute, so one plain scan is cheaper. */
		dir_plan_best(&t->space, &t->query, &t->plan);
		ring_dir_scan(t);
	} else if (o->paused && o->items >= o->budget) {
		o->paused(t);
	} else {
		read_next(t);
	}
}

static void read_next(struct dir_task *t)
{
	struct dir_ordered *o = &t->ordered;
	uint32_t page = t->d->cfg.page_max;
	/* Reads grow with the query, which bounds both their number and the excess of the last. */
	uint32_t limit = 1 + (uint32_t)min_u64((page + o->items) / 16, page / 2);

	while (!keep_to_page(t)) {
		if (backward_next(&o->backward, &o->range))
			continue;
		if (++o->stage == STAGES) {
			t->stopped = o->skips || answer_last_key(t, o->items).len;
			task_end(t, 0);
			return;
		}
		stage_begin(t);
	}
	t->ring.range = o->range;
	ring_dir_read(t, backward_limit(&o->backward, limit), items_read);
}

bool ordered_begin(struct dir_task *t)
{
	struct dir_ordered *o = &t->ordered;
	int index = answer_order_index(t);

	o->active = index >= 0 && t->query.mode == QUERY_FIND;
	if (o->active) {
		*o = (struct dir_ordered){ .active = true, .index = (uint16_t)index };
		stage_begin(t);
	}
	return o->active;
}

void ordered_read(struct dir_task *t, uint32_t budget, void (*paused)(struct dir_task *t))
{
	t->ordered.budget = budget;
	t->ordered.paused = paused;
	read_next(t);
}
