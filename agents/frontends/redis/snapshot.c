// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A long read of a collection would lose against every writer, or delay them all with a guard. Instead it
 * has the owners keep the elements that are replaced, validates its keys early, and reads the rest as of
 * the versions of their headers. Each change of an element is later than the header that it replaces, so
 * that yields the elements at the moment of the validation. A lost pin makes a read fail, never wrong.
 */
#include <frontends/redis/redis_priv.h>

#include <common/base/mutant.h>
#include <kv/api/snapshot.h>
#include <kv/gc/gc.h>

/* After this many snapshots that did not hold, a transaction relies on its guard. */
#define SNAPSHOT_TRIES 3

_Static_assert(REDIS_ELEM_PREFIX <= WIRE_PIN_PREFIX_LEN, "a pin covers one collection");

/* Has every requested item been read, apart from elements and those that are not validated? */
static bool keys_known(struct work *w)
{
	for (; w->snapshot.examined < w->items_n; w->snapshot.examined++) {
		const struct item *item = w->item[w->snapshot.examined];

		if (item->wanted && !item->known && !item->advisory && !redis_is_element(item->key))
			return false;
	}
	return true;
}

static bool only_reads_keys(const struct work *w)
{
	const struct span *s;

	cds_list_for_each_entry(s, &w->set.spans, node) {
		if (!redis_is_element(s->from))
			return false;
	}
	return !w->set.sorted && !w->set.unsorted;
}

/* If @item is the header of a collection, fill in the pin for its elements. */
static bool pin_of(const struct item *item, struct snapshot_pin *pin)
{
	struct redis_value v;

	if (!item->known || !item->found || item->advisory || item->key.data[0] == REDIS_HIDDEN)
		return false;
	redis_value_decode(item->old, &v);
	if (!redis_has_elements(&v))
		return false;
	*pin = (struct snapshot_pin){ { REDIS_HIDDEN, REDIS_ELEM }, item->version.counter };
	memcpy(pin->prefix + 2, v.id.b, REDIS_ID_LEN);
	return true;
}

static struct bytes pin_prefix(const struct snapshot_pin *pin)
{
	return bytes_of(pin->prefix, sizeof(pin->prefix));
}

/* Return: the time of the pin that covers @key, or 0. */
static uint64_t pinned_at(const struct work_snapshot *snap, struct bytes key)
{
	for (uint32_t i = 0; i < snap->pins_n; i++) {
		if (bytes_has_prefix(key, pin_prefix(&snap->pins[i])))
			return snap->pins[i].at;
	}
	return 0;
}

/*
 * Owners cannot serve a time from before their last garbage collection. A collection that has not been
 * written for that long is read as it is, and its header is validated at the end.
 */
static void collections_pin(struct work *w)
{
	const struct redis_config *config = &w->r->config;
	uint64_t recent_us = gc_recent_us(config->gc);
	struct work_snapshot *snap = &w->snapshot;

	snap->number = env_random(config->env);
	for (uint32_t i = 0; i < w->items_n && snap->pins_n < SNAPSHOT_COLLECTIONS; i++) {
		struct snapshot_pin *pin = &snap->pins[snap->pins_n];

		if (!pin_of(w->item[i], pin) || pin->at < recent_us)
			continue;
		dht_prefix_pin(config->dht, snap->number, pin_prefix(pin), pin->at);
		snap->pins_n++;
	}
}

bool snapshot_due(struct work *w)
{
	const struct redis_config *config = &w->r->config;
	struct work_snapshot *snap = &w->snapshot;

	if (snap->state != SNAPSHOT_NONE)
		return snap->state == SNAPSHOT_PINNED;
	if (w->mem_used < (config->limits.snapshot_bytes ?: SNAPSHOT_BYTES) || !keys_known(w))
		return false;
	snap->state = SNAPSHOT_DECLINED;
	if (w->batch.writes || !work_strict(w) || !config->gc || snap->taken == SNAPSHOT_TRIES ||
	    !only_reads_keys(w))
		return false;
	snap->pins = work_mem(w, &w->keep, SNAPSHOT_COLLECTIONS * sizeof(*snap->pins));
	if (snap->pins)
		collections_pin(w);
	if (snap->pins_n)
		snap->state = SNAPSHOT_PINNED;
	return snap->pins_n;
}

void snapshot_take(struct work *w)
{
	struct span *s;

	w->snapshot.state = SNAPSHOT_TAKEN;
	w->snapshot.taken++;
	w->r->counters.snapshots++;
	dht_guard_end(&w->job.retry.guard);
	for (uint32_t i = 0; i < w->items_n; i++) {
		struct item *item = w->item[i];
		struct snapshot_pin pin;

		item->in_snapshot = item->known && !item->advisory;
		item->unpinned = pin_of(item, &pin) && !pinned_at(&w->snapshot, pin_prefix(&pin));
	}
	cds_list_for_each_entry(s, &w->set.spans, node) {
		if (!s->known)
			cds_list_add_tail(&s->unread, &w->reads.unread);
	}
	work_enter(w, WORK_READING);
	w->reads.at = 0;
	work_read(w);
}

uint64_t snapshot_time(const struct work *w, struct bytes key)
{
	if (w->snapshot.state != SNAPSHOT_TAKEN || work_validates(w) ||
	    MUTANT(redis_snapshot_reads_now))
		return w->snapshot.fixed_at;
	return pinned_at(&w->snapshot, key);
}

bool snapshot_holds(const struct work *w)
{
	if (w->snapshot.state != SNAPSHOT_TAKEN || w->exec.damaged)
		return false;
	for (uint32_t i = 0; i < w->items_n && !MUTANT(redis_snapshot_later_key); i++) {
		const struct item *item = w->item[i];

		if (item->known && !item->advisory && !item->in_snapshot &&
		    !redis_is_element(item->key))
			return false;
	}
	return only_reads_keys(w);
}

void snapshot_end(struct work *w)
{
	struct work_snapshot *snap = &w->snapshot;

	for (uint32_t i = 0; i < snap->pins_n; i++)
		dht_prefix_pin(w->r->config.dht, snap->number, pin_prefix(&snap->pins[i]), 0);
	*snap = (struct work_snapshot){ .taken = snap->taken };
}
