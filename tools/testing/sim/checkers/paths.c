// SPDX-License-Identifier: GPL-2.0-or-later
#include "checkers/paths.h"

#include <stdio.h>

#include "machine.h"

#define PATHS	 (sizeof(names) / sizeof(*names))
#define PER_LINE 4

/* Counters of nodes, and events of the simulator. List only what one seed in 25, or more, takes. */
static const char *const names[] = {
	"sim_default_limits",  "sim_small_limits",   "sim_client_agent",
	"sim_shared_machine",  "link_batches",	     "ring_transfers_aborted",
	"ring_claims_done",    "ring_passed",	     "ring_borders_moved",
	"ring_merges",	       "dht_slot_waits",     "dht_write_backs",
	"dht_replica_scans",   "dht_replica_doubts", "dht_line_waits",
	"dht_large_reads",     "dht_pins_kept",	     "dht_repair_taken",
	"hot_reads",	       "hot_invalidated",    "txn_committed",
	"txn_conflicts",       "txn_second_rounds",  "txn_settled",
	"txn_locked",	       "txn_stale",	     "txn_large",
	"txn_deltas",	       "txn_queued",	     "txn_unknown",
	"gc_removed",	       "pubsub_delivered",   "dht_batches",
	"dht_ungrouped_reads", "copy_items_matched", "copy_ranges_fetched",
	"copy_rewinds",	       "gc_removed_fenced",  "forward_served",
	"sim_minority_dead",   "ring_resumed",	     "pubsub_trimmed",
	"pubsub_full",	       "pubsub_pinned",	     "dht_checked",
};

_Static_assert(PATHS <= PATHS_MAX, "struct sim_stats has a counter for each path");

void paths_take(struct sim *s, const char *name)
{
	for (size_t i = 0; i < PATHS; i++)
		s->stats.paths[i] = s->stats.paths[i] || !strcmp(name, names[i]);
}

static void counter_visit(void *ctx, const char *name, const char *help, uint64_t value)
{
	if (value)
		paths_take(ctx, name);
}

void paths_collect(const struct machine *m)
{
	struct sim *s = m->sim;

	node_counters(m->node, &(struct counter_sink){ counter_visit, s });
	if (!txns_counters(node_txns(m->node))->committed)
		return;
	paths_take(s, s->plan.node.ops_max ? "sim_small_limits" : "sim_default_limits");
	if (machine_is_client(m))
		paths_take(s, "sim_client_agent");
	if (machine_host(m) != m->index)
		paths_take(s, "sim_shared_machine");
}

const char *paths_missing(const uint64_t *seeds)
{
	for (size_t i = 0; i < PATHS; i++) {
		if (!seeds[i])
			return names[i];
	}
	return NULL;
}

void paths_print(const uint64_t *seeds)
{
	printf("paths      seeds that took each");
	for (size_t i = 0; i < PATHS; i++)
		printf("%s%s %llu", i % PER_LINE ? ", " : "\n           ", names[i],
		       (unsigned long long)seeds[i]);
	putchar('\n');
}
