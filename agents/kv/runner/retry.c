// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/runner/retry.h>

#include <errno.h>

#include <kv/api/attempt.h>

#define DOUBLINGS	    6
/* After each of its first conflicts, a transaction gets the round trips of another attempt. */
#define EXTENSIONS	    8
#define ATTEMPT_ROUND_TRIPS 6

static uint64_t attempt_timeout(const struct txn_retry *r)
{
	uint64_t now = env_now(r->env), least = r->lost && !r->exact ? TXN_RETRY_MIN_NS : 1;

	return r->deadline_ns > now + least ? r->deadline_ns - now : least;
}

int txn_retry_begin(struct txn_retry *r, struct txns *txns, struct txn_options *options,
		    struct txn **out, txn_retry_fn again)
{
	bool extends = r->lost && r->lost <= EXTENSIONS && r->timeout_ns && !r->exact;
	uint64_t extra_ns = extends ? ATTEMPT_ROUND_TRIPS * txns_distance_ns(txns) : 0;
	int err;

	options->age = r->age;
	options->timeout_ns = r->timeout_ns ? attempt_timeout(r) + extra_ns : 0;
	err = r->own ? txn_own_begin(txns, options, out) : txn_begin(txns, options, out);
	if (!err) {
		r->deadline_ns += extra_ns;
		r->age = txn_age_of(*out);
		return 0;
	}
	r->slot = (struct waitq_entry){ .retry = again,
					.ctx = r->timer.ctx,
					.deadline_ns = r->timeout_ns ? &r->deadline_ns : NULL,
					.urgent = r->urgent || r->lost };
	return txn_wait(txns, &r->slot) ? -EINPROGRESS : err;
}

static bool pause_in_time(struct txn_retry *r, uint64_t ns, txn_retry_fn again)
{
	if (txn_retry_expired(r))
		return false;
	txn_retry_after(r, ns, again);
	return true;
}

bool txn_retry_stall(struct txn_retry *r, txn_retry_fn again)
{
	return pause_in_time(r, TXN_STALL_NS, again);
}

bool txn_retry_backoff(struct txn_retry *r, txn_retry_fn again)
{
	uint64_t most = TXN_BACKOFF_NS / 2 << (r->lost <= DOUBLINGS ? r->lost : DOUBLINGS + 1);

	return pause_in_time(r, 1 + env_random_below(r->env, most), again);
}

bool txn_retry_lost(struct txn_retry *r, txn_retry_fn again)
{
	r->lost++;
	return txn_retry_backoff(r, again);
}

void txn_retry_guarded(struct txn_retry *r)
{
	uint64_t deadline_ns = env_now(r->env) + r->timeout_ns;

	if (!r->exact && r->deadline_ns < deadline_ns)
		r->deadline_ns = deadline_ns;
}

void txn_retry_behind(struct txn_retry *r, const struct txn_winner *winner)
{
	uint64_t deadline_ns = winner->at_ns + r->timeout_ns / 2;

	if (!r->exact && winner->age < r->age && r->deadline_ns < deadline_ns)
		r->deadline_ns = deadline_ns;
}
