/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the directory and of Kademlia. They hold between events. */
#ifndef _XOS_DIRECTORY_TESTS_INVARIANTS_H
#define _XOS_DIRECTORY_TESTS_INVARIANTS_H

#include <directory/dir_priv.h>
#include <overlay/gossip/tests/invariants.h>

/* The candidates are in order of distance, and at most KAD_ALPHA first requests are in flight. */
static inline void kad_look_check(const struct kad_look *look)
{
	uint32_t first_tries = 0;

	for (const struct kad_cand *c = look->cand; c < look->cand + look->n; c++) {
		xassert(c == look->cand || !kad_nearer(&look->place, &c->place, &c[-1].place));
		xassert(c->tries <= (c->state == KAD_NEW ? 0 : KAD_TRIES));
		first_tries += c->state == KAD_ASKED && c->tries == 1;
	}
	xassert(first_tries <= KAD_ALPHA && env_timer_armed(&look->timer));
}

/* A namespace has one writer. Only a commit continues with a cancelled change. */
static inline void dir_writer_check(const struct directory *d, const struct dir_writer *w)
{
	xassert(w->n || (!w->txn && !w->reading && !w->committing));
	for (const struct dir_writer *other = d->writer; w->n && other < w; other++)
		xassert(!other->n || strcmp(other->space.name, w->space.name) != 0);
	for (uint32_t i = 0; i < w->n; i++) {
		const struct dir_write *m = w->member[i];

		xassert(m ? m->remote || m->task->ring.writes_left : w->committing);
	}
}

static inline void directory_check(const struct directory *d)
{
	uint32_t records = 0;

	trie_check(&d->kad.trie);
	for (uint32_t i = 0; i < KAD_LOOKS; i++) {
		if (d->kad.look[i].id)
			kad_look_check(&d->kad.look[i]);
	}
	for (const struct dir_task *t = d->task; t <= d->task + DIRECTORY_OPS_MAX; t++) {
		if (!t->op)
			continue;
		xassert(t->op->state == t && env_timer_armed(&t->timer));
		xassert(!t->search.look || (t->search.look->id && !t->ended));
		xassert(!t->ended || !(t->waits || t->ring.reading || t->ring.writes_left));
		records += t->found.n + t->search.window.n;
	}
	xassert(records == d->found_pool.used);
	for (uint32_t i = 0; i < WRITERS; i++)
		dir_writer_check(d, &d->writer[i]);
}

#endif
