// SPDX-License-Identifier: GPL-2.0-or-later
/* Whole nodes whose arcs move: joins, leaves, borders between neighbours. */
#include <common/tests/node_rig.h>

#include <common/env/level.h>

/* A join is the first eight, a leave the last eight. */
static const uint16_t types[] = { WIRE_RING_JOIN,	 WIRE_RING_JOIN_ANSWER,	  WIRE_RING_PULL,
				  WIRE_RING_CHUNK,	 WIRE_RING_COMMIT,	  WIRE_RING_GRANT,
				  WIRE_RING_SETTLE,	 WIRE_RING_SETTLE_ANSWER, WIRE_RING_OFFER,
				  WIRE_RING_OFFER_ANSWER };

/*
 * A transfer, cut at each of its messages: giver or joiner crash, before or
 * after the message is taken in, with and without what was not synced. The
 * ring must tile again, and no item may be missing.
 */
static void test_transfer_crashes(void **state)
{
	uint32_t sprung = 0;

	for (uint32_t i = 0; i < 8 * 4 * 2 * 2; i++) {
		struct grid *g = grid_new(100 + i);

		for (uint32_t n = 0; n < 3; n++)
			boot(g, n);
		settle(g, 3);
		fill(g, 26);
		g->trap = (struct trap){ .type = types[i / 16] };
		g->trap.victim = i / 4 % 4;
		g->trap.after = i & 1;
		g->trap.keep = i & 2 ? STORE_MEM_ALL : 0;
		boot(g, 3);
		for (uint32_t ms = 0; ms < 4000 && !g->trap.sprung; ms++)
			run(g, ENV_MS);
		if (g->trap.sprung) {
			run(g, 300 * ENV_MS);
			boot(g, g->trap.victim);
			sprung++;
		}
		settle(g, 4);
		check_all(g, g->trap.victim, 26);
		grid_free(g);
	}
	/* The joiner is always a side, and so is one of the other three. */
	assert_in_range(sprung, 2 * 8 * 4 - 8, 2 * 8 * 4 + 8);
}

static void three_racks(struct node_config *cfg, uint32_t i)
{
	snprintf(cfg->rack, sizeof(cfg->rack), "r%u", i % 3);
}

static void boot_all(struct grid *g, uint32_t but)
{
	for (uint32_t i = 0; i < 5; i++) {
		if (i != but && !g->peer[i].node)
			boot(g, i);
	}
}

/* Let a node leave, whatever happens to it or to others meanwhile, and throw its disk away. */
static void leave(struct grid *g, uint32_t i)
{
	for (uint32_t ms = 0; !g->peer[i].node || !node_has_left(g->peer[i].node); ms++) {
		assert_in_range(ms, 0, 120000);
		run(g, ENV_MS);
		if (g->peer[i].node)
			node_leave(g->peer[i].node);
		if (ms % 20 == 19)
			boot_all(g, 5);
	}
	/* Clients are served through it. */
	if (!g->trap.sprung)
		check_all(g, i, 26);
	crash(g, i, 0);
	store_mem_destroy(g->peer[i].disk);
	g->peer[i].disk = NULL;
}

/* Of five nodes and three classes, one that is not alone in its class and not the first. */
static uint32_t leaver(struct grid *g)
{
	uint32_t i = 1;

	boot_all(g, 5);
	settle(g, 5);
	fill(g, 26);
	while (walk(g, 0).class[ring_arc(node_ring(g->peer[i].node))->class] == 1 ||
	       node_leave(g->peer[i].node))
		assert_int_not_equal(++i, 5);
	return i;
}

