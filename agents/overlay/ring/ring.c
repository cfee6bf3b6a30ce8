// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/ring.h>

#include <common/base/siphash.h>
#include <common/wire/generated/members.h>
#include <overlay/ring/placement/placement_priv.h>
#include <overlay/ring/ring_priv.h>
#include <overlay/ring/quorum.h>
#include <overlay/ring/reconfigure/reconfigure.h>

size_t ring_arena_size(const struct ring_config *cfg)
{
	xassert(cfg->known_max);
	/* A few bytes an allocation for alignment; the pool of walks is measured by its user. */
	return sizeof(struct ring) + PAGE_ARENA_SIZE + PAGE_ITEMS_MAX * sizeof(struct store_op) +
	       RING_RECORD_MAX + ring_members_size(cfg) + placement_size(cfg) + ring_lease_size() +
	       PAGE_RECORD_MAX + PAGE_ROOM + ring_streams_size(cfg) + reconfigure_size() +
	       TAKEOVER_ARENA_SIZE + 256;
}

bool ring_grid_ok(struct ring *ring, uint64_t grid)
{
	xassert(ring->state != RING_IDLE);
	if (grid && !ring->hard.grid) {
		ring->grids.mixed |= ring->grids.heard && ring->grids.heard != grid;
		ring->grids.heard = grid;
	}
	if (!grid || !ring->hard.grid || grid == ring->hard.grid)
		return true;
	ring->grids.foreign = true;
	ring->count.wrong_grid++;
	return false;
}

#define TO(state) (1U << RING_##state)
/* A new grid record, or the end of a write or a purge, leads to these whatever has happened meanwhile. */
#define TO_ALWAYS (TO(SEEKING) | TO(OWNER) | TO(LEFT))

/* The states that may follow each one, besides RING_FAILED. */
static const uint32_t successors[] = {
	[RING_IDLE] = TO(SEEKING),
	[RING_SEEKING] = TO_ALWAYS | TO(COPYING) | TO(PENDING),
	[RING_COPYING] = TO_ALWAYS | TO(PENDING),
	[RING_PENDING] = TO_ALWAYS,
	[RING_OWNER] = TO_ALWAYS,
	[RING_LEFT] = TO_ALWAYS | TO(PENDING),
};

/* A failure is final, although the requests that were in flight still time out. */
void ring_enter(struct ring *ring, enum ring_state state)
{
	if (ring->state == RING_FAILED)
		return;
	xassert(successors[ring->state] >> state & 1);
	ring->state = state;
}

/* The node cannot go on: it serves nothing and says nothing from now on. */
void ring_fail(struct ring *ring, const char *what)
{
	xassert(what);
	if (ring->state != RING_FAILED)
		env_log(ring->env, ENV_ERR, ENV_SUB_OVERLAY, "the node stops: %s", what);
	ring->state = RING_FAILED;
	ring_serving_notify(ring, true);
}

/* The arc is durable: be a node of the ring. */
void ring_own(struct ring *ring)
{
	const struct ring_arc *a = &ring->hard.arc;

	xassert(ring->hard.has_arc);
	ring_enter(ring, RING_OWNER);
	ring->join.attempts = 0;
	ring_notice_take(ring);
	ring->items = ring_arc_count(ring);
	if (ring->state == RING_FAILED)
		return;
	env_log(ring->env, ENV_INFO, ENV_SUB_OVERLAY,
		"owns an arc of class %u, epoch %llu, items %llu", a->class,
		(unsigned long long)a->epoch, (unsigned long long)ring->items);
	/* What a neighbour is handing over lies outside of the arc until it is granted. */
	if (!ring->hard.has_taken || ring_taken_whole(ring))
		ring_purge_start(ring, NULL);
	ring_stabilize_soon(ring);
	ring_lease_own(ring);
}

int ring_init(struct arena *arena, struct env *env, struct store *store, struct ring_link *link,
	      struct suspect *suspect, const struct ring_config *cfg, struct ring **out)
{
	struct suspect_consumer consumer = { .suspect_at = RING_SUSPECT_AT,
					     .failed_at = RING_FAILED_AT,
					     .changed = ring_suspect_changed };
	struct ring *ring = arena_alloc(arena, sizeof(*ring));
	int err;

