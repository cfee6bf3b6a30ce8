// SPDX-License-Identifier: GPL-2.0-or-later
/* From the records that were found to those that are given, in their order. */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/siphash.h>
#include <select/lang/eval.h>

/* A cursor of a ranked result is the seed, the number of the record, and its sort key. */
#define RANKED_POS_LEN 16

int answer_check(const struct query *q, struct query_error *err)
{
	static const char why[] =
		"records have no 'with', 'claim' or 'fresh', and 'after' must be the last clause";

	if (!q->with_n && !q->claim_ms && !q->fresh_ms && !q->cursor_len)
		return 0;
	err->column = q->clauses ? q->clauses : 1;
	memcpy(err->text, why, sizeof(why));
	return -EINVAL;
}

void record_attrs(const struct wire_dir_record *m, struct attr_set *set)
{
	struct attr a = { .name = bytes_str("key"), .type = ATTR_STRING, .text = m->key }, own;

	dir_record_attrs(m, set);
	/* Releases before 0.5.0 accepted an attribute of this name, and indexed its value. */
	if (!attr_set_get(set, a.name, &own))
		(void)attr_set_put(set, &a);
}

bool record_matches(const struct query *q, const struct wire_dir_record *m, struct attr_set *set)
{
	record_attrs(m, set);
	return query_eval(q, set) == TRI_TRUE;
}

int answer_order_index(const struct dir_task *t)
{
	const struct query *q = &t->query;
	const struct query_node *n;

	if (!q->orders_n || q->prefers_n || q->spread.len || q->same.len || t->op->wanted ||
	    t->op->by_key)
		return -1;
	n = &q->node[q->order->scalar];
	return n->kind == QUERY_ATTR ? dir_index_of(&t->space, query_text(q, n)) : -1;
}

void answer_begin(struct dir_task *t)
{
	const struct query *q = &t->query;

	/* A limit chooses among machines at random, which spreads load. */
	t->ranked = q->orders_n || q->prefers_n || q->spread.len || q->same.len || t->op->wanted ||
		    !strcmp(t->space.name, DIR_NODES);
	if (t->after.ranked != t->ranked || (t->ranked && t->after.len < RANKED_POS_LEN))
		t->after.len = 0;
	t->seed = t->ranked && t->after.len ? be64_load(t->after.pos) : env_random(t->d->env);
	t->keyed = q->orders_n == 1 && t->space.backend == DIR_RING && answer_order_index(t) >= 0 &&
		   (!t->after.len || t->after.keyed);
	answer_restart(t);
}

void answer_restart(struct dir_task *t)
{
	dir_map_clear(&t->found);
	t->uncollected = 0;
	t->worst.key_len = 0;
	t->stopped = false;
}

struct bytes answer_first_key(const struct dir_task *t)
{
	return bytes_of(t->after.pos + RANKED_POS_LEN,
			t->after.len ? t->after.len - RANKED_POS_LEN : 0);
}

static struct bytes key_of(const struct found_extra *e)
{
	return bytes_of(e->key, e->key_len);
}

/* Records in this page at most. */
static uint32_t page_size(const struct dir_task *t)
{
	uint32_t limit = t->query.limit, max = t->d->cfg.page_max;

	return limit > t->op->given && limit - t->op->given < max ? limit - t->op->given : max;
}

/* Without an order, records are sorted by key; but a limit on a ranked result chooses at random. */
static void put_key(const struct dir_task *t, const struct wire_dir_record *m, uint64_t id,
		    struct found_extra *e)
{
	size_t len = m->key.len < FOUND_KEY_MAX ? m->key.len : FOUND_KEY_MAX;
	const uint64_t seed[2] = { t->seed, id };
	const struct query *q = &t->query;

	if (q->orders_n || q->prefers_n || (q->limit && t->ranked)) {
		rank_place(q, &t->d->set, siphash(seed, "", 0), e);
		if (t->keyed)
			ordered_break_tie(t, m, e);
		return;
	}
	e->key_len = (uint8_t)len;
	if (len)
		memcpy(e->key, m->key.data, len);
}

/* Find the place of a matching record, whose attributes are in the set; false if it has none. */
static bool place(const struct dir_task *t, const struct wire_dir_record *m, uint64_t id,
		  struct found_extra *e)
{
	const struct query *q = &t->query;
	const struct dir_cursor *c = &t->after;
	int order;

	*e = (struct found_extra){ .home = NULL };
	if ((t->op->wanted && !t->op->wanted(t->op, &m->provider)) ||
	    !rank_group(q, &t->d->set, &q->spread, &e->spread) ||
	    !rank_group(q, &t->d->set, &q->same, &e->same))
		return false;
	put_key(t, m, id, e);
	if (!t->ranked || !c->len)
		return true;
	order = bytes_cmp(key_of(e), answer_first_key(t));
	return order ? order > 0 : id > be64_load(c->pos + 8);
}

