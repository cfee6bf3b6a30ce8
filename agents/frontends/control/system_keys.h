/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The reserved keys (DHT_RESERVED) that belong in a backup. The others describe one particular
 * grid and mean nothing in another: which nodes have subscribers, and used join tokens.
 */
#ifndef _XOS_CONTROL_SYSTEM_KEYS_H
#define _XOS_CONTROL_SYSTEM_KEYS_H

#include <directory/spaces.h>
#include <grid/hub/sync.h>
#include <kv/acl/acl.h>
#include <kv/api/outcome.h>
#include <kv/api/receipt.h>
#include <pubsub/migrate/layout1.h>

/* Does the key store a topic, its messages, or the position of a named subscriber? */
static inline bool system_key_of_topic(struct bytes key)
{
	if (key.len <= PUBSUB_PREFIX_LEN ||
	    !bytes_has_prefix(key, bytes_of(PUBSUB_PREFIX, PUBSUB_PREFIX_LEN)))
		return false;
	return key.data[PUBSUB_PREFIX_LEN] == TOPIC_HEAD ||
	       key.data[PUBSUB_PREFIX_LEN] == LAYOUT1_LETTER ||
	       key.data[PUBSUB_PREFIX_LEN] == TOPIC_CURSOR;
}

/* The desired state and its history have the secrets, which no key read returns. */
static inline bool system_key_secret(struct bytes key)
{
	return bytes_has_prefix(key, bytes_of(DESIRED_KEY, DESIRED_KEY_LEN));
}

/* Does a full backup contain this key? The desired state has secrets, so it needs an @admin. */
static inline bool key_in_backup(struct bytes key, bool admin)
{
	if (dht_key_receipt(key))
		return false;
	if (bytes_eq(key, bytes_of(DESIRED_KEY, DESIRED_KEY_LEN)))
		return admin;
	return !dht_key_reserved(key) || bytes_eq(key, bytes_of(ACL_KEY, ACL_KEY_LEN)) ||
	       bytes_eq(key, bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN)) ||
	       system_key_of_topic(key) || dht_key_outcome(key);
}

#endif
