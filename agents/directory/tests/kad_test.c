// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Lookups among many nodes: as N grows they take a few steps more, not many. XOS_KAD_NODES says
 * how many there are (200); the figures are printed.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/rng.h>
#include <directory/dir_priv.h>
#include <common/tests/test_env.h>
#include <common/tests/test_msg.h>

#define NODES	  200
#define DELAY_NS  ENV_MS
#define JOIN_NS	  (20 * ENV_MS)
#define SETTLE_NS (60 * ENV_SEC)
#define LOOKUPS	  200

struct peer {
	union {
		struct env env;
		struct test_env test;
	};
	struct env_peer self;
	struct directory *d;
	void *mem;
	size_t size;
};

static struct grid {
	struct timers timers;
	struct timers_entry *heap;
	struct peer *peer;
	uint32_t n;
	uint64_t now_ns;
	uint64_t sent;
	struct rng rng;
	/* hears nothing; NULL: all do */
	const struct peer *deaf;
} grid;

static void arrive(const struct test_msg *m)
{
	const struct peer *from = m->from, *to = m->to;

	if (grid.deaf != to)
		directory_recv(to->d, &from->self, m->bytes);
}

/* The index of a node is in its address. */
static uint32_t index_of(const struct xos_addr *a)
{
	return (uint32_t)a->ip[14] << 8 | a->ip[15];
}

static int test_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
		     struct bytes msg)
{
	test_msg_post(&grid.timers, test_msg_new(env, &grid.peer[index_of(to)], channel, msg),
		      grid.now_ns + DELAY_NS, arrive);
	grid.sent++;
	return 0;
}

static void pass(uint64_t ns)
{
	timers_pass(&grid.timers, &grid.now_ns, ns);
}

static bool bootstrap(void *ctx, struct env_peer *out)
{
	struct peer *p = ctx;

	if (p == grid.peer)
		return false;
	*out = grid.peer[rng_below(&grid.rng, (uint64_t)(p - grid.peer))].self;
	return true;
}

static bool next_member(void *ctx, uint32_t *pos, struct env_peer *out)
{
	if (*pos == grid.n)
		return false;
	*out = grid.peer[(*pos)++].self;
	return true;
}

static void start(uint32_t i)
{
	struct peer *p = &grid.peer[i];
	struct directory_config cfg = { .held_max = 16,
					.own_max = 1,
					.page_max = 4,
					.bootstrap = bootstrap,
					.next_member = next_member,
					.ctx = p };
	struct arena arena;

	test_env_init(&p->test, &grid.now_ns, &grid.timers, &grid.rng);
	p->test.ops.send = test_send;
	p->self.addr.ip[14] = (uint8_t)(i >> 8);
	p->self.addr.ip[15] = (uint8_t)i;
	/* A node that restarts keeps its identity. */
	for (uint32_t k = 0; k < XOS_ID_LEN && !p->d; k++)
		p->self.id.b[k] = (uint8_t)rng_next(&grid.rng);
	/* Hardly any of it is touched. */
	p->size = directory_arena_size(&cfg);
	p->mem = calloc(1, p->size);
	assert_non_null(p->mem);
	arena_init(&arena, p->mem, p->size);
	p->d = directory_init(&arena, &p->env, &p->self, &cfg);
	directory_run(p->d);
}

/* Of all nodes, is there one that is nearer than the nearest that a lookup found? */
static bool missed(const struct kad_look *look, uint32_t asker)
{
	uint32_t best = asker ? 0 : 1;

	for (uint32_t i = 0; i < grid.n; i++) {
		if (i != asker && kad_nearer(&look->place, &grid.peer[i].d->kad.place,
					     &grid.peer[best].d->kad.place))
			best = i;
	}
	return !look->n || !xos_id_eq(&look->cand[0].peer.id, &grid.peer[best].self.id);
}

struct seen {
	bool done;
	uint32_t asker;
	uint32_t hops;
	uint32_t asked;
	uint32_t missed;
};

static void look_done(struct kad_look *look)
{
	struct seen *s = look->ctx;

	s->done = true;
	s->hops += look->hops;
	s->asked += look->asked;
	s->missed += missed(look, s->asker);
}

