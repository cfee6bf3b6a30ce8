// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Commands that search a list for a value. The list is read from one end in growing chunks.
 * An insertion or removal renumbers the elements between it and the nearer end, if they are few.
 * Otherwise it uses gaps in the numbers.
 */
#include <frontends/redis/removal/removal.h>

#define RENUMBERED_MAX 256
/* LREM keeps at most this many times the elements of a deferred removal in memory. */
#define KEPT_TIMES     16

/* A search from one end. It is at @at of the elements @seen, which are in that order. */
struct search {
	struct coll k;
	bool left;
	uint64_t limit;
	struct entries seen;
	uint64_t at;
};

/* Read until @n elements have been seen. */
static enum call_result search_extend(struct search *s, uint64_t n)
{
	struct entries chunk = { 0 };
	enum call_result res =
		list_read(&s->k, s->left ? s->seen.n : s->k.v.count - n, n - s->seen.n, &chunk);

	for (size_t i = 0; i < chunk.n && !res; i++)
		res = entries_add(s->k.c, &s->seen, NO_BYTES,
				  chunk.at[s->left ? i : chunk.n - 1 - i].value);
	return res;
}

/* Elements that have been seen after the next chunk, which ends at a multiple of a growing power of two. */
static uint64_t search_goal(const struct search *s)
{
	const struct redis_value *v = &s->k.v;
	uint64_t index = s->left ? v->head + s->at : -(v->head + v->count - s->at),
		 step = LIST_ALIGN;

	while (step < 4 * s->at)
		step *= 2;
	return s->at + step - index % step;
}

/* Advance @s->at past the next element that equals @value. */
static enum call_result search_next(struct search *s, struct bytes value, bool *found)
{
	uint64_t end = min_u64(s->limit ?: UINT64_MAX, s->k.v.count);
	enum call_result res = CALL_DONE;

	for (*found = false; !*found && !res && s->at < end;) {
		if (s->at < s->seen.n)
			*found = bytes_eq(s->seen.at[s->at++].value, value);
		else
			res = search_extend(s, min_u64(end, search_goal(s)));
	}
	return res;
}

/*
 * Replace the elements [@from, @to), counted in the direction of the search, with @with. The
 * elements before or after them are pushed again, whichever are fewer.
 */
static enum call_result splice(struct search *s, uint64_t from, uint64_t to,
			       const struct entries *with)
{
	struct coll *k = &s->k;
	uint64_t count = k->v.count;
	enum call_result res;

	if (from <= count - to) {
		res = list_cut(k, s->left, to);
		for (size_t i = with->n; i-- && !res;)
			res = list_push(k, s->left, with->at[i].value);
		for (uint64_t i = from; i-- && !res;)
			res = list_push(k, s->left, s->seen.at[i].value);
		return res;
	}
	res = search_extend(s, count) ?: list_cut(k, !s->left, count - from);
	for (size_t i = 0; i < with->n && !res; i++)
		res = list_push(k, !s->left, with->at[i].value);
	for (uint64_t i = to; i < count && !res; i++)
		res = list_push(k, !s->left, s->seen.at[i].value);
	return res;
}

/* Would splice() cost too much? */
static bool gaps_wanted(const struct search *s, uint64_t from, uint64_t to, size_t with)
{
	return min_u64(from, s->k.v.count - to) + with > RENUMBERED_MAX;
}

static enum call_result cmd_linsert(struct call *c)
{
	struct entry element = { .value = c->argv[4] };
	const struct entries with = { .at = &element, .n = 1 };
	bool before = arg_is(c->argv[2], "before"), found = false;
	struct search s = { .left = true };
	enum call_result res;

	if (!before && !arg_is(c->argv[2], "after"))
		return call_syntax(c);
	res = coll_open(c, c->argv[1], REDIS_LIST, &s.k) ?: search_next(&s, c->argv[3], &found);
	if (res || !found)
		return res ?: reply_int(c, s.k.v.type ? -1 : 0);
	s.at -= before;
	res = gaps_wanted(&s, s.at, s.at, 1) ? list_insert(&s.k, s.at, element.value) :
					       splice(&s, s.at, s.at, &with);
	return res ?: coll_save(&s.k, "linsert") ?: reply_int(c, (int64_t)s.k.v.count);
}

/* As matches_remove(), with gaps. */
static enum call_result gaps_leave(struct search *s, uint64_t *at, size_t n)
{
	uint64_t last = s->k.v.count - 1;

	if (n > last)
		return list_cut(&s->k, true, n);
	for (size_t i = 0, k = n - 1; !s->left && i < (n + 1) / 2; i++, k--) {
		uint64_t first = at[i];

		at[i] = last - at[k];
		at[k] = last - first;
	}
	return list_remove(&s->k, at, n);
}

