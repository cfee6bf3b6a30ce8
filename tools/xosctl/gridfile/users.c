// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The sections "users" and "acl". A user exists while it has a valid credential, so a new one gets
 * a credential that admits no client. "user renew" replaces it.
 */
#include "plan.h"

#include <inttypes.h>
#include <stdlib.h>

#include <common/base/escape.h>
#include <common/base/hex.h>
#include <common/secure/pki/authority.h>
#include <grid/desired/kinds.h>
#include <grid/desired/vnode_spec.h>

#include "backup/grid_key.h"
#include "cmd/acl_call.h"
#include "cmd/cmd.h"
#include "identity/deletion.h"
#include "identity/user.h"
#include "large.h"

#define WIDENS "WIDENS its access to that of @client or @operator"

struct valid_credentials {
	struct credential *v;
	uint32_t n;
};

/* The commands refuse a final '*', which looks like a pattern. */
static const char *prefix_text(struct bytes prefix)
{
	bool star = prefix.len && prefix.data[prefix.len - 1] == '*';
	struct buf b = scratch_buf(4 * prefix.len + 1);

	escape_text(bytes_of(prefix.data, prefix.len - star), ESCAPE_BACKSLASH | ESCAPE_BLANK, &b);
	if (star)
		buf_append(&b, "\\x2a", 4);
	return (const char *)b.data;
}

void describe_rules(struct bytes value, struct fields *out)
{
	struct acl_rules *rules = LARGE_STATIC(sizeof(*rules));
	uint32_t line, first = out->n;
	char right[ACL_RIGHT_MAX];
	bool restricted = false, granted = false;

	acl_parse(rules, value, &line);
	for (const struct acl_rule *r = rules->v; r < rules->v + rules->n; r++) {
		const char *prefix = prefix_text(r->prefix);

		restricted |= r->right != ACL_ITEMS;
		if (acl_is_none(r))
			continue;
		granted |= r->right != ACL_ITEMS;
		if (r->right == ACL_ITEMS)
			fields_add(out, "items" FIELD_LIST,
				   scratch_printf("%s=%" PRIu64, prefix, r->items));
		else
			fields_add(out, scratch_printf("%s" FIELD_LIST, acl_right_text(r, right)),
				   prefix);
	}
	if (rules->n && !granted)
		fields_add(out, restricted ? "none" : "inherit", "yes");
	fields_sort(out, first);
}

void describe_user(struct bytes value, struct fields *out)
{
	struct wire_identity_user user;
	uint32_t first = out->n;
	struct bytes prefix;
	size_t pos = 0;

	if (wire_set_decode(&wire_identity_user_set, value, &user))
		return;
	while (wire_bytes_list_next(&user.call, &pos, &prefix)) {
		const struct bytes word = acl_call_word(prefix);

		fields_add(out, "call" FIELD_LIST,
			   word.len == prefix.len + 1 ?
				   scratch_printf("%s%c", prefix_text(prefix), CALL_PREFIX_END) :
				   prefix_text(word));
	}
	if (user.deleted)
		fields_add(out, "deleted", "yes");
	fields_sort(out, first);
}

void describe_credential(struct bytes value, struct fields *out)
{
	struct wire_identity_credential c;

	if (wire_set_decode(&wire_identity_credential_set, value, &c) ||
	    (!c.has_uid && !c.has_password))
		return;
	fields_add(out, "user", scratch_text(c.user));
	if (c.has_uid)
		fields_add(out, "account", scratch_printf("%u", c.uid));
}

static struct valid_credentials credentials_of(const struct desired_state *s)
{
	const struct user_view view = { s, NULL };
	struct valid_credentials valid = { .n = 0 };

	credential_for_each(c, view) {
		if (!c.revoked)
			*SCRATCH_PUSH(&valid) = c;
	}
	return valid;
}

static bool user_exists(const struct valid_credentials *valid, const char *name)
{
	for (uint32_t i = 0; i < valid->n; i++) {
		if (!strcmp(valid->v[i].user, name))
			return true;
	}
	return false;
}

static struct step *store_encoded(struct plan *p, const char *kind, const char *name,
				  const struct wire_set *set, const void *m)
{
	struct buf b = buf_of(LARGE_STATIC(DESIRED_VALUE_MAX), DESIRED_VALUE_MAX);
	struct bytes value;

	/* The options have been checked against the limits of the encoding. */
	if (wire_set_encode(set, m, &b))
		abort();
	value = buf_bytes(&b);
	return plan_store(p, kind, name, &value);
}

