// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/env/slots.h>

#include <stdlib.h>

#include <common/base/crc32c.h>

struct slot_owner {
	struct cds_list_head node;
	uint32_t count;
	size_t len;
	uint8_t name[];
};

void slots_init(struct slots *s, uint32_t limit, const struct slots_policy *policy)
{
	*s = (struct slots){ .policy = *policy, .limit = limit };
	CDS_INIT_LIST_HEAD(&s->taken);
	for (size_t i = 0; i < SLOTS_BUCKETS; i++)
		CDS_INIT_LIST_HEAD(&s->owners[i]);
}

static struct cds_list_head *bucket_of(struct slots *s, struct bytes name)
{
	return &s->owners[crc32c(0, name.data, name.len) % SLOTS_BUCKETS];
}

static struct slot_owner *owner_find(struct slots *s, struct bytes name)
{
	struct cds_list_head *bucket = bucket_of(s, name);
	struct slot_owner *o;

	cds_list_for_each_entry(o, bucket, node) {
		if (bytes_eq(bytes_of(o->name, o->len), name))
			return o;
	}
	return NULL;
}

/* @own: connections that the owner of the new one has. */
static struct slot *victim_find(struct slots *s, uint32_t own)
{
	struct slot *slot, *victim = NULL;
	uint64_t longest_ns = 0;
	uint32_t most = 0;

	cds_list_for_each_entry(slot, &s->taken, node) {
		uint64_t idle_ns = s->policy.idle_ns ? s->policy.idle_ns(slot->ctx) : 0;
		uint32_t count = slot->owner->count;

		/* An owner that has more than its share replaces only its own connections. */
		if (count < own || (count <= own + 1 && idle_ns < s->policy.expendable_ns))
			continue;
		if (count > most || (count == most && idle_ns > longest_ns)) {
			victim = slot;
			most = count;
			longest_ns = idle_ns;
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
		if (!o)
			return false;
		o->len = owner.len;
		memcpy(o->name, owner.data, owner.len);
		cds_list_add(&o->node, bucket_of(s, owner));
	}
	o->count++;
	slot_release(slot);
	slot->table = s;
	slot->owner = o;
	cds_list_add_tail(&slot->node, &s->taken);
	s->count++;
	return true;
}

void slot_release(struct slot *slot)
{
	if (!slot->table)
		return;
	slot->table->count--;
	slot->table = NULL;
	cds_list_del(&slot->node);
	if (--slot->owner->count)
		return;
	cds_list_del(&slot->owner->node);
	free(slot->owner);
}
