// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Completes what commands and operations have left. Each leader keeps the entry with its definition
 * true, which also puts it back after an undo, and deletes a program whose creation has failed.
 */
#include <common/base/crc32c.h>
#include <common/env/level.h>
#include <grid/operations/record.h>

#include "registry.h"

constexpr uint64_t COMPARE_NS = ENV_SEC;

static void updated(void *ctx, int err, struct bytes why)
{
	struct vnoded *d = ctx;

	d->lifecycle->definitions.next_ns = vnoded_now(d) + COMPARE_NS;
}

/* The changes of one update, which borrow from the state, the replicas and @values. */
struct batch {
	struct desired_change v[DESIRED_CHANGES_MAX];
	uint32_t n;
	struct buf values;
};

/* What does not fit waits for the next update. */
static void batch_add(struct batch *b, const struct desired_change *v, uint32_t n,
		      struct bytes value)
{
	const struct bytes copy = bytes_of(b->values.data + b->values.len, value.len);

	if (b->n + n > DESIRED_CHANGES_MAX || buf_append(&b->values, value.data, value.len))
		return;
	for (uint32_t i = 0; i < n; i++) {
		b->v[b->n] = v[i];
		b->v[b->n++].value = v[i].remove ? bytes_str("") : copy;
	}
}

static bool is_pending(const struct desired_state *s, const struct desired_entry *e)
{
	return operation_is_active(s, definition_operation(e));
}

/* Only a primary is sure to have applied the latest definition of a program. */
static bool knows_definition(const struct replica *r)
{
	const struct vnode_about *about = vnode_about(r->core);

	if (r->role != ORDER_LEADER || !about || r->removal)
		return false;
	return r->program ? volume_state(program_volume(r->program))->term :
			    about->policy != WIRE_VN_POLICY_PROGRAM;
}

/* Return: the kind, or NULL for an unfinished program. */
static const char *in_force(const struct replica *r, const struct desired_state *s,
			    struct bytes *value)
{
	static uint8_t memory[DEFINITION_SIZE_MAX];
	const struct program *p = r->program;
	struct vnode_spec placement;
	struct wire_vn_about about;

	vnode_spec_find(s, replica_name(r), &placement);
	if (!p) {
		vnode_about_write(vnode_about(r->core), &about);
		*value = definition_of_service(&about, &placement, memory);
		return DESIRED_SERVICE;
	}
	if (!program_spec(p))
		return nullptr;
	*value = definition_of_program(
		program_spec(p), volume_state(program_volume(p))->config.size, &placement, memory);
	return value->len ? DESIRED_PROGRAM : nullptr;
}

static void compare(struct replica *r, const struct desired_state *s, struct batch *out)
{
	const struct desired_entry *e = definition_find(s, replica_name(r));
	struct desired_change changes[2];
	struct bytes value = bytes_str("");
	struct listing l;
	uint32_t n = 0;

	if (knows_definition(r) && registry_of(r, &l) && !is_pending(s, e)) {
		const char *kind = in_force(r, s, &value);

		n = definition_changes(s, replica_name(r), kind, value, changes);
	}
	if (!n)
		r->drift = (struct definition_drift){};
	else if (definition_drift_lasts(
			 &r->drift, (e ? e->version << 32 : 0) | crc32c(0, value.data, value.len),
			 vnoded_now(r->d)))
		batch_add(out, changes, n, value);
}

/* The virtual node was deleted, or its operation has ended without creating it. */
static void find_orphans(struct vnoded *d, const struct desired_state *s, struct batch *out)
{
	struct definition_drift *drift = &d->lifecycle->definitions.orphans;
	const uint32_t others = out->n;
	uint64_t versions = 0;

	for (const struct desired_entry *e = s->entries; e < s->entries + s->n; e++) {
		if ((strcmp(e->kind, DESIRED_PROGRAM) && strcmp(e->kind, DESIRED_SERVICE)) ||
		    desired_find(s, VNODE_KIND, e->name) || is_pending(s, e))
			continue;
		versions += e->version;
		batch_add(out,
			  &(struct desired_change){ e->kind, e->name, .remove = true,
						    .conditional = true, .expected = e->version },
			  1, bytes_str(""));
	}
	if (!definition_drift_lasts(drift, versions, vnoded_now(d)))
		out->n = others;
}

/* The replicas act on the tombstone. A program that has run can be brought back. */
static bool delete_failed(struct replica *r, struct desired_update *u)
{
	struct listing gone, entry;

	if (!r->program || !knows_definition(r) || !registry_of(r, &gone) ||
	    !program_give_up(r->program))
		return false;
	gone.deleted_s = program_spec(r->program) ? env_wall(vnoded_env(r->d)) / ENV_SEC : 0;
	entry = gone;
	entry.group = 0;
	return !listing_delete(r->d->agent.desired, u, &entry, &gone);
}

void definitions_poll(struct vnoded *d)
{
	const struct desired_state *s = desired_current(d->agent.desired);
	struct definitions *all = &d->lifecycle->definitions;
	static uint8_t memory[DESIRED_VALUE_MAX / 2];
	struct batch batch = { .values = buf_of(memory, sizeof(memory)) };
	struct replica *r;

	if (vnoded_now(d) < all->next_ns || !desired_fresh(d->agent.desired) ||
	    !feature_level_reached(vnoded_env(d), FEATURE_LEVEL_0_5))
		return;
	all->next_ns = UINT64_MAX;
	all->update.done = updated;
	all->update.ctx = d;
	cds_list_for_each_entry(r, &d->replicas, node) {
		if (delete_failed(r, &all->update))
			return;
		compare(r, s, &batch);
	}
	find_orphans(d, s, &batch);
	if (!batch.n || desired_update(d->agent.desired, &all->update, batch.v, batch.n))
		all->next_ns = vnoded_now(d) + COMPARE_NS;
}
