/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keeps a core's copy of grid-wide records in a file. Writes run in the background and are retried. */
#ifndef _XOS_GRID_COPY_FILE_H
#define _XOS_GRID_COPY_FILE_H

#include <common/base/buf.h>
#include <common/env/env_uv.h>
#include <common/secure/file.h>

/**
 * struct copy_file - the caller sets the fields up to @retry_ns
 * @image: returns the contents, from malloc(); their @data is NULL without memory
 * @saved: the last image is durable, unless there is a @failure
 * @ctx: argument of both
 * @delay_ns: changes within this time share a write
 * @retry_ns: the pause after a failure
 * @env: from copy_file_open() on
 * @path: from copy_file_read() on
 * @writing: an image is being written
 * @dirty: there are later changes
 * @timer: starts the next write
 */
struct copy_file {
	struct buf (*image)(void *ctx);
	void (*saved)(void *ctx, const char *failure);
	void *ctx;
	uint64_t delay_ns;
	uint64_t retry_ns;
	struct env *env;
	char path[SECURE_PATH_MAX];
	bool writing;
	bool dirty;
	struct env_timer timer;
};

/* @out->data is for free(). @out is empty after an error, and without a file. Return: 0 or a negative errno. */
int copy_file_read(struct copy_file *f, const char *dir, const char *name, struct buf *out);
/* After copy_file_read(). */
void copy_file_open(struct copy_file *f, struct env_uv *env);
void copy_file_changed(struct copy_file *f);
/* Harmless if @f is not open. */
void copy_file_close(struct copy_file *f);

#endif
