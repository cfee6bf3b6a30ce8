// SPDX-License-Identifier: GPL-2.0-or-later
/* Publishers and subscribers of many busy topics (Documentation/design/pubsub.rst). */
#include <common/tests/script_rig.h>

#include <pubsub/forward/forward.h>

#define TOPICS 32

static struct pubsub_post load[TOPICS], post[TOPICS];
static uint32_t pending, ended;

static struct bytes name(size_t i)
{
	static char names[TOPICS][4];

	snprintf(names[i], sizeof(names[i]), "t%02zu", i % TOPICS);
	return bytes_str(names[i]);
}

static struct pubsub *topics(size_t node)
{
	return node_pubsub(node_at((uint32_t)node));
}

static void begin(uint32_t ops_max)
{
	pending = 0;
	script.g->ops_max = ops_max;
	start(3);
	pass(15 * ENV_SEC);
}

/* The number becomes the position among the replies. */
static void on_posted(struct pubsub_post *p)
{
	assert_int_equal(p->status, 0);
	p->number = ended++;
	pending--;
}

static void publish(size_t i, size_t node, uint64_t sender, size_t topic)
{
	post[i] = (struct pubsub_post){ .done = on_posted, .topic = name(topic), .sender = sender };
	pending++;
	assert_int_equal(pubsub_publish(topics(node), &post[i]), 0);
}

static void assert_ends_within(uint64_t ns)
{
	uint64_t end_ns = script.g->now_ns + ns;

	WAIT_UNTIL(!pending || script.g->now_ns > end_ns);
	assert_int_equal(pending, 0);
}

static void load_next(struct pubsub_post *p)
{
	assert_int_equal(p->status, 0);
	assert_int_equal(pubsub_publish(p->ctx, p), 0);
}

/* Nodes 0 and 1 publish without a pause, and not in step. */
static void load_start(void)
{
	for (size_t i = 0; i < TOPICS; i += 3) {
		load[i] = (struct pubsub_post){ .done = load_next,
						.ctx = topics(i % 2),
						.topic = name(i) };
		load_next(&load[i]);
		pass(ENV_MS / 3);
	}
}

static void on_ready(struct pubsub_sub *sub, int status)
{
	assert_int_equal(status, 0);
	pending--;
}

static void on_message(struct pubsub_sub *sub, const struct pubsub_message *m)
{
}

static void subscribe(size_t first, size_t n)
{
	static struct pubsub_sub sub[TOPICS];

	for (size_t i = first; i < first + n; i++, pending++) {
		sub[i] = (struct pubsub_sub){ .ready = on_ready,
					      .message = on_message,
					      .topic = name(i) };
		assert_int_equal(pubsub_follow(topics(2), &sub[i]), 0);
	}
}

static void test_busy_topics_are_registered(void **state)
{
	begin(64);
	load_start();
	subscribe(0, TOPICS);
	assert_ends_within(3 * ENV_SEC);
}

static void test_renewal_has_no_conflict(void **state)
{
	uint64_t committed;

	begin(64);
	subscribe(0, TOPICS);
	pass(LEASE_NS / 3 - 100 * ENV_MS);
	committed = txns_counters(node_txns(node_at(2)))->committed;
	load_start();
	pass(500 * ENV_MS);
	assert_true(txns_counters(node_txns(node_at(2)))->committed > committed);
	assert_int_equal(topics(2)->count.conflicts, 0);
}

static void test_one_busy_topic_is_registered(void **state)
{
	begin(64);
	load_start();
	for (size_t i = 0; i < TOPICS; i += 3) {
		subscribe(i, 1);
		assert_ends_within(ENV_SEC);
	}
}

static void list_last_head(void *ctx, struct dht_guard_list *list)
{
	uint8_t key[PUBSUB_KEY_MAX];

	dht_guard_key(list, pubsub_key(key, TOPIC_HEAD, name(TOPICS - 1), bytes_of(NULL, 0)));
}

/* The guard makes every transaction with the last topic lose. */
static void test_pipeline_gets_through(void **state)
{
	const struct dht_loser older = {
		.age = 1, .tries = 1, .ranges = true, .list = list_last_head
	};
	struct dht_guard *guard = NULL;

	begin(64);
	publish(0, 2, 1, TOPICS - 1);
	WAIT_UNTIL(!pending);
	assert_true(dht_guard_lost(node_dht(node_at(2)), &guard, &older));
	pass(10 * ENV_MS);
	for (size_t i = 0; i < TOPICS; i++)
		publish(i, 2, 1, i);
	pass(3 * ENV_SEC);
	assert_in_range(pending, 1, TOPICS / 2);
	dht_guard_end(&guard);
	assert_ends_within(ENV_SEC);
	for (size_t i = 1; i < TOPICS; i++)
		assert_true(post[i - 1].number < post[i].number);
}

/* Make all nodes treat a topic as contended. Return: its delegate. */
static size_t contend(size_t topic)
{
	uint8_t mem[PUBSUB_KEY_MAX];
	struct bytes key = pubsub_key(mem, TOPIC_HEAD, name(topic), bytes_of(NULL, 0));
	size_t node = 0;

	for (size_t i = 0; i < 9; i++)
		forward_contended(forwarder_of(topics(i / 3)), FORWARD_PUBLISH, key);
	while (node < 2 && forward_wanted(forwarder_of(topics(node)), FORWARD_PUBLISH, key))
		node++;
	return node;
}

static void test_mutual_delegates_do_not_wait(void **state)
{
	size_t first, second, topic = 0;

	begin(64);
	first = contend(0);
	do
		second = contend(++topic);
	while (second == first);
	publish(0, second, 1, 0);
	publish(1, second, 1, topic);
	publish(2, first, 1, topic);
	assert_ends_within(200 * ENV_MS);
	assert_int_equal(forward_counters(forwarder_of(topics(first)))->sent, 1);
}

static bool stores_topic(uint32_t node, size_t topic)
{
	uint8_t key[PUBSUB_KEY_MAX];

	return ring_arc_has(ring_arc(node_ring(node_at(node))),
			    pubsub_key(key, TOPIC_HEAD, name(topic), bytes_of(NULL, 0)));
}

/* The last sender begins with a topic of the second arc, while the node prefers the first. */
static void test_preferred_arc_keeps_the_order(void **state)
{
	size_t n;

	begin(8);
	for (size_t i = 0; i < TOPICS; i++)
		publish(i, 0, 0, i);
	WAIT_UNTIL(!pending);
	for (uint32_t i = 3; i < 6; i++) {
		boot(script.g, i);
		settle(script.g, i + 1);
	}
	pass(15 * ENV_SEC);
	assert_int_equal(class_of(0), 0);
	assert_true(stores_topic(0, 0) != stores_topic(0, TOPICS - 1));
	for (n = 0; n <= topics(0)->cfg.outboxes_max; n++)
		publish(n, 0, 1 + n, n);
	publish(n, 0, 1 + n, TOPICS - 1);
	publish(n + 1, 0, 1 + n, n);
	WAIT_UNTIL(!pending);
	assert_true(post[n].number < post[n + 1].number);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_busy_topics_are_registered),
		SCENARIO(test_renewal_has_no_conflict),
		SCENARIO(test_one_busy_topic_is_registered),
		SCENARIO(test_pipeline_gets_through),
		SCENARIO(test_mutual_delegates_do_not_wait),
		SCENARIO(test_preferred_arc_keeps_the_order),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
