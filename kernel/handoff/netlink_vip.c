// SPDX-License-Identifier: GPL-2.0-only
#include "netlink.h"

#include <linux/netdevice.h>

#include "binding.h"
#include "event.h"
#include "ip.h"
#include "member.h"
#include "net.h"
#include "vip.h"

static const struct xosh_nl_vip_attrs vip_attrs = {
	.addr = XOS_HANDOFF_A_VIP_ADDR,
	.port = XOS_HANDOFF_A_VIP_PORT,
};

static int vip_put_served(struct sk_buff *skb, const struct xosh_vip *vip)
{
	__be16 ports[ARRAY_SIZE(vip->served)];
	unsigned int i, n = 0;

	for (i = 0; i < ARRAY_SIZE(ports); i++) {
		ports[n] = READ_ONCE(vip->served[i]);
		n += !!ports[n];
	}
	return nla_put(skb, XOS_HANDOFF_A_VIP_SERVED_PORTS, n * sizeof(*ports), ports);
}

static int vip_put_open(struct sk_buff *skb, const struct xosh_vip *vip)
{
	__be16 ports[XOS_HANDOFF_OPEN_PORTS_LEN / sizeof(__be16)];
	unsigned int port, n = 0;

	for_each_set_bit(port, vip->open, XOSH_PORTS)
		ports[n++] = htons(port);
	return nla_put(skb, XOS_HANDOFF_A_VIP_OPEN_PORTS, n * sizeof(*ports), ports);
}

/**
 * xosh_nl_fill_vip() - put the attributes of a vip
 * @skb: message
 * @arg: struct xosh_vip; under xosh_net.lock
 *
 * Return: 0 or -EMSGSIZE.
 */
int xosh_nl_fill_vip(struct sk_buff *skb, const void *arg)
{
	const struct xosh_vip *vip = arg;
	const struct xosh_set *set = rcu_dereference_protected(vip->set, true);

	if (nla_put_in6_addr(skb, XOS_HANDOFF_A_VIP_ADDR, &vip->addr) ||
	    nla_put_u16(skb, XOS_HANDOFF_A_VIP_PORT, vip->port) ||
	    nla_put_u32(skb, XOS_HANDOFF_A_VIP_FLAGS, vip->flags) ||
	    nla_put_u32(skb, XOS_HANDOFF_A_VIP_CLIENT_TIMEOUT, vip->client_timeout_s) ||
	    nla_put_u32(skb, XOS_HANDOFF_A_VIP_MEMBERS, set->n) ||
	    nla_put_u32(skb, XOS_HANDOFF_A_VIP_CLIENTS, atomic_read(&vip->clients_n)) ||
	    nla_put_u32(skb, XOS_HANDOFF_A_VIP_GATES, vip->gates_n) ||
	    nla_put_u32(skb, XOS_HANDOFF_A_VIP_CONTACT_ID, vip->contact_id) ||
	    nla_put_u32(skb, XOS_HANDOFF_A_VIP_BINDINGS, vip->bindings_n) ||
	    nla_put_u32(skb, XOS_HANDOFF_A_VIP_MOVED_TIMEOUT, vip->moved_timeout_s) ||
	    nla_put_in6_addr(skb, XOS_HANDOFF_A_VIP_SOURCE, &vip->source) ||
	    nla_put_u32(skb, XOS_HANDOFF_A_VIP_INGRESS_LABEL, vip->ingress_label) ||
	    nla_put_u32(skb, XOS_HANDOFF_A_VIP_IFINDEX, vip->ifindex) || vip_put_served(skb, vip) ||
	    vip_put_open(skb, vip))
		return -EMSGSIZE;
	return xosh_nl_put_counters(skb, XOS_HANDOFF_A_VIP_STATS, XOS_HANDOFF_A_VIP_STATS_PAD,
				    vip->counters, XOSH_VIP_STATS_N);
}

