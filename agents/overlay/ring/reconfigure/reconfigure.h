/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Changing the replica count of a running grid. See Documentation/design/reconfiguration.rst. */
#ifndef _XOS_RING_RECONFIGURE_H
#define _XOS_RING_RECONFIGURE_H

#include <common/base/counter.h>
#include <common/wire/generated/reconfigure.h>
#include <overlay/ring/ring.h>

/* Nodes of a grid whose count can increase. A learner needs a lease from each of them. */
#define RECONFIGURE_NODES_MAX  128
/* Nodes of a grid whose count can decrease. The coordinator polls each of them. */
#define RECONFIGURE_ROSTER_MAX 1024

/* What delays a change, or has ended it. The numbers are sent in reconfigure-progress. */
enum reconfigure_obstacle {
	RECONFIGURE_FINE,
	RECONFIGURE_NODE_DOWN,
	RECONFIGURE_NODE_MOVING,
	RECONFIGURE_NODE_WITHDREW,
	RECONFIGURE_NODE_SLOW,
	RECONFIGURE_FEW_MACHINES,
	RECONFIGURE_MANY_NODES,
	RECONFIGURE_CANCELLED,
	RECONFIGURE_NODE_STALLED,
	RECONFIGURE_NODE_FULL,
	RECONFIGURE_NODE_REBUILDING,
	RECONFIGURE_NODE_SMALL,
	RECONFIGURE_NODE_STUCK,
	/* 13 must not be reused. */
	RECONFIGURE_NO_MAJORITY = 14,
	RECONFIGURE_OBSTACLES
};

/**
 * struct reconfigure_status - the progress or the result of a change
 * @command: identifies it
 * @running: it has not ended
 * @replicas: the count that was requested
 * @step: enum wire_reconfigure_step
 * @obstacle: see the enum
 * @addr: the node that @obstacle concerns, or that is still preparing; port 0 if none
 * @machine: its machine, if known
 * @machines: that store keys
 * @copied: items that all nodes have received
 * @pause_ns: from the pause of commits until all nodes served again
 */
struct reconfigure_status {
	uint64_t command;
	bool running;
	uint8_t replicas;
	uint8_t step;
	enum reconfigure_obstacle obstacle;
	struct xos_addr addr;
	char machine[RING_NAME_MAX];
	uint32_t machines;
	uint64_t copied;
	uint64_t pause_ns;
};

#define RECONFIGURE_COUNTERS(X)                                                                  \
	X(adopted, "reconfigure_adopted",                                                        \
	  "Changes of the replica count that this node has adopted.");                           \
	X(cancelled, "reconfigure_cancelled",                                                    \
	  "Attempts to change the replica count that ended at this node without a commit.");     \
	X(refused, "reconfigure_refused",                                                        \
	  "Changes of the replica count that this node was to coordinate and that failed.");     \
	X(items, "reconfigure_items", "Items received for a change of the replica count.");      \
	X(throttled, "reconfigure_throttled",                                                    \
	  "Votes delayed because a copy for a change of the replica count was lagging.");        \
	X(log_full, "reconfigure_log_full",                                                      \
	  "Attempts to change the replica count that ended because the log of changed keys was " \
	  "full.");                                                                              \
	X(outdated, "reconfigure_outdated",                                                      \
	  "Messages dropped because their sender had an earlier replica count.")

struct reconfigure_counters {
	RECONFIGURE_COUNTERS(COUNTER_FIELD);
};

/**
 * struct reconfigure_user - the key store's part
 * @ctx: first argument of the others
 * @committing: does this node manage a commit that may hold votes?
 * @drained: are all votes in its arc decided? Raises @recovered; see struct grid_record
 * @merge: append to @out the record @have with the item of @other, if that is newer. Returns 0 or a
 *	negative errno. @served: @have is in the node's arc
 * @adopted: the count has changed; no earlier request may be sent or counted any more
 */
struct reconfigure_user {
	void *ctx;
	bool (*committing)(void *ctx);
	bool (*drained)(void *ctx, uint64_t *recovered);
	int (*merge)(void *ctx, struct bytes key, struct bytes have, struct bytes other,
		     bool served, struct buf *out);
	void (*adopted)(void *ctx);
};

void reconfigure_user_set(struct ring *ring, const struct reconfigure_user *user);

/*
 * Coordinate a change to @replicas. The current count cancels the pending change of any node.
 * Return: 0; -EINVAL; -EAGAIN this node owns no arc of a complete grid; -EBUSY another change is running.
 */
int reconfigure_start(struct ring *ring, uint8_t replicas);

/* The last change that this node has coordinated. */
const struct reconfigure_status *reconfigure_status(const struct ring *ring);
/* The same, unless another node has reported a later one. */
const struct reconfigure_status *reconfigure_progress(const struct ring *ring);
const struct reconfigure_counters *reconfigure_counters(const struct ring *ring);
const struct grid_record *reconfigure_record(const struct ring *ring);

/* The count of the change that this node coordinates, takes part in or has heard of, or 0. */
uint8_t reconfigure_target(const struct ring *ring);

/* Is this node at @step of a change, or beyond it? It must then obey that step's restriction. */
bool reconfigure_reached(const struct ring *ring, enum wire_reconfigure_step step);

/* Must a new vote wait, so that the copies keep up with the writers? */
bool reconfigure_throttles(struct ring *ring);

/* May the item of @key be a copy that is not durable yet? That can outlast a cancelled change. */
bool reconfigure_unsynced(const struct ring *ring, struct bytes key);

/*
 * Remove the grid record from a received message, and adopt it if it is newer.
 * Return: false if the sender has another generation.
 */
bool reconfigure_heard(struct ring *ring, struct wire_header *h);

/* Handle such a message of the ring or the key store: update its sender, and serve only lookups. */
void reconfigure_outdated(struct ring *ring, const struct env_peer *from,
			  const struct wire_header *h);

/* --- for the ring -------------------------------------------------------------------- */

/* Bytes of the hard state. */
#define RECONFIGURE_STORED_MAX 1024

size_t reconfigure_size(void);
void reconfigure_init(struct ring *ring, struct arena *arena);
bool reconfigure_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);

/* Return: the hard state in @mem; empty if there is none. */
struct bytes reconfigure_encode(const struct ring *ring, uint8_t *mem);
/* Return: 0 or -EBADMSG. */
int reconfigure_load(struct ring *ring, struct bytes stored);

/* The node is about to join. Return: true if it must keep its store and wait for the end of a change. */
bool reconfigure_defers_join(struct ring *ring);

/* Does the node hold a copy outside its arc, which no purge may delete? */
bool reconfigure_defers_purge(const struct ring *ring);

/* Does a change go on without @class? An owner of it that returns must then get no lease. */
bool reconfigure_excludes(const struct ring *ring, uint8_t class);

/* Pass the progress of a recent change on to a client agent, which the coordinator does not know. */
void reconfigure_inform(struct ring *ring, const struct env_peer *client);

/* The store has lost items or, with @rolled_back, any of its latest writes. */
void reconfigure_damaged(struct ring *ring, bool rolled_back);

#endif
