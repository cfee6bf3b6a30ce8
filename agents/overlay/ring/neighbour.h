/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A node's hints about other nodes, and their maintenance. Private to the ring. */
#ifndef _XOS_RING_NEIGHBOUR_H
#define _XOS_RING_NEIGHBOUR_H

#include <overlay/ring/call.h>
#include <overlay/ring/ring.h>
#include <overlay/ring/route.h>

/* Nodes that failed lately and are not taken from hearsay. */
#define RING_GRAVES_MAX 32
/* How long they are not. */
#define RING_GRAVE_NS	(5 * ENV_SEC)
/* ... and how long one that has lost its arc. */
#define RING_LOST_NS	(10 * ENV_SEC)

/**
 * struct ring_grave - a node that failed lately
 * @id: who
 * @until_ns: end of its being ignored
 * @lost: it is alive and has no arc: only what it says as a node of the ring ends that
 */
struct ring_grave {
	struct xos_id id;
	uint64_t until_ns;
	bool lost;
};

/**
 * struct ring_neighbours - the pointers of the ring (neighbour.c)
 * @has_pred: @pred is valid
 * @pred_ns: when it last sent a request
 * @pred: predecessor
 * @succ_n: entries of @succ
 * @succ: successors, nearest first
 * @finger_n: entries of @finger
 * @finger: nodes at doubling distances
 * @watched_n: entries of @watched
 * @watched: the nodes that the failure detector monitors
 * @grave: nodes that have failed recently
 * @grave_next: the entry to replace next
 */
struct ring_neighbours {
	bool has_pred;
	uint64_t pred_ns;
	struct ring_peer pred;
	uint32_t succ_n;
	struct ring_peer succ[RING_SUCC_MAX];
	uint32_t finger_n;
	struct ring_peer finger[RING_FINGER_MAX];
	uint32_t watched_n;
	struct xos_id watched[RING_SUCC_MAX + 1];
	struct ring_grave grave[RING_GRAVES_MAX];
	uint32_t grave_next;
};

/**
 * struct ring_round - the periodic maintenance (stabilize.c)
 * @tick: starts a round
 * @soon: it has been brought forward
 * @ticks: rounds so far
 * @stabilize_call: request to the successor
 * @stabilize_asked: its receiver
 * @stabilize_lost: earlier ones to that node without a response
 * @finger_call: request for a finger
 * @finger_next: the finger to refresh next
 * @probe: lookup of this node's own position
 * @probe_key: its key
 */
struct ring_round {
	struct env_timer tick;
	bool soon;
	uint32_t ticks;
	struct ring_call stabilize_call;
	struct xos_id stabilize_asked;
	uint32_t stabilize_lost;
	struct ring_call finger_call;
	uint32_t finger_next;
	struct ring_route probe;
	struct ring_key probe_key;
};

#endif