/* What matches becomes a list as rank.h wants it. */
static void list_found(struct dir_task *t, struct found_list *l)
{
	struct directory *d = t->d;
	uint64_t next = 0;

	for (struct dir_piece *p = dir_map_from(&t->found, 0); p;
	     p = next ? dir_map_from(&t->found, next) : NULL) {
		struct found_piece *piece = &d->piece[l->n / FOUND_PIECE];
		struct found *f = &piece->v[l->n % FOUND_PIECE];
		struct found_extra *e = &d->extra[l->n];
		struct wire_dir_record m;

		next = p->id + 1;
		xassert(!wire_dir_record_decode(bytes_of(p->record, p->len), &m));
		if (p->gone || !record_matches(&t->query, &m, &d->set) || !place(t, &m, p->id, e))
			continue;
		if (l->n % FOUND_PIECE == 0) {
			*piece = (struct found_piece){ .n = 0 };
			if (l->last)
				l->last->next = piece;
			else
				l->first = piece;
			l->last = piece;
		}
		*f = (struct found){ .extra = e };
		be64_store(f->peer.id.b, p->id);
		piece->n++;
		l->n++;
	}
	l->count = l->n;
}

static void show(struct directory *d, const struct query *q)
{
	struct attr a;

	attr_set_init(&d->shown);
	for (uint32_t i = 0; i < q->show_n; i++) {
		if (attr_set_get(&d->set, query_word(q, &q->show[i]), &a))
			xassert(!attr_set_put(&d->shown, &a));
	}
}

void answer_item(struct dir_task *t, const struct wire_dir_record *m, struct directory_item item)
{
	struct directory *d = t->d;

	dir_record_attrs(m, &d->set);
	if (t->query.show_n)
		show(d, &t->query);
	item.key = m->key;
	item.provider = m->provider;
	item.version = dir_record_version(m);
	item.owner = m->owner;
	item.permanent = m->has_written;
	item.attrs = t->query.show_n ? &d->shown : &d->set;
	t->op->found(t->op, &item);
}

static void give(struct dir_task *t, uint64_t id)
{
	const struct dir_piece *p = dir_map_from(&t->found, id);
	struct directory_item item = { .event = DIRECTORY_EXISTS };
	uint64_t now = env_now(t->d->env);
	struct wire_dir_record m;

	xassert(p && p->id == id && !wire_dir_record_decode(bytes_of(p->record, p->len), &m));
	/* It has expired during the query. */
	if (p->until_ns <= now) {
		t->op->count--;
		t->op->matched--;
		return;
	}
	item.left_ms = (uint32_t)((p->until_ns - now) / ENV_MS);
	answer_item(t, &m, item);
}

static void explain(void *ctx, struct bytes text)
{
	struct directory_op *op = ctx;
	size_t len = strlen(op->plan);

	/* One byte stays free for a newline. */
	if (len + text.len + (text.len > 1) >= DIRECTORY_PLAN_MAX)
		return;
	memcpy(op->plan + len, text.data, text.len);
	op->plan[len + text.len] = 0;
}

void answer_explain(struct dir_task *t)
{
	int index = answer_order_index(t);

	if (t->query.mode != QUERY_EXPLAIN)
		return;
	dir_plan_explain(&t->space, &t->query, &t->plan, explain, t->op);
	if (index >= 0 &&
	    (t->space.backend == DIR_RING || dir_plan_uses_only(&t->plan, (uint32_t)index))) {
		explain(t->op, bytes_str("pages can be read in the order of index "));
		explain(t->op, bytes_str(t->space.index[index]));
		explain(t->op, bytes_str("\n"));
	}
}

static void keep(struct dir_task *t, const struct wire_dir_record *m,
		 const struct wire_dir_held *held)
{
	dir_map_put(&t->found, dir_record_id(m), m, held->record,
		    env_now(t->d->env) + held->left_ms * ENV_MS);
}

/* Sort the records into the directory's scratch memory. Return: how many make the page. */
static uint32_t choose(struct dir_task *t, struct found_list *l, bool final)
{
	struct rank r;

	list_found(t, l);
	rank_of_query(&t->query, &r);
	r.limit = page_size(t);
	r.same &= final;
	return rank_choose(&r, l, t->d->ranked, KEPT_MAX);
}

/* Keep only the records that can still be in the page, and count the others. */
static void prune(struct dir_task *t)
{
	struct found_list l = { .n = 0 };
	uint32_t n = choose(t, &l, false);

	t->uncollected += l.count - n;
	if (n == page_size(t) && !t->query.spread.len && !t->query.same.len)
		t->worst = *t->d->ranked[n - 1]->extra;
	for (struct found_piece *p = l.first; p; p = p->next) {
		for (uint32_t i = 0; i < p->n; i++) {
			if (p->v[i].drop)
				dir_map_del(&t->found, be64_load(p->v[i].peer.id.b));
		}
	}
}

struct bytes answer_last_key(struct dir_task *t, uint32_t read)
{
	uint32_t page = page_size(t);

	/* Small results are counted to their end, and so is one whose order may be ambiguous. */
	if (read <= t->d->cfg.page_max || (!t->after.checked && notes_order_open(&t->notes)) ||
	    (!t->op->given && t->found.n + t->uncollected < t->query.min))
		return bytes_of(NULL, 0);
	if (t->found.n > page + (t->worst.key_len ? page / 8 : 0))
		prune(t);
	return key_of(&t->worst);
}

