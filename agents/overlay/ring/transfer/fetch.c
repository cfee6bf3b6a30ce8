// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Copies for a takeover: pages of items from the owners of the same keys in
 * other classes, which have noted the new epoch before they hand any out. One that became the
 * owner since has only heard of it, and is asked to note it first (claim.c).
 */
#include <overlay/ring/stream/source.h>
#include <overlay/ring/stream/stream.h>

static void fetch_fill(struct copy_job *job, const struct wire_ring_fetch *q, struct ring_arc *part,
		       struct wire_ring_fetch_answer *a)
{
	struct wire_copy_page *page = &job->page;
	struct ring *ring = job->ring;
	struct bytes cut;

	/* As far as the epochs are the same. */
	if (ring_epochs_end(ring, q->from, &cut) && ring_arc_has(part, cut)) {
		ring_key_set(&part->end, cut);
		part->open = false;
	}
	if (q->has_lost_epoch && ring->history.kept) {
		*part = ring_map_first(&ring->history.sealed, part->class, part);
		a->sealed = part->epoch > q->lost_epoch;
	}
	a->has_bytes = q->survey && q->has_bytes;
	if (a->has_bytes)
		a->bytes = claim_measure_serve(ring, part, q->bytes);
	a->has_next = !part->open;
	a->next = ring_key_bytes(&part->end);
	if (q->survey)
		return;
	part->class = ring->hard.arc.class;
	/* No page is not the last page. This node is needed now: it serves what it can read. */
	if (copy_job_read(job, part) && !MUTANT(ring_unreadable_is_empty)) {
		a->status = WIRE_RING_STATUS_BUSY;
		return;
	}
	if (page->kind != WIRE_COPY_KIND_RANGES)
		page->last = !page->next.len || !ring_arc_has(&ring->hard.arc, page->next);
	page->busy = ring_busy(ring);
}

/*
 * A repair replaces no owner, so no promise can be in its way. It needs no lease either: its
 * sources agree on the epochs, and one of them or the requester takes part in any takeover.
 */
static bool source_entitled(const struct ring *ring, const struct env_peer *from, bool repair,
			    const struct ring_arc *arc, const struct ring_arc *part)
{
	if (repair)
		return !ring->hard.has_was;
	return ring_leased_range(ring, part) && ring_noted_for(ring, &from->id, arc, part);
}

/* May this node hand out copies for that epoch? */
static uint8_t fetch_judge(struct ring *ring, const struct env_peer *from,
			   const struct wire_ring_fetch *q, struct ring_arc *part)
{
	const struct ring_hard *h = &ring->hard;
	struct ring_arc arc;
	uint64_t known;

	xassert(q->arc.class < RING_CLASSES_MAX);
	if (ring->state != RING_OWNER || !h->complete || q->arc.class >= h->replicas)
		return WIRE_RING_STATUS_NOT_JOINED;
	ring_arc_get(&arc, &q->arc);
	ring_key_set(&arc.start, q->from);
	if (arc.class == h->arc.class || !ring_arc_has(&h->arc, q->from) ||
	    !ring_arc_cut(&arc, &h->arc, part))
		return WIRE_RING_STATUS_NO_CLASS;
	if (ring_lost_has(&ring->repair.status.lost, q->from) && !MUTANT(repair_loss_copied))
		return WIRE_RING_STATUS_LOST;
	if (q->basis && ring_owner_present(ring, &from->id, part))
		return WIRE_RING_STATUS_LEASED;
	if (q->survey || q->basis)
		return WIRE_RING_STATUS_OK;
	known = ring_map_get(&ring->map, arc.class, q->from);
	if (known != arc.epoch)
		return WIRE_RING_STATUS_PASSED;
	if (ring->claim.phase == CLAIM_SAVE || !source_entitled(ring, from, q->repair, &arc, part))
		return WIRE_RING_STATUS_NO_LEASE;
	/* A restart must not forget what this node knows when it hands out the copy. */
	if (ring->map_synced != ring->map_ver && !MUTANT(ring_epoch_unsynced))
		return WIRE_RING_STATUS_BUSY;
	/* A vote for a range that lies with a key before the arc would stay behind. */
	if (bytes_eq(q->from, q->arc.start) && ring->hooks.guard &&
	    ring->hooks.guard(ring->hooks.guard_ctx, q->from))
		return WIRE_RING_STATUS_BUSY;
	return WIRE_RING_STATUS_OK;
}

