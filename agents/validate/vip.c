// SPDX-License-Identifier: GPL-2.0-or-later
#include "vip.h"

#include <net/if.h>

#include <common/daemon/conf/text.h>
#include <common/net/resolve.h>
#include <frontd/frontd.h>
#include <grid/desired/site_match.h>
#include <handoffd/check.h>

/* A user's lines for the section [front]. Return: NULL, or what is wrong, perhaps in @reason. */
static const char *check_options(struct bytes lines, char reason[CONFIG_REASON_MAX])
{
	struct frontd_config c = { .port = 0 };

	if (config_load_section(frontd_options, "front", lines, &c, reason))
		return reason;
	return *c.vip || *c.server || c.port || c.tls_port ?
		       "the vip, its ports and the server cannot be set in this way" :
		       NULL;
}

static void validate_port(const struct xos_addr *addr, const struct wire_vip_port *p,
			  struct refusal *why)
{
	char reason[CONFIG_REASON_MAX];
	const char *wrong = p->options.len ? check_options(p->options, reason) : NULL;

	if (!p->has_server && !p->sites && (p->tls || p->options.len))
		refuse(why, -EINVAL,
		       "port %u: a certificate or an option needs \"server HOST:PORT\"", p->port);
	if (p->has_server && (!p->server.port || !memcmp(p->server.ip, addr->ip, 16)))
		refuse(why, -EINVAL,
		       "server: give each member's own server with its port, such as 127.0.0.1:8080");
	if (wrong)
		refuse(why, -EINVAL, "option: %s", wrong);
}

/* The agents cannot wait for DNS. */
static void validate_check(struct bytes check, struct refusal *why)
{
	char text[CONFIG_TEXT_MAX];
	struct check_url url;
	struct xos_addr addr;
	const char *wrong;

	snprintf(text, sizeof(text), "%.*s", (int)check.len, check.data);
	wrong = check_url_parse(text, &url);
	if (!wrong && xos_addr_parse(url.host, 0, &addr))
		wrong = "needs a numeric address, such as 127.0.0.1";
	if (wrong)
		refuse(why, -EINVAL, "check: the URL %s", wrong);
}

static bool same_ip(const struct xos_addr *a, const struct xos_addr *b)
{
	return !memcmp(a->ip, b->ip, sizeof(a->ip));
}

/* Imported vips of one port may share their address, but no new vip joins them. */
static bool collide(const struct xos_addr *addr, const struct vip_spec *spec, bool is_new,
		    const struct desired_entry *e)
{
	struct vip_spec other;
	struct xos_addr at;

	if (xos_addr_parse(e->name, 0, &at) || xos_addr_eq(addr, &at) ||
	    vip_spec_decode(e->value, &other))
		return false;
	if (same_ip(addr, &at))
		return is_new;
	return same_ip(vip_announced(addr, spec), vip_announced(&at, &other));
}

int vip_check(const struct xos_addr *addr, const struct vip_spec *spec,
	      const struct desired_state *s, bool is_new, struct refusal *why)
{
	const struct xos_addr *announced = vip_announced(addr, spec);
	char name[XOS_ADDR_STR_MAX];

	if (spec->check.len)
		validate_check(spec->check, why);
	for (uint32_t i = 0; i < spec->ports_n; i++)
		validate_port(addr, &spec->ports[i], why);
	xos_addr_format(addr, name);
	if (addr->port && (spec->ports_n != 1 || spec->ports->port != addr->port ||
			   spec->ports->has_server || spec->ports->sites))
		refuse(why, -EDOM,
		       "vip %s has only port %u, without \"server\"; for more, delete it and "
		       "add a new vip",
		       name, addr->port);
	if (!vip_address_usable(addr))
		refuse(why, -EINVAL, "%s cannot be a vip; give a unicast address of your network",
		       name);
	if (!vip_address_usable(announced) || spec->via.port ||
	    resolve_is_v4(announced) != resolve_is_v4(addr))
		refuse(why, -EINVAL, "via: give a unicast address of the same family as %s", name);
	if (spec->dev.len >= IF_NAMESIZE || bytes_eq(spec->dev, bytes_str("lo")))
		refuse(why, -EINVAL, "dev: give the name of a network interface");
	desired_for_each(e, s, VIP_KIND) {
		if (collide(addr, spec, is_new, e))
			refuse(why, -EDOM,
			       "vip %s uses that address already; each vip needs its own", e->name);
	}
	return why->err;
}

int site_claim_ports(const struct site *s, const struct xos_addr *vip, struct vip_spec *spec,
		     struct refusal *why)
{
	uint16_t port = site_add_ports(s, vip, spec);
	const char *wrong = "the vip has too many ports";
	char name[XOS_ADDR_STR_MAX];

	if (!port)
		return 0;
	for (const struct wire_vip_port *p = spec->ports; p < spec->ports + spec->ports_n; p++) {
		if (p->port == port && !p->sites && !p->has_server)
			wrong = "the port has no proxy";
		else if (p->port == port)
			wrong = p->tls ? "the port has HTTPS, not HTTP" :
					 "the port has HTTP, not HTTPS";
	}
	return refuse(why, -EDOM,
		      "site %s cannot have port %u of vip %s: %s; see \"xosctl vip show\"", s->name,
		      port, xos_addr_format(vip, name), wrong);
}

int sites_check_loops(const struct sites *all, struct refusal *why)
{
	for (const struct site *s = nullptr; !why->err && (s = sites_redirect_loop(all, s));)
		refuse(why, -EDOM,
		       "redirect: site %s would send clients in a loop, through %.*s and back",
		       s->name, (int)s->redirect.len, s->redirect.data);
	return why->err;
}
