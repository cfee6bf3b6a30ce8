// SPDX-License-Identifier: GPL-2.0-or-later
/* Whom a query is handed on to, when the node moves before everybody was asked. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/tests/timers_env.h>
#include <select/routing/forward_priv.h>

#define ENTRIES 8

static const struct trie_config table = { .candidates = 3, .near_max = 4, .entries_max = ENTRIES };
static const struct forward_config config = { .candidates = 3, .blind = true };

/* Nodes are called by the first byte of their keys. */
static void learn(struct trie *t, uint8_t key)
{
	struct contact c = { .peer.id.b = { key }, .key = { { (uint64_t)key << 56, 0 } } };

	trie_learn(t, &c);
}

static void test_moved(void **state)
{
	const struct trie_key before = { { 0, 0 } }, after = { { 1ULL << 63, 0 } };
	const struct xos_id self = { .b = { 1 } };
	struct {
		struct trie_mark mark[ENTRIES];
		struct contact v[ENTRIES];
	} mem;
	struct timers_env t;
	struct forward f = { .cfg = &config, .env = &t.env };
	struct map map = { .space = NULL };
	static struct visit v;
	struct wait w = { .part = 0 };

	timers_env_init(&t, 1, 0);
	trie_init(&map.gossip.trie, &table, &mem, &self, &before);
	learn(&map.gossip.trie, 0x80);
	learn(&map.gossip.trie, 0xc0);
	learn(&map.gossip.trie, 0x40);
	v = (struct visit){ .f = &f, .map = &map, .key = before, .parts_n = 1 };
	v.part[0].slot = 1;
	assert_true(parts_candidate(&v, &w));
	assert_int_equal(w.peer.id.b[0], 0x40);
	/* Its slot 1 is another region now. */
	trie_rekey(&map.gossip.trie, &after);
	assert_true(parts_candidate(&v, &w));
	assert_int_equal(w.peer.id.b[0], 0x40);
	w.tried[w.tried_n++] = w.peer.id;
	assert_false(parts_candidate(&v, &w));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_moved),
	};

	return cmocka_run_group_tests_name("parts", tests, NULL, NULL);
}
