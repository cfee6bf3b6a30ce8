// SPDX-License-Identifier: GPL-2.0-or-later
/* Backlogs, and the limits of the grid and of a user (Documentation/design/pubsub.rst). */
#include "topics_rig.h"

/* What a message of offer() counts toward a backlog. */
#define UNIT UINT64_C(1000)

static void begin_limited(uint64_t keep, struct pubsub_limits limits)
{
	begin();
	for (uint32_t i = 0; i < 3; i++) {
		topics(i)->home.env->feature_level = FEATURE_LEVEL_0_5;
		node_tune(node_at(i), &(struct node_config){ .keep_messages = keep }, false);
		pubsub_limits_set(topics(i), &limits);
	}
}

static void on_offered(struct pubsub_post *post)
{
	assert_true(!post->status || post->status == PUBSUB_FULL);
	ended++;
}

/* Return: how many of @n messages were accepted. */
static uint32_t offer(struct bytes topic, uint32_t user, uint32_t n)
{
	static const uint8_t data[UNIT - STORED_COST];
	uint32_t accepted = 0;

	while (n--) {
		struct pubsub_post post = { .done = on_offered,
					    .topic = topic,
					    .place.user = user };

		post.data = bytes_of(data, sizeof(data));
		if (pubsub_publish(topics(1), &post) == PUBSUB_FULL)
			continue;
		await_ended(1);
		accepted += !post.status;
	}
	return accepted;
}

/* Fetch and acknowledge all messages; the first call creates the group. Return: their number. */
static uint32_t consume(struct bytes topic, bool expect_loss)
{
	uint64_t numbers[GROUP_FETCH_MAX];

	for (received = 0;; expect_loss = false) {
		CALL(0, 2, .topic = topic, .count = GROUP_FETCH_MAX);
		await_ended(1);
		assert_int_equal(call->lost, expect_loss);
		if (!call->n)
			return received;
		for (uint32_t i = 0; i < call->n; i++)
			numbers[i] = memory->v[i].m.number;
		CALL(1, 2, .topic = topic, .numbers = numbers, .count = call->n);
		await_ended(1);
	}
}

/* Does any node report @topic? The empty one stands for all. */
static bool reports(enum pubsub_alert which, struct bytes topic)
{
	for (uint32_t i = 0; i < 3 * PUBSUB_ALERT_TOPICS; i++) {
		struct bytes reported = pubsub_alert(topics(i % 3), which, i / 3);

		if (reported.len && (!topic.len || bytes_eq(reported, topic)))
			return true;
	}
	return false;
}

static bool alerted(enum pubsub_alert which)
{
	return reports(which, bytes_str(""));
}

static void test_backlog_waits_up_to_its_limit(void **state)
{
	const struct bytes events = bytes_str("__keyevent@0__:set");

	begin_limited(8, (struct pubsub_limits){ .backlog_bytes = 40 * UNIT });
	consume(name(0), false);
	consume(events, false);
	assert_int_equal(offer(name(0), 0, 60), 41);
	assert_int_equal(offer(name(1), 0, 60), 60);
	assert_int_equal(offer(events, 0, 60), 60);
	/* A pending message is awaited too. */
	CALL(0, 0, .count = 2);
	await_ended(1);
	pass(601 * ENV_SEC);
	assert_true(alerted(PUBSUB_ALERT_FULL));
	assert_int_equal(consume(name(0), false), 41);
	assert_int_equal(consume(events, true), 8);
	pass(3 * ENV_SEC);
	assert_false(alerted(PUBSUB_ALERT_FULL));
	assert_int_equal(offer(name(0), 0, 10), 10);
}

static uint32_t retained(struct bytes topic)
{
	struct pubsub_read read = { .done = on_read, .topic = topic, .oldest = true };
	uint32_t before;

	received = 0;
	do {
		before = received;
		assert_int_equal(pubsub_read(topics(1), &read), 0);
		await_ended(1);
		read.confirm = read.next;
	} while (received > before);
	return received;
}

/* Topic 0 has a named subscriber, and topic 1 a group. */
static void test_no_limit_removes_awaited_messages(void **state)
{
	struct pubsub_read read;

	begin_limited(7, (struct pubsub_limits){ .total_bytes = 10 * UNIT, .user_bytes = UNIT });
	publish(0, 1);
	read_start(&read, 0);
	await_ended(1);
	consume(name(1), false);
	for (uint32_t i = 0; i < 3; i++)
		topics(i)->cfg.keep_ns = ENV_SEC;
	for (uint32_t i = 0; i < 2; i++)
		assert_int_equal(offer(name(i), 1, 30), 30);
	pass(90 * ENV_SEC);
	assert_int_equal(offer(name(0), 1, 1), 0);
	assert_int_equal(retained(name(0)), 31);
	assert_int_equal(consume(name(1), false), 30);
	pass(30 * ENV_SEC);
	assert_int_equal(retained(name(1)), 0);
}

