// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/page_sum.h>

#include <fcntl.h>
#include <pthread.h>
#include <sqlite3.h>
#include <stdbool.h>
#include <string.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/store/sqlite/no_space.h>
#include <common/store/sqlite/wal_buffer.h>

/* SQLite's default page size, and the searches for a wrong bit that may fail; each takes about 20 ms. */
#define PAGE_BYTES   4096
#define SEARCHES_MAX 16

/* Of "Database File Format", section 1.3: sizes of pages, and where the first one says what is reserved. */
#define PAGE_MIN    512
#define PAGE_MAX    65536
#define RESERVED_AT 20

/* SQLite's header has its change counter twice. */
#define HEADER_BYTES	100
#define COUNTER_AT	24
#define COUNTER_COPY_AT 92
/* In bytes that SQLite does not use: a third copy, the checksum of the first page, and the position. */
#define SUM_COUNTER_AT	72
#define SUM_AT		76
#define POSITION_AT	80
#define POSITION_END	88

/**
 * struct summed - what lies behind the default layer's own file
 * @methods: those of @plain, but for reading and writing
 * @plain: methods of the default layer
 * @on: this database has checksums
 * @written: pages were written since the last sync
 * @position: in the header, while @written
 * @shared: see there
 * @wal: instead of all these, for a write-ahead log
 */
