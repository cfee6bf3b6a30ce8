// SPDX-License-Identifier: GPL-2.0-or-later
/* Unions, intersections and differences of sets and sorted sets. */
#include <frontends/redis/types/zset.h>

#include <math.h>

/* Reading one member by name costs about as much as reading this many in order. */
#define LOOKUP_COST    8
/* A count with a LIMIT examines at least so many members, and so many times more in each round. */
#define LIMIT_FIRST    128
#define LIMIT_GROWTH   8
/* A destination with this many times the members of all other inputs is changed in place. */
#define IN_PLACE_RATIO 2

enum operation { UNION, INTER, DIFF };
enum aggregate { SUM, MIN, MAX };
enum output { REPLY, STORE, COUNT };

/* An input. @members, sorted by name, is valid if it is read whole. */
struct source {
	struct coll k;
	uint32_t position;
	double weight;
	bool whole;
	struct members members;
};

struct algebra {
	struct call *c;
	enum operation op;
	enum output output;
	enum aggregate aggregate;
	bool scores;
	int64_t limit;
	struct source *source;
	uint32_t n;
	struct members result;
};

static int name_order(const void *a, const void *b)
{
	return bytes_cmp(((const struct member *)a)->name, ((const struct member *)b)->name);
}

static int size_order(const void *a, const void *b)
{
	const struct source *x = a, *y = b;

	if (x->k.v.count != y->k.v.count)
		return x->k.v.count < y->k.v.count ? -1 : 1;
	return x->position < y->position ? -1 : 1;
}

static enum call_result sources_open(struct algebra *a, uint32_t first, bool sorted_sets)
{
	struct call *c = a->c;
	enum call_result res = keys_fetch(c, first, a->n, 1);

	a->source = call_alloc(c, a->n, sizeof(*a->source));
	if (!a->source)
		return CALL_WAIT;
	for (uint32_t i = 0; i < a->n && !res; i++) {
		struct source *s = &a->source[i];
		struct redis_value v;

		*s = (struct source){ .position = i, .weight = 1 };
		res = key_load(c, c->argv[first + i], &v);
		res = res   ?:
			      coll_open(c, c->argv[first + i],
					sorted_sets && v.type == REDIS_ZSET ? REDIS_ZSET :
									      REDIS_SET,
					&s->k);
	}
	return res;
}

/* Read @n members; 0: all. */
static enum call_result source_read(struct source *s, uint64_t n)
{
	struct members *m = &s->members;
	struct entries e = { 0 };
	enum call_result res;

	s->whole = !n;
	m->n = 0;
	if (s->k.v.type == REDIS_ZSET) {
		res = zset_read(&s->k, 0, n ?: s->k.v.count, false, m);
		if (!res)
			call_sort(s->k.c, m->at, m->n, sizeof(*m->at), name_order);
		return res;
	}
	res = n ? coll_range(&s->k, NO_BYTES, NO_BYTES, n, &e) : coll_all(&s->k, &e);
	for (size_t i = 0; i < e.n && !res; i++)
		res = members_add(s->k.c, m, e.at[i].key, 1);
	/* Abbreviated names are not stored in order. */
	if (!res && s->k.v.long_names)
		call_sort(s->k.c, m->at, m->n, sizeof(*m->at), name_order);
	return res;
}

static enum call_result source_find(struct source *s, struct member *m, bool *found)
{
	const struct member *match = NULL;
	enum call_result res;
	struct item *item;

	if (s->whole) {
		if (s->members.n)
			match = bsearch(m, s->members.at, s->members.n, sizeof(*m), name_order);
		*found = match;
		m->score = match ? match->score : 0;
		return CALL_DONE;
	}
	if (s->k.v.type == REDIS_ZSET)
		return zset_score(&s->k, m->name, &m->score, found);
	res = coll_get(&s->k, m->name, &item);
	*found = item;
	m->score = 1;
	return res;
}

static double not_nan(double score)
{
	return isnan(score) ? 0 : score;
}

static double combine(enum aggregate how, double sum, double score)
{
	if (how == SUM)
		return not_nan(sum + score);
	return (how == MIN ? score < sum : score > sum) ? score : sum;
}

/* A member of one input of a union. The order of the inputs decides how sums are rounded. */
struct term {
	struct member m;
	uint32_t source;
};