/* Leaving, cut at each of its messages, and not cut at all. */
static void test_leave_crashes(void **state)
{
	uint32_t sprung = 0;

	for (uint32_t i = 0; i < 8 * 5 * 2; i++) {
		struct grid *g = grid_new(300 + i);
		uint32_t who = leaver(g);

		g->trap = (struct trap){ .type = types[2 + i / 10] };
		g->trap.victim = i / 2 % 5;
		g->trap.after = i & 1;
		g->trap.keep = i % 3 ? STORE_MEM_ALL : 0;
		leave(g, who);
		sprung += g->trap.sprung;
		boot_all(g, who);
		settle(g, 4);
		check_all(g, 0, 26);
		grid_free(g);
	}
	/* Two of the five are sides of the transfer, and a third one of a second attempt. */
	assert_in_range(sprung, 2 * 8 * 2 - 8, 2 * 8 * 2 + 8);
}

static bool lost_settle(const struct letter *l)
{
	struct wire_header h;

	return !wire_header_decode(bytes_of(l->data, l->len), &h) && h.type == WIRE_RING_SETTLE;
}

/*
 * Who gives a part on before its own giver knows that it has it, and is started again, does not ask for
 * that part once more.
 */
static void test_given_on(void **state)
{
	for (uint32_t seed = 0; seed < 8; seed++) {
		struct grid *g = grid_new(seed);
		uint32_t who = leaver(g);

		g->lost = lost_settle;
		run(g, 3 * ENV_SEC);
		boot(g, 5);
		run(g, 3 * ENV_SEC);
		for (uint32_t i = 0; i < 6; i++) {
			if (i != who)
				crash(g, i, STORE_MEM_ALL);
		}
		boot_all(g, who);
		boot(g, 5);
		g->lost = NULL;
		run(g, 5 * ENV_SEC);
		settle(g, 5);
		check_all(g, 0, 26);
		grid_free(g);
	}
}

/* All keys come to lie in one arc of each class: their owners share them with their neighbours. */
static void test_balance(void **state)
{
	struct grid *g = grid_new(8);
	struct walked w;

	g->balance_min = 8;
	boot_all(g, 5);
	boot(g, 5);
	settle(g, 6);
	w = walk(g, 0);
	for (uint32_t i = 0; i < 3; i++)
		assert_int_equal(w.class[i], 2);
	fill(g, 26);
	for (uint32_t i = 0; i < 200; i++) {
		char key[32];

		snprintf(key, sizeof(key), "c-more-%03u", i);
		assert_int_equal(ask(g, i % 6, DHT_PUT, key, "more").op.status, 0);
	}
	for (uint32_t s = 0; s < 120 && !(w.most && w.most - w.least < 16); s++) {
		run(g, ENV_SEC);
		w = walk(g, 5);
	}
	assert_in_range(w.most - w.least, 0, 15);
	settle(g, 6);
	/* And those from "d" on. */
	assert_int_equal(ask(g, 1, DHT_RANGE, "c-more-", NULL).items, 200 + 23);
	grid_free(g);
}

/* Two nodes in each class, with about 200 items each. */
static struct grid *even_grid(uint32_t balance_load)
{
	struct grid *g = grid_new(8);
	char key[16];

	g->balance_load = balance_load;
	boot_settled(g, 3);
	for (uint32_t i = 0; i < 400; i++) {
		snprintf(key, sizeof(key), "k%03u", i);
		assert_int_equal(ask(g, 0, DHT_PUT, key, "v").op.status, 0);
	}
	for (uint32_t i = 3; i < 6; i++) {
		boot(g, i);
		settle(g, i + 1);
	}
	return g;
}

/* Read some keys for half a minute. Return: per cent of its class's requests that the busiest node gets. */
static uint64_t read_much(struct grid *g, uint32_t first, uint32_t n)
{
	struct walked w;
	char key[16];

	for (uint64_t end = g->now_ns + 30 * ENV_SEC; g->now_ns < end;) {
		snprintf(key, sizeof(key), "k%03u", first + (uint32_t)rng_below(&g->rng, n));
		/* Each coordinator prefers two of the classes. */
		assert_int_equal(
			ask(g, (uint32_t)rng_below(&g->rng, 3), DHT_GET, key, NULL).op.status, 0);
	}
	w = walk(g, 0);
	return w.busiest * 3 * 100 / w.requests;
}

