/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * TCP_REPAIR makes ESTABLISHED connections only. One whose client has sent FIN
 * (CLOSE_WAIT) is restored as it was before, and gets that FIN once more.
 */
#ifndef _XOS_HANDOFFD_FIN_H
#define _XOS_HANDOFFD_FIN_H

#include <common/wire/generated/dserver.h>

/**
 * fin_replay() - let this host receive the client's FIN
 * @r: the connection, in state CLOSE_WAIT; its server address is local
 *
 * Needs CAP_NET_RAW. Return: 0 or a negative errno.
 */
int fin_replay(const struct wire_ds_tcp *r);

/**
 * fin_challenge() - make the client of a connection send an acknowledgement
 * @server: server end; its address is local
 * @client: client end
 *
 * Sends a SYN-ACK, which an established connection answers whatever its sequence number
 * (RFC 5961, section 4.2), and which connection tracking lets pass. Needs CAP_NET_RAW.
 *
 * Return: 0 or a negative errno.
 */
int fin_challenge(const struct xos_addr *server, const struct xos_addr *client);

#endif
