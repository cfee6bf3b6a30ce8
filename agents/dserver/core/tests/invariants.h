/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of moves and copies of connections. They hold between events. */
#ifndef _XOS_DSERVER_CORE_TESTS_INVARIANTS_H
#define _XOS_DSERVER_CORE_TESTS_INVARIANTS_H

#include <common/base/assert.h>
#include <dserver/core/internal.h>

/* The state determines what a move holds, and what it waits for. */
static inline void move_check(const struct move *m)
{
	bool restored = m->state == ACC_PARK || m->state == ACC_COMMIT || m->state == ACC_REPARK;

	xassert(move_find(m->d, &m->tx) == m);
	if (m->state == ACC_RECOVER)
		return;
	xassert(m->state == DONOR_SENT || m->socket == restored);
	xassert(!!m->buf == (restored || m->state == ACC_STORE || m->state == ACC_HOLD));
	xassert(m->state != DONOR_LINGER || m->durable);
	if (m->state == ACC_STORE || m->state == ACC_COMMIT)
		xassert(m->syncing);
	else
		xassert(m->state == ACC_REPARK || env_timer_armed(&m->timer));
}

static inline void dserver_check_copies(struct dserver *d)
{
	uint32_t kept = 0, rescues = 0;
	struct copy *c;

	cds_list_for_each_entry(c, &d->copies, all) {
		xassert(copy_find(d, &c->conn, c->state <= COPY_FENCED) == c);
		xassert(cds_list_empty(&c->orphan) ==
			(c->state < COPY_ORPHAN || c->state == COPY_DONE));
		xassert(c->state != COPY_ORPHAN || d->rescues == DSERVER_RESCUE_MAX);
		if (c->state == COPY_FENCED || c->state >= COPY_CLAIM || c->given || c->waits ||
		    c->step == OWN_VOIDING || c->step == OWN_RETAINING)
			xassert(env_timer_armed(&c->timer));
		kept += c->state >= COPY_KEPT;
		rescues += c->state >= COPY_CLAIM && c->state <= COPY_HAND;
	}
	xassert(kept == d->copies_kept && rescues == d->rescues);
}

static inline void dserver_check(struct dserver *d)
{
	uint32_t unused = 0, bufs = 0;

	for (const struct move *m = d->move; m < d->move + d->moves_top; m++) {
		unused += m->state == MOVE_FREE;
		bufs += m->buf != NULL;
		if (m->state == MOVE_FREE || m->closing)
			xassert(m->syncing == m->closing && !env_timer_armed(&m->timer));
		else
			move_check(m);
	}
	xassert(unused == d->moves_free_n && bufs == d->bufs.used);
	dserver_check_copies(d);
}

#endif
