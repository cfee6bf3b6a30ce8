// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/pki/credentials.h>

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <common/secure/file_batch.h>
#include <common/secure/pki/rebuild_id.h>

static int damaged(char *reason, const char *path, const char *what)
{
	snprintf(reason, SECURE_REASON_MAX, "%.160s: %.80s", path, what);
	return -EBADMSG;
}

static int load_chain(struct credentials *c, char *reason)
{
	char path[SECURE_PATH_MAX];
	unsigned int n = CERT_CHAIN_MAX;
	struct secure_blob pem;
	gnutls_datum_t in;
	int err;

	err = secure_file_read(secure_path(path, c->dir, CREDENTIALS_CERTIFICATE), false, &pem,
			       reason);
	if (err)
		return err;
	in = (gnutls_datum_t){ pem.data, (unsigned int)pem.len };
	if (gnutls_x509_crt_list_import(c->chain, &n, &in, GNUTLS_X509_FMT_PEM,
					GNUTLS_X509_CRT_LIST_IMPORT_FAIL_IF_EXCEED) < 1)
		err = damaged(reason, path, "no certificate, or too many");
	else
		c->chain_n = n;
	if (!err && cert_read(c->chain[0], &c->who))
		err = damaged(reason, path, "not a certificate of a virtual organisation");
	secure_blob_wipe(&pem);
	return err;
}

bool credentials_key_fits(gnutls_x509_privkey_t key, gnutls_x509_crt_t crt)
{
	uint8_t x[64], y[64];
	size_t xn = sizeof(x), yn = sizeof(y);

	return !gnutls_x509_privkey_get_key_id(key, 0, x, &xn) &&
	       !gnutls_x509_crt_get_key_id(crt, 0, y, &yn) && xn == yn && !memcmp(x, y, xn);
}

static int load_key(struct credentials *c, char *reason)
{
	char path[SECURE_PATH_MAX];
	struct secure_blob pem;
	gnutls_datum_t in;
	int err;

	err = secure_file_read(secure_path(path, c->dir, CREDENTIALS_KEY), true, &pem, reason);
	if (err)
		return err;
	in = (gnutls_datum_t){ pem.data, (unsigned int)pem.len };
	if (gnutls_x509_privkey_init(&c->key))
		err = -ENOMEM;
	else if (gnutls_x509_privkey_import2(c->key, &in, GNUTLS_X509_FMT_PEM, NULL, 0))
		err = damaged(reason, path, "no private key");
	else if (!credentials_key_fits(c->key, c->chain[0]))
		err = damaged(reason, path, "does not match the certificate");
	secure_blob_wipe(&pem);
	return err;
}

int credentials_read_trust(const char *dir, const char *vo, int64_t now_s, struct trust *t,
			   char *reason)
{
	static const char *const files[] = { CREDENTIALS_AUTHORITIES, CREDENTIALS_REVOKED };
	char path[SECURE_PATH_MAX];
	struct secure_blob pem;
	int err;

	trust_init(t, vo);
	for (int i = 0; i < 2; i++) {
		err = secure_file_read(secure_path(path, dir, files[i]), false, &pem, reason);
		if (err == -ENOENT && i)
			return 0;
		if (err)
			return err;
		err = trust_load(t, pem.data, pem.len, now_s);
		secure_blob_wipe(&pem);
		if (err < 0)
			return damaged(reason, path,
				       "is damaged, or belongs to another virtual organisation");
	}
	return 0;
}

static int load_issuer(struct credentials *c, char *reason)
{
	char path[SECURE_PATH_MAX];
	struct secure_blob pem;
	struct cert_who who;
	gnutls_datum_t in;
	int err;

	err = secure_file_read(secure_path(path, c->dir, CREDENTIALS_ISSUER), false, &pem, reason);
	if (err)
		return err == -ENOENT ? 0 : err;
	in = (gnutls_datum_t){ pem.data, (unsigned int)pem.len };
	if (gnutls_x509_crt_init(&c->issuer))
		err = -ENOMEM;
	else if (gnutls_x509_crt_import(c->issuer, &in, GNUTLS_X509_FMT_PEM) ||
		 cert_read(c->issuer, &who) || who.role != SECURE_ROLE_ISSUER)
		err = damaged(reason, path, "not the certificate of an issuer");
	secure_blob_wipe(&pem);
	if (err)
		return err;
	err = secure_file_read(secure_path(path, c->dir, CREDENTIALS_ISSUER_KEY), true, &pem,
			       reason);
	if (err)
		return err;
	in = (gnutls_datum_t){ pem.data, (unsigned int)pem.len };
	if (gnutls_privkey_init(&c->issuer_key))
		err = -ENOMEM;
	else if (gnutls_privkey_import_x509_raw(c->issuer_key, &in, GNUTLS_X509_FMT_PEM, NULL, 0))
		err = damaged(reason, path, "no private key");
	secure_blob_wipe(&pem);
	return err;
}

