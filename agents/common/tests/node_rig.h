/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Whole nodes in virtual time, for tests: a few of them, no faults but those that a test asks for. */
#ifndef _XOS_XOSD_NODE_RIG_H
#define _XOS_XOSD_NODE_RIG_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/rng.h>
#include <common/tests/test_env.h>
#include <overlay/ring/transfer/page.h>
#include <common/tests/store_mem.h>
#include <common/wire/generated/dht.h>
#include <common/wire/generated/overlay.h>
#include <common/wire/generated/txn.h>
#include <node/node.h>
#include <common/tests/letter.h>

#ifndef NODES_MAX
#define NODES_MAX 6
#endif
#define TIMERS_MAX 4096
#define DELAY_NS   (200 * 1000ULL)
#define SYNC_NS	   (1 * ENV_MS)

struct grid;

struct peer {
	union {
		struct env env;
		struct test_env test;
	};
	struct grid *grid;
	uint32_t index;
	struct node *node;
	void *memory;
	struct store_mem *disk;
	uint64_t sync_ns;
	/* No further sync begins. */
	bool disk_hangs;
	/* How far its wall clock is ahead. */
	uint64_t ahead_ns;
	/* How long it has stood still, and its clocks with it. */
	uint64_t frozen_ns;
	/* Added to the delay of each message to or from it. */
	uint64_t distance_ns;
	/* Time that a byte takes on each of its streams, and when these have sent what is queued. */
	uint64_t byte_ns;
	uint64_t drained_ns[NODES_MAX];
	struct timers timers;
	struct timers_entry heap[TIMERS_MAX + 1];
};

/* A crash that waits for its moment: the @left-th message of @type, to or from @victim. */
struct trap {
	uint16_t type;
	uint32_t victim;
	bool after;
	uint32_t keep;
	bool sprung;
};

struct grid {
	uint64_t now_ns;
	struct rng rng;
	struct letter *letters;
	struct trap trap;
	/* Does the network lose this message or entry (letter.h)? It may change it. May be NULL. */
	bool (*lost)(const struct letter *l);
	/* A bit for each node to which stream messages fail at once. */
	uint64_t unconnected;
	/* Difference between neighbours that is made up for. */
	uint32_t balance_min;
	/* Items that a request a second weighs. */
	uint32_t balance_load;
	/* Operations that a node has room for; 0: 8. */
	uint32_t ops_max;
	/* Replica classes; 0: 3. */
	uint8_t replicas;
	/* Changes the configuration of a node before it starts; may be NULL. */
	void (*configure)(struct node_config *cfg, uint32_t i);
	struct peer peer[NODES_MAX];
};

static inline struct xos_addr addr_of(uint32_t index)
{
	struct xos_addr a = { .ip = { 0xfd }, .port = 7400 };

	a.ip[15] = (uint8_t)(index + 1);
	return a;
}

static inline struct peer *peer_of(struct env *env)
{
	return (struct peer *)env;
}

static inline uint64_t test_now(struct env *env)
{
	return peer_of(env)->grid->now_ns - peer_of(env)->frozen_ns;
}

static inline uint64_t test_wall(struct env *env)
{
	return test_now(env) + peer_of(env)->ahead_ns;
}

static inline void letter_queue(struct grid *g, struct letter *l)
{
	struct letter **at = &g->letters;

	while (*at && (*at)->due_ns <= l->due_ns)
		at = &(*at)->next;
	l->next = *at;
	*at = l;
}

static inline int test_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
			    struct bytes msg)
{
	struct grid *g = peer_of(env)->grid;
	struct letter *l;

