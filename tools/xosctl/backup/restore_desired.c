// SPDX-License-Identifier: GPL-2.0-or-later
/* Merge the wanted entries of a backup into the grid's desired state. No entry is removed. */
#include "restore.h"

#include <stdlib.h>

#include <common/base/minmax.h>
#include <common/daemon/conf/names.h>
#include <common/secure/pki/authority.h>
#include <grid/certificates/orders.h>
#include <grid/desired/sites.h>
#include <grid/desired/kinds.h>
#include <grid/desired/vnode_spec.h>
#include <grid/hub/backups.h>
#include <grid/users/entries.h>
#include <validate/catalog.h>

#include "admin/members.h"
#include "authority.h"
#include "desired.h"
#include "gridfile/change.h"
#include "identity/user.h"
#include "lack.h"
#include "migrate/open_access.h"
#include "program/program.h"
#include "secrets.h"

static bool is_kind(const struct desired_entry *e, const char *kind)
{
	return !strcmp(e->kind, kind);
}

static bool is_program_vip(const struct desired_entry *e)
{
	struct vip_spec spec;

	return e && is_kind(e, VIP_KIND) && !vip_spec_decode(e->value, &spec) && spec.owner.len;
}

static bool is_restorable(const struct desired_state *saved, const struct desired_entry *e)
{
	/* Which machines hold an issuer key is observed, but a revoked one restricts trust. */
	if (is_kind(e, DESIRED_ISSUER))
		return desired_find(saved, DESIRED_REVOKED, e->name);
	/* A placement returns with its virtual node. By itself it would remove live replicas. */
	return desired_kind_wanted(e->kind) && !is_kind(e, VNODE_SPEC_KIND);
}

static struct desired_change change_of(const struct desired_entry *saved,
				       const struct desired_entry *current)
{
	return (struct desired_change){ .kind = saved->kind,
					.name = saved->name,
					.value = saved->value,
					.conditional = true,
					.expected = current ? current->version : 0 };
}

/* A revoked password or certificate only takes space. A revoked mapping locks its account out. */
static bool is_spent_credential(const struct desired_state *current, const struct desired_entry *e)
{
	struct wire_identity_credential c;

	return is_kind(e, DESIRED_CREDENTIAL) && desired_find(current, DESIRED_REVOKED, e->name) &&
	       !wire_set_decode(&wire_identity_credential_set, e->value, &c) && !c.has_uid;
}

static bool should_merge(struct restore *r, const struct desired_entry *saved,
			 const struct desired_entry *e)
{
	char text[KEY_TEXT_MAX];

	if (r->secrets_only && !secret_is_withheld(saved))
		return false;
	/* A grid that has run keeps its own keys, which may be newer or secret from the backup's grid. */
	if (is_kind(saved, DESIRED_BACKUP_KEY))
		return r->refill && !e;
	if (is_kind(saved, SEALED_KIND) || is_program_vip(saved) || is_program_vip(e) ||
	    (e && (bytes_eq(e->value, saved->value) || is_kind(e, DESIRED_REVOKED) ||
		   desired_kind_renewed(e->kind))))
		return false;
	if (e && !r->replace)
		lack_add(&r->lacks,
			 "the grid's %s '%s' differs from the backup and stays; 'replace' "
			 "overwrites it",
			 e->kind, key_text(bytes_str(e->name), text));
	return !e || r->replace;
}

/* A user exists while it has a valid credential. */
static bool regains_credential(const struct desired_state *saved,
			       const struct desired_state *current, const char *name)
{
	const struct user_view then = { saved, NULL }, now = { current, NULL };

	credential_for_each(c, then) {
		if (!strcmp(c.user, name) && !c.revoked && !user_view_revoked(now, &c.id))
			return true;
	}
	return false;
}

static bool stays_deleted(const struct desired_state *saved, const struct desired_state *current,
			  const struct desired_entry *e)
{
	return e && is_kind(e, DESIRED_USER) && user_deleted(e) &&
	       !regains_credential(saved, current, e->name);
}

