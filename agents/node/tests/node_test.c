// SPDX-License-Identifier: GPL-2.0-or-later
/* Whole nodes: founding, limits, restarts. What moves between them: node_moves_test.c. */
#include <common/tests/node_rig.h>

/* Before every class is given out nothing is served; then everything is. */
static void test_founding(void **state)
{
	struct grid *g = grid_new(1);

	boot(g, 0);
	run(g, ENV_SEC);
	assert_false(node_serving(g->peer[0].node));
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "v").op.status, -EAGAIN);
	boot(g, 1);
	run(g, 3 * ENV_SEC);
	assert_int_equal(ask(g, 1, DHT_GET, "k", NULL).op.status, -EAGAIN);
	boot(g, 2);
	settle(g, 3);
	assert_true(node_serving(g->peer[0].node));
	assert_int_equal(ask(g, 0, DHT_GET, "k", NULL).op.status, -ENOENT);
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "v").op.status, 0);
	assert_string_equal(ask(g, 1, DHT_GET, "k", NULL).value, "v");
	assert_int_equal(ask(g, 2, DHT_DEL, "k", NULL).op.status, 0);
	assert_int_equal(ask(g, 1, DHT_GET, "k", NULL).op.status, -ENOENT);
	grid_free(g);
}

static void test_limits(void **state)
{
	static char big[DHT_VALUE_MAX + 1];
	struct grid *g = grid_new(2);
	struct dht_op op = { .done = on_done, .kind = DHT_PUT };

	boot(g, 0);
	assert_int_equal(node_op(g->peer[0].node, &op), -EINVAL);
	op.key = bytes_of(big, DHT_KEY_MAX + 1);
	assert_int_equal(node_op(g->peer[0].node, &op), -EMSGSIZE);
	op.key = bytes_of(big, DHT_KEY_MAX);
	op.value = bytes_of(big, DHT_VALUE_MAX + 1);
	assert_int_equal(node_op(g->peer[0].node, &op), -EMSGSIZE);
	grid_free(g);
}

/* The greatest key and value there are go through every message on the way. */
static void test_greatest(void **state)
{
	static uint8_t key[DHT_KEY_MAX], value[DHT_INLINE_MAX];
	struct grid *g = grid_new(3);
	struct asked a = { .op = { .done = on_done, .kind = DHT_PUT } };

	boot_settled(g, 3);
	memset(key, 0xff, sizeof(key));
	memset(value, 0x7f, sizeof(value));
	a.op.ctx = &a;
	a.op.key = bytes_of(key, sizeof(key));
	a.op.value = bytes_of(value, sizeof(value));
	assert_int_equal(node_op(g->peer[1].node, &a.op), 0);
	while (!a.done)
		step(g);
	assert_int_equal(a.op.status, 0);
	a.done = false;
	a.op.kind = DHT_GET;
	assert_int_equal(node_op(g->peer[2].node, &a.op), 0);
	while (!a.done)
		step(g);
	assert_int_equal(a.op.status, 0);
	assert_int_equal(a.op.value.len, sizeof(value));
	boot(g, 3);
	settle(g, 4);
	grid_free(g);
}

/* One node down: everything is served. All down: nothing is lost. */
static void test_restart(void **state)
{
	struct grid *g = grid_new(4);

	boot_settled(g, 5);
	fill(g, 40);
	check_all(g, 4, 40);
	crash(g, 1, 0);
	run(g, ENV_SEC);
	check_all(g, 3, 40);
	boot(g, 1);
	settle(g, 5);
	for (uint32_t i = 0; i < 5; i++)
		crash(g, i, 0);
	boot_settled(g, 5);
	check_all(g, 1, 40);
	grid_free(g);
}

/* Two classes gone: no majority, a typed error, and nothing was done. */
static void test_no_majority(void **state)
{
	struct grid *g = grid_new(5);

	boot_settled(g, 3);
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "old").op.status, 0);
	crash(g, 1, 0);
	crash(g, 2, 0);
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "new").op.status, -ETIMEDOUT);
	assert_int_equal(ask(g, 0, DHT_GET, "k", NULL).op.status, -EHOSTUNREACH);
	boot(g, 1);
	boot(g, 2);
	settle(g, 3);
	assert_string_equal(ask(g, 0, DHT_GET, "k", NULL).value, "old");
	grid_free(g);
}

