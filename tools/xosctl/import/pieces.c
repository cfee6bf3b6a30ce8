// SPDX-License-Identifier: GPL-2.0-or-later
/* Keys that are too large for one RESTORE, or whose DUMP is in a later format. */
#include "import/import.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

/* Elements in any read, and the bytes to aim at. */
#define PIECE	    500
#define PIECE_BYTES (2UL * 1024 * 1024)
/*
 * Ends the name of a key until it is complete. Its prefix, and so its permissions, stay. The digits keep
 * the name apart from users' keys. It is constant, so that an import finds what an interrupted one left.
 */
#define SUFFIX	    ":xos-import-a1aadbdb"

struct copy {
	struct import *im;
	const redisReply *key;
	/* The name under which it is written. */
	struct bytes name;
	/* Elements in the next read. */
	int piece;
};

#define KEY(c)	REPLY_BYTES((c)->key)
#define NAME(c) (c)->name.data, (c)->name.len

/* Queue @command, the name, @id if given, and the strings of @items, whose pairs may be swapped. */
static void queue_items(struct copy *c, const char *command, const char *id,
			const redisReply *items, bool swap)
{
	const char **argv = calloc(items->elements + 3, sizeof(*argv));
	size_t *lens = calloc(items->elements + 3, sizeof(*lens)), n = 2;

	if (!argv || !lens)
		exit(fail(EXIT_REFUSED, "out of memory"));
	argv[0] = command;
	lens[0] = strlen(command);
	argv[1] = (const char *)c->name.data;
	lens[1] = c->name.len;
	if (id) {
		argv[n] = id;
		lens[n++] = strlen(id);
	}
	for (size_t i = 0; i < items->elements; i++) {
		const redisReply *item = items->element[(i ^ swap) % items->elements];

		argv[n] = item->str;
		lens[n++] = item->len;
	}
	redisAppendCommandArgv(c->im->to.context, (int)n, argv, lens);
	free(argv);
	free(lens);
}

static bool queued_ok(struct copy *c, size_t n)
{
	bool ok = true;

	while (n--)
		ok = reply_consume(server_reply(c->im, &c->im->to)) && ok;
	return ok;
}

static size_t reply_size(const redisReply *reply)
{
	size_t size = reply->len;

	for (size_t i = 0; i < reply->elements; i++)
		size += reply_size(reply->element[i]);
	return size;
}

int piece_next(int piece, const redisReply *page)
{
	size_t fitting = piece * PIECE_BYTES / (page ? reply_size(page) + 1 : 1);

	return (int)MAX(MIN(fitting, PIECE), 1);
}

/* Write @items, of which @width make one element, in commands of about PIECE_BYTES. */
static bool write_items(struct copy *c, const char *command, const redisReply *items, size_t width)
{
	redisReply part = { .element = items->element };
	size_t bytes = 0;

	for (size_t i = 0; i < items->elements; i++) {
		bytes += part.element[part.elements++]->len;
		if (i + 1 < items->elements && (bytes < PIECE_BYTES || part.elements % width))
			continue;
		queue_items(c, command, NULL, &part, !strcmp(command, "ZADD"));
		if (!queued_ok(c, 1))
			return false;
		part = (redisReply){ .element = items->element + i + 1 };
		bytes = 0;
	}
	return true;
}

/* Check that no field of an HSCAN page has an expiry time (Redis 7.4), which XOS cannot keep. */
static bool fields_are_permanent(struct copy *c, const redisReply *pairs)
{
	struct import *im = c->im;
	bool ok = true;

	if (im->persist_fields || im->no_field_expiry)
		return true;
	for (size_t i = 0; i < pairs->elements; i += 2)
		redisAppendCommand(im->from.context, "HPTTL %b FIELDS 1 %b", KEY(c),
				   REPLY_BYTES(pairs->element[i]));
	for (size_t i = 0; i < pairs->elements; i += 2) {
		redisReply *ttl = server_reply(im, &im->from);

		if (!ttl) {
			im->no_field_expiry = strstr(im->error, "unknown command");
			ok = ok && im->no_field_expiry;
		} else if (ttl->elements != 1 || ttl->element[0]->integer != -1) {
			snprintf(
				im->error, sizeof(im->error),
				"fields of this hash have expiry times, which XOS does not support; "
				"add 'persist-fields' to copy them as permanent fields");
			ok = false;
		}
		freeReplyObject(ttl);
	}
	return ok;
}

