// SPDX-License-Identifier: GPL-2.0-or-later
#include "sel.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>

#include "chance.h"

#define JOIN_NS	      (60 * ENV_SEC)
/* Nodes that come when the others have found each other. */
#define NEW_NODES     2
#define HEAL_NS	      (900 * ENV_SEC)
/* So long that the parts of the grid forget each other. */
#define PARTED_NS     (600 * ENV_SEC)
/* One grid in so many comes apart. */
#define PARTED_EVERY  3
#define QUERIES	      12
/* So long it takes at most until the borders of the axes follow the machines of so many. */
#define BORDERS_NS    (900 * ENV_SEC)
#define BORDERS_NODES 16
/* Looked so often whether somebody has begun new borders, and whether the first one has heard. */
#define BEGUN_STEP_NS (50 * ENV_MS)
#define HEARD_STEP_NS ENV_MS
#define LOSS_MAX      100000
#define MOVED_DIV     5
#define MOVES	      12
#define MOVE_QUERIES  6
/* Longer than a message takes. */
#define GREETED_NS    (10 * ENV_MS)
/* Who moved may be missed for so long. */
#define MISSED_NS     (15 * ENV_SEC)
/* One move in so many is one of all machines. */
#define ALL_MOVE      4
/* Between two queries in so many it is longer, so that all count again. */
#define LONG_EVERY    12
#define LONG_NS	      (40 * ENV_SEC)
/* Queries after which a node knows again where others are. */
#define SETTLED_AFTER 20
/* For so long a region is missing when nobody can tell (select.rst), and a little more. */
#define DOUBT_NS      (330 * ENV_SEC)
#define DEATHS_MAX    400000
/* In one grid of so many most die, so that parts of it are lost to those who live. */
#define MOST_EVERY    4
#define MOST_DIE      700000
/* Of what matches, so much is found right after many died at once. */
#define DELIVERED(n)  ((n)*3 / 4)

static const char *const texts[] = {
	"true",
	"cores >= 16",
	"arch == x86_64 and memory >= 8GiB and cores in 4..64",
	"rack == r1 or rack == r3",
	"arch in (x86_64, riscv64) and not cores < 8",
	"(rack == r2 and cores >= 32) or (memory < 2GiB and arch == aarch64)",
	"disk >= 1TiB",
	"has gpus and gpus >= 1",
	"cores >= 1 and cores <= 128 or rack == r4",
	"memory >= 100TiB",
	"machine == m7",
	"machine matches 'm[0-9]*[13579]' and not rack starts with r2",
	"memory / cores >= 1GiB and upper(arch) contains 86",
	"slot < 8",
	"slot == 9b and cores >= 2",
};

static const char *text_any(struct sel_world *w)
{
	return texts[rng_below(&w->rng, sizeof(texts) / sizeof(*texts))];
}

static void join(struct sel_world *w)
{
	while (w->n < w->size - NEW_NODES) {
		sel_node_start(w);
		sel_pass(w, rng_below(&w->rng, 400 * ENV_MS));
	}
	sel_pass(w, JOIN_NS);
}

/* A grid at rest: what is called complete is, and everything is. */
static void expect_all(struct sel_world *w, uint32_t at, const char *text)
{
	uint32_t want = sel_matches(w, text);

	sel_ask(w, at, text);
	if (w->op.outcome != SELECT_COMPLETE)
		sel_fail(w, "sel-complete", "'%s' at m%u: %u regions are missing", text, at,
			 w->op.missing);
	else if (w->op.count != want)
		sel_fail(w, "sel-all", "'%s' at m%u: %u of %u were found", text, at, w->op.count,
			 want);
}

/* As many as there are, or fewer: a limit is reached whenever it can be. */
static void expect_limit(struct sel_world *w, const char *text)
{
	uint32_t all = sel_matches(w, text), want;
	char limited[256];

	if (!all)
		return;
	want = (uint32_t)chance_between(&w->rng, 1, all);
	snprintf(limited, sizeof(limited), "%s limit %u", text, want);
	sel_ask(w, sel_alive(w), limited);
	if (w->op.outcome != SELECT_LIMIT || w->op.count != want)
		sel_fail(w, "sel-limit", "'%s': %u machines of %u", limited, w->op.count, all);
}

