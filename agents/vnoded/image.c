// SPDX-License-Identifier: GPL-2.0-or-later
#include "image.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <common/env/file_work.h>
#include <common/store/writer.h>
#include <common/wire/wire.h>

#define HEADER_LEN     16
/* To close a file without a name frees it, which takes longer than heartbeats may when it is large. */
#define CLOSE_HERE_MAX (8 * 1024 * 1024)

struct closer {
	struct file_job job;
	int fd;
};

static void close_file(struct file_job *job)
{
	struct closer *c = caa_container_of(job, struct closer, job);

	close(c->fd);
	free(c);
}

static void discard(int fd)
{
	struct closer *c = lseek(fd, 0, SEEK_END) > CLOSE_HERE_MAX ? malloc(sizeof(*c)) : NULL;

	if (!c) {
		close(fd);
		return;
	}
	*c = (struct closer){ .job.work = close_file, .fd = fd };
	file_work_submit(&c->job);
}

void image_init(struct image *i, const char *folder, uint64_t group)
{
	i->fd = -1;
	i->next = -1;
	snprintf(i->path, sizeof(i->path), "%s/%016llx.image", folder, (unsigned long long)group);
}

int image_share(struct image *i, const struct image *from)
{
	i->fd = from->fd < 0 ? -1 : fcntl(from->fd, F_DUPFD_CLOEXEC, 0);
	return from->fd >= 0 && i->fd < 0 ? -errno : 0;
}

void image_exit(struct image *i)
{
	image_end(i, false);
	if (i->fd >= 0)
		discard(i->fd);
	i->fd = -1;
	unlink(i->path);
}

/* The file needs no sync and no name: after a restart the log gives its snapshot again. */
int image_begin(struct image *i)
{
	image_end(i, false);
	i->next = open(i->path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (i->next < 0 && store_no_space(-errno))
		i->next = memfd_create("image", MFD_CLOEXEC);
	if (i->next < 0)
		return -errno;
	unlink(i->path);
	return 0;
}

/* Consumes @data as far as it was written. */
static int write_all(int fd, struct bytes *data)
{
	while (data->len) {
		ssize_t n = write(fd, data->data, data->len);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return n ? -errno : -ENOSPC;
		data->data += n;
		data->len -= (size_t)n;
	}
	return 0;
}

/* A replica needs its image to start the service, so a full disk must not deny it one. */
static int move_to_memory(struct image *i)
{
	int fd = memfd_create("image", MFD_CLOEXEC), err = 0;
	uint8_t block[16384];
	ssize_t n = 0;

	if (fd < 0)
		return -errno;
	for (off_t at = 0; !err && (n = pread(i->next, block, sizeof(block), at)) > 0; at += n)
		err = write_all(fd, &(struct bytes){ .data = block, .len = (size_t)n });
	if (n < 0)
		err = -errno;
	discard(err ? fd : i->next);
	if (!err)
		i->next = fd;
	return err;
}

int image_write(struct image *i, struct bytes data)
{
	int err = write_all(i->next, &data);

	if (!store_no_space(err))
		return err;
	return move_to_memory(i) ?: write_all(i->next, &data);
}

void image_end(struct image *i, bool good)
{
	if (i->next < 0)
		return;
	if (good) {
		if (i->fd >= 0)
			discard(i->fd);
		i->fd = i->next;
	} else {
		discard(i->next);
	}
	i->next = -1;
}

size_t image_bytes(struct image *i, uint64_t pos, void *out, size_t len)
{
	ssize_t n = i->fd < 0 ? 0 : pread(i->fd, out, len, (off_t)pos);

	return n > 0 ? (size_t)n : 0;
}

struct bytes image_message(struct image *i, uint64_t *pos)
{
	size_t len;

	if (image_bytes(i, *pos, i->room, HEADER_LEN) != HEADER_LEN ||
	    wire_frame_len(bytes_of(i->room, HEADER_LEN), &len) || len > sizeof(i->room) ||
	    image_bytes(i, *pos, i->room, len) != len)
		return bytes_of(NULL, 0);
	*pos += len;
	return bytes_of(i->room, len);
}
