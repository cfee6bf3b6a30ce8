// SPDX-License-Identifier: GPL-2.0-or-later
/* The problems that the roster reports: absent members, missing replicas, and a failing join. */
#include "roster_priv.h"

#include <inttypes.h>
#include <stdio.h>

#include <common/base/minmax.h>
#include <common/daemon/health.h>
#include <common/daemon/place.h>
#include <overlay/ring/quorum.h>
#include <overlay/ring/space/classes.h>

/* Absent members that the problem names; the rest are counted. */
#define NAMED_MAX	 3
/* A member that is suspect for less than this may be starting. */
#define SUSPECT_QUIET_NS ENV_SEC
/* A transfer leaves a gap between two arcs for a moment. */
#define RANGES_NS	 (2 * ENV_SEC)
/* Joining normally takes less than this. */
#define JOIN_NS		 (4 * ENV_SEC)
#define JOIN_BUSY_NS	 (60 * ENV_SEC)

/* Seconds until other machines replace one that is missing since @missing_s; 0 if that is not ahead. */
static uint64_t rebuild_wait_s(const struct roster *r, uint64_t missing_s)
{
	const struct range *worst = r->ranges ? ranges_worst(r->ranges) : NULL;
	uint8_t replicas = ring_replicas(node_ring(r->config.node));
	uint64_t now_s = env_wall(roster_env(r)) / ENV_SEC;

	if (!worst || worst->up < quorum_majority(replicas) ||
	    roster_count(r, PRESENCE_UP) < replicas || missing_s + r->rebuild_s <= now_s)
		return 0;
	return missing_s + r->rebuild_s - now_s;
}

/* One unanswered query may be this node's fault. The verdict of the member's monitor confirms it. */
static bool has_failed(const struct roster *r, const struct roster_member *m)
{
	const struct member_record *record = members_record(roster_ring(r), &m->ring.id);
	const struct member *entry = members_by_id(roster_ring(r), &m->ring.id);

	if (record->presence != PRESENCE_SUSPECT)
		return m->state == PRESENCE_DOWN;
	return env_now(roster_env(r)) - record->suspect_ns >= SUSPECT_QUIET_NS &&
	       (!entry || entry->state == MEMBER_DOWN);
}

static bool disk_hangs(const struct roster *r, const struct roster_member *m)
{
	const struct member *entry = members_by_id(roster_ring(r), &m->ring.id);

	return entry && entry->disk.stalled;
}

/* @down: one of the @n absent members that is more than suspect, or NULL. */
static void advise(const struct roster *r, const char *text, uint32_t n,
		   const struct roster_member *down, uint64_t wait_s)
{
	const struct range *worst = r->ranges ? ranges_worst(r->ranges) : NULL;
	const struct ring *ring = node_ring(r->config.node);
	char advice[240] = "", addr[XOS_ADDR_STR_MAX];

	if (down && worst && !r->impaired && ring_complete(ring) &&
	    worst->up < quorum_majority(ring_replicas(ring))) {
		snprintf(
			advice, sizeof(advice),
			" and here. If the majority is lost for good, see \"xosctl recover help\"");
	} else if (!roster_count(r, PRESENCE_UP)) {
		/* A client that reaches no member is more likely to be cut off itself. */
		snprintf(advice, sizeof(advice), " and here");
	} else if (down) {
		const char *name = *down->ring.machine ? down->ring.machine :
							 xos_addr_format(&down->ring.addr, addr);

		if (wait_s)
			snprintf(advice, sizeof(advice),
				 ". Other machines will rebuild %s keys in about %" PRIu64
				 " s (grid.rebuild-seconds); \"xosctl node remove %s\" starts that "
				 "now, if that machine will not return",
				 n > 1 ? "their" : "its", wait_s, name);
		else
			snprintf(
				advice, sizeof(advice),
				", or run \"xosctl node remove %s\" if that machine will not return",
				name);
	}
	health_set(roster_health(r), HEALTH_node_down, HEALTH_WARNING,
		   "%.280s; check xosd and the network there%s", text, advice);
}

