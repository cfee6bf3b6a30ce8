// SPDX-License-Identifier: GPL-2.0-or-later
#include "rotation.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include <common/base/hex.h>
#include <common/secure/pki/join.h>
#include <grid/machines/command.h>

#include "admin/members.h"
#include "agent.h"
#include "cmd/text.h"
#include "confirm.h"
#include "desired.h"
#include "scratch.h"

/**
 * struct dependants - lists for messages
 * @newest: trusts the newest authority only
 * @lagging: machines that it refuses
 * @unknown: machines that could not be checked
 * @most_unknown: they are several members, and the rest is no majority
 * @users: users, clients and admins without a certificate that it accepts
 * @issuers: those that it accepts although their keys are older than it and than another issuer's
 * @foreign: authorities of the grid that its directory lacks
 */
struct dependants {
	struct trust newest;
	char lagging[MACHINE_REASONS_MAX];
	char unknown[MACHINE_REASONS_MAX];
	bool most_unknown;
	char users[MACHINE_REASONS_MAX];
	char issuers[MACHINE_REASONS_MAX];
	char foreign[MACHINE_REASONS_MAX];
};

#define ADD(list, ...) reason_add(list, sizeof(list), __VA_ARGS__)

/* Return: false if the machine does not respond. */
static bool probe(struct dependants *d, const char *machine, const struct xos_id *id,
		  const struct xos_addr *addr)
{
	char text[XOS_ADDR_STR_MAX];
	const char *name = *machine ? machine : xos_addr_format(addr, text);
	enum trust_verdict verdict;

	if (!join_probe(&d->newest, id, addr, time(NULL), &verdict)) {
		ADD(d->unknown, "%s does not respond", name);
		return false;
	}
	if (verdict == TRUST_AUTHORITY)
		ADD(d->lagging, "%s needs a new certificate", name);
	return true;
}

static int find_machines(struct dependants *d, struct user_view view)
{
	struct grid_members members;
	char name[CLIENT_TEXT_MAX];
	int status = members_get(&members);
	uint32_t silent = 0;

	for (uint32_t i = 0; status == EXIT_OK && i < members.n; i++) {
		const struct grid_member *m = &members.v[i];

		if (!m->node.self)
			silent += !probe(d, m->machine, &m->node.id, &m->node.addr);
	}
	d->most_unknown = status == EXIT_OK && silent > 1 && 2 * silent >= members.n;
	client_node_for_each(c, view) {
		text_of(c.value.machine, name, sizeof(name));
		if (status == EXIT_OK && !member_by_id(&members, &c.id) &&
		    !retirement_names(desired_find(view.state, DESIRED_RETIRE, name), &c.id))
			probe(d, scratch_printf("%s (client machine %s)", name, c.entry->name),
			      &c.id, &c.value.address);
	}
	members_free(&members);
	return status;
}

static bool is_valid(const struct credential *c)
{
	return !c->revoked && c->value.has_expires && c->value.expires > (uint64_t)time(NULL);
}

static void find_users(struct dependants *d, struct user_view view, const struct trust *grid,
		       const struct authority *a)
{
	struct name_set seen = { 0 };

	credential_for_each(c, view) {
		if (is_valid(&c) && xos_id_eq(&c.value.authority, &a->self.id))
			name_set_add(&seen, scratch_printf("%s", c.user));
	}
	credential_for_each(c, view) {
		/* Release 0.3.0 did not record the authority. */
		bool trusted = !c.value.has_authority ||
			       (trust_has_id(grid, &c.value.authority) &&
				!user_view_revoked(view, &c.value.authority));

		if (is_valid(&c) && trusted && name_set_add(&seen, scratch_printf("%s", c.user)))
			ADD(d->users, "user %s", c.user);
	}
}

static void find_issued(struct dependants *d, const struct authority *a)
{
	for (const struct authority_record *r = a->issued; r < a->issued + a->issued_n; r++) {
		bool person = r->who.role == SECURE_ROLE_CLIENT || r->who.role == SECURE_ROLE_ADMIN;

		if (person && r->signer < a->self.seq && r->who.not_after > time(NULL) &&
		    !authority_record_revoked(a, r))
			ADD(d->users, "%s %s", secure_role_name(r->who.role), r->who.name);
	}
}

static void find_issuers(struct dependants *d, const struct authority *a)
{
	for (const struct authority_record *r = a->issued; r < a->issued + a->issued_n; r++) {
		if (r->who.role == SECURE_ROLE_ISSUER && r->signer == a->self.seq &&
		    r->key_s < a->self.not_before && !authority_record_revoked(a, r) &&
		    authority_newer_issuer(a, &r->who.id, r->key_s, time(NULL)))
			ADD(d->issuers, "%s", r->who.name);
	}
}

