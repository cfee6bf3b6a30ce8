// SPDX-License-Identifier: GPL-2.0-or-later
#include "cmd.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <kv/acl/acl.h>
#include <common/wire/generated/control.h>

#include "acl.h"
#include "acl_call.h"
#include "agent.h"
#include "backup/grid_key.h"
#include "desired.h"
#include "gridfile/record.h"
#include "retry.h"
#include "text.h"

static int take_text(void *ctx, uint16_t type, struct bytes msg)
{
	struct desired_text *t = ctx;
	struct wire_ctl_acl m;

	if (type != WIRE_CTL_ACL || wire_ctl_acl_decode(msg, &m))
		return -EPROTO;
	t->exists = true;
	t->old = scratch_copy(m.text);
	return 0;
}

static void print_rule(const struct acl_rule *rule)
{
	char who[ACL_NAME_MAX], right[ACL_RIGHT_MAX];

	print_open_object(NULL);
	print_string(PRINT_ANY, "user", "%s", text_of(rule->who, who, sizeof(who)));
	print_string(PRINT_ANY, "right", " %s",
		     acl_is_none(rule) ? "none" : acl_right_text(rule, right));
	if (rule->prefix.len && !acl_is_none(rule))
		print_bytes(PRINT_ANY, "prefix", " %s", rule->prefix);
	print_close_object();
	print_nl();
}

int acl_rules_in(struct update *u, const struct acl_rules **out)
{
	struct acl_rules *rules = LARGE_STATIC(sizeof(*rules));
	struct desired_text *t = &u->texts[DESIRED_RULES];
	int status = EXIT_OK;
	uint32_t line;

	*out = rules;
	if (!t->old.data) {
		t->old = bytes_str("");
		status = AGENT_REQUEST(AGENT_XOSD, ctl_acl_show, take_text, t);
		t->new = t->old;
	}
	if (status == EXIT_OK && acl_parse(rules, t->new, &line))
		return fail(EXIT_REFUSED, "line %u of the rules is invalid", line);
	return status;
}

int acl_rules_get(const struct acl_rules **out)
{
	return acl_rules_in(&(struct update){}, out);
}

bool acl_has_none(const struct acl_rules *rules, const char *who)
{
	for (uint32_t i = 0; i < rules->n; i++) {
		if (bytes_eq(rules->v[i].who, bytes_str(who)) && acl_is_none(&rules->v[i]))
			return true;
	}
	return false;
}

static int show(struct args *args)
{
	const struct acl_rules *rules;
	const char *who = args_next(args);
	int status;

	if (args_end(args) != EXIT_OK)
		return EXIT_SYNTAX;
	status = acl_rules_get(&rules);
	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	for (uint32_t i = 0; i < rules->n; i++) {
		if (!who || bytes_eq(rules->v[i].who, bytes_str(who)))
			print_rule(&rules->v[i]);
	}
	status = acl_calls_show(who);
	print_close_array();
	return status;
}

/* WHO [RIGHT [PREFIX]]. If RIGHT is "call", @rule has none and *@call is set. */
static int take_rule(struct args *args, bool whole, struct acl_rule *rule, bool *call)
{
	char *who = args_next(args), *right = args_next(args), *prefix = args_next(args);

	*rule = (struct acl_rule){ .right = ACL_NONE };
	*call = right && !strcmp(right, "call");
	if (!who)
		return fail(EXIT_SYNTAX, "a user's name, " ACL_EVERYBODY
					 ", @NUMBER or " ACL_OPERATORS " is missing");
	rule->who = bytes_str(who);
	if (right && !strcmp(right, "none")) {
		*rule = acl_none(rule->who);
		return prefix ? fail(EXIT_SYNTAX, "'none' takes no prefix") : EXIT_OK;
	}
	if (right)
		acl_right_parse(bytes_str(right), rule);
	if (!rule->right && !*call && (right || whole))
		return fail(
			EXIT_SYNTAX,
			"the permission must be none, read, write, publish, subscribe, call or items=N; for an "
			"operator, place or handoff");
	if (prefix && *call)
		return acl_call_parse(prefix, &rule->prefix) ?: args_end(args);
	if (prefix && text_parse("the prefix", prefix, &rule->prefix))
		return EXIT_SYNTAX;
	return args_end(args);
}

