// SPDX-License-Identifier: GPL-2.0-or-later
/* XGROUP, which manages consumer groups, and XINFO. */
#include <frontends/redis/stream/stream.h>

/* Entries that XINFO STREAM FULL lists by default. */
#define FULL_COUNT 10

/* A subcommand and how many arguments it takes, with both names. */
struct subcommand {
	const char *name;
	uint32_t min;
	uint32_t max;
};

static enum call_result subcommand_find(struct call *c, const char *command,
					const struct subcommand *all, int *which)
{
	for (*which = 0; all[*which].name; ++*which) {
		const struct subcommand *sub = &all[*which];

		if (!arg_is(c->argv[1], sub->name))
			continue;
		if (c->argc < sub->min || c->argc > sub->max)
			return call_subcommand_arguments(c, sub->name);
		return CALL_DONE;
	}
	return call_unknown_subcommand(c, command);
}

static enum call_result subcommand_syntax(struct call *c, const char *command)
{
	return call_errorf(
		c, "ERR unknown subcommand or wrong number of arguments for '%.*s'. Try %s HELP.",
		ARG_TEXT(c->argv[1]), command);
}

static enum call_result no_group(struct call *c)
{
	return call_errorf(c, "NOGROUP No such consumer group '%.*s' for key name '%.*s'",
			   ARG_TEXT(c->argv[3]), ARG_TEXT(c->argv[2]));
}

enum { CREATE, SETID, DESTROY, CREATECONSUMER, DELCONSUMER, GROUP_HELP };

static enum call_result group_options(struct call *c, int which, bool *create, int64_t *read)
{
	enum call_result res = CALL_DONE;

	for (uint32_t i = 5; i < c->argc && !res; i++) {
		if (which == CREATE && arg_is(c->argv[i], "mkstream")) {
			*create = true;
		} else if (i + 1 < c->argc && arg_is(c->argv[i], "entriesread")) {
			res = arg_int(c, c->argv[++i], read);
			if (!res && *read < READ_UNKNOWN)
				res = call_error(
					c, "ERR value for ENTRIESREAD must be positive or -1");
		} else {
			res = subcommand_syntax(c, "XGROUP");
		}
	}
	return res;
}

static enum call_result group_position(struct call *c, struct group *g, bool create, bool found)
{
	enum call_result res = CALL_DONE;

	if (arg_is(c->argv[4], "$"))
		g->last = g->s->last;
	else if (create)
		res = arg_id(c, c->argv[4], &g->last);
	else
		res = arg_id_or_edge(c, c->argv[4], 0, &g->last);
	if (res)
		return res;
	if (create && found)
		return call_error(c, "BUSYGROUP Consumer Group name already exists");
	res = stream_ensure(g->s);
	res = res ?: create ? xgroup_create(g) : xgroup_save(g);
	res = res ?: stream_save(g->s, create ? "xgroup-create" : "xgroup-setid");
	return res ?: reply_ok(c);
}

static enum call_result group_consumer(struct call *c, struct group *g, bool create)
{
	struct consumer who;
	uint64_t n = 1;
	bool found;
	enum call_result res = consumer_find(g, c->argv[4], &who, &found);

	if (res || found == create)
		return res ?: reply_int(c, 0);
	res = create ? consumer_touch(g, who.name, c->work->now_ms, &who) :
		       consumer_destroy(g, &who, &n);
	res = res ?: stream_save(g->s, create ? NULL : "xgroup-delconsumer");
	return res ?: reply_int(c, (int64_t)n);
}

static enum call_result cmd_xgroup(struct call *c)
{
	static const struct subcommand all[] = {
		{ "create", 5, UINT32_MAX },
		{ "setid", 5, UINT32_MAX },
		{ "destroy", 4, 4 },
		{ "createconsumer", 5, 5 },
		{ "delconsumer", 5, 5 },
		{ "help", 2, 2 },
		{ 0 },
	};
	static const char *const help[] = {
		"XGROUP <subcommand> [<arg> ...]. Subcommands are:",
		"CREATE <key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <n>]",
		"SETID <key> <group> <id|$> [ENTRIESREAD <n>]",
		"DESTROY <key> <group>",
		"CREATECONSUMER <key> <group> <consumer>",
		"DELCONSUMER <key> <group> <consumer>",
		NULL,
	};
	bool create = false, found = false;
	int64_t read = READ_UNKNOWN;
	struct stream s;
	struct group g;
	int which;
	enum call_result res = subcommand_find(c, "XGROUP", all, &which);

