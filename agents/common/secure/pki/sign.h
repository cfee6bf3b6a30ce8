/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Making keys and certificates; cert.h says what is in them. */
#ifndef _XOS_SECURE_SIGN_H
#define _XOS_SECURE_SIGN_H

#include <gnutls/abstract.h>

#include <common/secure/pki/cert.h>

#define SIGN_ADDRS_MAX	8
/* Length of an Ed25519 public key. */
#define SIGN_PUBLIC_LEN 32

/**
 * struct sign_request - a certificate that is wanted
 * @who: what it is to say
 * @addrs: addresses that it is bound to; the port does not count
 * @addrs_n: how many; 0: not bound
 * @spki: if set, the holder's public key (sign_key_spki()) in place of an Ed25519 one
 * @ecdsa: authority_issue() makes an ECDSA key; for clients and admins only
 */
struct sign_request {
	struct cert_who who;
	struct xos_addr addrs[SIGN_ADDRS_MAX];
	uint32_t addrs_n;
	gnutls_datum_t spki;
	bool ecdsa;
};

/**
 * sign_key_new() - a new Ed25519 key
 * @out: key, to be given to gnutls_x509_privkey_deinit(), which wipes it
 *
 * Return: 0, -ENOMEM, -EIO.
 */
int sign_key_new(gnutls_x509_privkey_t *out);

/**
 * sign_key_public() - the public half
 * @key: Ed25519 key
 * @out: its bytes
 *
 * Return: 0 or -EINVAL.
 */
int sign_key_public(gnutls_x509_privkey_t key, uint8_t out[SIGN_PUBLIC_LEN]);

/* As sign_key_new(), for an ECDSA P-256 key: browsers do not support Ed25519. */
int sign_key_new_ecdsa(gnutls_x509_privkey_t *out);

/* The public key as a DER SubjectPublicKeyInfo, to be freed with gnutls_free(): 0 or -EIO. */
int sign_key_spki(gnutls_x509_privkey_t key, gnutls_datum_t *out);
int sign_crt_spki(gnutls_x509_crt_t crt, gnutls_datum_t *out);

/* Copy a certificate: 0, -ENOMEM or -EIO. */
int sign_crt_copy(gnutls_x509_crt_t made, gnutls_x509_crt_t *out);

/* The Ed25519 public key of a certificate: 0 or -EINVAL. */
int sign_crt_public(gnutls_x509_crt_t crt, uint8_t out[SIGN_PUBLIC_LEN]);

/**
 * sign_certificate() - make a certificate
 * @request: what it says
 * @public: Ed25519 public key of the holder; NULL if it is in @request
 * @issuer: who signs; NULL: the holder itself
 * @key: private key of who signs
 * @out: result
 *
 * Return: 0, -EINVAL for a name that cannot be, -ENOMEM, -EIO when the key does not sign.
 */
int sign_certificate(const struct sign_request *request, const uint8_t *public,
		     gnutls_x509_crt_t issuer, gnutls_privkey_t key, gnutls_x509_crt_t *out);

/* Is this a host name or an IP address that a server certificate can have? */
bool sign_server_name_good(const char *name);

/* Is a certificate valid for each of the space-separated @names? */
bool sign_server_covers(gnutls_x509_crt_t crt, const char *names);

/**
 * sign_server() - make a certificate for the client ports of a node
 * @who: the node's organisation and name, and the validity period
 * @names: host names and IP addresses, separated by spaces
 * @spki: ECDSA P-256 public key
 * @issuer: who signs
 * @key: its private key
 * @out: result; cert_read() refuses it, and it authenticates TLS servers only
 *
 * Return: 0, -EINVAL for a bad name or key, -ENOMEM, -EIO.
 */
int sign_server(const struct cert_who *who, const char *names, const gnutls_datum_t *spki,
		gnutls_x509_crt_t issuer, gnutls_privkey_t key, gnutls_x509_crt_t *out);

/* The default of dns.domain. It is no public name, so every root for browsers permits it. */
#define SIGN_BROWSER_DOMAIN "xos.internal"

/*
 * Make a self-signed ECDSA root for sign_server(); cert_read() refuses it. It is valid for IP
 * addresses, SIGN_BROWSER_DOMAIN and the host names among @names. Return: 0 or a negative errno.
 */
int sign_browser_root(const struct cert_who *who, const char *names, gnutls_x509_privkey_t key,
		      gnutls_x509_crt_t *out);

/* Has a root these name constraints? Those of release 0.4.0 have none. */
bool sign_browser_constrained(gnutls_x509_crt_t root);

/* Sign such a root again in place, as if it had been made without @names. 0 or a negative errno. */
int sign_browser_constrain(gnutls_x509_crt_t root, gnutls_x509_privkey_t key);

/* Write those of @names that @root is valid for. A browser refuses a certificate with any other. */
int sign_browser_names(gnutls_x509_crt_t root, const char *names, char *out, size_t size);

/**
 * sign_list() - make a revocation list
 * @entries: what is revoked
 * @n: how many
 * @number: its number, greater than those before
 * @now_s: seconds since 1970
 * @days: until a newer one should be there
 * @issuer: authority
 * @key: its private key
 * @out: result
 *
 * Return: 0, -ENOMEM, -EIO.
 */
int sign_list(const struct trust_entry *entries, uint32_t n, uint64_t number, int64_t now_s,
	      uint32_t days, gnutls_x509_crt_t issuer, gnutls_privkey_t key,
	      gnutls_x509_crl_t *out);

#endif
