// SPDX-License-Identifier: GPL-2.0-or-later
/* A namespace in the Kademlia overlay, through loss, lies and churn. */
#include "dir.h"

#include <stdlib.h>

#include <common/base/assert.h>

#include "chance.h"

#define SPACE	     "nodes"
#define JOIN_NS	     (30 * ENV_SEC)
/* Nodes say again what they provide after this time; it counts for three of them. */
#define REFRESH_NS   (15 * ENV_SEC)
#define TTL_MS	     45000
#define LONG_TTL_MS  (3600 * 1000)
#define SHORT_TTL_MS 5000
#define LOOKS	     4
#define LOSS_MAX     100000
#define LOAD_MAX     4000
#define ALL	     INT32_MAX
/* After this time nobody remembers who died. */
#define FORGOTTEN_NS (600 * ENV_SEC)
/* Longest way of a lookup: as each step gains some bits, it is shorter than this. */
#define HOPS_MAX(n)  (2 + (32 - (uint32_t)__builtin_clz(n)) / 2)

/* Key 0 changes all the time, key 1 was provided once. */
enum { KEY_CHANGES, KEY_STAYS, KEY_SHORT };

static int64_t any_load(struct dir_world *w)
{
	return (int64_t)rng_below(&w->rng, LOAD_MAX);
}

static void refresh(struct dir_world *w, bool calm)
{
	for (uint32_t i = 0; i < w->n; i++) {
		int err = w->node[i].dead ?
				  0 :
				  dir_provide(w, SPACE, i, KEY_CHANGES, any_load(w), TTL_MS);

		if (err && calm)
			dir_fail(w, "dir-provide", "node %u: error %d", i, err);
	}
}

/* Time passes, and what changes is provided again and again. */
static void live(struct dir_world *w, uint64_t ns, bool calm)
{
	uint64_t end = w->now_ns + ns;

	while (w->now_ns < end && !w->out->failed) {
		refresh(w, calm);
		dir_pass(w, REFRESH_NS);
	}
}

static void expect_all(struct dir_world *w, const char *when)
{
	for (uint32_t i = 0; i < LOOKS && !w->out->failed; i++) {
		dir_expect(w, SPACE, dir_alive(w), i % 2 ? any_load(w) : ALL, when);
		if (w->op.outcome != DIRECTORY_COMPLETE)
			dir_fail(w, "dir-complete", "an answer is partial %s", when);
		if (w->op.hops > HOPS_MAX(w->n))
			dir_fail(w, "dir-hops", "a lookup took %u steps among %u nodes %s",
				 w->op.hops, w->n, when);
	}
}

static void join(struct dir_world *w, uint32_t n)
{
	while (n--) {
		dir_node_start(w);
		dir_pass(w, rng_below(&w->rng, 400 * ENV_MS));
	}
	dir_pass(w, JOIN_NS);
}

/* A record whose provider lives. */
static uint32_t any_record(struct dir_world *w)
{
	uint32_t i;

	do {
		i = (uint32_t)rng_below(&w->rng, w->records);
	} while (w->node[w->truth[i].node].dead);
	return i;
}

/* What is withdrawn is gone at once, what is over too; nobody speaks for others, nothing old comes back. */
static void change(struct dir_world *w)
{
	uint32_t node = dir_alive(w), record = any_record(w);

	if (dir_provide(w, SPACE, node, KEY_SHORT, any_load(w), SHORT_TTL_MS) ||
	    dir_provide(w, SPACE, node, KEY_STAYS, any_load(w), LONG_TTL_MS) ||
	    dir_provide(w, SPACE, node, KEY_STAYS, any_load(w), LONG_TTL_MS))
		dir_fail(w, "dir-provide", "node %u cannot provide", node);
	expect_all(w, "after changes");
	dir_replay(w);
	expect_all(w, "after old messages");
	dir_forge(w, SPACE, record);
	expect_all(w, "after a lie");
	if (dir_withdraw(w, SPACE, record))
		dir_fail(w, "dir-withdraw", "record %u cannot be withdrawn", record);
	expect_all(w, "after a withdrawal");
	dir_pass(w, SHORT_TTL_MS * ENV_MS);
	expect_all(w, "when a time is over");
}

