// SPDX-License-Identifier: GPL-2.0-or-later
/* What runs where: the members' reports, and the desired state for machines that do not report. */
#include "console.h"

#include <stdlib.h>

#include <dserver/grid/entry.h>
#include <grid/desired/machines.h>
#include <grid/roster/replicas.h>

/* Machines that the overview lists for one service. */
#define LISTED_MAX 8

/* Of several records of one instance, that with the first source is shown. */
enum source { FROM_VIP_PLACEMENT, FROM_REPORT, FROM_REGISTRY };

/* A replica of a virtual node or a member of a vip. Without @machine, it only names the service. */
struct instance {
	bool vnode;
	struct bytes name;
	struct bytes machine;
	enum source source;
	char state[REPLICA_TEXT_SIZE];
	const char *role;
	const char *class;
};

struct instances {
	size_t n;
	size_t capacity;
	struct instance *v;
	/* Replicas that the machines report to have. */
	size_t replicas;
	bool incomplete;
};

static void add(struct instances *all, struct instance x, struct bytes state)
{
	if (all->n == all->capacity) {
		struct instance *larger = reallocarray(all->v, 2 * all->n + 16, sizeof(x));

		all->incomplete |= !larger;
		if (!larger)
			return;
		all->v = larger;
		all->capacity = 2 * all->n + 16;
	}
	snprintf(x.state, sizeof(x.state), "%.*s", BYTES_ARG(state));
	all->v[all->n++] = x;
}

static void add_recorded(struct instances *all, const struct status_view *v, struct instance x,
			 struct bytes state)
{
	const struct roster_member *m = x.machine.len ? console_member(v->roster, x.machine) : NULL;
	struct wire_roster_service s;
	char text[REPLICA_TEXT_SIZE];
	struct wire_roster_detail d;

	if (m && m->state >= PRESENCE_SUSPECT) {
		state = bytes_str("its machine does not respond");
		x.class = "state bad";
	} else if (m && x.vnode && roster_detail_of(m, &d) &&
		   detail_replica_find(&d, x.name, &s, text)) {
		state = s.state;
		x.source = FROM_REPORT;
		x.class = s.good ? "" : "warn";
	}
	add(all, x, state);
}

static void add_reported(struct instances *all, const struct roster_member *m)
{
	struct wire_roster_service s;
	struct wire_roster_detail d;

	if (!roster_detail_of(m, &d))
		return;
	all->replicas += d.vnodes.len / sizeof(uint16_t);
	for (size_t pos = 0; wire_roster_service_list_next(&d.services, &pos, &s);)
		add(all,
		    (struct instance){ .vnode = s.vnode,
				       .name = s.name,
				       .machine = bytes_str(m->ring.machine),
				       .source = FROM_REPORT,
				       .role = "",
				       .class = s.good ? "" : "warn" },
		    s.state);
}

static void add_vip(struct instances *all, const struct status_view *v, const char *name)
{
	const struct desired_entry *e = desired_find(v->desired, VIP_PLACEMENT_KIND, name);
	struct instance x = { .name = bytes_str(name),
			      .source = FROM_VIP_PLACEMENT,
			      .role = "",
			      .class = "state bad" };
	struct vip_placement p;

	if (!e || vip_placement_decode(e->value, &p) || !p.n) {
		add(all, x, bytes_str("no machine serves it"));
		return;
	}
	for (const struct wire_vip_member *m = p.members; m < p.members + p.n; m++) {
		x.machine = m->name;
		x.class = m->state == WIRE_VIP_STATE_SERVING ? "" : "warn";
		x.role = xos_addr_eq(&m->addr, &p.contact) ? "contact node, " :
			 xos_addr_eq(&m->addr, &p.standby) ? "standby, " :
							     "";
		add_recorded(all, v, x, bytes_str(wire_vip_state_name(m->state) ?: "unknown"));
	}
}

static int compare_services(const struct instance *a, const struct instance *b)
{
	return b->vnode - a->vnode ?: bytes_cmp(a->name, b->name);
}

static int compare(const void *x, const void *y)
{
	const struct instance *a = x, *b = y;

	return compare_services(a, b)			 ?:
		       bytes_cmp(a->machine, b->machine) ?:
							   (int)a->source - (int)b->source;
}

static struct instances collect(const struct status_view *v)
{
	struct instances all = { 0 };
	struct wire_deploy_member m;
	size_t n = 1, reported = 0;

	for (uint32_t i = 0; i < v->roster->n; i++)
		add_reported(&all, v->roster->members[i]);
	desired_for_each(e, v->desired, VNODE_KIND) {
		for (size_t pos = 0; desired_replica_next(e, &pos, &m);)
			add_recorded(&all, v,
				     (struct instance){ .vnode = true,
							.name = bytes_str(e->name),
							.machine = m.machine,
							.source = FROM_REGISTRY,
							.role = "",
							.class = "dim" },
				     bytes_str("not reported"));
	}
	desired_for_each(e, v->desired, VIP_KIND)
		add_vip(&all, v, e->name);
	if (!all.n)
		return all;
	qsort(all.v, all.n, sizeof(*all.v), compare);
	for (size_t i = 1; i < all.n; i++) {
		if (compare_services(&all.v[i], &all.v[n - 1]) ||
		    !bytes_eq(all.v[i].machine, all.v[n - 1].machine))
			all.v[n++] = all.v[i];
	}
	all.n = n;
	for (size_t i = 0; i < all.n; i++)
		reported += all.v[i].vnode && all.v[i].source == FROM_REPORT;
	all.incomplete |= reported < all.replicas;
	return all;
}