static bool is_unknown(const struct local_node *l, uint32_t at, const struct authority *a,
		       struct cert_who *who)
{
	return !trust_has(&a->trust, l->trust.authorities[at]) &&
	       !cert_read(l->trust.authorities[at], who);
}

static bool is_foreign(const struct local_node *l, uint32_t at, const struct authority *a,
		       struct cert_who *who)
{
	return is_unknown(l, at, a, who) && !trust_revoked(&l->trust, &who->id, who->seq);
}

/* The revocation list of the highest sequence number prevails, so @a cannot silence such a rival. */
static int find_foreign(struct dependants *d, const struct local_node *l, const struct authority *a)
{
	char id[ID_TEXT_MAX];
	struct cert_who who;

	for (uint32_t i = 0; i < l->trust.n; i++) {
		if (is_unknown(l, i, a, &who) && who.seq >= a->self.seq)
			return fail(
				EXIT_REFUSED,
				"the grid knows %s, which was made with another copy of %s and has the same or a higher number. "
				"Use that copy; if it is lost or stolen, start again with 'xosctl vo rotate'",
				who.name, a->dir);
		if (is_foreign(l, i, a, &who))
			ADD(d->foreign, "%s (%s)", who.name, hex_format(who.id.b, XOS_ID_LEN, id));
	}
	return EXIT_OK;
}

static int find_in_grid(struct dependants *d, const struct local_node *l, const struct authority *a)
{
	struct desired_state *state = NULL;
	int status = desired_read(&state);
	const struct user_view view = { state, &l->records };

	trust_init(&d->newest, a->self.vo);
	if (status == EXIT_OK && trust_add_crt(&d->newest, a->crt, true, time(NULL)) < 0)
		status = fail(EXIT_REFUSED, "cannot load the certificate of the authority");
	status = status ?: find_machines(d, view);
	if (status == EXIT_OK)
		find_users(d, view, &l->trust, a);
	trust_exit(&d->newest);
	free(state);
	return status;
}

static int confirm_losses(const struct dependants *d, bool force)
{
	int status = EXIT_OK;

	if (*d->lagging && !force)
		return fail(EXIT_REFUSED,
			    "machines that still depend on an old authority would be cut off: %s. "
			    "Wait, correct what 'xosctl doctor' reports there, or add 'force'",
			    d->lagging);
	if (d->most_unknown && !force)
		return fail(
			EXIT_REFUSED,
			"too many members cannot be checked, and the grid stops if they depend on an old "
			"authority: %s. Start them, or add 'force'",
			d->unknown);
	if (*d->lagging)
		status = confirm_or_warn("Running machines will be cut off: %s.", d->lagging);
	if (status == EXIT_OK && *d->unknown)
		status = confirm_or_warn(
			"%s. A machine that still depends on an old authority will need new credentials.",
			d->unknown);
	if (status == EXIT_OK && *d->users)
		status = confirm_or_warn("These certificates will stop working: %s.", d->users);
	if (status == EXIT_OK && *d->foreign)
		status = confirm_or_warn(
			"These authorities were made with another copy of the directory, and "
			"will be retired too: %s.",
			d->foreign);
	if (status == EXIT_OK && *d->issuers)
		fprintf(stderr,
			"Warning: these issuers have a key from before the rotation, which stays valid: %s. "
			"Run 'xosctl vo revoke NAME' for one that has been replaced.\n",
			d->issuers);
	return status;
}

/* Does the grid trust an older authority? The directory may have retired it without the grid. */
static bool grid_trusts_older(const struct local_node *l, const struct authority *a)
{
	return l->trust.n && trust_oldest_seq(&l->trust) < a->self.seq;
}

static int check(const struct local_node *l, const struct authority *a, bool force)
{
	struct dependants d = { .lagging = "" };
	struct cert_who anchor;
	int status = find_foreign(&d, l, a);

	if (status != EXIT_OK)
		return status;
	if (l->trust.n && trust_anchor(&l->trust, l->own.chain, l->own.chain_n, &anchor) &&
	    !xos_id_eq(&anchor.id, &a->self.id))
		return fail(
			EXIT_REFUSED,
			"this node still depends on %s; %srenew what 'xosctl doctor' reports first",
			anchor.name, l->running ? "" : "start xosd, and ");
	if (!grid_trusts_older(l, a) && trust_oldest_seq(&a->trust) == a->self.seq)
		return EXIT_OK;
	if (l->trust.n && !l->running && !force)
		return fail(
			EXIT_REFUSED,
			"xosd is stopped or hung here, so the machines cannot be checked. Start "
			"it, or add 'force' to cut off those that depend on an old authority");
	if (l->trust.n && !l->running)
		ADD(d.unknown, "No machine was checked");
	status = l->running ? find_in_grid(&d, l, a) : EXIT_OK;
	find_issued(&d, a);
	find_issuers(&d, a);
	return status ?: confirm_losses(&d, force);
}

