// SPDX-License-Identifier: GPL-2.0-or-later
/* How a sorted set is stored. */
#include <frontends/redis/types/zset.h>

#include <common/base/digest.h>
#include <frontends/redis/removal/removal.h>

#define SCORE_LEN     8
#define SIGN	      (UINT64_C(1) << 63)
/* A longer name is stored under its hash, and follows the score in the value. */
#define NAME_INLINE   256
#define NAME_FIELD    (2 + NAME_INLINE)
#define KIND_INLINE   0
#define KIND_HASHED   1
/* From this size on, a set that loses all members is left to the collector. */
#define CLEAR_AT_ONCE 16
/* So is one that loses this many members, if they are the majority. */
#define COPY_FROM     1024

/* An integer that sorts as the score does. Both zeros are the same score. */
static uint64_t score_encode(double score)
{
	uint64_t bits;

	if (score == 0)
		return SIGN;
	memcpy(&bits, &score, sizeof(bits));
	return bits & SIGN ? ~bits : bits | SIGN;
}

static double score_load(const uint8_t *at)
{
	uint64_t bits = be64_load(at);
	double score;

	bits = bits & SIGN ? bits & ~SIGN : ~bits;
	memcpy(&score, &bits, sizeof(score));
	return score;
}

static struct tree order_of(struct coll *k)
{
	return (struct tree){ k, 0 };
}

static struct bytes name_field(uint8_t field[static NAME_FIELD], struct bytes name)
{
	field[0] = ZSET_MEMBER;
	field[1] = name.len > NAME_INLINE ? KIND_HASHED : KIND_INLINE;
	if (field[1] == KIND_INLINE) {
		bytes_put(field + 2, name);
		return bytes_of(field, 2 + name.len);
	}
	sha256_of(name, field + 2, SHA256_DIGEST_SIZE);
	return bytes_of(field, 2 + SHA256_DIGEST_SIZE);
}

/* The key in the tree. A zero byte follows it in memory, which makes the next greater key. */
static enum call_result order_key(struct call *c, struct member m, struct bytes *key)
{
	uint8_t *to = call_alloc(c, 1, SCORE_LEN + m.name.len + 1);

	*key = bytes_of(to, SCORE_LEN + m.name.len);
	if (!to)
		return CALL_WAIT;
	be64_store(to, score_encode(m.score));
	*bytes_put(to + SCORE_LEN, m.name) = 0;
	return CALL_DONE;
}

enum call_result members_add(struct call *c, struct members *m, struct bytes name, double score)
{
	struct member *at = call_grow(c, m->at, m->n, &m->cap, sizeof(*at));

	if (!at)
		return CALL_WAIT;
	m->at = at;
	m->at[m->n++] = (struct member){ name, score };
	return CALL_DONE;
}

static int score_order(const void *a, const void *b)
{
	const struct member *x = a, *y = b;

	return (x->score > y->score) - (x->score < y->score) ?: bytes_cmp(x->name, y->name);
}

void members_sort_by_score(struct call *c, struct members *m)
{
	call_sort(c, m->at, m->n, sizeof(*m->at), score_order);
}

enum call_result reply_members(struct call *c, const struct members *m, bool scores)
{
	bool pairs = scores && c->reply->proto > 2;

	resp_array(c->reply, scores && !pairs ? 2 * m->n : m->n);
	for (size_t i = 0; i < m->n; i++) {
		if (pairs)
			resp_array(c->reply, 2);
		reply_bulk(c, m->at[i].name);
		if (scores)
			reply_double(c, m->at[i].score);
	}
	return CALL_DONE;
}

enum call_result zset_member_decode(struct coll *k, struct entry element, struct member *out)
{
	*out = (struct member){ 0 };
	if (element.key.len < 2 || element.value.len < SCORE_LEN)
		return call_damaged(k->c);
	out->score = score_load(element.value.data);
	out->name = element.key.data[1] == KIND_HASHED ? bytes_from(element.value, SCORE_LEN) :
							 bytes_from(element.key, 2);
	return CALL_DONE;
}

static enum call_result packed_score(struct coll *k, struct bytes name, double *score, bool *found)
{
	struct entry e;

	*found = false;
	for (size_t at = 0; !*found && tree_packed_next(k, &at, &e);) {
		if (e.key.len < SCORE_LEN)
			return call_damaged(k->c);
		*found = bytes_eq(bytes_from(e.key, SCORE_LEN), name);
	}
	if (*found)
		*score = score_load(e.key.data);
	return CALL_DONE;
}

