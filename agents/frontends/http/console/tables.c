// SPDX-License-Identifier: GPL-2.0-or-later
/* The tables of the console. */
#include "console.h"

#include <inttypes.h>
#include <time.h>

#include <grid/desired/maintenance.h>
#include <grid/roster/detail.h>
#include <overlay/ring/members/ability.h>
#include <overlay/ring/quorum.h>

static bool is_drained(const struct roster_member *m)
{
	struct wire_roster_detail d;

	return roster_detail_of(m, &d) && d.drained;
}

const char *console_member_class(const struct roster_member *m)
{
	if (m->state == PRESENCE_DOWN || detail_is_failing(m->ring.detail))
		return "bad";
	if (is_drained(m))
		return "warn";
	return m->state == PRESENCE_UP && ring_member_is_able(&m->ring, ABLE_WRITE) &&
			       !m->ring.claiming ?
		       "good" :
		       "warn";
}

const char *console_member_state(const struct status_view *v, const struct roster_member *m)
{
	if (m->state != PRESENCE_UP)
		return roster_state_name(m->state);
	if (detail_is_failing(m->ring.detail))
		return "failing";
	if (is_drained(m))
		return machine_retiring(v->desired, m->ring.machine) ? "retiring" : "drained";
	if (m->ring.claiming)
		return "taking over";
	if (!m->ring.leased)
		return "no lease";
	if (m->ring.disk.full)
		return "disk full";
	return m->ring.moving ? "moving keys" : "serving";
}

/* A range boundary is the beginning of some user's key. */
static void put_key(FILE *f, const struct status_view *v, const struct ring_key *key,
		    const char *none)
{
	char text[STATUS_KEY_TEXT_MAX];

	if (key->len && !v->admin) {
		html_cell(f, "dim", "(hidden)");
		return;
	}
	fputs("<td><code>", f);
	console_text(f, bytes_str(key->len ? status_key_text(key, text) : none));
	fputs("</code></td>", f);
}

void console_ranges(FILE *f, const struct status_view *v)
{
	static const char *const heads[] = { "From key", "Up to key", "Replicas up", "State",
					     NULL };
	const struct ranges *r = v->roster->ranges;

	if (!r || !r->n)
		return;
	html_table_begin(f, "ranges", "Under-replicated ranges", heads);
	for (const struct range *range = r->v; range < r->v + r->n; range++) {
		bool quorum = range->up >= quorum_majority(v->walk->replicas) &&
			      ring_complete(node_ring(v->roster->config.node));

		fputs("<tr>", f);
		put_key(f, v, &range->keys.start, "(first)");
		put_key(f, v, &range->keys.end, "(last)");
		fprintf(f, "<td>%u of %u</td><td class=\"state %s\">%s</td></tr>\n", range->up,
			v->walk->replicas, quorum ? "warn" : "bad",
			quorum		    ? "available" :
			v->roster->impaired ? "not writable" :
					      "unavailable");
	}
	html_table_end(f, r->truncated ? "There are more ranges than are listed." : NULL);
}

static void put_histogram(FILE *f, const char *name, struct bytes packed)
{
	fprintf(f, " data-%s=\"", name);
	for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++)
		fprintf(f, "%s%u", i ? "," : "", detail_bucket(packed, i));
	fputc('"', f);
}

static void put_space(FILE *f, uint64_t available, uint64_t size, bool low)
{
	if (size)
		html_cell(f, low ? "state warn" : "", "%s", html_size(available).text);
	else
		fputs("<td></td>", f);
}

static void put_detail(FILE *f, const struct roster_member *m, const struct wire_roster_detail *d)
{
	long days = detail_days_left(d, time(NULL));

	if (d->has_load)
		fprintf(f, "<td class=\"%s\">%.1f on %u core%s</td>",
			d->load.load1 / 1000 > d->load.cores ? "state warn" : "",
			d->load.load1 / 1000.0, d->load.cores, d->load.cores == 1 ? "" : "s");
	else
		fputs("<td></td>", f);
	put_space(f, d->load.memory_free, d->load.memory, false);
	put_space(f, d->disk_free, d->disk_size, detail_disk_low(d));
	if (!d->has_expires)
		fputs("<td>none</td>", f);
	else if (days < 0)
		fputs("<td class=\"state bad\">expired</td>", f);
	else
		fprintf(f, "<td class=\"%s\">%ld days</td>",
			days < DETAIL_EXPIRY_DAYS ? "state warn" : "", days);
	fputs("<td data-node=\"", f);
	for (int i = 0; i < XOS_ID_LEN; i++)
		fprintf(f, "%02x", m->ring.id.b[i]);
	fprintf(f, "\" data-uptime=\"%" PRIu64 "\"", d->uptime_ms);
	put_histogram(f, "reads", d->reads);
	put_histogram(f, "commits", d->commits);
	fputc('>', f);
	console_text(f, d->version);
	fputs("</td>", f);
}

static void put_node(FILE *f, const struct status_view *v, const struct roster_member *m)
{
	char addr[XOS_ADDR_STR_MAX];
	struct wire_roster_detail d;

	fputs("<tr>", f);
	html_link_cell(f, LINK_TO_MACHINE, bytes_str(m->ring.machine));
	fprintf(f, "<td class=\"state %s\">%s</td><td><code>%s</code></td>",
		console_member_class(m), console_member_state(v, m),
		xos_addr_format(&m->ring.addr, addr));
	html_cell(f, "", "%s", m->ring.site);
	html_cell(f, "", "%s", m->ring.rack);
	fprintf(f, "<td>%u</td>", m->ring.arc.class);
	if (m->state != PRESENCE_UP) {
		fputs("<td colspan=\"7\" class=\"dim\">", f);
		if (m->missing_s)
			fprintf(f, "no response since %s", html_time(m->missing_s).text);
		fputs("</td></tr>\n", f);
		return;
	}
	put_key(f, v, &m->ring.arc.start, "(first)");
	fprintf(f, "<td>%" PRIu64 "</td>", m->ring.items);
	if (roster_detail_of(m, &d))
		put_detail(f, m, &d);
	else
		fputs("<td colspan=\"5\" class=\"dim\">has not reported</td>", f);
	fputs("</tr>\n", f);
}

void console_nodes(FILE *f, const struct status_view *v)
{
	static const char *const heads[] = { "Machine", "State",       "Address",   "Site",
					     "Rack",	"Class",       "Keys from", "Items",
					     "Load",	"Memory free", "Disk free", "Certificate",
					     "Version", NULL };

	html_table_begin(f, "nodes", "Nodes", heads);
	/* Those that need attention come first. */
	for (int state = PRESENCE_DOWN; state >= PRESENCE_UP; state--) {
		for (uint32_t i = 0; i < v->roster->n; i++) {
			if ((int)v->roster->members[i]->state == state)
				put_node(f, v, v->roster->members[i]);
		}
	}
	html_table_end(f, NULL);
}