static int invalid_rule(void)
{
	return fail(
		EXIT_SYNTAX,
		"a name must consist of letters, digits, '.', '-' and '_'; place and handoff are "
		"for operators, the other permissions for users");
}

static int too_many(void)
{
	return fail(
		EXIT_REFUSED,
		"there are too many rules: the limits are %d rules and %d MiB; delete unused ones",
		ACL_RULES_MAX, ACL_TEXT_MAX >> 20);
}

struct bytes acl_lines_of(const struct acl_rules *rules, struct bytes who)
{
	struct buf out = buf_of(LARGE_STATIC(ACL_TEXT_MAX), ACL_TEXT_MAX);
	uint32_t n;

	for (const struct acl_rule *r = acl_rules_of(rules, who, &n); n--; r++)
		acl_add(bytes_str(""), r, &out);
	return scratch_copy(buf_bytes(&out));
}

static bool same_rule(const struct acl_rule *a, const struct acl_rule *b)
{
	return bytes_eq(a->who, b->who) && a->right == b->right && a->items == b->items &&
	       bytes_eq(a->prefix, b->prefix);
}

void acl_note_changes(struct bytes before, struct bytes after)
{
	struct acl_rules *a = LARGE_STATIC(sizeof(*a)), *b = LARGE_STATIC(sizeof(*b));
	struct name_set noted = { 0 };
	uint32_t line, i = 0, j = 0;

	if (acl_parse(a, before, &line) || acl_parse(b, after, &line))
		return;
	while (i < a->n || j < b->n) {
		struct bytes who, was, is;

		if (i < a->n && j < b->n && same_rule(&a->v[i], &b->v[j])) {
			i++;
			j++;
			continue;
		}
		if (j == b->n || (i < a->n && bytes_cmp(a->v[i].who, b->v[j].who) <= 0))
			who = a->v[i++].who;
		else
			who = b->v[j++].who;
		if (!name_set_add(&noted, scratch_text(who)))
			continue;
		was = acl_lines_of(a, who);
		is = acl_lines_of(b, who);
		history_note(RULES_KIND, scratch_text(who), was.len ? &was : NULL,
			     is.len ? &is : NULL);
	}
}

/* Only "del WHO none" gives a user the default permissions. With @optional, no rule need match. */
static int stage_rule(struct update *u, const struct acl_rule *rule, bool add, bool optional,
		      bool *locked)
{
	struct buf out = buf_of(LARGE_STATIC(ACL_TEXT_MAX), ACL_TEXT_MAX);
	struct acl_rules *rules = LARGE_STATIC(sizeof(*rules));
	struct desired_text *t = &u->texts[DESIRED_RULES];
	int err = (add ? acl_add : acl_del)(t->new, rule, &out), added = 0;
	uint32_t line;

	if (err == -EINVAL)
		return invalid_rule();
	if (err >= 0 && (add || !acl_is_none(rule)))
		added = acl_keep_restricted(t->new, &out, rules, &line);
	if (err < 0 || added == -E2BIG)
		return too_many();
	if (!add && !err && !optional)
		return fail(EXIT_REFUSED, "there is no such rule%s",
			    rule->right ? "" : "; to lift a quota, name it");
	*locked = added > 0;
	t->new = scratch_copy(buf_bytes(&out));
	return EXIT_OK;
}

