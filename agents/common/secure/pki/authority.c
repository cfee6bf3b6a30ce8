// SPDX-License-Identifier: GPL-2.0-or-later
/* The authority of a VO: its folder, its key, its successors. */
#include <common/secure/pki/authority.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include <gnutls/crypto.h>

#include <common/base/minmax.h>
#include <common/secure/pki/authority_impl.h>
#include <common/secure/pki/credentials.h>
#include <common/secure/pki/roots.h>

#define DAY_S	       86400
#define SUCCESSOR_FILE "successor.pem"

struct xos_id authority_new_id(void)
{
	struct xos_id id = { { 0 } };

	/* 16 bytes are never cut short (getrandom(2)). */
	if (getrandom(id.b, sizeof(id.b), 0) != sizeof(id.b))
		abort();
	/* The serial number of a certificate is positive. */
	id.b[0] &= 0x7f;
	id.b[0] |= 0x40;
	return id;
}

int authority_complain(char *reason, const char *what, int err)
{
	snprintf(reason, SECURE_REASON_MAX, "%.200s", what);
	return err;
}

int authority_write_crt(const char *path, gnutls_x509_crt_t crt, char *reason)
{
	gnutls_datum_t pem;
	int err;

	if (gnutls_x509_crt_export2(crt, GNUTLS_X509_FMT_PEM, &pem))
		return authority_complain(reason, "certificate cannot be written", -EIO);
	err = secure_file_write(path, 0644, pem.data, pem.size, reason);
	gnutls_free(pem.data);
	return err;
}

int authority_write_trust(const struct authority *a, char *reason)
{
	/* First, because a repeated command judges by the other two files what is done. */
	return roots_write(a, reason) ?: credentials_write_trust(&a->trust, a->dir, reason);
}

/* A new key and its certificate, signed by itself; written by the caller. */
static int make_self(const char *vo, uint32_t generation, int64_t now_s, gnutls_x509_privkey_t *key,
		     gnutls_x509_crt_t *crt, char *reason)
{
	struct sign_request request = { .who = { .role = SECURE_ROLE_AUTHORITY,
						 .id = authority_new_id(),
						 .seq = generation,
						 .not_before = now_s,
						 .not_after = now_s + AUTHORITY_DAYS * DAY_S } };
	uint8_t public[SIGN_PUBLIC_LEN];
	gnutls_privkey_t signer;
	int err;

	snprintf(request.who.vo, CERT_NAME_MAX, "%s", vo);
	snprintf(request.who.name, CERT_NAME_MAX, CERT_AUTHORITY_PREFIX "%u", generation);
	err = sign_key_new(key);
	if (err)
		return authority_complain(reason, "cannot generate a key", err);
	err = sign_key_public(*key, public);
	if (!err && gnutls_privkey_init(&signer))
		err = -ENOMEM;
	if (!err) {
		err = gnutls_privkey_import_x509(signer, *key, 0) ? -EIO : 0;
		if (!err)
			err = sign_certificate(&request, public, NULL, signer, crt);
		gnutls_privkey_deinit(signer);
	}
	if (err) {
		gnutls_x509_privkey_deinit(*key);
		return authority_complain(reason, "cannot create the authority's certificate", err);
	}
	return 0;
}

/* A PIN is as the token wants it. */
static int check_passphrase(const char *passphrase, const char *token, char *reason)
{
	size_t len = strlen(passphrase);

	if (*token && len && len < AUTHORITY_PASSPHRASE_MAX)
		return 0;
	if (len >= AUTHORITY_PASSPHRASE_MIN && len < AUTHORITY_PASSPHRASE_MAX)
		return 0;
	snprintf(reason, SECURE_REASON_MAX, "the passphrase must have %d to %d characters",
		 AUTHORITY_PASSPHRASE_MIN, AUTHORITY_PASSPHRASE_MAX - 1);
	return -EINVAL;
}

static int write_self(const char *dir, gnutls_x509_privkey_t key, gnutls_x509_crt_t crt,
		      const char *passphrase, const char *token, char *reason)
{
	char path[SECURE_PATH_MAX];
	struct cert_who who;
	int err;

	if (cert_read(crt, &who))
		return -EIO;
	err = authority_key_write(dir, key, &who, passphrase, token, reason);
	if (!err)
		err = authority_write_crt(secure_path(path, dir, "authority.pem"), crt, reason);
	return err;
}

