// SPDX-License-Identifier: GPL-2.0-or-later
/* XREAD and XREADGROUP. */
#include <frontends/redis/stream/stream.h>

/* One stream of the command. @history: the consumer's pending entries are read again. */
struct source {
	stream_id after;
	bool history;
	struct entries entries;
};

struct read {
	struct call *c;
	bool grouped;
	bool blocks;
	bool no_ack;
	uint64_t timeout;
	int64_t count;
	/* The group's name, followed by the consumer's. */
	const struct bytes *group;
	uint32_t first;
	uint32_t n;
	struct source *source;
};

static uint32_t read_keys(uint32_t argc, const struct bytes *argv, uint32_t *first)
{
	for (uint32_t i = 1; i < argc; i++) {
		if (arg_is(argv[i], "streams")) {
			*first = i + 1;
			return (argc - *first) / 2;
		}
		if (arg_is(argv[i], "group"))
			i += 2;
		else if (!arg_is(argv[i], "noack"))
			i++;
	}
	return 0;
}

static enum call_result only_for_groups(struct read *r, const char *option)
{
	if (r->grouped)
		return CALL_DONE;
	return call_errorf(
		r->c,
		"ERR The %s option is only supported by XREADGROUP. You called XREAD instead.",
		option);
}

static enum call_result options_parse(struct read *r)
{
	enum call_result res = CALL_DONE;
	struct call *c = r->c;

	for (uint32_t i = 1; i < c->argc && !res && !r->first; i++) {
		struct bytes arg = c->argv[i];
		uint32_t left = c->argc - i - 1;

		if (left && arg_is(arg, "block")) {
			r->blocks = true;
			res = arg_timeout(c, c->argv[++i], false, &r->timeout);
		} else if (left && arg_is(arg, "count")) {
			res = arg_int(c, c->argv[++i], &r->count);
			r->count = r->count < 0 ? 0 : r->count;
		} else if (left && arg_is(arg, "streams")) {
			if (left % 2)
				return call_error(c,
						  "ERR Unbalanced XREAD list of streams: for each "
						  "stream key an ID or '$' must be specified.");
			r->first = i + 1;
			r->n = left / 2;
		} else if (left >= 2 && arg_is(arg, "group")) {
			res = only_for_groups(r, "GROUP");
			r->group = &c->argv[i + 1];
			i += 2;
		} else if (arg_is(arg, "noack")) {
			res = only_for_groups(r, "NOACK");
			r->no_ack = true;
		} else {
			res = call_syntax(c);
		}
	}
	if (res || !r->first)
		return res ?: call_syntax(c);
	if (r->grouped && !r->group)
		return call_error(c, "ERR Missing GROUP option for XREADGROUP");
	return CALL_DONE;
}

/* A reader that has blocked passes over a key of another type. */
static enum call_result source_open(struct read *r, uint32_t i, struct stream *s, struct group *g)
{
	struct call *c = r->c;
	struct bytes key = c->argv[r->first + i];
	bool blocked = call_was_blocked(c), found;
	struct redis_value v;
	enum call_result res = key_load(c, key, &v);

	*s = (struct stream){ .k.c = c };
	if (!res && (v.type == REDIS_STREAM || !blocked))
		res = stream_open(c, key, s);
	if (res == CALL_FAILED || !r->group)
		return res;
	res = both(res, xgroup_find(s, r->group[0], g, &found));
	if (res || found)
		return res;
	if (blocked && !s->k.v.type)
		return call_error(c, "UNBLOCKED the stream key no longer exists");
	if (blocked)
		return call_error(c, "NOGROUP the consumer group this client was blocked on no "
				     "longer exists");
	return call_errorf(
		c,
		"NOGROUP No such key '%.*s' or consumer group '%.*s' in XREADGROUP with GROUP option",
		ARG_TEXT(key), ARG_TEXT(r->group[0]));
}

/* Nothing is changed before all streams have passed this. */
static enum call_result source_check(struct read *r, uint32_t i)
{
	struct bytes id = r->c->argv[r->first + r->n + i];
	struct source *from = &r->source[i];
	struct stream s;
	struct group g;
	enum call_result res = source_open(r, i, &s, &g);

	*from = (struct source){ .after = s.last };
	if (res || arg_is(id, r->group ? ">" : "$"))
		return res;
	if (arg_is(id, "$"))
		return call_error(r->c,
				  "ERR The $ ID is meaningless in the context of XREADGROUP: "
				  "you want to read the history of this consumer by "
				  "specifying a proper ID, or use the > ID to get new "
				  "messages. The $ ID would just return an empty result set.");
	if (arg_is(id, ">"))
		return call_error(r->c,
				  "ERR The > ID can be specified only when calling XREADGROUP "
				  "using the GROUP <group> <consumer> option.");
	res = arg_id(r->c, id, &from->after);
	from->history = r->group && from->after != ID_MAX;
	return res;
}

