// SPDX-License-Identifier: GPL-2.0-or-later
/* How a server certificate gets from an issuer to a node. */
#include <common/secure/pki/lifetime.h>
#include <common/secure/pki/sign.h>
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>
#include <string.h>

/* Time between requests that brought no certificate. */
#define ASK_AGAIN_S  30
#define DIAL_AGAIN_S 600
/* A key and two certificates as PEM. */
#define PEM_MAX	     (6 * CERT_DER_MAX)

_Static_assert(SECURE_NAMES_MAX <= WIRE_PEER_NAMES_LEN + 1, "the names must fit a request");

/* --- the issuer ---------------------------------------------------------------------------- */

static int sign(struct secure *s, const struct cert_who *node, const char *names,
		const gnutls_datum_t *spki, gnutls_x509_crt_t *out)
{
	const struct credentials *c = &s->member->credentials;
	const struct renewal *r = &s->member->renewal;
	uint32_t days = r->config.node_days;
	struct cert_who who = *node;

	if (!r->held_anchor.role)
		return -EPERM;
	/* Browsers refuse longer lifetimes. */
	if (days > LIFETIME_NODE_DAYS)
		days = LIFETIME_NODE_DAYS;
	who.not_after = lifetime_end(&who.id, lifetime_staggered(&who.id, days), &r->held,
				     secure_wall_s(s));
	/* Clients allow for no clock skew. */
	who.not_before = secure_wall_s(s) - CERT_SKEW_S;
	if (who.not_after <= secure_wall_s(s))
		return -EACCES;
	return sign_server(&who, names, spki, c->issuer, c->issuer_key, out);
}

int server_request_recv(struct env_session *session, const struct wire_peer_renew *m)
{
	const gnutls_datum_t spki = { (unsigned char *)m->server_key.data,
				      (unsigned int)m->server_key.len };
	struct wire_peer_issued refusal = { .server = true };
	char names[WIRE_PEER_NAMES_LEN + 1] = "";
	struct secure *s = session->secure;
	gnutls_x509_crt_t crt;
	int err;

	if (m->has_server_names)
		memcpy(names, m->server_names.data, m->server_names.len);
	err = sign(s, &session->who, names, &spki, &crt);
	if (err) {
		refusal.error = (uint32_t)-err;
		return issued_send_message(session, &refusal);
	}
	env_log(s->env, ENV_INFO, ENV_SUB_NET, "audit: %s has a server certificate for %s",
		session->who.name, names);
	err = issued_send(session, crt, ISSUED_SERVER);
	gnutls_x509_crt_deinit(crt);
	return err;
}

/* --- the node ------------------------------------------------------------------------------ */

static bool append(char *text, size_t *len, const char *what, const gnutls_datum_t *der)
{
	size_t size = PEM_MAX - *len;

	if (gnutls_pem_base64_encode(what, der, text + *len, &size))
		return false;
	*len += strlen(text + *len);
	return true;
}

/* As with a node certificate, a disk that cannot be written is no reason not to use it. */
static void take(struct secure *s, const gnutls_datum_t *chain)
{
	char text[PEM_MAX], path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX] = "it is too long";
	struct server *server = &s->member->server;
	gnutls_datum_t pem = { (unsigned char *)text, 0 };
	size_t len = sizeof(text);
	bool good;

	good = !gnutls_x509_privkey_export_pkcs8(server->key, GNUTLS_X509_FMT_PEM, NULL,
						 GNUTLS_PKCS_PLAIN, text, &len) &&
	       append(text, &len, "CERTIFICATE", &chain[0]) &&
	       append(text, &len, "CERTIFICATE", &chain[1]);
	pem.size = (unsigned int)len;
	if (!good || server_use_issued(s, &pem, reason)) {
		env_log(s->env, ENV_WARN, ENV_SUB_NET, "the new server certificate is ignored: %s",
			reason);
	} else {
		server->ask_at = secure_up_s(s) + RENEWAL_AGAIN_S;
		gnutls_x509_privkey_deinit(server->key);
		server->key = NULL;
		secure_path(path, s->member->credentials.dir, SERVER_FILE);
		if (secure_file_write(path, 0600, text, len, reason))
			env_log(s->env, ENV_WARN, ENV_SUB_NET,
				"the new server certificate is in memory only: %s", reason);
	}
	explicit_bzero(text, sizeof(text));
}

