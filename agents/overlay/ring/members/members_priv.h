/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the member table, its gossip, and the walks share. */
#ifndef _XOS_RING_MEMBERS_PRIV_H
#define _XOS_RING_MEMBERS_PRIV_H

#include <common/wire/generated/members.h>
#include <overlay/ring/members/level.h>
#include <overlay/ring/ring_priv.h>

#define MEMBERS_BUCKET_BITS 10
#define MEMBERS_BUCKETS	    (1U << MEMBERS_BUCKET_BITS)
/* Entries are allocated in multiples of this. */
#define MEMBERS_GRAIN	    32
#define MEMBER_SIZE_MAX                                                     \
	(sizeof(struct member) + 3UL * RING_NAME_MAX + 2UL * RING_KEY_MAX + \
	 WIRE_MEMBERS_SUMMARY_LEN + MEMBER_FIELDS)
/* Queries in flight for monitoring, gossip and discovery. */
#define MEMBERS_PROBES	      8
/* Rounds for which a change is recent. */
#define MEMBERS_RECENT_ROUNDS 16
/* Queries in flight of one walk, and all the queries of one survey. */
#define WALK_QUERIES	      16

/**
 * struct member_table - the entries (table.c)
 * @grid: the grid that they belong to
 * @n: their number
 * @max: their limit
 * @ranks: those of @by_rank, so that a search touches no entries
 * @by_rank: in the order of ranks
 * @by_position: in the order of the ring
 * @digest: XOR of their hashes
 * @bucket: the same for each range of ranks
 * @grown_ns: when the last one was added
 * @memory: for entries
 * @unused: freed entries by size; each starts with a pointer to the next
 */
struct member_table {
	uint64_t grid;
	uint32_t n;
	uint32_t max;
	uint64_t *ranks;
	struct member **by_rank;
	struct member **by_position;
	uint64_t digest;
	uint32_t bucket[MEMBERS_BUCKETS];
	uint64_t grown_ns;
	struct buf memory;
	void *unused[MEMBER_SIZE_MAX / MEMBERS_GRAIN + 2];
};

/**
 * struct member_query - a ring-describe that is repeated until it gets a response (query.c)
 * @call: the attempt in flight
 * @peer: the node
 * @request: what is sent
 * @tries: attempts left
 * @done: called once; @a is NULL if the node did not respond
 * @ctx: of the caller
 * @body: unless its capacity is 0, receives the encoded response
 * @started_ns: when the first attempt was sent
 * @ended_ns: when @done was called
 */
struct member_query {
	struct ring_call call;
	struct env_peer peer;
	struct wire_ring_describe request;
	uint32_t tries;
	void (*done)(struct member_query *q, const struct wire_ring_describe_answer *a);
	void *ctx;
	struct buf body;
	uint64_t started_ns;
	uint64_t ended_ns;
};

/**
 * struct member_records - the records (records.c), and their copy in the store (stored.c)
 * @n: their number
 * @max: their limit
 * @by_id: in the order of identities; the rest are free records, or NULL
 * @memory: for records
 * @dirty: they differ from the stored ones
 * @saving: @ticket is in flight
 * @save_ns: the next write is not before, unless it is urgent
 * @ticket: the write
 * @image: memory for encoding them
 * @changes: see members_changes()
 * @unsettled: member_presence_review() may have work
 * @check: the query of a member whose presence is in doubt
 * @checked_changes: @changes at its start
 */
struct member_records {
	uint32_t n;
	uint32_t max;
	struct member_record **by_id;
	struct member_record *memory;
	bool dirty;
	bool saving;
	uint64_t save_ns;
	struct store_ticket ticket;
	struct member_image *image;
	uint64_t changes;
	bool unsettled;
	struct member_query check;
	uint64_t checked_changes;
};

#define MEMBERS_STORED_MAX WIRE_ROSTER_RECORD_ENTRIES_COUNT_MAX

struct member_image {
	struct wire_roster_entry entries[MEMBERS_STORED_MAX];
	uint8_t encoded[MEMBERS_STORED_MAX * 256];
};

/**
 * struct member_level - state for raising the feature level (level.c)
 * @input: see level_input_set()
 * @heard_grid: the grid that @heard belongs to
 * @heard: the highest level that another node has stored
 * @stored: the level in the store, which may be missing or below FEATURE_LEVEL_MIN
 * @storing: the level that @ticket writes, or 0
 * @storing_grid: the grid that @storing belongs to
 * @ticket: the write in flight
 * @removing: @removal is in flight
 * @removal: see level_leave()
 * @quiet_until_ns: no refusal is logged before then
 */
struct member_level {
	struct level_input input;
	uint64_t heard_grid;
	uint8_t heard;
	uint8_t stored;
	uint8_t storing;
	uint64_t storing_grid;
	struct store_ticket ticket;
	bool removing;
	struct store_ticket removal;
	uint64_t quiet_until_ns;
};

/**
 * struct ring_members - the state of this directory
 * @table: the entries
 * @records: their stored part
 * @ready: see members_ready()
 * @rounds: rounds of gossip so far
 * @round_ns: the next one is not before
 * @monitored: distance in rank of the member that was monitored last; 0 to start again
 * @probe: the queries of the rounds
 * @pull: the members-pull in flight
 * @pull_recent: it requests only recent changes
 * @pull_ns: the next one is not before
 * @full_pull_round: the next full one is not before
 * @recent: about the number of recent changes
 * @minor_ns: this node publishes no minor change of its entry before then
 * @summary_len: bytes of @summary
 * @summary: see members_summary_set()
 * @walks: struct walk
 * @level: the feature level
 * @count: counters
 */
