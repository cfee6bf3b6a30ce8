// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Ranges: a page of a majority of the replica classes, merged key by key. Where
 * these do not agree about a key, it is read like a single one, with all that
 * this implies; so an item of a range is as good as a get of its key.
 */
#include <kv/coordinator/read/dht_priv.h>

#define ENTRY_TOMBSTONE 0x01
#define ENTRY_UNSYNCED	0x02
/* Only DHT_LISTED_LEN bytes of the value follow. */
#define ENTRY_CUT	0x04
/* With ENTRY_UNSYNCED: a transaction is writing the key, or the version is too late for the snapshot. */
#define ENTRY_CHANGING	0x08

/* From this many differing keys on, repairing a page takes fewer round trips than reading them. */
#define REPAIR_KEYS	3
#define REPAIRS_IN_VAIN 2

/* Append an entry. Return: false when there is no room. */
static bool entry_put(uint8_t *mem, size_t *len, const struct dht_entry *e)
{
	uint16_t key_len = (uint16_t)e->key.len;
	uint32_t value_len = (uint32_t)e->value.len;
	uint8_t *p = mem + *len;

	xassert(*len <= DHT_PAGE_ROOM && e->key.len <= RING_KEY_MAX);
	if (DHT_ENTRY_HEAD + e->key.len + e->value.len > DHT_PAGE_ROOM - *len)
		return false;
	memcpy(p, &key_len, sizeof(key_len));
	memcpy(p + 2, e->whole_len ? &e->whole_len : &value_len, sizeof(value_len));
	p[6] = (uint8_t)((e->tombstone ? ENTRY_TOMBSTONE : 0) | (e->unsynced ? ENTRY_UNSYNCED : 0) |
			 (e->whole_len ? ENTRY_CUT : 0) | (e->changing ? ENTRY_CHANGING : 0));
	memcpy(p + 7, &e->version.counter, 8);
	memcpy(p + 15, &e->version.writer, 8);
	if (key_len)
		memcpy(p + DHT_ENTRY_HEAD, e->key.data, key_len);
	if (value_len)
		memcpy(p + DHT_ENTRY_HEAD + key_len, e->value.data, value_len);
	*len += DHT_ENTRY_HEAD + e->key.len + e->value.len;
	return true;
}

/* Read the entry at @pos. Return: where the next one begins. */
static size_t entry_get(const uint8_t *mem, size_t pos, struct dht_entry *e)
{
	uint16_t key_len;
	uint32_t value_len;

	xassert(pos + DHT_ENTRY_HEAD <= DHT_PAGE_ROOM);
	memcpy(&key_len, mem + pos, sizeof(key_len));
	memcpy(&value_len, mem + pos + 2, sizeof(value_len));
	e->tombstone = mem[pos + 6] & ENTRY_TOMBSTONE;
	e->unsynced = mem[pos + 6] & ENTRY_UNSYNCED;
	e->changing = mem[pos + 6] & ENTRY_CHANGING;
	memcpy(&e->version.counter, mem + pos + 7, 8);
	memcpy(&e->version.writer, mem + pos + 15, 8);
	e->whole_len = mem[pos + 6] & ENTRY_CUT ? value_len : 0;
	if (e->whole_len)
		value_len = DHT_LISTED_LEN;
	e->key = bytes_of(mem + pos + DHT_ENTRY_HEAD, key_len);
	e->value = bytes_of(mem + pos + DHT_ENTRY_HEAD + key_len, value_len);
	return pos + DHT_ENTRY_HEAD + key_len + value_len;
}

bool dht_op_item(const struct dht_op *op, size_t *pos, struct dht_item *item)
{
	const struct dht_range *r = op->state;
	struct dht_entry e;

	xassert(op->kind == DHT_RANGE);
	if (!r || r->task || *pos >= r->out_len + (r->large.len != 0))
		return false;
	if (r->large.len) {
		*item = r->large;
		++*pos;
		return true;
	}
	*pos = entry_get(r->out, *pos, &e);
	*item = (struct dht_item){ .key = e.key, .value = e.value, .version = e.version };
	item->len = op->brief ? dht_head_len(e.value) : 0;
	if (item->len)
		item->value = dht_head_brief(e.value);
	else
		item->len = e.whole_len ?: (uint32_t)e.value.len;
	return true;
}

static void range_step(struct dht_task *task);
static void range_merge(struct dht_range *r);
static bool range_bound(const struct dht_range *r, struct bytes *bound);
static bool range_smallest(struct dht_range *r, bool open, struct bytes bound, struct bytes *key);

/* Is the key one of the grid's own, which this range does not show? */
static bool range_hides(const struct dht_range *r, struct bytes key)
{
	xassert(r->task);
	return r->task->op->own ? dht_key_internal(key) : dht_key_reserved(key);
}

