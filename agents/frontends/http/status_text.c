// SPDX-License-Identifier: GPL-2.0-or-later
/* The status of xosd as a page for people, and as one for programs. */
#include "status.h"

#include <inttypes.h>

#include <common/base/escape.h>
#include <common/daemon/health.h>

/* A key as text: four characters for the oddest of bytes, and a NUL. */
#define KEY_TEXT_MAX (4 * RING_KEY_MAX + 1)

static const char *key_text(const struct ring_key *k, char text[KEY_TEXT_MAX])
{
	struct buf b = buf_of(text, KEY_TEXT_MAX - 1);

	escape_put(ring_key_bytes(k), &b);
	text[b.len] = 0;
	return text;
}

static double share(uint64_t part, uint64_t all)
{
	return all ? 100.0 * (double)part / (double)all : 0;
}

/* --- for people -------------------------------------------------------------------------- */

static const char style[] =
	":root{color-scheme:light dark;--ink:#1c2430;--dim:#5b6675;--line:#d9dee5;--page:#f6f7f9;"
	"--card:#fff;--good:#12703f;--warn:#8a5200;--bad:#b3261e}"
	"@media(prefers-color-scheme:dark){:root{--ink:#e7ebf0;--dim:#a3adba;--line:#343d49;"
	"--page:#14181e;--card:#1c222a;--good:#63d297;--warn:#f0b45a;--bad:#ff8a80}}"
	"body{margin:0;background:var(--page);color:var(--ink);font:16px/1.5 system-ui,sans-serif}"
	"main{max-width:68rem;margin:0 auto;padding:1.5rem}"
	"h1{font-size:1.5rem;margin:0}h2{font-size:1.1rem;margin:0 0 .75rem}"
	"header{display:flex;flex-wrap:wrap;align-items:baseline;gap:.25rem 1rem;margin-bottom:1.25rem}"
	".dim{color:var(--dim)}.good{color:var(--good)}.warn{color:var(--warn)}.bad{color:var(--bad)}"
	".state{font-weight:600}"
	"section{background:var(--card);border:1px solid var(--line);border-radius:.5rem;"
	"padding:1.25rem;margin-bottom:1.25rem}"
	".top{display:flex;flex-wrap:wrap;gap:1.5rem 2.5rem;align-items:center}"
	"svg{width:11rem;height:11rem;flex:none}svg text{fill:var(--ink);text-anchor:middle}"
	"dl{display:grid;grid-template-columns:repeat(auto-fit,minmax(9rem,1fr));gap:1rem 1.5rem;"
	"margin:0;flex:1 1 18rem}dt{color:var(--dim);font-size:.85rem}"
	"dd{margin:0;font-weight:600;overflow-wrap:anywhere}"
	".wide{overflow-x:auto}table{border-collapse:collapse;width:100%}"
	"th,td{text-align:left;padding:.4rem 1.25rem .4rem 0;border-top:1px solid var(--line);"
	"vertical-align:top}thead th{border:0;color:var(--dim);font-size:.85rem;font-weight:400}"
	"tbody th{font-weight:600}.n{text-align:right;font-variant-numeric:tabular-nums}"
	"code{font-size:.85rem;white-space:nowrap}footer{color:var(--dim);font-size:.85rem}"
	"a{color:inherit}";

static void html(FILE *f, struct bytes text)
{
	for (size_t i = 0; i < text.len; i++) {
		uint8_t c = text.data[i];

		if (c == '<' || c == '>' || c == '&' || c == '"')
			fprintf(f, "&#%d;", c);
		else
			fputc(c, f);
	}
}

static void html_str(FILE *f, const char *text)
{
	html(f, bytes_str(text));
}

static const char *member_class(const struct ring_member *m)
{
	if (!m->reachable)
		return "bad";
	return m->leased && !m->claiming ? "good" : "warn";
}

/*
 * The ring as it is: a piece a node, in order, from the top on. A circle of radius 15.9155 is
 * 100 long, so a piece is a dash of it.
 */
static void put_ring(FILE *f, const struct status_view *v)
{
	double piece = share(1, v->n), gap = v->n > 1 && v->n <= 64 ? 0.6 : 0;

	fprintf(f,
		"<svg viewBox=\"0 0 40 40\" role=\"img\" aria-label=\"ring of %u nodes, %u of "
		"them up\">",
		v->n, v->node.nodes_up);
	for (uint32_t i = 0; i < v->n; i++) {
		const struct ring_member *m = &v->members[i];

		fprintf(f,
			"<circle class=\"%s\" cx=\"20\" cy=\"20\" r=\"15.9155\" fill=\"none\" "
			"stroke=\"currentColor\" stroke-width=\"4\" "
			"stroke-dasharray=\"%.3f %.3f\" stroke-dashoffset=\"%.3f\"><title>",
			member_class(m), piece - gap, 100 - piece + gap, 25 - (double)i * piece);
		html_str(f, m->reachable ? m->machine : "?");
		fprintf(f, ", copy %u: %s</title></circle>", m->arc.class + 1u,
			status_member_state(m));
	}
	fprintf(f,
		"<text x=\"20\" y=\"20.5\" font-size=\"6\" font-weight=\"600\">%u/%u</text>"
		"<text x=\"20\" y=\"25\" font-size=\"3\">nodes up</text></svg>",
		v->node.nodes_up, v->node.nodes_known);
}

