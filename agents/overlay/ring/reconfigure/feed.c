// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The copy of a range from a majority of the old classes. A feed streams one owner's part, and then
 * follows its changes until that owner is sealed. The first passes run one after another, so those of
 * later classes transfer only what differs.
 */
#include <overlay/ring/reconfigure/state.h>

#include <overlay/ring/stream/counters.h>

/* An owner that is silent or not found for this long cancels the attempt, and so does a full store. */
#define STALL_NS      (30 * ENV_SEC)
/* Scales the pauses for a busy source. */
#define YIELD_PERCENT 100

static void feed_send(struct copy_stream *s, struct bytes from, struct bytes request)
{
	const struct feed *f = s->task.ctx;
	const struct wire_reconfigure_fetch q = { .change = s->ring->reconfigure->part.plan.change,
						  .query_id = s->now.id,
						  .range = ring_arc_wire(&f->range),
						  .from = from,
						  .changes = s->task.changes,
						  .tail = s->task.mode == STREAM_TAIL,
						  .stream = request };

	ring_link_send(s->ring->link, &wire_reconfigure_fetch_msg, &q, &s->task.source, true);
}

void change_page_recv(struct ring *ring, const struct env_peer *from,
		      const struct wire_reconfigure_page *a)
{
	struct change_feeds *all = ring->reconfigure->feeds;
	struct wire_copy_page page;

	for (struct feed *f = all->feed; f < all->feed + all->n; f++) {
		if (stream_expects(&f->stream, from, a->query_id) &&
		    stream_receive(&f->stream, a->stream, &page))
			stream_accept(&f->stream, &page, a->horizon);
	}
}

/* Nothing is collected during a change, so a record that the source has removed had no item. */
static int feed_update(struct copy_stream *s, struct bytes key, struct bytes have,
		       struct bytes other, struct buf *out)
{
	struct ring *ring = s->ring;
	const struct ring_reconfigure *rc = ring->reconfigure;
	bool served = ring->hard.has_arc && !change_part_substitutes(ring);
	int err = other.len ? rc->user.merge(rc->user.ctx, key, have, other, served, out) : 0;

	if (served && out->len)
		rc->feeds->write = stream_write_next(ring);
	return err;
}

bool reconfigure_unsynced(const struct ring *ring, struct bytes key)
{
	const struct change_feeds *all = ring->reconfigure->feeds;

	return stream_write_pending(ring, all->write) && ring_arc_has(&all->arc, key) &&
	       !MUTANT(reconfigure_hides_unsynced);
}

static void feed_ended(struct copy_stream *s, int status)
{
	struct stream_task task = s->task;
	struct feed *f = task.ctx;

	xassert(f->state == (task.mode == STREAM_TAIL ? CHANGE_COPY_FOLLOWS : CHANGE_COPY_PAGES));
	f->state = status ? CHANGE_COPY_STALLED : f->state + 1;
	if (status)
		env_log(s->ring->env, ENV_WARN, ENV_SUB_OVERLAY,
			"the copy for the new replica count has failed: %s",
			status == -ETIMEDOUT ? "its source does not respond" :
					       "the items cannot be stored; check the disk");
	if (f->state != CHANGE_COPY_FOLLOWS)
		return;
	s->ring->reconfigure->feeds->search_ns = env_now(s->ring->env);
	task.mode = STREAM_TAIL;
	task.range.start = task.first;
	task.rate = 0;
	stream_start(s->ring, s, &task);
}

static void feed_start(struct ring *ring, struct feed *f, const struct env_peer *source)
{
	static const struct stream_ops ops = { .send = feed_send,

					       .ended = feed_ended };
	struct stream_task task = {
		.ops = &ops,
		.ctx = f,
		.source = *source,
		.range = f->range,
		.first = f->range.start,
		.mode = STREAM_MERGE,
		.rate = ring->cfg.move_rate,
		.yield_percent = YIELD_PERCENT,
		.patience_ns = STALL_NS,
		.full_max_ns = STALL_NS,
		.stored = &ring->reconfigure->count.items,
		.update = feed_update,
	};

	xassert(!f->stream.active);
	task.range.class = ring->reconfigure->feeds->arc.class;
	f->state = CHANGE_COPY_PAGES;
	stream_start(ring, &f->stream, &task);
}