enum issuer_sharing credentials_sharing(const char *dir)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct secure_blob text = { NULL, 0 };
	int err =
		secure_file_read(secure_path(path, dir, ISSUER_SHARED_FILE), false, &text, reason);
	bool yes = !err && !strncmp((const char *)text.data, "yes", 3);

	secure_blob_wipe(&text);
	if (err == -ENOENT)
		return ISSUER_BY_NAME;
	return yes ? ISSUER_SHARED : ISSUER_KEPT;
}

bool issuer_is_shared(enum issuer_sharing sharing, const char *name)
{
	const char *suffix = strrchr(name, '-');

	if (sharing != ISSUER_BY_NAME)
		return sharing == ISSUER_SHARED;
	return suffix && !strcmp(suffix, ISSUER_SHARED_SUFFIX);
}

static int check(struct credentials *c, enum secure_role role, int64_t now_s, char *reason)
{
	struct cert_who who;
	enum trust_verdict v = trust_check(&c->trust, c->chain, c->chain_n, now_s, &who);

	if (v == TRUST_GOOD && who.role != role)
		v = TRUST_ROLE;
	if (v == TRUST_GOOD)
		return 0;
	snprintf(reason, SECURE_REASON_MAX, "%.120s/" CREDENTIALS_CERTIFICATE ": %s%s", c->dir,
		 trust_verdict_text(v),
		 v == TRUST_AUTHORITY && role == SECURE_ROLE_NODE ?
			 "; after a rotation, run 'xosctl vo issue node NAME id ID'" :
			 "");
	return -EACCES;
}

static int load(const char *dir, enum secure_role role, int64_t now_s, int64_t check_s,
		struct credentials *c, char *reason)
{
	char path[SECURE_PATH_MAX];
	int err;

	memset(c, 0, sizeof(*c));
	if (strlen(dir) >= SECURE_PATH_MAX - 32) {
		snprintf(reason, SECURE_REASON_MAX, "the directory's path is too long");
		return -ENAMETOOLONG;
	}
	strcpy(c->dir, dir);
	err = load_chain(c, reason);
	if (!err)
		err = load_key(c, reason);
	if (!err)
		err = credentials_read_trust(dir, c->who.vo, now_s, &c->trust, reason);
	if (!err)
		err = check(c, role, check_s, reason);
	if (!err && role == SECURE_ROLE_NODE)
		err = secure_key_load(secure_path(path, dir, CREDENTIALS_SEED), &c->seed, reason);
	if (!err && role == SECURE_ROLE_NODE)
		err = rebuild_id_load(dir, &(struct rebuild_id){}, reason);
	if (!err)
		err = load_issuer(c, reason);
	if (err)
		credentials_exit(c);
	return err;
}

int credentials_load(const char *dir, enum secure_role role, int64_t now_s, struct credentials *c,
		     char *reason)
{
	return load(dir, role, now_s, now_s, c, reason);
}

int credentials_load_node(const char *dir, int64_t now_s, struct credentials *c, char *reason)
{
	struct cert_who who;
	int err = load(dir, SECURE_ROLE_NODE, now_s, TRUST_ANY_TIME, c, reason);

	if (err || trust_check(&c->trust, c->chain, c->chain_n, now_s, &who) != TRUST_NOT_YET)
		return err;
	err = check(c, SECURE_ROLE_NODE, now_s, reason);
	credentials_exit(c);
	return err;
}

void credentials_exit(struct credentials *c)
{
	for (uint32_t i = 0; i < c->chain_n; i++)
		gnutls_x509_crt_deinit(c->chain[i]);
	if (c->key)
		gnutls_x509_privkey_deinit(c->key);
	if (c->issuer)
		gnutls_x509_crt_deinit(c->issuer);
	if (c->issuer_key)
		gnutls_privkey_deinit(c->issuer_key);
	trust_exit(&c->trust);
	secure_key_wipe(&c->seed);
	memset(c, 0, sizeof(*c));
}

