// SPDX-License-Identifier: GPL-2.0-or-later
/* The stored format of values: the released layout, unknown formats, and plain strings. */
#include <frontends/redis/tests/test_grid.h>

#define RAW(text)  bytes_of(text, sizeof(text) - 1)
#define KEY	   RAW("k")
#define NO_EXPIRY  "\0\0\0\0\0\0\0\0"
#define COLLECTION "0123456789abcdef\0\0\0\0\0\0\0\3\x80\0\0\0\0\0\0\0"
#define REFUSED	   "-ERR the value has an unknown format"

static void assert_stored(struct bytes raw)
{
	const struct grid_item *item = grid_find(KEY);

	assert_non_null(item);
	assert_true(item->there);
	assert_true(bytes_eq(bytes_of(item->value, item->value_len), raw));
}

static void assert_refused(struct bytes raw)
{
	static const char *const requests[] = { "GET k",   "MGET a k",	 "STRLEN k",   "APPEND k x",
						"INCR k",  "SET k v",	 "DEL k",      "TYPE k",
						"TTL k",   "EXPIRE k 1", "HSET k f v", "LPUSH k v",
						"SADD k v" };

	grid_set(KEY, raw);
	for (size_t i = 0; i < sizeof(requests) / sizeof(requests[0]); i++) {
		grid_say(requests[i]);
		assert_memory_equal(grid_answer(), REFUSED, strlen(REFUSED));
	}
	grid_answers("SCAN 0", "*2\r\n$1\r\n0\r\n*1\r\n$1\r\nk\r\n");
	grid_answers("SCAN 0 TYPE string", "*2\r\n$1\r\n0\r\n*0\r\n");
	grid_answers("RANGE a z", "*2\r\n$-1\r\n*0\r\n");
	assert_stored(raw);
}

static void test_unknown_format_is_refused(void **state)
{
	assert_refused(RAW("\xf5xR\x02\x01" NO_EXPIRY "text"));
	assert_refused(RAW("\xf5xR\x02"));
	assert_refused(RAW("\xf5xR\x0f another layout"));
	assert_refused(RAW("\xf5xR\xff\x01" NO_EXPIRY "text"));
	/* Its expiry, if it is one, has passed: the key must not be removed for that. */
	assert_refused(RAW("\xf5xR\x02\x01\0\0\0\0\0\0\0\1text"));
}

static void test_unknown_type_is_refused(void **state)
{
	assert_refused(RAW("\xf5xR\x01\x70" NO_EXPIRY COLLECTION));
	assert_refused(RAW("\xf5xR\x01\x00" NO_EXPIRY));
	assert_refused(RAW("\xf5xR\x01\x02" NO_EXPIRY COLLECTION "longer"));
}

static void test_raw_values_are_strings(void **state)
{
	const struct bytes values[] = { RAW(""), RAW("\xf5xR"), RAW("\xf5xR\x01short"),
					RAW("\xf5xS\x02\x01" NO_EXPIRY),
					RAW("\xf5xR\x93 random binary data") };
	struct redis_value v;

	for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
		redis_value_decode(values[i], &v);
		assert_int_equal(v.type, REDIS_STRING);
		assert_true(bytes_eq(v.str, values[i]));
	}
}

static void test_any_string_can_be_stored(void **state)
{
	uint8_t text[20] = { 0xf5, 'x', 'R', 0, REDIS_STRING }, raw[REDIS_HEAD_LEN + sizeof(text)];

	for (unsigned int format = 0; format <= UINT8_MAX; format++) {
		text[3] = (uint8_t)format;
		for (size_t len = 0; len <= sizeof(text); len++) {
			struct redis_value in = { .type = REDIS_STRING,
						  .str = bytes_of(text, len) };
			struct redis_value out;

			redis_value_encode(&in, raw);
			redis_value_decode(bytes_of(raw, redis_value_len(&in)), &out);
			assert_int_equal(out.type, REDIS_STRING);
			assert_true(bytes_eq(out.str, in.str));
		}
	}
}