static void report_absent(const struct roster *r)
{
	char text[HEALTH_TEXT_MAX], place[PLACE_TEXT_MAX];
	const struct roster_member *down = NULL;
	uint64_t missing_s = 0;
	uint32_t n = 0;
	size_t len = 0;

	for (uint32_t i = 0; i < r->n; i++) {
		const struct roster_member *m = r->members[i];

		if (!has_failed(r, m))
			continue;
		if (!down && m->state == PRESENCE_DOWN)
			down = m;
		missing_s = max_u64(missing_s, m->missing_s);
		if (n++ < NAMED_MAX && len < sizeof(text))
			len += (size_t)snprintf(text + len, sizeof(text) - len, "%s%s is %s%s",
						len ? ", " : "",
						place_text(m->ring.machine, &m->ring.addr, place),
						roster_state_name(m->state),
						disk_hangs(r, m) ? " (its disk hangs)" : "");
	}
	if (!n) {
		health_unset(roster_health(r), HEALTH_node_down, "all members of the grid respond");
		return;
	}
	if (n > NAMED_MAX && len < sizeof(text))
		snprintf(text + len, sizeof(text) - len, ", and %u more (\"xosctl node show\")",
			 n - NAMED_MAX);
	advise(r, text, n, down, rebuild_wait_s(r, missing_s));
}

static const char *consequence(const struct roster *r, uint8_t up, uint8_t replicas)
{
	const struct class_space space = class_space_get(node_ring(r->config.node));

	if (up < quorum_majority(replicas))
		return ", so they are unavailable until a majority is back; start the missing nodes, "
		       "or see \"xosctl recover help\" if they are lost";
	if (roster_count(r, PRESENCE_UP) < replicas)
		return "; start the missing nodes or add machines";
	if (space.known && space.capacity[space.limit->class] < class_space_needed(&space))
		return ", and the remaining disks are too small for a rebuild; start the missing nodes, "
		       "add machines or delete keys";
	if (!roster_count(r, PRESENCE_DOWN))
		return "; \"xosctl ring show\" shows whether a node is taking them over";
	return "; start the missing nodes or remove them, unless another node is already taking "
	       "them over (\"xosctl ring show\")";
}

static const char *impairment(const struct roster *r, const struct ring_member *m)
{
	if (m->disk.stalled)
		return "has a disk that hangs; check that disk and the kernel log";
	if (m->disk.full)
		return "has a full disk; free space there, delete keys or add machines";
	if (m->level < feature_level(roster_env(r)))
		return "gets no lease because its release is older than the grid's feature level; "
		       "upgrade it";
	return "has no lease or is repairing its data; run \"xosctl status\" there";
}

static void report_impaired(const struct roster *r, const char *keys, uint8_t up, uint8_t replicas)
{
	char place[PLACE_TEXT_MAX], more[64] = "";
	const struct ring_member *m = NULL;
	uint32_t n = roster_impaired(r, &m);

	xassert(n && m);
	if (n > 1)
		snprintf(more, sizeof(more), " (one of %u such nodes; see \"xosctl doctor\")", n);
	health_set(roster_health(r), HEALTH_under_replicated, HEALTH_WARNING,
		   "%s have %u of %u replicas that accept writes%s: %s %s%s", keys, up, replicas,
		   up < quorum_majority(replicas) ? ", so writes fail" : "",
		   place_text(m->machine, &m->addr, place), impairment(r, m), more);
}

static void report_ranges(const struct roster *r, uint8_t replicas)
{
	const struct range *worst = ranges_worst(r->ranges);
	/* Every user sees the problems, so they name no key. */
	const char *keys = worst->keys.start.len || !worst->keys.open ? "some keys" : "all keys";
	char more[64] = "";

	if (!ring_complete(node_ring(r->config.node))) {
		health_set(
			roster_health(r), HEALTH_under_replicated, HEALTH_WARNING,
			"the grid has %u of the %u machines that it needs before it serves "
			"keys; join more machines, or run \"xosctl config set replicas 1\" on the first",
			worst->up, replicas);
		return;
	}
	if (r->ranges->n > 1)
		snprintf(more, sizeof(more), " (the worst of %s%u ranges)",
			 r->ranges->truncated ? "more than " : "", r->ranges->n);
	if (r->impaired)
		report_impaired(r, keys, worst->up, replicas);
	else
		health_set(roster_health(r), HEALTH_under_replicated, HEALTH_WARNING,
			   "%s have %u of %u replicas%s%s", keys, worst->up, replicas, more,
			   consequence(r, worst->up, replicas));
}