static void add_credential(struct plan *p, const char *user, struct user_account account)
{
	const struct wire_identity_credential c = user_account_credential(user, account);
	const struct xos_id id = authority_new_id();
	char name[ID_TEXT_MAX];

	store_encoded(p, DESIRED_CREDENTIAL, hex_format(id.b, XOS_ID_LEN, name),
		      &wire_identity_credential_set, &c);
}

static int plan_accounts(struct plan *p, const struct user_args *u,
			 const struct valid_credentials *valid)
{
	bool mapped[USER_ACCOUNTS_MAX] = { false };
	int status = EXIT_OK;

	for (uint32_t i = 0; i < valid->n; i++) {
		struct credential *c = &valid->v[i];
		bool own = c->value.has_uid && !strcmp(c->user, u->name);
		uint32_t at = 0;

		while (at < u->accounts_n && u->accounts[at].uid != c->value.uid)
			at++;
		if (at < u->accounts_n && !own)
			return user_account_taken(c);
		if (at < u->accounts_n)
			mapped[at] = true;
		else if (own)
			plan_add(p, STEP_ACCESS, DESIRED_CREDENTIAL, c->entry->name,
				 &c->entry->value, NULL)
				->ctx = c;
	}
	for (uint32_t i = 0; i < u->accounts_n && status == EXIT_OK; i++) {
		status = plan_name(p, "account", scratch_printf("%u", u->accounts[i].uid));
		if (!mapped[i])
			add_credential(p, u->name, u->accounts[i]);
	}
	return status;
}

static bool grants(const struct user_args *u)
{
	for (uint32_t i = 0; i < u->rules_n; i++) {
		if (u->rules[i].right != ACL_ITEMS)
			return true;
	}
	return false;
}

static int plan_rules(struct plan *p, const struct user_args *u, const struct acl_rules *rules)
{
	struct bytes after, before = acl_lines_of(rules, bytes_str(u->name));
	int status = acl_lines_make(u->name, u->rules, u->rules_n, u->inherit, &after);
	struct step *s;

	/* In a file, only "none" sets this. */
	if (status == EXIT_OK && u->permissions && (grants(u) || u->inherit))
		return fail(
			EXIT_SYNTAX,
			"%s: 'none' contradicts its permissions or 'inherit'; remove one of them",
			u->name);
	if (status == EXIT_OK && !p->prune)
		status = acl_lines_keep_quotas(rules, u->name, &after);
	if (status != EXIT_OK)
		return status;
	s = plan_add(p, STEP_ACCESS, RULES_KIND, u->name, before.len ? &before : NULL,
		     after.len ? &after : NULL);
	s->asks = u->inherit && !grants(u) && acl_rules_restrict(rules, bytes_str(u->name));
	if (s->asks)
		s->effect = WIDENS;
	return EXIT_OK;
}

static bool file_has(const struct plan *p, const struct section *section, struct bytes name)
{
	const struct doc *t = doc_find(p->file, section->name);

	return t && doc_find(t, scratch_text(name));
}

static int plan_user(struct plan *p, const struct doc *t, const struct acl_rules *rules,
		     const struct valid_credentials *valid, bool upgraded)
{
	const struct user_view view = { p->state, NULL };
	struct user_args u = { .name = t->key };
	int status = doc_options(t, user_words, &u) ?: user_check_name(u.name);
	const struct wire_identity_user value = { .call = { .v = u.calls, .n = u.calls_n } };
	struct step *s;

	if (status != EXIT_OK)
		return status;
	acl_calls_resolve(u.calls, u.calls_n, upgraded);
	s = store_encoded(p, DESIRED_USER, u.name, &wire_identity_user_set, &value);
	if (!user_exists(valid, u.name)) {
		s->changes = true;
		s->before = NULL;
		s->effect = scratch_printf("\"xosctl user renew %s\" makes its password", u.name);
		if (user_revoked(view, u.name))
			s->effect = scratch_printf("removes the name from directory namespaces; %s",
						   s->effect);
		/* plan_rules() marks a name that loses restricting rules. */
		s->asks = u.inherit && !grants(&u) && !acl_rules_restrict(rules, bytes_str(u.name));
		if (s->asks)
			s->effect = scratch_printf(WIDENS "; %s", s->effect);
		add_credential(p, u.name, (struct user_account){});
	}
	status = plan_name(p, DESIRED_USER, u.name) ?: plan_name(p, "name", u.name);
	return status ?: plan_rules(p, &u, rules) ?: plan_accounts(p, &u, valid);
}

static bool keeps_rules(const struct plan *p, const char *name)
{
	return file_has(p, &section_acl, bytes_str(name));
}