static void test_balance_load(void **state)
{
	for (uint32_t i = 0; i < 3; i++) {
		struct grid *g = even_grid(i ? 10 : 0);

		assert_in_range(read_much(g, i == 1 ? 20 : 320, 50), i ? 45 : 90, i ? 62 : 110);
		grid_free(g);
	}
}

static bool no_offers(const struct letter *l)
{
	struct wire_header h;

	assert_int_equal(wire_header_decode(bytes_of(l->data, l->len), &h), 0);
	assert_int_not_equal(h.type, WIRE_RING_OFFER);
	return false;
}

static void test_balance_outlasts_pause(void **state)
{
	struct grid *g = even_grid(10);

	read_much(g, 20, 50);
	run(g, 10 * ENV_SEC);
	assert_true(walk(g, 0).least < 100);
	g->lost = no_offers;
	run(g, 120 * ENV_SEC);
	g->lost = NULL;
	run(g, 240 * ENV_SEC);
	assert_true(walk(g, 0).least > 160);
	grid_free(g);
}

/* One key has all requests, so no move would relieve its owners. */
static void test_balance_hot_key(void **state)
{
	for (uint32_t hot = 50; hot < 400; hot += 299) {
		struct grid *g = even_grid(10);

		g->lost = no_offers;
		read_much(g, hot, 1);
		grid_free(g);
	}
}

static void put_long(struct grid *g, char prefix, uint32_t n, size_t kib)
{
	char key[16], *value = calloc(1, kib * 1024 + 1);

	assert_non_null(value);
	memset(value, 'v', kib * 1024);
	for (uint32_t i = 0; i < n; i++) {
		snprintf(key, sizeof(key), "%c%03u", prefix, i);
		assert_int_equal(ask(g, 0, DHT_PUT, key, value).op.status, 0);
	}
	free(value);
}

/* Per cent of its class's size that the largest node has. */
static uint64_t largest_share(struct grid *g)
{
	struct walked w = walk(g, 0);

	return w.largest * 3 * 100 / w.size;
}

/* Too few items to matter by their number, at either end of the keys. */
static void test_balance_sizes(void **state)
{
	for (const char *prefix = "az"; *prefix; prefix++) {
		struct grid *g = even_grid(0);

		put_long(g, *prefix, 60, 30);
		run(g, 30 * ENV_SEC);
		assert_int_equal(walk(g, 0).size, 3 * (400 + 60 * 31));
		assert_in_range(largest_share(g), 50, 60);
		g->lost = no_offers;
		run(g, 30 * ENV_SEC);
		grid_free(g);
	}
}

/* The item at the border is larger than the difference, so moving it would only reverse that. */
static void test_long_item_stays(void **state)
{
	struct grid *g = grid_new(8);

	g->balance_min = 1;
	boot_settled(g, 3);
	put_long(g, 'a', 40, 0);
	put_long(g, 'm', 1, 50);
	put_long(g, 'z', 40, 0);
	for (uint32_t i = 3; i < 6; i++) {
		boot(g, i);
		settle(g, i + 1);
	}
	g->lost = no_offers;
	run(g, 30 * ENV_SEC);
	assert_int_equal(walk(g, 0).largest, 40 + 51);
	grid_free(g);
}

static void test_join_halves_size(void **state)
{
	struct grid *g = grid_new(8);

	boot_settled(g, 3);
	put_long(g, 'a', 20, 30);
	put_long(g, 'k', 100, 0);
	g->lost = no_offers;
	for (uint32_t i = 3; i < 6; i++) {
		boot(g, i);
		settle(g, i + 1);
	}
	assert_in_range(largest_share(g), 50, 55);
	grid_free(g);
}

static bool lost_to_third(const struct letter *l)
{
	return l->to == 2;
}