	xassert(cfg->stabilize_ns && cfg->hop_ns && cfg->known_max && cfg->lease_ns);
	ring->env = env;
	ring->store = store;
	ring->link = link;
	ring->suspect = suspect;
	ring->cfg = *cfg;
	ring->ops = arena_alloc(arena, PAGE_ITEMS_MAX * sizeof(*ring->ops));
	ring->record = arena_alloc(arena, RING_RECORD_MAX);
	ring->merge_mem = arena_alloc(arena, PAGE_RECORD_MAX + PAGE_ROOM);
	page_init(&ring->page, arena);
	CDS_INIT_LIST_HEAD(&ring->calls.list);
	/* Numbers of questions of an earlier life are not met again. */
	ring->calls.seq = env_random(env);
	ring->grantor.life = ring->calls.seq | 1;
	rng_seed(&ring->demand.rng, ring->calls.seq);
	consumer.ctx = ring;
	ring->consumer = suspect_add_consumer(suspect, &consumer);
	ring_members_init(ring, arena);
	ring_stabilize_init(ring);
	ring_purge_init(ring);
	ring_streams_init(ring, arena);
	ring_join_init(ring);
	ring_copy_init(ring);
	ring_give_init(ring);
	ring_lease_init(ring, arena);
	ring_history_init(ring, arena);
	ring_claim_init(ring);
	ring_resume_init(ring, arena);
	ring_shift_init(ring);
	ring_repair_init(ring);
	reconfigure_init(ring, arena);
	err = ring_load(ring);
	if (!err || err == -ENOENT)
		err = ring_horizon_load(ring) ?: ring_loss_load(ring) ?: level_load(ring);
	if (err)
		return err;
	ring->hard.id = cfg->id;
	members_load(ring);
	placement_init(ring, arena);
	*out = ring;
	return 0;
}

static int ring_found(struct ring *ring)
{
	struct ring_hard *h = &ring->hard;

	xassert(!h->has_arc && !h->grid);
	while (!h->grid)
		h->grid = env_random(ring->env);
	h->replicas = ring->cfg.replicas;
	h->custody = (uint8_t)((1u << h->replicas) - 2);
	h->complete = !h->custody;
	h->has_arc = true;
	h->arc = (struct ring_arc){ .open = true, .epoch = RING_EPOCH_FIRST };
	ring_map_restart(ring, RING_EPOCH_FIRST);
	if (ring_save_start(ring, &ring->misc, ring_own))
		return -EIO;
	level_found(ring);
	return 0;
}

int ring_start(struct ring *ring)
{
	const struct ring_hard *h = &ring->hard;

	xassert(ring->state == RING_IDLE);
	ring_enter(ring, RING_SEEKING);
	ring->take.heard_ns = env_now(ring->env);
	env_timer_set(ring->env, &ring->round.tick, ring->cfg.stabilize_ns);
	if (h->has_arc) {
		ring_own(ring);
		if (ring->state == RING_OWNER && h->has_taken && ring_taken_whole(ring))
			ring_settle_start(ring);
		else if (ring->state == RING_OWNER && h->has_taken)
			ring_pending_start(ring);
	} else if (h->has_taken) {
		ring_pending_start(ring);
	} else if (ring->cfg.create && !h->grid) {
		return ring_found(ring);
	} else if (h->granted_n) {
		ring_left(ring);
	} else if (!reconfigure_defers_join(ring)) {
		ring->misc_dirty = true;
		ring_purge_start(ring, ring_join_start);
	}
	return ring->state == RING_FAILED ? -EIO : 0;
}

bool ring_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	xassert(from && h);
	if (h->type >> 8 != WIRE_RING_FIND >> 8 && h->type >> 8 != WIRE_MEMBERS_PULL >> 8 &&
	    h->type >> 8 != WIRE_PLACEMENT_MOVE >> 8 &&
	    h->type >> 8 != WIRE_RECONFIGURE_NOTICE >> 8)
		return false;
	if (ring->state == RING_FAILED || ring->state == RING_IDLE)
		return true;
	ring->grids.foreign = false;
	if (!(ring_find_recv(ring, from, h) || ring_stabilize_recv(ring, from, h) ||
	      ring_members_recv(ring, from, h) || ring_give_recv(ring, from, h) ||
	      ring_join_recv(ring, from, h) || ring_copy_recv(ring, from, h) ||
	      ring_lease_recv(ring, from, h) || ring_pass_recv(ring, from, h) ||
	      ring_fetch_recv(ring, from, h) || ring_shift_recv(ring, from, h) ||
	      ring_adopt_recv(ring, h) || placement_recv(ring, from, h) ||
	      reconfigure_recv(ring, from, h)))
		ring->count.strange++;
	/* These may come from clients: see find.c. */
	if (h->type != WIRE_RING_FIND && h->type != WIRE_RING_DESCRIBE &&
	    h->type >> 8 == WIRE_RING_FIND >> 8 && !ring->grids.foreign)
		members_heard(ring, &from->id, &from->addr);
	return true;
}

