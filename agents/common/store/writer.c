// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/writer.h>

#include <errno.h>
#include <signal.h>

#include <common/base/assert.h>
#include <common/store/priority.h>

#define SEC_NS	1000000000
/* A full disk is looked at again so often. */
#define FULL_NS 250000000

uint64_t store_clock_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000000000 + (uint64_t)t.tv_nsec;
}

static void time_in(struct timespec *t, uint64_t ns)
{
	clock_gettime(CLOCK_MONOTONIC, t);
	t->tv_nsec += (long)(ns % SEC_NS);
	t->tv_sec += (time_t)(ns / SEC_NS) + t->tv_nsec / SEC_NS;
	t->tv_nsec %= SEC_NS;
}

/* Return: false when the writer is to end, whether there is room or not. */
static bool wait_for_room(struct store_writer *w, int err)
{
	struct timespec due;
	bool changed, stop;

	time_in(&due, FULL_NS);
	changed = !w->full;
	w->full = store_no_space(err) ? -ENOSPC : -EMFILE;
	if (changed)
		w->config.wakeup(w->config.wakeup_ctx);
	pthread_mutex_lock(&w->lock);
	while (!w->stop && pthread_cond_timedwait(&w->cond, &w->lock, &due) != ETIMEDOUT)
		;
	stop = w->stop;
	pthread_mutex_unlock(&w->lock);
	return !stop;
}

static int commit_when_room(struct store_writer *w, struct cds_list_head *group)
{
	int err;

	do {
		w->attempts++;
		err = w->config.commit(w->config.ctx, group);
		w->attempts++;
	} while (store_may_retry(err) && wait_for_room(w, err));
	return err;
}

/* Commit one group without the lock held, put its jobs to the done ones. */
static void group_commit(struct store_writer *w, struct cds_list_head *group, bool failed)
{
	struct store_job *job;
	int err;

	err = failed ? -EIO : commit_when_room(w, group);
	if (err) {
		cds_list_for_each_entry(job, group, node)
			job->status = -EIO;
		if (!failed)
			w->failed = err;
	}
	w->full = 0;
	pthread_mutex_lock(&w->lock);
	w->groups++;
	/* Behind the last one that is done. */
	cds_list_splice(group, w->done.prev);
	CDS_INIT_LIST_HEAD(group);
	pthread_mutex_unlock(&w->lock);
	w->config.wakeup(w->config.wakeup_ctx);
}

/* A lazy job often follows a commit. It would wake the writer only to make it wait again. */
static void writer_linger(struct store_writer *w)
{
	struct timespec end;

	time_in(&end, w->config.lazy_ns);
	pthread_cond_timedwait(&w->cond, &w->lock, &end);
	w->lingering = false;
}

/* Is there something to do, and is it time for it? Waits when it is not; the lock is held. */
static bool writer_ready(struct store_writer *w)
{
	if (w->stop || w->kicked || w->eager)
		return true;
	if (w->timed)
		return pthread_cond_timedwait(&w->cond, &w->lock, &w->due) == ETIMEDOUT;
	if (w->lingering)
		writer_linger(w);
	else
		pthread_cond_wait(&w->cond, &w->lock);
	return false;
}

static void *writer_main(void *arg)
{
	CDS_LIST_HEAD(group);
	struct store_writer *w = arg;
	bool failed, look;

	if (w->config.bulk)
		store_priority_set(STORE_PRIORITY_FLUSH);
	else if (w->config.flushed)
		store_priority_set(STORE_PRIORITY_LOG);
	pthread_mutex_lock(&w->lock);
	for (;;) {
		while (!writer_ready(w))
			;
		if (cds_list_empty(&w->submitted) && w->stop)
			break;
		CDS_INIT_LIST_HEAD(&group);
		cds_list_splice(&w->submitted, &group);
		CDS_INIT_LIST_HEAD(&w->submitted);
		look = w->kicked && !cds_list_empty(&group);
		w->kicked = false;
		w->lingering = w->timed;
		w->eager = w->timed = false;
		failed = w->failed;
		pthread_mutex_unlock(&w->lock);
		group_commit(w, &group, failed);
		/* Jobs that came with a kick are not what it was for. */
		if (look && !store_writer_failed(w))
			group_commit(w, &group, false);
		pthread_mutex_lock(&w->lock);
	}
	pthread_mutex_unlock(&w->lock);
	return NULL;
}

int store_writer_start(struct store_writer *w, const struct store_writer_config *config)
{
	pthread_condattr_t attr;
	sigset_t all, old;
	int err;

	*w = (struct store_writer){ .config = *config };
	pthread_mutex_init(&w->lock, NULL);
	pthread_condattr_init(&attr);
	pthread_condattr_setclock(&attr, CLOCK_MONOTONIC);
	pthread_cond_init(&w->cond, &attr);
	pthread_condattr_destroy(&attr);
	CDS_INIT_LIST_HEAD(&w->gathered);
	CDS_INIT_LIST_HEAD(&w->submitted);
	CDS_INIT_LIST_HEAD(&w->done);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	err = pthread_create(&w->thread, NULL, writer_main, w);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	if (!err)
		return 0;
	pthread_cond_destroy(&w->cond);
	pthread_mutex_destroy(&w->lock);
	return -err;
}

