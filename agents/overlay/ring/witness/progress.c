// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/witness/progress.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/mutant.h>
#include <common/wire/generated/overlay.h>

#define RECORD_KEY "r/progress"
#define POINT_LEN  16UL
#define ENTRY_LEN  (XOS_ID_LEN + POINT_LEN)
#define RECORD_MAX (PROGRESS_RUNS * POINT_LEN + PROGRESS_LIST_MAX + 64)
/* Slots that one node may take. */
#define PROBES	   32

static struct ring_progress_point point_load(const uint8_t *at)
{
	return (struct ring_progress_point){ be64_load(at), be64_load(at + 8) };
}

static void point_store(uint8_t *at, struct ring_progress_point point)
{
	be64_store(at, point.run);
	be64_store(at + 8, point.position);
}

static uint64_t point_digest(struct ring_progress_point point)
{
	return point.run ^ point.position;
}

static bool same_store(uint64_t a, uint64_t b)
{
	return a >> 32 == b >> 32;
}

/* Return: the entry of @id, or else the slot for it. */
static struct ring_progress_peer *peer_slot(struct ring_progress *p, const struct xos_id *id)
{
	uint32_t hash = be32_load(id->b + XOS_ID_LEN - 4);
	struct ring_progress_peer *oldest = &p->peer[hash % PROGRESS_PEERS];

	for (uint32_t i = 0; i < PROBES; i++) {
		struct ring_progress_peer *slot = &p->peer[(hash + i) % PROGRESS_PEERS];

		if (xos_id_eq(&slot->id, id) || xos_id_is_zero(&slot->id))
			return slot;
		if (slot->lease_ns < oldest->lease_ns)
			oldest = slot;
	}
	return oldest;
}

static struct ring_progress_peer *peer_get(struct ring_progress *p, const struct xos_id *id)
{
	struct ring_progress_peer *peer = peer_slot(p, id);

	if (!xos_id_eq(&peer->id, id)) {
		p->evicted += !xos_id_is_zero(&peer->id);
		*peer = (struct ring_progress_peer){ .id = *id };
	}
	return peer;
}

/* Has this store been in that state? A point of another store, or a very old one, proves nothing. */
static bool in_history(const struct ring_progress *p, struct ring_progress_point point)
{
	uint32_t i = p->runs_n;

	if (!i || !same_store(point.run, p->runs[0].run))
		return true;
	if (point.position > store_position(p->store))
		return false;
	while (i && p->runs[i - 1].position > point.position)
		i--;
	return !i || p->runs[i - 1].run == point.run || MUTANT(progress_runs_ignored);
}

void ring_progress_stamp(struct ring_progress *p, const struct xos_id *to, uint8_t *stamp)
{
	static const struct ring_progress_peer unknown;
	const struct ring_progress_peer *peer = peer_slot(p, to);

	if (!xos_id_eq(&peer->id, to))
		peer = &unknown;
	point_store(stamp, (struct ring_progress_point){ p->announced, store_position(p->store) });
	point_store(stamp + POINT_LEN, peer->seen);
	be64_store(stamp + 2 * POINT_LEN, peer->verified);
}

bool ring_progress_heard(struct ring_progress *p, const struct xos_id *from, const uint8_t *stamp,
			 bool lease)
{
	struct ring_progress_point theirs = point_load(stamp), mine = point_load(stamp + POINT_LEN);
	struct ring_progress_peer *peer = peer_get(p, from);
	bool newer;

	if (!in_history(p, mine) && !MUTANT(progress_stamp_ignored))
		return false;
	peer->verified = point_digest(mine);
	if (lease)
		peer->lease_ns = env_now(p->env);
	/* The evidence of a rollback stays until the peer has checked it. */
	if (theirs.run == peer->seen.run)
		newer = theirs.position > peer->seen.position;
	else
		newer = !peer->seen.run || MUTANT(progress_evidence_replaced) ||
			be64_load(stamp + 2 * POINT_LEN) == point_digest(peer->seen);
	if (newer && theirs.run) {
		peer->seen = theirs;
		p->dirty = true;
	}
	return true;
}

