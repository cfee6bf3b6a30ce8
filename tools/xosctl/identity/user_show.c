// SPDX-License-Identifier: GPL-2.0-or-later
#include "user.h"

#include <pwd.h>
#include <stdlib.h>
#include <time.h>

#include "cmd/acl_call.h"
#include "desired.h"

static void print_permission(const char *right, struct bytes prefix)
{
	print_open_object(NULL);
	print_string(PRINT_ANY, "right", "  %s", right);
	if (prefix.len && !strcmp(right, "call"))
		acl_call_print(prefix, " %s");
	else
		print_bytes(PRINT_ANY, "prefix", prefix.len ? " %s" : " '%s'", prefix);
	print_close_object();
}

static void print_permissions(const struct desired_entry *e, const struct acl_rules *rules)
{
	struct wire_identity_user value;
	char right[ACL_RIGHT_MAX];
	bool restricted = false;
	struct bytes prefix;
	size_t pos = 0;
	uint32_t n;

	print_open_array("permissions");
	for (const struct acl_rule *r = acl_rules_of(rules, bytes_str(e->name), &n); n--; r++) {
		restricted |= r->right != ACL_ITEMS;
		if (!acl_is_none(r))
			print_permission(acl_right_text(r, right), r->prefix);
	}
	if (!restricted)
		print_permission("as " ACL_EVERYBODY, bytes_str(""));
	if (!wire_set_decode(&wire_identity_user_set, e->value, &value)) {
		while (wire_bytes_list_next(&value.call, &pos, &prefix))
			print_permission("call", prefix);
	}
	print_close_array();
}

static const char *remark_on(const struct wire_identity_credential *c, const struct trust *trust)
{
	if (c->expires <= (uint64_t)time(NULL))
		return " (expired)";
	/* Release 0.3.0 did not record the authority. */
	return !c->has_authority && trust_oldest_seq(trust) > 1 ?
		       " (unless its authority is retired)" :
		       "";
}

static void print_credential(struct user_view view, const struct trust *trust,
			     const struct credential *c)
{
	const struct passwd *account = c->value.has_uid ? getpwuid(c->value.uid) : NULL;
	char date[LIFETIME_DATE_MAX];

	/* The credential of a user from the grid file, before "user renew". */
	if (!c->value.has_uid && !c->value.has_password)
		return;
	print_break();
	print_open_object(NULL);
	print_string(PRINT_ANY, "id", "    %s", c->entry->name);
	print_string(PRINT_ANY, "type", "  %s", c->value.has_uid ? "account" : "password");
	if (c->value.has_uid)
		print_uint(PRINT_ANY, "uid", " %s", c->value.uid);
	if (account)
		print_string(PRINT_ANY, "account", " (%s)", account->pw_name);
	if (c->value.has_expires)
		print_uint(PRINT_JSON, "expires", NULL, c->value.expires);
	if (c->value.has_authority && user_view_revoked(view, &c->value.authority)) {
		print_text(", certificate of a retired authority");
		print_bool(PRINT_JSON, "authority-retired", NULL, true);
	} else if (c->value.has_authority && trust->n &&
		   !trust_has_id(trust, &c->value.authority)) {
		print_text(", certificate of an authority that this grid does not have");
		print_bool(PRINT_JSON, "authority-unknown", NULL, true);
	} else if (c->value.has_expires) {
		print_text(", certificate until %s%s",
			   lifetime_date((int64_t)c->value.expires, date),
			   remark_on(&c->value, trust));
	}
	print_close_object();
}

static int credential_order(const void *left, const void *right)
{
	const struct credential *a = left, *b = right;

	return strcmp(a->user, b->user) ?: strcmp(a->entry->name, b->entry->name);
}

/* Print the user of the first of these sorted credentials. Return: the next user's first one. */
static const struct credential *print_user(const struct desired_state *state,
					   const struct acl_rules *rules, const struct trust *trust,
					   const struct credential *c, const struct credential *end)
{
	const struct desired_entry *e = desired_find(state, DESIRED_USER, c->user);

	if (!e)
		return c + 1;
	print_open_object(NULL);
	print_string(PRINT_ANY, "user", "%s", e->name);
	print_permissions(e, rules);
	print_open_array("credentials");
	for (; c < end && !strcmp(c->user, e->name); c++)
		print_credential((struct user_view){ state, NULL }, trust, c);
	print_close_array();
	print_close_object();
	print_nl();
	return c;
}

int user_show(struct args *args)
{
	const char *name = args_next(args);
	struct desired_state *state = NULL;
	const struct acl_rules *rules = NULL;
	int status = args_end(args) ?: acl_rules_get(&rules) ?: desired_read(&state);
	const struct user_view view = { state, NULL };
	struct local_node l = { .running = false };
	struct credential *valid;
	size_t found = 0;

	if (status != EXIT_OK)
		return status;
	valid = calloc(state->n + 1, sizeof(*valid));
	if (!valid)
		exit(fail(EXIT_REFUSED, "out of memory"));
	credential_for_each(c, view) {
		if (!c.revoked && (!name || !strcmp(name, c.user)))
			valid[found++] = c;
	}
	qsort(valid, found, sizeof(*valid), credential_order);
	local_peek(&l);
	print_open_array(NULL);
	for (const struct credential *c = valid; c < valid + found;)
		c = print_user(state, rules, &l.trust, c, valid + found);
	print_close_array();
	local_close(&l);
	free(valid);
	free(state);
	return name && !found ? fail(EXIT_REFUSED, "there is no user '%s'", name) : EXIT_OK;
}