void ring_view_get(const struct ring *ring, struct ring_view *out)
{
	const struct xos_addr nowhere = { .port = 0 };

	xassert(ring->near.succ_n <= RING_SUCC_MAX);
	out->state = ring->state;
	ring_arc_copy(&out->arc, &ring->hard.arc);
	out->complete = ring->hard.complete;
	out->custody = ring->hard.custody;
	out->replicas = ring->hard.replicas;
	out->moving = ring->give.active;
	out->sent = ring->give.active ? ring->give.sent : 0;
	out->items = ring->items;
	out->leases = ring_leases(ring);
	out->leased = out->leases >= quorum_majority(ring->hard.replicas) || ring_leased(ring);
	out->claiming = ring->claim.phase != CLAIM_NONE;
	/* Who took the arc waits for the answer that is behind a save. */
	out->leaving = ring->shift.leaving ||
		       (ring->state == RING_LEFT &&
			(ring->give.active || ring->hard.granted_n || ring->give.save.busy));
	out->pred = ring->near.has_pred ? ring->near.pred.addr : nowhere;
	out->succ = ring->near.succ_n ? ring->near.succ[0].addr : nowhere;
	out->known_n = members_known(ring);
	out->obstacle = ring->join.obstacle;
}

enum ring_access ring_access(const struct ring *ring, uint8_t class, struct bytes key, bool write,
			     uint64_t *epoch)
{
	const struct ring_arc *a = &ring->hard.arc;

	xassert(epoch);
	*epoch = 0;
	if (ring->state != RING_OWNER)
		return RING_ACCESS_NOT_OWNER;
	*epoch = a->epoch;
	if (!ring->hard.complete)
		return RING_ACCESS_INCOMPLETE;
	if (reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_SEAL) &&
	    (write || !MUTANT(reconfigure_sealed_reads)))
		return RING_ACCESS_MOVING;
	if (ring_claim_has(ring, class, key))
		return MUTANT(ring_recovering_serves) && ring->claim.phase == CLAIM_COPY ?
			       RING_ACCESS_OK :
			       RING_ACCESS_RECOVERING;
	if (a->class != class || !ring_arc_has(a, key))
		return RING_ACCESS_NOT_OWNER;
	if (ring_lost_has(&ring->repair.status.lost, key) && !MUTANT(repair_lost_range_serves))
		return RING_ACCESS_RECOVERING;
	if (write && ring->give.active && ring->give.live.frozen &&
	    ring->give.t.arc.class == class && ring_arc_has(&ring->give.t.arc, key) &&
	    !MUTANT(ring_writes_while_frozen))
		return RING_ACCESS_MOVING;
	/* The rest of the arc may have lost its own. */
	if (!ring_leased_key(ring, key))
		return RING_ACCESS_NO_LEASE;
	return RING_ACCESS_OK;
}

void ring_epochs(const struct ring *ring, struct bytes key, struct ring_epochs *out)
{
	const struct ring_hard *h = &ring->hard;

	xassert(h->replicas <= RING_CLASSES_MAX);
	memset(out, 0, sizeof(*out));
	out->n = h->replicas;
	for (uint8_t c = 0; c < h->replicas; c++)
		out->v[c] = h->has_arc && c == h->arc.class ? h->arc.epoch :
							      ring_map_get(&ring->map, c, key);
}

void ring_epochs_range(const struct ring *ring, struct bytes from, struct bytes to,
		       struct ring_epochs *out)
{
	const struct ring_hard *h = &ring->hard;

	ring_epochs(ring, from, out);
	for (uint8_t c = 0; c < out->n; c++) {
		struct bytes at = from;

		if (h->has_arc && c == h->arc.class)
			continue;
		while (ring_map_next(&ring->map, c, at, &at) &&
		       (!to.len || bytes_cmp(at, to) < 0)) {
			uint64_t key[2] = { out->v[c], ring_map_get(&ring->map, c, at) };

			out->v[c] = siphash(key, at.data, at.len);
		}
	}
	xassert(out->n <= RING_CLASSES_MAX);
}

