// SPDX-License-Identifier: GPL-2.0-or-later
/* Topics with many readers and consumers, and many topics (Documentation/design/pubsub.rst). */
#include "topics_rig.h"

/* The rig has a constant of that name too. */
#undef DELAY_NS
#include <pubsub/feed/feed.h>

/* --- subscribers ----------------------------------------------------------------- */

/* The first half is stopped at various stages. */
static void test_many_readers_wait(void **state)
{
	struct pubsub_read read[2 * MANY];

	begin();
	for (uint32_t i = 0; i < 2 * MANY; i++)
		read_start(&read[i], i);
	for (uint32_t i = MANY; i--;) {
		pubsub_read_stop(topics(1), &read[i]);
		pass(ENV_MS);
	}
	pass(5 * ENV_SEC);
	publish(0, 1);
	pass(500 * ENV_MS);
	assert_int_equal(received, MANY);
}

static void on_ready(struct pubsub_sub *sub, int status)
{
	assert_int_equal(status, 0);
	ended++;
}

static void on_message(struct pubsub_sub *sub, const struct pubsub_message *m)
{
	received++;
}

static void test_many_topics_are_registered_and_polled(void **state)
{
	static struct pubsub_sub sub[TOPICS];

	script.g->ops_max = 32;
	begin();
	for (uint32_t i = 0; i < TOPICS; i++) {
		sub[i] = (struct pubsub_sub){ .ready = on_ready,
					      .message = on_message,
					      .topic = name(i) };
		assert_int_equal(pubsub_follow(topics(1), &sub[i]), 0);
	}
	pass(3 * ENV_SEC);
	assert_int_equal(ended, TOPICS);
	drop(ALL, ALL, WIRE_PUBSUB_NEWS);
	for (uint32_t i = 0; i < TOPICS; i += 10)
		publish(i, 1);
	pass(4 * ENV_SEC);
	assert_int_equal(received, TOPICS / 10);
	/* The owners' reports are lost too. */
	drop(ALL, ALL, WIRE_CHANGES_REPORT);
	publish(TOPICS - 1, 1);
	pass(100 * ENV_MS);
	heal();
	pass(5 * ENV_SEC);
	assert_int_equal(received, TOPICS / 10 + 1);
}

#define CHANNELS 900

static char channel[CHANNELS][8];

static void follow(struct pubsub_sub *sub, struct bytes topic)
{
	*sub = (struct pubsub_sub){
		.ready = on_ready, .message = on_message, .topic = topic, .counted = true
	};
	assert_int_equal(pubsub_follow(topics(1), sub), 0);
}

static void follow_channels(struct pubsub_sub *sub)
{
	for (uint32_t i = 0; i < CHANNELS; i++) {
		snprintf(channel[i], sizeof(channel[i]), "c%u", i);
		follow(&sub[i], bytes_str(channel[i]));
	}
}

static uint32_t channels_listed_above(uint32_t count)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < CHANNELS; i++) {
		const struct pubsub_feed *f = feed_find(topics(1), bytes_str(channel[i]), false);

		n += f && (!count || f->listed > count);
	}
	return n;
}

/* One subscription is to a new topic, and two are to the last one that awaits its removal. */
static void subscribe_during_removals(bool shared)
{
	static struct pubsub_sub sub[CHANNELS], staying[CHANNELS], late[3];

	begin();
	follow_channels(sub);
	if (shared)
		follow_channels(staying);
	await_ended((1 + shared) * CHANNELS);
	for (uint32_t i = 0; i < CHANNELS; i++)
		pubsub_leave(topics(1), &sub[i]);
	WAIT_UNTIL(channels_listed_above(shared) < CHANNELS);
	for (uint32_t i = 0; i < 3; i++)
		follow(&late[i], i ? sub[CHANNELS - 1].topic : name(0));
	await_ended(3);
	assert_true(channels_listed_above(shared) > CHANNELS / 3);
	pass(10 * ENV_SEC);
	assert_int_equal(channels_listed_above(shared), 1);
}

static void test_removals_delay_no_subscription(void **state)
{
	subscribe_during_removals(false);
}

static void test_removals_from_shared_channels_delay_no_subscription(void **state)
{
	subscribe_during_removals(true);
}

