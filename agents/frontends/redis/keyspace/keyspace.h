/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Numbered databases, and the cursors of scans.
 *
 * A key of database 0 is stored as it is. A key of another database is stored after DB_PREFIX and
 * the database's number. That prefix sorts after all other keys of clients, so each database is one
 * range, and expiry and backups treat its keys like any others.
 */
#ifndef _XOS_REDIS_KEYSPACE_KEYSPACE_H
#define _XOS_REDIS_KEYSPACE_KEYSPACE_H

#include <frontends/redis/keyspace/deletes.h>

#define DB_PREFIX     "\xfe\xff\xff\xff\xff\xff\xff\xff"
#define DB_PREFIX_LEN 8
/* Longest key of a database other than 0. */
#define DB_KEY_MAX    (DHT_KEY_MAX - DB_PREFIX_LEN - 1)

struct call;

/* The stored key. @key must fit; @room is not used for database 0. */
struct bytes db_key(uint8_t db, struct bytes key, uint8_t room[static DHT_KEY_MAX]);
/* The reverse. Return: false if the stored key belongs to no database. */
bool db_key_split(struct bytes stored, uint8_t *db, struct bytes *key);
/* The stored keys of a database are those from db_start() up to db_end(). Both are static. */
struct bytes db_start(uint8_t db);
struct bytes db_end(uint8_t db);

/* Count the keys of the call's database. Return: CALL_FAILED, without a reply, if they must be read. */
enum call_result db_size(struct call *c, uint64_t *keys);
void db_size_stop(struct work *w);

/* Background deletion of expired keys. expire_done() sees every command of the node that ends. */
void expire_start(struct redis *r);
void expire_done(struct cmd *cmd);

/*
 * A cursor is a number that stands for a position of up to DHT_KEY_MAX bytes. It is stored in the
 * grid with the command's transaction, so every node can resolve it.
 */
#define CURSOR_TEXT_MAX 24

/* Cursor 0 gives an empty position. The position is valid until the next call of cursor_make(). */
enum call_result cursor_find(struct call *c, struct bytes arg, struct bytes *position);
enum call_result cursor_make(struct call *c, struct bytes position,
			     char text[static CURSOR_TEXT_MAX]);
void cursors_init(struct redis *r);

/* Parse the value of notify-keyspace-events. Return: false for an unknown letter. */
bool notify_parse(struct bytes text, uint32_t *flags);
#define NOTIFY_TEXT_MAX 16
void notify_format(uint32_t flags, char text[static NOTIFY_TEXT_MAX]);
/* The setting is the same for the whole grid. */
enum call_result notify_setting_get(struct call *c, uint32_t *flags);
enum call_result notify_setting_set(struct call *c, uint32_t flags);

#endif
