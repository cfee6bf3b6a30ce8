// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xos-cost: what one operation costs a grid, in things that can be counted: messages, bytes,
 * syncs; and, when valgrind counts them, instructions. The grid is simulated without faults, so that the same
 * build gives the same figures whatever else the host does.
 *
 *	xos-cost NODES put|get|add|gap|grow|words|full|pset|pget OPERATIONS [SEED]
 *
 * What the nodes say to each other all the time is measured first, and taken off. With "gap" the
 * last node stops without a word, and clients of the others write a few keys: longest_ms is the longest
 * time that a write takes, in virtual time. "grow" is "put" on a grid that has got its keys when it had
 * three nodes, and has balanced them since. "words" is "put" of keys that begin with a letter, where the borders
 * of a grid lie that has grown without keys: for thousands of nodes, which take long to balance.
 * "full" is "words" at saturation: nodes have the default limits, and more clients than these admit at once.
 * "pset" and "pget" are pipelines of 64 Redis clients at the first node, and each command is an operation.
 * hops are the questions of a search for an owner; load is
 * the messages that the busiest node gets, over the mean.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#if __has_include(<valgrind/callgrind.h>)
#include <valgrind/callgrind.h>
#else
#define CALLGRIND_START_INSTRUMENTATION
#endif

#include <common/base/assert.h>
#include <kv/api/txn.h>

#include "checkers/check.h"
#include "machine.h"
#include "net.h"
#include "pipeline.h"

/* Clients for each node: they share its syncs. */
#define WORKERS	     8
#define WORKERS_FULL 256
/* Keys for each of them, all over the ring: two seldom meet. */
#define KEYS	     1000
/* With "gap" they shall meet. */
#define KEYS_GAP     30
/* With "grow" all are written beforehand. */
#define KEYS_GROW    32
/* It is balanced when no border has moved for so long; that is waited for so many times. */
#define REST_NS	     (10 * ENV_SEC)
#define RESTS_MAX    100
/* Redis clients, and the keys of each, which are all written beforehand. */
#define PIPELINES     64
#define KEYS_PIPELINE 512
#define VALUE_LEN    100
/* Time to measure the nodes in that do nothing for clients. */
#define IDLE_NS	     (20 * ENV_SEC)

static const char *const kinds[] = { "put",   "get",  "add",  "gap", "grow",
				     "words", "full", "pset", "pget" };
enum kind { PUT, GET, ADD, GAP, GROW, WORDS, FULL, PSET, PGET, KINDS };

/**
 * struct load - clients that work one after the other, each with one operation at a time
 * @sim: grid
 * @kind: what they do
 * @keys: how many they draw from
 * @filling: each key in turn
 * @left: operations to begin
 * @busy: under way
 * @longest_ns: longest time that an operation took
 * @engine: the Redis front end of the first node
 * @workers: number of clients
 * @worker: the clients
 */
struct load {
	struct sim *sim;
	enum kind kind;
	uint64_t keys;
	bool filling;
	uint64_t left;
	uint32_t busy;
	uint64_t longest_ns;
	struct redis_engine engine;
	uint32_t workers;
	struct worker {
		struct load *load;
		struct machine *machine;
		uint64_t since_ns;
		struct pipeline pipeline;
		struct dht_op op;
		struct txn_run run;
		struct txn_step step;
		uint8_t key[sizeof(uint64_t) + 1];
		uint8_t value[VALUE_LEN];
	} worker[];
};

/* What has been counted so far. */
struct count {
	uint64_t messages;
	uint64_t bytes;
	uint64_t syncs;
	uint64_t ns;
};

static void work(void *ctx, uint64_t arg);

static void worked(struct worker *w, int status)
{
	uint64_t took = w->load->sim->now_ns - w->since_ns;

	if (status && status != -ENOENT) {
		fprintf(stderr, "xos-cost: an operation failed: %s\n", strerror(-status));
		exit(1);
	}
	w->load->busy--;
	if (took > w->load->longest_ns)
		w->load->longest_ns = took;
	/* A callback must not call the node. */
	sim_after(w->load->sim, 1, work, w, 0);
}

static void op_done(struct dht_op *op)
{
	worked(op->ctx, op->status);
}

static void run_done(struct txn_run *run)
{
	worked(run->ctx, run->status);
}

static void pipeline_done(void *w)
{
	worked(w, 0);
}

