// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/file_batch.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/env/file_work.h>

struct file_change {
	struct file_change *next;
	char path[SECURE_PATH_MAX];
	bool remove;
	unsigned int mode;
	size_t len;
	uint8_t data[];
};

struct file_batch {
	struct file_job job;
	struct file_change *changes;
	struct file_change **tail;
	file_batch_fn done;
	void *ctx;
	int err;
	char reason[SECURE_REASON_MAX];
};

struct file_batch *file_batch_new(void)
{
	struct file_batch *b = calloc(1, sizeof(*b));

	xassert(b);
	b->tail = &b->changes;
	return b;
}

void file_batch_fail(struct file_batch *b, int err, const char *reason)
{
	b->err = err;
	(void)snprintf(b->reason, sizeof(b->reason), "%s", reason);
}

static void change_add(struct file_batch *b, const char *path, bool remove, unsigned int mode,
		       struct bytes data)
{
	struct file_change *c = malloc(sizeof(*c) + data.len);

	if (!c) {
		file_batch_fail(b, -ENOMEM, "out of memory");
		return;
	}
	*c = (struct file_change){ .remove = remove, .mode = mode, .len = data.len };
	(void)snprintf(c->path, sizeof(c->path), "%s", path);
	if (data.len)
		memcpy(c->data, data.data, data.len);
	*b->tail = c;
	b->tail = &c->next;
}

void file_batch_write(struct file_batch *b, const char *path, unsigned int mode, struct bytes data)
{
	change_add(b, path, false, mode, data);
}

void file_batch_remove(struct file_batch *b, const char *path)
{
	change_add(b, path, true, 0, bytes_of(NULL, 0));
}

static void changes_make(struct file_job *job)
{
	struct file_batch *b = caa_container_of(job, struct file_batch, job);

	while (b->changes) {
		struct file_change *c = b->changes;

		if (!b->err)
			b->err = c->remove ? secure_file_remove(c->path, b->reason) :
					     secure_file_write(c->path, c->mode, c->data, c->len,
							       b->reason);
		b->changes = c->next;
		explicit_bzero(c->data, c->len);
		free(c);
	}
}

static void report(struct file_job *job)
{
	struct file_batch *b = caa_container_of(job, struct file_batch, job);

	if (b->done)
		b->done(b->ctx, b->err, b->reason);
	free(b);
}

void file_batch_submit(struct file_batch *b, file_batch_fn done, void *ctx)
{
	b->job = (struct file_job){ .work = changes_make, .done = report };
	b->done = done;
	b->ctx = ctx;
	file_work_submit(&b->job);
}

int file_batch_apply(struct file_batch *b, char *reason)
{
	int err;

	changes_make(&b->job);
	err = b->err;
	if (err)
		memcpy(reason, b->reason, sizeof(b->reason));
	free(b);
	return err;
}

void file_write_later(const char *path, unsigned int mode, struct bytes data, file_batch_fn done,
		      void *ctx)
{
	struct file_batch *b = file_batch_new();

	file_batch_write(b, path, mode, data);
	file_batch_submit(b, done, ctx);
}

void file_remove_later(const char *path, file_batch_fn done, void *ctx)
{
	struct file_batch *b = file_batch_new();

	file_batch_remove(b, path);
	file_batch_submit(b, done, ctx);
}
