// SPDX-License-Identifier: GPL-2.0-or-later
/* node drain, node undrain. The agents do the work; this marks the machine and waits for them. */
#include "members.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <uv.h>

#include <grid/roster/detail.h>
#include <grid/roster/ranges.h>
#include <overlay/ring/quorum.h>

#include "agent.h"
#include "desired.h"
#include "progress.h"

#define WAIT_S	   60
#define WAIT_MAX_S (7 * 86400)
#define POLL_US	   500000
#define REASON_MAX 512

/**
 * struct drain - one command
 * @machine: the machine
 * @version: of the desired state in which it was marked
 * @replicas: copies of each key
 * @reason: why it is not safe to stop; empty if it is
 * @final: waiting will not change that
 */
struct drain {
	const char *machine;
	uint64_t version;
	uint8_t replicas;
	char reason[REASON_MAX];
	bool final;
};

static bool is_drained(const struct desired_state *s, const struct grid_member *m)
{
	return desired_find(s, DESIRED_DRAIN, m->machine);
}

static struct ring_arc arc_of(const struct grid_member *m)
{
	struct ring_arc arc = { .class = m->node.class, .open = !m->node.has_end };

	ring_key_set(&arc.start, m->node.start);
	ring_key_set(&arc.end, m->node.end);
	return arc;
}

static bool has_bad_disk(const struct grid_member *m)
{
	struct problem p;
	size_t pos = 0;

	while (m->has_detail && detail_problem_next(&m->detail, &pos, &p)) {
		if (bytes_eq(p.agent, bytes_str("xosd")) &&
		    (bytes_eq(p.name, bytes_str("disk_full")) ||
		     bytes_eq(p.name, bytes_str("disk_stalled"))))
			return true;
	}
	return false;
}

/* Other drained machines count as stopped: their administrators may stop them at any time. */
static void check_keys(struct drain *d, const struct grid_members *all,
		       const struct desired_state *s)
{
	char others[REASON_MAX / 2] = "";
	static struct ranges ranges;
	uint8_t left = d->replicas;
	size_t len = 0;

	memset(&ranges, 0, sizeof(ranges));
	for (const struct grid_member *m = all->v; m < all->v + all->n; m++) {
		struct ring_arc arc = arc_of(m);
		const char *absent = is_drained(s, m) ? "drained" :
				     m->node.level    ? "down" :
				     m->node.no_lease ? "not serving" :
				     has_bad_disk(m)  ? "unable to write to its disk" :
							NULL;

		if (!absent)
			ranges_add(&ranges, &arc);
		else if (strcmp(m->machine, d->machine) && len < sizeof(others))
			len += (size_t)snprintf(others + len, sizeof(others) - len, "; %s is %s",
						m->machine, absent);
	}
	ranges_end(&ranges, d->replicas);
	for (uint32_t i = 0; i < ranges.n; i++)
		left = ranges.v[i].up < left ? ranges.v[i].up : left;
	if (left < quorum_majority(d->replicas))
		snprintf(d->reason, sizeof(d->reason),
			 "some keys would have %u of %u replicas and be unavailable%s", left,
			 d->replicas, others);
	else if (ranges.truncated)
		snprintf(d->reason, sizeof(d->reason), "too many key ranges lack a replica%s",
			 others);
	d->final = d->replicas < 3;
}

static void check_agents(struct drain *d, const struct grid_member *m)
{
	struct wire_roster_agent a;
	size_t pos = 0;

	if (m->node.level || !m->has_detail || !m->detail.agents.n) {
		snprintf(d->reason, sizeof(d->reason), "it %s, so its services cannot be checked",
			 m->node.level ? "does not respond" : "runs an earlier release");
		d->final = m->node.level != 1;
		return;
	}
	while (wire_roster_agent_list_next(&m->detail.agents, &pos, &a)) {
		struct bytes why = a.saved < d->version ? bytes_str("has not begun to drain") :
							  a.busy;

		if (!a.silent && why.len)
			snprintf(d->reason, sizeof(d->reason), "%.*s: %.*s", (int)a.name.len,
				 a.name.data, (int)why.len, why.data);
	}
}