	if (channel == ENV_STREAM && g->unconnected >> (to->ip[15] - 1) & 1)
		return -EHOSTUNREACH;
	l = malloc(sizeof(*l) + msg.len);
	assert_non_null(l);
	assert_true(msg.len <= (channel == ENV_DGRAM ? ENV_DGRAM_MSG_MAX : ENV_STREAM_MSG_MAX));
	assert_true(to->ip[15] >= 1 && to->ip[15] <= NODES_MAX);
	*l = (struct letter){ .due_ns = g->now_ns + DELAY_NS, .channel = channel, .len = msg.len };
	l->from = peer_of(env)->index;
	l->to = to->ip[15] - 1u;
	if (channel == ENV_STREAM && peer_of(env)->byte_ns) {
		uint64_t *drained_ns = &peer_of(env)->drained_ns[l->to];

		*drained_ns = max_u64(*drained_ns, l->due_ns) + msg.len * peer_of(env)->byte_ns;
		l->due_ns = *drained_ns;
	}
	l->due_ns += g->peer[l->from].distance_ns + g->peer[l->to].distance_ns;
	memcpy(l->data, msg.data, msg.len);
	letter_queue(g, l);
	return 0;
}

static inline void on_wakeup(void *ctx)
{
	struct peer *p = ctx;

	if (!p->disk_hangs)
		p->sync_ns = p->grid->now_ns + SYNC_NS;
}

static inline void boot(struct grid *g, uint32_t i)
{
	struct node_config cfg = { .addr = addr_of(i), .grid = "test" };
	struct peer *p = &g->peer[i];
	struct store_mem_config disk = { .wakeup = on_wakeup, .ctx = p };
	struct arena arena;
	size_t size;

	assert_null(p->node);
	snprintf(cfg.machine, sizeof(cfg.machine), "m%u", i);
	cfg.create = i == 0;
	cfg.replicas = g->replicas ? g->replicas : 3;
	cfg.chunk_max = 256;
	cfg.balance_min = g->balance_min;
	cfg.balance_load = g->balance_load;
	cfg.ops_max = g->ops_max ? g->ops_max : 8;
	cfg.seeds_n = 1;
	cfg.seeds[0] = addr_of(0);
	if (g->configure)
		g->configure(&cfg, i);
	if (!p->disk)
		p->disk = store_mem_create(&disk);
	test_env_init(&p->test, &g->now_ns, &p->timers, &g->rng);
	p->test.ops.now = test_now;
	p->test.ops.wall = test_wall;
	p->test.ops.send = test_send;
	p->grid = g;
	p->index = i;
	p->sync_ns = UINT64_MAX;
	timers_init(&p->timers, p->heap, TIMERS_MAX);
	size = node_arena_size(&cfg);
	p->memory = calloc(1, size);
	arena_init(&arena, p->memory, size);
	assert_int_equal(node_init(&arena, &p->env, store_mem_store(p->disk), &cfg, &p->node), 0);
	assert_int_equal(node_start(p->node), 0);
}

static inline void crash(struct grid *g, uint32_t i, uint32_t keep)
{
	struct peer *p = &g->peer[i];

	assert_non_null(p->node);
	store_mem_crash(p->disk, keep);
	free(p->memory);
	p->memory = NULL;
	p->node = NULL;
	p->sync_ns = UINT64_MAX;
}

static inline bool trapped(struct grid *g, const struct letter *l)
{
	struct wire_header h;

	return g->trap.type && !g->trap.sprung && g->peer[g->trap.victim].node &&
	       (l->from == g->trap.victim || l->to == g->trap.victim) &&
	       !wire_header_decode(bytes_of(l->data, l->len), &h) && h.type == g->trap.type;
}

static inline void receive(struct grid *g, struct letter *l)
{
	struct env_peer from = { .addr = addr_of(l->from), .id = *node_id(g->peer[l->from].node) };
	struct letter *packed = l->kind ? letter_pack(l) : NULL;

	node_recv(g->peer[l->to].node, &from, l->channel, letter_bytes(packed ?: l));
	free(packed);
}

