// SPDX-License-Identifier: GPL-2.0-or-later
/* A view of the grid is a set of facts. An event is a fact that begins, or a problem that ends. */
#include "events.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>

#include <common/base/crc32c.h>
#include <dserver/grid/entry.h>
#include <grid/desired/history.h>
#include <grid/desired/machines.h>
#include <grid/hub/backups.h>
#include <grid/hub/hub.h>
#include <grid/roster/detail.h>
#include <grid/roster/replicas.h>
#include <overlay/ring/members/members.h>

#include "console.h"

#define EVENT_TEXT_SIZE 320
/* Events on the page of one machine or service. */
#define RELATED_MAX	12
/* The time between two views grows with the grid, which keeps their cost constant. */
#define PERIOD_NS	ENV_SEC
#define PERIOD_EACH_NS	(10 * ENV_MS)

struct event {
	uint64_t time_s;
	const char *class;
	char text[EVENT_TEXT_SIZE];
};

/* @problem is the text of a problem, on the heap, and NULL for other facts. */
struct fact {
	uint32_t key;
	bool holds;
	char *problem;
};

/* The first @sorted of the @n @facts are those of the previous view. @total counts all events. */
struct events {
	const struct requests *all;
	struct env *env;
	struct env_timer timer;
	struct fact *facts;
	size_t n;
	size_t sorted;
	uint64_t total;
	struct event ring[EVENTS_MAX];
};

static void record(struct events *e, const char *class, const char *prefix, const char *text)
{
	struct event *event = &e->ring[e->total++ % EVENTS_MAX];

	event->time_s = env_wall(e->env) / ENV_SEC;
	event->class = class;
	snprintf(event->text, sizeof(event->text), "%s%.300s", prefix, text);
}

static int compare_facts(const void *a, const void *b)
{
	uint32_t x = ((const struct fact *)a)->key, y = ((const struct fact *)b)->key;

	return (x > y) - (x < y);
}

/* Add the fact that @identity stands for to the current view. Return: the fact if it is new. */
static struct fact *fact_add(struct events *e, const char *identity)
{
	const struct fact fact = { .key = crc32c(0, identity, strlen(identity)), .holds = true };
	struct fact *found =
		e->sorted ? bsearch(&fact, e->facts, e->sorted, sizeof(fact), compare_facts) : NULL;

	if (found) {
		found->holds = true;
		return NULL;
	}
	found = reallocarray(e->facts, e->n + 1, sizeof(fact));
	if (!found)
		return NULL;
	e->facts = found;
	e->facts[e->n] = fact;
	return &e->facts[e->n++];
}

/* The facts of the first view began at an unknown time, so they are no events. */
__attribute__((format(printf, 3, 4))) static void observe(struct events *e, const char *class,
							  const char *fmt, ...)
{
	char text[EVENT_TEXT_SIZE];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	if (fact_add(e, text) && e->sorted)
		record(e, class, "", text);
}

static void observe_problem(struct events *e, const char *machine, const struct problem *p)
{
	struct problem shown = *p;
	char text[EVENT_TEXT_SIZE];
	struct fact *fact;

	/* These summarise other events. */
	if (text_mentions(bytes_str("node_down peer_failure"), p->name))
		return;
	snprintf(text, sizeof(text), "%s %.*s %.*s", machine, BYTES_ARG(p->agent),
		 BYTES_ARG(p->name));
	fact = fact_add(e, text);
	if (!fact)
		return;
	/* All users see the same events. */
	problem_redact(&shown);
	snprintf(text, sizeof(text), "%.*s on %s: %.*s", BYTES_ARG(p->agent), machine,
		 BYTES_ARG(problem_facts(&shown)));
	fact->problem = strdup(text);
	record(e, problem_is_outage(p) ? "bad" : "warn", "", text);
}

static bool summary_of(const struct events *e, const struct roster_member *m,
		       struct wire_roster_detail *out)
{
	const struct member *entry = members_by_id(node_ring(e->all->node), &m->ring.id);

