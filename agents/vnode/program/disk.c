// SPDX-License-Identifier: GPL-2.0-or-later
#include "disk.h"

#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/base/minmax.h>

#define FORMAT	     1
/* The table's file begins with a block for the header. */
#define HEADER_BYTES 4096

/* The annex has files of its own, so that no file is terabytes long. */
enum { ANNEX_DATA = VOLUME_FILES, ANNEX_TABLE, DISK_FILES };

/* Big-endian. It lies in one sector, so it is replaced atomically. */
struct header {
	uint8_t format[4];
	uint8_t base[8];
	uint8_t crc[4];
};

/* The thread frees this: closing a large deleted file would stall the event loop. */
struct volume_disk {
	struct volume_disk_config config;
	int fd[DISK_FILES];
	/* For the thread, which may outlast the agent's configuration. */
	char data_dir[PATH_MAX];
	bool names_synced;
	pthread_mutex_t lock;
	pthread_cond_t work;
	/* These are protected by the lock. Without @wake the files are to be closed. */
	struct env_uv_async *wake;
	bool requested;
	uint64_t base;
	int result;
};

static const char *path_of(const char *data_dir, uint64_t group, int file, char *out)
{
	static const char *const suffix[DISK_FILES] = { "img", "table", "annex", "annex-table" };

	snprintf(out, PATH_MAX, "%s/volumes/%016llx.%s", data_dir, (unsigned long long)group,
		 suffix[file]);
	return out;
}

static int last_error(void)
{
	return errno == EDQUOT || errno == EFBIG ? -ENOSPC : -errno;
}

static int write_at(int fd, uint64_t offset, struct bytes data)
{
	ssize_t n = pwrite(fd, data.data, data.len, (off_t)offset);

	if (n < 0)
		return last_error();
	return (size_t)n == data.len ? 0 : -ENOSPC;
}

/* Return: the descriptor that has *@offset, which becomes the position there. */
static int locate(const struct volume_disk *f, enum volume_file file, uint64_t *offset)
{
	uint64_t annex = VOLUME_ANNEX / VOLUME_EXTENT *
			 (file == VOLUME_DATA ? VOLUME_EXTENT : sizeof(struct extent_record));

	if (*offset >= annex) {
		*offset -= annex;
		return f->fd[ANNEX_DATA + file];
	}
	*offset += file == VOLUME_TABLE ? HEADER_BYTES : 0;
	return f->fd[file];
}

int volume_disk_read(struct volume_disk *f, enum volume_file file, uint64_t offset, void *out,
		     size_t len)
{
	int fd = locate(f, file, &offset);
	uint8_t *to = out;
	size_t done = 0;

	while (done < len) {
		ssize_t n = pread(fd, to + done, len - done, (off_t)(offset + done));

		if (n < 0)
			return -errno;
		if (!n)
			break;
		done += (size_t)n;
	}
	memset(to + done, 0, len - done);
	return 0;
}

int volume_disk_write(struct volume_disk *f, enum volume_file file, uint64_t offset,
		      struct bytes data)
{
	int fd = locate(f, file, &offset);

	return write_at(fd, offset, data);
}

int volume_disk_discard(struct volume_disk *f, uint64_t offset, uint64_t len)
{
	static const uint8_t zeros[VOLUME_BLOCK];
	int fd = locate(f, VOLUME_DATA, &offset), err = 0;

	if (!fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, (off_t)offset, (off_t)len))
		return 0;
	if (errno != EOPNOTSUPP)
		return last_error();
	for (uint64_t at = 0; at < len && !err; at += sizeof(zeros))
		err = write_at(fd, offset + at, bytes_of(zeros, sizeof(zeros)));
	return err;
}

uint64_t volume_disk_hole(struct volume_disk *f, uint64_t offset)
{
	int fd = locate(f, VOLUME_DATA, &offset);
	off_t data = lseek(fd, (off_t)offset, SEEK_DATA);

	if (data < 0)
		return errno == ENXIO ? VOLUME_SIZE_MAX : 0;
	return (uint64_t)data - offset;
}

static int write_header(struct volume_disk *f, uint64_t base)
{
	struct header h;

	be32_store(h.format, FORMAT);
	be64_store(h.base, base);
	be32_store(h.crc, crc32c(0, &h, offsetof(struct header, crc)));
	return write_at(f->fd[VOLUME_TABLE], 0, bytes_of(&h, sizeof(h)));
}

static int sync_directory(const char *path)
{
	int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int err = fd < 0 || fsync(fd) ? -errno : 0;

	if (fd >= 0)
		close(fd);
	return err;
}

/* The files may be new. */
static int names_sync(struct volume_disk *f)
{
	char dir[PATH_MAX];
	int err;

	if (f->names_synced)
		return 0;
	snprintf(dir, sizeof(dir), "%.4000s/volumes", f->data_dir);
	err = sync_directory(dir) ?: sync_directory(f->data_dir);
	f->names_synced = !err;
	return err;
}

static int store_base(struct volume_disk *f, uint64_t base)
{
	int err = names_sync(f);

	if (err)
		return err;
	for (int i = 0; i < DISK_FILES; i++) {
		if (lseek(f->fd[i], 0, SEEK_END) && fdatasync(f->fd[i]))
			return -errno;
	}
	return write_header(f, base) ?: fdatasync(f->fd[VOLUME_TABLE]) ? -errno : 0;
}

static void release(struct volume_disk *f)
{
	for (int i = 0; i < DISK_FILES; i++) {
		if (f->fd[i] >= 0)
			close(f->fd[i]);
	}
	free(f);
}

