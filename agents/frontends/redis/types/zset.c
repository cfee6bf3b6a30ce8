// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands on single members of sorted sets, and those that pop. */
#include <frontends/redis/types/zset.h>

#include <math.h>

/* What ZADD has done so far. @applied: the options allowed the last change, to @score. */
struct zadd_result {
	int64_t added;
	int64_t changed;
	bool applied;
	double score;
};

static enum call_result add_one(struct coll *k, const struct zadd *o, struct member m,
				struct zadd_result *r)
{
	double old;
	bool found;
	enum call_result res = zset_score(k, m.name, &old, &found);

	/* Read the tree in the same round trips as the member. */
	if (res == CALL_WAIT)
		zset_prefetch(k, m);
	if (res || (found ? o->nx : o->xx))
		return res;
	if (found && o->incr)
		m.score += old;
	if (isnan(m.score))
		return call_error(k->c, "ERR resulting score is not a number (NaN)");
	if (found && ((o->lt && m.score >= old) || (o->gt && m.score <= old)))
		return CALL_DONE;
	r->applied = true;
	r->score = m.score;
	if (found && m.score == old)
		return CALL_DONE;
	r->added += !found;
	r->changed++;
	return zset_put(k, m, found ? &old : NULL);
}

enum call_result zset_add(struct call *c, const struct zadd *o, const struct members *m)
{
	struct zadd_result r = { 0 };
	struct coll k;
	enum call_result res = coll_open(c, c->argv[1], REDIS_ZSET, &k);

	if (!res && !o->xx)
		res = coll_ensure(&k, REDIS_ZSET);
	if (res)
		return res;
	for (size_t i = 0; i < m->n && k.v.type && !c->work->status; i++)
		res = both(res, add_one(&k, o, m->at[i], &r));
	if (r.changed && res != CALL_FAILED && k.v.count)
		res = both(res, coll_save(&k, o->incr ? "zincr" : "zadd"));
	if (res)
		return res;
	if (o->incr)
		return r.applied ? reply_double(c, r.score) : reply_null(c);
	return reply_int(c, o->ch ? r.changed : r.added);
}

static bool zadd_option(struct zadd *o, struct bytes arg)
{
	static const char *const names[] = { "nx", "xx", "gt", "lt", "ch", "incr", NULL };
	bool *flags[] = { &o->nx, &o->xx, &o->gt, &o->lt, &o->ch, &o->incr };
	int which = arg_choice(arg, names);

	if (which >= 0)
		*flags[which] = true;
	return which >= 0;
}

static enum call_result zadd(struct call *c, struct zadd o)
{
	enum call_result res = CALL_DONE;
	struct members m = { 0 };
	uint32_t at = 2;
	double score;

	while (at < c->argc && zadd_option(&o, c->argv[at]))
		at++;
	if (at == c->argc || (c->argc - at) % 2)
		return call_syntax(c);
	if (o.nx && o.xx)
		return call_error(c, "ERR XX and NX options at the same time are not compatible");
	if (o.nx + o.gt + o.lt > 1)
		return call_error(c, "ERR GT, LT, and/or NX options at the same time are not "
				     "compatible");
	if (o.incr && c->argc - at > 2)
		return call_error(c, "ERR INCR option supports a single increment-element pair");
	for (; at < c->argc && !res; at += 2) {
		res = arg_double(c, c->argv[at], &score, NULL);
		res = res ?: members_add(c, &m, c->argv[at + 1], score);
	}
	return res ?: zset_add(c, &o, &m);
}

static enum call_result cmd_zadd(struct call *c)
{
	return zadd(c, (struct zadd){ 0 });
}

static enum call_result cmd_zincrby(struct call *c)
{
	return zadd(c, (struct zadd){ .incr = true });
}

static enum call_result cmd_zrem(struct call *c)
{
	struct coll k;
	enum call_result res = coll_open(c, c->argv[1], REDIS_ZSET, &k);
	uint64_t before = k.v.count;

