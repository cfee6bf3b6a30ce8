// SPDX-License-Identifier: GPL-2.0-or-later
/* Setup of the replica. Its items exist before the node has transactions; its votes come with those. */
#include <kv/replica/owner.h>

#include <kv/api/watch.h>
#include <kv/replica/line.h>
#include <kv/replica/pin.h>
#include <kv/replica/repair/repair.h>

size_t replica_items_size(const struct dht_config *cfg)
{
	return write_backs_size(cfg) + hints_size(cfg) + 2 * (size_t)PAGE_RECORD_MAX +
	       repair_size(cfg) + pins_size(cfg) + line_size() + 64;
}

void replica_items_init(struct dht *dht, struct arena *arena)
{
	dht->record = arena_alloc(arena, PAGE_RECORD_MAX);
	dht->stored = arena_alloc(arena, PAGE_RECORD_MAX);
	write_backs_init(dht, arena);
	repair_init(dht, arena);
	pins_init(dht, arena);
	line_init(dht, arena);
	hints_init(dht, arena);
}

void replica_items_start(struct dht *dht)
{
	repair_start(dht);
	pins_start(dht);
}

size_t replica_votes_size(const struct txn_config *cfg)
{
	return sizeof(struct replica) + TXN_GROUPS_MAX * sizeof(struct txn_group) +
	       TXN_WRITERS_MAX * sizeof(struct txn_writer) + DHT_INLINE_MAX + PAGE_RECORD_MAX +
	       cfg->votes_max * (sizeof(struct txn_held) + sizeof(struct index_node)) +
	       TXN_HELD_BUCKETS * sizeof(struct index_node *) + txn_round_size(cfg) + 256;
}

void replica_votes_init(struct dht *dht, struct arena *arena, const struct txn_config *cfg,
			struct txn_counters *count, const struct replica_recovery *recovery)
{
	struct replica *rp = arena_alloc(arena, sizeof(*rp));

	dht->replica = rp;
	rp->env = dht->env;
	rp->store = dht->store;
	rp->ring = dht->ring;
	rp->dht = dht;
	rp->cfg = *cfg;
	rp->count = count;
	rp->recovery = *recovery;
	rp->group = arena_alloc(arena, TXN_GROUPS_MAX * sizeof(*rp->group));
	rp->writer = arena_alloc(arena, TXN_WRITERS_MAX * sizeof(*rp->writer));
	rp->patched = arena_alloc(arena, DHT_INLINE_MAX);
	rp->in = arena_alloc(arena, PAGE_RECORD_MAX);
	rp->held = arena_alloc(arena, cfg->votes_max * sizeof(*rp->held));
	rp->held_node = arena_alloc(arena, cfg->votes_max * sizeof(*rp->held_node));
	index_init(&rp->held_index,
		   arena_alloc(arena, TXN_HELD_BUCKETS * sizeof(struct index_node *)),
		   TXN_HELD_BUCKETS);
	txn_round_init(rp, arena);
	txn_held_init(rp);
}

void replica_votes_start(struct replica *rp)
{
	env_timer_set(rp->env, &rp->sweep, TXN_SWEEP_NS);
}

bool replica_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	return dht_replica_recv(dht, from, h) || repair_recv(dht, from, h) ||
	       hints_recv(dht, from, h);
}
