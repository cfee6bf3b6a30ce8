// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Changes in the middle of a long list. Its elements form runs of consecutive indexes, and the header
 * lists the gaps between them. A removal leaves a gap, and an insertion moves a part of a nearby
 * one to its place. When there are too many, the shortest runs are renumbered to join their neighbours.
 * If that is too much work for one transaction, the header keeps all gaps until the sweep closes them.
 */
#include <frontends/redis/removal/removal.h>

#define RUNS_MAX    (REDIS_GAPS_MAX + 1)
/* Indexes of the gap that an insertion makes by moving the elements up to an end of the list. */
#define GAP_NEW	    (UINT64_C(1) << 20)
/* A shorter gap is soon used up, so the work to get it counts this many times. */
#define GAP_NARROW  16
#define NARROW_COST 4

/* @n elements from @position on, whose indexes start at @from now, and at @to afterwards. */
struct run {
	uint64_t position;
	uint64_t n;
	uint64_t from;
	uint64_t to;
};

/* Moving this many @runs by this many indexes. */
struct shift {
	size_t runs;
	uint64_t by;
	uint64_t cost;
};

struct layout {
	struct coll *k;
	struct run *run;
	size_t n;
};

/* Split the list at its gaps, and before each of @cuts. @skip: the elements at @cuts are left out. */
static enum call_result layout_make(struct layout *l, const uint64_t *cuts, size_t n, bool skip)
{
	const struct redis_value *v = &l->k->v;
	struct bytes gaps = v->str;
	uint64_t position = 0, index = v->head;

	l->run = call_alloc(l->k->c, gaps.len / REDIS_GAP_LEN + n + 1, sizeof(*l->run));
	if (!l->run)
		return CALL_WAIT;
	while (position < v->count) {
		uint64_t len = (n ? *cuts : v->count) - position;

		if (gaps.len && be64_load(gaps.data) == index) {
			index += be64_load(gaps.data + 8);
			gaps = bytes_of(gaps.data + REDIS_GAP_LEN, gaps.len - REDIS_GAP_LEN);
		}
		if (gaps.len)
			len = min_u64(len, be64_load(gaps.data) - index);
		if (n && *cuts == position) {
			len = skip;
			cuts++;
			n--;
		} else {
			l->run[l->n++] = (struct run){ position, len, index, index };
		}
		position += len;
		index += len;
	}
	return CALL_DONE;
}

/* The free indexes between run @i and the one before it, in the new layout. */
static uint64_t gap_before(const struct layout *l, size_t i)
{
	return l->run[i].to - (l->run[i - 1].to + l->run[i - 1].n);
}

/* Return: how many runs have at least @len elements. */
static size_t runs_from(const struct layout *l, uint64_t len)
{
	size_t n = 0;

	work_spend(l->k->c->work, 2 * l->n);
	for (size_t i = 0; i < l->n; i++)
		n += l->run[i].n >= len;
	return n;
}

/* Leave the @most longest runs where they are, and attach the others to them. */
static void runs_limit(struct layout *l, size_t most)
{
	uint64_t least = 1, above = l->k->v.count + 1;
	size_t ties, first = l->n;

	if (l->n <= most)
		return;
	/* Find the length of the shortest run that stays. */
	while (above - least > 1) {
		uint64_t mid = least + (above - least) / 2;

		if (runs_from(l, mid) >= most)
			least = mid;
		else
			above = mid;
	}
	ties = most - runs_from(l, above);
	for (size_t i = 0; i < l->n; i++) {
		bool tie = l->run[i].n == least && ties;

		ties -= tie;
		if (l->run[i].n > least || tie)
			first = first < i ? first : i;
		else if (first < i)
			l->run[i].to -= gap_before(l, i);
	}
	for (size_t i = first; i; i--)
		l->run[i - 1].to += gap_before(l, i);
}

/* Append the elements of the runs [@first, @end) to @values. */
static enum call_result runs_read(const struct layout *l, size_t first, size_t end,
				  struct entries *values)
{
	uint64_t start = l->run[first].position;
	struct entries all = { 0 };
	enum call_result res =
		list_read(l->k, start, l->run[end - 1].position + l->run[end - 1].n - start, &all);

	for (const struct run *r = l->run + first; r < l->run + end; r++) {
		for (uint64_t i = 0; i < r->n && !res; i++)
			res = entries_add(l->k->c, values, NO_BYTES,
					  all.at[r->position - start + i].value);
	}
	return res;
}

/* Read the elements of the runs that move. Neighbouring runs share a range read. */
static enum call_result moved_read(const struct layout *l, struct entries *values)
{
	enum call_result res = CALL_DONE;

	for (size_t first = 0, end; first < l->n; first = end + 1) {
		for (end = first; end < l->n && l->run[end].from != l->run[end].to;)
			end++;
		if (end > first)
			res = both(res, runs_read(l, first, end, values));
	}
	return res;
}

/* Store @values at the new indexes of the runs that move; without @values, delete the old ones. */
static enum call_result moved_write(const struct layout *l, const struct entries *values)
{
	enum call_result res = CALL_DONE;
	uint8_t field[LIST_INDEX_LEN];
	struct coll *k = l->k;
	size_t at = 0;

	for (const struct run *r = l->run; r < l->run + l->n; r++) {
		for (uint64_t i = 0; r->from != r->to && i < r->n && !res; i++) {
			if (values)
				res = elem_put(k->c, &k->v, list_field(field, r->to + i),
					       values->at[at++].value);
			else
				res = elem_del(k->c, &k->v, list_field(field, r->from + i));
		}
	}
	return res;
}

