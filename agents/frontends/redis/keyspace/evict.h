/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The setting maxmemory-policy, and the deletion of keys that it asks for. */
#ifndef _XOS_REDIS_KEYSPACE_EVICT_H
#define _XOS_REDIS_KEYSPACE_EVICT_H

#include <frontends/redis/keyspace/deletes.h>

/* Classes of keys by their age: four for each power of two. */
#define EVICT_RANKS 256

/**
 * struct evict_policy - a value of maxmemory-policy
 * @name: as in Redis
 * @evicts: keys are deleted
 * @expiring: only those that have an expiry time
 * @by_expiry: those that expire first, instead of those that were written first
 */
struct evict_policy {
	const char *name;
	bool evicts;
	bool expiring;
	bool by_expiry;
};

/* What a round has counted: all stored bytes, and those of the keys that may go, by their rank. */
struct evict_sums {
	uint64_t bytes;
	uint64_t element_bytes;
	uint64_t elements;
	uint64_t rank_bytes[EVICT_RANKS];
	uint64_t rank_elements[EVICT_RANKS];
};

/**
 * struct redis_evict - eviction by this node
 * @policy: in force
 * @timer: starts the next step
 * @running: a step is in flight
 * @outdated: the settings have changed since the round began
 * @began_ns: env_now() at the start of the round
 * @began_ms: the grid's time then
 * @sums: of the round
 * @deleting: the round has counted, and now deletes
 * @cutoff: all keys of a higher rank go
 * @excess: and so many bytes of this rank
 * @queued: commands that delete keys and have not started, by struct cmd.wait
 * @batches: those that are running
 * @waiting: the next step waits for them
 * @data_bytes: result of the last count
 * @from_len: length of @from
 * @from: first key of the next step
 */
struct redis_evict {
	const struct evict_policy *policy;
	struct env_timer timer;
	bool running;
	bool outdated;
	uint64_t began_ns;
	uint64_t began_ms;
	struct evict_sums sums;
	bool deleting;
	uint32_t cutoff;
	uint64_t excess;
	struct cds_list_head queued;
	uint32_t batches;
	bool waiting;
	uint64_t data_bytes;
	size_t from_len;
	uint8_t from[DHT_KEY_MAX];
};

/* Return: NULL for an unknown name. */
const struct evict_policy *evict_policy_find(struct bytes name);
void evict_init(struct redis *r);
void evict_exit(struct redis *r);
/* Is a round under way that has found the data far above the limit? */
bool evict_busy(const struct redis *r);
/* Put settings into force. */
void evict_configure(struct redis *r, uint64_t maxmemory, const struct evict_policy *policy);
/* It sees every command of the node that ends. */
void evict_done(struct cmd *cmd);

#endif
