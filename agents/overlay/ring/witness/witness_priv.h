/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of this directory share. */
#ifndef _XOS_OVERLAY_WITNESS_PRIV_H
#define _XOS_OVERLAY_WITNESS_PRIV_H

#include <overlay/ring/ring_priv.h>
#include <overlay/ring/witness/witness.h>

/* Nodes that one node keeps a record of. */
#define WITNESS_RECORDS	     64
/* Period of the timer, and the time that a round waits for responses. */
#define WITNESS_TICK_NS	     (400 * ENV_MS)
/* Least time between two rounds of reports while all is well. */
#define WITNESS_ROUND_NS     (2 * ENV_SEC)
/* Responses that take longer are ignored. */
#define WITNESS_LATE_NS	     (10 * ENV_SEC)
/* Unanswered reports before a witness is replaced. */
#define WITNESS_MISSES_MAX   3
/* Tags in a query id, after the indexes of the witnesses. */
#define WITNESS_TAG_ORIGINAL WITNESS_PEERS
#define WITNESS_TAG_FOREIGN  (WITNESS_PEERS + 1)

/**
 * struct witness_incarnation - one run of a node on one data directory
 * @disk: drawn when the data directory is first used
 * @nonce: drawn at each start
 * @generation: durable counter that rises after each start and after writes
 * @place: where it runs
 */
struct witness_incarnation {
	uint64_t disk;
	uint64_t nonce;
	uint64_t generation;
	struct witness_place place;
};

/**
 * struct witness_peer - a witness of this node
 * @place: the witness; port 0: the slot is free
 * @id: its identity; zero until it responds
 * @since_ns: when it got this slot
 * @misses: reports since its last response
 * @answered: it has responded
 * @verdict: its last verdict
 * @sample_ns: when the request of @sample was sent; 0: there is no sample
 * @sample: its clock
 */
struct witness_peer {
	struct witness_place place;
	struct xos_id id;
	uint64_t since_ns;
	uint32_t misses;
	bool answered;
	uint8_t verdict;
	uint64_t sample_ns;
	struct ring_clock_vote sample;
};

/**
 * struct witness_record - a node that reports to this one
 * @id: its identity
 * @last: its latest incarnation that was admitted; only the place is set while @last.nonce is 0
 * @before: nonce of the incarnation before @last, whose reports may still arrive
 * @heard_ns: its last report
 * @ahead_us: by how much it said its wall clock is ahead
 * @starting: nonce of an incarnation that is starting at another address
 * @starting_ns: first report of that one
 * @alive: @last.place has responded since then
 * @refused: nonce of the last incarnation that was refused
 */
struct witness_record {
	struct xos_id id;
	struct witness_incarnation last;
	uint64_t before;
	uint64_t heard_ns;
	int64_t ahead_us;
	uint64_t starting;
	uint64_t starting_ns;
	bool alive;
	uint64_t refused;
};

struct witness {
	struct ring *ring;
	struct env *env;
	struct witness_config cfg;
	enum witness_phase phase;
	struct witness_place other;
	struct env_timer timer;
	uint64_t started_ns;
	/* Query ids are this plus the time of sending and a tag, so requests need no state. */
	uint64_t salt;

	struct witness_incarnation self;
	/* From the store: generation, address, and the grid that this node founded. */
	uint64_t base;
	struct xos_addr was;
	uint64_t founded;
	struct store_ticket ticket;
	bool saving;
	uint64_t saving_generation;
	bool dirty;
	bool advance;
	uint64_t writes;
	enum { ROLLBACK_NONE, ROLLBACK_FOUND, ROLLBACK_RECORDED } rollback;

	struct witness_peer peer[WITNESS_PEERS];
	bool replaced;
	uint64_t round_ns;
	bool round_open;
	struct ring_clock clock;
	/* Last step of the wall clock, or the start, until the clock has been judged; else 0. */
	uint64_t stepped_ns;
	/* The last step, also once it has been judged. */
	uint64_t last_step_ns;

	uint32_t records_n;
	struct witness_record record[WITNESS_RECORDS];
	uint64_t copy_ns;
	struct witness_place copy;
	struct witness_place original;

	uint64_t inquiry_ns;
	uint64_t foreign_ns;
	struct witness_place foreign;
	struct witness_counters count;
};

/* witness.c */
uint64_t witness_round_ns(const struct witness *w);
void witness_stop(struct witness *w, enum witness_phase phase, const struct witness_place *other);
void witness_start_ring(struct witness *w);

/* report.c */
void witness_place_get(struct witness_place *out, const struct wire_ring_place *in);
struct wire_ring_place witness_place_wire(const struct witness_place *p);
void witness_incarnation_get(struct witness_incarnation *out,
			     const struct wire_ring_incarnation *in);
struct wire_ring_incarnation witness_incarnation_wire(const struct witness_incarnation *i);
void witness_request(struct witness *w, const struct xos_addr *to, uint32_t tag,
		     const struct witness_place *copy);
void witness_respond(struct witness *w, const struct env_peer *to, uint64_t query_id,
		     struct wire_ring_describe_answer *a);
bool witness_query_get(const struct witness *w, uint64_t query_id, uint32_t *tag,
		       uint64_t *sent_ns);

/* peers.c */
struct witness_peer *witness_peer_add(struct witness *w, const struct xos_addr *addr);
void witness_peer_offer(struct witness *w, const struct xos_addr *addr);
bool witness_is_seed(const struct ring *ring, const struct xos_addr *addr);
void witness_peers_report(struct witness *w);
bool witness_peer_answered(struct witness *w, struct witness_peer *p, const struct env_peer *from,
			   uint64_t sent_ns, const struct wire_ring_describe_answer *a);
bool witness_peers_answered(const struct witness *w);

/* skew.c */
void witness_clock_poll(struct witness *w);
void witness_clock_judge(struct witness *w);
void witness_clock_view(const struct witness *w, struct witness_view *out);

/* admit.c */
void witness_admit(struct witness *w, const struct env_peer *from, const struct wire_ring_report *r,
		   struct wire_ring_describe_answer *a);
void witness_original_answered(struct witness *w, const struct env_peer *from, uint64_t sent_ns,
			       const struct wire_ring_describe_answer *a);
void witness_copy_seen(struct witness *w, const struct witness_place *copy,
		       const struct witness_place *original);
bool witness_admitted(const struct witness *w);

/* rollback.c */
void witness_rolled_back(struct witness *w);
bool witness_rollback_refused(struct witness *w);
void witness_rollback_begin(struct witness *w);
void witness_rollback_record(struct witness *w);

/* founding.c */
bool witness_would_found(const struct witness *w);
void witness_inquire(struct witness *w, const struct xos_addr *addr);
void witness_inquiry_answered(struct witness *w, const struct env_peer *from,
			      const struct wire_ring_describe_answer *a);
bool witness_remembers(const struct witness *w, const struct xos_addr *addr);

/* stored.c */
void witness_load(struct witness *w);
void witness_save(struct witness *w);

#endif
