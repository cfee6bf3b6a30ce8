// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands on ranges of sorted sets. Every kind of range is first converted to ranks. */
#include <frontends/redis/types/zset.h>

enum range_kind { BY_ANY, BY_RANK, BY_SCORE, BY_NAME };
enum direction { ANY_DIRECTION, FORWARD, BACKWARD };

/* One end of a range, in the form of its kind. @text is the argument. */
struct bound {
	struct bytes text;
	int64_t index;
	struct score_bound score;
};

struct range {
	enum range_kind kind;
	enum direction direction;
	struct bound end[2];
	int64_t offset;
	int64_t limit;
	bool scores;
	/* The result: ranks in ascending order. */
	uint64_t first;
	uint64_t n;
};

static enum call_result bound_parse(struct call *c, enum range_kind kind, struct bound *b)
{
	uint8_t first = b->text.len ? b->text.data[0] : 0;

	if (kind == BY_RANK)
		return arg_int(c, b->text, &b->index);
	if (kind == BY_SCORE) {
		b->score.exclusive = first == '(';
		if (double_parse_loose(bytes_from(b->text, b->score.exclusive), &b->score.score))
			return CALL_DONE;
		return call_error(c, "ERR min or max is not a float");
	}
	if (first == '(' || first == '[' || (b->text.len == 1 && (first == '-' || first == '+')))
		return CALL_DONE;
	return call_error(c, "ERR min or max not valid string range item");
}

static enum call_result bound_rank(struct coll *k, const struct range *r, bool upper,
				   uint64_t *rank)
{
	const struct bound *b = &r->end[upper];

	if (r->kind == BY_SCORE)
		return zset_score_rank(k, b->score, upper, rank);
	if (b->text.data[0] == '-' || b->text.data[0] == '+') {
		*rank = b->text.data[0] == '+' ? k->v.count : 0;
		return CALL_DONE;
	}
	return zset_name_rank(k, bytes_from(b->text, 1), upper == (b->text.data[0] == '['), rank);
}

/* Open the key at argument @at, and resolve the range in the two arguments after it. */
static enum call_result range_open(struct call *c, uint32_t at, struct range *r, struct coll *k)
{
	bool backward = r->direction == BACKWARD, swap = backward && r->kind != BY_RANK;
	uint64_t end = 0, skip;
	enum call_result res;

	r->end[swap].text = c->argv[at + 1];
	r->end[!swap].text = c->argv[at + 2];
	res = bound_parse(c, r->kind, &r->end[0]) ?: bound_parse(c, r->kind, &r->end[1]);
	res = res ?: coll_open(c, c->argv[at], REDIS_ZSET, k);
	if (res || !k->v.type)
		return res;
	if (r->kind == BY_RANK) {
		r->n = index_range(r->end[0].index, r->end[1].index, k->v.count, &r->first);
		if (backward)
			r->first = k->v.count - r->first - r->n;
		return CALL_DONE;
	}
	res = both(bound_rank(k, r, false, &r->first), bound_rank(k, r, true, &end));
	if (res || end <= r->first)
		return res;
	/* As unsigned numbers, a negative offset skips everything and a negative limit is none. */
	skip = min_u64((uint64_t)r->offset, end - r->first);
	r->n = min_u64((uint64_t)r->limit, end - r->first - skip);
	r->first = backward ? end - skip - r->n : r->first + skip;
	return CALL_DONE;
}

static enum call_result range_options(struct call *c, uint32_t at, bool store, struct range *r)
{
	enum call_result res = CALL_DONE;

	for (; at < c->argc && !res; at++) {
		struct bytes arg = c->argv[at];

		if (!store && arg_is(arg, "withscores")) {
			r->scores = true;
		} else if (arg_is(arg, "limit") && at + 2 < c->argc) {
			res = arg_int(c, c->argv[at + 1], &r->offset);
			res = res ?: arg_int(c, c->argv[at + 2], &r->limit);
			at += 2;
		} else if (!r->direction && arg_is(arg, "rev")) {
			r->direction = BACKWARD;
		} else if (!r->kind && arg_is(arg, "bylex")) {
			r->kind = BY_NAME;
		} else if (!r->kind && arg_is(arg, "byscore")) {
			r->kind = BY_SCORE;
		} else {
			res = call_syntax(c);
		}
	}
	if (res)
		return res;
	r->kind = r->kind ?: BY_RANK;
	if (r->limit != -1 && r->kind == BY_RANK)
		return call_error(c,
				  "ERR syntax error, LIMIT is only supported in combination with "
				  "either BYSCORE or BYLEX");
	if (r->scores && r->kind == BY_NAME)
		return call_error(c, "ERR syntax error, WITHSCORES not supported in combination "
				     "with BYLEX");
	return CALL_DONE;
}

