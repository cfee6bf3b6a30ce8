// SPDX-License-Identifier: GPL-2.0-or-later
/* The problems of all machines: each cause once, with its consequences below it. */
#include "console.h"

#include <grid/roster/detail.h>

/* The diagnosis takes quadratic time, on the event loop. */
#define CONSOLE_FINDINGS_MAX 512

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
				diagnosis_add(d, m->ring.machine, &p, 0);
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

		if (m->state != ROSTER_RETIRED)
			diagnosis_add_member(d, m->ring.machine, m->ring.arc.class,
					     m->state >= ROSTER_SUSPECT);
	}
	for (uint32_t pos = 0; roster_machine_problem(v->roster, &pos, &p);)
		diagnosis_add(d, v->site->requests->config->machine, &p, 0);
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

static void put_finding(FILE *f, const char *tag, const struct finding *x)
{
	char who[DIAGNOSIS_WHO_SIZE];

	fprintf(f, "<%s>", tag);
	if (!x->cause || x->failure)
		html_element(f, "span", x->failure ? "state bad" : "state warn", "%s",
			     problem_severity(&x->problem));
	fputc(' ', f);
	html_element(f, "span", "dim", "%s:", finding_reporters(x, who));
	fputc(' ', f);
	console_text(f, x->shown);
	fprintf(f, "</%s>\n", tag);
}

void console_problems(FILE *f, const struct diagnosis *d, const char *name)
{
	bool any = false;

	for (int failure = 1; failure >= 0; failure--) {
		diagnosis_for_each(cause, d, NULL) {
			if (cause->failure != failure ||
			    (*name && !concerns(d, cause, bytes_str(name))))
				continue;
			fputs(any ? "" : "<section id=\"problems\"><h2>Problems</h2>", f);
			any = true;
			put_finding(f, "p", cause);
			fputs("<ul aria-label=\"Consequences\">", f);
			diagnosis_for_each(x, d, cause)
				put_finding(f, "li", x);
			fputs("</ul>", f);
		}
	}
	if (d->dropped)
		html_element(f, "p", "dim", "\"xosctl doctor\" lists %u more.", d->dropped);
	fputs(any ? "</section>\n" : "", f);
}
