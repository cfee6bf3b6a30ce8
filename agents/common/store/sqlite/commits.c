// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/sqlite/commits.h>

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>

#include <common/store/durable.h>
#include <common/store/sqlite/db.h>

/* @in_wal: the row was read from the write-ahead log. */
struct commit_row {
	uint64_t number;
	uint64_t position;
	bool in_wal;
};

static int damage(const char *path, const char *what, char *reason)
{
	snprintf(reason, STORE_REASON_MAX, "%s%s", path, what);
	return -EBADMSG;
}

int commits_open(struct commits *c, const struct store_sqlite_config *config, char *reason)
{
	char name[PATH_MAX];
	struct stat file;

	if (!config->journal) {
		snprintf(name, sizeof(name), "%s" STORE_SQLITE_DURABLE, config->path);
		c->durable_fd = open(name, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
		if (c->durable_fd < 0 && errno != ENOSPC && errno != EDQUOT) {
			snprintf(reason, STORE_REASON_MAX, "%s" STORE_SQLITE_DURABLE ": %s",
				 config->path, strerror(errno));
			return -EIO;
		}
	}
	/* SQLite takes a file of one byte for an empty one. */
	if (stat(config->path, &file) ? errno != ENOENT : file.st_size > 1)
		return 0;
	snprintf(name, sizeof(name), "%s-wal", config->path);
	if ((!stat(name, &file) && file.st_size) ||
	    (c->durable_fd >= 0 && durable_read(c->durable_fd)))
		return damage(config->path, ": the file is missing or empty, but it had data",
			      reason);
	return 0;
}

static int row_read(struct kv_db *db, struct commit_row *row)
{
	const struct page_sum_file *file = db->commits.file;
	sqlite3_stmt *stmt;
	uint64_t reads;
	int rc = sqlite3_prepare_v2(db->sql, "SELECT number, position FROM commits", -1, &stmt,
				    NULL);

	/* The first commit creates the table. */
	if (rc)
		return rc == SQLITE_ERROR ? SQLITE_OK : rc;
	reads = file ? file->reads : 0;
	if (sqlite3_step(stmt) == SQLITE_ROW) {
		row->number = (uint64_t)sqlite3_column_int64(stmt, 0);
		row->position = (uint64_t)sqlite3_column_int64(stmt, 1);
		row->in_wal = file && file->reads == reads;
	}
	return sqlite3_finalize(stmt);
}

int commits_check(struct kv_db *db, const struct store_sqlite_config *config, char *reason)
{
	struct commits *c = &db->commits;
	struct commit_row row = { 0 };
	uint64_t position;

	c->file = config->vfs ? NULL : page_sum_file(db->sql);
	if (row_read(db, &row))
		return kv_db_fail(db, config->path, reason);
	if (c->file && page_sum_position(db->sql, &position)) {
		if (position < row.position)
			return damage(config->path, ": the file is older than its write-ahead log",
				      reason);
		if (position > 2 * row.number || (position % 2 && !row.in_wal))
			return damage(config->path,
				      "-wal: missing, damaged, or older than the database file",
				      reason);
	}
	if (c->durable_fd >= 0 && durable_read(c->durable_fd) > row.number)
		return damage(config->path,
			      ": synced commits are missing from the file or its write-ahead log",
			      reason);
	c->last = row.number;
	if (c->file)
		c->file->commit = c->last;
	return 0;
}

static int row_write(struct kv_db *db)
{
	static const char create[] =
		"CREATE TABLE IF NOT EXISTS commits(id INTEGER PRIMARY KEY, number, position)";
	static const char update[] = "REPLACE INTO commits VALUES(1, ?1, ?2)";
	struct commits *c = &db->commits;

	if (!c->update &&
	    (kv_db_exec(db, create) || sqlite3_prepare_v2(db->sql, update, -1, &c->update, NULL)))
		return kv_db_error(db);
	sqlite3_bind_int64(c->update, 1, (int64_t)c->last + 1);
	sqlite3_bind_int64(c->update, 2, c->file ? (int64_t)c->file->synced : 0);
	c->rows++;
	return kv_db_run(db, c->update);
}

int commits_add(struct kv_db *db)
{
	struct commits *c = &db->commits;
	int err = row_write(db);

	/* A successful COMMIT may run a checkpoint before it returns. */
	if (c->file)
		c->file->commit = c->last + 1;
	if (!err)
		err = kv_db_run(db, db->commit);
	if (err) {
		if (c->file)
			c->file->commit = c->last;
		/* The rollback may remove the table. */
		sqlite3_finalize(c->update);
		c->update = NULL;
		return err;
	}
	c->last++;
	if (c->durable_fd >= 0)
		durable_write(c->durable_fd, c->last);
	return 0;
}

int commits_add_empty(struct kv_db *db)
{
	int err = kv_db_run(db, db->begin) ?: commits_add(db);

	if (!sqlite3_get_autocommit(db->sql))
		kv_db_exec(db, "ROLLBACK");
	return err;
}

void commits_close(struct commits *c)
{
	sqlite3_finalize(c->update);
	if (c->durable_fd >= 0)
		close(c->durable_fd);
}
