// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Random elements. Hashes and sets are ordered by field and have no index by rank. A small one
 * is read whole. A large one is sampled by rejection: a random slot of a random bucket (buckets.h)
 * is taken if an element is in it, which is uniform however full the buckets are. While there are
 * no buckets, short runs of elements are read at random fields that resemble the existing ones,
 * and the choice is made among these.
 */
#include <frontends/redis/types/buckets.h>

#include <common/base/siphash.h>

/* A collection is read whole up to this size, or when one in this many elements is wanted. */
#define WHOLE_MAX    256
#define WHOLE_SHARE  32
/* The same for a collection that may not fit in memory. */
#define HUGE_FROM    1000000
#define HUGE_SHARE   4
/* Most elements that one command draws from buckets, and its tries for each one and in addition. */
#define DRAWS_MAX    1024
#define TRIES_EACH   8
#define TRIES_EXTRA  32
/* Elements in a run, and runs for one command. */
#define RUN	     48
#define RUNS_MAX     16
/* The longest common prefix of the fields that is detected. */
#define PREFIX_MAX   64
/* This many fields must differ at a position for it to end the common prefix. */
#define BRANCH_MIN   8
#define RANDOM_BYTES 8

struct dice dice_new(struct call *c)
{
	struct work *w = c->work;

	return (struct dice){ .key = { w->attempt.id_base[0],
				       w->attempt.id_base[1] + w->exec.ids++ } };
}

uint64_t dice_below(struct dice *d, uint64_t bound)
{
	xassert(bound > 0);
	d->n++;
	return siphash(d->key, &d->n, sizeof(d->n)) % bound;
}

static int rank_order(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return (x > y) - (x < y);
}

/* Fill @ranks with @n different values below @total, for @n up to half of @total. */
static void ranks_draw(struct call *c, struct dice *d, uint64_t total, uint64_t *ranks, size_t n)
{
	for (size_t have = 0; have < n;) {
		for (size_t i = have; i < n; i++)
			ranks[i] = dice_below(d, total);
		call_sort(c, ranks, n, sizeof(*ranks), rank_order);
		have = 1;
		for (size_t i = 1; i < n; i++) {
			if (ranks[i] != ranks[have - 1])
				ranks[have++] = ranks[i];
		}
	}
}

static uint64_t magnitude(int64_t count)
{
	return count < 0 ? -(uint64_t)count : (uint64_t)count;
}

static uint64_t *ranks_choose(struct call *c, struct dice *d, uint64_t total, int64_t count,
			      size_t *n)
{
	uint64_t *ranks, pool;

	*n = count < 0 && total ? magnitude(count) : min_u64(magnitude(count), total);
	pool = count >= 0 && *n > total / 2 ? total : *n;
	ranks = call_alloc(c, pool, sizeof(*ranks));
	if (!ranks)
		return NULL;
	if (count >= 0 && pool < total) {
		ranks_draw(c, d, total, ranks, pool);
	} else {
		for (size_t i = 0; i < pool; i++)
			ranks[i] = count < 0 ? dice_below(d, total) : i;
	}
	/* A request for all elements gets them in order. */
	for (size_t i = 0; count >= 0 && *n < total && i < *n; i++) {
		uint64_t other = i + dice_below(d, pool - i), swap = ranks[i];

		ranks[i] = ranks[other];
		ranks[other] = swap;
	}
	return ranks;
}

uint64_t *ranks_sample(struct call *c, uint64_t total, int64_t count, size_t *n)
{
	struct dice d = dice_new(c);

	return ranks_choose(c, &d, total, count, n);
}

/* The fields that most elements resemble: a common prefix, then bytes from @low to @high. */
struct shape {
	struct bytes prefix;
	uint8_t low;
	uint8_t high;
};

static void shape_widen(struct shape *s, const struct entries *e)
{
	for (size_t i = 0; i < e->n; i++) {
		struct bytes field = e->at[i].key;

		if (!bytes_has_prefix(field, s->prefix))
			continue;
		for (size_t at = s->prefix.len; at < field.len; at++) {
			s->low = field.data[at] < s->low ? field.data[at] : s->low;
			s->high = field.data[at] > s->high ? field.data[at] : s->high;
		}
	}
}

/* Find the first position at which many fields differ from the last one of the first run. */
static enum call_result shape_find(struct coll *k, const struct entries *run, struct shape *s)
{
	struct bytes model = run->at[run->n - 1].key, other = run->at[run->n / 2].key;
	enum call_result res = CALL_DONE;
	uint8_t from[PREFIX_MAX];
	size_t common = 0;

	while (common < PREFIX_MAX && common < other.len && common < model.len &&
	       model.data[common] == other.data[common])
		common++;
	*s = (struct shape){ .prefix = bytes_of(model.data, common), .low = UINT8_MAX };
	for (size_t at = 0; at < common; at++) {
		struct entries after = { 0 };

		memcpy(from, model.data, at + 1);
		if (!++from[at])
			continue;
		res = both(res,
			   coll_range(k, bytes_of(from, at + 1), NO_BYTES, BRANCH_MIN, &after));
		if (!res && after.n == BRANCH_MIN) {
			s->prefix.len = at;
			shape_widen(s, &after);
			break;
		}
	}
	shape_widen(s, run);
	if (s->low > s->high)
		*s = (struct shape){ s->prefix, 0, UINT8_MAX };
	return res;
}

static int entry_order(const void *a, const void *b)
{
	return bytes_cmp(((const struct entry *)a)->key, ((const struct entry *)b)->key);
}

