// SPDX-License-Identifier: GPL-2.0-or-later
#include "scale.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>

#include <common/base/assert.h>

/* Sizes of a node's tables as the daemon has them (select.c), but for the whole table. */
#define SAMPLE_MAX	  20
#define TELL_MAX	  9
#define CANDIDATES	  3
#define NEAR_MAX	  32
#define ENTRIES_MAX	  96
#define FIND_EVERY	  10
#define PARALLEL	  16
#define TRIES		  4
#define WAIT_NS		  (300 * ENV_MS)
/* Of the paper's mode: everybody in the cell is to be kept. */
#define PAPER_NEAR_MAX	  60
#define PAPER_ENTRIES_MAX 96
/* Queries under way, at all nodes together. */
#define VISITS_MIN	  16384
#define PIECES_MIN	  65536
#define SURVEYS		  64
/* Bytes of a cache line. */
#define LINE		  64
/* Events between two steps of fetch_ahead(). */
#define AHEAD		  2
/* As in the daemon. */
#define SURVEY_NODES	  200
#define SURVEY_EVERY	  8

struct scale_world *scale_world_of(struct env *env)
{
	return caa_container_of(env, struct scale_world, env);
}

/* --- environment ------------------------------------------------------------------------ */

static uint64_t now_of(struct env *env)
{
	return scale_world_of(env)->now_ns;
}

static uint64_t random_of(struct env *env)
{
	return rng_next(&scale_world_of(env)->rng);
}

static void timer_cancel(struct env *env, struct env_timer *timer)
{
	if (timer->slot)
		queue_cancel(&scale_world_of(env)->q, timer->slot);
	timer->slot = 0;
}

static void timer_set(struct env *env, struct env_timer *timer, uint64_t delay_ns)
{
	struct scale_world *w = scale_world_of(env);

	timer_cancel(env, timer);
	timer->deadline_ns = w->now_ns + delay_ns;
	timer->slot = queue_add(&w->q, timer->deadline_ns, EVENT_TIMER, timer);
}

static const struct env_ops ops = {
	.now = now_of,
	.wall = now_of,
	.random = random_of,
	.timer_set = timer_set,
	.timer_cancel = timer_cancel,
};

/* Into a cache: no memory of a node is in one when its turn comes. */
static void fetch(const void *from, const void *end)
{
	for (const char *p = from; p < (const char *)end; p += LINE)
		__builtin_prefetch(p);
}

/* Whose event is it? NULL when that is not known. */
static const struct scale_node *node_of(const struct scale_world *w, const struct event *e)
{
	uintptr_t at;

	if (!e || e->kind == EVENT_FREE)
		return NULL;
	if (e->kind == EVENT_LETTER)
		return scale_letter_to(e->what);
	/* Nearly all timers are a part of their node. */
	at = (uintptr_t)e->what - (uintptr_t)w->node;
	return at < w->n * sizeof(*w->node) ? &w->node[at / sizeof(*w->node)] : NULL;
}

/* The table of a node, and its sample when that is used. */
static void fetch_table(const struct gossip *g, const struct event *e)
{
	if (e->kind == EVENT_TIMER || scale_letter_swaps(e->what))
		fetch(g->sample.v, g->sample.v + g->sample.n);
	fetch(g->trie.mark, g->trie.mark + g->trie.n);
	fetch(g->trie.v, g->trie.v + g->trie.n);
}

/* One after the other, for each says where the next one is: the event, its node, its table. */
static void fetch_ahead(const struct scale_world *w)
{
	const struct event *e = queue_ahead(&w->q, 3 * AHEAD);
	const struct scale_node *n;

	if (e)
		fetch(e->what, (const char *)e->what + 2 * LINE);
	e = queue_ahead(&w->q, 2 * AHEAD);
	n = node_of(w, e);
	if (n) {
		if (e->kind == EVENT_LETTER)
			fetch((const char *)e->what + 2 * LINE, scale_letter_end(e->what));
		fetch(n, &n->a.map[1].gossip);
		fetch(&n->a.newest, &n->a.gossip);
	}
	e = queue_ahead(&w->q, AHEAD);
	n = node_of(w, e);
	if (n)
		fetch_table(&n->a.map[0].gossip, e);
}