static void all_is_found(struct sel_world *w)
{
	for (uint32_t i = 0; i < QUERIES && !w->out->failed; i++)
		expect_all(w, sel_alive(w), text_any(w));
	for (uint32_t i = 0; i < QUERIES && !w->out->failed; i++)
		expect_limit(w, text_any(w));
	if (!w->out->failed)
		sel_clauses(w);
	if (!w->out->failed)
		sel_claims(w, true);
}

/* An answer that is called complete has all of those that did not move just now. */
static void expect_honest(struct sel_world *w, uint32_t at, const bool *moved, const char *when)
{
	uint32_t missed = 0;

	sel_ask(w, at, "true");
	for (uint32_t i = 0; i < w->n; i++)
		missed += !w->node[i].dead && !moved[i] && !w->seen[i];
	if (w->op.outcome == SELECT_COMPLETE && missed)
		sel_fail(w, "sel-honest", "complete without %u of %u at m%u, %s", missed, w->n, at,
			 when);
}

/* Who is new may be missed by others for a while; what it calls complete itself is. */
static void arrive(struct sel_world *w)
{
	bool moved[SEL_NODES_MAX] = { false };
	uint32_t old = w->n;

	while (w->n < w->size) {
		sel_node_start(w);
		/* Often just when it has found its place. */
		sel_pass(w, rng_below(&w->rng, 2 * ENV_SEC >> rng_below(&w->rng, 8)));
		for (uint32_t i = old; i < w->n; i++)
			moved[i] = true;
		for (uint32_t i = old; i < w->n && !w->out->failed; i++)
			expect_honest(w, i, moved, "which is new");
	}
	sel_pass(w, JOIN_NS);
}

static bool settles(struct sel_world *w, uint32_t at)
{
	for (uint32_t k = 0; k < SETTLED_AFTER && !w->out->failed; k++) {
		sel_ask(w, at, "true");
		if (w->op.outcome == SELECT_COMPLETE)
			return true;
	}
	return false;
}

/*
 * Whoever asks again and again soon gets a whole answer. But when all of a region leave it at
 * once, none of them can say that it is empty: it is missing until the doubt has run out.
 */
static void expect_settled(struct sel_world *w, uint32_t at, const uint64_t moved_ns[SEL_NODES_MAX])
{
	uint32_t moved = 0;

	if (settles(w, at))
		return;
	for (uint32_t i = 0; i < w->n; i++)
		moved += moved_ns[i] != 0;
	if (moved > 1)
		sel_pass(w, DOUBT_NS);
	if (moved <= 1 || !settles(w, at))
		sel_fail(w, "sel-settled", "m%u: %u regions are missing after %u queries", at,
			 w->op.missing, SETTLED_AFTER);
}

static void move_one(struct sel_world *w, uint32_t at, int64_t memory,
		     uint64_t moved_ns[SEL_NODES_MAX])
{
	moved_ns[at] = w->now_ns;
	sel_node_set(&w->node[at], "memory", ATTR_BYTES, memory);
	sel_node_set(&w->node[at], "cores", ATTR_COUNT, 1 << rng_below(&w->rng, 7));
	select_changed(w->node[at].s);
}

/*
 * Machines change, so that they lie elsewhere than others believe. Often it is one only: when many
 * move, hardly an answer is called complete. Returns the last one.
 */
static uint32_t move_some(struct sel_world *w, uint64_t moved_ns[SEL_NODES_MAX])
{
	uint32_t n = rng_below(&w->rng, 2) ? 1 : w->n / MOVED_DIV, at = 0;

	while (n--) {
		at = (uint32_t)rng_below(&w->rng, w->n);
		move_one(w, at, 3LL << 40, moved_ns);
	}
	return at;
}

/* All at once: nobody knows his surroundings, and each asks others for them. */
static uint32_t move_all(struct sel_world *w, uint64_t moved_ns[SEL_NODES_MAX])
{
	for (uint32_t i = 0; i < w->n; i++) {
		move_one(w, i, (int64_t)chance_between(&w->rng, 256, 65536) << 20, moved_ns);
		/* So some learn of each other only by gossip, and may take twice as long. */
		moved_ns[i] += MISSED_NS;
	}
	return sel_alive(w);
}

/* Who moved may be missed for a while. */
static void expect_still(struct sel_world *w, uint32_t at, const uint64_t moved_ns[SEL_NODES_MAX])
{
	bool moved[SEL_NODES_MAX];

	for (uint32_t i = 0; i < w->n; i++)
		moved[i] = moved_ns[i] && w->now_ns < moved_ns[i] + MISSED_NS;
	expect_honest(w, at, moved, "after moves");
}