/* Apply the attributes that packets read from the snapshot of the members. */
static int vip_apply_snapshot(struct xosh_vip *vip, const struct genl_info *info)
{
	const struct nlattr *source = info->attrs[XOS_HANDOFF_A_VIP_SOURCE];
	const struct nlattr *seed = info->attrs[XOS_HANDOFF_A_VIP_SEED];
	struct in6_addr old_source = vip->source;
	siphash_key_t old_seed = vip->seed;

	if (source) {
		struct in6_addr addr = nla_get_in6_addr(source);

		if (!ipv6_addr_any(&addr) &&
		    (!xosh_ip_is_routable(&addr) || ipv6_addr_equal(&addr, &vip->addr) ||
		     ipv6_addr_v4mapped(&addr) != ipv6_addr_v4mapped(&vip->addr)))
			return xosh_nl_refuse(info, XOS_HANDOFF_A_VIP_SOURCE, -EINVAL,
					      "not an address that a client of the vip can have");
		vip->source = addr;
	}
	if (seed)
		memcpy(&vip->seed, nla_data(seed), sizeof(vip->seed));
	if ((!source && !seed) || !xosh_set_rebuild(vip))
		return 0;
	vip->source = old_source;
	vip->seed = old_seed;
	return xosh_nl_refuse(info, XOS_HANDOFF_A_VIP_SEED, -ENOMEM, "out of memory");
}

static void vip_set_flags(struct xosh_vip *vip, u32 flags)
{
	u32 changed = vip->flags ^ flags;
	struct xosh_member *m;

	WRITE_ONCE(vip->flags, flags);
	if (!(changed & XOS_HANDOFF_VIP_FLAGS_UDP) || list_empty(&vip->members))
		return;
	/* Another IPsec policy may apply to the other format. */
	synchronize_net();
	list_for_each_entry(m, &vip->members, node)
		dst_cache_reset(&m->dst_cache);
}

/* A port that is in both the old and the new list stays open throughout. */
static void vip_set_open(struct xosh_vip *vip, const struct nlattr *list)
{
	unsigned int i, port, n = nla_len(list) / sizeof(__be16);
	const __be16 *ports = nla_data(list);

	for (i = 0; i < n; i++)
		set_bit(ntohs(ports[i]), vip->open);
	for_each_set_bit(port, vip->open, XOSH_PORTS) {
		bool listed = false;

		for (i = 0; i < n; i++)
			listed |= ntohs(ports[i]) == port;
		if (!listed)
			clear_bit(port, vip->open);
	}
}

/* Take over what a request changes: all of it, or nothing. */
static int vip_apply(struct xosh_vip *vip, const struct genl_info *info)
{
	const struct nlattr *open = info->attrs[XOS_HANDOFF_A_VIP_OPEN_PORTS];
	struct nlattr **a = info->attrs;
	int err;

	if (open && nla_len(open) % sizeof(__be16))
		return xosh_nl_refuse(info, XOS_HANDOFF_A_VIP_OPEN_PORTS, -EINVAL,
				      "each port needs two bytes");
	err = vip_apply_snapshot(vip, info);
	if (err)
		return err;
	if (open)
		vip_set_open(vip, open);
	if (a[XOS_HANDOFF_A_VIP_MOVED_TIMEOUT])
		WRITE_ONCE(vip->moved_timeout_s, nla_get_u32(a[XOS_HANDOFF_A_VIP_MOVED_TIMEOUT]));
	if (a[XOS_HANDOFF_A_VIP_CLIENT_TIMEOUT])
		WRITE_ONCE(vip->client_timeout_s, nla_get_u32(a[XOS_HANDOFF_A_VIP_CLIENT_TIMEOUT]));
	if (a[XOS_HANDOFF_A_VIP_FLAGS])
		vip_set_flags(vip, nla_get_u32(a[XOS_HANDOFF_A_VIP_FLAGS]));
	if (a[XOS_HANDOFF_A_VIP_IFINDEX])
		WRITE_ONCE(vip->ifindex, nla_get_u32(a[XOS_HANDOFF_A_VIP_IFINDEX]));
	if (a[XOS_HANDOFF_A_VIP_INGRESS_LABEL])
		WRITE_ONCE(vip->ingress_label, nla_get_u32(a[XOS_HANDOFF_A_VIP_INGRESS_LABEL]));
	if (a[XOS_HANDOFF_A_VIP_CONTACT_ID])
		WRITE_ONCE(vip->contact_id, nla_get_u32(a[XOS_HANDOFF_A_VIP_CONTACT_ID]));
	return 0;
}

/* A VRF is a network of its own, which the hooks leave alone. */
static bool vip_is_in_vrf(struct net *net, const struct in6_addr *addr)
{
	struct net_device *dev;
	bool is = false;

	rcu_read_lock();
	for_each_netdev_rcu(net, dev)
		is = is || (netif_is_l3_master(dev) && xosh_ip_is_local(net, addr, dev));
	rcu_read_unlock();
	return is;
}