static enum call_result range_read(struct call *c, bool store, enum range_kind kind,
				   enum direction direction)
{
	struct range r = { .kind = kind, .direction = direction, .limit = -1 };
	struct members m = { 0 };
	struct coll k;
	enum call_result res = range_options(c, 4 + store, store, &r);

	res = res ?: range_open(c, 1 + store, &r, &k);
	res = res ?: zset_read(&k, r.first, r.n, r.direction == BACKWARD, &m);
	if (res)
		return res;
	return store ? zset_store(c, c->argv[1], &m, "zrangestore") :
		       reply_members(c, &m, r.scores);
}

static enum call_result cmd_zrange(struct call *c)
{
	return range_read(c, false, BY_ANY, ANY_DIRECTION);
}

static enum call_result cmd_zrangestore(struct call *c)
{
	return keys_fetch(c, 1, 2, 1) ?: range_read(c, true, BY_ANY, ANY_DIRECTION);
}

static enum call_result cmd_zrevrange(struct call *c)
{
	return range_read(c, false, BY_RANK, BACKWARD);
}

static enum call_result cmd_zrangebyscore(struct call *c)
{
	return range_read(c, false, BY_SCORE, FORWARD);
}

static enum call_result cmd_zrevrangebyscore(struct call *c)
{
	return range_read(c, false, BY_SCORE, BACKWARD);
}

static enum call_result cmd_zrangebylex(struct call *c)
{
	return range_read(c, false, BY_NAME, FORWARD);
}

static enum call_result cmd_zrevrangebylex(struct call *c)
{
	return range_read(c, false, BY_NAME, BACKWARD);
}

/* Reply with the size of a range. With @event, delete it. */
static enum call_result range_count(struct call *c, enum range_kind kind, const char *event)
{
	struct range r = { .kind = kind, .limit = -1 };
	struct coll k;
	enum call_result res = range_open(c, 1, &r, &k);

	if (!res && event)
		res = zset_cut(&k, r.first, r.n, event);
	return res ?: reply_int(c, (int64_t)r.n);
}

static enum call_result cmd_zcount(struct call *c)
{
	return range_count(c, BY_SCORE, NULL);
}

static enum call_result cmd_zlexcount(struct call *c)
{
	return range_count(c, BY_NAME, NULL);
}

static enum call_result cmd_zremrangebyrank(struct call *c)
{
	return range_count(c, BY_RANK, "zremrangebyrank");
}

static enum call_result cmd_zremrangebyscore(struct call *c)
{
	return range_count(c, BY_SCORE, "zremrangebyscore");
}

static enum call_result cmd_zremrangebylex(struct call *c)
{
	return range_count(c, BY_NAME, "zremrangebylex");
}

static const struct command commands[] = {
	COMMAND(zrange, -4, 0, 1, 1, 1),
	COMMAND(zrangestore, -5, CMD_GROWS | CMD_TO_FIRST, 1, 2, 1),
	COMMAND(zrevrange, -4, 0, 1, 1, 1),
	COMMAND(zrangebyscore, -4, 0, 1, 1, 1),
	COMMAND(zrevrangebyscore, -4, 0, 1, 1, 1),
	COMMAND(zrangebylex, -4, 0, 1, 1, 1),
	COMMAND(zrevrangebylex, -4, 0, 1, 1, 1),
	COMMAND(zcount, 4, 0, 1, 1, 1),
	COMMAND(zlexcount, 4, 0, 1, 1, 1),
	COMMAND(zremrangebyrank, 4, CMD_WRITE, 1, 1, 1),
	COMMAND(zremrangebyscore, 4, CMD_WRITE, 1, 1, 1),
	COMMAND(zremrangebylex, 4, CMD_WRITE, 1, 1, 1),
};
COMMAND_GROUP(zset_range, commands);
