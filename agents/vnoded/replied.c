// SPDX-License-Identifier: GPL-2.0-or-later
#include "replied.h"

#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/vfs.h>
#include <unistd.h>

#define BOOT_ID_LEN 36
/* Terms that are remembered, the latest ones. */
#define TERMS	    16

/**
 * struct replied_file - contents of the file
 * @boot_id: of the boot in which it is valid
 * @highest: highest index that was replied to early
 * @term: terms in which the replica led, 0 for none
 */
struct replied_file {
	char boot_id[BOOT_ID_LEN];
	_Atomic uint64_t highest;
	_Atomic uint64_t term[TERMS];
};

static void path_of(char *path, const char *run_dir, uint64_t group)
{
	snprintf(path, PATH_MAX, "%s/vnode-%016llx.replied", run_dir, (unsigned long long)group);
}

static bool read_boot_id(char *id)
{
	int fd = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);
	bool good = fd >= 0 && read(fd, id, BOOT_ID_LEN) == BOOT_ID_LEN;

	if (fd >= 0)
		close(fd);
	return good;
}

/* Where every write needs new space, a store to the mapping could raise SIGBUS. */
static bool writes_in_place(int fd)
{
	struct statfs fs;

	return !fstatfs(fd, &fs) && (unsigned long)fs.f_type != BTRFS_SUPER_MAGIC;
}

static bool prepare(int fd)
{
	struct replied_file fresh = { .highest = 0 }, found;

	if (!writes_in_place(fd) || !read_boot_id(fresh.boot_id))
		return false;
	if (pread(fd, &found, sizeof(found), 0) == sizeof(found) &&
	    !memcmp(found.boot_id, fresh.boot_id, BOOT_ID_LEN))
		return true;
	return pwrite(fd, &fresh, sizeof(fresh), 0) == sizeof(fresh);
}

void replied_open(struct replied *r, const char *run_dir, uint64_t group)
{
	void *mem = MAP_FAILED;
	char path[PATH_MAX];
	int fd;

	r->file = NULL;
	path_of(path, run_dir, group);
	fd = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return;
	if (prepare(fd))
		mem = mmap(NULL, sizeof(*r->file), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	close(fd);
	if (mem != MAP_FAILED)
		r->file = mem;
}

void replied_close(struct replied *r)
{
	if (r->file)
		munmap(r->file, sizeof(*r->file));
	r->file = NULL;
}

void replied_delete(const char *run_dir, uint64_t group)
{
	char path[PATH_MAX];

	path_of(path, run_dir, group);
	unlink(path);
}

void replied_leads(struct replied *r, uint64_t term)
{
	int oldest = 0;

	if (!r->file)
		return;
	for (int i = 1; i < TERMS; i++) {
		if (r->file->term[i] < r->file->term[oldest])
			oldest = i;
	}
	r->file->term[oldest] = term;
}

void replied_early(struct replied *r, uint64_t index)
{
	if (r->file && index > r->file->highest)
		atomic_store_explicit(&r->file->highest, index, memory_order_release);
}

bool replied_never(const struct replied *r, uint64_t term, uint64_t index)
{
	for (int i = 0; r->file && index > r->file->highest && i < TERMS; i++) {
		if (r->file->term[i] == term)
			return true;
	}
	return false;
}
