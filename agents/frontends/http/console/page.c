// SPDX-License-Identifier: GPL-2.0-or-later
/* The routes of the console, the frame of its pages, and the overview. */
#include "console.h"

#include <inttypes.h>

#include <common/net/http/head.h>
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

#define DOCUMENT_START                                                      \
	"<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">" \
	"<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">"
#define STYLE_LINK "<link rel=\"stylesheet\" href=\"" CONSOLE_STYLE "\">"

/* Without a certificate, the browser cannot fetch the style sheet. */
static const char welcome[] = DOCUMENT_START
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

/* One segment for each node. A circle of radius 15.9155 is 100 long, so a segment is a dash. */
static void put_ring(FILE *f, const struct status_view *v)
{
	uint32_t n = v->roster->n - roster_count(v->roster, PRESENCE_RETIRED), at = 0;
	double piece = n ? 100.0 / n : 0, gap = n > 1 && n <= 64 ? 0.6 : 0;

	fputs("<svg viewBox=\"0 0 40 40\" role=\"img\" aria-label=\"the ring\">", f);
	for (uint32_t i = 0; i < v->roster->n; i++) {
		const struct roster_member *m = v->roster->members[i];

		if (m->state == PRESENCE_RETIRED)
			continue;
		fprintf(f,
			"<circle class=\"%s\" cx=\"20\" cy=\"20\" r=\"15.9155\" fill=\"none\" "
			"stroke=\"currentColor\" stroke-width=\"4\" "
			"stroke-dasharray=\"%.3f %.3f\" stroke-dashoffset=\"%.3f\"><title>",
			console_member_class(m), piece - gap, 100 - piece + gap, 25 - at++ * piece);
		console_text(f, bytes_str(m->ring.machine));
		fprintf(f, ", class %u: %s</title></circle>", m->ring.arc.class,
			console_member_state(v, m));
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
		if (v->roster->members[i]->state == PRESENCE_UP)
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

static void put_grid(FILE *f, const struct status_view *v)
{
	console_ranges(f, v);
	put_overview(f, v);
	console_nodes(f, v);
	fputs("<div class=\"pair\" id=\"services\">", f);
	console_services(f, v);
	fputs("</div>", f);
}

static const struct console_route routes[] = {
	{ "/", "Grid", put_grid, NULL, INSPECT_NOTHING },
	{ "/backups", "Backups", console_backups, NULL, INSPECT_NOTHING },
	{ "/operations", "Operations", console_operations, NULL, INSPECT_NOTHING },
	{ "/events", "Events", console_events, NULL, INSPECT_NOTHING },
	{ LINK_TO_MACHINE, "Machine", console_machine, console_has_machine, INSPECT_NOTHING },
	{ LINK_TO_VNODE, "Virtual node", console_vnode, console_has_vnode, INSPECT_STATUS },
	{ LINK_TO_LOGS, "Logs of", console_logs, console_has_vnode, INSPECT_LOGS },
	{ LINK_TO_VIP, "Vip", console_vip, console_has_vip, INSPECT_NOTHING },
	{ 0 },
};

const struct console_route *console_route(struct bytes path, char name[STATUS_NAME_SIZE])
{
	for (const struct console_route *r = routes; r->path; r++) {
		size_t len = strlen(r->path);
		struct bytes decoded;

		if (!bytes_has_prefix(path, bytes_str(r->path)) ||
		    !r->exists != (path.len == len) ||
		    !web_unescape(bytes_of(path.data + len, path.len - len), (uint8_t *)name,
				  STATUS_NAME_SIZE - 1, &decoded))
			continue;
		name[decoded.len] = 0;
		return strlen(name) == decoded.len ? r : NULL;
	}
	return NULL;
}

void console_refusal(FILE *f, int status, const char *why)
{
	if (!why) {
		fputs(welcome, f);
		return;
	}
	fputs(DOCUMENT_START, f);
	fprintf(f, "<title>%s - XOS</title>" STYLE_LINK "</head><body><main>", head_reason(status));
	html_element(f, "h1", "", "%s", head_reason(status));
	fputs("<section>", f);
	html_element(f, "p", "sentence", "%s.", why);
	fputs("<p><a href=\"/\">Go to the overview of the grid</a></p></section></main></body></html>\n",
	      f);
}

static void put_head(FILE *f, const struct console_route *route, const struct status_view *v,
		     unsigned int problems)
{
	fputs(DOCUMENT_START "<title>", f);
	if (problems)
		fprintf(f, "(%u) ", problems);
	if (route != routes) {
		console_text(f, bytes_str(*v->name ? v->name : route->title));
		fputs(" - ", f);
	}
	console_text(f, v->node.grid);
	fputs(" - XOS</title>" STYLE_LINK "</head><body data-bounds=\"", f);
	for (int i = 0; i < HISTOGRAM_BUCKETS - 1; i++)
		fprintf(f, "%s%" PRIu64, i ? "," : "", histogram_bound_ns(i) / 1000);
	fputs("\"><main><section id=\"stale\" role=\"alert\" hidden></section>\n", f);
}

static void put_header(FILE *f, const struct console_route *route, const struct status_view *v,
		       const struct diagnosis *d)
{
	bool all_up = v->node.nodes_up == v->node.nodes_known && v->walk->complete, failure = false;
	unsigned int problems = 0;

	diagnosis_for_each(cause, d, NULL) {
		problems++;
		failure |= cause->failure;
	}
	put_head(f, route, v, problems);
	fputs("<div class=\"live\" id=\"summary\"><header><nav>", f);
	for (const struct console_route *r = routes; !r->exists; r++)
		fprintf(f, "<a href=\"%s\"%s>%s</a>", r->path,
			r == route ? " aria-current=\"page\"" : "", r->title);
	fputs("</nav>", f);
	if (problems)
		html_element(f, "span", failure ? "state bad" : "state warn", "%u problem%s",
			     problems, problems > 1 ? "s" : "");
	else
		html_element(f, "span", all_up ? "state good" : "state warn", "%s",
			     all_up ? "healthy" : "degraded");
	html_element(f, "span", "dim", "seen from %.*s (%.*s)", BYTES_ARG(v->node.machine),
		     BYTES_ARG(v->node.state));
	fputs("</header>\n", f);
	html_element(f, "h1", "", "%s %.*s", route->title,
		     BYTES_ARG(route == routes ? v->node.grid : bytes_str(v->name)));
}

int console_page(FILE *f, const struct console_route *route, const struct status_view *v)
{
	bool exists = !route->exists || route->exists(v);
	struct diagnosis d = { 0 };

	console_diagnose(v, &d);
	put_header(f, route, v, &d);
	if (exists) {
		console_problems(f, v, &d);
		route->write(f, v);
	} else {
		fputs("<section><p>The grid has none of this name.</p></section>", f);
	}
	diagnosis_free(&d);
	fputs("</div>", f);
	if (route == routes)
		fprintf(f, "%s%s", charts, api_parts);
	fputs(footer, f);
	return exists ? 200 : 404;
}
