/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Replaces a private file durably on a thread, so that a slow disk does not stop the event loop. */
#ifndef _XOS_DAEMON_FILE_WRITER_H
#define _XOS_DAEMON_FILE_WRITER_H

#include <pthread.h>

#include <common/env/env_uv.h>
#include <common/secure/file.h>

/**
 * struct file_writer - one file
 * @path: set by the caller
 * @done: set by the caller; called on the event loop after each write
 * @ctx: its argument
 * @err: result of the last write
 * @reason: why it failed
 * @busy: @done is still to be called
 * @threaded: private, as are the remaining fields
 * @thread: writes
 * @wake: calls @done
 * @data: the contents
 */
struct file_writer {
	char path[SECURE_PATH_MAX];
	void (*done)(void *ctx);
	void *ctx;
	int err;
	char reason[SECURE_REASON_MAX];
	bool busy;
	bool threaded;
	pthread_t thread;
	struct env_uv_async *wake;
	struct bytes data;
};

/* Return: 0 or a negative errno. */
int file_writer_open(struct file_writer *w, struct env_uv *env);

/* @w must not be busy. @data is borrowed until @w->done. */
void file_writer_start(struct file_writer *w, struct bytes data);

/* Report a failed write without trying it. */
void file_writer_fail(struct file_writer *w, int err, const char *reason);

/* Waits for a write in progress. Harmless for a zeroed @w. */
void file_writer_close(struct file_writer *w);

#endif