/* The first key after the hidden ones. */
static struct bytes hidden_end(const struct dht_range *r)
{
	if (!r->task->op->own)
		return bytes_of(DHT_RESERVED_END, DHT_RESERVED_LEN);
	return bytes_of(DHT_INTERNAL_END, DHT_INTERNAL_LEN);
}

/* Ask for the subrange that begins at the cursor. */
static void range_ask(struct dht_range *r)
{
	struct dht_task *task = r->task;

	xassert(!r->busy);
	r->page_n = 0;
	r->repaired = r->singly = false;
	if (range_hides(r, ring_key_bytes(&r->cursor)))
		ring_key_set(&r->cursor, hidden_end(r));
	task->key = ring_key_bytes(&r->cursor);
	dht_task_phase(task, PHASE_SCAN, range_step);
	for (uint32_t i = 0; i < task->replicas; i++) {
		struct dht_leg *leg = &task->leg[i];

		leg->rpc.tries = 0;
		dht_leg_start(leg);
	}
	dht_task_arm(task);
}

static void range_end(struct dht_range *r, int status, bool more, struct bytes resume)
{
	struct dht_op *op = r->task->op;

	xassert(op && op->kind == DHT_RANGE);
	ring_key_set(&r->cursor, resume);
	op->more = more;
	op->resume = ring_key_bytes(&r->cursor);
	dht_task_end(r->task, status);
}

/* The time is over at key @at: what was found so far is a page, if it is anything. */
static void range_late(struct dht_range *r, struct bytes at, int status)
{
	if (bytes_cmp(at, r->task->op->key) > 0)
		range_end(r, 0, true, at);
	else
		dht_task_end(r->task, status);
}

/* Add an item to the result. Return: false when the page is full and the range has ended. */
static bool range_add(struct dht_range *r, const struct dht_entry *e)
{
	struct dht_op *op = r->task->op;

	xassert(op->count <= op->limit);
	if (op->count == op->limit || !entry_put(r->out, &r->out_len, e)) {
		range_end(r, 0, true, e->key);
		return false;
	}
	op->count++;
	r->scanned += dht_scanned_len(e->whole_len);
	return true;
}

/* End the page with its only item: a value that is too long to copy, and is valid only during this call. */
static void range_end_large(struct dht_range *r, const struct dht_entry *e)
{
	struct dht_op *op = r->task->op;
	struct bytes next = { 0 };
	bool open = range_bound(r, &next);
	bool more = range_smallest(r, open, next, &next) ||
		    (!open && (!op->to.len || bytes_cmp(next, op->to) < 0));

	xassert(!op->count);
	r->large = (struct dht_item){ e->key, e->value, e->version, (uint32_t)e->value.len };
	op->count = 1;
	range_end(r, 0, more, more ? next : bytes_of(NULL, 0));
}

/* Single reads return more than a listing shows. */
static void entry_shorten(const struct dht_range *r, struct dht_entry *e)
{
	if (r->task->op->listing && e->value.len > DHT_LISTED_LEN)
		e->value = dht_item_listed(e->value, &e->whole_len);
}

static void range_sub_done(struct dht_op *sub)
{
	struct dht_entry e = { .value = sub->value, .version = sub->version };
	struct dht_range *r = sub->ctx;

	xassert(r->busy && r->task);
	r->busy = false;
	e.key = ring_key_bytes(&r->sub_key);
	if (sub->status && sub->status != -ENOENT) {
		if (env_now(r->task->dht->env) >= r->task->deadline_ns)
			range_late(r, e.key, sub->status);
		else
			dht_task_end(r->task, sub->status);
		return;
	}
	dht_task_arm(r->task);
	if (!sub->status && sub->len > sub->value.len)
		e.value = dht_head_of_brief(sub->value);
	entry_shorten(r, &e);
	if (!sub->status && e.value.len > DHT_INLINE_MAX && !r->task->op->count) {
		range_end_large(r, &e);
		return;
	}
	if (sub->status == -ENOENT || range_add(r, &e))
		range_merge(r);
}

/* The pages do not agree about a key: read it. */
static void range_read(struct dht_range *r, struct bytes key)
{
	struct dht_task *task = r->task;
	uint64_t now = env_now(task->dht->env);
	int err;

	xassert(!r->busy);
	ring_key_set(&r->sub_key, key);
	r->sub = (struct dht_op){ .done = range_sub_done, .ctx = r, .kind = DHT_GET };
	r->sub.key = ring_key_bytes(&r->sub_key);
	r->sub.at = task->op->at;
	r->sub.brief = task->op->brief || task->op->listing;
	r->sub.timeout_ns = task->deadline_ns > now ? task->deadline_ns - now : 1;
	r->busy = true;
	err = dht_op_begin(task->dht, &r->sub, DHT_SLOTS_RANGES);
	if (err) {
		r->busy = false;
		dht_task_end(task, -ETIMEDOUT);
	}
}

