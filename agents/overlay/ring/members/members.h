/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The member table: each node's copy of who is in the grid, where, and in which state. Gossip keeps
 * it within seconds of the truth at a constant cost for an idle node. It is a hint, of which records.h
 * is stored; no quorum depends on it. Documentation/design/members.rst lists the decisions that do.
 */
#ifndef _XOS_RING_MEMBERS_H
#define _XOS_RING_MEMBERS_H

#include <common/base/counter.h>
#include <overlay/ring/ring.h>

/**
 * enum member_state - the state of a member; of two entries of one version the later state wins
 * @MEMBER_OWNER: it owns an arc
 * @MEMBER_JOINING: it has owned an arc, runs, and owns none now
 * @MEMBER_DOWN: it does not respond to the member that monitors it
 * @MEMBER_RETIRED: it has left, was removed, or was replaced at its address
 */
enum member_state { MEMBER_OWNER, MEMBER_JOINING, MEMBER_DOWN, MEMBER_RETIRED };

/* The fields of variable length. */
enum member_field {
	MEMBER_MACHINE,
	MEMBER_RACK,
	MEMBER_SITE,
	MEMBER_START,
	MEMBER_END,
	MEMBER_SUMMARY,
	MEMBER_FIELDS
};

/**
 * struct member - an entry; valid until the ring handles its next message or timer
 * @rank: hash of the identity
 * @version: the higher one replaces the lower
 * @hash: of all that is exchanged
 * @epoch: of its arc; all that concerns the arc dates from when it was last an owner
 * @size: as in struct ring_member, to within an eighth
 * @since_ns: when this node learned of @state
 * @disk: as in struct ring_member; the numbers to within a sixteenth of the capacity
 * @stalled_ns: when this node learned that @disk is stalled
 * @missed_ns: until then this node takes it for unreachable, whatever @state is
 * @expires_s: wall time at which the entry is deleted, or 0
 * @recent_until: the round of gossip at which this version stops being a recent change
 * @peer: identity and address
 * @state: enum member_state
 * @class: of its arc
 * @custody: this and the following are as in struct ring_member
 * @level: see @custody
 * @leased: see @custody
 * @claiming: see @custody
 * @behind: see @custody
 * @open: its arc has no end
 * @offset: where each field starts in @text, and where the last one ends
 * @text: the fields, each followed by a NUL
 */
struct member {
	uint64_t rank;
	uint64_t version;
	uint64_t hash;
	uint64_t epoch;
	uint64_t size;
	uint64_t since_ns;
	struct ring_disk disk;
	uint64_t stalled_ns;
	uint64_t missed_ns;
	uint64_t expires_s;
	uint32_t recent_until;
	struct env_peer peer;
	uint8_t state;
	uint8_t class;
	uint8_t custody;
	uint8_t level;
	bool leased;
	bool claiming;
	bool behind;
	bool open;
	uint16_t offset[MEMBER_FIELDS + 1];
	char text[];
};

#define MEMBERS_COUNTERS(X)                                                                        \
	X(pulls, "members_pulls",                                                                  \
	  "Requests for the differences from another node's member table.");                       \
	X(updates, "members_updates", "Entries of the member table that were added or replaced."); \
	X(declared_down, "members_declared_down", "Members that this node has declared down.");    \
	X(full, "members_full", "Entries that the member table had no space for.");                \
	X(walks, "members_walks", "Walks that queried every node of the ring.");                   \
	X(surveys, "members_surveys", "Surveys, which query a bounded sample of the nodes.");      \
	X(level_refused, "members_level_refused",                                                  \
	  "Join and lease requests refused because the sender's release is below the grid's "      \
	  "feature level.")

struct members_counters {
	MEMBERS_COUNTERS(COUNTER_FIELD);
};

static inline const char *member_name(const struct member *m, enum member_field field)
{
	return m->text + m->offset[field];
}

static inline struct bytes member_bytes(const struct member *m, enum member_field field)
{
	return bytes_of(member_name(m, field), m->offset[field + 1] - m->offset[field] - 1U);
}

/* The capacity of the table. */
uint32_t members_max(const struct ring_config *cfg);

/* The number of entries, in all states. */
uint32_t members_count(const struct ring *ring);

/* Entry @i in the order of class and start key. */
const struct member *members_at(const struct ring *ring, uint32_t i);

/* The index of the first entry whose position is after @key of @class. */
uint32_t members_after(const struct ring *ring, uint8_t class, struct bytes key);

/* The entry of a node, or NULL. */
const struct member *members_by_id(const struct ring *ring, const struct xos_id *id);

/* Does @m run, and has it responded to this node's recent queries, if any? */
bool members_alive(const struct ring *ring, const struct member *m);

/* For how long @m, which is down, has been so. */
uint64_t members_down_ns(const struct ring *ring, const struct member *m);

/* Gossip peers of a node; it has about log2(n). */
#define MEMBERS_PEERS_MAX 20
uint32_t members_peers(const struct ring *ring, struct env_peer out[MEMBERS_PEERS_MAX]);

/* Has the table been filled since the start? Before that, members may be missing. */
bool members_ready(const struct ring *ring);

/* Mark a member that does not respond as removed. If it runs after all, it corrects that. */
void members_retire(struct ring *ring, const struct xos_id *id);

/* Publish a few bytes with this node's entry. A survey passes them as the detail of a cached member. */
void members_summary_set(struct ring *ring, struct bytes summary);

/* How many more walks and surveys can start now. */
uint32_t members_walks_free(const struct ring *ring);

/* The counters; @updates changes whenever the table does. */
const struct members_counters *members_counters(const struct ring *ring);

#endif