static int check(struct drain *d)
{
	struct desired_state *s = NULL;
	struct grid_members all;
	int status = members_get(&all) ?: desired_read(&s);

	d->reason[0] = 0;
	if (status == EXIT_OK && !desired_find(s, DESIRED_DRAIN, d->machine))
		status = fail(EXIT_REFUSED, "another command has undrained %s", d->machine);
	for (uint32_t i = 0; i < all.n; i++) {
		if (!strcmp(all.v[i].machine, d->machine))
			check_agents(d, &all.v[i]);
	}
	if (status == EXIT_OK && !*d->reason)
		check_keys(d, &all, s);
	free(s);
	members_free(&all);
	return status;
}

static int require_member(const char *machine)
{
	struct grid_members all;
	int status = members_get(&all);
	bool found = false;

	for (uint32_t i = 0; i < all.n; i++)
		found |= !strcmp(all.v[i].machine, machine);
	members_free(&all);
	if (status == EXIT_OK && !found)
		return fail(EXIT_REFUSED,
			    "the grid has no machine \"%s\"; see \"xosctl node show\"", machine);
	return status;
}

static int status_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_status_item m;
	struct drain *d = ctx;

	if (type == WIRE_CTL_STATUS_ITEM && !wire_ctl_status_item_decode(msg, &m))
		d->replicas = m.replicas;
	return 0;
}

static int await_safe(struct drain *d, unsigned long wait_s)
{
	uint64_t deadline = uv_hrtime() + wait_s * 1000000000ULL;
	int status;

	while ((status = check(d)) == EXIT_OK && *d->reason && !d->final &&
	       uv_hrtime() < deadline) {
		progress_show("drain: %s", d->reason);
		usleep(POLL_US);
	}
	progress_clear();
	return status;
}

int node_drain(struct args *args)
{
	struct drain d = { .machine = args_next(args) };
	const struct desired_change mark = { .kind = DESIRED_DRAIN, .name = d.machine };
	unsigned long wait_s = WAIT_S;
	int status;

	if (!d.machine)
		return fail(EXIT_SYNTAX, "the machine's name is missing");
	if ((args_match(args, "wait") && args_uint(args, "wait", WAIT_MAX_S, &wait_s)) ||
	    args_end(args))
		return EXIT_SYNTAX;
	status = require_member(d.machine);
	if (status == EXIT_OK)
		status = AGENT_REQUEST(AGENT_XOSD, ctl_status, status_item, &d);
	if (status == EXIT_OK)
		status = desired_write(&mark, 1, &d.version);
	if (status == EXIT_OK)
		status = await_safe(&d, wait_s);
	if (status != EXIT_OK)
		return status;
	if (*d.reason)
		return fail(
			EXIT_REFUSED,
			"%s is not safe to stop: %s. It stays drained: repeat the command to wait "
			"longer, or run \"xosctl node undrain %s\"",
			d.machine, d.reason, d.machine);
	print_open_object(NULL);
	print_string(PRINT_ANY, "drained", "%s is drained and safe to stop", d.machine);
	print_bool(PRINT_JSON, "safe", NULL, true);
	print_close_object();
	print_nl();
	return EXIT_OK;
}

int node_undrain(struct args *args)
{
	const char *machine = args_next(args);
	const struct desired_change c = { .kind = DESIRED_DRAIN, .name = machine, .remove = true };
	struct desired_state *s = NULL;
	uint64_t version;
	int status;

	if (!machine)
		return fail(EXIT_SYNTAX, "the machine's name is missing");
	status = args_end(args) ?: desired_read(&s);
	/* A machine that was removed while it was drained is no member. */
	if (status == EXIT_OK && !desired_find(s, DESIRED_DRAIN, machine))
		status = require_member(machine);
	free(s);
	if (status == EXIT_OK)
		status = desired_write(&c, 1, &version) ?: desired_await(version);
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_string(PRINT_ANY, "undrained", "%s is in service", machine);
	print_close_object();
	print_nl();
	return EXIT_OK;
}
