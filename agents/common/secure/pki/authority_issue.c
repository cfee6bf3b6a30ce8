// SPDX-License-Identifier: GPL-2.0-or-later
/* What an authority does day by day: certificates, revocation lists, and who has what. */
#include <common/secure/pki/authority.h>

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/secure/migrate/issued1.h>
#include <common/secure/pki/authority_impl.h>
#include <common/secure/pki/bundle.h>
#include <common/secure/pki/rebuild_id.h>
#include <common/secure/pki/roots.h>

/* A line of the file "issued" names its format after five fields. */
#define LINE_VERSION 2

/* --- the file "issued" ------------------------------------------------------------- */

int authority_parse_id(const char *hex, struct xos_id *id)
{
	if (strlen(hex) != 2 * XOS_ID_LEN ||
	    strspn(hex, "0123456789abcdefABCDEF") != 2 * XOS_ID_LEN)
		return -EINVAL;
	for (int i = 0; i < XOS_ID_LEN; i++)
		sscanf(hex + 2 * i, "%2hhx", &id->b[i]);
	return 0;
}

static int parse_line(const struct authority *a, const char *line, struct authority_record *r)
{
	char hex[33], role[CERT_NAME_MAX], converted[AUTHORITY_LINE_LEN];
	unsigned int version = 0;
	int fields;

	*r = (struct authority_record){ 0 };
	line = migrate_issued1(line, a->self.seq, converted);
	fields = sscanf(line, "%32s %" SCNu32 " %63s %" SCNd64 " %63s v%u %" SCNu32 " %" SCNd64,
			hex, &r->who.seq, role, &r->who.not_after, r->who.name, &version,
			&r->signer, &r->key_s);
	if (version > LINE_VERSION)
		return -EPROTONOSUPPORT;
	if (version != LINE_VERSION || fields != 8 || authority_parse_id(hex, &r->who.id))
		return -EBADMSG;
	r->who.role = secure_role_parse(role);
	strcpy(r->who.vo, a->self.vo);
	if (r->who.role == SECURE_ROLE_CLIENT)
		r->who.not_before = r->key_s;
	r->revoked = trust_revoked(&a->trust, &r->who.id, CERT_SEQ_ALL);
	return r->who.role == SECURE_ROLE_NONE ? -EBADMSG : 0;
}

int authority_read_issued(struct authority *a, char *reason)
{
	char path[SECURE_PATH_MAX], *line, *rest;
	struct secure_blob text;
	int err;

	a->issued = calloc(AUTHORITY_ISSUED_MAX, sizeof(*a->issued));
	if (!a->issued)
		return authority_complain(reason, "no memory", -ENOMEM);
	err = secure_file_read(secure_path(path, a->dir, "issued"), false, &text, reason);
	if (err == -ENOENT)
		return 0;
	if (err)
		return err;
	for (line = strtok_r((char *)text.data, "\n", &rest); line && !err;
	     line = strtok_r(NULL, "\n", &rest)) {
		if (a->issued_n == AUTHORITY_ISSUED_MAX)
			err = -ENOSPC;
		else
			err = parse_line(a, line, &a->issued[a->issued_n++]);
	}
	secure_blob_wipe(&text);
	if (err)
		snprintf(reason, SECURE_REASON_MAX, "%.180s: %s", path,
			 err == -EPROTONOSUPPORT ?
				 "was written by a later release; upgrade xosctl" :
				 "is damaged or too long");
	return err;
}

int authority_write_issued(const struct authority *a, char *reason)
{
	size_t cap = (size_t)a->issued_n * AUTHORITY_LINE_LEN + 1, len = 0;
	char path[SECURE_PATH_MAX], *text = malloc(cap);
	int err;

	if (!text)
		return authority_complain(reason, "no memory", -ENOMEM);
	for (uint32_t i = 0; i < a->issued_n; i++) {
		const struct cert_who *who = &a->issued[i].who;

		for (int k = 0; k < XOS_ID_LEN; k++)
			len += (size_t)snprintf(text + len, cap - len, "%02x", who->id.b[k]);
		len += (size_t)snprintf(text + len, cap - len,
					" %" PRIu32 " %s %" PRId64 " %s v%d %" PRIu32 " %" PRId64
					"\n",
					who->seq, secure_role_name(who->role), who->not_after,
					who->name, LINE_VERSION, a->issued[i].signer,
					a->issued[i].key_s);
	}
	if (len > SECURE_FILE_MAX)
		err = authority_complain(reason, "too many certificates", -ENOSPC);
	else
		err = secure_file_write(secure_path(path, a->dir, "issued"), 0600, text, len,
					reason);
	free(text);
	return err;
}