/* Nodes die and others come, until hardly anybody is left who held the records at first. */
static void churn(struct dir_world *w)
{
	uint32_t old = w->n;

	for (uint32_t i = 1; i < old && !w->out->failed; i++) {
		/* Some stay, to see what becomes of their records. */
		if (i % 4 == 1)
			continue;
		w->node[i].dead = true;
		if (w->n < DIR_NODES_MAX)
			dir_node_start(w);
		if (i % 4 == 0)
			live(w, REFRESH_NS, false);
	}
}

static bool knows(const struct dir_node *n, const struct xos_id *id)
{
	const struct trie *t = &directory_kad(n->d)->trie;

	for (uint32_t i = 0; i < t->n; i++) {
		if (xos_id_eq(&t->v[i].peer.id, id))
			return true;
	}
	return false;
}

static void expect_forgotten(struct dir_world *w)
{
	for (uint32_t i = 0; i < w->n; i++) {
		for (uint32_t k = 0; k < w->n && !w->node[i].dead; k++) {
			if (w->node[k].dead && knows(&w->node[i], &w->node[k].self.id))
				dir_fail(w, "dir-forgotten", "node %u still knows %u, which died",
					 i, k);
		}
	}
}

static void overlay(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	struct dir_world *w = calloc(1, sizeof(*w));

	xassert(w);
	dir_world_init(w, seed, out);
	join(w, (uint32_t)chance_between(&w->rng, 4, DIR_NODES_MAX / 2));
	for (uint32_t i = 0; i < w->n && !out->failed; i++) {
		if (dir_provide(w, SPACE, i, KEY_STAYS, any_load(w), LONG_TTL_MS))
			dir_fail(w, "dir-provide", "node %u cannot provide", i);
	}
	live(w, REFRESH_NS, true);
	expect_all(w, "at first");
	if (!out->failed)
		change(w);
	if (!out->failed && !opt->calm) {
		w->loss_ppm = (uint32_t)rng_below(&w->rng, LOSS_MAX);
		churn(w);
		w->loss_ppm = 0;
		live(w, FORGOTTEN_NS, true);
		expect_all(w, "after deaths");
		expect_forgotten(w);
		change(w);
	}
	out->hash = w->hash;
	dir_world_exit(w);
	free(w);
}

void dir_run(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	overlay(seed, opt, out);
	if (!out->failed)
		dir_ring_run(seed, out);
}

/* --- directed scenarios ----------------------------------------------------------- */

/* So many that the provider is rarely one of the three holders of its own record. */
#define SCRIPT_NODES 24

static void run_script(uint64_t seed, void (*script)(struct dir_world *w), struct run_result *out)
{
	struct dir_world *w = calloc(1, sizeof(*w));

	xassert(w);
	dir_world_init(w, seed, out);
	join(w, SCRIPT_NODES);
	if (dir_provide(w, SPACE, 0, KEY_STAYS, 1, LONG_TTL_MS))
		dir_fail(w, "dir-provide", "node 0 cannot provide");
	script(w);
	out->hash = w->hash;
	dir_world_exit(w);
	free(w);
}

/* Only the messages that stored the first value arrive again. */
static void replay(struct dir_world *w)
{
	uint32_t first = w->replay_n;

	if (dir_provide(w, SPACE, 0, KEY_STAYS, 2, LONG_TTL_MS))
		dir_fail(w, "dir-provide", "node 0 cannot provide");
	xassert(first && w->replay_n <= DIR_REPLAY_MAX);
	w->replay_n = first;
	dir_replay(w);
	expect_all(w, "after old messages");
}

/* Others join, and all first nodes but the provider die. */
static void new_holders(struct dir_world *w)
{
	join(w, DIR_NODES_MAX - SCRIPT_NODES);
	for (uint32_t i = 1; i < SCRIPT_NODES; i++)
		w->node[i].dead = true;
	dir_pass(w, FORGOTTEN_NS);
	expect_all(w, "after deaths");
}

void dir_run_replay(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	run_script(seed, replay, out);
}

void dir_run_new_holders(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	run_script(seed, new_holders, out);
}
