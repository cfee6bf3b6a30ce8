/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * File descriptors that incoming connections leave to the store. The kernel assigns the lowest free number,
 * so the highest numbers are reserved by refusing a connection that would get one.
 */
#ifndef _XOS_ENV_DESCRIPTORS_H
#define _XOS_ENV_DESCRIPTORS_H

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <sys/resource.h>
#include <unistd.h>

#include <common/base/minmax.h>

/* The reserve is a quarter of the process's limit, up to this. */
#define DESCRIPTORS_RESERVE_MAX 4096

/* Eighths of the reserve that a connection leaves free. RocksDB's tables take up to four. */
enum descriptors_user { DESCRIPTORS_PEER = 5, DESCRIPTORS_CONTROL = 7, DESCRIPTORS_CLIENT = 8 };

static inline uint64_t descriptors_limit(void)
{
	struct rlimit files;

	return getrlimit(RLIMIT_NOFILE, &files) ? UINT64_MAX : files.rlim_cur;
}

static inline uint64_t descriptors_reserve(uint64_t limit)
{
	return min_u64(limit / 4, DESCRIPTORS_RESERVE_MAX);
}

/* May the socket @listener accept a connection? If not, errno is EMFILE. */
static inline bool descriptors_admit(int listener, enum descriptors_user user)
{
	uint64_t limit = descriptors_limit();
	int next = fcntl(listener, F_DUPFD_CLOEXEC, 0);

	if (next >= 0)
		close(next);
	errno = EMFILE;
	return next >= 0 && (uint64_t)next < limit - descriptors_reserve(limit) * user / 8;
}

#endif