void credentials_batch_trust(struct file_batch *b, const struct trust *t, const char *dir)
{
	char path[SECURE_PATH_MAX];
	gnutls_datum_t pem;

	for (int lists = 0; lists < 2; lists++) {
		if (trust_print(t, lists, &pem)) {
			file_batch_fail(b, -ENOMEM, "no memory");
			return;
		}
		secure_path(path, dir, lists ? CREDENTIALS_REVOKED : CREDENTIALS_AUTHORITIES);
		file_batch_write(b, path, 0644, bytes_of(pem.data, pem.size));
		gnutls_free(pem.data);
	}
}

int credentials_write_trust(const struct trust *t, const char *dir, char *reason)
{
	struct file_batch *b = file_batch_new();

	credentials_batch_trust(b, t, dir);
	return file_batch_apply(b, reason);
}

static int import_chain(const struct wire_peer_issued *issued, gnutls_x509_crt_t *chain,
			uint32_t *n)
{
	struct bytes der;
	size_t pos = 0;

	*n = 0;
	while (*n < CERT_CHAIN_MAX && wire_bytes_list_next(&issued->chain, &pos, &der)) {
		gnutls_datum_t in = { (unsigned char *)der.data, (unsigned int)der.len };

		if (gnutls_x509_crt_init(&chain[*n]))
			return -ENOMEM;
		(*n)++;
		if (gnutls_x509_crt_import(chain[*n - 1], &in, GNUTLS_X509_FMT_DER))
			return -EBADMSG;
	}
	return 0;
}

void credentials_batch_chain(struct file_batch *b, const char *dir, const gnutls_x509_crt_t *chain,
			     uint32_t n)
{
	char path[SECURE_PATH_MAX], text[CERT_CHAIN_MAX * 2 * CERT_DER_MAX];
	size_t len = 0;

	for (uint32_t i = 0; i < n; i++) {
		size_t room = sizeof(text) - len;

		if (gnutls_x509_crt_export(chain[i], GNUTLS_X509_FMT_PEM, text + len, &room)) {
			file_batch_fail(b, damaged(text, dir, "the certificate cannot be written"),
					text);
			return;
		}
		len += room;
	}
	file_batch_write(b, secure_path(path, dir, CREDENTIALS_CERTIFICATE), 0644,
			 bytes_of(text, len));
}

int credentials_write_chain(const char *dir, const gnutls_x509_crt_t *chain, uint32_t n,
			    char *reason)
{
	struct file_batch *b = file_batch_new();

	credentials_batch_chain(b, dir, chain, n);
	return file_batch_apply(b, reason);
}

int credentials_accept(const struct trust *trust, gnutls_x509_privkey_t key,
		       const struct wire_peer_issued *issued, enum secure_role role,
		       const struct xos_id *id, int64_t now_s, gnutls_x509_crt_t *chain,
		       char *reason)
{
	enum trust_verdict v = TRUST_MALFORMED;
	struct cert_who who;
	uint32_t n;
	int err;

	err = import_chain(issued, chain, &n);
	if (!err && n == CERT_CHAIN_MAX)
		v = trust_check(trust, chain, n, now_s, &who);
	if (v == TRUST_GOOD && now_s + CERT_SKEW_S < who.not_before)
		v = TRUST_NOT_YET;
	if (v == TRUST_GOOD && (who.role != role || !credentials_key_fits(key, chain[0]) ||
				(id && !xos_id_eq(id, &who.id))))
		v = TRUST_ROLE;
	if (v == TRUST_GOOD)
		return 0;
	snprintf(reason, SECURE_REASON_MAX, "the issuer's response: %s", trust_verdict_text(v));
	while (n)
		gnutls_x509_crt_deinit(chain[--n]);
	return err ? err : -EACCES;
}

int credentials_take(const char *dir, const struct trust *trust, gnutls_x509_privkey_t key,
		     const struct wire_peer_issued *issued, enum secure_role role,
		     const struct xos_id *id, int64_t now_s, char *reason)
{
	gnutls_x509_crt_t chain[CERT_CHAIN_MAX];
	int err = credentials_accept(trust, key, issued, role, id, now_s, chain, reason);

	if (err)
		return err;
	err = credentials_write_chain(dir, chain, CERT_CHAIN_MAX, reason);
	for (int i = 0; i < CERT_CHAIN_MAX; i++)
		gnutls_x509_crt_deinit(chain[i]);
	return err;
}
