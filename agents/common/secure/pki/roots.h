/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The authorities as ordinary TLS clients need them. Such a client knows no revocation list, so it
 * must not get a retired authority. It would also follow the signature of an authority's
 * predecessor and find the chain too long, so it gets the self-signed form.
 */
#ifndef _XOS_SECURE_ROOTS_H
#define _XOS_SECURE_ROOTS_H

#include <common/secure/pki/authority.h>

/* In the authority's directory. */
#define ROOTS_FILE "clients.pem"

/*
 * The functions return 0, or a negative errno and @reason. A struct trust is for trust_exit() in
 * any case.
 */

/* Copy the authorities of @t that are not retired, with their lists. @pem may have self-signed forms. */
int roots_select(const struct trust *t, const gnutls_datum_t *pem, struct trust *out, char *reason);

/* The same with the self-signed forms that the directory of @a has. */
int roots_of(const struct authority *a, struct trust *out, char *reason);

/* Write ROOTS_FILE. It is the only copy of those forms after a rotation. */
[[nodiscard]] int roots_write(const struct authority *a, char *reason);

static inline bool roots_are_for(enum secure_role role)
{
	return role == SECURE_ROLE_CLIENT || role == SECURE_ROLE_ADMIN;
}

#endif