int acl_lines_make(const char *who, const struct acl_rule *rules, uint32_t n, bool inherit,
		   struct bytes *out)
{
	const struct acl_rule none = acl_none(bytes_str(who));
	uint8_t *memory[] = { LARGE_STATIC(ACL_TEXT_MAX), LARGE_STATIC(ACL_TEXT_MAX) };
	struct bytes text = bytes_str("");

	for (uint32_t i = inherit; i <= n; i++) {
		struct buf next = buf_of(memory[i % 2], ACL_TEXT_MAX);
		int err = acl_add(text, i ? &rules[i - 1] : &none, &next);

		if (err)
			return err == -EINVAL ? invalid_rule() : too_many();
		text = buf_bytes(&next);
	}
	*out = scratch_copy(text);
	return EXIT_OK;
}

static bool has_quota(const struct acl_rules *rules, struct bytes prefix)
{
	for (const struct acl_rule *r = rules->v; r < rules->v + rules->n; r++) {
		if (r->right == ACL_ITEMS && bytes_eq(r->prefix, prefix))
			return true;
	}
	return false;
}

int acl_lines_keep_quotas(const struct acl_rules *old, const char *who, struct bytes *lines)
{
	struct acl_rules *given = LARGE_STATIC(sizeof(*given));
	struct buf out = buf_of(LARGE_STATIC(ACL_TEXT_MAX), ACL_TEXT_MAX);
	uint32_t line, n;
	int err = acl_parse(given, *lines, &line) ?: buf_append(&out, lines->data, lines->len);

	for (const struct acl_rule *r = acl_rules_of(old, bytes_str(who), &n); n-- && !err; r++) {
		if (r->right == ACL_ITEMS && !has_quota(given, r->prefix))
			err = acl_add(bytes_str(""), r, &out);
	}
	if (err)
		return too_many();
	*lines = scratch_copy(buf_bytes(&out));
	return EXIT_OK;
}

static int name_order(const void *a, const void *b)
{
	return strcmp(((const struct desired_change *)a)->name,
		      ((const struct desired_change *)b)->name);
}

/* Both lists are sorted by name. Return: 0 or -EMSGSIZE. */
static int merge(const struct acl_rules *rules, const struct desired_change *changes, uint32_t n,
		 struct buf *out)
{
	const struct acl_rule *r = rules->v, *end = r + rules->n;
	int err = 0;

	for (const struct desired_change *c = changes; c < changes + n; c++) {
		for (; r < end && bytes_cmp(r->who, bytes_str(c->name)) <= 0; r++) {
			if (!bytes_eq(r->who, bytes_str(c->name)))
				err = err ?: acl_add(bytes_str(""), r, out);
		}
		err = err ?: buf_append(out, c->value.data, c->value.len);
	}
	for (; r < end; r++)
		err = err ?: acl_add(bytes_str(""), r, out);
	return err;
}

static int replace_lines(struct bytes *text, const struct acl_rules *rules,
			 struct desired_change *changes, uint32_t n)
{
	struct buf out = buf_of(LARGE_STATIC(ACL_TEXT_MAX), ACL_TEXT_MAX);

	qsort(changes, n, sizeof(*changes), name_order);
	if (merge(rules, changes, n, &out))
		return too_many();
	*text = scratch_copy(buf_bytes(&out));
	return EXIT_OK;
}

int acl_lines_take(struct bytes *text, struct bytes from, const char *const *names, uint32_t n)
{
	struct acl_rules *rules = LARGE_STATIC(sizeof(*rules));
	struct acl_rules *source = LARGE_STATIC(sizeof(*source));
	struct desired_change *changes = scratch_alloc(n * sizeof(*changes));
	uint32_t line;

	if (acl_parse(rules, *text, &line) || acl_parse(source, from, &line))
		return fail(EXIT_REFUSED, "line %u of the permission rules is invalid", line);
	for (uint32_t i = 0; i < n; i++) {
		changes[i].name = names[i];
		changes[i].value = acl_lines_of(source, bytes_str(names[i]));
	}
	return replace_lines(text, rules, changes, n);
}

