// SPDX-License-Identifier: GPL-2.0-or-later
#include "revoke.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <common/base/hex.h>
#include <common/secure/pki/token.h>
#include <grid/desired/kinds.h>

#include "admin/members.h"
#include "agent.h"
#include "desired.h"
#include "machine_names.h"
#include "scratch.h"

#define STORE_POLLS 80
#define POLL_US	    100000

int id_list_add(struct id_list *list, const struct xos_id *id)
{
	if (list->n == WIRE_IDENTITY_IDS_MAX)
		return fail(EXIT_REFUSED,
			    "more than %d identities match; revoke some with 'xosctl vo revoke ID'",
			    WIRE_IDENTITY_IDS_MAX);
	list->v[list->n++] = *id;
	return EXIT_OK;
}

/* Each update makes xosd store the revocations that only its trust records have. */
static int await_store(struct local_node *l)
{
	int status = EXIT_OK;

	for (int i = 0; i < STORE_POLLS && status == EXIT_OK && !l->status.has_stored; i++) {
		usleep(POLL_US);
		status = local_update(l, (struct wire_identity_update){ 0 });
	}
	return status;
}

int revoke_await_stored(void)
{
	struct local_node l = { .running = false };
	int status = local_update(&l, (struct wire_identity_update){ 0 });

	if (status != EXIT_OK || !*l.dir)
		return status;
	status = await_store(&l);
	if (status == EXIT_OK && !l.status.has_stored)
		fputs("Warning: xosd cannot write its trust records to the desired state, so this "
		      "command may miss a revocation made without a quorum; repeat it later.\n",
		      stderr);
	return status;
}

int revoke_read_latest(const struct desired_state **out)
{
	/* Without a quorum, fail at once. */
	int status = agent_need_admin() ?: desired_check_store();

	if (status == EXIT_OK)
		status = revoke_await_stored();
	return status ?: desired_read_latest(out);
}

int revoke_in_state(const struct desired_state *s, const struct records *records,
		    struct desired_state **out)
{
	struct desired_change *changes = scratch_alloc((records->n + 1) * sizeof(*changes));
	uint32_t n = 0;

	records_for_each(i, records, RECORD_REVOKED) {
		char *name = hex_format(records->v[i].id.b, XOS_ID_LEN, scratch_alloc(ID_TEXT_MAX));

		if (!desired_find(s, DESIRED_REVOKED, name))
			changes[n++] =
				(struct desired_change){ .kind = DESIRED_REVOKED, .name = name };
	}
	*out = NULL;
	return n ? desired_state_apply(s, changes, n, s->origin, out) : 0;
}

/* xosd has sent the revocation to its peers already. The store confirms who has it. */
static int await_grid(struct local_node *l)
{
	int status = await_store(l);

	if (status != EXIT_OK)
		return status;
	if (!l->status.has_stored && l->status.has_save_error)
		return fail(
			EXIT_REFUSED,
			"the revocation is in force but may not survive a restart: the store is "
			"unavailable, and xosd cannot write to %s: %s. Correct that, and repeat "
			"the command",
			l->dir,
			l->status.save_error == EINPROGRESS ? "the disk does not respond" :
							      strerror((int)l->status.save_error));
	if (!l->status.has_stored)
		fputs("Warning: the store is unavailable. The revocation is in force on this machine "
		      "and was sent to the reachable ones, which cannot confirm it.\n",
		      stderr);
	return desired_await(l->status.stored);
}

/* An insecure grid has no trust records, and only passwords and accounts to revoke. */
static int revoke_in_store(const struct id_list *ids)
{
	char name[ID_TEXT_MAX];
	const struct desired_change change = { .kind = DESIRED_REVOKED, .name = name };
	int status = EXIT_OK;
	uint64_t version = 0;

	for (uint32_t i = 0; i < ids->n && status == EXIT_OK; i++) {
		hex_format(ids->v[i].b, XOS_ID_LEN, name);
		status = desired_write(&change, 1, &version);
	}
	return status ?: desired_await(version);
}

