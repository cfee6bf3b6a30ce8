// SPDX-License-Identifier: GPL-2.0-or-later
#include "cmd.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include <directory/spaces.h>
#include <common/wire/generated/dctl.h>

#include "agent.h"
#include "desired.h"
#include "dir_watch.h"
#include "identity/local.h"
#include "retry.h"
#include "scratch.h"
#include "select_where.h"
#include "text.h"

/* A namespace that has no list of readers or writers admits these users. */
#define ALL_USERS   "@client"
#define ALL_READERS "@readers"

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

static void print_replicas(const struct dir_space *s)
{
	char text[32];

	(void)snprintf(text, sizeof(text), "%.9g", 1 - s->loss_ppb / 1e9);
	if (s->loss_ppb)
		print_string(PRINT_ANY, "availability", " availability %s", text);
	else
		print_uint(PRINT_ANY, "replicas", " replicas %s", s->replicas);
}

static void print_space(const struct dir_space *s)
{
	print_open_object(NULL);
	print_color_string(PRINT_ANY, COLOR_KEY, "name", "%-16s", s->name);
	print_string(PRINT_ANY, "backend", " backend %s", s->backend == DIR_RING ? "ring" : "kad");
	print_uint(PRINT_JSON, "ttl-ms", NULL, s->ttl_ms);
	print_uint(PRINT_TEXT, NULL, " ttl %ss", (s->ttl_ms + 500) / 1000);
	if (s->backend == DIR_KAD) {
		print_replicas(s);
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
	if (s->is_signed)
		print_bool(PRINT_ANY, "signed", " signed %s", true);
	if (s->quota)
		print_uint(PRINT_ANY, "quota", " quota %s", s->quota);
	print_string(PRINT_ANY, "readers", " readers %s", *s->readers ? s->readers : ALL_USERS);
	print_string(PRINT_ANY, "writers", " writers %s", *s->writers ? s->writers : ALL_READERS);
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
		return fail(EXIT_REFUSED, "line %u of the namespaces is invalid", line);
	print_open_array(NULL);
	for (uint32_t i = 0; i < all.n; i++)
		print_space(&all.v[i]);
	print_close_array();
	return EXIT_OK;
}

/* Replace what was read by @text. May return conflict(). */
static int write_text(struct bytes text)
{
	struct buf b = agent_buffer();
	struct wire_dctl_spaces_set m = { .has_old = have.there, .old = have_text(), .new = text };
	struct client *c;
	int status = agent_open(AGENT_XOSD, &c), err;

	if (status != EXIT_OK)
		return status;
	m.seq = client_next_seq(c);
	if (wire_dctl_spaces_set_encode(&m, &b))
		return fail(EXIT_REFUSED, "there are too many namespaces");
	err = client_call(c, buf_bytes(&b), NULL, NULL);
	return err == -EEXIST ?
		       conflict("the namespaces keep being changed concurrently; try again") :
		       agent_verdict(c, err);
}

#define SPACE_LINE_MAX 1536

enum action { SPACE_ADD, SPACE_SET, SPACE_DELETE };

/* A change of one namespace. */
struct edit {
	enum action action;
	const char *name;
	const char *options;
};

/* Is there a word " NAME=" in @options for the option that @word sets? */
static bool is_replaced(const char *word, const char *options)
{
	char name[32];

	(void)snprintf(name, sizeof(name), " %.*s=", (int)strcspn(word, "="), word);
	return strstr(options, name);
}

/* Does the word NAME=VALUE stand for the absence of its option? */
static bool lifts(const char *word, bool exists)
{
	const char *value = strchr(word, '=');

	return !strcmp(word, "readers=" ALL_USERS) || !strcmp(word, "writers=" ALL_READERS) ||
	       (exists && value && !strcmp(value, "=none"));
}

static bool is_valid(const char *line)
{
	static struct dir_spaces all;
	uint32_t at;

	return !dir_spaces_parse(bytes_str(line), &all, &at);
}

/* The line of a namespace: the options of @old that stay, and the new ones. */
static int make_line(const char *name, struct bytes old, const char *options,
		     char line[SPACE_LINE_MAX])
{
	char words[2 * SPACE_LINE_MAX], *rest = words, *word;
	size_t len = (size_t)snprintf(line, SPACE_LINE_MAX, "%s", name);

	(void)snprintf(words, sizeof(words), "%.*s%s", (int)old.len,
		       old.len ? (const char *)old.data : "", options);
	strsep(&rest, " ");
	while ((word = strsep(&rest, " ")) && len < SPACE_LINE_MAX) {
		bool is_old = word < words + old.len;

		if (is_old ? !is_replaced(word, options) : !lifts(word, old.len))
			len += (size_t)snprintf(line + len, SPACE_LINE_MAX - len, " %s", word);
	}
	if (len >= SPACE_LINE_MAX || strpbrk(name, " \n") || !is_valid(line))
		return fail(
			EXIT_SYNTAX,
			"invalid namespace: a name or value is wrong, or an option needs backend kad; see xosctl(8)");
	return EXIT_OK;
}

static bool restricts(struct bytes line)
{
	static struct dir_spaces all;
	uint32_t at;

	return !dir_spaces_parse(line, &all, &at) &&
	       (*all.v->readers || *all.v->writers || all.v->quota);
}

/* A new namespace admits only the users that it names, unless the grid is insecure. */
static int close_by_default(const char *name, const char **options)
{
	struct local_node l = { .running = false };
	int status;

	/* This one exists from the start, and "add" only changes its options. */
	if (!strcmp(name, DIR_NODES))
		return EXIT_OK;
	status = agent_need_admin() ?: local_update(&l, (struct wire_identity_update){ 0 });
	if (status != EXIT_OK || !*l.dir)
		return status;
	if (!is_replaced("readers", *options))
		*options = scratch_printf("%s readers=" USER_ROOT, *options);
	if (!is_replaced("writers", *options))
		*options = scratch_printf("%s writers=" USER_ROOT, *options);
	return EXIT_OK;
}

static int edit_space(struct bytes *text, const struct edit *e)
{
	const enum action action = e->action;
	const char *name = e->name, *options = e->options;
	static uint8_t result[DIR_SPACES_TEXT];
	struct buf out = buf_of(result, sizeof(result));
	struct bytes old = dir_spaces_line(*text, bytes_str(name));
	char line[SPACE_LINE_MAX] = "";
	int status;

	if (action == SPACE_DELETE && !old.len)
		return fail(EXIT_REFUSED, "there is no namespace '%s' that can be removed", name);
	if (action == SPACE_DELETE && !strcmp(name, DIR_NODES) && restricts(old))
		return fail(
			EXIT_REFUSED,
			"the default namespace 'nodes' would be open to all users; first run 'xosctl dir namespace set nodes readers @client writers @readers quota none'");
	if (action == SPACE_ADD && old.len)
		return fail(EXIT_REFUSED, "there is a namespace '%s' already", name);
	if (action == SPACE_SET && !old.len && strcmp(name, DIR_NODES) != 0)
		return fail(EXIT_REFUSED, "there is no namespace '%s'", name);
	if (action == SPACE_SET && !old.len)
		old = bytes_str(name);
	status = action == SPACE_ADD ? close_by_default(name, &options) : EXIT_OK;
	if (status != EXIT_OK)
		return status;
	if (action != SPACE_DELETE && make_line(name, old, options, line) != EXIT_OK)
		return EXIT_SYNTAX;
	if (dir_spaces_without(*text, bytes_str(name), &out) < 0 ||
	    (*line && (buf_append(&out, line, strlen(line)) || buf_append(&out, "\n", 1))))
		return fail(EXIT_REFUSED, "there are too many namespaces");
	*text = buf_bytes(&out);
	return EXIT_OK;
}

int dir_text_remove_user(struct bytes *text, const char *user)
{
	struct buf out = scratch_buf((size_t)DIR_SPACES_TEXT);

	if (dir_spaces_without_user(*text, bytes_str(user), &out))
		return fail(EXIT_REFUSED, "there are too many namespaces");
	if (!bytes_eq(buf_bytes(&out), *text))
		*text = buf_bytes(&out);
	return EXIT_OK;
}

int dir_stage_removal(struct update *u, const char *user)
{
	struct desired_text *t = &u->texts[DESIRED_NAMESPACES];

	if (!t->old.data) {
		int status = read_text();

		if (status != EXIT_OK)
			return status;
		t->exists = have.there;
		t->new = t->old = scratch_copy(have_text());
	}
	return dir_text_remove_user(&t->new, user);
}

static int try_edit(void *edit)
{
	int status = read_text();
	struct bytes text = have_text();

	return status ?: edit_space(&text, edit) ?: write_text(text);
}

/* The default backend is ring. A stored line without a backend means kad, so ring has to be named. */
static int space_add(const char *name, const char *options)
{
	char line[SPACE_LINE_MAX];
	int status = make_line(name, bytes_of(NULL, 0), options, line);

	if (status != EXIT_OK)
		return status;
	if (!is_replaced("backend", options) && strcmp(name, DIR_NODES) != 0) {
		if (!is_valid(scratch_printf("%s backend=ring", line)))
			return fail(
				EXIT_SYNTAX,
				"replicas, availability, parts, read and signed need 'backend kad', where only the providing node has a record on disk; omit them to use the replicated key store");
		options = scratch_printf(" backend=ring%s", options);
	}
	return retry(try_edit, &(struct edit){ SPACE_ADD, name, options });
}

/* NAME [ OPTION VALUE ]... Options that decide where records are stored cannot be set later. */
static int space_options(struct args *args, enum action action)
{
	static const char fixed[] = " backend parts index signed ";
	static const char others[] = " ttl replicas availability read quota readers writers ";
	char options[SPACE_LINE_MAX] = "", word[32];
	const char *name = args_next(args), *option, *value;
	size_t len = 0;

	if (!name)
		return fail(EXIT_SYNTAX, "the name of the namespace is missing");
	while ((option = args_next(args))) {
		value = args_next(args);
		(void)snprintf(word, sizeof(word), " %s ", option);
		if (action == SPACE_SET && strstr(fixed, word))
			return fail(EXIT_SYNTAX, "%s cannot be changed; add another namespace",
				    option);
		if (!strstr(fixed, word) && !strstr(others, word))
			return fail(EXIT_SYNTAX, "'%s' is not expected here", option);
		if (!value || strpbrk(value, " \n"))
			return fail(EXIT_SYNTAX, "%s: a value is missing", option);
		if ((strstr(value, ALL_USERS) || strstr(value, ALL_READERS)) &&
		    !lifts(scratch_printf("%s=%s", option, value), false))
			return fail(EXIT_SYNTAX,
				    "%s: give names, or else 'readers " ALL_USERS
				    "' for all users and 'writers " ALL_READERS "' for all readers",
				    option);
		if (strstr(" readers writers ", word) && !strcmp(value, "none"))
			value = USER_ROOT;
		len += (size_t)snprintf(options + len, sizeof(options) - len, " %s=%s", option,
					value);
		if (len >= sizeof(options))
			return fail(EXIT_SYNTAX, "%s: the value is too long", option);
	}
	if (action == SPACE_ADD)
		return space_add(name, options);
	return retry(try_edit, &(struct edit){ action, name, options });
}

static int space_delete(struct args *args)
{
	const char *name = args_next(args);

	if (!name)
		return fail(EXIT_SYNTAX, "the name of the namespace is missing");
	if (args_end(args) != EXIT_OK)
		return EXIT_SYNTAX;
	return retry(try_edit, &(struct edit){ SPACE_DELETE, name, NULL });
}

static int namespace(struct args *args)
{
	if (args_match(args, "add"))
		return space_options(args, SPACE_ADD);
	if (args_match(args, "set"))
		return space_options(args, SPACE_SET);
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
	if (m.has_version)
		print_uint(ctx ? PRINT_ANY : PRINT_JSON, "version", "version %s", m.version);
	print_close_object();
	if (m.holders || print_options.json || (ctx && m.has_version))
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
	return text_parse("the key", word, key);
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

/* Return: an enum xosctl_exit; -1 if the next word is not an option of a change. */
static int take_option(struct args *args, struct wire_dctl_update *m)
{
	unsigned long version = 0;
	const char *owner;

	if (!m->withdraw && args_match(args, "ttl")) {
		m->has_ttl_ms = true;
		return take_ttl(args, &m->ttl_ms);
	}
	if (!m->withdraw && args_match(args, "permanent")) {
		m->permanent = true;
	} else if (args_match(args, "owned")) {
		m->owned = true;
	} else if (args_match(args, "owner")) {
		owner = args_next(args);
		if (!owner)
			return fail(EXIT_SYNTAX, "owner: the name of a user is expected");
		m->owner = bytes_str(owner);
		m->has_owner = true;
	} else if (!m->withdraw && args_match(args, "if-absent")) {
		m->has_if_version = true;
	} else if (args_match(args, "if-version")) {
		if (args_uint(args, "if-version", ULONG_MAX, &version))
			return EXIT_SYNTAX;
		m->if_version = version;
		m->has_if_version = true;
	} else {
		return -1;
	}
	return EXIT_OK;
}

/* An agent of the first release refuses dctl-update, so it is sent only when it is needed. */
static int send_change(struct wire_dctl_update *m)
{
	if (m->permanent || m->owned || m->has_owner || m->has_if_version)
		return AGENT_REQUEST(AGENT_XOSD, dctl_update, provided, m, .space = m->space,
				     .key = m->key, .attrs = m->attrs, .ttl_ms = m->ttl_ms,
				     .has_ttl_ms = m->has_ttl_ms, .permanent = m->permanent,
				     .withdraw = m->withdraw, .owned = m->owned, .owner = m->owner,
				     .has_owner = m->has_owner, .if_version = m->if_version,
				     .has_if_version = m->has_if_version);
	if (m->withdraw)
		return AGENT_REQUEST(AGENT_XOSD, dctl_withdraw, provided, NULL, .space = m->space,
				     .key = m->key);
	return AGENT_REQUEST(AGENT_XOSD, dctl_provide, provided, NULL, .space = m->space,
			     .key = m->key, .attrs = m->attrs, .ttl_ms = m->ttl_ms,
			     .has_ttl_ms = m->has_ttl_ms);
}

static int provide(struct args *args)
{
	struct wire_ctl_shown attrs[WIRE_DCTL_ATTRS_MAX];
	struct wire_dctl_update m = { .attrs.v = attrs };
	int status = take_place(args, &m.space, &m.key);

	while (status == EXIT_OK && args->argc) {
		const char *word, *sign;

		status = take_option(args, &m);
		if (status >= 0)
			continue;
		status = EXIT_OK;
		word = args_next(args);
		sign = strchr(word, '=');
		if (!sign)
			return fail(EXIT_SYNTAX, "'%s' is no NAME=VALUE", word);
		if (m.attrs.n == WIRE_DCTL_ATTRS_MAX)
			return fail(EXIT_SYNTAX, "a record has at most %d attributes",
				    WIRE_DCTL_ATTRS_MAX);
		attrs[m.attrs.n].name = bytes_of(word, (size_t)(sign - word));
		attrs[m.attrs.n++].value = bytes_str(sign + 1);
	}
	return status == EXIT_OK ? send_change(&m) : status;
}

static int withdraw(struct args *args)
{
	struct wire_dctl_update m = { .withdraw = true };
	int status = take_place(args, &m.space, &m.key);

	while (status == EXIT_OK && args->argc)
		status = take_option(args, &m);
	status = status < 0 ? args_end(args) : status;
	return status == EXIT_OK ? send_change(&m) : status;
}

void dir_print_record(const struct wire_dctl_item *m)
{
	char name[CLIENT_TEXT_MAX];
	struct wire_ctl_shown a;
	size_t pos = 0;

	print_bytes(PRINT_ANY, "key", "%-16s", m->key);
	print_id(print_options.details ? PRINT_ANY : PRINT_JSON, "provider", "  %s", &m->provider);
	print_uint(PRINT_JSON, "version", NULL, m->version);
	print_uint(PRINT_JSON, "left-ms", NULL, m->left_ms);
	if (m->permanent)
		print_bool(PRINT_JSON, "permanent", NULL, true);
	if (print_options.details && m->permanent)
		print_text("  permanent");
	else if (print_options.details)
		print_uint(PRINT_TEXT, NULL, "  for %ss", m->left_ms / 1000);
	if (m->has_owner)
		print_bytes(print_options.details ? PRINT_ANY : PRINT_JSON, "owner", "  owner %s",
			    m->owner);
	if (print_options.details && (m->has_owner || m->permanent))
		print_uint(PRINT_TEXT, NULL, "  version %s", m->version);
	print_open_object("attributes");
	while (wire_ctl_shown_list_next(&m->attrs, &pos, &a)) {
		text_of(a.name, name, sizeof(name));
		print_text("  %s=", name);
		print_bytes(PRINT_ANY, name, "%s", a.value);
	}
	print_close_object();
}

/* An answer as far as it was printed. */
struct answer {
	bool ended;
	bool quiet;
	bool partial;
	uint32_t found;
};

static void print_plan(const struct wire_dctl_summary *s)
{
	char text[CLIENT_TEXT_MAX];

	print_open_array("plan");
	for (size_t start = 0, end = 0; end < s->plan.len; end++) {
		if (s->plan.data[end] != '\n')
			continue;
		text_of(bytes_of(s->plan.data + start, end - start), text, sizeof(text));
		print_string(PRINT_ANY, NULL, "%s\n", text);
		start = end + 1;
	}
	print_close_array();
	print_uint(PRINT_ANY, "examined", "%s records examined\n", s->examined);
}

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
	if (type == WIRE_DCTL_PROGRESS)
		return 0;
	if (type != WIRE_DCTL_SUMMARY || wire_dctl_summary_decode(msg, &s))
		return -EPROTO;
	print_close_array();
	a->ended = true;
	a->found = s.found;
	a->partial = select_is_partial(s.outcome);
	select_warn(s.warnings);
	if (a->quiet && !print_options.json)
		return 0;
	if (s.has_plan)
		print_plan(&s);
	if (s.has_cursor)
		print_bytes(print_options.details ? PRINT_ANY : PRINT_JSON, "cursor",
			    "continue with: after %s\n", s.cursor);
	print_string(PRINT_ANY, "outcome", "%s", text_of(s.outcome, text, sizeof(text)));
	print_uint(PRINT_ANY, "found", ", %s found", s.found);
	if (s.matched != s.found)
		print_uint(PRINT_ANY, "matched",
			   s.at_least ? " of at least %s that match" : " of %s that match",
			   s.matched);
	if (s.at_least)
		print_bool(PRINT_JSON, "at-least", NULL, true);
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
			       .has_key = m.has_key, .query = m.query, .has_query = m.has_query,
			       .progress = true, .strict = true, .partial = true);
	if (!a->ended)
		print_close_array();
	print_close_object();
	return select_verdict(status, a->partial);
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
	  "[ list | delete NAME | { add | set } NAME [ ttl TIME ] [ quota N ]\n"
	  "           [ readers USER,.. ] [ writers USER,.. ] [ index ATTRIBUTE,.. ]\n"
	  "           [ backend ring | backend kad [ replicas N | availability P ] [ parts N ]\n"
	  "           [ read one | quorum ] [ signed yes ] ] ]",
	  "list, add, change or remove namespaces; the default backend, ring, is replicated on disk; kad is for records that describe the providing node",
	  namespace },
	{ "provide",
	  "NAMESPACE KEY [ ATTRIBUTE=VALUE ].. [ ttl TIME | permanent ]\n"
	  "           [ owned | owner USER ] [ if-version N | if-absent ]",
	  "create a record of this node or of a user, or replace its attributes", provide },
	{ "withdraw", "NAMESPACE KEY [ owned | owner USER ] [ if-version N ]",
	  "delete a record of this node or of a user", withdraw },
	{ "get", "NAMESPACE KEY", "records with this key, of all nodes", get },
	{ "query",
	  "NAMESPACE [ EXPRESSION ] [ limit N ] [ min M ] [ count ] [ order by SCALAR [ desc ], .. ]\n"
	  "           [ prefer EXPRESSION [ weight N ] ] [ spread ATTRIBUTE max K ] [ same ATTRIBUTE ]\n"
	  "           [ show ATTRIBUTE, .. ] [ deadline TIME ] [ explain ] [ after CURSOR ]",
	  "records whose attributes match, in the language of select", query },
	{ "watch", "NAMESPACE [ every SECONDS ] [ after POSITION ] [ EXPRESSION ]",
	  "print the matching records, then each change", dir_watch },
	{ 0 },
};

const struct object object_dir = {
	.name = "dir",
	.help = "records of changing data, in namespaces",
	.commands = commands,
};
