/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of outboxes, feeds and consumer groups. They hold between events. */
#ifndef _XOS_PUBSUB_TESTS_INVARIANTS_H
#define _XOS_PUBSUB_TESTS_INVARIANTS_H

#include <pubsub/feed/feed.h>
#include <pubsub/group.h>
#include <pubsub/outbox.h>

/* An outbox owns the lanes of its messages, which keeps them in order, and waits for one thing. */
static inline void outbox_check(struct publisher *all, const struct outbox *o)
{
	const struct pubsub_post *post;

	xassert(o->state != OUTBOX_FILLING);
	xassert(env_timer_armed(&o->timer) ==
		(o->state == OUTBOX_COUNTING || o->state == OUTBOX_LINGERING));
	xassert(o->state != OUTBOX_STORING || o->change.active || o->pending);
	xassert(o->state != OUTBOX_FORWARDED || (o->change.active && !o->change.txn));
	xassert(o->state != OUTBOX_AWAITS_PATTERNS || all->patterns.reading);
	cds_list_for_each_entry(post, &o->posts, node)
		xassert(slot_of(all, post)->lane.owner == o && sender_lane(all, post)->owner == o);
}

/* The oldest call leads, later ones wait for the next round, and a round does one thing at a time. */
static inline void group_round_check(const struct group_round *r)
{
	const struct group_call *c;
	bool in_round = true;

	cds_list_for_each_entry(c, &r->calls, priv.node) {
		xassert(&c->priv.node == r->calls.next ? &c->priv.round == r : !c->priv.round.p);
		xassert(in_round || !c->priv.in_round);
		in_round = c->priv.in_round;
	}
	xassert(env_timer_armed(&r->retry.timer) + !!r->run.state + !!r->read.state +
			!!r->forwarded ==
		1);
}

/* A topic's subscriptions begin only once it is listed, and a change of their number gets stored. */
static inline void pubsub_feed_check(struct pubsub *p, struct pubsub_feed *f)
{
	const struct pubsub_sub *sub;
	uint32_t subs = 0;

	xassert(feed_find(p, feed_name(f), f->pattern) == f && !(f->quiet && f->subs_n));
	cds_list_for_each_entry(sub, &f->subs, node) {
		xassert(sub->feed == f && sub->begun);
		subs++;
	}
	cds_list_for_each_entry(sub, &f->waiting, node) {
		xassert(sub->feed == f && !sub->begun);
		subs++;
	}
	if (f->pattern)
		return;
	xassert(f->children.next ? subs <= f->subs_n : subs == f->subs_n);
	xassert(f->first <= f->next && (f->listed || cds_list_empty(&f->subs)));
	if (f->subs_n != f->listed || !cds_list_empty(&f->waiting))
		xassert(f->registering || !cds_list_empty(&f->queued) ||
			!cds_list_empty(&f->check.node));
}

/* Feeds cannot be enumerated, so the caller checks those of its subscriptions. */
static inline void pubsub_check(struct pubsub *p)
{
	struct publisher *all = p->publisher;
	uint32_t busy = 0, forwarded = 0;
	const struct group_round *r;

	for (const struct outbox *o = all->outbox; busy < all->busy; o++) {
		xassert(o < all->outbox + p->cfg.outboxes_max);
		if (o->state == OUTBOX_FREE)
			continue;
		outbox_check(all, o);
		busy++;
		forwarded += o->state == OUTBOX_FORWARDED;
	}
	xassert(forwarded == all->forwarded && forwarded < p->cfg.outboxes_max);
	xassert(busy || env_timer_armed(&all->timer) ||
		(fair_empty(&all->waiting) && cds_list_empty(&all->remotes)));
	for (uint32_t i = 0; i < BUCKETS; i++) {
		cds_list_for_each_entry(r, &p->rounds[i], node)
			group_round_check(r);
	}
}

#endif
