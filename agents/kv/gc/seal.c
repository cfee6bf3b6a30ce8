// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Before an owner collects without a fenced replica, it obtains all that a quorum with that replica
 * has stored, and records a seal. The fenced replica can then be repaired from this owner alone.
 *
 * Votes cannot be copied into a replica that serves. The owner therefore finds a bound on the
 * transactions from before the fence, raises its floor to it, and waits until all of them have
 * ended at all remaining owners. What they have left is items, which anti-entropy fetches.
 */
#include <kv/gc/gc_priv.h>

#include <kv/replica/repair/repair.h>
#include <overlay/ring/arc_wire.h>
#include <overlay/ring/quorum.h>
#include <overlay/ring/repair/repair.h>

/* Records that one request reads, and the pause after it: at most 50,000 a second. */
#define PAGE_WEIGHT 1024
#define PAGE_NS	    (20 * ENV_MS)
/* Pause before a step is repeated. */
#define RETRY_NS    (250 * ENV_MS)
/* After this many failures in a row, another range may go first. */
#define TRIES_MAX   240

/* --- at each remaining owner --------------------------------------------------------- */

struct seal_scan {
	struct gc_reply *reply;
	uint32_t weight;
	uint64_t highest;
	uint64_t oldest_vote;
	bool malformed;
};

static void reply_end_at(struct gc_reply *reply, struct bytes key)
{
	ring_key_set(&reply->end, key);
	reply->answer.end = ring_key_bytes(&reply->end);
	reply->answer.has_end = true;
}

static bool seal_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct seal_scan *scan = ctx;
	struct wire_dht_stored stored;
	struct wire_dht_vote vote;
	struct gc_record r;

	if (scan->weight >= PAGE_WEIGHT) {
		reply_end_at(scan->reply, gc_item_key(key));
		return false;
	}
	scan->weight += store_weight(value.len);
	scan->malformed = !gc_record_parse(value, &r) ||
			  (r.votes && wire_set_decode(&wire_dht_stored_set, value, &stored));
	if (scan->malformed)
		return false;
	/* The item itself rules out transactions up to its version, which may be far ahead. */
	if (r.latest > r.version.counter)
		scan->highest = max_u64(scan->highest, r.latest);
	for (size_t pos = 0; r.votes && wire_dht_vote_list_next(&stored.votes, &pos, &vote);) {
		scan->highest = max_u64(scan->highest, vote.counter);
		scan->oldest_vote = min_u64(scan->oldest_vote, vote.counter);
	}
	return true;
}

/* The phases inspect and drain. Return: 0 or a negative errno. */
int gc_seal_serve(struct gc *gc, struct gc_reply *reply, const struct wire_gc_collect *q)
{
	struct seal_scan scan = { .reply = reply,
				  .highest = ring_horizon(gc->home.ring)->floor,
				  .oldest_vote = UINT64_MAX };
	bool drain = q->phase == WIRE_GC_PHASE_DRAIN;
	struct wire_gc_collected *a = &reply->answer;

	if (q->has_range && q->range.has_end &&
	    (!a->has_end || bytes_cmp(q->range.end, a->end) < 0))
		reply_end_at(reply, q->range.end);
	if (page_scan(drain ? zones_view(gc->home.store, ZONE_VOTES) : gc->home.store, q->class,
		      q->from, a->end, !a->has_end, seal_visit, &scan) ||
	    scan.malformed)
		return -EIO;
	a->highest = scan.highest;
	a->has_highest = true;
	return drain && scan.oldest_vote <= q->horizon && !MUTANT(seal_ignores_votes) ? -EBUSY : 0;
}

/* --- at the owner that seals --------------------------------------------------------- */

/* The keys around @key for which this node knows the same epochs. */
static struct ring_arc range_around(const struct ring *ring, struct bytes key)
{
	struct ring_arc range = *ring_arc(ring);
	struct bytes end;

	while (ring_epochs_end(ring, ring_key_bytes(&range.start), &end) &&
	       ring_arc_has(&range, end)) {
		if (bytes_cmp(end, key) <= 0) {
			ring_key_set(&range.start, end);
		} else {
			ring_key_set(&range.end, end);
			range.open = false;
		}
	}
	return range;
}

static bool same_epochs(const struct ring_epochs *a, const struct ring_epochs *b)
{
	return a->n == b->n && !memcmp(a->v, b->v, a->n * sizeof(a->v[0]));
}

/* Narrow the range to what the node still owns. Return: false if an epoch has changed. */
static bool seal_valid(struct gc *gc)
{
	struct gc_seal *s = &gc->seal;
	const struct ring_arc *arc = ring_arc(gc->home.ring), before = s->range;
	struct ring_epochs now;

	if (!arc || arc->class != before.class || !ring_arc_cut(&before, arc, &s->range) ||
	    ring_repair_status(gc->home.ring)->lost.n)
		return false;
	ring_epochs_range(gc->home.ring, ring_key_bytes(&s->range.start),
			  s->range.open ? bytes_of(NULL, 0) : ring_key_bytes(&s->range.end), &now);
	return same_epochs(&now, &s->epochs) && s->tries < TRIES_MAX;
}

