/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A job that xosd starts by itself. It runs whether or not the store works. If it takes a while, it is
 * also listed as an operation, which can be cancelled.
 */
#ifndef _XOS_CONTROL_DUTY_H
#define _XOS_CONTROL_DUTY_H

#include "worker.h"

struct operations;

enum duty_end { DUTY_ENDED, DUTY_KILLED, DUTY_CANCELLED };

/**
 * struct duty - zeroed but for the first three fields
 * @all: this node's operations
 * @done: called once for each job, later. A job logs its own errors
 * @ctx: its argument
 * @job: the latest one
 * @kind: of that job
 * @timer: for its listing
 * @task: its index in the scheduler, or -1
 * @cancelled: it has been told to stop
 */
struct duty {
	struct operations *all;
	void (*done)(void *ctx, enum duty_end how);
	void *ctx;
	struct worker_job job;
	uint32_t kind;
	struct env_timer timer;
	int task;
	bool cancelled;
};

static inline bool duty_runs(const struct duty *d)
{
	return d->job.poll;
}

/* Return: as worker_job_start(). */
[[nodiscard]] int duty_start(struct duty *d, const struct wire_operation_job *m);
/* Kill its job without calling @done. Harmless if none runs. */
void duty_abandon(struct duty *d);

#endif
