// SPDX-License-Identifier: GPL-2.0-or-later
#include "cmd.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <directory/spaces.h>
#include <common/wire/generated/dctl.h>

#include "agent.h"
#include "dir_watch.h"
#include "select_where.h"
#include "text.h"

/* How often a change of the namespaces is tried again when somebody else changes them. */
#define TRIES 10

/* --- namespaces ------------------------------------------------------------------------- */

/**
 * struct text - the namespaces as the grid has them
 * @there: somebody made some
 * @len: bytes
 * @data: they
 */
struct text {
	bool there;
	size_t len;
	uint8_t data[DIR_SPACES_TEXT];
};

static struct text have;

static int take_text(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_dctl_spaces m;

	if (type != WIRE_DCTL_SPACES || wire_dctl_spaces_decode(msg, &m))
		return -EPROTO;
	have.there = m.has_text;
	have.len = m.text.len;
	if (m.text.len)
		memcpy(have.data, m.text.data, m.text.len);
	return 0;
}

static struct bytes have_text(void)
{
	return bytes_of(have.data, have.len);
}

static int read_text(void)
{
	have = (struct text){ .there = false };
	return AGENT_REQUEST(AGENT_XOSD, dctl_spaces_show, take_text, NULL);
}

static void print_space(const struct dir_space *s)
{
	print_open_object(NULL);
	print_color_string(PRINT_ANY, COLOR_KEY, "name", "%-16s", s->name);
	print_string(PRINT_ANY, "backend", " backend %s", s->backend == DIR_RING ? "ring" : "kad");
	print_uint(PRINT_JSON, "ttl-ms", NULL, s->ttl_ms);
	print_uint(PRINT_TEXT, NULL, " ttl %ss", (s->ttl_ms + 500) / 1000);
	if (s->backend == DIR_KAD) {
		print_uint(PRINT_ANY, "replicas", " replicas %s", s->replicas);
		print_uint(PRINT_ANY, "parts", " parts %s", s->parts);
		print_string(PRINT_ANY, "read", " read %s", s->first ? "one" : "quorum");
	}
	if (s->index_n) {
		print_text(" index");
		print_open_array("index");
		for (uint32_t i = 0; i < s->index_n; i++)
			print_string(PRINT_ANY, NULL, i ? ",%s" : " %s", s->index[i]);
		print_close_array();
	}
	print_close_object();
	print_nl();
}

static int space_list(struct args *args)
{
	static struct dir_spaces all;
	uint32_t line;
	int status = args_end(args);

	status = status == EXIT_OK ? read_text() : status;
	if (status != EXIT_OK)
		return status;
	if (dir_spaces_parse(have_text(), &all, &line))
		return fail(EXIT_REFUSED, "line %u of the namespaces is not understood", line);
	print_open_array(NULL);
	for (uint32_t i = 0; i < all.n; i++)
		print_space(&all.v[i]);
	print_close_array();
	return EXIT_OK;
}

/* Replace what was read by @text, unless it has changed: then *again. */
static int write_text(struct bytes text, bool *again)
{
	struct buf b = buf_of(agent_request, sizeof(agent_request));
	struct wire_dctl_spaces_set m = { .has_old = have.there, .old = have_text(), .new = text };
	struct client *c;
	int status = agent_open(AGENT_XOSD, &c), err;

	*again = false;
	if (status != EXIT_OK)
		return status;
	m.seq = client_next_seq(c);
	if (wire_dctl_spaces_set_encode(&m, &b))
		return fail(EXIT_REFUSED, "there are too many namespaces");
	err = client_call(c, buf_bytes(&b), NULL, NULL);
	*again = err == -EEXIST;
	return *again ? EXIT_REFUSED : agent_verdict(c, err);
}

/* Without the line of @name, and with @line when there is one. */
static int change_spaces(const char *name, const char *line)
{
	static uint8_t room[DIR_SPACES_TEXT];
	bool again = true;
	int status = EXIT_OK;

	for (int i = 0; i < TRIES && again; i++) {
		struct buf out = buf_of(room, sizeof(room));
		int found;

		status = read_text();
		if (status != EXIT_OK)
			return status;
		found = dir_spaces_without(have_text(), bytes_str(name), &out);
		if (found < 0 || (line && buf_append(&out, line, strlen(line))))
			return fail(EXIT_REFUSED, "there are too many namespaces");
		if (!line && !found)
			return fail(EXIT_REFUSED, "there is no namespace '%s' that can go", name);
		if (line && found)
			return fail(EXIT_REFUSED, "there is a namespace '%s' already", name);
		status = write_text(buf_bytes(&out), &again);
	}
	return again ? fail(EXIT_REFUSED, "the namespaces are being changed all the time") : status;
}

