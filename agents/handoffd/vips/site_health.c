// SPDX-License-Identifier: GPL-2.0-or-later
/* Checks the servers of this member's sites, and tells the other members which ones fail. */
#include "local.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/env/level.h>
#include <grid/desired/site_files.h>
#include <grid/desired/vnode_spec.h>

/* With many checks, the interval grows to this much for each. */
#define SPACING_NS	(5 * ENV_MS)
/* Intervals of a second are counted, so that a pause of the whole machine counts as one. */
#define RELAY_WAITS_MAX 5

/* Sites without a path share the check of their server; then @host is empty. */
struct site_check {
	struct cds_list_head node;
	char url[CONFIG_TEXT_MAX];
	char host[SITE_NAME_SIZE];
	struct checks checks;
	bool used;
	bool failing;
};

/* Release 0.4.0 relays nothing to the server of a port, and deletes the entries that name one. */
bool site_shared(const struct vips *all, const struct site *s)
{
	return !s->of_port || feature_level_reached(all->env, FEATURE_LEVEL_0_5);
}

/* The checks of a vip are to the servers of its ports what "check" is to a site. */
static bool vip_check_fails(const struct vips *all, const struct site *s)
{
	const struct local_vip *v;

	cds_list_for_each_entry(v, &all->list, node) {
		if (v->check_fails && site_port(s, &v->addr))
			return true;
	}
	return false;
}

/* Sites are looked up in the same order each time, so the next one is at the head of the list. */
static bool server_failing(struct vips *all, const struct site *s, const struct xos_addr *addr)
{
	char url[CONFIG_TEXT_MAX], server[XOS_ADDR_STR_MAX], host[SITE_NAME_SIZE] = "";
	struct site_check *c;

	if (s->check.len)
		site_host(s, host);
	snprintf(url, sizeof(url), "%s://%s%.*s", s->check.len ? "http" : "tcp",
		 xos_addr_format(addr, server), (int)s->check.len, s->check.data);
	cds_list_for_each_entry(c, &all->site_checks, node) {
		if (strcmp(c->host, host) || strcmp(c->url, url))
			continue;
		cds_list_del(&c->node);
		cds_list_add_tail(&c->node, &all->site_checks);
		c->used = true;
		return c->failing || (s->of_port && vip_check_fails(all, s));
	}
	c = calloc(1, sizeof(*c));
	xassert(c);
	memcpy(c->url, url, sizeof(url));
	memcpy(c->host, host, strlen(host));
	c->used = true;
	c->checks.env = all->checks->env;
	c->checks.host = c->host + (*host == '*' ? strlen("*.") : 0);
	checks_add(&c->checks, c->url);
	cds_list_add_tail(&c->node, &all->site_checks);
	return false;
}

uint32_t site_failing(struct vips *all, const struct site *s)
{
	char name[DESIRED_NAME_MAX + 1];
	uint32_t failing = 0;

	if (s->program.len) {
		snprintf(name, sizeof(name), "%.*s", (int)s->program.len, s->program.data);
		return !desired_find(desired_current(all->agent->desired), VNODE_KIND, name);
	}
	for (uint32_t i = 0; i < s->servers_n; i++)
		failing |= (uint32_t)server_failing(all, s, &s->servers[i]) << i;
	return failing;
}

void site_checks_sweep(struct vips *all)
{
	struct site_check *c, *next;

	cds_list_for_each_entry_safe(c, next, &all->site_checks, node) {
		if (c->used) {
			c->used = false;
			continue;
		}
		checks_close(&c->checks);
		cds_list_del(&c->node);
		free(c);
	}
}

bool site_checks_poll(struct vips *all)
{
	struct site_check *c;
	bool changed = false;
	uint64_t n = 0;

	cds_list_for_each_entry(c, &all->site_checks, node)
		n++;
	cds_list_for_each_entry(c, &all->site_checks, node) {
		c->checks.interval_ns = max_u64(all->checks->interval_ns, n * SPACING_NS);
		c->checks.timeout_ns = all->checks->timeout_ns;
		c->checks.fall = all->checks->fall;
		changed |= c->failing != checks_failing(&c->checks);
		c->failing = checks_failing(&c->checks);
	}
	return changed;
}

static uint32_t failing_here(struct vips *all, const struct site *s)
{
	const struct local_vip *v;
	bool served = false;

	cds_list_for_each_entry(v, &all->list, node) {
		uint16_t port = local_serves(v) ? site_port(s, &v->addr) : 0;

		if (port && group_ports_have(v->taken, port))
			return site_all_servers(s);
		served |= port != 0;
	}
	return served ? site_failing(all, s) : 0;
}

/* Does @e name an existing site, at a vip of which its machine is a member? */
static bool entry_applies(struct vips *all, const struct desired_entry *e)
{
	struct wire_vip_member m = { .state = WIRE_VIP_STATE_SERVING };
	const struct local_vip *v;

	if (xos_addr_parse(e->name, 0, &m.addr))
		return false;
	cds_list_for_each_entry(v, &all->list, node) {
		sites_for_each(s, all->sites) {
			if (site_port(s, &v->addr) && vip_placement_find(&v->placement, &m.addr) &&
			    site_healthy_at(desired_current(all->agent->desired), s, &m) !=
				    site_all_servers(s))
				return true;
		}
	}
	return false;
}

void site_health_publish(struct vips *all)
{
	static uint8_t memory[DESIRED_VALUE_MAX / 2];
	struct buf names = buf_of(memory, sizeof(memory));
	char self[XOS_ADDR_STR_MAX];

	/* If a name does not fit, the other members try this one in vain. */
	sites_for_each(s, all->sites) {
		if (site_shared(all, s))
			site_health_append(&names, s, failing_here(all, s));
	}
	vips_store(all, SITE_HEALTH_KIND, xos_addr_format(&all->kernel->self, self),
		   buf_bytes(&names));
	/* A machine that is down or removed cannot delete its own entry. */
	desired_for_each(e, desired_current(all->agent->desired), SITE_HEALTH_KIND) {
		if (!entry_applies(all, e))
			vips_store(all, e->kind, e->name, bytes_str(""));
	}
}

void site_relay_check_close(struct local_vip *v)
{
	if (v->relay_waits)
		close(v->relay_fd);
	v->relay_waits = 0;
}

/* The kernel accepts connections for a hung vnoded, but only a running one closes them. */
static bool relay_responds(struct local_vip *v)
{
	uint64_t now = env_now(v->all->env);

	if (!v->relay_waits || recv(v->relay_fd, &(char){ 0 }, 1, 0) >= 0 || errno != EAGAIN) {
		site_relay_check_close(v);
		v->relay_fd = site_relay_connect(v->all->agent->config->run_dir);
		if (v->relay_fd < 0)
			return false;
		shutdown(v->relay_fd, SHUT_WR);
	}
	if (!v->relay_waits || now >= v->relay_ns) {
		v->relay_ns = now + ENV_SEC;
		v->relay_waits++;
	}
	return v->relay_waits <= RELAY_WAITS_MAX;
}

void site_health_report(struct local_vip *v, struct group_health *health)
{
	struct site_status *s = &v->sites;
	uint32_t down = s->failing & ~s->working;

	s->no_relay = s->relayed && !relay_responds(v);
	if (s->no_relay)
		down |= s->relayed;
	for (uint32_t i = 0; i < v->spec.ports_n; i++) {
		if (down >> i & 1)
			local_port_down(health, v->spec.ports[i].port);
	}
}