/* The topic is within its retention, so only the age of the message leads to the report. */
static void test_abandoned_reader_is_reported(void **state)
{
	begin_limited(0, (struct pubsub_limits){ .abandon_ns = 60 * ENV_SEC });
	consume(name(0), false);
	/* The time without messages does not count. */
	pass(70 * ENV_SEC);
	offer(name(0), 0, 30);
	pass(50 * ENV_SEC);
	assert_false(alerted(PUBSUB_ALERT_ABANDONED));
	WAIT_UNTIL(alerted(PUBSUB_ALERT_ABANDONED));
	for (uint32_t i = 0; i < 3; i++) {
		struct bytes reader = pubsub_alert_reader(topics(i), PUBSUB_ALERT_ABANDONED, 0);

		if (pubsub_alert(topics(i), PUBSUB_ALERT_ABANDONED, 0).len)
			assert_true(reader_is_group(reader) &&
				    bytes_eq(reader_name(reader), name(0)));
		topics(i)->cfg.keep = 7;
	}
	offer(name(0), 0, 30);
	pass(30 * ENV_SEC);
	assert_int_equal(consume(name(0), false), 60);
	WAIT_UNTIL(!alerted(PUBSUB_ALERT_ABANDONED));
}

static void test_late_group_is_told(void **state)
{
	begin_limited(7, (struct pubsub_limits){ 0 });
	offer(name(0), 0, 30);
	pass(30 * ENV_SEC);
	assert_int_equal(consume(name(0), true), 7);
	CALL(0, 0, .name = name(1), .latest = true);
	await_ended(1);
	assert_false(call->lost);
}

/* The trimmer at node 1 has found no readers when the group is created. */
static void test_new_reader_stops_a_trimmer(void **state)
{
	begin_limited(0, (struct pubsub_limits){ 0 });
	offer(name(0), 0, 10);
	topics(1)->cfg.keep = 1;
	assert_true(topic_trim(topics(1), name(0)));
	WAIT_UNTIL(topics(1)->trimmer->readers.known);
	delay(NODE(1), ALL, WIRE_DHT_READ);
	CALL(0, 2, .ack_ns = ENV_SEC);
	await_ended(1);
	assert_true(call->n == 1 && !call->lost && topics(1)->trimmer->turn.budget);
	heal();
	deliver_delayed();
	pass(5 * ENV_SEC);
	assert_int_equal(consume(name(0), false), 10);
}

static void on_stored(struct txn_run *run)
{
	assert_int_equal(run->status, 0);
	ended++;
}

static void store_format_1(struct bytes key, uint64_t next, bool group)
{
	const struct wire_pubsub_cursor cursor = { .next = next,
						   .has_losses = group,
						   .blocks = group };
	uint8_t mem[64];
	struct buf text = buf_of(mem, sizeof(mem));
	struct txn_step step =
		change_step(key, pubsub_encode(&wire_pubsub_cursor_set, &cursor, &text));
	struct txn_run run = { .done = on_stored, .steps = &step, .steps_n = 1 };

	assert_int_equal(txn_own_start(node_txns(node_at(0)), &run), 0);
	await_ended(1);
}

/* Topic 0 has a named subscriber, topic 1 a group that keeps up, and topic 2 one that has lost messages. */
static void test_readers_of_format_1(void **state)
{
	uint8_t key[PUBSUB_KEY_MAX];

	begin_limited(7, (struct pubsub_limits){ 0 });
	store_format_1(pubsub_key(key, TOPIC_CURSOR, name(0), name(0)), publish(0, 1), false);
	store_format_1(group_key(key, name(1), name(0)), publish(1, 1), true);
	store_format_1(group_key(key, name(2), name(0)), publish(2, 1) - 5, true);
	for (uint32_t round = 0; round < 2; round++) {
		for (uint32_t i = 0; i < 3; i++)
			offer(name(i), 0, 30);
		pass(30 * ENV_SEC);
		assert_int_equal(retained(name(0)), 7);
		assert_int_equal(consume(name(1), false), round ? 30 : 31);
		assert_int_equal(consume(name(2), true), 7);
	}
}