void scale_pass(struct scale_world *w, uint64_t ns)
{
	uint64_t end = w->now_ns + ns;
	struct env_timer *t;
	struct event e;

	while (queue_next(&w->q, end, &e)) {
		fetch_ahead(w);
		w->now_ns = e.at_ns;
		w->events++;
		if (e.kind == EVENT_LETTER) {
			scale_arrive(w, e.what);
			continue;
		}
		t = e.what;
		t->slot = 0;
		t->fire(t->ctx);
	}
	w->now_ns = end;
}

/* --- nodes ------------------------------------------------------------------------------ */

uint32_t scale_any(struct scale_world *w)
{
	uint32_t i;

	xassert(w->alive);
	do {
		i = (uint32_t)rng_below(&w->rng, w->n);
	} while (!w->node[i].alive);
	return i;
}

/*
 * Whom does a joiner know? Somebody who runs, by his address alone. The very first node
 * is told that there is nobody.
 */
static bool bootstrap(void *ctx, struct env_peer *out)
{
	struct scale_node *n = ctx;
	struct scale_world *w = scale_world_of(n->a.env);
	uint32_t i;

	if (w->alive == 1) {
		gossip_alone(scale_gossip(n));
		return false;
	}
	do {
		i = scale_any(w);
	} while (&w->node[i] == n);
	*out = w->node[i].a.self;
	memset(&out->id, 0, sizeof(out->id));
	return true;
}

static void describe(struct scale_world *w, uint32_t i, struct env_peer *me)
{
	struct scale_node *n = &w->node[i];
	uint64_t random = rng_next(&w->rng);

	scale_draw_node(w, n->c);
	*me = (struct env_peer){ .addr = { .port = 1 } };
	memcpy(me->id.b, &random, sizeof(random));
	memcpy(me->id.b + 8, &w->life[i], sizeof(w->life[i]));
	memcpy(me->id.b + 12, &i, sizeof(i));
	memcpy(me->addr.ip, &i, sizeof(i));
}

void scale_start(struct scale_world *w, uint32_t i)
{
	struct scale_node *n = &w->node[i];
	struct env_peer me;

	xassert(i < w->opt.nodes && !n->alive);
	w->n = i < w->n ? w->n : i + 1;
	w->life[i]++;
	describe(w, i, &me);
	n->started_ns = w->now_ns;
	n->load = 0;
	w->join[i] = 0;
	n->alive = true;
	n->asking = 0;
	n->side = i & 1;
	w->alive++;
	atlas_init(&n->a, &w->atlas_cfg, &w->env, n, &me, w->now_ns / ENV_MS, &w->space,
		   w->mem + i * w->per_map);
	/* Seldom there is a second map: apart from the first ones it takes no memory until then. */
	n->a.map[1].mem = w->mem + ((size_t)w->opt.nodes + i) * w->per_map;
	forward_init(&n->f, &w->forward_cfg, &w->env, n, &n->a);
	atlas_start(&n->a);
}

void scale_kill(struct scale_world *w, uint32_t i)
{
	struct scale_node *n = &w->node[i];

	xassert(n->alive && !n->asking);
	forward_stop(&n->f);
	atlas_stop(&n->a);
	n->alive = false;
	w->alive--;
}

/* --- world ------------------------------------------------------------------------------ */

static void left(void *ctx, struct map *m)
{
	struct scale_node *n = ctx;

	forward_left(&n->f, m);
}

static void locate(void *ctx, const struct space *s, struct space_point *out)
{
	const struct scale_node *n = ctx;

	*out = (struct space_point){ { 0 } };
	memcpy(out->c, n->c, sizeof(n->c));
}

