// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/env/io/io_impl.h>

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/env/env_uv_impl.h>

static void reports_apply(void *ctx, int events)
{
	struct env_uv *e = ctx;
	struct mail_batch batch;
	struct io_message *m;

	e->counters.io_batches++;
	mailbox_collect(&e->io->mailbox, &batch);
	while ((m = io_message_next(&batch)))
		io_link_report(e, m);
}

static void thread_free(struct io_thread *t)
{
	if (t->epoll >= 0)
		close(t->epoll);
	mailbox_close(&t->mailbox);
	free(t);
}

/* Signals go to the protocol thread. */
static int thread_run(struct io_thread *t)
{
	struct epoll_event event = { .events = EPOLLIN };
	sigset_t all, old;
	int err;

	t->epoll = epoll_create1(EPOLL_CLOEXEC);
	if (t->epoll < 0 || epoll_ctl(t->epoll, EPOLL_CTL_ADD, t->mailbox.fd, &event))
		return -errno;
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	err = pthread_create(&t->id, NULL, io_worker_run, t);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	return -err;
}

static int thread_add(struct io_threads *pool)
{
	struct io_thread *t = calloc(1, sizeof(*t));
	int err;

	if (!t)
		return -ENOMEM;
	t->pool = pool;
	t->epoll = -1;
	t->stop.kind = IO_STOP;
	mail_batch_init(&t->requests);
	mail_batch_init(&t->reports);
	err = mailbox_open(&t->mailbox) ?: thread_run(t);
	if (err)
		thread_free(t);
	else
		pool->thread[pool->n++] = t;
	return err;
}

int io_threads_start(struct env_uv *e, uint32_t n)
{
	struct io_threads *pool;
	int err;

	xassert(!e->io && n <= IO_THREADS_MAX);
	if (!n)
		return 0;
	e->io = pool = calloc(1, sizeof(*pool));
	if (!pool)
		return -ENOMEM;
	err = mailbox_open(&pool->mailbox);
	if (!err)
		err = env_uv_poll_add(e, pool->mailbox.fd, ENV_UV_READ, reports_apply, e,
				      &pool->poll);
	while (!err && pool->n < n)
		err = thread_add(pool);
	if (err)
		io_threads_stop(e);
	return err;
}

bool io_threads_running(const struct env_uv *e)
{
	return e->io;
}

void io_threads_flush(struct env_uv *e)
{
	for (uint32_t i = 0; e->io && i < e->io->n; i++)
		mailbox_post(&e->io->thread[i]->mailbox, &e->io->thread[i]->requests);
}

void io_threads_stop(struct env_uv *e)
{
	struct io_threads *pool = e->io;

	if (!pool)
		return;
	for (uint32_t i = 0; i < pool->n; i++) {
		struct io_thread *t = pool->thread[i];

		xassert(!t->links);
		mail_batch_add(&t->requests, &t->stop.node, true);
		mailbox_post(&t->mailbox, &t->requests);
		pthread_join(t->id, NULL);
		thread_free(t);
	}
	reports_apply(e, ENV_UV_READ);
	env_uv_poll_del(pool->poll);
	mailbox_close(&pool->mailbox);
	free(pool);
	e->io = NULL;
}