static void test_failed_renewal_keeps_its_priority(void **state)
{
	static struct pubsub_sub sub[CHANNELS], old;

	begin();
	follow(&old, name(0));
	await_ended(1);
	drop(NODE(1), ALL, TXN(PREPARE));
	WAIT_UNTIL(old.feed->failures);
	heal();
	delay(NODE(1), ALL, TXN(PREPARE));
	follow_channels(sub);
	WAIT_UNTIL(!cds_list_empty(&old.feed->queued));
	heal();
	deliver_delayed();
	WAIT_UNTIL(!old.feed->stale);
	assert_true(ended < CHANNELS / 2);
}

/* The publisher has just cached the empty list of patterns. */
static void test_patterns_wait_together(void **state)
{
	static struct pubsub_sub sub[MANY];

	begin();
	publish(0, 1);
	for (uint32_t i = 0; i < MANY; i++) {
		sub[i] = (struct pubsub_sub){
			.ready = on_ready, .message = on_message, .topic = name(i), .pattern = true
		};
		assert_int_equal(pubsub_follow(topics(1), &sub[i]), 0);
	}
	WAIT_UNTIL(sub[0].begun);
	publish(0, 1);
	pass(ENV_SEC);
	assert_int_equal(received, 1);
	assert_int_equal(ended, MANY);
}

/* --- retention ------------------------------------------------------------------- */

static void keep_briefly(struct node_config *cfg, uint32_t i)
{
	cfg->keep_ns = ENV_SEC;
}

static void test_expired_topics_go_in_one_pass(void **state)
{
	script.g->configure = keep_briefly;
	begin();
	for (uint32_t i = 0; i < 4 * MANY; i++)
		publish(i, 1);
	pass(30 * ENV_SEC);
	assert_int_equal(removed(), 4 * MANY);
}

static void on_removed(struct pubsub_removal *r, int status)
{
	assert_int_equal(status, 0);
	ended++;
}

static void test_deletes_wait_for_their_turn(void **state)
{
	struct pubsub_removal r[MANY];

	begin();
	for (uint32_t i = 1; i < MANY; i++)
		publish(i, 1);
	for (uint32_t i = 0; i < MANY; i++) {
		r[i] = (struct pubsub_removal){ .done = on_removed, .topic = name(i) };
		assert_int_equal(pubsub_delete(topics(1), &r[i]), 0);
	}
	await_ended(MANY);
	assert_int_equal(removed(), MANY - 1);
}

static void test_delete_keeps_later_messages(void **state)
{
	struct pubsub_removal r = { .done = on_removed, .topic = name(0) };
	struct pubsub_read read;

	begin();
	publish(0, 200);
	assert_int_equal(pubsub_delete(topics(1), &r), 0);
	await_ended(1);
	publish(0, 1);
	assert_true(pubsub_counters(topics(1))->trimmed < 200);
	pass(5 * ENV_SEC);
	read_start(&read, 0);
	await_ended(1);
	assert_int_equal(received, 1);
}

/* The name of topic 0 is used again before another node continues. */
static void test_delete_outlives_its_node(void **state)
{
	struct pubsub_removal r[2];
	struct pubsub_read read;
	uint64_t trimmed = 0;

	begin();
	for (uint32_t i = 0; i < 2; i++)
		publish(i, 100);
	for (uint32_t i = 0; i < 2; i++) {
		r[i] = (struct pubsub_removal){ .done = on_removed, .topic = name(i) };
		assert_int_equal(pubsub_delete(topics(1), &r[i]), 0);
	}
	await_ended(2);
	trimmed = pubsub_counters(topics(1))->trimmed;
	assert_true(trimmed < 100);
	restart(1);
	CALL(0, 2, .count = 10);
	await_ended(1);
	assert_int_equal(received, 0);
	publish(0, 1);
	pass(60 * ENV_SEC);
	assert_int_equal(removed(), 1);
	read_start(&read, 1);
	await_ended(1);
	assert_int_equal(received, 1);
	for (uint32_t i = 0; i < 3; i++)
		trimmed += pubsub_counters(topics(i))->trimmed;
	assert_int_equal(trimmed, 200);
}

static uint64_t restored;

/* As a restore leaves it. */
static void head_without_deletion(struct change *c, int status, struct bytes value)
{
	static uint8_t mem[TOPIC_ITEM_MAX];
	struct buf text = buf_of(mem, sizeof(mem));
	struct wire_pubsub_topic head;

	assert_int_equal(wire_set_decode(&wire_pubsub_topic_set, value, &head), 0);
	assert_true(head.has_deleted);
	head.has_deleted = false;
	restored = head.next - head.first;
	change_write(c, c->read.key, pubsub_encode(&wire_pubsub_topic_set, &head, &text));
	change_commit(c);
}

