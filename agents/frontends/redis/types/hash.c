// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands on hashes. Each field is an item. */
#include <frontends/redis/types/types.h>

#include <math.h>

static enum call_result set_fields(struct call *c, bool count)
{
	enum call_result res;
	uint64_t before;
	struct coll k;

	if (c->argc % 2)
		return call_arguments(c);
	res = coll_open(c, c->argv[1], REDIS_HASH, &k) ?: coll_ensure(&k, REDIS_HASH);
	if (res)
		return res;
	before = k.v.count;
	for (uint32_t i = 2; i < c->argc; i += 2)
		res = both(res, coll_put(&k, c->argv[i], c->argv[i + 1]));
	res = res ?: coll_save(&k, "hset");
	return res ?: count ? reply_int(c, (int64_t)(k.v.count - before)) : reply_ok(c);
}

static enum call_result cmd_hset(struct call *c)
{
	return set_fields(c, true);
}

static enum call_result cmd_hmset(struct call *c)
{
	return set_fields(c, false);
}

/* Open argument 1, and read the field in argument 2. */
static enum call_result field_get(struct call *c, struct coll *k, struct item **item)
{
	*item = NULL;
	return coll_open(c, c->argv[1], REDIS_HASH, k) ?: coll_get(k, c->argv[2], item);
}

static enum call_result field_stat(struct call *c, struct coll *k, struct item **item)
{
	*item = NULL;
	return coll_open(c, c->argv[1], REDIS_HASH, k) ?: coll_stat(k, c->argv[2], item);
}

static enum call_result field_set(struct coll *k, struct bytes value, const char *event)
{
	return coll_ensure(k, REDIS_HASH)		 ?:
		       coll_put(k, k->c->argv[2], value) ?:
							   coll_save(k, event);
}

static enum call_result cmd_hsetnx(struct call *c)
{
	struct item *item;
	struct coll k;
	enum call_result res = field_stat(c, &k, &item);

	if (!res && !item)
		res = field_set(&k, c->argv[3], "hset");
	return res ?: reply_int(c, !item);
}

static enum call_result cmd_hdel(struct call *c)
{
	return coll_del_arguments(c, REDIS_HASH, "hdel");
}

static enum call_result cmd_hincrby(struct call *c)
{
	char text[INT_TEXT_MAX];
	struct item *item = NULL;
	int64_t by, n = 0;
	struct coll k;
	enum call_result res = arg_int(c, c->argv[3], &by) ?: field_get(c, &k, &item);

	if (res)
		return res;
	if (item && !resp_number(item->now, &n))
		return call_error(c, "ERR hash value is not an integer");
	if (__builtin_add_overflow(n, by, &n))
		return call_error(c, "ERR increment or decrement would overflow");
	return field_set(&k, int_text(text, n), "hincrby") ?: reply_int(c, n);
}

static enum call_result cmd_hincrbyfloat(struct call *c)
{
	char text[FLOAT_TEXT_MAX];
	long double by, n = 0;
	struct item *item;
	struct bytes sum;
	struct coll k;
	enum call_result res = arg_long_double(c, c->argv[3], &by, NULL);

	if (res || isinf(by))
		return res ?: call_error(c, "ERR value is NaN or Infinity");
	res = field_get(c, &k, &item);
	if (item)
		res = arg_long_double(c, item->now, &n, "ERR hash value is not a float");
	if (res)
		return res;
	if (!isfinite(n + by))
		return call_error(c, "ERR increment would produce NaN or Infinity");
	sum = float_text(text, n + by);
	return field_set(&k, sum, "hincrbyfloat") ?: reply_bulk(c, sum);
}

static enum call_result cmd_hget(struct call *c)
{
	struct item *item;
	struct coll k;

	return field_get(c, &k, &item) ?: item ? reply_bulk(c, item->now) : reply_null(c);
}

static enum call_result cmd_hexists(struct call *c)
{
	struct item *item;
	struct coll k;

	return field_stat(c, &k, &item) ?: reply_int(c, item != NULL);
}

