/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The background file work of an agent. A disk can hang for minutes, so the event loop must not wait
 * for one. A thread does the jobs, one at a time and in the order of their submission.
 *
 * Outside of file_work_run(), as while an agent starts or stops, a job is done and reported before
 * file_work_submit() returns.
 */
#ifndef _XOS_ENV_FILE_WORK_H
#define _XOS_ENV_FILE_WORK_H

#include <common/base/list.h>

struct env_uv;

/**
 * struct file_job - the caller's memory, until @done
 * @work: called on the thread. It may use only what belongs to the job
 * @done: called on the event loop afterwards; may be NULL if @work frees the job
 * @node: private
 */
struct file_job {
	void (*work)(struct file_job *job);
	void (*done)(struct file_job *job);
	struct cds_list_head node;
};

/* env_uv_run() with background file work. All jobs have been reported when it returns. */
int file_work_run(struct env_uv *env);

void file_work_submit(struct file_job *job);

/* Is the caller the event loop of file_work_run(), and not in a section that may block? */
bool file_work_must_not_block(void);

/* Begin or end a section in which the event loop waits for the disk on purpose. */
void file_work_allow_blocking(bool allow);

#endif