	if (res)
		return res;
	for (uint32_t i = 2; i < c->argc; i++) {
		struct member m = { .name = c->argv[i] };
		bool found;
		enum call_result one = zset_score(&k, m.name, &m.score, &found);

		res = both(res, one ?: found ? zset_del(&k, m) : CALL_DONE);
	}
	if (k.v.count != before)
		res = both(res, coll_save(&k, "zrem"));
	return res ?: reply_int(c, (int64_t)(before - k.v.count));
}

static enum call_result scores(struct call *c, bool array)
{
	struct coll k;
	enum call_result res = coll_open(c, c->argv[1], REDIS_ZSET, &k);
	double score;
	bool found;

	if (res)
		return res;
	if (array)
		resp_array(c->reply, c->argc - 2);
	for (uint32_t i = 2; i < c->argc; i++) {
		res = both(res, zset_score(&k, c->argv[i], &score, &found));
		if (!res)
			res = found ? reply_double(c, score) : reply_null(c);
	}
	return res;
}

static enum call_result cmd_zscore(struct call *c)
{
	return scores(c, false);
}

static enum call_result cmd_zmscore(struct call *c)
{
	return scores(c, true);
}

static enum call_result cmd_zcard(struct call *c)
{
	return coll_reply_count(c, REDIS_ZSET);
}

static enum call_result rank_of(struct call *c, bool reverse)
{
	struct member m = { .name = c->argv[2] };
	bool found = false;
	uint64_t rank = 0;
	struct coll k;
	enum call_result res = coll_open(c, c->argv[1], REDIS_ZSET, &k);

	res = res ?: zset_score(&k, m.name, &m.score, &found);
	if (res || !found)
		return res ?: reply_null(c);
	res = zset_rank(&k, m, &rank);
	return res ?: reply_int(c, (int64_t)(reverse ? k.v.count - 1 - rank : rank));
}

static enum call_result cmd_zrank(struct call *c)
{
	return rank_of(c, false);
}

static enum call_result cmd_zrevrank(struct call *c)
{
	return rank_of(c, true);
}

static enum call_result cmd_zrandmember(struct call *c)
{
	struct members m = { 0 };
	uint64_t *ranks;
	bool with_scores;
	int64_t count;
	struct coll k;
	size_t n;
	enum call_result res = arg_sample(c, "withscores", &count, &with_scores);

	res = res ?: coll_open(c, c->argv[1], REDIS_ZSET, &k);
	if (res)
		return res;
	ranks = ranks_sample(c, k.v.count, count, &n);
	if (!ranks)
		return CALL_WAIT;
	for (size_t i = 0; i < n && !c->work->status; i++)
		res = both(res, zset_read(&k, ranks[i], 1, false, &m));
	if (res || c->argc > 2)
		return res ?: reply_members(c, &m, with_scores);
	return m.n ? reply_bulk(c, m.at[0].name) : reply_null(c);
}

static enum call_result take(struct coll *k, bool max, uint64_t count, struct members *out)
{
	uint64_t n = min_u64(count, k->v.count), rank = max ? k->v.count - n : 0;

	return zset_read(k, rank, n, max, out) ?: zset_cut(k, rank, n, max ? "zpopmax" : "zpopmin");
}

static void reply_pair(struct call *c, const struct member *m)
{
	resp_bulk(c->reply, m->name);
	reply_double(c, m->score);
}

static enum call_result pop(struct call *c, bool max)
{
	enum call_result res = CALL_DONE;
	struct members m = { 0 };
	int64_t count = 1;
	struct coll k;

	if (c->argc > 3)
		return call_syntax(c);
	if (c->argc == 3)
		res = arg_count(c, c->argv[2], &count, NULL);
	res = res ?: coll_open(c, c->argv[1], REDIS_ZSET, &k);
	res = res ?: take(&k, max, (uint64_t)count, &m);
	if (res || c->argc == 3 || !m.n)
		return res ?: reply_members(c, &m, true);
	resp_array(c->reply, 2);
	reply_pair(c, m.at);
	return CALL_DONE;
}

