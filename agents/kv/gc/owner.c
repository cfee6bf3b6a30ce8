// SPDX-License-Identifier: GPL-2.0-or-later
/* An owner's part in a collection round. Every answer waits until the store is synced. */
#include <kv/gc/gc_priv.h>

#include <kv/replica/repair/stale.h>
#include <overlay/ring/reconfigure/reconfigure.h>

/* Store key of a batch that only waits for those before it. */
#define BARRIER_KEY "d/barrier"

static bool may_write(const struct gc *gc, uint8_t class, struct bytes key)
{
	uint64_t epoch;

	return ring_access(gc->home.ring, class, key, true, &epoch) == RING_ACCESS_OK;
}

/* Return: 0; -ENOENT with an empty record; -EIO. The value is not valid afterwards. */
static int record_load(struct gc *gc, uint8_t class, struct bytes key, struct gc_record *r)
{
	struct buf b = buf_of(ring_page(gc->home.ring)->mem, PAGE_ROOM);
	uint8_t mem[PAGE_KEY_MAX];
	int err = store_get(gc->home.store, page_key(class, key, mem), &b);

	if ((err && err != -ENOENT) || !gc_record_parse(buf_bytes(&b), r))
		return -EIO;
	return err;
}

static bool record_is(const struct gc_record *r, const struct wire_dht_seen *e)
{
	return r->version.counter == e->counter && r->version.writer == e->writer && !r->live &&
	       (!r->votes || MUTANT(gc_votes_ignored));
}

/* The answer covers keys as far as the arc and the epochs of the first key reach. */
static void reply_bound(struct gc *gc, struct gc_reply *reply, struct bytes from)
{
	const struct ring_arc *arc = ring_arc(gc->home.ring);
	struct bytes end = ring_key_bytes(&arc->end), cut;

	reply->answer.has_end = !arc->open;
	if (ring_epochs_end(gc->home.ring, from, &cut) && (arc->open || bytes_cmp(cut, end) < 0)) {
		reply->answer.has_end = true;
		end = cut;
	}
	ring_key_set(&reply->end, end);
	reply->answer.end = ring_key_bytes(&reply->end);
}

static bool reply_covers(const struct gc_reply *reply, const struct wire_gc_collect *q,
			 const struct wire_dht_seen *e)
{
	return e->counter <= q->horizon && bytes_cmp(e->key, q->from) >= 0 &&
	       (!reply->answer.has_end || bytes_cmp(e->key, reply->answer.end) < 0) &&
	       may_write(reply->gc, q->class, e->key);
}

static int fence(struct gc *gc, const struct wire_gc_collect *q, const struct ring_epochs *epochs)
{
	uint64_t now_us = ring_time_us(gc->home.ring);
	struct ring_horizon h = { .floor = q->horizon };

	/*
	 * The floor rejects transactions, so no single wrong clock may move it to the present. Nor
	 * does it rise while a class is awaited: old votes may need this owner to accept a commit.
	 */
	if (!gc_ready(gc) || q->horizon > now_us || now_us - q->horizon < gc->cfg.grace_ns / 2000)
		return -EBUSY;
	memcpy(h.epoch, epochs->v, epochs->n * sizeof(h.epoch[0]));
	return ring_horizon_raise(gc->home.ring, &h);
}

static bool fenced(const struct gc *gc, const struct wire_gc_collect *q,
		   const struct ring_epochs *epochs)
{
	const struct ring_horizon *h = ring_horizon(gc->home.ring);

	for (uint32_t c = 0; c < epochs->n; c++) {
		if (epochs->v[c] > h->epoch[c])
			return false;
	}
	return q->horizon <= h->floor &&
	       (!dht_pins_before(gc->home.dht, q->horizon) || MUTANT(gc_pins_ignored));
}

/* Can the classes that the round leaves out no longer serve the keys of the reply with their records? */
static bool absent_excluded(const struct gc_reply *reply, const struct wire_gc_collect *q)
{
	struct ring_arc range = { .open = !reply->answer.has_end, .end = reply->end };
	struct ring *ring = reply->gc->home.ring;

	ring_key_set(&range.start, q->from);
	if (!q->absent)
		return true;
	if (!ring_fence_holds(ring, q->absent, &range))
		return false;
	if (q->phase >= WIRE_GC_PHASE_INSPECT || !ring_seal_needed(ring, q->absent, &range) ||
	    MUTANT(seal_not_awaited))
		return true;
	gc_seal_start(reply->gc, q->from);
	return false;
}

static void check(struct gc *gc, struct gc_reply *reply, const struct wire_gc_collect *q)
{
	struct wire_dht_seen e;
	struct gc_record r;
	size_t pos = 0;

	for (uint32_t i = 0; wire_dht_seen_list_next(&q->records, &pos, &e); i++) {
		if (!reply_covers(reply, q, &e) || record_load(gc, q->class, e.key, &r) == -EIO)
			continue;
		if (record_is(&r, &e))
			reply->confirmed[i / 8] |= (uint8_t)(1U << i % 8);
		else if (e.counter && r.version.counter <= e.counter)
			dht_tombstone_store(gc->home.dht, &e);
	}
	reply->answer.has_confirmed = true;
	reply->answer.confirmed = bytes_of(reply->confirmed, sizeof(reply->confirmed));
}