/* NAME [ OPTION VALUE ]..., as a line of the text. */
static int space_add(struct args *args)
{
	static const char options[] = " backend ttl replicas parts read index ";
	static struct dir_spaces all;
	char line[512], word[32];
	const char *name = args_next(args), *option, *value;
	uint32_t at;
	size_t len;

	if (!name)
		return fail(EXIT_SYNTAX, "the name of the namespace is missing");
	len = (size_t)snprintf(line, sizeof(line), "%s", name);
	while ((option = args_next(args))) {
		value = args_next(args);
		snprintf(word, sizeof(word), " %s ", option);
		if (!strstr(options, word))
			return fail(EXIT_SYNTAX, "'%s' is not expected here", option);
		if (!value || strpbrk(value, " \n"))
			return fail(EXIT_SYNTAX, "%s: a value is missing", option);
		if (len < sizeof(line))
			len += (size_t)snprintf(line + len, sizeof(line) - len, " %s=%s", option,
						value);
	}
	if (len + 2 > sizeof(line) || dir_spaces_parse(bytes_of(line, len), &all, &at))
		return fail(
			EXIT_SYNTAX,
			"no such namespace can be: replicas, parts and read are of backend kad, index"
			" is of ring; see xosctl(8)");
	strcpy(line + len, "\n");
	return change_spaces(name, line);
}

static int space_delete(struct args *args)
{
	const char *name = args_next(args);

	if (!name)
		return fail(EXIT_SYNTAX, "the name of the namespace is missing");
	return args_end(args) == EXIT_OK ? change_spaces(name, NULL) : EXIT_SYNTAX;
}

static int namespace(struct args *args)
{
	if (args_match(args, "add"))
		return space_add(args);
	if (args_match(args, "delete"))
		return space_delete(args);
	args_match(args, "list");
	return space_list(args);
}

/* --- records ---------------------------------------------------------------------------- */

