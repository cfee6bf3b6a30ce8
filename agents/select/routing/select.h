/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Selection: machines are found by their attributes, and each answers for
 * itself; nothing is registered anywhere. A node keeps a table of others by
 * where they lie in the space of attributes (overlay/gossip.h); a query is
 * handed on along it (forward.h).
 */
#ifndef _XOS_SELECT_SELECT_H
#define _XOS_SELECT_SELECT_H

#include <common/base/arena.h>
#include <common/base/counter.h>
#include <common/base/list.h>
#include <common/env/env.h>
#include <common/suspect/rtt_table.h>
#include <overlay/gossip/gossip.h>
#include <select/lang/attr.h>
#include <select/routing/forward.h>
#include <select/lang/query.h>

/* Queries of clients at once; further ones are refused and counted. */
#define SELECT_QUERIES_MAX  48
/* Queries that claim, at once; further ones are refused and counted. */
#define SELECT_CLAIMS_MAX   44
/* Jobs that hold parts of this machine; further ones are refused and counted. */
#define SELECT_RESERVED_MAX 768
/* Time that a query may take; then the answer is partial. */
#define SELECT_BUDGET_NS    (20 * ENV_SEC)

struct select;
struct usage;
struct wire_select_reservation;

/**
 * enum select_outcome - how much of the grid an answer stands for
 * @SELECT_COMPLETE: every region of the space that may hold a match was covered
 * @SELECT_PARTIAL: for some regions nobody answered
 * @SELECT_LIMIT: as many as were wanted were found
 */
enum select_outcome { SELECT_COMPLETE, SELECT_PARTIAL, SELECT_LIMIT };

/**
 * struct select_condition - what a condition of a query did
 * @from: where it begins in the text of the query
 * @to: and ends
 * @removed: machines for which it, and none before it, was not true
 * @untrue: machines for which it was not true
 * @unknown: of these, machines for which it was unknown
 */
struct select_condition {
	uint16_t from;
	uint16_t to;
	uint32_t removed;
	uint32_t untrue;
	uint32_t unknown;
};

/**
 * struct select_claimant - for whom a query changes claims; its bytes are borrowed until the end
 * @owner: the user of the job; empty: USER_ROOT
 * @admin: a renewal does not make @owner the owner of a claim that has none
 * @stamped: the job's bucket of the release log was read before the query (releases.h)
 * @stamp: its highest number
 * @releases: its entries for the job
 */
struct select_claimant {
	struct bytes owner;
	bool admin;
	bool stamped;
	uint64_t stamp;
	struct bytes releases;
};

/**
 * struct select_op - one query, in memory of the caller until @done
 * @found: called for each machine that is given, once; of the caller. Of a query that
 *	claims, the machine is reserved
 * @done: called once, never from inside select_start(); of the caller
 * @wanted: is anybody still there who gets what is found? Machines are reserved for nobody
 *	else. Of the caller; NULL: yes
 * @listed: called for each claim that a query with "claims" finds; of the caller, may be NULL
 * @ctx: of the caller
 * @claimant: of the caller
 * @status: result: 0; -ENOENT when fewer than "min" machines match, or could be claimed: then
 *	none is; or an error of rank_check(), and nothing is claimed
 * @mode: result of select_start(): what is wanted
 * @claims: result of select_start(): what the query does with claims
 * @show_n: result of select_start(): attributes in @show
 * @show: their names; found->extra->show has their values
 * @outcome: result
 * @count: result: machines given; of "count" and "explain", machines that match
 * @matched: result: of a query that orders or spreads, machines that match, those that are
 *	not given too; else @count
 * @missing: result: regions that nobody answered for
 * @visited: result: machines that looked at themselves
 * @depth: result: longest way that the query went, in questions
 * @refused: result of "explain": machines that match and refuse the job
 * @conditions_n: result of "explain": conditions
 * @conditions: result of "explain"
 * @cursor: result: what "after" continues with, "" when nothing is left or not in order
 * @notes: result: flags for notes_format()
 * @state: private
 */