struct summed {
	sqlite3_io_methods methods;
	const sqlite3_io_methods *plain;
	bool on;
	bool written;
	uint64_t position;
	struct page_sum_file shared;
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

static uint32_t first_sum_of(const uint8_t *page, int len)
{
	return crc32c(crc32c(0, page, SUM_AT), page + POSITION_END, (size_t)len - POSITION_END);
}

/* Older releases and other programs leave the checksum stale, but they advance both counters. */
static bool first_has_sum(const uint8_t *header)
{
	uint32_t counter = be32_load(header + SUM_COUNTER_AT);

	return counter && (counter == be32_load(header + COUNTER_AT) ||
			   counter == be32_load(header + COUNTER_COPY_AT));
}

static bool is_page(int len, sqlite3_int64 at)
{
	return len >= PAGE_MIN && len <= PAGE_MAX && !(len & (len - 1)) && !(at % len);
}

/* SQLite reads some new pages before it writes them. A part of a page means that the file was cut. */
static bool is_cut(sqlite3_file *file, int rc, sqlite3_int64 at)
{
	sqlite3_int64 size;

	return rc == SQLITE_IOERR_SHORT_READ && !file->pMethods->xFileSize(file, &size) &&
	       size > at;
}

/* A page that a crash has torn is in the write-ahead log, so SQLite reads at most its header here. */
static int summed_read(sqlite3_file *file, void *data, int len, sqlite3_int64 at)
{
	struct summed *s = summed_of(file);
	int rc = s->plain->xRead(file, data, len, at);
	const uint8_t *page = data;
	bool bad;

	if (!rc && !at && len > RESERVED_AT)
		s->on = page[RESERVED_AT] == PAGE_SUM_LEN;
	if ((rc && !is_cut(file, rc, at)) || !is_page(len, at))
		return rc;
	if (at) {
		s->shared.reads++;
		bad = s->on && be32_load(page + len - PAGE_SUM_LEN) != sum_of(page, len, at);
	} else {
		bad = first_has_sum(page) && be32_load(page + SUM_AT) != first_sum_of(page, len);
	}
	return bad ? SQLITE_IOERR_DATA : rc;
}

/* Bring the position up to the last commit. It never decreases. */
static int position_advance(sqlite3_file *file, bool complete)
{
	struct summed *s = summed_of(file);
	uint8_t data[POSITION_END - POSITION_AT];
	int rc = s->plain->xRead(file, data, sizeof(data), POSITION_AT);

	if (rc && rc != SQLITE_IOERR_SHORT_READ)
		return rc;
	s->position = be64_load(data);
	if (s->position >= 2 * s->shared.commit)
		return SQLITE_OK;
	s->position = 2 * s->shared.commit - !complete;
	be64_store(data, s->position);
	return sqlite_io_status(s->plain->xWrite(file, data, sizeof(data), POSITION_AT));
}

static int summed_write(sqlite3_file *file, const void *data, int len, sqlite3_int64 at)
{
	struct summed *s = summed_of(file);
	bool current = s->written && s->position + 1 >= 2 * s->shared.commit;
	int rc = current ? SQLITE_OK : position_advance(file, false);
	uint8_t page[PAGE_MAX];

	s->written = !rc;
	if (rc || !is_page(len, at) || (at && !s->on))
		return rc ?: sqlite_io_status(s->plain->xWrite(file, data, len, at));
	memcpy(page, data, (size_t)len);
	if (at) {
		be32_store(page + len - PAGE_SUM_LEN, sum_of(page, len, at));
	} else {
		s->on = page[RESERVED_AT] == PAGE_SUM_LEN;
		be32_store(page + SUM_COUNTER_AT, be32_load(page + COUNTER_AT));
		be32_store(page + SUM_AT, first_sum_of(page, len));
		be64_store(page + POSITION_AT, s->position);
	}
	return sqlite_io_status(s->plain->xWrite(file, page, len, at));
}

/* SQLite syncs the file when it has all of the write-ahead log, and only then starts a new log. */
static int summed_sync(sqlite3_file *file, int flags)
{
	struct summed *s = summed_of(file);
	int rc = position_advance(file, true) ?: sqlite_io_status(s->plain->xSync(file, flags));

	s->written = false;
	if (!rc)
		s->shared.synced = s->position;
	return rc;
}

static sqlite3_file *file_of(sqlite3 *db)
{
	sqlite3_file *file = NULL;

	sqlite3_file_control(db, "main", SQLITE_FCNTL_FILE_POINTER, &file);
	return file;
}

struct page_sum_file *page_sum_file(sqlite3 *db)
{
	return &summed_of(file_of(db))->shared;
}

bool page_sum_position(sqlite3 *db, uint64_t *position)
{
	sqlite3_file *file = file_of(db);
	struct summed *s = summed_of(file);
	uint8_t header[HEADER_BYTES];

	if (s->plain->xRead(file, header, sizeof(header), 0) || !first_has_sum(header))
		return false;
	*position = be64_load(header + POSITION_AT);
	if (!s->plain->xSync(file, SQLITE_SYNC_FULL))
		s->shared.synced = *position;
	return true;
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
	s->methods.xSync = summed_sync;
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

static bool page_intact(const uint8_t *page, off_t at)
{
	if (!at)
		return first_has_sum(page) &&
		       be32_load(page + SUM_AT) == first_sum_of(page, PAGE_BYTES);
	return be32_load(page + PAGE_BYTES - PAGE_SUM_LEN) == sum_of(page, PAGE_BYTES, at);
}

/* Pages with the same CRC-32C differ in four bits or more, so at most one candidate fits. */
static bool bit_correct(int fd, uint8_t *page, off_t at)
{
	for (int bit = 0; bit < 8 * PAGE_BYTES; bit++) {
		uint8_t *byte = &page[bit / 8];

		*byte ^= (uint8_t)(1 << bit % 8);
		if (page_intact(page, at))
			return pwrite(fd, byte, 1, at + bit / 8) == 1 && !fdatasync(fd);
		*byte ^= (uint8_t)(1 << bit % 8);
	}
	return false;
}

uint32_t page_sum_correct(const char *path)
{
	int fd = open(path, O_RDWR | O_CLOEXEC);
	uint32_t corrected = 0, failed = 0;
	uint8_t page[PAGE_BYTES];

	if (fd < 0)
		return 0;
	for (off_t at = 0; failed < SEARCHES_MAX && pread(fd, page, sizeof(page), at) == PAGE_BYTES;
	     at += PAGE_BYTES) {
		if (!page_intact(page, at))
			++*(bit_correct(fd, page, at) ? &corrected : &failed);
		if (!at && page[RESERVED_AT] != PAGE_SUM_LEN)
			break;
	}
	close(fd);
	return corrected;
}
