/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A blocking TLS connection to the peer port of an agent, from a caller without a certificate. */
#ifndef _XOS_SECURE_DIAL_H
#define _XOS_SECURE_DIAL_H

#include <common/secure/pki/cert.h>
#include <common/secure/pki/rebuild_id.h>

/* @chain: the agent's certificates, not verified yet; @chain_n is 0 if they are malformed. */
struct dial {
	int fd;
	gnutls_certificate_credentials_t none;
	gnutls_session_t tls;
	gnutls_x509_crt_t chain[CERT_CHAIN_MAX];
	uint32_t chain_n;
	struct rebuild_exchange rebuild;
};

/*
 * Connect and complete the handshake; @d is for dial_close() in any case. Return: 0, or a negative
 * errno and @reason. It is -EACCES if the agent refuses @protocol.
 */
int dial_open(struct dial *d, const struct xos_addr *addr, const char *protocol,
	      unsigned int timeout_s, char *reason);

/* As trust_check(), and the other end must be a node. */
enum trust_verdict dial_check(const struct dial *d, const struct trust *t, int64_t now_s,
			      struct cert_who *who);

/* @orderly: announce the end to the agent first. */
void dial_close(struct dial *d, bool orderly);

#endif
