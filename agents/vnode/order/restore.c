// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A snapshot as a backup, and a new group that begins with one. The chunks are
 * those of the store; whoever keeps them need not understand them.
 */
#include <common/base/crc32c.h>
#include <vnode/order/backup.h>
#include <vnode/order/order_priv.h>

static struct bytes export_entry(struct order_group *g, uint64_t index)
{
	struct wire_order_entry e = olog_to_wire(&g->log, olog_at(&g->log, index));
	struct wire_order_record r = { .index = index,
				       .has_index = true,
				       .entries = { .v = &e, .n = 1 } };
	int err;

	g->o->chunk.len = 0;
	err = wire_order_record_encode(&r, &g->o->chunk);
	xassert(!err);
	return buf_bytes(&g->o->chunk);
}

enum order_status order_backup_chunk(struct order_group *g, uint32_t number, bool log,
				     struct order_backup *about, struct bytes *chunk)
{
	struct wire_order_chunk c;

	if (!g->open)
		return ORDER_CLOSED;
	/* chunks of a snapshot that is not in force may still go */
	if ((!g->snap.id && !log) || g->snaps.told != g->snap.id)
		return ORDER_BUSY;
	*about = (struct order_backup){ .snapshot = g->snap.id,
					.index = g->snap.index,
					.term = g->snap.term,
					.time_ns = g->snap.time,
					.chunks = g->snap.chunks,
					.crc = g->snap.crc };
	about->entries = log ? (uint32_t)(g->commit - g->snap.index) : 0;
	if (number >= about->chunks + about->entries)
		return ORDER_BAD;
	if (number >= about->chunks) {
		*chunk = export_entry(g, about->index + 1 + number - about->chunks);
		return ORDER_OK;
	}
	if (!snap_read_chunk(g, g->snap.id, number, chunk, &c))
		return ORDER_OK;
	order_group_damaged(g, "a chunk of its snapshot is damaged");
	return ORDER_CLOSED;
}

enum order_status order_group_restore(struct order *o, uint64_t id, const struct order_member *self,
				      const struct order_backup *from,
				      const struct order_service *service, void *ctx,
				      struct order_group **out)
{
	enum order_status status = ORDER_BAD;
	struct order_group *g;

	if (from->snapshot ? from->index && from->chunks : from->entries && !from->chunks)
		status = order_group_join(o, id, self->tag, service, ctx, &g);
	if (status != ORDER_OK)
		return status;
	/* terms go on behind those of the group that was */
	g->term = from->term;
	g->get = (struct omake){ .active = from->snapshot != 0,
				 .s = { .id = from->snapshot,
					.index = from->index,
					.term = from->term,
					.time = from->time_ns,
					.members = { .n = 1, .v = { *self } },
					.chunks = from->chunks } };
	g->get.s.members.v[0].roles = ORDER_VOTER;
	g->install.crc = from->crc;
	g->import = (struct oimport){ g->get.s.members.v[0], from->chunks, from->entries };
	/* The replica must not elect itself with a part of the log, even after a crash. */
	if (from->entries)
		g->get.s.members.v[0].tag = self->tag == 1 ? 2 : 1;
	*out = g;
	return ORDER_OK;
}

static enum order_status import_entry(struct order_group *g, uint32_t number, struct bytes chunk)
{
	struct wire_order_entry in;
	struct wire_order_record r;
	struct oentry e;
	size_t pos = 0;

	if (g->get.active)
		return ORDER_BUSY;
	if (number < g->import.next)
		return ORDER_OK;
	if (wire_order_record_decode(chunk, &r) || r.index != g->log.last + 1 ||
	    !wire_order_entry_list_next(&r.entries, &pos, &in) || in.term < g->term)
		return ORDER_BAD;
	if (!olog_room(&g->log, in.data.len, 2, 2 * (uint64_t)WIRE_ORDER_SNAPSHOT_SIZE_MAX))
		return ORDER_TOO_LARGE;
	e = olog_from_wire(&in);
	e.kind = in.kind == WIRE_ORDER_KIND_MEMBERS ? WIRE_ORDER_KIND_NOOP : in.kind;
	olog_push(&g->log, &e, in.data);
	elect_follow(g, in.term, 0);
	g->import.next++;
	if (!--g->import.left)
		members_append(g, &(struct order_members){ .n = 1, .v = { g->import.self } });
	return ORDER_OK;
}

enum order_status order_restore_chunk(struct order_group *g, uint32_t number, struct bytes chunk)
{
	struct omake *k = &g->get;
	struct wire_order_chunk c;

	if (g->open && g->import.left && number >= k->s.chunks)
		return import_entry(g, number, chunk);
	if (!g->open || !k->active)
		return ORDER_CLOSED;
	if (number < k->synced + k->pending)
		return ORDER_OK;
	if (number != k->synced + k->pending || number >= k->s.chunks ||
	    wire_order_chunk_decode(chunk, &c) || c.snapshot != k->s.id || c.number != number)
		return ORDER_BAD;
	if (k->pending >= 2 * g->o->cfg.chunks_inflight ||
	    snap_submit(g, OWRITE_GET, k->s.id, number, chunk))
		return ORDER_BUSY;
	k->s.crc = crc32c(k->s.crc, chunk.data, chunk.len);
	k->pending++;
	return ORDER_OK;
}

enum order_status order_restored(const struct order_group *g)
{
	if (!g->open)
		return ORDER_CLOSED;
	if (g->get.active || g->snaps.restoring)
		return ORDER_BUSY;
	return member_votes(g) ? ORDER_OK : ORDER_BAD;
}

struct order_group *order_group_stored(struct order *o, uint64_t id)
{
	struct order_group *g = order_find(o, id);

	xassert(g && !g->open);
	return g;
}

enum order_status order_force_alone(struct order_group *g, const struct xos_addr *addr)
{
	const struct order_member self = {
		.id = g->o->self, .addr = *addr, .tag = g->tag, .roles = ORDER_VOTER
	};
	uint64_t last = g->log.last;
	struct osnap meta;

	xassert(!g->open);
	if (g->members.n == 1 && member_votes(g) && !g->rollback.fence)
		return ORDER_OK;
	if (!last || (g->snap.id && snap_load_meta(g, g->snap.id, &meta)))
		return ORDER_BAD;
	if (!olog_room(&g->log, WIRE_ORDER_SNAPSHOT_SIZE_MAX, 1, 0))
		return ORDER_BUSY;
	g->term++;
	g->vote = g->tag;
	g->disk.hard_dirty = true;
	/* Whatever this replica has lost, no other one has it any more. */
	g->rollback.fence = ORDER_UNFENCED;
	disk_marks(g);
	members_append(g, &(struct order_members){ .n = 1, .v = { self } });
	/* The time of the log never goes back, whatever this machine's clock says. */
	olog_at(&g->log, last + 1)->time =
		(last < g->log.first ? g->snap.time : olog_at(&g->log, last)->time) + 1;
	return ORDER_OK;
}

bool order_durable(const struct order *o)
{
	for (uint32_t i = 0; i < o->group_n; i++) {
		if (o->group[i].slot.used && o->group[i].disk.stable < o->group[i].log.last)
			return false;
	}
	return true;
}
