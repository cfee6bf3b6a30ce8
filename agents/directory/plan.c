// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Query plans. A plan is a union of index intervals that contains every match; the whole
 * expression is then evaluated on each record. "or" and "in" need an interval for each
 * alternative, and "and" needs those of any one of its conditions.
 */
#include <directory/index.h>

#include <common/base/assert.h>

#define COST_VALUE 1
#define COST_RANGE 1000
#define COST_HALF  10000
#define COST_ALL   100000

struct planner {
	const struct dir_space *s;
	const struct query *q;
	struct dir_plan *p;
};

/* The bounds that a comparison or range puts on its attribute; false if it is neither. */
static bool bounds_of(const struct query_node *n, struct dir_term *out)
{
	out->low = out->high = 0;
	if (n->kind == QUERY_RANGE) {
		out->low = n->a;
		out->high = n->b;
	} else if (n->kind == QUERY_CMP) {
		if (n->op == QUERY_EQ || n->op == QUERY_GT || n->op == QUERY_GE)
			out->low = n->a;
		if (n->op == QUERY_EQ || n->op == QUERY_LT || n->op == QUERY_LE)
			out->high = n->a;
	}
	return !n->of && (out->low || out->high);
}

/* Close a half-open interval with another condition that "and" joins to it. */
static void close_interval(const struct query *q, const struct query_node *n, uint16_t siblings,
			   struct dir_term *term)
{
	for (uint16_t c = siblings; c && !(term->low && term->high); c = q->node[c].next) {
		struct dir_term other;

		if (!bounds_of(&q->node[c], &other) ||
		    !bytes_eq(query_text(q, &q->node[c]), query_text(q, n)))
			continue;
		term->low = term->low ? term->low : other.low;
		term->high = term->high ? term->high : other.high;
	}
}

static bool add_term(const struct planner *pl, const struct query_node *n, struct dir_term term)
{
	struct bytes name = query_text(pl->q, n);
	int index = dir_index_of(pl->s, name);
	bool one = term.low && term.low == term.high;

	if (index < 0 && one && !pl->q->node[term.low].alias && pl->s->backend == DIR_RING &&
	    bytes_eq(name, bytes_str("key")))
		index = DIR_INDEX_KEY;
	if (index < 0 || n->of)
		return false;
	xassert(pl->p->n < QUERY_NODES_MAX);
	term.index = (uint16_t)index;
	pl->p->term[pl->p->n++] = term;
	pl->p->cost += one		     ? COST_VALUE :
		       term.low && term.high ? COST_RANGE :
		       term.low || term.high ? COST_HALF :
					       COST_ALL;
	return true;
}

static bool cover(const struct planner *pl, uint16_t node, uint16_t siblings);

/* Keep the terms of the cheapest condition. Each is covered once, so nesting costs no more. */
static bool cover_any(const struct planner *pl, uint16_t first)
{
	uint32_t start = pl->p->n, base = pl->p->cost, best = UINT32_MAX;
	struct dir_plan *p = pl->p;

	for (uint16_t c = first; c; c = pl->q->node[c].next) {
		uint32_t end = p->n;

		p->cost = 0;
		if (!cover(pl, c, first) || p->cost >= best) {
			p->n = end;
			continue;
		}
		best = p->cost;
		memmove(p->term + start, p->term + end, (p->n - end) * sizeof(*p->term));
		p->n = start + (p->n - end);
	}
	p->cost = base + best;
	return best != UINT32_MAX;
}

/* Add terms that contain every record for which a node is true. The parser bounds the depth. */
static bool cover(const struct planner *pl, uint16_t node, uint16_t siblings)
{
	const struct query_node *n = &pl->q->node[node];
	struct dir_term term = { .low = 0 };

	if (n->kind == QUERY_AND)
		return cover_any(pl, n->a);
	if (n->kind == QUERY_HAS)
		return add_term(pl, n, term);
	if (n->kind == QUERY_OR || n->kind == QUERY_LIST) {
		for (uint16_t c = n->a; c; c = pl->q->node[c].next) {
			term.low = term.high = c;
			if (!(n->kind == QUERY_OR ? cover(pl, c, 0) : add_term(pl, n, term)))
				return false;
		}
		return true;
	}
	if (!bounds_of(n, &term))
		return false;
	close_interval(pl->q, n, siblings, &term);
	return add_term(pl, n, term);
}

static uint16_t first_condition(const struct query *q)
{
	return q->root ? query_conditions(q) : 0;
}