static int revoke_at_authority(struct local_node *l, struct authority *a, const struct id_list *ids)
{
	char id[ID_TEXT_MAX], reason[SECURE_REASON_MAX];

	for (uint32_t i = 0; i < ids->n; i++) {
		if (authority_revoke(a, hex_format(ids->v[i].b, XOS_ID_LEN, id), time(NULL),
				     reason))
			return fail(EXIT_REFUSED, "%s", reason);
		if (!l->running)
			fprintf(stderr,
				"Warning: no xosd of this grid and release is reachable here, so the "
				"grid may not yet know. Run 'xosctl vo revoke %s' on any member, or "
				"copy %s/revoked.pem into its credentials.\n",
				id, a->dir);
	}
	return *l->dir ? local_publish(l, a) : EXIT_OK;
}

int revoke_ids(struct local_node *l, struct authority *a, const struct id_list *ids)
{
	const struct wire_identity_update m = { .revoke = { .v = ids->v, .n = ids->n } };
	int status = EXIT_OK;

	if (l->running && !*l->dir)
		return revoke_in_store(ids);
	if (l->running)
		status = local_update(l, m);
	/* Nodes of earlier releases know only the authority's list. */
	if (status == EXIT_OK && a)
		status = revoke_at_authority(l, a, ids);
	return status == EXIT_OK && l->running ? await_grid(l) : status;
}

static int find_user(const struct local_node *l, const char *name, struct id_list *ids)
{
	struct desired_state *state = NULL;
	int status = desired_read(&state);
	const struct user_view view = { state, &l->records };

	if (status != EXIT_OK)
		return status;
	credential_for_each(c, view) {
		if (!c.revoked && !strcmp(c.user, name))
			status = status ?: id_list_add(ids, &c.id);
	}
	free(state);
	return status;
}

static int find_machine(struct local_node *l, const char *name, struct id_list *ids)
{
	int status =
		local_update_members(l, (struct wire_identity_update){ .machine = bytes_str(name),
								       .has_machine = true });
	char id[ID_TEXT_MAX];

	if (status != EXIT_OK || !l->status.has_node ||
	    records_has(&l->records, RECORD_REVOKED, &l->status.node))
		return status;
	if (l->status.several || ids->n > 1 || (ids->n && !xos_id_eq(ids->v, &l->status.node)))
		return fail(
			EXIT_REFUSED,
			"'%s' names several nodes or users, among them the node %s (a running node is named first); give an "
			"identity from 'xosctl -j node show' or 'xosctl -j vo show'",
			name, hex_format(l->status.node.b, XOS_ID_LEN, id));
	return ids->n ? EXIT_OK : id_list_add(ids, &l->status.node);
}

/* After find_machine(). A machine that was installed again has an entry for each identity. */
static int find_client_machine(const struct local_node *l, const char *name, struct id_list *ids)
{
	char found[MACHINE_REASONS_MAX] = "", addr[XOS_ADDR_STR_MAX];
	const struct user_view view = { desired_peek(true), &l->records };
	int status = EXIT_OK;

	if (!view.state)
		return EXIT_OK;
	client_node_for_each(c, view) {
		if (!bytes_eq(c.value.machine, bytes_str(name)))
			continue;
		reason_add(found, sizeof(found), "%s at %s", c.entry->name,
			   xos_addr_format(&c.value.address, addr));
		if (!ids->n || !xos_id_eq(ids->v, &c.id))
			status = status ?: id_list_add(ids, &c.id);
	}
	if (status != EXIT_OK || !*found || ids->n == 1)
		return status;
	return fail(
		EXIT_REFUSED,
		"'%s' names several nodes or users, among them these client machines: %s. Give an "
		"identity; a machine has its own in the file 'identity' of its data directory",
		name, found);
}

