/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A file of lines that is rotated by size. The proxies of several ports may share one. */
#ifndef _XOS_FRONTD_ROTATED_FILE_H
#define _XOS_FRONTD_ROTATED_FILE_H

#include <common/base/bytes.h>
#include <common/daemon/config.h>

/**
 * struct rotated_file - an open log
 * @fd: the file
 * @size_max: unless 0, it is renamed to PATH.1 before it exceeds this size
 * @keep: the highest number of a renamed file
 * @path: its name, or "-" for standard output
 */
struct rotated_file {
	int fd;
	uint64_t size_max;
	uint64_t keep;
	char path[CONFIG_TEXT_MAX];
};

/* Set @f->fd from the other members. Return: 0 or a negative errno, as do the next two. */
[[nodiscard]] int rotated_file_open(struct rotated_file *f);
/* Call this before a write of @len bytes. After a failure, the old file stays open. */
[[nodiscard]] int rotated_file_prepare(struct rotated_file *f, size_t len);
[[nodiscard]] int rotated_file_write(struct rotated_file *f, struct bytes lines);

#endif
