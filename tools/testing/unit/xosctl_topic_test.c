// SPDX-License-Identifier: GPL-2.0-or-later
/* Which messages of a topic in a backup are restored, with a scripted index. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#undef fail
#include "tools/xosctl/backup/check.c" /* NOLINT(bugprone-suspicious-include) */

/* Only the rest of check.c uses these. */
#pragma weak collection_decode
#pragma weak fail
#pragma weak index_add_id
#pragma weak index_first_key
#pragma weak index_get
#pragma weak index_next_key
#pragma weak index_selects
#pragma weak key_text
#pragma weak print_options
#pragma weak progress_clear
#pragma weak range_has
#pragma weak range_in_database
#pragma weak range_intersect
#pragma weak range_is_all
#pragma weak range_of_elements
#pragma weak range_of_prefix
#pragma weak range_of_topics
#pragma weak range_text

/* The backup has the messages 1 to 3, of one byte and in one batch each. */
static uint64_t number;

void range_of_batches(struct backup_range *r, struct bytes topic)
{
}

bool index_next(struct backup_index *ix, const struct backup_range *r, struct backup_item *item)
{
	const struct bytes message = bytes_str("m");
	const struct wire_pubsub_batch batch = { .first = ++number,
						 .messages = { .v = &message, .n = 1 } };
	struct buf b = buf_of(item->data, sizeof(item->data));

	assert_int_equal(wire_set_encode(&wire_pubsub_batch_set, &batch, &b), 0);
	item->value = buf_bytes(&b);
	return number <= 3;
}

bool index_first(struct backup_index *ix, const struct backup_range *r, struct backup_item *item)
{
	number = 0;
	return index_next(ix, r, item);
}

static void test_deleted_messages_are_left_out(void **state)
{
	static struct backup_item item = { .key = { .b = PUBSUB_PREFIX "tnews",
						    .len = PUBSUB_PREFIX_LEN + 5 } };

	for (uint64_t deleted = 1; deleted <= 4; deleted++) {
		struct wire_pubsub_topic head = {
			.first = 1, .next = 4, .deleted = deleted, .has_deleted = true
		};
		struct buf b = buf_of(item.data, sizeof(item.data));

		assert_int_equal(wire_set_encode(&wire_pubsub_topic_set, &head, &b), 0);
		item.value = buf_bytes(&b);
		assert_int_equal(check_topic(NULL, &item, &head), 0);
		assert_int_equal(head.first, deleted);
		assert_int_equal(head.bytes, 4 - deleted);
		assert_false(head.has_deleted);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_deleted_messages_are_left_out) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