static enum call_result redeliver(struct read *r, struct group *g, struct source *from)
{
	struct call *c = r->c;
	struct pending *p = NULL;
	struct consumer who;
	size_t n = 0;
	enum call_result res = consumer_touch(g, r->group[1], c->work->now_ms, &who);

	res = res ?: pending_range(g, &who, from->after + 1, ID_MAX, (uint64_t)r->count, &p, &n);
	for (size_t i = 0; i < n; i++) {
		uint8_t *key = call_alloc(c, 1, ID_LEN);
		struct bytes fields;
		bool found;

		if (!key)
			return CALL_WAIT;
		res = both(res,
			   tree_get(stream_entries(g->s), id_key(key, p[i].id), &fields, &found));
		res = both(res, entries_add(c, &from->entries, bytes_of(key, ID_LEN), fields));
		p[i].delivered_ms = c->work->now_ms;
		p[i].deliveries++;
		if (found)
			res = both(res, pending_assign(g, &who, p[i]));
	}
	return res ?: stream_save(g->s, NULL);
}

static enum call_result deliver(struct read *r, struct group *g, const struct entries *e)
{
	struct pending p = { .delivered_ms = r->c->work->now_ms, .deliveries = 1 };
	struct consumer who;
	stream_id first;
	enum call_result res = both(stream_first(g->s, &first),
				    consumer_touch(g, r->group[1], p.delivered_ms, &who));

	if (res)
		return res;
	for (size_t i = 0; i < e->n && !r->c->work->status; i++) {
		p.id = id_load(e->at[i].key.data);
		xgroup_advance(g, p.id, first);
		if (!r->no_ack)
			res = both(res, pending_assign(g, &who, p));
	}
	return res ?: xgroup_save(g) ?: stream_save(g->s, NULL);
}

/* The stream is opened again: the command may name it twice. */
static enum call_result source_read(struct read *r, uint32_t i)
{
	struct source *from = &r->source[i];
	struct group g = { 0 };
	struct stream s;
	stream_id after;
	enum call_result res = source_open(r, i, &s, &g);

	if (res || from->history)
		return res ?: redeliver(r, &g, from);
	after = r->group ? g.last : from->after;
	if (after < s.last)
		res = ids_range(stream_entries(&s), after + 1, ID_MAX, (uint64_t)r->count, false,
				&from->entries);
	return res ?: r->group && from->entries.n ? deliver(r, &g, &from->entries) : CALL_DONE;
}

static enum call_result reply_nothing(struct read *r)
{
	char text[ID_TEXT_MAX];
	struct call *c = r->c;

	resp_null_array(c->reply);
	if (!r->blocks)
		return CALL_DONE;
	for (uint32_t i = 0, at = r->first + r->n; i < r->n; i++, at++) {
		if (arg_is(c->argv[at], "$"))
			call_block_arg(c, at, id_text(text, r->source[i].after));
	}
	return call_block(c, r->first, r->n, r->timeout);
}

static enum call_result read_streams(struct call *c, bool grouped)
{
	struct read r = { .c = c, .grouped = grouped };
	enum call_result res = options_parse(&r) ?: keys_fetch(c, r.first, r.n, 1);
	size_t served = 0;

	if (res)
		return res;
	r.source = call_alloc(c, r.n, sizeof(*r.source));
	if (!r.source)
		return CALL_WAIT;
	for (uint32_t i = 0; i < r.n && res != CALL_FAILED; i++)
		res = both(res, source_check(&r, i));
	if (res)
		return res;
	for (uint32_t i = 0; i < r.n; i++) {
		res = both(res, source_read(&r, i));
		served += r.source[i].history || r.source[i].entries.n;
	}
	if (res || !served)
		return res ?: reply_nothing(&r);
	if (c->reply->proto > 2)
		resp_map(c->reply, served);
	else
		resp_array(c->reply, served);
	for (uint32_t i = 0; i < r.n; i++) {
		if (!r.source[i].history && !r.source[i].entries.n)
			continue;
		if (c->reply->proto == 2)
			resp_array(c->reply, 2);
		resp_bulk(c->reply, c->argv[r.first + i]);
		reply_entries(c, &r.source[i].entries);
	}
	return CALL_DONE;
}

static enum call_result cmd_xread(struct call *c)
{
	return read_streams(c, false);
}

static enum call_result cmd_xreadgroup(struct call *c)
{
	return read_streams(c, true);
}

static const struct command commands[] = {
	COMMAND_KEYS(xread, -4, CMD_BLOCKS, 0, read_keys),
	COMMAND_KEYS(xreadgroup, -7, CMD_WRITE | CMD_BLOCKS, 0, read_keys),
};
COMMAND_GROUP(xread, commands);