/* Joiners that come at once; nodes of one machine share a class. */
static void test_join_together(void **state)
{
	struct grid *g = grid_new(6);
	struct walked w;

	boot_settled(g, 6);
	w = walk(g, 5);
	for (uint32_t i = 0; i < 3; i++)
		assert_int_equal(w.class[i], 2);
	grid_free(g);
}

struct found {
	struct dht_lookup lookup;
	bool done;
};

static void on_found(struct dht_lookup *lookup)
{
	struct found *f = lookup->ctx;

	f->done = true;
}

static void test_lookup(void **state)
{
	struct grid *g = grid_new(7);
	struct found f = { .lookup = { .done = on_found } };

	f.lookup.ctx = &f;
	f.lookup.key = bytes_str("some key");
	boot_settled(g, 4);
	assert_int_equal(node_lookup(g->peer[3].node, &f.lookup), 0);
	while (!f.done)
		step(g);
	assert_int_equal(f.lookup.status, 0);
	assert_int_equal(f.lookup.n, 3);
	for (uint32_t i = 0; i < 3; i++) {
		const struct ring_owner *o = &f.lookup.owners[i];
		const struct node *node = g->peer[o->addr.ip[15] - 1].node;

		assert_int_equal(o->status, 0);
		assert_int_equal(o->class, i);
		assert_true(ring_arc_has(&o->arc, f.lookup.key));
		assert_true(xos_id_eq(&o->id, node_id(node)));
	}
	grid_free(g);
}

/* What each replica has, also when one of them does not answer. */
static void test_copies(void **state)
{
	struct grid *g = grid_new(11);
	struct found f = { .lookup = { .done = on_found, .copies = true } };
	const struct dht_copy *c = f.lookup.copy;
	uint32_t silent = 0;

	f.lookup.ctx = &f;
	f.lookup.key = bytes_str("k");
	boot_settled(g, 3);
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "value").op.status, 0);
	run(g, ENV_SEC);
	assert_int_equal(node_lookup(g->peer[0].node, &f.lookup), 0);
	while (!f.done)
		step(g);
	for (uint32_t i = 0; i < 3; i++) {
		assert_int_equal(c[i].status, 0);
		assert_true(c[i].any && !c[i].tombstone && !c[i].unsynced && !c[i].in_doubt);
		assert_int_equal(c[i].len, 5);
		assert_int_equal(c[i].version.counter, c[0].version.counter);
	}
	crash(g, 2, 0);
	f.done = false;
	assert_int_equal(node_lookup(g->peer[0].node, &f.lookup), 0);
	while (!f.done)
		step(g);
	assert_int_equal(f.lookup.status, 0);
	for (uint32_t i = 0; i < 3; i++)
		silent += c[i].status == -EHOSTUNREACH;
	assert_int_equal(silent, 1);
	grid_free(g);
}

static bool lost_ask(const struct letter *l, uint8_t what)
{
	struct wire_txn_ask m;
	struct wire_header h;

	return l->to == 2 && !wire_header_decode(bytes_of(l->data, l->len), &h) &&
	       h.type == WIRE_TXN_ASK && !wire_txn_ask_body_decode(&h, &m) && m.what == what;
}

static bool lost_decision(const struct letter *l)
{
	return lost_ask(l, WIRE_TXN_WHAT_DECIDE);
}

