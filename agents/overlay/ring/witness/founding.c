// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Two grids of one name. That happens when the founder loses its disk and is still configured to
 * found a grid. The members of the first grid keep contacting its address, and it inquires back.
 * An inquiry travels on a stream, which only opens between nodes with the same grid name.
 */
#include <overlay/ring/witness/witness_priv.h>

/* Least time between two inquiries. */
#define INQUIRY_NS (250 * ENV_MS)

bool witness_would_found(const struct witness *w)
{
	return w->ring->cfg.create && !w->ring->hard.grid;
}

void witness_inquire(struct witness *w, const struct xos_addr *addr)
{
	uint64_t now = env_now(w->env);

	if (w->inquiry_ns && now - w->inquiry_ns < INQUIRY_NS)
		return;
	w->inquiry_ns = now;
	witness_request(w, addr, WITNESS_TAG_FOREIGN, NULL);
}

/* Has this node's grid had a member at the address? */
bool witness_remembers(const struct witness *w, const struct xos_addr *addr)
{
	const struct ring *ring = w->ring;

	for (uint32_t i = 0; i < members_known(ring) && !ring->grids.mixed; i++) {
		if (xos_addr_eq(&members_record_at(ring, i)->peer.addr, addr))
			return true;
	}
	return false;
}

/* Is this node's grid certainly without data, and can it be left in this state? */
static bool can_leave(const struct witness *w, const struct env_peer *from)
{
	const struct ring *ring = w->ring;
	const struct ring_hard *h = &ring->hard;
	bool followed = witness_is_seed(ring, &from->addr);

	if (h->complete || ring->give.granting || ring->give.save.busy || ring->take.save.busy ||
	    ring->misc.busy || ring->purge.active)
		return false;
	/* Other nodes may not have heard that their grid is complete: they follow only their own. */
	followed |= members_record(ring, &from->id) != NULL;
	return (h->custody || followed) &&
	       (ring->state == RING_OWNER || (ring->state == RING_SEEKING && !h->has_arc));
}

static void grid_adopt(struct witness *w, const struct env_peer *from,
		       const struct wire_ring_describe_answer *a)
{
	struct ring *ring = w->ring;
	char text[XOS_ADDR_STR_MAX];

	env_log(w->env, ENV_WARN, ENV_SUB_OVERLAY,
		"grid %s already exists, with a member at %s: this node joins it instead of %s",
		ring->cfg.grid, xos_addr_format(&from->addr, text),
		ring->cfg.create ?
			"founding a second grid; remove \"create = yes\" from xosd.conf" :
			"a second grid that never served");
	level_leave(ring);
	ring->hard.grid = a->grid;
	ring->hard.custody = 0;
	ring_map_anew(ring, a->replicas);
	ring->misc_dirty = true;
	members_records_reset(ring);
	members_heard(ring, &from->id, &from->addr);
	w->founded = 0;
	w->dirty = true;
	if (ring->hard.has_arc)
		ring_rejoin(ring);
}

void witness_inquiry_answered(struct witness *w, const struct env_peer *from,
			      const struct wire_ring_describe_answer *a)
{
	struct wire_ring_place place = { .addr = from->addr };
	uint64_t grid = w->ring->hard.grid;

	if (!a->grid || a->grid == grid || a->report.has_superseded)
		return;
	w->count.foreign++;
	if (w->phase == WITNESS_CHECKING && witness_would_found(w) && a->complete) {
		grid_adopt(w, from, a);
		witness_start_ring(w);
		return;
	}
	if (w->phase != WITNESS_RUNNING || !grid)
		return;
	if (a->complete && can_leave(w, from) && !MUTANT(witness_founder_stays)) {
		grid_adopt(w, from, a);
		return;
	}
	/* A grid without data does no harm, and it is about to join this one. */
	if (!a->complete && w->ring->hard.complete)
		return;
	place.machine = a->report.self.place.machine;
	witness_place_get(&w->foreign, &place);
	w->foreign_ns = env_now(w->env);
	/*
	 * The other grid had a member at this address before this node founded its own, so it came
	 * first. A stray node of a dead grid has no lease and must not stop the grid that replaced it.
	 */
	if (w->founded == grid && w->ring->hard.complete && a->complete && a->remembered &&
	    a->report.serving && !MUTANT(witness_second_grid_serves))
		witness_stop(w, WITNESS_SUPERSEDED, &w->foreign);
}
