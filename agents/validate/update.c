// SPDX-License-Identifier: GPL-2.0-or-later
#include "update.h"

#include <stdlib.h>

#include <common/wire/wire.h>
#include <grid/desired/kinds.h>
#include <grid/users/entries.h>

#include "catalog.h"
#include "vip.h"

/* Check @entry of @after, which may be @before. */
struct subject {
	const struct desired_state *before, *after;
	const struct desired_entry *entry;
};

static int check_schema(const void *subject, struct refusal *why)
{
	const struct subject *s = subject;
	const struct desired_entry *e = s->entry;
	const struct desired_kind *k = desired_kind_find(e->kind);
	const struct wire_set *set = k->msg ? k->msg->set : k->set;
	void *decoded = set ? malloc(set->size) : nullptr;
	int err;

	if (!decoded)
		return set ? refuse(why, -ENOMEM, "out of memory") : 0;
	err = k->msg ? wire_decode(k->msg, e->value, decoded) :
		       wire_set_decode(set, e->value, decoded);
	free(decoded);
	return err ? refuse(why, -EINVAL, "the value of %s %s is malformed", e->kind, e->name) : 0;
}

static int check_setting(const void *subject, struct refusal *why)
{
	const struct subject *s = subject;
	const char *name = s->entry->name;
	struct catalog_entry c;

	if (!catalog_lookup(name, &c) || !(c.option->scope & CONFIG_GRID))
		return refuse(
			why, -EINVAL,
			"'%s' is no setting of the grid; \"xosctl config show all\" lists them",
			name);
	snprintf(c.name, sizeof(c.name), "%s", name);
	return catalog_check_value(&c, s->entry->value, why);
}

/* A grid file may bring back the vips of single ports that share an address. */
static int check_vip(const void *subject, struct refusal *why)
{
	const struct subject *s = subject;
	const struct desired_entry *e = s->entry;
	struct vip_spec spec;
	struct xos_addr addr;

	if (xos_addr_parse(e->name, 0, &addr) || vip_spec_decode(e->value, &spec))
		return refuse(why, -EINVAL, "vip %s is malformed", e->name);
	return vip_check(&addr, &spec, s->after,
			 !addr.port && !desired_find(s->before, e->kind, e->name), why);
}

/* A program changes its sites and its vip in separate updates, so its sites do not count. */
static void check_ports(const struct sites *all, const struct desired_entry *vip,
			struct refusal *why)
{
	struct vip_spec spec;
	struct xos_addr addr;

	if (xos_addr_parse(vip->name, 0, &addr) || addr.port || vip_spec_decode(vip->value, &spec))
		return;
	sites_for_each(site, all) {
		if (!site->claimed)
			site_claim_ports(site, &addr, &spec, why);
	}
}

static int check_all_sites(const void *state, struct refusal *why)
{
	const struct desired_state *s = state;
	struct sites *all = sites_read(s);

	sites_check_loops(all, why);
	desired_for_each(e, s, VIP_KIND)
		check_ports(all, e, why);
	free(all);
	return why->err;
}

static int check_sites(const struct desired_state *before, const struct desired_state *after,
		       struct refusal *why)
{
	return new_faults(check_all_sites, before, after, why);
}

static int check_account(const void *subject, struct refusal *why)
{
	const struct subject *s = subject;
	const struct user_view view = { s->after, nullptr };
	struct wire_identity_credential own;

	if (wire_set_decode(&wire_identity_credential_set, s->entry->value, &own) || !own.has_uid)
		return 0;
	credential_for_each(c, view) {
		if (!c.revoked && c.value.has_uid && c.value.uid == own.uid &&
		    !bytes_eq(c.value.user, own.user))
			refuse(why, -EDOM,
			       "account %u is mapped to user %s; run 'xosctl user unmap %s %u'",
			       own.uid, c.user, c.user, own.uid);
	}
	return why->err;
}

/* @each checks an entry that is set. @all runs once if any is set or removed. */
static const struct {
	fault_check_fn *each;
	int (*all)(const struct desired_state *before, const struct desired_state *after,
		   struct refusal *why);
} validators[VALIDATORS] = {
	[VALIDATOR_CREDENTIAL] = { check_account, nullptr },
	[VALIDATOR_SETTING] = { check_setting, catalog_check },
	[VALIDATOR_SITE] = { nullptr, check_sites },
	[VALIDATOR_VIP] = { check_vip, check_sites },
};

static int check_entry(fault_check_fn *check, const struct subject *s, struct refusal *why)
{
	const struct desired_entry *e = desired_find(s->before, s->entry->kind, s->entry->name);
	const struct subject old = { .before = s->before, .after = s->before, .entry = e };

	return check ? new_faults(check, e ? &old : nullptr, s, why) : 0;
}

static int check_change(struct subject s, const struct desired_change *c, bool due[VALIDATORS],
			struct refusal *why)
{
	const struct desired_kind *k = desired_kind_find(c->kind);

	if (!desired_change_alters(c, desired_find(s.before, c->kind, c->name)))
		return 0;
	if (!c->remove && (k->class == KIND_UNKNOWN || k->class == KIND_HISTORY))
		return refuse(
			why, -EINVAL,
			"this xosd stores no entries of the kind '%s'; use xosctl and agents of its release",
			c->kind);
	due[k->validator] = true;
	s.entry = desired_find(s.after, c->kind, c->name);
	if (!s.entry || k->class == KIND_HISTORY)
		return 0;
	return check_entry(check_schema, &s, why) ?:
		       check_entry(validators[k->validator].each, &s, why);
}

int validate_update(const struct desired_state *before, const struct desired_state *after,
		    const struct desired_change *changes, uint32_t n, char *why, size_t size)
{
	const struct subject s = { .before = before, .after = after };
	bool due[VALIDATORS] = {};
	struct refusal refusal = {};
	int err = 0;

	/* A vip from handoffd.conf is in service already, and that file had other rules. */
	for (uint32_t i = 0; i < n; i++) {
		if (!strcmp(changes[i].kind, DESIRED_FILE_VIP))
			return 0;
	}
	for (uint32_t i = 0; i < n; i++)
		err = err ?: check_change(s, &changes[i], due, &refusal);
	for (int i = 0; i < VALIDATORS && !err; i++) {
		if (due[i] && validators[i].all)
			err = validators[i].all(before, after, &refusal);
	}
	if (err)
		snprintf(why, size, "%s", refusal.text);
	return err;
}
