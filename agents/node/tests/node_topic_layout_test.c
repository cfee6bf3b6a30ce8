// SPDX-License-Identifier: GPL-2.0-or-later
/* Topics with batches in layout 1, before and while they are moved (pubsub/migrate/layout1.c). */
#include "topics_rig.h"

/* The batches of one transaction of the migration. */
constexpr uint32_t PAGE = 32;

/* The number of the topic's first message. Each message is its distance from that, in one byte. */
static uint64_t base;
static uint32_t published;

static void level_set(uint8_t level)
{
	for (uint32_t i = 0; i < 3; i++)
		script.g->peer[i].env.feature_level = level;
}

/* The tests decide when the migration starts. */
static void hold_level(void)
{
	level_set(FEATURE_LEVEL_MIN);
}

static void begin_before_migration(void)
{
	begin();
	published = 0;
	script.invariant = hold_level;
	hold_level();
}

static void migrate_at(uint32_t node)
{
	level_set(FEATURE_LEVEL_0_5);
	layout1_migrate(topics(node));
	hold_level();
}

static void on_run(struct txn_run *run)
{
	assert_int_equal(run->status, 0);
	ended++;
}

/* Store the batch of one message as release 0.3.0 did. */
static void unmove(const struct pubsub_post *post)
{
	const struct wire_pubsub_batch batch = { .first = post->number,
						 .time = txn_now(topics(0)->home.txns),
						 .messages = { .v = &post->data, .n = 1 } };
	uint8_t keys[2][PUBSUB_KEY_MAX], value[128];
	struct buf mem = buf_of(value, sizeof(value));
	struct txn_step steps[] = {
		change_step(batch_key(keys[0], name(0), post->number), bytes_of(NULL, 0)),
		change_step(layout1_key(keys[1], name(0), post->number),
			    pubsub_encode(&wire_pubsub_batch_set, &batch, &mem)),
	};
	struct txn_run run = { .done = on_run, .steps = steps, .steps_n = 2, .strict = true };

	assert_int_equal(txn_own_start(topics(0)->home.txns, &run), 0);
	await_ended(1);
}

static void publish_in(uint32_t layout, uint32_t n)
{
	while (n--) {
		const uint8_t data = (uint8_t)published;
		struct pubsub_post post = { .done = on_posted,
					    .topic = name(0),
					    .data = bytes_of(&data, 1) };

		assert_int_equal(pubsub_publish(topics(0), &post), 0);
		WAIT_UNTIL(post.ctx);
		base = post.number - published++;
		if (layout == 1)
			unmove(&post);
	}
}

static void publish_alternating(void)
{
	for (const char *layout = "112122"; *layout; layout++)
		publish_in(*layout - '0', 1);
}

static void on_range(struct dht_op *op)
{
	assert_int_equal(op->status, 0);
	assert_false(op->more);
	op->ctx = op;
}

static uint32_t stored_items(char letter, bool shallow)
{
	struct dht_op op = { .done = on_range, .kind = DHT_RANGE, .own = true, .shallow = shallow };
	uint8_t from[] = PUBSUB_PREFIX, to[sizeof(from)];

	from[PUBSUB_PREFIX_LEN] = (uint8_t)letter;
	op.key = bytes_of(from, sizeof(from));
	op.to = key_after(to, op.key);
	assert_int_equal(dht_op_start(node_dht(node_at(2)), &op), 0);
	WAIT_UNTIL(op.ctx);
	return op.count;
}

static void assert_batches(uint32_t layout1, uint32_t layout2)
{
	assert_int_equal(stored_items(LAYOUT1_LETTER, false), layout1);
	assert_int_equal(stored_items(TOPIC_HEAD, false) - stored_items(TOPIC_HEAD, true), layout2);
}

static void expect_next(const struct pubsub_message *m)
{
	assert_int_equal(m->number, base + received);
	assert_int_equal(m->data.len, 1);
	assert_int_equal(*m->data.data, received++);
}

static void on_page(struct pubsub_read *read)
{
	struct pubsub_read_pos pos = { 0 };
	struct pubsub_message m;

	assert_int_equal(read->status, 0);
	assert_false(read->lost);
	while (pubsub_read_next(read, &pos, &m))
		expect_next(&m);
	ended++;
}

/* The named subscriber continues at its stored position, and confirms the messages before @end. */
static void read_until(uint32_t end)
{
	for (uint64_t confirm = 0; received < end; confirm = base + received) {
		struct pubsub_read read = { .done = on_page,
					    .topic = name(0),
					    .name = name(1),
					    .oldest = true,
					    .confirm = confirm };
		uint32_t before = received;

		assert_int_equal(pubsub_read(topics(2), &read), 0);
		await_ended(1);
		assert_true(received > before);
	}
}

static void on_ready(struct pubsub_sub *sub, int status)
{
	assert_int_equal(status, 0);
}

