// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands on the pending entries of a consumer group. */
#include <frontends/redis/stream/stream.h>

#define AUTOCLAIM_COUNT	   100
/* XAUTOCLAIM examines this many pending entries for each one that it may claim. */
#define AUTOCLAIM_ATTEMPTS 10

static enum call_result cmd_xack(struct call *c)
{
	struct pending p;
	struct stream s;
	struct group g;
	bool found = false;
	int64_t n = 0;
	stream_id id;
	enum call_result res = coll_open(c, c->argv[1], REDIS_STREAM, &s.k);

	res = res ?: xgroup_find(&s, c->argv[2], &g, &found);
	if (res || !found)
		return res ?: reply_int(c, 0);
	for (uint32_t i = 3; i < c->argc && !res; i++)
		res = arg_id(c, c->argv[i], &id);
	if (res)
		return res;
	for (uint32_t i = 3; i < c->argc && id_parse(c->argv[i], 0, &id); i++) {
		res = both(res, pending_find(&g, id, &p, &found));
		if (found)
			res = both(res, pending_remove(&g, &p));
		n += found;
	}
	if (!res && n)
		res = coll_save(&s.k, NULL);
	return res ?: reply_int(c, n);
}

static enum call_result pending_summary(struct call *c, const struct group *g)
{
	struct entries ends[2] = { 0 }, all = { 0 };
	char text[INT_TEXT_MAX];
	struct consumer who;
	uint64_t n, *counts;
	size_t busy = 0;
	enum call_result res =
		both(tree_count(group_pending(g), &n), tree_all(group_consumers(g), &all));

	for (int last = 0; last < 2; last++)
		res = both(res, ids_range(group_pending(g), 0, ID_MAX, 1, last, &ends[last]));
	counts = call_alloc(c, all.n, sizeof(*counts));
	if (res || !counts)
		return res ?: CALL_WAIT;
	for (size_t i = 0; i < all.n; i++) {
		res = both(res, consumer_decode(g, all.at[i], &who));
		res = both(res, tree_count(consumer_pending(g, &who), &counts[i]));
		busy += counts[i] != 0;
	}
	resp_array(c->reply, 4);
	resp_int(c->reply, (int64_t)n);
	for (int last = 0; last < 2 && !res; last++)
		res = ends[last].n ? reply_id(c, id_load(ends[last].at[0].key.data)) :
				     reply_null(c);
	if (res || !n)
		return res ?: reply_null_array(c);
	resp_array(c->reply, busy);
	for (size_t i = 0; i < all.n; i++) {
		if (!counts[i])
			continue;
		resp_array(c->reply, 2);
		reply_bulk(c, all.at[i].key);
		reply_bulk(c, int_text(text, (int64_t)counts[i]));
	}
	return CALL_DONE;
}

/* The extended form of XPENDING. */
struct listing {
	int64_t idle;
	stream_id from;
	stream_id to;
	int64_t count;
	const struct bytes *consumer;
};

static enum call_result listing_parse(struct call *c, struct listing *l)
{
	enum call_result res = CALL_DONE;
	uint32_t at = 3;

	if (c->argc < 6 || c->argc > 9)
		return call_syntax(c);
	if (arg_is(c->argv[3], "idle")) {
		res = arg_int(c, c->argv[4], &l->idle);
		if (res || c->argc < 8)
			return res ?: call_syntax(c);
		at += 2;
	}
	l->consumer = at + 3 < c->argc ? &c->argv[at + 3] : NULL;
	res = arg_int(c, c->argv[at + 2], &l->count);
	res = res ?: arg_id_bound(c, c->argv[at], false, &l->from);
	return res ?: arg_id_bound(c, c->argv[at + 1], true, &l->to);
}

/* Find entries that have been idle for long enough, in growing chunks. */
static enum call_result listing_find(struct call *c, const struct group *g,
				     const struct consumer *who, const struct listing *l,
				     struct pending **out, size_t *found)
{
	for (uint64_t limit = (uint64_t)l->count;; limit *= 4) {
		size_t n;
		enum call_result res = pending_range(g, who, l->from, l->to, limit, out, &n);

		*found = 0;
		for (size_t i = 0; i < n && *found < (uint64_t)l->count; i++) {
			if (idle_since(c, (*out)[i].delivered_ms) >= l->idle)
				(*out)[(*found)++] = (*out)[i];
		}
		if (res || n < limit || *found == (uint64_t)l->count)
			return res;
	}
}

