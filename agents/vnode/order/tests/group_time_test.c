// SPDX-License-Identifier: GPL-2.0-or-later
/* The time of a group when some of its wall clocks are wrong. */
#include "raft_rig.h"

#define DAY    (86400 * ENV_SEC)
#define RIGHT  (20000 * DAY)
#define AHEAD  (RIGHT + DAY)
#define BEHIND (RIGHT - DAY)

/* The wall clocks of members 1, 2 and so on. */
#define CLOCKS(...)                                                              \
	memcpy(rig.wall_ns, (uint64_t[ORDER_MEMBERS_MAX + 1]){ 0, __VA_ARGS__ }, \
	       sizeof(rig.wall_ns))

static uint64_t last_stamp(void)
{
	return olog_at(&rig.g->log, rig.g->log.last)->time;
}

/* Append an entry. Return: its timestamp, which must exceed the one before. */
static uint64_t stamp(void)
{
	uint64_t before = last_stamp();

	order_append_own(rig.g, WIRE_ORDER_KIND_NOOP, &(struct order_request){});
	assert_true(last_stamp() > before);
	return last_stamp();
}

static void test_time_follows_majority(void **state)
{
	CLOCKS(RIGHT, RIGHT, RIGHT, RIGHT, AHEAD);
	start_leading(5);
	pass(LONG_MS);
	/* The leader's clock steps between two heartbeats. */
	rig.wall_ns[SELF] = AHEAD;
	assert_int_equal(stamp(), wall_of(2));
	CLOCKS(BEHIND, RIGHT, RIGHT, RIGHT, BEHIND);
	pass(LONG_MS);
	assert_int_equal(stamp(), wall_of(2));
	assert_int_equal(rig.order->stats.clock_overruled, 2);
	CLOCKS(RIGHT, AHEAD, AHEAD, AHEAD, RIGHT);
	pass(LONG_MS);
	assert_int_equal(stamp(), wall_of(2));
}

/* The leader has heard only from the member that elected it. */
static void test_first_timestamp_is_bounded(void **state)
{
	CLOCKS(AHEAD, RIGHT, RIGHT);
	start(3);
	win_election();
	assert_in_range(last_stamp(), RIGHT, wall_of(2));
}

static void test_time_advances_while_ahead(void **state)
{
	uint64_t before;

	CLOCKS(RIGHT + ENV_SEC, RIGHT + ENV_SEC, RIGHT + ENV_SEC);
	start_leading(3);
	CLOCKS(RIGHT, RIGHT, RIGHT);
	pass(200);
	before = stamp();
	pass(160);
	assert_int_equal(stamp() - before, 150 * ENV_MS);
	pass(ORDER_CLOCK_SLEW * 1000);
	assert_int_equal(stamp(), wall_of(SELF));
}

static void test_time_never_decreases(void **state)
{
	uint64_t before;

	CLOCKS(AHEAD, AHEAD, AHEAD);
	start_leading(3);
	before = last_stamp();
	CLOCKS(RIGHT, RIGHT, RIGHT);
	restart();
	win_election();
	assert_true(last_stamp() > before);
	stamp();
	stamp();
}

/* With the third member down, no majority says that the log is ahead. */
static void test_one_late_clock_does_not_slow_time(void **state)
{
	CLOCKS(RIGHT, RIGHT, RIGHT);
	start(3);
	rig.members.n = 2;
	win_election();
	rig.wall_ns[2] = BEHIND;
	pass(LONG_MS);
	assert_int_equal(stamp(), wall_of(SELF));
}

static void test_read_has_time_of_leader(void **state)
{
	struct wire_order_read_answer m = { head(2, 1), .index = 1, .time_ns = RIGHT,
					    .has_time_ns = true };
	struct call c;

	CLOCKS(AHEAD);
	start(3);
	append(1, 0, 0, "a");
	heartbeat(1, 1);
	assert_int_equal(order_read(rig.g, op_of(&c)), ORDER_OK);
	pass(SOON_MS);
	m.number = rig.g->beat.read_number;
	receive(2, &wire_order_read_answer_msg, &m);
	pass(SOON_MS);
	assert_true(c.succeeded);
	assert_int_equal(order_time(rig.g), RIGHT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_time_follows_majority),
		SCENARIO(test_first_timestamp_is_bounded),
		SCENARIO(test_time_advances_while_ahead),
		SCENARIO(test_time_never_decreases),
		SCENARIO(test_one_late_clock_does_not_slow_time),
		SCENARIO(test_read_has_time_of_leader),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
