// SPDX-License-Identifier: GPL-2.0-or-later
#include "copy_file.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/secure/file_batch.h>

#define FILE_MAX (64L * 1024 * 1024)

static int read_all(int fd, struct buf *out)
{
	struct stat st;

	if (fstat(fd, &st))
		return -errno;
	if (!st.st_size || st.st_size > FILE_MAX)
		return -EBADMSG;
	*out = buf_of(malloc((size_t)st.st_size), (size_t)st.st_size);
	if (!out->data)
		return -ENOMEM;
	if (read(fd, out->data, out->cap) != st.st_size)
		return -EBADMSG;
	out->len = out->cap;
	return 0;
}

int copy_file_read(struct copy_file *f, const char *dir, const char *name, struct buf *out)
{
	int err, fd = open(secure_path(f->path, dir, name), O_RDONLY | O_CLOEXEC);

	*out = (struct buf){ 0 };
	if (fd < 0)
		return errno == ENOENT ? 0 : -errno;
	err = read_all(fd, out);
	close(fd);
	return err;
}

static void written(void *ctx, int err, const char *reason)
{
	struct copy_file *f = ctx;

	f->writing = false;
	f->dirty |= err != 0;
	env_timer_set(f->env, &f->timer, err ? f->retry_ns : 0);
	f->saved(f->ctx, err ? reason : NULL);
}

static void write_next(void *ctx)
{
	struct copy_file *f = ctx;
	struct buf image;

	if (!f->dirty || f->writing)
		return;
	f->dirty = false;
	f->writing = true;
	image = f->image(f->ctx);
	if (image.data)
		file_write_later(f->path, 0600, buf_bytes(&image), written, f);
	else
		written(f, -ENOMEM, "out of memory");
	free(image.data);
}

void copy_file_open(struct copy_file *f, struct env_uv *env)
{
	f->env = env_uv_env(env);
	f->timer = (struct env_timer){ .fire = write_next, .ctx = f };
}

void copy_file_changed(struct copy_file *f)
{
	f->dirty = true;
	env_timer_set(f->env, &f->timer, f->delay_ns);
}

void copy_file_close(struct copy_file *f)
{
	if (f->env)
		env_timer_cancel(f->env, &f->timer);
}
