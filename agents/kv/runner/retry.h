/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The attempts of one transaction. Runs, Redis commands, topics and the directory differ in what an attempt
 * does. They share what lies between attempts: the age, the deadline, the wait for a slot, backoff and guards.
 */
#ifndef _XOS_KV_RUNNER_RETRY_H
#define _XOS_KV_RUNNER_RETRY_H

#include <kv/api/guard.h>
#include <kv/api/txn.h>

/* Longest pause after the first conflict. It doubles six times. */
#define TXN_BACKOFF_NS	 ENV_MS
/* Pause while something other than a slot is lacking. */
#define TXN_STALL_NS	 (2 * ENV_MS)
/* Least time for an attempt after a conflict. One that is cut short has an unknown outcome. */
#define TXN_RETRY_MIN_NS ENV_SEC

/* Continues after a pause or a wait, with the @ctx of txn_retry_init(). */
typedef void (*txn_retry_fn)(void *ctx);

/**
 * struct txn_retry - the attempts; zeroed by its user, who may set the fields down to @urgent
 * @age: of all attempts; 0: the first one chooses it
 * @deadline_ns: end of all attempts
 * @exact: a client has set the timeout, so conflicts and guards do not extend it
 * @own: see txn_own_begin()
 * @urgent: even its first attempt waits for a slot ahead of others
 * @lost: attempts that have lost a conflict
 * @timeout_ns: as given to txn_retry_start()
 * @env: clock and timers
 * @timer: ends a pause
 * @slot: waits for a transaction slot
 * @guard: keeps younger writers from its keys, or NULL
 */
struct txn_retry {
	uint64_t age;
	uint64_t deadline_ns;
	bool exact;
	bool own;
	bool urgent;
	uint32_t lost;
	uint64_t timeout_ns;
	struct env *env;
	struct env_timer timer;
	struct waitq_entry slot;
	struct dht_guard *guard;
};

static inline void txn_retry_init(struct txn_retry *r, struct env *env, void *ctx)
{
	r->env = env;
	r->timer.ctx = ctx;
}

/* Begin to count. With a @timeout_ns of 0 there is no deadline, and each attempt has the node's default. */
static inline void txn_retry_start(struct txn_retry *r, uint64_t timeout_ns)
{
	r->lost = 0;
	r->timeout_ns = timeout_ns;
	r->deadline_ns = timeout_ns ? env_now(r->env) + timeout_ns : UINT64_MAX;
}

static inline bool txn_retry_expired(const struct txn_retry *r)
{
	return env_now(r->env) >= r->deadline_ns;
}

static inline void txn_retry_after(struct txn_retry *r, uint64_t ns, txn_retry_fn then)
{
	r->timer.fire = then;
	env_timer_set(r->env, &r->timer, ns);
}

/* End a pause or a wait without its callback. */
static inline void txn_retry_cancel(struct txn_retry *r)
{
	if (env_timer_armed(&r->timer))
		env_timer_cancel(r->env, &r->timer);
	if (r->slot.queue)
		waitq_leave(&r->slot);
}

/* No attempt follows. */
static inline void txn_retry_end(struct txn_retry *r)
{
	txn_retry_cancel(r);
	if (r->guard)
		dht_guard_end(&r->guard);
}

/**
 * txn_retry_begin() - begin the transaction of an attempt, or wait for a slot
 * @r: the attempts
 * @txns: transactions of the node
 * @options: gets the age and the timeout
 * @out: the transaction; unchanged after a failure
 * @again: called when the wait ends
 *
 * Return: 0; -EINPROGRESS if it waits; otherwise as txn_begin().
 */
int txn_retry_begin(struct txn_retry *r, struct txns *txns, struct txn_options *options,
		    struct txn **out, txn_retry_fn again);

/* Pause for TXN_STALL_NS. Return: false, without a pause, after the deadline. */
bool txn_retry_stall(struct txn_retry *r, txn_retry_fn again);

/* The same with a random pause that grows with @r->lost. */
bool txn_retry_backoff(struct txn_retry *r, txn_retry_fn again);

/* The same after counting a conflict. */
bool txn_retry_lost(struct txn_retry *r, txn_retry_fn again);

/* After a conflict, guard the keys of @loser if it is likely to lose again. Return: as dht_guard_lost(). */
static inline bool txn_retry_guard(struct txn_retry *r, struct dht *dht, struct dht_loser *loser)
{
	loser->age = r->age;
	loser->tries = r->lost;
	return dht_guard_lost(dht, &r->guard, loser);
}

/* An older transaction guards a key. That ends by itself, so the timeout starts again. */
void txn_retry_guarded(struct txn_retry *r);

/* The last transaction of a node that has committed after a conflict, and when it did. */
struct txn_winner {
	uint64_t age;
	uint64_t at_ns;
};

static inline void txn_retry_committed(const struct txn_retry *r, struct txn_winner *winner)
{
	if (r->lost)
		*winner = (struct txn_winner){ r->age, env_now(r->env) };
}

/* Owners serve the oldest first. While older losers commit, this one is only queued: postpone its deadline. */
void txn_retry_behind(struct txn_retry *r, const struct txn_winner *winner);

#endif
