/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The recent conflicts of a node, for all of its front ends. Only reads enter a key's wait queue at its
 * owners, so a contended key is read before it is written. Entries are hints, and may replace each other.
 */
#ifndef _XOS_KV_RUNNER_CONTENTION_H
#define _XOS_KV_RUNNER_CONTENTION_H

#include <kv/runner/retry.h>

/* A key counts as contended for this long after a conflict. */
#define CONTENTION_NS	(200 * ENV_MS)
#define CONTENDED_SLOTS 1024

struct contended {
	uint64_t hash;
	uint64_t until_ns;
};

/* Zeroed, it is empty. @until_ns: the latest of all slots. @winner: see txn_retry_behind(). */
struct contention {
	uint64_t until_ns;
	struct txn_winner winner;
	struct contended slot[CONTENDED_SLOTS];
};

struct contention *txns_contention(struct txns *txns);

uint64_t contention_hash(struct bytes key);

/* @hash is that of a key, or any other that stands for the keys of a kind of request. */
void contention_mark(struct contention *c, uint64_t hash, uint64_t until_ns);
bool contention_marked(const struct contention *c, uint64_t hash, uint64_t now);

/* A write of @key has lost a conflict. */
void contention_lost(struct contention *c, struct bytes key, uint64_t now);

static inline bool contention_at(const struct contention *c, struct bytes key, uint64_t now)
{
	return now < c->until_ns && contention_marked(c, contention_hash(key), now);
}

#endif