static void test_lookups(void **state)
{
	struct seen seen = { .done = false };
	uint32_t bits = 32 - (uint32_t)__builtin_clz(grid.n);

	for (uint32_t i = 0; i < LOOKUPS; i++) {
		struct trie_key place = { .w = { rng_next(&grid.rng), rng_next(&grid.rng) } };
		struct kad_look *look;

		seen.asker = (uint32_t)rng_below(&grid.rng, grid.n);
		seen.done = false;
		look = kad_look_new(&grid.peer[seen.asker].d->kad, &place);
		assert_non_null(look);
		look->done = look_done;
		look->ctx = &seen;
		kad_look_start(look);
		for (int k = 0; k < 100 && !seen.done; k++)
			pass(20 * DELAY_NS);
		assert_true(seen.done);
	}
	print_message(
		"# %u nodes: %.2f steps, %.1f questions a lookup, %u of %u missed the nearest\n",
		grid.n, (double)seen.hops / LOOKUPS, (double)seen.asked / LOOKUPS, seen.missed,
		LOOKUPS);
	assert_true(seen.missed <= LOOKUPS / 100);
	/* Each step gains several bits, so there are fewer of them than half of the bits. */
	assert_true(seen.hops <= LOOKUPS * (1 + bits / 2));
	assert_true(seen.asked <= LOOKUPS * 25);
}

/* The buckets are Kademlia's: everybody near, and KAD_K of those further away. */
static void test_tables(void **state)
{
	uint64_t entries = 0;

	for (uint32_t i = 0; i < grid.n; i++) {
		const struct trie *t = &grid.peer[i].d->kad.trie;

		entries += t->n;
		for (uint32_t slot = 0; slot < t->depth; slot++)
			assert_true(trie_slot(t, slot + 1) - trie_slot(t, slot) <= KAD_K);
	}
	print_message("# %.1f nodes in a table, %.1f messages a node in all\n",
		      (double)entries / grid.n, (double)grid.sent / grid.n);
	assert_true(entries >= (uint64_t)grid.n * KAD_K);
}

/* A node that has died since it was heard; nothing that is sent to it arrives. */
static struct env_peer ghost_in_first_bucket(const struct kad *k, struct trie_key *place)
{
	struct env_peer ghost = grid.deaf->self;

	do {
		for (uint32_t i = 0; i < XOS_ID_LEN; i++)
			ghost.id.b[i] = (uint8_t)rng_next(&grid.rng);
		dir_place_of(&ghost.id, place);
	} while (trie_key_slot(&k->place, place));
	return ghost;
}

/* The replacement cache keeps nodes for any time; dead ones would make queries partial. */
static void test_dead_replacements_are_not_named(void **state)
{
	struct kad *k = &grid.peer[0].d->kad;
	struct xos_id member = k->trie.v[0].peer.id;
	const struct contact *near[KAD_K];
	struct env_peer ghost[4];
	struct trie_key place;

	assert_int_equal(trie_slot(&k->trie, 1), KAD_K);
	grid.deaf = &grid.peer[grid.n - 1];
	for (uint32_t i = 0; i < 4; i++) {
		ghost[i] = ghost_in_first_bucket(k, &place);
		kad_heard(k, &ghost[i]);
	}
	for (uint32_t i = 0; i < KAD_SILENT; i++)
		kad_missed(k, &member);
	assert_true(trie_find(&k->trie, &ghost[3].id) < k->trie.n);
	for (uint32_t i = kad_nearest(k, &place, near); i-- > 0;)
		assert_false(xos_id_eq(&near[i]->peer.id, &ghost[3].id));
	pass(5 * ENV_SEC);
	for (uint32_t i = 0; i < 4; i++)
		assert_int_equal(trie_find(&k->trie, &ghost[i].id), k->trie.n);
	assert_int_equal(trie_slot(&k->trie, 1), KAD_K);
	grid.deaf = NULL;
}

/* --- records --------------------------------------------------------------------------- */

#define PROVIDER 3
#define ASKER	 7

static void op_found(struct directory_op *op, const struct directory_item *item)
{
	assert_true(bytes_eq(item->key, bytes_str("job")));
}

static void op_done(struct directory_op *op)
{
	*(bool *)op->ctx = true;
}

static int run(uint32_t at, struct directory_op *op)
{
	struct query_error err;
	bool done = false;

	op->space = bytes_str(DIR_NODES);
	op->found = op_found;
	op->done = op_done;
	op->ctx = &done;
	assert_int_equal(directory_start(grid.peer[at].d, op, &err), 0);
	for (int i = 0; i < 1000 && !done; i++)
		pass(20 * DELAY_NS);
	assert_true(done);
	return op->status;
}

