// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Random changes and queries on both backends, against a table of what was provided. Pages,
 * windows and index buckets are tiny here, so that every result spans several of each.
 */
#include "dir.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <select/routing/rank.h>

#define NODES	  6
#define ROWS	  96
#define ROUNDS	  4
#define QUERIES	  12
#define PAGE	  8
#define TTL_MS	  (3600 * 1000)
#define ABSENT	  INT32_MIN
/* Providers have found the holders again by then. */
#define REPAIR_NS (70 * ENV_SEC)

static const char spaces[] = "ring backend=ring index=a,b,m,key\n"
			     "plain parts=3\n"
			     "trie index=a,b,m parts=2 availability=0.9999\n";

/* Attributes a and c are numbers; b is a string with few values. Row i is provided by node i % NODES. */
enum { A, B, C, FIELDS };

struct oracle {
	struct dir_world *w;
	const char *space;
	bool exists[ROWS];
	int32_t value[ROWS][FIELDS];
	bool matches[ROWS];
	bool found[ROWS];
	uint32_t found_n;
	bool ordered;
	int32_t last;
	struct query query;
	struct found_extra previous;
	char text[512];
};

#define SAY(o, ...)                                                                          \
	(void)snprintf((o)->text + strlen((o)->text), sizeof((o)->text) - strlen((o)->text), \
		       __VA_ARGS__)

static int32_t below(struct oracle *o, uint32_t n)
{
	return (int32_t)rng_below(&o->w->rng, n);
}

static int32_t any_value(struct oracle *o, int field)
{
	return field == B ? below(o, 3) : below(o, 60) - 10;
}

/* Attribute m has values of every type, with ties and long common prefixes, or is missing. */
static void add_mixed(struct oracle *o, struct attr_set *set)
{
	static const char *const starts[] = {
		"",	      "-",
		"7.",	      "17000000",
		"job-",	      "2026-",
		"2026/",      "20a",
		"version:1.", "a-long-path-that-fills-more-than-the-whole-sort-key/"
	};
	static const char *const rare[] = { "7.00001", "-7.00001", "2026.1.1", "20.5.0",
					    "yes",     "no",	   "string:" };
	int32_t form = below(o, 12);
	char text[80];
	struct attr a;

	if (form == 11)
		return;
	if (form == 10)
		(void)snprintf(text, sizeof(text), "%s", rare[below(o, 7)]);
	else
		(void)snprintf(text, sizeof(text), "%s%d", starts[form], below(o, 12));
	xassert(!dir_attr_parse(bytes_str("m"), bytes_str(text), &a) && !attr_set_put(set, &a));
}

static void change(struct oracle *o, uint32_t row, bool withdraw)
{
	static const char *const names[FIELDS] = { "a", "b", "c" };
	static struct attr_set set;
	char key[16], text[16];
	struct attr a;
	int err;

	attr_set_init(&set);
	for (int f = 0; f < FIELDS; f++) {
		o->value[row][f] = f != C && !below(o, 8) ? ABSENT : any_value(o, f);
		(void)snprintf(text, sizeof(text), f == B ? "state%d" : "%d", o->value[row][f]);
		xassert(!dir_attr_parse(bytes_str(names[f]), bytes_str(text), &a));
		xassert(o->value[row][f] == ABSENT || !attr_set_put(&set, &a));
	}
	add_mixed(o, &set);
	(void)snprintf(key, sizeof(key), "%u", row);
	o->w->op = (struct directory_op){ .kind = withdraw ? DIRECTORY_WITHDRAW : DIRECTORY_PROVIDE,
					  .space = bytes_str(o->space),
					  .key = bytes_str(key),
					  .attrs = &set,
					  .ttl_ms = TTL_MS };
	err = dir_op_run(o->w, row % NODES);
	if (err != (withdraw && !o->exists[row] ? -ESRCH : 0))
		dir_fail(o->w, "dir-provide", "%s: a change of %u: error %d", o->space, row, err);
	o->exists[row] = !withdraw;
}

/* Append an expression without "not", so that a missing attribute simply does not match. */
static void any_expression(struct oracle *o, int depth, bool out[ROWS])
{
	int form = below(o, depth ? 9 : 5), f = form == 4 ? B : below(o, 4) ? A : C;
	int32_t x = any_value(o, f), y = form == 1 ? x + below(o, 20) : any_value(o, f);
	const char *name = f == A ? "a" : "c";
	bool other[ROWS];

	if (form > 4) {
		SAY(o, "(");
		any_expression(o, depth - 1, out);
		SAY(o, form % 2 ? " and " : " or ");
		any_expression(o, depth - 1, other);
		SAY(o, ")");
		for (uint32_t i = 0; i < ROWS; i++)
			out[i] = form % 2 ? out[i] && other[i] : out[i] || other[i];
		return;
	}
	if (form == 4)
		SAY(o, "b in (state%d, state%d)", x, y);
	else if (form < 2)
		SAY(o, form ? "%s in %d..%d" : "%s in (%d, %d)", name, x, y);
	else
		SAY(o, form == 2 ? "%s < %d" : "%s >= %d", name, x);
	for (uint32_t i = 0; i < ROWS; i++) {
		int32_t v = o->value[i][f];

		out[i] = o->exists[i] && v != ABSENT &&
			 (form == 1 ? v >= x && v <= y :
			  form == 2 ? v < x :
			  form == 3 ? v >= x :
				      v == x || v == y);
	}
}

