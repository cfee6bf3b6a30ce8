// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The writer of the item table; kernel/lookup/items.c reads it concurrently. A valid item is always
 * the reply that this node would send to a read of its key.
 */
#include <kv/coordinator/hot/hot_priv.h>

#include <common/base/siphash.h>
#include <overlay/ring/items/zones.h>
#include <overlay/ring/serving.h>

#define STORE(field, value) __atomic_store_n(&(field), value, __ATOMIC_RELEASE)

static struct xos_lookup_set *set_of(const struct hot *hot, uint64_t tag)
{
	return &hot->host.table->set[tag & (hot->host.capacity / XOS_LOOKUP_WAYS - 1)];
}

static int way_of(const struct xos_lookup_set *set, uint64_t tag)
{
	for (int way = 0; way < XOS_LOOKUP_WAYS; way++) {
		if (set->tag[way] == tag)
			return way;
	}
	return -1;
}

/* Return: whether the item was valid. */
static bool item_invalidate(struct xos_lookup_items *table, struct xos_lookup_item *item)
{
	bool valid = !(item->seq & 1) && item->generation == table->generation;

	STORE(item->seq, item->seq | 1);
	/* The kernel sees this before any new data, and before any message that follows. */
	__atomic_thread_fence(__ATOMIC_SEQ_CST);
	STORE(table->count, table->count - valid);
	return valid;
}

static bool has_votes(struct bytes record)
{
	struct wire_dht_stored s;
	struct wire_dht_vote vote;
	size_t pos = 0;

	return !wire_set_decode(&wire_dht_stored_set, record, &s) &&
	       wire_dht_vote_list_next(&s.votes, &pos, &vote);
}

/* The record of a key is about to change. Its item keeps the place, for when it is read again. */
static void key_written(void *ctx, struct bytes key, struct bytes record)
{
	struct hot *hot = ctx;
	struct xos_lookup_set *set;
	uint64_t tag;
	int way;

	if (!hot->host.table->count || MUTANT(hot_write_ignored) ||
	    (MUTANT(hot_invalidates_late) && has_votes(record)))
		return;
	tag = siphash(hot->id_key.half[0], key.data, key.len);
	set = set_of(hot, tag);
	way = way_of(set, tag);
	if (way >= 0)
		hot->count.invalidated += item_invalidate(hot->host.table, &set->item[way]);
}

static void lease_publish(struct hot *hot)
{
	STORE(hot->host.table->lease_end_ns,
	      MUTANT(hot_lease_ignored) ? UINT64_MAX : ring_serving_until(hot->dht->ring));
}

static void serving_changed(void *ctx, bool revoked)
{
	struct hot *hot = ctx;
	struct xos_lookup_items *table = hot->host.table;

	if (!revoked) {
		lease_publish(hot);
		return;
	}
	if (MUTANT(hot_ring_change_ignored) ||
	    (MUTANT(hot_stale_epoch) && hot->arc_changes == ring_changes(hot->dht->ring)))
		return;
	hot->count.flushes += table->count != 0;
	STORE(table->generation, table->generation + 1);
	STORE(table->lease_end_ns, 0);
	STORE(table->count, 0);
	__atomic_thread_fence(__ATOMIC_SEQ_CST);
}

/*
 * The way for a key that has none: one whose item has had no hit lately. Otherwise all items of the
 * set age, so a candidate gets in only if it is requested more often than one of them.
 */
static int way_claim(struct xos_lookup_set *set)
{
	uint8_t uses[XOS_LOOKUP_WAYS];

	for (int way = 0; way < XOS_LOOKUP_WAYS; way++) {
		uses[way] = __atomic_load_n(&set->uses[way], __ATOMIC_RELAXED);
		if (!set->tag[way])
			return way;
	}
	for (int way = 0; way < XOS_LOOKUP_WAYS; way++) {
		if (!uses[way] || MUTANT(hot_admits_all))
			return way;
	}
	for (int way = 0; way < XOS_LOOKUP_WAYS; way++)
		STORE(set->uses[way], uses[way] - 1);
	return -1;
}

static void item_write(struct hot *hot, struct xos_lookup_item *item, const uint64_t id[2],
		       const struct hot_copy *copy)
{
	struct xos_lookup_items *table = hot->host.table;
	uint32_t head_len;

	if (!MUTANT(hot_torn_item))
		item_invalidate(table, item);
	item->id[0] = id[0];
	item->id[1] = id[1];
	item->generation = table->generation;
	item->len = (uint16_t)hot_copy_encode(copy, item->data, &head_len);
	item->head_len = (uint16_t)head_len;
	STORE(item->seq, (item->seq | 1) + 1);
	STORE(table->count, table->count + 1);
}

void hot_table_admit(struct hot *hot, struct bytes key)
{
	struct xos_lookup_set *set;
	struct hot_copy copy;
	uint64_t id[2];
	int way;

	if (!hot->host.table || !hot_copy_own(hot->dht, key, &copy))
		return;
	for (int i = 0; i < 2; i++)
		id[i] = siphash(hot->id_key.half[i], key.data, key.len);
	set = set_of(hot, id[0]);
	way = way_of(set, id[0]);
	if (way < 0) {
		way = way_claim(set);
		if (way < 0) {
			hot->count.rejected++;
			return;
		}
		STORE(set->uses[way], 1);
	}
	item_write(hot, &set->item[way], id, &copy);
	STORE(set->tag[way], id[0]);
	hot->arc_changes = ring_changes(hot->dht->ring);
	if (!hot->host.table->lease_end_ns)
		lease_publish(hot);
	hot->count.admitted++;
}

void hot_table_init(struct hot *hot)
{
	uint32_t capacity = hot->host.capacity;

	xassert(capacity >= XOS_LOOKUP_WAYS && !(capacity & (capacity - 1)));
	for (int i = 0; i < 4; i++)
		hot->id_key.half[i / 2][i % 2] = env_random(hot->dht->env);
	/* Items that were never written have generation 0. */
	STORE(hot->host.table->generation, 1);
	zones_before_write(hot->dht->store, key_written, hot);
	ring_serving_watch(hot->dht->ring, serving_changed, hot);
}