void roster_report_grid(struct roster *r, const struct ring_walk *walk)
{
	uint64_t now = env_now(roster_env(r));

	report_absent(r);
	if (!r->ranges)
		return;
	if (!r->ranges->n) {
		r->ranges_ns = 0;
		health_unset(roster_health(r), HEALTH_under_replicated,
			     "every key has all its replicas");
		return;
	}
	if (!r->ranges_ns)
		r->ranges_ns = now;
	if (now - r->ranges_ns >= RANGES_NS)
		report_ranges(r, walk->replicas);
}

static void explain_no_contact(const struct roster *r, char *text, size_t size)
{
	const char *refusal = host_status(r->config.host).refusal;
	const struct node_config *c = r->config.node_config;
	char addr[XOS_ADDR_STR_MAX];
	const char *advice =
		"check that xosd runs there, and that its port is open for TCP and UDP in both "
		"directions";

	if (roster_health(r)->problems[HEALTH_old_release].level != HEALTH_OK)
		advice = "its release is too old, so install release " FEATURE_RELEASE_MIN
			 " on all machines first";
	else if (refusal)
		advice = refusal;
	else if (c->seeds_n && xos_addr_is_loopback(&c->addr) && !xos_addr_is_loopback(c->seeds))
		advice = "this node listens on a loopback address, so set \"listen\" in xosd.conf";
	if (c->seeds_n)
		snprintf(text, size, "no member responds at %s%s; %s",
			 xos_addr_format(c->seeds, addr),
			 c->seeds_n > 1 ? " or the other seed addresses" : "", advice);
	else
		snprintf(text, size,
			 "no seed node is configured and no member is in contact; run \"xosctl "
			 "join\", or \"xosctl init\" on the first machine");
}

static void explain(const struct roster *r, enum ring_obstacle obstacle, char *text, size_t size)
{
	static const char *const texts[] = {
		[RING_OBSTACLE_MAJORITY] = "a majority of the replicas is down; start those nodes",
		[RING_OBSTACLE_GRID_NAME] =
			"the grid has another name; correct [grid] name in xosd.conf",
		[RING_OBSTACLE_IDENTITY] =
			"the grid already has a member with this identity; if the credentials were "
			"copied or the data directory was lost, join with a new token",
		[RING_OBSTACLE_INCOMPLETE] = "the grid has fewer machines than replicas; join more "
					     "machines that store keys",
		[RING_OBSTACLE_LEVEL] =
			"the grid has not completed its upgrade to release " FEATURE_RELEASE_MIN
			"; upgrade or remove the machines that \"xosctl status\" names on a member",
		[RING_OBSTACLE_BUSY] = "no member has been able to transfer keys for a minute; "
				       "check \"xosctl status\" on the other nodes",
	};

	if (obstacle <= RING_OBSTACLE_NO_CONTACT)
		explain_no_contact(r, text, size);
	else if (!ring_disk_writable(ring_disk(node_ring(r->config.node))))
		snprintf(text, size, "its disk is full or hangs; free space or repair the disk");
	else if (obstacle == RING_OBSTACLE_MACHINE)
		snprintf(text, size,
			 "a member already has the machine name \"%s\", and replicas must be on "
			 "different machines; set a unique [node] machine in xosd.conf, or change "
			 "the host name, and restart xosd",
			 r->config.node_config->machine);
	else
		snprintf(text, size, "%s", texts[obstacle]);
}

void roster_report_join(struct roster *r, const struct ring_view *view)
{
	bool busy = view->obstacle == RING_OBSTACLE_BUSY || view->obstacle == RING_OBSTACLE_NONE;
	uint64_t now = env_now(roster_env(r));
	char text[HEALTH_TEXT_MAX];

	if (view->state != RING_SEEKING) {
		r->seeking_ns = 0;
		health_unset(roster_health(r), HEALTH_cannot_join, "this node is joining the grid");
		return;
	}
	if (!r->seeking_ns)
		r->seeking_ns = now;
	if (now - r->seeking_ns < (busy ? JOIN_BUSY_NS : JOIN_NS))
		return;
	explain(r, view->obstacle, text, sizeof(text));
	health_set(roster_health(r), HEALTH_cannot_join, HEALTH_WARNING,
		   "this node cannot join: %.480s", text);
}
