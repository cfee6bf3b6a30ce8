/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Numbered databases, and the cursors of scans. */
#ifndef _XOS_REDIS_KEYSPACE_KEYSPACE_H
#define _XOS_REDIS_KEYSPACE_KEYSPACE_H

#include <frontends/redis/keyspace/deletes.h>
#include <frontends/redis/keyspace/flush.h>

struct call;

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
#define CURSOR_TEXT_MAX	 24
/* The default COUNT. Storing a cursor costs as much as reading many keys, so later calls take more. */
#define SCAN_COUNT	 10
#define SCAN_COUNT_LATER 256

static inline uint64_t scan_count(uint64_t count, struct bytes position)
{
	return count == SCAN_COUNT && position.len ? SCAN_COUNT_LATER : count;
}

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
