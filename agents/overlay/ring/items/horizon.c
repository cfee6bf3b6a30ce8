// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/ring_priv.h>

#include <common/base/be.h>

#define HORIZON_KEY "r/horizon"

static struct bytes horizon_encode(const struct ring_horizon *h, uint8_t *mem)
{
	be64_store(mem, h->floor);
	be64_store(mem + 8, h->removed);
	for (size_t c = 0; c < RING_CLASSES_MAX; c++)
		be64_store(mem + 16 + 8 * c, h->epoch[c]);
	return bytes_of(mem, RING_HORIZON_LEN);
}

/* A node that sends none has collected nothing. */
struct ring_horizon ring_horizon_decode(struct bytes in)
{
	struct ring_horizon h = { 0 };

	if (in.len < RING_HORIZON_LEN)
		return h;
	h.floor = be64_load(in.data);
	h.removed = be64_load(in.data + 8);
	for (size_t c = 0; c < RING_CLASSES_MAX; c++)
		h.epoch[c] = be64_load(in.data + 16 + 8 * c);
	return h;
}

/* For a message with items. @mem: RING_HORIZON_LEN bytes. */
struct bytes ring_horizon_wire(const struct ring *ring, uint8_t *mem)
{
	return horizon_encode(&ring->horizon.latest, mem);
}

static void horizon_stored(void *ctx, int status)
{
	struct ring_horizon_write *w = ctx;

	if (status)
		ring_fail(w->ring, "the collection horizon could not be stored");
	else
		w->ring->horizon.durable = w->value;
	w->ring = NULL;
}

static int horizon_save(struct ring *ring, const struct ring_horizon *h)
{
	struct ring_horizon_write *w = ring->horizon.write;
	uint8_t mem[RING_HORIZON_LEN];
	struct store_op op = { .key = bytes_str(HORIZON_KEY), .value = horizon_encode(h, mem) };
	int err;

	if (!memcmp(h, &ring->horizon.latest, sizeof(*h)))
		return 0;
	while (w->ring) {
		if (++w == ring->horizon.write + RING_HORIZON_WRITES)
			return -ENOSPC;
	}
	w->ticket = (struct store_ticket){ .done = horizon_stored, .ctx = w };
	err = MUTANT(gc_horizon_not_stored) ? 0 : store_submit(ring->store, &op, 1, &w->ticket);
	if (err)
		return err;
	w->ring = ring;
	w->value = ring->horizon.latest = *h;
	if (MUTANT(gc_horizon_not_stored))
		horizon_stored(w, 0);
	return 0;
}

static uint64_t higher(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

int ring_horizon_raise(struct ring *ring, const struct ring_horizon *to)
{
	struct ring_horizon h = ring->horizon.latest;

	h.floor = higher(h.floor, to->floor);
	h.removed = higher(h.removed, to->removed);
	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++)
		h.epoch[c] = higher(h.epoch[c], to->epoch[c]);
	return horizon_save(ring, &h);
}

/* Items from another node are about to be stored. Return: as ring_horizon_raise(). */
int ring_horizon_adopt(struct ring *ring, struct bytes theirs)
{
	struct ring_horizon h = ring_horizon_decode(theirs);

	return MUTANT(gc_horizon_stays_behind) ? 0 : ring_horizon_raise(ring, &h);
}

int ring_horizon_rewind(struct ring *ring, uint64_t now_us)
{
	struct ring_horizon h = ring->horizon.latest;

	h.floor = h.floor < now_us ? h.floor : now_us;
	h.removed = h.removed < now_us ? h.removed : now_us;
	return horizon_save(ring, &h);
}

const struct ring_horizon *ring_horizon(const struct ring *ring)
{
	return &ring->horizon.durable;
}

bool ring_horizon_removed(const struct ring *ring, uint64_t at_us)
{
	return ring->horizon.latest.removed > at_us;
}

int ring_horizon_read(struct store *store, struct ring_horizon *out)
{
	uint8_t mem[RING_HORIZON_LEN];
	struct buf b = buf_of(mem, sizeof(mem));
	int err = store_get(store, bytes_str(HORIZON_KEY), &b);

	*out = ring_horizon_decode(buf_bytes(&b));
	if (err == -ENOENT)
		return 0;
	if (err == -EMSGSIZE || (!err && b.len != sizeof(mem)))
		return -EBADMSG;
	return err;
}

int ring_horizon_load(struct ring *ring)
{
	int err = ring_horizon_read(ring->store, &ring->horizon.durable);

	ring->horizon.latest = ring->horizon.durable;
	return err;
}
