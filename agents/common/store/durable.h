/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A small file with the number of the last record or commit that was synced in another file. It is
 * written after that sync and has none of its own, so it is always a lower bound: exact after a crash of
 * the process, and perhaps older after a power cut.
 */
#ifndef _XOS_STORE_DURABLE_H
#define _XOS_STORE_DURABLE_H

#include <stdbool.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>

/* The number and its CRC-32C. */
#define DURABLE_BYTES 12

/* Return: false if the file keeps an older number, which is harmless. */
static inline bool durable_write(int fd, uint64_t number)
{
	uint8_t data[DURABLE_BYTES];

	be64_store(data, number);
	be32_store(data + 8, crc32c(0, data, 8));
	return pwrite(fd, data, sizeof(data), 0) == sizeof(data);
}

/* Return: 0 if the file is empty or damaged. */
static inline uint64_t durable_read(int fd)
{
	uint8_t data[DURABLE_BYTES];

	if (pread(fd, data, sizeof(data), 0) != sizeof(data) ||
	    be32_load(data + 8) != crc32c(0, data, 8))
		return 0;
	return be64_load(data);
}

#endif