enum call_result zset_member_stale(struct coll *k, struct member m, bool *stale)
{
	const struct redis_sweep *s = &k->v.sweep;
	enum call_result res = CALL_DONE;
	uint64_t score = score_encode(m.score);
	struct bytes key, value;
	bool found = true;

	if (s->due_ms && score >= s->low && score <= s->high)
		res = order_key(k->c, m, &key) ?: tree_get(order_of(k), key, &value, &found);
	*stale = !found;
	return res;
}

enum call_result zset_score(struct coll *k, struct bytes name, double *score, bool *found)
{
	uint8_t field[NAME_FIELD];
	enum call_result res;
	struct item *item;
	bool stale;

	*score = 0;
	if (k->v.packed)
		return packed_score(k, name, score, found);
	res = coll_get(k, name_field(field, name), &item);
	*found = item;
	if (!item)
		return res;
	if (item->now.len < SCORE_LEN)
		return call_damaged(k->c);
	*score = score_load(item->now.data);
	res = zset_member_stale(k, (struct member){ name, *score }, &stale);
	*found = !stale;
	return res;
}

static enum call_result order_del(struct coll *k, struct member m)
{
	struct bytes key;

	return order_key(k->c, m, &key) ?: tree_toggle(order_of(k), key, false);
}

/* Store a member under its name. @key is its key in the tree. */
static enum call_result name_put(struct coll *k, struct bytes key)
{
	struct bytes name = bytes_from(key, SCORE_LEN);
	uint8_t field[NAME_FIELD];

	if (k->v.packed)
		return CALL_DONE;
	if (name.len <= NAME_INLINE)
		key.len = SCORE_LEN;
	return elem_put(k->c, &k->v, name_field(field, name), key);
}

static enum call_result name_del(struct coll *k, struct bytes name)
{
	uint8_t field[NAME_FIELD];

	return k->v.packed ? CALL_DONE : elem_del(k->c, &k->v, name_field(field, name));
}

static enum call_result unpack(struct coll *k)
{
	struct entries e = { 0 };
	enum call_result res = tree_all(order_of(k), &e) ?: tree_unpack(k);

	for (size_t i = 0; i < e.n && !res; i++)
		res = e.at[i].key.len < SCORE_LEN ? call_damaged(k->c) : name_put(k, e.at[i].key);
	return res;
}

enum call_result zset_put(struct coll *k, struct member m, const double *old)
{
	struct bytes key;
	enum call_result res = order_key(k->c, m, &key);

	if (!res && k->v.packed && !tree_packed_fits(k, key))
		res = unpack(k);
	if (res)
		return res;
	res = tree_toggle(order_of(k), key, true);
	if (old)
		res = both(res, order_del(k, (struct member){ m.name, *old }));
	if (res)
		return res;
	k->v.count += !old;
	return name_put(k, key);
}

enum call_result zset_del(struct coll *k, struct member m)
{
	return order_del(k, m) ?: coll_shrink(k, 1) ?: name_del(k, m.name);
}

void zset_prefetch(struct coll *k, struct member m)
{
	struct bytes key;

	if (!order_key(k->c, m, &key))
		tree_prefetch(order_of(k), key);
}

enum call_result zset_rank(struct coll *k, struct member m, uint64_t *rank)
{
	struct bytes key;

	return order_key(k->c, m, &key) ?: tree_rank(order_of(k), key, rank);
}

enum call_result zset_score_rank(struct coll *k, struct score_bound bound, bool upper,
				 uint64_t *rank)
{
	uint8_t key[SCORE_LEN];

	be64_store(key, score_encode(bound.score) + (upper != bound.exclusive));
	return tree_rank(order_of(k), bytes_of(key, SCORE_LEN), rank);
}

/* Binary search, for members with different scores. */
static enum call_result name_search(struct coll *k, struct bytes name, bool after, uint64_t *rank)
{
	struct members m = { 0 };
	uint64_t end = k->v.count;

	for (*rank = 0; *rank < end; m.n = 0) {
		uint64_t middle = *rank + (end - *rank) / 2;
		enum call_result res = zset_read(k, middle, 1, false, &m);

		if (res || !m.n)
			return res;
		if (bytes_cmp(m.at[0].name, name) < (int)after)
			*rank = middle + 1;
		else
			end = middle;
	}
	return CALL_DONE;
}