/* A named subscriber awaits topic 0, and a group topic 1. Of the others, 3 is older than 2. */
static void test_grid_limit_evicts_oldest_unawaited(void **state)
{
	struct pubsub_read read;

	begin_limited(0, (struct pubsub_limits){ .total_bytes = 40 * UNIT });
	consume(name(1), false);
	offer(name(0), 0, 10);
	offer(name(1), 0, 10);
	read_start(&read, 0);
	await_ended(1);
	offer(name(3), 0, 15);
	pass(60 * ENV_SEC);
	offer(name(2), 0, 15);
	pass(60 * ENV_SEC);
	for (uint32_t i = 0; i < 4; i++)
		assert_int_equal(consume(name(i), i == 3), ((uint32_t[]){ 10, 10, 15, 0 })[i]);
}

static void test_quota_limits_only_its_user(void **state)
{
	begin_limited(0, (struct pubsub_limits){ .user_bytes = 20 * UNIT });
	offer(name(0), 1, 15);
	offer(name(1), 2, 15);
	for (uint32_t i = 2; i < 4; i++) {
		consume(name(i), false);
		offer(name(i), 2, i == 2 ? 2 : 30);
	}
	pass(90 * ENV_SEC);
	assert_int_equal(offer(name(2), 2, 1), 1);
	assert_int_equal(offer(name(3), 2, 1), 0);
	for (uint32_t i = 0; i < 4; i++)
		assert_int_equal(consume(name(i), i == 1), ((uint32_t[]){ 15, 0, 3, 30 })[i]);
	pass(3 * ENV_SEC);
	assert_int_equal(offer(name(3), 2, 1), 1);
}

static void test_small_message_takes_over_no_topic(void **state)
{
	begin_limited(0, (struct pubsub_limits){ .user_bytes = 20 * UNIT });
	consume(name(0), false);
	consume(name(1), false);
	offer(name(0), 1, 15);
	offer(name(0), 2, 1);
	offer(name(1), 1, 1);
	offer(name(1), 2, 30);
	pass(90 * ENV_SEC);
	assert_int_equal(offer(name(0), 1, 1), 1);
	assert_int_equal(offer(name(1), 2, 1), 0);
}

static void test_backlogs_block_only_their_user(void **state)
{
	begin_limited(0, (struct pubsub_limits){ .total_bytes = 30 * UNIT });
	for (uint32_t i = 0; i < 10; i++) {
		consume(name(i), false);
		offer(name(i), i ? 2 : 1, i > 1 ? 1 : 10 + 20 * i);
	}
	pass(90 * ENV_SEC);
	assert_int_equal(offer(name(0), 1, 1), 1);
	assert_int_equal(offer(name(1), 2, 1), 0);
}

static void test_group_of_a_reader_blocks_no_publisher(void **state)
{
	begin_limited(8, (struct pubsub_limits){ .backlog_bytes = 40 * UNIT,
						 .user_bytes = 20 * UNIT });
	for (uint32_t i = 0; i < 2; i++) {
		CALL(0, 0, .topic = name(i), .user.name = bytes_str("reader"));
		await_ended(1);
		assert_true(call->unheld);
		assert_int_equal(offer(name(i), i, 60), 60);
	}
	consume(name(2), false);
	assert_false(call->unheld);
	offer(name(2), 1, 12);
	pass(90 * ENV_SEC);
	assert_true(reports(PUBSUB_ALERT_LOSING, name(0)) && reports(PUBSUB_ALERT_LOSING, name(1)));
	assert_false(reports(PUBSUB_ALERT_LOSING, name(2)));
	assert_int_equal(offer(name(2), 1, 1), 1);
	assert_in_range(consume(name(0), true), 8, 9);
	assert_in_range(consume(name(1), true), 0, 9);
}

static uint64_t counted(size_t offset)
{
	uint64_t n = 0;

	for (uint32_t i = 0; i < 3; i++)
		n += *(const uint64_t *)((const char *)pubsub_counters(topics(i)) + offset);
	return n;
}

#define COUNTED(counter) counted(offsetof(struct pubsub_counters, counter))

/* More jobs are postponed than one page of a trimmer has, and three times the limit passes them. */
static void test_postponed_job_blocks_no_queue(void **state)
{
	constexpr uint32_t POSTPONED = 20;
	uint64_t number, trimmed;

	begin_limited(0, (struct pubsub_limits){ .backlog_bytes = 40 * UNIT });
	for (uint32_t i = 0; i < POSTPONED; i++) {
		number = publish(0, 1);
		CALL(0, 0, .count = 1);
		await_ended(1);
		CALL(0, 0, .numbers = &number, .retry = true, .ack_ns = 300 * ENV_SEC);
		await_ended(1);
		assert_int_equal(offer(name(0), 0, 6), 6);
		assert_int_equal(consume(name(0), false), 6);
		pass(ENV_SEC);
	}
	assert_true(COUNTED(pinned) >= POSTPONED - 7);
	for (uint32_t i = 0; i < 3; i++)
		topics(i)->cfg.keep_ns = ENV_SEC;
	pass(300 * ENV_SEC);
	trimmed = COUNTED(trimmed);
	assert_int_equal(consume(name(0), false), POSTPONED);
	pass(60 * ENV_SEC);
	assert_true(trimmed < 7 * POSTPONED);
	assert_int_equal(COUNTED(trimmed), 7 * POSTPONED);
}

