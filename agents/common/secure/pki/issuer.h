/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * An issuer: what a node with a subordinate authority does for those who have a token, and
 * for members whose certificate ends soon. Which tokens were redeemed it keeps in the
 * file "redeemed" of its credentials, durably before it answers. Other issuers know
 * only what secure_on_claim() tells them.
 */
#ifndef _XOS_SECURE_ISSUER_H
#define _XOS_SECURE_ISSUER_H

#include <common/secure/pki/token.h>

/* Tokens that were redeemed and have not expired. */
#define ISSUER_REDEEMED_MAX 4096

/**
 * issuer_check() - may a token be redeemed, as far as it says itself?
 * @c: credentials of an issuer node
 * @token: token
 * @name: name that the holder would like; changed to the one that the token is for
 * @now_s: seconds since 1970
 * @why: SECURE_REASON_MAX bytes for why not
 *
 * Return: 0; as token_check(); -EACCES also when the issuer's own certificate is not good any more;
 * -EINVAL for a name.
 */
int issuer_check(const struct credentials *c, const struct token *token, const char **name,
		 int64_t now_s, char *why);

/**
 * issuer_redeem() - a certificate for a token
 * @c: credentials of an issuer node
 * @token: token
 * @name: name that the holder would like; a client whose token names nobody gets it with the
 *	beginning of its identity behind it
 * @public: its public key
 * @days: lifetime of a node's certificate
 * @now_s: seconds since 1970
 * @out: certificate
 * @why: SECURE_REASON_MAX bytes for why not
 *
 * Unless the token is reusable, its holder may get the certificate only after issuer_use_up().
 *
 * Return: 0; as issuer_check(); -EIO.
 */
int issuer_redeem(const struct credentials *c, const struct token *token, const char *name,
		  const uint8_t public[SIGN_PUBLIC_LEN], uint32_t days, int64_t now_s,
		  gnutls_x509_crt_t *out, char *why);

/* Record durably, in the credentials' @dir, that a token is used. Return: 0; -EEXIST if it was; -ENOSPC; -EIO. */
int issuer_use_up(const char *dir, const struct token *token, int64_t now_s, char *why);

/**
 * issuer_renew() - a new certificate for a member
 * @c: credentials of an issuer node
 * @who: what its certificate says, which was checked
 * @public: its public key
 * @days: lifetime of a node's certificate
 * @now_s: seconds since 1970
 * @out: certificate
 *
 * Return: 0, -EPERM when only the authority may, -EACCES when the issuer's own certificate is not
 * good any more, -EIO.
 */
int issuer_renew(const struct credentials *c, const struct cert_who *who,
		 const uint8_t public[SIGN_PUBLIC_LEN], uint32_t days, int64_t now_s,
		 gnutls_x509_crt_t *out);

#endif
