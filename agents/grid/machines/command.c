// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A command marks its machine only if the grid can do without it and all other marked machines.
 * Every such update is conditional on one guard entry and changes it. Of two commands that checked
 * the same state, the second therefore fails, and checks again with the first one's mark.
 */
#include "command.h"

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/base/mutant.h>
#include <common/daemon/health_table.h>
#include <common/env/level.h>
#include <overlay/ring/quorum.h>

/* The value of a drain until a command reports that the machine can stop; then it is empty. */
#define PENDING "pending"

#define OBJECT(why, ...) reason_add(why, MACHINE_REASONS_MAX, __VA_ARGS__)

static struct desired_change *change(struct machine_command *c, const struct machine_view *v,
				     const char *kind, const char *name)
{
	const struct desired_entry *e = desired_find(v->state, kind, name);

	xassert(c->n < sizeof(c->changes) / sizeof(*c->changes));
	c->changes[c->n] = (struct desired_change){
		.kind = kind, .name = name, .conditional = true, .expected = e ? e->version : 0
	};
	return &c->changes[c->n++];
}

static enum machine_verdict write_then(struct machine_command *c, const struct machine_view *v,
				       enum machine_verdict then)
{
	xassert(c->n < sizeof(c->changes) / sizeof(*c->changes));
	c->changes[c->n] = maintenance_guard(v->state, c->guard);
	c->changes[c->n++].conditional = !MUTANT(drain_unguarded);
	c->then = then;
	return MACHINE_WRITE;
}

enum machine_verdict machine_command_stored(struct machine_command *c, uint64_t version)
{
	xassert(c->n && version > c->version);
	xassert(c->then != MACHINE_DONE || (c->version && !*c->why));
	c->version = version;
	c->n = 0;
	return c->then;
}

/* Return: false if the view is older than the command's own update. */
static bool step_begin(struct machine_command *c, const struct machine_view *v)
{
	c->n = 0;
	c->why[0] = '\0';
	if (v->state->version < c->version || !v->replicas)
		OBJECT(c->why, "this machine cannot read the state of the grid");
	return !*c->why;
}

/* --- node drain -------------------------------------------------------------------------- */

/* Return: true if waiting will not remove the objections. */
static bool check_drain(struct machine_command *c, const struct machine_view *v)
{
	const struct grid_member *m = view_find(v, c->machine);
	bool silent = !m || m->node.level;
	const struct machine_match *found;

	if (view_name_shared(v, c->machine, c->why))
		return true;
	if (!m && view_unretired(v, c->machine, &found)) {
		view_check_stop(v, c->machine, c->why);
		return false;
	}
	if (silent || !m->has_detail || !m->detail.agents.n) {
		OBJECT(c->why, "it %s, so its services cannot be checked",
		       silent ? "does not respond" : "has not reported its agents");
		return !m || m->node.level != 1;
	}
	view_for_each(other, v) {
		if (other->node.level == 1 && !strcmp(other->machine, c->machine))
			OBJECT(c->why, "one of its nodes is joining or does not respond");
	}
	view_check_stop(v, c->machine, c->why);
	return v->replicas < 3;
}