	if (res || which == GROUP_HELP)
		return res ?: reply_help(c, help);
	res = group_options(c, which, &create, &read) ?: stream_open(c, c->argv[2], &s);
	res = res ?: xgroup_find(&s, c->argv[3], &g, &found);
	if (res)
		return res;
	if (!s.k.v.type && !create)
		return call_error(c,
				  "ERR The XGROUP subcommand requires the key to exist. Note that "
				  "for CREATE you may want to use the MKSTREAM option to create "
				  "an empty stream automatically.");
	if (!found && which != CREATE)
		return which == DESTROY ? reply_int(c, 0) : no_group(c);
	if (which == DESTROY)
		return xgroup_destroy(&g) ?: stream_save(&s, "xgroup-destroy") ?: reply_int(c, 1);
	if (which > DESTROY)
		return group_consumer(c, &g, which == CREATECONSUMER);
	g.read = read;
	return group_position(c, &g, which == CREATE, found);
}

static void field_int(struct call *c, const char *name, uint64_t n)
{
	resp_text(c->reply, name);
	resp_int(c->reply, (int64_t)n);
}

static void field_id(struct call *c, const char *name, stream_id id)
{
	resp_text(c->reply, name);
	reply_id(c, id);
}

static void field_name(struct call *c, size_t fields, struct bytes name)
{
	resp_map(c->reply, fields);
	resp_text(c->reply, "name");
	resp_bulk(c->reply, name);
}

static enum call_result field_size(struct call *c, const char *name, struct tree t)
{
	uint64_t n;
	enum call_result res = tree_count(t, &n);

	field_int(c, name, n);
	return res;
}

static void fields_progress(struct call *c, const struct group *g, stream_id first)
{
	int64_t lag;

	field_id(c, "last-delivered-id", g->last);
	resp_text(c->reply, "entries-read");
	if (g->read == READ_UNKNOWN)
		resp_null(c->reply);
	else
		resp_int(c->reply, g->read);
	resp_text(c->reply, "lag");
	if (xgroup_lag(g, first, &lag))
		resp_int(c->reply, lag);
	else
		resp_null(c->reply);
}

static enum call_result fields_pending(struct call *c, const struct group *g,
				       const struct consumer *who, uint64_t limit)
{
	struct pending *p = NULL;
	size_t n;
	enum call_result res = pending_range(g, who, 0, ID_MAX, limit, &p, &n);

	res = both(res,
		   field_size(c, "pel-count", who ? consumer_pending(g, who) : group_pending(g)));
	resp_text(c->reply, "pending");
	resp_array(c->reply, n);
	for (size_t i = 0; i < n; i++) {
		resp_array(c->reply, who ? 3 : 4);
		reply_id(c, p[i].id);
		if (!who)
			resp_bulk(c->reply, p[i].consumer);
		resp_int(c->reply, (int64_t)p[i].delivered_ms);
		resp_int(c->reply, (int64_t)p[i].deliveries);
	}
	return res;
}

/* @full: NULL, or how many pending entries XINFO STREAM FULL lists. */
static enum call_result info_consumers(struct call *c, const struct group *g, const uint64_t *full)
{
	struct entries all = { 0 };
	enum call_result res = tree_all(group_consumers(g), &all);
	struct consumer who;

	resp_array(c->reply, all.n);
	for (size_t i = 0; i < all.n; i++) {
		res = both(res, consumer_decode(g, all.at[i], &who));
		field_name(c, full ? 4 : 3, who.name);
		if (full) {
			field_int(c, "seen-time", who.seen_ms);
			res = both(res, fields_pending(c, g, &who, *full));
		} else {
			res = both(res, field_size(c, "pending", consumer_pending(g, &who)));
			field_int(c, "idle", (uint64_t)idle_since(c, who.seen_ms));
		}
	}
	return res;
}

static enum call_result info_groups(struct call *c, struct stream *s, const uint64_t *full)
{
	struct entries all = { 0 };
	struct group g;
	stream_id first;
	enum call_result res = both(stream_first(s, &first), tree_all(stream_groups(s), &all));

