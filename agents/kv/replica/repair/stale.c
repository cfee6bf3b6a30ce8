// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Below the horizon, a key without a value may have been deleted and collected, and a message
 * that brings a value may be older than that. The replica then trusts only its own requests to
 * the other classes: no owner still has a value once its tombstone has been removed anywhere.
 */
#include <kv/replica/repair/stale.h>

#include <kv/replica/repair/repair.h>
#include <overlay/ring/items/horizon.h>

/* No client operation and no repair waits for the answer to a write with this number. */
#define UNANSWERED_OP 0xffff

static bool probe_active(const struct dht *dht)
{
	const struct repair_probe *p = &dht->repair->probe;

	return env_now(dht->env) < p->until_ns && p->changes == ring_changes(dht->ring);
}

/* The first key after @key. Return: false if there is none. */
static bool key_after(struct bytes key, struct ring_key *out)
{
	ring_key_set(out, key);
	if (out->len < RING_KEY_MAX) {
		out->b[out->len++] = 0;
		return true;
	}
	while (out->len && !++out->b[out->len - 1])
		out->len--;
	return out->len;
}

/* One key at a time; a request that finds the probe busy is repeated by its coordinator. */
static void probe_start(struct dht *dht, struct bytes key)
{
	struct wire_dht_newer m = { .grid = ring_grid(dht->ring), .from = key };
	struct repair_probe *p = &dht->repair->probe;
	struct ring_key to;

	if (probe_active(dht) || !ring_arc(dht->ring))
		return;
	m.has_to = key_after(key, &to);
	m.to = ring_key_bytes(&to);
	m.op = p->op = env_random(dht->env) | 0xffff;
	p->until_ns = env_now(dht->env) + dht->cfg.ask_ns;
	p->changes = ring_changes(dht->ring);
	ring_key_set(&p->key, key);
	for (m.class = 0; m.class < ring_replicas(dht->ring); m.class ++) {
		const struct dht_cached *c = dht_cache_find(dht, m.class, key);

		if (m.class == ring_arc(dht->ring)->class)
			continue;
		if (c)
			ring_link_send(dht->link, &wire_dht_newer_msg, &m, &c->owner, true);
		else
			dht_cache_seek(dht, m.class, key);
	}
}

static void write_to_self(struct dht *dht, uint64_t op, struct bytes key,
			  const struct wire_dht_record *record)
{
	struct wire_dht_write m = {
		.grid = ring_grid(dht->ring),
		.op = op,
		.class = ring_arc(dht->ring)->class,
		.key = key,
		.record = *record,
	};

	ring_link_send(dht->link, &wire_dht_write_msg, &m, &dht->link->self, true);
}

void repair_probe_answer(struct dht *dht, const struct wire_dht_newer_answer *a)
{
	const struct repair_probe *p = &dht->repair->probe;
	struct wire_dht_entry e;
	size_t pos = 0;

	if (a->op == p->op && probe_active(dht) && ring_arc(dht->ring) &&
	    wire_dht_entry_list_next(&a->items, &pos, &e) &&
	    bytes_eq(e.key, ring_key_bytes(&p->key)))
		write_to_self(dht, p->op, e.key, &e.record);
}

static bool pass_fetching(const struct dht *dht, struct bytes key)
{
	const struct dht_repair *r = dht->repair;

	return (r->state == REPAIR_FETCH || r->state == REPAIR_STORE) &&
	       r->changes == ring_changes(dht->ring) &&
	       bytes_cmp(key, ring_key_bytes(&r->from)) >= 0 &&
	       (!r->to.len || bytes_cmp(key, ring_key_bytes(&r->to)) < 0);
}

bool dht_fetching(const struct dht *dht, struct bytes key)
{
	if (MUTANT(gc_removes_during_fetch))
		return false;
	return pass_fetching(dht, key) ||
	       (probe_active(dht) && bytes_eq(key, ring_key_bytes(&dht->repair->probe.key)));
}

/* Is the write the result of a fetch of this node that is still in flight? */
bool repair_vouches(struct dht *dht, const struct env_peer *from, const struct wire_dht_write *q)
{
	struct dht_repair *r = dht->repair;

	if (!xos_id_eq(&from->id, &dht->link->self.id))
		return false;
	if (q->op == r->probe.op && probe_active(dht)) {
		r->probe.until_ns = 0;
		return true;
	}
	return q->op == r->op && pass_fetching(dht, q->key);
}

bool dht_value_stale(struct dht *dht, struct bytes key, const struct wire_dht_stored *have,
		     uint64_t counter)
{
	if (counter > ring_horizon(dht->ring)->floor || (have->counter && !have->tombstone))
		return false;
	probe_start(dht, key);
	return true;
}

void dht_tombstone_store(struct dht *dht, const struct wire_dht_seen *tombstone)
{
	struct wire_dht_record record = { .counter = tombstone->counter,
					  .writer = tombstone->writer,
					  .tombstone = true };

	write_to_self(dht, UNANSWERED_OP, tombstone->key, &record);
}
