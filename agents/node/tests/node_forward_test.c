// SPDX-License-Identifier: GPL-2.0-or-later
/* Near nodes share a topic, a consumer group or a namespace (Documentation/design/forward.rst). */
#include <common/tests/script_rig.h>

#include <common/env/level.h>
#include <directory/directory.h>
#include <directory/spaces.h>
#include <kv/api/receipt.h>
#include <node/tune.h>
#include <pubsub/group.h>
#include <pubsub/retain.h>

/* One client at each node. */
static struct client {
	bool busy;
	struct pubsub_post post;
	struct group_call call;
	struct group_memory mem;
	struct directory *directory;
	struct directory_op op;
} client[3];

static uint32_t origin, delegate;

static const struct forwarder_counters *forwards(uint32_t i)
{
	return forward_counters(txns_forwarder(node_txns(node_at(i))));
}

static void begin(void)
{
	memset(client, 0, sizeof(client));
	start(3);
	pass(15 * ENV_SEC);
}

static void contend(void (*submit)(uint32_t node))
{
	for (uint32_t round = 0; round < 20; round++) {
		for (uint32_t i = 0; i < 3; i++)
			submit(i);
		WAIT_UNTIL(!client[0].busy && !client[1].busy && !client[2].busy);
	}
	for (uint32_t i = 0; i < 3; i++) {
		origin = forwards(i)->sent > forwards(origin)->sent ? i : origin;
		delegate = forwards(i)->served > forwards(delegate)->served ? i : delegate;
	}
	assert_in_range(forwards(origin)->sent, 10, 40);
}

static void call(void (*submit)(uint32_t node))
{
	submit(origin);
	WAIT_UNTIL(!client[origin].busy);
}

/* One call of the origin, whose message of this type arrives afterwards. */
static void call_without(void (*submit)(uint32_t node), uint16_t type)
{
	uint32_t caught = script.caught;

	delay(ALL, ALL, type);
	call(submit);
	assert_int_equal(script.caught, caught + 1);
	heal();
	deliver_delayed();
}

/* Make a node treat @key as contended. Return: a number that identifies its delegate. */
static uint64_t route(uint32_t node, enum forward_kind kind, struct bytes key)
{
	struct forwarder *f = txns_forwarder(node_txns(node_at(node)));

	for (uint32_t i = 0; i < 3; i++)
		forward_contended(f, kind, key);
	pass(100 * ENV_MS);
	return forward_epoch(f, kind, key);
}

/* --- topics ---------------------------------------------------------------------- */

static void published(struct pubsub_post *post)
{
	assert_int_equal(post->status, 0);
	*(bool *)post->ctx = false;
}

static void publish(uint32_t node)
{
	struct client *c = &client[node];

	c->busy = true;
	c->post = (struct pubsub_post){ .done = published,
					.ctx = &c->busy,
					.topic = bytes_str("t"),
					.data = bytes_str("job") };
	assert_int_equal(pubsub_publish(node_pubsub(node_at(node)), &c->post), 0);
}

static void publish_without(uint16_t type)
{
	uint64_t last;

	begin();
	contend(publish);
	call(publish);
	last = client[origin].post.number;
	call_without(publish, type);
	assert_int_equal(client[origin].post.number, last + 1);
	origin = delegate;
	for (uint32_t i = 2; i < 5; i++, pass(ENV_SEC)) {
		call(publish);
		assert_int_equal(client[origin].post.number, last + i);
	}
}

static void test_publication_is_late(void **state)
{
	publish_without(WIRE_FORWARD_REQUEST);
}

static void test_publication_gets_no_response(void **state)
{
	publish_without(WIRE_FORWARD_RESPONSE);
}

static void publish_again(struct pubsub_post *post)
{
	++*(uint32_t *)post->ctx;
	assert_int_equal(post->status, 0);
	assert_int_equal(pubsub_publish(node_pubsub(node_at(post->sender % 3)), post), 0);
}

/* The first node is not the delegate, and has its next commit ready before any other node. */
static void test_busy_publisher_starves_no_node(void **state)
{
	static struct pubsub_post post[3][2];
	uint32_t count[3] = { 0 };

	begin();
	contend(publish);
	pass(10 * ENV_SEC);
	for (uint32_t n = 0, i = origin; n < 3; n++, i = (i + 1) % 3) {
		for (uint32_t k = 0; k < 2; k++) {
			post[i][k] = client[i].post;
			post[i][k].done = publish_again;
			post[i][k].ctx = &count[i];
			post[i][k].sender = i;
			publish_again(&post[i][k]);
		}
		pass(10 * ENV_MS);
	}
	pass(300 * ENV_MS);
	for (uint32_t i = 0; i < 3; i++)
		assert_in_range(count[i], count[origin] / 2, 2 * count[origin]);
}