static void *sync_thread(void *ctx)
{
	struct volume_disk *f = ctx;

	/* After a failure, store_base() tries again. */
	names_sync(f);
	pthread_mutex_lock(&f->lock);
	while (f->wake) {
		uint64_t base = f->base;
		int err;

		if (!f->requested) {
			pthread_cond_wait(&f->work, &f->lock);
			continue;
		}
		f->requested = false;
		pthread_mutex_unlock(&f->lock);
		err = store_base(f, base);
		pthread_mutex_lock(&f->lock);
		f->result = err;
		if (f->wake)
			env_uv_async_send(f->wake);
	}
	pthread_mutex_unlock(&f->lock);
	release(f);
	return NULL;
}

void volume_disk_sync(struct volume_disk *f, uint64_t base)
{
	pthread_mutex_lock(&f->lock);
	f->base = base;
	f->requested = true;
	pthread_cond_signal(&f->work);
	pthread_mutex_unlock(&f->lock);
}

static void report_sync(void *ctx)
{
	struct volume_disk *f = ctx;
	int err;

	pthread_mutex_lock(&f->lock);
	err = f->result;
	pthread_mutex_unlock(&f->lock);
	f->config.synced(f->config.ctx, err);
}

void volume_disk_close(struct volume_disk *f)
{
	pthread_mutex_lock(&f->lock);
	env_uv_async_del(f->wake);
	f->wake = NULL;
	pthread_cond_signal(&f->work);
	pthread_mutex_unlock(&f->lock);
}

/* A truncated table must not hide data. Its missing records read as zeros, and are repaired. */
static uint64_t table_bytes(off_t stored, off_t data)
{
	uint64_t extents = ((uint64_t)data + VOLUME_EXTENT - 1) / VOLUME_EXTENT;

	return max_u64(stored > 0 ? (uint64_t)stored : 0, extents * sizeof(struct extent_record));
}

/* Without a valid header the base is 0; the volume notices if its log needs more. */
static int load(struct volume_disk *f, struct volume_setup *setup)
{
	const struct volume_disk_config *c = &f->config;
	char dir[PATH_MAX], path[PATH_MAX];
	bool has_data = !access(path_of(c->data_dir, c->group, VOLUME_DATA, path), F_OK);
	struct header h = { 0 };
	off_t len[DISK_FILES];

	snprintf(dir, sizeof(dir), "%s/volumes", c->data_dir);
	if (mkdir(dir, 0700) && errno != EEXIST)
		return -errno;
	for (int i = 0; i < DISK_FILES; i++) {
		f->fd[i] = open(path_of(c->data_dir, c->group, i, path),
				O_RDWR | O_CREAT | O_CLOEXEC, 0600);
		len[i] = f->fd[i] < 0 ? -1 : lseek(f->fd[i], 0, SEEK_END);
		if (len[i] < 0)
			return -errno;
	}
	if (pread(f->fd[VOLUME_TABLE], &h, sizeof(h), 0) < 0)
		return -errno;
	setup->table_bytes = table_bytes(len[VOLUME_TABLE] - HEADER_BYTES, len[VOLUME_DATA]);
	setup->annex_table_bytes = table_bytes(len[ANNEX_TABLE], len[ANNEX_DATA]);
	if (!has_data || be32_load(h.crc) != crc32c(0, &h, offsetof(struct header, crc)))
		return write_header(f, 0);
	setup->base = be64_load(h.base);
	return be32_load(h.format) == FORMAT ? 0 : -EPROTO;
}

int volume_disk_open(const struct volume_disk_config *config, struct volume_setup *setup,
		     struct volume_disk **out)
{
	struct volume_disk *f = malloc(sizeof(*f));
	pthread_t thread;
	int err;

	if (!f)
		return -ENOMEM;
	*f = (struct volume_disk){ .config = *config,
				   .fd = { -1, -1, -1, -1 },
				   .lock = PTHREAD_MUTEX_INITIALIZER,
				   .work = PTHREAD_COND_INITIALIZER };
	snprintf(f->data_dir, sizeof(f->data_dir), "%s", config->data_dir);
	err = load(f, setup) ?: env_uv_async_add(config->env, report_sync, f, &f->wake);
	if (!err)
		err = -pthread_create(&thread, NULL, sync_thread, f);
	if (err) {
		env_uv_async_del(f->wake);
		release(f);
		return err;
	}
	pthread_detach(thread);
	*out = f;
	return 0;
}

void volume_disk_delete(const char *data_dir, uint64_t group)
{
	char path[PATH_MAX];

	for (int i = 0; i < DISK_FILES; i++)
		unlink(path_of(data_dir, group, i, path));
}

static uint64_t newest_in(const char *data_dir, uint64_t group, int table)
{
	char path[PATH_MAX];
	FILE *f = fopen(path_of(data_dir, group, table, path), "re");
	struct extent_record record;
	uint64_t newest = 0;
	struct header h;

	if (!f)
		return errno == ENOENT ? 0 : UINT64_MAX;
	if (table == VOLUME_TABLE && fread(&h, sizeof(h), 1, f) == 1 &&
	    !fseek(f, HEADER_BYTES, SEEK_SET))
		newest = be64_load(h.base);
	while (fread(&record, sizeof(record), 1, f) == 1)
		newest = max_u64(newest, be64_load(record.index));
	if (ferror(f))
		newest = UINT64_MAX;
	fclose(f);
	return newest;
}

uint64_t volume_disk_newest(const char *data_dir, uint64_t group)
{
	return max_u64(newest_in(data_dir, group, VOLUME_TABLE),
		       newest_in(data_dir, group, ANNEX_TABLE));
}
