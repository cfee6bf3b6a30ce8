// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Release 0.3.0 has no vnode-spec: it keeps the wanted placement in the observed entry, and writes
 * that without follows-spec. Such an entry gets the flag, and its placement becomes the spec unless
 * release 0.4.0 has stored a later one.
 *
 * The result depends only on the stored state, so all agents get the same entries and versions. The
 * next update of the desired state stores them, atomically with its own changes.
 */
#include "vnode_spec.h"

#include <common/base/assert.h>
#include <grid/desired/vnode_spec.h>

/* More than the flag takes. */
constexpr size_t FLAG_SIZE = 16;

static bool needs_migration(const struct desired_entry *e, struct wire_deploy_entry *out)
{
	return !wire_set_decode(&wire_deploy_entry_set, e->value, out) && !out->follows_spec;
}

struct migration_size vnode_specs_migration_size(const struct desired_state *stored)
{
	struct migration_size size = { 0 };
	struct wire_deploy_entry entry;

	desired_for_each(e, stored, VNODE_KIND) {
		if (!needs_migration(e, &entry))
			continue;
		size.entries++;
		/* The spec is a part of the entry. */
		size.bytes += 2 * e->value.len + FLAG_SIZE;
	}
	return size;
}

static struct bytes encode(const struct wire_set *set, const void *m, struct buf *memory)
{
	struct buf b = buf_of(memory->data + memory->len, memory->cap - memory->len);
	int err = wire_set_encode(set, m, &b);

	xassert(!err);
	memory->len += b.len;
	return buf_bytes(&b);
}

/* An entry to be removed has no kind. */
static void remove_marked(struct desired_state *s)
{
	for (uint32_t i = s->n; i--;) {
		if (!s->entries[i].kind)
			s->entries[i] = s->entries[--s->n];
	}
}

void vnode_specs_migrate(const struct desired_state *stored, struct desired_state *s,
			 struct buf memory)
{
	struct wire_deploy_entry entry;

	desired_for_each(e, stored, VNODE_KIND) {
		const struct desired_entry *old = desired_find(stored, VNODE_SPEC_KIND, e->name);
		struct desired_entry *observed = &s->entries[e - stored->entries], *wanted;
		struct wire_deploy_spec spec;

		if (!needs_migration(e, &entry))
			continue;
		entry.follows_spec = true;
		observed->value = encode(&wire_deploy_entry_set, &entry, &memory);
		if (old && old->version >= e->version)
			continue;
		spec = (struct wire_deploy_spec){ .replicas = entry.replicas,
						  .where = entry.where };
		wanted = &s->entries[old ? old - stored->entries : s->n++];
		/* A virtual node that is placed by hand has no spec. */
		*wanted = (struct desired_entry){
			.kind = spec.replicas ? VNODE_SPEC_KIND : NULL,
			.name = observed->name,
			.value = encode(&wire_deploy_spec_set, &spec, &memory),
			.version = e->version,
		};
	}
	remove_marked(s);
}
