/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Guards. A transaction of many keys would lose against every short writer of one of them. After losing,
 * it sends its keys and ranges to their owners, which then keep younger writers waiting. Older ones pass,
 * so neither side starves.
 *
 * Owners keep guards in memory. They are not acknowledged, may be lost, and expire. No invariant depends
 * on them.
 */
#ifndef _XOS_KV_API_GUARD_H
#define _XOS_KV_API_GUARD_H

#include <common/wire/generated/dht.h>
#include <kv/api/dht.h>

/* An owner keeps a guard for this long after it was renewed. */
#define DHT_GUARD_NS	   ENV_SEC
/* A guard ends after this time. */
#define DHT_GUARD_MAX_NS   (4 * ENV_SEC)
/* Longest pause of a writer whose read has ended with -EBUSY. */
#define DHT_GUARD_RETRY_NS (32 * ENV_MS)
/* Guards of a node's transactions, and guards at an owner, as a multiple of struct dht_config.ops_max. */
#define DHT_GUARDS_PER_OP  2

struct dht_guard;
struct dht_guard_list;

/**
 * struct dht_loser - a transaction whose attempt has lost a conflict
 * @age: from txn_age()
 * @tries: attempts that it has lost
 * @keys: keys of the attempt
 * @ranges: it has read ranges
 * @bytes: of the values that it has read and written
 * @writes: it writes
 * @unqueued: its competitors may bypass the wait queues, so even a few keys need a guard
 * @started_ns: with @ranges: when the attempt began
 * @deadline_ns: its deadline, which is postponed to the end of a new guard; may be NULL
 * @list: calls dht_guard_key() and dht_guard_range() for all that is to be guarded; is called several times
 * @ctx: its argument
 */
struct dht_loser {
	uint64_t age;
	uint32_t tries;
	uint32_t keys;
	size_t bytes;
	bool ranges;
	bool writes;
	bool unqueued;
	uint64_t started_ns;
	uint64_t *deadline_ns;
	void (*list)(void *ctx, struct dht_guard_list *list);
	void *ctx;
};

void dht_guard_key(struct dht_guard_list *list, struct bytes key);
/* @to: exclusive; empty for no bound. */
void dht_guard_range(struct dht_guard_list *list, struct bytes from, struct bytes to);

/**
 * dht_guard_lost() - guard the keys of a transaction if it is likely to lose again
 * @dht: dht
 * @guard: its guard, NULL at first; the keys replace those of an earlier call
 * @loser: the transaction
 *
 * The guard goes to the owners that this node has cached, as it has after the attempt.
 *
 * Return: true if the guard is new.
 */
bool dht_guard_lost(struct dht *dht, struct dht_guard **guard, const struct dht_loser *loser);

/* End *@guard, if there is one, and set it to NULL. */
void dht_guard_end(struct dht_guard **guard);

/* As an owner. Return: the age of a transaction that guards @key against a writer of @age, or 0. */
uint64_t dht_guarded(struct dht *dht, struct bytes key, uint64_t age);

/* --- inside of the dht ---------------------------------------------------------------- */

/* The least range that contains those added to it. An empty @end is no bound. */
struct guard_span {
	bool set;
	struct ring_key start;
	struct ring_key end;
};

void guard_span_add(struct guard_span *s, struct bytes start, struct bytes end);
size_t guards_size(const struct dht_config *cfg);
void guards_init(struct dht *dht, struct arena *arena);
uint32_t guard_hash(struct bytes key);
void guard_recv(struct dht *dht, const struct env_peer *from, const struct wire_dht_guard *m);

#endif
