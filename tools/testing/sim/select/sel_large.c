// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Random queries on a grid with more machines than a result, an ordered page or the buffers of a
 * node can take. The oracle evaluates each expression itself, without the code of select.
 */
#include "sel.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <select/routing/rank.h>

#include "chance.h"

#define JOIN_GAP_NS (4 * ENV_MS)
#define REST_NS	    (60 * ENV_SEC)
#define QUERIES	    6
#define TEXT_MAX    1024
/* Machines in an unordered result. */
#define RESULT_MAX  4096

/* In this order "and" is the minimum, and "or" the maximum. */
enum truth { NO, UNKNOWN, YES };

/* An expression, and its value for each machine. */
struct expression {
	char text[TEXT_MAX];
	uint8_t truth[SEL_LARGE_NODES];
	uint32_t matches;
};

static const struct quantity {
	const char *name;
	const char *unit;
	uint32_t shift;
	uint32_t max;
} quantities[] = {
	{ "cores", "", 0, 64 },
	{ "memory", "MiB", 20, 64000 },
	{ "disk", "GiB", 30, 4000 },
	{ "gpus", "", 0, 4 },
};

static bool get(const struct sel_world *w, uint32_t i, const char *name, struct attr *out)
{
	return attr_set_get(select_attributes(w->node[i].s), bytes_str(name), out);
}

static int64_t memory_of(const struct sel_world *w, uint32_t i)
{
	struct attr a;

	xassert(get(w, i, "memory", &a));
	return a.num;
}

static uint32_t rack_of(const struct sel_world *w, uint32_t i)
{
	struct attr a;

	xassert(get(w, i, "rack", &a));
	return (uint32_t)(a.text.data[1] - '0');
}

static void any_test(struct sel_world *w, struct expression *e)
{
	const struct quantity *q = &quantities[rng_below(&w->rng, 4)];
	uint32_t lo = (uint32_t)rng_below(&w->rng, q->max / 2);
	uint32_t hi = (uint32_t)chance_between(&w->rng, lo, q->max);
	uint32_t rack = (uint32_t)rng_below(&w->rng, 5);
	bool of_rack = !rng_below(&w->rng, 4);
	struct attr a;

	if (of_rack)
		snprintf(e->text, TEXT_MAX, "rack != r%u", rack);
	else
		snprintf(e->text, TEXT_MAX, "%s in %u%s..%u%s", q->name, lo, q->unit, hi, q->unit);
	for (uint32_t i = 0; i < w->n; i++) {
		if (of_rack)
			e->truth[i] = rack_of(w, i) != rack ? YES : NO;
		else if (!get(w, i, q->name, &a))
			e->truth[i] = UNKNOWN;
		else
			e->truth[i] = a.num >> q->shift >= lo && a.num >> q->shift <= hi ? YES : NO;
	}
}

/* Up to four tests, each joined to those before it with "and" or "or", and perhaps negated. */
static void any_expression(struct sel_world *w, struct expression *e)
{
	static struct expression test;
	char left[TEXT_MAX];

	any_test(w, e);
	for (uint64_t n = rng_below(&w->rng, 4); n; n--) {
		bool is_and = !rng_below(&w->rng, 3), negated = !rng_below(&w->rng, 3);

		any_test(w, &test);
		memcpy(left, e->text, TEXT_MAX);
		snprintf(e->text, TEXT_MAX, "(%.800s) %s %s%.100s", left, is_and ? "and" : "or",
			 negated ? "not " : "", test.text);
		for (uint32_t i = 0; i < w->n; i++) {
			uint8_t t = negated ? YES - test.truth[i] : test.truth[i];

			if (is_and ? t < e->truth[i] : t > e->truth[i])
				e->truth[i] = t;
		}
	}
}

/* Run the expression with clauses; every machine that it returns must match. */
static void ask(struct sel_world *w, const struct expression *e, const char *clauses)
{
	char text[2 * TEXT_MAX];

	snprintf(text, sizeof(text), "%s %s", e->text, clauses);
	sel_ask(w, sel_alive(w), text);
	for (uint32_t i = 0; i < w->listed_n; i++) {
		if (e->truth[w->listed[i]] != YES)
			sel_fail(w, "sel-oracle", "'%s' returns m%u", text, w->listed[i]);
	}
}

