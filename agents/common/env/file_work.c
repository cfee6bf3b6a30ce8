// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/env/file_work.h>

#include <pthread.h>
#include <signal.h>

#include <common/env/env_uv.h>

/* The lock protects both lists and @working. The thread ends when no job is queued. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static CDS_LIST_HEAD(queued);
static CDS_LIST_HEAD(finished);
static bool working;

static pthread_t thread;
static bool joinable;
/* NULL outside of file_work_run(). */
static struct env_uv_async *wake;
static thread_local bool on_loop;

/* Requires the lock. */
static struct file_job *take(struct cds_list_head *list)
{
	struct file_job *job;

	if (cds_list_empty(list))
		return NULL;
	job = cds_list_first_entry(list, struct file_job, node);
	cds_list_del(&job->node);
	return job;
}

static void *work_queued(void *unused)
{
	struct file_job *job;

	pthread_mutex_lock(&lock);
	while ((job = take(&queued))) {
		bool reports = job->done;

		pthread_mutex_unlock(&lock);
		job->work(job);
		pthread_mutex_lock(&lock);
		if (reports) {
			cds_list_add_tail(&job->node, &finished);
			env_uv_async_send(wake);
		}
	}
	working = false;
	pthread_mutex_unlock(&lock);
	return NULL;
}

static void report_finished(void *unused)
{
	for (;;) {
		struct file_job *job;

		pthread_mutex_lock(&lock);
		job = take(&finished);
		pthread_mutex_unlock(&lock);
		if (!job)
			return;
		job->done(job);
	}
}

static void thread_join(void)
{
	if (joinable)
		pthread_join(thread, NULL);
	joinable = false;
}

/* If no thread can be created, blocking the loop is better than losing the work. */
static void thread_start(void)
{
	sigset_t all, old;

	thread_join();
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	joinable = !pthread_create(&thread, NULL, work_queued, NULL);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	if (!joinable)
		work_queued(NULL);
}

void file_work_submit(struct file_job *job)
{
	void (*done)(struct file_job *job) = job->done;
	bool idle;

	if (!wake) {
		job->work(job);
		if (done)
			done(job);
		return;
	}
	pthread_mutex_lock(&lock);
	cds_list_add_tail(&job->node, &queued);
	idle = !working;
	working = true;
	pthread_mutex_unlock(&lock);
	if (idle)
		thread_start();
}

int file_work_run(struct env_uv *env)
{
	int status = env_uv_async_add(env, report_finished, NULL, &wake);

	if (status) {
		env_log(env_uv_env(env), ENV_ERR, ENV_SUB_MAIN, "cannot start the event loop: %s",
			strerror(-status));
		return 1;
	}
	on_loop = true;
	status = env_uv_run(env);
	on_loop = false;
	/* A report may submit another job. */
	do {
		thread_join();
		report_finished(NULL);
	} while (joinable);
	env_uv_async_del(wake);
	wake = NULL;
	return status;
}

bool file_work_must_not_block(void)
{
	return on_loop;
}

void file_work_allow_blocking(bool allow)
{
	on_loop = wake && !allow;
}
