// SPDX-License-Identifier: GPL-2.0-or-later
/* The allocator of container images, on a volume that records the last writer of each unit. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <vnode/program/annex.h>

static struct volume_state volume;
static struct annex annex;
static char units[] = "....";

const struct volume_state *volume_state(const struct volume *v)
{
	return &volume;
}

int volume_flush(struct volume *v, uint64_t term)
{
	return -EAGAIN;
}

int volume_write(struct volume *v, uint64_t term, const struct wire_vol_change *change)
{
	units[(change->offset - VOLUME_ANNEX) / VOLUME_DISCARD_MAX] =
		(char)(change->data.len ? *change->data.data : '.');
	return 0;
}

int volume_annex_used(struct volume *v, uint64_t offset)
{
	char unit = units[(offset - VOLUME_ANNEX) / VOLUME_DISCARD_MAX];

	return unit ? unit != '.' : -ENXIO;
}

/* An image has two blocks; part 2 ends it. */
static int store(struct wire_prog_spec *spec, uint8_t id, uint64_t part)
{
	uint8_t block[VOLUME_BLOCK] = { id };
	struct wire_prog_store m = { .place = { .id = id, .length = 2 * sizeof(block) },
				     .position = part * sizeof(block),
				     .data = bytes_of(block, part < 2 ? sizeof(block) : 0) };
	int err = annex_store(&annex, NULL, &m, 0);

	*spec = (struct wire_prog_spec){ .image_place = m.place, .has_image_place = true };
	return err;
}

static void configure(struct wire_prog_spec spec, bool fallback)
{
	static uint8_t memory[2][1024];
	struct buf b = buf_of(memory[++volume.config.version % 2], sizeof(*memory));

	spec.fallback = volume.config.meta;
	spec.has_fallback = fallback;
	assert_int_equal(wire_prog_spec_encode(&spec, &b), 0);
	volume.config.meta = buf_bytes(&b);
}

static const char *swept(uint64_t now)
{
	for (size_t i = 0; i < sizeof(units); i++)
		annex_sweep(&annex, NULL, now);
	return units;
}

static void test_images_in_use_are_kept(void **state)
{
	struct wire_prog_spec a, b, c;

	volume.term = 1;
	assert_int_equal(store(&a, 'a', 0) ?: store(&a, 'a', 1), 0);
	assert_int_equal(store(&a, 'a', 2), -EAGAIN);
	assert_string_equal(swept(UINT64_MAX), "a...");
	configure(a, false);
	/* The later of two uploads wins, and counts only when it is complete. */
	assert_int_equal(store(&c, 'c', 0) ?: store(&b, 'b', 0), 0);
	assert_int_equal(store(&c, 'c', 1), -EBUSY);
	assert_int_equal(store(&c, 'b', 2), -EAGAIN);
	assert_false(annex_admit(&annex, NULL, &b));
	assert_int_equal(store(&b, 'b', 1) ?: store(&b, 'b', 1), 0);
	assert_true(annex_admit(&annex, NULL, &b));
	/* That configuration is in the log, but not applied. */
	assert_int_equal(store(&c, 'c', 0), 0);
	assert_string_equal(swept(0), "abc.");
	assert_string_equal(swept(ANNEX_ABANDONED_NS + 1), "ab..");
	configure(b, true);
	assert_int_equal(store(&c, 'c', 0) ?: store(&c, 'c', 1), 0);
	volume.term++;
	assert_false(annex_admit(&annex, NULL, &c));
	assert_int_equal(store(&c, 'c', 2), -ESTALE);
	assert_string_equal(swept(0), "ab..");
	configure(a, true);
	annex_mounted(&annex, volume.config.meta);
	configure(b, false);
	assert_string_equal(swept(0), "ab..");
	annex_mounted(&annex, bytes_str(""));
	assert_string_equal(swept(0), ".b..");
	assert_false(annex_admit(&annex, NULL, &a));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_images_in_use_are_kept) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
