// SPDX-License-Identifier: GPL-2.0-or-later
/* How a server certificate gets from an issuer to a node. */
#include <common/secure/file_batch.h>
#include <common/secure/pki/lifetime.h>
#include <common/secure/pki/sign.h>
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <common/env/level.h>

/* Time between requests that brought no certificate. */
#define ASK_AGAIN_S  30
#define DIAL_AGAIN_S 600
/* A key and four certificates as PEM. */
#define PEM_MAX	     (9 * CERT_DER_MAX)

_Static_assert(SECURE_NAMES_MAX <= WIRE_PEER_NAMES_LEN + 1, "the names must fit a request");

/* --- the issuer ---------------------------------------------------------------------------- */

/* Both chains as DER; those for browsers may be absent. */
struct chains {
	uint32_t n;
	gnutls_datum_t der[SERVER_CHAINS_MAX];
};

static void chains_free(struct chains *c)
{
	for (int i = 0; i < SERVER_CHAINS_MAX; i++)
		gnutls_free(c->der[i].data);
}

static int sign_both(struct secure *s, const struct server_order *order, struct chains *out)
{
	const struct credentials *c = &s->member->credentials;
	gnutls_x509_crt_t crt;
	int err =
		sign_server(&order->who, order->names, order->spki, c->issuer, c->issuer_key, &crt);

	if (err)
		return err;
	if (gnutls_x509_crt_export2(crt, GNUTLS_X509_FMT_DER, &out->der[0]) ||
	    gnutls_x509_crt_export2(c->issuer, GNUTLS_X509_FMT_DER, &out->der[1]))
		err = -ENOMEM;
	else
		out->n = browser_sign(s, order, out->der + CERT_CHAIN_MAX) ? SERVER_CHAINS_MAX :
									     CERT_CHAIN_MAX;
	gnutls_x509_crt_deinit(crt);
	return err;
}

/* @out is zeroed before, and to be given to chains_free() in any case. */
static int sign(struct secure *s, const struct cert_who *node, const char *names,
		const gnutls_datum_t *spki, struct chains *out)
{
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
	return sign_both(s, &(struct server_order){ who, names, spki }, out);
}

int server_request_recv(struct env_session *session, const struct wire_peer_renew *m)
{
	const gnutls_datum_t spki = { (unsigned char *)m->server_key.data,
				      (unsigned int)m->server_key.len };
	struct wire_peer_issued reply = { .server = true };
	char names[WIRE_PEER_NAMES_LEN + 1] = "";
	struct bytes der[SERVER_CHAINS_MAX];
	struct secure *s = session->secure;
	struct chains chains = { .n = 0 };
	int err;

	if (m->has_server_names)
		memcpy(names, m->server_names.data, m->server_names.len);
	reply.error = (uint32_t)-sign(s, &session->who, names, &spki, &chains);
	for (uint32_t i = 0; i < chains.n; i++)
		der[i] = bytes_of(chains.der[i].data, chains.der[i].size);
	if (!reply.error) {
		reply.chain = (struct wire_bytes_list){ .v = der, .n = CERT_CHAIN_MAX };
		reply.browser_chain = (struct wire_bytes_list){ .v = der + CERT_CHAIN_MAX,
								.n = chains.n - CERT_CHAIN_MAX };
		env_log(s->env, ENV_INFO, ENV_SUB_NET, "audit: %s has a server certificate for %s",
			session->who.name, names);
	}
	err = issued_send_message(session, &reply);
	chains_free(&chains);
	return err;
}

/* --- the node ------------------------------------------------------------------------------ */

static bool append(char *text, size_t *len, const char *what, const gnutls_datum_t *der)
{
	size_t size = PEM_MAX - *len;

	if (gnutls_pem_base64_encode(what, der, text + *len, &size))
		return false;
	/* GnuTLS does not terminate this text. */
	*len += size;
	return true;
}

/* Issuers give an old root name constraints once all of them can keep within those. */
static bool lacks_constraints(const struct secure *s)
{
	return s->member->server.unconstrained && feature_level_reached(s->env, FEATURE_LEVEL_0_5);
}

/* Is this node's certificate or issuer from a newer authority than its server certificate? */
static bool is_outdated(const struct secure *s)
{
	const struct renewal *r = &s->member->renewal;
	uint32_t seq = s->member->server.anchor.seq;

	return seq < r->anchor.seq || seq < r->held_anchor.seq || lacks_constraints(s);
}

