// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The copy of a range from a majority of the old classes. A feed reads one owner's part page by page,
 * and follows its changes until that owner is sealed. All feeds run concurrently.
 */
#include <overlay/ring/reconfigure/reconfigure_priv.h>

#include <common/base/rate.h>

/* First timeout of a request. It doubles with each repetition, and falls after a quick response. */
#define PULL_NS	 (1 * ENV_SEC)
/* Pause when there are no changes, or the store has no space. */
#define IDLE_NS	 (5 * ENV_MS)
#define FULL_NS	 (50 * ENV_MS)
/* A feed without progress for this long cancels the change. */
#define STALL_NS (30 * ENV_SEC)
/* Requests for changes after which a page is requested anyway, so that the copy ends. */
#define RUN_MAX	 4

/**
 * struct feed - the copy from one owner
 * @source: the owner
 * @state: as of the last response
 * @started: @position is valid
 * @pending: the source has more changes
 * @run: requests for changes since the last page
 * @position: in the source's log
 * @progress_ns: time of the last response that was stored
 * @timeout_ns: of a request
 * @range: the keys, in the source's class
 * @cursor: first key of the next page
 * @call: the request
 * @timer: delays the next one
 * @ticket: the write of a response; its context is NULL unless it is in flight. It may outlast the change
 */
struct feed {
	struct env_peer source;
	enum change_copy state;
	bool started;
	bool pending;
	uint32_t run;
	uint64_t position;
	uint64_t progress_ns;
	uint64_t timeout_ns;
	struct ring_arc range;
	struct ring_key cursor;
	struct ring_call call;
	struct env_timer timer;
	struct store_ticket ticket;
};

/**
 * struct change_feeds - all feeds of this node
 * @n: their number
 * @storing: tickets in flight, including those of stopped feeds
 * @classes: source classes whose owners are not all found; the first is that of @sought
 * @found_ns: when the last one was found
 * @due_ns: see rate_take()
 * @arc: the keys to copy, in the class in which they are stored
 * @sought: the keys that have no feed yet
 * @route: finds their first owner
 * @feed: the feeds
 */
struct change_feeds {
	uint32_t n;
	uint32_t storing;
	uint32_t classes;
	uint64_t found_ns;
	uint64_t due_ns;
	struct ring_arc arc;
	struct ring_arc sought;
	struct ring_route route;
	struct feed feed[RECONFIGURE_NODES_MAX];
};

static void feed_pull(void *ctx)
{
	struct feed *f = ctx;
	struct ring *ring = f->call.ring;
	struct wire_reconfigure_pull q = { .change = ring->reconfigure->part.plan.change,
					   .range = ring_arc_wire(&f->range),
					   .cursor = ring_key_bytes(&f->cursor),
					   .has_cursor = f->state == CHANGE_COPY_PAGES,
					   .position = f->position,
					   .has_position = f->started };

	if (f->ticket.ctx || f->state == CHANGE_COPY_FINAL || ring->state == RING_FAILED)
		return;
	q.page = q.has_cursor && (!f->pending || f->run >= RUN_MAX) &&
		 !rate_wait_ns(ring->reconfigure->feeds->due_ns, env_now(ring->env));
	f->run = q.page ? 0 : f->run + 1;
	q.query_id = ring_call_start(&f->call, WIRE_RECONFIGURE_ITEMS, f->timeout_ns);
	ring_link_send(ring->link, &wire_reconfigure_pull_msg, &q, &f->source, true);
}

static void items_stored(void *ctx, int status)
{
	struct feed *f = ctx;

	f->ticket.ctx = NULL;
	f->call.ring->reconfigure->feeds->storing--;
	if (status)
		ring_fail(f->call.ring, "copied items could not be stored");
	else
		feed_pull(f);
}

/* Prepare the write of one item in @op. Return: 1, 0 if it is not newer, or a negative errno. */
static int item_merge(struct ring *ring, const struct wire_ring_item *item, struct buf *keys,
		      struct buf *values, struct store_op *op)
{
	const struct ring_reconfigure *rc = ring->reconfigure;
	struct buf have = buf_of(ring->merge_mem, PAGE_RECORD_MAX);
	struct buf out = buf_of(values->data + values->len, values->cap - values->len);
	uint8_t *mem = buf_reserve(keys, 2 + item->key.len);
	int err;

	if (!mem)
		return -ENOBUFS;
	*op = (struct store_op){ .key = page_key(rc->feeds->arc.class, item->key, mem) };
	err = store_get(ring->store, op->key, &have);
	if (!err || err == -ENOENT)
		err = rc->user.merge(rc->user.ctx, item->key, buf_bytes(&have), item->record,
				     ring->hard.has_arc && !change_part_substitutes(ring), &out);
	if (err || !out.len)
		return err;
	op->value = buf_bytes(&out);
	values->len += out.len;
	return 1;
}

/* Return: false if the items must be requested again. Those that fit into one write are then stored. */
static bool items_store(struct feed *f, const struct wire_reconfigure_items *a)
{
	struct ring *ring = f->call.ring;
	struct buf keys = buf_of(ring->page.mem, PAGE_ROOM);
	struct buf values = buf_of(ring->merge_mem + PAGE_RECORD_MAX, PAGE_ROOM);
	int result = ring_horizon_adopt(ring, a->horizon);
	struct wire_ring_item item;
	uint32_t n = 0;
	size_t pos = 0;

	while (result >= 0 && wire_ring_item_list_next(&a->items, &pos, &item)) {
		result = item_merge(ring, &item, &keys, &values, &ring->ops[n]);
		n += result > 0;
	}
	if (!f->run)
		rate_take(&ring->reconfigure->feeds->due_ns, env_now(ring->env), pos,
			  ring->cfg.move_rate);
	f->ticket = (struct store_ticket){ .done = items_stored, .ctx = n ? f : NULL };
	if (n && store_submit(ring->store, ring->ops, n, &f->ticket)) {
		f->ticket.ctx = NULL;
		return false;
	}
	ring->reconfigure->feeds->storing += n > 0;
	return result >= 0;
}

