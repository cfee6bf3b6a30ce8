/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Nodes in a message of the gossip, in as few bytes as they need: it is sent all the time. */
#ifndef _XOS_SELECT_PACK_H
#define _XOS_SELECT_PACK_H

#include <common/base/buf.h>
#include <overlay/gossip/gossip.h>

/**
 * pack_contacts() - write nodes as Documentation/wire/select.yaml has them
 * @msg: message; the first node is the sender, whom the receiver knows already
 * @out: result
 *
 * Return: 0, or -EMSGSIZE.
 */
int pack_contacts(const struct gossip_msg *msg, struct buf *out);

/**
 * unpack_contacts() - read them
 * @in: bytes
 * @from: the sender
 * @msg: result: @n and @v
 *
 * Return: 0, or -EBADMSG: they end within a node, or are none, or too many.
 */
int unpack_contacts(struct bytes in, const struct env_peer *from, struct gossip_msg *msg);

#endif
