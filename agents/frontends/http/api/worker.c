// SPDX-License-Identifier: GPL-2.0-or-later
#include "worker.h"

/* This much takes a few milliseconds. */
#define INLINE_BYTES ((size_t)128 * 1024)

static void *thread_main(void *arg)
{
	struct api_job *job = arg;

	job->run(job->ctx);
	env_uv_async_send(job->worker->wake);
	return NULL;
}

static void job_end(struct api_job *job)
{
	budget_return(&job->turn);
	job->done(job->ctx);
}

static void thread_join(void *ctx)
{
	struct api_worker *w = ctx;
	struct api_job *job = w->running;

	if (!job)
		return;
	pthread_join(w->thread, NULL);
	w->running = NULL;
	job_end(job);
}

static void job_run_here(struct api_job *job)
{
	job->run(job->ctx);
	job_end(job);
}

static void job_run(void *ctx)
{
	struct api_job *job = ctx;

	if (pthread_create(&job->worker->thread, NULL, thread_main, job))
		job_run_here(job);
	else
		job->worker->running = job;
}

void api_job_start(struct api_worker *w, struct api_job *job, size_t bytes)
{
	job->worker = w;
	job->turn = (struct budget_claim){ .granted = job_run, .ctx = job };
	if (bytes <= INLINE_BYTES)
		job_run_here(job);
	else if (budget_take(&w->turns, &job->turn, 1))
		job_run(job);
}

bool api_job_cancel(struct api_job *job)
{
	if (job->worker && job->worker->running == job)
		return false;
	budget_return(&job->turn);
	return true;
}

int api_worker_init(struct api_worker *w, struct env_uv *env, uint64_t *waits)
{
	w->running = NULL;
	budget_init(&w->turns, env_uv_env(env), 1, waits);
	return env_uv_async_add(env, thread_join, w, &w->wake);
}

void api_worker_exit(struct api_worker *w)
{
	thread_join(w);
	env_uv_async_del(w->wake);
}
