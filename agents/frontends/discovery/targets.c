// SPDX-License-Identifier: GPL-2.0-or-later
#include "targets.h"

#include <jansson.h>
#include <stdlib.h>

#include <common/net/json_body.h>

static const struct scraped {
	const char *agent;
	const char *port[2];
} agents[] = {
	{ "xosd", { "http.port", "http.tls-port" } },
	{ "vnoded", { "vnoded.http.port", "vnoded.http.tls-port" } },
	{ "handoffd", { "handoffd.http.port", "handoffd.http.tls-port" } },
	{ 0 },
};

static bool listener_of(const struct machine_report *m, const char *port, struct xos_addr *out)
{
	return report_address(m->text, REPORT_LISTENS, port, out) ||
	       report_address(m->text, REPORT_CLOSED, port, out);
}

/* @local: the client is on this machine. */
static bool target_of(const struct settings_reports *r, const struct machine_report *m,
		      const struct scraped *a, bool tls, bool local, struct xos_addr *out)
{
	/* A member that has never reported most likely uses the same port as this one. */
	if (!m->text.len && a == agents && tls && listener_of(&r->own, a->port[tls], out)) {
		memcpy(out->ip, m->peer.addr.ip, sizeof(out->ip));
		return true;
	}
	return listener_of(m, a->port[tls], out) &&
	       (!xos_addr_is_loopback(out) || xos_addr_is_loopback(&m->peer.addr) ||
		(local && m == &r->own));
}

static void add_machine(json_t *list, const struct settings_reports *r,
			const struct machine_report *m, bool local)
{
	const struct roster_member *member = roster_find(r->roster, &m->peer.id);
	char text[XOS_ADDR_STR_MAX];
	struct xos_addr addr;

	for (const struct scraped *a = agents; a->agent; a++) {
		bool plain = local && target_of(r, m, a, false, local, &addr);

		if (!plain && !target_of(r, m, a, true, local, &addr))
			continue;
		json_array_append_new(
			list,
			json_pack("{s:[s], s:{s:s, s:s, s:s, s:s, s:s}}", "targets",
				  xos_addr_format(&addr, text), "labels", "__scheme__",
				  plain ? "http" : "https", "agent", a->agent, "__meta_xos_grid",
				  r->roster->config.node_config->grid, "__meta_xos_machine",
				  m->machine, "__meta_xos_rack", member ? member->ring.rack : ""));
	}
}

void targets_show(const struct settings_reports *reports, struct page *page)
{
	struct machine_report *m;
	json_t *list;
	struct bytes line;

	/* After an error Prometheus keeps its previous list. */
	if (!reports->roster->count.walks) {
		page_refuse(page, 503, "this node does not know the members yet; try again");
		return;
	}
	list = json_array();
	cds_list_for_each_entry(m, &reports->machines, node)
		add_machine(list, reports, m, !page_who(page));
	line = json_body_line(list);
	if (line.len)
		page_show(page, 200, PAGE_JSON, bytes_of(line.data, line.len - 1));
	else
		page_refuse(page, 507, "out of memory");
	free((void *)line.data);
}