static bool is_pipelined(enum kind kind)
{
	return kind == PSET || kind == PGET;
}

/* Count one more operation as begun. Return: the number of its key. */
static uint64_t take_key(struct load *l)
{
	l->left -= l->left > 0;
	return l->filling ? l->left : rng_below(&l->sim->rng, l->keys);
}

static void begin_pipeline(struct worker *w)
{
	uint64_t keys[PIPELINE_DEPTH];

	for (uint32_t i = 0; i < PIPELINE_DEPTH; i++)
		keys[i] = take_key(w->load);
	pipeline_send(&w->pipeline, w->load->filling || w->load->kind == PSET, keys);
}

static int begin_on(struct worker *w, struct bytes key)
{
	bool put = w->load->kind != GET;

	if (w->load->kind == ADD) {
		w->step = (struct txn_step){ .kind = TXN_ADD, .key = key, .number = 1 };
		w->run = (struct txn_run){ .done = run_done,
					   .ctx = w,
					   .steps = &w->step,
					   .steps_n = 1,
					   .options.timeout_ns = 10 * ENV_SEC };
		return txn_run_start(node_txns(w->machine->node), &w->run);
	}
	w->op = (struct dht_op){ .kind = put ? DHT_PUT : DHT_GET,
				 .key = key,
				 .value = bytes_of(w->value, put ? VALUE_LEN : 0),
				 .done = op_done,
				 .ctx = w,
				 .timeout_ns = 10 * ENV_SEC };
	return node_op(w->machine->node, &w->op);
}

static int begin(struct worker *w)
{
	struct load *l = w->load;
	uint64_t key = take_key(l) * 0x9e3779b97f4a7c15ULL;

	memcpy(w->key, &key, sizeof(key));
	if (l->kind == WORDS || l->kind == FULL)
		w->key[0] = (uint8_t)('a' + key % 26);
	/* Numbers apart from texts. */
	w->key[sizeof(key)] = l->kind == ADD;
	return begin_on(w, bytes_of(w->key, sizeof(w->key)));
}

static void work(void *ctx, uint64_t arg)
{
	struct worker *w = ctx;
	struct load *l = w->load;
	int err = 0;

	if (!l->left)
		return;
	l->busy++;
	w->since_ns = l->sim->now_ns;
	machine_enter(w->machine);
	if (is_pipelined(l->kind))
		begin_pipeline(w);
	else
		err = begin(w);
	machine_leave(w->machine);
	if (err)
		worked(w, err);
}

static struct count count_of(const struct sim *s)
{
	return (struct count){ .messages = s->stats.messages + s->stats.datagrams,
			       .bytes = s->stats.bytes,
			       .syncs = s->stats.syncs,
			       .ns = s->now_ns };
}

static void stop_if_failed(const struct sim *s)
{
	if (!s->failed)
		return;
	fprintf(stderr, "xos-cost: %s: %s\n", s->checker, s->reason);
	exit(1);
}

static void work_all(struct load *l, uint64_t operations)
{
	l->left = operations;
	for (uint32_t i = 0; i < l->workers; i++)
		sim_after(l->sim, 1 + i, work, &l->worker[i], 0);
	do {
		sim_step(l->sim);
		stop_if_failed(l->sim);
	} while (l->left || l->busy);
}

/* Valgrind counts what happens in here. */
__attribute__((noipa)) static void xos_cost_measured(struct load *l, uint64_t operations)
{
	work_all(l, operations);
}

static struct sim *grid(uint32_t nodes, enum kind kind)
{
	struct sim *s = malloc(sizeof(*s));
	struct plan plan;

	xassert(s);
	plan_draw(1, nodes, &plan);
	plan_calm(&plan);
	/* With this one no machine begins as the previous release; see machine_boot(). */
	plan.seed = 2;
	plan.replicas = nodes < 3 ? nodes : 3;
	plan.work = (struct plan_work){ .clients = 0, .keys = 1, .value_max = 8 };
	plan.net = (struct plan_net){ .latency_us = 100,
				      .jitter_us = 10,
				      .stream_patience_ms = 10000,
				      .stream_queue_max = 1024 };
	plan.node.sync_us = 1000;
	plan.node.sync_jitter_us = 0;
	plan.node.drift_ppm = 0;
	plan.lease_ms = 2000;
	plan.no_modules = true;
	plan.node.balance_min = kind == GROW ? 8 : 0;
	plan.node.balance_load = 0;
	/* As in xosd, the keys of the pipelines fit the table of recent changes. */
	plan.node.move_bytes = is_pipelined(kind) ? 1 << 28 : 1 << 20;
	plan.node.ops_max = kind >= FULL ? 0 : PLAN_OPS_SMALL;
	sim_init(s, &plan, false);
	s->unchecked = kind == GROW || kind >= FULL;
	return s;
}

