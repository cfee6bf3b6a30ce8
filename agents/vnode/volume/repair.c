// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Replaces a bad block with that of another replica. The two may have applied different numbers of
 * entries; the one that is ahead checks that the block has not changed in between. An equal checksum
 * would not show that: all blocks that end in their own CRC-32C, as ext4's do, have the same one.
 */
#include "volume_impl.h"

/* A read fails after this time and a few round trips. Requests then continue at the same interval. */
#define PATIENCE_NS (5 * ENV_SEC)

bool repair_log_changes(struct volume *v, uint64_t offset, uint64_t after, uint64_t until,
			bool unknown)
{
	struct wire_vol_change c;
	struct bytes entry;

	for (uint64_t index = after + 1; index <= until; index++) {
		if (!order_entry_data(v->io.group, index, &entry))
			return unknown;
		if (volume_change_next(&entry, &c) && offset - c.offset < c.length)
			return true;
	}
	return false;
}

static bool comparable(const struct volume *v)
{
	return v->image.exact && !v->state.full && !v->damage;
}

static struct bad_block *find(struct volume *v, uint64_t offset)
{
	for (struct bad_block *b = v->repair.v; b < v->repair.v + v->repair.n; b++) {
		if (b->offset == offset)
			return b;
	}
	return NULL;
}

static void drop(struct volume *v, struct bad_block *b)
{
	v->state.lost_blocks -= b->lost;
	memmove(b, b + 1, (size_t)(v->repair.v + --v->repair.n - b) * sizeof(*b));
	volume_notify(v);
}

static void request(struct volume *v, struct bad_block *b)
{
	struct wire_vol_block m = { .offset = b->offset, .since = v->image.index };
	struct order_info info;

	b->resend_ns =
		env_now(v->io.env) + (b->lost ? PATIENCE_NS : order_resend_ns(v->io.group, 0));
	order_group_info(v->io.group, &info);
	m.group = info.id;
	for (const struct order_member *to = info.members.v; to < info.members.v + info.members.n;
	     to++) {
		if (to->tag != info.tag)
			env_send_peer(v->io.env, &(struct env_peer){ to->id, to->addr }, ENV_STREAM,
				      volume_encode(v, &wire_vol_block_msg, &m));
	}
}

void repair_queue(struct volume *v, uint64_t offset)
{
	if (find(v, offset) || v->repair.n == VOLUME_REPAIRS_MAX)
		return;
	v->repair.v[v->repair.n++] =
		(struct bad_block){ .offset = offset, .found_ns = env_now(v->io.env) };
	v->io.stats->bad_blocks++;
}

int repair_begin(struct volume *v, uint64_t offset)
{
	struct bad_block *b = find(v, offset);

	if (!comparable(v))
		return -EIO;
	if (!b) {
		if (v->repair.n == VOLUME_REPAIRS_MAX && v->repair.v[0].lost)
			drop(v, v->repair.v);
		if (v->repair.n == VOLUME_REPAIRS_MAX) {
			v->io.stats->repair_waits++;
			return -EAGAIN;
		}
		b = &v->repair.v[v->repair.n];
		repair_queue(v, offset);
		b->lost = order_alone(v->io.group);
		v->state.lost_blocks += b->lost;
		request(v, b);
	}
	return b->lost ? -EIO : -EAGAIN;
}

void repair_tick(struct volume *v)
{
	uint64_t now = env_now(v->io.env);
	struct extent_record r;

	for (uint32_t i = v->repair.n; i-- && comparable(v);) {
		struct bad_block *b = &v->repair.v[i];

		if (now < b->resend_ns)
			continue;
		if (extents_intact(v, b->offset, &r)) {
			drop(v, b);
			continue;
		}
		if (!b->lost && now - b->found_ns > PATIENCE_NS + 8 * order_rtt_ns(v->io.group)) {
			b->lost = true;
			v->state.lost_blocks++;
			volume_notify(v);
		}
		request(v, b);
	}
}

static void respond(struct volume *v, const struct env_peer *to, struct wire_vol_block m)
{
	struct extent_record r;

	if (!extents_intact(v, m.offset, &r))
		return;
	if (be64_load(r.index) > m.since && !MUTANT(volume_repair_from_future) &&
	    repair_log_changes(v, m.offset, m.since, v->image.index, true))
		return;
	m.index = v->image.index;
	m.data = bytes_of(v->extent, VOLUME_BLOCK);
	m.has_data = true;
	env_send_peer(v->io.env, to, ENV_STREAM, volume_encode(v, &wire_vol_block_msg, &m));
}

static void replace(struct volume *v, const struct wire_vol_block *m)
{
	struct wire_vol_change c = { .offset = m->offset, .length = VOLUME_BLOCK, .data = m->data };
	struct bad_block *b = find(v, m->offset);
	struct extent_record r;
	uint64_t changed;

	if (!b || m->since > v->image.index || extents_intact(v, m->offset, &r) || v->damage)
		return;
	/* The damage may be in the record, whose index is then worthless too. */
	changed = be64_load(r.index);
	if (!changed || !extents_matches(v, &r, m->offset, m->data.data))
		changed = v->image.index;
	if (changed > m->index && !MUTANT(volume_repair_from_past) &&
	    repair_log_changes(v, m->offset, m->index, v->image.index, true))
		return;
	if (extents_apply(v, &c, changed)) {
		/* No log entry waits for space, so none would clear this. */
		v->state.full = false;
		return;
	}
	if (!extents_intact(v, m->offset, &r)) {
		volume_damaged(v, "a block of its volume is still bad after its repair");
		return;
	}
	v->io.stats->repaired_blocks++;
	drop(v, b);
}

void volume_recv_block(struct volume *v, const struct env_peer *from,
		       const struct wire_vol_block *m)
{
	if (!comparable(v) || !extents_valid(&(struct wire_vol_change){ .offset = m->offset,
									.length = VOLUME_BLOCK }))
		return;
	if (m->has_data)
		replace(v, m);
	else
		respond(v, from, *m);
}
