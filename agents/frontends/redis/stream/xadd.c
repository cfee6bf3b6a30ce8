// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands that add, delete and list the entries of a stream. */
#include <frontends/redis/stream/stream.h>

/* Blocks that one approximate trim removes at most, unless LIMIT says otherwise. */
#define TRIM_BLOCKS 100

enum strategy { NO_TRIM, MAXLEN, MINID };
enum id_kind { ID_EXPLICIT, ID_NEXT_SEQUENCE, ID_AUTOMATIC };

/* The arguments of XADD and XTRIM. @at is where parsing has got to. */
struct options {
	uint32_t at;
	enum strategy strategy;
	bool approximate;
	int64_t length;
	stream_id min;
	int64_t limit;
	bool no_create;
	enum id_kind kind;
	stream_id id;
};

static enum call_result arg_size(struct call *c, struct bytes arg, const char *name, int64_t *out)
{
	enum call_result res = arg_int(c, arg, out);

	if (!res && *out < 0)
		return call_errorf(c, "ERR The %s argument must be >= 0.", name);
	return res;
}

static enum call_result threshold_parse(struct call *c, struct options *o)
{
	struct bytes next = c->argv[o->at + 1];

	if (o->strategy)
		return call_error(c, "ERR syntax error, MAXLEN and MINID options at the same time "
				     "are not compatible");
	o->strategy = arg_is(c->argv[o->at], "maxlen") ? MAXLEN : MINID;
	if (o->at + 2 < c->argc && (arg_is(next, "~") || arg_is(next, "="))) {
		o->approximate = arg_is(next, "~");
		o->at++;
	}
	next = c->argv[++o->at];
	return o->strategy == MAXLEN ? arg_size(c, next, "MAXLEN", &o->length) :
				       arg_id(c, next, &o->min);
}

static enum call_result new_id_parse(struct call *c, struct bytes arg, struct options *o)
{
	if (arg_is(arg, "*")) {
		o->kind = ID_AUTOMATIC;
		return CALL_DONE;
	}
	if (arg.len > 2 && memchr(arg.data, '-', arg.len) == arg.data + arg.len - 2 &&
	    arg.data[arg.len - 1] == '*') {
		o->kind = ID_NEXT_SEQUENCE;
		arg.len -= 2;
	}
	return arg_id(c, arg, &o->id);
}

static enum call_result options_parse(struct call *c, bool add, struct options *o)
{
	enum call_result res = CALL_DONE;
	bool done = false;

	for (*o = (struct options){ .at = 2, .limit = -1 }; o->at < c->argc && !res && !done;
	     o->at++) {
		struct bytes arg = c->argv[o->at];
		bool more = o->at + 1 < c->argc;

		if (more && (arg_is(arg, "maxlen") || arg_is(arg, "minid"))) {
			res = threshold_parse(c, o);
		} else if (more && arg_is(arg, "limit")) {
			res = arg_size(c, c->argv[++o->at], "LIMIT", &o->limit);
		} else if (add && arg_is(arg, "nomkstream")) {
			o->no_create = true;
		} else {
			res = add ? new_id_parse(c, arg, o) : call_syntax(c);
			done = true;
		}
	}
	if (res)
		return res;
	if (o->limit > 0 && !o->strategy)
		return call_error(c, "ERR syntax error, LIMIT cannot be used without specifying a "
				     "trimming strategy");
	if (!add && !o->strategy)
		return call_error(
			c, "ERR syntax error, XTRIM must be called with a trimming strategy");
	if (o->limit >= 0 && !o->approximate)
		return call_error(c, "ERR syntax error, LIMIT cannot be used without the special ~ "
				     "option");
	return CALL_DONE;
}

static enum call_result account_removal(struct stream *s, uint64_t n)
{
	if (n > stream_length(s) || n >= s->k.v.count)
		return call_damaged(s->k.c);
	s->k.v.head -= n;
	return coll_shrink(&s->k, n);
}

