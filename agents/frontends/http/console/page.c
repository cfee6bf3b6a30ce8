// SPDX-License-Identifier: GPL-2.0-or-later
/* The frame of the console, its problems and its overview. */
#include "console.h"

#include <inttypes.h>

#include <common/daemon/health.h>
#include <grid/roster/detail.h>
#include <grid/roster/tolerance.h>

#define CHART(id, title)                                                          \
	"<section><h2>" title "</h2><p><span class=\"reads\">reads <b id=\"" id   \
	"-reads\"></b></span> &#160; <span class=\"commits\">commits <b id=\"" id \
	"-commits\"></b></span></p><svg class=\"chart\" id=\"" id                 \
	"\" role=\"img\" aria-label=\"" title "\"></svg></section>"

static const char charts[] = "<div class=\"pair scripted\" hidden>" CHART("rate", "Throughput")
	CHART("p99", "Latency, 99th percentile (ms)") "</div>\n";

static const char api_parts[] =
	"<div class=\"pair scripted\" hidden><section><h2>Topics</h2><div id=\"topic-list\"></div>"
	"</section><section><h2>Claims</h2><div id=\"claim-list\"></div></section></div>"
	"<div class=\"scripted\" hidden>"
	"<section><h2>Select machines</h2><form id=\"select\"><input id=\"query\" "
	"aria-label=\"Query\" spellcheck=\"false\" placeholder=\"cores >= 4 show memory\">"
	"<button>Run</button></form><div id=\"machines\" aria-live=\"polite\"></div></section>"
	"</div>\n";

const char console_welcome[] =
	"<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
	"<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">"
	"<meta name=\"color-scheme\" content=\"light dark\"><title>XOS console</title></head><body>"
	"<h1>The XOS console needs a client certificate</h1>"
	"<p>Your browser has not presented one. To sign in:</p><ol>"
	"<li>Have an administrator run <code>xosctl user add NAME</code> on a machine of the grid. "
	"It writes your credentials, among them <code>browser.p12</code>.</li>"
	"<li>Import that file in your browser's settings, under <i>Your certificates</i>.</li>"
	"<li>Restart the browser, open this page again and choose the certificate.</li></ol>"
	"<p>The <a href=\"" PAGES_HEALTH "\">health check</a> needs no certificate.</p>"
	"</body></html>\n";

static const char footer[] =
	"<footer>xosd " XOS_VERSION ". For programs: <a href=\"/status.json\">status.json</a>, "
	"<a href=\"/metrics\">metrics</a>, <a href=\"" PAGES_HEALTH "\">health</a></footer></main>"
	"<script src=\"" CONSOLE_SCRIPT "\"></script></body></html>\n";

void console_text(FILE *f, struct bytes text)
{
	for (size_t i = 0; i < text.len; i++) {
		uint8_t c = text.data[i];

		if (c == '<' || c == '>' || c == '&' || c == '"')
			fprintf(f, "&#%d;", c);
		else
			fputc(c, f);
	}
}

/* With @f NULL, only count. */
static unsigned int put_problem(FILE *f, const char *machine, const struct problem *p,
				bool critical)
{
	if (p->critical != critical || !f)
		return p->critical == critical;
	fprintf(f, "<p><span class=\"state %s\">%s</span> <span class=\"dim\">",
		problem_is_failure(p) ? "bad" : "warn", problem_label(p));
	console_text(f, p->agent);
	fputs(" on ", f);
	console_text(f, bytes_str(machine));
	fputs(":</span> ", f);
	console_text(f, p->text);
	fputs("</p>\n", f);
	return 1;
}

static unsigned int put_problems(FILE *f, const struct status_view *v, bool critical)
{
	struct wire_roster_detail d;
	unsigned int n = 0;
	struct problem p;

	for (uint32_t pos = 0; roster_machine_problem(v->roster, &pos, &p);) {
		if (!bytes_eq(p.name, bytes_str(health_get(HEALTH_peer_failure)->name)))
			n += put_problem(f, v->roster->config.node_config->machine, &p, critical);
	}
	for (uint32_t i = 0; i < v->roster->n; i++) {
		const struct roster_member *m = v->roster->members[i];
		bool self = xos_id_eq(&m->ring.id, &v->node.id);
		size_t pos = 0;

		if (self || !roster_detail_of(m, &d))
			continue;
		while (detail_problem_next(&d, &pos, &p))
			n += put_problem(f, m->ring.machine, &p, critical);
	}
	return n;
}

