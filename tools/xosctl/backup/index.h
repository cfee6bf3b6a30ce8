/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ordered access to the items of a backup file. Opening it checks every checksum and builds an
 * index of the keys in a temporary SQLite database; the values stay in the file. The index has
 * the items as the current format stores them, whatever the version of the file. It omits the
 * keys that an asynchronous flush had not yet deleted.
 */
#ifndef _XOS_XOSCTL_BACKUP_INDEX_H
#define _XOS_XOSCTL_BACKUP_INDEX_H

#include "format.h"
#include "keys.h"

enum index_query { QUERY_PUT, QUERY_CLEAR, QUERY_SEEK, QUERY_ADD_ID, QUERY_HAS_ID, QUERIES };

/**
 * struct backup_index - an open backup
 * @name: of the file, for messages
 * @status: exit status shared with the caller. The first error is printed and stored here;
 *	from then on no item is found
 * @header: of the file
 * @moment: all items are from one moment
 * @file: the file
 * @desired: the desired state with its secrets, once secrets_open() has decrypted them
 * @large: memory for the values above WIRE_CTL_VALUE_MAX
 * @db: the index
 * @query: its prepared statements
 */
struct backup_index {
	const char *name;
	int *status;
	struct backup_header header;
	bool moment;
	struct backup_file file;
	struct bytes desired;
	struct large_value *large;
	struct sqlite3 *db;
	struct sqlite3_stmt *query[QUERIES];
};

/* Before format 5, every file of "salvage" lacked the mark of one moment. */
static inline bool index_is_inconsistent(const struct backup_index *ix)
{
	return !ix->moment && ix->header.version >= 5;
}

/* The number of Redis databases that the file covers. Earlier releases saved a prefix only in the first. */
static inline uint8_t index_databases(const struct backup_index *ix)
{
	return ix->header.databases || range_is_all(&ix->header.range) ? REDIS_DATABASES : 1;
}

/* Is @key in @r, in one of those databases? See range_in_database(). */
bool index_selects(const struct backup_index *ix, const struct backup_range *r, struct bytes key);

/* A copy of an item. @value points into @data, or into memory of the index if it is longer. */
struct backup_item {
	struct backup_key key;
	struct bytes value;
	uint64_t version;
	uint8_t data[WIRE_CTL_VALUE_MAX];
};

/*
 * Set @ix->name and @ix->status first, and call index_close() whatever the result. The caller
 * closes @f after that.
 */
void index_open(struct backup_index *ix, FILE *f);
void index_close(struct backup_index *ix);

bool index_get(struct backup_index *ix, struct bytes key, struct backup_item *item);
bool index_first(struct backup_index *ix, const struct backup_range *r, struct backup_item *item);
bool index_next(struct backup_index *ix, const struct backup_range *r, struct backup_item *item);

/* The same without reading the values: @item->value has only its length. */
bool index_first_key(struct backup_index *ix, const struct backup_range *r,
		     struct backup_item *item);
bool index_next_key(struct backup_index *ix, const struct backup_range *r,
		    struct backup_item *item);

#define index_for_each_key(ix, range, item)                                         \
	for (bool found_##item = index_first_key(ix, range, &(item)); found_##item; \
	     found_##item = index_next_key(ix, range, &(item)))

#define index_for_each(ix, range, item)                                         \
	for (bool found_##item = index_first(ix, range, &(item)); found_##item; \
	     found_##item = index_next(ix, range, &(item)))

/**
 * enum id_set - sets of collection ids, kept with the index because they can be as large
 * @IDS_IN_BACKUP: collections that have a header in the backup
 * @IDS_REPLACED: collections that were in the grid before a restore
 */
enum id_set { IDS_IN_BACKUP, IDS_REPLACED };

void index_add_id(struct backup_index *ix, enum id_set set, const struct redis_id *id);
bool index_has_id(struct backup_index *ix, enum id_set set, const struct redis_id *id);

#endif
