/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the certificate of a client is verified against. The protocol thread uses its own state.
 * I/O threads read an immutable snapshot of it, which is published with RCU.
 */
#ifndef _XOS_SECURE_CLIENT_TRUST_H
#define _XOS_SECURE_CLIENT_TRUST_H

#include <common/secure/pki/cert.h>

#define CLIENT_TRUST_ISSUERS 2

struct secure;

/* @issuers can complete the chain of a client that sends only its own certificate; each may be NULL. */
struct client_trust {
	const struct trust *trust;
	gnutls_x509_crt_t issuers[CLIENT_TRUST_ISSUERS];
};

/* On the protocol thread: the current state, borrowed. */
struct client_trust client_trust_current(const struct secure *s);

/*
 * On the protocol thread: replace the snapshot if it is outdated, and then wait for the readers of
 * the old one. Return: 0 or -ENOMEM.
 */
int client_trust_publish(struct secure *s);

/* On an I/O thread, once a snapshot is published. The result is valid until client_trust_unlock(). */
struct client_trust client_trust_lock(struct secure *s);
void client_trust_unlock(struct secure *s);

/* Free the snapshot. The I/O threads must have ended. */
void client_trust_exit(struct secure *s);

#endif