int rotation_end(const struct local_node *l, struct authority *a, bool force)
{
	char id[ID_TEXT_MAX], reason[SECURE_REASON_MAX];
	int err, status = check(l, a, force);
	struct cert_who who;

	if (status != EXIT_OK)
		return status;
	err = authority_retire(a, time(NULL), reason);
	if (err == -ENOENT && grid_trusts_older(l, a))
		err = 0;
	for (uint32_t i = 0; i < l->trust.n && !err; i++) {
		if (is_foreign(l, i, a, &who))
			err = authority_revoke(a, hex_format(who.id.b, XOS_ID_LEN, id), time(NULL),
					       reason);
	}
	return err ? fail(EXIT_REFUSED, "%s", reason) : EXIT_OK;
}

int rotation_begin(const struct local_node *l, struct authority *a, const char *passphrase)
{
	char reason[SECURE_REASON_MAX];
	struct cert_who who;

	for (uint32_t i = 0; i < l->trust.n; i++) {
		if (is_foreign(l, i, a, &who))
			fprintf(stderr,
				"Warning: the grid also trusts %s, which was made with another copy of %s; "
				"'xosctl vo retire' will revoke it.\n",
				who.name, a->dir);
	}
	trust_newest(&l->trust, &who);
	return authority_rotate(a, passphrase, who.seq, time(NULL), reason) ?
		       fail(EXIT_REFUSED, "%s", reason) :
		       EXIT_OK;
}

int rotation_publish(struct local_node *l, const struct authority *a)
{
	if (l->running)
		return local_publish(l, a);
	if (l->trust.n)
		fputs("Warning: xosd is stopped or hung here, so the grid does not know yet. Start it "
		      "and repeat the command.\n",
		      stderr);
	else
		fprintf(stderr,
			"Warning: no xosd of this grid is reachable here, so the grid does not know yet. If the "
			"authority is off the grid, copy authorities.pem and revoked.pem from %s into a member's "
			"credentials. Otherwise start or upgrade xosd and repeat the command.\n",
			a->dir);
	return EXIT_OK;
}

static bool retirement_is_pending(const struct local_node *l, const struct authority *a)
{
	return trust_related(&l->trust, &a->trust) &&
	       trust_oldest_seq(&l->trust) < trust_oldest_seq(&a->trust);
}

int rotation_confirm_pending(const struct local_node *l, const struct authority *a)
{
	if (!retirement_is_pending(l, a))
		return EXIT_OK;
	return confirm_or_warn(
		"%s has retired an authority that the grid still trusts, and this command can pass that "
		"on. Each machine that depends on it is then cut off until it gets new credentials.",
		a->dir);
}

static const char *name_of(const struct authority *a, const struct xos_id *id, const char *unknown)
{
	for (const struct authority_record *r = a->issued; r < a->issued + a->issued_n; r++) {
		if (xos_id_eq(&r->who.id, id))
			return r->who.name;
	}
	return unknown;
}

static const char *missed_revocation(const struct local_node *l, const struct authority *a)
{
	char id[ID_TEXT_MAX];

	for (uint32_t i = 0; i < a->trust.revoked_n; i++) {
		const struct trust_entry *e = &a->trust.revoked[i];

		if (trust_revoked(&l->trust, &e->id, e->seq))
			continue;
		hex_format(e->id.b, XOS_ID_LEN, id);
		return scratch_printf(
			"%s has revoked %s, which the grid still accepts; run 'xosctl vo revoke %s'",
			a->dir, name_of(a, &e->id, id), id);
	}
	return NULL;
}

const char *rotation_mismatch(const struct local_node *l, const struct authority *a)
{
	char reason[SECURE_REASON_MAX];

	if (!trust_related(&l->trust, &a->trust))
		return NULL;
	if (authority_outdated(a, &l->trust, reason))
		return scratch_printf("%s", reason);
	if (!trust_has(&l->trust, a->crt))
		return scratch_printf("the grid does not know %s of %s; repeat 'xosctl vo rotate'",
				      a->self.name, a->dir);
	if (retirement_is_pending(l, a))
		return scratch_printf(
			"the grid still trusts an authority that %s has retired; repeat 'xosctl vo retire'",
			a->dir);
	return missed_revocation(l, a);
}