static enum call_result cmd_zpopmin(struct call *c)
{
	return pop(c, false);
}

static enum call_result cmd_zpopmax(struct call *c)
{
	return pop(c, true);
}

static enum call_result blocking_pop(struct call *c, bool max)
{
	struct members m = { 0 };
	uint64_t timeout = 0;
	struct coll k;
	enum call_result res = arg_timeout(c, c->argv[c->argc - 1], true, &timeout);

	res = res ?: coll_open_first(c, 1, c->argc - 2, REDIS_ZSET, &k);
	res = res ?: take(&k, max, 1, &m);
	if (res || !m.n)
		return res ?: reply_null_array(c) ?: call_block(c, 1, c->argc - 2, timeout);
	resp_array(c->reply, 3);
	resp_bulk(c->reply, k.key);
	reply_pair(c, m.at);
	return CALL_DONE;
}

static enum call_result cmd_bzpopmin(struct call *c)
{
	return blocking_pop(c, false);
}

static enum call_result cmd_bzpopmax(struct call *c)
{
	return blocking_pop(c, true);
}

static enum call_result multi_pop(struct call *c, bool blocking)
{
	struct members m = { 0 };
	uint64_t timeout = 0;
	struct multi_pop o;
	struct coll k;
	enum call_result res = arg_multi_pop(c, 1 + blocking, "min", "max", &o);

	if (!res && blocking)
		res = arg_timeout(c, c->argv[1], true, &timeout);
	res = res ?: coll_open_first(c, o.first, o.keys, REDIS_ZSET, &k);
	res = res ?: take(&k, o.second, (uint64_t)o.count, &m);
	if (res)
		return res;
	if (!m.n) {
		resp_null_array(c->reply);
		return blocking ? call_block(c, o.first, o.keys, timeout) : CALL_DONE;
	}
	resp_array(c->reply, 2);
	resp_bulk(c->reply, k.key);
	resp_array(c->reply, m.n);
	for (size_t i = 0; i < m.n; i++) {
		resp_array(c->reply, 2);
		reply_pair(c, &m.at[i]);
	}
	return CALL_DONE;
}

static enum call_result cmd_zmpop(struct call *c)
{
	return multi_pop(c, false);
}

static enum call_result cmd_bzmpop(struct call *c)
{
	return multi_pop(c, true);
}

static const struct command commands[] = {
	COMMAND(zadd, -4, CMD_GROWS, 1, 1, 1),
	COMMAND(zincrby, 4, CMD_GROWS, 1, 1, 1),
	COMMAND(zrem, -3, CMD_WRITE, 1, 1, 1),
	COMMAND(zscore, 3, 0, 1, 1, 1),
	COMMAND(zmscore, -3, 0, 1, 1, 1),
	COMMAND(zcard, 2, 0, 1, 1, 1),
	COMMAND(zrank, 3, 0, 1, 1, 1),
	COMMAND(zrevrank, 3, 0, 1, 1, 1),
	COMMAND(zrandmember, -2, 0, 1, 1, 1),
	COMMAND(zpopmin, -2, CMD_WRITE, 1, 1, 1),
	COMMAND(zpopmax, -2, CMD_WRITE, 1, 1, 1),
	COMMAND(bzpopmin, -3, CMD_WRITE | CMD_BLOCKS, 1, -2, 1),
	COMMAND(bzpopmax, -3, CMD_WRITE | CMD_BLOCKS, 1, -2, 1),
	COMMAND_KEYS(zmpop, -4, CMD_WRITE, 0, keys_counted_at_1),
	COMMAND_KEYS(bzmpop, -5, CMD_WRITE | CMD_BLOCKS, 0, keys_counted_at_2),
};
COMMAND_GROUP(zset, commands);