static void on_message(struct pubsub_sub *sub, const struct pubsub_message *m)
{
	expect_next(m);
}

static void test_both_layouts_are_read_in_order(void **state)
{
	struct pubsub_sub sub = { .ready = on_ready, .message = on_message, .topic = name(0) };

	begin_before_migration();
	assert_int_equal(pubsub_follow(topics(2), &sub), 0);
	WAIT_UNTIL(sub.begun);
	drop(ALL, ALL, WIRE_PUBSUB_NEWS);
	publish_alternating();
	pass(60 * ENV_SEC);
	assert_int_equal(received, published);
	pubsub_leave(topics(2), &sub);
	received = 0;
	read_until(published);
	/* Nothing has moved at this level. */
	assert_batches(3, 3);
}

static void trim_at(uint32_t node, uint32_t keep)
{
	topics(node)->cfg.keep = keep;
	assert_true(topic_trim(topics(node), name(0)));
}

static void test_both_layouts_are_trimmed(void **state)
{
	begin_before_migration();
	publish_in(1, 20);
	publish_alternating();
	for (uint32_t i = 0; i < 4; i++) {
		trim_at(1, 1);
		pass(ENV_SEC);
	}
	assert_batches(0, 1);
	received = published - 1;
	read_until(published);
}

static uint32_t mover(void)
{
	for (uint32_t i = 0; i < 3; i++) {
		if (topics(i)->count.migrated)
			return i;
	}
	return NODES_MAX;
}

static void raise_level(void)
{
	level_set(FEATURE_LEVEL_0_5);
}

/* The power fails at all nodes, each time later after the start of a transaction. */
static void test_migration_survives_crashes(void **state)
{
	begin_before_migration();
	publish_in(1, 7 * PAGE);
	publish_alternating();
	read_until(20);
	/* The last page was not confirmed. */
	received = 16;
	for (uint32_t i = 0; i < 6; i++) {
		delay(NODE(i % 3), ALL, TXN(PREPARE));
		migrate_at(i % 3);
		WAIT_UNTIL(script.delayed);
		heal();
		deliver_delayed();
		pass(DELAY_NS + 3 * i * SYNC_NS);
		for (uint32_t node = 0; node < 3; node++)
			restart(node);
		settle(script.g, 3);
		pass(30 * ENV_SEC);
	}
	assert_in_range(stored_items(LAYOUT1_LETTER, false), PAGE, published - PAGE);
	script.invariant = raise_level;
	WAIT_UNTIL(mover() < NODES_MAX);
	read_until(published);
	pass(ENV_SEC);
	assert_batches(0, published);
}

/* Move one page while the next range read of node 1 is delayed. */
static void move_before_next_read(void)
{
	delay(NODE(1), ALL, WIRE_DHT_SCAN);
	WAIT_UNTIL(script.delayed);
	migrate_at(0);
	WAIT_UNTIL(topics(0)->count.migrated);
	heal();
	deliver_delayed();
	pass(5 * ENV_SEC);
}

static void test_batches_move_between_reads(void **state)
{
	begin_before_migration();
	publish_in(1, PAGE + 8);
	trim_at(1, published - 2);
	WAIT_UNTIL(topics(1)->trimmer->get.search.unmoved);
	move_before_next_read();
	assert_int_equal(topics(1)->count.trimmed, 2);
	assert_batches(0, published - 2);
}

static void test_batches_move_before_they_are_trimmed(void **state)
{
	begin_before_migration();
	publish_in(1, 5);
	trim_at(1, 1);
	WAIT_UNTIL(topics(1)->trimmer->old_n);
	move_before_next_read();
	assert_batches(0, 1);
}

static void test_batches_are_trimmed_before_they_move(void **state)
{
	begin_before_migration();
	publish_in(1, 5);
	delay(NODE(0), ALL, TXN(PREPARE));
	migrate_at(0);
	WAIT_UNTIL(script.delayed);
	trim_at(1, 1);
	WAIT_UNTIL(topics(1)->count.trimmed);
	heal();
	deliver_delayed();
	pass(10 * ENV_SEC);
	migrate_at(0);
	pass(ENV_SEC);
	assert_batches(0, 1);
}

static void test_shallow_range_has_only_topics(void **state)
{
	begin();
	publish(1, 3);
	publish(10, 1);
	publish(100, 1);
	assert_int_equal(stored_items(TOPIC_HEAD, false), 8);
	assert_int_equal(stored_items(TOPIC_HEAD, true), 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_both_layouts_are_read_in_order),
		SCENARIO(test_both_layouts_are_trimmed),
		SCENARIO(test_migration_survives_crashes),
		SCENARIO(test_batches_move_between_reads),
		SCENARIO(test_batches_move_before_they_are_trimmed),
		SCENARIO(test_batches_are_trimmed_before_they_move),
		SCENARIO(test_shallow_range_has_only_topics),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
