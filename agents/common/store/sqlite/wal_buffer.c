// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/sqlite/wal_buffer.h>

#include <stdlib.h>
#include <string.h>

#include <common/store/sqlite/no_space.h>
#include <common/store/sqlite/wal_frame.h>

static struct wal_buffer *buffer_of(sqlite3_file *file)
{
	return (struct wal_buffer *)file->pMethods;
}

/* An error fails the transaction, so its data is not kept. */
static int drain(sqlite3_file *file)
{
	struct wal_buffer *b = buffer_of(file);
	int len = b->len;

	b->len = 0;
	return len ? sqlite_io_status(b->plain->xWrite(file, b->data, len, b->at)) : SQLITE_OK;
}

static int buffer_write(sqlite3_file *file, const void *data, int len, sqlite3_int64 at)
{
	struct wal_buffer *b = buffer_of(file);
	int rc = at == b->at + b->len && len <= WAL_BUFFER_BYTES - b->len ? SQLITE_OK : drain(file);

	if (rc)
		return rc;
	if (at < b->unsynced)
		b->unsynced = at;
	if (!b->data)
		b->data = malloc((size_t)WAL_BUFFER_BYTES);
	if (!b->data || len > WAL_BUFFER_BYTES)
		return sqlite_io_status(b->plain->xWrite(file, data, len, at));
	if (!b->len)
		b->at = at;
	memcpy(b->data + b->len, data, (size_t)len);
	b->len += len;
	return SQLITE_OK;
}

static int buffer_read(sqlite3_file *file, void *data, int len, sqlite3_int64 at)
{
	struct wal_buffer *b = buffer_of(file);

	if (at + len <= b->unsynced)
		return drain(file) ?: wal_frame_read(b->plain, file, data, len, at);
	return drain(file) ?: b->plain->xRead(file, data, len, at);
}

static int buffer_sync(sqlite3_file *file, int flags)
{
	buffer_of(file)->unsynced = INT64_MAX;
	return drain(file) ?: sqlite_io_status(buffer_of(file)->plain->xSync(file, flags));
}

static int buffer_truncate(sqlite3_file *file, sqlite3_int64 size)
{
	return drain(file) ?: buffer_of(file)->plain->xTruncate(file, size);
}

static int buffer_size(sqlite3_file *file, sqlite3_int64 *size)
{
	return drain(file) ?: buffer_of(file)->plain->xFileSize(file, size);
}

static int buffer_close(sqlite3_file *file)
{
	struct wal_buffer *b = buffer_of(file);
	int rc = drain(file);

	free(b->data);
	return b->plain->xClose(file) ?: rc;
}

void wal_buffer_attach(struct wal_buffer *b, sqlite3_file *file)
{
	*b = (struct wal_buffer){ .methods = *file->pMethods,
				  .plain = file->pMethods,
				  .unsynced = INT64_MAX };
	b->methods.xWrite = buffer_write;
	b->methods.xRead = buffer_read;
	b->methods.xSync = buffer_sync;
	b->methods.xTruncate = buffer_truncate;
	b->methods.xFileSize = buffer_size;
	b->methods.xClose = buffer_close;
	file->pMethods = &b->methods;
}