static void head_read(struct change *c)
{
	c->got = head_without_deletion;
	change_read(c, 't', name(0), bytes_of(NULL, 0));
}

static void head_written(struct change *c, int status)
{
	assert_int_equal(status, 0);
	ended++;
}

static void test_restore_ends_a_deletion(void **state)
{
	struct pubsub_removal r = { .done = on_removed, .topic = name(0) };
	static struct change c;

	begin();
	publish(0, 100);
	assert_int_equal(pubsub_delete(topics(1), &r), 0);
	await_ended(1);
	delay(NODE(1), ALL, WIRE_DHT_SCAN);
	change_init(&c, topics(0), head_read, head_written, NULL);
	change_start(&c);
	await_ended(1);
	heal();
	deliver_delayed();
	pass(10 * ENV_SEC);
	assert_true(restored > 0);
	assert_int_equal(100 - pubsub_counters(topics(1))->trimmed, restored);
}

static void test_unknown_retention_keeps_messages(void **state)
{
	const struct node_config cfg = { .keep_messages = 8 };

	begin();
	node_tune(node_at(0), &cfg, true);
	publish(0, 20);
	pass(30 * ENV_SEC);
	assert_int_equal(pubsub_counters(topics(0))->trimmed, 0);
	node_tune(node_at(0), &cfg, false);
	publish(0, 1);
	WAIT_UNTIL(pubsub_counters(topics(0))->trimmed == 21 - 8);
}

/* A page holds only a few of these. */
static void test_delete_of_long_messages_replies_early(void **state)
{
	struct pubsub_removal r = { .done = on_removed, .topic = name(0) };

	begin();
	publish_sized(0, 30, DHT_INLINE_MAX / 4);
	assert_int_equal(pubsub_delete(topics(1), &r), 0);
	await_ended(1);
	assert_true(pubsub_counters(topics(1))->trimmed < 30);
	WAIT_UNTIL(pubsub_counters(topics(1))->trimmed == 30);
}

/* --- consumer groups ------------------------------------------------------------- */

/* Each of MANY consumers at @nodes nodes takes one message. Return: the number of the first. */
static uint64_t fetch_all(uint32_t nodes)
{
	uint64_t first = publish(0, MANY) + 1 - MANY, seen = 0;

	for (uint32_t i = 0; i < MANY; i++)
		CALL(i, i % nodes, .wait_ns = 0);
	await_ended(MANY);
	for (uint32_t i = 0; i < MANY; i++) {
		assert_int_equal(call[i].n, 1);
		seen |= UINT64_C(1) << (memory[i].v->m.number - first);
	}
	assert_int_equal(seen, (UINT64_C(1) << MANY) - 1);
	return first;
}

static void test_nodes_share_the_messages(void **state)
{
	begin();
	fetch_all(3);
}

static void test_one_acknowledgement_succeeds(void **state)
{
	uint64_t numbers[3];

	begin();
	numbers[0] = numbers[1] = fetch_all(1);
	numbers[2] = numbers[0] + MANY;
	CALL(0, 0, .numbers = numbers, .count = 2);
	CALL(1, 0, .numbers = numbers + 1, .count = 2);
	CALL(2, 0, .numbers = numbers);
	CALL(3, 0, .numbers = numbers);
	await_ended(4);
	for (uint32_t i = 0; i < 4; i++)
		assert_int_equal(call[i].status, i == 2 ? 0 : -EALREADY);
	assert_int_equal(call[1].missing, numbers[2]);
	assert_int_equal(pubsub_counters(topics(0))->conflicts, 0);
}

/* The waiting round at node 0 has read the group before node 1 gives a message back. */
static void test_late_call_gets_a_new_round(void **state)
{
	uint64_t numbers[2];

	begin();
	numbers[0] = fetch_all(1);
	numbers[1] = numbers[0] + 1;
	CALL(0, 0, .wait_ns = 20 * ENV_SEC);
	pass(100 * ENV_MS);
	CALL(1, 1, .numbers = numbers, .count = 2, .retry = true);
	await_ended(1);
	CALL(2, 0, .wait_ns = 0);
	pass(50 * ENV_MS);
	assert_int_equal(ended, 2);
	assert_int_equal(call[2].n, 1);
	assert_int_equal(memory[2].v->deliveries, 2);
}

