// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The retention does not show which outcomes still exist: it may have been raised, and a restored grid has
 * none of its predecessor. The collector therefore raises a stored time before it deletes outcomes up to it.
 */
#include <kv/runner/run.h>

#include <common/base/minmax.h>
#include <common/env/level.h>

/* Nodes of release 0.4.0 delete outcomes after this time by default, and do not record that. */
constexpr uint64_t PREVIOUS_RELEASE_US = 600 * ENV_SEC / 1000;

static void level_observe(struct runner *runner)
{
	if (!runner->period.level_us && feature_level_reached(runner->env, FEATURE_LEVEL_0_5) &&
	    !txn_time_status(runner->txns))
		runner->period.level_us = txn_now(runner->txns);
}

static uint64_t time_of(struct bytes stored)
{
	return stored.len >= sizeof(uint64_t) ? be64_load(stored.data) : 0;
}

static void raised(struct txn_run *run)
{
	struct id_period *p = run->ctx;

	if (!run->status)
		p->stored_us = time_of(p->step.status ? p->step.result : p->step.value);
}

/* If another node has changed the key, this only reads it. The caller's next attempt raises it. */
static void period_raise(struct runner *runner, uint64_t us)
{
	struct id_period *p = &runner->period;

	level_observe(runner);
	if (p->run.state || !p->level_us || (p->stored_us && us <= p->stored_us))
		return;
	be64_store(p->expect, p->stored_us);
	be64_store(p->value, max_u64(us, p->stored_us ?: p->level_us));
	xassert(be64_load(p->value) > p->stored_us);
	p->step = (struct txn_step){ .kind = TXN_TEST_SET,
				     .key = bytes_of(TXN_ID_PERIOD, sizeof(TXN_ID_PERIOD) - 1),
				     .absent = !p->stored_us,
				     .expect = bytes_of(p->expect, sizeof(p->expect)),
				     .value = bytes_of(p->value, sizeof(p->value)) };
	p->run = (struct txn_run){ .done = raised, .ctx = p, .steps = &p->step, .steps_n = 1 };
	txn_own_start(runner->txns, &p->run);
}

void period_record(struct runner *runner)
{
	period_raise(runner, 0);
}

uint64_t period_start(struct runner *runner, struct bytes stored)
{
	uint64_t now_us = txn_now(runner->txns);

	if (time_of(stored))
		return time_of(stored);
	level_observe(runner);
	if (feature_level_reached(runner->env, FEATURE_LEVEL_0_5))
		return runner->period.level_us ?: now_us;
	return now_us - min_u64(now_us, min_u64(runner->shares.retention_us, PREVIOUS_RELEASE_US));
}

uint64_t txn_ids_deletable(struct txns *txns)
{
	struct runner *runner = txns_runner(txns);

	level_observe(runner);
	return feature_level_reached(runner->env, FEATURE_LEVEL_0_5) ? runner->period.stored_us :
								       UINT64_MAX;
}

void txn_ids_expire(struct txns *txns, uint64_t us)
{
	period_raise(txns_runner(txns), us);
}