static const char *kind_of(const struct instance *x)
{
	return x->vnode ? LINK_TO_VNODE : LINK_TO_VIP;
}

static const char *note_for(const struct instances *all, bool any)
{
	if (all->incomplete)
		return "Some machines run more than they report here; a service's own page has its state.";
	return any ? NULL : "There are none.";
}

/* The instance with the highest rank describes its service in the overview. */
enum rank { RANK_FOLLOWER, RANK_UNREPORTED, RANK_OTHER, RANK_LEADER };

static enum rank rank(const struct instance *x)
{
	struct bytes state = bytes_str(*x->role ? x->role : x->state);

	if (bytes_has_prefix(state, bytes_str("leader")) ||
	    bytes_has_prefix(state, bytes_str("contact")))
		return RANK_LEADER;
	if (x->source == FROM_REGISTRY)
		return RANK_UNREPORTED;
	return bytes_has_prefix(state, bytes_str("follower")) ? RANK_FOLLOWER : RANK_OTHER;
}

/* A reader takes the machine in this cell for the one that serves, so no other is named. */
static void put_state(FILE *f, const struct instance *best)
{
	if (rank(best) == RANK_LEADER)
		html_cell(f, best->class, "%.*s: %s%s", BYTES_ARG(best->machine), best->role,
			  best->state);
	else if (rank(best) == RANK_OTHER)
		html_cell(f, best->class, "%s%s", best->role, best->state);
	else
		html_cell(f, "warn", "no machine reports that it is the leader");
}

static void put_service(FILE *f, const struct instance *v, size_t n)
{
	const struct instance *best = v;

	fputs("<tr>", f);
	html_link_cell(f, kind_of(v), v->name);
	fputs("<td class=\"wrap\">", f);
	for (size_t i = 0; i < n; i++) {
		if (rank(&v[i]) > rank(best))
			best = &v[i];
		if (i >= LISTED_MAX || !v[i].machine.len)
			continue;
		html_link(f, LINK_TO_MACHINE, v[i].machine, v[i].class, NULL);
		fputc(' ', f);
	}
	if (n > LISTED_MAX)
		fprintf(f, "and %zu more", n - LISTED_MAX);
	fputs("</td>", f);
	put_state(f, best);
	fputs("</tr>\n", f);
}

void console_services(FILE *f, const struct status_view *v)
{
	struct instances all = collect(v);
	size_t at = 0;

	for (int vnodes = 1; vnodes >= 0; vnodes--) {
		const char *const heads[] = { vnodes ? "Name" : "Address", "Machines", "State",
					      NULL };
		const size_t start = at;

		html_table_begin(f, vnodes ? "vnodes" : "servers",
				 vnodes ? "Virtual nodes" : "Distributed servers", heads);
		for (size_t end = at; at < all.n && all.v[at].vnode == vnodes; at = end) {
			while (end < all.n && !compare_services(&all.v[at], &all.v[end]))
				end++;
			put_service(f, &all.v[at], end - at);
		}
		html_table_end(f, note_for(&all, at > start));
	}
	free(all.v);
}

static bool belongs_to(const struct instance *x, const char *kind, const char *name)
{
	if (!strcmp(kind, LINK_TO_MACHINE))
		return bytes_eq(x->machine, bytes_str(name));
	return !strcmp(kind, kind_of(x)) && bytes_eq(x->name, bytes_str(name));
}

void console_instances(FILE *f, const struct status_view *v, const char *kind)
{
	bool machine = !strcmp(kind, LINK_TO_MACHINE), any = false;
	const char *const heads[] = { machine ? "Name" : "Machine", "State", NULL };
	struct instances all = collect(v);

	html_table_begin(f, "instances", machine ? "Virtual nodes and vips" : "Machines", heads);
	for (size_t i = 0; i < all.n; i++) {
		const struct instance *x = &all.v[i];

		if (!x->machine.len || !belongs_to(x, kind, v->name))
			continue;
		fputs("<tr>", f);
		html_link_cell(f, machine ? kind_of(x) : LINK_TO_MACHINE,
			       machine ? x->name : x->machine);
		html_cell(f, x->class, "%s%s", x->role, x->state);
		fputs("</tr>\n", f);
		any = true;
	}
	html_table_end(f, note_for(&all, any));
	free(all.v);
}

static bool has_service(const struct status_view *v, const char *kind)
{
	struct instances all = collect(v);
	bool found = false;

	for (size_t i = 0; i < all.n; i++)
		found |= belongs_to(&all.v[i], kind, v->name);
	free(all.v);
	return found;
}

bool console_has_vnode(const struct status_view *v)
{
	return has_service(v, LINK_TO_VNODE);
}

bool console_has_vip(const struct status_view *v)
{
	return has_service(v, LINK_TO_VIP);
}