static void saved(void *ctx, int err, const char *reason)
{
	struct secure *s = ctx;

	s->member->writes--;
	if (err)
		env_log(s->env, ENV_WARN, ENV_SUB_NET,
			"the new server certificate is in memory only: %s", reason);
}

/* @pem ends with @root_len bytes of the root for browsers. */
static void save(struct secure *s, struct bytes pem, size_t root_len)
{
	const char *dir = s->member->credentials.dir;
	struct file_batch *b = file_batch_new();
	char path[SECURE_PATH_MAX];

	file_batch_write(b, secure_path(path, dir, SERVER_FILE), 0600, pem);
	if (root_len)
		file_batch_write(b, secure_path(path, dir, SERVER_BROWSER_FILE), 0644,
				 bytes_of(pem.data + pem.len - root_len, root_len));
	s->member->writes++;
	file_batch_submit(b, saved, s);
}

/* As with a node certificate, a disk that cannot be written is no reason not to use it. */
static void take(struct secure *s, const gnutls_datum_t *chain, uint32_t n)
{
	char text[PEM_MAX], reason[SECURE_REASON_MAX] = "it is too long";
	struct server *server = &s->member->server;
	gnutls_datum_t pem = { (unsigned char *)text, 0 };
	size_t len = sizeof(text), last = 0;
	bool good;

	good = !gnutls_x509_privkey_export_pkcs8(server->key, GNUTLS_X509_FMT_PEM, NULL,
						 GNUTLS_PKCS_PLAIN, text, &len);
	for (uint32_t i = 0; i < n && good; i++) {
		last = len;
		good = append(text, &len, "CERTIFICATE", &chain[i]);
	}
	pem.size = (unsigned int)len;
	if (!good || server_use_issued(s, &pem, reason)) {
		env_log(s->env, ENV_WARN, ENV_SUB_NET, "the new server certificate is ignored: %s",
			reason);
	} else {
		/* The names may have changed since the request. */
		if (sign_server_covers(server->issued.leaf, server->config.names) &&
		    !is_outdated(s))
			server->ask_at = secure_up_s(s) + RENEWAL_AGAIN_S;
		gnutls_x509_privkey_deinit(server->key);
		server->key = NULL;
		save(s, bytes_of(text, len), n == SERVER_CHAINS_MAX ? len - last : 0);
	}
	explicit_bzero(text, sizeof(text));
}

static uint32_t chain_get(const struct wire_bytes_list *list, gnutls_datum_t *chain)
{
	struct bytes der;
	size_t pos = 0;
	uint32_t n = 0;

	while (n < CERT_CHAIN_MAX && wire_bytes_list_next(list, &pos, &der))
		chain[n++] = (gnutls_datum_t){ (unsigned char *)der.data, (unsigned int)der.len };
	return n;
}

void server_issued_recv(struct secure *s, const struct wire_peer_issued *m)
{
	gnutls_datum_t chain[SERVER_CHAINS_MAX];

	if (!m->error && chain_get(&m->chain, chain) == CERT_CHAIN_MAX && s->member->server.key)
		take(s, chain,
		     CERT_CHAIN_MAX + chain_get(&m->browser_chain, chain + CERT_CHAIN_MAX));
}

static bool sign_locally(struct secure *s, const gnutls_datum_t *spki)
{
	struct chains chains = { .n = 0 };
	int err =
		sign(s, &s->member->credentials.who, s->member->server.config.names, spki, &chains);

	if (!err)
		take(s, chains.der, chains.n);
	chains_free(&chains);
	return !err;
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

	if (!sign_key_public(s->member->credentials.key, public) &&
	    !wire_peer_renew_encode(&m, &out))
		renew_send(s, issuer, buf_bytes(&out));
}

static bool is_due(const struct secure *s)
{
	const struct server *server = &s->member->server;
	gnutls_x509_crt_t leaf = server->issued.leaf;
	struct cert_who times;

	if (!server_issued_valid(s) || server->anchor.seq < s->member->renewal.newest ||
	    lacks_constraints(s))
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

	/* A certificate that has become invalid or outdated ends the pause that followed its arrival. */
	if (server->ask_at > up_s + ASK_AGAIN_S && (!server_issued_valid(s) || is_outdated(s)))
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