void server_issued_recv(struct secure *s, const struct wire_peer_issued *m)
{
	gnutls_datum_t chain[CERT_CHAIN_MAX];
	struct bytes der;
	size_t pos = 0;
	uint32_t n = 0;

	while (n < CERT_CHAIN_MAX && wire_bytes_list_next(&m->chain, &pos, &der))
		chain[n++] = (gnutls_datum_t){ (unsigned char *)der.data, (unsigned int)der.len };
	if (!m->error && n == CERT_CHAIN_MAX && s->member->server.key)
		take(s, chain);
}

static bool sign_locally(struct secure *s, const gnutls_datum_t *spki)
{
	gnutls_datum_t chain[CERT_CHAIN_MAX] = { { NULL, 0 } };
	const struct credentials *c = &s->member->credentials;
	gnutls_x509_crt_t crt;

	if (sign(s, &c->who, s->member->server.config.names, spki, &crt))
		return false;
	if (!gnutls_x509_crt_export2(crt, GNUTLS_X509_FMT_DER, &chain[0]) &&
	    !gnutls_x509_crt_export2(c->issuer, GNUTLS_X509_FMT_DER, &chain[1]))
		take(s, chain);
	gnutls_free(chain[0].data);
	gnutls_free(chain[1].data);
	gnutls_x509_crt_deinit(crt);
	return true;
}

static void send_request(struct secure *s, struct env_session *issuer, const gnutls_datum_t *spki)
{
	uint8_t mem[WIRE_PEER_RENEW_SIZE_MAX], public[SIGN_PUBLIC_LEN];
	struct wire_peer_renew m = { .public = bytes_of(public, sizeof(public)),
				     .server_key = bytes_of(spki->data, spki->size),
				     .has_server_key = true,
				     .server_names = bytes_str(s->member->server.config.names),
				     .has_server_names = true };
	struct buf out = buf_of(mem, sizeof(mem));

	/* An issuer of the first release ignores the rest, and renews the node's certificate. */
	if (!sign_key_public(s->member->credentials.key, public) &&
	    !wire_peer_renew_encode(&m, &out))
		renew_send(s, issuer, buf_bytes(&out));
}

static bool is_due(const struct secure *s)
{
	const struct server *server = &s->member->server;
	gnutls_x509_crt_t leaf = server->issued.leaf;
	struct cert_who times;

	if (!server_issued_valid(s) || server->anchor.seq < s->member->renewal.newest)
		return true;
	times.not_before = gnutls_x509_crt_get_activation_time(leaf);
	times.not_after = gnutls_x509_crt_get_expiration_time(leaf);
	return secure_wall_s(s) >= lifetime_renew_at(&times) ||
	       !sign_server_covers(leaf, server->config.names);
}

void server_request(struct secure *s)
{
	struct server *server = &s->member->server;
	int64_t up_s = secure_up_s(s);
	struct env_session *issuer;
	gnutls_datum_t spki;

	/* A certificate that has become invalid ends the pause that followed its arrival. */
	if (server->ask_at > up_s + ASK_AGAIN_S && !server_issued_valid(s))
		server->ask_at = up_s;
	if (!*server->config.names || up_s < server->ask_at || !is_due(s))
		return;
	issuer = renew_pick_issuer(s);
	if (!issuer && !s->member->credentials.issuer && up_s < server->dial_at)
		return;
	if ((!server->key && sign_key_new_ecdsa(&server->key)) || sign_key_spki(server->key, &spki))
		return;
	if (issuer || s->member->credentials.issuer)
		server->ask_at = up_s + ASK_AGAIN_S;
	if (!sign_locally(s, &spki) && (issuer || up_s >= server->dial_at)) {
		server->dial_at = up_s + DIAL_AGAIN_S;
		send_request(s, issuer, &spki);
	}
	gnutls_free(spki.data);
}
