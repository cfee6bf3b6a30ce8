// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/page_sum.h>

#include <pthread.h>
#include <sqlite3.h>
#include <stdbool.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/store/sqlite/wal_buffer.h>

/* Of "Database File Format", section 1.3: sizes of pages, and where the first one says what is reserved. */
#define PAGE_MIN    512
#define PAGE_MAX    65536
#define RESERVED_AT 20

/**
 * struct summed - what lies behind the default layer's own file
 * @methods: those of @plain, but for reading and writing
 * @plain: methods of the default layer
 * @on: this database has checksums
 * @wal: instead of all these, for a write-ahead log
 */
struct summed {
	sqlite3_io_methods methods;
	const sqlite3_io_methods *plain;
	bool on;
	struct wal_buffer wal;
};

static sqlite3_vfs *plain_vfs, vfs;

static struct summed *summed_of(sqlite3_file *file)
{
	return (struct summed *)((char *)file + plain_vfs->szOsFile);
}

/* With its place, so that a page that was written to another one is found, too. */
static uint32_t sum_of(const uint8_t *page, int len, sqlite3_int64 at)
{
	return crc32c((uint32_t)(at / len), page, (size_t)len - PAGE_SUM_LEN);
}

/* The first page has no rows, and is read before SQLite's log has mended a torn write of it. */
static bool has_sum(struct summed *s, const uint8_t *page, int len, sqlite3_int64 at)
{
	if (!at && len > RESERVED_AT)
		s->on = page[RESERVED_AT] == PAGE_SUM_LEN;
	return s->on && at && len >= PAGE_MIN && len <= PAGE_MAX && !(len & (len - 1)) &&
	       !(at % len);
}

static int summed_read(sqlite3_file *file, void *data, int len, sqlite3_int64 at)
{
	struct summed *s = summed_of(file);
	int rc = s->plain->xRead(file, data, len, at);
	const uint8_t *page = data;

	if (rc || !has_sum(s, page, len, at))
		return rc;
	return be32_load(page + len - PAGE_SUM_LEN) == sum_of(page, len, at) ? SQLITE_OK :
									       SQLITE_IOERR_DATA;
}

static int summed_write(sqlite3_file *file, const void *data, int len, sqlite3_int64 at)
{
	struct summed *s = summed_of(file);
	uint8_t page[PAGE_MAX];

	if (!has_sum(s, data, len, at))
		return s->plain->xWrite(file, data, len, at);
	memcpy(page, data, (size_t)len);
	be32_store(page + len - PAGE_SUM_LEN, sum_of(page, len, at));
	return s->plain->xWrite(file, page, len, at);
}

static int summed_open(sqlite3_vfs *self, const char *name, sqlite3_file *file, int flags, int *out)
{
	int rc = plain_vfs->xOpen(plain_vfs, name, file, flags, out);
	struct summed *s = summed_of(file);

	if (!rc && flags & SQLITE_OPEN_WAL)
		wal_buffer_attach(&s->wal, file);
	if (rc || !(flags & SQLITE_OPEN_MAIN_DB))
		return rc;
	*s = (struct summed){ .methods = *file->pMethods, .plain = file->pMethods };
	/* Version 3 would let pages be mapped, past the check. */
	s->methods.iVersion = 2;
	s->methods.xRead = summed_read;
	s->methods.xWrite = summed_write;
	file->pMethods = &s->methods;
	return SQLITE_OK;
}

static void vfs_register(void)
{
	/* The statistics take a global lock for each allocation. This fails if SQLite is in use. */
	sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
	/*
	 * This VFS keeps the WAL index on the heap. The default one maps a file for it, and a store
	 * to that mapping raises SIGBUS when a copy-on-write file system is full.
	 */
	plain_vfs = sqlite3_vfs_find("unix-excl");
	xassert(plain_vfs && !(plain_vfs->szOsFile % _Alignof(struct summed)));
	vfs = *plain_vfs;
	vfs.zName = "xos-page-sum";
	vfs.szOsFile += sizeof(struct summed);
	vfs.xOpen = summed_open;
	xassert(!sqlite3_vfs_register(&vfs, 0));
}

const char *page_sum_vfs(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	pthread_once(&once, vfs_register);
	return vfs.zName;
}
