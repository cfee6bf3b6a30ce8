/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the schedulers. They hold between events. */
#ifndef _XOS_VNODE_SCHED_TESTS_INVARIANTS_H
#define _XOS_VNODE_SCHED_TESTS_INVARIANTS_H

#include <common/base/assert.h>
#include <vnode/sched/sched_impl.h>

static inline uint32_t vsched_list_len(const struct cds_list_head *list)
{
	uint32_t n = 0;

	for (const struct cds_list_head *at = list->next; at != list; at = at->next)
		n++;
	return n;
}

static inline void vsched_check_threads(const struct vsched *s)
{
	uint32_t live = 0, running = 0, relaxed = 0, threads = 0, decided = 0, exclusive = 0;
	const struct vthread *t;

	cds_list_for_each_entry(t, &s->threads, all) {
		threads++;
		decided += t->decisions.next != &t->decisions;
		xassert(vs_thread_of(s, t->request) && vs_thread_named(s, t->name));
		if (t->state == VT_NEW)
			continue;
		live++;
		running += t->state == VT_RUN && t->op == VOP_NONE;
		relaxed += t->relaxed;
		exclusive += t->exclusive && !t->relaxed;
		xassert((t->state == VT_COND) == (t->cond_node.next != &t->cond_node));
		xassert(t->state != VT_GATE ||
			(t->ticket && s->primary && s->primary != t->ticket));
		xassert(s->kind != VSCHED_PDS || s->seats[t->worker] == t);
	}
	xassert(live == s->live && running == s->running && relaxed == s->relaxed);
	xassert(decided == s->decided && exclusive == s->alone);
	xassert(threads == s->thread_names.n && threads == s->requests.n);
}

/* No ticket leaks, and only a prescribed order keeps a thread from a free mutex. */
static inline void vsched_check(struct vsched *s)
{
	uint32_t tickets = !!s->primary, unclaimed = 0;
	const struct vticket *k;
	struct vmutex *m;

	vsched_check_threads(s);
	for (int i = 0; i < VSCHED_BUCKETS; i++)
		tickets += vsched_list_len(&s->orphans[i]);
	cds_list_for_each_entry(m, &s->all, all) {
		tickets += vsched_list_len(&m->order);
		xassert(!m->owner == !m->count);
		xassert(m->owner || cds_list_empty(&m->waiters) || s->kind == VSCHED_LSA ||
			s->kind == VSCHED_ORD);
	}
	cds_list_for_each_entry(k, &s->external, node) {
		unclaimed += k->kind == VTK_WAKE && k->thread_name;
		tickets++;
	}
	if (s->kind == VSCHED_SEQ || s->kind == VSCHED_SAT) {
		xassert(s->running == s->relaxed + !!s->active);
		xassert(s->active || cds_list_empty(&s->internal));
	} else {
		tickets += vsched_list_len(&s->internal);
	}
	xassert(tickets == s->tickets.used && unclaimed == s->unclaimed);
}

#endif
