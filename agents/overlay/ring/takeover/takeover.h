/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The replacement of an owner, and its return (Documentation/design/takeover.rst). Private to the ring. */
#ifndef _XOS_RING_TAKEOVER_H
#define _XOS_RING_TAKEOVER_H

#include <overlay/ring/save.h>
#include <overlay/ring/transfer/pass.h>

/* The maps of struct ring_history and struct ring_resume. */
#define TAKEOVER_ARENA_SIZE (5 * RING_MAP_ARENA_SIZE)

/**
 * enum ring_claim_phase - how far a takeover is
 * @CLAIM_NONE: there is none
 * @CLAIM_CHECK: checks with the other classes that the owner is gone
 * @CLAIM_MEASURE: finds the slice that fits on the disk
 * @CLAIM_BASIS: copies it without an epoch
 * @CLAIM_PROBE: checks that they would record a new epoch
 * @CLAIM_NOTE: lets them record it
 * @CLAIM_COPY: copies what differs from enough of them
 * @CLAIM_CONFIRM: lets them rule out a return of the owner
 * @CLAIM_PAUSE: between two ranges of its own arc
 * @CLAIM_SAVE: makes the arc its own
 */
enum ring_claim_phase {
	CLAIM_NONE,
	CLAIM_CHECK,
	CLAIM_MEASURE,
	CLAIM_BASIS,
	CLAIM_PROBE,
	CLAIM_NOTE,
	CLAIM_COPY,
	CLAIM_CONFIRM,
	CLAIM_PAUSE,
	CLAIM_SAVE
};

/**
 * struct claim_measure - a pass over the keys of a takeover that adds up their disk space
 * @source: the class that is queried
 * @limit: it stops after this many bytes
 * @bytes: so far
 * @cut: where it has stopped; empty if it has reached the end
 */
struct claim_measure {
	uint8_t source;
	uint64_t limit;
	uint64_t bytes;
	struct ring_key cut;
};

/* The last takeover that failed after it had requested confirmations. It is repeated @left times. */
struct claim_withdrawal {
	struct ring_cover cover;
	struct env_timer timer;
	uint32_t left;
};

/**
 * struct ring_claim - keys of a failed owner, on their way to this node
 * @phase: how far it is
 * @arc: the keys, and their new epoch
 * @own: it is the node's own arc, which somebody else had begun to take over
 * @stepwise: a replica keeps the history, so there is a basis and a confirmation
 * @confirming: it has requested confirmations for @arc
 * @earlier: the highest epoch that the grantors had confirmed before
 * @cover: the question of the phase
 * @keep: keeps the lease of the new epoch
 * @timer: next @keep
 * @save: write of the hard state
 * @map_ver: state of the map when copying began
 * @attempt: number of this attempt to copy, 0: into the node's own arc
 * @partial: with @own: only the ranges without a lease are taken back; @arc is the present one
 * @whole_refused: the last attempt was for the whole own arc, and failed at its probe
 * @emptied: with @own: the items of @arc are outdated, and the copy replaces them
 * @parting: pages are fetched only to see that the others serve all of @arc; then its items are discarded
 * @restarts: how often it had to begin anew
 * @measure: for CLAIM_MEASURE
 * @withdrawal: outlasts the takeover
 * @rebuild_ns: how long an owner may be down before it is replaced
 * @gap: where the vacant keys begin that were seen last
 * @gap_ns: when these were seen first, 0: there are none
 * @next_ns: no attempt before
 * @wait_ns: longest lease that was in the way of this one
 */
struct ring_claim {
	enum ring_claim_phase phase;
	struct ring_arc arc;
	bool own;
	bool stepwise;
	bool confirming;
	uint64_t earlier;
	struct ring_cover cover;
	struct ring_cover keep;
	struct env_timer timer;
	struct ring_save save;
	uint64_t map_ver;
	uint64_t attempt;
	bool partial;
	bool whole_refused;
	bool emptied;
	bool parting;
	uint32_t restarts;
	struct claim_measure measure;
	struct claim_withdrawal withdrawal;
	uint64_t rebuild_ns;
	struct ring_arc gap;
	uint64_t gap_ns;
	uint64_t next_ns;
	uint64_t wait_ns;
};

/**
 * struct ring_resume - a superseded owner's attempt to continue
 * @cover: the probe, and then the request
 * @save: write of the new epoch
 * @granted: for each other class, the epochs of the owners that have agreed
 * @sealed: for each other class, their seals of this node's class
 * @confirmed: what any of them has confirmed
 * @changes: ring_changes() at the start
 * @highest: epoch of this class that any of them knows
 * @refused_ns: when a grantor last refused a lease for an epoch that no running owner has
 * @failures: attempts that have failed since the last successful probe
 */
struct ring_resume {
	struct ring_cover cover;
	struct ring_save save;
	struct ring_map granted;
	struct ring_map sealed;
	struct ring_map confirmed;
	uint64_t changes;
	uint64_t highest;
	uint64_t refused_ns;
	uint32_t failures;
};

/* claim.c */
void ring_claim_init(struct ring *ring);
bool ring_claim_start(struct ring *ring, const struct ring_arc *arc);
void ring_claim_impose(struct ring *ring, const struct ring_arc *arc);
void ring_claim_back(struct ring *ring);
void ring_claim_stop(struct ring *ring);
void ring_claim_stalled(struct ring *ring);
bool ring_claim_has(const struct ring *ring, uint8_t class, struct bytes key);
bool ring_claim_answered(const struct ring_cover *cover, const struct wire_ring_renew_answer *a,
			 const struct ring_arc *both);
void claim_enter(struct ring *ring, enum ring_claim_phase phase);
struct ring_arc claim_sum(const struct ring *ring);
uint64_t claim_epoch_above(struct ring *ring, uint64_t epoch);

/* gap.c */
void ring_takeover_tick(struct ring *ring);
bool ring_gap_adjoins(const struct ring *ring, const struct ring_arc *keys);

/* adopt.c */
bool ring_adopt_recv(struct ring *ring, const struct wire_header *h);

/* prepare.c */
uint64_t claim_budget(struct ring *ring);
int claim_prepare(struct ring *ring);
void claim_measured(struct ring_pass *p, const struct wire_ring_fetch_answer *a);
uint64_t claim_measure_serve(struct ring *ring, struct ring_arc *part, uint64_t limit);

/* withdraw.c */
void claim_withdrawal_init(struct ring *ring);
void claim_withdraw(struct ring *ring);

/* resume.c */
void ring_resume_init(struct ring *ring, struct arena *arena);
bool ring_resume_tick(struct ring *ring);
void ring_resume_answered(struct ring *ring, const struct wire_ring_renew_answer *a,
			  const struct ring_arc *both);

#endif
