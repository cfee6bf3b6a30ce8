// SPDX-License-Identifier: GPL-2.0-or-later
#include "local.h"

#include <errno.h>
#include <time.h>

#include <common/base/hex.h>
#include <common/secure/pki/roots.h>
#include <xosd/config.h>

#include "admin/members.h"
#include "agent.h"
#include "cmd/text.h"
#include "desired.h"
#include "failure.h"
#include "machine_names.h"

static int status_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct local_node *l = ctx;

	if (type != WIRE_IDENTITY_STATUS || wire_identity_status_decode(msg, &l->status))
		return -EPROTO;
	l->status.credentials = bytes_str(text_of(l->status.credentials, l->dir, sizeof(l->dir)));
	l->running = true;
	return 0;
}

static int call(struct client *c, struct local_node *l, struct wire_identity_update m)
{
	struct buf b = agent_buffer();

	m.seq = client_next_seq(c);
	return wire_identity_update_encode(&m, &b) ?: client_call(c, buf_bytes(&b), status_item, l);
}

bool local_reachable(void)
{
	struct local_node l = { .running = false };
	struct client c;

	if (agent_connect(AGENT_XOSD, xosctl.timeout_ms, &c))
		return false;
	call(&c, &l, (struct wire_identity_update){ 0 });
	client_close(&c);
	return l.running;
}

int local_update(struct local_node *l, struct wire_identity_update m)
{
	struct client *c;

	return agent_open(AGENT_XOSD, &c) ?: agent_verdict(c, call(c, l, m));
}

int local_update_members(struct local_node *l, struct wire_identity_update m)
{
	struct grid_members members;
	int status = members_get(&members);

	members_free(&members);
	return status ?: local_update(l, m);
}

static int read_files(struct local_node *l)
{
	char reason[SECURE_REASON_MAX] = "";

	if (bundle_request(l->dir, &l->own, reason) || cert_read(l->own.chain[0], &l->who) ||
	    credentials_read_trust(l->dir, l->who.vo, time(NULL), &l->trust, reason) ||
	    records_load(&l->records, l->dir, reason) < 0)
		return fail(EXIT_REFUSED, "cannot read the credentials of xosd: %s", reason);
	l->trust.records = &l->records;
	return EXIT_OK;
}

int local_load(struct local_node *l, const char *dir)
{
	snprintf(l->dir, sizeof(l->dir), "%s", dir);
	return read_files(l);
}

int local_open(struct local_node *l)
{
	int status = local_update(l, (struct wire_identity_update){ 0 });

	return status == EXIT_OK && *l->dir ? read_files(l) : status;
}

void local_peek(struct local_node *l)
{
	bool quiet = failure_options.quiet;

	failure_options.quiet = true;
	if (local_open(l) != EXIT_OK)
		local_close(l);
	failure_options.quiet = quiet;
}

void local_peek_stopped(struct local_node *l)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct secure_blob hint = { NULL, 0 };
	bool quiet = failure_options.quiet;
	const char *dir = NULL;

	if (!secure_file_read(secure_path(path, xosctl.run_dir, XOSD_CREDENTIALS_HINT), false,
			      &hint, reason))
		dir = text_of(bytes_of(hint.data, hint.len), path, sizeof(path));
	else if (!strcmp(xosctl.run_dir, XOSCTL_RUN_DIR))
		dir = XOSD_CREDENTIALS_PATH;
	failure_options.quiet = true;
	if (dir && local_load(l, dir) != EXIT_OK)
		local_close(l);
	failure_options.quiet = quiet;
	*l->dir = '\0';
	secure_blob_wipe(&hint);
}

void local_close(struct local_node *l)
{
	bundle_exit(&l->own);
	trust_exit(&l->trust);
	records_exit(&l->records);
	*l = (struct local_node){ .running = false };
}

int local_inform(const struct local_node *l, struct authority *a)
{
	char id[ID_TEXT_MAX], reason[SECURE_REASON_MAX];

	/* Not the node's lists: they may lack what the authority has not published yet. */
	for (uint32_t i = 0; i < a->issued_n + l->trust.revoked_n; i++) {
		const struct xos_id *who = i < a->issued_n ? &a->issued[i].who.id :
							     &l->trust.revoked[i - a->issued_n].id;

		if (trust_revoked(&l->trust, who, CERT_SEQ_ALL) &&
		    !trust_revoked(&a->trust, who, CERT_SEQ_ALL) && !xos_id_eq(who, &a->self.id) &&
		    authority_revoke(a, hex_format(who->b, XOS_ID_LEN, id), time(NULL), reason))
			return fail(EXIT_REFUSED, "%s", reason);
	}
	return EXIT_OK;
}

static int store_root(gnutls_x509_crt_t crt, const struct desired_state *state)
{
	struct desired_change change = { .kind = DESIRED_AUTHORITY };
	char name[ID_TEXT_MAX];
	struct cert_who who;
	gnutls_datum_t pem;
	int status;

	/* Agents have the first authority in that form. */
	if (cert_read(crt, &who) || who.seq == 1 || cert_signer_seq(crt) != who.seq)
		return EXIT_OK;
	change.name = hex_format(who.id.b, XOS_ID_LEN, name);
	if (state && desired_find(state, change.kind, name))
		return EXIT_OK;
	if (gnutls_x509_crt_export2(crt, GNUTLS_X509_FMT_PEM, &pem))
		return fail(EXIT_REFUSED, "out of memory");
	change.value = bytes_of(pem.data, pem.size);
	status = desired_write(&change, 1, NULL);
	gnutls_free(pem.data);
	return status;
}

int local_store_roots(const struct authority *a)
{
	const struct desired_state *state = desired_peek(true);
	char reason[SECURE_REASON_MAX];
	struct trust roots;
	int status = roots_of(a, &roots, reason) ? fail(EXIT_REFUSED, "%s", reason) : EXIT_OK;

	for (uint32_t i = 0; i < roots.n && status == EXIT_OK; i++)
		status = store_root(roots.authorities[i], state);
	trust_exit(&roots);
	return status;
}

int local_publish(struct local_node *l, const struct authority *a)
{
	char reason[SECURE_REASON_MAX];
	struct cert_who anchor;

	trust_adopt(&l->trust, &a->trust, false, time(NULL));
	if (!trust_anchor(&l->trust, l->own.chain, l->own.chain_n, &anchor))
		return fail(EXIT_REFUSED,
			    "the grid was not changed, because this node depends on a retired "
			    "authority; issue new credentials for it first");
	if (credentials_write_trust(&l->trust, l->dir, reason))
		return fail(EXIT_REFUSED, "%s", reason);
	return l->running ? local_update(l, (struct wire_identity_update){ .reload = true }) :
			    EXIT_OK;
}
