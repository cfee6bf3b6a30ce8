// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A log segment of format 1 has no salt, and its records are those of format 2 with salt 0. Only
 * the header changes. It lies within one sector, so a crash leaves the old header or the new one.
 */
#include <common/store/migrate/migrate.h>

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/store/segment.h>

int migrate_segment1(int dir, uint64_t first)
{
	char name[SEGMENT_NAME_MAX];
	uint8_t format[4];
	int fd, err;

	segment_name(first, name);
	fd = openat(dir, name, O_RDWR | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	if (pread(fd, format, sizeof(format), 4) != sizeof(format))
		err = -EIO;
	else
		err = be32_load(format) == 1 ? segment_header_write(fd, first, 0) : -EPROTO;
	close(fd);
	return err;
}