/* At first once; then again and again, also while others look for their new places. */
static void move(struct sel_world *w)
{
	uint64_t moved_ns[SEL_NODES_MAX] = { 0 };
	uint32_t at = move_some(w, moved_ns);

	for (uint32_t k = 0; k < QUERIES && !w->out->failed; k++)
		expect_still(w, k % 2 ? sel_alive(w) : at, moved_ns);
	for (uint32_t i = 0; i < w->n && !w->out->failed; i++)
		expect_settled(w, i, moved_ns);
	for (uint32_t k = 0; k < MOVES * MOVE_QUERIES && !w->out->failed; k++) {
		if (k % MOVE_QUERIES)
			at = sel_alive(w);
		else
			at = rng_below(&w->rng, ALL_MOVE) ? move_some(w, moved_ns) :
							    move_all(w, moved_ns);
		expect_still(w, at, moved_ns);
		sel_pass(w, rng_below(&w->rng, rng_below(&w->rng, LONG_EVERY) ?
						       2 * ENV_SEC >> rng_below(&w->rng, 8) :
						       LONG_NS));
	}
}

/* Also while the dead are forgotten nobody takes a part of the grid for empty. */
static void mourn(struct sel_world *w)
{
	const bool moved[SEL_NODES_MAX] = { false };

	for (uint32_t k = 0; k < QUERIES && !w->out->failed; k++) {
		sel_pass(w, rng_below(&w->rng, JOIN_NS));
		expect_honest(w, sel_alive(w), moved, "after deaths");
		if (!w->out->failed)
			sel_clause(w, false);
	}
}

/* Messages are lost; some machines move, some die. */
static void trouble(struct sel_world *w)
{
	bool most = !rng_below(&w->rng, MOST_EVERY);
	uint32_t deaths = most ? MOST_DIE : (uint32_t)rng_below(&w->rng, DEATHS_MAX);
	uint32_t want, died = 0;

	move(w);
	w->loss_ppm = (uint32_t)rng_below(&w->rng, LOSS_MAX);
	for (uint32_t i = 0; i < QUERIES / 2 && !w->out->failed; i++)
		sel_ask(w, sel_alive(w), text_any(w));
	if (!w->out->failed)
		sel_claims(w, false);
	w->loss_ppm = 0;
	sel_pass(w, JOIN_NS);
	for (uint32_t i = 0; i < w->n && died + 4 < w->n; i++) {
		w->node[i].dead = chance_hit(&w->rng, deaths);
		died += w->node[i].dead;
	}
	want = sel_matches(w, "true");
	sel_ask(w, sel_alive(w), "true");
	/* Each node dies independently, so more than DEATHS_MAX of them may. */
	most |= died * CHANCE_CERTAIN > w->n * DEATHS_MAX;
	if (!most && w->op.count < DELIVERED(want))
		sel_fail(w, "sel-deaths", "%u of %u were found after deaths", w->op.count, want);
	if (died && w->op.outcome == SELECT_COMPLETE && w->op.count < want)
		sel_fail(w, "sel-honest", "complete after deaths with %u of %u", w->op.count, want);
	mourn(w);
}

/*
 * Sooner or later somebody begins new borders, and all follow. Whatever is asked meanwhile, and
 * wherever, everybody is found.
 */
static void borders(struct sel_world *w)
{
	uint64_t end = w->now_ns + BORDERS_NS;

	while (w->now_ns < end && !w->out->failed) {
		expect_all(w, sel_alive(w), text_any(w));
		sel_pass(w, rng_below(&w->rng, 20 * ENV_SEC));
	}
	for (uint32_t i = 0; i < w->n && !w->out->failed && w->n >= BORDERS_NODES; i++) {
		const struct atlas *a = select_atlas(w->node[i].s);

		if (!a->map[a->newest].space->epoch)
			sel_fail(w, "sel-borders", "m%u has the first borders after %llu s", i,
				 BORDERS_NS / ENV_SEC);
	}
}

/* The newest borders that a machine has. */
static uint32_t newest_of(const struct sel_world *w, uint32_t i)
{
	const struct atlas *a = select_atlas(w->node[i].s);

	return a->map[a->newest].space->id;
}

