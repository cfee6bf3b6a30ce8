/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Durable changes of files as background work (common/env/file_work.h). A batch makes its changes in
 * order, each as secure_file_write() does, and ends at the first failure. Adding to a batch cannot fail;
 * a lack of memory is reported as its result.
 */
#ifndef _XOS_SECURE_FILE_BATCH_H
#define _XOS_SECURE_FILE_BATCH_H

#include <common/base/bytes.h>
#include <common/secure/file.h>

struct file_batch;

/* @err: 0 if all changes are durable, else a negative errno with a @reason. */
typedef void (*file_batch_fn)(void *ctx, int err, const char *reason);

struct file_batch *file_batch_new(void);

/* @data is copied, and the copy is wiped after use. */
void file_batch_write(struct file_batch *b, const char *path, unsigned int mode, struct bytes data);

/* A missing file is no failure. */
void file_batch_remove(struct file_batch *b, const char *path);

/* The batch changes nothing, and reports this failure. */
void file_batch_fail(struct file_batch *b, int err, const char *reason);

/* Consumes @b. @done may be NULL. An empty batch reports when all earlier file work has. */
void file_batch_submit(struct file_batch *b, file_batch_fn done, void *ctx);

/* Consumes @b, and waits for the disk. Not for an event loop. Return: 0, or a negative errno and @reason. */
[[nodiscard]] int file_batch_apply(struct file_batch *b, char *reason);

/* A batch of one write. */
void file_write_later(const char *path, unsigned int mode, struct bytes data, file_batch_fn done,
		      void *ctx);

/* A batch of one removal. */
void file_remove_later(const char *path, file_batch_fn done, void *ctx);

#endif
