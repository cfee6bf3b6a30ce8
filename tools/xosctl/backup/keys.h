/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Key ranges, and how collections and topics are laid out in them. */
#ifndef _XOS_XOSCTL_BACKUP_KEYS_H
#define _XOS_XOSCTL_BACKUP_KEYS_H

#include <frontends/control/system_keys.h>
#include <frontends/redis/keyspace/name.h>

#include "backup/backup.h"

/* Longest result of key_text() and of range_text(). */
#define KEY_TEXT_MAX   (4 * WIRE_CTL_KEY_MAX + 1)
#define RANGE_TEXT_MAX (2 * KEY_TEXT_MAX + 64)

/* Advance to the smallest greater key. Return: false if there is none. */
bool key_advance(struct backup_key *k);
const char *key_text(struct bytes key, char text[static KEY_TEXT_MAX]);

void range_of_key(struct backup_range *r, struct bytes key);
void range_of_prefix(struct backup_range *r, struct bytes prefix);
bool range_is_all(const struct backup_range *r);
bool range_has(const struct backup_range *r, struct bytes key);
/* Reduce @r to its intersection with @other. Return: false if that is empty. */
bool range_intersect(struct backup_range *r, const struct backup_range *other);
/*
 * @r is the range of a prefix, or of all keys. Set @out to the stored keys with that prefix in the
 * Redis database @db. Return: false if @r includes them already, or its prefix is that of stored keys.
 */
bool range_in_database(struct backup_range *out, const struct backup_range *r, uint8_t db);
const char *range_text(const struct backup_range *r, char text[static RANGE_TEXT_MAX]);

/* Is this the header of a Redis collection? If so, it is decoded into @v. */
[[nodiscard]] bool collection_decode(struct bytes key, struct bytes value, struct redis_value *v);
/* The key 0xff @letter @id @field; see frontends/redis/value.h. */
struct bytes collection_key(struct backup_key *k, uint8_t letter, const struct redis_id *id,
			    struct bytes field);
struct bytes unfinished_key(struct backup_key *k, const struct redis_id *id);
void range_of_elements(struct backup_range *r, const struct redis_id *id);

/* What an item is to the collection whose id is in its key. */
enum collection_part { PART_NONE, PART_ELEMENT, PART_GARBAGE, PART_UNFINISHED };

enum collection_part collection_part(struct bytes key, struct bytes value, struct redis_id *id);

/* The items with this TOPIC_ letter: of all topics, or the cursors of one. TOPIC_HEAD includes batches. */
void range_of_topics(struct backup_range *r, char letter);
void range_of_topic(struct backup_range *r, char letter, struct bytes topic);
void range_of_batches(struct backup_range *r, struct bytes topic);

#endif