static int term_order(const void *a, const void *b)
{
	const struct term *x = a, *y = b;

	return name_order(a, b) ?: (x->source > y->source) - (x->source < y->source);
}

static enum call_result unite(struct algebra *a)
{
	enum call_result res = CALL_DONE;
	struct members *r = &a->result;
	struct term *terms;
	size_t n = 0;

	for (uint32_t i = 0; i < a->n; i++) {
		res = both(res, source_read(&a->source[i], 0));
		n += a->source[i].members.n;
	}
	if (res)
		return res;
	terms = call_alloc(a->c, n, sizeof(*terms));
	if (!terms)
		return CALL_WAIT;
	n = 0;
	for (uint32_t i = 0; i < a->n; i++) {
		const struct source *s = &a->source[i];

		for (size_t j = 0; j < s->members.n; j++, n++) {
			terms[n] = (struct term){ s->members.at[j], i };
			terms[n].m.score = not_nan(terms[n].m.score * s->weight);
		}
	}
	call_sort(a->c, terms, n, sizeof(*terms), term_order);
	for (size_t i = 0; i < n && !res; i++) {
		struct member *last = r->n ? &r->at[r->n - 1] : NULL;

		if (last && bytes_eq(last->name, terms[i].m.name))
			last->score = combine(a->aggregate, last->score, terms[i].m.score);
		else
			res = members_add(a->c, r, terms[i].m.name, terms[i].m.score);
	}
	return res;
}

/* Of @n members (0: all) of the first input, keep those that are in all others, or in none of them. */
static enum call_result filter(struct algebra *a, uint64_t n)
{
	struct members *r = &a->result;
	enum call_result res;

	if (!a->source[0].k.v.count)
		return CALL_DONE;
	res = source_read(&a->source[0], n);
	for (uint32_t i = 1; i < a->n; i++) {
		if (a->source[i].k.v.count / LOOKUP_COST <= (n ?: a->source[0].k.v.count))
			res = both(res, source_read(&a->source[i], 0));
	}
	if (res)
		return res;
	*r = a->source[0].members;
	for (size_t j = 0; j < r->n; j++)
		r->at[j].score = not_nan(r->at[j].score * a->source[0].weight);
	for (uint32_t i = 1; i < a->n && !res; i++) {
		size_t kept = 0;

		for (size_t j = 0; j < r->n && work_spend(a->c->work, EFFORT_ITEM); j++) {
			struct member m = r->at[j], other = m;
			bool found;

			res = both(res, source_find(&a->source[i], &other, &found));
			if (found != (a->op == INTER))
				continue;
			if (found)
				m.score = combine(a->aggregate, m.score,
						  other.score * a->source[i].weight);
			r->at[kept++] = m;
		}
		r->n = kept;
	}
	return res;
}

static enum call_result compute(struct algebra *a)
{
	if (a->op != DIFF)
		qsort(a->source, a->n, sizeof(*a->source), size_order);
	/* Rounds that do not reach the limit cost less than the whole count. */
	for (uint64_t n = LIMIT_FIRST + (uint64_t)a->limit;
	     a->limit && n < a->source[0].k.v.count / LOOKUP_COST && n < TXN_KEYS_MAX / a->n;
	     n *= LIMIT_GROWTH) {
		enum call_result res = filter(a, n);

		if (res || a->result.n >= (uint64_t)a->limit)
			return res;
	}
	return a->op == UNION ? unite(a) : filter(a, 0);
}

static enum call_result reply_count(const struct algebra *a)
{
	return reply_int(a->c, (int64_t)min_u64(a->result.n, (uint64_t)a->limit ?: UINT64_MAX));
}

static enum call_result limit_parse(struct algebra *a, struct bytes arg)
{
	return arg_count(a->c, arg, &a->limit, "ERR LIMIT can't be negative");
}

static enum call_result set_store(struct call *c, const struct members *m)
{
	enum call_result res;
	struct coll k;

	if (!m->n)
		return key_drop(c, c->argv[1], "del") ?: reply_int(c, 0);
	res = coll_replace(c, c->argv[1], REDIS_SET, &k);
	for (size_t i = 0; i < m->n && !res; i++)
		res = coll_put(&k, m->at[i].name, NO_BYTES);
	return res ?: coll_save(&k, c->cmd->def->name) ?: reply_int(c, (int64_t)m->n);
}

