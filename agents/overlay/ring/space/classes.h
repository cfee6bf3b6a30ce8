/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The disk space of the replica classes, from the member table. */
#ifndef _XOS_RING_SPACE_CLASSES_H
#define _XOS_RING_SPACE_CLASSES_H

#include <overlay/ring/members/members.h>

/**
 * struct class_space - the members that own an arc, or are expected back with one
 * @known: all of them report a capacity; otherwise the other fields are zero
 * @capacity: bytes that each class can store
 * @data: bytes that one replica of all keys takes
 * @limit: the member with the smallest disk in the smallest class that has members
 */
struct class_space {
	bool known;
	uint64_t capacity[RING_CLASSES_MAX];
	uint64_t data;
	const struct member *limit;
};

struct class_space class_space_get(const struct ring *ring);

/* The capacity that a class must have after a leave or a move; 0 if unknown. */
uint64_t class_space_needed(const struct class_space *space);

#endif
