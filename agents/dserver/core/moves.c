// SPDX-License-Identifier: GPL-2.0-or-later
/* The moves of a node: slots, found by identity and by connection. */
#include "internal.h"

#define TO(state) (1U << (state))

/* The other states that may follow each one. A move that is read from the store starts in a later one. */
static const uint32_t successors[] = {
	[DONOR_PREPARE] = TO(DONOR_STORE),
	[DONOR_STORE] = TO(DONOR_RELEASE),
	[DONOR_RELEASE] = TO(DONOR_SENT),
	[DONOR_SENT] = TO(DONOR_DIVERT) | TO(DONOR_GONE),
	[DONOR_DIVERT] = TO(DONOR_LINGER),
	[DONOR_GONE] = TO(DONOR_SENT),
	[ACC_STORE] = TO(ACC_HOLD) | TO(ACC_ABORT) | TO(ACC_LINGER),
	[ACC_HOLD] = TO(ACC_PARK) | TO(ACC_ABORT) | TO(ACC_LINGER),
	[ACC_PARK] = TO(ACC_COMMIT) | TO(ACC_ABORT),
	[ACC_COMMIT] = TO(ACC_LIVE) | TO(ACC_ABORT),
	[ACC_RECOVER] = TO(ACC_REPARK) | TO(ACC_LIVE),
	[ACC_REPARK] = TO(ACC_RECOVER) | TO(ACC_LIVE),
	[ACC_LIVE] = TO(ACC_FINISH),
	[ACC_ABORT] = TO(ACC_LINGER),
	[ACC_LINGER] = 0,
};

void move_enter(struct move *m, enum move_state state)
{
	xassert(state == m->state || successors[m->state] & TO(state));
	m->state = state;
}

static uint32_t tx_hash(const struct xos_id *tx)
{
	uint32_t h;

	/* Drawn at random by whoever began the move. */
	memcpy(&h, tx->b, sizeof(h));
	return h;
}

uint64_t dserver_conn_hash(const struct dserver_conn *conn)
{
	const struct xos_addr *end[2] = { &conn->client, &conn->server };
	uint64_t h = 0xcbf29ce484222325ULL;

	for (int i = 0; i < 2; i++) {
		for (int j = 0; j < 16; j++)
			h = (h ^ end[i]->ip[j]) * 0x100000001b3ULL;
		h = (h ^ end[i]->port) * 0x100000001b3ULL;
	}
	return h ^ h >> 29;
}

void moves_init(struct dserver *d)
{
	d->move = arena_alloc(d->c.arena, DSERVER_MOVE_MAX * sizeof(*d->move));
	d->moves_free = arena_alloc(d->c.arena, DSERVER_MOVE_MAX * sizeof(*d->moves_free));
	index_init(&d->by_tx, arena_alloc(d->c.arena, MOVE_BUCKETS * sizeof(void *)), MOVE_BUCKETS);
	index_init(&d->by_conn, arena_alloc(d->c.arena, MOVE_BUCKETS * sizeof(void *)),
		   MOVE_BUCKETS);
}

struct move *move_find(struct dserver *d, const struct xos_id *tx)
{
	struct move *m;

	index_for_each_hash(m, &d->by_tx, tx_hash(tx), by_tx) {
		if (xos_id_eq(&m->tx, tx))
			return m;
	}
	return NULL;
}

bool dserver_conn_eq(const struct dserver_conn *a, const struct dserver_conn *b)
{
	return xos_addr_eq(&a->server, &b->server) && xos_addr_eq(&a->client, &b->client);
}

/* The newest move of a connection. */
struct move *move_find_conn(struct dserver *d, const struct dserver_conn *conn)
{
	struct move *m;

	index_for_each_hash(m, &d->by_conn, dserver_conn_hash(conn), by_conn) {
		if (dserver_conn_eq(&m->conn, conn))
			return m;
	}
	return NULL;
}

static void move_fire(void *ctx)
{
	struct move *m = ctx;

	if (move_outgoing(m->state))
		donor_timer(m);
	else
		acceptor_timer(m);
}

bool move_room(const struct dserver *d)
{
	return d->moves_free_n || d->moves_top < DSERVER_MOVE_MAX;
}

struct move *move_new(struct dserver *d, const struct xos_id *tx, const struct dserver_conn *conn,
		      const struct xos_addr *peer)
{
	struct move *m;

	if (!move_room(d)) {
		d->stats.refused++;
		return NULL;
	}
	if (d->moves_free_n)
		m = &d->move[d->moves_free[--d->moves_free_n]];
	else
		m = &d->move[d->moves_top++];
	memset(m, 0, sizeof(*m));
	m->d = d;
	m->tx = *tx;
	m->conn = *conn;
	m->peer = *peer;
	m->timer = (struct env_timer){ .fire = move_fire, .ctx = m };
	/* Not free from here on; the caller sets what it is. */
	m->state = DONOR_PREPARE;
	index_link(&d->by_tx, &m->by_tx, tx_hash(tx));
	index_link(&d->by_conn, &m->by_conn, dserver_conn_hash(conn));
	return m;
}

/* Out of sight at once; the slot is free when nothing of it is being written. */
void move_free(struct move *m)
{
	struct dserver *d = m->d;

	if (!m->closing) {
		env_timer_cancel(d->c.env, &m->timer);
		index_del(&d->by_tx, &m->by_tx);
		index_del(&d->by_conn, &m->by_conn);
		pool_put(&d->bufs, m->buf);
		m->buf = NULL;
	}
	m->closing = m->syncing;
	if (m->closing)
		return;
	m->state = MOVE_FREE;
	xassert(d->moves_free_n < d->moves_top);
	d->moves_free[d->moves_free_n++] = (uint32_t)(m - d->move);
}

/* It is over: its record and its slot go. */
void move_forget(struct move *m)
{
	record_del(m);
	move_free(m);
}

/* Remove the gate, but not that of a newer move of the same connection. */
void move_gate_del(struct move *m)
{
	if (move_find_conn(m->d, &m->conn) == m)
		OPS(m->d, gate_del, &m->conn);
}

/*
 * A connection comes back while its former move still leads stragglers after it.
 * Its gate becomes the new move's, and its record is deleted by the same write that
 * puts the new one there: at no time has a gate no record.
 */
bool move_supersedable(const struct move *m)
{
	return (m->state == DONOR_LINGER || m->state == ACC_LINGER) && !m->syncing;
}

void move_supersede(struct move *former, struct move *m)
{
	m->supersedes = true;
	m->former = former->tx;
	move_free(former);
}