bool ring_epochs_end(const struct ring *ring, struct bytes key, struct bytes *end)
{
	const struct ring_arc *lost = ring_lost_from(&ring->repair.status.lost, key);
	bool found = ring_map_next(&ring->map, -1, key, end);

	if (!lost || ring_arc_has(lost, key) || MUTANT(repair_scan_crosses_loss))
		return found;
	if (!found || bytes_cmp(ring_key_bytes(&lost->start), *end) < 0)
		*end = ring_key_bytes(&lost->start);
	return true;
}

uint64_t ring_changes(const struct ring *ring)
{
	xassert(ring);
	return ring->changes;
}

void ring_merge_set(struct ring *ring,
		    int (*merge)(void *ctx, const struct ring_copy *copy, struct bytes have,
				 struct bytes other, struct buf *out),
		    void *ctx)
{
	xassert(merge);
	ring->hooks.merge = merge;
	ring->hooks.merge_ctx = ctx;
}

const struct ring_arc *ring_arc(const struct ring *ring)
{
	xassert(ring);
	return ring->state == RING_OWNER ? &ring->hard.arc : NULL;
}

bool ring_hint(const struct ring *ring, uint8_t class, struct bytes key, struct wire_ring_peer *out)
{
	const struct ring_peer *near;

	xassert(class < RING_CLASSES_MAX);
	if (ring->state != RING_OWNER || !ring_nearer(ring, class, key, false, &near, 1))
		return false;
	*out = ring_peer_wire(near);
	return true;
}

bool ring_complete(const struct ring *ring)
{
	xassert(ring);
	return ring->hard.complete && ring->state != RING_IDLE && !ring->stopped;
}

uint64_t ring_time_us(const struct ring *ring)
{
	return ring->clock ? ring_clock_time(ring->clock) : env_wall(ring->env) / 1000;
}

int ring_time_status(const struct ring *ring)
{
	enum ring_clock_state state = ring->clock ? ring->clock->state : RING_CLOCK_OK;

	if (state == RING_CLOCK_WRONG)
		return -ETIME;
	if (state != RING_CLOCK_UNCHECKED || MUTANT(clock_unchecked_coordinates))
		return 0;
	/* Without a complete grid every request fails at once, for that reason. */
	return ring_complete(ring) ? -EAGAIN : 0;
}

uint8_t ring_replicas(const struct ring *ring)
{
	xassert(ring->hard.replicas <= RING_CLASSES_MAX);
	return ring->hard.replicas;
}

uint64_t ring_grid(const struct ring *ring)
{
	xassert(ring);
	return ring->hard.grid;
}

uint64_t ring_items(const struct ring *ring)
{
	xassert(ring);
	return ring->items;
}

void ring_items_add(struct ring *ring)
{
	xassert(ring->state == RING_OWNER);
	ring->items++;
}

void ring_items_drop(struct ring *ring)
{
	xassert(ring->state == RING_OWNER);
	ring->items -= ring->items != 0;
}

void ring_behind_set(struct ring *ring, bool behind)
{
	xassert(ring->env);
	ring->behind = behind;
}

enum ring_access ring_access_range(const struct ring *ring, uint8_t class, struct bytes from,
				   struct bytes to, uint64_t *epoch)
{
	enum ring_access access = ring_access(ring, class, from, true, epoch);
	const struct ring_arc *a = &ring->hard.arc, *moving = &ring->give.t.arc;
	struct ring_arc all, both;
	bool last = !to.len;

	xassert(last || bytes_cmp(from, to) <= 0);
	if (access != RING_ACCESS_OK)
		return access;
	if (!a->open && (last || bytes_cmp(to, ring_key_bytes(&a->end)) > 0))
		return RING_ACCESS_NOT_OWNER;
	if (ring_lost_within(&ring->repair.status.lost, from, to))
		return RING_ACCESS_RECOVERING;
	all.class = class;
	all.epoch = 0;
	all.open = last;
	ring_key_set(&all.start, from);
	ring_key_set(&all.end, to);
	if (!ring_leased_range(ring, &all))
		return RING_ACCESS_NO_LEASE;
	if (ring->give.active && ring->give.live.frozen && moving->class == class &&
	    ring_arc_cut(&all, moving, &both))
		return RING_ACCESS_MOVING;
	return RING_ACCESS_OK;
}

void ring_guard_set(struct ring *ring, bool (*held)(void *ctx, struct bytes key), void *ctx)
{
	xassert(held);
	ring->hooks.guard = held;
	ring->hooks.guard_ctx = ctx;
}

struct page *ring_page(struct ring *ring)
{
	xassert(ring->page.mem);
	return &ring->page;
}

const struct ring_counters *ring_counters(const struct ring *ring)
{
	xassert(ring);
	return &ring->count;
}
