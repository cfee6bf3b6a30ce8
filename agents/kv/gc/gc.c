// SPDX-License-Identifier: GPL-2.0-or-later
/* Setup, message dispatch, and the pacing that all background searches share. */
#include <kv/gc/gc_priv.h>
#include <kv/gc/retention.h>

#define TICK_NS	    (5 * ENV_SEC)
/* Ticks for which the horizon must lie in the future before it is lowered. */
#define AHEAD_TICKS 4
/* Pause for each record that a search reads in vain: at most 50,000 a second. */
#define IDLE_NS	    20000ULL
/* A record that was due and is still there is due again after this time. */
#define AGAIN_US    (3 * 1000000ULL)

bool gc_owns(const struct gc *gc, struct bytes stored)
{
	const struct ring_arc *arc = ring_arc(gc->home.ring);

	return arc && stored.data[1] == arc->class && ring_arc_has(arc, gc_item_key(stored));
}

/* Is the clock right, and can every class either take part in a round or be left out? */
bool gc_ready(const struct gc *gc)
{
	return !ring_time_status(gc->home.ring) && ring_leased(gc->home.ring) &&
	       !gc_class_awaited(gc);
}

/* One step of a search. Return: how long to pause after it. */
uint64_t gc_sweep(struct gc *gc, struct zone_sweep *s)
{
	struct ring *ring = gc->home.ring;
	uint64_t now_us = ring_time_us(ring);

	if (!ring_complete(ring) || !ring_leased(ring) || ring_time_status(ring) ||
	    (s->job != ZONE_EXPIRE && gc->keep_all) ||
	    (s->job == ZONE_COLLECT && (!gc->cfg.grace_ns || !gc_ready(gc))) ||
	    zones_sweep(gc->home.store, s, now_us, now_us + AGAIN_US))
		return GC_PASS_NS;
	gc->count.scanned += s->idle;
	return s->idle * IDLE_NS + (s->len ? 0 : GC_PASS_NS);
}

/* After the clocks of the whole grid were ahead and have been corrected, the floor would reject every write. */
static void gc_tick(void *ctx)
{
	struct gc *gc = ctx;
	struct ring *ring = gc->home.ring;
	uint64_t now_us = ring_time_us(ring);

	env_timer_set_aligned(gc->home.env, &gc->tick, TICK_NS);
	if (ring_time_status(ring) || ring_horizon(ring)->floor <= now_us + DHT_AHEAD_US) {
		gc->ahead = 0;
		return;
	}
	if (++gc->ahead >= AHEAD_TICKS && !ring_horizon_rewind(ring, now_us))
		env_log(gc->home.env, ENV_WARN, ENV_SUB_DHT,
			"the clocks of the grid were set back; the collection horizon now follows them");
}

size_t gc_arena_size(const struct gc_config *cfg)
{
	return sizeof(struct gc) + GC_KEY_BYTES + zones_arena_size(cfg->zones_max) + 64;
}

struct gc *gc_init(struct arena *arena, struct store **store, const struct gc_config *cfg)
{
	struct gc *gc = arena_alloc(arena, sizeof(*gc));

	gc->cfg = *cfg;
	gc->expiry = cfg->expiry;
	gc->round.keys = buf_of(arena_alloc(arena, GC_KEY_BYTES), GC_KEY_BYTES);
	*store = zones_init(arena, *store, cfg->zones_max, gc_classify, gc);
	/* A store that cannot be read is reported when the ring counts its items. */
	zones_load(*store);
	return gc;
}

void gc_attach(struct gc *gc, const struct txn_home *home, struct txns *txns)
{
	gc->home = *home;
	gc->txns = txns;
	gc->op = env_random(home->env) >> 1;
	gc->tick = (struct env_timer){ .fire = gc_tick, .ctx = gc };
	gc_round_init(gc);
	gc_seal_init(gc);
	gc_ids_init(gc);
	gc_census_init(gc);
}

void gc_start(struct gc *gc)
{
	env_timer_set(gc->home.env, &gc->tick, TICK_NS);
	env_timer_set(gc->home.env, &gc->ids.timer, GC_PASS_NS);
	gc_absence_start(gc);
	if (!MUTANT(gc_never_collects))
		env_timer_set(gc->home.env, &gc->round.timer, GC_PASS_NS);
}

void gc_retention_set(struct gc *gc, const struct gc_config *cfg, bool keep_all)
{
	/* The zone map has due times that were computed from the longer retention. */
	if (cfg->grace_ns < gc->cfg.grace_ns)
		zones_review(gc->home.store, ZONE_COLLECT);
	if (cfg->grace_ns < gc->cfg.grace_ns || cfg->ids_ns < gc->cfg.ids_ns)
		zones_review(gc->home.store, ZONE_FORGET);
	gc->cfg.grace_ns = cfg->grace_ns;
	gc->cfg.fence_ns = cfg->fence_ns;
	gc->cfg.fence_always = cfg->fence_always;
	gc->cfg.ids_ns = cfg->ids_ns;
	gc->keep_all = keep_all;
}

bool gc_recv(struct gc *gc, const struct env_peer *from, const struct wire_header *h)
{
	uint64_t grid = ring_grid(gc->home.ring);
	union {
		struct wire_gc_collect collect;
		struct wire_gc_collected collected;
		struct wire_gc_count count;
		struct wire_gc_counted counted;
	} m;
	int err;

	switch (h->type) {
	case WIRE_GC_COLLECT:
		err = wire_gc_collect_body_decode(h, &m.collect);
		if (!err && m.collect.grid == grid)
			gc_owner_serve(gc, from, &m.collect);
		break;
	case WIRE_GC_COLLECTED:
		err = wire_gc_collected_body_decode(h, &m.collected);
		if (!err) {
			gc_round_answer(gc, from, &m.collected);
			gc_seal_answer(gc, from, &m.collected);
		}
		break;
	case WIRE_GC_COUNT:
		err = wire_gc_count_body_decode(h, &m.count);
		if (!err && m.count.grid == grid)
			gc_census_serve(gc, from, &m.count);
		break;
	case WIRE_GC_COUNTED:
		err = wire_gc_counted_body_decode(h, &m.counted);
		if (!err)
			gc_census_answer(gc, from, &m.counted);
		break;
	default:
		return false;
	}
	gc->count.malformed += err != 0;
	return true;
}

struct gc_load gc_load(struct gc *gc)
{
	uint64_t values = zones_total(gc->home.store, ZONE_LIVE);

	return (struct gc_load){ .values = values,
				 .tombstones = zones_total(gc->home.store, ZONE_ANY) -
					       zones_total(gc->home.store, ZONE_VISIBLE),
				 .collecting = gc->round.full && !gc->round.fails };
}

bool gc_data_bytes(struct gc *gc, uint64_t *bytes)
{
	if (!ring_leased(gc->home.ring))
		return false;
	*bytes = zones_data_bytes(gc->home.store);
	return true;
}

const struct gc_counters *gc_counters(const struct gc *gc)
{
	return &gc->count;
}

uint64_t gc_recent_us(struct gc *gc)
{
	uint64_t now_us = ring_time_us(gc->home.ring), half_us = gc->cfg.grace_ns / 2000;

	return half_us && now_us > half_us ? now_us - half_us : 0;
}