int xosh_nl_vip_new_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct xosh_net *xn = xosh_nl_net(info);
	struct nlattr **a = info->attrs;
	const struct in6_addr *addr;
	struct xosh_vip *vip;
	u16 port = 0;
	int err;

	BUILD_BUG_ON(sizeof(vip->seed) != XOS_HANDOFF_SEED_LEN);
	if (xosh_nl_require(info, XOS_HANDOFF_A_VIP_ADDR, "the vip's address is missing"))
		return -EINVAL;
	addr = nla_data(a[XOS_HANDOFF_A_VIP_ADDR]);
	if (!xosh_ip_is_routable(addr))
		return xosh_nl_refuse(info, XOS_HANDOFF_A_VIP_ADDR, -EINVAL,
				      "not an address that a vip can have");
	err = xosh_nl_check_family(info, XOS_HANDOFF_A_VIP_ADDR);
	if (err)
		return err;
	if (vip_is_in_vrf(xn->net, addr))
		return xosh_nl_refuse(info, XOS_HANDOFF_A_VIP_ADDR, -EOPNOTSUPP,
				      "the address is one of a VRF");
	if (a[XOS_HANDOFF_A_VIP_PORT])
		port = nla_get_u16(a[XOS_HANDOFF_A_VIP_PORT]);
	vip = xosh_vip_add(xn, addr, port, info->extack);
	if (IS_ERR(vip))
		return xosh_nl_refuse(info, XOS_HANDOFF_A_VIP_ADDR, PTR_ERR(vip),
				      "the vip could not be made");
	err = vip_apply(vip, info);
	if (err) {
		xosh_vip_del(xn, vip, info->extack);
		return err;
	}
	xosh_event_vip(xn, vip, XOS_HANDOFF_CMD_VIP_NTF);
	return 0;
}

int xosh_nl_vip_set_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct xosh_vip *vip = xosh_nl_vip(info, vip_attrs);
	int err;

	if (IS_ERR(vip))
		return PTR_ERR(vip);
	err = vip_apply(vip, info);
	if (!err)
		xosh_event_vip(xosh_nl_net(info), vip, XOS_HANDOFF_CMD_VIP_NTF);
	return err;
}

int xosh_nl_vip_del_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct xosh_vip *vip = xosh_nl_vip(info, vip_attrs);

	if (IS_ERR(vip))
		return PTR_ERR(vip);
	if (vip->gates_n)
		return xosh_nl_refuse(info, XOS_HANDOFF_A_VIP_ADDR, -EBUSY, "the vip has gates");
	if (vip->bindings_n)
		xosh_binding_expire(xosh_nl_net(info));
	if (vip->bindings_n)
		return xosh_nl_refuse(info, XOS_HANDOFF_A_VIP_ADDR, -EBUSY, "the vip has bindings");
	xosh_event_vip(xosh_nl_net(info), vip, XOS_HANDOFF_CMD_VIP_DEL_NTF);
	return xosh_vip_del(xosh_nl_net(info), vip, info->extack);
}

int xosh_nl_vip_flush_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct xosh_net *xn = xosh_nl_net(info);
	struct xosh_vip *vip;
	unsigned int i;

	for (i = 0; i < XOSH_VIP_BUCKETS; i++)
		hlist_for_each_entry(vip, &xn->vips[i], node)
			xosh_event_vip(xn, vip, XOS_HANDOFF_CMD_VIP_DEL_NTF);
	xosh_vip_purge(xn);
	return 0;
}

int xosh_nl_vip_get_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct xosh_vip *vip = xosh_nl_vip(info, vip_attrs);

	if (IS_ERR(vip))
		return PTR_ERR(vip);
	return xosh_nl_reply(info, XOS_HANDOFF_CMD_VIP_GET, xosh_nl_fill_vip, vip);
}

int xosh_nl_vip_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct xosh_net *xn = xosh_nl_dump_begin(cb);
	struct xosh_vip *vip;
	long skip = 0;
	unsigned int i;

	for (i = 0; i < XOSH_VIP_BUCKETS; i++) {
		hlist_for_each_entry(vip, &xn->vips[i], node) {
			if (skip++ < cb->args[0])
				continue;
			if (xosh_nl_dump_one(skb, cb, XOS_HANDOFF_CMD_VIP_GET, xosh_nl_fill_vip,
					     vip))
				goto out;
			cb->args[0]++;
		}
	}
out:
	xosh_nl_dump_end(xn);
	return skb->len;
}
