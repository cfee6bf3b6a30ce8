/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inside of the authority, shared by the files that sign with it. */
#ifndef _XOS_SECURE_AUTHORITY_IMPL_H
#define _XOS_SECURE_AUTHORITY_IMPL_H

#include <common/secure/pki/authority.h>

/* Longest line of the file "issued". */
#define AUTHORITY_LINE_LEN 192

/* Set @reason and return @err. */
int authority_complain(char *reason, const char *what, int err);

[[nodiscard]] int authority_write_crt(const char *path, gnutls_x509_crt_t crt, char *reason);

/* Write authorities.pem, revoked.pem and clients.pem. */
[[nodiscard]] int authority_write_trust(const struct authority *a, char *reason);

/**
 * authority_key_write() - keep a private key
 * @dir: folder
 * @key: key
 * @who: what its certificate says
 * @passphrase: passphrase, or PIN
 * @token: PKCS#11 URI; empty: in a file
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * Return: 0 or a negative errno.
 */
[[nodiscard]] int authority_key_write(const char *dir, gnutls_x509_privkey_t key,
				      const struct cert_who *who, const char *passphrase,
				      const char *token, char *reason);

/* Open the key of @a->crt, wherever it is: 0, -EACCES, -EBADMSG, or a negative errno. */
int authority_key_open(struct authority *a, const char *passphrase, char *reason);

bool authority_key_fits(const struct authority *a, gnutls_x509_crt_t crt);

/* Read whom certificates were made for. */
int authority_read_issued(struct authority *a, char *reason);

[[nodiscard]] int authority_write_issued(const struct authority *a, char *reason);

/* Lifetime of a role's certificates when none is specified. */
uint32_t authority_default_days(enum secure_role role);

/**
 * authority_record() - fill in and durably record the next certificate of a holder
 * @a: directory
 * @who: role, name, identity (zero: by name, or a new one), highest sequence number known
 * @new_key: the certificate is for a key that was just generated
 * @days: lifetime; 0: the default of the role, staggered
 * @now_s: seconds since 1970
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * Return: 0, -EACCES for a revoked identity, -ESTALE if the authority has expired, or another
 * negative errno.
 */
int authority_record(struct authority *a, struct cert_who *who, bool new_key, uint32_t days,
		     int64_t now_s, char *reason);

/* Sign and write a new revocation list: all that is revoked, and @more. */
[[nodiscard]] int authority_write_list(struct authority *a, const struct trust_entry *more,
				       uint32_t n, int64_t now_s, char *reason);

#endif