static int make_seed(const char *dir, char *reason)
{
	char path[SECURE_PATH_MAX];
	struct secure_key seed;
	int err;

	if (gnutls_rnd(GNUTLS_RND_KEY, seed.b, SECURE_KEY_LEN))
		return authority_complain(reason, "cannot get random bytes", -EIO);
	err = secure_key_store(secure_path(path, dir, CREDENTIALS_SEED), &seed, reason);
	secure_key_wipe(&seed);
	return err;
}

int authority_create(const char *dir, const char *vo, const char *passphrase, int64_t now_s,
		     char *reason)
{
	return authority_create_on(dir, vo, passphrase, "", now_s, reason);
}

int authority_create_on(const char *dir, const char *vo, const char *passphrase, const char *token,
			int64_t now_s, char *reason)
{
	struct authority a = { .self = { .seq = 1 } };
	gnutls_x509_privkey_t key;
	char path[SECURE_PATH_MAX];
	int err;

	if (!cert_name_good(vo))
		return authority_complain(
			reason, "a name must consist of 1 to 63 letters, digits, '.', '-' and '_'",
			-EINVAL);
	if (strlen(token) >= AUTHORITY_TOKEN_MAX)
		return authority_complain(reason, "the URI of the token is too long", -EINVAL);
	err = check_passphrase(passphrase, token, reason);
	if (err)
		return err;
	if (mkdir(dir, 0700) && errno != EEXIST) {
		err = -errno;
		snprintf(reason, SECURE_REASON_MAX, "%.180s: %s", dir, strerror(-err));
		return err;
	}
	if (!access(secure_path(path, dir, "authority.pem"), F_OK))
		return authority_complain(reason, "there is an authority in this directory already",
					  -EEXIST);
	err = make_self(vo, 1, now_s, &key, &a.crt, reason);
	if (err)
		return err;
	err = write_self(dir, key, a.crt, passphrase, token, reason);
	if (!err)
		err = authority_write_crt(secure_path(path, dir, "authorities.pem"), a.crt, reason);
	if (!err)
		err = make_seed(dir, reason);
	gnutls_x509_crt_deinit(a.crt);
	gnutls_x509_privkey_deinit(key);
	if (err)
		return err;
	/* The first, empty list: who has one knows that nothing is missing. */
	err = authority_open(dir, passphrase, now_s, &a, reason);
	if (!err) {
		err = authority_write_list(&a, NULL, 0, now_s, reason);
		authority_close(&a);
	}
	return err;
}

/* --- opening ----------------------------------------------------------------------- */

/* *@crt is for gnutls_x509_crt_deinit() in any case. */
static int read_crt(const char *dir, const char *name, gnutls_x509_crt_t *crt, struct cert_who *who,
		    char *reason)
{
	char path[SECURE_PATH_MAX];
	struct secure_blob pem;
	gnutls_datum_t in;
	int err;

	*crt = NULL;
	err = secure_file_read(secure_path(path, dir, name), false, &pem, reason);
	if (err)
		return err;
	in = (gnutls_datum_t){ pem.data, (unsigned int)pem.len };
	err = gnutls_x509_crt_init(crt) ? -ENOMEM : 0;
	if (!err && (gnutls_x509_crt_import(*crt, &in, GNUTLS_X509_FMT_PEM) ||
		     cert_read(*crt, who) || who->role != SECURE_ROLE_AUTHORITY)) {
		snprintf(reason, SECURE_REASON_MAX, "%s is not the certificate of an authority",
			 name);
		err = -EBADMSG;
	}
	secure_blob_wipe(&pem);
	return err;
}

static int open_trust(struct authority *a, int64_t now_s, char *reason)
{
	static const char *const files[] = { "authorities.pem", "revoked.pem" };
	char path[SECURE_PATH_MAX];
	struct secure_blob pem;
	int err;

	trust_init(&a->trust, a->self.vo);
	for (int i = 0; i < 2; i++) {
		err = secure_file_read(secure_path(path, a->dir, files[i]), false, &pem, reason);
		if (err == -ENOENT && i)
			return 0;
		if (err)
			return err;
		err = trust_load(&a->trust, pem.data, pem.len, now_s);
		secure_blob_wipe(&pem);
		if (err < 0) {
			snprintf(reason, SECURE_REASON_MAX, "%.180s: is damaged", path);
			return err;
		}
	}
	return 0;
}

