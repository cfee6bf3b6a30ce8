// SPDX-License-Identifier: GPL-2.0-or-later
/* The page of a machine. */
#include "console.h"

#include <inttypes.h>

#include <grid/roster/detail.h>
#include <grid/roster/settings_reports.h>
#include <grid/settings/report.h>

const struct roster_member *console_member(const struct roster *r, struct bytes machine)
{
	const struct roster_member *best = NULL;

	for (uint32_t i = 0; i < r->n; i++) {
		const struct roster_member *m = r->members[i];

		if (bytes_eq(bytes_str(m->ring.machine), machine) &&
		    (!best || m->state < best->state))
			best = m;
	}
	return best;
}

/* A machine that stores no keys is no member, but it reports its settings. */
static const struct machine_report *report_of(const struct status_view *v)
{
	struct machine_report *m;

	cds_list_for_each_entry(m, &v->site->requests->reports->machines, node) {
		if (!strcmp(m->machine, v->name))
			return m;
	}
	return NULL;
}

bool console_has_machine(const struct status_view *v)
{
	return console_member(v->roster, bytes_str(v->name)) || report_of(v);
}

static void put_detail(FILE *f, const struct status_view *v, const struct wire_roster_detail *d)
{
	struct wire_roster_agent a;

	html_fact(f, "Version", "", "%.*s", BYTES_ARG(d->version));
	html_fact(f, "xosd started", "", "%s ago", html_duration(d->uptime_ms / 1000).text);
	if (d->has_load) {
		html_fact(f, "Load", "", "%.1f on %u cores", d->load.load1 / 1000.0, d->load.cores);
		html_fact(f, "Memory free", "", "%s of %s", html_size(d->load.memory_free).text,
			  html_size(d->load.memory).text);
	}
	html_fact(f, "Disk free", detail_disk_low(d) ? "warn" : "", "%s of %s",
		  html_size(d->disk_free).text, html_size(d->disk_size).text);
	html_fact(f, "Certificates valid until",
		  detail_days_left(d, (int64_t)v->now_s) < DETAIL_EXPIRY_DAYS ? "warn" : "", "%s",
		  html_time(d->expires).text);
	fputs("<div><dt>Agents</dt>", f);
	for (size_t pos = 0; wire_roster_agent_list_next(&d->agents, &pos, &a);)
		html_element(f, "dd", a.silent ? "bad" : "", "%.*s%s%s%.*s", BYTES_ARG(a.name),
			     a.silent ? " does not respond" : "", a.busy.len ? ": " : "",
			     BYTES_ARG(a.busy));
	fputs("</div>", f);
}

static void put_member(FILE *f, const struct status_view *v, const struct roster_member *m)
{
	char addr[XOS_ADDR_STR_MAX];
	struct wire_roster_detail d;

	html_facts_begin(f, "facts", "Node");
	html_fact(f, "State", console_member_class(m), "%s", console_member_state(v, m));
	html_fact(f, "No response since", "", "%s", html_time(m->missing_s).text);
	html_fact(f, "Address", "", "%s", xos_addr_format(&m->ring.addr, addr));
	html_fact(f, "Site", "", "%s", m->ring.site);
	html_fact(f, "Rack", "", "%s", m->ring.rack);
	html_fact(f, "Replica class", "", "%u", m->ring.arc.class);
	if (m->state == PRESENCE_UP)
		html_fact(f, "Items", "", "%" PRIu64, m->ring.items);
	if (roster_detail_of(m, &d))
		put_detail(f, v, &d);
	html_facts_end(f);
}

static void put_ports(FILE *f, struct bytes report, const char *keyword, const char *state)
{
	struct report_line line;

	while (report_next(&report, keyword, &line)) {
		fputs("<tr>", f);
		html_cell(f, "", "%s", line.name);
		html_cell(f, "", "%s", line.value);
		html_cell(f, strcmp(state, "open") ? "warn" : "", "%s", state);
		fputs("</tr>\n", f);
	}
}

void console_machine(FILE *f, const struct status_view *v)
{
	static const char *const heads[] = { "Setting", "Address", "State", NULL };
	const struct roster_member *m = console_member(v->roster, bytes_str(v->name));
	const struct machine_report *report = report_of(v);

	if (m)
		put_member(f, v, m);
	console_instances(f, v, LINK_TO_MACHINE);
	if (report) {
		html_table_begin(f, "ports", "Ports", heads);
		put_ports(f, report->text, REPORT_CLOSED, "closed");
		put_ports(f, report->text, REPORT_LISTENS,
			  m && m->state >= PRESENCE_SUSPECT ? "unknown" : "open");
		html_table_end(f, NULL);
	}
	console_events(f, v);
}
