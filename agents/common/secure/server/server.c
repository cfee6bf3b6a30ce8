// SPDX-License-Identifier: GPL-2.0-or-later
/* Loading and choosing the certificate of the client ports. */
#include <common/secure/pki/lifetime.h>
#include <common/secure/pki/sign.h>
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* Certificates in an administrator's chain. */
#define OWN_CHAIN_MAX 8

/* TLS 1.3 only, with any signature algorithm that it has. */
static const char priority_text[] =
	"NONE:+VERS-TLS1.3:+AES-128-GCM:+AES-256-GCM:+CHACHA20-POLY1305:+AEAD:+ECDHE-ECDSA"
	":+ECDHE-RSA:+GROUP-X25519:+GROUP-SECP256R1:+GROUP-SECP384R1:+SIGN-ALL:+CTYPE-X509";

int server_init(struct server *server)
{
	return gnutls_priority_init(&server->priority, priority_text, NULL) ? -EIO : 0;
}

static void cert_exit(struct server_cert *c)
{
	member_keys_put(c->keys);
	if (c->leaf)
		gnutls_x509_crt_deinit(c->leaf);
	c->keys = NULL;
	c->leaf = NULL;
}

void server_exit(struct server *server)
{
	cert_exit(&server->own);
	cert_exit(&server->issued);
	cert_exit(&server->browser);
	secure_blob_wipe(&server->new_root);
	if (server->key)
		gnutls_x509_privkey_deinit(server->key);
	if (server->priority)
		gnutls_priority_deinit(server->priority);
}

/* Returns a GnuTLS error. On success @c takes @chain[0] over. */
static int cert_set(struct server_cert *c, gnutls_x509_crt_t *chain, uint32_t n,
		    const gnutls_datum_t *key_pem)
{
	gnutls_x509_privkey_t key;
	struct member_keys *keys;
	int err = gnutls_x509_privkey_init(&key);

	if (err)
		return err;
	err = gnutls_x509_privkey_import2(key, key_pem, GNUTLS_X509_FMT_PEM, NULL, 0);
	if (!err && member_keys_new(chain, n, key, &keys))
		err = GNUTLS_E_CERTIFICATE_KEY_MISMATCH;
	gnutls_x509_privkey_deinit(key);
	if (err)
		return err;
	cert_exit(c);
	c->keys = keys;
	c->leaf = chain[0];
	chain[0] = NULL;
	return 0;
}

/* Returns the number of certificates, 0 if there are none or too many. */
static uint32_t chain_import(const gnutls_datum_t *pem, gnutls_x509_crt_t *chain, unsigned int max)
{
	int n = gnutls_x509_crt_list_import(chain, &max, pem, GNUTLS_X509_FMT_PEM,
					    GNUTLS_X509_CRT_LIST_IMPORT_FAIL_IF_EXCEED);

	return n < 0 ? 0 : (uint32_t)n;
}

static void chain_free(gnutls_x509_crt_t *chain, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		if (chain[i])
			gnutls_x509_crt_deinit(chain[i]);
	}
}

static gnutls_datum_t datum_of(const struct secure_blob *blob)
{
	return (gnutls_datum_t){ blob->data, (unsigned int)blob->len };
}

/* --- the administrator's certificate ----------------------------------------------------- */

static int own_parse(struct server *server, const struct secure_blob *crt,
		     const struct secure_blob *key, char *reason)
{
	const gnutls_datum_t crt_pem = datum_of(crt), key_pem = datum_of(key);
	gnutls_x509_crt_t chain[OWN_CHAIN_MAX];
	uint32_t n = chain_import(&crt_pem, chain, OWN_CHAIN_MAX);
	int err = n ? cert_set(&server->own, chain, n, &key_pem) : 0;

	chain_free(chain, n);
	if (!n)
		snprintf(reason, SECURE_REASON_MAX,
			 "%.160s: expected 1 to %d certificates in PEM format",
			 server->config.certificate, OWN_CHAIN_MAX);
	else if (err)
		snprintf(reason, SECURE_REASON_MAX, "%.160s: %s", server->config.key,
			 err == GNUTLS_E_CERTIFICATE_KEY_MISMATCH ?
				 "the key does not belong to the first certificate" :
				 "expected an unencrypted private key in PEM format");
	return n && !err ? 0 : -EBADMSG;
}

/* A group may read the key, as Debian's ssl-cert does. */
static int own_load(struct server *server, char *reason)
{
	const struct secure_server_config *c = &server->config;
	struct secure_blob crt = { NULL, 0 }, key = { NULL, 0 };
	struct stat st;
	int err;

	server->own.stamp = secure_file_stamp(c->certificate) * 31 + secure_file_stamp(c->key);
	if (!stat(c->key, &st) && st.st_mode & S_IRWXO) {
		snprintf(reason, SECURE_REASON_MAX,
			 "%.160s: a private key must not be accessible to all users (chmod o=)",
			 c->key);
		return -EACCES;
	}
	err = secure_file_read(c->certificate, false, &crt, reason);
	if (!err)
		err = secure_file_read(c->key, false, &key, reason);
	if (!err)
		err = own_parse(server, &crt, &key, reason);
	secure_blob_wipe(&crt);
	secure_blob_wipe(&key);
	return err;
}

static void own_reload(struct secure *s)
{
	struct server *server = &s->member->server;
	const struct secure_server_config *c = &server->config;

	if (!*c->certificate ||
	    server->own.stamp ==
		    secure_file_stamp(c->certificate) * 31 + secure_file_stamp(c->key) ||
	    own_load(server, server->own_error))
		return;
	*server->own_error = 0;
	env_log(s->env, ENV_INFO, ENV_SUB_NET, "audit: %s was read again", c->certificate);
}