static enum call_result cmd_xpending(struct call *c)
{
	struct listing l = { 0 };
	struct pending *p = NULL;
	struct consumer who;
	bool found = true;
	struct stream s;
	struct group g;
	size_t n = 0;
	enum call_result res = c->argc == 3 ? CALL_DONE : listing_parse(c, &l);

	res = res ?: xgroup_open(c, &s, &g);
	if (res || c->argc == 3)
		return res ?: pending_summary(c, &g);
	if (l.consumer)
		res = consumer_find(&g, *l.consumer, &who, &found);
	if (!res && found && l.count > 0)
		res = listing_find(c, &g, l.consumer ? &who : NULL, &l, &p, &n);
	if (res)
		return res;
	resp_array(c->reply, n);
	for (size_t i = 0; i < n; i++) {
		resp_array(c->reply, 4);
		reply_id(c, p[i].id);
		reply_bulk(c, p[i].consumer);
		resp_int(c->reply, idle_since(c, p[i].delivered_ms));
		resp_int(c->reply, (int64_t)p[i].deliveries);
	}
	return CALL_DONE;
}

/* XCLAIM and XAUTOCLAIM. @gone: pending entries that were deleted from the stream. */
struct claim {
	struct call *c;
	struct stream s;
	struct group g;
	int64_t idle;
	int64_t time;
	int64_t deliveries;
	bool force;
	bool ids_only;
	bool changed;
	struct entries claimed;
	struct entries gone;
};

static enum call_result arg_option(struct call *c, struct bytes arg, const char *name, int64_t *out)
{
	if (resp_number(arg, out))
		return CALL_DONE;
	return call_errorf(c, "ERR Invalid %s argument for %s", name,
			   arg_is(c->argv[0], "xclaim") ? "XCLAIM" : "XAUTOCLAIM");
}

static enum call_result claim_one(struct claim *cl, struct pending p, bool is_pending)
{
	struct call *c = cl->c;
	uint8_t *key = call_alloc(c, 1, ID_LEN);
	struct consumer who;
	enum call_result res;
	struct bytes fields;
	bool exists;

	if (!key)
		return CALL_WAIT;
	res = tree_get(stream_entries(&cl->s), id_key(key, p.id), &fields, &exists);
	if (res || (!is_pending && !(exists && cl->force)))
		return res;
	if (exists && is_pending && idle_since(c, p.delivered_ms) < cl->idle)
		return CALL_DONE;
	cl->changed = true;
	res = entries_add(c, exists ? &cl->claimed : &cl->gone, bytes_of(key, ID_LEN), fields);
	if (res || !exists)
		return res ?: pending_remove(&cl->g, &p);
	p.delivered_ms = (uint64_t)cl->time;
	p.deliveries += !is_pending + !cl->ids_only;
	if (cl->deliveries >= 0)
		p.deliveries = (uint64_t)cl->deliveries;
	res = consumer_touch(&cl->g, c->argv[3], c->work->now_ms, &who);
	return res ?: pending_assign(&cl->g, &who, p);
}

static enum call_result reply_claimed(struct call *c, const struct entries *e, bool ids_only)
{
	if (!ids_only)
		return reply_entries(c, e);
	resp_array(c->reply, e->n);
	for (size_t i = 0; i < e->n; i++)
		reply_id(c, id_load(e->at[i].key.data));
	return CALL_DONE;
}

static enum call_result claim_options(struct claim *cl, uint32_t i, stream_id *last)
{
	int64_t now = (int64_t)cl->c->work->now_ms;
	enum call_result res = CALL_DONE;
	struct call *c = cl->c;

