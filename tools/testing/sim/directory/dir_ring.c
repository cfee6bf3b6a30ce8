// SPDX-License-Identifier: GPL-2.0-or-later
/* Namespaces that the grid itself keeps, with both backends, over a key store of some nodes. */
#include "dir.h"

#include <stdlib.h>

#include <common/base/assert.h>

#include "chance.h"

#define NODES	   4
#define START_NS   (20 * ENV_SEC)
#define START_MAX  20
#define TTL_MS	   30000
#define LOAD_MAX   4000
#define ROUNDS	   12
#define KEYS	   3
#define WAN_NODES  7
/* Longer than the scenario with sites. */
#define WAN_TTL_MS 3600000
/* The namespaces are read again by then, and expired records are removed. */
#define NAMES_NS   (11 * ENV_SEC)
#define CLEAN_NS   (400 * ENV_SEC)

static const char spaces[] = "jobs backend=ring index=load,other\n"
			     "once backend=ring index=load\n"
			     "soft backend=kad parts=2 replicas=2 read=one\n";
/* One goes, another one loses an index. */
static const char fewer[] = "jobs backend=ring index=other\n"
			    "soft backend=kad parts=2 replicas=2 read=one\n";

static void written(struct txn_run *run)
{
	((struct dir_world *)run->ctx)->done = true;
}

/* As xosctl does, through one node. */
static void make_spaces(struct dir_world *w, const char *text)
{
	struct txn_step step = { .kind = TXN_WRITE,
				 .key = bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN),
				 .value = bytes_str(text) };
	struct txn_run run = { .done = written, .ctx = w, .steps = &step, .steps_n = 1 };

	for (uint32_t i = 0; i < START_MAX; i++) {
		w->done = false;
		xassert(!txn_own_start(node_txns(w->node[0].node), &run));
		while (!w->done)
			dir_pass(w, ENV_SEC);
		if (!run.status)
			break;
		dir_pass(w, START_NS);
	}
	if (run.status)
		dir_fail(w, "dir-spaces", "the namespaces cannot be made: error %d", run.status);
	dir_pass(w, NAMES_NS);
}

static void change_any(struct dir_world *w, const char *space)
{
	uint32_t node = (uint32_t)rng_below(&w->rng, w->n),
		 key = (uint32_t)rng_below(&w->rng, KEYS);
	uint32_t record = w->records ? (uint32_t)rng_below(&w->rng, w->records) : 0;
	int err;

	if (w->records && !rng_below(&w->rng, 4))
		err = dir_withdraw(w, space, record);
	else
		err = dir_provide(w, space, node, key, (int64_t)rng_below(&w->rng, LOAD_MAX),
				  TTL_MS);
	if (err)
		dir_fail(w, "dir-provide", "a change in %s fails: error %d", space, err);
}

static void try_space(struct dir_world *w, const char *space)
{
	w->records = 0;
	for (uint32_t i = 0; i < ROUNDS && !w->out->failed; i++) {
		change_any(w, space);
		dir_expect(w, space, dir_alive(w), (int64_t)rng_below(&w->rng, LOAD_MAX), space);
		if (!rng_below(&w->rng, 4))
			dir_pass(w, rng_below(&w->rng, TTL_MS * ENV_MS));
	}
	dir_pass(w, TTL_MS * ENV_MS);
	dir_expect(w, space, dir_alive(w), LOAD_MAX, "when all times are over");
}

static void all_read(struct dht_op *op)
{
	struct dir_world *w = op->ctx;
	struct dht_item item;
	size_t pos = 0;

	w->done = true;
	/* Only the head and the change log of the remaining namespace may be left. */
	while (!op->status && dht_op_item(op, &pos, &item)) {
		if (!bytes_has_prefix(item.key, bytes_str("\377d\4jobsh")) &&
		    !bytes_has_prefix(item.key, bytes_str("\377d\4jobsl")))
			dir_fail(w, "dir-clean", "an expired record stays in the key store");
	}
}

/* What is over is not only hidden: it goes, also when its namespace or its index went before. */
static void expect_clean(struct dir_world *w)
{
	struct dht_op op = { .done = all_read,
			     .ctx = w,
			     .kind = DHT_RANGE,
			     .key = bytes_str("\xff"
					      "d"),
			     .to = bytes_str("\xff"
					     "e") };

	w->records = 0;
	if (dir_provide(w, "jobs", 0, 0, 1, TTL_MS) || dir_provide(w, "once", 0, 0, 1, TTL_MS))
		dir_fail(w, "dir-provide", "node 0 cannot provide");
	make_spaces(w, fewer);
	dir_pass(w, CLEAN_NS);
	w->done = false;
	xassert(!dht_op_start(node_dht(w->node[0].node), &op));
	while (!w->done)
		dir_pass(w, ENV_SEC);
	if (op.status)
		dir_fail(w, "dir-clean", "the key store cannot be read: error %d", op.status);
}

void dir_ring_start(struct dir_world *w, uint32_t nodes, const char *text)
{
	w->ring = true;
	for (uint32_t i = 0; i < nodes; i++) {
		dir_node_start(w);
		dir_pass(w, 100 * ENV_MS);
	}
	dir_pass(w, START_NS);
	make_spaces(w, text);
}

void dir_ring_run(uint64_t seed, struct run_result *out)
{
	struct dir_world *w = calloc(1, sizeof(*w));

	xassert(w);
	dir_world_init(w, seed, out);
	dir_ring_start(w, NODES, spaces);
	if (!out->failed)
		try_space(w, "jobs");
	if (!out->failed)
		expect_clean(w);
	if (!out->failed)
		try_space(w, "soft");
	out->hash = w->hash;
	dir_world_exit(w);
	free(w);
}

static void expect_complete(struct dir_world *w, const char *space)
{
	w->records = 0;
	for (uint32_t i = 0; i < ROUNDS && !w->out->failed; i++) {
		int err = i % 4 == 3 ? dir_withdraw(w, space, w->records - 1) :
				       dir_provide(w, space, dir_alive(w), i, i, WAN_TTL_MS);

		if (err)
			dir_fail(w, "dir-provide", "a change in %s fails: error %d", space, err);
		dir_expect(w, space, dir_alive(w), LOAD_MAX, space);
		if (w->op.outcome != DIRECTORY_COMPLETE)
			dir_fail(w, "dir-complete", "a result in %s is partial", space);
	}
}

void dir_run_wan(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	struct dir_world *w = calloc(1, sizeof(*w));

	xassert(w);
	dir_world_init(w, seed, out);
	/* In the other seeds the delay appears just before the first operation. */
	if (seed & 2)
		w->wan = wan_reference(seed);
	dir_ring_start(w, WAN_NODES, spaces);
	w->wan = wan_reference(seed);
	expect_complete(w, "nodes");
	expect_complete(w, "jobs");
	out->hash = w->hash;
	dir_world_exit(w);
	free(w);
}
