/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Temporary storage that leaves no clear data on a disk. A spool keeps its recently used segments
 * in memory. The others are in a file without a name in stream_temp_dir(), each encrypted by age(1)
 * to a key that exists only in this process.
 */
#ifndef _XOS_XOSCTL_BACKUP_SPOOL_H
#define _XOS_XOSCTL_BACKUP_SPOOL_H

#include <stdint.h>
#include <stdio.h>

constexpr size_t SPOOL_SEGMENT = 2UL << 20;

struct spool;

/* The memory for one spool on this machine, in bytes. */
size_t spool_memory();

/* Return: NULL after an error, which is printed. */
struct spool *spool_new(size_t memory);
void spool_free(struct spool *s);
uint64_t spool_size(const struct spool *s);

/* Both return 0 or a negative errno. What was never written reads as zeros. */
[[nodiscard]] int spool_read(struct spool *s, void *to, size_t len, uint64_t at);
[[nodiscard]] int spool_write(struct spool *s, const void *from, size_t len, uint64_t at);

/* A new spool as a seekable stream that has no descriptor. Return: an enum xosctl_exit. */
int spool_open(FILE **out);

/* spool_vfs.c: the name of an SQLite VFS whose files are spools. */
const char *spool_vfs();

#endif
