// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The collector: finds old records without a value in its own arc, and takes all owners of these
 * keys through the phases fence, check and remove. A round keeps no durable state and may be
 * abandoned at any point, and any number of owners may collect the same key. If a class has been
 * dead for long, the others first fence it in the phases probe and exclude, and then leave it out.
 */
#include <kv/gc/gc_priv.h>

#include <overlay/ring/arc_wire.h>

/* Time for an owner to store the tombstones that it lacked in the first check. */
#define RECHECK_NS (20 * ENV_MS)
/* Time for the owners to renew their leases, which a new fence has voided. */
#define RENEW_NS   (250 * ENV_MS)
/* Pause after a failed round; it doubles up to FAILS_MAX times. */
#define FAILED_NS  (250 * ENV_MS)
#define FAILS_MAX  6
/* Zones that one step of the search reads. */
#define STEP_ZONES 8

static bool confirmed(const struct gc_round *r, uint32_t i)
{
	return r->confirmed[i / 8] >> i % 8 & 1;
}

static void round_send(struct gc_call *call)
{
	struct gc_round *r = &call->gc->round;
	struct wire_dht_seen records[WIRE_GC_BATCH];
	uint8_t progress[PROGRESS_LIST_MAX];
	struct wire_gc_collect m = {
		.grid = ring_grid(call->gc->home.ring),
		.op = call->op,
		.class = call->class,
		.phase = r->phase,
		.horizon = r->horizon,
		.from = call->key,
		.records = { .v = records },
		.absent = (uint8_t)r->absent,
		.has_absent = r->absent != 0,
		.range = ring_arc_wire(&r->range),
		.has_range = r->phase >= WIRE_GC_PHASE_PROBE,
	};
	bool listed = r->phase == WIRE_GC_PHASE_CHECK || r->phase == WIRE_GC_PHASE_REMOVE;

	for (uint32_t i = r->first; i < r->end && listed; i++) {
		if (r->phase == WIRE_GC_PHASE_CHECK || confirmed(r, i - r->first))
			records[m.records.n++] = r->record[i];
	}
	/* An owner that goes back to before its confirmation must be recognised by all the others. */
	m.has_progress = r->phase == WIRE_GC_PHASE_REMOVE;
	if (m.has_progress)
		m.progress = ring_progress_export(&call->gc->home.link->progress, progress);
	ring_link_send(call->gc->home.link, &wire_gc_collect_msg, &m, &call->owner, true);
}

static void batch_end(struct gc *gc, uint64_t pause_ns)
{
	struct gc_round *r = &gc->round;

	r->first = r->n = 0;
	r->full = false;
	r->horizon = 0;
	r->keys.len = 0;
	if (pause_ns)
		env_timer_set(gc->home.env, &r->timer, pause_ns + r->pause_ns);
	else
		env_timer_set_aligned(gc->home.env, &r->timer, r->pause_ns);
	r->pause_ns = 0;
}

/* The records are found again by a later pass. */
static void round_failed(struct gc_call *call)
{
	struct gc *gc = call->gc;
	struct gc_round *r = &gc->round;

	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++)
		gc_call_stop(&r->call[c]);
	gc->count.rounds_failed++;
	batch_end(gc, FAILED_NS << r->fails);
	r->fails += r->fails < FAILS_MAX;
}

static void phase_start(struct gc *gc, uint8_t phase)
{
	struct gc_round *r = &gc->round;

	r->phase = phase;
	r->waiting = 0;
	if (phase == WIRE_GC_PHASE_FENCE) {
		r->end = r->n;
		r->checks = 0;
	} else if (phase == WIRE_GC_PHASE_CHECK) {
		r->checks++;
		memset(r->confirmed, 0xff, sizeof(r->confirmed));
	}
	for (uint32_t c = 0; c < ring_replicas(gc->home.ring); c++) {
		if (r->absent >> c & 1)
			continue;
		r->waiting++;
		gc_call_start(&r->call[c], r->record[r->first].key);
	}
	/* A lower replica count may have left only the classes that the round leaves out. */
	if (!r->waiting)
		round_failed(r->call);
}

/* A fence that only some owners accept would obstruct a node that the others can reach: probe first. */
static void round_start(struct gc *gc)
{
	struct gc_round *r = &gc->round;
	struct bytes key = r->record[r->first].key;

	r->absent = gc_absent_at(gc, key);
	if (r->absent == ring_classes_at(gc->home.ring, key, RING_FENCED))
		phase_start(gc, WIRE_GC_PHASE_FENCE);
	else if (gc_fence_pays(gc) && gc_fence_range(gc, r->absent, key, &r->range))
		phase_start(gc,
			    MUTANT(fence_not_probed) ? WIRE_GC_PHASE_EXCLUDE : WIRE_GC_PHASE_PROBE);
	else
		round_failed(r->call);
}

static void round_end(struct gc *gc)
{
	struct gc_round *r = &gc->round;

	gc->count.rounds++;
	r->fails = 0;
	r->first = r->end;
	if (r->first < r->n)
		round_start(gc);
	else
		batch_end(gc, 0);
}

