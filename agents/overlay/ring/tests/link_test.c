// SPDX-License-Identifier: GPL-2.0-or-later
/* Batches keep the order of messages, and lose none to a full send queue. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include <common/tests/timers_env.h>
#include <common/wire/generated/dht.h>
#include <common/wire/generated/overlay.h>
#include <overlay/ring/link.h>

static const struct env_peer self = { .id = { { 1 } }, .addr = { .port = 1 } };
static const struct env_peer peer = { .id = { { 2 } }, .addr = { .port = 2 } };

static struct {
	struct timers_env time;
	struct ring_link link;
	void *memory;
	int error;
	/* Messages given to the link, messages that have arrived, and the packets of those. */
	uint64_t queued;
	uint64_t arrived;
	uint32_t packets;
} t;

static void arrive(const struct wire_header *h)
{
	struct wire_dht_write m;

	assert_int_equal(wire_dht_write_body_decode(h, &m), 0);
	assert_int_equal(m.op, t.arrived++);
}

static int send_packet(struct env *env, const struct xos_addr *to, enum env_channel channel,
		       struct bytes msg)
{
	struct wire_ring_batch batch;
	struct wire_header h;
	size_t pos = 0;

	if (t.error)
		return t.error;
	t.packets++;
	assert_int_equal(wire_header_decode(msg, &h), 0);
	if (wire_ring_batch_body_decode(&h, &batch)) {
		arrive(&h);
		return 0;
	}
	while (ring_batch_next(batch.messages, &pos, &h))
		arrive(&h);
	assert_int_equal(pos, batch.messages.len);
	return 0;
}

static int queue(size_t value_len)
{
	static const uint8_t value[60000];
	struct wire_dht_write m = {
		.op = t.queued,
		.key = bytes_str("k"),
		.record = { .value = bytes_of(value, value_len), .has_value = true },
	};
	int err = ring_link_send(&t.link, &wire_dht_write_msg, &m, &peer, true);

	t.queued += !err;
	return err;
}

static void pass(uint64_t ns)
{
	timers_env_pass(&t.time, ns);
}

static int setup(void **state)
{
	struct arena arena;

	memset(&t, 0, sizeof(t));
	timers_env_init(&t.time, 1, 0);
	t.time.test.ops.send = send_packet;
	t.memory = calloc(1, RING_LINK_ARENA_SIZE);
	arena_init(&arena, t.memory, RING_LINK_ARENA_SIZE);
	ring_link_init(&t.link, &arena, &t.time.env, &self);
	ring_link_heard(&t.link, &peer, &(struct wire_header){ .flags = WIRE_FLAG_BATCHES });
	return 0;
}

static int teardown(void **state)
{
	free(t.memory);
	return 0;
}

static void test_long_messages_keep_their_place(void **state)
{
	for (uint32_t i = 0; i < 1000; i++)
		assert_int_equal(queue(i % 400 == 1 ? 60000 : 100), 0);
	pass(0);
	assert_int_equal(t.arrived, 1000);
	assert_in_range(t.packets, 7, 12);
}

static void test_full_queue_loses_nothing(void **state)
{
	t.error = -ENOBUFS;
	assert_int_equal(queue(100), 0);
	pass(0);
	while (t.queued < 1000 && !queue(100))
		continue;
	assert_int_equal(queue(100), -ENOBUFS);
	t.error = 0;
	pass(10 * ENV_MS);
	assert_int_equal(t.arrived, t.queued);
}

static void test_unreachable_peer_is_reported(void **state)
{
	t.error = -EHOSTUNREACH;
	assert_int_equal(queue(100), 0);
	pass(0);
	assert_int_equal(queue(100), -EHOSTUNREACH);
	assert_int_equal(t.link.refused, 2);
}

/* It may have restarted as an older release, whose messages lack the flag. */
static void test_silent_peer_gets_no_batches(void **state)
{
	pass(2 * ENV_SEC);
	ring_link_heard(&t.link, &peer, &(struct wire_header){ 0 });
	assert_int_equal(queue(100), 0);
	assert_int_equal(queue(100), 0);
	assert_int_equal(t.packets, 2);
}

/* Node @i of some whose identifiers end as that of the peer. Return: whether it gets batches. */
static bool similar_heard(uint8_t i)
{
	const struct env_peer other = { .id = { { 3, i } } };

	ring_link_heard(&t.link, &other, &(struct wire_header){ .flags = WIRE_FLAG_BATCHES });
	return ring_link_accepts(&t.link, &other.id);
}

static void test_similar_peers_all_get_batches(void **state)
{
	for (uint8_t i = 1; i < RING_LINK_PROBES; i++)
		assert_true(similar_heard(i));
	assert_false(similar_heard(0));
	assert_int_equal(t.link.peers_full, 1);
	assert_true(ring_link_accepts(&t.link, &peer.id));
	pass(2 * ENV_SEC);
	assert_true(similar_heard(0));
	assert_false(ring_link_accepts(&t.link, &peer.id));
}

static void test_each_of_many_peers_gets_one_batch(void **state)
{
	for (uint8_t i = 1; i <= 200; i++) {
		struct env_peer to = { .id.b[XOS_ID_LEN - 1] = i, .addr.port = 100 + i };

		ring_link_heard(&t.link, &to, &(struct wire_header){ .flags = WIRE_FLAG_BATCHES });
		for (int k = 0; k < 3; k++) {
			struct wire_dht_write m = { .op = t.queued++, .key = bytes_str("k") };

			assert_int_equal(
				ring_link_send(&t.link, &wire_dht_write_msg, &m, &to, true), 0);
		}
	}
	pass(0);
	assert_int_equal(t.arrived, 600);
	assert_int_equal(t.packets, 200);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_long_messages_keep_their_place, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_full_queue_loses_nothing, setup, teardown),
		cmocka_unit_test_setup_teardown(test_unreachable_peer_is_reported, setup, teardown),
		cmocka_unit_test_setup_teardown(test_silent_peer_gets_no_batches, setup, teardown),
		cmocka_unit_test_setup_teardown(test_similar_peers_all_get_batches, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_each_of_many_peers_gets_one_batch, setup,
						teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