/* One segment for each node. A circle of radius 15.9155 is 100 long, so a segment is a dash. */
static void put_ring(FILE *f, const struct status_view *v)
{
	uint32_t n = v->roster->n - roster_count(v->roster, ROSTER_RETIRED), at = 0;
	double piece = n ? 100.0 / n : 0, gap = n > 1 && n <= 64 ? 0.6 : 0;

	fputs("<svg viewBox=\"0 0 40 40\" role=\"img\" aria-label=\"the ring\">", f);
	for (uint32_t i = 0; i < v->roster->n; i++) {
		const struct roster_member *m = v->roster->members[i];

		if (m->state == ROSTER_RETIRED)
			continue;
		fprintf(f,
			"<circle class=\"%s\" cx=\"20\" cy=\"20\" r=\"15.9155\" fill=\"none\" "
			"stroke=\"currentColor\" stroke-width=\"4\" "
			"stroke-dasharray=\"%.3f %.3f\" stroke-dashoffset=\"%.3f\"><title>",
			console_member_class(m), piece - gap, 100 - piece + gap, 25 - at++ * piece);
		console_text(f, bytes_str(m->ring.machine));
		fprintf(f, ", class %u: %s</title></circle>", m->ring.arc.class,
			console_member_state(m));
	}
	fprintf(f,
		"<text x=\"20\" y=\"20.5\" font-size=\"6\" font-weight=\"600\">%u/%u</text>"
		"<text x=\"20\" y=\"25\" font-size=\"3\">nodes up</text></svg>",
		v->node.nodes_up, v->node.nodes_known);
}

static void put_overview(FILE *f, const struct status_view *v)
{
	const struct wire_ctl_status_item *s = &v->node;
	char survives[TOLERANCE_TEXT_MAX];
	uint64_t items = 0;

	for (uint32_t i = 0; i < v->roster->n; i++) {
		if (v->roster->members[i]->state == ROSTER_UP)
			items += v->roster->members[i]->ring.items;
	}
	fputs("<section id=\"overview\">", f);
	put_ring(f, v);
	fprintf(f,
		"<dl><div><dt>Replication</dt><dd class=\"%s\">%s</dd></div>"
		"<div><dt>Replicas of each key</dt><dd>%u</dd></div>"
		"<div><dt>Survives</dt><dd>%s</dd></div>"
		"<div><dt>Items on all running nodes</dt><dd>%" PRIu64 "</dd></div>"
		"<div><dt>Lookups answered by</dt><dd>%s</dd></div>"
		"<div><dt>Security</dt><dd class=\"%s\">%s</dd></div></dl></section>\n",
		v->walk->complete ? "good" : "warn", v->walk->complete ? "complete" : "incomplete",
		s->replicas, tolerance_text(&s->survives, survives), items,
		s->kernel_lookup ? "kernel" : "agent", s->insecure ? "bad" : "good",
		s->insecure ? "shared group key" : "mutual TLS");
}

static void put_head(FILE *f, const struct status_view *v, unsigned int problems)
{
	fputs("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
	      "<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\"><title>",
	      f);
	if (problems)
		fprintf(f, "(%u) ", problems);
	console_text(f, v->node.grid);
	fputs(" - XOS</title><link rel=\"stylesheet\" href=\"" CONSOLE_STYLE
	      "\"></head><body data-bounds=\"",
	      f);
	for (int i = 0; i < HISTOGRAM_BUCKETS - 1; i++)
		fprintf(f, "%s%" PRIu64, i ? "," : "", histogram_bound_ns(i) / 1000);
	fputs("\"><main><section id=\"stale\" role=\"alert\" hidden></section>\n", f);
}

void console_page(FILE *f, const struct status_view *v)
{
	unsigned int critical = put_problems(NULL, v, true);
	unsigned int problems = critical + put_problems(NULL, v, false);
	bool all_up = v->node.nodes_up == v->node.nodes_known && v->walk->complete;

	put_head(f, v, problems);
	fputs("<div class=\"live\" id=\"summary\"><header><h1>Grid ", f);
	console_text(f, v->node.grid);
	if (problems)
		fprintf(f, "</h1><span class=\"state %s\">%u problem%s", critical ? "bad" : "warn",
			problems, problems > 1 ? "s" : "");
	else
		fprintf(f, "</h1><span class=\"state %s\">%s", all_up ? "good" : "warn",
			all_up ? "healthy" : "degraded");
	fputs("</span><span class=\"dim\">seen from ", f);
	console_text(f, v->node.machine);
	fputs(" (", f);
	console_text(f, v->node.state);
	fputs(")</span></header>\n", f);
	if (problems) {
		fputs("<section id=\"problems\"><h2>Problems</h2>", f);
		put_problems(f, v, true);
		put_problems(f, v, false);
		fputs("</section>\n", f);
	}
	console_ranges(f, v);
	put_overview(f, v);
	console_nodes(f, v);
	fprintf(f, "</div>%s<div class=\"live pair\" id=\"services\">", charts);
	console_services(f, v, true);
	console_services(f, v, false);
	fprintf(f, "</div>%s%s", api_parts, footer);
}
