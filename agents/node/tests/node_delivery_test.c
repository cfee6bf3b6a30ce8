// SPDX-License-Identifier: GPL-2.0-or-later
/* Directed scenarios for the delivery guarantees of topics (Documentation/design/pubsub.rst). */
#include "script_rig.h"

#define SUBSCRIBER 2

/* Each message is one character. */
static struct {
	struct pubsub_sub sub;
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

static void subscribe(void)
{
	memset(&inbox, 0, sizeof(inbox));
	inbox.sub = (struct pubsub_sub){ .ready = on_ready, .message = on_message };
	inbox.sub.topic = bytes_str("topic");
	assert_int_equal(pubsub_follow(node_pubsub(node_at(SUBSCRIBER)), &inbox.sub), 0);
}

static void start_subscribed(void)
{
	start(3);
	subscribe();
	WAIT_UNTIL(inbox.ready);
}

static void on_posted(struct pubsub_post *post)
{
	assert_int_equal(post->status, 0);
	*(bool *)post->ctx = true;
}

static void publish_start(struct post *p, uint32_t via, const char *text)
{
	*p = (struct post){ .post = { .done = on_posted, .ctx = &p->done } };
	p->post.topic = bytes_str("topic");
	p->post.data = bytes_str(text);
	assert_int_equal(pubsub_publish(node_pubsub(node_at(via)), &p->post), 0);
}

static void publish(uint32_t via, const char *text)
{
	struct post p;

	publish_start(&p, via, text);
	WAIT_UNTIL(p.done);
	pass(50 * ENV_MS);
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
	subscribe();
	pass(500 * ENV_MS);
	if (!inbox.ready)
		heal();
	WAIT_UNTIL(inbox.ready);
	publish(0, "a");
	heal();
	assert_received("a");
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_gap_is_filled),
		SCENARIO(test_last_message_is_polled),
		SCENARIO(test_late_notification_is_no_duplicate),
		SCENARIO(test_publishers_alternate),
		SCENARIO(test_conflicting_publish_is_retried),
		SCENARIO(test_confirmed_subscription_misses_nothing),
		SCENARIO(test_unconfirmed_messages_come_again),
		SCENARIO(test_subscriber_has_owner),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
