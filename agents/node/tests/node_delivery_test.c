// SPDX-License-Identifier: GPL-2.0-or-later
/* Directed scenarios for the delivery guarantees of topics (Documentation/design/pubsub.rst). */
#include <common/tests/script_rig.h>

#include <common/wire/generated/changes.h>
#include <kv/api/receipt.h>
#include <pubsub/atomic.h>
/* The rig has a constant of the same name. */
#undef DELAY_NS
#include <pubsub/feed/feed.h>

#define SUBSCRIBER 2

/* Each message is one character, and a reported loss is '!'. */
static struct {
	struct pubsub_sub sub;
	struct pubsub_order order;
	bool ready;
	char text[16];
} inbox;

struct post {
	struct pubsub_post post;
	bool done;
};

static void append(const struct pubsub_message *m)
{
	size_t len = strlen(inbox.text);

	assert_true(len + 1 < sizeof(inbox.text));
	inbox.text[len] = (char)m->data.data[0];
}

static void on_ready(struct pubsub_sub *sub, int status)
{
	assert_int_equal(status, 0);
	inbox.ready = true;
}

static void on_message(struct pubsub_sub *sub, const struct pubsub_message *m)
{
	append(m);
}

static void on_lost(struct pubsub_sub *sub)
{
	append(&(struct pubsub_message){ .data = bytes_str("!") });
}

static void subscribe(const char *name)
{
	memset(&inbox, 0, sizeof(inbox));
	inbox.sub = (struct pubsub_sub){ .ready = on_ready, .message = on_message };
	inbox.sub.lost = on_lost;
	inbox.sub.topic = bytes_str(name);
	inbox.sub.pattern = strchr(name, '*');
	assert_int_equal(pubsub_follow(node_pubsub(node_at(SUBSCRIBER)), &inbox.sub), 0);
}

static void start_subscribed(void)
{
	start(3);
	subscribe("topic");
	WAIT_UNTIL(inbox.ready);
}

static void on_posted(struct pubsub_post *post)
{
	assert_int_equal(post->status, 0);
	*(bool *)post->ctx = true;
}

/* The topic follows the character of the message, unless it is "topic". */
static void publish_start(struct post *p, uint32_t via, const char *text)
{
	*p = (struct post){ .post = { .done = on_posted, .ctx = &p->done } };
	p->post.topic = bytes_str(text[1] ? text + 1 : "topic");
	p->post.data = bytes_str(text);
	assert_int_equal(pubsub_publish(node_pubsub(node_at(via)), &p->post), 0);
}

/* Return: the number of subscribers. */
static uint32_t publish(uint32_t via, const char *text)
{
	struct post p;

	publish_start(&p, via, text);
	WAIT_UNTIL(p.done);
	pass(50 * ENV_MS);
	return p.post.receivers;
}

static void assert_received(const char *text)
{
	pass(10 * ENV_SEC);
	assert_string_equal(inbox.text, text);
}

static void publish_unannounced(const char *text)
{
	drop(ALL, ALL, WIRE_PUBSUB_NEWS);
	publish(0, text);
	assert_true(script.caught);
	heal();
}

/* As a Redis client, it gets a loss in place of a message that may be out of order. */
static void subscribe_in_order(void)
{
	subscribe("*");
	inbox.sub.order = &inbox.order;
}

/* @text: as for publish_start(). */
static void notify(uint32_t origin, uint64_t serial, uint64_t stamp, const char *text,
		   uint64_t number)
{
	const struct bytes data = bytes_str(text);
	struct wire_pubsub_news news = {
		.topic = bytes_str(text + 1), .origin = origin, .serial = serial, .stamp = stamp
	};
	const struct wire_pubsub_batch batch = { .first = number,
						 .time = stamp,
						 .messages = { .v = &data, .n = 1 } };
	uint8_t mem[128];
	struct buf b = buf_of(mem, sizeof(mem));

	assert_int_equal(wire_set_decode(&wire_pubsub_batch_set,
					 pubsub_encode(&wire_pubsub_batch_set, &batch, &b),
					 &news.batch),
			 0);
	inbox_recv(node_pubsub(node_at(SUBSCRIBER)), &news);
}

/* The transactions of a node do not end in the order of their commit times. */
static void test_only_the_network_reorders_notifications(void **state)
{
	uint64_t now;

	start(3);
	subscribe_in_order();
	WAIT_UNTIL(inbox.ready);
	now = txn_now(node_txns(node_at(SUBSCRIBER)));
	notify(2, 1, now + 1, "ax", 1);
	notify(1, 1, now + 9, "by", 1);
	/* This one waits for the second message of x, and the next is sorted before it. */
	notify(1, 2, now + 9, "ex", 3);
	notify(1, 3, now + 5, "cz", 1);
	notify(2, 2, now + 7, "dx", 2);
	assert_string_equal(inbox.text, "abcde");
	notify(1, 5, now + 20, "gy", 2);
	notify(1, 4, now + 15, "fz", 2);
	assert_string_equal(inbox.text, "abcdeg!");
}