static void test_late_consumer_gives_nothing_back(void **state)
{
	const uint32_t deliveries[] = { 1, 2 };
	uint64_t number;

	begin();
	number = publish(0, 1);
	CALL(0, 0, .ack_ns = ENV_SEC);
	await_ended(1);
	CALL(0, 1, .wait_ns = 5 * ENV_SEC);
	await_ended(1);
	assert_int_equal(memory->v->deliveries, 2);
	CALL(0, 0, .numbers = &number, .deliveries = &deliveries[0], .retry = true);
	CALL(1, 0, .numbers = &number, .retry = true);
	CALL(2, 0, .wait_ns = ENV_SEC);
	await_ended(3);
	assert_int_equal(call[0].status, -ESTALE);
	assert_int_equal(call[1].status, -ESTALE);
	assert_int_equal(call[2].n, 0);
	CALL(0, 1, .numbers = &number, .deliveries = &deliveries[1], .retry = true);
	CALL(1, 2, .wait_ns = 5 * ENV_SEC);
	await_ended(2);
	assert_int_equal(memory[1].v->deliveries, 3);
}

static void test_calls_outlive_their_leader(void **state)
{
	begin();
	CALL(0, 0, .wait_ns = 20 * ENV_SEC);
	CALL(1, 0, .wait_ns = 20 * ENV_SEC);
	CALL(2, 0, .wait_ns = 300 * ENV_MS);
	pass(100 * ENV_MS);
	group_call_stop(&call[0]);
	pass(250 * ENV_MS);
	assert_int_equal(ended, 1);
	publish(0, 1);
	await_ended(2);
	assert_int_equal(call[1].n, 1);
}

/* Each round subscribes anew, and each subscription makes the node check all registrations. */
static void test_idle_consumers_write_nothing(void **state)
{
	begin();
	for (uint32_t i = 0; i < MANY; i++)
		CALL(i, 0, .topic = name(i), .wait_ns = 20 * ENV_SEC);
	pass(ENV_SEC);
	drop(NODE(0), ALL, TXN(PREPARE));
	pass(10 * ENV_SEC);
	assert_int_equal(script.caught, 0);
}

static void test_failed_round_delivers_nothing(void **state)
{
	begin();
	publish(0, 2);
	drop(ALL, ALL, TXN(PREPARE));
	CALL(0, 0, .wait_ns = 0);
	CALL(1, 0, .wait_ns = 0);
	await_ended(2);
	assert_true(call[0].status && call[1].status);
	assert_int_equal(received, 0);
}

static void on_posted_many(struct pubsub_post *post)
{
	assert_int_equal(post->status, 0);
	ended++;
}

/* Publish a multiple of 64 messages. Return: the number of the first. */
static uint64_t publish_many(uint32_t n)
{
	static struct pubsub_post post[64];

	for (uint32_t i = 0; i < n; i++) {
		post[i % 64] = (struct pubsub_post){ .done = on_posted_many,
						     .topic = name(0),
						     .data = name(0) };
		assert_int_equal(pubsub_publish(topics(0), &post[i % 64]), 0);
		if (i % 64 == 63)
			await_ended(64);
	}
	return post[63].number + 1 - n;
}

static uint32_t fetch_page(void)
{
	CALL(0, 1, .count = GROUP_FETCH_MAX);
	await_ended(1);
	assert_int_equal(call->status, 0);
	return call->n;
}

/* The consumer gives every message back at once, so some message is always overdue. */
static void test_postponed_messages_starve_none(void **state)
{
	uint32_t deliveries[8] = { 0 };
	uint64_t first, number;

	begin();
	first = publish(0, 8) - 7;
	for (uint32_t i = 0; i < 48; i++) {
		CALL(0, i % 3, .wait_ns = 0);
		await_ended(1);
		assert_int_equal(call->n, 1);
		number = memory->v->m.number;
		assert_int_equal(memory->v->deliveries, ++deliveries[number - first]);
		CALL(0, i % 3, .numbers = &number, .deliveries = &deliveries[number - first],
		     .retry = true);
		await_ended(1);
		pass(ENV_MS);
	}
	for (uint32_t i = 0; i < 8; i++)
		assert_true(deliveries[i] >= 3);
}