enum call_result zset_name_rank(struct coll *k, struct bytes name, bool after, uint64_t *rank)
{
	struct members first = { 0 }, last = { 0 };
	struct bytes key;
	enum call_result res = both(zset_read(k, 0, 1, false, &first),
				    zset_read(k, k->v.count - 1, 1, false, &last));

	if (res || !first.n || !last.n)
		return res;
	if (first.at[0].score != last.at[0].score)
		return name_search(k, name, after, rank);
	res = order_key(k->c, (struct member){ name, first.at[0].score }, &key);
	return res ?: tree_rank(order_of(k), bytes_of(key.data, key.len + after), rank);
}

enum call_result zset_read(struct coll *k, uint64_t rank, uint64_t n, bool reverse,
			   struct members *out)
{
	struct entries e = { 0 };
	enum call_result res = tree_read(order_of(k), rank, n, &e);

	for (size_t i = 0; i < e.n && !res; i++) {
		struct bytes key = e.at[reverse ? e.n - 1 - i : i].key;

		if (key.len < SCORE_LEN)
			return call_damaged(k->c);
		res = members_add(k->c, out, bytes_from(key, SCORE_LEN), score_load(key.data));
	}
	return res;
}

/* Copy the few members that stay to a new sorted set, instead of deleting the many that go. */
static enum call_result cut_by_copy(struct coll *k, uint64_t rank, uint64_t n)
{
	uint64_t expire_ms = k->v.expire_ms;
	struct members m = { 0 };
	enum call_result res = zset_read(k, 0, rank, false, &m);

	res = both(res, zset_read(k, rank + n, k->v.count - rank - n, false, &m));
	res = res ?: coll_replace(k->c, k->key, REDIS_ZSET, k);
	k->v.expire_ms = expire_ms;
	for (size_t i = 0; i < m.n && !res; i++)
		res = zset_put(k, m.at[i], NULL);
	return res;
}

/* Cut only the tree. A member with one of these scores now exists only if the tree has it. */
static enum call_result cut_deferred(struct coll *k, uint64_t rank, uint64_t n)
{
	struct members first = { 0 }, last = { 0 };
	struct redis_sweep *s = &k->v.sweep;
	enum call_result res = both(zset_read(k, rank, 1, false, &first),
				    zset_read(k, rank + n - 1, 1, false, &last));

	res = res ?: tree_cut(order_of(k), rank, n);
	if (res || !first.n || !last.n)
		return res;
	removal_note(k);
	s->low = min_u64(s->low, score_encode(first.at->score));
	s->high = max_u64(s->high, score_encode(last.at->score));
	return coll_shrink(k, n);
}

enum call_result zset_cut(struct coll *k, uint64_t rank, uint64_t n, const char *event)
{
	struct members m = { 0 };
	enum call_result res;

	if (!n)
		return CALL_DONE;
	if (n == k->v.count && n >= CLEAR_AT_ONCE)
		return coll_clear(k, event);
	if (removal_defers(k, n))
		return cut_deferred(k, rank, n) ?: coll_save(k, event);
	if (n >= COPY_FROM && n > k->v.count - n)
		return cut_by_copy(k, rank, n) ?: coll_save(k, event);
	res = zset_read(k, rank, n, false, &m) ?: tree_cut(order_of(k), rank, n);
	for (size_t i = 0; i < m.n && !res; i++)
		res = name_del(k, m.at[i].name);
	return res ?: coll_shrink(k, n) ?: coll_save(k, event);
}

enum call_result zset_store(struct call *c, struct bytes key, struct members *m, const char *event)
{
	enum call_result res;
	struct coll k;

	if (!m->n)
		return key_drop(c, key, "del") ?: reply_int(c, 0);
	if (m->n >= (size_t)TXN_ITEMS_MAX) {
		c->work->status = -E2BIG;
		return CALL_WAIT;
	}
	members_sort_by_score(c, m);
	res = coll_replace(c, key, REDIS_ZSET, &k);
	for (size_t i = 0; i < m->n && !res; i++)
		res = zset_put(&k, m->at[i], NULL);
	return res ?: coll_save(&k, event) ?: reply_int(c, (int64_t)m->n);
}