static void test_released_layout(void **state)
{
	grid_set(KEY, RAW("\xf5xR\x01\x02" NO_EXPIRY COLLECTION));
	grid_answers("HLEN k", ":3\r\n");
	grid_set(KEY, RAW("\xf5xR\x01\x03" NO_EXPIRY COLLECTION));
	grid_answers("LLEN k", ":3\r\n");
	grid_set(KEY, RAW("\xf5xR\x01\x04" NO_EXPIRY COLLECTION));
	grid_answers("SCARD k", ":3\r\n");
	grid_set(KEY, RAW("plain"));
	grid_answers("SET k text PXAT 281474976710656", "+OK\r\n");
	assert_stored(RAW("\xf5xR\x01\x01\0\1\0\0\0\0\0\0text"));
}

#define PACKED	  "\xf5xR\x02\x05" NO_EXPIRY "\0\0\0\0\0\0\0\1"
#define PAGE_REST "\0\0\0\0\0\0\0\0"

static void test_packed_layout(void **state)
{
	grid_answers("ZADD k 0 m", ":1\r\n");
	assert_stored(RAW(PACKED "\0" PAGE_REST "\x09\0\x80\0\0\0\0\0\0\0m"));
}

#define INDEX(low)  "\x80\0\0\0\0\0\0" low
#define NUMBER(low) "\0\0\0\0\0\0\0" low
#define GAPPED	    "\xf5xR\x03\x03" NO_EXPIRY "0123456789abcdef" NUMBER("\3") INDEX("\0")

static void test_gapped_list_layout(void **state)
{
	const struct bytes damaged[] = {
		RAW(GAPPED INDEX("\0") NUMBER("\5")),
		RAW(GAPPED INDEX("\3") NUMBER("\5")),
		RAW(GAPPED INDEX("\2") NUMBER("\0")),
		RAW(GAPPED INDEX("\2") INDEX("\0")),
		RAW(GAPPED INDEX("\2")),
	};
	struct redis_value v;

	redis_value_decode(RAW(GAPPED INDEX("\2") NUMBER("\5")), &v);
	assert_true(v.type == REDIS_LIST && redis_collection_valid(&v));
	assert_int_equal(redis_list_index(&v, 1), REDIS_LIST_START + 1);
	assert_int_equal(redis_list_index(&v, 2), REDIS_LIST_START + 7);
	for (size_t i = 0; i < sizeof(damaged) / sizeof(damaged[0]); i++) {
		redis_value_decode(damaged[i], &v);
		assert_false(redis_collection_valid(&v));
	}
	assert_refused(RAW("\xf5xR\x03\x02" NO_EXPIRY COLLECTION INDEX("\2") NUMBER("\5")));
}

static void test_damaged_packed_set(void **state)
{
	static const char *const requests[] = { "ZRANGE k 0 -1", "ZADD k 1 n", "ZPOPMIN k" };
	const struct bytes values[] = {
		RAW(PACKED "\0"),
		RAW(PACKED "\0" PAGE_REST "\x7f\0short"),
		RAW(PACKED "\0" PAGE_REST "\x01\0m"),
		RAW(PACKED "\1" PAGE_REST "\0\x10" PAGE_REST "\0\0\0\0\0\0\0\1"),
	};

	for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
		grid_set(KEY, values[i]);
		for (size_t j = 0; j < sizeof(requests) / sizeof(requests[0]); j++) {
			grid_say(requests[j]);
			assert_non_null(strstr(grid_answer(), "-ERR the key is damaged"));
		}
		assert_stored(values[i]);
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, grid_up, grid_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_unknown_format_is_refused), TEST(test_unknown_type_is_refused),
		TEST(test_raw_values_are_strings),    TEST(test_any_string_can_be_stored),
		TEST(test_released_layout),	      TEST(test_packed_layout),
		TEST(test_damaged_packed_set),	      TEST(test_gapped_list_layout),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
