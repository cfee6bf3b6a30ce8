/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Peers that are refused because they have another rebuild ID. */
#ifndef _XOS_SECURE_OTHER_GRID_H
#define _XOS_SECURE_OTHER_GRID_H

#include <common/secure/pki/rebuild_id.h>
#include <common/secure/secure.h>

/**
 * struct other_grid - a refused peer whose certificate is of this virtual organisation
 * @seen_ns: env_now() at its last handshake; 0 if there was no such peer
 * @name: the name in its certificate
 * @addr: its address, without a port
 * @rebuild: the IDs of both ends
 */
struct other_grid {
	uint64_t seen_ns;
	char name[CERT_NAME_MAX];
	struct xos_addr addr;
	struct rebuild_exchange rebuild;
};

const struct other_grid *secure_other_grid(const struct secure *s);

/* For the guard: end a session whose ends have different IDs. Return: the error that ends it. */
int other_grid_refuse(struct env_session *session, enum trust_verdict verdict);

#endif
