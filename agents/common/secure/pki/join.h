/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Joining with a token: how a new machine gets its credentials from an issuer. */
#ifndef _XOS_SECURE_JOIN_H
#define _XOS_SECURE_JOIN_H

#include <common/secure/pki/token.h>

#define ALPN_PEER "xos/1"
#define ALPN_JOIN "xos-join/1"

/**
 * join_grid() - get credentials; blocks for some seconds an address at most
 * @token_text: contents of the token file
 * @addrs: nodes to ask, one after the other; the issuers among them answer
 * @n: how many
 * @name: name that this node would like to have
 * @dir: folder of the credentials, made
 * @now_s: seconds since 1970
 * @reason: SECURE_REASON_MAX bytes for what is wrong
 *
 * Return: 0; -EBADMSG for a token that is none; -EACCES refused; or a negative errno.
 */
int join_grid(const struct secure_blob *token_text, const struct xos_addr *addrs, uint32_t n,
	      const char *name, const char *dir, int64_t now_s, char *reason);

/* Does a node respond at @addr with another rebuild ID than that of the credentials in @dir? */
bool join_is_other_grid(const char *dir, const struct xos_addr *addr);

/*
 * Does the node @id complete a TLS handshake at @addr? A hung one does not. Blocks for a few seconds
 * at most. If it does, @verdict is that of @trust on its certificate.
 */
bool join_probe(const struct trust *trust, const struct xos_id *id, const struct xos_addr *addr,
		int64_t now_s, enum trust_verdict *verdict);

#endif
