/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Signatures of a node on data that other nodes pass on. */
#ifndef _XOS_SECURE_PROOF_H
#define _XOS_SECURE_PROOF_H

#include <common/base/buf.h>
#include <common/base/id.h>

struct secure;

/* Append this node's proof of origin for @data. Return: 0, -ENOKEY without a certificate, -EIO. */
int secure_prove(const struct secure *s, struct bytes data, struct buf *proof);

/*
 * Did @node sign @data, with a certificate that is valid now?
 * Return: 0, -EKEYREJECTED, -ENOKEY if this node has no certificate.
 */
int secure_verify(struct secure *s, const struct xos_id *node, struct bytes data,
		  struct bytes proof);

#endif
