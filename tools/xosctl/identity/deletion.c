// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A node reads the rules and the desired state separately. If it has only the new rules, a deleted
 * user has the permissions of a name without rules. Where there are any, the name therefore has the
 * rule "none" until every node knows of the deletion.
 */
#include "deletion.h"

#include <time.h>

#include <common/base/assert.h>
#include <common/base/hex.h>

#include "backup/grid_key.h"
#include "cmd/acl.h"
#include "cmd/cmd.h"
#include "gridfile/plan.h"
#include "local.h"
#include "retry.h"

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

/* A certificate that followed an earlier revocation may begin after the present time. */
struct xos_id user_name_revocation(struct user_view view, const char *name)
{
	int64_t after_s = records_name_revoked(view.records, name) + 1, now_s = time(nullptr);

	return records_name_id(name, now_s > after_s ? now_s : after_s);
}

/* Certificates from "vo issue" would get the permissions of the name's next user. */
static void stage_name_revocation(struct update *u, struct user_view view, const char *name)
{
	const struct xos_id id = user_name_revocation(view, name);

	if (!user_view_revoked(view, &id))
		*SCRATCH_PUSH(u) = (struct desired_change){
			.kind = DESIRED_REVOKED,
			.name = hex_format(id.b, XOS_ID_LEN, scratch_alloc(ID_TEXT_MAX))
		};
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
	stage_name_revocation(u, view, name);
	return dir_stage_removal(u, name);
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
	struct changes lines = {};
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
	struct changes lines = {};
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
