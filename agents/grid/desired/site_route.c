// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A frontd of 0.4.0 may still be draining when the grid has reached level 4. To it, a site that it
 * would serve wrongly looks like a missing program, so it responds with 503.
 */
#include "site_route.h"

#include <stdio.h>

int site_route_encode(const struct site *s, const struct site_route *r, bool has_paths,
		      struct buf *out)
{
	uint8_t memory[WIRE_VIP_SITE_SIZE_MAX];
	struct buf entry = buf_of(memory, sizeof(memory));
	struct wire_vip_route m = { .host = bytes_str(s->name),
				    .others = r->others,
				    .redirect = r->elsewhere,
				    .chains = r->chains };
	int err = 0;

	if (r->elsewhere) {
		m.down = r->excluded;
	} else if (has_paths || site_has_rules(s)) {
		err = site_encode(s, &entry);
		m.site = buf_bytes(&entry);
		m.failing = r->failing;
		m.down = m.has_site = m.has_failing = true;
	} else {
		m.server = s->servers[0];
		m.has_server = s->servers_n;
		m.down = r->failing;
	}
	return err ?: wire_set_encode(&wire_vip_route_set, &m, out);
}

int site_route_decode(struct bytes in, struct site *s, struct site_route *r)
{
	char name[SITE_NAME_SIZE];
	struct wire_vip_route m;
	int err = wire_set_decode(&wire_vip_route_set, in, &m);

	if (err)
		return err;
	snprintf(name, sizeof(name), "%.*s", (int)m.host.len, m.host.data);
	*r = (struct site_route){ .failing = m.has_site ? m.failing : m.down,
				  .others = m.others,
				  .elsewhere = m.redirect,
				  .excluded = m.redirect && m.down,
				  .chains = m.chains };
	if (m.has_site)
		return site_decode(name, m.site, s);
	/* Only vnoded needs the name of a program. */
	*s = (struct site){ .servers_n = m.has_server,
			    .servers = { m.server },
			    .program = bytes_str(m.has_server ? "" : "?"),
			    .of_port = site_names_port(m.host) };
	memcpy(s->name, name, m.host.len);
	return 0;
}
