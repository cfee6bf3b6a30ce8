/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The roster: the members of the grid as an administrator counts them, with their latest reports.
 *
 * It is a view of the member table's records, renewed at the end of each walk or survey. The table
 * decides who is a member and whether it is up. The roster adds what the members say about themselves.
 */
#ifndef _XOS_ROSTER_H
#define _XOS_ROSTER_H

#include <common/base/counter.h>
#include <common/base/index.h>
#include <common/base/list.h>
#include <common/wire/generated/overlay.h>
#include <grid/host/host.h>
#include <node/node.h>
#include <overlay/ring/members/records.h>

#include "failures.h"
#include "ranges.h"

/* Members that are listed, including retired ones. */
#define ROSTER_MAX	  4096
/* Encoded size of a roster-detail. */
#define ROSTER_DETAIL_MAX WIRE_RING_DESCRIBE_ANSWER_DETAIL_LEN_MAX
/* vnoded and handoffd. */
#define ROSTER_AGENTS	  2

/**
 * struct roster_member - one member
 * @by_id: in &roster.by_id
 * @ring: what it last said about itself; @ring.detail is its roster-detail, on the heap
 * @state: from its record; at best suspect if the last walk did not reach it
 * @missing_s: from its record
 * @seen_ns: when a walk last reached it
 */
struct roster_member {
	struct index_node by_id;
	struct ring_member ring;
	enum presence state;
	uint64_t missing_s;
	uint64_t seen_ns;
};

/**
 * struct roster_config - what the roster uses
 * @host: xosd
 * @node: this node
 * @node_config: its configuration
 * @hub: the desired state
 */
struct roster_config {
	struct grid_host *host;
	struct node *node;
	const struct node_config *node_config;
	struct desired_hub *hub;
};

#define ROSTER_COUNTERS(X)                                                    \
	X(walks, "roster_walks",                                              \
	  "Walks and surveys of the ring that updated the list of members."); \
	X(malformed, "roster_malformed",                                      \
	  "Member lists and node details that could not be decoded.");        \
	X(full, "roster_full", "Members that were not listed because the list was full.")

struct roster_counters {
	ROSTER_COUNTERS(COUNTER_FIELD);
};

/**
 * struct roster_walk - a walk of the ring that updates the roster
 * @done: set by the caller; called once, unless the walk is cancelled
 * @ctx: set by the caller
 * @services: set by the caller: collect each member's detail, with that of its other agents
 * @survey: set by the caller: query only a sample; the detail of the others is their summary
 * @steady: set by the caller: repeat the walk briefly if it meets a range that is changing owner
 * @ring: the walk; its results are valid in @done
 * @roster: private
 * @started_ns: private
 * @repeat: private
 * @repeat_until_ns: private
 * @leaving: private: the query announces that this node has left
 * @cached: private: the last member came from the member table
 * @ranges: private: from the members that respond
 * @writable: private: from those of them that accept writes
 * @failures: private
 * @query: private
 */
struct roster_walk {
	void (*done)(struct roster_walk *walk);
	void *ctx;
	bool services;
	bool steady;
	bool survey;
	struct ring_walk ring;
	struct roster *roster;
	uint64_t started_ns;
	struct env_timer repeat;
	uint64_t repeat_until_ns;
	bool leaving;
	bool cached;
	struct ranges *ranges;
	struct ranges *writable;
	struct roster_failures failures;
	uint8_t query[ENV_DGRAM_MSG_MAX * 2];
};

