// SPDX-License-Identifier: GPL-2.0-or-later
#include "link.h"

#include <net/if.h>
#include <netinet/in.h>
#include <netlink/msg.h>
#include <netlink/route/addr.h>
#include <sys/ioctl.h>

#include <common/net/resolve.h>

#define LOOPBACK_INDEX 1

struct route {
	int index;
	struct xos_addr gateway;
};

static struct nl_sock *rtnl_open(void)
{
	struct nl_sock *sock = nl_socket_alloc();

	if (sock && !nl_connect(sock, NETLINK_ROUTE))
		return sock;
	nl_socket_free(sock);
	return NULL;
}

/* Return: all addresses of this machine, or NULL. */
static struct nl_cache *addresses_read(void)
{
	struct nl_sock *sock = rtnl_open();
	struct nl_cache *all = NULL;

	if (sock && rtnl_addr_alloc_cache(sock, &all))
		all = NULL;
	nl_socket_free(sock);
	return all;
}

static struct xos_addr addr_of(const void *ip, size_t len)
{
	struct xos_addr a = { .ip = { [10] = 0xff, [11] = 0xff } };

	if (len <= sizeof(a.ip))
		memcpy(a.ip + sizeof(a.ip) - len, ip, len);
	return a;
}

static struct xos_addr local_of(struct rtnl_addr *a)
{
	const struct nl_addr *ip = rtnl_addr_get_local(a);

	if (!ip)
		return (struct xos_addr){ .port = 0 };
	return addr_of(nl_addr_get_binary_addr(ip), nl_addr_get_len(ip));
}

/* Return: the interface that has @addr, preferably not the loopback device; or 0. */
static int index_of(struct nl_cache *all, const struct xos_addr *addr)
{
	int index = 0;

	for (struct nl_object *o = nl_cache_get_first(all); o; o = nl_cache_get_next(o)) {
		struct xos_addr local = local_of((struct rtnl_addr *)o);

		if (index <= LOOPBACK_INDEX && !memcmp(local.ip, addr->ip, sizeof(local.ip)))
			index = rtnl_addr_get_ifindex((struct rtnl_addr *)o);
	}
	return index;
}

static int index_read(const struct xos_addr *addr)
{
	struct nl_cache *all = addresses_read();
	int index = all ? index_of(all, addr) : 0;

	nl_cache_free(all);
	return index;
}

unsigned int link_of(const struct xos_addr *self)
{
	int index = index_read(self);

	return index == LOOPBACK_INDEX ? 0 : (unsigned int)index;
}

bool link_is_local(const struct xos_addr *addr)
{
	return index_read(addr) != 0;
}

static int route_read(struct nl_msg *msg, void *ctx)
{
	const struct nlattr *a = nlmsg_find_attr(nlmsg_hdr(msg), sizeof(struct rtmsg), RTA_GATEWAY);
	struct route *out = ctx;

	if (a)
		out->gateway = addr_of(nla_data(a), (size_t)nla_len(a));
	a = nlmsg_find_attr(nlmsg_hdr(msg), sizeof(struct rtmsg), RTA_OIF);
	if (a)
		out->index = (int)nla_get_u32(a);
	return NL_STOP;
}

/* Return: the default route through interface @index, or any for 0; all zero if there is none. */
static struct route default_route(bool v4, unsigned int index)
{
	/* 240.0.0.1 and 2000:1:: are not assigned, so only a default route matches them. */
	const uint8_t far[16] = { v4 ? 240 : 0x20, 0, 0, 1 };
	struct rtmsg query = { .rtm_family = v4 ? AF_INET : AF_INET6,
			       .rtm_dst_len = v4 ? 32 : 128 };
	struct nl_msg *msg = nlmsg_alloc_simple(RTM_GETROUTE, 0);
	struct nl_sock *sock = rtnl_open();
	struct route found = { .index = 0 };

	if (sock && msg && !nlmsg_append(msg, &query, sizeof(query), NLMSG_ALIGNTO) &&
	    !nla_put(msg, RTA_DST, query.rtm_dst_len / 8, far) &&
	    !nla_put_u32(msg, RTA_OIF, index) &&
	    !nl_socket_modify_cb(sock, NL_CB_VALID, NL_CB_CUSTOM, route_read, &found) &&
	    nl_send_auto(sock, msg) > 0)
		nl_recvmsgs_default(sock);
	nlmsg_free(msg);
	nl_socket_free(sock);
	return found;
}

/* Vips and contact addresses move between machines; they are deprecated or secondary. */
static bool is_stable(struct rtnl_addr *a)
{
	return rtnl_addr_get_scope(a) == RT_SCOPE_UNIVERSE &&
	       !(rtnl_addr_get_flags(a) & (IFA_F_SECONDARY | IFA_F_DEPRECATED));
}

/* Return: @previous if the machine still has it, else an address of interface @index, or zero. */
static struct xos_addr source_on(struct nl_cache *all, int index, const struct xos_addr *vip,
				 const struct xos_addr *previous)
{
	struct xos_addr found = { .port = 0 };

	for (struct nl_object *o = nl_cache_get_first(all); o; o = nl_cache_get_next(o)) {
		struct rtnl_addr *a = (struct rtnl_addr *)o;
		struct xos_addr local = local_of(a);

		if (resolve_is_v4(&local) != resolve_is_v4(vip) ||
		    !memcmp(local.ip, vip->ip, sizeof(local.ip)))
			continue;
		if (xos_addr_eq(&local, previous) ||
		    (xos_addr_is_zero(&found) && rtnl_addr_get_ifindex(a) == index && is_stable(a)))
			found = local;
	}
	return found;
}

void link_source(const struct xos_addr *self, const struct xos_addr *vip, struct xos_addr *out)
{
	struct nl_cache *all;

	if (resolve_is_v4(self) == resolve_is_v4(vip)) {
		*out = xos_addr_is_loopback(self) ? (struct xos_addr){ .port = 0 } : *self;
		return;
	}
	all = addresses_read();
	if (!all)
		return;
	*out = source_on(all, index_of(all, self), vip, out);
	if (xos_addr_is_zero(out))
		*out = source_on(all, default_route(resolve_is_v4(vip), 0).index, vip, out);
	nl_cache_free(all);
}

unsigned int link_default(bool v4)
{
	return (unsigned int)default_route(v4, 0).index;
}

bool link_gateway(unsigned int index, bool v4, struct xos_addr *out)
{
	*out = default_route(v4, index).gateway;
	return !xos_addr_is_zero(out);
}

bool link_is_running(unsigned int index, int fd)
{
	struct ifreq ifr = {};

	return if_indextoname(index, ifr.ifr_name) && !ioctl(fd, SIOCGIFFLAGS, &ifr) &&
	       ifr.ifr_flags & IFF_RUNNING;
}