/* The input that is also the destination, if most of its members stay as they are; or NULL. */
static struct source *in_place_source(const struct algebra *a, enum redis_type type)
{
	struct source *target = NULL;
	uint64_t others = 0;

	if (a->op == INTER)
		return NULL;
	for (uint32_t i = 0; i < a->n; i++) {
		struct source *s = &a->source[i];

		if (!target && (a->op == UNION || !i) && bytes_eq(s->k.key, a->c->argv[1]))
			target = s;
		else
			others += s->k.v.count;
	}
	if (!target || target->k.v.type != type || target->weight != 1)
		return NULL;
	return others <= target->k.v.count / IN_PLACE_RATIO ? target : NULL;
}

static enum call_result member_apply(const struct algebra *a, struct coll *k, struct member m)
{
	enum call_result res;
	double old;
	bool found;

	if (k->v.type == REDIS_SET)
		return a->op == UNION ? coll_put(k, m.name, NO_BYTES) : coll_del(k, m.name);
	res = zset_score(k, m.name, &old, &found);
	if (res)
		return res;
	if (a->op == DIFF)
		return found ? zset_del(k, (struct member){ m.name, old }) : CALL_DONE;
	if (!found)
		return zset_put(k, m, NULL);
	m.score = combine(a->aggregate, m.score, old);
	return m.score == old ? CALL_DONE : zset_put(k, m, &old);
}

/* Add the union of the other inputs to @target, or remove it. As the largest input, @target is summed last. */
static enum call_result store_in_place(struct algebra *a, struct source *target)
{
	struct coll k = target->k;
	enum call_result res;

	*target = a->source[--a->n];
	qsort(a->source, a->n, sizeof(*a->source), size_order);
	res = unite(a);
	if (res)
		return res;
	for (size_t i = 0; i < a->result.n && work_spend(a->c->work, EFFORT_ITEM); i++)
		res = both(res, member_apply(a, &k, a->result.at[i]));
	k.v.expire_ms = 0;
	return res ?: coll_save(&k, a->c->cmd->def->name) ?: reply_int(a->c, (int64_t)k.v.count);
}

static enum call_result store(struct algebra *a, enum redis_type type)
{
	struct source *target = in_place_source(a, type);
	struct call *c = a->c;

	if (target)
		return store_in_place(a, target);
	if (type == REDIS_SET)
		return compute(a) ?: set_store(c, &a->result);
	return compute(a) ?: zset_store(c, c->argv[1], &a->result, c->cmd->def->name);
}

static enum call_result sets(struct call *c, enum operation op, enum output output)
{
	uint32_t first = output == STORE ? 2 : 1;
	struct algebra a = { .c = c, .op = op, .n = c->argc - first };
	enum call_result res = keys_fetch(c, 1, c->argc - 1, 1);

	res = res ?: sources_open(&a, first, false);
	if (res || output == STORE)
		return res ?: store(&a, REDIS_SET);
	res = compute(&a);
	if (res)
		return res;
	resp_set(c->reply, a.result.n);
	for (size_t i = 0; i < a.result.n; i++)
		reply_bulk(c, a.result.at[i].name);
	return CALL_DONE;
}

static enum call_result cmd_sintercard(struct call *c)
{
	struct algebra a = { .c = c, .op = INTER };
	int64_t n;
	enum call_result res = arg_between(c, c->argv[1], 1, INT64_MAX, &n,
					   "ERR numkeys should be greater than 0");

	if (res)
		return res;
	if (n > c->argc - 2)
		return call_error(c, "ERR Number of keys can't be greater than number of args");
	a.n = (uint32_t)n;
	for (uint32_t at = 2 + a.n; at < c->argc && !res; at += 2) {
		if (!arg_is(c->argv[at], "limit") || at + 1 == c->argc)
			return call_syntax(c);
		res = limit_parse(&a, c->argv[at + 1]);
	}
	return res ?: sources_open(&a, 2, false) ?: compute(&a) ?: reply_count(&a);
}

static enum call_result aggregate_parse(struct algebra *a, struct bytes arg)
{
	static const char *const names[] = { "sum", "min", "max", NULL };
	int which = arg_choice(arg, names);

	if (which < 0)
		return call_syntax(a->c);
	a->aggregate = which;
	return CALL_DONE;
}

