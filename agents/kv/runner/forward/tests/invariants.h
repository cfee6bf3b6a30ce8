/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of forwarded jobs. They hold between events. */
#ifndef _XOS_KV_RUNNER_FORWARD_TESTS_INVARIANTS_H
#define _XOS_KV_RUNNER_FORWARD_TESTS_INVARIANTS_H

#include <kv/api/receipt.h>
#include <kv/runner/forward/forward_priv.h>

/* A call always has a timer or its revocation to end it, and no other call uses its receipt. */
static inline void forward_call_check(const struct forwarder *f, const struct forward_call *call)
{
	const struct forward_call *other;

	xassert(call->f == f && dht_key_receipt(forward_receipt(&call->job)));
	xassert(env_timer_armed(&call->timer) != (call->revoke.state != NULL));
	xassert(call->revoke.done || !call->refused);
	cds_list_for_each_entry(other, &f->calls, job.node)
		xassert(other == call || other->receipt_id != call->receipt_id);
	for (uint32_t i = 0; i < f->route_n; i++)
		xassert(!f->route[i].spare.id || f->route[i].spare.id != call->receipt_id);
}

static inline void forwarder_check(const struct forwarder *f)
{
	const struct forward_job *job, *other;
	const struct forward_call *call;
	uint32_t calls = 0, jobs = 0;

	cds_list_for_each_entry(call, &f->calls, job.node) {
		forward_call_check(f, call);
		calls++;
	}
	cds_list_for_each_entry(job, &f->jobs, node) {
		xassert(f->serve[job->kind] && (job->attempted || !job->check.state));
		cds_list_for_each_entry(other, &f->jobs, node)
			xassert(other == job || other->nonce != job->nonce);
		jobs++;
	}
	xassert(calls == f->call_pool.used && jobs == f->job_pool.used);
}

#endif
