// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/log_job.h>

#include <stdlib.h>

#include <common/store/record.h>

/* Size of a job that further records can join, and of one for a writer that takes each at once. */
#define SHARED_BYTES ((size_t)8 * 1024)
#define SINGLE_BYTES 512

static struct log_job *job_get(struct log_jobs *jobs, size_t usual, size_t len)
{
	size_t cap = len > usual ? len : usual;
	struct log_job *j;

	if (jobs->n && len <= jobs->spare[jobs->n - 1]->cap)
		return jobs->spare[--jobs->n];
	j = malloc(sizeof(*j) + cap);
	if (j)
		j->cap = cap;
	return j;
}

static void record_add(struct log_job *j, struct bytes record)
{
	uint32_t len = (uint32_t)record.len;

	memcpy(j->data + j->len, &len, sizeof(len));
	if (len)
		memcpy(j->data + j->len + sizeof(len), record.data, len);
	j->len += sizeof(len) + len;
}

int log_job_submit(struct log_jobs *jobs, struct store_writer *w, uint64_t seq, struct bytes record,
		   struct store_ticket *ticket)
{
	size_t len = sizeof(uint32_t) + record.len, size = store_record_size(record.len);
	struct store_job *open = store_writer_open_job(w);
	struct log_job *j = open ? caa_container_of(open, struct log_job, job) : NULL;

	ticket->seq = seq;
	if (j && len <= j->cap - j->len) {
		record_add(j, record);
		store_writer_extend(w, ticket, size);
		return 0;
	}
	j = job_get(jobs, w->config.flushed ? SHARED_BYTES : SINGLE_BYTES, len);
	if (!j)
		return -ENOSPC;
	j->job = (struct store_job){ .ticket = ticket, .bytes = size, .lazy = ticket->lazy };
	j->seq = seq;
	j->len = 0;
	record_add(j, record);
	store_writer_submit(w, &j->job);
	return 0;
}

bool log_job_next(const struct log_job *j, size_t *pos, struct bytes *record)
{
	uint32_t len;

	if (*pos == j->len)
		return false;
	memcpy(&len, j->data + *pos, sizeof(len));
	*record = bytes_of(j->data + *pos + sizeof(len), len);
	*pos += sizeof(len) + len;
	return true;
}

void log_job_put(struct log_jobs *jobs, struct log_job *j)
{
	if (j->cap > SHARED_BYTES || jobs->n == LOG_JOBS_SPARE)
		free(j);
	else
		jobs->spare[jobs->n++] = j;
}

void log_jobs_free(struct log_jobs *jobs)
{
	while (jobs->n)
		free(jobs->spare[--jobs->n]);
}
