// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A library for LD_PRELOAD that makes the disk of a process misbehave while a file exists in the
 * directory $XOS_BAD_DISK:
 *
 *   hang        syncs do not return
 *   hang-db     syncs of the database do not return, and create the file "hanging"
 *   full-write  writes fail with ENOSPC, even to allocated blocks, as with copy-on-write
 *   full-sync   syncs fail with ENOSPC, as with delayed allocation
 *   quota       writes fail with EDQUOT
 *
 * statvfs(3) keeps reporting free space, as it may in all these cases. It reports a nearly full disk for a
 * directory that has a file "low-space".
 */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#define HANG_POLL_US   50000
#define HANG_POLLS_MAX 6000
#define LOW_SPACE_BYTES (10 << 20)

static bool fault(const char *name)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", getenv("XOS_BAD_DISK"), name);
	return !access(path, F_OK);
}

static bool database_hangs(int fd)
{
	char path[PATH_MAX], target[PATH_MAX] = "";

	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	if (!fault("hang-db") || readlink(path, target, sizeof(target) - 1) < 0 ||
	    !strstr(target, "/store.db"))
		return false;
	snprintf(path, sizeof(path), "%s/hanging", getenv("XOS_BAD_DISK"));
	close(open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
	return true;
}

static int sync_with(long call, int fd)
{
	for (int i = 0; i < HANG_POLLS_MAX && (fault("hang") || database_hangs(fd)); i++)
		usleep(HANG_POLL_US);
	if (!fault("full-sync"))
		return (int)syscall(call, fd);
	errno = ENOSPC;
	return -1;
}

int fsync(int fd)
{
	return sync_with(SYS_fsync, fd);
}

int fdatasync(int fd)
{
	return sync_with(SYS_fdatasync, fd);
}

ssize_t pwrite(int fd, const void *data, size_t len, off_t at)
{
	int err = fault("quota") ? EDQUOT : 0;

	if (fault("full-write"))
		err = ENOSPC;
	if (!err)
		return syscall(SYS_pwrite64, fd, data, len, at);
	errno = err;
	return -1;
}

ssize_t pwrite64(int fd, const void *data, size_t len, off64_t at)
{
	return pwrite(fd, data, len, at);
}

int statvfs(const char *dir, struct statvfs *fs)
{
	int (*real)(const char *, struct statvfs *) = dlsym(RTLD_NEXT, "statvfs");
	char path[PATH_MAX];
	int err = real(dir, fs);

	snprintf(path, sizeof(path), "%s/low-space", dir);
	if (!err && !access(path, F_OK))
		fs->f_bavail = LOW_SPACE_BYTES / fs->f_frsize;
	return err;
}