	return entry && m->state != PRESENCE_RETIRED &&
	       !wire_set_decode(&wire_roster_detail_set, member_bytes(entry, MEMBER_SUMMARY), out);
}

static void observe_leader(struct events *e, const char *machine,
			   const struct wire_roster_service *s)
{
	if (s->vnode && bytes_has_prefix(s->state, bytes_str("leader")))
		observe(e, "", "virtual node %.*s on %s: %.*s", BYTES_ARG(s->name), machine,
			BYTES_ARG(s->state));
}

static void observe_member(struct events *e, const struct roster_member *m)
{
	enum presence state = m->state == PRESENCE_SUSPECT ? PRESENCE_UP : m->state;
	struct wire_roster_service s;
	struct wire_roster_detail d;
	struct problem p;

	if (!*m->ring.machine)
		return;
	observe(e, state == PRESENCE_DOWN ? "bad" : "", "machine %s is %s", m->ring.machine,
		roster_state_name(state));
	if (!summary_of(e, m, &d))
		return;
	for (size_t pos = 0; wire_roster_service_list_next(&d.services, &pos, &s);)
		observe_leader(e, m->ring.machine, &s);
	for (size_t pos = 0;
	     !xos_id_eq(&m->ring.id, node_id(e->all->node)) && detail_problem_next(&d, &pos, &p);)
		observe_problem(e, m->ring.machine, &p);
}

static void observe_replica(struct events *e, const char *name, struct bytes machine)
{
	const struct roster_member *m = console_member(e->all->roster, machine);
	char state[REPLICA_TEXT_SIZE];
	struct wire_roster_service s;
	struct wire_roster_detail d;

	observe(e, "", "virtual node %s has a replica on %.*s", name, BYTES_ARG(machine));
	if (!m || !summary_of(e, m, &d) || !d.omitted)
		return;
	/* observe_member() has seen those that the summary names. */
	if (!detail_replica_named(&d, bytes_str(name), &s) &&
	    detail_replica_find(&d, bytes_str(name), &s, state))
		observe_leader(e, m->ring.machine, &s);
}

static void observe_desired(struct events *e, const struct desired_state *s)
{
	struct wire_deploy_member replica;
	struct vip_placement p;

	desired_for_each(entry, s, VNODE_KIND) {
		for (size_t pos = 0; desired_replica_next(entry, &pos, &replica);) {
			if (replica.machine.len)
				observe_replica(e, entry->name, replica.machine);
		}
	}
	desired_for_each(entry, s, VIP_PLACEMENT_KIND) {
		if (vip_placement_decode(entry->value, &p))
			continue;
		for (const struct wire_vip_member *m = p.members; m < p.members + p.n; m++)
			observe(e, "", "vip %s on %.*s: %s%s", entry->name, BYTES_ARG(m->name),
				xos_addr_eq(&m->addr, &p.contact) ? "contact node, " : "",
				wire_vip_state_name(m->state) ?: "unknown");
	}
	desired_for_each(entry, s, BACKUP_RESULT_KIND) {
		uint64_t complete = backups_result(s, entry->name).complete;

		if (complete)
			observe(e, "", "%s has completed the backup of %s", entry->name,
				html_time(complete).text);
	}
}

static void end_view(struct events *e)
{
	e->sorted = 0;
	for (size_t i = 0; i < e->n; i++) {
		struct fact fact = e->facts[i];

		if (fact.holds) {
			fact.holds = false;
			e->facts[e->sorted++] = fact;
		} else if (fact.problem) {
			record(e, "dim", "no longer reported by ", fact.problem);
			free(fact.problem);
		}
	}
	e->n = e->sorted;
	if (e->n)
		qsort(e->facts, e->n, sizeof(*e->facts), compare_facts);
}