/* The smallest key below the bound that a page shows. */
static bool range_smallest(struct dht_range *r, bool open, struct bytes bound, struct bytes *key)
{
	struct dht_entry e;
	bool found = false;

	xassert(r->page_n <= QUORUM_MAX);
	for (uint32_t i = 0; i < r->page_n; i++) {
		const struct dht_page_leg *p = &r->page[i];

		if (p->pos >= p->len)
			continue;
		entry_get(p->mem, p->pos, &e);
		if ((!open && bytes_cmp(e.key, bound) >= 0) ||
		    (found && bytes_cmp(e.key, *key) >= 0))
			continue;
		found = true;
		*key = e.key;
	}
	return found;
}

/* Take a key off all pages. Return: true when all show the same durable version of it. */
static bool range_take(struct dht_range *r, struct bytes key, struct dht_entry *best)
{
	bool agreed = true, any = false;
	struct dht_entry e;

	xassert(r->page_n);
	for (uint32_t i = 0; i < r->page_n; i++) {
		struct dht_page_leg *p = &r->page[i];
		size_t next = p->pos < p->len ? entry_get(p->mem, p->pos, &e) : 0;

		if (!next || !bytes_eq(e.key, key)) {
			agreed = false;
			continue;
		}
		p->pos = next;
		if (e.unsynced || (any && dht_version_cmp(&e.version, &best->version)))
			agreed = false;
		if (!any || (MUTANT(dht_range_shows_deleted) && best->tombstone) ||
		    dht_version_cmp(&e.version, &best->version) > 0)
			*best = e;
		any = true;
	}
	return agreed || MUTANT(dht_range_shows_deleted);
}

/* How far all pages reach. */
static bool range_bound(const struct dht_range *r, struct bytes *bound)
{
	bool open = true;

	xassert(r->page_n);
	for (uint32_t i = 0; i < r->page_n; i++) {
		const struct dht_page_leg *p = &r->page[i];

		if (p->open || (!open && bytes_cmp(ring_key_bytes(&p->next), *bound) >= 0))
			continue;
		open = false;
		*bound = ring_key_bytes(&p->next);
	}
	return open;
}

/* Is the page so full that most of what the replicas would read for it next would be discarded? */
static bool range_filled(const struct dht_range *r)
{
	size_t mean = r->out_len / (r->task->op->count ?: 1);

	return r->scanned > DHT_LISTING_BYTES / 2 || r->out_len + mean > (size_t)DHT_INLINE_MAX;
}

/* The page's next entry if that is for @key, or else zero. */
static struct dht_entry page_peek(const struct dht_page_leg *p, struct bytes key)
{
	struct dht_entry e = { 0 };

	if (p->pos < p->len)
		entry_get(p->mem, p->pos, &e);
	return bytes_eq(e.key, key) ? e : (struct dht_entry){ 0 };
}

/* Return: 1 + the class of a page that disagrees with page @i about the next key; 0 if repair cannot help. */
static uint8_t page_differing(const struct dht_range *r, uint32_t i, struct bytes key)
{
	struct dht_entry own = page_peek(&r->page[i], key);
	uint8_t other = 0;

	for (const struct dht_page_leg *p = r->page; p < r->page + r->page_n; p++) {
		struct dht_entry e = page_peek(p, key);

		if (e.changing)
			return 0;
		if (dht_version_cmp(&e.version, &own.version) || e.unsynced != own.unsynced)
			other = 1 + p->class;
	}
	return other;
}

static void pages_rewind(struct dht_range *r, const size_t *pos)
{
	for (uint32_t i = 0; i < r->page_n; i++)
		r->page[i].pos = pos[i];
}

/*
 * The pages disagree about @key, which they have at @pos. If they do about many, request them again, and
 * have each replica fetch from another one first: pages omit tombstones, so either may be the lagging one.
 * An item that repair has just stored is unsynced, and will be durable by then.
 */
