/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The free space of the file system that holds a store. */
#ifndef _XOS_STORE_SPACE_H
#define _XOS_STORE_SPACE_H

#include <stdint.h>
#include <sys/statvfs.h>

/**
 * struct store_space - bytes of a file system; both are UINT64_MAX if it reports no size
 * @size: in total
 * @free: available to an unprivileged process
 */
struct store_space {
	uint64_t size;
	uint64_t free;
};

static inline struct store_space store_space_at(const char *path)
{
	struct statvfs fs;

	if (statvfs(path, &fs) || !fs.f_blocks)
		return (struct store_space){ UINT64_MAX, UINT64_MAX };
	return (struct store_space){ .size = (uint64_t)fs.f_blocks * fs.f_frsize,
				     .free = (uint64_t)fs.f_bavail * fs.f_frsize };
}

#endif