/* Do the owners agree on each other's epochs, and on the fences? */
static bool epochs_agree(const struct gc_round *r, uint32_t replicas)
{
	struct ring_said said[RING_CLASSES_MAX] = { 0 };
	uint32_t n = 0;

	for (uint32_t c = 0; c < replicas; c++) {
		if (!(r->absent >> c & 1))
			said[n++] = r->said[c];
	}
	for (uint32_t c = 0; c < replicas && !MUTANT(fence_epochs_differ); c++) {
		for (uint32_t i = 1; i < n && r->absent >> c & 1; i++) {
			if (said[i].epochs.v[c] != said[0].epochs.v[c])
				return false;
		}
	}
	return ring_agreed(said, n, n);
}

static void check_end(struct gc *gc)
{
	uint32_t replicas = ring_replicas(gc->home.ring), missing = 0;
	struct gc_round *r = &gc->round;

	/* Otherwise one of them has been replaced, and its successor was not asked. */
	if (!epochs_agree(r, replicas) && !MUTANT(gc_epochs_ignored)) {
		round_failed(r->call);
		return;
	}
	for (uint32_t i = 0; i < r->end - r->first; i++)
		missing += !confirmed(r, i);
	if (missing && r->checks == 1) {
		env_timer_set(gc->home.env, &r->timer, RECHECK_NS);
		return;
	}
	gc->count.deferred += missing;
	if (missing == r->end - r->first)
		round_end(gc);
	else
		phase_start(gc, WIRE_GC_PHASE_REMOVE);
}

static void answer_take(struct gc_round *r, uint8_t class, const struct wire_gc_collected *a)
{
	if (r->phase == WIRE_GC_PHASE_FENCE) {
		while (a->has_end && r->end > r->first + 1 &&
		       bytes_cmp(r->record[r->end - 1].key, a->end) >= 0)
			r->end--;
	} else if (r->phase == WIRE_GC_PHASE_CHECK) {
		r->said[class].class = class;
		ring_epochs_get(&r->said[class].epochs, a->epochs);
		for (size_t i = 0; i < sizeof(r->confirmed) && !MUTANT(gc_unconfirmed_removed); i++)
			r->confirmed[i] &= i < a->confirmed.len ? a->confirmed.data[i] : 0;
	}
}

void gc_round_answer(struct gc *gc, const struct env_peer *from, const struct wire_gc_collected *a)
{
	struct gc_round *r = &gc->round;

	for (uint8_t c = 0; c < RING_CLASSES_MAX; c++) {
		if (!gc_call_answered(&r->call[c], from, a->op, a->status))
			continue;
		if (a->absent != r->absent && !MUTANT(fence_old_owner_counts)) {
			round_failed(r->call);
			return;
		}
		answer_take(r, c, a);
		if (--r->waiting)
			return;
		if (r->phase == WIRE_GC_PHASE_PROBE)
			phase_start(gc, WIRE_GC_PHASE_EXCLUDE);
		else if (r->phase == WIRE_GC_PHASE_EXCLUDE)
			env_timer_set(gc->home.env, &r->timer, RENEW_NS);
		else if (r->phase == WIRE_GC_PHASE_FENCE)
			phase_start(gc, WIRE_GC_PHASE_CHECK);
		else if (r->phase == WIRE_GC_PHASE_CHECK)
			check_end(gc);
		else
			round_end(gc);
		return;
	}
}

static bool batch_visit(void *ctx, struct bytes stored, struct bytes record)
{
	struct bytes key = gc_item_key(stored);
	struct gc *gc = ctx;
	struct gc_round *r = &gc->round;
	struct gc_record parsed;
	uint8_t *mem;

	if (!gc_owns(gc, stored) || !gc_record_parse(record, &parsed))
		return true;
	mem = r->n < WIRE_GC_BATCH ? buf_reserve(&r->keys, key.len) : NULL;
	r->full = !mem;
	if (r->full)
		return false;
	memcpy(mem, key.data, key.len);
	r->record[r->n++] = (struct wire_dht_seen){ .key = bytes_of(mem, key.len),
						    .counter = parsed.version.counter,
						    .writer = parsed.version.writer };
	if (parsed.latest > r->horizon)
		r->horizon = parsed.latest;
	return true;
}

static void round_fire(void *ctx)
{
	struct gc *gc = ctx;
	struct gc_round *r = &gc->round;
	uint32_t zones = 0;

	if (r->n && r->phase == WIRE_GC_PHASE_EXCLUDE) {
		round_start(gc);
		return;
	}
	if (r->n) {
		phase_start(gc, WIRE_GC_PHASE_CHECK);
		return;
	}
	do
		r->pause_ns += gc_sweep(gc, &r->sweep);
	while (r->sweep.len && !r->full && r->pause_ns < GC_PASS_NS / 8 && ++zones < STEP_ZONES);
	if (r->n)
		round_start(gc);
	else
		batch_end(gc, 0);
}

void gc_round_init(struct gc *gc)
{
	struct gc_round *r = &gc->round;

	r->timer = (struct env_timer){ .fire = round_fire, .ctx = gc };
	r->sweep = (struct zone_sweep){ .job = ZONE_COLLECT, .visit = batch_visit, .ctx = gc };
	for (uint8_t c = 0; c < RING_CLASSES_MAX; c++)
		gc_call_init(&r->call[c], gc, c, round_send, round_failed);
}
