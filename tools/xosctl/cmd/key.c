// SPDX-License-Identifier: GPL-2.0-or-later
#include "cmd.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/wire/generated/control.h>

#include "agent.h"
#include "backup/keys.h"
#include "key_watch.h"
#include "text.h"

/* What is printed of an item: all, its value, or nothing but the bytes of that. */
enum shown { SHOWN_ITEM, SHOWN_VALUE, SHOWN_RAW };

static int take_key(struct args *args, const char *what, struct bytes *out)
{
	char *word = args_next(args);

	if (!word)
		return fail(EXIT_SYNTAX, "%s is missing", what);
	if (text_parse(what, word, out))
		return EXIT_SYNTAX;
	if (out->len > WIRE_CTL_KEY_MAX)
		return fail(EXIT_SYNTAX, "%s is longer than %d bytes", what, WIRE_CTL_KEY_MAX);
	return EXIT_OK;
}

/* The key that a command is about; a range may begin and end with an empty one. */
static int take_one_key(struct args *args, struct bytes *out)
{
	int status = take_key(args, "the key", out);

	return status == EXIT_OK && !out->len ? fail(EXIT_SYNTAX, "the key is empty") : status;
}

/* A command that takes a key and nothing else. */
static int only_key(struct args *args, struct bytes *out)
{
	int status = take_one_key(args, out);

	return status == EXIT_OK ? args_end(args) : status;
}

static int key_item(void *ctx, uint16_t type, struct bytes msg)
{
	enum shown *shown = ctx;
	struct wire_ctl_key_item m;

	if (type != WIRE_CTL_KEY_ITEM || wire_ctl_key_item_decode(msg, &m))
		return -EPROTO;
	if (*shown == SHOWN_RAW) {
		fwrite(m.value.data, 1, m.value.len, stdout);
		return 0;
	}
	print_open_object(NULL);
	print_bytes(*shown == SHOWN_VALUE ? PRINT_JSON : PRINT_ANY, "key", "%s\t", m.key);
	key_print_value(&m);
	print_uint(print_options.details ? PRINT_ANY : PRINT_JSON, "version", "\tversion %s",
		   m.version);
	if (m.has_writer)
		print_opaque(PRINT_JSON, "writer", NULL, m.writer);
	print_close_object();
	print_nl();
	return 0;
}

static int get(struct args *args)
{
	enum shown shown = SHOWN_VALUE;
	bool stored = false;
	struct bytes key;
	int status;

	status = take_one_key(args, &key);
	while (status == EXIT_OK && args->argc) {
		if (args_match(args, "raw"))
			shown = SHOWN_RAW;
		else if (args_match(args, "stored"))
			stored = true;
		else
			status = args_end(args);
	}
	if (status != EXIT_OK)
		return status;
	return AGENT_REQUEST(AGENT_XOSD, ctl_key_get, key_item, &shown, .key = key,
			     .stored = stored);
}

static int ignore_item(void *ctx, uint16_t type, struct bytes msg)
{
	return 0;
}

static int put_stored(struct bytes key, struct bytes value)
{
	const struct wire_ctl_txn_step step = {
		.kind = WIRE_CTL_TXN_KIND_WRITE, .key = key, .value = value, .has_value = true
	};

	return AGENT_REQUEST(AGENT_XOSD, ctl_txn, ignore_item, NULL, .strict = true,
			     .restore = true, .steps = { .v = &step, .n = 1 });
}

static int put(struct args *args)
{
	struct bytes key, value;
	int status;

	status = take_one_key(args, &key);
	if (status == EXIT_OK)
		status = text_take_value(args, "the value", TEXT_VALUE_MAX, &value);
	if (status == EXIT_OK && args_match(args, "stored"))
		return args_end(args) ?: agent_need_admin() ?: put_stored(key, value);
	if (status == EXIT_OK)
		status = args_end(args);
	if (status != EXIT_OK)
		return status;
	return AGENT_REQUEST(AGENT_XOSD, ctl_key_put, NULL, NULL, .key = key, .value = value);
}

static int del(struct args *args)
{
	struct bytes key;
	int status;

	status = only_key(args, &key);
	if (status != EXIT_OK)
		return status;
	return AGENT_REQUEST(AGENT_XOSD, ctl_key_del, NULL, NULL, .key = key);
}

