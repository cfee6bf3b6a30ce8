/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Long read-only transactions read the elements of collections from a snapshot. */
#ifndef _XOS_REDIS_SNAPSHOT_H
#define _XOS_REDIS_SNAPSHOT_H

#include <frontends/redis/value.h>

/* A transaction takes a snapshot when it has this much memory and still has more to read. */
#define SNAPSHOT_BYTES	     (2UL * 1024 * 1024)
/* Collections that one transaction pins. Further ones are validated at its end. */
#define SNAPSHOT_COLLECTIONS 16

struct item;
struct work;

/**
 * enum snapshot_state - the snapshot of an attempt
 * @SNAPSHOT_NONE: it has not needed one yet
 * @SNAPSHOT_DECLINED: it gets none
 * @SNAPSHOT_PINNED: its collections are pinned, and its reads so far are to be validated
 * @SNAPSHOT_TAKEN: they were; elements are now read as of that moment
 */
enum snapshot_state { SNAPSHOT_NONE, SNAPSHOT_DECLINED, SNAPSHOT_PINNED, SNAPSHOT_TAKEN };

/* The elements with @prefix, as of the version of their header. */
struct snapshot_pin {
	uint8_t prefix[REDIS_ELEM_PREFIX];
	uint64_t at;
};

/**
 * struct work_snapshot - part of a transaction
 * @state: of the current attempt
 * @taken: snapshots of all attempts
 * @examined: items that snapshot_due() has found to be read
 * @fixed_at: set by a loose command that writes nothing: all its reads are as of this pinned time
 * @number: names the pins at their owners
 * @pins_n: entries of @pins
 * @pins: in the memory of the attempt
 */
struct work_snapshot {
	enum snapshot_state state;
	uint32_t taken;
	uint32_t examined;
	uint64_t fixed_at;
	uint64_t number;
	uint32_t pins_n;
	struct snapshot_pin *pins;
};

/* The attempt has more to read. Return: true if it must call commit_validate() first. */
bool snapshot_due(struct work *w);

/* That validation has succeeded: go on reading. */
void snapshot_take(struct work *w);

/* Return: the time as of which @key, or the range that starts there, is read; 0: the present. */
uint64_t snapshot_time(const struct work *w, struct bytes key);

/* Has the attempt read nothing but elements since its snapshot was taken? */
bool snapshot_holds(const struct work *w);

/* The attempt has ended. */
void snapshot_end(struct work *w);

#endif
