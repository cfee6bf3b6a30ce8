// SPDX-License-Identifier: GPL-2.0-or-later
#include "reserve.h"

#include <errno.h>
#include <glob.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <common/base/minmax.h>
#include <common/daemon/datadir.h>
#include <common/secure/file.h>

#include "xosctl.h"

/* Space that may change between two measurements of one pool. */
constexpr uint64_t POOL_TOLERANCE = 64 << 20;

static bool guarded;
/* The reserve for which reserve_check() has refused a write, or 0. */
static uint64_t refused_for;

static uint64_t free_bytes(const struct statvfs *fs)
{
	return (uint64_t)fs->f_bavail * fs->f_frsize;
}

/* Btrfs subvolumes, ZFS datasets and overlays have devices of their own, but report the pool's space. */
bool reserve_is_shared(int fd, const char *path)
{
	struct statvfs fs, other_fs;
	struct stat st, other;
	uint64_t a, b;

	if (fstat(fd, &st) || stat(path, &other) || fstatvfs(fd, &fs) || statvfs(path, &other_fs))
		return false;
	a = free_bytes(&fs);
	b = free_bytes(&other_fs);
	return st.st_dev == other.st_dev ||
	       max_u64(a, b) - min_u64(a, b) <= min_u64(a / 64, POOL_TOLERANCE);
}

static bool holds_store(int fd)
{
	char pattern[PATH_MAX], reason[SECURE_REASON_MAX];
	struct secure_blob dir;
	bool holds = false;
	glob_t found;

	snprintf(pattern, sizeof(pattern), "%s/*" DATADIR_HINT_SUFFIX, xosctl.run_dir);
	if (glob(pattern, 0, nullptr, &found))
		return false;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		if (secure_file_read(found.gl_pathv[i], false, &dir, reason))
			continue;
		holds |= reserve_is_shared(fd, (const char *)dir.data);
		secure_blob_wipe(&dir);
	}
	globfree(&found);
	return holds;
}

struct backup_disk reserve_disk_of(int fd)
{
	struct statvfs fs;

	/* Pipes and some network file systems report no size. */
	if (fstatvfs(fd, &fs) || !fs.f_blocks)
		return (struct backup_disk){ .free = INT64_MAX };
	return (struct backup_disk){
		.free = free_bytes(&fs),
		.reserve = holds_store(fd) ? backup_reserve((uint64_t)fs.f_blocks * fs.f_frsize) : 0
	};
}

void reserve_guard(bool on)
{
	guarded = on;
	refused_for = 0;
}

int reserve_check(int fd, uint64_t len)
{
	struct backup_disk disk;
	struct stat st;

	if (!guarded || fstat(fd, &st) || !S_ISREG(st.st_mode))
		return 0;
	disk = reserve_disk_of(fd);
	if (!disk.reserve || disk.free >= disk.reserve + len)
		return 0;
	refused_for = disk.reserve;
	return -ENOSPC;
}

const char *reserve_strerror(int err)
{
	static char text[128];

	if (err != ENOSPC || !refused_for)
		return strerror(err);
	snprintf(text, sizeof(text), "%s (backups leave %" PRIu64 " MiB free for the grid's data)",
		 strerror(err), refused_for >> 20);
	return text;
}
