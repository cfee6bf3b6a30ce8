/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How a node raises and stores the feature level of its grid. Users of the level need common/env/level.h. */
#ifndef _XOS_RING_MEMBERS_LEVEL_H
#define _XOS_RING_MEMBERS_LEVEL_H

#include <common/env/level.h>
#include <overlay/ring/members/members.h>

/**
 * struct level_input - what the member table cannot know
 * @agents: lowest level of the agents that run on this machine; 0 while that is unknown
 * @all_listed: the table has every member that has not been removed
 */
struct level_input {
	uint8_t agents;
	bool all_listed;
};

/* Until the first call, the node holds the level of its grid back. */
void level_input_set(struct ring *ring, struct level_input input);

/* The last value of &level_input.all_listed. */
bool members_all_listed(const struct ring *ring);

/* Return: 0, -EPROTO if the stored level needs a later release, or an error of the store. */
int level_load(struct ring *ring);

/* This node has founded a grid, which starts at the newest level that its machine supports. */
void level_found(struct ring *ring);

/* This node gives up the grid that it has founded or joined for another, which may have a lower level. */
void level_leave(struct ring *ring);

/* Raise the level if all members have reported a higher one, or another node has stored one. */
void level_tick(struct ring *ring);

/* The level for this node's entry in the member table. */
uint8_t level_reported(const struct ring *ring);

/* A node of @grid has stored @level. */
void level_heard(struct ring *ring, uint64_t grid, uint8_t level);

/* May a node whose request has this level attribute get an arc or a lease? */
bool level_admits(struct ring *ring, const struct env_peer *from, uint8_t attribute);

/*
 * The level that some member has stored, or 0 if a new node has heard of none. A full or hung disk
 * keeps this node's own level below it.
 */
uint8_t level_of_grid(const struct ring *ring);

#endif
