// SPDX-License-Identifier: GPL-2.0-or-later
/* Compares a key that both servers have. Equal values can have different dumps, so it reads the elements. */
#include "import/import.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

/* The two times to live are not set or read at the same moment. */
constexpr long long TTL_SLACK_MS = 60'000;

/* @failed: a request has failed, so nothing is known. @from, @to: the latest replies. */
struct comparison {
	struct import *im;
	const redisReply *key;
	redisReply *from;
	redisReply *to;
	bool failed;
};

#define KEY(c) REPLY_BYTES((c)->key)

static bool replies_equal(const redisReply *a, const redisReply *b)
{
	bool equal = a->type == b->type && a->integer == b->integer && a->elements == b->elements &&
		     bytes_eq(bytes_of(a->str, a->len), bytes_of(b->str, b->len));

	for (size_t i = 0; equal && i < a->elements; i++)
		equal = replies_equal(a->element[i], b->element[i]);
	return equal;
}

/* Send a command to both servers. Return: whether both have replied. */
static bool query(struct comparison *c, const char *format, ...)
{
	struct server *servers[] = { &c->im->from, &c->im->to };

	for (size_t i = 0; i < 2; i++) {
		va_list ap;

		va_start(ap, format);
		redisvAppendCommand(servers[i]->context, format, ap);
		va_end(ap);
	}
	freeReplyObject(c->from);
	freeReplyObject(c->to);
	c->from = server_reply(c->im, servers[0]);
	c->to = server_reply(c->im, servers[1]);
	c->failed |= !c->from || !c->to;
	return !c->failed;
}

#define SAME(c, ...) (query(c, __VA_ARGS__) && replies_equal((c)->from, (c)->to))

/* PFCOUNT caches its result in the header of a HyperLogLog, which changes no data. */
static void drop_cached_count(redisReply *value)
{
	constexpr size_t CACHE_AT = 8;
	constexpr size_t CACHE_LEN = 8;

	if (value->len >= CACHE_AT + CACHE_LEN && !memcmp(value->str, "HYLL", strlen("HYLL")))
		memset(value->str + CACHE_AT, 0, CACHE_LEN);
}

static bool same_string(struct comparison *c)
{
	if (!query(c, "GET %b", KEY(c)))
		return false;
	drop_cached_count(c->from);
	drop_cached_count(c->to);
	return replies_equal(c->from, c->to);
}

static bool same_list(struct comparison *c)
{
	long long at = 0;

	for (int n = PIECE_FIRST; SAME(c, "LRANGE %b %lld %lld", KEY(c), at, at + n - 1);
	     n = piece_next(n, c->from)) {
		if (c->from->elements < (size_t)n)
			return true;
		at += n;
	}
	return false;
}

static bool same_member(const redisReply *, const redisReply *ours)
{
	return ours->integer;
}

/* Servers differ in how they print a number. */
static bool same_score(const redisReply *theirs, const redisReply *ours)
{
	return theirs->str && ours->str &&
	       strtod(theirs->str, nullptr) == strtod(ours->str, nullptr);
}

/* The commands for a type whose elements have no order. A scan returns @width strings for each. */
static const struct unordered {
	const char *type, *count, *scan, *lookup;
	size_t width;
	bool (*same)(const redisReply *theirs, const redisReply *ours);
} unordered[] = {
	{ "hash", "HLEN", "HSCAN", "HGET", 2, replies_equal },
	{ "set", "SCARD", "SSCAN", "SISMEMBER", 1, same_member },
	{ "zset", "ZCARD", "ZSCAN", "ZSCORE", 2, same_score },
};

static bool target_has(struct comparison *c, const struct unordered *u, const redisReply *items)
{
	bool same = true;

	for (size_t i = 0; i + u->width <= items->elements; i += u->width)
		redisAppendCommand(c->im->to.context, "%s %b %b", u->lookup, KEY(c),
				   REPLY_BYTES(items->element[i]));
	for (size_t i = u->width - 1; i < items->elements; i += u->width) {
		redisReply *ours = server_reply(c->im, &c->im->to);

		c->failed |= !ours;
		same = same && ours && u->same(items->element[i], ours);
		freeReplyObject(ours);
	}
	return same;
}

static bool same_elements(struct comparison *c, const struct unordered *u)
{
	bool same = SAME(c, "%s %b", u->count, KEY(c));
	char cursor[ID_TEXT_MAX] = "0";
	int n = PIECE_FIRST;

	while (same) {
		redisReply *page = server_call(c->im, &c->im->from, "%s %b %s COUNT %d", u->scan,
					       KEY(c), cursor, n);

		c->failed |= !page || page->elements != 2 || !page->element[0]->str;
		same = !c->failed && target_has(c, u, page->element[1]);
		if (same)
			snprintf(cursor, sizeof(cursor), "%s", page->element[0]->str);
		n = piece_next(n, page);
		freeReplyObject(page);
		if (!strcmp(cursor, "0"))
			break;
	}
	return same;
}

