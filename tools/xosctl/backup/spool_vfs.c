// SPDX-License-Identifier: GPL-2.0-or-later
/* Spools as the temporary files of SQLite. One connection uses each, so they need no locks. */
#include "spool.h"

#include <sqlite3.h>

constexpr int SECTOR_SIZE = 4096;

struct spool_file {
	sqlite3_file base;
	struct spool *spool;
};

static struct spool *spool_of(sqlite3_file *f)
{
	return ((struct spool_file *)f)->spool;
}

static int file_close(sqlite3_file *f)
{
	spool_free(spool_of(f));
	return SQLITE_OK;
}

static int file_read(sqlite3_file *f, void *to, int len, sqlite3_int64 at)
{
	if (spool_read(spool_of(f), to, (size_t)len, (uint64_t)at))
		return SQLITE_IOERR_READ;
	return (uint64_t)(at + len) > spool_size(spool_of(f)) ? SQLITE_IOERR_SHORT_READ : SQLITE_OK;
}

static int file_write(sqlite3_file *f, const void *from, int len, sqlite3_int64 at)
{
	return spool_write(spool_of(f), from, (size_t)len, (uint64_t)at) ? SQLITE_IOERR_WRITE :
									   SQLITE_OK;
}

/* The index has no journal and is never vacuumed. */
static int file_truncate(sqlite3_file *f, sqlite3_int64 size)
{
	return (uint64_t)size < spool_size(spool_of(f)) ? SQLITE_IOERR_TRUNCATE : SQLITE_OK;
}

static int file_size(sqlite3_file *f, sqlite3_int64 *size)
{
	*size = (sqlite3_int64)spool_size(spool_of(f));
	return SQLITE_OK;
}

static int file_ignore(sqlite3_file *f, int flags)
{
	return SQLITE_OK;
}

static int file_is_reserved(sqlite3_file *f, int *reserved)
{
	*reserved = 0;
	return SQLITE_OK;
}

static int file_control(sqlite3_file *f, int op, void *arg)
{
	return SQLITE_NOTFOUND;
}

static int file_sector_size(sqlite3_file *f)
{
	return SECTOR_SIZE;
}

static int file_characteristics(sqlite3_file *f)
{
	return 0;
}

static int file_open(sqlite3_vfs *vfs, const char *name, sqlite3_file *f, int flags, int *out_flags)
{
	static const sqlite3_io_methods methods = {
		.iVersion = 1,
		.xClose = file_close,
		.xRead = file_read,
		.xWrite = file_write,
		.xTruncate = file_truncate,
		.xSync = file_ignore,
		.xFileSize = file_size,
		.xLock = file_ignore,
		.xUnlock = file_ignore,
		.xCheckReservedLock = file_is_reserved,
		.xFileControl = file_control,
		.xSectorSize = file_sector_size,
		.xDeviceCharacteristics = file_characteristics,
	};
	struct spool *s = spool_new(spool_memory());

	*(struct spool_file *)f = (struct spool_file){ { s ? &methods : nullptr }, s };
	if (out_flags)
		*out_flags = flags;
	return s ? SQLITE_OK : SQLITE_CANTOPEN;
}

const char *spool_vfs()
{
	static sqlite3_vfs vfs;

	if (!vfs.zName) {
		vfs = *sqlite3_vfs_find(nullptr);
		vfs.zName = "xosctl-spool";
		vfs.szOsFile = sizeof(struct spool_file);
		vfs.xOpen = file_open;
		sqlite3_vfs_register(&vfs, false);
	}
	return vfs.zName;
}