int acl_lines_stage(struct update *u, struct desired_change *changes, uint32_t n)
{
	const struct acl_rules *rules;

	if (!n)
		return EXIT_OK;
	return acl_rules_in(u, &rules) ?:
		       replace_lines(&u->texts[DESIRED_RULES].new, rules, changes, n);
}

int acl_rules_stage(struct update *u, const char *who, const struct acl_rule *rules, uint32_t n)
{
	struct desired_change c = { .name = who };
	const struct acl_rules *old = nullptr;
	int status = acl_lines_make(who, rules, n, false, &c.value) ?: acl_rules_in(u, &old);

	status = status ?: acl_lines_keep_quotas(old, who, &c.value);
	return status ?: replace_lines(&u->texts[DESIRED_RULES].new, old, &c, 1);
}

/* With @call, @rule has only the name and the prefix. */
struct rule_edit {
	struct acl_rule rule;
	bool call;
	bool add;
};

static enum call_change effect_on_calls(const struct rule_edit *e)
{
	if (e->call)
		return e->add ? CALL_ADD : CALL_REMOVE;
	if (e->add ? acl_is_none(&e->rule) : !e->rule.right)
		return CALLS_CLEAR;
	return e->add || acl_is_none(&e->rule) ? CALLS_MAY_INHERIT : CALLS_KEEP;
}

static int try_change(void *ctx)
{
	const struct rule_edit *e = ctx;
	const char *who = scratch_text(e->rule.who);
	const enum call_change op = effect_on_calls(e);
	const struct desired_state *s = nullptr;
	const struct acl_rules *rules;
	struct update u = {};
	int status = acl_rules_in(&u, &rules) ?: desired_read_latest(&s);
	uint64_t version = 0;
	bool locked = false;

	if (status == EXIT_OK && !e->call)
		status = stage_rule(&u, &e->rule, e->add,
				    op == CALLS_CLEAR && acl_calls_exist(s, who), &locked);
	status = status ?:
			  acl_calls_stage(&u, s, who, op, e->call ? e->rule.prefix : bytes_str(""));
	if (status != EXIT_OK || update_is_empty(&u))
		return status;
	status = desired_commit(&u, &version);
	if (status == EXIT_OK && locked)
		fprintf(stderr, "%s now has the rule none, which grants nothing\n", who);
	return status == EXIT_OK && u.n ? desired_await(version) : status;
}

static int add_or_del(struct args *args, bool add)
{
	struct rule_edit e = { .add = add };
	int status = take_rule(args, add, &e.rule, &e.call) ?: agent_need_admin();
	bool upgraded = false;

	if (status == EXIT_OK && e.call && e.rule.prefix.len) {
		status = grid_read_upgraded(&upgraded);
		acl_calls_resolve(&e.rule.prefix, 1, upgraded);
	}
	return status ?: retry(try_change, &e);
}

static int add(struct args *args)
{
	return add_or_del(args, true);
}

static int del(struct args *args)
{
	return add_or_del(args, false);
}

#define WHO    "{ USER | " ACL_EVERYBODY " | @NUMBER | " ACL_OPERATORS " }"
#define RIGHTS "{ read | write | publish | subscribe | call | items=N | place | handoff | none }"

static const struct command commands[] = {
	{ "show", "[ USER ]", "list the permissions of users, and of operators on services", show },
	{ "add", WHO " " RIGHTS " [ PREFIX ]",
	  "grant a permission or set a quota for the names that start with PREFIX; by "
	  "default for all",
	  add },
	{ "del", WHO " [ " RIGHTS " [ PREFIX ] ]",
	  "remove one rule, or all permissions of a user; the last one leaves the rule none", del },
	{ 0 },
};

const struct object object_acl = {
	.name = "acl",
	.help = "permissions of users and operators",
	.commands = commands,
};
