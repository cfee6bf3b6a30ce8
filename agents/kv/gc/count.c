// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Counting keys without reading them. Each class sums the zone maps of its owners. A total on
 * which a majority agrees is the result. While keys come and go the classes are sampled at
 * different moments and need not agree; the median is then as good as any other moment.
 */
#include <kv/gc/gc_priv.h>

#include <overlay/ring/repair/repair.h>

#define ATTEMPTS_MAX 3
/* Pause between attempts, in which decisions reach the replicas. */
#define ATTEMPT_NS   (5 * ENV_MS)
/* How long a majority that disagrees waits for the other classes. */
#define MINORITY_NS  (20 * ENV_MS)

static uint32_t majority(const struct gc *gc)
{
	return ring_replicas(gc->home.ring) / 2U + 1;
}

static int range_count(struct gc *gc, uint8_t class, struct bytes from, struct bytes to,
		       uint64_t n[ZONE_KINDS])
{
	uint8_t first[PAGE_KEY_MAX], end[PAGE_KEY_MAX];

	memset(n, 0, ZONE_KINDS * sizeof(*n));
	if (bytes_cmp(from, to) >= 0)
		return 0;
	return zones_count(gc->home.store, page_key(class, from, first), page_key(class, to, end),
			   n);
}

void gc_census_serve(struct gc *gc, const struct env_peer *from, const struct wire_gc_count *q)
{
	struct bytes own = bytes_of(DHT_RESERVED, DHT_RESERVED_LEN),
		     own_end = bytes_of("\0xos\1", 5);
	struct wire_gc_counted a = { .op = q->op, .status = WIRE_DHT_STATUS_NOT_OWNER };
	const struct ring_arc *arc = ring_arc(gc->home.ring);
	uint64_t before[ZONE_KINDS] = { 0 }, after[ZONE_KINDS] = { 0 }, epoch;
	struct bytes to = q->to;

	if (ring_access(gc->home.ring, q->class, q->from, false, &epoch) == RING_ACCESS_OK) {
		a.has_next = !arc->open && bytes_cmp(ring_key_bytes(&arc->end), to) < 0;
		if (a.has_next)
			a.next = to = ring_key_bytes(&arc->end);
		a.status = WIRE_DHT_STATUS_OK;
		if (ring_lost_within(&ring_repair_status(gc->home.ring)->lost, q->from, to) ||
		    range_count(gc, q->class, q->from, bytes_cmp(to, own) < 0 ? to : own, before) ||
		    range_count(gc, q->class, bytes_cmp(q->from, own_end) > 0 ? q->from : own_end,
				to, after))
			a.status = WIRE_DHT_STATUS_BUSY;
		a.keys = before[ZONE_LIVE] + after[ZONE_LIVE];
		a.doubts = before[ZONE_DOUBT] + after[ZONE_DOUBT];
		a.expiring = before[ZONE_EXPIRING] + after[ZONE_EXPIRING];
		a.has_expiring = true;
	}
	ring_link_send(gc->home.link, &wire_gc_counted_msg, &a, from, true);
}

static void tally_send(struct gc_call *call)
{
	struct gc *gc = call->gc;
	struct wire_gc_count m = {
		.grid = ring_grid(gc->home.ring),
		.op = call->op,
		.class = call->class,
		.from = call->key,
		.to = ring_key_bytes(&gc->census.to),
	};

	ring_link_send(gc->home.link, &wire_gc_count_msg, &m, &call->owner, true);
}

static void attempt_stop(struct gc *gc)
{
	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++)
		gc_call_stop(&gc->census.tally[c].call);
	gc->census.running = 0;
}

/* Locked keys are left out, so the highest count among the classes with @keys is the best. */
static uint64_t expiring_of(const struct gc *gc, uint64_t keys)
{
	uint64_t most = 0;

	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++) {
		const struct gc_tally *t = &gc->census.tally[c];

		if (t->done && t->keys == keys && t->expiring > most)
			most = t->expiring;
	}
	return most;
}

static void census_end(struct gc *gc, int status, uint64_t keys)
{
	struct gc_census *s = &gc->census;

	attempt_stop(gc);
	s->attempts = 0;
	env_timer_set(gc->home.env, &s->timer, 0);
	while (!cds_list_empty(&s->served)) {
		struct gc_count *count = cds_list_first_entry(&s->served, struct gc_count, node);

		cds_list_del(&count->node);
		count->status = status;
		count->keys = keys;
		count->expiring = expiring_of(gc, keys);
		count->done(count);
	}
}

/* The totals of the classes that are done, in ascending order. Return: how many. */
static uint32_t totals(const struct gc *gc, bool certain, uint64_t *out)
{
	uint32_t n = 0;

	for (uint32_t c = 0; c < ring_replicas(gc->home.ring); c++) {
		const struct gc_tally *t = &gc->census.tally[c];
		uint32_t at = n;

		if (!t->done || (certain && t->doubts))
			continue;
		for (; at && out[at - 1] > t->keys; at--)
			out[at] = out[at - 1];
		out[at] = t->keys;
		n++;
	}
	return n;
}