/* Fetch the job and give it back for @after_ns, at most @n times. Return: how often it came. */
static uint32_t give_back(uint64_t number, uint64_t after_ns, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		CALL(0, i % 3, .wait_ns = ENV_SEC);
		await_ended(1);
		if (!call->n)
			return i;
		CALL(1, i % 3, .numbers = &number, .deliveries = &memory->v->deliveries,
		     .retry = true, .ack_ns = after_ns);
		await_ended(1);
		assert_int_equal(call[1].status, 0);
	}
	return n;
}

static void test_failing_job_is_a_dead_letter(void **state)
{
	const struct bytes dead = bytes_str("n0@dead:n0");
	uint64_t number;

	begin_limited(1, (struct pubsub_limits){ 0 });
	number = publish_sized(0, 1, 77);
	assert_int_equal(give_back(number, 10 * ENV_MS, 3 * GROUP_ATTEMPTS), 3 * GROUP_ATTEMPTS);
	/* One delivery fails by its timeout. */
	CALL(0, 0, .wait_ns = ENV_SEC, .ack_ns = 10 * ENV_MS);
	await_ended(1);
	assert_int_equal(give_back(number, 0, 3 * GROUP_ATTEMPTS), GROUP_ATTEMPTS - 1);
	for (uint32_t i = 0; i < 3; i++)
		topics(i)->cfg.keep_ns = ENV_SEC;
	pass(60 * ENV_SEC);
	assert_true(alerted(PUBSUB_ALERT_DEAD_LETTERS));
	assert_int_equal(consume(name(0), false), 0);
	CALL(0, 0, .topic = dead, .ack_ns = ENV_MS);
	await_ended(1);
	assert_true(call->n == 1 && memory->v->m.data.len == 77);
	pass(ENV_SEC);
	assert_int_equal(consume(dead, false), 1);
	WAIT_UNTIL(!alerted(PUBSUB_ALERT_DEAD_LETTERS));
}

static void test_full_dead_letter_topic_loses_nothing(void **state)
{
	const struct bytes dead = bytes_str("n0@dead:n0");

	begin_limited(0, (struct pubsub_limits){ .backlog_bytes = UNIT });
	for (uint32_t i = 0; i < 2; i++) {
		assert_int_equal(give_back(publish_sized(0, 1, UNIT), 0, 99), GROUP_ATTEMPTS);
		pass(30 * ENV_SEC);
	}
	assert_int_equal(COUNTED(dead_letters), 1);
	assert_int_equal(offer(name(0), 0, 1), 0);
	assert_int_equal(consume(dead, false), 1);
	pass(30 * ENV_SEC);
	assert_int_equal(consume(name(0), false), 0);
	pass(ENV_SEC);
	assert_int_equal(consume(dead, false), 1);
}

/* The messages alone are below the limit, and the items of the emptied topics above it. */
static void test_grid_limit_counts_topics(void **state)
{
	begin_limited(0, (struct pubsub_limits){ .total_bytes = 2 * UNIT });
	for (uint32_t i = 0; i < 20; i++)
		publish(i, 1);
	pass(EMPTY_KEEP_NS + 60 * ENV_SEC);
	assert_in_range(removed(), 8, 20);
}

/* User 2 fills the grid. User 1 is within a third of the limit, and user 3 above it. */
static void test_backlog_leaves_others_their_part(void **state)
{
	begin_limited(0, (struct pubsub_limits){ .total_bytes = 90 * UNIT });
	offer(name(0), 1, 5);
	offer(name(2), 3, 40);
	consume(name(1), false);
	offer(name(1), 2, 80);
	pass(90 * ENV_SEC);
	assert_int_equal(offer(name(1), 2, 1), 0);
	assert_string_equal(pubsub_refusal(topics(0), 0).setting, "topics.total-mib");
	assert_int_equal(pubsub_refusal(topics(0), 0).value, 90 * UNIT);
	assert_int_equal(consume(name(0), false), 5);
	assert_in_range(consume(name(2), true), 10, 30);
}