/* The fields of an entry of XPENDING. */
enum { PENDING_ID, PENDING_CONSUMER, PENDING_IDLE, PENDING_DELIVERIES, PENDING_FIELDS };

static bool same_pending_entry(const redisReply *a, const redisReply *b)
{
	return a->elements >= PENDING_FIELDS && b->elements >= PENDING_FIELDS &&
	       replies_equal(a->element[PENDING_CONSUMER], b->element[PENDING_CONSUMER]) &&
	       replies_equal(a->element[PENDING_DELIVERIES], b->element[PENDING_DELIVERIES]);
}

/* @theirs is pending at the source. A copy drops it if it was deleted from the stream. */
static bool same_delivery(struct comparison *c, const redisReply *group, const redisReply *theirs,
			  long long *found)
{
	const char *id = theirs->element[PENDING_ID]->str;
	redisReply *ours = server_call(c->im, &c->im->to, "XPENDING %b %b %s %s 1", KEY(c),
				       REPLY_BYTES(group), id, id);
	bool pending = ours && ours->elements, same;
	redisReply *entry = !ours || pending ? nullptr :
					       server_call(c->im, &c->im->from, "XRANGE %b %s %s",
							   KEY(c), id, id);

	c->failed |= !pending && !entry;
	same = pending ? same_pending_entry(ours->element[0], theirs) : entry && !entry->elements;
	*found += pending;
	freeReplyObject(ours);
	freeReplyObject(entry);
	return same;
}

/* @count: the entries that are pending in the grid. */
static bool same_pending(struct comparison *c, const redisReply *group, long long count)
{
	constexpr size_t PAGE = 500;
	char next[ID_TEXT_MAX] = "-";
	long long found = 0;
	bool same = true;

	for (size_t n = PAGE; same && n == PAGE;) {
		redisReply *page = server_call(c->im, &c->im->from, "XPENDING %b %b %s + %d",
					       KEY(c), REPLY_BYTES(group), next, (int)PAGE);

		c->failed |= !page;
		same = page;
		for (n = 0; same && n < page->elements; n++) {
			const redisReply *e = page->element[n];

			same = e->elements > 1 && e->element[0]->str &&
			       same_delivery(c, group, e, &found);
			if (same)
				stream_id_after(e->element[0]->str, next);
		}
		freeReplyObject(page);
	}
	return same && found == count;
}

static bool same_groups(struct comparison *c)
{
	static const char *const fields[] = { "name", "last-delivered-id" };
	bool same = query(c, "XINFO GROUPS %b", KEY(c)) && c->from->elements == c->to->elements;

	for (size_t i = 0; same && i < c->from->elements; i++) {
		for (size_t f = 0; same && f < 2; f++)
			same = replies_equal(info_field(c->from->element[i], fields[f]),
					     info_field(c->to->element[i], fields[f]));
		same = same && same_pending(c, info_field(c->from->element[i], "name"),
					    info_field(c->to->element[i], "pending")->integer);
	}
	return same;
}

/* The entry may be deleted, but its ID is not used again. */
static bool same_last_id(struct comparison *c)
{
	return query(c, "XINFO STREAM %b", KEY(c)) &&
	       replies_equal(info_field(c->from, "last-generated-id"),
			     info_field(c->to, "last-generated-id"));
}

static bool same_stream(struct comparison *c)
{
	char next[ID_TEXT_MAX] = "-";

	for (int n = PIECE_FIRST; SAME(c, "XRANGE %b %s + COUNT %d", KEY(c), next, n);
	     n = piece_next(n, c->from)) {
		const redisReply *last;

		if (c->from->elements < (size_t)n)
			return same_last_id(c) && same_groups(c);
		last = c->from->element[n - 1];
		if (!last->elements || !last->element[0]->str)
			break;
		stream_id_after(last->element[0]->str, next);
	}
	return false;
}

static bool same_value(struct comparison *c)
{
	if (!SAME(c, "TYPE %b", KEY(c)) || !c->from->str)
		return false;
	if (!strcmp(c->from->str, "list"))
		return same_list(c);
	if (!strcmp(c->from->str, "stream"))
		return same_stream(c);
	for (size_t i = 0; i < sizeof(unordered) / sizeof(*unordered); i++) {
		if (!strcmp(c->from->str, unordered[i].type))
			return same_elements(c, &unordered[i]);
	}
	return same_string(c);
}

enum key_result key_compare(struct import *im, const redisReply *key)
{
	struct comparison c = { .im = im, .key = key };
	bool same = same_value(&c);
	enum key_result result;

	if (!query(&c, "PTTL %b", KEY(&c)))
		result = KEY_FAILED;
	else if (c.from->integer == -2)
		result = KEY_GONE;
	else if (same && (c.from->integer < 0) == (c.to->integer < 0) &&
		 llabs(c.from->integer - c.to->integer) <= TTL_SLACK_MS)
		result = KEY_EXISTS;
	else
		result = KEY_DIFFERS;
	freeReplyObject(c.from);
	freeReplyObject(c.to);
	return result;
}
