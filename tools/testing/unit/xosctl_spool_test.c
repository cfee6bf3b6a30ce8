// SPDX-License-Identifier: GPL-2.0-or-later
/* Spools that outgrow their memory, with the real age(1). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include <sqlite3.h>
#include <sys/resource.h>
#include <uv.h>

#undef fail
/* One segment for each spool. */
#define uv_get_total_memory() 0
/* NOLINTBEGIN(bugprone-suspicious-include) */
#include "tools/xosctl/backup/age.c"
#include "tools/xosctl/backup/child.c"
#include "tools/xosctl/backup/reserve.c"
#include "tools/xosctl/backup/spool.c"
#include "tools/xosctl/backup/spool_vfs.c"
#include "tools/xosctl/stream.c"
/* NOLINTEND(bugprone-suspicious-include) */

#pragma weak account_key_identity
#pragma weak args_next
#pragma weak confirm_or_warn
#pragma weak xosctl

struct failure_options failure_options;

int fail(int status, const char *fmt, ...)
{
	return status;
}

static const char word[] = "marmalade";
constexpr size_t LEN = 3 * SPOOL_SEGMENT + 5;

static uint8_t *pattern()
{
	static uint8_t data[LEN];

	for (size_t at = 0; at + 16 < LEN; at += 1000)
		snprintf((char *)data + at, 17, "%s%07zu", word, at);
	return data;
}

static void test_file_has_no_clear_data(void **state)
{
	static uint8_t got[LEN];
	struct spool *s = spool_new(SPOOL_SEGMENT);
	uint8_t *data = pattern();

	assert_int_equal(spool_write(s, data, LEN, 0), 0);
	assert_int_equal(s->cached, 1);
	assert_true(stream_read_at(s->file, got, 3 * SPOOL_SEGMENT, 0));
	assert_null(memmem(got, LEN, word, strlen(word)));

	/* Across two segments that are both in the file. */
	memcpy(data + SPOOL_SEGMENT - 3, "changed", 8);
	assert_int_equal(spool_write(s, "changed", 8, SPOOL_SEGMENT - 3), 0);
	assert_int_equal(spool_size(s), LEN);
	assert_int_equal(spool_read(s, got, LEN, 0), 0);
	assert_int_equal(memcmp(got, data, LEN), 0);

	assert_int_equal(pwrite(fileno(s->file), "damage", 6, 1000), 6);
	assert_int_equal(spool_read(s, got, 1, 0), -EIO);
	spool_free(s);
}

static void test_age_reads_and_writes_spools(void **state)
{
	static uint8_t got[LEN + 1];
	char recipient[AGE_RECIPIENT_SIZE];
	FILE *clear, *sealed, *back, *identity;
	struct secure_blob key;

	assert_int_equal(age_generate(&key, recipient), EXIT_OK);
	identity = age_memory_file(bytes_of(key.data, key.len));
	assert_int_equal(spool_open(&clear) ?: spool_open(&sealed) ?: spool_open(&back), EXIT_OK);
	assert_int_equal(fwrite(pattern(), 1, LEN, clear), LEN);
	assert_int_equal(age_encrypt(clear, sealed, recipient), EXIT_OK);
	assert_true(age_detect(sealed));
	assert_int_equal(age_decrypt(sealed, back, identity, "test"), EXIT_OK);
	assert_int_equal(fread(got, 1, sizeof(got), back), LEN);
	assert_int_equal(memcmp(got, pattern(), LEN), 0);
	assert_int_equal(age_decrypt(clear, back, identity, "test"), EXIT_REFUSED);
	fclose(clear);
	fclose(sealed);
	fclose(back);
	fclose(identity);
	secure_blob_wipe(&key);
}

static void test_full_disk_loses_nothing(void **state)
{
	struct spool *s = spool_new(SPOOL_SEGMENT);
	struct rlimit before, limit;
	char got[sizeof(word)];

	getrlimit(RLIMIT_FSIZE, &before);
	limit = (struct rlimit){ SLOT + 1000, before.rlim_max };
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &limit), 0);
	assert_int_equal(spool_write(s, word, sizeof(word), SPOOL_SEGMENT), 0);
	assert_int_equal(spool_write(s, word, sizeof(word), 0), -ENOSPC);
	setrlimit(RLIMIT_FSIZE, &before);
	assert_int_equal(spool_read(s, got, sizeof(got), SPOOL_SEGMENT), 0);
	assert_string_equal(got, word);
	spool_free(s);
}

static void test_database_outgrows_its_cache(void **state)
{
	static const char fill[] =
		"PRAGMA journal_mode = OFF; PRAGMA cache_size = 50; BEGIN; CREATE TABLE t (n, pad);"
		"WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c WHERE n < 5000)"
		"INSERT INTO t SELECT n, zeroblob(1000) FROM c";
	sqlite3_stmt *q;
	sqlite3 *db;

	assert_int_equal(sqlite3_open_v2("", &db, SQLITE_OPEN_READWRITE, spool_vfs()), SQLITE_OK);
	assert_int_equal(sqlite3_exec(db, fill, NULL, NULL, NULL), SQLITE_OK);
	assert_int_equal(sqlite3_prepare_v2(db, "SELECT sum(n) FROM t", -1, &q, NULL), SQLITE_OK);
	assert_int_equal(sqlite3_step(q), SQLITE_ROW);
	assert_int_equal(sqlite3_column_int(q, 0), 5000 * 5001 / 2);
	assert_true(sqlite3_memory_used() < (sqlite3_int64)SPOOL_SEGMENT);
	sqlite3_finalize(q);
	assert_int_equal(sqlite3_close(db), SQLITE_OK);
}

int main()
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_file_has_no_clear_data),
		cmocka_unit_test(test_age_reads_and_writes_spools),
		cmocka_unit_test(test_full_disk_loses_nothing),
		cmocka_unit_test(test_database_outgrows_its_cache),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
