// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Every machine of a vip has it on the loopback device. The contact node also holds an address on
 * its uplink: the vip itself, or the router's next hop for it. That address has a lifetime, so the
 * kernel removes it when the agent has died or hangs and another machine takes over.
 */
#include "local.h"

#include <errno.h>
#include <net/if.h>
#include <stdio.h>

#include <common/daemon/log.h>
#include <common/net/resolve.h>
#include <handoffd/front.h>

#define LEASE_S	       5
/* Without a working standby nothing takes over sooner, so a restart may take longer. */
#define LONE_LEASE_S   15
#define ARP_NS	       (10 * ENV_SEC)
#define ROUTER_NS      ENV_SEC
#define UNANSWERED_MAX 4

#define FAULT(u, ...) snprintf((u)->fault, sizeof((u)->fault), __VA_ARGS__)

static struct host_address single(const struct xos_addr *addr, int index)
{
	struct host_address a = { .length = resolve_is_v4(addr) ? 32 : 128, .index = index };

	memcpy(a.addr.ip, addr->ip, sizeof(addr->ip));
	return a;
}

/* Return: why the module has not taken the list of ports, or NULL. */
static const char *close_other_ports(struct local_vip *v)
{
	bool all = vip_opens_all_ports(&v->spec, &v->placement);
	uint16_t ports[VIP_PORTS_MAX] = {};
	int err;

	for (uint32_t i = 0; !all && i < v->spec.ports_n; i++)
		ports[i] = v->spec.ports[i].port;
	err = kernel_ports(v->all->kernel, &v->addr, ports, all ? 1 : v->spec.ports_n);
	v->exposed = err == -EOPNOTSUPP && !all;
	return err && err != -EOPNOTSUPP ? "xos_handoff has not accepted its ports" : NULL;
}

/* The machine gets the address only when the other ports are closed. */
static const char *ensure_loopback(struct local_vip *v)
{
	const struct host_address a = single(&v->addr, HOST_LOOPBACK);
	struct vips *all = v->all;
	bool present = host_find(&all->host, &a);
	const char *why = close_other_ports(v);

	if (!why && resolve_is_v4(&a.addr) && (!present || env_now(all->env) >= all->arp_ns)) {
		all->arp_ns = env_now(all->env) + ARP_NS;
		why = host_hide_loopback(&all->host, all->agent->config->run_dir, true);
	}
	return why && !present ? why : host_ensure(&all->host, &a, HOST_FOREVER);
}

static void uplink_locate(struct local_vip *v)
{
	struct host *host = &v->all->host;
	struct uplink *u = &v->uplink;
	char dev[IF_NAMESIZE] = "";

	u->address = single(xos_addr_is_zero(&v->spec.via) ? &v->addr : &v->spec.via, 0);
	if (v->spec.dev.len)
		memcpy(dev, v->spec.dev.data, v->spec.dev.len);
	u->address.index = *dev ? (int)if_nametoindex(dev) : host_subnet_of(host, &u->address.addr);
	if (!u->address.index && *dev)
		FAULT(u, "there is no interface %s", dev);
	else if (!u->address.index)
		FAULT(u, "no interface is in the address's subnet; set \"via\" or \"dev\" with "
			 "\"xosctl vip change\"");
	/* Releases before 0.3.0 left the contact address on the interface, without a mark. */
	if (v->from_file && !xos_addr_is_zero(&v->spec.via) && host_find(host, &u->address))
		host_find(host, &u->address)->ours = true;
}

/* Name the uplink to the module. The source address that it has is kept if it is on the uplink. */
static void uplink_publish(struct local_vip *v)
{
	struct host *host = &v->all->host;
	struct uplink *u = &v->uplink;
	int index = host_link_is_lan(host, u->address.index) ? u->address.index : 0;
	struct xos_addr current;

	kernel_source(v->all->kernel, &v->addr, &current);
	u->source = (struct xos_addr){ .port = 0 };
	for (uint32_t i = 0; i < host->n; i++) {
		const struct host_address *a = &host->v[i];

		if (a->index != index || resolve_is_v4(&a->addr) != resolve_is_v4(&v->addr) ||
		    !memcmp(a->addr.ip, v->addr.ip, sizeof(v->addr.ip)))
			continue;
		if (xos_addr_eq(&a->addr, &current) || (a->stable && xos_addr_is_zero(&u->source)))
			u->source = a->addr;
	}
	/* All members must agree, and release 0.4.0 uses no labels for a vip of the file. */
	kernel_uplink(v->all->kernel, &v->addr, (uint32_t)index, &u->source, !v->from_file);
}

static void arp_restore(struct vips *all)
{
	const struct local_vip *v;
	const char *why;

	cds_list_for_each_entry(v, &all->list, node) {
		if (local_serves(v) && resolve_is_v4(&v->addr))
			return;
	}
	all->arp_ns = 0;
	why = host_hide_loopback(&all->host, all->agent->config->run_dir, false);
	if (why)
		log_say(ENV_WARN, "cannot restore the ARP settings, will try again: %s", why);
}

static void router_answers(void *ctx, const uint8_t *ip)
{
	struct local_vip *v = ctx;
	struct uplink *u = &v->uplink;

	/* The grid's own network may have no router. */
	dserver_host_answers(v->all->core, ip);
	if (ip)
		return;
	u->router_known = true;
	u->unanswered = 0;
}

