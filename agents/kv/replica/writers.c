// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Writers that find a key locked by readers. Read locks are shared, so a key that many transactions read
 * would never be free. The owner therefore reserves it for the writer, and refuses read locks to younger
 * transactions as if the writer had its lock already. No invariant depends on a reservation.
 */
#include <kv/replica/owner.h>

/* A writer that has given up keeps readers out for at most this long. */
#define RESERVE_MAX_NS (500 * ENV_MS)
/* An entry stays this long after its reservation, so that the writer's next attempt continues it. */
#define RETAIN_NS      ENV_SEC

static struct txn_writer *writer_find(struct replica *rp, struct bytes key)
{
	for (struct txn_writer *w = rp->writer; w < rp->writer + rp->writer_n; w++) {
		if (bytes_eq(ring_key_bytes(&w->key), key))
			return w;
	}
	return NULL;
}

static void writer_remove(struct replica *rp, struct txn_writer *w)
{
	*w = rp->writer[--rp->writer_n];
}

void txn_writers_sweep(struct replica *rp)
{
	for (uint32_t i = rp->writer_n; i--;) {
		if (rp->writer[i].until_ns + RETAIN_NS <= env_now(rp->env))
			writer_remove(rp, &rp->writer[i]);
	}
}

/* A writer pauses about as long as it has waited so far, and the reservation outlasts that pause. */
void txn_writer_blocked(struct replica *rp, const struct wire_txn_ask *q)
{
	struct txn_writer *w = writer_find(rp, q->key);
	uint64_t now = env_now(rp->env), ns;

	if (!w && rp->writer_n == TXN_WRITERS_MAX) {
		rp->count->writers_full++;
		return;
	}
	if (!w) {
		w = &rp->writer[rp->writer_n++];
		w->since_ns = now;
		ring_key_set(&w->key, q->key);
	} else if (now < w->until_ns && w->age < q->age) {
		return;
	}
	ns = 2 * (now - w->since_ns);
	w->age = q->age;
	w->until_ns = now + (ns < RESERVE_MAX_NS ? ns : RESERVE_MAX_NS);
}

void txn_writer_done(struct replica *rp, struct bytes key)
{
	struct txn_writer *w = writer_find(rp, key);

	if (w)
		writer_remove(rp, w);
}

static bool read_locks(const struct wire_txn_ask *q, struct bytes key)
{
	return q->range ? bytes_in_range(key, q->key, q->end) : bytes_eq(key, q->key);
}

uint64_t txn_writer_ahead(struct replica *rp, const struct wire_txn_ask *q)
{
	if (q->what != WIRE_TXN_WHAT_PREPARE)
		return 0;
	for (struct txn_writer *w = rp->writer; w < rp->writer + rp->writer_n; w++) {
		if (w->age < q->age && read_locks(q, ring_key_bytes(&w->key)) &&
		    env_now(rp->env) < w->until_ns) {
			rp->count->readers_deferred++;
			return w->age;
		}
	}
	return 0;
}
