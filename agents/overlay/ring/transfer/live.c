// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The chunks of a transfer source. While the target copies, the range accepts writes, and the
 * source logs the keys that change after they were sent. Chunks of changed keys alternate with
 * pages of the range. The range is frozen only to empty the log and send the last page.
 */
#include <overlay/ring/reconfigure/reconfigure.h>
#include <overlay/ring/stream/changelog.h>

/* The range is frozen early when the target lags by this much of the log. */
#define FREEZE_PERCENT 25

static void live_written(void *ctx, struct bytes stored, uint32_t weight)
{
	struct ring *ring = ctx;
	struct changelog *log = changelog_of(ring);
	struct ring_live *l = &ring->give.live;

	if (!ring->give.active || !l->on || l->closed)
		return;
	xassert(log->reader_n == 1);
	changelog_written(log, stored, weight);
	if (log->overflowed)
		ring_give_abort(ring);
	else if (changelog_percent(log, log->reader->applied) >= FREEZE_PERCENT)
		l->frozen = true;
}

/* A transfer is offered. It stays frozen for a target that cannot take changes. */
void ring_live_offer(struct ring *ring)
{
	xassert(!reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_FREEZE));
	ring->give.live = (struct ring_live){ .frozen = true };
	changelog_reset(changelog_of(ring));
}

/* Would a vote for a range be cut in two? */
bool ring_live_guarded(struct ring *ring, const struct ring_arc *part)
{
	const struct ring_arc *mine = &ring->hard.arc;
	bool first = bytes_eq(ring_key_bytes(&part->start), ring_key_bytes(&mine->start));

	if (!ring->hooks.guard || part->class != mine->class || (first && part->open))
		return false;
	return ring->hooks.guard(ring->hooks.guard_ctx,
				 ring_key_bytes(first ? &part->end : &part->start));
}

/* The last page goes out frozen, after all changes. Until then it is read again for each request. */
static int last_page(struct copy_job *job, struct changelog_reader *reader)
{
	struct ring_live *l = &job->ring->give.live;
	struct wire_copy_page *page = &job->page;

	if (job->request.hold && !l->frozen) {
		page->kind = WIRE_COPY_KIND_HELD;
		return 0;
	}
	if (l->on && !l->closed) {
		l->frozen = !ring_live_guarded(job->ring, &job->ring->give.t.arc);
		page->busy = !l->frozen;
		if (!l->frozen || !changelog_drained(job, reader))
			return changelog_read(job, reader);
	}
	xassert(l->frozen && changelog_drained(job, reader));
	l->closed = true;
	page->last = true;
	page->next.len = 0;
	return 0;
}

/*
 * Put the items of the next chunk into the ring's page, and describe it in @job.
 * Return: 0, -EALREADY if the request needs no answer, or -EIO.
 */
int ring_live_chunk(struct copy_job *job, const struct wire_ring_pull *q)
{
	struct ring *ring = job->ring;
	const struct ring_arc *range = &ring->give.t.arc;
	struct changelog_reader *reader = changelog_request(job, range, q->changes);
	struct ring_live *l = &ring->give.live;
	int last;

	if (!reader)
		return -EALREADY;
	if (!l->on && !l->closed && q->has_changes &&
	    zones_watch(ring->store, live_written, ring)) {
		l->on = true;
		l->frozen = false;
	}
	last = changelog_serve(job, reader, range, l->frozen);
	return last > 0 ? last_page(job, reader) : last;
}