static void take_view(void *ctx)
{
	struct events *e = ctx;
	const struct roster *r = e->all->roster;
	struct problem p;

	for (uint32_t i = 0; i < r->n; i++)
		observe_member(e, r->members[i]);
	for (uint32_t pos = 0; roster_machine_problem(r, &pos, &p);)
		observe_problem(e, e->all->config->machine, &p);
	observe_desired(e, desired_current(e->all->hub->desired));
	end_view(e);
	env_timer_set_aligned(e->env, &e->timer,
			      PERIOD_NS + r->n * PERIOD_EACH_NS / ENV_TICK_NS * ENV_TICK_NS);
}

struct events *events_create(const struct requests *all)
{
	struct events *e = calloc(1, sizeof(*e));

	if (!e)
		return NULL;
	e->all = all;
	e->env = env_uv_env(all->env);
	e->timer = (struct env_timer){ .fire = take_view, .ctx = e };
	env_timer_set(e->env, &e->timer, PERIOD_NS);
	record(e, "dim", "the console has started on ", all->config->machine);
	return e;
}

void events_destroy(struct events *e)
{
	if (!e)
		return;
	env_timer_cancel(e->env, &e->timer);
	for (size_t i = 0; i < e->n; i++)
		free(e->facts[i].problem);
	free(e->facts);
	free(e);
}

/* The values are left out, because some are secret. */
static void put_changes(FILE *f, const struct wire_history_record *r)
{
	char kind[DESIRED_KIND_MAX + 1];
	struct wire_history_change c;
	const char *separator = " ";

	fputs("<td>", f);
	console_text(f, r->person.len ? r->person : bytes_str("a client"));
	fputs(" on ", f);
	console_text(f, r->machine);
	for (size_t pos = 0; wire_history_change_list_next(&r->changes, &pos, &c);
	     separator = ", ") {
		snprintf(kind, sizeof(kind), "%.*s", BYTES_ARG(c.kind));
		fprintf(f, "%s%s ", separator, history_verb(c.has_before, c.has_after));
		console_text(f, bytes_str(history_label(kind)));
		fputc(' ', f);
		console_text(f, c.name);
	}
	fputs("</td>", f);
}

static void put_history(FILE *f, const struct desired_state *s)
{
	static const char *const heads[] = { "Time", "Change", NULL };
	struct wire_history_record r;

	html_table_begin(f, "history", "Changes", heads);
	for (uint32_t i = s->n; i--;) {
		if (strcmp(s->entries[i].kind, HISTORY_KIND) || !history_decode(&s->entries[i], &r))
			continue;
		fputs("<tr>", f);
		html_cell(f, "time", "%s", html_time(r.time).text);
		put_changes(f, &r);
		fputs("</tr>\n", f);
	}
	html_table_end(f, "\"xosctl history\" shows the values.");
}

void console_events(FILE *f, const struct status_view *v)
{
	static const char *const heads[] = { "Time", "Event", NULL };
	const struct events *e = v->site->events;
	uint64_t oldest = e->total > EVENTS_MAX ? e->total - EVENTS_MAX : 0;
	uint32_t shown = 0;
	char note[64];

	html_table_begin(f, "events", "Recent events", heads);
	for (uint64_t i = e->total; i > oldest && !(*v->name && shown == RELATED_MAX); i--) {
		const struct event *event = &e->ring[(i - 1) % EVENTS_MAX];

		if (*v->name && !text_mentions(bytes_str(event->text), bytes_str(v->name)))
			continue;
		fputs("<tr>", f);
		html_cell(f, "time", "%s", html_time(event->time_s).text);
		html_cell(f, event->class, "%s", event->text);
		fputs("</tr>\n", f);
		shown++;
	}
	snprintf(note, sizeof(note), "%" PRIu64 " earlier events were discarded.", oldest);
	html_table_end(f, !shown ? "There are none." : oldest && !*v->name ? note : NULL);
	if (v->admin && !*v->name)
		put_history(f, v->desired);
}