/* Remove the @n elements at @at, which is counted and sorted in the direction of the search. */
static enum call_result matches_remove(struct search *s, uint64_t *at, size_t n)
{
	uint64_t from = at[0], to = at[n - 1] + 1;
	struct entries kept = { 0 };
	enum call_result res = CALL_DONE;

	if (gaps_wanted(s, from, to, to - from - n) || to > s->seen.n)
		return gaps_leave(s, at, n);
	for (uint64_t i = from; i < to && !res; i++) {
		if (i == *at)
			at++;
		else
			res = entries_add(s->k.c, &kept, NO_BYTES, s->seen.at[i].value);
	}
	return res ?: splice(s, from, to, &kept);
}

static enum call_result matches_find(struct search *s, struct bytes value, uint64_t wanted,
				     struct list_matches *m)
{
	struct call *c = s->k.c;
	bool found, is_long = removal_defers(&s->k, s->k.v.count / KEPT_TIMES);
	enum call_result res = CALL_DONE;

	/* A match near the end is the usual case, and other commands can share those reads. */
	if (is_long && !key_item(c, s->k.key)->dirty)
		s->limit = RENUMBERED_MAX;
	while (!res && m->n < wanted) {
		res = search_next(s, value, &found);
		if (res || !found)
			break;
		m->at = call_grow(c, m->at, m->n, &m->cap, sizeof(*m->at));
		if (!m->at)
			return CALL_WAIT;
		m->at[m->n++] = s->at - 1;
	}
	if (res || m->n == wanted || s->at == s->k.v.count)
		return res;
	return list_matches_find(&s->k, s->left, value, wanted, m);
}

static enum call_result cmd_lrem(struct call *c)
{
	struct list_matches m = { 0 };
	struct search s = { 0 };
	int64_t count = 0;
	enum call_result res = arg_int(c, c->argv[2], &count);
	uint64_t wanted = (count < 0 ? -(uint64_t)count : (uint64_t)count) ?: UINT64_MAX;

	s.left = count >= 0;
	res = res ?: coll_open(c, c->argv[1], REDIS_LIST, &s.k);
	res = res ?: matches_find(&s, c->argv[3], wanted, &m);
	if (!res && m.n)
		res = matches_remove(&s, m.at, m.n) ?: coll_save(&s.k, "lrem");
	return res ?: reply_int(c, (int64_t)m.n);
}

static enum call_result lpos_options(struct call *c, int64_t *rank, int64_t *count, int64_t *limit)
{
	enum call_result res = CALL_DONE;

	for (uint32_t i = 3; i < c->argc && !res; i += 2) {
		if (i + 1 < c->argc && arg_is(c->argv[i], "rank"))
			res = arg_between(c, c->argv[i + 1], -INT64_MAX, INT64_MAX, rank, NULL);
		else if (i + 1 < c->argc && arg_is(c->argv[i], "count"))
			res = arg_count(c, c->argv[i + 1], count, "ERR COUNT can't be negative");
		else if (i + 1 < c->argc && arg_is(c->argv[i], "maxlen"))
			res = arg_count(c, c->argv[i + 1], limit, "ERR MAXLEN can't be negative");
		else
			res = call_syntax(c);
		if (!res && !*rank)
			res = call_error(c, "ERR RANK can't be zero: use 1 to start from the first "
					    "match, 2 from the second ... or use negative to start "
					    "from the end of the list");
	}
	return res;
}

static enum call_result cmd_lpos(struct call *c)
{
	int64_t rank = 1, count = -1, limit = 0, *at = NULL;
	struct search s = { 0 };
	size_t n = 0, cap = 0;
	bool found;
	enum call_result res = lpos_options(c, &rank, &count, &limit);

	res = res ?: coll_open(c, c->argv[1], REDIS_LIST, &s.k);
	s.left = rank > 0;
	s.limit = (uint64_t)limit;
	rank = rank < 0 ? -rank : rank;
	while (!res && (!count || (int64_t)n < (count < 0 ? 1 : count))) {
		res = search_next(&s, c->argv[2], &found);
		if (res || !found)
			break;
		if (--rank > 0)
			continue;
		at = call_grow(c, at, n, &cap, sizeof(*at));
		if (!at)
			return CALL_WAIT;
		at[n++] = (int64_t)(s.left ? s.at - 1 : s.k.v.count - s.at);
	}
	if (res || count < 0)
		return res ?: n ? reply_int(c, at[0]) : reply_null(c);
	resp_array(c->reply, n);
	for (size_t i = 0; i < n; i++)
		resp_int(c->reply, at[i]);
	return CALL_DONE;
}

static const struct command commands[] = {
	COMMAND(linsert, 5, CMD_GROWS, 1, 1, 1),
	COMMAND(lrem, 4, CMD_WRITE, 1, 1, 1),
	COMMAND(lpos, -3, 0, 1, 1, 1),
};
COMMAND_GROUP(list_search, commands);
