// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The keys go last: a node that has left the ring is no longer listed, so nothing would report
 * what else is still on its machine.
 */
#include "departure.h"

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <grid/hub/hub.h>
#include <grid/roster/roster_priv.h>
#include <overlay/ring/transfer/leave.h>

#include "command.h"

#define POLL_NS	     (500 * ENV_MS)
/* The other agents of the machine report to a new xosd within this time. */
#define REPORT_NS    (3 * ENV_SEC)
#define CANCELLED_NS (2 * ENV_SEC)
/* A replica that was placed here just before the leave began arrives within this time. */
#define ARRIVAL_NS   (2 * ENV_SEC)

#define STATUS(d, ...)	    snprintf((d)->status, sizeof((d)->status), __VA_ARGS__)
#define REFUSE(d, err, ...) (snprintf((d)->text, sizeof((d)->text), __VA_ARGS__), (err))

static struct desired *copy_of(const struct departure *d)
{
	return d->roster->config.hub->desired;
}

static const struct desired_entry *mark_of(const struct departure *d)
{
	return desired_find(desired_current(copy_of(d)), DESIRED_RETIRE,
			    desired_machine(copy_of(d)));
}

static const char *leave_error_text(int err)
{
	switch (err) {
	case -EBUSY:
		return "this is the only node of its replica class, and none can replace it; join "
		       "another machine first";
	case -EHOSTDOWN:
		return "the node that would take this node's keys is down or its disk hangs; start "
		       "it, or run \"xosctl node remove\" for it, and try again";
	case -ENOSPC:
		return "the other nodes lack the disk space for this node's keys; join another "
		       "machine or delete keys first";
	case -EIO:
		return "this node's disk hangs; repair it, or stop xosd here and run \"xosctl node "
		       "remove\" on another machine";
	case -EAGAIN:
		return "the node stores no keys, or the grid is not complete";
	default:
		return strerror(-err);
	}
}

static bool vnoded_hangs(const struct departure *d)
{
	int err = roster_vnoded_error(d->roster);

	return err == -ETIMEDOUT || err == -EAGAIN;
}

/* The registry lists only voters of registered groups. The last report of vnoded has the others. */
static bool has_replicas(const struct departure *d, char names[DESIRED_BUSY_MAX])
{
	const struct machine_view v = { .state = desired_current(copy_of(d)) };
	struct machine_replica r = { .entry = NULL };

	names[0] = '\0';
	while (view_replica_next(&v, desired_machine(copy_of(d)), &r))
		health_list_add(names, DESIRED_BUSY_MAX, r.entry->name);
	if (!*names && roster_agents_vnodes(d->roster).len)
		health_list_add(names, DESIRED_BUSY_MAX, "see \"xosctl vnode show\"");
	if (!*names && d->hosts && vnoded_hangs(d))
		health_list_add(names, DESIRED_BUSY_MAX,
				"unconfirmed, because vnoded does not respond; restart it");
	if (!*names && d->hosts && !roster_vnoded_responds(d->roster))
		health_list_add(names, DESIRED_BUSY_MAX,
				"start vnoded; if its data is gone, remove " DEPARTURE_HOSTS_FILE
				" from the data directory and restart xosd");
	return *names && !MUTANT(leave_strands_replica);
}

/* One that hangs may have taken a replica since its last report, unless it is retiring and idle. */
static void track_vnoded(struct departure *d)
{
	bool unknown = vnoded_hangs(d) && d->cause != DEPARTURE_RETIREMENT;
	bool hosts = unknown || roster_agents_vnodes(d->roster).len;

	if (hosts == d->hosts || !(unknown || roster_vnoded_responds(d->roster)))
		return;
	d->hosts = hosts;
	d->save(d->ctx);
}

static void set_cause(struct departure *d, enum departure_cause cause)
{
	struct desired_hub *hub = d->roster->config.hub;

	if (d->cause == cause)
		return;
	d->cause = cause;
	d->cause_ns = env_now(roster_env(d->roster));
	hub->leaving = cause != DEPARTURE_NONE;
	hub->attributes_changed(hub->ctx);
}

static int leave(struct departure *d, enum departure_cause cause)
{
	int err = node_leave(d->roster->config.node);

	set_cause(d, err ? DEPARTURE_NONE : cause);
	return err;
}

