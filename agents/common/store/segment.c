// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/segment.h>

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/crc32c.h>

#define MAGIC	     0x584f534c /* "XOSL" */
#define FORMAT	     2
#define CRC_OFF	     16
#define SALT_OFF     20
#define SALT_CRC_OFF 28
#define HDR_USED     32
#define SPARE	     "spare"
#define SPARE_TMP    "spare.tmp"
#define ZEROS_BYTES  (256 * 1024)
#define NAME_DIGITS  16

/* Not const, so that it takes no space in the program file. */
static uint8_t zeros[ZEROS_BYTES] __attribute__((aligned(SEGMENT_BLOCK)));

void segment_name(uint64_t first, char *name)
{
	snprintf(name, SEGMENT_NAME_MAX, "%016" PRIx64 ".log", first);
}

bool segment_first(const char *name, uint64_t *first)
{
	char same[SEGMENT_NAME_MAX];

	if (strlen(name) <= NAME_DIGITS)
		return false;
	*first = strtoull(name, NULL, 16);
	segment_name(*first, same);
	return !strcmp(name, same);
}

static int write_all(int fd, const uint8_t *data, size_t len, uint64_t at)
{
	while (len) {
		ssize_t n = pwrite(fd, data, len, (off_t)at);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return n ? -errno : -EIO;
		data += n;
		len -= (size_t)n;
		at += (size_t)n;
	}
	return 0;
}

static int read_all(int fd, uint8_t *data, size_t len, uint64_t at)
{
	while (len) {
		ssize_t n = pread(fd, data, len, (off_t)at);

		if (n < 0 && errno == EINTR)
			continue;
		/* An unreadable sector is damage, as a changed one is. */
		if (n < 0 && errno == EIO)
			return -EBADMSG;
		if (n <= 0)
			return n ? -errno : -ENODATA;
		data += n;
		len -= (size_t)n;
		at += (size_t)n;
	}
	return 0;
}

static int write_zeros(int fd, uint64_t from, uint64_t to)
{
	int err = 0;

	for (; from < to && !err; from += ZEROS_BYTES)
		err = write_all(fd, zeros, to - from < ZEROS_BYTES ? to - from : ZEROS_BYTES, from);
	return err;
}

static int sync_dir(int dir)
{
	return fsync(dir) ? -errno : 0;
}

/* Return: it was otherwise before. */
static bool set_direct(int fd, bool direct)
{
	int flags = fcntl(fd, F_GETFL);

	return flags >= 0 && !(flags & O_DIRECT) == direct && !fcntl(fd, F_SETFL, flags ^ O_DIRECT);
}

