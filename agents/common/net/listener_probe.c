// SPDX-License-Identifier: GPL-2.0-or-later
#include "listener_probe.h"

#include <errno.h>
#include <unistd.h>

#include <common/env/socket.h>

#define ATTEMPTS_MAX 2

static CDS_LIST_HEAD(probes);

static void disconnect(struct listener_probe *p)
{
	if (p->fd >= 0)
		close(p->fd);
	p->fd = -1;
}

static void attempt(struct listener_probe *p)
{
	static const uint8_t loopback[16] = { [10] = 0xff, 0xff, 127, 0, 0, 1 };
	struct xos_addr to = p->addr;

	disconnect(p);
	p->attempts++;
	p->fd = socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK);
	if (socket_is_wildcard(&to))
		memcpy(to.ip, loopback, sizeof(loopback));
	if (p->fd < 0 || (socket_connect(p->fd, &to) && errno != EINPROGRESS) ||
	    socket_local(p->fd, &p->source))
		disconnect(p);
}

void listener_probe_add(struct listener_probe *p, const struct xos_addr *addr)
{
	*p = (struct listener_probe){ .addr = *addr, .fd = -1 };
	cds_list_add_tail(&p->node, &probes);
}

void listener_probe_remove(struct listener_probe *p)
{
	if (!p->node.next)
		return;
	disconnect(p);
	cds_list_del(&p->node);
	p->node.next = NULL;
}

bool listener_probe_accepted(struct listener_probe *p, const struct xos_addr *from)
{
	p->attempts = 0;
	if (!p->node.next || p->fd < 0 || !xos_addr_eq(from, &p->source))
		return false;
	disconnect(p);
	return true;
}

const struct xos_addr *listener_probe_all(void)
{
	const struct xos_addr *failing = NULL;
	struct listener_probe *p;

	cds_list_for_each_entry(p, &probes, node) {
		if (p->attempts >= ATTEMPTS_MAX)
			failing = &p->addr;
		attempt(p);
	}
	return failing;
}