/* Lay out the removals in gc->ops. Return: how many. */
static uint32_t removals(struct gc *gc, const struct gc_reply *reply,
			 const struct wire_gc_collect *q, struct buf keys)
{
	struct bytes last = { 0 };
	struct wire_dht_seen e;
	struct gc_record r;
	uint32_t n = 0;
	size_t pos = 0;

	while (wire_dht_seen_list_next(&q->records, &pos, &e)) {
		uint8_t *mem;

		if ((n && bytes_cmp(e.key, last) <= 0) || !reply_covers(reply, q, &e) ||
		    record_load(gc, q->class, e.key, &r) || !record_is(&r, &e) ||
		    r.latest > q->horizon || !dht_fetches_release(gc->home.dht, e.key))
			continue;
		mem = buf_reserve(&keys, 2 + e.key.len);
		if (!mem)
			break;
		last = e.key;
		gc->ops[n++] =
			(struct store_op){ .key = page_key(q->class, e.key, mem), .del = true };
	}
	return n;
}

static void reply_stored(void *ctx, int status)
{
	struct gc_reply *reply = ctx;

	if (!status)
		ring_link_send(reply->gc->home.link, &wire_gc_collected_msg, &reply->answer,
			       &reply->to, true);
	reply->gc = NULL;
}

/* Return: 0 if the answer follows, else a negative errno. */
static int serve(struct gc *gc, struct gc_reply *reply, const struct wire_gc_collect *q)
{
	uint8_t keys[GC_KEY_BYTES + 2 * WIRE_GC_BATCH];
	struct ring_epochs epochs;
	uint32_t n = 0;
	int err = 0;

	ring_epochs(gc->home.ring, q->from, &epochs);
	reply->answer.has_epochs = true;
	reply->answer.epochs = ring_epochs_put(&epochs, reply->epochs);
	reply->answer.has_absent = q->has_absent;
	reply->answer.absent = q->absent;
	reply_bound(gc, reply, q->from);
	if (q->has_progress)
		ring_progress_import(&gc->home.link->progress, q->progress);
	if (q->phase >= WIRE_GC_PHASE_INSPECT)
		err = absent_excluded(reply, q) ? gc_seal_serve(gc, reply, q) : -EBUSY;
	else if (q->phase >= WIRE_GC_PHASE_PROBE)
		err = gc_exclude_serve(gc, q);
	else if (q->phase == WIRE_GC_PHASE_FENCE)
		err = fence(gc, q, &epochs);
	else if (!fenced(gc, q, &epochs) || !absent_excluded(reply, q))
		err = -EBUSY;
	else if (q->phase == WIRE_GC_PHASE_CHECK)
		check(gc, reply, q);
	else
		n = removals(gc, reply, q, buf_of(keys, sizeof(keys)));
	if (n)
		err = ring_horizon_raise(gc->home.ring,
					 &(struct ring_horizon){ .removed = q->horizon });
	else
		gc->ops[0] = (struct store_op){ .key = bytes_str(BARRIER_KEY), .del = true };
	if (!err)
		err = store_submit(gc->home.store, gc->ops, n ? n : 1, &reply->ticket);
	if (err)
		return err;
	gc->count.removed += n;
	gc->count.removed_fenced += q->absent ? n : 0;
	while (n--)
		ring_items_drop(gc->home.ring);
	return 0;
}

void gc_owner_serve(struct gc *gc, const struct env_peer *from, const struct wire_gc_collect *q)
{
	struct wire_gc_collected refusal = { .op = q->op, .status = WIRE_DHT_STATUS_BUSY };
	struct gc_reply *reply = gc->reply;

	while (reply < gc->reply + GC_REPLIES && reply->gc)
		reply++;
	if (!may_write(gc, q->class, q->from)) {
		refusal.status = WIRE_DHT_STATUS_NOT_OWNER;
	} else if (reply < gc->reply + GC_REPLIES && gc->cfg.grace_ns &&
		   (!reconfigure_reached(gc->home.ring, WIRE_RECONFIGURE_STEP_FREEZE) ||
		    MUTANT(reconfigure_collects)) &&
		   q->phase <= WIRE_GC_PHASE_DRAIN) {
		*reply = (struct gc_reply){ .gc = gc, .to = *from, .answer = { .op = q->op } };
		reply->ticket = (struct store_ticket){ .done = reply_stored, .ctx = reply };
		if (!serve(gc, reply, q))
			return;
		reply->gc = NULL;
	}
	gc->count.refused++;
	ring_link_send(gc->home.link, &wire_gc_collected_msg, &refusal, from, true);
}
