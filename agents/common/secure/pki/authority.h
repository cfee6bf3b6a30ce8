/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The folder of a virtual organisation's authority, on a machine that is no part of
 * the grid:
 *
 *	authority.pem	 certificate of the authority that signs
 *	authority.key	 its private key, encrypted with a passphrase (PKCS#8)
 *	authority.token	 instead: PKCS#11 URI (RFC 7512) of the token that has the key
 *	authorities.pem	 all authorities that are trusted, for the credentials of members
 *	clients.pem	 those that are not retired, for TLS clients (roots.h)
 *	successor.pem	 after a rotation: the authority, signed by the one before
 *	authority.next	 during a rotation: the new authority.pem
 *	revoked.pem	 revocation lists
 *	seed.key	 the seed in the credentials of nodes (credentials.h)
 *	issued		 whom certificates were made for, a line each: identity, sequence number,
 *			 role, expiry, name; in version 2 also "v2", the signer and key_s
 *
 * Credentials of a member are a folder, too (credentials.h).
 */
#ifndef _XOS_SECURE_AUTHORITY_H
#define _XOS_SECURE_AUTHORITY_H

#include <common/secure/file.h>
#include <common/secure/pki/lifetime.h>
#include <common/secure/pki/sign.h>

#define AUTHORITY_NEXT_FILE	 "authority.next"
#define AUTHORITY_ISSUED_MAX	 8192
/* The rank of an issuer (grid/holder.c) has 8 bits for its authority. */
#define AUTHORITY_SEQ_MAX	 255
#define AUTHORITY_PASSPHRASE_MIN 8
#define AUTHORITY_PASSPHRASE_MAX 256
/* Longest URI of a token, terminator included. */
#define AUTHORITY_TOKEN_MAX	 256
#define AUTHORITY_DAYS		 3650
/* A list is signed again only to revoke something, so it lasts as long as its authority. */
#define AUTHORITY_LIST_DAYS	 AUTHORITY_DAYS

/**
 * struct authority_record - somebody who got a certificate
 * @who: what the newest one says
 * @signer: sequence number of the authority that signed it; at most that, if an old release did
 * @key_s: of an issuer: when its key was generated; of a client: its not_before. 0 if an old release did that
 * @revoked: all of them are revoked
 */
struct authority_record {
	struct cert_who who;
	uint32_t signer;
	int64_t key_s;
	bool revoked;
};

/**
 * struct authority - an opened folder
 * @dir: folder
 * @self: what the certificate says
 * @crt: certificate
 * @key: private key, or NULL when it was opened without a passphrase
 * @token: PKCS#11 URI of the token that has it; empty: it is in the folder
 * @pin: of the token
 * @trust: authorities and lists
 * @issued: who got certificates
 * @issued_n: how many
 * @locked: the caller may set it, so that authority_close() closes the descriptor @lock
 * @lock: see @locked
 */
struct authority {
	char dir[SECURE_PATH_MAX];
	struct cert_who self;
	gnutls_x509_crt_t crt;
	gnutls_privkey_t key;
	char token[AUTHORITY_TOKEN_MAX];
	char pin[AUTHORITY_PASSPHRASE_MAX];
	struct trust trust;
	struct authority_record *issued;
	uint32_t issued_n;
	bool locked;
	int lock;
};

/**
 * authority_create() - found a virtual organisation
 * @dir: folder, made; it must not have an authority yet
 * @vo: name
 * @passphrase: of the key, AUTHORITY_PASSPHRASE_MIN characters at least
 * @now_s: seconds since 1970
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * Return: 0, -EINVAL, -EEXIST, or a negative errno.
 */
int authority_create(const char *dir, const char *vo, const char *passphrase, int64_t now_s,
		     char *reason);

/**
 * authority_create_on() - as authority_create(), with the key on a PKCS#11 token
 * @dir: folder
 * @vo: name
 * @passphrase: PIN of the token, as authority_open() gets it later, too
 * @token: PKCS#11 URI of the token, as "pkcs11:token=NAME"; empty: the key is in the folder
 * @now_s: seconds since 1970
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * Modules of tokens are those that p11-kit(8) knows.
 *
 * Return: as authority_create(); -EIO what the token says.
 */
int authority_create_on(const char *dir, const char *vo, const char *passphrase, const char *token,
			int64_t now_s, char *reason);

/**
 * authority_open() - open a folder
 * @dir: folder
 * @passphrase: of the key; NULL: to look only
 * @now_s: seconds since 1970
 * @a: result, to be given to authority_close()
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * Return: 0, -EACCES for a wrong passphrase, -EBADMSG, or a negative errno.
 */
int authority_open(const char *dir, const char *passphrase, int64_t now_s, struct authority *a,
		   char *reason);

void authority_close(struct authority *a);

/**
 * authority_issue() - make credentials
 * @a: folder, opened with the passphrase
 * @request: role, name, addresses; the rest is filled in. Unless it specifies an identity,
 *	the holder keeps that of the certificate with this name and role in @out, or else in the
 *	authority's records; never one that was revoked
 * @days: lifetime; 0: the default of the role
 * @out: folder of the credentials, made; files that are there are replaced
 * @now_s: seconds since 1970
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * A node keeps the authorities and revocation lists that @out has already.
 * Credentials of an issuer are added to those of its node: @out is the node's folder.
 *
 * Return: 0 or a negative errno.
 */
int authority_issue(struct authority *a, struct sign_request *request, uint32_t days,
		    const char *out, int64_t now_s, char *reason);

/**
 * authority_renew_self() - extend the authority's certificate to AUTHORITY_DAYS from now
 * @a: directory, opened with the passphrase; its certificate may have expired
 * @now_s: seconds since 1970
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * Key, name and identity stay, so everything that it signed stays valid.
 *
 * Return: 0 or a negative errno.
 */
int authority_renew_self(struct authority *a, int64_t now_s, char *reason);

/* Has @grid retired the authority, so that this is an old copy of the directory? Sets @reason if so. */
bool authority_outdated(const struct authority *a, const struct trust *grid, char *reason);

/* Is the holder revoked, or the authority that signed its newest certificate retired? */
bool authority_record_revoked(const struct authority *a, const struct authority_record *r);

/* The valid issuer with the newest key, if that is younger than the key that @id had at @since_s. */
const struct authority_record *authority_newer_issuer(const struct authority *a,
						      const struct xos_id *id, int64_t since_s,
						      int64_t now_s);

/* Parse an identity of 32 hexadecimal digits in either case: 0 or -EINVAL. */
int authority_parse_id(const char *hex, struct xos_id *id);

/**
 * authority_revoke() - revoke all certificates of somebody, and those still to be made
 * @a: folder, opened with the passphrase
 * @name: its name, or its identity as 32 hexadecimal digits (also one that an issuer made)
 * @now_s: seconds since 1970
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * Return: 0, -ENOENT for nobody of this name, or a negative errno.
 */
[[nodiscard]] int authority_revoke(struct authority *a, const char *name, int64_t now_s,
				   char *reason);

/**
 * authority_rotate() - make a successor that signs from now on; both are trusted
 * @a: folder, opened with the passphrase
 * @passphrase: of the new key
 * @seq_seen: the highest sequence number of an authority in the grid, or 0
 * @now_s: seconds since 1970
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * Return: 0, -ENOSPC for too many authorities, or a negative errno.
 */
int authority_rotate(struct authority *a, const char *passphrase, uint32_t seq_seen, int64_t now_s,
		     char *reason);

/**
 * authority_retire() - end a rotation: revoke all authorities but the one that signs
 * @a: folder, opened with the passphrase
 * @now_s: seconds since 1970
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * Return: 0 or a negative errno.
 */
int authority_retire(struct authority *a, int64_t now_s, char *reason);

/* A new random identity. */
struct xos_id authority_new_id(void);

#endif