bool authority_record_revoked(const struct authority *a, const struct authority_record *r)
{
	return trust_cert_revoked(&a->trust, &r->who) || r->signer < trust_oldest_seq(&a->trust);
}

/* By identity, or without one the latest record of that name and role. */
static struct authority_record *find_record(struct authority *a, const struct cert_who *who)
{
	for (uint32_t i = a->issued_n; i--;) {
		struct authority_record *r = &a->issued[i];

		if (xos_id_is_zero(&who->id) ? !r->revoked && r->who.role == who->role &&
						       !strcmp(r->who.name, who->name) :
					       xos_id_eq(&r->who.id, &who->id))
			return r;
	}
	return NULL;
}

/* --- issuing ----------------------------------------------------------------------- */

uint32_t authority_default_days(enum secure_role role)
{
	return role == SECURE_ROLE_NODE || role == SECURE_ROLE_ISSUER ? LIFETIME_OFFLINE_DAYS :
									LIFETIME_USER_DAYS;
}

static int set_lifetime(const struct authority *a, struct cert_who *who, uint32_t days,
			int64_t now_s, char *reason)
{
	int64_t life_s = days ? days * LIFETIME_DAY_S :
				lifetime_staggered(&who->id, authority_default_days(who->role));
	char date[LIFETIME_DATE_MAX];

	who->not_before = trust_first_valid_s(&a->trust, who, now_s);
	who->not_after = lifetime_end(&who->id, life_s, &a->self, now_s);
	if (who->not_after > now_s)
		return 0;
	snprintf(reason, SECURE_REASON_MAX,
		 "the authority's certificate is valid only until %s; run 'xosctl vo renew' first",
		 lifetime_date(a->self.not_after, date));
	return -ESTALE;
}

int authority_record(struct authority *a, struct cert_who *who, bool new_key, uint32_t days,
		     int64_t now_s, char *reason)
{
	struct authority_record *r = find_record(a, who);
	int err;

	if (!cert_name_good(who->name))
		return authority_complain(
			reason, "a name must consist of 1 to 63 letters, digits, '.', '-' and '_'",
			-EINVAL);
	if (!r && a->issued_n == AUTHORITY_ISSUED_MAX)
		return authority_complain(reason, "too many certificates", -ENOSPC);
	if (r && r->who.role != who->role)
		return authority_complain(reason, "this identity has another role", -EACCES);
	if (xos_id_is_zero(&who->id))
		who->id = r ? r->who.id : authority_new_id();
	if (r && r->who.seq > who->seq)
		who->seq = r->who.seq;
	if (who->id.b[0] & 0x80 || who->seq >= CERT_SEQ_ALL - 1)
		return authority_complain(reason, "this identity is not valid in a certificate",
					  -EINVAL);
	if (trust_revoked(&a->trust, &who->id, ++who->seq))
		return authority_complain(reason, "this identity is revoked", -EACCES);
	memcpy(who->vo, a->self.vo, CERT_NAME_MAX);
	err = set_lifetime(a, who, days, now_s, reason);
	if (err)
		return err;
	if (!r)
		r = &a->issued[a->issued_n++];
	r->who = *who;
	r->signer = a->self.seq;
	if (new_key && who->role == SECURE_ROLE_ISSUER)
		r->key_s = now_s;
	else if (who->role == SECURE_ROLE_CLIENT)
		r->key_s = who->not_before;
	/* Noted before it exists: what was made is never forgotten. */
	return authority_write_issued(a, reason);
}

