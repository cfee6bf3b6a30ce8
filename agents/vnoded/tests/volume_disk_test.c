// SPDX-License-Identifier: GPL-2.0-or-later
/* The files of a volume, without an event loop. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include <vnode/program/disk.h>

int env_uv_async_add(struct env_uv *e, void (*wake)(void *ctx), void *ctx,
		     struct env_uv_async **out)
{
	*out = ctx;
	return 0;
}

void env_uv_async_send(struct env_uv_async *a)
{
}

void env_uv_async_del(struct env_uv_async *a)
{
}

static void test_short_table_hides_no_data(void **state)
{
	char dir[] = "/tmp/xos-volume.XXXXXX", volumes[64];
	struct volume_disk_config config = { .data_dir = mkdtemp(dir) };
	struct volume_setup setup = { 0 };
	struct volume_disk *f;

	assert_int_equal(volume_disk_open(&config, &setup, &f), 0);
	assert_int_equal(volume_disk_write(f, VOLUME_DATA, VOLUME_EXTENT, bytes_str("a")), 0);
	assert_int_equal(volume_disk_write(f, VOLUME_DATA, VOLUME_ANNEX, bytes_str("b")), 0);
	volume_disk_close(f);
	assert_int_equal(volume_disk_open(&config, &setup, &f), 0);
	volume_disk_close(f);
	volume_disk_delete(dir, 0);
	snprintf(volumes, sizeof(volumes), "%s/volumes", dir);
	assert_int_equal(remove(volumes) ?: remove(dir), 0);
	assert_int_equal(setup.table_bytes, 2 * sizeof(struct extent_record));
	assert_int_equal(setup.annex_table_bytes, sizeof(struct extent_record));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_short_table_hides_no_data) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
