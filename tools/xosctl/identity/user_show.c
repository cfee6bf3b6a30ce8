// SPDX-License-Identifier: GPL-2.0-or-later
#include "user.h"

#include <pwd.h>
#include <stdlib.h>

#include "desired.h"

static void print_permission(const char *right, struct bytes prefix)
{
	print_open_object(NULL);
	print_string(PRINT_ANY, "right", "  %s", right);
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

	print_open_array("permissions");
	for (const struct acl_rule *r = rules->v; r < rules->v + rules->n; r++) {
		if (!bytes_eq(r->who, bytes_str(e->name)))
			continue;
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

static void print_credential(const struct credential *c)
{
	const struct passwd *account = c->value.has_uid ? getpwuid(c->value.uid) : NULL;
	char date[LIFETIME_DATE_MAX];

	print_break();
	print_open_object(NULL);
	print_string(PRINT_ANY, "id", "    %s", c->entry->name);
	print_string(PRINT_ANY, "type", "  %s", c->value.has_uid ? "account" : "password");
	if (c->value.has_uid)
		print_uint(PRINT_ANY, "uid", " %s", c->value.uid);
	if (account)
		print_string(PRINT_ANY, "account", " (%s)", account->pw_name);
	if (c->value.has_expires) {
		print_text(", certificate until %s",
			   lifetime_date((int64_t)c->value.expires, date));
		print_uint(PRINT_JSON, "expires", NULL, c->value.expires);
	}
	print_close_object();
}

/* Return: false if the user was deleted. */
static bool print_user(struct user_view view, const struct desired_entry *e,
		       const struct acl_rules *rules)
{
	bool exists = false;

	credential_for_each(c, view) {
		if (c.revoked || strcmp(c.user, e->name) != 0)
			continue;
		if (!exists) {
			print_open_object(NULL);
			print_string(PRINT_ANY, "user", "%s", e->name);
			print_permissions(e, rules);
			print_open_array("credentials");
		}
		exists = true;
		print_credential(&c);
	}
	if (exists) {
		print_close_array();
		print_close_object();
		print_nl();
	}
	return exists;
}

int user_show(struct args *args)
{
	const char *name = args_next(args);
	struct desired_state *state = NULL;
	const struct acl_rules *rules = NULL;
	int status = args_end(args) ?: acl_rules_get(&rules) ?: desired_read(&state);
	bool found = false;

	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	desired_for_each(e, state, DESIRED_USER) {
		if (!name || !strcmp(name, e->name))
			found |= print_user((struct user_view){ state, NULL }, e, rules);
	}
	print_close_array();
	free(state);
	return name && !found ? fail(EXIT_REFUSED, "there is no user '%s'", name) : EXIT_OK;
}
