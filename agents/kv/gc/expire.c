// SPDX-License-Identifier: GPL-2.0-or-later
/* Values that have outlived their time. Transactions delete them, like any other key. */
#include <kv/gc/gc_priv.h>

#include <kv/api/chunk.h>

struct taker {
	struct gc *gc;
	gc_take_fn take;
	void *ctx;
};

static bool expired_visit(void *ctx, struct bytes stored, struct bytes record)
{
	struct taker *t = ctx;
	struct gc_record r;

	if (!gc_owns(t->gc, stored) || !gc_record_parse(record, &r))
		return true;
	return t->take(t->ctx, gc_item_key(stored), dht_head_len(r.value) ?: r.value.len);
}

uint64_t gc_expired(struct gc *gc, gc_take_fn take, void *ctx)
{
	struct taker t = { gc, take, ctx };
	uint64_t ns;

	gc->expired.job = ZONE_EXPIRE;
	gc->expired.visit = expired_visit;
	gc->expired.ctx = &t;
	ns = gc_sweep(gc, &gc->expired);
	gc->expired.ctx = NULL;
	return ns;
}

void gc_expiry_set(struct gc *gc, gc_expiry_fn expiry)
{
	if (gc->expiry == expiry)
		return;
	gc->expiry = expiry;
	zones_review(gc->home.store, ZONE_EXPIRE);
}

/* The expected version protects a record that was deleted and created again in the meantime. */
static bool id_visit(void *ctx, struct bytes stored, struct bytes record)
{
	struct bytes key = gc_item_key(stored);
	struct gc *gc = ctx;
	struct gc_ids *ids = &gc->ids;
	struct txn_step *step;
	struct gc_record r;

	if (!gc_owns(gc, stored) || key.len > DHT_KEY_MAX || !gc_record_parse(record, &r))
		return true;
	if (dht_key_outcome(key) && r.version.counter > ids->deletable) {
		ids->deferred = true;
		return true;
	}
	if (ids->n == GC_IDS)
		return false;
	memcpy(ids->key[ids->n], key.data, key.len);
	key.data = ids->key[ids->n];
	step = &ids->step[2 * (size_t)ids->n++];
	step[0] = (struct txn_step){ .kind = TXN_EXPECT, .key = key, .version = r.version };
	step[1] = (struct txn_step){ .kind = TXN_DELETE, .key = key };
	return true;
}

static void ids_done(struct txn_run *run)
{
	struct gc *gc = run->ctx;

	gc->count.ids_forgotten += run->status ? 0 : gc->ids.n;
	env_timer_set(gc->home.env, &gc->ids.timer, run->status ? GC_PASS_NS : gc->ids.pause_ns);
}

static void ids_fire(void *ctx)
{
	struct gc *gc = ctx;
	struct gc_ids *ids = &gc->ids;

	ids->n = 0;
	ids->deferred = false;
	ids->deletable = txn_ids_deletable(gc->txns);
	ids->pause_ns = gc_sweep(gc, &ids->sweep);
	if (ids->deferred)
		txn_ids_expire(gc->txns, ring_time_us(gc->home.ring) - gc->cfg.ids_ns / 1000);
	ids->run = (struct txn_run){ .done = ids_done,
				     .ctx = gc,
				     .steps = ids->step,
				     .steps_n = 2 * ids->n,
				     .strict = true };
	if (!ids->n)
		env_timer_set_aligned(gc->home.env, &ids->timer, ids->pause_ns);
	else if (txn_own_start(gc->txns, &ids->run))
		env_timer_set(gc->home.env, &ids->timer, GC_PASS_NS);
}

void gc_ids_init(struct gc *gc)
{
	gc->ids.timer = (struct env_timer){ .fire = ids_fire, .ctx = gc };
	gc->ids.sweep = (struct zone_sweep){ .job = ZONE_FORGET, .visit = id_visit, .ctx = gc };
}
