/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The thread that both durable stores write with. Jobs are submitted on the
 * loop's thread; the writer takes all that are there, commits them together and
 * hands them back; the loop reports them. While it commits, the next group
 * gathers: that is the whole of group commit.
 *
 * The first commit that fails is the last: its jobs and all after them are
 * reported with -EIO, and nothing more is accepted. A full disk is not a failure: the group
 * is retried until there is space, and no more jobs are accepted until then.
 */
#ifndef _XOS_STORE_WRITER_H
#define _XOS_STORE_WRITER_H

#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <time.h>

#include <common/base/list.h>
#include <common/store/store.h>

/**
 * store_no_space() - does an error mean that the file system or a quota is full?
 * @err: negative errno
 *
 * Return: true if the operation may succeed after space is freed.
 */
static inline bool store_no_space(int err)
{
	return err == -ENOSPC || err == -EDQUOT;
}

/* A writer waits for disk space and for file descriptors. */
static inline bool store_may_retry(int err)
{
	return store_no_space(err) || err == -EMFILE || err == -ENFILE;
}

/**
 * struct store_job - something to be made durable; embedded in the owner's object
 * @node: in one of the writer's lists
 * @ticket: whom to report to
 * @more: further tickets, from store_writer_extend()
 * @bytes: what it counts against the limit
 * @status: result, once committed
 * @lazy: it waits for one that is not, or for struct store_writer_config.lazy_ns
 */
struct store_job {
	struct cds_list_head node;
	struct store_ticket *ticket;
	struct cds_list_head more;
	uint64_t bytes;
	int status;
	bool lazy;
};

/**
 * struct store_writer_config - callbacks and limit
 * @commit: on the writer's thread: make all jobs of the list durable, 0 or a
 *	negative errno; may be called with an empty list after store_writer_kick(). After an
 *	error for which store_may_retry() is true it is called again with the same list
 * @release: on the loop's thread: a job is through, forget it; its ticket is
 *	reported afterwards
 * @ctx: argument of both
 * @wakeup: on the writer's thread: store_writer_poll() has something to do
 * @wakeup_ctx: argument of @wakeup
 * @pending_bytes_max: more unsynced bytes are refused
 * @lazy_ns: the time that a lazy job waits for company
 * @bulk: its commits are long, and no client waits for them
 * @flushed: the owner calls store_writer_flush() when it has submitted all that it has for now, so
 *	that this has one commit; else the writer begins with the first job
 */
struct store_writer_config {
	int (*commit)(void *ctx, struct cds_list_head *jobs);
	void (*release)(void *ctx, struct store_job *job);
	void *ctx;
	void (*wakeup)(void *ctx);
	void *wakeup_ctx;
	uint64_t pending_bytes_max;
	uint64_t lazy_ns;
	bool bulk;
	bool flushed;
};

/**
 * struct store_writer - the thread and its lists
 * @config: callbacks and limit
 * @thread: writer
 * @failed: the error with which a commit failed, or 0
 * @full: see store_writer_full()
 * @attempts: incremented before and after each call of @config.commit, so odd during one
 * @attempts_seen: @attempts at the last store_writer_stalled(); loop's thread only
 * @stalled: consecutive such calls that found the same commit running; loop's thread only
 * @lock: for all below down to @groups
 * @cond: something was submitted, or @stop
 * @submitted: jobs not taken yet
 * @done: jobs not reported yet
 * @kicked: call @commit even without jobs
 * @eager: one of @submitted is not lazy
 * @timed: one is
 * @due: when the first of them that is lazy has waited for long enough
 * @lingering: the writer will check @timed within @config.lazy_ns, without a signal
 * @stop: end when @submitted is empty
 * @groups: commits that were made
 * @pending_bytes: submitted and not reported; loop's thread only, as all below
 * @gathered: jobs that the writer does not know of yet
 * @urgent: one of these is not lazy
 */
struct store_writer {
	struct store_writer_config config;
	pthread_t thread;
	_Atomic int failed;
	_Atomic int full;
	_Atomic uint64_t attempts;
	uint64_t attempts_seen;
	uint32_t stalled;
	pthread_mutex_t lock;
	pthread_cond_t cond;
	struct cds_list_head submitted;
	struct cds_list_head done;
	bool kicked;
	bool eager;
	bool timed;
	struct timespec due;
	bool lingering;
	bool stop;
	uint64_t groups;
	uint64_t pending_bytes;
	struct cds_list_head gathered;
	bool urgent;
};

/**
 * store_writer_start() - start the thread, signals blocked
 * @w: writer
 * @config: copied
 *
 * Return: 0 or a negative errno of pthread_create(3).
 */
int store_writer_start(struct store_writer *w, const struct store_writer_config *config);

/**
 * store_writer_stop() - commit what was submitted, end the thread, release all
 * @w: writer
 *
 * Tickets that were not reported yet are forgotten.
 */
void store_writer_stop(struct store_writer *w);

/**
 * store_writer_check() - would a job be accepted?
 * @w: writer
 * @bytes: size of the job
 * @lazy: the job is lazy, so it may use twice the limit
 *
 * Return: 0, -ENOSPC when too much is unsynced or the disk is full, -EIO after a failure.
 */
int store_writer_check(struct store_writer *w, uint64_t bytes, bool lazy);

/**
 * store_writer_submit() - hand a job over; store_writer_check() said 0
 * @w: writer
 * @job: job, @ticket and @bytes set
 */
void store_writer_submit(struct store_writer *w, struct store_job *job);

/* Return: the job submitted last, if the writer's thread does not have it yet; else NULL. */
struct store_job *store_writer_open_job(struct store_writer *w);

/* The owner has added @bytes to the open job. @ticket is reported after those that it has. */
void store_writer_extend(struct store_writer *w, struct store_ticket *ticket, uint64_t bytes);

/**
 * store_writer_flush() - let the writer begin with what was submitted
 * @w: writer with struct store_writer_config.flushed; nothing happens when it knows of all
 */
void store_writer_flush(struct store_writer *w);

/**
 * store_writer_kick() - have the writer look around without a job
 * @w: writer
 */
void store_writer_kick(struct store_writer *w);

/**
 * store_writer_poll() - report what is through; never from inside the store
 * @w: writer
 */
void store_writer_poll(struct store_writer *w);

/**
 * store_writer_failed() - did a commit fail?
 * @w: writer
 *
 * Return: true from the failure on.
 */
bool store_writer_failed(struct store_writer *w);

/**
 * store_writer_full() - does a group wait for room on the disk?
 * @w: writer; struct store_writer_config.wakeup is called when this changes
 *
 * Return: 0, -ENOSPC, or -EMFILE if it waits for a file descriptor instead.
 */
int store_writer_full(struct store_writer *w);

/**
 * store_writer_stalled() - sample whether the writer makes progress
 * @w: writer; call this at a fixed interval
 *
 * It counts samples and reads no clock, so a process that was suspended does not blame its disk.
 *
 * Return: the number of intervals for which the current commit has been running.
 */
uint32_t store_writer_stalled(struct store_writer *w);

/* CLOCK_MONOTONIC, for code on a writer's thread. */
uint64_t store_clock_ns(void);

#endif
