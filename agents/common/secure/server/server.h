/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The certificate that an agent presents on its client ports; internal to the guard.
 *
 * A node certificate is of little use there: it has no subjectAltName, and browsers do not support
 * its algorithm. The agent therefore presents the first of these that it has:
 *
 *  1. the administrator's own certificate;
 *  2. a server certificate with an ECDSA P-256 key and the machine's names and addresses. xosd
 *     requests it from an issuer and stores it in the credentials, where other agents find it.
 *     It has no role, so no agent accepts it from a peer or a client;
 *  3. its node certificate.
 */
#ifndef _XOS_SECURE_SERVER_H
#define _XOS_SECURE_SERVER_H

#include <common/secure/file.h>
#include <common/secure/secure.h>

/* In the credentials: private key, certificate, issuer and the chain for browsers; mode 0600. */
#define SERVER_FILE	    "server.pem"
/* The root of that chain, for administrators to import into a browser. */
#define SERVER_BROWSER_FILE "browser-authority.pem"
/* In an issuer's credentials: private key and certificate of the root as PEM; mode 0600. */
#define SERVER_ROOT_FILE    "browser-issuer.pem"
/* Certificates in SERVER_FILE. */
#define SERVER_CHAINS_MAX   (2 * CERT_CHAIN_MAX)

struct member_keys;

/**
 * struct server_cert - a loaded certificate
 * @keys: for TLS; NULL if there is none
 * @leaf: the certificate
 * @stamp: of its files when they were last read
 */
struct server_cert {
	struct member_keys *keys;
	gnutls_x509_crt_t leaf;
	uint64_t stamp;
};

/**
 * struct server - TLS for clients
 * @config: from secure_serve()
 * @priority: what clients may negotiate
 * @own: the administrator's certificate
 * @own_error: why its files could not be read again; empty if they could
 * @issued: the certificate from an issuer
 * @browser: the same key under that issuer's ECDSA root; may be absent
 * @unconstrained: that root is valid for any host name
 * @new_root: on an issuer, the contents of SERVER_ROOT_FILE until they are durable
 * @root_writes: writes of @new_root in progress
 * @signer: that issuer
 * @anchor: its authority
 * @key: key of the certificate that is being requested
 * @ask_at: earliest time to ask an issuer again, seconds of uptime
 * @dial_at: earliest time to ask a seed node again
 * @snapshot: for I/O threads (client_trust.h), or NULL
 */
struct server {
	struct secure_server_config config;
	gnutls_priority_t priority;
	struct server_cert own;
	char own_error[SECURE_REASON_MAX];
	struct server_cert issued;
	struct server_cert browser;
	bool unconstrained;
	struct secure_blob new_root;
	uint32_t root_writes;
	struct cert_who signer;
	struct cert_who anchor;
	gnutls_x509_privkey_t key;
	int64_t ask_at;
	int64_t dial_at;
	struct trust_snapshot *_Atomic snapshot;
};

/* Returns 0 or -EIO; @server is to be given to server_exit() either way. */
int server_init(struct server *server);
void server_exit(struct server *server);

/* Time has passed: read the files that have changed. */
void server_reload(struct secure *s);

/* What to present to a new client; to be given to member_keys_put(). */
struct member_keys *server_keys_get(struct secure *s, bool browser);

/* What a server certificate is to say: as the arguments of sign_server(). */
struct server_order {
	struct cert_who who;
	const char *names;
	const gnutls_datum_t *spki;
};

/* On an issuer: sign for browsers. The caller frees certificate and root in @der in any case. */
bool browser_sign(struct secure *s, const struct server_order *order, gnutls_datum_t der[2]);

/* On an issuer: create the root unless it exists. Return: 0, -EINPROGRESS, or an error and @reason. */
int browser_root_ensure(struct secure *s, char *reason);

/* Is this ClientHello from a client that cannot verify Ed25519 signatures? */
bool browser_hello(const gnutls_datum_t *hello);

/* Is there an issued certificate that has not expired and whose signers are not revoked? */
bool server_issued_valid(const struct secure *s);

/* Use the contents of SERVER_FILE: 0, or a negative errno and @reason. */
int server_use_issued(struct secure *s, const gnutls_datum_t *pem, char *reason);

/* Describe what needs an administrator, if anything does. */
void server_check(const struct secure *s, struct secure_notice *out);

/* Time has passed, or a stream to an issuer has opened: request a certificate if one is due. */
void server_request(struct secure *s);

/* A PEER_RENEW asks for a server certificate: 0 or a negative errno. */
int server_request_recv(struct env_session *session, const struct wire_peer_renew *m);

/* A PEER_ISSUED answers such a request. */
void server_issued_recv(struct secure *s, const struct wire_peer_issued *m);

#endif