static int stay(struct departure *d)
{
	const struct roster_config *c = &d->roster->config;
	int err = c->node_config->client ? 0 : ring_leave_cancel(node_ring(c->node));

	if (!err)
		set_cause(d, DEPARTURE_NONE);
	return err;
}

int departure_leave(struct departure *d)
{
	char names[DESIRED_BUSY_MAX];
	int err;

	track_vnoded(d);
	if (has_replicas(d, names))
		return REFUSE(d, -EBUSY,
			      "%svirtual nodes have replicas on this machine (%s); \"xosctl node "
			      "retire %.63s\" moves them and the keys",
			      node_has_left(d->roster->config.node) ? "the keys have left, but " :
								      "",
			      names, desired_machine(copy_of(d)));
	if (mark_of(d) && d->cause != DEPARTURE_RETIREMENT)
		return REFUSE(d, -EBUSY,
			      "this machine is being retired; see \"xosctl node retire\"");
	if (env_now(roster_env(d->roster)) < d->cancelled_until_ns)
		return REFUSE(d, -ECANCELED, "another command has just cancelled the leave");
	err = leave(d, d->cause ?: DEPARTURE_COMMAND);
	return err ? REFUSE(d, err, "%s", leave_error_text(err)) : 0;
}

/* A node with few keys leaves in less time than vnoded needs to report a new replica. */
bool departure_complete(const struct departure *d)
{
	const struct roster *r = d->roster;

	if (!roster_vnoded_error(r) && roster_vnoded_requested_ns(r) < d->cause_ns + ARRIVAL_NS)
		return false;
	return node_has_left(r->config.node) && (r->farewell || r->config.node_config->client);
}

int departure_cancel(struct departure *d)
{
	if (mark_of(d))
		return REFUSE(
			d, -EBUSY,
			"this machine is being retired; run \"xosctl node retire %.63s cancel\"",
			desired_machine(copy_of(d)));
	if (!d->cause && !d->roster->farewell)
		return 0;
	if (stay(d))
		return REFUSE(d, -EALREADY,
			      "the node has left already; restart xosd to join again");
	d->cancelled_until_ns = env_now(roster_env(d->roster)) + CANCELLED_NS;
	return 0;
}

/* An agent that has applied the retirement accepts no new work, so it stays idle. */
static bool agents_idle(struct departure *d, uint64_t version)
{
	struct wire_roster_agent agents[HUB_FOLLOWERS_MAX + 1];
	uint32_t n = hub_list(d->roster->config.hub, agents);
	bool idle = env_now(roster_env(d->roster)) - d->started_ns >= REPORT_NS;

	for (const struct wire_roster_agent *a = agents; a < agents + n; a++) {
		/* Only vnoded has data while it is stopped. */
		if ((a->saved >= version && !a->busy.len) ||
		    (a->silent && !bytes_eq(a->name, bytes_str("vnoded"))))
			continue;
		if (a->silent)
			STATUS(d,
			       "vnoded does not respond (start it, or restart xosd if it is not used)");
		idle = false;
	}
	return idle || MUTANT(retire_keys_first);
}

static void retire(struct departure *d, const struct desired_entry *mark)
{
	struct node *node = d->roster->config.node;
	char names[DESIRED_BUSY_MAX];
	struct ring_view view;
	int err;

	if (!d->cause && (!agents_idle(d, mark->version) || !desired_fresh(copy_of(d)))) {
		if (!*d->status)
			STATUS(d, "retiring, the keys move last");
		return;
	}
	if (has_replicas(d, names)) {
		STATUS(d, "waiting for virtual nodes (%.160s)", names);
		return;
	}
	err = leave(d, DEPARTURE_RETIREMENT);
	node_view(node, &view);
	if (err)
		STATUS(d, "%s", leave_error_text(err));
	else
		STATUS(d, "moving the keys, %llu of %llu items sent",
		       (unsigned long long)min_u64(view.sent, view.items),
		       (unsigned long long)view.items);
}

/* No walk reaches a node outside the ring, so it reports the end with an attribute. */
static void publish_retired(struct departure *d, const struct desired_entry *mark)
{
	struct desired_hub *hub = d->roster->config.hub;
	bool retired = mark && d->cause && node_has_left(d->roster->config.node) &&
		       (hub->retired || agents_idle(d, mark->version));

	if (hub->retired == retired)
		return;
	hub->retired = retired;
	hub->attributes_changed(hub->ctx);
}

