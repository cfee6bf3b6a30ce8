/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The names of deleted namespaces: one item of the grid, written in the same transaction as the
 * namespaces. An entry is the hash of a name and its cutoff, 8 bytes each, big-endian. The cutoff
 * is the time at which the name was last deleted or added again; older records are void.
 */
#ifndef _XOS_DIRECTORY_DELETED_H
#define _XOS_DIRECTORY_DELETED_H

#include <directory/spaces.h>

#define DIR_DELETED_KEY	  bytes_of(DHT_RESERVED "dir-deleted", DHT_RESERVED_LEN + 11)
#define DIR_DELETED_MAX	  256
#define DIR_DELETED_ENTRY 16

/**
 * struct dir_deleted - the item
 * @len: bytes in @data
 * @data: entries, the oldest first
 */
struct dir_deleted {
	size_t len;
	uint8_t data[DIR_DELETED_MAX * DIR_DELETED_ENTRY];
};

/* A malformed value counts as empty. */
void dir_deleted_load(struct dir_deleted *all, struct bytes value);
/* The cutoff for a dir_space_hash(), in microseconds since 1970; 0 if it has none. */
uint64_t dir_deleted_cutoff(const struct dir_deleted *all, uint64_t space);
/* Set a cutoff. If the list is full, this evicts the oldest entry. */
void dir_deleted_put(struct dir_deleted *all, uint64_t space, uint64_t cutoff);

#endif
