// SPDX-License-Identifier: GPL-2.0-or-later
/* A commit whose system calls fail for lack of space can be repeated. */
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>

#include <common/store/sqlite/engine.h>
#include <common/store/tests/test_disk.h>

static int write_error, sync_error;

static ssize_t failing_pwrite(int fd, const void *data, size_t len, off_t at)
{
	errno = write_error;
	return write_error ? -1 : pwrite(fd, data, len, at);
}

/* SQLite has no hook for syncs, so this replaces the C library's function. */
int fdatasync(int fildes)
{
	errno = sync_error;
	return sync_error ? -1 : (int)syscall(SYS_fdatasync, fildes);
}

/* Return: the result of a commit while *@fault is @error. */
static int commit_with(int *fault, int error)
{
	const struct store_sqlite_config config = { .path = path, .journal = true };
	char reason[STORE_REASON_MAX];
	struct kv_db *db;
	int err;

	disk_make("db");
	assert_int_equal(kv_db_open(&config, KV_DB_WRITER, &db, reason), 0);
	assert_int_equal(commits_add_empty(db), 0);
	*fault = error;
	err = commits_add_empty(db);
	*fault = 0;
	assert_int_equal(commits_add_empty(db), 0);
	kv_db_close(db);
	assert_int_equal(kv_db_open(&config, KV_DB_WRITER, &db, reason), 0);
	assert_int_equal(db->commits.last, 2);
	kv_db_close(db);
	assert_int_equal(disk_remove(), 0);
	return err;
}

static void test_failed_write(void **state)
{
	sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);

	assert_int_equal(vfs->xSetSystemCall(vfs, "pwrite64", (sqlite3_syscall_ptr)failing_pwrite),
			 SQLITE_OK);
	assert_int_equal(commit_with(&write_error, ENOSPC), -ENOSPC);
	assert_int_equal(commit_with(&write_error, EDQUOT), -ENOSPC);
	assert_int_equal(commit_with(&write_error, EIO), -EIO);
}

static void test_failed_sync(void **state)
{
	assert_int_equal(commit_with(&sync_error, ENOSPC), -ENOSPC);
	assert_int_equal(commit_with(&sync_error, EDQUOT), -ENOSPC);
	assert_int_equal(commit_with(&sync_error, EIO), -EIO);
}

static unsigned long disk_free;

int statvfs(const char *file, struct statvfs *buf)
{
	*buf = (struct statvfs){ .f_frsize = 1, .f_blocks = 1UL << 30, .f_bavail = disk_free };
	return 0;
}

static int on_opened(struct sqlite_engine *s, int64_t format, char *reason)
{
	return 0;
}

/* Return: the size of the write-ahead log after 100 commits with @bytes of free space. */
static off_t log_size_with(unsigned long bytes)
{
	const struct store_sqlite_config config = { .path = path, .journal = true };
	struct sqlite_engine s = { .opened = on_opened };
	char reason[PATH_MAX + STORE_REASON_MAX], wal[sizeof(path) + 4];
	struct engine_batch batch = { 0 };
	CDS_LIST_HEAD(jobs);
	struct stat st;

	disk_make("db");
	disk_free = bytes;
	cds_list_add(&batch.job.node, &jobs);
	assert_int_equal(sqlite_engine_open(&s, &config, reason), 0);
	for (int i = 0; i < 100; i++)
		assert_int_equal(s.engine.ops->commit(&s.engine, &jobs), 0);
	snprintf(wal, sizeof(wal), "%s-wal", path);
	assert_int_equal(stat(wal, &st), 0);
	s.engine.ops->close(&s.engine);
	assert_int_equal(disk_remove(), 0);
	return st.st_size;
}

static void test_log_leaves_space_for_its_checkpoint(void **state)
{
	assert_true(log_size_with(1UL << 29) > 400000);
	assert_true(log_size_with(200000) < 200000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_failed_write),
		cmocka_unit_test(test_failed_sync),
		cmocka_unit_test(test_log_leaves_space_for_its_checkpoint),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
