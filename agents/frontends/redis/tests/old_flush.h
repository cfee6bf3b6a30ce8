/* SPDX-License-Identifier: GPL-2.0-or-later */
/* FLUSHDB ASYNC as a node of release 0.4.0 begins it. */
#ifndef _XOS_REDIS_TESTS_OLD_FLUSH_H
#define _XOS_REDIS_TESTS_OLD_FLUSH_H

#include "test_nodes.h"

#include <common/base/be.h>
#include <kv/api/txn.h>
#include <overlay/ring/notice.h>

static inline int old_flush_notice(struct redis *r)
{
	int err;

	while ((err = ring_notice_give(r->config.ring)) == -EINPROGRESS)
		net_run(10 * ENV_MS);
	return err;
}

static inline void old_flush_recorded(struct txn_run *run)
{
	assert_int_equal(run->status, 0);
	run->ctx = nullptr;
}

/* Set the cutoff of database 0, wait for it, and start the deletion. */
static inline void old_flush(struct redis *r)
{
	constexpr uint64_t AHEAD_US = 250'000;
	uint8_t record[REDIS_DATABASES * sizeof(uint64_t)] = {};
	struct txn_step step = { .kind = TXN_WRITE,
				 .key = bytes_str(REDIS_FLUSH_KEY),
				 .value = bytes_of(record, sizeof(record)) };
	struct txn_run run = { .done = old_flush_recorded, .ctx = r, .steps = &step, .steps_n = 1 };

	assert_int_equal(old_flush_notice(r), 0);
	be64_store(record, txn_now(r->config.txns) + AHEAD_US);
	assert_int_equal(txn_own_start(r->config.txns, &run), 0);
	while (run.ctx)
		net_step();
	net_run(AHEAD_US * 1000);
	r->flush.cutoff_us[0] = be64_load(record);
	r->flush.pending = 1;
	flush_resume(r);
}

#endif
