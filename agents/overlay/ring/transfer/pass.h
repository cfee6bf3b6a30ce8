/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A request to all owners of a key range in the other classes. Private to the ring. */
#ifndef _XOS_OVERLAY_PASS_H
#define _XOS_OVERLAY_PASS_H

#include <common/store/store.h>
#include <common/wire/generated/overlay.h>
#include <overlay/ring/call.h>
#include <overlay/ring/route.h>

/**
 * enum ring_cover_what - what the owners of a range in other classes are asked for
 * @COVER_RENEW: a lease
 * @COVER_PROBE: whether they would note a new epoch
 * @COVER_CLAIM: to note it
 * @COVER_FETCH: their items
 */
enum ring_cover_what { COVER_RENEW, COVER_PROBE, COVER_CLAIM, COVER_FETCH };

/**
 * struct ring_pass - asks the owners of a range in one class, one after the other
 * @cover: what it belongs to
 * @class: the class
 * @active: under way
 * @ok: all owners so far have said yes, and left no gap
 * @route: search for the owner of @at
 * @call: question to it
 * @at: where it is
 * @tries: attempts at @at
 * @refusals: fetch: of the page at @at, by its source or by the store
 * @peer: who is asked
 * @sent_ns: when
 * @follows: fetch: it stays behind the frontier
 * @pause: fetch: delays the next request after a refusal
 * @next: survey: where to go on
 */
struct ring_pass {
	struct ring_cover *cover;
	uint8_t class;
	bool active;
	bool ok;
	struct ring_route route;
	struct ring_call call;
	struct ring_key at;
	uint32_t tries;
	struct env_peer peer;
	uint64_t sent_ns;
	uint32_t refusals;
	bool follows;
	struct env_timer pause;
	struct ring_key next;
};

/**
 * struct ring_cover - one question to the owners of a range in all other classes
 * @ring: the ring
 * @what: the question
 * @step: for a probe or a claim: enum wire_ring_step
 * @base: the second epoch of @step
 * @arc: the range; its class is not asked
 * @running: passes under way
 * @leader: fetch: the pass that advances @frontier, or NULL
 * @frontier: fetch: the keys before it have been copied from at least one class
 * @covered: fetch: all keys have
 * @pass: one a class
 * @done: called when no pass is under way any more; may be NULL
 */
struct ring_cover {
	struct ring *ring;
	enum ring_cover_what what;
	uint8_t step;
	uint64_t base;
	struct ring_arc arc;
	uint32_t running;
	struct ring_pass *leader;
	struct ring_key frontier;
	bool covered;
	struct ring_pass pass[RING_CLASSES_MAX];
	void (*done)(struct ring *ring);
};

/* pass.c */
/* The classes other than that of @arc, and those in which all owners have agreed; a bit for each. */
uint32_t ring_classes_beside(const struct ring *ring, const struct ring_arc *arc);
uint32_t ring_cover_agreed(const struct ring_cover *c);
struct wire_ring_fetch ring_pass_fetch_request(const struct ring_pass *p);
void ring_pass_silent(struct ring_pass *p);
/* Send the request of @c, which is no fetch, to the owner of @at. */
void ring_renew_send(const struct ring_cover *c, const struct ring_key *at,
		     const struct env_peer *to, uint64_t id);

/* gather.c */
struct copy_stream *ring_gather_stream(const struct ring_pass *p);
void ring_gather_start(struct ring_pass *p);
void ring_gather_supplied(struct ring_pass *p);
void ring_gather_stop(struct ring_pass *p);
void ring_gather_leave(struct ring_pass *p);

#endif
