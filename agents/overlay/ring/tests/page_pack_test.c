// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <errno.h>
#include <cmocka.h>

#include <common/base/rng.h>
#include <overlay/ring/stream/pack.h>

static uint8_t in_mem[PAGE_ROOM], out_mem[PAGE_ROOM];
static uint8_t packed[PAGE_ROOM + PAGE_ITEMS_MAX * PACK_OVERHEAD];
static struct page_item in_items[PAGE_ITEMS_MAX], out_items[PAGE_ITEMS_MAX];
static struct page in = { in_mem, .item = in_items }, out = { out_mem, .item = out_items };

/* A full page of similar items. */
static struct bytes pack_random(struct rng *rng, size_t key_max, size_t record_max)
{
	static uint8_t text[PAGE_RECORD_MAX];
	struct buf b = buf_of(packed, sizeof(packed));

	page_clear(&in, 0, 0);
	while (page_append(&in, bytes_of(text, rng_below(rng, key_max + 1)),
			   bytes_of(text, rng_below(rng, record_max + 1)), 0))
		text[rng_below(rng, 64)] = (uint8_t)rng_next(rng);
	page_pack(&in, &b);
	return buf_bytes(&b);
}

static void test_round_trip(void **state)
{
	struct rng rng;

	rng_seed(&rng, 1);
	for (uint32_t i = 0; i < 12 * 19; i++) {
		struct bytes b =
			pack_random(&rng, RING_KEY_MAX >> i % 12, PAGE_RECORD_MAX >> i / 12);

		assert_int_equal(page_unpack(&out, b), 0);
		assert_int_equal(out.n, in.n);
		for (uint32_t k = 0; k < in.n; k++)
			assert_true(bytes_eq(in.item[k].key, out.item[k].key) &&
				    bytes_eq(in.item[k].record, out.item[k].record));
	}
}

static void test_malformed(void **state)
{
	uint32_t refused = 0;
	struct rng rng;

	rng_seed(&rng, 2);
	for (uint32_t i = 0; i < 200; i++) {
		struct bytes b = pack_random(&rng, 20, 60);

		assert_true(page_unpack(&out, bytes_of(b.data, b.len - 1)) || out.n < in.n);
		packed[rng_below(&rng, b.len)] ^= 0xff;
		refused += page_unpack(&out, b) == -EBADMSG;
	}
	assert_true(refused > 10);
	/* Each zero byte is an empty item. */
	memset(packed, 0, sizeof(packed));
	assert_int_equal(page_unpack(&out, bytes_of(packed, PAGE_ITEMS_MAX + 1)), -EBADMSG);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_round_trip),
					    cmocka_unit_test(test_malformed) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
