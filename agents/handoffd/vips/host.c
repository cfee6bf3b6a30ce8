// SPDX-License-Identifier: GPL-2.0-or-later
#include "host.h"

#include <net/if.h>
#include <netinet/in.h>

#include <netlink/msg.h>
#include <netlink/route/addr.h>
#include <netlink/route/link.h>

#include <common/env/socket.h>
#include <common/net/resolve.h>

#define PROTOCOL  'X'
#define V4_OFFSET 12

static const char *reason(int err)
{
	return err < 0 ? nl_geterror(err) : NULL;
}

/* libnl's address objects do not have IFA_PROTO. */
static int address_seen(struct nl_msg *msg, void *arg)
{
	const struct ifaddrmsg *m = nlmsg_data(nlmsg_hdr(msg));
	struct nlattr *attr[IFA_MAX + 1], *ip;
	struct host *h = arg;
	struct host_address *a;

	if (nlmsg_parse(nlmsg_hdr(msg), sizeof(*m), attr, IFA_MAX, NULL) ||
	    (m->ifa_family != AF_INET && m->ifa_family != AF_INET6))
		return NL_SKIP;
	if (h->n == h->capacity) {
		a = reallocarray(h->v, 2 * h->capacity + 16, sizeof(*a));
		if (!a)
			return -NLE_NOMEM;
		h->v = a;
		h->capacity = 2 * h->capacity + 16;
	}
	a = &h->v[h->n++];
	*a = (struct host_address){
		.addr.ip = { [10] = 0xff, [11] = 0xff },
		.length = m->ifa_prefixlen,
		.index = (int)m->ifa_index,
		.ours = attr[IFA_PROTO] && nla_get_u8(attr[IFA_PROTO]) == PROTOCOL,
		.stable = m->ifa_scope == RT_SCOPE_UNIVERSE &&
			  !(m->ifa_flags & (IFA_F_SECONDARY | IFA_F_DEPRECATED | IFA_F_TENTATIVE)),
	};
	ip = attr[IFA_LOCAL] ? attr[IFA_LOCAL] : attr[IFA_ADDRESS];
	if (m->ifa_family == AF_INET)
		nla_memcpy(a->addr.ip + V4_OFFSET, ip, sizeof(struct in_addr));
	else
		nla_memcpy(a->addr.ip, ip, sizeof(a->addr.ip));
	return NL_OK;
}

/* Each pass has a new socket, so that no reply of a failed request is left over. */
const char *host_read(struct host *h)
{
	struct ifaddrmsg all = { .ifa_family = AF_UNSPEC };
	int err;

	nl_socket_free(h->sock);
	h->n = 0;
	h->sock = nl_socket_alloc();
	if (!h->sock)
		return reason(-NLE_NOMEM);
	nl_socket_modify_cb(h->sock, NL_CB_VALID, NL_CB_CUSTOM, address_seen, h);
	err = nl_connect(h->sock, NETLINK_ROUTE);
	if (!err)
		err = nl_send_simple(h->sock, RTM_GETADDR, NLM_F_DUMP, &all, sizeof(all));
	return reason(err < 0 ? err : nl_recvmsgs_default(h->sock));
}

void host_close(struct host *h)
{
	nl_socket_free(h->sock);
	free(h->v);
}

struct host_address *host_find(const struct host *h, const struct host_address *a)
{
	for (uint32_t i = 0; i < h->n; i++) {
		if (h->v[i].index == a->index && xos_addr_eq(&h->v[i].addr, &a->addr))
			return &h->v[i];
	}
	return NULL;
}

static bool in_subnet(const struct host_address *a, const struct xos_addr *addr)
{
	unsigned int bits = a->length + (resolve_is_v4(&a->addr) ? 8 * V4_OFFSET : 0);

	return !memcmp(a->addr.ip, addr->ip, bits / 8) &&
	       (bits % 8 == 0 || !((a->addr.ip[bits / 8] ^ addr->ip[bits / 8]) >> (8 - bits % 8)));
}

