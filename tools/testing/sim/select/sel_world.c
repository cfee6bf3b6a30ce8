// SPDX-License-Identifier: GPL-2.0-or-later
#include "sel.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/siphash.h>
#include <common/tests/test_msg.h>
#include <select/routing/tests/invariants.h>

#include "chance.h"
#include "checkers/cores.h"

#define DELAY_NS     (2 * ENV_MS)
#define STEP_NS	     (300 * ENV_MS)
/* Longer than any query may take. */
#define STEPS_MAX    100
#define NEAR_SMALL   8
#define SURVEY_NODES 8
#define SURVEY_EVERY 4
#define SURVEY_SIZE  64

static void arrive(const struct test_msg *m)
{
	const struct sel_node *from = m->from, *to = m->to;
	struct sel_world *w = to->w;

	w->hash = (w->hash ^ m->bytes.len ^ w->now_ns) * 0x9e3779b97f4a7c15ULL;
	if (!to->dead && !from->dead)
		select_recv(to->s, &from->self, m->bytes);
	if (!to->dead && check_cores_due(w->hash))
		select_check(to->s);
}

static int sel_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
		    struct bytes msg)
{
	struct sel_node *from = caa_container_of(env, struct sel_node, env);
	struct sel_world *w = from->w;
	uint64_t far_ns = wan_delay_ns(&w->wan, from->self.addr.port, to->port, w->now_ns);

	xassert(to->port < w->size);
	if (far_ns)
		rtt_table_add(&w->rtts, to, w->now_ns - 2 * far_ns, w->now_ns);
	far_ns = wan_lossy_ns(&w->wan, &w->rng, far_ns, channel == ENV_STREAM, msg.len);
	if (far_ns == WAN_LOST)
		return 0;
	if (w->parted && (from - w->node) % 2 != to->port % 2)
		return 0;
	if (channel == ENV_DGRAM && chance_hit(&w->rng, w->loss_ppm))
		return 0;
	test_msg_post(&w->timers, test_msg_new(from, &w->node[to->port], channel, msg),
		      w->now_ns + far_ns + DELAY_NS + rng_below(&w->rng, DELAY_NS), arrive);
	return 0;
}

void sel_pass(struct sel_world *w, uint64_t ns)
{
	timers_pass(&w->timers, &w->now_ns, ns);
}

void sel_fail(struct sel_world *w, const char *checker, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	run_fail(w->out, checker, fmt, args);
	va_end(args);
}

/* The first node founds the grid; the others join through one that was before them. */
static bool bootstrap(void *ctx, struct env_peer *out)
{
	struct sel_node *n = ctx;
	struct sel_world *w = n->w;

	if (n == w->node) {
		select_alone(n->s);
		return false;
	}
	*out = w->node[rng_below(&w->rng, (uint64_t)(n - w->node))].self;
	return true;
}

void sel_node_set(struct sel_node *n, const char *name, enum attr_unit unit, int64_t num)
{
	struct attr a = { .name = bytes_str(name), .type = ATTR_INT, .unit = unit, .num = num };

	xassert(!attr_set_put(select_attributes(n->s), &a));
}

/* What is read of a machine: here, when that was. */
static void refresh(void *ctx)
{
	struct sel_node *n = ctx;

	n->refreshed = true;

	sel_node_set(n, "read", ATTR_MS, (int64_t)(n->w->now_ns / ENV_MS));
}

static void put_text(struct sel_node *n, const char *name, const char *text)
{
	struct attr a = { .name = bytes_str(name), .type = ATTR_STRING, .text = bytes_str(text) };

	xassert(!attr_set_put(select_attributes(n->s), &a));
}

static void describe(struct sel_node *n, uint32_t i)
{
	static const char *const arches[] = { "x86_64", "aarch64", "riscv64" };
	static const char *const accept[] = { "", "user in (ada, bob)", "not user == bob",
					      "hours <= 4 or user == ada" };
	struct query_error err;
	struct rng *r = &n->w->rng;
	char rack[SEL_NAME_MAX];

	snprintf(n->name, sizeof(n->name), "m%u", i);
	n->accept = accept[rng_below(r, 4)];
	xassert(!select_accept(n->s, bytes_str(n->accept), &err));
	snprintf(rack, sizeof(rack), "r%u", (uint32_t)rng_below(r, 5));
	put_text(n, "machine", n->name);
	put_text(n, "rack", rack);
	put_text(n, "arch", arches[rng_below(r, 3)]);
	sel_node_set(n, "cores", ATTR_COUNT, 1 << rng_below(r, 7));
	sel_node_set(n, "memory", ATTR_BYTES, (int64_t)(256 + rng_below(r, 64000)) << 20);
	/* Not everybody has a disk. No axis knows of gpus and slots at first; some number their slots. */
	if (rng_below(r, 3))
		sel_node_set(n, "disk", ATTR_BYTES, (int64_t)rng_below(r, 4000) << 30);
	refresh(n);
	if (!rng_below(r, 4))
		sel_node_set(n, "gpus", ATTR_COUNT, (int64_t)rng_below(r, 4));
	if (rng_below(r, 2))
		sel_node_set(n, "slot", ATTR_COUNT, (int64_t)rng_below(r, 16));
	else if (rng_below(r, 4))
		put_text(n, "slot", rng_below(r, 2) ? "2a" : "9b");
}

