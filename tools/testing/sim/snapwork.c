// SPDX-License-Identifier: GPL-2.0-or-later
#include "snapwork.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <kv/api/snapshot.h>

#include "chance.h"
#include "machine.h"
#include "txnwork.h"

#define ONE_RUN_IN 4
#define THINK_NS   (20 * ENV_MS)
/* Ranges of a reading: the accounts of each group, then the two keys of the pair. */
#define RANGES	   (TXNWORK_GROUPS + 2)

/**
 * struct snapwork - the client
 * @sim: run
 * @rng: its choices
 * @machine: where something is under way, or NULL
 * @snapshot: what it reads; none while its time is 0
 * @op: a range of it
 * @next: which one
 * @same: ranges in a row that were what they were the time before
 * @versions: sum of these, for each range
 * @sum: of its values
 * @from: of @op
 * @to: of @op
 */
struct snapwork {
	struct sim *sim;
	struct rng rng;
	struct machine *machine;
	struct dht_snapshot snapshot;
	struct dht_op op;
	uint32_t next;
	uint32_t same;
	uint64_t versions[RANGES];
	int64_t sum[RANGES];
	uint8_t from[TXNWORK_KEY_MAX];
	uint8_t to[TXNWORK_KEY_MAX];
};

static void work(void *ctx, uint64_t arg);

static void think(struct snapwork *w)
{
	w->machine = NULL;
	sim_after(w->sim, chance_exp(&w->rng, THINK_NS) + 1, work, w, 0);
}

static void judge(struct snapwork *w)
{
	int64_t sum = 0;

	for (uint32_t i = 0; i < TXNWORK_GROUPS; i++)
		sum += w->sum[i];
	if (sum || w->sum[RANGES - 2] != w->sum[RANGES - 1])
		sim_fail(w->sim, "snapshot", "the accounts have %lld, the pair is %lld and %lld",
			 (long long)sum, (long long)w->sum[RANGES - 2],
			 (long long)w->sum[RANGES - 1]);
	w->sim->stats.backups++;
	w->snapshot.at = 0;
}

static void range_take(struct snapwork *w)
{
	uint64_t versions = 1;
	struct dht_item item;
	size_t pos = 0;

	w->sum[w->next] = 0;
	while (dht_op_item(&w->op, &pos, &item)) {
		if (!txnwork_own(item.key))
			continue;
		versions += item.version.writer;
		w->sum[w->next] += txnwork_number(item.value);
	}
	w->same = versions == w->versions[w->next] ? w->same + 1 : 0;
	w->versions[w->next] = versions;
	w->next = (w->next + 1) % RANGES;
	if (w->same == RANGES)
		judge(w);
}

static void range_done(struct dht_op *op)
{
	struct snapwork *w = op->ctx;

	sim_say(w->sim, (int)w->machine->index, "snapshot %llu, range %u: status %d",
		(unsigned long long)op->at, w->next, op->status);
	if (op->status == -ESTALE) {
		w->sim->stats.backups_lost++;
		w->snapshot.at = 0;
	} else if (!op->status && !op->more) {
		range_take(w);
	}
	think(w);
}

static int range_begin(struct snapwork *w)
{
	char kind = w->next < TXNWORK_GROUPS ? 'b' : 'p';
	uint32_t group = w->next % TXNWORK_GROUPS;

	w->op = (struct dht_op){ .done = range_done,
				 .ctx = w,
				 .kind = DHT_RANGE,
				 .at = w->snapshot.at,
				 .key = txnwork_key(w->from, group, kind, 0),
				 .to = txnwork_key(w->to, group, kind, TXNWORK_ACCOUNTS) };
	return node_op(w->machine->node, &w->op);
}

/* One that only some have pinned is read, too: that must be safe. */
static void pinned(struct dht_snapshot *s)
{
	think(s->ctx);
}

static int pin_begin(struct snapwork *w)
{
	memset(w->versions, 0, sizeof(w->versions));
	w->snapshot = (struct dht_snapshot){ .done = pinned, .ctx = w };
	return dht_snapshot_start(node_dht(w->machine->node), &w->snapshot);
}

static void work(void *ctx, uint64_t arg)
{
	struct snapwork *w = ctx;
	struct machine *m = &w->sim->machines[rng_below(&w->rng, w->sim->plan.nodes)];

	if (!w->sim->working)
		return;
	if (!m->node || m->paused_until_ns > w->sim->now_ns || !machine_has_joined(m)) {
		think(w);
		return;
	}
	w->machine = m;
	machine_enter(m);
	if (w->snapshot.at ? range_begin(w) : pin_begin(w))
		think(w);
	machine_leave(m);
}

void snapwork_start(struct sim *s)
{
	struct rng rng;

	rng_seed(&rng, s->plan.seed * 8219);
	if (!s->plan.work.txn_clients || rng_below(&rng, ONE_RUN_IN))
		return;
	s->snapwork = malloc(sizeof(*s->snapwork));
	xassert(s->snapwork);
	*s->snapwork = (struct snapwork){ .sim = s, .rng = rng };
	think(s->snapwork);
}

void snapwork_machine_died(struct sim *s, uint32_t machine)
{
	if (s->snapwork && s->snapwork->machine == &s->machines[machine])
		think(s->snapwork);
}