	resp_array(c->reply, all.n);
	for (size_t i = 0; i < all.n; i++) {
		res = both(res, xgroup_decode(s, all.at[i], &g));
		field_name(c, full ? 7 : 6, g.name);
		if (!full) {
			res = both(res, field_size(c, "consumers", group_consumers(&g)));
			res = both(res, field_size(c, "pending", group_pending(&g)));
		}
		fields_progress(c, &g, first);
		if (full) {
			res = both(res, fields_pending(c, &g, NULL, *full));
			resp_text(c->reply, "consumers");
			res = both(res, info_consumers(c, &g, full));
		}
	}
	return res;
}

static enum call_result field_end(struct call *c, struct stream *s, bool last)
{
	struct entries e = { 0 };
	enum call_result res = ids_range(stream_entries(s), 0, ID_MAX, 1, last, &e);

	resp_text(c->reply, last ? "last-entry" : "first-entry");
	if (res || !e.n)
		return res ?: reply_null(c);
	reply_entry(c, e.at[0]);
	return CALL_DONE;
}

static enum call_result info_stream(struct call *c, struct stream *s)
{
	uint64_t blocks = (stream_length(s) + STREAM_BLOCK - 1) / STREAM_BLOCK, limit;
	enum call_result res = CALL_DONE;
	struct entries e = { 0 };
	int64_t count = -1;
	stream_id first;

	if (c->argc > 3 && (!arg_is(c->argv[3], "full") ||
			    (c->argc > 4 && (c->argc != 6 || !arg_is(c->argv[4], "count")))))
		return subcommand_syntax(c, "XINFO");
	if (c->argc == 6)
		res = arg_int(c, c->argv[5], &count);
	res = res ?: stream_first(s, &first);
	if (res)
		return res;
	resp_map(c->reply, c->argc > 3 ? 9 : 10);
	field_int(c, "length", stream_length(s));
	field_int(c, "radix-tree-keys", blocks);
	field_int(c, "radix-tree-nodes", blocks + 1);
	field_id(c, "last-generated-id", s->last);
	field_id(c, "max-deleted-entry-id", s->deleted);
	field_int(c, "entries-added", s->added);
	field_id(c, "recorded-first-entry-id", first);
	if (c->argc == 3) {
		res = field_size(c, "groups", stream_groups(s));
		res = both(res, field_end(c, s, false));
		return both(res, field_end(c, s, true));
	}
	limit = count < 0 ? FULL_COUNT : (uint64_t)count;
	resp_text(c->reply, "entries");
	res = ids_range(stream_entries(s), 0, ID_MAX, limit, false, &e) ?: reply_entries(c, &e);
	resp_text(c->reply, "groups");
	return both(res, info_groups(c, s, &limit));
}

static enum call_result cmd_xinfo(struct call *c)
{
	enum { STREAM, GROUPS, CONSUMERS, HELP };
	static const struct subcommand all[] = {
		{ "stream", 3, UINT32_MAX },
		{ "groups", 3, 3 },
		{ "consumers", 4, 4 },
		{ "help", 2, 2 },
		{ 0 },
	};
	static const char *const help[] = {
		"XINFO <subcommand> [<arg> ...]. Subcommands are:",
		"STREAM <key> [FULL [COUNT <n>]]",
		"GROUPS <key>",
		"CONSUMERS <key> <group>",
		NULL,
	};
	struct stream s;
	struct group g;
	bool found;
	int which;
	enum call_result res = subcommand_find(c, "XINFO", all, &which);

	if (res || which == HELP)
		return res ?: reply_help(c, help);
	res = stream_open(c, c->argv[2], &s);
	if (res || !s.k.v.type)
		return res ?: call_no_key(c);
	if (which != CONSUMERS)
		return which == STREAM ? info_stream(c, &s) : info_groups(c, &s, NULL);
	res = xgroup_find(&s, c->argv[3], &g, &found);
	return res ?: found ? info_consumers(c, &g, NULL) : no_group(c);
}

static const struct command commands[] = {
	COMMAND(xgroup, -2, CMD_GROWS, 2, 2, 1),
	COMMAND(xinfo, -2, 0, 2, 2, 1),
};
COMMAND_GROUP(xgroup, commands);