/* A batch arrives as it was sent, unless the filter drops or changes one of its @parts. */
static inline void receive_filtered(struct grid *g, struct letter *l, struct letter *parts)
{
	bool whole = parts || !g->lost || !g->lost(l);

	for (struct letter *p = parts; p && g->lost; p = p->next) {
		uint8_t header[WIRE_HEADER_LEN];

		memcpy(header, p->data, sizeof(header));
		if (g->lost(p))
			p->len = 0;
		whole &= p->len && !memcmp(header, p->data, sizeof(header));
	}
	if (whole)
		receive(g, l);
	for (struct letter *p = parts; p && !whole; p = p->next) {
		if (p->len)
			receive(g, p);
	}
}

static inline void deliver(struct grid *g, struct letter *l)
{
	struct letter *parts = g->lost || g->trap.type ? letter_split(l) : NULL;
	bool trap = trapped(g, l);

	for (struct letter *p = parts; p; p = p->next)
		trap |= trapped(g, p);
	if (trap && !g->trap.after)
		crash(g, g->trap.victim, g->trap.keep);
	if (g->peer[l->to].node && g->peer[l->from].node)
		receive_filtered(g, l, parts);
	if (trap && g->trap.after)
		crash(g, g->trap.victim, g->trap.keep);
	g->trap.sprung |= trap;
	for (l->next = parts; l; l = parts) {
		parts = l->next;
		free(l);
	}
}

/* Let the next thing happen. */
static inline void step(struct grid *g)
{
	uint64_t due = g->letters ? g->letters->due_ns : UINT64_MAX;
	struct peer *who = NULL;
	struct env_timer *timer;
	struct letter *l;

	for (uint32_t i = 0; i < NODES_MAX; i++) {
		struct peer *p = &g->peer[i];
		uint64_t t = p->node ? timers_next(&p->timers) : UINT64_MAX;

		if (p->node && p->sync_ns < t)
			t = p->sync_ns;
		if (t < due) {
			due = t;
			who = p;
		}
	}
	assert_true(due < UINT64_MAX);
	if (due > g->now_ns)
		g->now_ns = due;
	if (!who) {
		l = g->letters;
		g->letters = l->next;
		deliver(g, l);
	} else if (who->sync_ns <= g->now_ns) {
		who->sync_ns = UINT64_MAX;
		/* What a ticket's end submits before the last one's wakes nobody. */
		if (store_mem_sync(who->disk, STORE_MEM_ALL))
			who->sync_ns = g->now_ns + SYNC_NS;
	} else {
		timer = timers_pop(&who->timers, g->now_ns);
		if (timer)
			timer->fire(timer->ctx);
	}
}

static inline void run(struct grid *g, uint64_t ns)
{
	uint64_t end = g->now_ns + ns;

	while (g->now_ns < end)
		step(g);
}

struct walked {
	struct ring_walk walk;
	bool done;
	uint32_t members;
	uint32_t serving;
	uint32_t class[RING_CLASSES_MAX];
	uint32_t racks[RING_CLASSES_MAX];
	uint64_t least;
	uint64_t most;
	uint64_t size;
	uint64_t largest;
	uint64_t requests;
	uint64_t busiest;
};

static inline void on_member(struct ring_walk *walk, const struct ring_member *m)
{
	struct walked *w = walk->ctx;

	w->members++;
	w->class[m->arc.class]++;
	/* Of one that does not answer it is not known. */
	if (m->rack[0])
		w->racks[m->arc.class] |= 1u << (m->rack[1] - '0');
	w->size += m->size;
	w->largest = m->size > w->largest ? m->size : w->largest;
	w->requests += m->requests;
	w->busiest = m->requests > w->busiest ? m->requests : w->busiest;
	w->most = m->items > w->most ? m->items : w->most;
	w->least = w->members == 1 || m->items < w->least ? m->items : w->least;
}

static inline void on_walked(struct ring_walk *walk)
{
	struct walked *w = walk->ctx;

	w->done = true;
}

static inline struct walked walk(struct grid *g, uint32_t i)
{
	struct walked w = { .walk = { .member = on_member, .done = on_walked } };

	w.walk.ctx = &w;
	assert_int_equal(node_walk(g->peer[i].node, &w.walk), 0);
	while (!w.done)
		step(g);
	return w;
}