static void seal_send(struct gc_call *call)
{
	const struct gc_seal *s = &call->gc->seal;
	const struct wire_gc_collect m = {
		.grid = ring_grid(call->gc->home.ring),
		.op = call->op,
		.class = call->class,
		.phase = s->step == SEAL_DRAIN ? WIRE_GC_PHASE_DRAIN : WIRE_GC_PHASE_INSPECT,
		.horizon = s->highest,
		.from = call->key,
		.absent = (uint8_t)s->absent,
		.has_absent = true,
		.range = ring_arc_wire(&s->range),
		.has_range = true,
	};

	ring_link_send(call->gc->home.link, &wire_gc_collect_msg, &m, &call->owner, true);
}

static void seal_retry(struct gc_call *call)
{
	call->gc->seal.tries++;
	env_timer_set(call->gc->home.env, &call->gc->seal.timer, RETRY_NS);
}

/* Continue with the first class from @class on that is not fenced, or with the next step. */
static void class_start(struct gc *gc, uint8_t class)
{
	struct gc_seal *s = &gc->seal;

	xassert(s->step == SEAL_INSPECT || s->step == SEAL_DRAIN);
	while (s->absent >> class & 1)
		class ++;
	s->call.class = class;
	s->at = s->range.start;
	if (class >= s->epochs.n) {
		s->step++;
		s->drained_ns = env_now(gc->home.env);
	}
	env_timer_set(gc->home.env, &s->timer, 0);
}

void gc_seal_answer(struct gc *gc, const struct env_peer *from, const struct wire_gc_collected *a)
{
	struct gc_seal *s = &gc->seal;
	struct ring_epochs theirs;

	if (!gc_call_answered(&s->call, from, a->op, a->status))
		return;
	ring_epochs_get(&theirs, a->epochs);
	if (!a->has_highest || !same_epochs(&theirs, &s->epochs)) {
		seal_retry(&s->call);
		return;
	}
	s->tries = 0;
	if (s->step == SEAL_INSPECT)
		s->highest = max_u64(s->highest, a->highest);
	if (!a->has_end ||
	    (!s->range.open && bytes_cmp(a->end, ring_key_bytes(&s->range.end)) >= 0)) {
		class_start(gc, s->call.class + 1);
		return;
	}
	ring_key_set(&s->at, a->end);
	env_timer_set(gc->home.env, &s->timer, PAGE_NS);
}

/* As in a round, the floor stays behind the clock, so that it rejects no running transaction. */
static void floor_raise(struct gc *gc)
{
	struct gc_seal *s = &gc->seal;
	struct ring *ring = gc->home.ring;

	if (ring_horizon(ring)->floor >= s->highest || MUTANT(seal_leaves_floor)) {
		s->step = SEAL_DRAIN;
		class_start(gc, 0);
		return;
	}
	s->tries += s->highest > ring_time_us(ring) + DHT_AHEAD_US;
	if (!ring_time_status(ring) && s->highest <= gc_recent_us(gc))
		ring_horizon_raise(ring, &(struct ring_horizon){ .floor = s->highest });
	env_timer_set(gc->home.env, &s->timer, RETRY_NS);
}

static void repair_await(struct gc *gc)
{
	struct gc_seal *s = &gc->seal;
	uint32_t sources = repair_since(gc->home.dht, s->drained_ns) & ~s->absent;
	bool enough = ring_bits(sources) >= quorum_majority(s->epochs.n) || MUTANT(seal_unrepaired);
	struct ring_view view;

	s->tries += sources && !enough;
	ring_view_get(gc->home.ring, &view);
	/* The target of a transfer may have its last page already, and would get the seal without the floor. */
	if (!enough || view.moving) {
		env_timer_set(gc->home.env, &s->timer, RETRY_NS);
		return;
	}
	ring_seal(gc->home.ring, s->absent, &s->range);
	gc->count.seals++;
	gc->round.fails = 0;
	s->step = SEAL_IDLE;
}

static void seal_fire(void *ctx)
{
	struct gc *gc = ctx;
	struct gc_seal *s = &gc->seal;

	xassert(s->step != SEAL_IDLE);
	if (!seal_valid(gc))
		s->step = SEAL_IDLE;
	else if (s->step == SEAL_FLOOR)
		floor_raise(gc);
	else if (s->step == SEAL_REPAIR)
		repair_await(gc);
	else
		gc_call_start(&s->call, ring_key_bytes(&s->at));
}

/* A round needs a seal at @key, which this node serves. */
void gc_seal_start(struct gc *gc, struct bytes key)
{
	struct gc_seal *s = &gc->seal;

	if (s->step != SEAL_IDLE)
		return;
	s->step = SEAL_INSPECT;
	s->range = range_around(gc->home.ring, key);
	s->absent = ring_classes_at(gc->home.ring, key, RING_FENCED);
	s->highest = 0;
	s->tries = 0;
	ring_epochs(gc->home.ring, key, &s->epochs);
	class_start(gc, 0);
}

void gc_seal_init(struct gc *gc)
{
	gc->seal.timer = (struct env_timer){ .fire = seal_fire, .ctx = gc };
	gc_call_init(&gc->seal.call, gc, 0, seal_send, seal_retry);
}