static enum call_result cmd_hstrlen(struct call *c)
{
	struct item *item;
	struct coll k;

	return field_stat(c, &k, &item) ?: reply_int(c, item ? (int64_t)item_len(item) : 0);
}

static enum call_result cmd_hmget(struct call *c)
{
	struct item *item;
	struct coll k;
	enum call_result res = coll_open(c, c->argv[1], REDIS_HASH, &k);

	if (res)
		return res;
	resp_array(c->reply, c->argc - 2);
	for (uint32_t i = 2; i < c->argc; i++) {
		res = both(res, coll_get(&k, c->argv[i], &item));
		if (!res)
			res = item ? reply_bulk(c, item->now) : reply_null(c);
	}
	return res;
}

/* All elements, in the order of their bytes. */
static enum call_result show(struct call *c, bool fields, bool values)
{
	struct entries e = { 0 };
	struct coll k;
	enum call_result res = coll_open(c, c->argv[1], REDIS_HASH, &k);

	k.fields_only = !values;
	res = res ?: coll_all(&k, &e);
	if (res)
		return res;
	if (fields && values)
		resp_map(c->reply, e.n);
	else
		resp_array(c->reply, e.n);
	for (size_t i = 0; i < e.n; i++) {
		if (fields)
			reply_bulk(c, e.at[i].key);
		if (values)
			reply_bulk(c, e.at[i].value);
	}
	return CALL_DONE;
}

static enum call_result cmd_hgetall(struct call *c)
{
	return show(c, true, true);
}

static enum call_result cmd_hkeys(struct call *c)
{
	return show(c, true, false);
}

static enum call_result cmd_hvals(struct call *c)
{
	return show(c, false, true);
}

static enum call_result cmd_hlen(struct call *c)
{
	return coll_reply_count(c, REDIS_HASH);
}

static enum call_result cmd_hrandfield(struct call *c)
{
	struct entries e = { 0 };
	bool values, pairs;
	int64_t count;
	struct coll k;
	enum call_result res = arg_sample(c, "withvalues", &count, &values);

	res = res ?: coll_open(c, c->argv[1], REDIS_HASH, &k);
	k.fields_only = !values;
	res = res ?: coll_sample(&k, count, &e);
	if (res || c->argc == 2)
		return res ?: e.n ? reply_bulk(c, e.at[0].key) : reply_null(c);
	pairs = values && c->reply->proto > 2;
	resp_array(c->reply, values && !pairs ? 2 * e.n : e.n);
	for (size_t i = 0; i < e.n; i++) {
		if (pairs)
			resp_array(c->reply, 2);
		reply_bulk(c, e.at[i].key);
		if (values)
			reply_bulk(c, e.at[i].value);
	}
	return CALL_DONE;
}

static const struct command commands[] = {
	COMMAND(hset, -4, CMD_GROWS, 1, 1, 1),
	COMMAND(hmset, -4, CMD_GROWS, 1, 1, 1),
	COMMAND(hsetnx, 4, CMD_GROWS, 1, 1, 1),
	COMMAND(hincrby, 4, CMD_GROWS, 1, 1, 1),
	COMMAND(hincrbyfloat, 4, CMD_GROWS, 1, 1, 1),
	COMMAND(hdel, -3, CMD_WRITE, 1, 1, 1),
	COMMAND(hget, 3, 0, 1, 1, 1),
	COMMAND(hmget, -3, 0, 1, 1, 1),
	COMMAND(hgetall, 2, 0, 1, 1, 1),
	COMMAND(hkeys, 2, 0, 1, 1, 1),
	COMMAND(hvals, 2, 0, 1, 1, 1),
	COMMAND(hlen, 2, 0, 1, 1, 1),
	COMMAND(hexists, 3, 0, 1, 1, 1),
	COMMAND(hstrlen, 3, 0, 1, 1, 1),
	COMMAND(hrandfield, -2, 0, 1, 1, 1),
};
COMMAND_GROUP(hash, commands);
