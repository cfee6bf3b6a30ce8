// SPDX-License-Identifier: GPL-2.0-or-later
/* Collections: a header under the client's key, and elements under the header's id. */
#include <frontends/redis/types/types.h>

#include <common/base/size.h>

#define ARRAY_FIRST 8

void *call_alloc(struct call *c, size_t n, size_t size)
{
	size_t bytes = size_mul(n, size);

	if (bytes > WORK_MEM_MAX) {
		c->work->status = -E2BIG;
		return NULL;
	}
	return work_spend(c->work, bytes) ? work_mem(c->work, &c->work->scratch, bytes) : NULL;
}

void *call_grow(struct call *c, void *array, size_t n, size_t *cap, size_t size)
{
	size_t want = n ? 2 * n : ARRAY_FIRST;
	void *larger;

	if (n < *cap)
		return work_spend(c->work, EFFORT_ENTRY) ? array : NULL;
	larger = call_alloc(c, want, size);
	if (!larger)
		return NULL;
	bytes_put(larger, bytes_of(array, n * size));
	*cap = want;
	return larger;
}

enum call_result entries_add(struct call *c, struct entries *e, struct bytes key,
			     struct bytes value)
{
	struct entry *at = call_grow(c, e->at, e->n, &e->cap, sizeof(*at));

	if (!at)
		return CALL_WAIT;
	e->at = at;
	e->at[e->n++] = (struct entry){ key, value };
	return CALL_DONE;
}

void entries_reverse(struct entries *e)
{
	for (size_t i = 0; i < e->n / 2; i++) {
		struct entry swap = e->at[i];

		e->at[i] = e->at[e->n - 1 - i];
		e->at[e->n - 1 - i] = swap;
	}
}

enum call_result keys_fetch(struct call *c, uint32_t first, uint32_t n, uint32_t step)
{
	enum call_result res = CALL_DONE;
	struct redis_value v;

	for (uint32_t i = 0; i < n; i += step) {
		/* The hit or miss counts when the command loads the key again. */
		c->work->effects.looked_up = c->argv[first + i].data;
		res = both(res, key_load(c, c->argv[first + i], &v));
	}
	c->work->effects.looked_up = NULL;
	return res;
}

enum call_result key_drop(struct call *c, struct bytes key, const char *event)
{
	struct redis_value v;
	enum call_result res = key_stat(c, key, &v);

	if (res || !v.type)
		return res;
	if (event)
		call_notify(c, NOTIFY_GENERIC, event, key);
	return key_remove(c, key, &v);
}

enum call_result key_set_string(struct call *c, struct bytes key, struct bytes value)
{
	struct redis_value old, v = { .type = REDIS_STRING, .str = value };
	enum call_result res = key_stat(c, key, &old);

	if (!res && old.type > REDIS_STRING)
		res = key_remove(c, key, &old);
	return res ?: key_store(c, key, &v);
}

enum call_result coll_open(struct call *c, struct bytes key, enum redis_type type, struct coll *k)
{
	*k = (struct coll){ .c = c, .key = key };
	return key_load(c, key, &k->v) ?: key_check_type(c, &k->v, type);
}

enum call_result coll_open_first(struct call *c, uint32_t first, uint32_t n, enum redis_type type,
				 struct coll *k)
{
	enum call_result res = keys_fetch(c, first, n, 1);
	struct redis_value v;

	*k = (struct coll){ .c = c };
	for (uint32_t i = first; i < first + n && !res; i++) {
		res = key_load(c, c->argv[i], &v);
		if (!res && v.type && (v.type == type || !call_was_blocked(c)))
			return coll_open(c, c->argv[i], type, k);
	}
	return res;
}

enum call_result coll_ensure(struct coll *k, enum redis_type type)
{
	if (k->v.type)
		return CALL_DONE;
	key_begin(k->c, &k->v, type);
	k->fresh = true;
	return CALL_DONE;
}

enum call_result coll_replace(struct call *c, struct bytes key, enum redis_type type,
			      struct coll *k)
{
	*k = (struct coll){ .c = c, .key = key };
	return key_drop(c, key, NULL) ?: coll_ensure(k, type);
}

void coll_notify(const struct coll *k, const char *event)
{
	static const enum notify_class classes[] = {
		[REDIS_HASH] = NOTIFY_HASH,	[REDIS_LIST] = NOTIFY_LIST,
		[REDIS_SET] = NOTIFY_SET,	[REDIS_ZSET] = NOTIFY_ZSET,
		[REDIS_STREAM] = NOTIFY_STREAM,
	};

	if (event)
		call_notify(k->c, classes[k->v.type], event, k->key);
}

enum call_result coll_save(struct coll *k, const char *event)
{
	enum call_result res = key_store(k->c, k->key, &k->v);

	coll_notify(k, event);
	if (!k->v.count)
		call_notify(k->c, NOTIFY_GENERIC, "del", k->key);
	return res;
}

enum call_result coll_clear(struct coll *k, const char *event)
{
	coll_notify(k, event);
	call_notify(k->c, NOTIFY_GENERIC, "del", k->key);
	return key_remove(k->c, k->key, &k->v);
}

enum call_result coll_shrink(struct coll *k, uint64_t n)
{
	if (k->v.count < n)
		return call_damaged(k->c);
	k->v.count -= n;
	return CALL_DONE;
}

enum call_result coll_reply_count(struct call *c, enum redis_type type)
{
	struct coll k;

	return coll_open(c, c->argv[1], type, &k) ?: reply_int(c, (int64_t)k.v.count);
}

enum call_result coll_del_arguments(struct call *c, enum redis_type type, const char *event)
{
	struct coll k;
	enum call_result res = coll_open(c, c->argv[1], type, &k);
	uint64_t before = k.v.count;

	if (res)
		return res;
	for (uint32_t i = 2; i < c->argc; i++)
		res = both(res, coll_del(&k, c->argv[i]));
	if (!res && k.v.count != before)
		res = coll_save(&k, event);
	return res ?: reply_int(c, (int64_t)(before - k.v.count));
}