struct ring_members {
	struct member_table table;
	struct member_records records;
	bool ready;
	uint32_t rounds;
	uint64_t round_ns;
	uint64_t monitored;
	struct member_query probe[MEMBERS_PROBES];
	struct ring_call pull;
	bool pull_recent;
	uint64_t pull_ns;
	uint32_t full_pull_round;
	uint32_t recent;
	uint64_t minor_ns;
	size_t summary_len;
	uint8_t summary[WIRE_MEMBERS_SUMMARY_LEN];
	struct pool walks;
	struct member_level level;
	struct members_counters count;
};

/**
 * struct walk - a walk (walk.c) or a survey (survey.c) in flight
 * @pub: what the caller sees
 * @ring: the ring
 * @route: looks for a first node
 * @timer: the next step of a survey
 * @started_ns: when it began
 * @routed: the survey has used @route
 * @overflow: the survey has heard of a node that it had no query for
 * @tiled: no gap and no overlap so far
 * @class: class where the next arc must begin
 * @key: key where it must begin
 * @any: an owner has responded
 * @last: position of the last node visited
 * @next_n: nodes in @next
 * @at: the one that is visited next; those after it are alternatives
 * @used: a bit for each of @query
 * @query: in flight, or with their responses
 * @next: the successors of the last node that responded; this and what follows is not zeroed
 * @where: the position at which the node of each query is expected
 * @bodies: memory of the responses
 */
struct walk {
	struct ring_walk *pub;
	struct ring *ring;
	struct ring_route route;
	struct env_timer timer;
	uint64_t started_ns;
	bool routed;
	bool overflow;
	bool tiled;
	uint32_t class;
	struct ring_key key;
	bool any;
	struct ring_peer last;
	uint32_t next_n;
	uint32_t at;
	uint32_t used;
	struct member_query query[WALK_QUERIES];
	struct ring_peer next[RING_SUCC_MAX];
	struct ring_peer where[WALK_QUERIES];
	uint8_t bodies[WALK_QUERIES][WIRE_RING_DESCRIBE_ANSWER_SIZE_MAX];
};

static inline bool members_has_left(const struct ring *ring)
{
	return ring->state == RING_LEFT && !ring->shift.rejoin;
}

/* table.c */
size_t member_table_size(uint32_t max);
void member_table_init(struct member_table *t, struct arena *arena, uint32_t max);
bool member_table_bind(struct ring *ring, uint64_t grid);
uint64_t member_rank(const struct xos_id *id);
uint32_t member_table_seek(const struct member_table *t, uint64_t rank);
struct member *member_table_find(const struct member_table *t, const struct xos_id *id);
bool member_table_merge(struct ring *ring, const struct wire_members_entry *e);
void member_table_expire(struct ring *ring);
struct wire_members_entry member_entry(const struct member *m);

/* records.c */
size_t member_records_size(const struct ring_config *cfg);
void member_records_init(struct ring *ring, struct arena *arena);
void member_record_follow(struct ring *ring, const struct member *old, const struct member *m);
struct member_record *member_record_find(const struct ring *ring, const struct xos_id *id);
struct member_record *member_record_describe(struct ring *ring, const struct env_peer *peer,
					     uint8_t class, struct bytes machine,
					     struct bytes rack);
void member_record_set(struct ring *ring, struct member_record *r, enum presence to);
void member_record_import(struct ring *ring, const struct wire_roster_entry *e);

/* presence.c */
void member_presence_follow(struct ring *ring, struct member_record *r, const struct member *m);
void member_presence_queried(struct ring *ring, const struct member_query *q,
			     const struct wire_ring_describe_answer *a);
void member_presence_own(struct ring *ring);
void members_retire_predecessors(struct ring *ring, const struct wire_ring_peer *owner);
const struct member_record *member_presence_review(struct ring *ring);
void member_presence_tick(struct ring *ring);

/* sync.c */
void members_sync_init(struct ring *ring);
void members_spread(struct ring *ring, const struct wire_members_entry *e);

/* update.c */
void members_publish(struct ring *ring);
void members_observed(struct ring *ring, const struct env_peer *from,
		      const struct wire_ring_describe_answer *a);
void members_missed(struct ring *ring, const struct xos_id *id);
void members_declare_down(struct ring *ring, const struct xos_id *id);

/* query.c */
void member_query_start(struct ring *ring, struct member_query *q);
bool member_query_response(const struct member_query *q, struct wire_ring_describe_answer *a);
void member_query_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h);

/* monitor.c */
void members_discover(struct ring *ring, const struct wire_ring_peer_list *peers);

/* visit.c */
int walk_query_find(const struct walk *w, const struct xos_id *id);
int walk_query(struct walk *w, const struct ring_peer *p);
int walk_query_member(struct walk *w, const struct member *m);
void walk_query_drop(struct walk *w, int i);
void walk_route(struct walk *w);
void walk_visit(struct walk *w, int i, const struct wire_ring_describe_answer *a);
void walk_visit_cached(struct walk *w, const struct member *m);
void walk_end(struct walk *w, int status);

/* walk.c */
void walk_step(struct walk *w);

/* survey.c */
void survey_start(struct walk *w);
void survey_responded(struct walk *w, int i, const struct wire_ring_describe_answer *a);

#endif
