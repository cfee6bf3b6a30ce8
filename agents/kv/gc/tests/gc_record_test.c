// SPDX-License-Identifier: GPL-2.0-or-later
/* The summary of a record agrees with what the generated encoder wrote. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <kv/gc/gc_priv.h>

static uint8_t mem[1024];

static struct gc_record parse(const struct wire_dht_stored *s)
{
	struct buf b = buf_of(mem, sizeof(mem));
	struct gc_record r;

	assert_int_equal(wire_set_encode(&wire_dht_stored_set, s, &b), 0);
	assert_false(gc_record_parse(bytes_of(mem, b.len - 1), &r));
	assert_true(gc_record_parse(buf_bytes(&b), &r));
	return r;
}

static void test_item(void **state)
{
	struct wire_dht_stored s = { 5, 7, .value = bytes_str("abc"), .has_value = true };
	struct gc_record r = parse(&s);

	assert_true(r.live && !r.votes && !r.doubt && !r.given_up);
	assert_true(r.version.counter == 5 && r.version.writer == 7 && r.size == 4);
	assert_true(bytes_eq(r.value, s.value));
	r = parse(&(struct wire_dht_stored){ 5, 7, .tombstone = true });
	assert_true(!r.live && !r.size && r.latest == 5);
}

static void test_counters(void **state)
{
	static const uint8_t aborted[32] = { [7] = 3, [15] = 99, [23] = 40 };
	struct wire_dht_stored s = { .floor = 10, .has_floor = true };

	assert_int_equal(parse(&s).latest, 10);
	s.lost = 20;
	s.has_lost = true;
	assert_int_equal(parse(&s).latest, 20);
	s.given_up = 30;
	s.has_given_up = true;
	assert_true(parse(&s).latest == 30 && parse(&s).given_up);
	s.aborted = bytes_of(aborted, sizeof(aborted));
	s.has_aborted = true;
	assert_int_equal(parse(&s).latest, 40);
}

static void test_votes(void **state)
{
	struct wire_dht_vote v = { .counter = 9,
				   .state = WIRE_DHT_VOTE_STATE_PREPARED,
				   .write = true,
				   .value = bytes_str("12345"),
				   .has_value = true };
	struct wire_dht_stored s = { .votes = { .v = &v, .n = 1 } };

	assert_true(parse(&s).votes && parse(&s).doubt && parse(&s).size == 6);
	s.counter = 5;
	assert_false(parse(&s).doubt);
	v.tombstone = true;
	assert_true(parse(&s).doubt);
	v.state = WIRE_DHT_VOTE_STATE_ABORTED;
	assert_true(parse(&s).votes && !parse(&s).doubt);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_item),
		cmocka_unit_test(test_counters),
		cmocka_unit_test(test_votes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
