/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Lifetimes of certificates.
 *
 * What only the authority can renew lasts for years, because its key is offline. What an issuer
 * signs for a node is renewed after a third of its lifetime, which leaves two thirds for
 * outages. Expiry times are staggered by identity, so that the nodes of a grid do not fail
 * together.
 */
#ifndef _XOS_SECURE_LIFETIME_H
#define _XOS_SECURE_LIFETIME_H

#include <common/secure/pki/cert.h>

#define LIFETIME_DAY_S	      ((int64_t)86400)
/* Defaults of nodes and issuers that the authority signs, and of its users. */
#define LIFETIME_OFFLINE_DAYS 3285
#define LIFETIME_USER_DAYS    365
/* Default of nodes that an issuer signs; lifetime of clients that it signs. */
#define LIFETIME_NODE_DAYS    365
#define LIFETIME_CLIENT_DAYS  30
/* An expiry that needs an administrator is reported this long before. */
#define LIFETIME_WARN_DAYS    60
/* A certificate that its signer's expiry cuts short ends at most this long before the signer. */
#define LIFETIME_CAP_SPREAD_S (7 * LIFETIME_DAY_S)
/* "2031-05-04 12:00:00 UTC" */
#define LIFETIME_DATE_MAX     32

/**
 * lifetime_staggered() - a lifetime, shortened by up to 2 percent
 * @id: identity of the holder; decides by how much
 * @days: lifetime
 *
 * Return: seconds.
 */
int64_t lifetime_staggered(const struct xos_id *id, uint32_t days);

/**
 * lifetime_end() - when a new certificate expires
 * @id: identity of the holder
 * @life_s: wanted lifetime
 * @signer: certificate that signs it
 * @now_s: seconds since 1970
 *
 * Return: seconds since 1970; before the signer expires, by a margin that is fixed for each @id.
 * In the signer's last hours this can be before @now_s.
 */
int64_t lifetime_end(const struct xos_id *id, int64_t life_s, const struct cert_who *signer,
		     int64_t now_s);

/* When an issuer is first asked to renew a certificate. */
int64_t lifetime_renew_at(const struct cert_who *who);

/* Format a time for a message; returns @out. */
const char *lifetime_date(int64_t at_s, char out[LIFETIME_DATE_MAX]);

#endif