/* Let an answer be that of a node whose version does not know final decisions. */
static void grow_old(struct letter *l)
{
	static uint8_t mem[WIRE_TXN_ANSWER_SIZE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	struct wire_txn_answer a;

	if (wire_txn_answer_decode(bytes_of(l->data, l->len), &a) || !a.takes_final)
		return;
	a.takes_final = false;
	assert_int_equal(wire_txn_answer_encode(&a, &b), 0);
	assert_true(b.len < l->len);
	memcpy(l->data, mem, b.len);
	l->len = b.len;
}

/* Node 2 is old, and does not hear what it may forget. */
static bool lost_forget(const struct letter *l)
{
	if (l->from == 2)
		grow_old((struct letter *)(uintptr_t)l);
	return lost_ask(l, WIRE_TXN_WHAT_FORGET);
}

static bool lost_renewal(const struct letter *l)
{
	struct wire_header h;

	return l->from == 2 && !wire_header_decode(bytes_of(l->data, l->len), &h) &&
	       h.type == WIRE_RING_RENEW;
}

/* Votes in the record of a key at node 2, whatever its class. */
static uint32_t votes_of(struct grid *g, const char *key)
{
	static uint8_t mem[PAGE_RECORD_MAX];
	uint8_t at[PAGE_KEY_MAX];
	struct wire_dht_stored s;
	struct wire_dht_vote v;
	uint32_t n = 0;

	for (uint8_t class = 0; class < 3; class ++) {
		struct buf b = buf_of(mem, sizeof(mem));
		size_t pos = 0;

		if (store_get(store_mem_store(g->peer[2].disk), page_key(class, bytes_str(key), at),
			      &b))
			continue;
		assert_int_equal(wire_set_decode(&wire_dht_stored_set, buf_bytes(&b), &s), 0);
		while (wire_dht_vote_list_next(&s.votes, &pos, &v))
			n++;
	}
	return n;
}

/* The vote for a single key goes with the decision; who does not hear that one settles it. */
static void test_final(void **state)
{
	struct grid *g = grid_new(8);

	boot_settled(g, 3);
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "v").op.status, 0);
	run(g, 20 * ENV_MS);
	assert_int_equal(votes_of(g, "k"), 0);
	g->lost = lost_decision;
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "w").op.status, 0);
	run(g, 20 * ENV_MS);
	assert_int_equal(votes_of(g, "k"), 1);
	g->lost = NULL;
	run(g, 40 * ENV_SEC);
	assert_int_equal(votes_of(g, "k"), 0);
	grid_free(g);
}

/*
 * An owner without a lease takes part in nothing. What is over it forgets all the
 * same: else its records would fill with votes, until no copy fits in beside them
 * and it could not take its own arc back.
 */
static void test_forget_without_lease(void **state)
{
	struct grid *g = grid_new(9);

	boot_settled(g, 3);
	g->lost = lost_forget;
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "v").op.status, 0);
	run(g, 100 * ENV_MS);
	assert_int_equal(votes_of(g, "k"), 1);
	g->lost = lost_renewal;
	run(g, 10 * ENV_SEC);
	assert_false(node_serving(g->peer[2].node));
	run(g, 60 * ENV_SEC);
	assert_false(node_serving(g->peer[2].node));
	assert_int_equal(votes_of(g, "k"), 0);
	grid_free(g);
}

/* What the grid calls itself in these messages, and the last answer of an owner. */
static struct {
	uint64_t grid;
	uint8_t state;
} overheard;

static bool overhear(const struct letter *l)
{
	struct wire_txn_answer answer;
	struct wire_txn_ask ask;
	struct wire_header h;

	if (wire_header_decode(bytes_of(l->data, l->len), &h))
		return false;
	if (h.type == WIRE_TXN_ASK && !wire_txn_ask_body_decode(&h, &ask))
		overheard.grid = ask.grid;
	if (h.type == WIRE_TXN_ANSWER && !wire_txn_answer_body_decode(&h, &answer))
		overheard.state = answer.state;
	return false;
}

/* Three nodes, of whose messages enough was heard to send one like theirs. */
static struct grid *grid_overheard(uint64_t seed)
{
	struct grid *g = grid_new(seed);

	boot_settled(g, 3);
	g->lost = overhear;
	assert_int_equal(ask(g, 0, DHT_PUT, "other", "v").op.status, 0);
	run(g, ENV_SEC);
	return g;
}