static void put_fact(FILE *f, const char *name, const char *value)
{
	fprintf(f, "<div><dt>%s</dt><dd>", name);
	html_str(f, value);
	fputs("</dd></div>", f);
}

static void put_facts(FILE *f, const struct status_view *v)
{
	const struct wire_ctl_status_item *s = &v->node;
	char text[XOS_ADDR_STR_MAX + 64];

	fputs("<dl>", f);
	put_fact(f, "Grid", v->walk->complete ? "complete: every key has an owner" : "incomplete");
	snprintf(text, sizeof(text), "%u", s->replicas);
	put_fact(f, "Copies of each key", text);
	snprintf(text, sizeof(text), "%" PRIu64, s->items);
	put_fact(f, "Keys here", text);
	put_fact(f, "Address", xos_addr_format(&s->addr, text));
	snprintf(text, sizeof(text), "%" PRIu64 " d %" PRIu64 " h %" PRIu64 " min",
		 s->uptime_ms / 86400000, s->uptime_ms / 3600000 % 24, s->uptime_ms / 60000 % 60);
	put_fact(f, "Up for", text);
	put_fact(f, "Lookups answered by", s->kernel_lookup ? "kernel" : "agent");
	if (s->insecure)
		put_fact(f, "Security", "none: whoever has the group key is a member");
	fputs("</dl>", f);
}

static void put_member(FILE *f, const struct status_view *v, const struct ring_member *m)
{
	char addr[XOS_ADDR_STR_MAX], key[KEY_TEXT_MAX];

	fputs("<tr><th scope=\"row\">", f);
	html_str(f, m->reachable ? m->machine : "?");
	fprintf(f, "%s</th><td>", xos_id_eq(&m->id, &v->node.id) ? " (this node)" : "");
	html_str(f, m->reachable ? m->rack : "");
	fprintf(f, "</td><td class=\"state %s\">%s</td><td class=\"n\">%u</td><td><code>",
		member_class(m), status_member_state(m), m->arc.class + 1u);
	html_str(f, m->arc.start.len ? key_text(&m->arc.start, key) : "(first)");
	fputs("</code></td><td class=\"n\">", f);
	if (m->reachable)
		fprintf(f, "%" PRIu64, m->items);
	fprintf(f, "</td><td><code>%s</code></td></tr>\n", xos_addr_format(&m->addr, addr));
}

static void put_members(FILE *f, const struct status_view *v)
{
	fputs("<section class=\"wide\"><h2 id=\"members\">Nodes, in the order of the ring</h2>"
	      "<table aria-labelledby=\"members\"><thead><tr><th scope=\"col\">Machine</th>"
	      "<th scope=\"col\">Rack</th><th scope=\"col\">State</th>"
	      "<th scope=\"col\" class=\"n\">Copy</th><th scope=\"col\">Keys from</th>"
	      "<th scope=\"col\" class=\"n\">Keys</th><th scope=\"col\">Address</th></tr></thead>"
	      "<tbody>\n",
	      f);
	for (uint32_t i = 0; i < v->n; i++)
		put_member(f, v, &v->members[i]);
	fputs("</tbody></table></section>\n", f);
}

static void put_problems(FILE *f)
{
	for (int id = 0; id < HEALTH_COUNT; id++) {
		const struct health_problem *p = health_get(id);
		bool critical = p->level == HEALTH_CRITICAL;

		if (p->level == HEALTH_OK)
			continue;
		fprintf(f, "<section role=\"alert\"><span class=\"state %s\">%s:</span> ",
			critical ? "bad" : "warn", critical ? "Critical" : "Warning");
		html_str(f, p->text);
		fputs("</section>\n", f);
	}
}

void status_html(FILE *f, const struct status_view *v)
{
	const struct wire_ctl_status_item *s = &v->node;
	bool good = bytes_eq(s->state, bytes_str("serving"));

	fputs("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
	      "<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\"><title>",
	      f);
	html(f, s->machine);
	fputs(": ", f);
	html(f, s->state);
	fprintf(f, "</title><style>%s</style></head><body><main>\n<header><h1>", style);
	html(f, s->machine);
	fprintf(f, "</h1><span class=\"state %s\">", good ? "good" : "warn");
	html(f, s->state);
	fputs("</span><span class=\"dim\">grid ", f);
	html(f, s->grid);
	fputs("</span></header>\n", f);
	put_problems(f);
	fputs("<section class=\"top\">", f);
	put_ring(f, v);
	put_facts(f, v);
	fputs("</section>\n", f);
	put_members(f, v);
	fputs("<footer>xosd " XOS_VERSION
	      ". For programs: <a href=\"/status.json\">status.json</a>, "
	      "<a href=\"/metrics\">metrics</a>, <a href=\"" PAGES_HEALTH "\">health</a></footer>"
	      "</main></body></html>\n",
	      f);
}

