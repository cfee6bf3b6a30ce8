// SPDX-License-Identifier: GPL-2.0-or-later
/* Topics with many readers and consumers, and many topics (Documentation/design/pubsub.rst). */
#include "script_rig.h"

#include <common/env/level.h>
#include <common/wire/generated/changes.h>
#include <node/tune.h>
#include <pubsub/atomic.h>
#include <pubsub/pubsub_priv.h>

#define MANY   60
#define TOPICS 1000

static char names[TOPICS][8];
static uint32_t ended, received;

static struct bytes name(uint32_t i)
{
	snprintf(names[i], sizeof(names[i]), "n%u", i % TOPICS);
	return bytes_str(names[i]);
}

static struct pubsub *topics(uint32_t node)
{
	return node_pubsub(node_at(node));
}

static void begin(void)
{
	ended = received = 0;
	start(3);
}

static void await_ended(uint32_t n)
{
	WAIT_UNTIL(ended == n);
	ended = 0;
}

static void on_posted(struct pubsub_post *post)
{
	assert_int_equal(post->status, 0);
	post->ctx = post;
}

/* Each message gets a batch of its own. Return: the number of the last. */
static uint64_t publish_sized(uint32_t topic, uint32_t n, size_t len)
{
	static const uint8_t data[DHT_INLINE_MAX / 2];
	struct pubsub_post post = { .done = on_posted,
				    .topic = name(topic),
				    .data = bytes_of(data, len) };

	while (n--) {
		post.ctx = NULL;
		assert_int_equal(pubsub_publish(topics(0), &post), 0);
		WAIT_UNTIL(post.ctx);
	}
	return post.number;
}

static uint64_t publish(uint32_t topic, uint32_t n)
{
	return publish_sized(topic, n, 1);
}

/* --- subscribers ----------------------------------------------------------------- */

static void on_read(struct pubsub_read *read)
{
	struct pubsub_read_pos pos = { 0 };
	struct pubsub_message m;

	assert_int_equal(read->status, 0);
	while (pubsub_read_next(read, &pos, &m))
		received++;
	ended++;
}

static void read_start(struct pubsub_read *read, uint32_t reader)
{
	*read = (struct pubsub_read){ .done = on_read, .oldest = true, .wait_ns = 20 * ENV_SEC };
	read->topic = name(0);
	read->name = name(reader);
	assert_int_equal(pubsub_read(topics(1), read), 0);
}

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

static uint64_t removed(void)
{
	uint64_t n = 0;

	for (uint32_t i = 0; i < 3; i++)
		n += pubsub_counters(topics(i))->removed;
	return n;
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

static struct group_call call[MANY];
static struct group_memory memory[MANY];

static void on_call(struct group_call *c)
{
	received += c->n;
	ended++;
}

static void call_start(uint32_t i, uint32_t via, struct group_call c)
{
	c.done = on_call;
	c.mem = &memory[i];
	c.name = name(0);
	c.user.shares = !c.user.name.len;
	c.topic = c.topic.len ? c.topic : name(0);
	c.count = c.count ? c.count : 1;
	c.ack_ns = c.retry ? 0 : 600 * ENV_SEC;
	call[i] = c;
	assert_int_equal(group_call_start(topics(via), &call[i]), 0);
}

#define CALL(i, via, ...) call_start(i, via, (struct group_call){ __VA_ARGS__ })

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
		CALL(0, i % 3, .numbers = &number, .retry = true);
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

	group_init(g, name(0));
	g->next = UINT64_MAX;
	for (uint64_t i = 1; i <= GROUP_PENDING_MAX; i++)
		g->pending[g->n++] =
			(struct group_pending){ i << 49, (i % 2 << 53) * 1000, (uint32_t)-i };
	assert_int_equal(group_decode(back, group_serialize(g, &item)), 0);
	assert_int_equal(back->n, g->n);
	assert_int_equal(group_oldest(buf_bytes(&item)), g->pending->number);
	for (uint32_t i = 0; i < g->n; i++) {
		assert_ptr_equal(group_lookup(back, g->pending[i].number), &back->pending[i]);
		assert_int_equal(back->pending[i].until_us, g->pending[i].until_us);
		assert_int_equal(back->pending[i].deliveries, g->pending[i].deliveries);
	}
}