/* No majority agrees. */
static void attempt_end(struct gc *gc)
{
	struct gc_census *s = &gc->census;
	uint64_t v[RING_CLASSES_MAX] = { 0 }, sum = 0;
	uint32_t certain = totals(gc, true, v), n = totals(gc, false, v);

	attempt_stop(gc);
	for (uint32_t i = 0; i < n; i++)
		sum += v[i];
	s->moving |= certain < n || (s->attempts > 1 && sum != s->before);
	s->before = sum;
	if (n < majority(gc))
		census_end(gc, -EAGAIN, 0);
	else if (s->attempts < ATTEMPTS_MAX)
		env_timer_set(gc->home.env, &s->timer, ATTEMPT_NS * s->attempts);
	else
		census_end(gc, s->moving ? 0 : -EAGAIN, v[n / 2]);
}

static void tally_end(struct gc *gc)
{
	uint32_t need = majority(gc), n;
	uint64_t v[RING_CLASSES_MAX];

	n = totals(gc, true, v);
	for (uint32_t i = 0; i + need <= n; i++) {
		if (v[i] == v[i + need - 1]) {
			census_end(gc, 0, v[i]);
			return;
		}
	}
	if (!--gc->census.running)
		attempt_end(gc);
	else if (totals(gc, false, v) >= need)
		env_timer_set(gc->home.env, &gc->census.timer, MINORITY_NS);
}

/* One more try, because the cached owner may be out of date. */
static void tally_failed(struct gc_call *call)
{
	struct gc_tally *t = caa_container_of(call, struct gc_tally, call);

	if (t->tries++)
		tally_end(call->gc);
	else
		gc_call_start(call, call->key);
}

void gc_census_answer(struct gc *gc, const struct env_peer *from, const struct wire_gc_counted *a)
{
	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++) {
		struct gc_tally *t = &gc->census.tally[c];

		if (!gc_call_answered(&t->call, from, a->op, a->status))
			continue;
		t->keys += a->keys;
		t->doubts += a->doubts;
		t->expiring += a->expiring;
		t->tries = 0;
		t->done = !a->has_next;
		if (t->done || bytes_cmp(a->next, ring_key_bytes(&t->at)) <= 0) {
			tally_end(gc);
			return;
		}
		ring_key_set(&t->at, a->next);
		gc_call_start(&t->call, ring_key_bytes(&t->at));
		return;
	}
}

/* All waiting requests for the range of the first one share a count. */
static void census_begin(struct gc_census *s)
{
	struct gc_count *count = cds_list_first_entry(&s->waiting, struct gc_count, node), *next;

	ring_key_set(&s->from, count->from);
	ring_key_set(&s->to, count->to);
	s->moving = false;
	cds_list_for_each_entry_safe(count, next, &s->waiting, node) {
		if (!bytes_eq(count->from, ring_key_bytes(&s->from)) ||
		    !bytes_eq(count->to, ring_key_bytes(&s->to)))
			continue;
		cds_list_del(&count->node);
		cds_list_add_tail(&count->node, &s->served);
	}
}

static void census_fire(void *ctx)
{
	struct gc *gc = ctx;
	struct gc_census *s = &gc->census;

	if (s->running) {
		attempt_end(gc);
		return;
	}
	if (!s->attempts && cds_list_empty(&s->waiting))
		return;
	if (!s->attempts++)
		census_begin(s);
	if (!ring_complete(gc->home.ring) || !ring_replicas(gc->home.ring)) {
		census_end(gc, -EAGAIN, 0);
		return;
	}
	s->running = ring_replicas(gc->home.ring);
	for (uint32_t c = 0; c < s->running; c++) {
		struct gc_tally *t = &s->tally[c];

		t->at = s->from;
		t->tries = 0;
		t->done = false;
		t->keys = t->doubts = t->expiring = 0;
		gc_call_start(&t->call, ring_key_bytes(&t->at));
	}
}

void gc_count_start(struct gc *gc, struct gc_count *count)
{
	xassert(count->done && count->to.len);
	cds_list_add_tail(&count->node, &gc->census.waiting);
	if (!gc->census.attempts)
		env_timer_set(gc->home.env, &gc->census.timer, 0);
}

void gc_count_stop(struct gc *gc, struct gc_count *count)
{
	cds_list_del(&count->node);
}

void gc_census_init(struct gc *gc)
{
	struct gc_census *s = &gc->census;

	CDS_INIT_LIST_HEAD(&s->waiting);
	CDS_INIT_LIST_HEAD(&s->served);
	s->timer = (struct env_timer){ .fire = census_fire, .ctx = gc };
	for (uint8_t c = 0; c < RING_CLASSES_MAX; c++)
		gc_call_init(&s->tally[c].call, gc, c, tally_send, tally_failed);
}