static void expect(struct sel_world *w, const struct expression *e, const char *clauses,
		   uint32_t count)
{
	ask(w, e, clauses);
	if (w->op.outcome == SELECT_PARTIAL || w->op.count != count)
		sel_fail(w, "sel-oracle", "'%s %s': outcome %d with %u machines, not %u", e->text,
			 clauses, w->op.outcome, w->op.count, count);
}

/* A result that lacks machines says so. */
static void expect_listed(struct sel_world *w, const struct expression *e)
{
	if (e->matches <= RESULT_MAX) {
		expect(w, e, "", e->matches);
		return;
	}
	ask(w, e, "");
	if (w->op.outcome != SELECT_PARTIAL && w->op.count != e->matches)
		sel_fail(w, "sel-oracle", "'%s': outcome %d with %u of %u machines", e->text,
			 w->op.outcome, w->op.count, e->matches);
}

/* The pages together are every match once, in order. */
static void expect_pages(struct sel_world *w, const struct expression *e)
{
	char clauses[TEXT_MAX] = "order by memory desc";
	bool returned[SEL_LARGE_NODES] = { false };
	uint32_t left = e->matches;
	int64_t last = INT64_MAX;

	do {
		expect(w, e, clauses, left < RANK_MAX ? left : RANK_MAX);
		for (uint32_t i = 0; i < w->listed_n; i++, left--) {
			uint32_t m = w->listed[i];

			if (returned[m] || memory_of(w, m) > last)
				sel_fail(w, "sel-oracle", "'%s': m%u is out of order", e->text, m);
			returned[m] = true;
			last = memory_of(w, m);
		}
		snprintf(clauses, sizeof(clauses), "order by memory desc after %s", w->op.cursor);
		if (!left != !*w->op.cursor)
			sel_fail(w, "sel-oracle", "'%s': cursor '%s' with %u left", e->text,
				 w->op.cursor, left);
	} while (left && !w->out->failed);
}

/* The largest machine of each rack, and the rack with the most machines. */
static void expect_groups(struct sel_world *w, const struct expression *e)
{
	uint32_t count[5] = { 0 }, racks = 0, most = 0;
	int64_t best[5] = { 0 };

	for (uint32_t i = 0; i < w->n; i++) {
		uint32_t r = rack_of(w, i);

		if (e->truth[i] != YES)
			continue;
		racks += !count[r]++;
		most = count[r] > most ? count[r] : most;
		best[r] = memory_of(w, i) > best[r] ? memory_of(w, i) : best[r];
	}
	expect(w, e, "order by memory desc spread rack max 1", racks);
	for (uint32_t i = 0; i < w->listed_n; i++) {
		if (memory_of(w, w->listed[i]) != best[rack_of(w, w->listed[i])])
			sel_fail(w, "sel-oracle", "'%s': m%u is not the largest of its rack",
				 e->text, w->listed[i]);
	}
	expect(w, e, "same rack limit 200", most < 200 ? most : 200);
}

static void expect_all(struct sel_world *w, struct expression *e)
{
	e->matches = 0;
	for (uint32_t i = 0; i < w->n; i++)
		e->matches += e->truth[i] == YES;
	expect(w, e, "count", e->matches);
	expect_listed(w, e);
	expect_pages(w, e);
	expect_groups(w, e);
}

void sel_run_large(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	struct sel_world *w = calloc(1, sizeof(*w));
	static struct expression e;

	xassert(w);
	sel_world_init(w, seed, out);
	w->size = SEL_LARGE_NODES;
	w->near_max = 0;
	while (w->n < w->size) {
		sel_node_start(w);
		sel_pass(w, JOIN_GAP_NS);
	}
	sel_pass(w, REST_NS);
	snprintf(e.text, TEXT_MAX, "cores >= 1");
	memset(e.truth, YES, sizeof(e.truth));
	for (uint32_t i = 0; i < QUERIES && !out->failed; i++) {
		expect_all(w, &e);
		any_expression(w, &e);
	}
	out->hash = w->hash;
	out->nodes = w->n;
	sel_world_exit(w);
	free(w);
}