/* --- the certificate from an issuer -------------------------------------------------------- */

int server_use_issued(struct secure *s, const gnutls_datum_t *pem, char *reason)
{
	struct server *server = &s->member->server;
	gnutls_x509_crt_t chain[SERVER_CHAINS_MAX];
	uint32_t n = chain_import(pem, chain, SERVER_CHAINS_MAX);
	struct cert_who signer, anchor;
	bool good = n >= CERT_CHAIN_MAX && !cert_read(chain[1], &signer) &&
		    trust_anchor(&s->member->credentials.trust, chain, CERT_CHAIN_MAX, &anchor) &&
		    !cert_set(&server->issued, chain, CERT_CHAIN_MAX, pem);

	if (good &&
	    (n < SERVER_CHAINS_MAX || cert_set(&server->browser, chain + CERT_CHAIN_MAX, 1, pem)))
		cert_exit(&server->browser);
	if (good)
		server->unconstrained = n == SERVER_CHAINS_MAX &&
					!sign_browser_constrained(chain[n - 1]);
	chain_free(chain, n);
	if (!good) {
		snprintf(reason, SECURE_REASON_MAX,
			 "it is damaged, or no trusted authority has signed it");
		return -EBADMSG;
	}
	server->signer = signer;
	server->anchor = anchor;
	return 0;
}

static void issued_reload(struct secure *s)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct server *server = &s->member->server;
	struct secure_blob text = { NULL, 0 };
	uint64_t stamp =
		secure_file_stamp(secure_path(path, s->member->credentials.dir, SERVER_FILE));
	gnutls_datum_t pem;
	int err;

	if (!stamp || stamp == server->issued.stamp)
		return;
	server->issued.stamp = stamp;
	err = secure_file_read(path, true, &text, reason);
	pem = datum_of(&text);
	if (err || server_use_issued(s, &pem, reason))
		env_log(s->env, ENV_WARN, ENV_SUB_NET, SERVER_FILE " is ignored: %s", reason);
	secure_blob_wipe(&text);
}

bool server_issued_valid(const struct secure *s)
{
	const struct trust *t = &s->member->credentials.trust;
	const struct server *server = &s->member->server;
	int64_t now_s = secure_wall_s(s);

	return server->issued.leaf &&
	       now_s < gnutls_x509_crt_get_expiration_time(server->issued.leaf) &&
	       now_s + CERT_SKEW_S >= gnutls_x509_crt_get_activation_time(server->issued.leaf) &&
	       !trust_revoked(t, &server->signer.id, server->signer.seq) &&
	       !trust_revoked(t, &server->anchor.id, server->anchor.seq);
}

/* --- both ---------------------------------------------------------------------------------- */

void server_reload(struct secure *s)
{
	own_reload(s);
	if (*s->member->credentials.dir)
		issued_reload(s);
}

static int configure(struct server *server, const struct secure_server_config *config, char *reason)
{
	server->config = *config;
	if (!*config->certificate && *config->key) {
		snprintf(reason, SECURE_REASON_MAX, "[tls] has a key, but no certificate");
		return -EINVAL;
	}
	if (!*config->key)
		memcpy(server->config.key, config->certificate, sizeof(config->key));
	return *config->certificate ? own_load(server, reason) : 0;
}

int secure_server_check(const struct secure_server_config *config, char *reason)
{
	struct server server = { .priority = NULL };
	int err = configure(&server, config, reason);

	server_exit(&server);
	return err;
}

int secure_serve(struct secure *s, const struct secure_server_config *config, char *reason)
{
	int err;

	if (!s->member)
		return 0;
	err = configure(&s->member->server, config, reason);
	if (err)
		return err;
	server_reload(s);
	server_request(s);
	return 0;
}

struct member_keys *server_keys_get(struct secure *s, bool browser)
{
	struct server *server = &s->member->server;
	struct member_keys *keys = server->own.keys;

	if (!keys && server_issued_valid(s))
		keys = browser && server->browser.keys ? server->browser.keys : server->issued.keys;
	if (!keys)
		return member_keys_get(s->member);
	keys->refs++;
	return keys;
}

void server_check(const struct secure *s, struct secure_notice *out)
{
	const struct server *server = &s->member->server;
	gnutls_x509_crt_t leaf = server->own.leaf ? server->own.leaf : server->issued.leaf;
	int64_t now_s = secure_wall_s(s), from_s, until_s;
	char date[LIFETIME_DATE_MAX];

	if (*server->own_error) {
		snprintf(out->text, sizeof(out->text),
			 "the client ports keep their previous certificate: %s", server->own_error);
		return;
	}
	if (!leaf || !server->config.in_use)
		return;
	from_s = gnutls_x509_crt_get_activation_time(leaf);
	until_s = gnutls_x509_crt_get_expiration_time(leaf);
	/* ACME clients renew when a third is left, which is no reason for a warning. */
	if (until_s - now_s >= LIFETIME_WARN_DAYS * LIFETIME_DAY_S ||
	    until_s - now_s >= (until_s - from_s) / 4)
		return;
	snprintf(out->text, sizeof(out->text), "the certificate of the client ports %s on %s; %s%s",
		 now_s < until_s ? "expires" : "expired", lifetime_date(until_s, date),
		 server->own.leaf ? "replace " : "start an issuer, or renew it if it expires too",
		 server->own.leaf ? server->config.certificate : "");
}
