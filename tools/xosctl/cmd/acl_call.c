// SPDX-License-Identifier: GPL-2.0-or-later
#include "acl_call.h"

#include <ctype.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/secure/pki/cert.h>
#include <grid/desired/vnode_spec.h>
#include <grid/users/entries.h>
#include <kv/acl/acl.h>

#include "acl.h"
#include "cmd.h"
#include "desired.h"
#include "scratch.h"
#include "text.h"

/* The rule "call none" is stored as the empty name, which no virtual node has. */
static const char none_rule[] = { CALL_NAME_END, '\0' };

struct calls {
	struct bytes v[WIRE_IDENTITY_CALLS_MAX];
	uint32_t n;
};

static struct calls calls_of(const struct desired_entry *e)
{
	struct wire_identity_user value;
	struct calls calls = {};
	size_t pos = 0;

	if (!e || wire_set_decode(&wire_identity_user_set, e->value, &value))
		return calls;
	while (calls.n < WIRE_IDENTITY_CALLS_MAX &&
	       wire_bytes_list_next(&value.call, &pos, &calls.v[calls.n]))
		calls.n++;
	return calls;
}

/* The entry of a user has its rules for "call". Other names have an entry for these alone. */
static const struct desired_entry *entry_of(const struct desired_state *s, const char *who)
{
	return desired_find(s, DESIRED_USER, who) ?: desired_find(s, DESIRED_CALL, who);
}

static uint32_t position_of(const struct calls *calls, struct bytes rule)
{
	uint32_t at = 0;

	while (at < calls->n && !bytes_eq(calls->v[at], rule))
		at++;
	return at;
}

static bool is_marked(struct bytes word)
{
	return word.len && word.data[word.len - 1] == CALL_PREFIX_END;
}

int acl_call_parse(char *text, struct bytes *word)
{
	bool marked = is_marked(bytes_str(text));

	if (text_parse("call", text, word))
		return EXIT_SYNTAX;
	if (word->len - marked > CALL_PREFIX_MAX)
		return fail(EXIT_SYNTAX, "call: the prefix is longer than %zu bytes",
			    CALL_PREFIX_MAX);
	/* An escaped asterisk is a part of the prefix. Unescaping has left space for the mark. */
	if (!marked && is_marked(*word))
		text[word->len++] = CALL_PREFIX_END;
	return EXIT_OK;
}

static bool is_name(struct bytes word)
{
	return word.len && word.len < CALL_PREFIX_MAX && !ispunct(word.data[word.len - 1]);
}

static struct bytes with_end(struct bytes word, char end)
{
	struct buf b = scratch_buf(word.len + 1);

	buf_append(&b, word.data, word.len);
	buf_append(&b, &end, 1);
	return buf_bytes(&b);
}

static struct bytes rule_of(struct bytes word, bool upgraded)
{
	if (is_marked(word))
		return bytes_of(word.data, word.len - 1);
	if (bytes_eq(word, bytes_str(CALL_NONE)))
		return bytes_str(none_rule);
	/* To a vnoded of 0.4.0 the name would be a prefix that matches nothing. */
	return is_name(word) && upgraded ? with_end(word, CALL_NAME_END) : word;
}

void acl_calls_resolve(struct bytes *words, uint32_t n, bool upgraded)
{
	for (uint32_t i = 0; i < n; i++)
		words[i] = rule_of(words[i], upgraded);
}

struct bytes acl_call_word(struct bytes rule)
{
	if (bytes_eq(rule, bytes_str(none_rule)))
		return bytes_str(CALL_NONE);
	return is_name(rule) ? with_end(rule, CALL_PREFIX_END) : rule;
}

void acl_call_print(struct bytes rule, const char *format)
{
	print_bytes(PRINT_JSON, "prefix", nullptr, rule);
	print_bytes(PRINT_TEXT, nullptr, format, acl_call_word(rule));
}

struct bytes acl_calls_encode(const struct bytes *prefixes, uint32_t n)
{
	const struct wire_identity_user value = { .call = { .v = prefixes, .n = n } };
	struct buf b = scratch_buf((n + 1) * 2 * CALL_PREFIX_MAX);
	int err = wire_set_encode(&wire_identity_user_set, &value, &b);

	xassert(!err);
	return buf_bytes(&b);
}

static void print_calls(const struct desired_entry *e)
{
	const struct calls calls = calls_of(e);

	for (uint32_t i = 0; i < calls.n; i++) {
		print_open_object(NULL);
		print_string(PRINT_ANY, "user", "%s", e->name);
		print_string(PRINT_ANY, "right", " %s", "call");
		if (calls.v[i].len)
			acl_call_print(calls.v[i], " %s");
		print_close_object();
		print_nl();
	}
}