static void plan_deletion(struct plan *p, const struct desired_entry *user)
{
	struct step *s = plan_add(p, STEP_ACCESS, user->kind, user->name, &user->value, NULL);

	s->effect = "revokes its credentials permanently";
}

static int plan_users(struct plan *p, const struct doc *t)
{
	const struct valid_credentials valid = credentials_of(p->state);
	const struct user_view view = { p->state, NULL };
	const struct acl_rules *rules = NULL;
	bool upgraded = false;
	int status = t->n ? acl_rules_get(&rules) ?: grid_read_upgraded(&upgraded) : EXIT_OK;

	doc_for_each(child, t)
		status = status ?: plan_user(p, child, rules, &valid, upgraded);
	desired_for_each(e, p->state, DESIRED_USER) {
		if (plan_prunes(p, e->kind, e->name) &&
		    (user_exists(&valid, e->name) ||
		     (user_revoked(view, e->name) && !keeps_rules(p, e->name))))
			plan_deletion(p, e);
	}
	return status;
}

/* Another command may have changed the rules of other names since the plan was made. */
static int stage_rules(const struct plan *p, struct update *u)
{
	const struct changes lines = plan_changes(p, RULES_KIND);
	const struct acl_rules *rules = nullptr;
	int status = lines.n ? acl_rules_in(u, &rules) : EXIT_OK;

	for (const struct step *s = p->v; s < p->v + p->n && status == EXIT_OK; s++) {
		if (s->changes && !strcmp(s->kind, RULES_KIND) &&
		    !bytes_eq(acl_lines_of(rules, bytes_str(s->name)),
			      s->before ? *s->before : bytes_str("")))
			status = fail(
				EXIT_REFUSED,
				"another command changed the permissions of %s at the same time; nothing was done, try again",
				s->name);
	}
	return status ?: acl_lines_stage(u, lines.v, lines.n);
}

/* A new credential conflicts with the deletion of its user, as it does in "user map". */
static void touch_owner(const struct plan *p, struct update *u, struct bytes credential)
{
	struct wire_identity_credential c;
	const struct desired_entry *e;

	if (wire_set_decode(&wire_identity_credential_set, credential, &c))
		return;
	e = desired_find(p->state, DESIRED_USER, scratch_text(c.user));
	for (uint32_t i = 0; e && i < u->n; i++) {
		if (!strcmp(u->v[i].kind, e->kind) && !strcmp(u->v[i].name, e->name))
			return;
	}
	if (e)
		update_replace(u, p->state,
			       (struct desired_change){ .kind = e->kind,
							.name = e->name,
							.value = e->value,
							.touch = true });
}

int users_stage(const struct plan *p, struct update *u, struct name_list *deleted)
{
	const struct user_view view = { p->state, NULL };
	int status = stage_rules(p, u);
	bool grants_names = false;

	*deleted = (struct name_list){};
	for (const struct step *s = p->v; s < p->v + p->n && status == EXIT_OK; s++) {
		const bool user = s->changes && !strcmp(s->kind, DESIRED_USER);
		const struct credential *mapping = s->ctx;

		grants_names |= s->changes && file_has(p, &section_acl, bytes_str(s->name)) &&
				(!strcmp(s->kind, RULES_KIND) || !strcmp(s->kind, DESIRED_CALL));
		if (s->type == STEP_STORED && s->after && !strcmp(s->kind, DESIRED_CREDENTIAL))
			touch_owner(p, u, *s->after);
		else if (s->type == STEP_ACCESS && !strcmp(s->kind, DESIRED_CREDENTIAL))
			user_stage_unmap(u, view, mapping->user, mapping->value.uid);
		else if (user && s->after && user_revoked(view, s->name))
			status = dir_stage_removal(u, s->name);
		else if (user && !s->after)
			status = user_stage_deletion(u, view, s->name);
		if (user && !s->after && !keeps_rules(p, s->name))
			*SCRATCH_PUSH(deleted) = s->name;
	}
	if (grants_names && !desired_find(p->state, DESIRED_FILE_SECTION, section_acl.name))
		*SCRATCH_PUSH(u) = (struct desired_change){ .kind = DESIRED_FILE_SECTION,
							    .name = section_acl.name };
	return status ?: users_stage_rules_removal(u, deleted);
}

static void export_users(const struct desired_state *s, struct doc *out)
{
	const struct valid_credentials valid = credentials_of(s);

	desired_for_each(e, s, DESIRED_USER) {
		const struct desired_entry *rules = desired_find(s, RULES_KIND, e->name);
		struct fields f = { .n = 0 };

		if (!user_exists(&valid, e->name))
			continue;
		if (rules)
			describe_rules(rules->value, &f);
		else
			fields_add(&f, "inherit", "yes");
		describe_user(e->value, &f);
		for (uint32_t i = 0; i < valid.n; i++) {
			if (valid.v[i].value.has_uid && !strcmp(valid.v[i].user, e->name))
				fields_add(&f, "account" FIELD_LIST,
					   scratch_printf("%u", valid.v[i].value.uid));
		}
		fields_sort(&f, 0);
		doc_add_fields(doc_add(out, e->name), &f);
	}
}

