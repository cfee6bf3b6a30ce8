// SPDX-License-Identifier: GPL-2.0-or-later
/* What the steps of a write add to the log. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/store/patch.h>
#include <kv/replica/owner.h>

#define VALUE_LEN 300

static struct txn_record record;

/* Store the record and load it again. Return: the bytes that the log gets. */
static size_t record_store(void)
{
	static uint8_t mem[2][1024], patch[1024];
	struct buf out = buf_of(mem[record.stored.data == mem[0]], sizeof(*mem));
	struct store_op op;
	size_t len;

	assert_int_equal(txn_record_op(&record, &out, &op), 0);
	len = store_patch_encode(record.stored, op.value, &op.kept, patch);
	assert_int_equal(txn_record_parse(&record, op.value), 0);
	return len ?: op.value.len;
}

static void test_value_is_logged_once(void **state)
{
	uint8_t value[VALUE_LEN];

	assert_int_equal(txn_record_parse(&record, bytes_of(NULL, 0)), 0);
	for (uint64_t counter = 1; counter <= 2; counter++) {
		struct wire_dht_vote *v =
			txn_record_add(&record, &(struct dht_version){ counter, 1 });

		memset(value, (int)counter, sizeof(value));
		v->value = bytes_of(value, sizeof(value));
		v->write = v->has_value = true;
		v->scope = bytes_str("scope");
		assert_in_range(record_store(), VALUE_LEN, VALUE_LEN + 200);
		record.item.counter = counter;
		record.item.value = record.vote->value;
		record.item.has_value = true;
		txn_record_drop(&record, record.vote);
		assert_in_range(record_store(), 1, 50);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_value_is_logged_once) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