static void configure(struct scale_world *w)
{
	bool paper = w->mode == SCALE_PAPER;

	w->atlas_cfg.gossip = (struct gossip_config){
		.trie = { .candidates = paper ? 1 : CANDIDATES,
			  .near_max = paper ? PAPER_NEAR_MAX : NEAR_MAX,
			  .depth = paper ? SCALE_AXES * SCALE_LEVELS : 0,
			  .entries_max = paper ? PAPER_ENTRIES_MAX : ENTRIES_MAX },
		.sample_max = SAMPLE_MAX,
		.tell_max = TELL_MAX,
		.cycle_ns = SCALE_CYCLE,
		.cycle_min_ns = w->opt.cycle_min_ns,
		.wait_ns = WAIT_NS,
		.find_every = FIND_EVERY,
		.send = scale_send_gossip,
		.bootstrap = atlas_bootstrap,
	};
	w->atlas_cfg.nodes_min = paper ? 0 : SURVEY_NODES;
	w->atlas_cfg.survey_every = SURVEY_EVERY;
	w->atlas_cfg.survey_max = SURVEY_MAX;
	w->atlas_cfg.spaces = w->spaces;
	w->atlas_cfg.surveys = &w->surveys;
	w->atlas_cfg.bootstrap = bootstrap;
	w->atlas_cfg.ask_space = scale_ask_space;
	w->atlas_cfg.tell_space = scale_tell_space;
	w->atlas_cfg.ask_demand = scale_ask_demand;
	w->atlas_cfg.locate = locate;
	w->atlas_cfg.left = left;
	w->forward_cfg = (struct forward_config){
		.parallel = paper ? 1 : PARALLEL,
		.candidates = paper ? 1 : CANDIDATES,
		.tries = TRIES,
		.blind = paper,
		.wait_ns = WAIT_NS,
		.send_query = scale_send_query,
		.send_answer = scale_send_answer,
		.look = scale_match,
		.plan_put = scale_plan_put,
		.visits = &w->visits,
		.pieces = &w->pieces,
	};
	w->per_map = gossip_memory(&w->atlas_cfg.gossip);
}

/*
 * Zeroed, and only there once it is touched; of huge pages, or looking up where a node lies takes
 * longer than reading it.
 */
static void *reserve(size_t size)
{
	void *p = mmap(NULL, size, PROT_READ | PROT_WRITE,
		       MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

	xassert(p != MAP_FAILED);
	madvise(p, size, MADV_HUGEPAGE);
	return p;
}

static void pools_init(struct scale_world *w)
{
	uint32_t visits = VISITS_MIN + w->opt.nodes / 20, pieces = PIECES_MIN + w->opt.nodes;
	struct arena arena;

	w->arena_size = visits * (forward_visit_size() + 16) +
			pieces * (sizeof(struct found_piece) + 16) +
			SURVEYS * (sizeof(struct survey) + 16);
	w->arena_mem = reserve(w->arena_size);
	arena_init(&arena, w->arena_mem, w->arena_size);
	pool_init(&w->visits, &arena, forward_visit_size(), visits);
	pool_init(&w->pieces, &arena, sizeof(struct found_piece), pieces);
	pool_init(&w->surveys, &arena, sizeof(struct survey), SURVEYS);
}

void scale_init(struct scale_world *w, const struct scale_options *opt, enum scale_mode mode)
{
	memset(w, 0, sizeof(*w));
	w->opt = *opt;
	w->mode = mode;
	w->env.ops = &ops;
	w->now_ns = ENV_SEC;
	/* The same attributes and queries in both modes come from the same seed. */
	rng_seed(&w->rng, opt->seed);
	rng_seed(&w->draw, opt->seed ^ 0x64726177ULL);
	w->space = (struct space){ .axes = SCALE_AXES };
	for (uint32_t k = 0; k < SCALE_AXES; k++) {
		w->space.axis[k].kind = SPACE_CODE;
		snprintf(w->space.axis[k].name, SPACE_NAME_MAX, "a%u", k);
	}
	space_init(&w->space);
	configure(w);
	pools_init(w);
	queue_init(&w->q);
	w->node = reserve(opt->nodes * sizeof(*w->node));
	w->mem = reserve(ATLAS_MAPS * opt->nodes * w->per_map);
	w->seen = reserve(opt->nodes * sizeof(*w->seen));
	w->life = reserve(opt->nodes * sizeof(*w->life));
	w->join = reserve(opt->nodes * sizeof(*w->join));
	scale_draw_init(w);
	scale_post_init(w);
}

void scale_exit(struct scale_world *w)
{
	struct event e;

	for (uint32_t i = 0; i < w->n; i++) {
		if (w->node[i].alive)
			scale_kill(w, i);
	}
	while (queue_next(&w->q, w->now_ns + SCALE_DELAY_MAX, &e)) {
		if (e.kind == EVENT_LETTER)
			scale_arrive(w, e.what);
	}
	scale_post_exit(w);
	queue_exit(&w->q);
	munmap(w->arena_mem, w->arena_size);
	munmap(w->node, w->opt.nodes * sizeof(*w->node));
	munmap(w->mem, ATLAS_MAPS * w->opt.nodes * w->per_map);
	munmap(w->seen, w->opt.nodes * sizeof(*w->seen));
	munmap(w->life, w->opt.nodes * sizeof(*w->life));
	munmap(w->join, w->opt.nodes * sizeof(*w->join));
}
