/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Reaches the end of a key range first, although the store reads only forward. After each read, the
 * rest of the range is split: the upper part is read next, and the lower part is deferred. No item
 * is read twice, and the last N items take a number of reads that is linear in N and in the bits
 * of a key.
 */
#ifndef _XOS_DIRECTORY_BACKWARD_H
#define _XOS_DIRECTORY_BACKWARD_H

#include <directory/index.h>

/* Bytes of the deferred ranges. When they are used up, a range is read without being split. */
#define BACKWARD_STACK_MAX 16384

/**
 * struct backward - the deferred ranges; @used is 0 at first
 * @empties: upper parts in a row that had no items
 * @upper: the current range is an upper part that has not been read yet
 * @used: bytes of @stack
 * @stack: the start and the end of each range, each followed by its length; the highest is last
 */
struct backward {
	uint32_t empties;
	bool upper;
	uint32_t used;
	uint8_t stack[BACKWARD_STACK_MAX];
};

/* How many items the next read should request, if @usual is a good size for a dense range. */
uint32_t backward_limit(const struct backward *b, uint32_t usual);
/* A read has ended, and @rest is what it has left of its range. Reduce that to its upper part. */
void backward_split(struct backward *b, const struct dht_op *read, struct dir_range *rest);
/* Take the highest deferred range; false if there is none. */
bool backward_next(struct backward *b, struct dir_range *out);

#endif