/* The authority has no record of a node that joined with a token, but its credentials do. */
static void keep_identity(const struct authority *a, const char *out, struct cert_who *who)
{
	char reason[SECURE_REASON_MAX];
	struct cert_who was;
	struct bundle old;

	if (!bundle_request(out, &old, reason) &&
	    trust_check(&a->trust, old.chain, old.chain_n, TRUST_ANY_TIME, &was) == TRUST_GOOD &&
	    was.role == who->role && !strcmp(was.name, who->name)) {
		who->id = was.id;
		who->seq = was.seq;
	}
	bundle_exit(&old);
}

static int copy_seed(const char *from, const char *to, char *reason)
{
	char path[SECURE_PATH_MAX];
	struct secure_key seed;
	int err;

	err = secure_key_load(secure_path(path, from, CREDENTIALS_SEED), &seed, reason);
	if (err)
		return err;
	err = secure_key_store(secure_path(path, to, CREDENTIALS_SEED), &seed, reason);
	secure_key_wipe(&seed);
	return err;
}

/* The trust for the credentials in @out. @t is for trust_exit() in any case. */
static int select_trust(const struct authority *a, enum secure_role role, const char *out,
			int64_t now_s, struct trust *t, char *reason)
{
	struct trust old;
	int err;

	if (roots_are_for(role))
		return roots_of(a, t, reason);
	/* The files may be missing or damaged. */
	credentials_read_trust(out, a->self.vo, now_s, &old, reason);
	trust_init(t, a->self.vo);
	if (trust_adopt(t, &a->trust, true, now_s) || trust_adopt(t, &old, false, now_s))
		err = authority_complain(reason, "out of memory", -ENOMEM);
	else
		err = authority_outdated(a, &old, reason) ? -ESTALE : 0;
	trust_exit(&old);
	return err;
}

static int write_member(struct authority *a, enum secure_role role, gnutls_x509_privkey_t key,
			gnutls_x509_crt_t crt, const char *out, char *reason)
{
	char path[SECURE_PATH_MAX];
	gnutls_datum_t pem;
	int err;

	/* Existing credentials stay with their grid, whichever copy of the authority signs. */
	if (role == SECURE_ROLE_NODE &&
	    access(secure_path(path, out, CREDENTIALS_CERTIFICATE), F_OK)) {
		err = rebuild_id_copy(a->dir, out, reason);
		if (err)
			return err;
	}
	/* The key first: a certificate without its key would be of no use. */
	if (gnutls_x509_privkey_export2_pkcs8(key, GNUTLS_X509_FMT_PEM, NULL, GNUTLS_PKCS_PLAIN,
					      &pem))
		return authority_complain(reason, "key cannot be written", -EIO);
	err = secure_file_write(secure_path(path, out,
					    role == SECURE_ROLE_ISSUER ? CREDENTIALS_ISSUER_KEY :
									 CREDENTIALS_KEY),
				0600 | SECURE_FILE_GIVE, pem.data, pem.size, reason);
	explicit_bzero(pem.data, pem.size);
	gnutls_free(pem.data);
	if (!err)
		err = authority_write_crt(secure_path(path, out,
						      role == SECURE_ROLE_ISSUER ?
							      CREDENTIALS_ISSUER :
							      CREDENTIALS_CERTIFICATE),
					  crt, reason);
	if (!err && role == SECURE_ROLE_NODE)
		err = copy_seed(a->dir, out, reason);
	return err;
}

static int issue(struct authority *a, struct sign_request *request, uint32_t days, const char *out,
		 int64_t now_s, char *reason)
{
	gnutls_x509_privkey_t key;
	gnutls_x509_crt_t crt;
	int err;

	xassert(a->key);
	if (xos_id_is_zero(&request->who.id))
		keep_identity(a, out, &request->who);
	err = authority_record(a, &request->who, true, days, now_s, reason);
	if (err)
		return err;
	if (mkdir(out, 0700) && errno != EEXIST) {
		err = -errno;
		snprintf(reason, SECURE_REASON_MAX, "%.180s: %s", out, strerror(-err));
		return err;
	}
	err = request->ecdsa ? sign_key_new_ecdsa(&key) : sign_key_new(&key);
	if (err)
		return authority_complain(reason, "cannot generate a key", err);
	err = sign_key_spki(key, &request->spki);
	if (!err)
		err = sign_certificate(request, NULL, a->crt, a->key, &crt);
	gnutls_free(request->spki.data);
	request->spki = (gnutls_datum_t){ NULL, 0 };
	if (!err) {
		err = write_member(a, request->who.role, key, crt, out, reason);
		gnutls_x509_crt_deinit(crt);
	} else {
		authority_complain(reason, "the certificate cannot be signed", err);
	}
	gnutls_x509_privkey_deinit(key);
	return err;
}

