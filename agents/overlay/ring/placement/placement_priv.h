/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of the placement, and its interface to the rest of the ring. */
#ifndef _XOS_RING_PLACEMENT_PRIV_H
#define _XOS_RING_PLACEMENT_PRIV_H

#include <common/wire/generated/placement.h>
#include <overlay/ring/members/members.h>
#include <overlay/ring/placement/placement.h>
#include <overlay/ring/ring_priv.h>

/* Nodes that wait for a replacement so that they can leave. */
#define PLACEMENT_LEAVING_MAX  RING_CLASSES_MAX
/* Machines whose failed moves the coordinator keeps track of. */
#define PLACEMENT_EXCLUDED_MAX 32

/**
 * struct placement_move - a change of class that the coordinator has planned
 * @id: the node
 * @machine: as in struct planned_node
 * @until_ns: it is in progress until then, unless the node confirms it again; 0 if never requested
 * @class: the new class
 * @attempts: how often it was started
 */
struct placement_move {
	struct xos_id id;
	uint64_t machine;
	uint64_t until_ns;
	uint8_t class;
	uint8_t attempts;
};

/* A machine that is not requested to move for @period_ns, which ends at @until_ns. */
struct placement_excluded {
	uint64_t machine;
	uint64_t period_ns;
	uint64_t until_ns;
};

/* A node whose placement-leaving counts until @until_ns. */
struct placement_leaving {
	struct xos_id id;
	uint64_t until_ns;
};

/**
 * struct placement_coordinator - the state of the one node that plans the moves
 * @seen: digest of the members and their labels in the last round
 * @seen_ns: when it changed
 * @planned: the same digest at the last plan
 * @current_ns: when the two were last equal
 * @classes: digest of the members' classes at the last plan
 * @capacity: of each class at the last plan
 * @steady_ns: when the capacities were last close to these
 * @progress_ns: when a move was last planned, started or confirmed
 * @n: entries in @moves
 * @moves: those that remain; the nodes of a machine are adjacent
 * @leaving: nodes to plan without
 * @excluded: machines that have stalled or declined
 */
struct placement_coordinator {
	uint64_t seen;
	uint64_t seen_ns;
	uint64_t planned;
	uint64_t current_ns;
	uint64_t classes;
	uint64_t capacity[RING_CLASSES_MAX];
	uint64_t steady_ns;
	uint64_t progress_ns;
	uint32_t n;
	struct placement_move *moves;
	struct placement_leaving leaving[PLACEMENT_LEAVING_MAX];
	struct placement_excluded excluded[PLACEMENT_EXCLUDED_MAX];
};

/**
 * struct ring_placement - the state of this directory
 * @grace_ns: see placement_configure()
 * @enabled: see placement_configure()
 * @paused: see placement_pause()
 * @restarted: the node started as a member
 * @started_ns: when it started
 * @round_ns: the next round is not before
 * @target: see placement_target()
 * @expires_ns: when @target expires; 0 unless the coordinator has requested it
 * @active_ns: when the move began or last made progress
 * @items: items copied or purged, as of the last round
 * @copy: identifies the copy that last made progress
 * @copies: how many have done so since the move began or handed over a part
 * @given: completed transfers from this node, as of the last round
 * @max: capacity of @plan and of the coordinator's moves
 * @plan: working memory, used within one event
 * @coordinator: used while this node is the coordinator
 * @count: counters
 */
struct ring_placement {
	uint64_t grace_ns;
	bool enabled;
	bool paused;
	bool restarted;
	uint64_t started_ns;
	uint64_t round_ns;
	uint8_t target;
	uint64_t expires_ns;
	uint64_t active_ns;
	uint64_t items;
	uint64_t copy;
	uint32_t copies;
	uint64_t given;
	uint32_t max;
	struct class_plan plan;
	struct placement_coordinator coordinator;
	struct placement_counters count;
};

/* When a request expires that is not repeated: after several rounds and a slow round trip. */
static inline uint64_t placement_expiry(const struct ring *ring)
{
	return env_now(ring->env) + 4 * ring->cfg.stabilize_ns + 2 * ENV_SEC;
}

/* placement.c */
size_t placement_size(const struct ring_config *cfg);
void placement_init(struct ring *ring, struct arena *arena);
void placement_tick(struct ring *ring);
bool placement_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);
bool placement_departing(const struct ring *ring);
bool placement_can_replace(struct ring *ring);
bool placement_leave_fits(struct ring *ring);
bool placement_member_lost(const struct ring *ring, const struct member *m);

/* input.c */
struct class_plan *placement_input_start(struct ring *ring, uint8_t classes);
struct planned_node *placement_input_member(struct ring *ring, uint32_t index);
void placement_input_surveyed(struct ring *ring, const struct ring_member *m);
uint8_t placement_join_class(struct ring *ring, uint8_t classes);

/* coordinator.c */
bool placement_awaits_members(const struct ring *ring);
void coordinator_round(struct ring *ring);
void coordinator_resign(struct ring *ring);
void coordinator_response(struct ring *ring, const struct xos_id *from, uint8_t class,
			  bool accepted);
void coordinator_leaving(struct ring *ring, const struct xos_id *id);

/* gaps.c */
bool placement_gap_limit(struct ring *ring, struct ring_arc *gap, uint64_t age_ns);
bool placement_gap_slice(struct ring *ring, uint8_t class, struct ring_arc *slice);

#endif
