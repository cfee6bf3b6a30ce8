// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/sqlite/compact.h>

#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/store/writer.h>

#define COPY_SUFFIX ".compact"
/* A step ends with a sync, which must not keep the disk from the log for long. */
#define SYNC_BYTES  (8ULL * 1024 * 1024)
#define TRIM_BYTES  (64LL * 1024 * 1024)

/*
 * @rows, which @sink fills, has exactly the rows before @next, or all rows if it is @complete. It is the new
 * file @copy, or the destination of @convert.
 */
struct compaction {
	const char *target;
	struct kv_db *copy;
	const struct compact_export *convert;
	const struct compact_sink *sink;
	void *rows;
	bool installed;
	bool complete;
	size_t next_len;
	uint8_t next[STORE_KEY_MAX];
	char path[PATH_MAX];
};

void compact_clean(const char *path)
{
	static const char *const ends[] = { "-journal", "-wal", STORE_SQLITE_DURABLE, "" };
	char name[PATH_MAX];

	for (size_t i = 0; i < sizeof(ends) / sizeof(*ends); i++) {
		snprintf(name, sizeof(name), "%s" COPY_SUFFIX "%s", path, ends[i]);
		unlink(name);
	}
}

/* The log may have patches as soon as @from has their format, so the copy needs it too. */
static int file_begin(void *rows, const struct kv_db *from)
{
	struct kv_db *copy = rows;
	int err = from->format == LONG_VALUES_FORMAT ? kv_db_convert(copy, UINT64_MAX) : 0;

	return err ?: kv_db_run(copy, copy->begin);
}

static int file_put(void *rows, const struct kv_row *row)
{
	return kv_db_put(rows, row);
}

static int file_write(void *rows, const struct store_item *item)
{
	return kv_db_write(rows, item);
}

static int file_commit(void *rows)
{
	struct kv_db *copy = rows;

	return kv_db_run(copy, copy->commit);
}

static uint64_t file_bytes(void *rows)
{
	return kv_db_number(rows, "PRAGMA page_count") * kv_db_number(rows, "PRAGMA page_size");
}

static const struct compact_sink file_sink = { file_begin, file_put, file_write, file_commit,
					       file_bytes };

static int conversion_begin(struct compaction *c, const struct compact_export *convert,
			    char *reason)
{
	char sql[32];

	c->convert = convert;
	c->sink = &convert->sink;
	c->rows = NULL;
	snprintf(sql, sizeof(sql), "PRAGMA user_version = %d", EXPORTED_FORMAT);
	return kv_db_exec(c->copy, sql) ?: convert->create(c->target, &c->rows, reason);
}

int compact_begin(const struct store_sqlite_config *config, const struct compact_export *convert,
		  struct compaction **out)
{
	struct compaction *c = calloc(1, sizeof(*c));
	struct store_sqlite_config copy = *config;
	char reason[STORE_REASON_MAX];
	int err;

	if (!c)
		return -ENOMEM;
	c->target = config->path;
	snprintf(c->path, sizeof(c->path), "%s" COPY_SUFFIX, config->path);
	copy.path = c->path;
	/* Rows of an earlier copy that could not be deleted must not return. */
	err = access(c->path, F_OK) ? kv_db_open(&copy, KV_DB_SCRATCH, &c->copy, reason) : -EEXIST;
	c->sink = &file_sink;
	c->rows = c->copy;
	if (!err && convert)
		err = conversion_begin(c, convert, reason);
	if (err)
		compact_end(c);
	else
		*out = c;
	return err;
}

static int copy_begin(struct compaction *c, const struct kv_db *from)
{
	return c->sink->begin ? c->sink->begin(c->rows, from) : 0;
}

/* Return: -ENOENT after the last row of @from, or 0 with the key of the next one in @row. */
static int rows_copy(struct compaction *c, struct kv_db *from, uint64_t end_ns, struct kv_row *row)
{
	int err = kv_db_next(from, from->scan, row);

	for (uint64_t bytes = 0; !err;) {
		err = kv_db_value(from, from->scan, row);
		if (err)
			return err;
		if (c->sink->put(c->rows, row))
			return -EIO;
		bytes += row->key.len + row->value.len;
		err = kv_db_next(from, from->scan, row);
		if (bytes >= SYNC_BYTES || store_clock_ns() >= end_ns)
			break;
	}
	return !err && row->key.len > sizeof(c->next) ? -EBADMSG : err;
}