static int find_ids(struct local_node *l, const struct authority *a, const char *name,
		    struct id_list *ids)
{
	int status = EXIT_OK;
	struct xos_id id;

	if (!authority_parse_id(name, &id))
		return id_list_add(ids, &id);
	for (uint32_t i = 0; a && i < a->issued_n; i++) {
		const struct authority_record *r = &a->issued[i];

		/* The grid lacks a revocation that was made while xosd was down. */
		if ((!r->revoked ||
		     (l->running && !trust_revoked(&l->trust, &r->who.id, CERT_SEQ_ALL))) &&
		    !strcmp(r->who.name, name))
			status = status ?: id_list_add(ids, &r->who.id);
	}
	if (status == EXIT_OK && l->running && cert_name_good(name))
		status = find_user(l, name, ids)	    ?:
				 find_machine(l, name, ids) ?:
							      find_client_machine(l, name, ids);
	if (status != EXIT_OK || ids->n)
		return status;
	/* "node remove" or "node retire" has revoked the machine, but not the join lines. */
	if (l->status.has_node)
		return id_list_add(ids, &l->status.node);
	return fail(
		EXIT_REFUSED,
		"no certificate with this name is known here, or it is revoked already; %sgive "
		"its identity (xosctl -j node show, or the first 32 digits of its serial number)",
		l->running ? "" :
			     "no xosd of this grid is reachable, "
			     "so run the command on a running member, or ");
}

static bool is_identity_of(gnutls_x509_crt_t crt, const struct xos_id *id)
{
	struct cert_who who;

	return crt && !cert_read(crt, &who) && xos_id_eq(&who.id, id);
}

/* A revocation cannot be taken back. */
static int check_id(const struct local_node *l, const struct xos_id *id)
{
	if (xos_id_eq(id, &l->who.id))
		return fail(EXIT_REFUSED,
			    "that is this machine; run the command on another member");
	if (is_identity_of(l->own.chain[1], id) ||
	    (l->status.shares && is_identity_of(l->own.issuer, id)))
		return fail(EXIT_REFUSED,
			    "the nodes of this grid depend on that issuer; revoke the machine that "
			    "held its key, or replace the issuer first");
	for (uint32_t i = 0; i < l->trust.n; i++) {
		if (is_identity_of(l->trust.authorities[i], id))
			return fail(EXIT_REFUSED, "that is an authority; use 'xosctl vo retire'");
	}
	return EXIT_OK;
}

static bool is_node(const struct local_node *l, const struct xos_id *id)
{
	const struct desired_state *state = desired_peek(true);
	char name[ID_TEXT_MAX];
	bool found = l->status.has_node || records_has(&l->records, RECORD_HOLDER, id) ||
		     (state && desired_find(state, DESIRED_CLIENT_NODE,
					    hex_format(id->b, XOS_ID_LEN, name)));
	struct grid_members members = { .n = 0 };

	if (!found) {
		members_get(&members);
		found = member_by_id(&members, id);
	}
	members_free(&members);
	return found;
}

int revoke_name(struct local_node *l, struct authority *a, const char *name)
{
	struct id_list ids = { .n = 0 };
	int status = find_ids(l, a, name, &ids);

	for (uint32_t i = 0; l->running && i < ids.n; i++)
		status = status ?: check_id(l, &ids.v[i]);
	/* The machine could return with the line in its shell history. */
	if (status == EXIT_OK && l->running && is_node(l, ids.v)) {
		const struct xos_id lines = token_reusable_id(&l->trust);

		status = id_list_add(&ids, &lines);
		fputs("The join lines printed so far are revoked too.\n", stderr);
	}
	status = status ?: revoke_ids(l, a, &ids);
	if (status == EXIT_OK && records_has(&l->records, RECORD_HOLDER, ids.v))
		fprintf(stderr,
			"%s held the issuer key. Agents now refuse what it signs, but TLS clients do "
			"not; if it was stolen, rotate the authority.\n",
			name);
	return status;
}
