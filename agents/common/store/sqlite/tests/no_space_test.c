// SPDX-License-Identifier: GPL-2.0-or-later
/* A commit whose system calls fail for lack of space can be repeated. */
#include <sys/syscall.h>

#include <common/store/sqlite/db.h>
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_failed_write),
		cmocka_unit_test(test_failed_sync),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
