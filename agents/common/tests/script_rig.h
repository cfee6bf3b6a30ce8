/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Scripted scenarios on top of node_rig.h: messages that are dropped or delayed by rule, stalled
 * disks, and an invariant that is checked after each event. XOS_SEED changes the random numbers
 * that the nodes draw; no scenario may depend on them.
 */
#ifndef _XOS_NODE_SCRIPT_RIG_H
#define _XOS_NODE_SCRIPT_RIG_H

#include <common/tests/node_rig.h>

#include <errno.h>

#include <kv/api/txn.h>

#define RULES_MAX   16
/* Sets of nodes. */
#define NODE(i)	    (1u << (i))
#define ALL	    UINT32_MAX
/* Kinds of messages: an enum wire_type, one kind of txn-ask, or any. */
#define TXN(what)   (0x10000u + WIRE_TXN_WHAT_##what)
#define ANY	    0u
/* Virtual time within which everything that a scenario waits for must happen. */
#define WAIT_MAX_NS (120 * ENV_SEC)

struct rule {
	uint32_t from;
	uint32_t to;
	uint32_t kind;
	bool delay;
};

static struct script {
	struct grid *g;
	struct rule rule[RULES_MAX];
	uint32_t rule_n;
	/* Messages that rules have dropped or delayed. */
	uint32_t caught;
	struct letter *delayed;
	/* Nodes whose disks complete no sync. */
	uint32_t stalled;
	/* Sees each message that is delivered, and may change it. */
	void (*tap)(const struct letter *l);
	void (*invariant)(void);
	struct env_timer alarm;
} script;

/* Replace a message with @m, which must not be longer. The stamp is dropped. */
static inline void letter_rewrite(const struct letter *l, const struct wire_msg *type,
				  const void *m)
{
	struct buf b = buf_of(test_malloc(l->len), l->len);

	assert_int_equal(wire_encode(type, m, &b), 0);
	memcpy((uint8_t *)l->data, b.data, b.len);
	((struct letter *)l)->len = b.len;
	test_free(b.data);
}

static inline bool letter_is(const struct letter *l, uint32_t kind)
{
	struct wire_txn_ask ask;
	struct wire_header h;

	if (kind == ANY)
		return true;
	if (kind >= TXN(CHECK))
		return !wire_txn_ask_decode(letter_bytes(l), &ask) && ask.what == kind - TXN(CHECK);
	return !wire_header_decode(letter_bytes(l), &h) && h.type == kind;
}

static inline void letter_copy_to(struct letter **list, const struct letter *l)
{
	struct letter *copy = malloc(sizeof(*l) + l->len);

	assert_non_null(copy);
	memcpy(copy, l, sizeof(*l) + l->len);
	copy->next = NULL;
	while (*list)
		list = &(*list)->next;
	*list = copy;
}

static inline bool script_lost(const struct letter *l)
{
	for (uint32_t i = 0; i < script.rule_n; i++) {
		const struct rule *r = &script.rule[i];

		if (!(r->from & NODE(l->from)) || !(r->to & NODE(l->to)) || !letter_is(l, r->kind))
			continue;
		if (r->delay)
			letter_copy_to(&script.delayed, l);
		script.caught++;
		return true;
	}
	if (script.tap)
		script.tap(l);
	return false;
}

/* What a node sends to itself does not pass the network, so no rule applies to it. */
static inline void drop(uint32_t from, uint32_t to, uint32_t kind)
{
	assert_true(script.rule_n < RULES_MAX);
	script.rule[script.rule_n++] = (struct rule){ .from = from, .to = to, .kind = kind };
}

/* Keep these messages until deliver_delayed(). */
static inline void delay(uint32_t from, uint32_t to, uint32_t kind)
{
	drop(from, to, kind);
	script.rule[script.rule_n - 1].delay = true;
}

static inline void partition(uint32_t a, uint32_t b)
{
	drop(a, b, ANY);
	drop(b, a, ANY);
}

/* Remove all rules. */
static inline void heal(void)
{
	script.rule_n = 0;
	script.caught = 0;
}

static inline void deliver_delayed(void)
{
	while (script.delayed) {
		struct letter *l = script.delayed;

		script.delayed = l->next;
		letter_copy_to(&script.g->letters, l);
		free(l);
	}
}

static inline void script_step(void)
{
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		if (script.stalled & NODE(i))
			script.g->peer[i].sync_ns = UINT64_MAX;
	}
	step(script.g);
	if (script.invariant)
		script.invariant();
}

