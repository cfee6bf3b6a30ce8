// SPDX-License-Identifier: GPL-2.0-or-later
/* Directories, and the small files of /proc and /sys. */
#include "runner.h"

#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

int open_directory(int at, const char *path)
{
	return openat(at, path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

bool make_path(const char *path, mode_t mode, uid_t owner)
{
	char part[PATH_MAX];

	for (const char *end = path; *end;) {
		int err;

		end = strchrnul(end + 1, '/');
		snprintf(part, sizeof(part), "%.*s", (int)(end - path), path);
		err = *end || S_ISDIR(mode) ? mkdir(part, 0755) : mknod(part, S_IFREG | 0600, 0);
		/* Root owns it already. On the machine, a user may since have redirected the path. */
		if (err ? errno != EEXIST : owner && lchown(part, owner, owner))
			return false;
	}
	return true;
}

bool file_get(int at, const char *path, char *text, size_t size)
{
	int fd = openat(at, path, O_RDONLY | O_CLOEXEC);
	ssize_t len = read(fd, text, size - 1);

	close(fd);
	text[len > 0 ? len : 0] = '\0';
	return len > 0;
}

bool file_put(int at, const char *path, const char *fmt, ...)
{
	int fd = openat(at, path, O_WRONLY | O_CLOEXEC), len;
	va_list args;

	if (fd < 0)
		return false;
	va_start(args, fmt);
	len = vdprintf(fd, fmt, args);
	va_end(args);
	close(fd);
	return len >= 0;
}