/* Round @n entries down to the end of a block. As in Redis, blocks count from the first XADD. */
static uint64_t whole_blocks(const struct stream *s, uint64_t n, int64_t limit)
{
	uint64_t block = stream_block(s->k.c->r), length = stream_length(s);

	if (limit)
		n = min_u64(n, limit < 0 ? TRIM_BLOCKS * block : (uint64_t)limit);
	if (n == length)
		return n;
	return n - min_u64(n, (s->added - length + n) % block);
}

static enum call_result trim(struct stream *s, const struct options *o, uint64_t *n)
{
	uint64_t length = stream_length(s);
	enum call_result res = CALL_DONE;
	uint8_t key[ID_LEN];

	*n = 0;
	if (o->strategy == MAXLEN)
		*n = length - min_u64(length, (uint64_t)o->length);
	else if (o->strategy == MINID)
		res = tree_rank(stream_entries(s), id_key(key, o->min), n);
	if (res)
		return res;
	if (o->approximate)
		*n = whole_blocks(s, *n, o->limit);
	return tree_cut(stream_entries(s), 0, *n) ?: *n ? account_removal(s, *n) : CALL_DONE;
}

static enum call_result next_id(struct call *c, const struct stream *s, struct options *o)
{
	if (s->last == ID_MAX)
		return call_error(c, "ERR The stream has exhausted the last possible ID, unable to "
				     "add more items");
	if (o->kind == ID_AUTOMATIC) {
		o->id = id_make(c->work->now_ms, 0);
		o->id = o->id > s->last ? o->id : s->last + 1;
	} else if (o->kind == ID_NEXT_SEQUENCE && o->id >> 64 == (s->last + 1) >> 64) {
		o->id = s->last + 1;
	}
	if (o->id <= s->last)
		return call_error(c, "ERR The ID specified in XADD is equal or smaller than the "
				     "target stream top item");
	return CALL_DONE;
}

static enum call_result cmd_xadd(struct call *c)
{
	uint8_t key[ID_LEN];
	uint64_t trimmed = 0;
	struct options o;
	struct stream s;
	enum call_result res = options_parse(c, true, &o);

	if (res || o.at == c->argc || (c->argc - o.at) % 2)
		return res ?: call_arguments(c);
	if (o.kind == ID_EXPLICIT && !o.id)
		return call_error(c, "ERR The ID specified in XADD must be greater than 0-0");
	res = stream_open(c, c->argv[1], &s);
	/* Read the root in the same round trip as the state. */
	if (res == CALL_WAIT)
		tree_rank(stream_entries(&s), id_key(key, ID_MAX), &trimmed);
	if (res || (!s.k.v.type && o.no_create))
		return res ?: reply_null(c);
	res = next_id(c, &s, &o) ?: stream_ensure(&s);
	res = res ?: stream_append(&s, o.id, c->argv + o.at, c->argc - o.at);
	s.last = o.id;
	s.added++;
	res = res ?: trim(&s, &o, &trimmed) ?: stream_save(&s, "xadd");
	if (!res && trimmed)
		coll_notify(&s.k, "xtrim");
	return res ?: reply_id(c, o.id);
}

static enum call_result cmd_xtrim(struct call *c)
{
	struct options o;
	struct stream s;
	uint64_t n = 0;
	enum call_result res = options_parse(c, false, &o) ?: stream_open(c, c->argv[1], &s);

	res = res ?: trim(&s, &o, &n);
	if (!res && n)
		res = stream_save(&s, "xtrim");
	return res ?: reply_int(c, (int64_t)n);
}

static enum call_result cmd_xdel(struct call *c)
{
	uint8_t key[ID_LEN];
	struct stream s;
	uint64_t n = 0;
	stream_id id;
	bool found;
	enum call_result res = stream_open(c, c->argv[1], &s);

	for (uint32_t i = 2; i < c->argc && !res && s.k.v.type; i++)
		res = arg_id(c, c->argv[i], &id);
	if (res)
		return res;
	for (uint32_t i = 2; i < c->argc && id_parse(c->argv[i], 0, &id); i++) {
		res = both(res, tree_del(stream_entries(&s), id_key(key, id), &found));
		n += found;
		if (found && id > s.deleted)
			s.deleted = id;
	}
	if (!res && n)
		res = account_removal(&s, n) ?: stream_save(&s, "xdel");
	return res ?: reply_int(c, (int64_t)n);
}