void store_writer_stop(struct store_writer *w)
{
	struct store_job *job;

	store_writer_flush(w);
	pthread_mutex_lock(&w->lock);
	w->stop = true;
	pthread_cond_signal(&w->cond);
	pthread_mutex_unlock(&w->lock);
	pthread_join(w->thread, NULL);
	while (!cds_list_empty(&w->done)) {
		job = cds_list_first_entry(&w->done, struct store_job, node);
		cds_list_del(&job->node);
		w->config.release(w->config.ctx, job);
	}
	pthread_cond_destroy(&w->cond);
	pthread_mutex_destroy(&w->lock);
}

int store_writer_check(struct store_writer *w, uint64_t bytes, bool lazy)
{
	uint64_t limit = w->config.pending_bytes_max * (lazy ? 2 : 1);
	int err = w->failed ? -EIO : w->full ? -ENOSPC : 0;

	if (err)
		return err;
	return w->pending_bytes + bytes > limit ? -ENOSPC : 0;
}

void store_writer_submit(struct store_writer *w, struct store_job *job)
{
	w->pending_bytes += job->bytes;
	w->urgent |= !job->lazy;
	job->status = 0;
	CDS_INIT_LIST_HEAD(&job->more);
	cds_list_add_tail(&job->node, &w->gathered);
	if (!w->config.flushed)
		store_writer_flush(w);
}

struct store_job *store_writer_open_job(struct store_writer *w)
{
	return cds_list_empty(&w->gathered) ?
		       NULL :
		       cds_list_entry(w->gathered.prev, struct store_job, node);
}

void store_writer_extend(struct store_writer *w, struct store_ticket *ticket, uint64_t bytes)
{
	struct store_job *job = store_writer_open_job(w);

	w->pending_bytes += bytes;
	w->urgent |= !ticket->lazy;
	job->bytes += bytes;
	cds_list_add_tail(&ticket->node, &job->more);
}

void store_writer_flush(struct store_writer *w)
{
	bool wake;

	if (cds_list_empty(&w->gathered))
		return;
	pthread_mutex_lock(&w->lock);
	wake = w->urgent ? !w->eager : !w->timed && !w->lingering;
	if (w->urgent) {
		w->eager = true;
	} else if (!w->timed) {
		time_in(&w->due, w->config.lazy_ns);
		w->timed = true;
	}
	cds_list_splice(&w->gathered, w->submitted.prev);
	pthread_mutex_unlock(&w->lock);
	CDS_INIT_LIST_HEAD(&w->gathered);
	w->urgent = false;
	/* With the lock held the writer would wake up to wait for that. */
	if (wake)
		pthread_cond_signal(&w->cond);
}

void store_writer_kick(struct store_writer *w)
{
	pthread_mutex_lock(&w->lock);
	w->kicked = true;
	pthread_mutex_unlock(&w->lock);
	pthread_cond_signal(&w->cond);
}

static void job_report(struct store_writer *w, struct store_job *job)
{
	struct store_ticket *ticket, *next;
	int status = job->status;
	CDS_LIST_HEAD(more);

	xassert(w->pending_bytes >= job->bytes);
	w->pending_bytes -= job->bytes;
	ticket = job->ticket;
	cds_list_splice(&job->more, &more);
	w->config.release(w->config.ctx, job);
	ticket->done(ticket->ctx, status);
	cds_list_for_each_entry_safe(ticket, next, &more, node)
		ticket->done(ticket->ctx, status);
}

void store_writer_poll(struct store_writer *w)
{
	CDS_LIST_HEAD(ready);
	struct store_job *job;

	pthread_mutex_lock(&w->lock);
	cds_list_splice(&w->done, &ready);
	CDS_INIT_LIST_HEAD(&w->done);
	pthread_mutex_unlock(&w->lock);
	while (!cds_list_empty(&ready)) {
		job = cds_list_first_entry(&ready, struct store_job, node);
		cds_list_del(&job->node);
		job_report(w, job);
	}
}

bool store_writer_failed(struct store_writer *w)
{
	return w->failed;
}

uint32_t store_writer_stalled(struct store_writer *w)
{
	uint64_t attempts = w->attempts;

	w->stalled = attempts % 2 && attempts == w->attempts_seen ? w->stalled + 1 : 0;
	w->attempts_seen = attempts;
	return w->stalled;
}

int store_writer_full(struct store_writer *w)
{
	return w->full;
}
