/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Checks that a listening socket accepts connections, by connecting to it. The server never sees
 * these connections, so they take no part in its limits and counters.
 */
#ifndef _XOS_NET_LISTENER_PROBE_H
#define _XOS_NET_LISTENER_PROBE_H

#include <common/base/addr.h>
#include <common/base/list.h>

#define LISTENER_PROBE_NS (5 * ENV_SEC)

/**
 * struct listener_probe - the probe of one socket
 * @node: in the list of the process; zero while the socket is not probed
 * @addr: where the socket listens
 * @source: local address of @fd
 * @fd: the connection that has not been accepted yet, or -1
 * @attempts: connections since the last that was accepted
 */
struct listener_probe {
	struct cds_list_head node;
	struct xos_addr addr;
	struct xos_addr source;
	int fd;
	uint32_t attempts;
};

void listener_probe_add(struct listener_probe *p, const struct xos_addr *addr);
/* Harmless for a zeroed @p. */
void listener_probe_remove(struct listener_probe *p);

/* Record an accepted connection. Return: true if it is the probe's, for the caller to close. */
bool listener_probe_accepted(struct listener_probe *p, const struct xos_addr *from);

/* Call it every LISTENER_PROBE_NS. Return: an address that accepts no connections, or NULL. */
const struct xos_addr *listener_probe_all(void);

#endif