static int spare_begin(struct segment_spare *s, int dir, uint64_t size)
{
	int err;

	s->at = 0;
	s->fd = openat(dir, SPARE_TMP, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (s->fd < 0)
		return -errno;
	/* A full disk is found here, before anything is written. */
	err = -posix_fallocate(s->fd, 0, (off_t)size);
	/* Else all would be written by the sync at the end, and those of others would wait for it. */
	set_direct(s->fd, true);
	return err;
}

/* It is all there: its name needs no sync, segment_begin() does that. */
static int spare_end(struct segment_spare *s, int dir)
{
	if (fsync(s->fd) || renameat(dir, SPARE_TMP, dir, SPARE))
		return -errno;
	close(s->fd);
	s->fd = -1;
	return 0;
}

int segment_spare_make(struct segment_spare *s, int dir, uint64_t size, uint64_t most)
{
	uint64_t end;
	struct stat st;
	int err = 0;

	if (!fstatat(dir, SPARE, &st, 0))
		return 0;
	if (s->fd < 0)
		err = spare_begin(s, dir, size);
	end = size - s->at > most ? s->at + most : size;
	if (!err)
		err = write_zeros(s->fd, s->at, end);
	if (err == -EINVAL && set_direct(s->fd, false))
		err = write_zeros(s->fd, s->at, end);
	s->at = end;
	if (!err)
		err = end < size ? -EAGAIN : spare_end(s, dir);
	if (err && err != -EAGAIN)
		segment_spare_drop(s, dir);
	return err;
}

void segment_spare_drop(struct segment_spare *s, int dir)
{
	if (s->fd < 0)
		return;
	close(s->fd);
	s->fd = -1;
	unlinkat(dir, SPARE_TMP, 0);
}

int segment_header_write(int fd, uint64_t first, uint64_t salt)
{
	uint8_t hdr[HDR_USED];

	be32_store(hdr, MAGIC);
	be32_store(hdr + 4, FORMAT);
	be64_store(hdr + 8, first);
	be32_store(hdr + CRC_OFF, crc32c(0, hdr, CRC_OFF));
	be64_store(hdr + SALT_OFF, salt);
	be32_store(hdr + SALT_CRC_OFF, crc32c(0, hdr, SALT_CRC_OFF));
	return write_all(fd, hdr, sizeof(hdr), 0) ?: fdatasync(fd) ? -errno : 0;
}

static int header_check(int fd, uint64_t first, uint64_t *salt)
{
	uint8_t hdr[HDR_USED];
	int err = read_all(fd, hdr, sizeof(hdr), 0);

	if (err)
		return err == -ENODATA ? -EBADMSG : err;
	if (be32_load(hdr) != MAGIC || be32_load(hdr + CRC_OFF) != crc32c(0, hdr, CRC_OFF) ||
	    be64_load(hdr + 8) != first)
		return -EBADMSG;
	if (be32_load(hdr + 4) != FORMAT)
		return -EPROTO;
	*salt = be64_load(hdr + SALT_OFF);
	return be32_load(hdr + SALT_CRC_OFF) == crc32c(0, hdr, SALT_CRC_OFF) ? 0 : -EBADMSG;
}

int segment_begin(int dir, uint64_t size, uint64_t first, struct segment *s)
{
	char name[SEGMENT_NAME_MAX];
	const char *from = SPARE;
	uint64_t salt;
	int fd, err;

	if (getrandom(&salt, sizeof(salt), 0) != sizeof(salt))
		return -EIO;
	segment_name(first, name);
	/* An attempt that found the disk full may have got as far as the rename. */
	if (!faccessat(dir, name, F_OK, 0))
		from = name;
	fd = openat(dir, from, O_RDWR | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	err = segment_header_write(fd, first, salt);
	if (!err && renameat(dir, from, dir, name))
		err = -errno;
	if (!err)
		err = sync_dir(dir);
	if (err) {
		close(fd);
		return err;
	}
	*s = (struct segment){
		.fd = fd, .first = first, .salt = salt, .at = SEGMENT_HDR, .size = size
	};
	return 0;
}

int segment_open(int dir, uint64_t first, struct segment *s)
{
	char name[SEGMENT_NAME_MAX];
	uint64_t salt = 0;
	struct stat st;
	int fd, err = 0;

	segment_name(first, name);
	fd = openat(dir, name, O_RDWR | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	if (fstat(fd, &st))
		err = -errno;
	else if (st.st_size < SEGMENT_HDR)
		err = -EBADMSG;
	if (!err)
		err = header_check(fd, first, &salt);
	if (err) {
		close(fd);
		return err;
	}
	*s = (struct segment){ .fd = fd,
			       .first = first,
			       .salt = salt,
			       .at = SEGMENT_HDR,
			       .size = (uint64_t)st.st_size };
	return 0;
}

int segment_read(const struct segment *s, struct bytes *out)
{
	size_t len = s->size - SEGMENT_HDR;
	uint8_t *data = malloc(len ? len : 1);
	int err;

	if (!data)
		return -ENOMEM;
	err = read_all(s->fd, data, len, SEGMENT_HDR);
	if (err) {
		free(data);
		return err;
	}
	*out = bytes_of(data, len);
	return 0;
}

/* It saves a copy and the upkeep of the cache: a third of the time of a small sync. */
void segment_direct(struct segment *s)
{
	set_direct(s->fd, true);
}

int segment_write(struct segment *s, struct buf *out)
{
	size_t rest = out->len % SEGMENT_BLOCK, whole = out->len - rest, padded = whole;
	int err;

	if (rest) {
		padded += SEGMENT_BLOCK;
		memset(out->data + out->len, 0, padded - out->len);
	}
	xassert(s->at + padded <= s->size);
	err = write_all(s->fd, out->data, padded, s->at);
	/* Some file systems say only now that they cannot. */
	if (err == -EINVAL && set_direct(s->fd, false))
		err = write_all(s->fd, out->data, padded, s->at);
	if (err)
		return err;
	s->at += whole;
	memmove(out->data, out->data + whole, rest);
	out->len = rest;
	return 0;
}

int segment_resume(struct segment *s, struct bytes records)
{
	uint64_t end = s->at + records.len;
	int err = write_all(s->fd, records.data, records.len, s->at);

	/* The file may have been cut after its last record. */
	s->size += -s->size % SEGMENT_BLOCK;
	if (!err)
		err = segment_erase(s, end);
	s->at = end - end % SEGMENT_BLOCK;
	return err;
}

int segment_erase(const struct segment *s, uint64_t from)
{
	return write_zeros(s->fd, from, s->size);
}

bool segment_on_disk(const struct segment *s, struct bytes records)
{
	struct bytes all;
	bool same;

	/* A clean page may differ from the disk after a failed sync, so evict all and read again. */
	if (fdatasync(s->fd) || posix_fadvise(s->fd, 0, 0, POSIX_FADV_DONTNEED) ||
	    segment_read(s, &all))
		return false;
	same = !memcmp(all.data, records.data, records.len);
	free((void *)all.data);
	return same;
}

int segment_retire(int dir, uint64_t first, bool keep)
{
	char name[SEGMENT_NAME_MAX];

	segment_name(first, name);
	if (keep ? renameat(dir, name, dir, SPARE) : unlinkat(dir, name, 0))
		return -errno;
	/* The old name must not come back when the header is another one. */
	return sync_dir(dir);
}

void segment_close(struct segment *s)
{
	if (s->fd >= 0)
		close(s->fd);
	s->fd = -1;
}
