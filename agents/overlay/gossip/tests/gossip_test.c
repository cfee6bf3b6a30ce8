// SPDX-License-Identifier: GPL-2.0-or-later
/* What a joiner says to others. Whole grids: tools/testing/sim/select. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <string.h>

#include <common/tests/timers_env.h>
#include <overlay/gossip/gossip.h>

#define SAMPLE	   4
#define ENTRIES	   20
#define FAR_KEY	   0x80
#define NUMBER_MAX 8

/* A node alone; of what it sends the test keeps the last question, and who was greeted. */
struct world {
	struct timers_env time;
	struct gossip g;
	struct gossip_counters count;
	struct {
		struct contact sample[SAMPLE];
		struct trie_mark mark[ENTRIES];
		struct contact v[ENTRIES];
	} mem;
	struct gossip_msg asked;
	struct gossip_msg answer;
	uint8_t asked_at;
	uint32_t greeted[NUMBER_MAX];
};

static struct world w;

static struct contact node(uint8_t number, uint64_t key)
{
	return (struct contact){ .peer.id.b = { number }, .key = { { key << 56, 0 } } };
}

static void w_send(void *ctx, const struct env_peer *to, const struct gossip_msg *msg)
{
	if (msg->kind == GOSSIP_FIND) {
		w.asked = *msg;
		w.asked_at = to->id.b[0];
	} else if (msg->kind == GOSSIP_FIND_ANSWER) {
		w.answer = *msg;
	} else {
		w.greeted[to->id.b[0]]++;
	}
}

static bool w_bootstrap(void *ctx, struct env_peer *out)
{
	*out = node(1, FAR_KEY).peer;
	return true;
}

static const struct gossip_config config = {
	.trie = { .candidates = 3, .near_max = 8, .entries_max = ENTRIES },
	.sample_max = SAMPLE,
	.tell_max = 4,
	.cycle_ns = 10 * ENV_SEC,
	.cycle_min_ns = 100 * ENV_MS,
	.wait_ns = 300 * ENV_MS,
	.send = w_send,
	.bootstrap = w_bootstrap,
};

/* Whoever was asked names itself and others. */
static void answer(const struct contact *v, uint32_t n, bool last)
{
	struct gossip_msg m = {
		.kind = GOSSIP_FIND_ANSWER, .last = last, .depth = last, .n = n, .id = w.asked.id
	};

	assert_int_equal(w.asked_at, v[0].peer.id.b[0]);
	memcpy(m.v, v, n * sizeof(*v));
	gossip_recv(&w.g, &v[0].peer, &m);
}

/* Node 2 lies near, and is named on the way there only: it has to hear of the joiner, too. */
static void test_greets_all(void **state)
{
	const struct contact self = node(7, 0),
			     far[] = { node(1, FAR_KEY), node(2, 2), node(3, 1) };
	const struct contact near[] = { node(3, 1), node(4, 4), node(1, FAR_KEY) };

	memset(&w, 0, sizeof(w));
	timers_env_init(&w.time, 1, ENV_SEC);
	gossip_init(&w.g, &config, &w.time.env, NULL, &self, 0, &w.mem, &w.count);
	gossip_start(&w.g);
	answer(far, 3, false);
	assert_false(w.g.joined);
	assert_int_equal(w.greeted[2], 0);
	answer(near, 3, true);
	assert_true(w.g.joined);
	assert_int_equal(w.greeted[2], 1);
	assert_int_equal(w.greeted[4], 1);
	/* Few are left in its half: it may take all of them for neighbours. */
	assert_int_equal(w.greeted[1], 1);
	/* This one heard of it by the search. */
	assert_int_equal(w.greeted[3], 0);
}

static void begin(void)
{
	const struct contact self = node(7, 0);

	memset(&w, 0, sizeof(w));
	timers_env_init(&w.time, 1, ENV_SEC);
	gossip_init(&w.g, &config, &w.time.env, NULL, &self, 0, &w.mem, &w.count);
	gossip_start(&w.g);
}

static void ask(uint8_t number, uint64_t key)
{
	struct gossip_msg q = { .kind = GOSSIP_FIND, .n = 1, .v = { node(number, key) } };

	q.target = q.v[0].key;
	gossip_recv(&w.g, &q.v[0].peer, &q);
}

/* Who looks for his own place does not know who else is near. */
static void test_answers_late(void **state)
{
	const struct contact near[] = { node(1, FAR_KEY), node(2, 2) };

	begin();
	ask(5, 1);
	assert_false(w.answer.last);
	answer(near, 2, true);
	ask(6, 3);
	assert_true(w.answer.last);
	/* Who came just before hears of him. */
	assert_int_equal(w.greeted[5], 1);
	ask(8, 5);
	assert_int_equal(w.greeted[6], 1);
}

/* An answer that leads nowhere is no place; another node is asked. */
static void test_goes_around(void **state)
{
	const struct contact lost[] = { node(1, FAR_KEY), node(2, 0xc0) };

	begin();
	answer(lost, 2, false);
	assert_false(w.g.joined);
	assert_int_equal(w.asked_at, 2);
	answer(lost + 1, 1, false);
	assert_false(w.g.joined);
}