struct bytes ring_progress_export(const struct ring_progress *p, uint8_t *mem)
{
	size_t len = 0;

	for (const struct ring_progress_peer *peer = p->peer; peer < p->peer + PROGRESS_PEERS;
	     peer++) {
		if (!peer->seen.run)
			continue;
		memcpy(mem + len, peer->id.b, XOS_ID_LEN);
		point_store(mem + len + XOS_ID_LEN, peer->seen);
		len += ENTRY_LEN;
	}
	return bytes_of(mem, len);
}

void ring_progress_import(struct ring_progress *p, struct bytes list)
{
	for (size_t at = 0; at + ENTRY_LEN <= list.len; at += ENTRY_LEN) {
		struct ring_progress_point point = point_load(list.data + at + XOS_ID_LEN);
		struct ring_progress_peer *peer;
		struct xos_id id;

		memcpy(id.b, list.data + at, XOS_ID_LEN);
		peer = peer_get(p, &id);
		if (peer->seen.run && (!same_store(peer->seen.run, point.run) ||
				       peer->seen.position >= point.position))
			continue;
		peer->seen = point;
		p->dirty = true;
	}
	ring_progress_save(p);
}

static void saved(void *ctx, int status)
{
	struct ring_progress *p = ctx;

	if (!status && p->saving == p->runs[p->runs_n - 1].run)
		p->announced = p->saving;
	p->saving = 0;
}

void ring_progress_save(struct ring_progress *p)
{
	uint8_t runs[PROGRESS_RUNS * POINT_LEN], peers[PROGRESS_LIST_MAX], mem[RECORD_MAX];
	struct wire_ring_progress_record r = { .runs = bytes_of(runs, p->runs_n * POINT_LEN) };
	struct store_op op = { .key = bytes_str(RECORD_KEY) };
	struct buf b = buf_of(mem, sizeof(mem));

	if (!p->begun || !p->dirty || p->saving || (p->announced && MUTANT(progress_not_stored)))
		return;
	for (uint32_t i = 0; i < p->runs_n; i++)
		point_store(runs + i * POINT_LEN, p->runs[i]);
	r.peers = ring_progress_export(p, peers);
	if (wire_set_encode(&wire_ring_progress_record_set, &r, &b))
		xassert(!"bounded lists fit their record");
	op.value = buf_bytes(&b);
	/* A lazy batch leaves the position alone. Otherwise idle peers would keep each other writing. */
	p->ticket = (struct store_ticket){ .done = saved, .ctx = p, .lazy = p->announced };
	if (store_submit(p->store, &op, 1, &p->ticket))
		return;
	p->saving = p->runs[p->runs_n - 1].run;
	p->dirty = false;
}

void ring_progress_begin(struct ring_progress *p, bool fresh)
{
	uint64_t run = env_random(p->env) | 1ULL << 32;

	if (fresh)
		p->runs_n = 0;
	if (p->runs_n)
		run = p->runs[0].run >> 32 << 32 | (uint32_t)run;
	if (p->runs_n == PROGRESS_RUNS)
		memmove(p->runs, p->runs + 1, --p->runs_n * sizeof(*p->runs));
	p->runs[p->runs_n++] = (struct ring_progress_point){ run, store_position(p->store) + 1 };
	p->announced = 0;
	p->begun = true;
	p->dirty = true;
	ring_progress_save(p);
}

void ring_progress_load(struct ring_progress *p, struct env *env, struct store *store)
{
	struct wire_ring_progress_record r;
	uint8_t mem[RECORD_MAX];
	struct buf b = buf_of(mem, sizeof(mem));

	p->env = env;
	p->store = store;
	if (store_get(store, bytes_str(RECORD_KEY), &b) ||
	    wire_set_decode(&wire_ring_progress_record_set, buf_bytes(&b), &r))
		return;
	for (; p->runs_n < r.runs.len / POINT_LEN && p->runs_n < PROGRESS_RUNS; p->runs_n++)
		p->runs[p->runs_n] = point_load(r.runs.data + p->runs_n * POINT_LEN);
	ring_progress_import(p, r.peers);
}