static void routers_changed(void *ctx)
{
	struct local_vip *v = ctx;

	v->uplink.router_known = false;
	dserver_routers_changed(v->all->core);
}

/* Probes are counted, not timed, so an agent that did not run suspects nothing. */
static void uplink_check(struct local_vip *v)
{
	uint64_t now = env_now(v->all->env);
	struct uplink *u = &v->uplink;
	char dev[IF_NAMESIZE] = "";

	if (u->routers.interface != (unsigned int)u->address.index) {
		echo_close(&u->routers);
		u->routers = (struct echo){ .env = v->all->agent->env,
					    .answered = router_answers,
					    .routers_changed = routers_changed,
					    .ctx = v };
		if (u->router_known)
			routers_changed(v);
		u->routers.interface = echo_open(&u->routers) ? 0 : (unsigned int)u->address.index;
	}
	if_indextoname((unsigned int)u->address.index, dev);
	if (!host_link_works(&v->all->host, u->address.index))
		FAULT(u, "the link of %s is down", dev);
	else if (u->router_known && u->unanswered >= UNANSWERED_MAX)
		FAULT(u, "the router on %s does not respond", dev);
	if (now < u->probe_ns)
		return;
	u->probe_ns = now + ROUTER_NS * 3 / 4;
	u->unanswered++;
	echo_ask(&u->routers, NULL);
}

static void address_claimed(void *ctx)
{
	struct local_vip *v = ctx;

	dserver_address_answers(v->all->core, &v->addr);
}

static void beacon_received(void *ctx, struct bytes msg)
{
	dserver_beacon_recv(((struct local_vip *)ctx)->all->core, msg);
}

static void uplink_listen(struct local_vip *v)
{
	struct uplink *u = &v->uplink;
	struct vips *all = v->all;
	int index = u->address.index, err;

	if (u->lan.index != index || !xos_addr_eq(&u->lan.addr, &u->address.addr)) {
		lan_close(&u->lan);
		u->lan = (struct lan){ .env = all->agent->env,
				       .key = all->lan_key,
				       .addr = u->address.addr,
				       .index = index,
				       .claimed = address_claimed,
				       .beacon = beacon_received,
				       .ctx = v };
	}
	if (!u->lan.frames.poll && host_link_is_lan(&all->host, index)) {
		err = lan_open(&u->lan);
		if (err && err != -ENODEV && err != u->lan_error)
			log_say(ENV_WARN,
				"cannot watch vip %s for conflicts and beacons, will try again: %s",
				v->name, strerror(-err));
		u->lan_error = err;
	}
	/* Linux does not defend an address, so listening to announcements is not enough. */
	if (u->held && env_now(all->env) >= u->conflict_ns) {
		u->conflict_ns = env_now(all->env) + VIP_CONFLICT_NS;
		lan_probe(&u->lan);
	}
}

static uint32_t lease_s(const struct local_vip *v, const struct dserver_view *view)
{
	if (!view->roles.standby.port)
		return LONE_LEASE_S;
	return view->silent_ns < DSERVER_TAKEOVER_NS || view->isolated ? LEASE_S : LONE_LEASE_S;
}

static void uplink_hold(struct local_vip *v)
{
	const struct dserver_view view = dserver_view(v->all->core, &v->addr);
	struct uplink *u = &v->uplink;
	bool present = host_find(&v->all->host, &u->address);
	bool hold = view.ours && (u->hold == UPLINK_HOLD || (u->hold == UPLINK_KEEP && present));
	const char *why = hold ? host_ensure(&v->all->host, &u->address, lease_s(v, &view)) : NULL;
	char text[XOS_ADDR_STR_MAX];
	int err;

	xos_addr_format(&u->address.addr, text);
	if (why)
		FAULT(u, "cannot add the address %s: %s", text, why);
	else if (hold != u->held)
		log_say(ENV_INFO, "%s %s", hold ? "took" : "gave up", text);
	u->held = hold && !why;
	if (!u->held || view.isolated || (present && !u->announce))
		return;
	u->announce -= u->announce > 0;
	err = front_announce(&u->address.addr, (unsigned int)u->address.index);
	if (err && host_link_works(&v->all->host, u->address.index))
		log_say(ENV_WARN, "cannot announce %s: %s", text, strerror(-err));
}

void addresses_sync(struct vips *all)
{
	const char *why = host_read(&all->host);
	struct local_vip *v;

	/* A dump that a change has interrupted is repeated in the next pass. */
	if (why) {
		log_say(ENV_DEBUG, "cannot list this machine's addresses: %s", why);
		all->host_ns = 0;
		return;
	}
	cds_list_for_each_entry(v, &all->list, node) {
		if (!local_serves(v))
			continue;
		v->address_error = ensure_loopback(v);
		*v->uplink.fault = 0;
		uplink_locate(v);
		uplink_publish(v);
		if (!v->uplink.address.index) {
			v->uplink.held = false;
			continue;
		}
		uplink_hold(v);
		uplink_listen(v);
		uplink_check(v);
	}
	why = host_sweep(&all->host);
	if (why)
		log_say(ENV_ERR, "cannot remove an address that is no longer needed: %s", why);
	else
		arp_restore(all);
}