/* Likewise for a drain: the version of the desired state at which no agent has work left. */
static void publish_idle(struct departure *d)
{
	struct desired_hub *hub = d->roster->config.hub;
	struct wire_roster_agent agents[HUB_FOLLOWERS_MAX + 1];
	bool reports = hub->drained && node_has_left(d->roster->config.node) &&
		       env_now(roster_env(d->roster)) - d->started_ns >= REPORT_NS;
	uint64_t version = reports ? UINT64_MAX : 0;

	for (uint32_t i = reports ? hub_list(hub, agents) : 0; i--;) {
		if (!agents[i].silent)
			version = agents[i].busy.len ? 0 : min_u64(version, agents[i].saved);
	}
	if (hub->idle == version)
		return;
	hub->idle = version;
	hub->attributes_changed(hub->ctx);
}

static void written(void *ctx, int err, struct bytes why)
{
	struct departure *d = ctx;

	d->writing = false;
}

/* This is a new machine with the name of a retired one. */
static void unmark(struct departure *d, const struct desired_entry *mark)
{
	const struct desired_change changes[] = {
		{ .kind = DESIRED_RETIRE,
		  .name = mark->name,
		  .remove = true,
		  .conditional = true,
		  .expected = mark->version },
		{ .kind = DESIRED_DRAIN, .name = mark->name, .remove = true },
	};

	for (uint32_t i = 0; i < d->roster->n; i++) {
		const struct roster_member *m = d->roster->members[i];

		if (m->state < PRESENCE_DOWN && retirement_names(mark, &m->ring.id))
			return;
	}
	if (!d->writing && desired_fresh(copy_of(d)))
		d->writing = !desired_update(copy_of(d), &d->update, changes, 2);
}

static void poll_departure(void *ctx)
{
	struct departure *d = ctx;
	const struct desired_entry *mark = mark_of(d);
	struct node *node = d->roster->config.node;
	bool retiring = retirement_names(mark, node_id(node));
	char names[DESIRED_BUSY_MAX];
	struct ring_view view;

	env_timer_set_aligned(roster_env(d->roster), &d->timer, POLL_NS);
	d->status[0] = '\0';
	track_vnoded(d);
	node_view(node, &view);
	/* The ring itself ends a leave that finds no space. */
	if (d->cause &&
	    ((!view.leaving && view.state != RING_LEFT) || has_replicas(d, names) ||
	     (d->cause == DEPARTURE_RETIREMENT && !retiring && !MUTANT(retire_cancel_ignored))))
		stay(d);
	publish_retired(d, retiring ? mark : NULL);
	if (retiring)
		retire(d, mark);
	else if (mark)
		unmark(d, mark);
	publish_idle(d);
	/* A retiring machine is never reported as safe to stop, and a leaving one gets no replica. */
	xassert(retiring == (*d->status != '\0'));
	xassert(d->roster->config.hub->leaving == (d->cause != DEPARTURE_NONE));
}

/* A cancellation takes effect before xosd reports its version as applied. */
static void state_changed(void *ctx)
{
	struct departure *d = ctx;

	env_timer_set(roster_env(d->roster), &d->timer, 0);
}

static bool report(void *ctx, char why[DESIRED_BUSY_MAX])
{
	const struct departure *d = ctx;

	memcpy(why, d->status, sizeof(d->status));
	return *why;
}

void departure_start(struct departure *d, struct roster *roster)
{
	d->roster = roster;
	d->started_ns = env_now(roster_env(roster));
	d->update.done = written;
	d->update.ctx = d;
	d->watch = (struct desired_watch){ .changed = state_changed, .busy = report, .ctx = d };
	d->timer = (struct env_timer){ .fire = poll_departure, .ctx = d };
	if (retirement_names(mark_of(d), node_id(roster->config.node)) &&
	    ring_skip_join(node_ring(roster->config.node)))
		env_log(roster_env(roster), ENV_WARN, ENV_SUB_MAIN,
			"this machine is retired and does not join; to use it again, run \"xosctl node retire %s cancel\" here and restart xosd",
			desired_machine(copy_of(d)));
	desired_watch(copy_of(d), &d->watch);
	env_timer_set(roster_env(roster), &d->timer, POLL_NS);
}

void departure_stop(struct departure *d)
{
	if (!d->roster)
		return;
	env_timer_cancel(roster_env(d->roster), &d->timer);
	desired_unwatch(&d->watch);
	desired_update_cancel(&d->update);
}
