// SPDX-License-Identifier: GPL-2.0-or-later
#include "sites.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/net/http/head.h>

#include "claims.h"

/* The commas, the space and the terminator. */
constexpr size_t HEALTH_ITEM_SIZE = SITE_NAME_SIZE + XOS_ADDR_STR_MAX + 3;

static_assert(WIRE_VIP_SITE_SIZE_MAX <= WIRE_VIP_ROUTE_SITE_LEN_MAX);

char *site_host(const struct site *s, char out[SITE_NAME_SIZE])
{
	snprintf(out, SITE_NAME_SIZE, "%.*s", (int)(site_path(s) - s->name), s->name);
	return out;
}

bool site_has_rules(const struct site *s)
{
	return *site_path(s) || s->servers_n + (s->program.len > 0) != 1 || s->allow.len ||
	       s->headers.len || s->timeout_s || s->connect_timeout_s;
}

bool site_next_header(struct bytes *headers, struct bytes *name, struct bytes *value)
{
	struct bytes line = head_next_part(headers, '\n');

	*name = head_next_part(&line, '=');
	*value = line;
	return name->len;
}

int site_encode(const struct site *s, struct buf *out)
{
	struct wire_vip_site m = { .check = s->check, .has_rules = site_has_rules(s) };

	if (!*site_path(s)) {
		m.vips = (struct wire_addr_list){ .v = s->vips, .n = s->vips_n };
		m.acme = s->acme;
		m.certificates = s->certificates;
	}
	if (m.has_rules) {
		m.rules =
			(struct wire_vip_rules){ .servers = { .v = s->servers, .n = s->servers_n },
						 .program = s->program,
						 .redirect = s->redirect,
						 .allow = s->allow,
						 .headers = s->headers,
						 .timeout_s = s->timeout_s,
						 .connect_timeout_s = s->connect_timeout_s };
	} else {
		m.server = s->servers[0];
		m.has_server = s->servers_n;
		m.program = s->program;
	}
	return wire_vip_site_encode(&m, out);
}

static void take_rules(struct site *s, const struct wire_vip_rules *m)
{
	s->servers_n = m->servers.n;
	for (size_t i = 0, pos = 0; i < s->servers_n; i++)
		wire_addr_list_next(&m->servers, &pos, &s->servers[i]);
	s->program = m->program;
	s->redirect = m->redirect;
	s->allow = m->allow;
	s->headers = m->headers;
	s->timeout_s = m->timeout_s;
	s->connect_timeout_s = m->connect_timeout_s;
}

int site_decode(const char *name, struct bytes value, struct site *out)
{
	struct wire_vip_site m;
	int err = wire_vip_site_decode(value, &m);

	if (err)
		return err;
	*out = (struct site){ .vips_n = m.vips.n,
			      .servers_n = m.has_server,
			      .servers = { m.server },
			      .program = m.program,
			      .check = m.check,
			      .acme = m.acme,
			      .certificates = m.certificates };
	snprintf(out->name, sizeof(out->name), "%s", name);
	for (size_t i = 0, pos = 0; i < out->vips_n; i++)
		wire_addr_list_next(&m.vips, &pos, &out->vips[i]);
	if (m.has_rules)
		take_rules(out, &m.rules);
	return 0;
}

static void follow_host(struct site *path, const struct site *host)
{
	path->vips_n = host->vips_n;
	memcpy(path->vips, host->vips, sizeof(path->vips));
	path->acme = host->acme;
	path->certificates = host->certificates;
}

bool site_of_program(struct bytes program, const struct xos_addr *vip, struct bytes *names,
		     struct site *out)
{
	const uint8_t *comma = names->len ? memchr(names->data, ',', names->len) : NULL;
	size_t len = comma ? (size_t)(comma - names->data) : names->len;

	if (!len || len >= sizeof(out->name))
		return false;
	*out = (struct site){
		.vips_n = 1, .vips = { *vip }, .program = program, .acme = true, .claimed = true
	};
	memcpy(out->name, names->data, len);
	len += comma != NULL;
	*names = bytes_of(names->data + len, names->len - len);
	return true;
}

static bool find_own(const struct desired_state *state, const char *name, struct site *out)
{
	const struct desired_entry *own = desired_find(state, SITE_KIND, name);
	struct wire_prog_claim c;

	if (own)
		return !site_decode(name, own->value, out);
	desired_for_each(e, state, CLAIM_KIND) {
		if (!memmem(e->value.data, e->value.len, name, strlen(name)) ||
		    !claim_find(state, e->name, &c))
			continue;
		while (site_of_program(bytes_str(e->name), &c.vip, &c.https, out)) {
			if (!strcmp(out->name, name))
				return true;
		}
	}
	return false;
}

