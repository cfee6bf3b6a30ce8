/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Records on their way to the log's writer thread. Those of one event-loop iteration share a job. */
#ifndef _XOS_STORE_LOG_JOB_H
#define _XOS_STORE_LOG_JOB_H

#include <common/base/bounds.h>
#include <common/store/writer.h>

#define LOG_JOBS_SPARE 64

/* @data has consecutive records from number @seq on, each after its length. */
struct log_job {
	struct store_job job;
	uint64_t seq;
	size_t len;
	size_t cap;
	uint8_t data[] counted_by(cap);
};

/* Jobs that are kept for reuse; all zero at first. */
struct log_jobs {
	uint32_t n;
	struct log_job *spare[LOG_JOBS_SPARE];
};

/* Give a copy of record number @seq to the writer. Return: 0, or -ENOSPC without memory. */
[[nodiscard]] int log_job_submit(struct log_jobs *jobs, struct store_writer *w, uint64_t seq,
				 struct bytes record, struct store_ticket *ticket);

/* Read the next record; *@pos is 0 at first. Return: false after the last one. */
bool log_job_next(const struct log_job *j, size_t *pos, struct bytes *record);

void log_job_put(struct log_jobs *jobs, struct log_job *j);
void log_jobs_free(struct log_jobs *jobs);

#endif