/* A result without an order is the first records read. Small results are counted to their end. */
static void take_next(struct dir_task *t, const struct wire_dir_record *m,
		      const struct wire_dir_held *held, struct bytes pos)
{
	uint32_t enough = t->d->cfg.page_max;

	if (t->found.n < page_size(t)) {
		keep(t, m, held);
		t->last.len = (uint16_t)pos.len;
		memcpy(t->last.pos, pos.data, pos.len);
		return;
	}
	t->uncollected++;
	if (!t->op->given && t->query.min > enough)
		enough = t->query.min;
	t->stopped = t->found.n + t->uncollected > enough;
}

void answer_take(struct dir_task *t, const struct wire_dir_record *m,
		 const struct wire_dir_held *held, struct bytes pos)
{
	const struct query *q = &t->query;
	struct directory *d = t->d;
	bool matches = record_matches(q, m, &d->set);
	struct found_extra e;

	t->op->examined++;
	notes_take(&t->notes, q, &d->set);
	/* The first record supplies the names that a warning may suggest. */
	if (!t->record_len && held->record.len <= sizeof(t->record)) {
		t->record_len = (uint16_t)held->record.len;
		memcpy(t->record, held->record.data, held->record.len);
	}
	if (!matches || (t->ranked && !place(t, m, dir_record_id(m), &e)))
		return;
	if (q->mode != QUERY_FIND ||
	    (t->ranked && t->worst.key_len && bytes_cmp(key_of(&e), key_of(&t->worst)) > 0)) {
		t->uncollected++;
	} else if (!t->ranked) {
		take_next(t, m, held, pos);
	} else {
		/* With "same", the best of each group may already fill the memory. */
		if (t->found.n == 2 * d->cfg.page_max && !t->crowded)
			prune(t);
		t->crowded = t->found.n == 2 * d->cfg.page_max;
		d->count.crowded += t->crowded;
		t->missing |= t->crowded;
		if (!t->crowded)
			keep(t, m, held);
	}
}

static void warn(struct dir_task *t)
{
	const struct notes_context c = { .text = t->text,
					 .noun = "record",
					 .known = &t->d->set,
					 .exhaustive = !t->missing && !t->stopped &&
						       !t->after.len };
	struct wire_dir_record m;

	attr_set_init(&t->d->set);
	if (t->space.backend == DIR_KAD)
		own_example(t);
	if (t->record_len && !wire_dir_record_decode(bytes_of(t->record, t->record_len), &m))
		dir_record_attrs(&m, &t->d->set);
	notes_format(&t->notes, &t->query, &c, t->op->warnings);
	t->op->ambiguous = t->after.checked ? notes_undecided(&t->notes) :
					      notes_ambiguous(&t->notes);
}

/* More records follow @last, the end of the page. */
static void give_cursor(struct dir_task *t, const struct found *last)
{
	const struct query *q = &t->query;

	/* Their constraints span the whole result. */
	if (q->spread.len || q->same.len)
		return;
	t->last.ranked = t->ranked;
	t->last.keyed = t->keyed;
	t->last.checked = t->after.checked || (notes_order_seen(&t->notes) &&
					       !(t->ordered.skips && notes_order_open(&t->notes)));
	if (t->ranked) {
		be64_store(t->last.pos, t->seed);
		memcpy(t->last.pos + 8, last->peer.id.b, 8);
		memcpy(t->last.pos + RANKED_POS_LEN, last->extra->key, last->extra->key_len);
		t->last.len = RANKED_POS_LEN + last->extra->key_len;
	}
	cursor_encode(t);
	t->op->more = !q->limit || t->op->given + t->op->count < q->limit;
}

void answer_give(struct dir_task *t)
{
	struct found_list l = { .n = 0 };
	struct directory_op *op = t->op;
	bool find = t->query.mode == QUERY_FIND;
	struct rank r;
	uint32_t n;

	warn(t);
	n = choose(t, &l, true);
	l.count += t->uncollected;
	rank_of_query(&t->query, &r);
	/* A query that stopped early has not counted all matches. */
	op->status = rank_check(&r, t->d->ranked, n, l.count + t->stopped);
	if (op->status)
		return;
	op->matched = l.count;
	op->at_least = t->stopped;
	op->count = find ? n : l.count;
	op->outcome = t->missing	  ? DIRECTORY_PARTIAL :
		      op->count < l.count ? DIRECTORY_LIMIT :
					    DIRECTORY_COMPLETE;
	if (find && n && n < l.count)
		give_cursor(t, t->d->ranked[n - 1]);
	if (!op->given && (op->more ? l.count : op->count) < t->query.min) {
		op->status = -ENOENT;
		op->count = 0;
		op->more = false;
		op->cursor[0] = 0;
		return;
	}
	for (uint32_t i = 0; i < n && find; i++)
		give(t, be64_load(t->d->ranked[i]->peer.id.b));
}