/**
 * struct roster - others may read the fields up to @count and @farewell
 * @config: from roster_create()
 * @n: entries in @members
 * @members: in the order of the ring as of the last walk
 * @ranges: under-replicated ranges according to the last walk; NULL if it reached no node
 * @impaired: @ranges does not count members that respond but accept no writes, and there is one
 * @rebuild_s: grid.rebuild-seconds; the agent sets it
 * @count: counters
 * @by_id: @members by identity
 * @timer: polls the node
 * @walk: the periodic survey
 * @walking: full walks in flight
 * @pausing: steady walks that will start again soon
 * @settings: this machine's report of its settings; borrowed
 * @walked_ns: end of the last walk
 * @started_ns: creation of the roster
 * @ranges_ns: since when all walks have found under-replicated ranges; 0 if the last did not
 * @seeking_ns: since when the node has been trying to join; 0 if it is not
 * @unplaced_ns: since when a vip has had no members; 0 if all have some
 * @missing_ns: since when all walks have missed a deployed virtual node; 0 if the last did not
 * @events: sum of the node's event counters at the last periodic walk
 * @in_table: the member table has every member that is not retired
 * @urgent: the next periodic walk should start as soon as it may
 * @farewell: other nodes have been informed that this one has left
 * @retired: the member that was removed last
 * @rotation: index at which the next list of absent members starts
 * @agents: pollers of the machine's other agents
 * @detail: the response to the last query
 */
struct roster {
	struct roster_config config;
	uint32_t n;
	struct roster_member *members[ROSTER_MAX];
	struct ranges *ranges;
	bool impaired;
	uint64_t rebuild_s;
	struct roster_counters count;

	struct index by_id;
	struct env_timer timer;
	struct roster_walk walk;
	uint32_t walking;
	uint32_t pausing;
	struct bytes settings;
	uint64_t walked_ns;
	uint64_t started_ns;
	uint64_t ranges_ns;
	uint64_t seeking_ns;
	uint64_t unplaced_ns;
	uint64_t missing_ns;
	uint64_t events;
	bool in_table;
	bool urgent;
	bool farewell;
	struct xos_id retired;
	uint32_t rotation;
	struct roster_agent *agents[ROSTER_AGENTS];
	uint8_t detail[ROSTER_DETAIL_MAX];
};

/* List the recorded members and answer queries; sends nothing. Returns NULL without memory. */
struct roster *roster_create(const struct roster_config *config);

/* Begin the periodic walks, once the node may send. */
void roster_start(struct roster *r);

/* Stop polling, before the event loop is destroyed. NULL is ignored. */
void roster_stop(struct roster *r);

/* Free the roster after the event loop and the store are gone. NULL is ignored. */
void roster_destroy(struct roster *r);

/* Start a walk: 0 (then @walk->done follows, later), -ENOBUFS or -ENOMEM. */
int roster_walk_start(struct roster *r, struct roster_walk *walk);

/* Cancel a walk; harmless if it has ended. */
void roster_walk_cancel(struct roster_walk *walk);

uint64_t roster_hash(const struct xos_id *id);

/* The member with this identity, or NULL. */
struct roster_member *roster_find(const struct roster *r, const struct xos_id *id);

/* The number of members in a state. */
uint32_t roster_count(const struct roster *r, enum presence state);

/* "up", "joining", "suspect", "down" or "retired". */
const char *roster_state_name(enum presence state);

/* Decode what a member said about its health. False if it has not responded. */
bool roster_detail_of(const struct roster_member *m, struct wire_roster_detail *out);
/* A copy of an encoded detail in @mem, after problem_redact(). Empty if @detail is invalid. */
struct bytes roster_detail_redact(struct bytes detail, uint8_t mem[static ROSTER_DETAIL_MAX]);

/* Iterate over the problems of this machine's agents; *@pos starts at 0. The texts end with NUL. */
bool roster_machine_problem(const struct roster *r, uint32_t *pos, struct problem *out);

/**
 * roster_remove() - retire a member that does not respond
 * @r: roster
 * @name: its machine, its address, or at least 4 hexadecimal digits of its identity
 *
 * The next walk informs the other nodes.
 *
 * Return: 0; -ENOENT; -EBUSY if it responds; -ENOTUNIQ if several absent members match.
 */
int roster_remove(struct roster *r, const char *name);

#endif