void sel_node_start(struct sel_world *w)
{
	uint32_t i = w->n++;
	struct sel_node *n = &w->node[i];
	struct arena arena;
	size_t size;

	xassert(i < w->size);
	test_env_init(&n->test, &w->now_ns, &w->timers, &w->rng);
	n->test.ops.send = sel_send;
	n->w = w;
	n->self = (struct env_peer){ .addr = { .port = (uint16_t)i } };
	n->self.id.b[0] = (uint8_t)(i + 1);
	n->self.id.b[1] = (uint8_t)((i + 1) >> 8);
	/* Small and hasty, so that borders change again and again. */
	n->cfg = (struct select_config){ .near_max = w->near_max,
					 .survey_nodes = SURVEY_NODES,
					 .survey_every = SURVEY_EVERY,
					 .survey_max = SURVEY_SIZE,
					 .bootstrap = bootstrap,
					 .refresh = refresh,
					 .ctx = n };
	if (w->size > SEL_NODES_MAX || w->wan.sites)
		n->cfg = (struct select_config){ .bootstrap = bootstrap,
						 .refresh = refresh,
						 .ctx = n };
	n->cfg.rtts = w->wan.sites ? &w->rtts : NULL;
	size = select_arena_size(&n->cfg);
	n->mem = calloc(1, size);
	xassert(n->mem);
	arena_init(&arena, n->mem, size);
	n->s = select_init(&arena, &n->env, &n->self, &n->cfg);
	describe(n, i);
	select_run(n->s);
}

void sel_world_init(struct sel_world *w, uint64_t seed, struct run_result *out)
{
	w->out = out;
	w->hash = out->hash;
	w->now_ns = ENV_SEC;
	rng_seed(&w->rng, seed ^ 0x73656c65ULL);
	timers_init(&w->timers, w->heap, SEL_TIMERS_MAX);
	w->size = (uint32_t)chance_between(&w->rng, 4, SEL_NODES_MAX);
	w->near_max = (uint16_t)(rng_below(&w->rng, 2) ? 0 : NEAR_SMALL);
}

void sel_world_exit(struct sel_world *w)
{
	test_msgs_drop(&w->timers);
	for (uint32_t i = 0; i < w->n; i++)
		free(w->node[i].mem);
}

uint32_t sel_alive(struct sel_world *w)
{
	uint32_t i;

	do {
		i = (uint32_t)rng_below(&w->rng, w->n);
	} while (w->node[i].dead);
	return i;
}

/* --- queries ---------------------------------------------------------------------- */

bool sel_should_match(const struct sel_world *w, uint32_t i, const char *text)
{
	static struct query q;
	struct query_error err;

	xassert(!query_parse(bytes_str(text), &q, &err));
	return !w->node[i].dead && query_eval(&q, select_attributes(w->node[i].s)) == TRI_TRUE;
}

uint32_t sel_matches(const struct sel_world *w, const char *text)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < w->n; i++)
		n += sel_should_match(w, i, text);
	return n;
}

static void found(struct select_op *op, const struct found *f)
{
	struct sel_world *w = op->ctx;
	uint32_t i = f->peer.addr.port;

	xassert(i < w->n);
	if (strcmp(f->name, w->node[i].name))
		sel_fail(w, "sel-name", "m%u is called %s", i, f->name);
	if (w->listed_n < w->size)
		w->listed[w->listed_n++] = i;
	w->seen[i]++;
}

static void done(struct select_op *op)
{
	struct sel_world *w = op->ctx;

	w->done = true;
}

/* Whatever is wrong with the grid: nobody twice, nobody who does not match, no false count. */
static void check(struct sel_world *w, const char *text)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < w->n; i++) {
		if (w->seen[i] > 1)
			sel_fail(w, "sel-twice", "m%u was found %u times by '%s'", i, w->seen[i],
				 text);
		if (w->seen[i] && !sel_should_match(w, i, text) && !w->node[i].dead)
			sel_fail(w, "sel-match", "m%u does not match '%s'", i, text);
		n += w->seen[i];
	}
	if (w->op.mode == QUERY_FIND && n != w->op.count)
		sel_fail(w, "sel-count", "%u were found, %u were counted", n, w->op.count);
	if (w->op.outcome == SELECT_PARTIAL && !w->op.missing)
		sel_fail(w, "sel-honest", "partial, and nothing is missing");
}

void sel_ask(struct sel_world *w, uint32_t at, const char *text)
{
	struct query_error err;

	memset(w->seen, 0, w->size * sizeof(*w->seen));
	w->listed_n = 0;
	w->done = false;
	w->op = (struct select_op){ .found = found, .done = done, .ctx = w };
	xassert(!select_start(w->node[at].s, &w->op, bytes_str(text), &err));
	for (int i = 0; i < STEPS_MAX && !w->done; i++)
		sel_pass(w, STEP_NS);
	if (!w->done) {
		sel_fail(w, "sel-end", "'%s' does not end", text);
		select_cancel(w->node[at].s, &w->op);
		return;
	}
	check(w, text);
	/* The machine lies elsewhere when an axis stands for what was read. */
	for (uint32_t i = 0; i < w->n; i++) {
		if (w->node[i].refreshed && !w->node[i].dead)
			select_changed(w->node[i].s);
		w->node[i].refreshed = false;
	}
}