bool reconfigure_unsynced(const struct ring *ring, struct bytes key)
{
	const struct change_feeds *all = ring->reconfigure->feeds;
	uint32_t left = all->storing;

	for (const struct feed *f = all->feed; left; f++) {
		if (!f->ticket.ctx)
			continue;
		if (ring_arc_has(&f->range, key))
			return !MUTANT(reconfigure_hides_unsynced);
		left--;
	}
	return false;
}

static void feed_answered(struct ring_call *call, const struct env_peer *from, const void *answer)
{
	const struct wire_reconfigure_items *a = answer;
	struct ring *ring = call->ring;
	struct feed *f = call->ctx;
	uint64_t pause_ns = FULL_NS;

	if (!a) {
		f->timeout_ns = min_u64(2 * f->timeout_ns, STALL_NS / 2);
	} else if (items_store(f, a)) {
		ring->reconfigure->count.items += a->items.n;
		ring->reconfigure->part.copied += a->items.n;
		f->started = true;
		f->position = a->position;
		f->pending = a->pending;
		f->timeout_ns =
			min_u64(f->timeout_ns, PULL_NS + env_now(ring->env) - f->progress_ns);
		f->progress_ns = env_now(ring->env);
		ring_key_set(&f->cursor, a->cursor);
		if (!a->has_cursor)
			f->state = a->sealed && !a->pending ? CHANGE_COPY_FINAL :
							      CHANGE_COPY_FOLLOWS;
		pause_ns = a->pending || !f->run ? 0 : IDLE_NS;
	}
	if (!f->ticket.ctx)
		env_timer_set(ring->env, &f->timer, pause_ns);
}

static void class_next(struct ring *ring, uint8_t previous)
{
	struct change_feeds *all = ring->reconfigure->feeds;

	all->sought = all->arc;
	do
		all->sought.class = ++previous % ring->hard.replicas;
	while (ring->reconfigure->part.plan.vacant >> all->sought.class & 1);
}

static void owner_found(struct ring_route *route, int status, const struct env_peer *from,
			const struct wire_ring_find_answer *a)
{
	struct ring *ring = route->ring;
	struct change_feeds *all = ring->reconfigure->feeds;
	struct feed *f = all->feed + all->n;
	struct ring_arc theirs;

	if (status || all->n == RECONFIGURE_NODES_MAX || f->ticket.ctx)
		return;
	ring_arc_get(&theirs, &a->arc);
	if (!ring_arc_has(&theirs, ring_key_bytes(&all->sought.start)))
		return;
	all->n++;
	all->found_ns = env_now(ring->env);
	*f = (struct feed){ .source = *from,
			    .state = CHANGE_COPY_PAGES,
			    .progress_ns = all->found_ns,
			    .timeout_ns = PULL_NS,
			    .cursor = all->sought.start,
			    .timer = { .fire = feed_pull, .ctx = f } };
	ring_arc_cut(&all->sought, &theirs, &f->range);
	ring_call_init(&f->call, ring, feed_answered, f);
	feed_pull(f);
	if (!ring_arc_after(&all->sought, &f->range)) {
		all->classes--;
		class_next(ring, all->sought.class);
	}
}

/* An owner's own class is part of its majority. */
void change_feeds_start(struct ring *ring, const struct ring_arc *arc)
{
	struct change_feeds *all = ring->reconfigure->feeds;

	all->arc = *arc;
	all->classes = MUTANT(reconfigure_one_source) ? 1 : quorum_majority(ring->hard.replicas);
	all->classes -= arc->class < ring->hard.replicas && !change_part_substitutes(ring);
	all->found_ns = env_now(ring->env);
	class_next(ring, arc->class);
	ring_route_init(&all->route, ring, owner_found, NULL);
}

/* Also continues the search for the owners. */
enum change_copy change_feeds_poll(struct ring *ring)
{
	struct change_feeds *all = ring->reconfigure->feeds;
	enum change_copy least = all->classes ? CHANGE_COPY_PAGES : CHANGE_COPY_FINAL;
	uint64_t now = env_now(ring->env), oldest_ns = all->classes ? all->found_ns : now;

	if (all->classes && !all->route.active)
		ring_route_start(&all->route, all->sought.class, ring_key_bytes(&all->sought.start),
				 false, NULL);
	for (const struct feed *f = all->feed; f < all->feed + all->n; f++) {
		least = min_u64(least,
				f->ticket.ctx ? min_u64(f->state, CHANGE_COPY_FOLLOWS) : f->state);
		oldest_ns = min_u64(oldest_ns, f->progress_ns);
	}
	return now - oldest_ns > STALL_NS ? CHANGE_COPY_STALLED : least;
}

void change_feeds_stop(struct ring *ring)
{
	struct change_feeds *all = ring->reconfigure->feeds;

	ring_route_stop(&all->route);
	for (struct feed *f = all->feed; f < all->feed + all->n; f++) {
		ring_call_stop(&f->call);
		env_timer_cancel(ring->env, &f->timer);
		f->state = CHANGE_COPY_FINAL;
	}
	if (all->n && ring->state == RING_OWNER)
		ring->items = ring_arc_count(ring);
	all->n = 0;
	all->classes = 0;
}

size_t change_feeds_size(void)
{
	return sizeof(struct change_feeds);
}
