/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Protection against operator events that the ring's protocols assume away: a wrong wall clock, a
 * copied data directory, and a second grid of the same name.
 *
 * Each node reports its clock and its incarnation to a few other members, its witnesses, at start
 * and then periodically. It starts the ring only when no witness has objected. Reports travel in
 * ring-describe messages.
 */
#ifndef _XOS_OVERLAY_WITNESS_H
#define _XOS_OVERLAY_WITNESS_H

#include <common/base/counter.h>
#include <overlay/ring/ring.h>
#include <overlay/ring/witness/clock.h>

struct witness;

/* Witnesses of one node. */
#define WITNESS_PEERS	   6
/* Nodes with a wrong clock that a view names. */
#define WITNESS_CLOCKS_MAX 8

/**
 * enum witness_phase - how far the node is
 * @WITNESS_CHECKING: it waits for its witnesses' verdicts, or listens before it founds a grid
 * @WITNESS_RUNNING: the ring has been started
 * @WITNESS_STALE: stopped: its data directory is older than one that a witness has seen
 * @WITNESS_DUPLICATE: stopped: a node with its identity runs elsewhere
 * @WITNESS_ROLLED_BACK: stopped: it has served with outdated data; see &witness_config.accept_copy
 * @WITNESS_SUPERSEDED: stopped: its grid was founded in place of an earlier one that still serves
 */
enum witness_phase {
	WITNESS_CHECKING,
	WITNESS_RUNNING,
	WITNESS_STALE,
	WITNESS_DUPLICATE,
	WITNESS_ROLLED_BACK,
	WITNESS_SUPERSEDED,
};

/**
 * struct witness_place - where a node runs
 * @addr: its address
 * @machine: its machine; empty if unknown
 */
struct witness_place {
	struct xos_addr addr;
	char machine[RING_NAME_MAX];
};

/**
 * struct witness_config - parameters
 * @listen_ns: how long a founder listens for an existing grid before it founds one
 * @accept_copy: the data directory is outdated, but no other node has this identity
 * @started: called after the ring has been started
 * @writes: returns a number that changes whenever the node writes for a client
 * @ctx: argument of both
 */
struct witness_config {
	uint64_t listen_ns;
	bool accept_copy;
	void (*started)(void *ctx);
	uint64_t (*writes)(void *ctx);
	void *ctx;
};

#define WITNESS_COUNTERS(X)                                                                 \
	X(reports, "witness_reports", "Reports sent to witnesses.");                        \
	X(responses, "witness_responses", "Responses received from witnesses.");            \
	X(malformed, "witness_malformed",                                                   \
	  "Reports and responses that were invalid or did not arrive on a stream.");        \
	X(evicted, "witness_evicted",                                                       \
	  "Records of other nodes evicted because the table was full.");                    \
	X(copies_refused, "witness_copies_refused",                                         \
	  "Starts of a copied data directory that this node refused.");                     \
	X(rollbacks, "witness_rollbacks",                                                   \
	  "Times that this node found its own data directory outdated.");                   \
	X(foreign, "witness_foreign", "Responses from a different grid of the same name."); \
	X(clock_steps, "witness_clock_steps", "Steps of this machine's wall clock.")

struct witness_counters {
	WITNESS_COUNTERS(COUNTER_FIELD);
};

/**
 * struct witness_offset - a node whose wall clock is off
 * @place: the node
 * @ahead_us: how far its clock is ahead; negative when it is behind
 */
struct witness_offset {
	struct witness_place place;
	int64_t ahead_us;
};

/**
 * struct witness_view - what an administrator needs to know
 * @phase: how far the node is
 * @other: in a stopped phase: the original, or a member of the earlier grid
 * @generation: durable generation of the data directory
 * @clock: state of the wall clock
 * @ahead_us: how far it is ahead of the time that the node uses
 * @held: most clocks have jumped ahead, and the node does not follow yet
 * @clocks_n: entries in @clocks
 * @clocks: other nodes whose clocks are off
 * @copy_ns: env_now() when this node last saw a copy start; 0 for never
 * @copy: that copy
 * @original: the node that it was copied from; may be this one
 * @foreign_ns: env_now() when another grid of this name last responded; 0 for never
 * @foreign: the member of it that responded
 */
struct witness_view {
	enum witness_phase phase;
	struct witness_place other;
	uint64_t generation;
	enum ring_clock_state clock;
	int64_t ahead_us;
	bool held;
	uint32_t clocks_n;
	struct witness_offset clocks[WITNESS_CLOCKS_MAX];
	uint64_t copy_ns;
	struct witness_place copy;
	struct witness_place original;
	uint64_t foreign_ns;
	struct witness_place foreign;
};

/**
 * witness_arena_size() - memory that witness_init() takes
 *
 * Return: bytes.
 */
size_t witness_arena_size(void);

/**
 * witness_init() - load the stored record; sends nothing
 * @arena: memory
 * @ring: the node's ring, not started
 * @cfg: parameters, copied
 *
 * Return: the witness.
 */
struct witness *witness_init(struct arena *arena, struct ring *ring,
			     const struct witness_config *cfg);

/**
 * witness_start() - report to the witnesses, and start the ring when they have no objection
 * @w: witness
 *
 * A node that knows no other node starts the ring during this call.
 */
void witness_start(struct witness *w);

/* Check and remove the stamp of a message (progress.h). It comes before witness_recv(). */
void witness_stamp_check(struct witness *w, const struct env_peer *from, enum env_channel channel,
			 struct wire_header *h);

/**
 * witness_recv() - offer a message before the ring sees it
 * @w: witness
 * @from: sender
 * @channel: how it arrived
 * @h: decoded header
 *
 * Return: true when the message was consumed, or must be dropped because the node is not running.
 */
bool witness_recv(struct witness *w, const struct env_peer *from, enum env_channel channel,
		  const struct wire_header *h);

/**
 * witness_received() - the ring has handled a message
 * @w: witness
 * @from: its sender
 */
void witness_received(struct witness *w, const struct env_peer *from);

/**
 * witness_phase() - how far the node is
 * @w: witness
 *
 * Return: the phase.
 */
enum witness_phase witness_phase(const struct witness *w);

/**
 * witness_view_get() - the current state
 * @w: witness
 * @out: result
 */
void witness_view_get(const struct witness *w, struct witness_view *out);

/**
 * witness_generation_of() - the latest generation that another node has reported to this one
 * @w: witness
 * @id: the node
 *
 * Return: the generation, 0 for none.
 */
uint64_t witness_generation_of(const struct witness *w, const struct xos_id *id);

/**
 * witness_counters() - events since the start
 * @w: witness
 *
 * Return: the counters.
 */
const struct witness_counters *witness_counters(const struct witness *w);

#endif
