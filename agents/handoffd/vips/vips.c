// SPDX-License-Identifier: GPL-2.0-or-later
#include "local.h"

#include <errno.h>
#include <stdlib.h>

#include <common/daemon/log.h>

#define PASS_NS	    (250 * ENV_MS)
#define HOST_NS	    ENV_SEC
#define SITES_NS    (10 * ENV_SEC)
#define HANDOVER_NS (2 * ENV_SEC)

static struct local_vip *find(struct vips *all, const struct xos_addr *addr)
{
	struct local_vip *v;

	cds_list_for_each_entry(v, &all->list, node) {
		if (xos_addr_eq(&v->addr, addr))
			return v;
	}
	return NULL;
}

static void ensure(struct vips *all, const struct xos_addr *addr)
{
	struct local_vip *v = find(all, addr) ? NULL : calloc(1, sizeof(*v));

	if (!v)
		return;
	v->all = all;
	v->addr = *addr;
	xos_addr_format(addr, v->name);
	cds_list_add_tail(&v->node, &all->list);
}

static void stop_checks(struct local_vip *v)
{
	paths_close(v);
	local_health_close(v);
	site_relay_check_close(v);
	relayed_close(v);
	echo_close(&v->uplink.routers);
	lan_close(&v->uplink.lan);
	v->uplink = (struct uplink){ .hold = UPLINK_RELEASE };
}

static void destroy(struct local_vip *v)
{
	stop_checks(v);
	planner_destroy(v->planner);
	cds_list_del(&v->node);
	free(v);
}

static void read_entries(struct local_vip *v, const struct desired_state *s)
{
	const struct desired_entry *e = desired_find(s, VIP_KIND, v->name);

	v->spec_version = e && !vip_spec_decode(e->value, &v->spec) ? e->version : 0;
	if (!v->addr.port)
		sites_add_ports(v->all->sites, &v->addr, &v->spec);
	e = desired_find(s, VIP_PLACEMENT_KIND, v->name);
	v->placement_version = e ? e->version : 0;
	if (!e || vip_placement_decode(e->value, &v->placement))
		memset(&v->placement, 0, sizeof(v->placement));
	v->wanted = v->spec_version && v->placement.generation &&
		    vip_placement_find(&v->placement, &v->all->kernel->self);
}

static void join_or_leave(struct local_vip *v)
{
	const struct vip_placement *p = &v->placement;
	const struct dserver_roles roles = { p->generation, p->contact, p->standby };
	struct vips *all = v->all;

	v->join_error = v->wanted ? dserver_roles_set(all->core, &v->addr, &roles) : 0;
	if (v->wanted && !v->group && !v->join_error) {
		v->group = dserver_group(all->core, &v->addr);
		log_say(ENV_INFO, "this machine is a member of vip %s", v->name);
	} else if (!v->wanted && v->group && !dserver_vip_del(all->core, &v->addr)) {
		v->group = NULL;
		ways_forget(all->ways, &v->addr);
		stop_checks(v);
		log_say(ENV_INFO, "this machine has left vip %s", v->name);
	}
}

static void follow_desired(struct vips *all)
{
	const struct desired_state *s = desired_current(all->agent->desired);
	struct local_vip *v, *next;
	struct xos_addr addr;

	free(all->sites);
	all->sites = sites_read_served(s);
	desired_for_each(e, s, VIP_KIND) {
		if (!xos_addr_parse(e->name, 0, &addr) && vip_address_usable(&addr))
			ensure(all, &addr);
	}
	for (const struct file_vip *f = all->file.v; f < all->file.v + all->file.n; f++) {
		if (file_vip_pending(f, s))
			ensure(all, &f->addr);
	}
	cds_list_for_each_entry_safe(v, next, &all->list, node) {
		read_entries(v, s);
		file_vip_follow(v, s);
		join_or_leave(v);
		if (!v->spec_version && !v->group && !v->from_file)
			destroy(v);
	}
}

static void cleaned(void *ctx, int err, struct bytes why)
{
	struct vips *all = ctx;

	all->cleaning = false;
	all->sites_ns = 0;
}

void vips_store(struct vips *all, const char *kind, const char *name, struct bytes value)
{
	struct desired *d = all->agent->desired;
	const struct desired_entry *e = desired_find(desired_current(d), kind, name);
	const struct desired_change change = { .kind = kind,
					       .name = name,
					       .value = value,
					       .remove = !value.len,
					       .conditional = true,
					       .expected = e ? e->version : 0 };

	if (!all->cleaning && desired_fresh(d) && desired_change_alters(&change, e))
		all->cleaning = !desired_update(d, &all->cleanup, &change, 1);
}

/* A vip exists while it has sites, and a placement while it has a vip. */
static void maintain_entries(struct vips *all)
{
	const struct desired_state *s = desired_current(all->agent->desired);
	char name[XOS_ADDR_STR_MAX];
	struct xos_addr addr;

	sites_for_each(site, all->sites) {
		for (uint32_t i = 0; i < site->vips_n; i++) {
			if (!desired_find(s, VIP_KIND, vip_entry_name(&site->vips[i], name)))
				vips_store(all, VIP_KIND, name, site_bare_vip());
		}
	}
	desired_for_each(e, s, VIP_KIND) {
		if (bytes_eq(e->value, site_bare_vip()) && !xos_addr_parse(e->name, 0, &addr) &&
		    !sites_at(all->sites, &addr))
			vips_store(all, e->kind, e->name, bytes_str(""));
	}
	desired_for_each(e, s, VIP_PLACEMENT_KIND) {
		if (!desired_find(s, VIP_KIND, e->name))
			vips_store(all, e->kind, e->name, bytes_str(""));
	}
}

