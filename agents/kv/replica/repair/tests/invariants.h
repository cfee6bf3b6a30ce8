/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the jobs of anti-entropy. They hold between events. */
#ifndef _XOS_KV_REPLICA_REPAIR_TESTS_INVARIANTS_H
#define _XOS_KV_REPLICA_REPAIR_TESTS_INVARIANTS_H

#include <kv/replica/repair/job.h>

/* The parts are in order and lie within the range. Garbage collection relies on the first one. */
static inline void repair_check_parts(const struct repair_job *job)
{
	struct bytes from = ring_key_bytes(&job->from), to = ring_key_bytes(&job->to);

	xassert(job->parts && !((uint64_t)job->pending >> job->parts));
	for (uint32_t i = 0; i < job->parts; i++) {
		struct bytes end = repair_part_end(job, i);

		xassert((!i || from.len) && repair_before(from, end));
		xassert(bytes_eq(repair_end_min(end, to), end));
		from = end;
	}
}

/* Expiry stops at the first job that is not due. Return: the length of @list. */
static inline uint32_t repair_check_demands(const struct dht_repair *r,
					    const struct cds_list_head *list)
{
	struct repair_job *job;
	uint64_t sent_ns = 0;
	uint32_t n = 0;

	cds_list_for_each_entry(job, list, node) {
		xassert(job->done && job->sent_ns >= sent_ns);
		xassert(cds_list_empty(&job->active) == (job->state == JOB_IDLE));
		xassert(list != &r->late || (job->state != JOB_IDLE && !job->respond));
		sent_ns = job->sent_ns;
		n++;
	}
	return n;
}

/* A job in flight has a user and a source that may respond. Only a write outlives its user. */
static inline void repair_check(const struct dht_repair *r)
{
	uint32_t demands = repair_check_demands(r, &r->demands) + repair_check_demands(r, &r->late);
	struct repair_job *job;

	xassert(demands == r->demands_n && demands <= r->jobs.used);
	xassert(!demands || env_timer_armed(&r->demand_timer));
	cds_list_for_each_entry(job, &r->sent, active) {
		xassert(job->state == JOB_SENT && job->done && job->sources && !job->pending);
		repair_check_parts(job);
	}
	cds_list_for_each_entry(job, &r->storing, active) {
		xassert(job->state == JOB_STORING && job->level >= REPAIR_FETCH);
		xassert(cds_list_empty(&job->node) == !job->done);
		repair_check_parts(job);
	}
}

#endif