/* Run until a walk shows @n nodes whose arcs tile the ring. */
static inline void settle(struct grid *g, uint32_t n)
{
	for (int i = 0; i < 600; i++) {
		struct walked w;

		run(g, 100 * ENV_MS);
		w = walk(g, 0);
		for (uint32_t k = 0; k < NODES_MAX; k++)
			w.serving += g->peer[k].node && node_serving(g->peer[k].node);
		if (!w.walk.status && w.walk.complete && w.walk.count == n && w.serving == n)
			return;
	}
	fail_msg("the ring does not settle at %u nodes", n);
}

/* Start the first @n nodes, and wait until they are a grid. */
static inline void boot_settled(struct grid *g, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++)
		boot(g, i);
	settle(g, n);
}

struct asked {
	struct dht_op op;
	bool done;
	char value[64];
	uint32_t items;
	char last[64];
};

static inline void on_done(struct dht_op *op)
{
	struct asked *a = op->ctx;
	struct dht_item item;
	size_t pos = 0;

	a->done = true;
	if (op->kind == DHT_GET && !op->status && op->value.len < sizeof(a->value))
		memcpy(a->value, op->value.data, op->value.len);
	while (op->kind == DHT_RANGE && !op->status && dht_op_item(op, &pos, &item)) {
		char key[64] = { 0 };

		memcpy(key, item.key.data, item.key.len);
		assert_true(strcmp(key, a->last) > 0);
		memcpy(a->last, key, sizeof(key));
		snprintf(a->value, sizeof(a->value), "%.*s", (int)item.value.len,
			 item.value.len ? (const char *)item.value.data : "");
		a->items++;
	}
}

static inline struct asked ask_op(struct grid *g, uint32_t i, struct dht_op op)
{
	struct asked a = { .op = op };

	a.op.done = on_done;
	a.op.ctx = &a;
	assert_int_equal(node_op(g->peer[i].node, &a.op), 0);
	assert_false(a.done);
	while (!a.done)
		step(g);
	return a;
}

static inline struct asked ask(struct grid *g, uint32_t i, enum dht_kind kind, const char *key,
			       const char *value)
{
	return ask_op(g, i,
		      (struct dht_op){ .kind = kind,
				       .key = bytes_str(key),
				       .value = value ? bytes_str(value) : bytes_of(NULL, 0) });
}

static inline void key_name(char *out, size_t size, uint32_t i)
{
	snprintf(out, size, "%c-key-%02u", 'a' + i % 26, i);
}

static inline void fill(struct grid *g, uint32_t n)
{
	char key[32], value[32];

	for (uint32_t i = 0; i < n; i++) {
		key_name(key, sizeof(key), i);
		snprintf(value, sizeof(value), "value-%u", i);
		assert_int_equal(ask(g, i % 3, DHT_PUT, key, value).op.status, 0);
	}
}

static inline void check_all(struct grid *g, uint32_t via, uint32_t n)
{
	char key[32], value[32];
	struct asked a;

	for (uint32_t i = 0; i < n; i++) {
		key_name(key, sizeof(key), i);
		snprintf(value, sizeof(value), "value-%u", i);
		a = ask(g, via, DHT_GET, key, NULL);
		assert_int_equal(a.op.status, 0);
		assert_string_equal(a.value, value);
	}
	a = ask(g, via, DHT_RANGE, "", NULL);
	assert_int_equal(a.op.status, 0);
	assert_int_equal(a.items, n);
	assert_false(a.op.more);
}

static inline struct grid *grid_new(uint64_t seed)
{
	struct grid *g = calloc(1, sizeof(*g));

	assert_non_null(g);
	g->now_ns = ENV_SEC;
	rng_seed(&g->rng, seed);
	return g;
}

static inline void grid_free(struct grid *g)
{
	while (g->letters) {
		struct letter *l = g->letters;

		g->letters = l->next;
		free(l);
	}
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		if (g->peer[i].node)
			crash(g, i, 0);
		store_mem_destroy(g->peer[i].disk);
	}
	free(g);
}

#endif
