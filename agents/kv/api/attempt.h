/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the runner needs of the coordinator besides txn.h: it carries state from one attempt to the next. */
#ifndef _XOS_KV_API_ATTEMPT_H
#define _XOS_KV_API_ATTEMPT_H

#include <kv/api/guard.h>
#include <kv/api/node_txn.h>
#include <kv/api/outcome.h>

/* Reads of one transaction that are in flight at once. */
#define TXN_READS_MAX 32

/**
 * struct txn_hints - what is known of an attempt of a run before its first step
 * @seen: its version must be above this counter
 * @long_len: if set, a step fails with -EFBIG rather than read a large value, and stores its length here
 * @has_id: it has an idempotency id
 * @repeat_only: it fails with -EUSERS if that id is new
 * @writes: it is going to write, so its reads enter the wait queues
 * @reads_first: to enter them, it also reads the keys that it only writes
 * @may_guess: it may read from this node's replica alone, because all of its steps write
 * @again: it is not the first attempt
 * @patient: its client has set no timeout, so the time between successful reads does not count
 * @lazy: no client waits for it
 */
struct txn_hints {
	uint64_t seen;
	uint32_t *long_len;
	bool has_id;
	bool repeat_only;
	bool writes;
	bool reads_first;
	bool may_guess;
	bool again;
	bool patient;
	bool lazy;
};

/**
 * struct txn_report - what an attempt has found
 * @seen: the greatest counter of a version
 * @extended_ns: time that was added to its deadline because of its size
 * @guarded: a key that an older transaction guards, or empty
 * @guessed: it has read from this node's replica alone, which holds only if it commits
 * @loser: for dht_guard_lost(), without @age and @tries
 */
struct txn_report {
	uint64_t seen;
	uint64_t extended_ns;
	struct bytes guarded;
	bool guessed;
	struct dht_loser loser;
};

/* Directly after txn_begin(). It also applies the limits of a run. */
void txn_hint(struct txn *txn, const struct txn_hints *hints);

/* Possible up to the end of struct txn_commit.done. */
struct txn_report txn_report(struct txn *txn);

/**
 * struct txn_upcalls - the layer above the coordinator
 * @runner: opaque
 * @delete_hidden: delete one of the coordinator's own keys, whose version is @above, in the background
 */
struct txn_upcalls {
	struct runner *runner;
	void (*delete_hidden)(struct runner *runner, struct bytes key, uint64_t above);
};

/* Return: the counters, some of which the runner maintains. */
struct txn_counters *txns_attach(struct txns *t, const struct txn_upcalls *up);
struct runner *txns_runner(const struct txns *t);
/* Advance the hybrid time to that of another node. */
void txn_clock_learn(struct txns *t, uint64_t counter);
/* The round-trip time to the farthest peer; 0 in a local network. */
uint64_t txns_distance_ns(const struct txns *t);

#endif
