/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A user's new password and certificate. Functions that return int return an exit status. */
#ifndef _XOS_XOSCTL_SECRETS_H
#define _XOS_XOSCTL_SECRETS_H

#include "local.h"

#define PASSWORD_BYTES 24

/**
 * struct secrets - zeroed at first, and given to secrets_wipe() in any case
 * @user: whose they are
 * @dir: absolute path of the directory for their files
 * @id: their identity
 * @password: as text
 * @hash: of @password
 * @key: private key; NULL in insecure mode
 * @chain: its certificate, and that of the issuer
 * @chain_n: their number
 * @value: for the desired state
 */
struct secrets {
	const char *user;
	char *dir;
	struct xos_id id;
	char password[2 * PASSWORD_BYTES + 1];
	uint8_t hash[PASSWORD_HASH_LEN];
	gnutls_x509_privkey_t key;
	gnutls_x509_crt_t chain[CERT_CHAIN_MAX];
	unsigned int chain_n;
	struct wire_identity_credential value;
};

/* Create @dir, and make the secrets in memory. */
int secrets_make(struct secrets *s, const struct local_node *l, const char *user, const char *dir,
		 uint16_t days);

[[nodiscard]] int secrets_write(const struct secrets *s, const struct local_node *l,
				const struct desired_state *state);

/* Print what an application needs to connect. */
void secrets_print(const struct secrets *s, const struct local_node *l);

void secrets_wipe(struct secrets *s);

#endif
