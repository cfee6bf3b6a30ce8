// SPDX-License-Identifier: GPL-2.0-or-later
/* Up to 50,000 idle connections between a client's gateway (0) and a program's (1), in virtual time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <sys/eventfd.h>

#include <common/env/descriptors.h>
#include <common/tests/test_env.h>
#include <vnode/program/gateway/relay.h>
#include <vnode/program/gateway/trunk.h>

static const struct env_peer peer = { .id = { { 1 } } };
static struct test_env env;
static struct vnoded d;
static struct program programs[2];
static struct gateway *g[2];
static uint64_t now, segments, n;
static enum { UP, LOSING, FULL } network;

static int deliver(struct env *e, const struct xos_addr *to, enum env_channel c, struct bytes msg)
{
	struct wire_gw_segment m;

	assert_false(wire_gw_segment_decode(msg, &m));
	segments++;
	if (network == UP)
		gateway_recv(g[m.stream & 1], &peer, &m);
	return network == FULL ? -ENOBUFS : 0;
}

/* Return: the segments that were sent. */
static uint64_t run(int seconds, uint64_t connections_lost)
{
	segments = 0;
	for (int i = 0; i < 100 * seconds; i++, now += 10 * ENV_MS)
		gateway_tick(g[i & 1]);
	n -= connections_lost;
	assert_int_equal(g[0]->stream_count, n);
	assert_int_equal(g[1]->stream_count, n);
	return segments;
}

static int setup(void **state)
{
	n = min_u64(50000, descriptors_limit() / 2 - 64);
	network = UP;
	for (int i = 0; i < 2; i++) {
		programs[i] = (struct program){ .d = &d, .env = &env.env };
		g[i] = gateway_create(&programs[i]);
	}
	for (uint64_t id = 2; id < 2 * n + 2; id++) {
		struct stream *s = stream_create(g[id & 1], eventfd(0, 0), id);

		s->peer = peer;
		s->group = s->gateway->primary.group = RELAY_GROUP;
		trunk_join(s);
	}
	run(12, 0);
	return 0;
}

static int teardown(void **state)
{
	network = LOSING;
	gateway_destroy(g[0]);
	gateway_destroy(g[1]);
	return 0;
}

static void test_one_keepalive_serves_all(void **state)
{
	struct stream *s = stream_find(g[0], 100);

	assert_in_range(run(60, 0), 50, 60);
	assert_true(cds_list_empty(&g[0]->pending) && cds_list_empty(&g[1]->pending));
	/* An orphan that has received everything gets time to write it, and stays an orphan. */
	stream_prepend(s, "rest");
	s->in.end_received = true;
	stream_orphan(s);
	stream_flush(stream_find(g[1], 101), true);
	assert_false(s->connected);
	run(20, 0);
	network = LOSING;
	run(13, n);
}

static void test_losses_and_a_new_primary_are_detected(void **state)
{
	/* At each end, a reset or a FIN is lost or does not fit into the queue. */
	for (int i = 0; i < 8; i++) {
		network = i & 2 ? LOSING : FULL;
		(i & 4 ? stream_reset : stream_finish)(stream_find(g[i & 1], 100 + 3 * i));
		network = UP;
		run(9, 1);
	}
	g[0]->primary.term++;
	run(9, n);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_one_keepalive_serves_all, setup, teardown),
		cmocka_unit_test_setup_teardown(test_losses_and_a_new_primary_are_detected, setup,
						teardown),
	};
	struct rng rng;

	rng_seed(&rng, 1);
	test_env_init(&env, &now, NULL, &rng);
	env.ops.send = deliver;
	return env_uv_create(&(struct env_uv_config){ 0 }, &d.agent.env) ?:
		       cmocka_run_group_tests(tests, NULL, NULL);
}