/* The key is that of @a->crt now. Return: 0 or a negative errno. */
static int commit_successor(const struct authority *a, char *reason)
{
	char path[SECURE_PATH_MAX];
	int err = authority_write_crt(secure_path(path, a->dir, "authority.pem"), a->crt, reason);

	if (!err)
		unlink(secure_path(path, a->dir, AUTHORITY_NEXT_FILE));
	return err;
}

/* The rotation was interrupted after it had replaced the key. */
static int resume_after_key(struct authority *a, char *reason)
{
	gnutls_x509_crt_deinit(a->crt);
	if (read_crt(a->dir, AUTHORITY_NEXT_FILE, &a->crt, &a->self, reason) ||
	    !authority_key_fits(a, a->crt))
		return authority_complain(reason, "the key does not match the certificate",
					  -EBADMSG);
	return commit_successor(a, reason);
}

/* The rotation was interrupted after it had replaced the certificate, unless that is trusted. */
static int resume_after_certificate(struct authority *a, int64_t now_s, char *reason)
{
	gnutls_x509_crt_t cross = NULL;
	struct cert_who who;
	bool added = !trust_has(&a->trust, a->crt) &&
		     !read_crt(a->dir, SUCCESSOR_FILE, &cross, &who, reason) &&
		     cert_same_key(cross, a->crt) &&
		     trust_add_crt(&a->trust, cross, true, now_s) > 0;

	gnutls_x509_crt_deinit(cross);
	return added ? authority_write_list(a, NULL, 0, now_s, reason) : 0;
}

int authority_open(const char *dir, const char *passphrase, int64_t now_s, struct authority *a,
		   char *reason)
{
	int err;

	memset(a, 0, sizeof(*a));
	if (strlen(dir) >= SECURE_PATH_MAX - 32)
		return authority_complain(reason, "the directory's path is too long",
					  -ENAMETOOLONG);
	strcpy(a->dir, dir);
	err = read_crt(dir, "authority.pem", &a->crt, &a->self, reason);
	if (!err)
		err = open_trust(a, now_s, reason);
	if (!err)
		err = authority_read_issued(a, reason);
	if (!err && passphrase)
		err = authority_key_open(a, passphrase, reason);
	if (!err && passphrase && !authority_key_fits(a, a->crt))
		err = resume_after_key(a, reason);
	if (!err && passphrase)
		err = resume_after_certificate(a, now_s, reason);
	if (err)
		authority_close(a);
	return err;
}

void authority_close(struct authority *a)
{
	if (a->crt)
		gnutls_x509_crt_deinit(a->crt);
	if (a->key)
		gnutls_privkey_deinit(a->key);
	trust_exit(&a->trust);
	free(a->issued);
	if (a->locked)
		close(a->lock);
	explicit_bzero(a, sizeof(*a));
}

/* --- rotation ---------------------------------------------------------------------- */

/* The new authority as the old one vouches for it: that is what spreads in the grid. */
static int sign_successor(struct authority *a, gnutls_x509_privkey_t key, gnutls_x509_crt_t crt,
			  gnutls_x509_crt_t *cross, char *reason)
{
	struct sign_request request = { .addrs_n = 0 };
	uint8_t public[SIGN_PUBLIC_LEN];

	if (cert_read(crt, &request.who) || sign_key_public(key, public) ||
	    sign_certificate(&request, public, a->crt, a->key, cross))
		return authority_complain(reason, "the successor cannot be signed", -EIO);
	return 0;
}

/* The successor takes the place of the authority in @a and on the disk. */
static int install_successor(struct authority *a, gnutls_x509_privkey_t key, gnutls_x509_crt_t crt,
			     gnutls_x509_crt_t cross, const char *passphrase, int64_t now_s,
			     char *reason)
{
	char path[SECURE_PATH_MAX];
	gnutls_privkey_t signer;
	int err;

	/* What the old one vouched for is what members are given, so that they can check it. */
	err = trust_add_crt(&a->trust, cross, true, now_s);
	if (err < 0)
		return authority_complain(
			reason, "too many authorities are trusted; run 'xosctl vo retire' first",
			err);
	if (gnutls_privkey_init(&signer))
		return -ENOMEM;
	if (gnutls_privkey_import_x509(signer, key, GNUTLS_PRIVKEY_IMPORT_COPY)) {
		gnutls_privkey_deinit(signer);
		return -EIO;
	}
	gnutls_privkey_deinit(a->key);
	a->key = signer;
	gnutls_x509_crt_deinit(a->crt);
	a->crt = crt;
	cert_read(crt, &a->self);
	/* Until the key is written, nothing has changed. From then on, authority_open() can finish. */
	err = authority_write_crt(secure_path(path, a->dir, SUCCESSOR_FILE), cross, reason);
	if (!err)
		err = authority_write_crt(secure_path(path, a->dir, AUTHORITY_NEXT_FILE), crt,
					  reason);
	if (!err)
		err = authority_key_write(a->dir, key, &a->self, passphrase, a->token, reason);
	if (!err)
		err = commit_successor(a, reason);
	return err ? err : authority_write_list(a, NULL, 0, now_s, reason);
}