/* Does a machine have borders by which it cannot join anybody yet? */
static bool waits(const struct sel_world *w, uint32_t i)
{
	const struct atlas *a = select_atlas(w->node[i].s);

	return !w->node[i].dead && !a->map[a->newest].gossip.joined;
}

/* Time passes until somebody has newer borders than @old, or waits for those; false: too long. */
static bool pass_until(struct sel_world *w, uint64_t end, uint64_t step, uint32_t old, bool waiting)
{
	for (; w->now_ns < end; sel_pass(w, step)) {
		for (uint32_t i = 0; i < w->n; i++) {
			if (!w->node[i].dead && newest_of(w, i) > old && (!waiting || waits(w, i)))
				return true;
		}
	}
	return false;
}

/*
 * Somebody begins new borders, and dies when the first one has heard of them. Who waited for the
 * dead would miss the next ones, and nobody would find him.
 */
static void orphan(struct sel_world *w)
{
	uint64_t end = w->now_ns + BORDERS_NS;
	uint32_t old = 0;

	for (uint32_t i = 0; i < w->n; i++)
		old = !w->node[i].dead && newest_of(w, i) > old ? newest_of(w, i) : old;
	if (!pass_until(w, end, BEGUN_STEP_NS, old, false) ||
	    !pass_until(w, end, HEARD_STEP_NS, old, true))
		return;
	for (uint32_t i = 0; i < w->n; i++)
		w->node[i].dead |= newest_of(w, i) > old && !waits(w, i);
	sel_pass(w, HEAL_NS);
	borders(w);
}

/* Odd and even nodes do not hear each other for long; then they find each other again. */
static void part(struct sel_world *w)
{
	w->parted = true;
	sel_pass(w, PARTED_NS);
	w->parted = false;
	sel_pass(w, HEAL_NS);
	all_is_found(w);
}

static const struct gossip *gossip_of(const struct sel_world *w, uint32_t i)
{
	const struct atlas *a = select_atlas(w->node[i].s);

	return &a->map[a->newest].gossip;
}

/* A machine moves within its neighbourhood. Its nearest neighbour is told, and waits for no gossip. */
static void step_aside(struct sel_world *w)
{
	uint32_t at = sel_alive(w), next, i;
	const struct gossip *g = gossip_of(w, at), *other;
	struct contact before = g->self;

	sel_node_set(&w->node[at], "memory", ATTR_BYTES,
		     (int64_t)chance_between(&w->rng, 256, 65536) << 20);
	select_changed(w->node[at].s);
	if (!g->joined || !trie_near(&g->trie) || !trie_key_differs(&before.key, &g->self.key))
		return;
	next = g->trie.v[g->trie.n - 1].peer.addr.port;
	other = gossip_of(w, next);
	if (w->node[next].dead || other->space != g->space)
		return;
	sel_pass(w, GREETED_NS);
	i = trie_find(&other->trie, &before.peer.id);
	if (other->space == g->space && i < other->trie.n &&
	    other->trie.v[i].version <= before.version)
		sel_fail(w, "sel-greeted", "m%u has its neighbour m%u at the old place", next, at);
}

void sel_run(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	struct sel_world *w = calloc(1, sizeof(*w));

	xassert(w);
	sel_world_init(w, seed, out);
	join(w);
	arrive(w);
	all_is_found(w);
	if (!out->failed)
		borders(w);
	if (!out->failed && !opt->calm && !rng_below(&w->rng, PARTED_EVERY))
		part(w);
	if (!out->failed && !opt->calm) {
		trouble(w);
		sel_pass(w, HEAL_NS);
		all_is_found(w);
		expect_all(w, sel_alive(w), "memory >= 2TiB");
		if (!out->failed)
			orphan(w);
		if (!out->failed)
			step_aside(w);
	}
	out->hash = w->hash;
	out->nodes = w->size;
	sel_world_exit(w);
	free(w);
}

/* --- directed scenarios ----------------------------------------------------------- */

#define SCRIPT_NODES 32
#define SCRIPT_NEAR  8

static const bool none_moved[SEL_NODES_MAX];

static void expect_honest_everywhere(struct sel_world *w, const bool *moved, const char *when)
{
	for (uint32_t i = 0; i < w->n && !w->out->failed; i++) {
		if (!w->node[i].dead)
			expect_honest(w, i, moved, when);
	}
}

