/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * How the names of clients become keys of the store.
 *
 * A key of database 0 is stored as it is, unless the store reserves it. That one, and any key of another
 * database, is stored after DB_PREFIX and the database's number. The prefix sorts after all other keys of
 * clients, so each database is one range, and expiry and backups treat its keys like any others.
 *
 * A name that does not fit is abbreviated to its first NAME_HEAD_LEN bytes, a fixed marker and its SHA-256.
 * It thus stays among the names with the same prefix. A name that looks abbreviated is abbreviated too.
 */
#ifndef _XOS_REDIS_KEYSPACE_NAME_H
#define _XOS_REDIS_KEYSPACE_NAME_H

#include <frontends/redis/value.h>

#define REDIS_DATABASES 16
#define DB_PREFIX	"\xfe\xff\xff\xff\xff\xff\xff\xff"
#define DB_PREFIX_LEN	8
/* Longest key that is stored whole after that prefix. */
#define DB_KEY_MAX	(DHT_KEY_MAX - DB_PREFIX_LEN - 1)
/* Longest key, hash field or set member. */
#define REDIS_NAME_MAX	(1024UL * 1024)
#define NAME_HEAD_LEN	952
#define NAME_SHORT_LEN	1000
#define NAME_ITEM_LEN	(2 + 32 + 1)

bool name_is_abbreviated(struct bytes stored);
/* Return: @name if it can be stored in @max bytes, else its abbreviation in @buf. */
struct bytes name_stored(struct bytes name, size_t max, uint8_t buf[static NAME_SHORT_LEN]);
/* Did releases before 0.3.0 accept this key? */
bool name_is_classic(uint8_t db, struct bytes key);

/* The stored key, which may be in @buf. */
struct bytes db_key(uint8_t db, struct bytes key, uint8_t buf[static DHT_KEY_MAX]);
/* The same for the bound of a range, which is cut instead of abbreviated. */
struct bytes db_bound(uint8_t db, struct bytes key, uint8_t buf[static DHT_KEY_MAX]);
/* The reverse, but *@key may be abbreviated; see stored_key_name(). Return: false if it belongs to no database. */
bool db_key_split(struct bytes stored, uint8_t *db, struct bytes *key);
/* The stored keys of a database are those from db_start() up to db_end(). Both are static. */
struct bytes db_start(uint8_t db);
struct bytes db_end(uint8_t db);

/* A range that has all keys with some prefix, and possibly others. */
struct db_range {
	struct bytes from;
	struct bytes to;
	uint8_t buf[2][DHT_KEY_MAX];
};

void db_prefix_range(uint8_t db, struct bytes prefix, struct db_range *range);

/*
 * The item that has the whole name of an abbreviated key for as long as that exists. Its key has the form
 * of an element's, with an id of its own. Return: that key, or no bytes if @stored is not abbreviated.
 */
struct bytes name_item_key(struct bytes stored, uint8_t buf[static NAME_ITEM_LEN]);

#endif
