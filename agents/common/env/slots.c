// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/env/slots.h>

#include <stdlib.h>

#include <common/base/bounds.h>
#include <common/base/crc32c.h>
#include <common/base/index.h>

struct slot_owner {
	struct index_node by_name;
	struct cds_list_head slots;
	uint32_t count;
	uint32_t rank;
	size_t len;
	uint8_t name[] counted_by(len);
};

/* The owners by name, and by descending count. */
struct slot_index {
	struct index by_name;
	struct slot_owner *ranked[];
};

void slots_init(struct slots *s, uint32_t limit, const struct slots_policy *policy)
{
	*s = (struct slots){ .policy = *policy, .limit = limit };
}

static struct slot_owner *owner_find(struct slots *s, struct bytes name)
{
	struct slot_owner *o;

	if (!s->owners)
		return NULL;
	index_for_each_hash(o, &s->index->by_name, crc32c(0, name.data, name.len), by_name) {
		if (bytes_eq(bytes_of(o->name, o->len), name))
			return o;
	}
	return NULL;
}

static bool ranks_grow(struct slots *s)
{
	uint32_t capacity = 2 * s->capacity + 1;
	struct slot_index *index =
		realloc(s->index, sizeof(*index) + capacity * sizeof(struct slot_owner *));

	if (!index)
		return false;
	if (!s->capacity)
		index->by_name = (struct index){ 0 };
	s->index = index;
	s->capacity = capacity;
	return true;
}

/* Return: the number of owners that have more than @count connections. */
static uint32_t owners_above(const struct slots *s, uint32_t count)
{
	uint32_t low = 0, high = s->owners;

	while (low < high) {
		uint32_t middle = (low + high) / 2;

		if (s->index->ranked[middle]->count > count)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static void rank_swap(struct slots *s, struct slot_owner *o, uint32_t rank)
{
	s->index->ranked[o->rank] = s->index->ranked[rank];
	s->index->ranked[o->rank]->rank = o->rank;
	s->index->ranked[rank] = o;
	o->rank = rank;
}

/* @own: connections that the owner of the new one has. */
static struct slot *victim_find(struct slots *s, uint32_t own)
{
	uint32_t largest = s->owners ? owners_above(s, s->index->ranked[0]->count - 1) : 0;
	uint32_t left = SLOTS_SCAN_MAX;
	struct slot *victim = NULL;
	uint64_t longest_ns = 0;

	for (uint32_t i = 0; i < s->owners && left; i++) {
		struct slot_owner *o = s->index->ranked[i < largest ? s->cursor++ % largest : i];

		/* An owner that has more than its share replaces only its own connections. */
		if (o->count < (victim ? victim->owner->count : own))
			break;
		for (uint32_t n = o->count; n && left; n--, left--) {
			struct slot *slot = cds_list_first_entry(&o->slots, struct slot, node);
			uint64_t idle_ns = s->policy.idle_ns ? s->policy.idle_ns(slot->ctx) : 0;

			cds_list_del(&slot->node);
			cds_list_add_tail(&slot->node, &o->slots);
			if (o->count <= own + 1 && idle_ns < s->policy.expendable_ns)
				continue;
			if (!victim || idle_ns > longest_ns ||
			    (idle_ns == longest_ns && slot->serial < victim->serial)) {
				victim = slot;
				longest_ns = idle_ns;
			}
		}
	}
	return victim;
}

bool slots_reclaim(struct slots *s, struct bytes owner)
{
	const struct slot_owner *o;
	struct slot *victim;

	if (s->count < s->limit)
		return true;
	o = owner_find(s, owner);
	victim = victim_find(s, o ? o->count : 0);
	if (!victim)
		return false;
	slot_release(victim);
	s->policy.evict(victim->ctx);
	return true;
}

bool slots_add(struct slots *s, struct slot *slot, struct bytes owner)
{
	struct slot_owner *o = owner_find(s, owner);

	if (!o) {
		o = calloc(1, sizeof(*o) + owner.len);
		if (!o || (s->owners == s->capacity && !ranks_grow(s))) {
			free(o);
			return false;
		}
		o->len = owner.len;
		memcpy(o->name, owner.data, owner.len);
		CDS_INIT_LIST_HEAD(&o->slots);
		o->rank = s->owners++;
		s->index->ranked[o->rank] = o;
		index_add(&s->index->by_name, &o->by_name, crc32c(0, owner.data, owner.len));
	}
	rank_swap(s, o, owners_above(s, o->count));
	o->count++;
	slot_release(slot);
	slot->table = s;
	slot->owner = o;
	slot->serial = s->serial++;
	cds_list_add_tail(&slot->node, &o->slots);
	s->count++;
	return true;
}

void slot_release(struct slot *slot)
{
	struct slot_owner *o = slot->owner;
	struct slots *s = slot->table;

	if (!s)
		return;
	s->count--;
	slot->table = NULL;
	cds_list_del(&slot->node);
	rank_swap(s, o, owners_above(s, o->count - 1) - 1);
	if (--o->count)
		return;
	index_del(&s->index->by_name, &o->by_name);
	free(o);
	if (--s->owners)
		return;
	index_clear(&s->index->by_name);
	free(s->index);
	s->index = NULL;
	s->capacity = 0;
}
