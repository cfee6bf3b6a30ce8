// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A node reads the rules and the desired state separately. If it has only the new rules, a deleted
 * user has the permissions of a name without rules. Where there are any, the name therefore has the
 * rule "none" until every node knows of the deletion.
 */
#include "deletion.h"

#include <stdlib.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/hex.h>

#include "backup/grid_key.h"
#include "cmd/acl.h"
#include "cmd/cmd.h"
#include "cmd/vo.h"
#include "gridfile/inputs.h"
#include "local.h"
#include "retry.h"

struct lines {
	struct desired_change *v;
	uint32_t n;
};

static void stage_revocation(struct update *u, const struct credential *c)
{
	if (!c->revoked)
		*SCRATCH_PUSH(u) =
			(struct desired_change){ .kind = DESIRED_REVOKED, .name = c->entry->name };
}

bool user_stage_unmap(struct update *u, struct user_view view, const char *name, uint32_t uid)
{
	const uint32_t before = u->n;

	credential_for_each(c, view) {
		if (!c.value.has_uid || c.value.uid != uid ||
		    (strcmp(c.user, name) != 0 && !c.revoked))
			continue;
		stage_revocation(u, &c);
		*SCRATCH_PUSH(u) = (struct desired_change){ .kind = DESIRED_CREDENTIAL,
							    .name = c.entry->name,
							    .remove = true };
	}
	return u->n > before;
}

/*
 * The grid has no list of the certificates from "vo issue", and they would get the permissions of the
 * name's next user. The authority on this machine, if any, has one.
 */
static int find_issued(const char *name, struct bytes *ids)
{
	const char *dir = scratch_printf("%s/" VO_HOME_DIR, getenv("HOME") ?: "");
	char reason[SECURE_REASON_MAX];
	struct authority a;
	struct buf b;

	*ids = bytes_str("");
	if (access(scratch_printf("%s/authority.pem", dir), F_OK))
		return EXIT_OK;
	if (authority_open(dir, nullptr, time(nullptr), &a, reason))
		return fail(EXIT_REFUSED, "%s", reason);
	b = scratch_buf((size_t)a.issued_n * XOS_ID_LEN);
	for (const struct authority_record *r = a.issued; r < a.issued + a.issued_n; r++) {
		if (r->who.role == SECURE_ROLE_CLIENT && !strcmp(r->who.name, name))
			buf_append(&b, r->who.id.b, XOS_ID_LEN);
	}
	authority_close(&a);
	*ids = buf_bytes(&b);
	return EXIT_OK;
}

int user_record_issued(const char *name)
{
	struct bytes ids;
	int status = find_issued(name, &ids);

	if (ids.len)
		input_record(&inputs.resolved, input_name("certificates", name), ids);
	return status;
}

static int stage_issued(struct update *u, struct user_view view, const char *name)
{
	const struct bytes *given = input_find(&inputs.resolved, input_name("certificates", name));
	struct bytes ids = given ? *given : bytes_str("");
	int status = inputs_submitted() ? EXIT_OK : find_issued(name, &ids);
	struct xos_id id;

	for (size_t at = 0; ids.data && at + XOS_ID_LEN <= ids.len; at += XOS_ID_LEN) {
		memcpy(id.b, ids.data + at, XOS_ID_LEN);
		if (!user_view_revoked(view, &id))
			*SCRATCH_PUSH(u) = (struct desired_change){
				.kind = DESIRED_REVOKED,
				.name = hex_format(id.b, XOS_ID_LEN, scratch_alloc(ID_TEXT_MAX))
			};
	}
	return status;
}

int user_stage_deletion(struct update *u, struct user_view view, const char *name)
{
	struct buf value = scratch_buf(32);
	int err = wire_set_encode(&wire_identity_user_set,
				  &(struct wire_identity_user){ .deleted = true }, &value);

	xassert(!err);
	credential_for_each(c, view) {
		if (!strcmp(c.user, name))
			stage_revocation(u, &c);
	}
	update_replace(u, view.state,
		       (struct desired_change){ .kind = DESIRED_USER,
						.name = name,
						.value = buf_bytes(&value),
						.touch = true });
	return stage_issued(u, view, name) ?: dir_stage_removal(u, name);
}

/* May a name without rules do anything once @u has committed? */
static int check_default(struct update *u, bool *grants)
{
	struct local_node l = {};
	const struct acl_rules *rules;
	bool upgraded = false;
	int status = local_update(&l, (struct wire_identity_update){});

	status = status ?: grid_read_upgraded(&upgraded) ?: acl_rules_in(u, &rules);
	if (status == EXIT_OK)
		*grants = !*l.dir || !upgraded ||
			  acl_rules_restrict(rules, bytes_str(ACL_EVERYBODY));
	return status;
}

int users_stage_rules_removal(struct update *u, const struct name_list *names)
{
	struct lines lines = {};
	bool guard = false;
	int status = names->n ? check_default(u, &guard) : EXIT_OK;

	for (uint32_t i = 0; i < names->n && status == EXIT_OK; i++) {
		struct desired_change *c = SCRATCH_PUSH(&lines);

		*c = (struct desired_change){ .name = names->v[i] };
		if (guard)
			status = acl_lines_make(c->name, nullptr, 0, false, &c->value);
	}
	return status ?: acl_lines_stage(u, lines.v, lines.n);
}

struct guards {
	const struct name_list *names;
	uint64_t version;
};

static bool has_only_none(const struct acl_rules *rules, const char *name)
{
	uint32_t n;
	const struct acl_rule *own = acl_rules_of(rules, bytes_str(name), &n);

	return n == 1 && acl_is_none(own);
}

/* A new user of the name keeps its "none", so the entry must still be the deleted one. */
static int try_remove_guards(void *ctx)
{
	const struct guards *g = ctx;
	const struct desired_state *s = nullptr;
	const struct acl_rules *rules;
	struct lines lines = {};
	struct update u = {};
	int status = acl_rules_in(&u, &rules) ?: desired_read_latest(&s);

	for (uint32_t i = 0; i < g->names->n && status == EXIT_OK; i++) {
		const struct desired_entry *e = desired_find(s, DESIRED_USER, g->names->v[i]);

		if (!user_deleted(e) || e->version > g->version || !has_only_none(rules, e->name))
			continue;
		*SCRATCH_PUSH(&lines) = (struct desired_change){ .name = e->name };
		update_replace(&u, s,
			       (struct desired_change){
				       .kind = e->kind, .name = e->name, .value = e->value });
	}
	if (status != EXIT_OK || !lines.n || !desired_everywhere(g->version))
		return status;
	return acl_lines_stage(&u, lines.v, lines.n) ?: desired_commit(&u, nullptr);
}

int users_finish_deletion(const struct name_list *names, uint64_t version)
{
	return names->n ? retry(try_remove_guards, &(struct guards){ names, version }) : EXIT_OK;
}