	for (; i < c->argc && !res; i++) {
		struct bytes arg = c->argv[i];
		bool more = i + 1 < c->argc;

		if (arg_is(arg, "force")) {
			cl->force = true;
		} else if (arg_is(arg, "justid")) {
			cl->ids_only = true;
		} else if (more && arg_is(arg, "idle")) {
			res = arg_option(c, c->argv[++i], "IDLE option", &cl->time);
			cl->time = cl->time < 0 ? now : now - cl->time;
		} else if (more && arg_is(arg, "time")) {
			res = arg_option(c, c->argv[++i], "TIME option", &cl->time);
		} else if (more && arg_is(arg, "retrycount")) {
			res = arg_option(c, c->argv[++i], "RETRYCOUNT option", &cl->deliveries);
		} else if (more && arg_is(arg, "lastid")) {
			res = arg_id(c, c->argv[++i], last);
		} else {
			res = call_errorf(c, "ERR Unrecognized XCLAIM option '%.*s'",
					  ARG_TEXT(arg));
		}
	}
	if (cl->time < 0 || cl->time > now)
		cl->time = now;
	return res;
}

static enum call_result cmd_xclaim(struct call *c)
{
	struct claim cl = { .c = c, .time = -1, .deliveries = -1 };
	enum call_result res = xgroup_open(c, &cl.s, &cl.g);
	stream_id id, last = 0;
	uint32_t end = 5;
	struct pending p;
	bool found;

	while (end < c->argc && id_parse(c->argv[end], 0, &id))
		end++;
	res = res ?: arg_option(c, c->argv[4], "min-idle-time", &cl.idle);
	res = res ?: claim_options(&cl, end, &last);
	if (res)
		return res;
	if (last > cl.g.last) {
		cl.g.last = last;
		cl.changed = true;
		res = xgroup_save(&cl.g);
	}
	for (uint32_t i = 5; i < end && id_parse(c->argv[i], 0, &id); i++)
		res = both(res, pending_find(&cl.g, id, &p, &found) ?: claim_one(&cl, p, found));
	if (!res && cl.changed)
		res = stream_save(&cl.s, NULL);
	return res ?: reply_claimed(c, &cl.claimed, cl.ids_only);
}

static enum call_result cmd_xautoclaim(struct call *c)
{
	struct claim cl = { .c = c, .time = (int64_t)c->work->now_ms, .deliveries = -1 };
	int64_t count = AUTOCLAIM_COUNT;
	struct pending *p = NULL;
	size_t n = 0, at = 0;
	uint64_t attempts;
	stream_id from = 0;
	enum call_result res = arg_option(c, c->argv[4], "min-idle-time", &cl.idle);

	res = res ?: arg_id_bound(c, c->argv[5], false, &from);
	for (uint32_t i = 6; i < c->argc && !res; i++) {
		if (i + 1 < c->argc && arg_is(c->argv[i], "count"))
			res = arg_between(c, c->argv[++i], 1, INT64_MAX / ID_LEN, &count,
					  "ERR COUNT must be > 0");
		else if (arg_is(c->argv[i], "justid"))
			cl.ids_only = true;
		else
			res = call_syntax(c);
	}
	res = res ?: xgroup_open(c, &cl.s, &cl.g);
	if (res)
		return res;
	attempts = (uint64_t)count * AUTOCLAIM_ATTEMPTS;
	res = pending_range(&cl.g, NULL, from, ID_MAX, attempts + 1, &p, &n);
	for (; at < n && at < attempts && cl.claimed.n + cl.gone.n < (uint64_t)count; at++)
		res = both(res, claim_one(&cl, p[at], true));
	if (!res && cl.changed)
		res = stream_save(&cl.s, NULL);
	if (res)
		return res;
	resp_array(c->reply, 3);
	reply_id(c, at < n ? p[at].id : 0);
	reply_claimed(c, &cl.claimed, cl.ids_only);
	return reply_claimed(c, &cl.gone, true);
}

static const struct command commands[] = {
	COMMAND(xack, -4, CMD_WRITE, 1, 1, 1),
	COMMAND(xpending, -3, 0, 1, 1, 1),
	COMMAND(xclaim, -6, CMD_WRITE, 1, 1, 1),
	COMMAND(xautoclaim, -6, CMD_WRITE, 1, 1, 1),
};
COMMAND_GROUP(xpending, commands);