static void test_quota_applies_within_seconds(void **state)
{
	struct pubsub_refusal r;

	begin_limited(0, (struct pubsub_limits){ .user_bytes = 20 * UNIT });
	pass(30 * ENV_SEC);
	for (uint32_t i = 0; i < 3; i++) {
		consume(name(i), false);
		offer(name(i), 2, 30);
		pass((i ? 2 : 5) * ENV_SEC);
		assert_int_equal(offer(name(i), 2, 1), 0);
	}
	r = pubsub_refusal(topics(0), 0);
	assert_string_equal(r.setting, "topics.user-mib");
	assert_true(r.user == 2 && r.allowed == 20 * UNIT && r.used > r.allowed);
}

static void on_processed(struct txn_run *run)
{
	ended++;
}

/* Acknowledge a message of topic 0, and publish a result to @topic in the same transaction. */
static int process_as(uint32_t user, struct bytes topic, size_t len)
{
	static const uint8_t data[30 * UNIT];
	struct pubsub_action actions[] = {
		{ .verb = PUBSUB_ACK, .topic = name(0), .data = name(0) },
		{ .verb = PUBSUB_PUBLISH, .topic = topic, .data = bytes_of(data, len) }
	};
	struct txn_run run = { .done = on_processed };
	struct pubsub_txn t = { .run = &run, .actions = actions, .actions_n = 2, .user = user };

	CALL(0, 0, .count = 1);
	await_ended(1);
	actions->number = memory->v->m.number;
	t.mem = malloc(pubsub_txn_size(&t));
	assert_int_equal(pubsub_txn_start(topics(1), &t), 0);
	await_ended(1);
	free(t.mem);
	return run.status;
}

static void begin_with_quota(void)
{
	begin_limited(0, (struct pubsub_limits){ .user_bytes = 20 * UNIT });
	pass(30 * ENV_SEC);
}

static void test_further_topics_do_not_evade_the_quota(void **state)
{
	uint32_t accepted = 0;

	begin_with_quota();
	for (uint32_t i = 0; i < 30; i++) {
		consume(name(i), false);
		accepted += offer(name(i), 2, 10);
		pass(ENV_SEC);
	}
	assert_in_range(accepted, 40, 100);
	assert_int_equal(process_as(2, name(40), 1), 0);
	accepted--;
	assert_int_equal(offer(name(30), 1, 1), 1);
	assert_int_equal(offer(bytes_str("__keyevent@0__:set"), 2, 1), 1);
	for (uint32_t i = 0; i < 30; i++)
		accepted -= consume(name(i), false);
	assert_int_equal(accepted, 0);
	pass(5 * ENV_SEC);
	assert_int_equal(offer(name(31), 2, 1), 1);
}

/* Each small job has a large result in a further topic. */
static void test_acknowledgements_do_not_evade_the_quota(void **state)
{
	uint32_t accepted = 0;

	begin_with_quota();
	publish(0, 21);
	for (uint32_t i = 1; i <= 20; i++) {
		consume(name(i), false);
		accepted += !process_as(2, name(i), 15 * UNIT);
		pass(2 * ENV_SEC);
	}
	assert_in_range(accepted, 6, 10);
	for (uint32_t i = 4; i <= accepted; i++)
		consume(name(i), false);
	pass(5 * ENV_SEC);
	assert_int_equal(process_as(2, name(21), 1), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_backlog_waits_up_to_its_limit),
		SCENARIO(test_no_limit_removes_awaited_messages),
		SCENARIO(test_abandoned_reader_is_reported),
		SCENARIO(test_late_group_is_told),
		SCENARIO(test_new_reader_stops_a_trimmer),
		SCENARIO(test_readers_of_format_1),
		SCENARIO(test_grid_limit_evicts_oldest_unawaited),
		SCENARIO(test_quota_limits_only_its_user),
		SCENARIO(test_small_message_takes_over_no_topic),
		SCENARIO(test_backlogs_block_only_their_user),
		SCENARIO(test_group_of_a_reader_blocks_no_publisher),
		SCENARIO(test_postponed_job_blocks_no_queue),
		SCENARIO(test_failing_job_is_a_dead_letter),
		SCENARIO(test_full_dead_letter_topic_loses_nothing),
		SCENARIO(test_grid_limit_counts_topics),
		SCENARIO(test_backlog_leaves_others_their_part),
		SCENARIO(test_quota_applies_within_seconds),
		SCENARIO(test_further_topics_do_not_evade_the_quota),
		SCENARIO(test_acknowledgements_do_not_evade_the_quota),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
