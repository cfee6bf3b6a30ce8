/* SPDX-License-Identifier: GPL-2.0-or-later */
/* maxmemory and its policy, as the engine sees them. The design is in Documentation/design/redis-cache.rst. */
#ifndef _XOS_REDIS_CACHE_CACHE_H
#define _XOS_REDIS_CACHE_CACHE_H

#include <frontends/redis/redis.h>

/* Keys whose last use the evictor records. Beyond that, it drops the oldest records. */
#define CACHE_USES_MAX (8UL * 1024 * 1024)

#define OOM_ERROR "OOM command not allowed when used memory > 'maxmemory'."

struct cmd;
struct work;

enum evict_order { EVICT_NEVER, EVICT_LRU, EVICT_LFU, EVICT_RANDOM, EVICT_TTL };

/* A value of maxmemory-policy. @expiring: it evicts only keys that have an expiry time. */
struct evict_policy {
	const char *name;
	enum evict_order order;
	bool expiring;
};

/* What a CONFIG SET changes. @policy is NULL if it stays. */
struct cache_change {
	bool has_maxmemory;
	uint64_t maxmemory;
	const struct evict_policy *policy;
};

/* Return: NULL for an unknown name. */
const struct evict_policy *evict_policy_find(struct bytes name);

/* Return: 0 or -ENOMEM. */
int cache_init(struct redis *r);
void cache_exit(struct redis *r);
/* Return: true if it was a valid message of this family. */
bool cache_recv(struct redis *r, const struct env_peer *from, const struct wire_header *h);

/* Store a change in the grid, and then send the reply that @cmd has. */
void cache_change_store(struct cmd *cmd, const struct cache_change *change);

/* Must the command wait for a measurement? client_resume() is called after it. */
bool cache_delays(struct redis_client *client, const struct cmd *cmd);
/* Are commands that add data refused? */
bool cache_full(const struct redis *r);
/* Bytes of the grid's keys and values at the last measurement, and at the highest one. */
uint64_t cache_used(const struct redis *r);
uint64_t cache_peak(const struct redis *r);

/* A transaction has ended well. */
void cache_committed(struct work *w);

/* Does this node evict, with the data far above the limit? */
bool evict_busy(const struct redis *r);
/* It sees every command of the node that ends. */
void evict_done(struct cmd *cmd);

#endif
