/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shared by the files of this directory. Each structure belongs to the file of its name. */
#ifndef _XOS_REDIS_CACHE_CACHE_PRIV_H
#define _XOS_REDIS_CACHE_CACHE_PRIV_H

#include <common/wire/generated/cache.h>
#include <frontends/redis/admin/admin.h>
#include <frontends/redis/types/types.h>

/* Times fall into 16 classes for each power of two, and numbers of uses into one for each. */
#define AGE_CLASSES 640
#define USE_CLASSES 8
#define EVICT_RANKS (AGE_CLASSES * USE_CLASSES)
/* Slots for the uses that have not been reported; at most half are taken. */
#define USES_SLOTS  (2UL * WIRE_CACHE_USES_LEN / sizeof(uint64_t))

/**
 * struct usage - measurements of the grid's data
 * @bytes: the last result
 * @peak: the highest one
 * @added: estimated bytes that this node has written since that measurement began
 * @added_before: the part of them from before the current one
 * @started: measurements that have begun
 * @ended: those that have ended
 * @ended_ns: when the last one did
 * @again: another one follows the current one
 * @slow: nodes did not respond in time, so clients do not wait
 * @resuming: clients that waited for the last one are being resumed
 * @awaited: responses that have not arrived
 * @timer: ends the current one
 * @class: sums of the responses
 */
struct usage {
	uint64_t bytes;
	uint64_t peak;
	uint64_t added;
	uint64_t added_before;
	uint64_t started;
	uint64_t ended;
	uint64_t ended_ns;
	bool again;
	bool slow;
	bool resuming;
	uint32_t awaited;
	struct env_timer timer;
	struct {
		uint64_t extent;
		uint64_t bytes;
	} class[RING_CLASSES_MAX];
};

/**
 * struct election - which node evicts
 * @seniority: of this node, see cache-poll; 0 without a policy that evicts
 * @other: the most senior of the other nodes: the evictor, or on the evictor its successor
 * @other_seniority: its seniority, or 0
 * @other_exhausted: see cache-poll
 * @heard_ns: time of its last message
 * @leading_ns: since when this node has been the most senior one, or 0
 * @timer: next measurement
 * @due_ns: when that timer fires
 */
struct election {
	uint64_t seniority;
	struct env_peer other;
	uint64_t other_seniority;
	bool other_exhausted;
	uint64_t heard_ns;
	uint64_t leading_ns;
	struct env_timer timer;
	uint64_t due_ns;
};

/* @word is the hash of a key, with the number of its uses in the low byte. */
struct use {
	uint64_t word;
	uint64_t at_ms;
};

/**
 * struct uses - when keys were used
 * @table: on the evictor and its successor; set-associative
 * @size: its slots, a power of two
 * @taken: those in use
 * @timer: sends the report
 * @wrote: see cache-uses
 * @pending_n: keys in the report
 * @pending: their words, by hash
 */
struct uses {
	struct use *table;
	size_t size;
	size_t taken;
	struct env_timer timer;
	bool wrote;
	uint32_t pending_n;
	uint64_t pending[USES_SLOTS];
};

/* The keys that stay in one pass over the key space; by rank, those that the policy may evict. */
struct lap {
	uint64_t began_ms;
	uint64_t keys;
	uint64_t bytes;
	uint64_t elements;
	uint64_t rank_bytes[EVICT_RANKS];
	uint64_t rank_elements[EVICT_RANKS];
};

/* All keys above @rank as of @at_ms may go, and @quota bytes of that rank. None do if @at_ms is 0. */
struct cutoff {
	uint64_t at_ms;
	uint32_t rank;
	uint64_t quota;
};

/**
 * enum evict_phase - the parts of a cycle
 * @EVICT_IDLE: waiting for a measurement above the limit
 * @EVICT_GARBAGE: waiting until the elements of deleted collections have gone
 * @EVICT_MEASURING: waiting for a measurement without them
 * @EVICT_SCANNING: deleting keys
 */
enum evict_phase { EVICT_IDLE, EVICT_GARBAGE, EVICT_MEASURING, EVICT_SCANNING };

/**
 * struct evict - eviction by this node
 * @phase: of the cycle
 * @stale: measurements up to this number began before the phase
 * @began_us: the grid's time at the start of the cycle
 * @excess: bytes that the cycle has still to delete
 * @timer: starts the next step
 * @stepping: a step is in flight
 * @exhausted: the last lap has found nothing that may go
 * @wrote: a client has written since that lap began
 * @retry_ns: no further one begins before this time
 * @queued: commands that delete keys and have not started, by struct cmd.wait
 * @batches: those that are running
 * @keys: number of keys in the previous lap
 * @element_bytes: mean size of an element then
 * @cutoff: chosen then
 * @lap: the current lap
 * @from_len: length of @from
 * @from: its next key
 */
struct evict {
	enum evict_phase phase;
	uint64_t stale;
	uint64_t began_us;
	uint64_t excess;
	struct env_timer timer;
	bool stepping;
	bool exhausted;
	bool wrote;
	uint64_t retry_ns;
	struct cds_list_head queued;
	uint32_t batches;
	uint64_t keys;
	uint64_t element_bytes;
	struct cutoff cutoff;
	struct lap lap;
	size_t from_len;
	uint8_t from[DHT_KEY_MAX];
};

/* @changes: the CONFIG SET commands that wait; the first one is being stored. */
struct redis_cache {
	struct cds_list_head changes;
	struct usage usage;
	struct election election;
	struct uses uses;
	struct evict evict;
};

/* cache.c */
/* The same on all nodes. */
uint64_t cache_hash(uint64_t seed, struct bytes key);

/* usage.c */
void usage_init(struct redis *r);
/* Begin a measurement, now or after the current one. */
void usage_measure(struct redis *r);
void usage_serve(struct redis *r, const struct env_peer *from, const struct wire_cache_poll *m);
void usage_take(struct redis *r, const struct wire_cache_usage *m);

/* election.c */
void election_init(struct redis *r);
/* The settings have changed. */
void election_restart(struct redis *r);
/* For messages. */
uint64_t election_seniority(const struct redis *r);
void election_heard(struct redis *r, const struct env_peer *from, uint64_t seniority,
		    bool exhausted);
/* Return: struct election.other, or NULL if it is silent. */
const struct env_peer *election_other(const struct redis *r);
bool election_leads(const struct redis *r);
/* Has it led for so long that a more senior node would have responded? */
bool election_won(struct redis *r);
/* Have the evictor measure after @ns at the latest. */
void election_wake(struct redis *r, uint64_t ns);

/* uses.c */
void uses_init(struct redis *r);
void uses_clear(struct redis *r);
void uses_note_key(struct redis *r, struct bytes stored);
void uses_note_write(struct redis *r);
void uses_take(struct redis *r, const struct wire_cache_uses *m);
/* Return: the number of uses of a key as of @now_ms. *@at_ms is raised to the last one. */
uint32_t uses_of(const struct redis *r, struct bytes stored, uint64_t now_ms, uint64_t *at_ms);

/* evict.c */
void evict_init(struct redis *r);
/* Discard the lap, and the deletions that have not started. */
void evict_reset(struct redis *r);
/* A measurement has a result. */
void evict_measured(struct redis *r);
/* A client of any node has written. */
void evict_wake(struct redis *r);

#endif