static bool copy_scanned(struct copy *c, const char *scan, const char *add)
{
	char cursor[ID_TEXT_MAX] = "0";
	bool ok;

	do {
		redisReply *page = server_call(c->im, &c->im->from, "%s %b %s COUNT %d", scan,
					       KEY(c), cursor, c->piece);

		ok = page && page->elements == 2 && page->element[0]->str &&
		     (strcmp(scan, "HSCAN") != 0 || fields_are_permanent(c, page->element[1])) &&
		     write_items(c, add, page->element[1], strcmp(add, "SADD") != 0 ? 2 : 1);
		c->piece = piece_next(c->piece, page);
		if (ok)
			snprintf(cursor, sizeof(cursor), "%s", page->element[0]->str);
		freeReplyObject(page);
	} while (ok && strcmp(cursor, "0") != 0);
	return ok;
}

static bool copy_list(struct copy *c)
{
	bool ok = true, more = true;

	for (long long at = 0; ok && more;) {
		redisReply *page = server_call(c->im, &c->im->from, "LRANGE %b %lld %lld", KEY(c),
					       at, at + c->piece - 1);

		ok = page && write_items(c, "RPUSH", page, 1);
		more = ok && page->elements == (size_t)c->piece;
		at += c->piece;
		c->piece = piece_next(c->piece, page);
		freeReplyObject(page);
	}
	return ok;
}

static bool copy_string(struct copy *c)
{
	redisReply *value = server_call(c->im, &c->im->from, "GET %b", KEY(c));
	bool ok = value && (!value->str || reply_consume(server_call(c->im, &c->im->to, "SET %b %b",
								     NAME(c), REPLY_BYTES(value))));

	freeReplyObject(value);
	return ok;
}

const redisReply *info_field(const redisReply *info, const char *name)
{
	static const redisReply nil = { .type = REDIS_REPLY_NIL };

	for (size_t i = 0; i + 1 < info->elements; i += 2) {
		if (info->element[i]->str && !strcmp(info->element[i]->str, name))
			return info->element[i + 1];
	}
	return &nil;
}

void stream_id_after(const char *id, char next[static ID_TEXT_MAX])
{
	char *end;
	uint64_t ms = strtoull(id, &end, 10), seq = *end ? strtoull(end + 1, NULL, 10) + 1 : 1;

	snprintf(next, ID_TEXT_MAX, "%" PRIu64 "-%" PRIu64, ms + !seq, seq);
}

/* Copy the entries of a stream, or with @group the pending entries of that group. */
static bool copy_entries(struct copy *c, const redisReply *group)
{
	char next[ID_TEXT_MAX] = "-";
	struct import *im = c->im;
	bool ok = true, more = true;
	size_t n;

	while (ok && more) {
		redisReply *page = group ? server_call(im, &im->from, "XPENDING %b %b %s + %d",
						       KEY(c), REPLY_BYTES(group), next, c->piece) :
					   server_call(im, &im->from, "XRANGE %b %s + COUNT %d",
						       KEY(c), next, c->piece);

		for (n = 0; page && n < page->elements; n++) {
			redisReply **e = page->element[n]->element;

			if (page->element[n]->elements < (group ? 4 : 2) || !e[0]->str)
				break;
			if (group)
				redisAppendCommand(
					im->to.context,
					"XCLAIM %b %b %b 0 %s IDLE %lld RETRYCOUNT %lld FORCE JUSTID",
					NAME(c), REPLY_BYTES(group), REPLY_BYTES(e[1]), e[0]->str,
					e[2]->integer, e[3]->integer);
			else
				queue_items(c, "XADD", e[0]->str, e[1], false);
			stream_id_after(e[0]->str, next);
		}
		ok = page && queued_ok(c, n) && n == page->elements;
		more = n == (size_t)c->piece;
		c->piece = piece_next(c->piece, page);
		freeReplyObject(page);
	}
	return ok;
}

static bool copy_group(struct copy *c, const redisReply *info)
{
	const redisReply *name = info_field(info, "name"), *read = info_field(info, "entries-read");
	struct import *im = c->im;
	redisReply *consumers =
		server_call(im, &im->from, "XINFO CONSUMERS %b %b", KEY(c), REPLY_BYTES(name));
	bool ok;

	if (!consumers)
		return false;
	redisAppendCommand(im->to.context, "XGROUP CREATE %b %b %b ENTRIESREAD %lld", NAME(c),
			   REPLY_BYTES(name), REPLY_BYTES(info_field(info, "last-delivered-id")),
			   read->type == REDIS_REPLY_INTEGER ? read->integer : -1);
	for (size_t i = 0; i < consumers->elements; i++)
		redisAppendCommand(im->to.context, "XGROUP CREATECONSUMER %b %b %b", NAME(c),
				   REPLY_BYTES(name),
				   REPLY_BYTES(info_field(consumers->element[i], "name")));
	ok = queued_ok(c, 1 + consumers->elements);
	freeReplyObject(consumers);
	return ok && copy_entries(c, name);
}