static void provide(const char *job_state)
{
	struct attr a = { .name = bytes_str("state"),
			  .type = ATTR_STRING,
			  .text = bytes_str(job_state) };
	struct directory_op op = { .kind = DIRECTORY_PROVIDE, .key = bytes_str("job") };
	static struct attr_set set;

	attr_set_init(&set);
	assert_int_equal(attr_set_put(&set, &a), 0);
	op.attrs = &set;
	op.ttl_ms = 3600 * 1000;
	assert_int_equal(run(PROVIDER, &op), 0);
}

static uint32_t count(const char *text)
{
	struct directory_op op = { .kind = DIRECTORY_QUERY, .text = bytes_str(text) };

	assert_int_equal(run(ASKER, &op), 0);
	assert_int_equal(op.outcome, DIRECTORY_COMPLETE);
	return op.count;
}

/* Who holds a record and missed its last change does not speak for those who have heard of it. */
static void test_holder_that_missed_a_change(void **state)
{
	uint32_t holders = 0;

	provide("open");
	for (uint32_t i = 0; i < grid.n; i++) {
		if (!grid.peer[i].d->held.n || i == ASKER)
			continue;
		grid.deaf = &grid.peer[i];
		holders++;
	}
	assert_in_range(holders, 2, 3);
	assert_int_equal(count("state == open"), 1);
	provide("done");
	grid.deaf = NULL;
	assert_int_equal(count("state == open"), 0);
	assert_int_equal(count("state == done"), 1);
	assert_int_equal(count("state != failed"), 1);
}

/* Node 0 has no bootstrap peer, so it comes back with an empty routing table. */
static void restart_first(void)
{
	uintptr_t mem = (uintptr_t)grid.peer->mem;

	/* Cancelling reorders the heap, so the search begins again. */
	for (uint32_t i = 1; i <= grid.timers.count; i++) {
		if ((uintptr_t)grid.heap[i].timer - mem < grid.peer->size) {
			timers_cancel(&grid.timers, grid.heap[i].timer);
			i = 0;
		}
	}
	free(grid.peer->mem);
	start(0);
}

static int offer(const char *user, const char *key)
{
	static struct attr_set none;

	return run(0, &(struct directory_op){ .kind = DIRECTORY_PROVIDE,
					      .key = bytes_str(key),
					      .user = bytes_str(user),
					      .attrs = &none });
}

static void test_author_after_restart(void **state)
{
	assert_int_equal(offer("alice", "offer"), 0);
	restart_first();
	assert_int_equal(offer("bob", "offer"), -EPERM);
	assert_int_equal(offer("alice", "offer"), 0);
	restart_first();
	assert_int_equal(offer("bob", "unused"), 0);
}

static void test_author_with_silent_holders(void **state)
{
	restart_first();
	assert_int_equal(offer("alice", "offer"), 0);
	restart_first();
	grid.deaf = grid.peer;
	assert_int_equal(offer("bob", "offer"), -EHOSTUNREACH);
	assert_int_equal(offer("", "machine"), 0);
	grid.deaf = NULL;
	assert_int_equal(offer("bob", "offer"), -EPERM);
}

static int up(void **state)
{
	const char *nodes = getenv("XOS_KAD_NODES");

	grid.n = nodes ? (uint32_t)atoi(nodes) : NODES;
	grid.now_ns = ENV_SEC;
	rng_seed(&grid.rng, 1);
	grid.peer = calloc(grid.n, sizeof(*grid.peer));
	grid.heap = calloc(grid.n * 200 + 1000, sizeof(*grid.heap));
	assert_true(grid.peer && grid.heap);
	timers_init(&grid.timers, grid.heap, grid.n * 200 + 999);
	for (uint32_t i = 0; i < grid.n; i++) {
		start(i);
		pass(JOIN_NS);
	}
	pass(SETTLE_NS);
	return 0;
}

static int down(void **state)
{
	test_msgs_drop(&grid.timers);
	for (uint32_t i = 0; i < grid.n; i++)
		free(grid.peer[i].mem);
	free(grid.peer);
	free(grid.heap);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_tables),
		cmocka_unit_test(test_lookups),
		cmocka_unit_test(test_holder_that_missed_a_change),
		cmocka_unit_test(test_dead_replacements_are_not_named),
		cmocka_unit_test(test_author_after_restart),
		cmocka_unit_test(test_author_with_silent_holders),
	};

	return cmocka_run_group_tests_name("kademlia", tests, up, down);
}
