// SPDX-License-Identifier: GPL-2.0-or-later
#include "rotated_file.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

constexpr size_t NUMBERED_SIZE = CONFIG_TEXT_MAX + sizeof(".18446744073709551615");

static bool is_stdout(const struct rotated_file *f)
{
	return !strcmp(f->path, "-");
}

int rotated_file_open(struct rotated_file *f)
{
	int fd = is_stdout(f) ? fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0) :
				open(f->path,
				     O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK, 0640);

	if (fd < 0)
		return -errno;
	f->fd = fd;
	return 0;
}

static int reopen(struct rotated_file *f)
{
	int old = f->fd, err = rotated_file_open(f);

	if (!err)
		close(old);
	return err;
}

/* A device, a pipe and a symbolic link are never rotated. */
static bool is_regular(const struct rotated_file *f, struct stat *named)
{
	return !is_stdout(f) && !lstat(f->path, named) && S_ISREG(named->st_mode);
}

static bool is_open(const struct rotated_file *f, const struct stat *named)
{
	struct stat st;

	return !fstat(f->fd, &st) && st.st_dev == named->st_dev && st.st_ino == named->st_ino;
}

static int shift_files(const struct rotated_file *f)
{
	char from[NUMBERED_SIZE], to[NUMBERED_SIZE];

	for (uint64_t i = f->keep; i; i--) {
		snprintf(from, sizeof(from), "%s.%" PRIu64, f->path, i - 1);
		snprintf(to, sizeof(to), "%s.%" PRIu64, f->path, i);
		if (rename(i > 1 ? from : f->path, to) && errno != ENOENT)
			return -errno;
	}
	return 0;
}

/* The process that has locked the full file rotates it, unless another one has just done so. */
static int rotate(struct rotated_file *f)
{
	struct stat named;
	int err = 0;

	if (flock(f->fd, LOCK_EX | LOCK_NB))
		return errno == EWOULDBLOCK ? 0 : -errno;
	if (is_regular(f, &named) && is_open(f, &named))
		err = shift_files(f);
	flock(f->fd, LOCK_UN);
	return err ?: reopen(f);
}

int rotated_file_prepare(struct rotated_file *f, size_t len)
{
	struct stat named;
	int err;

	if (!is_regular(f, &named))
		return !is_stdout(f) && access(f->path, F_OK) && errno == ENOENT ? reopen(f) : 0;
	err = is_open(f, &named) ? 0 : reopen(f);
	if (err || !f->size_max || !named.st_size || (uint64_t)named.st_size + len <= f->size_max)
		return err;
	return rotate(f);
}

int rotated_file_write(struct rotated_file *f, struct bytes lines)
{
	ssize_t n = 1;

	for (size_t at = 0; at < lines.len && n > 0; at += (size_t)n)
		n = TEMP_FAILURE_RETRY(write(f->fd, lines.data + at, lines.len - at));
	return n < 0 ? -errno : 0;
}
