/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How many outcomes of idempotency IDs each user has. Private to kv/runner. */
#ifndef _XOS_KV_RUNNER_SHARES_H
#define _XOS_KV_RUNNER_SHARES_H

#include <kv/api/outcome.h>

struct runner;

/* A usage record has a slot for each sixteenth of the retention: the time of its last ID, and their number. */
constexpr size_t USAGE_PARTS = 16;
constexpr size_t USAGE_SLOT_LEN = 2 * sizeof(uint64_t);
constexpr size_t USAGE_RECORD_MAX = (USAGE_PARTS + 2) * USAGE_SLOT_LEN;

/**
 * struct id_usage - a user who has recently used an ID on this node
 * @user: see struct txn_options.id_user
 * @pending: IDs that this node has not added to the stored record yet
 * @charged_ns: time of the last one
 * @len: bytes of @record
 * @record: the stored record when this node last read or wrote it
 */
struct id_usage {
	uint64_t user;
	uint64_t pending;
	uint64_t charged_ns;
	size_t len;
	uint8_t record[USAGE_RECORD_MAX];
};

/**
 * struct id_shares - the users' shares, as this node knows them
 * @share: outcomes for each user
 * @retention_us: time for which an outcome counts
 * @users: @users_n entries, with space for @users_max
 * @users_n: see @users
 * @users_max: see @users
 * @timer: starts a pass over @users
 * @at: the entry that @run stores
 * @tries: attempts for it in this pass
 * @adding: the IDs that @run adds
 * @run: updates a usage record
 * @step: the step of @run
 * @key: memory of @step
 * @value: likewise
 */
struct id_shares {
	uint64_t share;
	uint64_t retention_us;
	struct id_usage *users;
	uint32_t users_n;
	uint32_t users_max;
	struct env_timer timer;
	uint32_t at;
	uint32_t tries;
	uint64_t adding;
	struct txn_run run;
	struct txn_step step;
	uint8_t key[sizeof(TXN_ID_USAGE) - 1 + sizeof(uint64_t)];
	uint8_t value[USAGE_RECORD_MAX];
};

void shares_init(struct runner *runner, struct arena *arena, uint32_t users_max);

/* Has @user as many outcomes as @shares shares allow? */
bool shares_used(const struct runner *runner, uint64_t user, uint32_t shares);

/* An outcome of @user was stored, or may have been. */
void shares_charge(struct runner *runner, uint64_t user);

#endif