/* Permissions belong to credentials, so a new user with an old name keeps its own. */
static bool is_reused(const struct desired_state *saved, const struct desired_state *current,
		      const struct desired_entry *e)
{
	const struct user_view now = { current, NULL };
	const struct desired_entry *then;

	if (!e || !is_kind(e, DESIRED_USER) || user_deleted(e))
		return false;
	then = desired_find(saved, e->kind, e->name);
	return then && !user_deleted(then) && !user_revoked(now, e->name) &&
	       !regains_credential(saved, current, e->name);
}

static bool has_calls(const struct desired_entry *e)
{
	struct wire_identity_user user;

	return !wire_set_decode(&wire_identity_user_set, e->value, &user) && user.call.n;
}

static bool has_desired(const struct restore *r)
{
	return !r->status && r->report.desired && !r->new_grid;
}

struct changed_users restore_changed_users(struct restore *r)
{
	struct desired_state *saved = has_desired(r) ? check_desired(&r->index) : NULL;
	struct desired_state *current = NULL;
	struct changed_users users = { 0 };

	if (!saved)
		return users;
	r->status = desired_read(&current);
	if (r->status == EXIT_OK) {
		desired_for_each(e, current, DESIRED_USER) {
			if (!user_deleted(desired_find(saved, e->kind, e->name)) &&
			    stays_deleted(saved, current, e))
				*SCRATCH_PUSH(&users.deleted) = scratch_printf("%s", e->name);
			else if (is_reused(saved, current, e))
				*SCRATCH_PUSH(&users.reused) = scratch_printf("%s", e->name);
		}
	}
	free(saved);
	free(current);
	return users;
}

/* Only more changes than DESIRED_UPDATE_MAX take several updates. The first has the texts. */
static int commit_in_parts(struct update rest, uint64_t *version)
{
	int status;

	do {
		struct update part = rest;

		part.n = (uint32_t)min_u64(rest.n, DESIRED_UPDATE_MAX);
		status = desired_commit(&part, version);
		rest = (struct update){ .v = rest.n > part.n ? rest.v + part.n : nullptr,
					.n = rest.n - part.n,
					.restored = true };
	} while (status == EXIT_OK && rest.n);
	return status;
}

/* A name that the backup lacks loses "call" whenever it loses its rules. */
static void remove_calls(struct restore *r, const struct desired_state *saved,
			 const struct desired_state *current, struct update *u)
{
	/* The encoding of an identity-user without attributes. */
	const struct bytes none = bytes_str("");

	if (!r->replace || r->refill || r->secrets_only || !r->report.rules)
		return;
	for (const struct desired_entry *e = current->entries; e < current->entries + current->n;
	     e++) {
		if ((!is_kind(e, DESIRED_USER) && !is_kind(e, DESIRED_CALL)) ||
		    desired_find(saved, e->kind, e->name) || !has_calls(e) ||
		    open_access_implies(r, e))
			continue;
		restore_change_text(r, "change", e->kind,
				    change_text(e->kind, e->name, &e->value, none));
		update_replace(
			u, current,
			(struct desired_change){ .kind = e->kind, .name = e->name, .value = none });
	}
}

/* After "recover" on one machine, its backups revoke all machines of the original grid. */
static bool revokes_member(const struct restore *r, const struct grid_members *members,
			   const struct desired_state *current, const struct desired_entry *e)
{
	const struct grid_member *m;
	struct xos_id id;

	if ((!is_kind(e, DESIRED_REVOKED) && !is_kind(e, DESIRED_ISSUER)) ||
	    authority_parse_id(e->name, &id))
		return false;
	m = member_by_id(members, &id);
	if (!m && !desired_find(current, DESIRED_CLIENT_NODE, e->name))
		return false;
	if (is_kind(e, DESIRED_REVOKED))
		restore_notice(
			r,
			"the backup revokes %s, which is a member of this grid and stays one; \"xosctl vo revoke %s\" revokes it",
			m && *m->machine ? m->machine : e->name, e->name);
	return true;
}

/* Removing one could lift a restriction, so the administrator decides. */
static void name_later_settings(struct restore *r, const struct desired_state *saved,
				const struct desired_state *current)
{
	if (!r->replace || r->refill || r->secrets_only)
		return;
	desired_for_each(e, current, SETTING_KIND) {
		if (!desired_find(saved, e->kind, e->name))
			restore_notice(
				r,
				"the setting %s is not in the backup and stays; \"xosctl config unset %s\" removes it",
				e->name, e->name);
	}
}

