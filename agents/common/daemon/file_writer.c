// SPDX-License-Identifier: GPL-2.0-or-later
#include "file_writer.h"

#include <signal.h>
#include <stdio.h>

#include <common/base/assert.h>

static void join(struct file_writer *w)
{
	if (w->threaded)
		pthread_join(w->thread, NULL);
	w->threaded = false;
	w->busy = false;
}

static void written(void *ctx)
{
	struct file_writer *w = ctx;

	join(w);
	w->done(w->ctx);
}

int file_writer_open(struct file_writer *w, struct env_uv *env)
{
	return env_uv_async_add(env, written, w, &w->wake);
}

static void *write_file(void *ctx)
{
	struct file_writer *w = ctx;

	w->err = secure_file_write(w->path, 0600, w->data.data, w->data.len, w->reason);
	env_uv_async_send(w->wake);
	return NULL;
}

void file_writer_start(struct file_writer *w, struct bytes data)
{
	sigset_t all, old;

	xassert(!w->busy);
	w->busy = true;
	w->data = data;
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	w->threaded = !pthread_create(&w->thread, NULL, write_file, w);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	if (!w->threaded)
		write_file(w);
}

void file_writer_fail(struct file_writer *w, int err, const char *reason)
{
	xassert(!w->busy);
	w->busy = true;
	w->err = err;
	snprintf(w->reason, sizeof(w->reason), "%s", reason);
	env_uv_async_send(w->wake);
}

void file_writer_close(struct file_writer *w)
{
	join(w);
	env_uv_async_del(w->wake);
	w->wake = NULL;
}
