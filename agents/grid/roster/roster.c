// SPDX-License-Identifier: GPL-2.0-or-later
/* Walks of the ring on request, and surveys periodically and when the ring changes. */
#include "roster_priv.h"

#include <errno.h>
#include <stdlib.h>

#include <overlay/ring/quorum.h>

#define POLL_NS	    (250 * ENV_MS)
/* Least time between two walks that no client has requested, in a small grid. */
#define GAP_MIN_NS  ENV_SEC
/* The same for each member of a large grid, where updating the list takes CPU time. */
#define GAP_EACH_NS (10 * ENV_MS)
/* Gaps between two walks while nothing changes. */
#define IDLE_GAPS   10

/* The pause before a steady walk is repeated, and the time after which it is not. */
#define REPEAT_NS (100 * ENV_MS)
#define STEADY_NS (700 * ENV_MS)

static uint64_t gap_ns(const struct roster *r)
{
	uint64_t n = r->n - roster_count(r, PRESENCE_RETIRED);

	return n * GAP_EACH_NS > GAP_MIN_NS ? n * GAP_EACH_NS : GAP_MIN_NS;
}

/* The member table has the two sides of a moved boundary from different times. That is no gap. */
static void arc_found(struct roster_walk *walk, const struct ring_member *found)
{
	const struct ring *ring = node_ring(walk->roster->config.node);
	struct ring_arc arc = found->arc;
	uint32_t i = members_after(ring, arc.class, ring_key_bytes(&arc.start));
	bool follows_writable = false;

	while ((found->cached || walk->cached) && i--) {
		const struct member *m = members_at(ring, i);

		if (xos_id_eq(&m->peer.id, &found->id))
			continue;
		if (m->class == arc.class && members_alive(ring, m))
			arc.start.len = 0;
		follows_writable = member_is_able(m, ABLE_WRITE);
		break;
	}
	walk->cached = found->cached;
	ranges_add(walk->ranges, &arc);
	if (ring_member_is_able(found, ABLE_WRITE))
		ranges_add(walk->writable, follows_writable ? &arc : &found->arc);
}

static void member_found(struct ring_walk *ring, const struct ring_member *found)
{
	struct roster_walk *walk = ring->ctx;

	if (!roster_seen(walk->roster, found, walk->services))
		return;
	arc_found(walk, found);
	roster_failures_add(walk->roster, &walk->failures, found);
	if (found->detail.len && !roster_is_self(walk->roster, &found->id))
		roster_learn(walk->roster, found->detail);
}

/* At the end of a transfer, a range has no owner or no lease for a few round trips. */
static bool met_transfer(const struct roster *r)
{
	bool unserved = r->ranges && r->ranges->n && !r->impaired;

	for (uint32_t i = 0; i < r->n; i++) {
		if (presence_is_absent(r->members[i]->state))
			return false;
		unserved |= r->members[i]->state == PRESENCE_UP && !r->members[i]->ring.leased;
	}
	return unserved && ring_complete(node_ring(r->config.node));
}

static void walk_repeat(void *ctx)
{
	struct roster_walk *walk = ctx;
	const struct ring_walk last = walk->ring;

	walk->roster->pausing--;
	if (!roster_walk_start(walk->roster, walk))
		return;
	walk->ring = last;
	walk->done(walk);
}

static void walk_pause(struct roster_walk *walk)
{
	walk->roster->pausing++;
	env_timer_set(roster_env(walk->roster), &walk->repeat, REPEAT_NS);
}

static void ranges_free(struct roster_walk *walk)
{
	free(walk->ranges);
	free(walk->writable);
	walk->ranges = walk->writable = NULL;
}

/* Where a majority is down, the remaining owners have no lease. That is no fault of theirs. */
static void ranges_adopt(struct roster *r, struct roster_walk *walk)
{
	const struct range *worst;
	struct ranges **result;

	ranges_end(walk->ranges, walk->ring.replicas);
	ranges_end(walk->writable, walk->ring.replicas);
	worst = ranges_worst(walk->ranges);
	r->impaired = roster_impaired(r, NULL) && ring_complete(node_ring(r->config.node)) &&
		      (!worst || worst->up >= quorum_majority(walk->ring.replicas));
	result = r->impaired ? &walk->writable : &walk->ranges;
	r->ranges = *result;
	*result = NULL;
}

