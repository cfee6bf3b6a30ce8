// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/sqlite/compact.h>

#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/store/rocksdb/rocks.h>
#include <common/store/writer.h>

#define COPY_SUFFIX ".compact"
/* A step ends with a sync, which must not keep the disk from the log for long. */
#define SYNC_BYTES  (8ULL * 1024 * 1024)
#define TRIM_BYTES  (64LL * 1024 * 1024)

/*
 * @copy has exactly the rows before @next, or all rows if it is @complete. In a conversion they are in
 * @rocks instead, whose directory is @temporary until the file refers to it.
 */
struct compaction {
	const char *target;
	struct kv_db *copy;
	struct rocks *rocks;
	bool temporary;
	bool complete;
	size_t next_len;
	uint8_t next[STORE_KEY_MAX];
	char path[PATH_MAX];
};

void compact_clean(const char *path)
{
	static const char *const ends[] = { "-journal", "-wal", "" };
	char name[PATH_MAX];

	for (size_t i = 0; i < sizeof(ends) / sizeof(*ends); i++) {
		snprintf(name, sizeof(name), "%s" COPY_SUFFIX "%s", path, ends[i]);
		unlink(name);
	}
}

static int conversion_begin(struct compaction *c, char *reason)
{
	char sql[32];

	c->temporary = true;
	snprintf(sql, sizeof(sql), "PRAGMA user_version = %d", ROCKSDB_FORMAT);
	return kv_db_exec(c->copy, sql) ?: rocks_open(c->target, true, &c->rocks, reason);
}

int compact_begin(const struct store_sqlite_config *config, bool convert, struct compaction **out)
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
	if (!err && convert)
		err = conversion_begin(c, reason);
	if (err)
		compact_end(c);
	else
		*out = c;
	return err;
}

/* The log may have patches as soon as @from has their format, so the copy needs it too. */
static int copy_begin(struct compaction *c, const struct kv_db *from)
{
	int err = 0;

	if (c->rocks)
		return 0;
	if (from->format == LONG_VALUES_FORMAT)
		err = kv_db_convert(c->copy, UINT64_MAX);
	return err ?: kv_db_run(c->copy, c->copy->begin);
}

static int copy_put(struct compaction *c, const struct kv_row *row)
{
	if (!c->rocks)
		return kv_db_put(c->copy, row);
	rocks_put(c->rocks, row->key, row->value);
	return 0;
}

static int copy_write(struct compaction *c, const struct store_item *item)
{
	if (!c->rocks)
		return kv_db_write(c->copy, item);
	rocks_write(c->rocks, item);
	return 0;
}

static int copy_commit(struct compaction *c)
{
	return c->rocks ? rocks_commit(c->rocks) : kv_db_run(c->copy, c->copy->commit);
}

/* Return: -ENOENT after the last row of @from, or 0 with the key of the next one in @row. */
static int rows_copy(struct compaction *c, struct kv_db *from, uint64_t end_ns, struct kv_row *row)
{
	int err = kv_db_next(from, from->scan, row);

	for (uint64_t bytes = 0; !err;) {
		err = kv_db_value(from, from->scan, row);
		if (err)
			return err;
		if (copy_put(c, row))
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
	return copy_commit(c) ? -EIO : 0;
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
			err = copy_write(c, items[i]);
	}
	return err ?: copy_commit(c);
}

uint64_t compact_bytes(struct compaction *c)
{
	if (c->rocks)
		return rocks_bytes(c->rocks);
	return kv_db_number(c->copy, "PRAGMA page_count") *
	       kv_db_number(c->copy, "PRAGMA page_size");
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
	if (err || (c->rocks && compact_sync_directory(c->target)) || wal_empty(from))
		return -EIO;
	if (rename(c->path, c->target))
		return -errno;
	c->temporary = false;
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
	rocks_close(c->rocks);
	if (c->temporary)
		rocks_remove(c->target);
	free(c);
}