/* The keys that "from", "to" and "prefix" all select, and the number after @word. */
static int take_range(struct args *args, struct backup_range *r, const char *word,
		      unsigned long max, unsigned long *number)
{
	struct bytes from = {}, to = {}, prefix = {};
	struct backup_range prefixed;
	int status = EXIT_OK;

	while (status == EXIT_OK && args->argc) {
		if (args_match(args, "from"))
			status = take_key(args, "from", &from);
		else if (args_match(args, "to"))
			status = take_key(args, "to", &to);
		else if (args_match(args, "prefix"))
			status = take_key(args, "prefix", &prefix);
		else if (args_match(args, word))
			status = args_uint(args, word, max, number);
		else
			status = args_end(args);
	}
	if (status != EXIT_OK)
		return status;
	backup_key_set(&r->from, from);
	backup_key_set(&r->to, to);
	range_of_prefix(&prefixed, prefix);
	if (prefix.len && !range_intersect(r, &prefixed))
		r->from = r->to;
	return EXIT_OK;
}

static int range(struct args *args)
{
	enum shown shown = SHOWN_ITEM;
	unsigned long limit = 0;
	struct backup_range r;
	int status;

	status = take_range(args, &r, "limit", 1UL << 40, &limit);
	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, ctl_key_range, key_item, &shown,
			       .from = backup_key_of(&r.from), .to = backup_key_of(&r.to),
			       .limit = limit, .types = true);
	print_close_array();
	return status;
}

static int watch(struct args *args)
{
	unsigned long seconds = 1;
	struct backup_range r;
	int status;

	status = take_range(args, &r, "every", 3600, &seconds);
	if (status != EXIT_OK)
		return status;
	return key_watch(backup_key_of(&r.from), backup_key_of(&r.to),
			 seconds ? (unsigned int)seconds : 1);
}

static int copy_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_key_copy m;

	if (type != WIRE_CTL_KEY_COPY || wire_ctl_key_copy_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_uint(PRINT_ANY, "class", "class %s", m.class);
	if (m.has_addr)
		print_addr(PRINT_ANY, "addr", "  %s", &m.addr);
	if (m.has_epoch)
		print_uint(print_options.details ? PRINT_ANY : PRINT_JSON, "epoch", "  epoch %s",
			   m.epoch);
	print_bytes(PRINT_ANY, "state", "  %s", m.state);
	if (m.has_bytes)
		print_uint(PRINT_ANY, "bytes", " of %s bytes", m.bytes);
	if (m.has_version)
		print_uint(PRINT_ANY, "version", "  version %s", m.version);
	if (m.unsynced)
		print_bool(PRINT_ANY, "unsynced", "  not durable yet", true);
	if (m.in_doubt)
		print_bool(PRINT_ANY, "in-doubt", "  a transaction is about to write it", true);
	print_close_object();
	print_nl();
	return 0;
}

static int trace(struct args *args)
{
	struct bytes key;
	int status;

	status = only_key(args, &key);
	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, ctl_key_trace, copy_item, NULL, .key = key);
	print_close_array();
	return status;
}

static const struct command commands[] = {
	{ "range", "[ from KEY ] [ to KEY ] [ prefix KEY ] [ limit N ]",
	  "list items in key order; 'to' is exclusive", range },
	{ "get", "KEY [ raw ] [ stored ]",
	  "the value of a key; 'raw' writes its bytes as they are, 'stored' includes its Redis header",
	  get },
	{ "put", "KEY { VALUE | - } [ stored ]",
	  "write a key; '-' reads the value from standard input", put },
	{ "del", "KEY", "remove a key", del },
	{ "watch", "[ from KEY ] [ to KEY ] [ prefix KEY ] [ every SECONDS ]",
	  "print changes until interrupted; polls once a second by default", watch },
	{ "trace", "KEY", "show the current state of a key on each replica", trace },
	{ 0 },
};

const struct object object_key = {
	.name = "key",
	.verbatim = true,
	.help = "keys and values; non-text bytes are written \\xHH",
	.commands = commands,
};
