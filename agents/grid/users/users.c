// SPDX-License-Identifier: GPL-2.0-or-later
#include <grid/users/users.h>

#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/daemon/agent.h>
#include <common/daemon/control_accounts.h>
#include <common/daemon/datadir.h>
#include <common/env/level.h>
#include <common/secure/grid/grid.h>
#include <common/secure/pki/authority.h>
#include <grid/desired/source.h>
#include <kv/acl/acl.h>

struct users {
	struct agent *agent;
	struct desired_watch desired;
	struct env_timer revoked;
	struct cds_list_head watches;
	struct control_accounts accounts;
	bool open_calls;
};

struct user_view users_view(const struct users *u)
{
	return (struct user_view){ desired_current(u->agent->desired),
				   secure_records(u->agent->secure) };
}

void users_watch(struct users *u, struct desired_watch *w)
{
	cds_list_add_tail(&w->node, &u->watches);
}

static void notify(void *ctx)
{
	struct desired_watch *w, *next;
	struct users *u = ctx;

	if (u->accounts.server)
		control_accounts_changed(&u->accounts);
	cds_list_for_each_entry_safe(w, next, &u->watches, node)
		w->changed(w->ctx);
}

static void add_kind(struct records *records, enum record_kind as, const struct desired_state *s,
		     const char *kind)
{
	struct xos_id id;

	desired_for_each(e, s, kind) {
		if (!authority_parse_id(e->name, &id))
			records_add(records, as, &id);
	}
}

static void desired_changed(void *ctx)
{
	struct users *u = ctx;
	struct records *records = secure_records(u->agent->secure);
	struct user_view view = users_view(u);

	if (records) {
		add_kind(records, RECORD_REVOKED, view.state, DESIRED_REVOKED);
		add_kind(records, RECORD_HOLDER, view.state, DESIRED_ISSUER);
		credential_for_each(c, view) {
			if (c.value.has_fingerprint && !c.revoked)
				records_add(records, RECORD_ENROLLED, &c.value.fingerprint);
		}
		secure_records_changed(u->agent->secure);
	}
	notify(u);
}

/*
 * Machines number their local accounts differently. Those of a directory service are the same
 * everywhere, and a lookup there could block, so only the file is read.
 */
static bool is_other_account(uid_t uid, struct bytes name)
{
	FILE *table = fopen("/etc/passwd", "re");
	bool listed = false, same = false;
	const struct passwd *pw;

	if (!table)
		return true;
	while (!same && (pw = fgetpwent(table))) {
		listed |= pw->pw_uid == uid;
		same = pw->pw_uid == uid && bytes_eq(bytes_str(pw->pw_name), name);
	}
	fclose(table);
	return listed && !same;
}

static struct account_mapping account_find(void *u, uid_t uid)
{
	struct account_mapping mapping = {};
	struct credential c;

	credential_by_uid(users_view(u), uid, &c);
	if (c.value.has_account && is_other_account(uid, c.value.account))
		return mapping;
	memcpy(mapping.user, c.user, sizeof(mapping.user));
	mapping.revoked = c.revoked;
	return mapping;
}

static bool account_any(void *u)
{
	credential_for_each(c, users_view(u)) {
		if (c.value.has_uid && !c.revoked)
			return true;
	}
	return false;
}

bool users_insecure(const struct users *u)
{
	return u->agent->config->insecure;
}

/* @e is NULL if no rule applies to the caller. */
static bool entry_allows(const struct users *u, const struct desired_entry *e, struct bytes vnode)
{
	const struct env *env = env_uv_env(u->agent->env);

	if (e)
		return calls_allow(e, vnode);
	if (users_insecure(u))
		return true;
	/* No xosd has reported a level yet. */
	if (!env->feature_level)
		return u->open_calls;
	/* A grid of 0.4.0 gets an entry for @client before its level rises. */
	return !feature_level_reached(env, FEATURE_LEVEL_0_5);
}

bool users_outdated(const struct users *u, struct bytes vnode)
{
	const struct desired *d = u->agent->desired;

	return desired_expired(d) &&
	       !entry_allows(u, desired_find(desired_current(d), DESIRED_CALL, ACL_EVERYBODY),
			     vnode);
}

static bool kind_allows(const struct desired_state *s, const char *kind, struct bytes vnode)
{
	desired_for_each(e, s, kind) {
		if (calls_allow(e, vnode))
			return true;
	}
	return false;
}

bool users_locked_out(const struct users *u, struct bytes vnode)
{
	const struct desired_state *s = desired_current(u->agent->desired);

	return users_outdated(u, vnode) &&
	       (kind_allows(s, DESIRED_USER, vnode) || kind_allows(s, DESIRED_CALL, vnode));
}

bool users_may_call(void *users, const char *user, struct bytes vnode)
{
	const struct users *u = users;

	return entry_allows(u, user_calls(desired_current(u->agent->desired), user), vnode) &&
	       !users_outdated(u, vnode);
}

struct control_accounts *users_accounts(struct users *u)
{
	return &u->accounts;
}

struct users *users_create(struct agent *a)
{
	struct users *u = malloc(sizeof(*u));

	if (!u)
		return NULL;
	*u = (struct users){ .agent = a,
			     .accounts = { account_find, account_any, users_may_call, u, NULL },
			     .desired = { .changed = desired_changed, .ctx = u },
			     .revoked = { .fire = notify, .ctx = u } };
	u->open_calls = datadir_has(a->config->data_dir, USERS_OPEN_CALLS);
	CDS_INIT_LIST_HEAD(&u->watches);
	desired_watch(a->desired, &u->desired);
	desired_changed(u);
	secure_on_revocation(a->secure, &u->revoked);
	return u;
}

void users_destroy(struct users *u)
{
	if (!u)
		return;
	secure_on_revocation(u->agent->secure, NULL);
	env_timer_cancel(env_uv_env(u->agent->env), &u->revoked);
	desired_unwatch(&u->desired);
	free(u);
}

bool users_deleted(void *users, const char *name)
{
	const struct users *u = users;

	/* The usual name without rules. No user can have it. */
	if (!strcmp(name, "default"))
		return false;
	return user_deleted(desired_find(desired_current(u->agent->desired), DESIRED_USER, name));
}