static void test_backlog_of_pending_messages(void **state)
{
	uint64_t number, numbers[GROUP_FETCH_MAX];

	begin();
	for (uint32_t i = 0; i < 3; i++)
		pubsub_retention_set(topics(i), NULL, true);
	number = publish_many(GROUP_PENDING_MAX + 64);
	while (fetch_page())
		continue;
	assert_int_equal(received, GROUP_PENDING_MAX);
	/* Alternating redelivery times make the item so long that it is stored in chunks. */
	for (uint32_t i = 0; i < GROUP_PENDING_MAX / 2;) {
		for (uint32_t k = 0; k < GROUP_FETCH_MAX; k++)
			numbers[k] = number + 2 * i++;
		CALL(0, 2, .numbers = numbers, .count = GROUP_FETCH_MAX, .retry = true);
		await_ended(1);
		assert_int_equal(call->status, 0);
	}
	assert_true(fetch_page() > 1);
	assert_int_equal(memory->v[1].m.number, number + 2);
	CALL(0, 0, .numbers = &number);
	CALL(1, 0, .numbers = &number);
	await_ended(2);
	assert_int_equal(call[0].status, 0);
	assert_int_equal(call[1].status, -EALREADY);
}

static void test_largest_group_is_stored_whole(void **state)
{
	struct buf item = buf_of(memory->item, sizeof(memory->item));
	struct group *g = &memory[0].group, *back = &memory[1].group;
	struct wire_pubsub_cursor cursor;

	group_init(g, name(0));
	g->next = UINT64_MAX;
	for (uint64_t i = 1; i <= GROUP_PENDING_MAX; i++)
		g->pending[g->n++] = (struct group_pending){ i << 49, (i % 2 << 53) * 1000,
							     (uint32_t)-i, i % GROUP_ATTEMPTS_MAX,
							     i % 3 };
	assert_int_equal(group_decode(back, group_serialize(g, &item)), 0);
	assert_int_equal(back->n, g->n);
	assert_int_equal(reader_decode(buf_bytes(&item), true, &cursor), 0);
	assert_int_equal(group_oldest(&cursor), g->pending->number);
	for (uint32_t i = 0; i < g->n; i++) {
		assert_ptr_equal(group_lookup(back, g->pending[i].number), &back->pending[i]);
		assert_int_equal(back->pending[i].until_us, g->pending[i].until_us);
		assert_int_equal(back->pending[i].deliveries, g->pending[i].deliveries);
		assert_int_equal(back->pending[i].failures, g->pending[i].failures);
		assert_int_equal(back->pending[i].postponed, g->pending[i].postponed);
	}
}

/* Their timeout is shorter than the queue. */
static void test_transactions_take_turns(void **state)
{
	struct pubsub_action ack[MANY];
	struct pubsub_txn t[MANY];
	struct txn_run run[MANY];
	uint64_t first;

	begin();
	first = fetch_all(1);
	for (uint32_t i = 0; i < MANY; i++) {
		ack[i] = (struct pubsub_action){ .verb = PUBSUB_ACK, .number = first + i };
		ack[i].topic = ack[i].data = name(0);
		run[i] =
			(struct txn_run){ .done = on_committed, .options.timeout_ns = 30 * ENV_MS };
		t[i] = (struct pubsub_txn){ .run = &run[i], .actions = &ack[i], .actions_n = 1 };
		run[i].ctx = t[i].mem = malloc(pubsub_txn_size(&t[i]));
		assert_int_equal(pubsub_txn_start(topics(0), &t[i]), 0);
	}
	await_ended(MANY);
	assert_int_equal(pubsub_counters(topics(0))->conflicts, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_many_readers_wait),
		SCENARIO(test_many_topics_are_registered_and_polled),
		SCENARIO(test_expired_topics_go_in_one_pass),
		SCENARIO(test_removals_delay_no_subscription),
		SCENARIO(test_removals_from_shared_channels_delay_no_subscription),
		SCENARIO(test_failed_renewal_keeps_its_priority),
		SCENARIO(test_patterns_wait_together),
		SCENARIO(test_deletes_wait_for_their_turn),
		SCENARIO(test_unknown_retention_keeps_messages),
		SCENARIO(test_delete_keeps_later_messages),
		SCENARIO(test_delete_outlives_its_node),
		SCENARIO(test_restore_ends_a_deletion),
		SCENARIO(test_delete_of_long_messages_replies_early),
		SCENARIO(test_nodes_share_the_messages),
		SCENARIO(test_one_acknowledgement_succeeds),
		SCENARIO(test_late_call_gets_a_new_round),
		SCENARIO(test_late_consumer_gives_nothing_back),
		SCENARIO(test_calls_outlive_their_leader),
		SCENARIO(test_idle_consumers_write_nothing),
		SCENARIO(test_failed_round_delivers_nothing),
		SCENARIO(test_postponed_messages_starve_none),
		SCENARIO(test_backlog_of_pending_messages),
		cmocka_unit_test(test_largest_group_is_stored_whole),
		SCENARIO(test_transactions_take_turns),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