/* Move the runs to their new indexes, which may be those of the elements at @removed. */
static enum call_result runs_move(const struct layout *l, const uint64_t *removed, size_t n)
{
	struct entries values = { 0 };
	enum call_result res = moved_read(l, &values) ?: moved_write(l, NULL);
	uint8_t field[LIST_INDEX_LEN];
	struct coll *k = l->k;

	for (size_t i = 0; i < n && !res; i++) {
		if (!work_spend(k->c->work, k->v.str.len / REDIS_GAP_LEN))
			return CALL_WAIT;
		res = elem_del(k->c, &k->v, list_field(field, redis_list_index(&k->v, removed[i])));
	}
	return res ?: moved_write(l, &values);
}

/* Describe the new layout in the header. */
static enum call_result header_set(const struct layout *l)
{
	uint8_t *gaps = call_alloc(l->k->c, l->n, REDIS_GAP_LEN);
	struct redis_value *v = &l->k->v;

	if (!gaps)
		return CALL_WAIT;
	v->head = l->run->to;
	v->count = l->run->n;
	v->skipped = 0;
	v->str = bytes_of(gaps, 0);
	for (size_t i = 1; i < l->n; i++) {
		v->count += l->run[i].n;
		if (!gap_before(l, i))
			continue;
		xassert(v->sweep.due_ms || v->str.len < (size_t)REDIS_GAPS_MAX * REDIS_GAP_LEN);
		v->skipped += gap_before(l, i);
		be64_store(gaps + v->str.len, l->run[i].to - gap_before(l, i));
		be64_store(gaps + v->str.len + 8, gap_before(l, i));
		v->str.len += REDIS_GAP_LEN;
	}
	return CALL_DONE;
}

static uint64_t moved_count(const struct layout *l)
{
	uint64_t n = 0;

	for (size_t i = 0; i < l->n; i++)
		n += l->run[i].from != l->run[i].to ? l->run[i].n : 0;
	return n;
}

/* A list with too many gaps gets no more, and only the sweep reduces them. */
static size_t runs_allowed(const struct coll *k)
{
	return max_u64(RUNS_MAX, k->v.str.len / REDIS_GAP_LEN + 1);
}

/* Remove the elements at @positions, and leave at most @runs runs unless that is deferred. */
static enum call_result compact(struct coll *k, const uint64_t *positions, size_t n, size_t runs)
{
	struct layout l = { .k = k };
	enum call_result res = layout_make(&l, positions, n, true);

	if (res)
		return res;
	runs_limit(&l, runs);
	if (removal_defers(k, n + moved_count(&l))) {
		for (size_t i = 0; i < l.n; i++)
			l.run[i].to = l.run[i].from;
		removal_note(k);
		return header_set(&l);
	}
	res = runs_move(&l, positions, n);
	if (!res && l.n > runs)
		k->c->r->counters.list_gaps_closed += l.n - runs;
	return res ?: header_set(&l);
}

enum call_result list_remove(struct coll *k, const uint64_t *positions, size_t n)
{
	return compact(k, positions, n, runs_allowed(k));
}

enum call_result list_join(struct coll *k, uint64_t position, uint64_t n)
{
	uint64_t end = position + n;
	struct layout l = { .k = k };
	enum call_result res = layout_make(&l, &end, 1, false);

	for (size_t i = 1; i < l.n && l.run[i].position < end; i++) {
		if (l.run[i].position >= position)
			l.run[i].to -= gap_before(&l, i);
	}
	res = res ?: runs_move(&l, NULL, 0);
	return res ?: header_set(&l);
}

/* The cheapest way to make a gap before run @i by moving runs in one direction. */
static struct shift shift_find(const struct layout *l, size_t i, bool down)
{
	struct shift best = { .cost = UINT64_MAX };
	size_t most = down ? i : l->n - i;
	uint64_t moved = 0;

	for (size_t runs = 1; runs <= most; runs++) {
		uint64_t by = GAP_NEW, cost;

		/* Half of the gap beyond them stays, for insertions near that. */
		if (runs < most)
			by = (gap_before(l, down ? i - runs : i + runs) - 1) / 2 + 1;
		moved += l->run[down ? i - runs : i + runs - 1].n;
		cost = by < GAP_NARROW ? NARROW_COST * moved : moved;
		if (cost < best.cost)
			best = (struct shift){ runs, by, cost };
	}
	return best;
}

static void gap_make(struct layout *l, size_t i)
{
	struct shift down = shift_find(l, i, true), up = shift_find(l, i, false);

	if (down.cost <= up.cost) {
		for (size_t k = i - down.runs; k < i; k++)
			l->run[k].to -= down.by;
	} else {
		for (size_t k = i; k < i + up.runs; k++)
			l->run[k].to += up.by;
	}
}

enum call_result list_insert(struct coll *k, uint64_t position, struct bytes value)
{
	bool at_gap = redis_list_index(&k->v, position) - redis_list_index(&k->v, position - 1) > 1;
	enum call_result res = CALL_DONE;
	struct layout l = { .k = k };
	uint8_t field[LIST_INDEX_LEN];
	struct run *before;
	size_t i = 1;

	xassert(position && position < k->v.count);
	if (!at_gap && k->v.str.len / REDIS_GAP_LEN >= REDIS_GAPS_MAX)
		res = compact(k, NULL, 0, runs_allowed(k) - 1);
	res = res ?: layout_make(&l, &position, 1, false);
	if (res)
		return res;
	while (l.run[i].position != position)
		i++;
	if (!gap_before(&l, i))
		gap_make(&l, i);
	before = &l.run[i - 1];
	res = runs_move(&l, NULL, 0);
	res = res ?: elem_put(k->c, &k->v, list_field(field, before->to + before->n++), value);
	return res ?: header_set(&l);
}