enum machine_verdict machine_drain_step(struct machine_command *c, const struct machine_view *v,
					bool expired)
{
	const struct desired_entry *mark = desired_find(v->state, DESIRED_DRAIN, c->machine);
	bool pending = mark && mark->value.len, hopeless, unsafe;
	uint64_t latest = max_u64(c->version, mark ? mark->version : 0);

	if (!step_begin(c, v))
		return !expired ? MACHINE_WAIT : c->version ? MACHINE_UNFINISHED : MACHINE_REFUSED;
	if (c->version && !mark) {
		OBJECT(c->why, "another command has undrained it");
		return MACHINE_REFUSED;
	}
	hopeless = check_drain(c, v);
	if (machine_retiring(v->state, c->machine))
		OBJECT(c->why, "it is being retired");
	unsafe = *c->why;
	if (!c->version && (!unsafe || c->force || MUTANT(drain_marks_first))) {
		change(c, v, DESIRED_DRAIN, c->machine)->value =
			bytes_str(c->force || (mark && !pending) ? "" : PENDING);
		return write_then(c, v, MACHINE_WAIT);
	}
	if (mark)
		view_check_agents(v, c->machine, latest, c->why);
	if (!*c->why && !view_find(v, c->machine) && !view_client_idle(v, c->machine, latest))
		OBJECT(c->why,
		       "its agents have not finished (check its claims, clients, vips and vnoded)");
	if (!*c->why) {
		xassert(mark && c->version);
		change(c, v, DESIRED_DRAIN, c->machine);
		return pending ? write_then(c, v, MACHINE_DONE) : MACHINE_DONE;
	}
	if (!expired && !hopeless)
		return MACHINE_WAIT;
	/* After a confirmation the machine may be stopping, so only its administrator undrains it. */
	if (unsafe && pending && !MUTANT(drain_refused_stays)) {
		change(c, v, DESIRED_DRAIN, c->machine)->remove = true;
		return write_then(c, v, MACHINE_REFUSED);
	}
	return mark ? MACHINE_UNFINISHED : MACHINE_REFUSED;
}

/* --- node retire ------------------------------------------------------------------------- */

bool retirement_names(const struct desired_entry *e, const struct xos_id *node)
{
	for (size_t at = 0; e && at + sizeof(*node) <= e->value.len; at += sizeof(*node)) {
		if (!memcmp(e->value.data + at, node, sizeof(*node)))
			return true;
	}
	return e && MUTANT(retire_by_name);
}

static void drop_oldest(struct machine_command *c, const struct machine_view *v)
{
	const struct desired_entry *oldest = NULL;
	uint32_t n = 0;

	desired_for_each(e, v->state, DESIRED_RETIRE) {
		if (view_find(v, e->name))
			continue;
		n++;
		oldest = oldest && oldest->version < e->version ? oldest : e;
	}
	if (n >= RETIRE_KEPT_MAX)
		change(c, v, DESIRED_RETIRE, oldest->name)->remove = true;
}

static enum machine_verdict admit_retirement(struct machine_command *c,
					     const struct machine_view *v, bool expired)
{
	const struct machine_match *found;
	bool responds = false;
	uint32_t n = 0;

	if (view_name_shared(v, c->machine, c->why))
		return MACHINE_REFUSED;
	view_for_each(m, v) {
		if (strcmp(m->machine, c->machine))
			continue;
		if (n == RETIRE_NODES_MAX) {
			OBJECT(c->why, "it runs more than %u nodes", RETIRE_NODES_MAX);
			return MACHINE_REFUSED;
		}
		c->nodes[n++] = m->node.id;
		responds |= !m->node.level || m->node.joining;
	}
	/* A node with "client = yes" is no member. */
	for (uint32_t i = n ? 0 : view_unretired(v, c->machine, &found);
	     i-- && n < RETIRE_NODES_MAX;) {
		c->nodes[n++] = found[i].id;
		responds = true;
	}
	if (!responds)
		OBJECT(c->why, "it does not respond (start it, or run \"xosctl node remove %s\")",
		       c->machine);
	else
		view_check_retire(v, c->machine, c->why);
	if (*c->why)
		return expired ? MACHINE_REFUSED : MACHINE_WAIT;
	change(c, v, DESIRED_RETIRE, c->machine)->value = bytes_of(c->nodes, n * sizeof(*c->nodes));
	drop_oldest(c, v);
	return write_then(c, v, MACHINE_WAIT);
}

/* The leader of a group reports why it cannot move a replica, and may be on any machine. */
static void check_placements(struct machine_command *c, const struct machine_view *v)
{
	view_for_each(m, v) {
		struct problem p;
		size_t pos = 0;

		while (m->has_detail && detail_problem_next(&m->detail, &pos, &p)) {
			if (bytes_eq(p.name, bytes_str("vnode_placement")))
				OBJECT(c->why, "%.*s", (int)p.text.len, p.text.data);
		}
	}
}