int authority_issue(struct authority *a, struct sign_request *request, uint32_t days,
		    const char *out, int64_t now_s, char *reason)
{
	struct trust t;
	int err = select_trust(a, request->who.role, out, now_s, &t, reason);

	if (!err)
		err = issue(a, request, days, out, now_s, reason);
	if (!err)
		err = credentials_write_trust(&t, out, reason);
	trust_exit(&t);
	return err;
}

/* --- revoking ---------------------------------------------------------------------- */

static int take_list(struct authority *a, gnutls_x509_crl_t crl, char *reason)
{
	gnutls_datum_t der;
	int err;

	if (gnutls_x509_crl_export2(crl, GNUTLS_X509_FMT_DER, &der))
		return -EIO;
	err = trust_add_list(&a->trust, &der);
	gnutls_free(der.data);
	if (err < 0)
		return authority_complain(reason, "the revocation list cannot be used", err);
	return authority_write_trust(a, reason);
}

int authority_write_list(struct authority *a, const struct trust_entry *more, uint32_t n,
			 int64_t now_s, char *reason)
{
	uint32_t total = a->trust.revoked_n + n;
	struct trust_entry *all;
	gnutls_x509_crl_t crl;
	/* A list from an old backup must count as newer too. Agents keep the entries that it lacks. */
	uint64_t number = n ? (uint64_t)now_s : 0;
	int err;

	if (total > TRUST_REVOKED_MAX)
		return authority_complain(reason, "the revocation list is full", -ENOSPC);
	all = calloc(total + 1, sizeof(*all));
	if (!all)
		return authority_complain(reason, "no memory", -ENOMEM);
	if (a->trust.revoked_n)
		memcpy(all, a->trust.revoked, a->trust.revoked_n * sizeof(*all));
	if (n)
		memcpy(all + a->trust.revoked_n, more, n * sizeof(*all));
	for (uint32_t i = 0; i < a->trust.n; i++) {
		if (a->trust.lists[i].number > number)
			number = a->trust.lists[i].number;
	}
	err = sign_list(all, total, number + 1, now_s, AUTHORITY_LIST_DAYS, a->crt, a->key, &crl);
	free(all);
	if (err)
		return authority_complain(reason, "the revocation list cannot be signed", err);
	err = take_list(a, crl, reason);
	gnutls_x509_crl_deinit(crl);
	return err;
}

int authority_revoke(struct authority *a, const char *name, int64_t now_s, char *reason)
{
	struct trust_entry more[SECURE_ROLE_COUNT];
	uint32_t n = 0;
	int err;

	xassert(a->key);
	if (!authority_parse_id(name, &more[0].id)) {
		more[n++].seq = CERT_SEQ_ALL;
	} else {
		for (uint32_t i = 0; i < a->issued_n && n < SECURE_ROLE_COUNT; i++) {
			if (!a->issued[i].revoked && !strcmp(a->issued[i].who.name, name))
				more[n++] =
					(struct trust_entry){ a->issued[i].who.id, CERT_SEQ_ALL };
		}
	}
	if (!n)
		return authority_complain(
			reason,
			"the authority has issued no certificate with this name; for a node that joined "
			"with a token, give its identity (xosctl -j node show)",
			-ENOENT);
	err = authority_write_list(a, more, n, now_s, reason);
	for (uint32_t i = 0; i < a->issued_n && !err; i++)
		a->issued[i].revoked = trust_revoked(&a->trust, &a->issued[i].who.id, CERT_SEQ_ALL);
	return err;
}
