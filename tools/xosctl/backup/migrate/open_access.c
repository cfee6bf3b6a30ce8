// SPDX-License-Identifier: GPL-2.0-or-later
#include "open_access.h"

#include <kv/acl/migrate/open_default.h>

#include "cmd/acl.h"
#include "cmd/acl_call.h"
#include "desired.h"
#include "identity/local.h"
#include "large.h"
#include "scratch.h"

constexpr uint32_t LAST_OPEN_VERSION = 4;

/* A partial backup may have lost its rules, and an insecure grid needs no grant. */
static bool applies(struct restore *r)
{
	struct local_node l = { .running = false };

	if (r->status || !r->system || r->index.header.version > LAST_OPEN_VERSION ||
	    r->index.header.partial || !local_reachable())
		return false;
	r->status = local_update(&l, (struct wire_identity_update){ 0 });
	return !r->status && *l.dir;
}

void open_access_rules(struct restore *r, struct bytes *saved, struct bytes current)
{
	static const char *const everybody = ACL_EVERYBODY;
	struct buf text = buf_of(LARGE_STATIC(ACL_TEXT_MAX), ACL_TEXT_MAX);
	struct acl_rules *rules = LARGE_STATIC(sizeof(*rules));
	uint32_t line;

	/* A backup without rules leaves those of the grid alone. */
	if ((!saved->len && current.len) || !applies(r) ||
	    buf_append(&text, saved->data, saved->len) ||
	    acl_migrate_open_default(&text, rules) <= 0)
		return;
	if (!acl_parse(rules, current, &line) && acl_rules_restrict(rules, bytes_str(everybody)) &&
	    !bytes_eq(current, buf_bytes(&text)))
		r->status = acl_lines_take(saved, current, &everybody, 1);
	else
		*saved = scratch_copy(buf_bytes(&text));
}

void open_access_calls(struct restore *r, struct update *u)
{
	const struct desired_state *s;

	if (!applies(r))
		return;
	r->status = desired_read_latest(&s);
	if (r->status || desired_find(s, DESIRED_CALL, ACL_EVERYBODY))
		return;
	backup_notice("the backup is from a release that needed no rules, so @client gets what "
		      "clients without rules had; see 'xosctl acl show @client'");
	r->status = acl_calls_stage(u, s, ACL_EVERYBODY, CALL_ADD, bytes_str(""));
}

bool open_access_implies(const struct restore *r, const struct desired_entry *e)
{
	return r->index.header.version <= LAST_OPEN_VERSION && !strcmp(e->kind, DESIRED_CALL) &&
	       !strcmp(e->name, ACL_EVERYBODY);
}