static void check_retirement(struct machine_command *c, const struct machine_view *v,
			     const struct desired_entry *mark)
{
	struct machine_replica r = { .entry = NULL };
	const struct machine_match *found;

	view_check_agents(v, c->machine, mark->version, c->why);
	view_for_each(m, v) {
		if (*c->why || strcmp(m->machine, c->machine))
			continue;
		if (m->node.level > 1)
			OBJECT(c->why, "it is down (start it, or run \"xosctl node remove %s\")",
			       c->machine);
		else
			OBJECT(c->why, "it is still a member");
	}
	if (view_replica_next(v, c->machine, &r)) {
		if (!*c->why)
			OBJECT(c->why, "virtual node %s still counts on it", r.entry->name);
		check_placements(c, v);
	}
	if (!*c->why)
		view_check_keys(v, c->machine, c->why);
	if (!*c->why && view_unretired(v, c->machine, &found))
		OBJECT(c->why,
		       "its agents have not finished (check its claims, vips, vnoded and issuer key)");
}

static bool names_all_nodes(const struct desired_entry *mark, const struct machine_view *v)
{
	view_for_each(m, v) {
		if (!strcmp(m->machine, mark->name) && !retirement_names(mark, &m->node.id))
			return false;
	}
	return true;
}

enum machine_verdict machine_retire_step(struct machine_command *c, const struct machine_view *v,
					 bool expired)
{
	const struct desired_entry *mark = desired_find(v->state, DESIRED_RETIRE, c->machine);

	if (!step_begin(c, v))
		return !expired ? MACHINE_WAIT : c->version ? MACHINE_UNFINISHED : MACHINE_REFUSED;
	if (!c->version && (!mark || !names_all_nodes(mark, v)))
		return admit_retirement(c, v, expired);
	if (!mark) {
		OBJECT(c->why, "another command has cancelled the retirement");
		return MACHINE_REFUSED;
	}
	c->version = mark->version;
	check_retirement(c, v, mark);
	if (*c->why)
		return expired ? MACHINE_UNFINISHED : MACHINE_WAIT;
	xassert(!view_find(v, c->machine));
	return MACHINE_DONE;
}

/* --- node remove ------------------------------------------------------------------------- */

bool machine_remove_check(const struct machine_view *v, const char *machine,
			  bool (*runs)(const struct xos_addr *vnoded),
			  char why[MACHINE_REASONS_MAX])
{
	struct machine_replica r = { .entry = NULL };
	char names[MACHINE_REASONS_MAX / 2] = "";
	uint8_t up = view_keys_up(v);
	bool running = false;

	why[0] = '\0';
	if (v->replicas && up < quorum_majority(v->replicas))
		OBJECT(why,
		       "some keys have no majority (%u of %u replicas), and removing a machine does "
		       "not bring them back: keep its data and start it, or see \"xosctl recover\"",
		       up, v->replicas);
	while (view_replica_next(v, machine, &r)) {
		const char *name = r.entry->name;

		running |= !*names && runs && runs(&r.addr);
		health_list_add(names, sizeof(names), name);
		if (r.up <= r.voters / 2)
			OBJECT(why,
			       "virtual node %s has no majority without %s (%u of %u replicas): keep "
			       "the machine's data, or restore a backup",
			       name, machine, r.up, r.voters);
		else if (r.by_hand)
			OBJECT(why,
			       "virtual node %s was placed by hand: \"xosctl vnode place %s replicas "
			       "%u\" replaces its replica",
			       name, name, r.voters);
		else if (!view_replica_movable(v, machine, &r))
			OBJECT(why, "virtual node %s lacks a replica until another machine joins",
			       name);
	}
	if (!running || MUTANT(remove_strands_replica))
		return true;
	snprintf(why, MACHINE_REASONS_MAX, "its vnoded still runs replicas of virtual nodes (%s)",
		 names);
	return false;
}

bool machine_may_be_needed(const struct machine_view *v, const char *machine)
{
	struct machine_replica r = { .entry = NULL };

	while (view_replica_next(v, machine, &r)) {
		if (r.up <= r.voters / 2)
			return true;
	}
	return !v->replicas || view_keys_up(v) < quorum_majority(v->replicas);
}