static enum call_result zsets_options(struct algebra *a, uint32_t at)
{
	bool weighted = a->op != DIFF && a->output != COUNT;
	enum call_result res = CALL_DONE;
	struct call *c = a->c;

	while (at < c->argc && !res) {
		struct bytes arg = c->argv[at++];

		if (weighted && arg_is(arg, "weights") && c->argc - at >= a->n) {
			for (uint32_t i = 0; i < a->n && !res; i++)
				res = arg_double(c, c->argv[at++], &a->source[i].weight,
						 "ERR weight value is not a float");
		} else if (weighted && arg_is(arg, "aggregate") && at < c->argc) {
			res = aggregate_parse(a, c->argv[at++]);
		} else if (a->output == REPLY && arg_is(arg, "withscores")) {
			a->scores = true;
		} else if (a->output == COUNT && arg_is(arg, "limit") && at < c->argc) {
			res = limit_parse(a, c->argv[at++]);
		} else {
			res = call_syntax(c);
		}
	}
	return res;
}

static enum call_result zsets(struct call *c, enum operation op, enum output output)
{
	struct algebra a = { .c = c, .op = op, .output = output };
	uint32_t first = output == STORE ? 3 : 2;
	int64_t n;
	enum call_result res = arg_int(c, c->argv[first - 1], &n);

	if (res)
		return res;
	if (n < 1)
		return call_errorf(c, "ERR at least 1 input key is needed for '%s' command",
				   c->cmd->def->name);
	if (n > c->argc - first)
		return call_syntax(c);
	a.n = (uint32_t)n;
	res = sources_open(&a, first, true) ?: zsets_options(&a, first + a.n);
	if (res || output == STORE)
		return res ?: store(&a, REDIS_ZSET);
	res = compute(&a);
	if (res || output == COUNT)
		return res ?: reply_count(&a);
	members_sort_by_score(c, &a.result);
	return reply_members(c, &a.result, a.scores);
}

#define HANDLER(name, family, op, output)                  \
	static enum call_result cmd_##name(struct call *c) \
	{                                                  \
		return family(c, op, output);              \
	}

HANDLER(sunion, sets, UNION, REPLY)
HANDLER(sinter, sets, INTER, REPLY)
HANDLER(sdiff, sets, DIFF, REPLY)
HANDLER(sunionstore, sets, UNION, STORE)
HANDLER(sinterstore, sets, INTER, STORE)
HANDLER(sdiffstore, sets, DIFF, STORE)
HANDLER(zunion, zsets, UNION, REPLY)
HANDLER(zinter, zsets, INTER, REPLY)
HANDLER(zdiff, zsets, DIFF, REPLY)
HANDLER(zunionstore, zsets, UNION, STORE)
HANDLER(zinterstore, zsets, INTER, STORE)
HANDLER(zdiffstore, zsets, DIFF, STORE)
HANDLER(zintercard, zsets, INTER, COUNT)

static const struct command commands[] = {
	COMMAND(sunion, -2, 0, 1, -1, 1),
	COMMAND(sinter, -2, 0, 1, -1, 1),
	COMMAND(sdiff, -2, 0, 1, -1, 1),
	COMMAND(sunionstore, -3, CMD_GROWS | CMD_TO_FIRST, 1, -1, 1),
	COMMAND(sinterstore, -3, CMD_GROWS | CMD_TO_FIRST, 1, -1, 1),
	COMMAND(sdiffstore, -3, CMD_GROWS | CMD_TO_FIRST, 1, -1, 1),
	COMMAND_KEYS(sintercard, -3, 0, 0, keys_counted_at_1),
	COMMAND_KEYS(zunion, -3, 0, 0, keys_counted_at_1),
	COMMAND_KEYS(zinter, -3, 0, 0, keys_counted_at_1),
	COMMAND_KEYS(zdiff, -3, 0, 0, keys_counted_at_1),
	COMMAND_KEYS(zintercard, -3, 0, 0, keys_counted_at_1),
	COMMAND_KEYS(zunionstore, -4, CMD_GROWS | CMD_TO_FIRST, 1, keys_counted_at_2),
	COMMAND_KEYS(zinterstore, -4, CMD_GROWS | CMD_TO_FIRST, 1, keys_counted_at_2),
	COMMAND_KEYS(zdiffstore, -4, CMD_GROWS | CMD_TO_FIRST, 1, keys_counted_at_2),
};
COMMAND_GROUP(algebra, commands);