static void list_head(void *ctx, struct dht_guard_list *list)
{
	uint8_t key[PUBSUB_KEY_MAX];

	dht_guard_key(list, pubsub_key(key, 't', bytes_str("t"), bytes_of(NULL, 0)));
}

/* Two messages make the read of the head enter its wait queue. */
static void test_publication_waits_for_guard(void **state)
{
	const struct dht_loser loser = { .age = 1, .tries = 1, .ranges = true, .list = list_head };
	struct dht_guard *guard = NULL;
	struct pubsub_post second;
	bool busy = true;

	begin();
	call(publish);
	second = client[origin].post;
	second.ctx = &busy;
	assert_true(dht_guard_lost(node_dht(node_at(origin)), &guard, &loser));
	pass(10 * ENV_MS);
	publish(origin);
	assert_int_equal(pubsub_publish(node_pubsub(node_at(origin)), &second), 0);
	pass(500 * ENV_MS);
	assert_true(busy);
	dht_guard_end(&guard);
	WAIT_UNTIL(!busy);
	assert_int_equal(second.number, client[origin].post.number + 1);
}

/* --- groups ---------------------------------------------------------------------- */

static void called(struct group_call *c)
{
	*(bool *)c->ctx = false;
}

static void consume_as(struct client *c, uint32_t node, const char *user, const uint64_t *number)
{
	c->busy = true;
	c->call = (struct group_call){ .done = called,
				       .ctx = &c->busy,
				       .mem = &c->mem,
				       .topic = bytes_str("t"),
				       .name = bytes_str("g"),
				       .user.name = bytes_str(user),
				       .numbers = number,
				       .count = 1,
				       .wait_ns = 20 * ENV_SEC,
				       .ack_ns = 600 * ENV_SEC };
	assert_int_equal(group_call_start(node_pubsub(node_at(node)), &c->call), 0);
}

static void consume(uint32_t node, const char *user, const uint64_t *number)
{
	consume_as(&client[node], node, user, number);
}

static void fetch(uint32_t node)
{
	consume(node, "worker", NULL);
}

/* Return: the number of the only message that is left. */
static uint64_t start_fetching(void)
{
	uint64_t last;

	begin();
	for (uint32_t i = 0; i < 61; i++)
		call(publish);
	last = client[origin].post.number;
	contend(fetch);
	return last;
}

static void assert_fetched(uint64_t number)
{
	const struct client *c = &client[origin];

	assert_int_equal(c->call.n, 1);
	assert_int_equal(c->mem.v->m.number, number);
	assert_int_equal(c->mem.v->deliveries, 1);
	assert_true(bytes_eq(c->mem.v->m.data, bytes_str("job")));
}

static void test_fetch_gets_no_response(void **state)
{
	uint64_t last = start_fetching();

	call_without(fetch, WIRE_FORWARD_RESPONSE);
	assert_fetched(last);
}

/* The user would become the owner of a new group, which could not be encoded. */
static void test_fetch_of_invalid_user_is_refused(void **state)
{
	const struct wire_forward_consume fetch = { .user = bytes_str("\xff"), .count = 1 };
	uint8_t mem[128];
	struct buf list = buf_of(mem, sizeof(mem));
	struct wire_forward_request m = {
		.kind = FORWARD_GROUP, .key = bytes_str("k"), .nonce = 1, .has_receipt = true
	};

	begin();
	forward_list_add(&list, bytes_str("t"));
	forward_list_add(&list, bytes_str("g"));
	assert_true(forward_list_encode(&list, &wire_forward_consume_set, &fetch));
	m.operations = buf_bytes(&list);
	m.grid = ring_grid(node_ring(node_at(0)));
	m.until = txn_now(node_txns(node_at(1))) + ENV_SEC / 1000;
	inject(0, 1, &wire_forward_request_msg, &m);
	pass(ENV_SEC);
	assert_int_equal(pubsub_counters(node_pubsub(node_at(1)))->strange, 1);
}

static void test_fetch_waits_at_its_origin(void **state)
{
	uint64_t last = start_fetching(), sent = forwards(origin)->sent;

	call(fetch);
	fetch(origin);
	pass(ENV_SEC);
	publish(delegate);
	pass(100 * ENV_MS);
	assert_fetched(last + 1);
	assert_int_equal(forwards(origin)->sent, sent + 3);
}

static void test_acknowledgement_has_its_user(void **state)
{
	static const int status[] = { PUBSUB_FOREIGN, 0, -EALREADY };
	uint64_t number = start_fetching() - 1, sent = forwards(origin)->sent;

	for (uint32_t i = 0; i < 3; i++) {
		consume(origin, i ? "worker" : "other", &number);
		WAIT_UNTIL(!client[origin].busy);
		assert_int_equal(client[origin].call.status, status[i]);
	}
	assert_int_equal(forwards(origin)->sent, sent + 3);
}