/* Node 1 learns of the pattern before node 0, so only the first message of x is announced. */
static void subscribe_while_publishing(void)
{
	publish(0, "-y");
	subscribe_in_order();
	pass(30 * ENV_MS);
	assert_int_equal(publish(1, "ax"), 1);
	assert_int_equal(publish(0, "bx"), 0);
	assert_false(inbox.ready);
	WAIT_UNTIL(inbox.ready);
}

static void test_new_pattern_waits_for_no_earlier_message(void **state)
{
	start(3);
	subscribe_while_publishing();
	publish(0, "cy");
	publish(1, "dx");
	assert_string_equal(inbox.text, "cd");
	assert_received("cd");
}

static void test_earlier_message_is_not_late_for_a_new_pattern(void **state)
{
	start(3);
	delay(NODE(1), ALL, WIRE_PUBSUB_NEWS);
	subscribe_while_publishing();
	heal();
	deliver_delayed();
	publish(0, "cy");
	publish(1, "dx");
	assert_received("acd");
}

static void test_slow_publication_reaches_a_new_pattern(void **state)
{
	struct post slow;

	start(3);
	publish(0, "-y");
	delay(NODE(0), ALL, WIRE_DHT_READ);
	publish_start(&slow, 0, "ax");
	subscribe_in_order();
	WAIT_UNTIL(inbox.ready);
	assert_false(slow.done);
	heal();
	deliver_delayed();
	WAIT_UNTIL(slow.done);
	publish(0, "by");
	assert_received("ab");
}

/* The first notification of x shows that a message precedes it. */
static void test_new_topic_waits_for_notifications(void **state)
{
	start(3);
	subscribe_in_order();
	WAIT_UNTIL(inbox.ready);
	delay(NODE(0), ALL, WIRE_PUBSUB_NEWS);
	publish(0, "ay");
	publish(0, "bx");
	publish(1, "cx");
	pass(200 * ENV_MS);
	heal();
	deliver_delayed();
	assert_received("abc");
}

static void test_gap_is_filled(void **state)
{
	start_subscribed();
	publish(0, "a");
	assert_received("a");
	publish_unannounced("b");
	publish(0, "c");
	assert_received("abc");
}

static void test_last_message_is_polled(void **state)
{
	start_subscribed();
	publish(0, "a");
	assert_received("a");
	publish_unannounced("b");
	assert_received("ab");
}

static void test_late_notification_is_no_duplicate(void **state)
{
	start_subscribed();
	delay(ALL, ALL, WIRE_PUBSUB_NEWS);
	publish(0, "a");
	assert_received("a");
	heal();
	deliver_delayed();
	assert_received("a");
}

static void test_publishers_alternate(void **state)
{
	start_subscribed();
	publish(0, "a");
	publish(1, "b");
	publish(0, "c");
	assert_received("abc");
}

static void test_conflicting_publish_is_retried(void **state)
{
	struct post slow;

	start_subscribed();
	delay(NODE(0), ALL, TXN(PREPARE));
	publish_start(&slow, 0, "b");
	WAIT_UNTIL(script.delayed);
	publish(1, "a");
	heal();
	deliver_delayed();
	WAIT_UNTIL(slow.done);
	assert_received("ab");
}

/* The subscriber's node reaches no replica at first. */
static void test_confirmed_subscription_misses_nothing(void **state)
{
	start(3);
	drop(NODE(SUBSCRIBER), ALL, WIRE_DHT_READ);
	subscribe("topic");
	pass(500 * ENV_MS);
	if (!inbox.ready)
		heal();
	WAIT_UNTIL(inbox.ready);
	publish(0, "a");
	heal();
	assert_received("a");
}

/* The topic has older messages, and so have @others that match. */
static void start_pattern(uint32_t others)
{
	char text[16];

	start(3);
	for (uint32_t i = 0; i < others + 5; i++) {
		snprintf(text, sizeof(text), "-t%u", i);
		publish(0, i < others ? text : "-");
	}
	subscribe("t*");
	WAIT_UNTIL(inbox.ready);
}

static void test_pattern_finds_unannounced_topic(void **state)
{
	start_pattern(0);
	publish_unannounced("a");
	publish_unannounced("b");
	assert_received("ab");
	/* The node stops tracking the topic. Then a notification shows the gap. */
	pass(90 * ENV_SEC);
	publish_unannounced("c");
	publish(1, "d");
	assert_received("abcd");
}

