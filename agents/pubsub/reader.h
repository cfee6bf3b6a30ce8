/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Readers: the consumer groups and named subscribers of a topic. Each is one stored pubsub-cursor.
 * The stored name of a group is GROUP_MARK followed by its name.
 */
#ifndef _XOS_PUBSUB_READER_H
#define _XOS_PUBSUB_READER_H

#include <common/wire/generated/pubsub.h>
#include <pubsub/pubsub.h>

#define GROUP_MARK     "\0g"
#define GROUP_MARK_LEN 2
#define GROUP_NAME_MAX (PUBSUB_NAME_MAX - GROUP_MARK_LEN)

constexpr uint8_t READER_FORMAT = 2;
/* Failed deliveries after which a message goes to the dead-letter topic: the default, and the most. */
constexpr uint8_t GROUP_ATTEMPTS = 16;
constexpr uint8_t GROUP_ATTEMPTS_MAX = 100;

static inline bool reader_is_group(struct bytes stored_name)
{
	return bytes_has_prefix(stored_name, bytes_of(GROUP_MARK, GROUP_MARK_LEN));
}

/* Return: the name that users know. */
static inline struct bytes reader_name(struct bytes stored_name)
{
	size_t mark = reader_is_group(stored_name) ? GROUP_MARK_LEN : 0;

	return bytes_of(stored_name.data + mark, stored_name.len - mark);
}

/* Return: the stored name in the key of a reader of @topic. */
static inline struct bytes reader_of_key(struct bytes key, struct bytes topic)
{
	const size_t at = PUBSUB_PREFIX_LEN + 1 + sizeof(uint16_t) + topic.len;

	return bytes_of(key.data + at, key.len - at);
}

/* Decode a reader of any format. Return: 0 or -EBADMSG. */
[[nodiscard]] int reader_decode(struct bytes value, bool group, struct wire_pubsub_cursor *cursor);

/* Is it a channel of keyspace events? No reader holds those, so that they never block writes. */
bool topic_of_events(struct bytes topic);

/* Do the messages of @topic stay until this reader has acknowledged them? */
static inline bool reader_holds(struct bytes topic, const struct wire_pubsub_cursor *cursor)
{
	return cursor->blocks && !cursor->lossy && !topic_of_events(topic);
}

/*
 * May @u use a reader of @owner? Ownership is by name and outlasts permissions, so the owner of one
 * that @holds must still have the permission for that (@may_hold).
 */
static inline bool reader_admits(const struct pubsub_user *u, bool may_hold, struct bytes owner,
				 bool holds)
{
	return pubsub_may_use(u, owner) && (!holds || !owner.len || may_hold || u->shares);
}

/* May this reader lose messages although it has not chosen to, because its owner lacks a permission? */
static inline bool reader_unheld(struct bytes topic, const struct wire_pubsub_cursor *cursor)
{
	return !cursor->blocks && !cursor->lossy && !topic_of_events(topic);
}

#endif