const struct section section_users = { "users", plan_users, export_users };

static int plan_calls(struct plan *p, const struct user_args *u, const struct acl_rules *rules)
{
	const struct bytes value = acl_calls_encode(u->calls, u->calls_n);
	bool none = !grants(u) && !u->inherit;
	bool keeps_entry = u->calls_n || acl_calls_need_entry(p->state, u->name, none);

	/* A rule "none" of release 0.4.0 has no entry, and an unchanged file changes nothing. */
	if (u->calls_n || desired_find(p->state, DESIRED_CALL, u->name) ||
	    (keeps_entry && !acl_has_none(rules, u->name)))
		plan_store(p, DESIRED_CALL, u->name, keeps_entry ? &value : NULL);
	return u->calls_n ? acl_calls_check(p->state, u->name) : EXIT_OK;
}

/* The rule "none" takes their place, because a name without rules may have the default permissions. */
static int prune_grants(struct plan *p, const char *name, const struct acl_rules *rules)
{
	const struct desired_entry *user = desired_find(p->state, DESIRED_USER, name);
	const struct user_args u = { .name = name };

	if ((user && !user_deleted(user)) || !plan_prunes(p, "name", name))
		return EXIT_OK;
	return plan_rules(p, &u, rules) ?: plan_calls(p, &u, rules);
}

static int prune_acl(struct plan *p, const struct acl_rules *rules)
{
	int status = EXIT_OK;

	for (const struct acl_rule *r = rules->v; r < rules->v + rules->n; r++) {
		if (r->right != ACL_ITEMS && !acl_is_none(r))
			status = status ?: prune_grants(p, scratch_text(r->who), rules);
	}
	desired_for_each(e, p->state, DESIRED_CALL) {
		if (acl_calls_exist(p->state, e->name))
			status = status ?: prune_grants(p, e->name, rules);
	}
	return status;
}

/* Until a file has changed them, one without the section leaves these grants to commands and to the upgrade. */
static int plan_acl(struct plan *p, const struct doc *t)
{
	const bool owned = t->key || desired_find(p->state, DESIRED_FILE_SECTION, section_acl.name);
	const struct acl_rules *rules = NULL;
	bool upgraded = false;
	int status = owned ? acl_rules_get(&rules) ?: grid_read_upgraded(&upgraded) : EXIT_OK;

	doc_for_each(child, t) {
		struct user_args u = { .name = child->key };

		status = status					   ?:
				 doc_options(child, acl_words, &u) ?:
								     plan_name(p, "name", u.name);
		status = status ?: plan_rules(p, &u, rules);
		if (!p->prune && !u.calls_n && grants(&u) && !u.inherit &&
		    acl_calls_need_none(p->state, u.name, false))
			u.calls[u.calls_n++] = bytes_str(CALL_NONE);
		acl_calls_resolve(u.calls, u.calls_n, upgraded);
		status = status ?: plan_calls(p, &u, rules);
	}
	return status == EXIT_OK && owned && p->prune ? prune_acl(p, rules) : status;
}

/* The entry has no effect once a user of that name was made. */
static const struct desired_entry *own_calls(const struct desired_state *s, const char *name)
{
	return desired_find(s, DESIRED_USER, name) ? NULL : desired_find(s, DESIRED_CALL, name);
}

static void export_acl(const struct desired_state *s, struct doc *out)
{
	const struct valid_credentials valid = credentials_of(s);

	desired_for_each(e, s, RULES_KIND) {
		const struct desired_entry *calls = own_calls(s, e->name);
		struct fields f = { .n = 0 };

		if (user_exists(&valid, e->name))
			continue;
		describe_rules(e->value, &f);
		if (calls)
			describe_user(calls->value, &f);
		doc_add_fields(doc_add(out, e->name), &f);
	}
	desired_for_each(e, s, DESIRED_CALL) {
		struct fields f = { .n = 0 };

		if (desired_find(s, RULES_KIND, e->name) || !own_calls(s, e->name) || !e->value.len)
			continue;
		describe_user(e->value, &f);
		fields_add(&f, "inherit", "yes");
		doc_add_fields(doc_add(out, e->name), &f);
	}
}

const struct section section_acl = { "acl", plan_acl, export_acl };
