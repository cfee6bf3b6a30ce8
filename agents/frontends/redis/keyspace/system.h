/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The stored keys that commands on any other key depend on. Each node has copies (grid/syskeys). */
#ifndef _XOS_REDIS_KEYSPACE_SYSTEM_H
#define _XOS_REDIS_KEYSPACE_SYSTEM_H

#include <frontends/redis/value.h>
#include <kv/api/outage.h>

/* notify-keyspace-events */
#define REDIS_EVENTS_KEY "\xffn"

static inline bool redis_key_is_system(struct bytes key)
{
	return bytes_eq(key, bytes_str(REDIS_EVENTS_KEY)) ||
	       bytes_eq(key, bytes_str(REDIS_FLUSH_KEY));
}

struct redis;

/* REDIS_EVENTS_KEY has changed: read it again before the next use. */
void notify_setting_expire(struct redis *r);

#endif