static void expect_all_texts(struct sel_world *w)
{
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts) && !w->out->failed; i++)
		expect_all(w, sel_alive(w), texts[i]);
}

void sel_script_rest(struct sel_world *w)
{
	expect_honest_everywhere(w, none_moved, "at rest");
	expect_all_texts(w);
	for (uint32_t i = 0; i < SCRIPT_NODES && !w->out->failed; i++)
		expect_limit(w, "cores >= 16");
}

void sel_script_clauses(struct sel_world *w)
{
	for (uint32_t i = 0; i < 4 && !w->out->failed; i++)
		sel_clauses(w);
}

/* One machine after the other moves; all query while distant ones still know its old position. */
void sel_script_moves(struct sel_world *w)
{
	uint64_t moved_ns[SEL_NODES_MAX] = { 0 };

	for (uint32_t at = 0; at < w->n && !w->out->failed; at++) {
		move_one(w, at, at % 2 ? 3LL << 40 : 1 << 20, moved_ns);
		sel_pass(w, ENV_SEC);
		for (uint32_t i = 0; i < w->n && !w->out->failed; i++)
			expect_still(w, i, moved_ns);
	}
}

/* Query an attribute that is no axis until a node begins new borders. Return: the old ones. */
static uint32_t demand_new_borders(struct sel_world *w, const char *text)
{
	uint32_t old = 0;

	for (uint32_t i = 0; i < w->n; i++)
		old = newest_of(w, i) > old ? newest_of(w, i) : old;
	for (uint64_t end = w->now_ns + 2 * BORDERS_NS; w->now_ns < end && !w->out->failed;) {
		expect_all(w, sel_alive(w), text);
		if (pass_until(w, w->now_ns + 2 * ENV_SEC, BEGUN_STEP_NS, old, false))
			return old;
	}
	sel_fail(w, "sel-borders", "no node begins new borders");
	return old;
}

/* Query everywhere from the moment at which the first node has new borders. */
void sel_script_borders(struct sel_world *w)
{
	demand_new_borders(w, "slot < 8");
	for (uint32_t i = 0; i < MOVES && !w->out->failed; i++) {
		expect_honest_everywhere(w, none_moved, "while borders change");
		sel_pass(w, ENV_SEC);
	}
	sel_pass(w, HEAL_NS / 3);
	expect_all_texts(w);
}

/* A node that waits to join new borders stops waiting when all others are dead. */
void sel_script_orphan(struct sel_world *w)
{
	uint32_t old = demand_new_borders(w, "slot < 8");
	uint64_t end = w->now_ns + HEAL_NS;
	uint32_t at = 0;

	if (!pass_until(w, end, HEARD_STEP_NS, old, true))
		return;
	while (!waits(w, at))
		at++;
	for (uint32_t i = 0; i < w->n; i++)
		w->node[i].dead = i != at;
	while (waits(w, at) && w->now_ns < end)
		sel_pass(w, ENV_SEC);
	if (waits(w, at))
		sel_fail(w, "sel-orphan", "m%u still waits for dead nodes", at);
}

void sel_script_partition(struct sel_world *w)
{
	part(w);
}

void sel_script_step_aside(struct sel_world *w)
{
	for (uint32_t i = 0; i < MOVES && !w->out->failed; i++) {
		step_aside(w);
		sel_pass(w, MISSED_NS);
	}
}

void sel_run_script(uint64_t seed, void (*script)(struct sel_world *w), struct run_result *out)
{
	struct sel_world *w = calloc(1, sizeof(*w));

	xassert(w);
	sel_world_init(w, seed, out);
	w->size = SCRIPT_NODES + NEW_NODES;
	w->near_max = SCRIPT_NEAR;
	join(w);
	script(w);
	out->hash = w->hash;
	out->nodes = w->n;
	sel_world_exit(w);
	free(w);
}

void sel_run_wan(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	struct sel_world *w = calloc(1, sizeof(*w));

	xassert(w);
	sel_world_init(w, seed, out);
	w->size = SEL_NODES_MAX / (seed & 2 ? 8 : 1);
	w->wan = wan_reference(seed);
	w->wan.rtt_ms *= seed & 4 ? 3 : 1;
	join(w);
	all_is_found(w);
	out->hash = w->hash;
	sel_world_exit(w);
	free(w);
}