bool dir_plan_make(const struct dir_space *s, const struct query *q, uint16_t condition,
		   struct dir_plan *out)
{
	const struct planner pl = { .s = s, .q = q, .p = out };
	uint16_t c = first_condition(q);

	while (c && c != condition)
		c = q->node[c].next;
	out->n = 0;
	out->cost = 0;
	out->condition = c && cover(&pl, c, first_condition(q)) ? c : 0;
	if (!out->condition)
		out->n = 0;
	return out->condition;
}

/* Does an earlier condition give the same interval, as the two ends of a range do? */
static bool is_repeated(const struct query *q, const struct dir_plan *p)
{
	for (uint16_t c = first_condition(q); p->n == 1 && c != p->condition; c = q->node[c].next) {
		struct dir_term t;

		if (bounds_of(&q->node[c], &t) && !t.low != !t.high &&
		    (t.low ? t.low == p->term[0].low : t.high == p->term[0].high))
			return true;
	}
	return false;
}

bool dir_plan_next(const struct dir_space *s, const struct query *q, uint16_t after,
		   struct dir_plan *out)
{
	for (uint16_t c = after ? q->node[after].next : first_condition(q); c;
	     c = q->node[c].next) {
		if (dir_plan_make(s, q, c, out) && !is_repeated(q, out))
			return true;
	}
	return false;
}

uint32_t dir_plan_best(const struct dir_space *s, const struct query *q, struct dir_plan *out)
{
	uint32_t plans = 0, cost = UINT32_MAX;
	uint16_t best = 0;

	for (uint16_t c = 0; dir_plan_next(s, q, c, out); c = out->condition) {
		plans++;
		if (out->cost < cost) {
			cost = out->cost;
			best = out->condition;
		}
	}
	dir_plan_make(s, q, best, out);
	return plans;
}

bool dir_plan_uses_only(const struct dir_plan *p, uint32_t index)
{
	for (uint32_t i = 0; i < p->n; i++) {
		if (p->term[i].index != index)
			return false;
	}
	return true;
}

bool dir_plan_range(const struct dir_space *s, const struct query *q, const struct dir_plan *p,
		    uint32_t i, struct dir_range *out)
{
	const struct dir_term *term = &p->term[i / DIR_RANGE_KINDS];

	if (!p->n) {
		dir_index_records(s, out);
		return true;
	}
	/* This range is the same for all terms of an index. */
	for (const struct dir_term *t = p->term; i % DIR_RANGE_KINDS == DIR_RANGE_OTHER && t < term;
	     t++) {
		if (t->index == term->index)
			return false;
	}
	return dir_index_range(s, q, term, i % DIR_RANGE_KINDS, out);
}

uint32_t dir_plan_find(const struct dir_space *s, const struct query *q, const struct dir_plan *p,
		       const struct wire_dir_record *m, const struct attr_set *set)
{
	uint8_t key[RING_DIR_KEY_MAX];
	uint32_t key_of = UINT32_MAX;
	struct dir_range range;
	uint16_t len = 0;

	if (!p->n)
		return 0;
	for (uint32_t i = 0; i < dir_plan_ranges(p); i++) {
		uint32_t index = p->term[i / DIR_RANGE_KINDS].index;

		if (index != key_of) {
			key_of = index;
			len = dir_index_place(s, index, m, set, key);
			if (!len && index == DIR_INDEX_KEY)
				len = dir_index_record(s, m->key, &m->provider, key);
		}
		if (len && dir_plan_range(s, q, p, i, &range) &&
		    bytes_cmp(bytes_of(key, len), bytes_of(range.from, range.from_len)) >= 0 &&
		    bytes_cmp(bytes_of(key, len), bytes_of(range.to, range.to_len)) < 0)
			return i;
	}
	return UINT32_MAX;
}

void dir_plan_explain(const struct dir_space *s, const struct query *q, const struct dir_plan *p,
		      void (*say)(void *ctx, struct bytes text), void *ctx)
{
	if (!p->n)
		say(ctx, bytes_str("scan all records\n"));
	for (const struct dir_term *t = p->term; t < p->term + p->n; t++) {
		say(ctx, bytes_str("index "));
		say(ctx, bytes_str(t->index == DIR_INDEX_KEY ? "key" : s->index[t->index]));
		say(ctx, bytes_str(": "));
		if (t->low)
			say(ctx, query_text(q, &q->node[t->low]));
		if (!t->low || t->low != t->high)
			say(ctx, bytes_str(".."));
		if (t->high && t->low != t->high)
			say(ctx, query_text(q, &q->node[t->high]));
		say(ctx, bytes_str("\n"));
	}
}
