/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A dead-letter topic has the permissions of the topic that its messages come from. */
#ifndef _XOS_KV_ACL_TOPIC_H
#define _XOS_KV_ACL_TOPIC_H

#include <string.h>

#include <common/base/buf.h>

/*
 * Between the topic and the group in the name of a dead-letter topic. It cannot overlap itself,
 * so the end of a topic's name cannot move its first occurrence.
 */
#define DEAD_INFIX "@dead:"

/* Return: the name that rules are compared with; a prefix of @topic. */
static inline struct bytes acl_topic(struct bytes topic)
{
	const uint8_t *infix =
		topic.len ? memmem(topic.data, topic.len, DEAD_INFIX, strlen(DEAD_INFIX)) : nullptr;

	return infix ? bytes_of(topic.data, (size_t)(infix - topic.data)) : topic;
}

#endif
