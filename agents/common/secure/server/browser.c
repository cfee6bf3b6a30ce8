// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Server certificates for browsers, which cannot verify the Ed25519 signatures of a virtual
 * organisation. An issuer signs each server key a second time, under an ECDSA root of its own that
 * no agent trusts. A node presents that chain to the clients that do not offer Ed25519.
 */
#include <common/secure/file_batch.h>
#include <common/secure/pki/authority.h>
#include <common/secure/pki/lifetime.h>
#include <common/secure/pki/sign.h>
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <common/base/be.h>
#include <common/env/level.h>

/* RFC 8446, sections 4.2 and 4.2.3. */
#define EXT_SIGNATURE_ALGORITHMS 13
#define SIGNATURE_ED25519	 0x0807

static void root_saved(void *ctx, int err, const char *reason)
{
	struct secure *s = ctx;
	struct server *server = &s->member->server;

	server->root_writes--;
	if (err)
		env_log(s->env, ENV_WARN, ENV_SUB_NET,
			"the root for browsers is in memory only: %s", reason);
	else if (!server->root_writes)
		secure_blob_wipe(&server->new_root);
}

static void root_save(struct secure *s, const char *path)
{
	struct server *server = &s->member->server;

	server->root_writes++;
	file_write_later(path, 0600, bytes_of(server->new_root.data, server->new_root.len),
			 root_saved, s);
}

/* Is the root still only in memory? A failed write is repeated. */
static bool root_unsaved(struct secure *s, const char *path)
{
	if (s->member->server.new_root.data && !s->member->server.root_writes)
		root_save(s, path);
	return s->member->server.new_root.data;
}

static int root_write(struct secure *s, const char *path, gnutls_x509_privkey_t key,
		      gnutls_x509_crt_t crt)
{
	gnutls_datum_t key_pem = { NULL, 0 }, crt_pem = { NULL, 0 };
	char *text;
	int err = 0;

	if (gnutls_x509_privkey_export2_pkcs8(key, GNUTLS_X509_FMT_PEM, NULL, GNUTLS_PKCS_PLAIN,
					      &key_pem) ||
	    gnutls_x509_crt_export2(crt, GNUTLS_X509_FMT_PEM, &crt_pem) ||
	    asprintf(&text, "%s%s", key_pem.data, crt_pem.data) < 0)
		err = -EIO;
	if (!err) {
		secure_blob_wipe(&s->member->server.new_root);
		s->member->server.new_root = (struct secure_blob){ (uint8_t *)text, strlen(text) };
		root_save(s, path);
	}
	if (key_pem.data)
		explicit_bzero(key_pem.data, key_pem.size);
	gnutls_free(key_pem.data);
	gnutls_free(crt_pem.data);
	return err;
}

static int root_create(struct secure *s, const char *path)
{
	struct cert_who who = s->member->renewal.held;
	gnutls_x509_privkey_t key;
	gnutls_x509_crt_t crt = NULL;
	int err = sign_key_new_ecdsa(&key);

	if (err)
		return err;
	who.not_before = secure_wall_s(s) - CERT_EARLY_S;
	who.not_after = secure_wall_s(s) + (int64_t)AUTHORITY_DAYS * LIFETIME_DAY_S;
	err = sign_browser_root(&who, s->member->server.config.names, key, &crt) ?:
		      root_write(s, path, key, crt);
	gnutls_x509_crt_deinit(crt);
	gnutls_x509_privkey_deinit(key);
	return err;
}

/*
 * A root of release 0.4.0 gets name constraints, the same ones on all holders. It keeps its key and
 * subject, so browsers that have imported it still connect.
 */
static int root_migrate(struct secure *s, const char *path, const gnutls_datum_t *pem,
			gnutls_x509_crt_t root)
{
	gnutls_x509_privkey_t key;
	int err = -EBADMSG;

	if (gnutls_x509_privkey_init(&key))
		return -ENOMEM;
	if (!gnutls_x509_privkey_import(key, pem, GNUTLS_X509_FMT_PEM))
		err = sign_browser_constrain(root, key);
	/* If this fails, the next request converts the root again. */
	if (!err)
		root_write(s, path, key, root);
	gnutls_x509_privkey_deinit(key);
	return err;
}