/* Ask node 2 for its part in a transaction, as any node may. Return: enum wire_txn_state. */
static uint8_t say_barren(struct grid *g, uint8_t what, uint64_t round, bool abort, bool barren)
{
	const struct letter like = { .due_ns = g->now_ns + DELAY_NS,
				     .from = 1,
				     .to = 2,
				     .channel = ENV_STREAM,
				     .kind = ENTRY_ASK,
				     .requests.grid = overheard.grid };
	struct ring_view view;
	struct wire_txn_ask m = { .grid = overheard.grid,
				  .op = 1,
				  .what = what,
				  .counter = 1000,
				  .writer = 1,
				  .key = bytes_str("key"),
				  .round = round,
				  .proposer = round,
				  .abort = abort,
				  .barren = barren,
				  .write = true,
				  .tombstone = true,
				  .scope = bytes_str("key"),
				  .has_round = true,
				  .has_proposer = true,
				  .has_scope = true };

	node_view(g->peer[2].node, &view);
	m.class = view.arc.class;
	overheard.state = UINT8_MAX;
	letter_queue(g, letter_encode(&like, &wire_txn_ask_msg, 0, &m));
	run(g, 20 * ENV_MS);
	return overheard.state;
}

static uint8_t say(struct grid *g, uint8_t what, uint64_t round, bool abort)
{
	return say_barren(g, what, round, abort, false);
}

/*
 * What the manager's own ballot has aborted nobody was ever asked to commit: an owner need not
 * remember it, and accepts no ballot to commit it all the same.
 */
static void test_barren_needs_no_memory(void **state)
{
	struct grid *g = grid_overheard(11);

	for (uint32_t barren = 0; barren < 2; barren++) {
		assert_int_equal(say(g, WIRE_TXN_WHAT_PREPARE, 0, false),
				 barren ? WIRE_TXN_STATE_ABORTED : WIRE_TXN_STATE_PREPARED);
		assert_int_equal(say(g, WIRE_TXN_WHAT_ACCEPT, 1, true),
				 barren ? WIRE_TXN_STATE_ABORTED : WIRE_TXN_STATE_DONE);
		assert_int_equal(say_barren(g, WIRE_TXN_WHAT_DECIDE, 1, true, barren),
				 WIRE_TXN_STATE_DONE);
		assert_int_equal(votes_of(g, "key"), !barren);
	}
	assert_int_equal(say(g, WIRE_TXN_WHAT_ACCEPT, 3, false), WIRE_TXN_STATE_REFUSED);
	grid_free(g);
}

/* Nor does an owner that has no vote: it will never have one, nor accept to commit. */
static void test_abort_without_vote(void **state)
{
	struct grid *g = grid_overheard(12);

	assert_int_equal(say(g, WIRE_TXN_WHAT_ACCEPT, 1, true), WIRE_TXN_STATE_DONE);
	assert_int_equal(votes_of(g, "key"), 0);
	assert_int_equal(say(g, WIRE_TXN_WHAT_PREPARE, 0, false), WIRE_TXN_STATE_REFUSED);
	assert_int_equal(say(g, WIRE_TXN_WHAT_ACCEPT, 2, false), WIRE_TXN_STATE_REFUSED);
	assert_int_equal(say(g, WIRE_TXN_WHAT_PROMISE, 3, false), WIRE_TXN_STATE_NONE);
	assert_int_equal(say(g, WIRE_TXN_WHAT_ACCEPT, 3, false), WIRE_TXN_STATE_REFUSED);
	assert_int_equal(say(g, WIRE_TXN_WHAT_ACCEPT, 3, true), WIRE_TXN_STATE_DONE);
	grid_free(g);
}

/*
 * All owners have aborted a transaction and forgotten what they promised for it. Whatever old
 * ballots still ask for, and in whatever order, none brings it to commit.
 */
static void test_old_ballots(void **state)
{
	struct grid *g = grid_overheard(10);

	assert_int_equal(say(g, WIRE_TXN_WHAT_PROMISE, 5, false), WIRE_TXN_STATE_NONE);
	assert_int_equal(say(g, WIRE_TXN_WHAT_ACCEPT, 5, true), WIRE_TXN_STATE_DONE);
	assert_int_equal(say(g, WIRE_TXN_WHAT_DECIDE, 5, true), WIRE_TXN_STATE_DONE);
	say(g, WIRE_TXN_WHAT_FORGET, 0, false);
	assert_int_equal(say(g, WIRE_TXN_WHAT_ACCEPT, 3, false), WIRE_TXN_STATE_REFUSED);
	assert_int_equal(say(g, WIRE_TXN_WHAT_ACCEPT, 2, true), WIRE_TXN_STATE_DONE);
	assert_int_equal(say(g, WIRE_TXN_WHAT_ACCEPT, 3, false), WIRE_TXN_STATE_REFUSED);
	grid_free(g);
}