static void boot(struct sim *s, uint32_t from, uint32_t to)
{
	for (uint32_t i = from; i < to; i++) {
		machine_boot(&s->machines[i]);
		sim_run_until(s, s->now_ns + 200 * ENV_MS);
	}
}

static void wait_complete(struct sim *s)
{
	char why[SIM_REASON_MAX] = "";

	for (int i = 0; i < 600 && !check_ring(s, why); i++)
		sim_run_until(s, s->now_ns + ENV_SEC);
	stop_if_failed(s);
	if (!check_ring(s, why)) {
		fprintf(stderr, "xos-cost: the ring is not complete: %s\n", why);
		exit(1);
	}
}

static double each(uint64_t before, uint64_t after, double idle, uint64_t operations)
{
	return ((double)(after - before) - idle) / (double)operations;
}

/* The last node has clients only when it goes on. */
static void load_setup(struct load *l, uint32_t nodes)
{
	uint32_t served = l->kind == GAP && nodes > 1 ? nodes - 1 : nodes;

	l->workers = served * (l->kind == FULL ? WORKERS_FULL : WORKERS);
	if (l->kind != GROW)
		l->keys = (uint64_t)l->workers * (l->kind == GAP ? KEYS_GAP : KEYS);
	for (uint32_t i = 0; i < l->workers; i++) {
		l->worker[i].load = l;
		l->worker[i].machine = &l->sim->machines[i % served];
	}
}

static void pipelines_setup(struct load *l)
{
	struct machine *m = l->sim->machines;

	l->workers = PIPELINES;
	l->keys = (uint64_t)PIPELINES * KEYS_PIPELINE;
	machine_enter(m);
	pipeline_engine_start(&l->engine, m);
	for (struct worker *w = l->worker; w < l->worker + l->workers; w++) {
		*w = (struct worker){ .load = l, .machine = m, .pipeline = { pipeline_done, w } };
		pipeline_connect(&w->pipeline, &l->engine);
	}
	machine_leave(m);
	l->filling = true;
	work_all(l, l->keys);
	l->filling = false;
	sim_run_until(l->sim, l->sim->now_ns + ENV_SEC);
}

static void pipelines_end(struct load *l)
{
	l->sim->machines->mute = true;
	for (uint32_t i = 0; i < l->workers; i++)
		redis_client_free(l->worker[i].pipeline.conn);
	redis_engine_stop(&l->engine);
}

/* A counter of each node. */
struct tally {
	const char *name;
	uint32_t n;
	uint64_t v[PLAN_NODES_MAX];
};

static void tally_visit(void *ctx, const char *name, const char *help, uint64_t value)
{
	struct tally *t = ctx;

	if (strcmp(name, t->name))
		return;
	t->v[t->n] = value - t->v[t->n];
	t->n++;
}

/* The second time @t has what was counted since the first. Return: the sum. */
static double tally_take(const struct sim *s, struct tally *t, uint64_t *most)
{
	uint64_t sum = 0;

	t->n = 0;
	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		node_counters(s->machines[i].node, &(struct counter_sink){ tally_visit, t });
		sum += t->v[i];
		if (most && t->v[i] > *most)
			*most = t->v[i];
	}
	xassert(t->n == s->plan.nodes);
	return (double)sum;
}

static void wait_balanced(struct sim *s)
{
	for (int i = 0; i < RESTS_MAX; i++) {
		struct tally moved = { .name = "ring_items_taken" };

		tally_take(s, &moved, NULL);
		sim_run_until(s, s->now_ns + REST_NS);
		if (!tally_take(s, &moved, NULL))
			return;
	}
}