static int provided(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_dctl_provided m;

	if (type != WIRE_DCTL_PROVIDED || wire_dctl_provided_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	if (m.holders)
		print_uint(PRINT_ANY, "holders", "kept by %s nodes", m.holders);
	print_close_object();
	if (m.holders || print_options.json)
		print_nl();
	return 0;
}

/* NAMESPACE KEY */
static int take_place(struct args *args, struct bytes *space, struct bytes *key)
{
	char *name = args_next(args), *word = args_next(args);

	if (!name || !word)
		return fail(EXIT_SYNTAX, "a namespace and a key are expected");
	*space = bytes_str(name);
	if (text_unescape(word, key))
		return fail(EXIT_SYNTAX, "the key: a backslash starts \\\\ or \\xHH");
	return EXIT_OK;
}

static int take_ttl(struct args *args, uint32_t *out)
{
	const char *word = args_next(args);
	struct number n;

	if (!word || number_parse(bytes_str(word), &n) || n.unit != ATTR_MS ||
	    n.value < DIR_TTL_MIN_MS || n.value > DIR_TTL_MAX_MS)
		return fail(EXIT_SYNTAX, "ttl: a time from 1s to 7d is expected");
	*out = (uint32_t)n.value;
	return EXIT_OK;
}

static int provide(struct args *args)
{
	struct wire_ctl_shown attrs[ATTR_SET_MAX];
	struct bytes space, key;
	uint32_t n = 0, ttl = 0;
	int status = take_place(args, &space, &key);

	while (status == EXIT_OK && args->argc) {
		const char *word, *sign;

		if (args_match(args, "ttl")) {
			status = take_ttl(args, &ttl);
			continue;
		}
		word = args_next(args);
		sign = strchr(word, '=');
		if (!sign)
			return fail(EXIT_SYNTAX, "'%s' is no NAME=VALUE", word);
		if (n == ATTR_SET_MAX)
			return fail(EXIT_SYNTAX, "a record has at most %d attributes",
				    ATTR_SET_MAX);
		attrs[n].name = bytes_of(word, (size_t)(sign - word));
		attrs[n++].value = bytes_str(sign + 1);
	}
	if (status != EXIT_OK)
		return status;
	return AGENT_REQUEST(AGENT_XOSD, dctl_provide, provided, NULL, .space = space, .key = key,
			     .attrs = { .v = attrs, .n = n }, .ttl_ms = ttl,
			     .has_ttl_ms = ttl != 0);
}

static int withdraw(struct args *args)
{
	struct bytes space, key;
	int status = take_place(args, &space, &key);

	status = status == EXIT_OK ? args_end(args) : status;
	if (status != EXIT_OK)
		return status;
	return AGENT_REQUEST(AGENT_XOSD, dctl_withdraw, provided, NULL, .space = space, .key = key);
}

void dir_print_record(const struct wire_dctl_item *m)
{
	char name[CLIENT_TEXT_MAX], text[CLIENT_TEXT_MAX];
	struct wire_ctl_shown a;
	size_t pos = 0;

	print_bytes(PRINT_ANY, "key", "%-16s", m->key);
	print_id(print_options.details ? PRINT_ANY : PRINT_JSON, "provider", "  %s", &m->provider);
	print_uint(PRINT_JSON, "version", NULL, m->version);
	print_uint(PRINT_JSON, "left-ms", NULL, m->left_ms);
	if (print_options.details)
		print_uint(PRINT_TEXT, NULL, "  for %ss", m->left_ms / 1000);
	print_open_object("attributes");
	while (wire_ctl_shown_list_next(&m->attrs, &pos, &a)) {
		text_of(a.name, name, sizeof(name));
		print_text("  %s=", name);
		print_string(PRINT_ANY, name, "%s", text_of(a.value, text, sizeof(text)));
	}
	print_close_object();
}

/* An answer as far as it was printed. */
struct answer {
	bool ended;
	bool quiet;
	uint32_t found;
};

static int record(void *ctx, uint16_t type, struct bytes msg)
{
	struct answer *a = ctx;
	struct wire_dctl_summary s;
	struct wire_dctl_item m;
	char text[CLIENT_TEXT_MAX];

	if (type == WIRE_DCTL_ITEM && !wire_dctl_item_decode(msg, &m)) {
		print_open_object(NULL);
		dir_print_record(&m);
		print_close_object();
		print_nl();
		return 0;
	}
	if (type != WIRE_DCTL_SUMMARY || wire_dctl_summary_decode(msg, &s))
		return -EPROTO;
	print_close_array();
	a->ended = true;
	a->found = s.found;
	select_warn(s.warnings);
	if (a->quiet && !print_options.json)
		return 0;
	print_string(PRINT_ANY, "outcome", "%s", text_of(s.outcome, text, sizeof(text)));
	print_uint(PRINT_ANY, "found", ", %s found", s.found);
	if (s.matched != s.found)
		print_uint(PRINT_ANY, "matched", " of %s that match", s.matched);
	if (print_options.details) {
		print_uint(PRINT_ANY, "asked", ", %s questions", s.asked);
		print_uint(PRINT_ANY, "hops", ", %s deep", s.hops);
	}
	print_nl();
	return 0;
}

static int ask(struct answer *a, struct wire_dctl_query m)
{
	int status;

	print_open_object(NULL);
	print_open_array("records");
	status = AGENT_REQUEST(AGENT_XOSD, dctl_query, record, a, .space = m.space, .key = m.key,
			       .has_key = m.has_key, .query = m.query, .has_query = m.has_query);
	if (!a->ended)
		print_close_array();
	print_close_object();
	return status;
}

static int get(struct args *args)
{
	struct wire_dctl_query m = { .has_key = true };
	struct answer a = { .quiet = true };
	int status = take_place(args, &m.space, &m.key);

	status = status == EXIT_OK ? args_end(args) : status;
	status = status == EXIT_OK ? ask(&a, m) : status;
	if (status == EXIT_OK && !a.found)
		return fail(EXIT_REFUSED, "there is no such record");
	return status;
}

int dir_take_query(struct args *args, char query[QUERY_MAX], struct wire_dctl_query *m)
{
	size_t len = 0;

	while (args->argc) {
		const char *word = args_next(args);

		if (len + strlen(word) + 2 > QUERY_MAX)
			return fail(EXIT_SYNTAX, "the query is longer than %d bytes", QUERY_MAX);
		len += (size_t)sprintf(query + len, "%s%s", len ? " " : "", word);
	}
	m->query = bytes_of(query, len);
	m->has_query = len != 0;
	return EXIT_OK;
}

static int query(struct args *args)
{
	struct wire_dctl_query m = { .has_key = false };
	struct answer a = { .quiet = false };
	const char *name = args_next(args);
	char text[QUERY_MAX];
	int status;

	if (!name)
		return fail(EXIT_SYNTAX, "a namespace is expected");
	m.space = bytes_str(name);
	status = dir_take_query(args, text, &m);
	return status == EXIT_OK ? ask(&a, m) : status;
}

static const struct command commands[] = {
	{ "namespace",
	  "[ list | delete NAME | add NAME [ ttl TIME ]\n"
	  "           [ backend kad [ replicas N ] [ parts N ] [ read one | quorum ] ]\n"
	  "           [ backend ring [ index ATTRIBUTE,.. ] ] ]",
	  "what records are kept in, and how", namespace },
	{ "provide", "NAMESPACE KEY [ ATTRIBUTE=VALUE ].. [ ttl TIME ]",
	  "make a record of this node, or give it new attributes", provide },
	{ "withdraw", "NAMESPACE KEY", "take a record of this node back", withdraw },
	{ "get", "NAMESPACE KEY", "records with this key, of all nodes", get },
	{ "query",
	  "NAMESPACE [ EXPRESSION ] [ limit N ] [ min M ] [ count ] [ order by SCALAR [ desc ], .. ]\n"
	  "           [ prefer EXPRESSION [ weight N ] ] [ spread ATTRIBUTE max K ] [ same ATTRIBUTE ]\n"
	  "           [ show ATTRIBUTE, .. ] [ deadline TIME ]",
	  "records whose attributes match, in the language of select", query },
	{ "watch", "NAMESPACE [ every SECONDS ] [ EXPRESSION ]",
	  "records that match, and from then on what changes", dir_watch },
	{ 0 },
};

const struct object object_dir = {
	.name = "dir",
	.help = "records of what changes, in namespaces",
	.commands = commands,
};