#define WAIT_UNTIL(condition)                                             \
	for (uint64_t limit_ = script.g->now_ns + WAIT_MAX_NS;;) {        \
		if (condition)                                            \
			break;                                            \
		if (script.g->now_ns > limit_)                            \
			fail_msg("timed out waiting for %s", #condition); \
		script_step();                                            \
	}

static inline void on_alarm(void *ctx)
{
}

/* Let exactly this much time pass. */
static inline void pass(uint64_t ns)
{
	struct peer *p = script.g->peer;

	while (!p->node)
		p++;
	script.alarm.fire = on_alarm;
	test_timer_set(&p->env, &script.alarm, ns);
	while (env_timer_armed(&script.alarm))
		script_step();
}

static inline int script_setup(void **state)
{
	const char *seed = getenv("XOS_SEED");

	script = (struct script){ .g = grid_new(seed ? strtoull(seed, NULL, 0) : 1) };
	script.g->lost = script_lost;
	return 0;
}

static inline int script_teardown(void **state)
{
	deliver_delayed();
	grid_free(script.g);
	return 0;
}

#define SCENARIO(test) cmocka_unit_test_setup_teardown(test, script_setup, script_teardown)

/* --- nodes ----------------------------------------------------------------------- */

/* Start @n nodes one after the other, and wait until all leases and owners are known. */
static inline void start(uint32_t n)
{
	uint32_t first = script.g->replicas ? script.g->replicas : 3;

	boot_settled(script.g, first);
	for (uint32_t i = first; i < n; i++) {
		boot(script.g, i);
		settle(script.g, i + 1);
	}
	pass(5 * ENV_SEC);
}

static inline struct node *node_at(uint32_t i)
{
	return script.g->peer[i].node;
}

static inline struct ring_view view_of(uint32_t i)
{
	struct ring_view view;

	node_view(node_at(i), &view);
	return view;
}

static inline uint8_t class_of(uint32_t i)
{
	return view_of(i).arc.class;
}

static inline bool serves(uint32_t i, uint8_t class, const char *key)
{
	return node_at(i) && node_serves(node_at(i), class, bytes_str(key));
}

/* Power loss: what was not synced is gone. */
static inline void restart(uint32_t i)
{
	crash(script.g, i, 0);
	script.stalled &= ~NODE(i);
	boot(script.g, i);
	if (script.invariant)
		script.invariant();
}

/* Send a message in the name of node @from. A txn-ask goes as an entry of a batch. */
static inline void inject(uint32_t from, uint32_t to, const struct wire_msg *type, const void *m)
{
	struct letter like = {
		.due_ns = script.g->now_ns + DELAY_NS, .from = from, .to = to, .channel = ENV_STREAM
	};
	struct letter *l = letter_encode(&like, type, 0, m);
	struct wire_txn_ask ask;

	if (!wire_txn_ask_decode(letter_bytes(l), &ask)) {
		l->kind = ENTRY_ASK;
		l->requests.grid = ask.grid;
	}
	letter_queue(script.g, l);
}

/* The record of a key in the store of a node; valid until the next call. */
static inline struct wire_dht_stored record_at(uint32_t i, const char *key)
{
	static uint8_t mem[PAGE_RECORD_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	struct wire_dht_stored record = { 0 };
	uint8_t at[PAGE_KEY_MAX];

	if (!store_get(store_mem_store(script.g->peer[i].disk),
		       page_key(class_of(i), bytes_str(key), at), &b))
		assert_int_equal(wire_set_decode(&wire_dht_stored_set, buf_bytes(&b), &record), 0);
	return record;
}

static inline bool stores(uint32_t i, const char *key, const char *value)
{
	struct wire_dht_stored record = record_at(i, key);

	return record.has_value && bytes_eq(record.value, bytes_str(value));
}

/* --- clients --------------------------------------------------------------------- */

static inline void op_start(struct asked *a, uint32_t via, enum dht_kind kind, const char *key,
			    const char *value)
{
	*a = (struct asked){ .op = { .done = on_done, .ctx = a, .kind = kind } };
	a->op.key = bytes_str(key);
	if (value)
		a->op.value = bytes_str(value);
	assert_int_equal(node_op(node_at(via), &a->op), 0);
}

static inline struct asked op_run(uint32_t via, enum dht_kind kind, const char *key,
				  const char *value)
{
	struct asked a;

	op_start(&a, via, kind, key, value);
	WAIT_UNTIL(a.done);
	return a;
}

/* Return as soon as the write is acknowledged. */
static inline void put(uint32_t via, const char *key, const char *value)
{
	assert_int_equal(op_run(via, DHT_PUT, key, value).op.status, 0);
}

/* Return when the decision has reached the replicas that it can reach. */
static inline void put_settled(uint32_t via, const char *key, const char *value)
{
	put(via, key, value);
	pass(50 * ENV_MS);
}

static inline void assert_reads(uint32_t via, const char *key, const char *value)
{
	struct asked a = op_run(via, DHT_GET, key, NULL);

	assert_int_equal(a.op.status, 0);
	assert_string_equal(a.value, value);
}

/* Replaces &store_ops.submit to simulate a full disk. */
static inline int full_submit(struct store *store, const struct store_op *ops, uint32_t n,
			      struct store_ticket *ticket)
{
	return -ENOSPC;
}

#endif