int acl_calls_show(const char *who)
{
	struct desired_state *s = nullptr;
	int status = desired_read_if_allowed(&s);

	if (!s)
		return status;
	for (const char *const *kind = (const char *[]){ DESIRED_CALL, DESIRED_USER, nullptr };
	     *kind; kind++) {
		desired_for_each(e, s, *kind) {
			if ((!who || !strcmp(e->name, who)) && e == entry_of(s, e->name))
				print_calls(e);
		}
	}
	free(s);
	return status;
}

int acl_calls_check(const struct desired_state *s, const char *who)
{
	if (!cert_name_good(who) && strcmp(who, ACL_EVERYBODY) != 0)
		return fail(EXIT_SYNTAX,
			    "'call' is for the name in a certificate, " ACL_DEFAULT_USER
			    " or " ACL_EVERYBODY "; operators can call every virtual node");
	if (desired_find(s, DESIRED_USER, who))
		return fail(
			EXIT_REFUSED,
			"'xosctl user' manages what %s may call; see 'xosctl user set' and 'add'",
			who);
	return EXIT_OK;
}

/* The entry of @client stays when it is empty, so that an upgrade in progress does not fill it. */
bool acl_calls_need_entry(const struct desired_state *s, const char *who, bool none)
{
	if (!strcmp(who, ACL_EVERYBODY))
		return none || desired_find(s, DESIRED_CALL, who);
	return none && cert_name_good(who) && !desired_find(s, DESIRED_USER, who);
}

bool acl_calls_need_none(const struct desired_state *s, const char *who, bool none)
{
	return desired_find(s, DESIRED_CALL, who) && !acl_calls_need_entry(s, who, none) &&
	       !desired_find(s, DESIRED_USER, who);
}

static void stage(struct update *u, const struct desired_state *s, const char *who,
		  const struct calls *calls, bool keep)
{
	const bool of_user = calls_of(desired_find(s, DESIRED_USER, who)).n;
	const struct desired_change c = { .kind = of_user ? DESIRED_USER : DESIRED_CALL,
					  .name = who,
					  .value = acl_calls_encode(calls->v, calls->n),
					  .remove = !calls->n && !keep && !of_user };

	if (desired_change_alters(&c, desired_find(s, c.kind, who)))
		update_replace(u, s, c);
}

static int edit(struct calls *calls, struct bytes prefix, bool add)
{
	const struct bytes none = bytes_str(none_rule);
	uint32_t at;

	if (add && (bytes_eq(prefix, none) || (calls->n == 1 && bytes_eq(calls->v[0], none))))
		calls->n = 0;
	at = position_of(calls, prefix);
	if (!add && at == calls->n)
		return fail(EXIT_REFUSED, "there is no such rule");
	if (at == WIRE_IDENTITY_CALLS_MAX)
		return fail(EXIT_REFUSED, "call: more than %u prefixes", at);
	if (!add)
		memmove(&calls->v[at], &calls->v[at + 1], (--calls->n - at) * sizeof(prefix));
	else if (at == calls->n)
		calls->v[calls->n++] = prefix;
	return EXIT_OK;
}

int acl_calls_stage(struct update *u, const struct desired_state *s, const char *who,
		    enum call_change op, struct bytes rule)
{
	const bool widens = op == CALLS_MAY_INHERIT ||
			    (op == CALL_REMOVE && bytes_eq(rule, bytes_str(none_rule)));
	struct calls calls = calls_of(op == CALLS_CLEAR ? nullptr : entry_of(s, who));
	const struct acl_rules *rules;
	int status = acl_rules_in(u, &rules);
	bool none;

	if (op == CALL_ADD)
		status = status ?: acl_calls_check(s, who) ?: edit(&calls, rule, true);
	else if (op == CALL_REMOVE)
		status = status ?: edit(&calls, rule, false);
	if (status != EXIT_OK)
		return status;
	none = acl_has_none(rules, who);
	if (!calls.n && !widens && acl_calls_need_none(s, who, none))
		calls.v[calls.n++] = bytes_str(none_rule);
	stage(u, s, who, &calls, acl_calls_need_entry(s, who, none));
	return EXIT_OK;
}

bool acl_calls_exist(const struct desired_state *s, const char *who)
{
	return calls_of(entry_of(s, who)).n;
}