static bool range_repair(struct dht_range *r, struct bytes key, const size_t *pos)
{
	struct bytes bound = { 0 }, next = { 0 };
	bool open = range_bound(r, &bound);
	uint32_t differing = 1;
	struct dht_entry e;

	/* A replica does not fetch if it knows no source, or has no free job. */
	if (r->repaired && bytes_eq(key, ring_key_bytes(&r->cursor)))
		r->in_vain++;
	if (r->singly || r->in_vain >= REPAIRS_IN_VAIN)
		return false;
	while (differing < REPAIR_KEYS && range_smallest(r, open, bound, &next)) {
		differing += page_differing(r, 0, next) && !range_hides(r, next);
		range_take(r, next, &e);
	}
	pages_rewind(r, pos);
	if (differing < REPAIR_KEYS || !page_differing(r, 0, key)) {
		r->singly = differing < REPAIR_KEYS;
		range_take(r, key, &e);
		return false;
	}
	for (uint32_t i = 0; i < r->page_n; i++)
		r->task->leg[r->page[i].class].repair_from = page_differing(r, i, key);
	ring_key_set(&r->cursor, key);
	range_ask(r);
	r->repaired = true;
	return true;
}

static void range_merge(struct dht_range *r)
{
	struct bytes bound = { 0 }, key = { 0 };
	struct dht_op *op = r->task->op;
	bool open = range_bound(r, &bound);
	struct dht_entry e = { 0 };

	xassert(!r->busy);
	while (range_smallest(r, open, bound, &key)) {
		size_t pos[QUORUM_MAX] = { 0 };
		bool agreed, large;

		for (uint32_t i = 0; i < r->page_n; i++)
			pos[i] = r->page[i].pos;
		agreed = range_take(r, key, &e);
		large = !op->brief && dht_head_len(e.value);
		if (range_hides(r, key))
			continue;
		if (!agreed && op->count < op->limit && range_repair(r, key, pos))
			return;
		if (large && op->count) {
			range_end(r, 0, true, key);
			return;
		}
		if (large || !agreed) {
			range_read(r, key);
			return;
		}
		if (!e.tombstone && !range_add(r, &e))
			return;
	}
	if (open || (op->to.len && bytes_cmp(bound, op->to) >= 0) ||
	    MUTANT(dht_range_stops_at_arc)) {
		range_end(r, 0, false, bytes_of(NULL, 0));
	} else if (op->count == op->limit || range_filled(r)) {
		range_end(r, 0, true, bound);
	} else {
		ring_key_set(&r->cursor, bound);
		range_ask(r);
	}
}

static void range_step(struct dht_task *task)
{
	struct dht_range *r = task->range;

	xassert(task->phase == PHASE_SCAN && r->task == task);
	if (r->busy)
		return;
	if (r->page_n < dht_task_quorum(task) || !dht_task_agreed(task)) {
		if (r->page_n >= dht_task_quorum(task))
			r->page_n = 0;
		dht_task_arm(task);
		return;
	}
	/* What is still under way is no longer waited for. */
	for (uint32_t i = 0; i < task->replicas; i++) {
		dht_rpc_stop(&task->leg[i].rpc);
	}
	dht_task_arm(task);
	range_merge(r);
}

void dht_range_answer(struct dht_leg *leg, const struct wire_dht_scan_answer *a)
{
	struct dht_range *r = leg->task->range;
	struct wire_dht_entry in;
	struct dht_page_leg *p;
	size_t pos = 0;

	xassert(r && leg->rpc.state == RPC_DONE);
	if (r->page_n == QUORUM_MAX)
		return;
	p = &r->page[r->page_n++];
	p->class = leg->rpc.class;
	p->len = 0;
	p->pos = 0;
	p->open = !a->has_next;
	ring_key_set(&p->next, a->has_next ? a->next : bytes_of(NULL, 0));
	while (wire_dht_entry_list_next(&a->items, &pos, &in)) {
		struct dht_entry e = {
			.key = in.key,
			.value = in.record.value,
			.version = { in.record.counter, in.record.writer },
			.whole_len = in.record.value.len == DHT_LISTED_LEN ? in.whole_len : 0,
			.tombstone = in.record.tombstone,
			.changing = in.in_doubt || dht_task_past(leg->task, in.record.counter),
		};

		e.unsynced = in.unsynced || e.changing;
		entry_shorten(r, &e);
		if (entry_put(p->mem, &p->len, &e))
			continue;
		p->open = false;
		ring_key_set(&p->next, in.key);
		break;
	}
}

/* Request the current pages again. Those that are being merged came from a majority, and stay valid. */
void dht_range_restart(struct dht_task *task)
{
	if (!task->range->busy)
		range_ask(task->range);
}

void dht_range_late(struct dht_task *task, int status)
{
	struct dht_range *r = task->range;

	xassert(r->task == task && !r->busy);
	range_late(r, ring_key_bytes(&r->cursor), status);
}

void dht_range_begin(struct dht_task *task)
{
	struct dht_range *r = task->range;

	xassert(r && task->op->kind == DHT_RANGE);
	r->task = task;
	r->out_len = 0;
	r->scanned = 0;
	r->large.len = 0;
	r->busy = false;
	ring_key_set(&r->cursor, task->op->key);
	range_ask(r);
}
