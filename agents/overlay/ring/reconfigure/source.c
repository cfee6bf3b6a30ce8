// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A frozen owner as a source of the copies. Writers wait for a target that lags in the change log,
 * which bounds what is left to copy after the seal.
 */
#include <overlay/ring/reconfigure/reconfigure_priv.h>

#include <overlay/ring/stream/changelog.h>

/* The weight of unstored records at which writers wait: during the first pass, and after it. */
#define LAG_COPYING	 8192
#define LAG_FOLLOWING	 2048
/* They also wait when this much of the log is in use. */
#define LAG_PERCENT	 25
/* A reader that is silent for this long delays no writer. */
#define READER_SILENT_NS (1 * ENV_SEC)

_Static_assert(CHANGELOG_READERS >= RECONFIGURE_NODES_MAX, "each node may read the log");

/* A node that has restarted has lost its log, and has completed no step. */
static bool is_source(const struct ring *ring)
{
	const struct change_part *p = &ring->reconfigure->part;

	return p->completed >= STEP(FREEZE) && p->role == ROLE(OWNER);
}

static bool is_logging(const struct ring *ring)
{
	return is_source(ring) && !reconfigure_reached(ring, STEP(SEAL));
}

static void item_written(void *ctx, struct bytes stored, uint32_t weight)
{
	struct ring *ring = ctx;
	struct changelog *log = changelog_of(ring);

	if (!is_logging(ring) || log->overflowed)
		return;
	changelog_written(log, stored, weight);
	ring->reconfigure->count.log_full += log->overflowed;
}

static bool reader_lags(const struct changelog *log, const struct changelog_reader *r)
{
	return changelog_weight(log, r->applied) > (r->covered ? LAG_FOLLOWING : LAG_COPYING) ||
	       changelog_percent(log, r->applied) >= LAG_PERCENT;
}

bool reconfigure_throttles(struct ring *ring)
{
	const struct changelog *log = changelog_of(ring);

	for (uint32_t i = 0; is_logging(ring) && i < log->reader_n; i++) {
		if (reader_lags(log, &log->reader[i]) &&
		    env_now(ring->env) - log->reader[i].heard_ns < READER_SILENT_NS) {
			ring->reconfigure->count.throttled++;
			return true;
		}
	}
	return false;
}

static bool may_supply(const struct ring *ring, uint64_t change, const struct ring_arc *range)
{
	const struct change_part *p = &ring->reconfigure->part;
	struct ring_arc common;

	return change == p->plan.change && is_source(ring) && !change_source_failed(ring) &&
	       p->arc_changes == ring->changes && range->class == ring->hard.arc.class &&
	       ring_arc_cut(range, &ring->hard.arc, &common) && ring_arc_same(range, &common);
}

/* Return: 0, or a negative errno if there is no response. */
static int job_fill(struct copy_job *job, const struct wire_reconfigure_fetch *q,
		    const struct ring_arc *range)
{
	struct changelog_reader *r = changelog_request(job, range, q->changes);
	int result;

	if (!r || !ring_arc_has(range, job->page.from) || (q->tail && !r->covered))
		return -EALREADY;
	if (q->tail) {
		result = changelog_read(job, r);
		job->page.last = !is_logging(job->ring) && changelog_drained(job, r);
		return result;
	}
	result = changelog_serve(job, r, range, false);
	if (result <= 0)
		return result;
	changelog_cover(r, range);
	job->page.last = true;
	return 0;
}

void change_fetch_recv(struct ring *ring, const struct env_peer *from,
		       const struct wire_reconfigure_fetch *q)
{
	uint8_t horizon[RING_HORIZON_LEN];
	struct wire_reconfigure_page a = { .query_id = q->query_id,
					   .horizon = ring_horizon_wire(ring, horizon) };
	const struct copy_envelope envelope = { &wire_reconfigure_page_msg, &a, &a.stream,
						&a.has_stream };
	struct copy_job job = { ring, from, q->query_id,
				.page = { .from = q->from, .changes = q->changes } };
	struct ring_arc range;
	int err;

	ring_arc_get(&range, &q->range);
	if (!may_supply(ring, q->change, &range))
		return;
	err = copy_job_begin(&job, q->stream);
	if (err > 0)
		err = job_fill(&job, q, &range);
	if (!err)
		copy_job_respond(&job, &envelope);
}

/* No transfer runs during a change, so the log and the store's one watcher are free. */
void change_source_start(struct ring *ring)
{
	xassert(!ring->give.active);
	changelog_reset(changelog_of(ring));
	ring->reconfigure->part.watching = zones_watch(ring->store, item_written, ring);
}

bool change_source_failed(const struct ring *ring)
{
	return !ring->reconfigure->part.watching || changelog_of(ring)->overflowed;
}