static void test_pattern_of_many_topics_outlasts_a_partition(void **state)
{
	start_pattern(40);
	assert_received("");
	publish_unannounced("at1");
	assert_received("a");
	drop(ALL, ALL, WIRE_CHANGES_REPORT);
	publish_unannounced("bt2");
	publish(0, "ct1");
	assert_received("acb");
	partition(NODE(SUBSCRIBER), ALL);
	publish(0, "dtnew");
	pass(90 * ENV_SEC);
	heal();
	pass(20 * ENV_SEC);
	assert_received("acbd");
}

static void lose_one(void)
{
	partition(NODE(SUBSCRIBER), ALL);
	node_pubsub(node_at(0))->cfg.keep = 1;
	publish(0, "a");
	publish(0, "b");
	pass(5 * ENV_SEC);
	heal();
	pass(10 * ENV_SEC);
	assert_received("!b");
}

static void test_loss_is_reported(void **state)
{
	start_subscribed();
	lose_one();
}

static void test_loss_is_reported_to_pattern(void **state)
{
	start_pattern(0);
	lose_one();
}

static void test_eviction_past_a_message_is_reported(void **state)
{
	start_pattern(40);
	assert_received("");
	node_pubsub(node_at(SUBSCRIBER))->cfg.quiet_max = 1;
	delay(ALL, ALL, WIRE_CHANGES_REPORT);
	drop(NODE(0), NODE(SUBSCRIBER), ANY);
	publish(0, "at1");
	publish(1, "bt2");
	publish(1, "ct3");
	heal();
	deliver_delayed();
	assert_received("bc!");
}

static void on_other_message(struct pubsub_sub *sub, const struct pubsub_message *m)
{
}

static struct pubsub_sub listed = { .ready = on_ready, .message = on_other_message };
static struct pubsub *parent, *child;

static void start_second_subscriber(uint32_t listed_max)
{
	start(3);
	parent = node_pubsub(node_at(1));
	child = node_pubsub(node_at(SUBSCRIBER));
	child->listed_max = listed_max;
	listed.topic = bytes_str("topic");
	assert_int_equal(pubsub_follow(parent, &listed), 0);
	WAIT_UNTIL(listed.begun);
	subscribe("topic");
}

static void test_child_enters_a_short_list(void **state)
{
	start_second_subscriber(2);
	inbox.sub.feed->attempts = 100;
	pass(ENV_SEC);
	assert_int_equal(publish(0, "a"), 2);
	assert_int_equal(parent->count.passed, 1);
	assert_received("a");
	assert_int_equal(publish(0, "b"), 2);
	assert_string_equal(inbox.text, "ab");
	assert_int_equal(parent->count.passed, 1);
}

static void test_bad_input_of_peers(void **state)
{
	static const uint8_t name[PUBSUB_TOPIC_MAX + 1];
	uint8_t mem[PUBSUB_STAGE_MEM + 1];
	struct pubsub_staged s[4] = { { .topic = bytes_str("t"), .data = bytes_str("a") } };
	struct buf b = buf_of(mem, sizeof(mem));

	start_second_subscriber(1);
	pass(ENV_SEC);
	relay_request(child, inbox.sub.feed, UINT32_MAX);
	assert_received("");
	assert_int_equal(publish(0, "a"), 2);
	assert_int_equal(pubsub_stage(child, s, &b), 0);
	s[1] = s[2] = s[3] = s[0];
	s[0].topic.len = s[1].batch.len = s[2].head.len = 0;
	s[3].topic = bytes_of(name, sizeof(name));
	for (uint32_t i = 0; i < 4; i++)
		pubsub_announce(child, &s[i], 1);
	assert_int_equal(child->count.strange, 4);
}

static void test_unlisted_node_is_notified(void **state)
{
	start_second_subscriber(1);
	pass(ENV_SEC);
	assert_int_equal(publish(0, "a"), 2);
	assert_string_equal(inbox.text, "a");
	assert_int_equal(parent->count.passed, 1);
	pubsub_leave(parent, &listed);
	publish_unannounced("b");
	assert_received("ab");
	crash(script.g, 1, 0);
	publish(0, "c");
	assert_received("abc");
	pass(30 * ENV_SEC);
	publish(0, "d");
	assert_string_equal(inbox.text, "abcd");
}

static void on_read(struct pubsub_read *read)
{
	struct pubsub_read_pos pos = { 0 };
	struct pubsub_message m;

	assert_int_equal(read->status, 0);
	while (pubsub_read_next(read, &pos, &m))
		append(&m);
	*(bool *)read->ctx = true;
}