static void fetch_take(struct ring *ring, const struct env_peer *from, struct wire_ring_fetch *q)
{
	struct wire_ring_fetch_answer a = { .grid = ring->hard.grid, .query_id = q->query_id };
	const struct copy_envelope envelope = { &wire_ring_fetch_answer_msg, &a, &a.stream,
						&a.has_stream };
	struct copy_job job = { ring, from, q->query_id, .page.from = q->from };
	int wanted = q->survey ? 1 : copy_job_begin(&job, q->stream);
	uint8_t mem[RING_EPOCHS_LEN], horizon[RING_HORIZON_LEN], progress[PROGRESS_LIST_MAX];
	struct ring_epochs epochs;
	struct ring_arc part;

	if (wanted < 0)
		return;
	q->from = job.page.from;
	if (!wanted || (!q->survey && q->arc.has_end && bytes_cmp(q->from, q->arc.end) >= 0)) {
		copy_job_respond(&job, &envelope);
		return;
	}
	a.status = fetch_judge(ring, from, q, &part);
	if (a.status == WIRE_RING_STATUS_OK) {
		ring_epochs(ring, q->from, &epochs);
		a.has_epochs = true;
		a.epochs = ring_epochs_put(&epochs, mem);
		a.has_horizon = true;
		a.horizon = ring_horizon_wire(ring, horizon);
		a.has_progress = !q->repair && bytes_eq(q->from, q->arc.start);
		if (a.has_progress)
			a.progress = ring_progress_export(&ring->link->progress, progress);
		fetch_fill(&job, q, &part, &a);
	} else if (a.status == WIRE_RING_STATUS_LOST) {
		const struct ring_arc *lost = ring_lost_from(&ring->repair.status.lost, q->from);

		ring_arc_cut(&ring->hard.arc, lost, &part);
		a.has_next = !part.open;
		a.next = ring_key_bytes(&part.end);
	}
	if (a.status || q->survey)
		ring_link_send(ring->link, &wire_ring_fetch_answer_msg, &a, from, true);
	else
		copy_job_respond(&job, &envelope);
}

/* Does the source know the same epochs of the page as this node? It may know more: learn it. */
static bool page_agrees(struct ring *ring, uint8_t source, const struct ring_arc *part,
			struct bytes said)
{
	struct ring_epochs e;
	uint64_t least, most;
	bool same = true;

	ring_epochs_get(&e, said);
	if (e.n != ring->hard.replicas)
		return false;
	for (uint8_t c = 0; c < e.n; c++) {
		/* The source has checked the epoch of an owner, whose own map does not have it. */
		if (ring->repair.phase == REPAIR_COPY && c == part->class)
			continue;
		if (ring_map_note(&ring->map, c, part, e.v[c]) > 0)
			ring_map_changed(ring);
		if (c == source && ring->claim.own)
			ring_map_discard(ring, c, part, e.v[c]);
		most = ring_map_range(&ring->map, c, part, &least);
		same &= least == e.v[c] && most == e.v[c];
	}
	xassert(e.n <= RING_CLASSES_MAX);
	return same || MUTANT(ring_copy_ignores_epochs);
}

/*
 * A node that takes its own arc back keeps its items. If a later owner has taken part in a
 * collection, some of them may be deleted keys whose tombstones are gone.
 */
static bool items_outdated(const struct ring *ring, const struct wire_ring_fetch_answer *a)
{
	const struct ring_hard *h = &ring->hard;

	return ring->claim.own && !ring->claim.emptied && h->has_arc &&
	       !MUTANT(gc_stale_disk_merged) &&
	       ring_horizon_decode(a->horizon).epoch[h->arc.class] >
		       (h->has_was ? h->was.epoch : h->arc.epoch);
}

static bool page_valid(struct ring_pass *p, const struct wire_copy_page *page, struct bytes epochs)
{
	struct ring *ring = p->cover->ring;
	struct ring_arc part = p->cover->arc;

	if (!ring_arc_has(&part, page->from) ||
	    (page->next.len && bytes_cmp(page->next, page->from) <= 0))
		return false;
	ring_key_set(&part.start, page->from);
	if (page->next.len && ring_arc_has(&part, page->next)) {
		part.open = false;
		ring_key_set(&part.end, page->next);
	}
	return ring->claim.parting || ring->claim.phase == CLAIM_BASIS ||
	       page_agrees(ring, p->class, &part, epochs);
}

/* A response has come for the stream of @p. */
void ring_fetched(struct ring_pass *p, const struct wire_ring_fetch_answer *a)
{
	struct wire_copy_page page;
	struct copy_stream *s = ring_gather_stream(p);
	struct ring *ring = p->cover->ring;

	ring->claim.parting |= items_outdated(ring, a);
	if (a->status == WIRE_RING_STATUS_PASSED || a->status == WIRE_RING_STATUS_LEASED) {
		ring_pass_end(p, false);
		return;
	}
	if (a->status != WIRE_RING_STATUS_OK) {
		ring_pass_refused(p);
		return;
	}
	if (!stream_receive(s, a->stream, &page))
		return;
	if (stream_page_covers(&page) ? !page_valid(p, &page, a->epochs) : page.items.len != 0) {
		ring_pass_end(p, false);
		return;
	}
	if (a->has_progress)
		ring_progress_import(&ring->link->progress, a->progress);
	ring_gather_supplied(p);
	stream_accept(s, &page, a->horizon);
}

bool ring_fetch_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_ring_fetch m;

	xassert(from);
	if (h->type != WIRE_RING_FETCH)
		return false;
	if (wire_ring_fetch_body_decode(h, &m))
		ring->count.strange++;
	else if (ring_grid_ok(ring, m.grid))
		fetch_take(ring, from, &m);
	return true;
}