/* An index must give the order that sorting all records gives. */
static bool is_in_order(struct oracle *o, const struct directory_item *item)
{
	const struct attr key = { .name = bytes_str("key"),
				  .type = ATTR_STRING,
				  .text = item->key };
	struct found_extra before = o->previous, *e = &o->previous;
	static struct attr_set set;

	set = *item->attrs;
	xassert(!attr_set_put(&set, &key));
	e->key_len = (uint8_t)rank_key(&o->query, &set, 0, e->key);
	return memcmp(before.key, e->key,
		      before.key_len < e->key_len ? before.key_len : e->key_len) <= 0;
}

static void found(struct directory_op *op, const struct directory_item *item)
{
	static const char name[] = "c";
	struct oracle *o = caa_container_of((const char *)op->text.data, struct oracle, text[0]);
	uint32_t row = 0;
	struct attr c;

	for (size_t i = 0; i < item->key.len; i++)
		row = row * 10 + (item->key.data[i] - '0');
	xassert(row < ROWS && attr_set_get(item->attrs, bytes_str(name), &c));
	if (!o->matches[row] || o->found[row] || c.num != o->value[row][C] ||
	    (o->ordered && c.num > o->last) || !is_in_order(o, item))
		dir_fail(o->w, "dir-true", "%s: '%s' returns %u wrongly", o->space, o->text, row);
	o->found[row] = true;
	o->found_n++;
	o->last = (int32_t)c.num;
}

/* Read all pages, each at another node. Return: the sum of their counts. */
static uint32_t read_pages(struct oracle *o)
{
	char cursor[DIRECTORY_CURSOR_MAX] = "";
	struct dir_world *w = o->w;
	uint32_t count = 0;

	memset(o->found, 0, sizeof(o->found));
	o->found_n = 0;
	o->last = INT32_MAX;
	o->previous.key_len = 0;
	xassert(!query_parse(bytes_str(o->text), &o->query, &(struct query_error){ 0 }));
	do {
		w->op = (struct directory_op){ .found = found,
					       .kind = DIRECTORY_QUERY,
					       .space = bytes_str(o->space),
					       .text = bytes_str(o->text),
					       .after = bytes_str(cursor) };
		if (dir_op_run(w, dir_alive(w)) || w->op.outcome == DIRECTORY_PARTIAL)
			dir_fail(w, "dir-query", "%s: '%s': error %d, or partial", o->space,
				 o->text, w->op.status);
		count += w->op.count;
		memcpy(cursor, w->op.cursor, sizeof(cursor));
	} while (cursor[0] && !w->out->failed);
	return count;
}

static void query(struct oracle *o)
{
	static const char *const indexed[] = { "a", "b", "m", "m", "key" };
	int form = below(o, strcmp(o->space, "plain") ? 10 : 4);
	uint32_t want = 0, got;

	o->text[0] = 0;
	memcpy(o->matches, o->exists, sizeof(o->matches));
	if (form < 8)
		any_expression(o, 2, o->matches);
	o->ordered = form == 1;
	SAY(o, "%s",
	    form == 0 ? " count" :
	    form == 1 ? " order by c desc" :
	    form == 2 ? " limit 5" :
			"");
	if (form >= 4) {
		SAY(o, " order by %s", indexed[below(o, 5)]);
		SAY(o, "%s", below(o, 2) ? " desc" : "");
		SAY(o, "%s", below(o, 3) ? "" : ", c");
		SAY(o, "%s", below(o, 3) ? "" : " limit 3");
	}
	for (uint32_t i = 0; i < ROWS; i++)
		want += o->matches[i];
	got = read_pages(o);
	if (got != want || (form && o->found_n != want))
		dir_fail(o->w, "dir-found", "%s: '%s' finds %u instead of %u", o->space, o->text,
			 got, want);
}

/* A provider restarts and then changes its records, whose old index entries it no longer knows. */
static void restart_one(struct oracle *o)
{
	uint32_t node = (uint32_t)below(o, NODES);

	if (node_serves(o->w->node[node].node, 0, bytes_str("\377d")))
		node = (node + 1) % NODES;
	dir_node_restart(&o->w->node[node]);
	dir_pass(o->w, REPAIR_NS);
	for (uint32_t row = node; row < ROWS; row += NODES)
		change(o, row, !below(o, 3));
}

static void try_space(struct dir_world *w, const char *space)
{
	static struct oracle o;

	o = (struct oracle){ .w = w, .space = space };
	for (uint32_t row = 0; row < ROWS; row++)
		change(&o, row, false);
	for (uint32_t round = 0; round < ROUNDS && !w->out->failed; round++) {
		for (uint32_t i = 0; i < QUERIES && !w->out->failed; i++)
			query(&o);
		for (uint32_t i = 0; i < ROWS / 4; i++)
			change(&o, (uint32_t)below(&o, ROWS), !below(&o, 4));
		if (round == 1)
			restart_one(&o);
	}
}

void dir_run_oracle(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	struct dir_world *w = calloc(1, sizeof(*w));

	xassert(w);
	dir_world_init(w, seed, out);
	w->limits = (struct directory_config){ .own_max = ROWS, .page_max = PAGE, .bucket_max = 4 };
	dir_ring_start(w, NODES, spaces);
	try_space(w, "ring");
	try_space(w, "plain");
	try_space(w, "trie");
	out->hash = w->hash;
	dir_world_exit(w);
	free(w);
}