/* Repair goes down only where something differs: at the ends of the keys, and at the end of a root. */
static void test_repair_descends(void **state)
{
	static const char *const missed[] = { "a", "k2047", "k2048", "z" };
	struct grid *g = grid_new(1);
	const struct dht_counters *c;
	char key[16];

	boot_settled(g, 3);
	for (uint32_t i = 0; i < 9000; i++) {
		snprintf(key, sizeof(key), "k%04u", i);
		assert_int_equal(ask(g, 0, DHT_PUT, key, "old").op.status, 0);
	}
	run(g, 10 * ENV_SEC);
	g->lost = lost_to_third;
	for (uint32_t i = 0; i < 4; i++)
		assert_int_equal(ask(g, 0, DHT_PUT, missed[i], "new").op.status, 0);
	run(g, ENV_SEC);
	crash(g, 2, STORE_MEM_ALL);
	g->lost = NULL;
	boot(g, 2);
	run(g, 10 * ENV_SEC);
	c = dht_counters(node_dht(g->peer[2].node));
	assert_int_equal(c->repair_passes, 1);
	assert_int_equal(c->repair_taken, 4);
	/* Five roots for each class, and twice 16 for each item. */
	assert_in_range(c->repair_parts, 10, 10 + 4 * 32);
	grid_free(g);
}

/* Somebody has a node note that it takes all of a class over, and is never heard of again. */
static void claim_and_die(struct grid *g, uint32_t at, uint32_t owner)
{
	struct wire_ring_renew m = { .query_id = 1, .claim = true, .arc.epoch = 2ULL << 32 };
	struct env_peer from = { .id.b = { 5 }, .addr = addr_of(5) };
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));

	m.arc.class = dht_arc(node_dht(g->peer[owner].node))->class;
	m.level = FEATURE_LEVEL_MAX;
	m.has_level = true;
	assert_int_equal(wire_ring_renew_encode(&m, &b), 0);
	node_recv(g->peer[at].node, &from, ENV_DGRAM, buf_bytes(&b));
}

static bool lost_between(const struct letter *l)
{
	return l->from + l->to == 1 + 2;
}

static bool lost_second(const struct letter *l)
{
	return l->from == 1 || l->to == 1;
}

/* Only node 1 has noted a takeover of node 2; the others one of node 1. Neither came to its end. */
static struct grid *two_takeovers_half_way(void)
{
	struct grid *g = grid_new(1);

	boot_settled(g, 3);
	fill(g, 26);
	g->lost = lost_between;
	run(g, 5 * ENV_SEC);
	claim_and_die(g, 1, 2);
	g->lost = lost_second;
	run(g, 5 * ENV_SEC);
	claim_and_die(g, 0, 1);
	claim_and_die(g, 2, 1);
	g->lost = NULL;
	run(g, 2 * ENV_SEC);
	assert_false(node_serving(g->peer[1].node));
	return g;
}

static void test_two_takeovers_half_way(void **state)
{
	struct grid *g = two_takeovers_half_way();

	check_all(g, 0, 26);
	settle(g, 3);
	crash(g, 0, 0);
	check_all(g, 1, 26);
	grid_free(g);
}

static bool lost_pages_of_first(const struct letter *l)
{
	struct wire_ring_fetch_answer a;

	return l->from == 0 && !wire_ring_fetch_answer_decode(bytes_of(l->data, l->len), &a);
}

/* Node 1 may have the only copy of a write besides that of node 0, which shows nothing of it. */
static void test_misled_keeps_needed_arc(void **state)
{
	struct grid *g = two_takeovers_half_way();

	g->lost = lost_pages_of_first;
	for (int i = 0; i < 6000; i++) {
		run(g, 100 * ENV_MS);
		assert_non_null(dht_arc(node_dht(g->peer[1].node)));
	}
	g->lost = NULL;
	settle(g, 3);
	check_all(g, 1, 26);
	grid_free(g);
}

/* What the network loses of the transfer to node 3. */
static uint16_t lost_type;