static int part_copy(struct compaction *c, struct kv_db *from, uint64_t end_ns)
{
	struct kv_row row;
	int err;

	if (copy_begin(c, from))
		return -EIO;
	kv_db_seek(from->scan, bytes_of(c->next, c->next_len));
	err = rows_copy(c, from, end_ns, &row);
	c->complete = err == -ENOENT;
	if (!err) {
		memcpy(c->next, row.key.data, row.key.len);
		c->next_len = row.key.len;
	}
	kv_db_reset(from, from->scan);
	if (err && !c->complete)
		return err;
	return c->sink->commit(c->rows) ? -EIO : 0;
}

int compact_step(struct compaction *c, struct kv_db *from, uint64_t end_ns)
{
	while (!c->complete) {
		int err = part_copy(c, from, end_ns);

		if (err)
			return err;
		if (!c->complete && store_clock_ns() >= end_ns)
			return -EAGAIN;
	}
	return 0;
}

int compact_mirror(struct compaction *c, const struct kv_db *from, struct store_item *const *items,
		   uint32_t n)
{
	int err = copy_begin(c, from);

	for (uint32_t i = 0; i < n && !err; i++) {
		if (c->complete ||
		    bytes_cmp(store_item_key(items[i]), bytes_of(c->next, c->next_len)) < 0)
			err = c->sink->write(c->rows, items[i]);
	}
	return err ?: c->sink->commit(c->rows);
}

uint64_t compact_bytes(struct compaction *c)
{
	return c->sink->bytes(c->rows);
}

/* The new file inherits the write-ahead log. Pages of the old one must not reappear there after a crash. */
static int wal_empty(struct kv_db *db)
{
	sqlite3_file *wal = NULL;

	if (sqlite3_wal_checkpoint_v2(db->sql, "main", SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL) ||
	    sqlite3_file_control(db->sql, "main", SQLITE_FCNTL_JOURNAL_POINTER, &wal) || !wal ||
	    !wal->pMethods)
		return -EIO;
	return wal->pMethods->xSync(wal, SQLITE_SYNC_FULL) ? -EIO : 0;
}

int compact_sync_directory(const char *path)
{
	char copy[PATH_MAX];
	int fd, err;

	snprintf(copy, sizeof(copy), "%s", path);
	fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	err = fsync(fd) ? -errno : 0;
	close(fd);
	return err;
}

int compact_install(struct compaction *c, struct kv_db *from)
{
	int err = -EINVAL;

	c->copy->commits.last = from->commits.last;
	if (c->complete)
		err = commits_add_empty(c->copy) ?:
						   kv_db_exec(c->copy, "PRAGMA journal_mode = WAL");
	kv_db_close(c->copy);
	c->copy = NULL;
	if (err || (c->convert && compact_sync_directory(c->target)) || wal_empty(from))
		return -EIO;
	if (rename(c->path, c->target))
		return -errno;
	c->installed = true;
	return 0;
}

/* The last connection to a file would otherwise delete the write-ahead log, which is the new file's. */
void compact_close_old(struct kv_db *db)
{
	if (db)
		sqlite3_db_config(db->sql, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
	kv_db_close(db);
}

bool compact_trim_old(struct kv_db *db)
{
	sqlite3_file *file = NULL;
	sqlite3_int64 size;

	return sqlite3_file_control(db->sql, "main", SQLITE_FCNTL_FILE_POINTER, &file) ||
	       file->pMethods->xFileSize(file, &size) || size <= TRIM_BYTES ||
	       file->pMethods->xTruncate(file, size - TRIM_BYTES);
}

void compact_end(struct compaction *c)
{
	if (!c)
		return;
	kv_db_close(c->copy);
	compact_clean(c->target);
	if (c->convert)
		c->convert->close(c->target, c->rows, c->installed);
	free(c);
}