struct select_op {
	void (*found)(struct select_op *op, const struct found *f);
	void (*done)(struct select_op *op);
	bool (*wanted)(const struct select_op *op);
	void (*listed)(struct select_op *op, const struct found *f,
		       const struct wire_select_reservation *claim);
	void *ctx;
	struct select_claimant claimant;
	int status;
	enum query_mode mode;
	enum query_claim claims;
	uint32_t show_n;
	char show[QUERY_SHOW_MAX][ATTR_NAME_MAX + 1];
	enum select_outcome outcome;
	uint32_t count;
	uint32_t matched;
	uint32_t missing;
	uint32_t visited;
	uint32_t depth;
	uint32_t refused;
	uint32_t conditions_n;
	struct select_condition conditions[TALLY_MAX];
	char cursor[2 * QUERY_CURSOR_MAX + 1];
	struct query_notes notes;
	void *state;
};

/**
 * struct select_config - what selection is told at start
 * @visits_max: queries at this node at once, of others too, 0: 64
 * @found_max: machines in the answers under way, 0: 8192
 * @cycle_ns: time between two cycles of gossip, 0: 10 s
 * @cycle_min_ns: of the first cycles, 0: 100 ms
 * @wait_ns: time between two questions to one node, 0: 300 ms
 * @near_max: nodes in a neighbourhood, 0: 32
 * @survey_nodes: smaller grids leave the borders of the axes as they are, 0: 200
 * @survey_every: cycles in which one node of all looks whether they are right, 0: 8
 * @survey_max: machines that it looks at, 0: 512
 * @bootstrap: names somebody to join through; see struct gossip_config
 * @refresh: reads the attributes of the machine again; select_changed() may follow later, not
 *	from inside. May be NULL: then they are never too old
 * @dynamic: returns the current dynamic attributes of the machine, for "where". May be NULL
 * @programs: adds the programs on this machine to @out; @placing: the query chooses machines for
 *	replicas. May be NULL
 * @save: starts to write the claims on this machine, which it copies; select_claims_saved()
 *	follows, not from inside. May be NULL: then they do not survive a restart
 * @ctx: argument of the callbacks
 * @rtts: round-trip times, which extend the timeouts; may be NULL
 */
struct select_config {
	uint32_t visits_max;
	uint32_t found_max;
	uint64_t cycle_ns;
	uint64_t cycle_min_ns;
	uint64_t wait_ns;
	uint16_t near_max;
	uint32_t survey_nodes;
	uint32_t survey_every;
	uint32_t survey_max;
	bool (*bootstrap)(void *ctx, struct env_peer *out);
	void (*refresh)(void *ctx);
	const struct attr_set *(*dynamic)(void *ctx);
	void (*programs)(void *ctx, bool placing, struct usage *out);
	void (*save)(void *ctx, struct bytes claims);
	void *ctx;
	const struct rtt_table *rtts;
};

#define SELECT_COUNTERS(X)                                                                     \
	X(queries, "select_queries", "Selection queries of clients.");                         \
	X(malformed, "select_malformed",                                                       \
	  "Selection messages and queries that could not be decoded.");                        \
	X(refused, "select_refused", "Selection queries refused for lack of capacity.");       \
	X(doubled, "select_doubled", "Duplicate machines removed from selection results.");    \
	X(cut, "select_cut", "Selection responses that were too long for one message.");       \
	X(claimed, "select_claimed", "Claims of this machine that were granted or renewed.");  \
	X(denied, "select_denied", "Claims of this machine that were refused.");               \
	X(claims_full, "select_claims_full",                                                   \
	  "Claims refused because this machine's table of claims was full.");                  \
	X(claims_unsaved, "select_claims_unsaved",                                             \
	  "Failed writes of the claims on this machine.");                                     \
	X(released_late, "select_released_late",                                               \
	  "Claims that ended because they were released while this machine was unreachable."); \
	X(unwanted, "select_unwanted",                                                         \
	  "Queries that matched this machine but whose job its accept rule refused.");         \
	X(crowded, "select_crowded",                                                           \
	  "Machines and counts dropped from pending selection results for lack of capacity."); \
	X(refreshed, "select_refreshed",                                                       \
	  "Times that attributes were read again for a query that requires fresh values.")

struct select_counters {
	SELECT_COUNTERS(COUNTER_FIELD);
};

/**
 * select_arena_size() - memory that selection needs
 * @cfg: configuration
 *
 * Return: bytes.
 */