/* --- for programs ------------------------------------------------------------------------ */

static void json(FILE *f, const char *name, struct bytes text)
{
	fprintf(f, "\"%s\":\"", name);
	for (size_t i = 0; i < text.len; i++) {
		uint8_t c = text.data[i];

		if (c < ' ')
			fprintf(f, "\\u%04x", c);
		else
			fprintf(f, c == '"' || c == '\\' ? "\\%c" : "%c", c);
	}
	fputs("\",", f);
}

static void json_id(FILE *f, const struct xos_id *id)
{
	fputs("\"id\":\"", f);
	for (int i = 0; i < XOS_ID_LEN; i++)
		fprintf(f, "%02x", id->b[i]);
	fputs("\",", f);
}

static const char *truth(bool b)
{
	return b ? "true" : "false";
}

static void json_member(FILE *f, const struct status_view *v, const struct ring_member *m)
{
	char addr[XOS_ADDR_STR_MAX], key[KEY_TEXT_MAX];

	fprintf(f, "{\"class\":%u,", m->arc.class);
	json(f, "machine", bytes_str(m->reachable ? m->machine : ""));
	json(f, "rack", bytes_str(m->reachable ? m->rack : ""));
	json_id(f, &m->id);
	json(f, "addr", bytes_str(xos_addr_format(&m->addr, addr)));
	json(f, "level", bytes_str(m->reachable ? "up" : "failed"));
	if (m->arc.start.len)
		json(f, "start", bytes_str(key_text(&m->arc.start, key)));
	if (m->reachable && !m->arc.open)
		json(f, "end", bytes_str(key_text(&m->arc.end, key)));
	fprintf(f, "\"items\":%" PRIu64 ",\"epoch\":%" PRIu64 ",", m->items, m->arc.epoch);
	fprintf(f, "\"requests\":%" PRIu64 ",", m->requests);
	fprintf(f, "\"self\":%s,\"leased\":%s,\"claiming\":%s,\"repairing\":%s}",
		truth(xos_id_eq(&m->id, &v->node.id)), truth(m->leased), truth(m->claiming),
		truth(m->behind));
}

/* As in "xosctl -j status", the key is absent when there is no problem. */
static void json_problems(FILE *f)
{
	bool any = false;

	for (int id = 0; id < HEALTH_COUNT; id++) {
		const struct health_problem *p = health_get(id);

		if (p->level == HEALTH_OK)
			continue;
		fputs(any ? ",{" : "\"problems\":[{", f);
		any = true;
		json(f, "agent", bytes_str("xosd"));
		json(f, "name", bytes_str(p->name));
		json(f, "text", bytes_str(p->text));
		fprintf(f, "\"critical\":%s}", truth(p->level == HEALTH_CRITICAL));
	}
	if (any)
		fputs("],", f);
}

void status_json(FILE *f, const struct status_view *v)
{
	const struct wire_ctl_status_item *s = &v->node;
	char addr[XOS_ADDR_STR_MAX];

	fputc('{', f);
	json(f, "program", s->program);
	json(f, "version", s->version);
	json(f, "grid", s->grid);
	json(f, "state", s->state);
	json(f, "machine", s->machine);
	json_id(f, &s->id);
	json(f, "addr", bytes_str(xos_addr_format(&s->addr, addr)));
	json(f, "kernel-lookup", bytes_str(s->kernel_lookup ? "kernel" : "agent"));
	fprintf(f, "\"nodes-up\":%u,\"nodes-known\":%u,\"class\":%u,\"replicas\":%u,", s->nodes_up,
		s->nodes_known, s->class, s->replicas);
	fprintf(f, "\"items\":%" PRIu64 ",\"uptime-ms\":%" PRIu64 ",", s->items, s->uptime_ms);
	if (s->has_credentials_until)
		fprintf(f, "\"credentials-until\":%" PRIu64 ",", s->credentials_until);
	if (s->insecure)
		fputs("\"insecure\":true,", f);
	json_problems(f);
	fputs("\"ring\":{\"nodes\":[", f);
	for (uint32_t i = 0; i < v->n; i++) {
		if (i)
			fputc(',', f);
		json_member(f, v, &v->members[i]);
	}
	fprintf(f, "],\"count\":%u,\"replicas\":%u,\"complete\":%s}}\n", v->walk->count,
		v->walk->replicas, truth(v->walk->complete));
}