static void merge(struct restore *r, const struct desired_state *saved,
		  const struct desired_state *current, const struct grid_members *members,
		  struct update *u)
{
	desired_for_each(e, current, DESIRED_USER) {
		if (!r->secrets_only && is_reused(saved, current, e))
			restore_notice(
				r,
				"user %s keeps its present permissions, because it has none of the credentials that the name had in the backup; \"xosctl user set\" changes them",
				e->name);
	}
	/* Revocations first, in case the restore takes several updates and is interrupted. */
	for (int revocations = 1; revocations >= 0; revocations--) {
		for (const struct desired_entry *e = saved->entries; e < saved->entries + saved->n;
		     e++) {
			const struct desired_entry *now = desired_find(current, e->kind, e->name);

			if (is_kind(e, DESIRED_REVOKED) != revocations ||
			    !is_restorable(saved, e) || is_spent_credential(current, e) ||
			    is_reused(saved, current, now) ||
			    !(acme_restores(saved, current, e) || should_merge(r, e, now)) ||
			    revokes_member(r, members, current, e))
				continue;
			if (stays_deleted(saved, current, now)) {
				restore_notice(
					r,
					"user %s stays deleted, because a restore undoes no revocation; \"xosctl user add\" or the grid file creates it again",
					e->name);
				continue;
			}
			restore_change_text(r, now ? "change" : "add", e->kind,
					    change_text(e->kind, e->name, now ? &now->value : NULL,
							e->value));
			if (now && is_kind(e, DESIRED_SECRET_VALUE))
				restore_notice(
					r,
					"programs that use the secret %s restart when it changes",
					e->name);
			*SCRATCH_PUSH(u) = change_of(e, now);
		}
	}
	remove_calls(r, saved, current, u);
	name_later_settings(r, saved, current);
}

void restore_desired(struct restore *r, struct update *u)
{
	struct desired_state *saved = has_desired(r) ? check_desired(&r->index) : NULL;
	struct desired_state *current = NULL;
	struct grid_members members = { .n = 0 };

	if (saved)
		r->status = desired_read(&current) ?: members_get(&members);
	if (saved && r->status == EXIT_OK)
		merge(r, saved, current, &members, u);
	if (r->status == EXIT_OK && !r->grid.dry_run && !update_is_empty(u) &&
	    grid_may_write(&r->grid)) {
		r->grid.changed = true;
		r->status = commit_in_parts(*u, NULL);
		for (uint32_t i = 0; i < u->n && r->status == EXIT_OK; i++) {
			if (!strcmp(u->v[i].kind, BACKUP_SCHEDULE_KIND))
				authority_check_sealed();
		}
	}
	members_free(&members);
	free(saved);
	free(current);
}

static enum restore_phase phase_of(const struct desired_entry *e)
{
	if (is_kind(e, BACKUP_SCHEDULE_KIND))
		return RESTORE_AFTER_ALL;
	/* Without its credentials, "user del" would succeed and revoke nothing. */
	if (is_kind(e, DESIRED_USER) && !user_deleted(e))
		return RESTORE_AFTER_KEYS;
	if (is_kind(e, VIP_KIND) || is_kind(e, SITE_KIND) || is_kind(e, DESIRED_CREDENTIAL) ||
	    (is_kind(e, SETTING_KIND) && catalog_is_listener(e->name)))
		return RESTORE_AFTER_KEYS;
	return RESTORE_BEFORE_DATA;
}

int restore_entries(const struct desired_state *saved, enum restore_phase phase)
{
	struct update u = { .restored = true };
	struct desired_state *current = NULL;
	int status = desired_read(&current);
	uint64_t version = 0;

	for (const struct desired_entry *e = saved->entries;
	     !status && e < saved->entries + saved->n; e++) {
		if (phase_of(e) != phase || !is_restorable(saved, e) ||
		    desired_find(current, e->kind, e->name))
			continue;
		if (is_program_vip(e))
			status = program_vip_release(e);
		else
			*SCRATCH_PUSH(&u) = change_of(e, NULL);
	}
	if (status == EXIT_OK && u.n)
		status = commit_in_parts(u, &version) ?: desired_await(version);
	free(current);
	return status;
}
