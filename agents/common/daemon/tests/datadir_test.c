// SPDX-License-Identifier: GPL-2.0-or-later
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <cmocka.h>

#include <common/daemon/datadir.h>

#define TEXT_BYTES 256

static const char *const names[] = { "identity", "identity.copy" };
static char directory[32], reason[DATADIR_REASON_MAX], intact[2][TEXT_BYTES];

int fsync(int fd)
{
	return 0;
}

/* As a node with a group key, which has its identity nowhere else. */
static int start(void)
{
	struct xos_id id = { 0 };
	int checked = datadir_check(".", "grid", &id, reason), lock;
	int err = datadir_open(".", "grid", &id, &lock, reason);

	assert_int_equal(err, checked);
	return err ?: close(lock);
}

static const char *text_of(const char *name, char *text)
{
	int fd = open(name, O_RDONLY);

	memset(text, 0, TEXT_BYTES);
	assert_true(read(fd, text, TEXT_BYTES - 1) > 0);
	close(fd);
	return text;
}

static void assert_repaired(void)
{
	char text[TEXT_BYTES];

	assert_int_equal(start(), 0);
	assert_string_equal(text_of(names[0], text), intact[0]);
	text_of(names[1], text);
	assert_int_equal(datadir_checksum_remove(text), 0);
	assert_string_equal(text, intact[0]);
}

static void test_identity_is_repaired(void **state)
{
	for (size_t i = 0; i < 2; i++) {
		assert_int_equal(unlink(names[i]), 0);
		assert_repaired();
		for (size_t at = 0; intact[i][at]; at++) {
			uint8_t text[TEXT_BYTES];

			memcpy(text, intact[i], sizeof(text));
			text[at] ^= 1U << at % 3;
			assert_int_equal(datadir_write(".", names[i], (char *)text, reason), 0);
			assert_repaired();
			assert_int_equal(truncate(names[i], (off_t)at), 0);
			assert_repaired();
		}
	}
}

static void test_both_damaged_is_an_error(void **state)
{
	assert_int_equal(truncate(names[0], 20), 0);
	assert_int_equal(truncate(names[1], 20), 0);
	assert_int_equal(start(), -EBADMSG);
	assert_non_null(strstr(reason, "identity: is damaged"));
}

static void test_newer_identity_is_kept(void **state)
{
	static const char newer[] = "format 2\nanother layout\n";
	char text[TEXT_BYTES];

	assert_int_equal(datadir_write(".", names[0], newer, reason), 0);
	assert_int_equal(start(), -EPROTO);
	assert_string_equal(text_of(names[0], text), newer);
}

static int setup(void **state)
{
	snprintf(directory, sizeof(directory), "/tmp/xos-datadir-XXXXXX");
	if (!mkdtemp(directory) || chdir(directory) || start())
		return -1;
	text_of(names[0], intact[0]);
	text_of(names[1], intact[1]);
	return 0;
}

static int teardown(void **state)
{
	return unlink(names[0]) || unlink(names[1]) || unlink("lock") || chdir("/") ||
	       rmdir(directory);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_identity_is_repaired, setup, teardown),
		cmocka_unit_test_setup_teardown(test_both_damaged_is_an_error, setup, teardown),
		cmocka_unit_test_setup_teardown(test_newer_identity_is_kept, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