static void walked(struct ring_walk *ring)
{
	struct roster_walk *walk = ring->ctx;
	struct roster *r = walk->roster;

	r->count.walks++;
	r->walking -= !walk->survey;
	/* The first node of the ring has just stopped responding. A survey does not depend on it. */
	if (walk->steady && !ring->count && node_leased(r->config.node) && !walk->survey) {
		walk->survey = true;
		ranges_free(walk);
		walk_pause(walk);
		return;
	}
	r->walked_ns = env_now(roster_env(r));
	r->farewell = walk->leaving && ring->count;
	roster_refresh(r, walk->started_ns);
	free(r->ranges);
	r->ranges = NULL;
	if (ring->count)
		ranges_adopt(r, walk);
	ranges_free(walk);
	roster_report_grid(r, ring);
	roster_failures_report(r, &walk->failures);
	if (r->walked_ns < walk->repeat_until_ns && met_transfer(r))
		walk_pause(walk);
	else if (walk->done)
		walk->done(walk);
}

int roster_walk_start(struct roster *r, struct roster_walk *walk)
{
	int err;

	walk->roster = r;
	memset(&walk->failures, 0, sizeof(walk->failures));
	walk->started_ns = env_now(roster_env(r));
	if (walk->steady && !walk->repeat_until_ns) {
		walk->repeat = (struct env_timer){ .fire = walk_repeat, .ctx = walk };
		walk->repeat_until_ns = walk->started_ns + STEADY_NS;
	}
	walk->ring = (struct ring_walk){ .member = member_found, .done = walked, .ctx = walk };
	walk->ring.sample = walk->survey ? RING_SAMPLE_MAX : 0;
	walk->cached = false;
	walk->ring.detail = roster_query(r, walk);
	walk->ranges = calloc(1, sizeof(*walk->ranges));
	walk->writable = calloc(1, sizeof(*walk->writable));
	err = walk->ranges && walk->writable ? node_walk(r->config.node, &walk->ring) : -ENOMEM;
	if (err)
		roster_walk_cancel(walk);
	else
		r->walking += !walk->survey;
	return err;
}

void roster_walk_cancel(struct roster_walk *walk)
{
	if (env_timer_armed(&walk->repeat)) {
		env_timer_cancel(roster_env(walk->roster), &walk->repeat);
		walk->roster->pausing--;
	}
	if (walk->ring.state) {
		node_walk_cancel(walk->roster->config.node, &walk->ring);
		walk->roster->walking -= !walk->survey;
	}
	ranges_free(walk);
}

static bool walk_is_due(struct roster *r, const struct ring_view *view)
{
	const struct roster_member *self = roster_find(r, node_id(r->config.node));
	const struct ring *ring = node_ring(r->config.node);
	uint64_t events = ring_counters(ring)->failures + ring_changes(ring) + view->state +
			  members_counters(ring)->updates + members_changes(ring);
	uint64_t idle_ns = env_now(roster_env(r)) - r->walked_ns, gap = gap_ns(r);
	bool unsettled = roster_count(r, PRESENCE_SUSPECT) || roster_count(r, PRESENCE_JOINING) ||
			 r->ranges_ns;

	/* The first walk of a new member and the last one of a leaving member wait for no gap. */
	if ((view->state == RING_OWNER && !self && !r->count.full) ||
	    (!r->config.node_config->client && node_has_left(r->config.node) && !r->farewell))
		return true;
	if (!r->n && view->state != RING_LEFT)
		return false;
	r->urgent |= events != r->events;
	r->events = events;
	return idle_ns >= (r->urgent || unsettled ? gap : IDLE_GAPS * gap);
}

static void poll_node(void *ctx)
{
	struct roster *r = ctx;
	struct ring_view view;

	node_view(r->config.node, &view);
	if (view.state != RING_FAILED && view.state != RING_IDLE) {
		roster_report_join(r, &view);
		roster_publish(r);
		roster_level_update(r);
		if (!r->walk.ring.state && walk_is_due(r, &view) && !roster_walk_start(r, &r->walk))
			r->urgent = false;
	}
	env_timer_set_aligned(roster_env(r), &r->timer, POLL_NS);
}

struct roster *roster_create(const struct roster_config *config)
{
	struct roster *r = calloc(1, sizeof(*r));

	if (!r)
		return NULL;
	r->config = *config;
	r->walk.survey = true;
	r->started_ns = env_now(roster_env(r));
	r->timer = (struct env_timer){ .fire = poll_node, .ctx = r };
	roster_refresh(r, 0);
	ring_detail_set(node_ring(config->node), roster_respond, r);
	return r;
}

void roster_start(struct roster *r)
{
	env_timer_set(roster_env(r), &r->timer, POLL_NS);
	roster_agents_start(r);
}

void roster_destroy(struct roster *r)
{
	if (!r)
		return;
	for (uint32_t i = 0; i < r->n; i++) {
		free((void *)r->members[i]->ring.detail.data);
		free(r->members[i]);
	}
	index_clear(&r->by_id);
	ranges_free(&r->walk);
	free(r->ranges);
	free(r);
}
