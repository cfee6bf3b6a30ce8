// SPDX-License-Identifier: GPL-2.0-or-later
/* The problems of all machines: each cause once, with its consequences below it. */
#include "console.h"

#include <dserver/grid/entry.h>
#include <grid/desired/claims.h>
#include <grid/desired/vnode_spec.h>
#include <grid/roster/detail.h>

/* The diagnosis takes quadratic time, on the event loop. */
#define CONSOLE_FINDINGS_MAX 512

static void add(const struct status_view *v, struct diagnosis *d, const char *machine,
		struct problem p)
{
	if (!v->admin)
		problem_redact(&p);
	diagnosis_add(d, machine, &p, 0);
}

static void add_others(const struct status_view *v, struct diagnosis *d, bool failures)
{
	struct wire_roster_detail detail;
	struct problem p;

	for (uint32_t i = 0; i < v->roster->n; i++) {
		const struct roster_member *m = v->roster->members[i];

		if (xos_id_eq(&m->ring.id, &v->node.id) || !roster_detail_of(m, &detail))
			continue;
		for (size_t pos = 0; detail_problem_next(&detail, &pos, &p);) {
			if (problem_is_outage(&p) != failures)
				continue;
			if (d->n < CONSOLE_FINDINGS_MAX)
				add(v, d, m->ring.machine, p);
			else
				d->dropped++;
		}
	}
}

void console_diagnose(const struct status_view *v, struct diagnosis *d)
{
	struct problem p;

	for (uint32_t i = 0; i < v->roster->n; i++) {
		const struct roster_member *m = v->roster->members[i];

		if (m->state != PRESENCE_RETIRED)
			diagnosis_add_member(d, m->ring.machine, m->ring.arc.class,
					     m->state >= PRESENCE_SUSPECT);
	}
	for (uint32_t pos = 0; roster_machine_problem(v->roster, &pos, &p);)
		add(v, d, v->site->requests->config->machine, p);
	add_others(v, d, true);
	add_others(v, d, false);
	diagnosis_finish(d);
}

/* A machine that only reports the fault of another one is not concerned. */
static bool concerns(const struct diagnosis *d, const struct finding *cause, struct bytes name)
{
	for (const struct finding *f = d->first; f; f = f->next) {
		if (f != cause && f->cause != cause && f->original != cause)
			continue;
		if (text_mentions(f->shown, name) ||
		    (!f->cause && !f->named.len && bytes_eq(f->machine, name)))
			return true;
	}
	return false;
}

/* The words that precede a name, or a list of names, in the text of a problem. */
static const char *const leads[] = { "virtual node ", "virtual nodes ", "also check ", "machine ",
				     "vip " };

static const char *lead_before(struct bytes text, size_t at)
{
	for (const char *const *lead = leads; lead < leads + sizeof(leads) / sizeof(*leads);
	     lead++) {
		size_t len = strlen(*lead);

		if (at >= len && !memcmp(text.data + at - len, *lead, len))
			return *lead;
	}
	return NULL;
}

/* Return: the kind of page that the grid has for @name, or NULL. */
static const char *page_of(const struct status_view *v, const char *lead, const char *name)
{
	if (!strcmp(lead, "machine "))
		return console_member(v->roster, bytes_str(name)) ? LINK_TO_MACHINE : NULL;
	if (strcmp(lead, "vip ") && desired_find(v->desired, VNODE_KIND, name))
		return LINK_TO_VNODE;
	return desired_find(v->desired, VIP_KIND, name) ? LINK_TO_VIP : NULL;
}

/* @lead is that of the list that the next word continues, or NULL. */
struct mention {
	size_t at;
	size_t end;
	const char *lead;
	const char *kind;
	char name[STATUS_NAME_SIZE];
};

/* Find the next name in @text that has a page; @m is zeroed at first. A text may begin with "NAME:". */
static bool mention_next(const struct status_view *v, struct bytes text, struct mention *m)
{
	for (m->at = m->end; m->at < text.len; m->at = m->end + 1) {
		const char *lead = lead_before(text, m->at) ?: m->lead;

		for (m->end = m->at; m->end < text.len && !strchr(" ,;", text.data[m->end]);)
			m->end++;
		if (m->end == m->at)
			continue;
		m->lead = m->end < text.len && text.data[m->end] == ',' ? lead : NULL;
		if (!m->at && (text.data[m->end - 1] == ':' ||
			       bytes_has_prefix(bytes_of(text.data + m->end, text.len - m->end),
						bytes_str(" (group "))))
			lead = leads[0];
		snprintf(m->name, sizeof(m->name), "%.*s",
			 (int)(m->end - m->at) - (text.data[m->end - 1] == ':'),
			 (const char *)text.data + m->at);
		m->kind = lead ? page_of(v, lead, m->name) : NULL;
		if (m->kind)
			return true;
	}
	return false;
}

static void put_linked(FILE *f, const struct status_view *v, struct bytes text)
{
	size_t written = 0;

	for (struct mention m = { 0 }; mention_next(v, text, &m); written = m.at + strlen(m.name)) {
		console_text(f, bytes_of(text.data + written, m.at - written));
		html_link(f, m.kind, bytes_str(m.name), "", NULL);
	}
	console_text(f, bytes_of(text.data + written, text.len - written));
}

static void put_log_links(FILE *f, const struct status_view *v, struct bytes text)
{
	const char *label = " <span class=\"dim\">Logs:</span> ";
	struct wire_prog_claim claim;

	for (struct mention m = { 0 }; mention_next(v, text, &m);) {
		if (strcmp(m.kind, LINK_TO_VNODE) || !claim_find(v->desired, m.name, &claim))
			continue;
		fputs(label, f);
		html_link(f, LINK_TO_LOGS, bytes_str(m.name), "", NULL);
		label = ", ";
	}
}

static void put_finding(FILE *f, const struct status_view *v, const char *tag,
			const struct finding *x)
{
	char who[DIAGNOSIS_WHO_SIZE];

	fprintf(f, "<%s>", tag);
	if (!x->cause || x->failure)
		html_element(f, "span", x->failure ? "state bad" : "state warn", "%s",
			     problem_severity(&x->problem));
	fputc(' ', f);
	html_element(f, "span", "dim", "%s:", finding_reporters(x, who));
	fputc(' ', f);
	put_linked(f, v, x->shown);
	if (v->admin)
		put_log_links(f, v, x->shown);
	fprintf(f, "</%s>\n", tag);
}

void console_problems(FILE *f, const struct status_view *v, const struct diagnosis *d)
{
	bool any = false;

	for (int failure = 1; failure >= 0; failure--) {
		diagnosis_for_each(cause, d, NULL) {
			if (cause->failure != failure ||
			    (*v->name && !concerns(d, cause, bytes_str(v->name))))
				continue;
			fputs(any ? "" : "<section id=\"problems\"><h2>Problems</h2>", f);
			any = true;
			put_finding(f, v, "p", cause);
			fputs("<ul aria-label=\"Consequences\">", f);
			diagnosis_for_each(x, d, cause)
				put_finding(f, v, "li", x);
			fputs("</ul>", f);
		}
	}
	if (d->dropped)
		html_element(f, "p", "dim", "\"xosctl doctor\" lists %u more.", d->dropped);
	fputs(any ? "</section>\n" : "", f);
}
