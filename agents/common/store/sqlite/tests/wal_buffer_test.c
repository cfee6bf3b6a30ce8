// SPDX-License-Identifier: GPL-2.0-or-later
/* The buffer of the write-ahead log, over a file in memory. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include <common/store/sqlite/wal_buffer.h>

#define FRAME  4120
#define FRAMES 100

static struct {
	sqlite3_file file;
	struct wal_buffer buffer;
	uint8_t written[FRAMES * FRAME];
	uint8_t synced[FRAMES * FRAME];
	int writes;
	int error;
} t;

static int plain_write(sqlite3_file *file, const void *data, int len, sqlite3_int64 at)
{
	if (!t.error)
		memcpy(t.written + at, data, (size_t)len);
	t.writes++;
	return t.error;
}

static int plain_read(sqlite3_file *file, void *data, int len, sqlite3_int64 at)
{
	memcpy(data, t.written + at, (size_t)len);
	return SQLITE_OK;
}

static int plain_sync(sqlite3_file *file, int flags)
{
	memcpy(t.synced, t.written, sizeof(t.synced));
	return SQLITE_OK;
}

static int plain_close(sqlite3_file *file)
{
	return SQLITE_OK;
}

static int setup(void **state)
{
	static const sqlite3_io_methods plain = { .xWrite = plain_write,
						  .xRead = plain_read,
						  .xSync = plain_sync,
						  .xClose = plain_close };

	memset(&t, 0, sizeof(t));
	t.file.pMethods = &plain;
	wal_buffer_attach(&t.buffer, &t.file);
	return 0;
}

static int teardown(void **state)
{
	return t.file.pMethods->xClose(&t.file);
}

static int frame_write(sqlite3_int64 frame, int byte)
{
	uint8_t data[FRAME];

	memset(data, byte, sizeof(data));
	return t.file.pMethods->xWrite(&t.file, data, FRAME, frame * FRAME);
}

static void test_sync_covers_all_writes(void **state)
{
	for (int i = 0; i < FRAMES; i++)
		assert_int_equal(frame_write(i, i + 1), SQLITE_OK);
	assert_int_equal(t.file.pMethods->xSync(&t.file, 0), SQLITE_OK);
	for (size_t i = 0; i < sizeof(t.synced); i++)
		assert_int_equal(t.synced[i], i / FRAME + 1);
	assert_int_equal(t.writes, 4);
}

static void test_read_sees_the_last_write(void **state)
{
	uint8_t data[2];

	assert_false(frame_write(0, 'a') || frame_write(1, 'b') || frame_write(0, 'c'));
	assert_int_equal(t.file.pMethods->xRead(&t.file, data, 2, FRAME - 1), SQLITE_OK);
	assert_memory_equal(data, "cb", 2);
}

static void test_full_disk_is_reported(void **state)
{
	t.error = SQLITE_FULL;
	assert_int_equal(frame_write(0, 'a'), SQLITE_OK);
	assert_int_equal(frame_write(2, 'b'), SQLITE_FULL);
	assert_int_equal(frame_write(0, 'a'), SQLITE_OK);
	assert_int_equal(t.file.pMethods->xSync(&t.file, 0), SQLITE_FULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_sync_covers_all_writes, setup, teardown),
		cmocka_unit_test_setup_teardown(test_read_sees_the_last_write, setup, teardown),
		cmocka_unit_test_setup_teardown(test_full_disk_is_reported, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