static void entries_unique(struct entries *e)
{
	size_t n = 0;

	if (e->n)
		qsort(e->at, e->n, sizeof(*e->at), entry_order);
	for (size_t i = 0; i < e->n; i++) {
		if (!n || !bytes_eq(e->at[i].key, e->at[n - 1].key))
			e->at[n++] = e->at[i];
	}
	e->n = n;
}

/* Read at least @want different elements from random places of a large collection. */
static enum call_result pool_read(struct coll *k, struct dice *d, uint64_t want,
				  struct entries *pool)
{
	uint64_t runs = min_u64(want, RUNS_MAX), run = RUN + 4 * want / runs;
	uint8_t from[PREFIX_MAX + RANDOM_BYTES];
	struct entries first = { 0 };
	struct shape s;
	enum call_result res = coll_range(k, NO_BYTES, NO_BYTES, RUN, &first);

	if (res || first.n < RUN)
		return res ?: call_damaged(k->c);
	res = shape_find(k, &first, &s);
	if (res)
		return res;
	while (runs--) {
		uint8_t *to = bytes_put(from, s.prefix);

		for (size_t i = 0; i < RANDOM_BYTES; i++)
			to[i] = (uint8_t)(s.low + dice_below(d, s.high - s.low + 1U));
		res = both(res, coll_range(k, bytes_of(from, s.prefix.len + RANDOM_BYTES), NO_BYTES,
					   run, pool));
	}
	entries_unique(pool);
	if (res || pool->n >= want)
		return res;
	res = coll_range(k, NO_BYTES, NO_BYTES, run + want, pool);
	entries_unique(pool);
	return res ?: pool->n < want ? call_damaged(k->c) : CALL_DONE;
}

static bool entries_have(const struct entries *e, struct bytes key)
{
	for (size_t i = 0; i < e->n; i++) {
		if (bytes_eq(e->at[i].key, key))
			return true;
	}
	return false;
}

/* Fill the empty @out. It stays empty if the buckets turn out to be useless. */
static enum call_result buckets_draw(struct coll *k, const struct buckets *b, struct dice *d,
				     int64_t count, struct entries *out)
{
	uint64_t want = magnitude(count), waiting = 0;
	struct entries bucket = { 0 };

	for (uint64_t tries = TRIES_EXTRA + TRIES_EACH * want; out->n + waiting < want; tries--) {
		uint32_t i = (uint32_t)dice_below(d, b->n + 1);
		uint64_t slot = dice_below(d, BUCKET_SLOTS);
		enum call_result res;

		if (!tries) {
			buckets_outdated(k, false);
			out->n = 0;
			return CALL_DONE;
		}
		bucket.n = 0;
		res = coll_range(k, bucket_start(b, i), bucket_start(b, i + 1), BUCKET_SLOTS + 1,
				 &bucket);
		if (!res && bucket.n > BUCKET_SLOTS)
			buckets_outdated(k, true);
		if (!res && slot < bucket.n &&
		    (count < 0 || !entries_have(out, bucket.at[slot].key)))
			res = entries_add(k->c, out, bucket.at[slot].key, bucket.at[slot].value);
		if (res == CALL_FAILED)
			return res;
		waiting += res == CALL_WAIT;
	}
	return waiting ? CALL_WAIT : CALL_DONE;
}

/* The buckets may be evicted during a pause, so the draw starts again after one. */
static enum call_result buckets_sample(struct coll *k, struct dice *d, int64_t count,
				       struct entries *out)
{
	const struct dice first = *d;
	struct work *w = k->c->work;
	const struct buckets *buckets;
	enum call_result res;

	do {
		*d = first;
		out->n = 0;
		w->exec.pinned = true;
		res = buckets_get(k, &buckets);
		if (!res && buckets)
			res = buckets_draw(k, buckets, d, count, out);
		w->exec.pinned = false;
	} while (res == CALL_WAIT && replay_await(w, NULL));
	return res;
}

enum call_result coll_sample(struct coll *k, int64_t count, struct entries *out)
{
	struct dice d = dice_new(k->c);
	uint64_t share = k->v.count < HUGE_FROM ? WHOLE_SHARE : HUGE_SHARE;
	bool whole = k->v.count <= WHOLE_MAX || magnitude(count) >= k->v.count / share;
	enum call_result res = CALL_DONE;
	struct entries pool = { 0 };
	uint64_t *ranks;
	size_t n;

	if (!count)
		return CALL_DONE;
	if (!whole && magnitude(count) <= DRAWS_MAX)
		res = buckets_sample(k, &d, count, out);
	if (res || out->n)
		return res;
	res = whole ? coll_all(k, &pool) : pool_read(k, &d, magnitude(count), &pool);
	if (res || !pool.n)
		return res;
	ranks = ranks_choose(k->c, &d, pool.n, count, &n);
	if (!ranks)
		return CALL_WAIT;
	for (size_t i = 0; i < n && !res; i++)
		res = entries_add(k->c, out, pool.at[ranks[i]].key, pool.at[ranks[i]].value);
	return res;
}

enum call_result arg_sample(struct call *c, const char *with, int64_t *count, bool *values)
{
	enum call_result res = CALL_DONE;

	*count = 1;
	*values = c->argc == 4;
	if (c->argc > 2)
		res = arg_between(c, c->argv[2], -INT64_MAX, INT64_MAX, count, NULL);
	if (res)
		return res;
	if (c->argc > 4 || (*values && !arg_is(c->argv[3], with)))
		return call_syntax(c);
	if (*values && magnitude(*count) > INT64_MAX / 2)
		return call_error(c, "ERR value is out of range");
	return CALL_DONE;
}