bool site_find(const struct desired_state *state, const char *name, struct site *out)
{
	char host_name[SITE_NAME_SIZE];
	struct site host;

	if (!find_own(state, name, out))
		return false;
	if (*site_path(out) && find_own(state, site_host(out, host_name), &host))
		follow_host(out, &host);
	return true;
}

bool site_wildcard(const struct desired_state *state, const struct site *s, struct site *out)
{
	char name[SITE_NAME_SIZE + 1], host[SITE_NAME_SIZE];

	snprintf(name, sizeof(name), "*%s", strchr(site_host(s, host), '.') ?: "");
	return *s->name != '*' && site_find(state, name, out);
}

/* The first site whose name is not below @name; may be the end. */
static const struct site *lower_bound(const struct sites *all, const char *name)
{
	uint32_t low = 0, high = all->n;

	while (low < high) {
		uint32_t middle = low + (high - low) / 2;

		if (strcmp(all->v[middle].name, name) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return all->v + low;
}

const struct site *sites_find(const struct sites *all, const char *name)
{
	const struct site *s = lower_bound(all, name);

	return s < all->v + all->n && !strcmp(s->name, name) ? s : NULL;
}

struct site_range sites_paths(const struct sites *all, const char *host)
{
	char name[SITE_NAME_SIZE + 1], *end = name + strlen(host);
	struct site_range r;

	memcpy(name, host, (size_t)(end - name));
	memcpy(end, "/", sizeof("/"));
	r.first = lower_bound(all, name);
	++*end;
	r.end = lower_bound(all, name);
	return r;
}

/* The entries arrive in order, so the search begins at the end. */
static struct sites *insert(struct sites *all, const struct site *s)
{
	uint32_t at = all->n;

	while (at && strcmp(all->v[at - 1].name, s->name) > 0)
		at--;
	if (at && !strcmp(all->v[at - 1].name, s->name))
		return all;
	if (!(all->n & (all->n + 1)))
		all = realloc(all, sizeof(*all) + (2 * all->n + 1) * sizeof(*s));
	xassert(all);
	memmove(&all->v[at + 1], &all->v[at], (all->n++ - at) * sizeof(*s));
	all->v[at] = *s;
	return all;
}

struct sites *sites_read(const struct desired_state *state)
{
	struct sites *all = calloc(1, sizeof(*all));
	struct wire_prog_claim c;
	struct site s;

	xassert(all);
	desired_for_each(e, state, SITE_KIND) {
		if (!site_decode(e->name, e->value, &s))
			all = insert(all, &s);
	}
	desired_for_each(e, state, CLAIM_KIND) {
		if (!claim_find(state, e->name, &c))
			continue;
		while (site_of_program(bytes_str(e->name), &c.vip, &c.https, &s))
			all = insert(all, &s);
	}
	for (struct site *path = all->v; path < all->v + all->n; path++) {
		const struct site *host =
			*site_path(path) ? sites_find(all, site_host(path, s.name)) : NULL;

		if (host)
			follow_host(path, host);
	}
	return all;
}

uint32_t sites_of_ports(const struct desired_entry *vip, struct site out[VIP_PORTS_MAX])
{
	struct vip_spec spec;
	struct xos_addr at;
	uint32_t n = 0;

	if (xos_addr_parse(vip->name, 0, &at) || vip_spec_decode(vip->value, &spec))
		return 0;
	for (const struct wire_vip_port *p = spec.ports; p < spec.ports + spec.ports_n; p++) {
		if (!p->has_server)
			continue;
		at.port = p->port;
		out[n] = (struct site){ .vips_n = 1,
					.vips = { at },
					.servers_n = 1,
					.servers = { p->server },
					.of_port = true };
		xos_addr_format(&at, out[n++].name);
	}
	return n;
}

struct sites *sites_read_served(const struct desired_state *state)
{
	struct sites *all = sites_read(state);
	struct site ports[VIP_PORTS_MAX];

	desired_for_each(e, state, VIP_KIND) {
		for (uint32_t i = sites_of_ports(e, ports); i--;)
			all = insert(all, &ports[i]);
	}
	return all;
}

uint16_t site_port(const struct site *s, const struct xos_addr *vip)
{
	uint16_t usual = s->acme || s->certificates ? SITE_HTTPS_PORT : SITE_HTTP_PORT;

	for (uint32_t i = 0; i < s->vips_n; i++) {
		if (!memcmp(s->vips[i].ip, vip->ip, sizeof(vip->ip)))
			return s->vips[i].port ?: usual;
	}
	return 0;
}

bool site_tls(const struct site *s, const struct xos_addr *vip)
{
	return s->acme || s->certificates || site_port(s, vip) == SITE_HTTPS_PORT;
}

static bool port_has_certificate(const struct desired_state *state, const struct xos_addr *at)
{
	char name[XOS_ADDR_STR_MAX];
	const struct desired_entry *e = desired_find(state, VIP_KIND, vip_entry_name(at, name));
	struct vip_spec spec;

	if (!e || vip_spec_decode(e->value, &spec))
		return false;
	for (uint32_t i = 0; i < spec.ports_n; i++) {
		if (spec.ports[i].port == at->port)
			return spec.ports[i].tls;
	}
	return false;
}

bool site_lacks_certificate(const struct desired_state *state, const struct site *s)
{
	struct site w;

	for (uint32_t i = 0; !s->acme && !s->certificates && i < s->vips_n; i++) {
		const struct xos_addr *at = &s->vips[i];

		if (site_tls(s, at) && !port_has_certificate(state, at) &&
		    !(site_wildcard(state, s, &w) && w.certificates &&
		      site_port(&w, at) == at->port))
			return true;
	}
	return false;
}

/* Without @server, the item stands for all of them. */
static struct bytes health_item(const struct site *s, const struct xos_addr *server,
				char out[HEALTH_ITEM_SIZE])
{
	char address[XOS_ADDR_STR_MAX];

	snprintf(out, HEALTH_ITEM_SIZE, ",%s%s%s,", s->name, server ? " " : "",
		 server ? xos_addr_format(server, address) : "");
	return bytes_str(out);
}

void site_health_append(struct buf *value, const struct site *s, uint32_t failing)
{
	bool all = failing == site_all_servers(s);
	char memory[HEALTH_ITEM_SIZE];

	for (uint32_t i = 0; i < (all ? 1 : s->servers_n); i++) {
		struct bytes item = health_item(s, all ? NULL : &s->servers[i], memory);

		if (failing >> i & 1)
			buf_append(value, item.data, item.len);
	}
}

static bool is_listed(const struct desired_entry *health, const struct site *s,
		      const struct xos_addr *server)
{
	char memory[HEALTH_ITEM_SIZE];
	struct bytes item = health_item(s, server, memory);

	return memmem(health->value.data, health->value.len, item.data, item.len);
}

uint32_t site_healthy_at(const struct desired_state *state, const struct site *s,
			 const struct wire_vip_member *m)
{
	char member[XOS_ADDR_STR_MAX];
	const struct desired_entry *e =
		desired_find(state, SITE_HEALTH_KIND, xos_addr_format(&m->addr, member));
	uint32_t healthy = site_all_servers(s);

	if (!site_member_reports(m) || (e && is_listed(e, s, NULL)))
		return 0;
	for (uint32_t i = 0; e && i < s->servers_n; i++) {
		if (is_listed(e, s, &s->servers[i]))
			healthy &= ~(1U << i);
	}
	return healthy;
}

const struct site *sites_at(const struct sites *all, const struct xos_addr *vip)
{
	sites_for_each(s, all) {
		if (site_port(s, vip))
			return s;
	}
	return NULL;
}

static bool add_port(struct vip_spec *spec, uint16_t port, bool tls)
{
	for (struct wire_vip_port *p = spec->ports; p < spec->ports + spec->ports_n; p++) {
		if (p->port != port)
			continue;
		p->tls |= p->sites && port == SITE_HTTPS_PORT;
		p->sites |= p->has_server && p->tls == tls;
		return p->sites && p->tls == tls;
	}
	if (spec->ports_n == VIP_PORTS_MAX)
		return false;
	spec->ports[spec->ports_n++] =
		(struct wire_vip_port){ .port = port, .tls = tls, .sites = true };
	return true;
}

uint16_t site_add_ports(const struct site *s, const struct xos_addr *vip, struct vip_spec *spec)
{
	uint16_t port = *site_path(s) ? 0 : site_port(s, vip);

	if (!port || !add_port(spec, port, site_tls(s, vip)))
		return port;
	/* A site can do without the redirect, but not without the challenges of ACME. */
	return site_tls(s, vip) && !add_port(spec, SITE_HTTP_PORT, false) && s->acme ?
		       SITE_HTTP_PORT :
		       0;
}

void sites_add_ports(const struct sites *all, const struct xos_addr *vip, struct vip_spec *spec)
{
	/* Also before its first site, port 443 has HTTPS. */
	for (struct wire_vip_port *p = spec->ports; p < spec->ports + spec->ports_n; p++)
		p->tls |= p->sites && p->port == SITE_HTTPS_PORT;
	sites_for_each(s, all) {
		if (!s->of_port)
			site_add_ports(s, vip, spec);
	}
}

struct bytes site_bare_vip(void)
{
	static uint8_t memory[128];
	struct buf b = buf_of(memory, sizeof(memory));
	int err = wire_vip_spec_encode(&(struct wire_vip_spec){ .members = 0 }, &b);

	xassert(!err);
	return buf_bytes(&b);
}
