// SPDX-License-Identifier: GPL-2.0-or-later
/* What this member reports to its contact node, and how a contact node reads such reports. */
#include "local.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include <common/base/crc32c.h>
#include <dserver/grid/leaderless.h>
#include <handoffd/conns.h>

/* A contact node that cannot follow the desired state for this long yields to one that can. */
#define STALE_NS (15 * ENV_SEC)

struct vip_check {
	char url[CONFIG_TEXT_MAX];
	struct checks checks;
};

void local_health_close(struct local_vip *v)
{
	if (v->check)
		checks_close(&v->check->checks);
	free(v->check);
	v->check = NULL;
}

static bool own_check_fails(struct local_vip *v)
{
	const struct checks *model = v->all->checks;
	struct vip_check *c = v->check;

	if (!c || !bytes_eq(bytes_str(c->url), v->spec.check)) {
		local_health_close(v);
		c = v->check = v->spec.check.len ? calloc(1, sizeof(*c)) : NULL;
		if (!c)
			return false;
		memcpy(c->url, v->spec.check.data, v->spec.check.len);
		c->checks.env = model->env;
		checks_add(&c->checks, c->url);
	}
	c->checks.interval_ns = model->interval_ns;
	c->checks.timeout_ns = model->timeout_ns;
	c->checks.fall = model->fall;
	return !c->checks.n || checks_failing(&c->checks);
}

/* These checks count for all ports. */
static void checks_report(struct local_vip *v, struct group_health *health)
{
	bool fails = own_check_fails(v) || checks_failing(v->all->checks);

	if (fails != v->check_fails)
		v->all->sites_ns = 0;
	v->check_fails = fails;
	health->failing |= fails;
}

static uint32_t fitness(const struct local_vip *v)
{
	const struct vips *all = v->all;
	const struct wire_vip_member *self = vip_placement_find(&v->placement, &all->kernel->self);

	if (*v->uplink.fault || v->address_error)
		return WIRE_DS_FITNESS_NO_UPLINK;
	if (desired_drained(all->agent->desired) ||
	    (self &&
	     (self->leaving || all->stop_ns || env_now(all->env) - all->fresh_ns > STALE_NS)))
		return WIRE_DS_FITNESS_LEAVING;
	return WIRE_DS_FITNESS_FIT;
}

static bool is_leaderless(const struct vips *all, struct bytes program)
{
	char path[2 * AGENT_PATH_MAX];
	struct stat st;

	snprintf(path, sizeof(path), LEADERLESS_PATH, all->agent->config->run_dir,
		 crc32c(0, program.data, program.len));
	return !stat(path, &st) && labs(time(NULL) - st.st_mtime) <= LEADERLESS_VALID_S;
}

/* One plain server or one program with a leader is a reason to keep the address. */
static void programs_report(const struct local_vip *v, struct group_health *health)
{
	const struct bytes owner = v->spec.owner;
	bool leaderless = !owner.len || is_leaderless(v->all, owner);
	bool program = owner.len;

	health->no_quorum = !desired_fresh(v->all->agent->desired);
	for (uint32_t i = owner.len > 0; i < v->spec.ports_n; i++) {
		if (!v->spec.ports[i].sites || v->spec.ports[i].has_server)
			return;
	}
	sites_for_each(s, v->all->sites) {
		if (!site_port(s, &v->addr) || !site_forwards(s))
			continue;
		if (!s->program.len)
			return;
		program = true;
		leaderless = leaderless && is_leaderless(v->all, s->program);
	}
	health->program = program && v->spec.ports_n;
	health->leaderless = health->program && leaderless;
}

void local_port_down(struct group_health *health, uint16_t port)
{
	uint32_t n = 0;

	while (n < GROUP_SERVED_MAX - 1 && health->down[n] && health->down[n] != port)
		n++;
	health->down[n] = port;
}

/* A listener does not prove that frontd serves the port. */
static void proxies_report(struct local_vip *v, struct group_health *health)
{
	uint16_t taken[GROUP_SERVED_MAX] = { 0 };
	struct xos_addr at = v->addr;

	v->hung = 0;
	for (uint32_t i = 0, n = 0; i < GROUP_SERVED_MAX && health->served[i]; i++) {
		at.port = health->served[i];
		if (apps_hung(v->all->apps, &at))
			v->hung = at.port;
		else if (i < v->spec.ports_n && port_has_proxy(&v->spec.ports[i]) &&
			 group_health_listens(health, at.port) && apps_absent(v->all->apps, &at))
			taken[n++] = at.port;
		else
			continue;
		local_port_down(health, at.port);
	}
	if (memcmp(v->taken, taken, sizeof(taken)))
		v->all->sites_ns = 0;
	memcpy(v->taken, taken, sizeof(taken));
}

void local_health_update(struct local_vip *v)
{
	struct vips *all = v->all;
	const struct group_member *self = group_find_addr(v->group, &all->kernel->self);
	struct group_health health = {
		.failing = v->address_error || (v->uplink.address.index && *v->uplink.fault),
		.drain = desired_drained(all->agent->desired) || apps_draining(all->apps, &v->addr),
		.fitness = fitness(v),
	};

	checks_report(v, &health);
	site_health_report(v, &health);
	programs_report(v, &health);
	if (!self || self->weight) {
		conns_listening(&v->addr, &health);
		for (uint32_t i = 0; i < v->spec.ports_n; i++)
			health.served[i] = v->spec.ports[i].port;
		if (!health.served[0])
			kernel_served(all->kernel, &v->addr, &health);
	}
	proxies_report(v, &health);
	dserver_health_set(all->core, &v->addr, &health);
}

/* Has the member no listener on any port that it should serve? */
static bool all_closed(const struct group_health *h)
{
	for (uint32_t i = 0; i < GROUP_SERVED_MAX; i++) {
		if (group_health_listens(h, h->served[i]))
			return false;
	}
	return h->known && h->served[0];
}

uint16_t local_port_fault(const struct local_vip *v, const struct group_member *m)
{
	bool probed = paths_state(v, m->number) >= PATH_WORKS;
	const struct group_health *h = &m->health;

	if (m->life != WIRE_DS_MEMBER_LIFE_ALIVE || (m->unhealthy && !m->closed[0]))
		return 0;
	for (uint32_t i = 0; i < GROUP_SERVED_MAX; i++) {
		if (probed || (group_health_listens(h, h->served[i]) &&
			       !group_ports_have(h->down, h->served[i])))
			return h->down[0] ?: m->blocked[0] ?: m->closed[0];
	}
	return 0;
}

const char *local_member_fault(const struct local_vip *v, const struct group_member *m)
{
	enum path_state path = paths_state(v, m->number);

	if (m->life != WIRE_DS_MEMBER_LIFE_ALIVE)
		return "does not respond; check the machine and its handoffd";
	if (!m->weight)
		return NULL;
	if (m->health.failing && m->health.fitness == WIRE_DS_FITNESS_NO_UPLINK)
		return "has no working uplink; see \"xosctl status\" there";
	if (m->health.failing || m->health.down[0])
		return "fails its health check; check its server or proxy";
	if (path == PATH_SILENT && m->contact)
		return "does not answer on its uplink; check its firewall";
	if (path == PATH_SILENT)
		return "does not answer through the tunnel; check the firewalls, rp_filter and IPsec";
	/* A port that is redirected to a container works without a listener. */
	if (m->unhealthy || path == PATH_REFUSED || (path != PATH_WORKS && all_closed(&m->health)))
		return "has no listener at the vip; start its server";
	return NULL;
}