int host_subnet_of(const struct host *h, const struct xos_addr *addr)
{
	const struct host_address *best = NULL;

	for (uint32_t i = 0; i < h->n; i++) {
		const struct host_address *a = &h->v[i];

		if (!a->ours && a->index != HOST_LOOPBACK && in_subnet(a, addr) &&
		    (!best || a->length > best->length))
			best = a;
	}
	return best ? best->index : 0;
}

static struct rtnl_addr *describe(const struct host_address *a)
{
	bool v4 = resolve_is_v4(&a->addr);
	size_t skip = v4 ? V4_OFFSET : 0;
	struct nl_addr *ip = nl_addr_build(v4 ? AF_INET : AF_INET6, a->addr.ip + skip,
					   sizeof(a->addr.ip) - skip);
	struct rtnl_addr *out = ip ? rtnl_addr_alloc() : NULL;

	if (out) {
		rtnl_addr_set_ifindex(out, a->index);
		rtnl_addr_set_local(out, ip);
		rtnl_addr_set_prefixlen(out, a->length);
		rtnl_addr_set_scope(out,
				    a->index == HOST_LOOPBACK ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE);
	}
	nl_addr_put(ip);
	return out;
}

const char *host_ensure(struct host *h, const struct host_address *a, uint32_t lifetime_s)
{
	struct host_address *old = host_find(h, a);
	struct rtnl_addr *addr;
	struct nl_msg *msg;
	int err;

	if (old)
		old->wanted = true;
	if (old && (!old->ours || a->index == HOST_LOOPBACK))
		return NULL;
	/* With another prefix length, the kernel would add a second address. */
	addr = describe(old ?: a);
	if (!addr)
		return reason(-NLE_NOMEM);
	rtnl_addr_set_valid_lifetime(addr, lifetime_s);
	/* Deprecated, so that it is not the source of this machine's own connections. */
	rtnl_addr_set_preferred_lifetime(addr, 0);
	/* The previous holder may still have it. */
	rtnl_addr_set_flags(addr, resolve_is_v4(&a->addr) ? 0 : IFA_F_NODAD);
	err = rtnl_addr_build_add_request(addr, NLM_F_REPLACE, &msg);
	rtnl_addr_put(addr);
	if (err)
		return reason(err);
	nla_put_u8(msg, IFA_PROTO, PROTOCOL);
	err = nl_send_sync(h->sock, msg);
	return err && socket_unusable(&a->addr) ? SOCKET_NO_IPV6 : reason(err);
}

const char *host_sweep(struct host *h)
{
	const char *failure = NULL;

	for (uint32_t i = 0; i < h->n; i++) {
		struct rtnl_addr *addr;
		int err;

		if (!h->v[i].ours || h->v[i].wanted)
			continue;
		addr = describe(&h->v[i]);
		err = addr ? rtnl_addr_delete(h->sock, addr, 0) : -NLE_NOMEM;
		rtnl_addr_put(addr);
		if (err && err != -NLE_NOADDR)
			failure = reason(err);
	}
	return failure;
}

bool host_link_works(struct host *h, int index)
{
	struct rtnl_link *link;
	bool works;

	if (rtnl_link_get_kernel(h->sock, index, NULL, &link))
		return false;
	works = rtnl_link_get_flags(link) & IFF_UP && rtnl_link_get_carrier(link);
	rtnl_link_put(link);
	return works;
}

bool host_link_is_lan(struct host *h, int index)
{
	struct rtnl_link *link;
	bool lan;

	if (!index || rtnl_link_get_kernel(h->sock, index, NULL, &link))
		return false;
	lan = !(rtnl_link_get_flags(link) & (IFF_LOOPBACK | IFF_NOARP));
	rtnl_link_put(link);
	return lan;
}
