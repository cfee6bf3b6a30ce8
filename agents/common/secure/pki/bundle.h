/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The public part of a credentials directory as one PEM text: the holder's chain, the certificate
 * of the issuer on that machine, the authorities and their revocation lists. A machine sends a
 * bundle to the authority as a renewal request and receives one as the reply. No private key is
 * in either, and every certificate is verified by the side that receives it.
 */
#ifndef _XOS_SECURE_BUNDLE_H
#define _XOS_SECURE_BUNDLE_H

#include <common/secure/pki/authority.h>
#include <common/secure/pki/credentials.h>

/**
 * struct bundle - certificates of one credentials directory
 * @chain: certificate.pem
 * @chain_n: certificates in it
 * @issuer: issuer.pem, or NULL
 * @sharing: of that issuer; a request of a release before 0.4.0 does not state it
 * @trust: authorities.pem, revoked.pem and clients.pem; empty in a request
 */
struct bundle {
	gnutls_x509_crt_t chain[CERT_CHAIN_MAX];
	uint32_t chain_n;
	gnutls_x509_crt_t issuer;
	enum issuer_sharing sharing;
	gnutls_datum_t trust;
};

void bundle_exit(struct bundle *b);

/*
 * All functions below return 0, or a negative errno and a message in @reason (SECURE_REASON_MAX
 * bytes). A result is to be given to bundle_exit() either way.
 */

/* Read the renewal request of a credentials directory. */
int bundle_request(const char *dir, struct bundle *out, char *reason);

/* Parse what bundle_print() wrote. */
int bundle_parse(const struct secure_blob *text, struct bundle *out, char *reason);

/* As PEM text, to be freed with gnutls_free(). */
int bundle_print(const struct bundle *b, gnutls_datum_t *out, char *reason);

/**
 * bundle_renew() - sign the certificates of a request again
 * @a: authority, opened with the passphrase; it is renewed first if it would expire too early
 * @request: certificates, expired or not; refused unless they are authentic and not revoked
 * @days: lifetime; 0: the default of each role
 * @now_s: seconds since 1970
 * @reply: the same identities, names, keys and addresses, signed by the authority itself
 * @reason: for what is wrong
 *
 * A shared issuer of an old authority is left out of @reply if a newer issuer key exists, because
 * its key must end with that authority. @reason then explains this, although the result is 0.
 *
 * Return: 0, -EACCES when it is refused, or another negative errno.
 */
int bundle_renew(struct authority *a, const struct bundle *request, uint32_t days, int64_t now_s,
		 struct bundle *reply, char *reason);

/**
 * bundle_install() - write a reply into the credentials directory that the request came from
 * @reply: of bundle_renew()
 * @dir: directory
 * @now_s: seconds since 1970
 * @reason: for what is wrong
 *
 * Only authorities that follow from those in @dir are accepted, and no revocation is lost.
 *
 * Return: 0, -EACCES when the reply is not for @dir or not valid, or another negative errno.
 */
[[nodiscard]] int bundle_install(const struct bundle *reply, const char *dir, int64_t now_s,
				 char *reason);

#endif