int browser_root_ensure(struct secure *s, char *reason)
{
	const struct secure_blob *unsaved = &s->member->server.new_root;
	char path[SECURE_PATH_MAX];
	int err = 0;

	secure_path(path, s->member->credentials.dir, SERVER_ROOT_FILE);
	snprintf(reason, SECURE_REASON_MAX, "cannot create " SERVER_ROOT_FILE);
	if (!root_unsaved(s, path) && !secure_file_stamp(path))
		err = root_create(s, path);
	return err ?: unsaved->data ? -EINPROGRESS : 0;
}

/* Return: -ESTALE if the root expires before the certificate would. */
static int root_sign(struct secure *s, const char *path, const struct server_order *order,
		     gnutls_datum_t der[2], char *reason)
{
	char names[sizeof(SIGN_BROWSER_DOMAIN) + WIRE_PEER_NAMES_LEN + 1];
	gnutls_x509_crt_t root = NULL, leaf = NULL;
	gnutls_privkey_t key = NULL;
	struct secure_blob text = {};
	const struct secure_blob *from = root_unsaved(s, path) ? &s->member->server.new_root :
								 &text;
	gnutls_datum_t pem;
	int err = from == &text ? secure_file_read(path, true, &text, reason) : 0;

	if (err)
		return err;
	pem = (gnutls_datum_t){ from->data, (unsigned int)from->len };
	if (gnutls_x509_crt_init(&root) || gnutls_privkey_init(&key) ||
	    gnutls_x509_crt_import(root, &pem, GNUTLS_X509_FMT_PEM) ||
	    gnutls_privkey_import_x509_raw(key, &pem, GNUTLS_X509_FMT_PEM, NULL, 0))
		err = -EBADMSG;
	else if (gnutls_x509_crt_get_expiration_time(root) < order->who.not_after)
		err = -ESTALE;
	else if (feature_level_reached(s->env, FEATURE_LEVEL_0_5) &&
		 !sign_browser_constrained(root))
		err = root_migrate(s, path, &pem, root);
	if (!err && (sign_browser_names(root, order->names, names, sizeof(names)) ||
		     sign_server(&order->who, names, order->spki, root, key, &leaf) ||
		     gnutls_x509_crt_export2(leaf, GNUTLS_X509_FMT_DER, &der[0]) ||
		     gnutls_x509_crt_export2(root, GNUTLS_X509_FMT_DER, &der[1])))
		err = -EIO;
	gnutls_x509_crt_deinit(leaf);
	gnutls_x509_crt_deinit(root);
	gnutls_privkey_deinit(key);
	secure_blob_wipe(&text);
	return err;
}

bool browser_sign(struct secure *s, const struct server_order *order, gnutls_datum_t der[2])
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX] = "";
	int err;

	if (!*s->member->credentials.dir)
		return false;
	secure_path(path, s->member->credentials.dir, SERVER_ROOT_FILE);
	err = root_sign(s, path, order, der, reason);
	if (err == -ENOENT || err == -ESTALE) {
		*reason = 0;
		err = root_create(s, path);
		if (!err)
			err = root_sign(s, path, order, der, reason);
	}
	if (err)
		env_log(s->env, ENV_WARN, ENV_SUB_NET, "cannot sign a certificate for browsers: %s",
			*reason ? reason : SERVER_ROOT_FILE " is unusable; remove it");
	return !err;
}

static int find_ed25519(void *ctx, unsigned int extension, const unsigned char *data,
			unsigned int len)
{
	bool *offered = ctx;

	for (unsigned int at = 2; extension == EXT_SIGNATURE_ALGORITHMS && at + 2 <= len; at += 2)
		*offered |= be16_load(data + at) == SIGNATURE_ED25519;
	return 0;
}

bool browser_hello(const gnutls_datum_t *hello)
{
	bool offered = false;

	return !gnutls_ext_raw_parse(&offered, find_ed25519, hello,
				     GNUTLS_EXT_RAW_FLAG_TLS_CLIENT_HELLO) &&
	       !offered;
}