/* The only one of a region moves away: it says whether it left somebody there. */
static void test_asks_who_moved(void **state)
{
	const struct contact near[] = { node(1, FAR_KEY), node(2, 2) };
	struct contact moved = node(1, 4);
	struct gossip_msg m = { .kind = GOSSIP_HERE, .n = 1 };

	begin();
	answer(near, 2, true);
	moved.version++;
	m.v[0] = moved;
	gossip_recv(&w.g, &moved.peer, &m);
	assert_true(trie_lost(&w.g.trie, 0));
	gossip_missed(&w.g, 0);
	assert_int_equal(trie_key_slot(&w.asked.target, &w.g.self.key), 0);
	answer(&moved, 1, false);
	assert_true(trie_lost(&w.g.trie, 0));
	gossip_missed(&w.g, 0);
	answer(&moved, 1, true);
	assert_false(trie_lost(&w.g.trie, 0));
}

/* Who has moved still knows that nobody else was there; who joins there has to ask others. */
static void test_knows_what_it_left(void **state)
{
	const struct contact near[] = { node(1, FAR_KEY), node(2, FAR_KEY + 1) };
	struct gossip_msg q = { .kind = GOSSIP_FIND, .n = 1, .v = { node(5, FAR_KEY) } };
	const struct trie_key far = node(0, FAR_KEY + 2).key;

	begin();
	answer(near, 2, true);
	gossip_rekey(&w.g, &far);
	assert_false(w.g.joined);
	q.target = node(0, 3).key;
	gossip_recv(&w.g, &q.v[0].peer, &q);
	assert_true(w.answer.last);
	assert_int_equal(w.answer.depth, 1);
	ask(6, 3);
	assert_false(w.answer.last);
	/* Now there is somebody. */
	gossip_recv(&w.g, &q.v[0].peer, &q);
	assert_false(w.answer.last);
}

/* The only node named for slot 0 is known to have moved: other nodes may remain there. */
static void test_doubts_stale_slot(void **state)
{
	struct contact first[] = { node(1, 4), node(2, 2) };
	const struct contact last[] = { node(2, 2), node(1, FAR_KEY) };

	begin();
	first[0].version++;
	answer(first, 2, false);
	answer(last, 2, true);
	assert_true(w.g.joined);
	assert_true(trie_lost(&w.g.trie, 0));
}

/* A node that restarts elsewhere must be able to tell the others that its old region is empty. */
static void test_trusts_own_old_slot(void **state)
{
	const struct contact last[] = { node(1, 2), node(7, FAR_KEY) };

	begin();
	answer(last, 2, true);
	assert_false(trie_lost(&w.g.trie, 0));
}

/* Nodes 5 and 6 were in slot 0. Whichever looks for a new position is told of the other one. */
static void test_names_other_than_asker(void **state)
{
	const struct contact last[] = { node(1, 2), node(2, 4), node(5, FAR_KEY),
					node(6, FAR_KEY + 1) };

	for (uint8_t asker = 5; asker <= 6; asker++) {
		struct gossip_msg m = {
			.kind = GOSSIP_FIND_ANSWER, .last = true, .depth = 2, .n = 4
		};
		const struct contact *named;

		begin();
		m.id = w.asked.id;
		memcpy(m.v, last, sizeof(last));
		gossip_recv(&w.g, &last[0].peer, &m);
		ask(asker, 1);
		named = &w.answer.v[w.answer.n - 1];
		assert_true(w.answer.last);
		assert_int_equal(named->peer.id.b[0], asker == 5 ? 6 : 5);
	}
}

/* A node that was alone in the region that it left knows that the region is empty. */
static void test_trusts_vacated_slot(void **state)
{
	const struct contact before[] = { node(1, FAR_KEY) };
	const struct contact after[] = { node(1, FAR_KEY), node(7, 0) };
	const struct trie_key far = node(0, FAR_KEY + 2).key;

	begin();
	answer(before, 1, true);
	gossip_rekey(&w.g, &far);
	answer(after, 2, true);
	assert_true(w.g.joined);
	assert_false(trie_lost(&w.g.trie, 0));
}

/* A node that turned out to lie elsewhere is asked for its position. */
static void test_asks_misplaced(void **state)
{
	const struct contact near[] = { node(1, FAR_KEY), node(2, 2) };
	uint32_t before;

	begin();
	answer(near, 2, true);
	before = w.greeted[2];
	gossip_misplaced(&w.g, &near[1].peer);
	assert_int_equal(w.greeted[2], before + 1);
}

/* A neighbour with a smaller neighbourhood no longer reports all of this one. */
static void test_follows_narrower_neighbour(void **state)
{
	const struct contact near[] = { node(1, FAR_KEY), node(2, 2) };
	struct gossip_msg m = { .kind = GOSSIP_TELL_ANSWER, .depth = 4, .n = 1, .v = { near[1] } };

	begin();
	answer(near, 2, true);
	assert_true(w.g.trie.depth < 4);
	gossip_recv(&w.g, &near[1].peer, &m);
	assert_int_equal(w.g.trie.depth, 4);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_greets_all),
		cmocka_unit_test(test_answers_late),
		cmocka_unit_test(test_goes_around),
		cmocka_unit_test(test_asks_who_moved),
		cmocka_unit_test(test_knows_what_it_left),
		cmocka_unit_test(test_doubts_stale_slot),
		cmocka_unit_test(test_trusts_own_old_slot),
		cmocka_unit_test(test_names_other_than_asker),
		cmocka_unit_test(test_trusts_vacated_slot),
		cmocka_unit_test(test_asks_misplaced),
		cmocka_unit_test(test_follows_narrower_neighbour),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