static void on_committed(struct txn_run *run)
{
	assert_int_equal(run->status, 0);
	free(run->ctx);
	ended++;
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

/* --- backlogs, and the limits of the grid and of a user --------------------------- */

/* What a message of offer() counts toward a backlog. */
#define UNIT UINT64_C(1000)

static void begin_limited(uint64_t keep, struct pubsub_limits limits)
{
	begin();
	for (uint32_t i = 0; i < 3; i++) {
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

static bool alerted(enum pubsub_alert which)
{
	return pubsub_alert(topics(0), which).len || pubsub_alert(topics(1), which).len ||
	       pubsub_alert(topics(2), which).len;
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
	assert_int_equal(consume(events, true), 40);
	pass(3 * ENV_SEC);
	assert_false(alerted(PUBSUB_ALERT_FULL));
	assert_int_equal(offer(name(0), 0, 10), 10);
}

static void test_explicit_retention_ignores_groups(void **state)
{
	begin_limited(7, (struct pubsub_limits){ .fixed_messages = true });
	consume(name(0), false);
	offer(name(0), 0, 30);
	pass(30 * ENV_SEC);
	assert_int_equal(consume(name(0), true), 7);
}

static void test_abandoned_group_holds_nothing(void **state)
{
	begin_limited(7, (struct pubsub_limits){ .abandon_ns = 60 * ENV_SEC });
	consume(name(0), false);
	/* The time without messages does not count. */
	pass(70 * ENV_SEC);
	offer(name(0), 0, 30);
	pass(50 * ENV_SEC);
	assert_false(alerted(PUBSUB_ALERT_ABANDONED));
	WAIT_UNTIL(alerted(PUBSUB_ALERT_ABANDONED));
	offer(name(0), 0, 30);
	pass(30 * ENV_SEC);
	assert_int_equal(consume(name(0), true), 7);
	WAIT_UNTIL(!alerted(PUBSUB_ALERT_ABANDONED));
	offer(name(0), 0, 30);
	assert_int_equal(consume(name(0), false), 30);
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
		assert_int_equal(consume(name(i), false), ((uint32_t[]){ 10, 10, 15, 0 })[i]);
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
		assert_int_equal(consume(name(i), false), ((uint32_t[]){ 15, 0, 3, 30 })[i]);
	pass(3 * ENV_SEC);
	assert_int_equal(offer(name(3), 2, 1), 1);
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
		assert_int_equal(offer(name(i), i, 60), 60);
	}
	consume(name(2), false);
	offer(name(2), 1, 12);
	pass(90 * ENV_SEC);
	assert_int_equal(offer(name(2), 1, 1), 1);
	assert_int_equal(consume(name(0), true), 40);
	assert_in_range(consume(name(1), true), 1, 20);
}

static void test_failing_job_blocks_no_queue(void **state)
{
	uint64_t number;

	begin_limited(8, (struct pubsub_limits){ .backlog_bytes = 40 * UNIT });
	number = publish(0, 1);
	CALL(0, 0, .count = 1);
	await_ended(1);
	for (uint32_t i = 0; i < 10; i++) {
		assert_int_equal(offer(name(0), 0, 6), 6);
		assert_int_equal(consume(name(0), false), 6);
		pass(ENV_SEC);
		assert_true(i >= 6 || !pubsub_counters(topics(1))->trimmed);
	}
	CALL(0, 0, .numbers = &number, .retry = true);
	await_ended(1);
	pass(ENV_SEC);
	assert_int_equal(consume(name(0), true), 0);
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
	assert_string_equal(pubsub_refusal(topics(0)).setting, "topics.total-mib");
	assert_int_equal(pubsub_refusal(topics(0)).value, 90 * UNIT);
	assert_int_equal(consume(name(0), false), 5);
	assert_in_range(consume(name(2), false), 10, 30);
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
	r = pubsub_refusal(topics(0));
	assert_string_equal(r.setting, "topics.user-mib");
	assert_true(r.user == 2 && r.allowed == 20 * UNIT && r.used > r.allowed);
}

/* Acknowledge a message of topic 0, and publish the result in the same transaction. */
static void process_as(uint32_t user)
{
	struct pubsub_action actions[] = {
		{ .verb = PUBSUB_ACK, .topic = name(0), .data = name(0) },
		{ .verb = PUBSUB_PUBLISH, .topic = name(40), .data = name(0) }
	};
	struct txn_run run = { .done = on_committed };
	struct pubsub_txn t = { .run = &run, .actions = actions, .actions_n = 2, .user = user };

	CALL(0, 0, .count = 1);
	await_ended(1);
	actions->number = memory->v->m.number;
	run.ctx = t.mem = malloc(pubsub_txn_size(&t));
	assert_int_equal(pubsub_txn_start(topics(1), &t), 0);
	await_ended(1);
}

static void test_further_topics_do_not_evade_the_quota(void **state)
{
	uint32_t accepted = 0;

	begin_limited(0, (struct pubsub_limits){ .user_bytes = 20 * UNIT });
	for (uint32_t i = 0; i < 3; i++)
		script.g->peer[i].env.feature_level = FEATURE_LEVEL_0_4;
	pass(30 * ENV_SEC);
	for (uint32_t i = 0; i < 30; i++) {
		consume(name(i), false);
		accepted += offer(name(i), 2, 10);
		pass(ENV_SEC);
	}
	assert_in_range(accepted, 40, 100);
	process_as(2);
	accepted--;
	assert_int_equal(offer(name(30), 1, 1), 1);
	assert_int_equal(offer(bytes_str("__keyevent@0__:set"), 2, 1), 1);
	for (uint32_t i = 0; i < 30; i++)
		accepted -= consume(name(i), false);
	assert_int_equal(accepted, 0);
	pass(5 * ENV_SEC);
	assert_int_equal(offer(name(31), 2, 1), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_many_readers_wait),
		SCENARIO(test_many_topics_are_registered_and_polled),
		SCENARIO(test_expired_topics_go_in_one_pass),
		SCENARIO(test_patterns_wait_together),
		SCENARIO(test_deletes_wait_for_their_turn),
		SCENARIO(test_unknown_retention_keeps_messages),
		SCENARIO(test_delete_keeps_later_messages),
		SCENARIO(test_delete_of_long_messages_replies_early),
		SCENARIO(test_nodes_share_the_messages),
		SCENARIO(test_one_acknowledgement_succeeds),
		SCENARIO(test_late_call_gets_a_new_round),
		SCENARIO(test_calls_outlive_their_leader),
		SCENARIO(test_idle_consumers_write_nothing),
		SCENARIO(test_failed_round_delivers_nothing),
		SCENARIO(test_postponed_messages_starve_none),
		SCENARIO(test_backlog_of_pending_messages),
		cmocka_unit_test(test_largest_group_is_stored_whole),
		SCENARIO(test_transactions_take_turns),
		SCENARIO(test_backlog_waits_up_to_its_limit),
		SCENARIO(test_explicit_retention_ignores_groups),
		SCENARIO(test_abandoned_group_holds_nothing),
		SCENARIO(test_grid_limit_evicts_oldest_unawaited),
		SCENARIO(test_quota_limits_only_its_user),
		SCENARIO(test_backlogs_block_only_their_user),
		SCENARIO(test_group_of_a_reader_blocks_no_publisher),
		SCENARIO(test_failing_job_blocks_no_queue),
		SCENARIO(test_grid_limit_counts_topics),
		SCENARIO(test_backlog_leaves_others_their_part),
		SCENARIO(test_quota_applies_within_seconds),
		SCENARIO(test_further_topics_do_not_evade_the_quota),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