/* A PKCS#11 token finds a key by the authority's name, and keeps that of an interrupted rotation. */
static uint32_t highest_seq(const struct authority *a, uint32_t seq_seen)
{
	char reason[SECURE_REASON_MAX];
	uint32_t seq = seq_seen < AUTHORITY_SEQ_MAX ? seq_seen : 0;
	gnutls_x509_crt_t crt;
	struct cert_who who;

	if (!read_crt(a->dir, AUTHORITY_NEXT_FILE, &crt, &who, reason) && *a->token &&
	    who.seq > seq)
		seq = who.seq;
	gnutls_x509_crt_deinit(crt);
	trust_newest(&a->trust, &who);
	return (uint32_t)max_u64(seq, max_u64(who.seq, a->self.seq));
}

int authority_rotate(struct authority *a, const char *passphrase, uint32_t seq_seen, int64_t now_s,
		     char *reason)
{
	gnutls_x509_crt_t crt, cross;
	gnutls_x509_privkey_t key;
	uint32_t seq = highest_seq(a, seq_seen);
	int err;

	if (seq >= AUTHORITY_SEQ_MAX)
		return authority_complain(
			reason,
			"this is the last possible authority; create a new virtual organisation",
			-ENOSPC);
	err = check_passphrase(passphrase, a->token, reason);
	/* Releases before 0.4.0 recorded neither the signers nor the self-signed certificate. */
	if (!err)
		err = authority_write_issued(a, reason) ?: roots_write(a, reason);
	if (!err)
		err = make_self(a->self.vo, seq + 1, now_s, &key, &crt, reason);
	if (err)
		return err;
	err = sign_successor(a, key, crt, &cross, reason);
	if (err) {
		gnutls_x509_crt_deinit(crt);
	} else {
		err = install_successor(a, key, crt, cross, passphrase, now_s, reason);
		if (a->crt != crt)
			gnutls_x509_crt_deinit(crt);
		gnutls_x509_crt_deinit(cross);
	}
	gnutls_x509_privkey_deinit(key);
	return err;
}

bool authority_outdated(const struct authority *a, const struct trust *grid, char *reason)
{
	struct cert_who who;

	/* The newest authority that both know decides. */
	for (uint32_t i = a->trust.n; i--;) {
		if (cert_read(a->trust.authorities[i], &who) ||
		    trust_revoked(&a->trust, &who.id, who.seq))
			continue;
		if (trust_revoked(grid, &who.id, who.seq)) {
			snprintf(
				reason, SECURE_REASON_MAX,
				"%.100s is an old copy: the grid has retired its %s; use the current directory",
				a->dir, who.name);
			return true;
		}
		if (trust_has(grid, a->trust.authorities[i]))
			break;
	}
	return false;
}

int authority_retire(struct authority *a, int64_t now_s, char *reason)
{
	struct trust_entry old[TRUST_AUTHORITIES_MAX];
	struct cert_who who;
	uint32_t n = 0;

	for (uint32_t i = 0; i < a->trust.n; i++) {
		if (cert_read(a->trust.authorities[i], &who) || xos_id_eq(&who.id, &a->self.id))
			continue;
		if (!trust_revoked(&a->trust, &who.id, who.seq))
			old[n++] = (struct trust_entry){ who.id, CERT_SEQ_ALL };
		/* Releases before 0.4.0 listed a successor before they had stored its key. */
		if (who.seq > a->self.seq && !trust_revoked(&a->trust, &who.id, who.seq))
			return authority_complain(
				reason, "a rotation was interrupted; run 'xosctl vo rotate' again",
				-EINVAL);
	}
	if (!n)
		return authority_complain(reason, "there is no other authority", -ENOENT);
	return authority_write_list(a, old, n, now_s, reason);
}
