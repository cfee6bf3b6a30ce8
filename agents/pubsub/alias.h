/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A name that cannot be a topic, because it is empty, long or reserved, has an alias: a topic
 * made of its SHA-256 hash. Each message of such a topic starts with the name, for patterns.
 */
#ifndef _XOS_PUBSUB_ALIAS_H
#define _XOS_PUBSUB_ALIAS_H

#include <pubsub/staged.h>

/* Older releases match no pattern against this prefix. A byte follows: 1 if patterns apply. */
#define PUBSUB_ALIAS	  PUBSUB_EXACT PUBSUB_EXACT
#define PUBSUB_ALIAS_LEN  (2 * (size_t)PUBSUB_EXACT_LEN)
/* Bytes in a message before the name: its length. */
#define PUBSUB_ALIAS_HEAD 4

static inline bool pubsub_is_alias(struct bytes topic)
{
	return topic.len > PUBSUB_ALIAS_LEN &&
	       bytes_has_prefix(topic, bytes_of(PUBSUB_ALIAS, PUBSUB_ALIAS_LEN));
}

static inline bool pubsub_patterns_apply(struct bytes topic)
{
	return pubsub_is_alias(topic) ? topic.data[PUBSUB_ALIAS_LEN] : !pubsub_is_exact(topic);
}

/* Return: the topic of any name, in @mem if it differs. No pattern matches an @exact name. */
struct bytes pubsub_topic_for(struct bytes name, bool exact, uint8_t mem[static PUBSUB_TOPIC_MAX]);
/* Return: the message to store for an alias, in @mem: PUBSUB_ALIAS_HEAD bytes, @name, @data. */
struct bytes pubsub_alias_wrap(struct bytes name, struct bytes data, uint8_t *mem);
/* Return: the name that a stored message was published to. It is removed from *@data. */
struct bytes pubsub_alias_unwrap(struct bytes topic, struct bytes *data);

#endif
