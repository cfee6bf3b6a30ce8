// SPDX-License-Identifier: GPL-2.0-or-later
/* Removes items that lie outside of the node's arc and basis, a batch at a time. */
#include <overlay/ring/ring_priv.h>

#include <overlay/ring/reconfigure/reconfigure.h>

/* Delay when the store has no room. */
#define PURGE_AGAIN_NS (50 * ENV_MS)
#define PURGE_FULL_NS  (500 * ENV_MS)

/* Pause between two batches while clients keep the node busy. */
#define PURGE_YIELD_NS (10 * ENV_MS)

/* A scan from the start would step over all earlier removals that the store still has in memory. */
static int purge_range(struct ring *ring, struct store_read *reads, struct bytes from,
		       struct bytes to)
{
	struct bytes at = bytes_of(ring->purge.at, ring->purge.at_len);

	if (bytes_cmp(at, from) > 0)
		from = at;
	if (bytes_cmp(from, to) >= 0)
		return 0;
	return page_removals(ring->store, from, to, buf_of(ring->page.mem, PAGE_ROOM), ring->ops,
			     reads);
}

/* The store key after the items of @a. @mem: PAGE_KEY_MAX bytes. */
struct bytes ring_items_end(const struct ring_arc *a, uint8_t *mem)
{
	struct bytes at = page_key(a->class, ring_key_bytes(&a->end), mem);

	if (a->open) {
		mem[1] = (uint8_t)(a->class + 1);
		at.len = 2;
	}
	return at;
}

/* Collect a batch: what lies before the arc, then what lies behind it. Return: its size or -EIO. */
static int purge_collect(struct ring *ring, struct store_read *reads)
{
	struct ring_arc spared, *a = &spared;
	uint8_t first = PAGE_PREFIX, end = PAGE_PREFIX + 1, mem[PAGE_KEY_MAX];
	struct bytes at;
	int n;

	if (!ring_basis_spared(ring, a))
		return purge_range(ring, reads, bytes_of(&first, 1), bytes_of(&end, 1));
	at = page_key(a->class, ring_key_bytes(&a->start), mem);
	n = purge_range(ring, reads, bytes_of(&first, 1), at);
	if (n)
		return n;
	return purge_range(ring, reads, ring_items_end(a, mem), bytes_of(&end, 1));
}

static void purge_step(struct ring *ring)
{
	struct store_read reads[PAGE_REMOVALS_MAX];
	struct ring_purge *purge = &ring->purge;
	int n, err;

	xassert(!purge->busy);
	if (ring->state == RING_FAILED)
		return;
	if (reconfigure_defers_purge(ring)) {
		env_timer_set(ring->env, &purge->timer, PURGE_AGAIN_NS);
		return;
	}
	n = purge_collect(ring, reads);
	if (n < 0) {
		ring_fail(ring, "cannot read the store");
		return;
	}
	if (!n) {
		purge->active = false;
		if (purge->done)
			purge->done(ring);
		return;
	}
	err = store_submit(ring->store, ring->ops, (uint32_t)n, &purge->ticket);
	if (err == -ENOSPC) {
		env_timer_set(ring->env, &purge->timer,
			      ring->disk.full ? PURGE_FULL_NS : PURGE_AGAIN_NS);
	} else if (err) {
		ring_fail(ring, "the store refuses a removal");
	} else {
		purge->busy = true;
		purge->at_len = ring->ops[n - 1].key.len;
		memcpy(purge->at, ring->ops[n - 1].key.data, purge->at_len);
		ring->count.items_purged += (uint32_t)n;
	}
}

static void purge_fire(void *ctx)
{
	struct ring *ring = ctx;

	if (ring->purge.active && !ring->purge.busy)
		purge_step(ring);
}

static void purge_stored(void *ctx, int status)
{
	struct ring *ring = ctx;

	xassert(ring->purge.busy);
	ring->purge.busy = false;
	if (status)
		ring_fail(ring, "a removal could not be stored");
	else if (ring_busy(ring))
		env_timer_set(ring->env, &ring->purge.timer, PURGE_YIELD_NS);
	else
		purge_step(ring);
}

void ring_purge_init(struct ring *ring)
{
	struct ring_purge *p = &ring->purge;

	xassert(!p->active);
	p->ticket.done = purge_stored;
	p->ticket.ctx = ring;
	p->timer.fire = purge_fire;
	p->timer.ctx = ring;
}

/* Begin, or go on after the arc has become smaller. @done is called, later, at the end. */
void ring_purge_start(struct ring *ring, void (*done)(struct ring *ring))
{
	struct ring_purge *p = &ring->purge;

	xassert(!done || !p->done || !p->active);
	if (done || !p->active)
		p->done = done;
	p->active = true;
	p->at_len = 0;
	if (!p->busy)
		env_timer_set(ring->env, &p->timer, 0);
}
