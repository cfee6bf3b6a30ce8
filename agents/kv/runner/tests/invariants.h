/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of runs and their jobs. They hold between events. */
#ifndef _XOS_KV_RUNNER_TESTS_INVARIANTS_H
#define _XOS_KV_RUNNER_TESTS_INVARIANTS_H

#include <kv/runner/run.h>

/* A job holds its key alone, and runs either here or on another node. Waiting runs can time out. */
static inline void run_job_check(struct run_job *j)
{
	const struct run_attempt *a = &j->attempt;
	const struct run_request *r;

	xassert((a->state == RUN_IDLE) == !a->txn && !(a->txn && a->call));
	xassert(!j->job.reservations_n ||
		combine_holder(j->job.combiner, j->reservation.by_key.hash) == &j->job);
	cds_list_for_each_entry(r, &j->job.waiting, request.node)
		xassert(!r->job && r->request.awaited == &j->job && env_timer_armed(&r->timer));
	if (j->job.state == JOB_LINGERING) {
		xassert(!a->txn && !a->call && env_timer_armed(&j->job.retry.timer));
		return;
	}
	xassert(j->job.state == JOB_STARTED && !cds_list_empty(&j->members));
	cds_list_for_each_entry(r, &j->members, request.node)
		xassert(r->job == j && r->run->state == r && (r->combines || j->job.requests == 1));
}

static inline void runner_check(const struct runner *runner)
{
	const struct combiner *c = &runner->combiner;
	uint32_t jobs = 0, requests = 0, keys = 0;

	for (uint32_t i = 0; i < runner->jobs.made; i++) {
		struct run_job *j = (void *)(runner->jobs.pieces + i * runner->jobs.size);

		if (j->job.state == JOB_ENDED)
			continue;
		run_job_check(j);
		jobs++;
		requests += j->job.requests;
		keys += j->job.reservations_n;
	}
	xassert(!c->plugged && jobs == runner->jobs.used);
	xassert(requests == c->requests && keys == c->reserved.n);
}

#endif