/* Return: what to confirm next. */
static uint64_t read_by_name(uint32_t via, uint64_t confirm, const char *expected)
{
	bool done = false;
	struct pubsub_read read = { .done = on_read, .ctx = &done, .oldest = true };

	read.topic = bytes_str("topic");
	read.name = bytes_str("reader");
	read.confirm = confirm;
	memset(&inbox, 0, sizeof(inbox));
	assert_int_equal(pubsub_read(node_pubsub(node_at(via)), &read), 0);
	WAIT_UNTIL(done);
	assert_string_equal(inbox.text, expected);
	return read.next;
}

static void test_unconfirmed_messages_come_again(void **state)
{
	start(3);
	publish(0, "a");
	read_by_name(0, 0, "a");
	read_by_name(2, read_by_name(1, 0, "a"), "");
}

static void on_status(struct pubsub_read *read)
{
	*(bool *)read->ctx = true;
}

static int confirm_as(const char *user, uint64_t confirm)
{
	bool done = false;
	struct pubsub_read read = { .done = on_status,
				    .ctx = &done,
				    .topic = bytes_str("topic"),
				    .name = bytes_str("reader"),
				    .user.name = bytes_str(user),
				    .confirm = confirm };

	assert_int_equal(pubsub_read(node_pubsub(node_at(1)), &read), 0);
	WAIT_UNTIL(done);
	return read.status;
}

/* The position starts without an owner, as release 0.2.0 stores it. */
static void test_subscriber_has_owner(void **state)
{
	uint64_t next;

	start(3);
	publish(0, "a");
	next = read_by_name(0, 0, "a");
	assert_int_equal(confirm_as("alice", next), 0);
	publish(0, "b");
	assert_int_equal(confirm_as("bob", next + 1), PUBSUB_FOREIGN);
	assert_int_equal(confirm_as("alice", next + 1), 0);
}

static void test_future_confirmation_is_refused(void **state)
{
	start(3);
	publish(0, "a");
	assert_int_equal(confirm_as("", read_by_name(0, 0, "a") + 1), PUBSUB_UNPUBLISHED);
	read_by_name(2, 0, "a");
}

static void assert_refused(struct bytes mark)
{
	struct pubsub_read read = { .topic = bytes_of(mark.data, 3),
				    .name = bytes_of(mark.data + 3, mark.len - 3) };
	struct pubsub_action action = { .verb = PUBSUB_PUBLISH, .topic = mark };
	struct pubsub_txn t = { .run = &(struct txn_run){ 0 }, .actions = &action, .actions_n = 1 };
	struct group_call call = { .topic = bytes_str("topic"), .name = mark, .count = 1 };
	struct pubsub *p = node_pubsub(node_at(0));

	assert_int_equal(pubsub_publish(p, &(struct pubsub_post){ .topic = mark }), -EINVAL);
	assert_int_equal(pubsub_follow(p, &(struct pubsub_sub){ .topic = mark }), -EINVAL);
	assert_int_equal(pubsub_read(p, &read), -EINVAL);
	assert_int_equal(pubsub_txn_start(p, &t), -EINVAL);
	assert_int_equal(group_call_start(p, &call), -EINVAL);
}

static void test_marked_names_are_refused(void **state)
{
	start(3);
	assert_refused(bytes_of(RECEIPT_MARK, RECEIPT_MARK_LEN));
	assert_refused(bytes_of("a" SUBKEY_MARK "b", SUBKEY_MARK_LEN + 2));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_only_the_network_reorders_notifications),
		SCENARIO(test_new_pattern_waits_for_no_earlier_message),
		SCENARIO(test_earlier_message_is_not_late_for_a_new_pattern),
		SCENARIO(test_slow_publication_reaches_a_new_pattern),
		SCENARIO(test_new_topic_waits_for_notifications),
		SCENARIO(test_gap_is_filled),
		SCENARIO(test_last_message_is_polled),
		SCENARIO(test_late_notification_is_no_duplicate),
		SCENARIO(test_publishers_alternate),
		SCENARIO(test_conflicting_publish_is_retried),
		SCENARIO(test_confirmed_subscription_misses_nothing),
		SCENARIO(test_pattern_finds_unannounced_topic),
		SCENARIO(test_pattern_of_many_topics_outlasts_a_partition),
		SCENARIO(test_loss_is_reported),
		SCENARIO(test_loss_is_reported_to_pattern),
		SCENARIO(test_eviction_past_a_message_is_reported),
		SCENARIO(test_child_enters_a_short_list),
		SCENARIO(test_bad_input_of_peers),
		SCENARIO(test_unlisted_node_is_notified),
		SCENARIO(test_unconfirmed_messages_come_again),
		SCENARIO(test_subscriber_has_owner),
		SCENARIO(test_future_confirmation_is_refused),
		SCENARIO(test_marked_names_are_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