/* Given up: no callback, and the slot is free again. */
static void test_cancel(void **state)
{
	enum { SLOTS = 8 + 64 };
	struct grid *g = grid_new(8);
	struct asked a[SLOTS + 1] = { 0 };

	boot_settled(g, 3);
	for (uint32_t round = 0; round < 3; round++) {
		for (uint32_t i = 0; i <= SLOTS; i++) {
			a[i].op = (struct dht_op){ .done = on_done, .ctx = &a[i] };
			a[i].op.kind = DHT_GET;
			a[i].op.key = bytes_str("k");
			assert_int_equal(node_op(g->peer[0].node, &a[i].op), 0);
			assert_int_equal(dht_op_waits(&a[i].op), i == SLOTS);
		}
		run(g, round * DELAY_NS);
		for (uint32_t i = 0; i <= SLOTS; i++)
			node_op_cancel(g->peer[0].node, &a[i].op);
		run(g, ENV_SEC);
	}
	for (uint32_t i = 0; i <= SLOTS; i++)
		assert_false(a[i].done && i == SLOTS);
	assert_int_equal(ask(g, 0, DHT_GET, "k", NULL).op.status, -ENOENT);
	grid_free(g);
}

/* A node remembers several former owners of a key, which are gone: it waits for one of them only. */
static void test_owners_gone(void **state)
{
	struct grid *g = grid_new(32);
	uint64_t begun;

	boot_settled(g, 3);
	for (uint8_t i = 0; i < 6; i++) {
		struct env_peer gone = { .addr = addr_of(5) };

		memset(&gone.id, i + 1, sizeof(gone.id));
		dht_owner_learn(node_dht(g->peer[0].node), &gone,
				&(struct wire_ring_arc){ .class = i % 2, .epoch = 1 });
	}
	begun = g->now_ns;
	assert_int_equal(ask(g, 0, DHT_GET, "key", NULL).op.status, -ENOENT);
	assert_in_range(g->now_ns - begun, ENV_SEC, 2 * ENV_SEC - 1);
	grid_free(g);
}

static uint64_t drifts(struct grid *g, uint32_t i)
{
	return ring_counters(node_ring(g->peer[i].node))->clock_drifts;
}

/* Who holds leases of a node whose clock has stood still notices it, and so does that node. */
static void test_clock_watched(void **state)
{
	struct grid *g = grid_new(31);

	boot_settled(g, 3);
	run(g, 10 * ENV_SEC);
	/* After a restart a clock may show anything. */
	crash(g, 1, STORE_MEM_ALL);
	g->peer[1].frozen_ns = 5 * ENV_SEC;
	boot(g, 1);
	run(g, 10 * ENV_SEC);
	assert_int_equal(drifts(g, 0) + drifts(g, 1) + drifts(g, 2), 0);

	g->peer[2].frozen_ns = 20 * ENV_MS;
	run(g, 10 * ENV_SEC);
	assert_int_equal(drifts(g, 0), 1);
	assert_int_equal(drifts(g, 1), 1);
	assert_int_equal(drifts(g, 2), 2);
	grid_free(g);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_founding),
		cmocka_unit_test(test_limits),
		cmocka_unit_test(test_greatest),
		cmocka_unit_test(test_restart),
		cmocka_unit_test(test_no_majority),
		cmocka_unit_test(test_join_together),
		cmocka_unit_test(test_copies),
		cmocka_unit_test(test_lookup),
		cmocka_unit_test(test_final),
		cmocka_unit_test(test_forget_without_lease),
		cmocka_unit_test(test_old_ballots),
		cmocka_unit_test(test_barren_needs_no_memory),
		cmocka_unit_test(test_abort_without_vote),
		cmocka_unit_test(test_cancel),
		cmocka_unit_test(test_owners_gone),
		cmocka_unit_test(test_clock_watched),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