static bool lost_of_joiner(const struct letter *l)
{
	struct wire_header h;

	return (l->from == 3 || l->to == 3) && !wire_header_decode(bytes_of(l->data, l->len), &h) &&
	       h.type == lost_type;
}

static enum ring_state state_of(struct grid *g, uint32_t i)
{
	struct ring_view v;

	node_view(g->peer[i].node, &v);
	return v.state;
}

/* One class. Node 3 has copied keys of node 1, and does not learn whether they are its own. */
static struct grid *joiner_in_doubt(uint16_t type)
{
	struct grid *g = grid_new(41);
	char key[32];

	g->replicas = 1;
	boot_settled(g, 2);
	boot(g, 2);
	settle(g, 3);
	fill(g, 26);
	for (uint32_t i = 0; i < 26; i++) {
		struct bytes start = ring_key_bytes(&dht_arc(node_dht(g->peer[1].node))->start);

		snprintf(key, sizeof(key), "%.*s-%u", (int)start.len, (const char *)start.data, i);
		assert_int_equal(ask(g, 0, DHT_PUT, key, "1").op.status, 0);
	}
	lost_type = type;
	g->lost = lost_of_joiner;
	boot(g, 3);
	run(g, 10 * ENV_SEC);
	assert_int_equal(state_of(g, 3), RING_PENDING);
	return g;
}

/* They are not, and node 1 has handed them to a neighbour and is gone for good. */
static void test_giver_has_left(void **state)
{
	struct grid *g = joiner_in_doubt(WIRE_RING_COMMIT);

	assert_int_equal(node_leave(g->peer[1].node), 0);
	run(g, 5 * ENV_SEC);
	assert_true(node_has_left(g->peer[1].node));
	crash(g, 1, 0);
	g->lost = NULL;
	settle(g, 3);
	assert_int_equal(ask(g, 3, DHT_RANGE, "", NULL).items, 52);
	grid_free(g);
}

/* They are, and it has the only copy: it keeps that for as long as it takes. */
static void test_giver_is_silent(void **state)
{
	struct grid *g = joiner_in_doubt(WIRE_RING_GRANT);

	run(g, 120 * ENV_SEC);
	assert_int_equal(state_of(g, 3), RING_PENDING);
	g->lost = NULL;
	settle(g, 4);
	assert_int_equal(ask(g, 3, DHT_RANGE, "", NULL).items, 52);
	grid_free(g);
}

/* The replicas of each key lie in different racks. */
static void test_racks(void **state)
{
	for (uint64_t seed = 0; seed < 10; seed++) {
		struct grid *g = grid_new(seed);
		struct walked w;

		g->configure = three_racks;
		for (uint32_t i = 0; i < 6; i++) {
			boot(g, i);
			run(g, 3 * ENV_SEC);
		}
		settle(g, 6);
		w = walk(g, 0);
		assert_int_equal(w.racks[0] | w.racks[1] | w.racks[2], 7);
		assert_int_equal(w.racks[0] + w.racks[1] + w.racks[2], 7);
		grid_free(g);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_transfer_crashes),
		cmocka_unit_test(test_leave_crashes),
		cmocka_unit_test(test_given_on),
		cmocka_unit_test(test_balance),
		cmocka_unit_test(test_balance_load),
		cmocka_unit_test(test_balance_outlasts_pause),
		cmocka_unit_test(test_balance_sizes),
		cmocka_unit_test(test_long_item_stays),
		cmocka_unit_test(test_join_halves_size),
		cmocka_unit_test(test_balance_hot_key),
		cmocka_unit_test(test_repair_descends),
		cmocka_unit_test(test_racks),
		cmocka_unit_test(test_giver_has_left),
		cmocka_unit_test(test_giver_is_silent),
		cmocka_unit_test(test_two_takeovers_half_way),
		cmocka_unit_test(test_misled_keeps_needed_arc),
	};

	/* These take long, and transfers are the same in every encoding. */
	return cmocka_run_group_tests(tests, NULL, NULL);
}