/* Seek the first class from @class on that has nodes. */
static void class_seek(struct ring *ring, uint32_t class)
{
	struct change_feeds *all = ring->reconfigure->feeds;

	all->sought = all->arc;
	do
		all->sought.class = (uint8_t)(class ++ % ring->hard.replicas);
	while (ring->reconfigure->part.plan.vacant >> all->sought.class & 1);
}

static bool in_first_pass(const struct change_feeds *all)
{
	return all->n && all->feed[all->n - 1].state == CHANGE_COPY_PAGES;
}

static void owner_found(struct ring_route *route, int status, const struct env_peer *from,
			const struct wire_ring_find_answer *a)
{
	struct ring *ring = route->ring;
	struct change_feeds *all = ring->reconfigure->feeds;
	struct feed *f = all->feed + all->n;
	struct ring_arc theirs;

	xassert(all->classes && !in_first_pass(all));
	if (status || all->n == RECONFIGURE_NODES_MAX)
		return;
	ring_arc_get(&theirs, &a->arc);
	if (!ring_arc_has(&theirs, ring_key_bytes(&all->sought.start)))
		return;
	all->n++;
	ring_arc_cut(&all->sought, &theirs, &f->range);
	feed_start(ring, f, from);
	if (!ring_arc_after(&all->sought, &f->range)) {
		all->classes--;
		class_seek(ring, all->sought.class + 1U);
	}
}

static uint64_t items_seen(const struct ring *ring)
{
	return ring->reconfigure->count.items + copy_counters(ring)->items_matched;
}

/* An owner's own class is part of its majority. A substitute copies that class first. */
void change_feeds_start(struct ring *ring, const struct ring_arc *arc)
{
	struct change_feeds *all = ring->reconfigure->feeds;
	bool substitute = change_part_substitutes(ring);

	xassert(!all->n && !all->classes);
	all->arc = *arc;
	all->classes = MUTANT(reconfigure_one_source) ? 1 : quorum_majority(ring->hard.replicas);
	all->classes -= arc->class < ring->hard.replicas && !substitute;
	all->search_ns = env_now(ring->env);
	all->items_before = items_seen(ring);
	class_seek(ring, substitute ? ring->hard.arc.class : arc->class + 1U);
	ring_route_init(&all->route, ring, owner_found, NULL);
}

/* Also continues the search for the owners. */
enum change_copy change_feeds_poll(struct ring *ring)
{
	struct change_feeds *all = ring->reconfigure->feeds;
	enum change_copy least = all->classes ? CHANGE_COPY_PAGES : CHANGE_COPY_FINAL;

	if (all->classes && !in_first_pass(all)) {
		if (env_now(ring->env) - all->search_ns > STALL_NS)
			return CHANGE_COPY_STALLED;
		if (!all->route.active)
			ring_route_start(&all->route, all->sought.class,
					 ring_key_bytes(&all->sought.start), false, NULL);
	}
	for (const struct feed *f = all->feed; f < all->feed + all->n; f++)
		least = min_u64(least, f->state);
	return least;
}

/* Items that this attempt has stored or found equal. */
uint64_t change_feeds_items(const struct ring *ring)
{
	const struct change_feeds *all = ring->reconfigure->feeds;

	return all->n ? items_seen(ring) - all->items_before : 0;
}

void change_feeds_stop(struct ring *ring)
{
	struct change_feeds *all = ring->reconfigure->feeds;

	ring_route_stop(&all->route);
	for (struct feed *f = all->feed; f < all->feed + all->n; f++)
		stream_stop(&f->stream);
	if (all->n && ring->state == RING_OWNER)
		ring->items = ring_arc_count(ring);
	all->n = 0;
	all->classes = 0;
}

size_t change_feeds_size(void)
{
	return sizeof(struct change_feeds);
}