/* The request has not expired, and finds a message, so only its receipt stops it. */
static void test_fetch_is_late(void **state)
{
	uint64_t last = start_fetching();

	call(publish);
	call_without(fetch, WIRE_FORWARD_REQUEST);
	assert_fetched(last);
	pass(ENV_SEC);
	call(fetch);
	assert_fetched(last + 1);
}

static void test_stopped_leader_repeats_nothing(void **state)
{
	uint64_t number = start_fetching() - 1, sent = forwards(origin)->sent;
	static struct client second, third;

	fetch(origin);
	consume_as(&second, origin, "worker", NULL);
	consume_as(&third, origin, "worker", &number);
	WAIT_UNTIL(forwards(origin)->sent > sent);
	group_call_stop(&client[origin].call);
	group_call_stop(&second.call);
	WAIT_UNTIL(!third.busy);
	assert_int_equal(third.call.status, -ETIMEDOUT);
	assert_int_equal(forwards(origin)->sent, sent + 1);
}

static void publish_long(void)
{
	static const uint8_t data[PUBSUB_MESSAGE_MAX];
	struct pubsub_post post = { .done = published,
				    .ctx = &client[origin].busy,
				    .topic = bytes_str("t"),
				    .data = bytes_of(data, sizeof(data)) };

	assert_int_equal(pubsub_publish(node_pubsub(node_at(origin)), &post), 0);
	pass(10 * ENV_SEC);
}

/* With the outcomes of 60 calls, the receipt has no space for such a message. */
static void test_loss_before_long_message(void **state)
{
	uint8_t key[PUBSUB_KEY_MAX];
	static struct client c[60];
	uint64_t sent;

	start_fetching();
	for (uint32_t i = 0; i < 3; i++)
		node_tune(node_at(i), &(struct node_config){ .keep_messages = 1 }, false);
	for (uint32_t i = 0; i < 3; i++)
		publish_long();
	route(origin, FORWARD_GROUP, group_key(key, bytes_str("t"), bytes_str("g")));
	sent = forwards(origin)->sent;
	for (uint32_t i = 0; i < 60; i++)
		consume_as(&c[i], origin, "worker", NULL);
	WAIT_UNTIL(!c->busy);
	assert_int_equal(c->call.n, 0);
	assert_int_equal(forwards(origin)->sent, sent + 1);
	assert_int_equal(c->call.status, 0);
	assert_true(c->call.lost);
}

static void test_empty_fetches_end_forwarding(void **state)
{
	uint64_t sent = 0;

	start_fetching();
	for (uint32_t round = 0; round < 80; round++) {
		sent = forwards(origin)->sent;
		for (uint32_t i = 0; i < 3; i++) {
			client[i].call.wait_ns = 0;
			client[i].busy = true;
			assert_int_equal(group_call_start(node_pubsub(node_at(i)), &client[i].call),
					 0);
		}
		WAIT_UNTIL(!client[0].busy && !client[1].busy && !client[2].busy);
		pass(100 * ENV_MS);
	}
	assert_int_equal(forwards(origin)->sent, sent);
}

/* --- the directory --------------------------------------------------------------- */

static const char *author;

static void provided(struct directory_op *op)
{
	*(bool *)op->ctx = false;
}

/* Each update expects the version of the node's last one. Only one node could expect none. */
static void provide(uint32_t node)
{
	static struct attr_set attrs;
	struct client *c = &client[node];

	assert_int_equal(c->op.status, 0);
	c->busy = true;
	c->op = (struct directory_op){ .done = provided,
				       .ctx = &c->busy,
				       .kind = DIRECTORY_PROVIDE,
				       .space = bytes_str("s"),
				       .key = bytes_str("k"),
				       .attrs = &attrs,
				       .user = bytes_str(author),
				       .conditional = c->op.version,
				       .if_version = c->op.version };
	assert_int_equal(directory_start(c->directory, &c->op, NULL), 0);
}

static void committed(struct txn_run *run)
{
	assert_int_equal(run->status, 0);
}

static void start_providing(void)
{
	static void *memory[3];
	struct txn_step write = { .kind = TXN_WRITE,
				  .key = bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN),
				  .value = bytes_str("s backend=ring\n") };
	struct txn_run define = { .done = committed, .steps = &write, .steps_n = 1 };

	begin();
	assert_int_equal(txn_own_start(node_txns(node_at(0)), &define), 0);
	WAIT_UNTIL(!define.state);
	for (uint32_t i = 0; i < 3; i++) {
		const struct directory_config cfg = { .dht = node_dht(node_at(i)),
						      .txns = node_txns(node_at(i)),
						      .page_max = 1 };
		struct arena arena;

		free(memory[i]);
		memory[i] = calloc(1, directory_arena_size(&cfg));
		arena_init(&arena, memory[i], directory_arena_size(&cfg));
		client[i].directory = directory_init(&arena, &script.g->peer[i].env,
						     &node_link(node_at(i))->self, &cfg);
	}
	author = "worker";
	contend(provide);
}

