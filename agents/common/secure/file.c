// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/file.h>

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/size.h>
#include <common/base/textfile.h>

#define LOCK_TRIES    50
#define LOCK_PAUSE_US 10000

static int complain(char *reason, const char *path, int err)
{
	snprintf(reason, SECURE_REASON_MAX, "%.180s: %s", path, strerror(-err));
	return err;
}

static int check_secret(const struct stat *st, const char *path, char *reason)
{
	if (st->st_uid != geteuid() && st->st_uid != 0) {
		snprintf(reason, SECURE_REASON_MAX,
			 "%.160s: belongs to user %u, neither to this user nor to root", path,
			 (unsigned int)st->st_uid);
		return -EACCES;
	}
	if (st->st_mode & 07777 & ~0600) {
		snprintf(reason, SECURE_REASON_MAX,
			 "%.160s: mode %04o, a key must not be accessible to others (chmod 600)",
			 path, (unsigned int)(st->st_mode & 07777));
		return -EACCES;
	}
	return 0;
}

/*
 * As long as it was when it was looked at. A block for the longest there may be would, once it is
 * freed, make malloc(3) take tables of that size from the heap (M_MMAP_THRESHOLD in mallopt(3)): they
 * would be cleared there, and so be memory in use.
 */
static int read_all(int fd, size_t size, struct secure_blob *out)
{
	ssize_t n = 1;

	if (size > SECURE_FILE_MAX)
		return -EFBIG;
	out->data = malloc(size_add(size, 1));
	if (!out->data)
		return -ENOMEM;
	while (n && out->len < size) {
		n = read(fd, out->data + out->len, size - out->len);
		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return -errno;
		out->len += (size_t)n;
	}
	out->data[out->len] = 0;
	return 0;
}

int secure_file_read(const char *path, bool secret, struct secure_blob *out, char *reason)
{
	struct secure_blob blob = { NULL, 0 };
	struct stat st;
	int fd, err;

	fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0)
		return complain(reason, path, -errno);
	if (fstat(fd, &st) || !S_ISREG(st.st_mode)) {
		snprintf(reason, SECURE_REASON_MAX, "%.180s: not a regular file", path);
		err = -EINVAL;
		goto out_close;
	}
	err = secret ? check_secret(&st, path, reason) : 0;
	if (err)
		goto out_close;
	err = read_all(fd, (size_t)st.st_size, &blob);
	if (err) {
		complain(reason, path, err);
		secure_blob_wipe(&blob);
	} else {
		*out = blob;
	}
out_close:
	close(fd);
	return err;
}

int secure_text_read(const char *path, bool secret, struct secure_blob *out, char *reason)
{
	struct secure_blob raw, text;
	const char *wrong = NULL;
	unsigned int line;
	int err = secure_file_read(path, secret, &raw, reason);

	if (err)
		return err;
	text.len = TEXTFILE_SIZE(raw.len);
	text.data = malloc(text.len);
	if (text.data)
		wrong = textfile_decode(bytes_of(raw.data, raw.len), (char *)text.data, &line);
	secure_blob_wipe(&raw);
	if (!text.data)
		return complain(reason, path, -ENOMEM);
	if (wrong) {
		snprintf(reason, SECURE_REASON_MAX, "%.160s:%u: %s", path, line, wrong);
		secure_blob_wipe(&text);
		return -EINVAL;
	}
	*out = (struct secure_blob){ text.data, strlen((char *)text.data) };
	explicit_bzero(text.data + out->len, text.len - out->len);
	return 0;
}

static int write_all(int fd, const uint8_t *data, size_t len)
{
	while (len) {
		ssize_t n = write(fd, data, len);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return n ? -errno : -EIO;
		data += n;
		len -= (size_t)n;
	}
	return 0;
}

/* Locked, because the agents of a machine share one credentials directory. */
static int open_folder(const char *path)
{
	char dir[SECURE_PATH_MAX];
	char *slash;
	int fd;

	snprintf(dir, sizeof(dir), "%s", path);
	slash = strrchr(dir, '/');
	if (slash)
		slash[slash == dir] = 0;
	fd = open(slash ? dir : ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	/* Without the lock O_EXCL still detects most collisions; an agent must not wait for ever. */
	for (int i = 0; i < LOCK_TRIES && flock(fd, LOCK_EX | LOCK_NB) && errno == EWOULDBLOCK; i++)
		usleep(LOCK_PAUSE_US);
	return fd;
}

static int give_to_owner(int dir, int fd)
{
	struct stat st;

	if (geteuid())
		return 0;
	if (fstat(dir, &st))
		return -errno;
	return st.st_uid && fchown(fd, st.st_uid, st.st_gid) ? -errno : 0;
}

static int replace(int dir, const char *path, unsigned int mode, const void *data, size_t len,
		   char *reason)
{
	bool durable = !(mode & SECURE_FILE_VOLATILE);
	char aside[SECURE_PATH_MAX];
	int fd, err;

	if (snprintf(aside, sizeof(aside), "%s.new", path) >= (int)sizeof(aside))
		return complain(reason, path, -ENAMETOOLONG);
	if (unlink(aside) && errno != ENOENT)
		return complain(reason, aside, -errno);
	fd = open(aside, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, mode & 0600);
	if (fd < 0)
		return complain(reason, aside, -errno);
	err = write_all(fd, data, len);
	if (!err && durable && fsync(fd))
		err = -errno;
	if (!err && fchmod(fd, mode & 07777))
		err = -errno;
	if (!err && mode & SECURE_FILE_GIVE)
		err = give_to_owner(dir, fd);
	close(fd);
	if (!err && rename(aside, path))
		err = -errno;
	if (err)
		unlink(aside);
	else if (durable && fsync(dir))
		err = -errno;
	return err ? complain(reason, path, err) : 0;
}

int secure_file_write(const char *path, unsigned int mode, const void *data, size_t len,
		      char *reason)
{
	int dir = open_folder(path), err;

	if (dir < 0)
		return complain(reason, path, dir);
	err = replace(dir, path, mode, data, len, reason);
	close(dir);
	return err;
}

int secure_file_remove(const char *path, char *reason)
{
	int dir, err;

	if (unlink(path))
		return errno == ENOENT ? 0 : complain(reason, path, -errno);
	dir = open_folder(path);
	if (dir < 0)
		return complain(reason, path, dir);
	err = fsync(dir) ? complain(reason, path, -errno) : 0;
	close(dir);
	return err;
}

uint64_t secure_file_stamp(const char *path)
{
	struct stat st;

	if (stat(path, &st))
		return 0;
	return (uint64_t)st.st_ctim.tv_sec * 1000000000 + (uint64_t)st.st_ctim.tv_nsec + st.st_ino;
}

const char *secure_path(char *out, const char *dir, const char *name)
{
	if (snprintf(out, SECURE_PATH_MAX, "%s/%s", dir, name) >= SECURE_PATH_MAX)
		strcpy(out, "/dev/null/path-too-long");
	return out;
}

void secure_blob_wipe(struct secure_blob *blob)
{
	if (blob->data) {
		explicit_bzero(blob->data, blob->len);
		free(blob->data);
	}
	blob->data = NULL;
	blob->len = 0;
}
