// SPDX-License-Identifier: GPL-2.0-or-later
/* Renewal by the authority: of its own certificate, and of those in a renewal request. */
#include <common/secure/pki/bundle.h>

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/secure/pki/authority_impl.h>
#include <common/secure/pki/roots.h>

/* The trust file first: after a crash in between, renewing again repairs the directory. */
static int install_self(struct authority *a, gnutls_x509_crt_t crt, int64_t now_s, char *reason)
{
	char path[SECURE_PATH_MAX];
	int err = trust_add_crt(&a->trust, crt, true, now_s);

	if (err < 0)
		return authority_complain(reason, "the authority's new certificate is invalid",
					  err);
	err = authority_write_trust(a, reason);
	return err ? err :
		     authority_write_crt(secure_path(path, a->dir, "authority.pem"), crt, reason);
}

int authority_renew_self(struct authority *a, int64_t now_s, char *reason)
{
	struct sign_request request = { .who = a->self };
	uint8_t public[SIGN_PUBLIC_LEN];
	gnutls_x509_crt_t crt;
	int err;

	xassert(a->key);
	/* not_before stays, so that the certificate is valid whenever the old one was. */
	request.who.not_after = now_s + AUTHORITY_DAYS * LIFETIME_DAY_S;
	if (request.who.not_after <= a->self.not_after)
		return 0;
	if (sign_crt_public(a->crt, public) ||
	    sign_certificate(&request, public, NULL, a->key, &crt))
		return authority_complain(reason, "cannot sign the authority's new certificate",
					  -EIO);
	err = install_self(a, crt, now_s, reason);
	if (err) {
		gnutls_x509_crt_deinit(crt);
		return err;
	}
	gnutls_x509_crt_deinit(a->crt);
	a->crt = crt;
	a->self = request.who;
	return 0;
}

static int check_request(const struct authority *a, const gnutls_x509_crt_t *chain, uint32_t n,
			 bool issuer, char *reason)
{
	struct cert_who who = { .role = SECURE_ROLE_NONE };
	enum trust_verdict v = trust_check(&a->trust, chain, n, TRUST_ANY_TIME, &who);

	if (v == TRUST_GOOD &&
	    (who.role == SECURE_ROLE_AUTHORITY || (who.role == SECURE_ROLE_ISSUER) != issuer))
		v = TRUST_ROLE;
	if (v == TRUST_GOOD)
		return 0;
	snprintf(reason, SECURE_REASON_MAX, "cannot renew %s %s: %s%s", secure_role_name(who.role),
		 who.name, trust_verdict_text(v),
		 issuer		      ? "; remove issuer.pem and issuer.key from the credentials" :
		 v == TRUST_AUTHORITY ? ", or by a retired one; use 'xosctl vo issue'" :
					"");
	return -EACCES;
}

const struct authority_record *authority_newer_issuer(const struct authority *a,
						      const struct xos_id *id, int64_t since_s,
						      int64_t now_s)
{
	const struct authority_record *newer = NULL;
	bool later_line = false;

	for (const struct authority_record *r = a->issued; r < a->issued + a->issued_n; r++) {
		/* Without a time, the order of the lines is all that is known. */
		bool later = r->key_s ? r->key_s > since_s && r->key_s <= now_s : later_line;

		if (later && r->who.role == SECURE_ROLE_ISSUER && now_s < r->who.not_after &&
		    !authority_record_revoked(a, r) && (!newer || r->key_s >= newer->key_s))
			newer = r;
		later_line |= !r->key_s && xos_id_eq(&r->who.id, id);
	}
	return newer;
}

/* A grid has one shared issuer, so a newer key replaces it. Return: true, and an explanation. */
static bool issuer_is_replaced(const struct authority *a, const struct bundle *request,
			       int64_t now_s, char *reason)
{
	const struct authority_record *newer;
	struct cert_who who;

	if (cert_read(request->issuer, &who) || !issuer_is_shared(request->sharing, who.name) ||
	    cert_signer_seq(request->issuer) >= a->self.seq)
		return false;
	newer = authority_newer_issuer(a, &who.id, who.not_before, now_s);
	if (newer)
		snprintf(reason, SECURE_REASON_MAX,
			 "issuer %s was not renewed, because issuer %s has a newer key", who.name,
			 newer->who.name);
	return newer;
}

static int renew_one(struct authority *a, gnutls_x509_crt_t old, uint32_t days, int64_t now_s,
		     gnutls_x509_crt_t *out, char *reason)
{
	struct sign_request request = { .addrs_n = 0 };
	struct cert_who was;
	int err;

	if (cert_read(old, &request.who) || sign_crt_spki(old, &request.spki))
		return authority_complain(reason, "the certificate is malformed", -EBADMSG);
	request.addrs_n = cert_addrs(old, request.addrs, SIGN_ADDRS_MAX);
	was = request.who;
	err = authority_record(a, &request.who, false, days, now_s, reason);
	/* Holders prefer the issuer with the latest start, which must remain the newest key. */
	if (was.role == SECURE_ROLE_ISSUER &&
	    authority_newer_issuer(a, &was.id, was.not_before, now_s))
		request.who.not_before = was.not_before;
	if (!err && sign_certificate(&request, NULL, a->crt, a->key, out))
		err = authority_complain(reason, "cannot sign the certificate", -EIO);
	gnutls_free(request.spki.data);
	return err;
}

/* The newest list repeats all others, but a machine takes each from its own authority only. */
static int print_trust(const struct authority *a, gnutls_datum_t *out, char *reason)
{
	struct trust roots;
	int err = roots_of(a, &roots, reason);

	if (!err && (trust_append(&a->trust, false, out) || trust_append(&a->trust, true, out) ||
		     trust_append(&roots, false, out)))
		err = authority_complain(reason, "out of memory", -ENOMEM);
	trust_exit(&roots);
	return err;
}

int bundle_renew(struct authority *a, const struct bundle *request, uint32_t days, int64_t now_s,
		 struct bundle *reply, char *reason)
{
	struct cert_who who = { .role = SECURE_ROLE_NONE };
	int64_t life_s;
	int err;

	memset(reply, 0, sizeof(*reply));
	err = check_request(a, request->chain, request->chain_n, false, reason);
	if (!err && request->issuer)
		err = check_request(a, &request->issuer, 1, true, reason);
	if (err)
		return err;
	cert_read(request->chain[0], &who);
	life_s = (days ? days : authority_default_days(who.role)) * LIFETIME_DAY_S;
	if (now_s + life_s + LIFETIME_WARN_DAYS * LIFETIME_DAY_S > a->self.not_after)
		err = authority_renew_self(a, now_s, reason);
	if (!err)
		err = print_trust(a, &reply->trust, reason);
	if (!err)
		err = renew_one(a, request->chain[0], days, now_s, &reply->chain[0], reason);
	if (err)
		return err;
	reply->chain_n = 1;
	if (request->issuer && !issuer_is_replaced(a, request, now_s, reason))
		err = renew_one(a, request->issuer, days, now_s, &reply->issuer, reason);
	return err;
}