static void sync_machine(struct vips *all, uint64_t now)
{
	if (now >= all->host_ns) {
		all->host_ns = now + (cds_list_empty(&all->list) ? SITES_NS : HOST_NS);
		addresses_sync(all);
		if (kernel_prune(all->kernel, all->core) == -ENOENT) {
			log_say(ENV_ERR, "xos_handoff was unloaded; exiting, so that a restart "
					 "fills its tables again");
			env_uv_stop(all->agent->env, 1);
		}
	}
	if (site_checks_poll(all) || now >= all->sites_ns) {
		all->sites_ns = now + SITES_NS;
		sites_sync(all);
		maintain_entries(all);
		site_health_publish(all);
		site_checks_sweep(all);
		/* New checks get their intervals. */
		site_checks_poll(all);
	}
}

static bool awaits_standby(struct vips *all)
{
	struct local_vip *v;

	cds_list_for_each_entry(v, &all->list, node) {
		struct dserver_view view;

		if (v->from_file || !local_serves(v) || !(v->group->self_contact || v->uplink.held))
			continue;
		view = dserver_view(all->core, &v->addr);
		if (view.roles.standby.port && view.silent_ns < DSERVER_TAKEOVER_NS)
			return true;
	}
	return false;
}

static void pass(void *ctx)
{
	struct vips *all = ctx;
	uint64_t now = env_now(all->env);
	struct local_vip *v;

	env_timer_set(all->env, &all->timer, PASS_NS);
	if (desired_fresh(all->agent->desired))
		all->fresh_ns = now;
	follow_desired(all);
	sync_machine(all, now);
	cds_list_for_each_entry(v, &all->list, node) {
		/* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): destroy() unlinks what it frees */
		if (local_serves(v)) {
			local_health_update(v);
			paths_probe(v);
			if (!dserver_drain(all->core, &v->addr)->on)
				relayed_close(v);
		}
		if (v->spec_version)
			local_plan(v);
	}
	problems_report(all);
	if (all->stop_ns && (now >= all->stop_ns || !awaits_standby(all)))
		env_uv_stop(all->agent->env, 0);
}

static void pass_soon(struct vips *all)
{
	all->host_ns = 0;
	env_timer_set(all->env, &all->timer, 0);
}

static void desired_changed(void *ctx)
{
	struct vips *all = ctx;

	all->sites_ns = 0;
	pass_soon(all);
}

void vips_front(struct vips *all, const struct xos_addr *vip, bool on)
{
	enum uplink_hold hold = on ? UPLINK_HOLD : UPLINK_RELEASE;
	struct local_vip *v = find(all, vip);

	if (!v)
		return;
	if (v->uplink.hold != hold)
		pass_soon(all);
	if (on)
		v->uplink.announce = v->uplink.hold == hold ? 1 : 3;
	v->uplink.hold = hold;
}

void vips_beacon(struct vips *all, const struct xos_addr *vip, struct bytes msg)
{
	lan_send(&find(all, vip)->uplink.lan, msg);
}

void vips_locate(struct vips *all, const struct xos_addr *vip)
{
	struct uplink *u = &find(all, vip)->uplink;

	lan_probe(&u->lan);
	echo_ask(&u->routers, NULL);
}

void vips_relayed(struct vips *all, const struct xos_addr *vip, bool close,
		  struct dserver_drain *drain)
{
	struct local_vip *v = find(all, vip);

	/* A vip of one port has no proxy. */
	if (v && !vip->port)
		relayed_count(v, close, drain);
}

bool vips_broken(struct vips *all, const struct xos_addr *vip)
{
	const struct local_vip *v = find(all, vip);

	return v && v->broken;
}

void vips_open(struct vips *all)
{
	all->env = env_uv_env(all->agent->env);
	all->fresh_ns = env_now(all->env);
	all->timer = (struct env_timer){ .fire = pass, .ctx = all };
	all->cleanup.done = cleaned;
	all->cleanup.ctx = all;
	all->watch = (struct desired_watch){ .changed = desired_changed,
					     .busy = problems_busy,
					     .ctx = all };
	CDS_INIT_LIST_HEAD(&all->list);
	CDS_INIT_LIST_HEAD(&all->site_checks);
	CDS_INIT_LIST_HEAD(&all->probes);
	desired_watch(all->agent->desired, &all->watch);
	/* The first pass precedes the first heartbeats, which carry its results. */
	pass_soon(all);
	file_vips_open(all);
	follow_desired(all);
	/* Servers that start after this agent can bind to the vips. */
	addresses_sync(all);
}

void vips_hand_over(struct vips *all)
{
	if (!awaits_standby(all))
		return;
	all->stop_ns = env_now(all->env) + HANDOVER_NS;
	pass_soon(all);
	env_uv_run(all->agent->env);
}

void vips_close(struct vips *all)
{
	struct local_vip *v, *next;

	if (!all->env)
		return;
	cds_list_for_each_entry_safe(v, next, &all->list, node)
		destroy(v);
	env_timer_cancel(all->env, &all->timer);
	site_checks_sweep(all);
	probes_close(all);
	desired_unwatch(&all->watch);
	desired_update_cancel(&all->cleanup);
	desired_update_cancel(&all->file.update);
	host_close(&all->host);
	free(all->sites);
}
