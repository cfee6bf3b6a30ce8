/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The stored part of the member table: a record of each node that this one has heard of. It outlasts
 * restarts and the expiry of the node's entry. It has no arc, so no request is routed by outdated
 * data, and it is not gossiped, so a node that was off for long brings no removed member back.
 * The records alone say who is a member, and whether it is up.
 */
#ifndef _XOS_RING_MEMBERS_RECORDS_H
#define _XOS_RING_MEMBERS_RECORDS_H

#include <overlay/ring/members/members.h>

/* Records of retired members, which inform nodes that were off. */
#define MEMBERS_RETIRED_MAX 256

/**
 * enum presence - what a node is to the grid, as this node sees it
 * @PRESENCE_UP: it owns an arc
 * @PRESENCE_JOINING: it has owned an arc, runs, and owns none now
 * @PRESENCE_SUSPECT: it has just stopped responding
 * @PRESENCE_DOWN: it has not responded for some seconds
 * @PRESENCE_RETIRED: it has left, was removed, or was replaced at its address
 * @PRESENCE_CONTACT: it has sent messages, but is not known to have owned an arc
 */
enum presence {
	PRESENCE_UP,
	PRESENCE_JOINING,
	PRESENCE_SUSPECT,
	PRESENCE_DOWN,
	PRESENCE_RETIRED,
	PRESENCE_CONTACT
};

static inline bool presence_is_absent(enum presence p)
{
	return p == PRESENCE_SUSPECT || p == PRESENCE_DOWN;
}

/**
 * struct member_record - valid until the table changes
 * @peer: identity and latest address
 * @presence: enum presence
 * @class: its last replica class
 * @silent: it did not respond to this node's last query, so gossip cannot show that it runs
 * @heard_ns: its last message, or 0
 * @queried_ns: the end of that query, or 0
 * @suspect_ns: while it is suspect, since when
 * @missing_s: since when it has been absent or retired, in seconds since 1970, or 0
 * @machine: may be empty
 * @rack: may be empty
 */
struct member_record {
	struct env_peer peer;
	uint8_t presence;
	uint8_t class;
	bool silent;
	uint64_t heard_ns;
	uint64_t queried_ns;
	uint64_t suspect_ns;
	uint64_t missing_s;
	char machine[RING_NAME_MAX];
	char rack[RING_NAME_MAX];
};

struct wire_roster_entry;

/* The number of other nodes that have a record. */
uint32_t members_known(const struct ring *ring);
/* Record @i. That of this node, if it has one, follows those of the others. NULL after the last. */
const struct member_record *members_record_at(const struct ring *ring, uint32_t i);
/* The record of a node, or NULL. */
const struct member_record *members_record(const struct ring *ring, const struct xos_id *id);

/* A node other than a client runs at @addr. */
void members_heard(struct ring *ring, const struct xos_id *id, const struct xos_addr *addr);
/* Set the address of @peer to the latest that is known. */
void members_address(const struct ring *ring, struct env_peer *peer);

/* Increases whenever the presence of a node changes. */
uint64_t members_changes(const struct ring *ring);

/* Another node has this record of a member that is absent or retired. */
void members_learn(struct ring *ring, const struct wire_roster_entry *e);
/* The record as it is stored and sent. The result borrows from @r. */
struct wire_roster_entry member_record_wire(const struct member_record *r);

/* Drop all records that may belong to another grid. */
void members_records_reset(struct ring *ring);

void members_load(struct ring *ring);
/* Store the changes. Unless they are @urgent, a large table is written less often. */
void members_save(struct ring *ring, bool urgent);

#endif