static bool copy_stream_state(struct copy *c)
{
	struct import *im = c->im;
	redisReply *info = server_call(im, &im->from, "XINFO STREAM %b", KEY(c));
	const redisReply *last, *deleted;

	if (!info)
		return false;
	last = info_field(info, "last-generated-id");
	deleted = info_field(info, "max-deleted-entry-id");
	if (deleted->str)
		redisAppendCommand(im->to.context, "XSETID %b %b ENTRIESADDED %lld MAXDELETEDID %s",
				   NAME(c), REPLY_BYTES(last),
				   info_field(info, "entries-added")->integer, deleted->str);
	else
		redisAppendCommand(im->to.context, "XSETID %b %b", NAME(c), REPLY_BYTES(last));
	freeReplyObject(info);
	return queued_ok(c, 1);
}

static bool copy_stream(struct copy *c)
{
	struct import *im = c->im;
	redisReply *groups;
	bool ok;

	/* This makes an empty stream. */
	redisAppendCommand(im->to.context, "XGROUP CREATE %b import 0 MKSTREAM", NAME(c));
	redisAppendCommand(im->to.context, "XGROUP DESTROY %b import", NAME(c));
	if (!queued_ok(c, 2) || !copy_entries(c, NULL) || !copy_stream_state(c))
		return false;
	groups = server_call(im, &im->from, "XINFO GROUPS %b", KEY(c));
	ok = groups;
	for (size_t i = 0; ok && i < groups->elements; i++)
		ok = copy_group(c, groups->element[i]);
	freeReplyObject(groups);
	return ok;
}

static bool copy_value(struct copy *c, const char *type)
{
	if (!strcmp(type, "string"))
		return copy_string(c);
	if (!strcmp(type, "list"))
		return copy_list(c);
	if (!strcmp(type, "hash"))
		return copy_scanned(c, "HSCAN", "HSET");
	if (!strcmp(type, "set"))
		return copy_scanned(c, "SSCAN", "SADD");
	if (!strcmp(type, "zset"))
		return copy_scanned(c, "ZSCAN", "ZADD");
	if (!strcmp(type, "stream"))
		return copy_stream(c);
	snprintf(c->im->error, sizeof(c->im->error), "XOS does not have the type %s", type);
	return false;
}

/* Take the number from a reply. Return: false if there is no reply. */
static bool number(redisReply *reply, long long *out)
{
	*out = reply && reply->type == REDIS_REPLY_INTEGER ? reply->integer : 1;
	return reply_consume(reply);
}

static enum key_result publish(struct copy *c)
{
	struct import *im = c->im;
	long long n;

	if (!number(server_call(im, &im->from, "PTTL %b", KEY(c)), &n))
		return KEY_FAILED;
	if (n == -2 || !n)
		return KEY_GONE;
	if (n > 0 && !reply_consume(server_call(im, &im->to, "PEXPIRE %b %lld", NAME(c), n)))
		return KEY_FAILED;
	if (!number(server_call(im, &im->to, "%s %b %b", im->replace ? "RENAME" : "RENAMENX",
				NAME(c), KEY(c)),
		    &n))
		return KEY_FAILED;
	return n ? KEY_COPIED : KEY_EXISTS;
}

enum key_result key_copy_in_pieces(struct import *im, const redisReply *key, const char *type)
{
	char *name = malloc(key->len + sizeof(SUFFIX));
	struct copy c = { im, key, bytes_of(name, key->len + strlen(SUFFIX)), PIECE_FIRST };
	enum key_result result = KEY_FAILED;
	long long exists = 0;

	if (!name)
		exit(fail(EXIT_REFUSED, "out of memory"));
	memcpy(name, key->str, key->len);
	memcpy(name + key->len, SUFFIX, sizeof(SUFFIX));
	if (im->replace || number(server_call(im, &im->to, "EXISTS %b", KEY(&c)), &exists)) {
		if (exists)
			result = KEY_EXISTS;
		else if (reply_consume(server_call(im, &im->to, "DEL %b", NAME(&c))) &&
			 copy_value(&c, type))
			result = publish(&c);
	}
	/* The first error is the one to report. */
	if (result != KEY_COPIED)
		reply_consume(server_call(&(struct import){ 0 }, &im->to, "DEL %b", NAME(&c)));
	free(name);
	return result;
}