size_t select_arena_size(const struct select_config *cfg);

/**
 * select_init() - make ready, without attributes
 * @arena: memory
 * @env: environment
 * @self: this node
 * @cfg: configuration, copied
 *
 * Return: the selection, in the arena.
 */
struct select *select_init(struct arena *arena, struct env *env, const struct env_peer *self,
			   const struct select_config *cfg);

/**
 * select_attributes() - the attributes of this machine, which the caller may change
 * @s: selection
 *
 * select_changed() has to follow a change.
 * Return: the set.
 */
struct attr_set *select_attributes(struct select *s);

/**
 * select_changed() - the attributes were read, and may have changed: move in the space if need be
 * @s: selection
 */
void select_changed(struct select *s);

/**
 * select_accept() - whom does this machine serve?
 * @s: selection
 * @text: expression over what a job says of itself ("with"); empty: everybody
 * @err: filled when the text is none
 *
 * Judged are queries that say something of a job; others only look.
 * Return: 0, or -EINVAL and it stays as it was.
 */
int select_accept(struct select *s, struct bytes text, struct query_error *err);

/**
 * select_claims_load() - restore the claims on this machine, before select_run()
 * @s: selection
 * @saved: what select_config.save was given
 * @elapsed_ns: a lower bound of the time since then
 *
 * Return: 0 or -EBADMSG.
 */
int select_claims_load(struct select *s, struct bytes saved, uint64_t elapsed_ns);

/**
 * select_claims_saved() - the write that select_config.save started has ended
 * @s: selection
 * @err: 0 if it is durable
 */
void select_claims_saved(struct select *s, int err);

/* While @closed, only jobs that hold a claim on this machine can claim it. */
void select_claims_close(struct select *s, bool closed);

/* The name of the next job with a claim on this machine; empty at the end. @pos is 0 at first. */
struct bytes select_claims_job(struct select *s, uint32_t *pos);

/* Apply a bucket of the release log (releases.h) to the claims on this machine. */
void select_claims_catch_up(struct select *s, struct bytes releases);

/**
 * select_dynamic() - the dynamic attributes of this machine
 * @s: selection
 *
 * Return: the set, valid until the next call; NULL if there is none.
 */
const struct attr_set *select_dynamic(struct select *s);

/* Add the attributes of lang/usage.h to @out, except those that it has. */
void select_usage(struct select *s, struct attr_set *out);

/**
 * select_run() - begin to join; the attributes are set
 * @s: selection
 */
void select_run(struct select *s);

/**
 * select_alone() - there is nobody to join: this node is the whole grid
 * @s: selection
 */
void select_alone(struct select *s);

/**
 * select_takes() - is a message of the select family?
 * @type: message type
 *
 * Return: whether select_recv() is who to give it to.
 */
bool select_takes(uint16_t type);

/**
 * select_recv() - a message of the select family arrived
 * @s: selection
 * @from: authenticated sender
 * @msg: whole message
 */
void select_recv(struct select *s, const struct env_peer *from, struct bytes msg);

/**
 * select_start() - start a query
 * @s: selection
 * @op: @found, @done and @ctx are set
 * @text: query
 * @err: filled when the text is no query
 *
 * Return: 0 (then @op->done follows), -EINVAL, -ENOBUFS.
 */
int select_start(struct select *s, struct select_op *op, struct bytes text,
		 struct query_error *err);

/**
 * select_cancel() - give a query up; @done is not called. Harmless when it has ended
 * @s: selection
 * @op: query
 */
void select_cancel(struct select *s, struct select_op *op);

/**
 * select_counters() - what has happened since start
 * @s: selection
 *
 * Return: the counters.
 */
const struct select_counters *select_counters(const struct select *s);

/**
 * select_space() - the space that queries of this node begin with
 * @s: selection
 *
 * Return: the space, valid until time passes.
 */
const struct space *select_space(struct select *s);

/**
 * select_atlas() - who is where, as far as this node knows; and its counters
 * @s: selection
 *
 * Return: the atlas.
 */
const struct atlas *select_atlas(const struct select *s);

/**
 * select_forward() - the queries at this node, for their counters
 * @s: selection
 *
 * Return: the engine.
 */
const struct forward *select_forward(const struct select *s);

#endif