static enum call_result setid_options(struct call *c, stream_id id, int64_t *added,
				      stream_id *deleted)
{
	enum call_result res = CALL_DONE;

	for (uint32_t i = 3; i < c->argc && !res; i += 2) {
		if (i + 1 < c->argc && arg_is(c->argv[i], "entriesadded")) {
			res = arg_int(c, c->argv[i + 1], added);
			if (!res && *added < 0)
				res = call_error(c, "ERR entries_added must be positive");
		} else if (i + 1 < c->argc && arg_is(c->argv[i], "maxdeletedid")) {
			res = arg_id(c, c->argv[i + 1], deleted);
			if (!res && id < *deleted)
				res = call_error(c,
						 "ERR The ID specified in XSETID is smaller than "
						 "the provided max_deleted_entry_id");
		} else {
			res = call_syntax(c);
		}
	}
	return res;
}

static enum call_result cmd_xsetid(struct call *c)
{
	struct entries top = { 0 };
	stream_id id, deleted = 0;
	int64_t added = -1;
	struct stream s;
	enum call_result res = arg_id(c, c->argv[2], &id) ?: setid_options(c, id, &added, &deleted);

	res = res ?: stream_open(c, c->argv[1], &s);
	res = res ?: ids_range(stream_entries(&s), 0, ID_MAX, 1, true, &top);
	if (res || !s.k.v.type)
		return res ?: call_no_key(c);
	if (top.n && id < id_load(top.at[0].key.data))
		return call_error(c, "ERR The ID specified in XSETID is smaller than the target "
				     "stream top item");
	if (added >= 0 && (uint64_t)added < stream_length(&s))
		return call_error(c,
				  "ERR The entries_added specified in XSETID is smaller than the "
				  "target stream length");
	s.last = id;
	s.added = added < 0 ? s.added : (uint64_t)added;
	s.deleted = deleted ?: s.deleted;
	return stream_save(&s, "xsetid") ?: reply_ok(c);
}

static enum call_result cmd_xlen(struct call *c)
{
	struct coll k;

	return coll_open(c, c->argv[1], REDIS_STREAM, &k) ?: reply_int(c, (int64_t)k.v.head);
}

static enum call_result range(struct call *c, bool reverse)
{
	struct entries e = { 0 };
	stream_id from, to = 0;
	int64_t count = INT64_MAX;
	struct stream s;
	enum call_result res = arg_id_bound(c, c->argv[2 + reverse], false, &from);

	res = res ?: arg_id_bound(c, c->argv[3 - reverse], true, &to);
	for (uint32_t i = 4; i < c->argc && !res; i += 2) {
		if (i + 1 == c->argc || !arg_is(c->argv[i], "count"))
			return call_syntax(c);
		res = arg_int(c, c->argv[i + 1], &count);
	}
	res = res ?: coll_open(c, c->argv[1], REDIS_STREAM, &s.k);
	if (res || (s.k.v.type && count <= 0))
		return res ?: reply_null_array(c);
	res = ids_range(stream_entries(&s), from, to, (uint64_t)count, reverse, &e);
	return res ?: reply_entries(c, &e);
}

static enum call_result cmd_xrange(struct call *c)
{
	return range(c, false);
}

static enum call_result cmd_xrevrange(struct call *c)
{
	return range(c, true);
}

static const struct command commands[] = {
	COMMAND(xadd, -5, CMD_GROWS, 1, 1, 1), COMMAND(xtrim, -4, CMD_WRITE, 1, 1, 1),
	COMMAND(xdel, -3, CMD_WRITE, 1, 1, 1), COMMAND(xsetid, -3, CMD_WRITE, 1, 1, 1),
	COMMAND(xlen, 2, 0, 1, 1, 1),	       COMMAND(xrange, -4, 0, 1, 1, 1),
	COMMAND(xrevrange, -4, 0, 1, 1, 1),
};
COMMAND_GROUP(xadd, commands);