static void test_record_gets_no_response(void **state)
{
	start_providing();
	call_without(provide, WIRE_FORWARD_RESPONSE);
	call(provide);
	assert_int_equal(client[origin].op.status, 0);
}

static void test_record_has_its_author(void **state)
{
	start_providing();
	author = "other";
	call(provide);
	assert_int_equal(client[origin].op.status, -EPERM);
	assert_int_equal(directory_counters(client[delegate].directory)->denied, 1);
}

static void provide_always(uint32_t node)
{
	struct client *c = &client[node];

	c->busy = true;
	c->op = (struct directory_op){ .done = provided,
				       .ctx = &c->busy,
				       .kind = DIRECTORY_PROVIDE,
				       .space = bytes_str("s"),
				       .key = bytes_str("k"),
				       .attrs = c->op.attrs,
				       .user = bytes_str(author) };
	assert_int_equal(directory_start(c->directory, &c->op, NULL), 0);
}

/* A second execution would change the version that the next update expects. */
static void test_record_is_late(void **state)
{
	start_providing();
	call_without(provide_always, WIRE_FORWARD_REQUEST);
	pass(ENV_SEC);
	call(provide);
	assert_int_equal(client[origin].op.status, 0);
}

/* --- all kinds ------------------------------------------------------------------- */

static bool refuse(void *ctx, struct forward_job *job, struct bytes key, struct bytes operations)
{
	return false;
}

static void test_kinds_agree_on_the_delegate(void **state)
{
	char plain[] = "a", reserved[] = DHT_RESERVED "a";

	begin();
	for (uint32_t i = 0; i < 3; i++)
		forward_register(txns_forwarder(node_txns(node_at(i))), FORWARD_REDIS, refuse,
				 NULL);
	for (uint32_t i = 0; i < 8; i++, plain[0]++, reserved[sizeof(reserved) - 2]++) {
		struct bytes key = i % 2 ? bytes_of(reserved, sizeof(reserved) - 1) :
					   bytes_str(plain);
		uint64_t chosen = route(0, FORWARD_REDIS, key);

		assert_int_not_equal(chosen, 0);
		assert_int_equal(route(1, i % 2 ? FORWARD_PUBLISH : FORWARD_STEPS, key), chosen);
		pass(4 * ENV_SEC);
	}
}

/* Return: how many anchors a write of @n receipts takes. */
static uint64_t anchors_for(uint32_t n)
{
	static const char name[] = "counter 01234567" RECEIPT_MARK;
	struct txn_step step[FORWARD_JOBS_MAX];
	struct txn_run run = { .done = committed, .steps = step, .steps_n = n };
	struct txns *txns = node_txns(node_at(0));
	uint64_t before = txns_counters(txns)->large;
	char key[FORWARD_JOBS_MAX][sizeof(name) - 1];

	for (uint32_t i = 0; i < n; i++) {
		memcpy(key[i], name, sizeof(*key));
		key[i][8] = (char)i;
		step[i] = (struct txn_step){ .kind = TXN_WRITE,
					     .key = bytes_of(key[i], sizeof(*key)),
					     .value = bytes_str("1") };
	}
	assert_int_equal(txn_own_start(txns, &run), 0);
	WAIT_UNTIL(!run.state);
	return txns_counters(txns)->large - before;
}

static void test_receipts_need_no_anchor(void **state)
{
	begin();
	assert_int_equal(anchors_for(12), 0);
	assert_int_equal(anchors_for(FORWARD_JOBS_MAX), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_publication_is_late),
		SCENARIO(test_publication_gets_no_response),
		SCENARIO(test_busy_publisher_starves_no_node),
		SCENARIO(test_publication_waits_for_guard),
		SCENARIO(test_fetch_gets_no_response),
		SCENARIO(test_fetch_of_invalid_user_is_refused),
		SCENARIO(test_fetch_waits_at_its_origin),
		SCENARIO(test_acknowledgement_has_its_user),
		SCENARIO(test_record_gets_no_response),
		SCENARIO(test_record_has_its_author),
		SCENARIO(test_fetch_is_late),
		SCENARIO(test_stopped_leader_repeats_nothing),
		SCENARIO(test_loss_before_long_message),
		SCENARIO(test_empty_fetches_end_forwarding),
		SCENARIO(test_record_is_late),
		SCENARIO(test_kinds_agree_on_the_delegate),
		SCENARIO(test_receipts_need_no_anchor),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