/* Nodes join a grid that has keys, as they do in life: so borders lie where the keys are. */
static void grow(struct load *l, uint32_t nodes)
{
	uint32_t first = l->sim->plan.replicas;

	l->keys = (uint64_t)nodes * WORKERS * KEYS_GROW;
	boot(l->sim, 0, first);
	sim_run_until(l->sim, l->sim->now_ns + 5 * ENV_SEC);
	load_setup(l, first);
	l->filling = true;
	work_all(l, l->keys);
	l->filling = false;
	boot(l->sim, first, nodes);
	wait_balanced(l->sim);
}

/* Until each node knows the owners of most keys. Return: questions of a search for one. */
static double warm_up(struct load *l, uint64_t operations)
{
	struct tally routes = { .name = "ring_routes" }, hops = { .name = "ring_route_hops" };

	tally_take(l->sim, &routes, NULL);
	tally_take(l->sim, &hops, NULL);
	work_all(l, operations);
	return tally_take(l->sim, &hops, NULL) / (tally_take(l->sim, &routes, NULL) ?: 1);
}

static void measure(struct load *l, uint64_t operations)
{
	double hops = warm_up(l, operations), share, mean;
	struct tally received = { .name = "node_received" }, slow = { .name = "txn_second_rounds" };
	struct count idle = count_of(l->sim), from, to;
	uint32_t nodes = l->sim->plan.nodes;
	uint64_t most = 0;

	/* After a long pause the grid would not be saturated. */
	sim_run_until(l->sim, l->sim->now_ns + (l->kind >= FULL ? 1000 : IDLE_NS));
	from = count_of(l->sim);
	l->sim->unchecked = true;
	idle = (struct count){ .messages = from.messages - idle.messages,
			       .bytes = from.bytes - idle.bytes,
			       .syncs = from.syncs - idle.syncs };
	if (l->kind == GAP)
		l->sim->machines[nodes - 1].paused_until_ns = UINT64_MAX;
	l->longest_ns = 0;
	tally_take(l->sim, &received, NULL);
	tally_take(l->sim, &slow, NULL);
	CALLGRIND_START_INSTRUMENTATION;
	xos_cost_measured(l, operations);
	mean = tally_take(l->sim, &received, &most) / nodes;
	to = count_of(l->sim);
	share = (double)(to.ns - from.ns) / IDLE_NS;
	printf("{\"nodes\": %u, \"operation\": \"%s\", \"messages\": %.2f, \"bytes\": %.0f,"
	       " \"syncs\": %.2f, \"hops\": %.2f, \"load\": %.2f, \"longest_ms\": %llu,"
	       " \"second_rounds\": %.2f}\n",
	       nodes, kinds[l->kind],
	       each(from.messages, to.messages, (double)idle.messages * share, operations),
	       each(from.bytes, to.bytes, (double)idle.bytes * share, operations),
	       each(from.syncs, to.syncs, (double)idle.syncs * share, operations), hops,
	       (double)most / mean, (unsigned long long)(l->longest_ns / ENV_MS),
	       tally_take(l->sim, &slow, NULL) / (double)operations);
}

int main(int argc, char **argv)
{
	uint64_t operations;
	struct load *load;
	uint32_t nodes;

	nodes = argc >= 4 ? (uint32_t)strtoul(argv[1], NULL, 10) : 0;
	operations = argc >= 4 ? strtoul(argv[3], NULL, 10) : 0;
	load = calloc(1, sizeof(*load) + nodes * WORKERS_FULL * sizeof(load->worker[0]));
	xassert(load);
	while (argc >= 4 && load->kind < KINDS && strcmp(argv[2], kinds[load->kind]))
		load->kind++;
	if (!nodes || nodes > PLAN_NODES_MAX || !operations || load->kind == KINDS) {
		fprintf(stderr,
			"usage: xos-cost NODES put|get|add|gap|grow|words|full|pset|pget OPERATIONS [SEED]\n");
		return 2;
	}
	load->sim = grid(nodes, load->kind);
	if (argc > 4)
		rng_seed(&load->sim->rng, strtoull(argv[4], NULL, 10));
	if (load->kind == GROW)
		grow(load, nodes);
	else
		boot(load->sim, 0, nodes);
	wait_complete(load->sim);
	if (is_pipelined(load->kind))
		pipelines_setup(load);
	else
		load_setup(load, nodes);
	measure(load, operations);
	if (is_pipelined(load->kind))
		pipelines_end(load);
	sim_exit(load->sim);
	free(load->sim);
	free(load);
	return 0;
}
