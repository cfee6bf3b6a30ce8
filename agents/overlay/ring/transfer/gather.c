// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The streams of a copy from several classes. The class that responds first leads and sends its
 * records. The others follow behind the frontier, the key up to which the leader's records are
 * stored, and send only what differs. If the leader fails, another one continues at the frontier.
 */
#include <overlay/ring/stream/stream.h>

/* Silence after which the owner is looked up again. It is four times as long in each further try. */
#define PATIENCE_NS (2 * ENV_SEC)
/* A node whose store is full for this long leaves the takeover to others. */
#define FULL_MAX_NS (5 * ENV_SEC)

/* Return: the running stream of @p, or NULL. */
struct copy_stream *ring_gather_stream(const struct ring_pass *p)
{
	struct copy_stream *s = stream_at(p->cover->ring, p->class);

	return s->active && s->task.ctx == p ? s : NULL;
}

static void gather_send(struct copy_stream *s, struct bytes from, struct bytes request)
{
	const struct ring_pass *p = s->task.ctx;
	struct wire_ring_fetch m = ring_pass_fetch_request(p);

	m.query_id = s->now.id;
	m.from = from;
	m.arc.end = ring_key_bytes(&s->task.range.end);
	m.arc.has_end = !s->task.range.open;
	m.stream = request;
	m.has_stream = request.len;
	ring_link_send(s->ring->link, &wire_ring_fetch_msg, &m, &p->peer, true);
}

static int gather_merge(struct copy_stream *s, struct bytes have, struct bytes other,
			struct buf *out)
{
	const struct ring_pass *p = s->task.ctx;
	struct ring_copy copy = { .class = p->class, .attempt = s->ring->claim.attempt };

	return s->ring->hooks.merge(s->ring->hooks.merge_ctx, &copy, have, other, out);
}

/* A leader that replaces records would delete what a follower has merged beyond the frontier. */
static void follower_limit(const struct ring_cover *c, struct stream_task *task)
{
	bool all = c->covered || MUTANT(copy_follower_overtakes);

	task->range.open = all && c->arc.open;
	task->range.end = all ? c->arc.end : c->frontier;
	task->growing = !all && c->leader;
}

static void followers_update(const struct ring_cover *c)
{
	for (const struct ring_pass *p = c->pass; p < c->pass + RING_CLASSES_MAX; p++) {
		struct copy_stream *s = ring_gather_stream(p);

		if (!s || !p->follows)
			continue;
		follower_limit(c, &s->task);
		s->now.idle &= s->task.growing;
		stream_wake(s);
	}
}

static void gather_advanced(struct copy_stream *s)
{
	struct ring_pass *p = s->task.ctx;

	p->at = s->task.range.start;
	p->tries = 0;
	p->refusals = 0;
	if (p->cover->leader == p) {
		p->cover->frontier = p->at;
		followers_update(p->cover);
	}
}

static void gather_ended(struct copy_stream *s, int status)
{
	struct ring_pass *p = s->task.ctx;

	if (!status) {
		ring_pass_on(p, s->now.at_end, &s->now.at);
	} else if (status == -ETIMEDOUT) {
		ring_pass_silent(p);
	} else if (status == -ENOSPC) {
		ring_claim_stalled(s->ring);
		ring_pass_end(p, false);
	} else {
		ring_pass_refused(p);
	}
}

static const struct stream_ops gather_ops = { gather_send, gather_merge, gather_advanced,
					      gather_ended };

/* Except for a current owner, local records may be deleted keys whose tombstones are gone. */
static enum stream_mode mode_of(const struct ring_pass *p)
{
	const struct ring *ring = p->cover->ring;

	if (ring->claim.parting)
		return STREAM_VERIFY;
	if (p->follows)
		return STREAM_FOLLOW;
	if (p->cover == &ring->repair.cover ? MUTANT(repair_keeps_records) :
					      MUTANT(ring_outdated_range_merged))
		return STREAM_MERGE;
	return ring->claim.attempt ? STREAM_REPLACE : STREAM_MERGE;
}

/* Copy from @p->peer, starting at @p->at. */
void ring_gather_start(struct ring_pass *p)
{
	struct ring_cover *c = p->cover;
	struct copy_stream *s = stream_at(c->ring, p->class);
	struct stream_task task = {
		.ops = &gather_ops,
		.ctx = p,
		.source = p->peer,
		.range = c->arc,
		.first = p->at,
		.patience_ns = PATIENCE_NS << 2 * p->tries,
		.full_max_ns = FULL_MAX_NS,
		.stored = &c->ring->count.claim_items,
	};

	if (s->active && s->task.ctx != p) {
		ring_pass_refused(p);
		return;
	}
	p->follows = c->leader != p &&
		     (c->leader || c->covered ||
		      bytes_cmp(ring_key_bytes(&p->at), ring_key_bytes(&c->frontier)) < 0);
	task.range.start = p->at;
	task.mode = mode_of(p);
	if (p->follows)
		follower_limit(c, &task);
	stream_start(c->ring, s, &task);
}

/* The source of @p has supplied a valid page. */
void ring_gather_supplied(struct ring_pass *p)
{
	struct stream_task *task = &ring_gather_stream(p)->task;
	struct ring_cover *c = p->cover;

	task->mode = mode_of(p);
	/* All sources together get the share of the time that a single one would get. */
	task->yield_percent = 100 * c->running;
	if (c->leader || p->follows)
		return;
	c->leader = p;
	for (struct ring_pass *other = c->pass; other < c->pass + RING_CLASSES_MAX; other++) {
		if (other == p || !other->active)
			continue;
		/* A basis needs only one source. */
		if (c->ring->claim.phase == CLAIM_BASIS)
			ring_pass_end(other, false);
		else if (!other->follows && ring_gather_stream(other))
			ring_gather_start(other);
	}
	followers_update(c);
}

void ring_gather_stop(struct ring_pass *p)
{
	struct copy_stream *s = ring_gather_stream(p);

	if (s)
		stream_stop(s);
}

/* @p has ended. */
void ring_gather_leave(struct ring_pass *p)
{
	struct ring_cover *c = p->cover;

	if (c->leader != p)
		return;
	c->leader = NULL;
	c->covered = p->ok;
	followers_update(c);
}
