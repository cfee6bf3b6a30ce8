// SPDX-License-Identifier: GPL-2.0-or-later
/* The table of sites on the page of a vip. */
#include "console.h"

#include <grid/desired/sites.h>

static void put_backend(FILE *f, const struct site *s)
{
	char addr[XOS_ADDR_STR_MAX];

	if (s->program.len) {
		html_link_cell(f, LINK_TO_VNODE, s->program);
		return;
	}
	fputs("<td>", f);
	for (uint32_t i = 0; i < s->servers_n; i++)
		html_element(f, "div", "", "%s", xos_addr_format(&s->servers[i], addr));
	if (s->redirect.len)
		html_element(f, "div", "", "redirect to %.*s", BYTES_ARG(s->redirect));
	fputs("</td>", f);
}

/* Only administrators see the allowed addresses and the values of headers. */
static void put_rules(FILE *f, const struct site *s, bool admin)
{
	struct bytes rest = s->headers, name, value;

	fputs("<td class=\"wrap\">", f);
	if (s->allow.len)
		html_element(f, "div", "", "allow %.*s",
			     BYTES_ARG(admin ? s->allow : bytes_str("some addresses")));
	while (site_next_header(&rest, &name, &value))
		html_element(f, "div", "", "header %.*s%s%.*s", BYTES_ARG(name), admin ? ": " : "",
			     admin ? (int)value.len : 0, value.len ? (const char *)value.data : "");
	if (s->timeout_s)
		html_element(f, "div", "", "timeout %u s", s->timeout_s);
	if (s->connect_timeout_s)
		html_element(f, "div", "", "connect-timeout %u s", s->connect_timeout_s);
	fputs("</td>", f);
}

static void put_failures(FILE *f, const struct status_view *v, const struct site *s,
			 const struct vip_placement *p)
{
	fputs("<td class=\"wrap\">", f);
	for (const struct wire_vip_member *m = p->members; m < p->members + p->n; m++) {
		uint32_t healthy = site_healthy_at(v->desired, s, m);

		if (site_member_reports(m) && healthy != site_all_servers(s))
			html_element(f, "div", healthy ? "state warn" : "state bad", "%.*s%s",
				     BYTES_ARG(m->name), healthy ? " (some servers)" : "");
	}
	fputs("</td>", f);
}

void console_sites(FILE *f, const struct status_view *v, const struct sites *all)
{
	static const char *const heads[] = { "Site",	"Port",	    "Served by",
					     "Options", "Fails on", nullptr };
	const struct desired_entry *e = desired_find(v->desired, VIP_PLACEMENT_KIND, v->name);
	struct vip_placement placement;
	struct xos_addr addr;

	if (xos_addr_parse(v->name, 0, &addr) || addr.port || !sites_at(all, &addr))
		return;
	if (!e || vip_placement_decode(e->value, &placement))
		placement.n = 0;
	html_table_begin(f, "sites", "Sites", heads);
	sites_for_each(s, all) {
		if (!site_port(s, &addr))
			continue;
		fputs("<tr>", f);
		html_cell(f, "wrap", "%s", s->name);
		html_cell(f, "", "%u", site_port(s, &addr));
		put_backend(f, s);
		put_rules(f, s, v->admin);
		put_failures(f, v, s, &placement);
		fputs("</tr>\n", f);
	}
	html_table_end(f, nullptr);
}
