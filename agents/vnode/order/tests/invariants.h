/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Invariants of the Raft core, for the simulator and the unit tests. They hold between events, not
 * in callbacks. Some rely on correct peers, so the agents must not assert them.
 */
#ifndef _XOS_ORDER_TESTS_INVARIANTS_H
#define _XOS_ORDER_TESTS_INVARIANTS_H

#include <vnode/order/order_priv.h>

/* Only the newest entries are checked, so that the cost does not grow with the log. */
#define ORDER_CHECKED_ENTRIES 16

static inline void order_check_log(const struct order_group *g)
{
	const struct olog *l = &g->log;
	uint64_t term = g->term, end = l->tail;

	xassert(l->first && l->first <= l->last + 1 && l->last + 1 - l->first <= l->mask + 1);
	xassert(l->head <= l->tail && l->tail - l->head <= l->size);
	for (uint64_t i = l->last; i >= l->first && l->last - i < ORDER_CHECKED_ENTRIES; i--) {
		const struct oentry *e = olog_at(l, i);

		xassert(e->term <= term);
		xassert(e->pos >= l->head && e->pos + e->len <= end);
		xassert(e->kind != WIRE_ORDER_KIND_MEMBERS || i <= g->members_index);
		term = e->term;
		end = e->pos;
	}
	xassert(l->prev_term <= term);
}

static inline void order_check_indexes(const struct order_group *g)
{
	xassert(g->log.first <= g->snap.index + 1);
	xassert(g->snap.index <= g->commit && g->commit <= g->log.last);
	xassert(g->applied.index <= g->commit);
	xassert(!g->open || g->snaps.restoring || g->snap.index <= g->applied.index);
	/* While the log is rewritten, stable can be greater than written. */
	xassert(g->disk.written <= g->log.last && g->disk.stable <= g->log.last);
	xassert(g->follow.matched <= g->log.last);
	if (g->make.active)
		xassert(g->snap.index < g->make.s.index && g->make.s.index <= g->applied.index);
}

static inline void order_check_role(const struct order_group *g)
{
	xassert((g->role == ORDER_LEADER) == (g->leader == g->tag));
	xassert(!g->elect.vote_to || g->elect.vote_to == g->vote);
	xassert(!g->lead.transfer || g->role == ORDER_LEADER);
	if (g->role == ORDER_FOLLOWER)
		return;
	xassert(g->open && !g->rollback.fence);
	xassert(g->role == ORDER_ASKING || g->vote == g->tag);
	if (g->role != ORDER_LEADER) {
		xassert(!g->leader);
		return;
	}
	xassert(g->lead.term_index <= g->log.last && olog_last_term(&g->log) == g->term);
	for (uint32_t i = 0; i < g->members.n; i++) {
		const struct oprogress *p = &g->progress[i];

		xassert(p->match <= g->log.last && p->match < p->next);
		xassert(p->inflight_n <= g->o->cfg.inflight);
	}
}

static inline void order_check_members(const struct order_group *g)
{
	/* A joining replica has no configuration yet. */
	xassert(!g->members.n || members_valid(&g->members));
	xassert(g->members_index <= g->log.last);
	if (g->members_index > g->snap.index)
		xassert(olog_at(&g->log, g->members_index)->kind == WIRE_ORDER_KIND_MEMBERS);
	for (uint32_t i = 0; i < g->members.n; i++) {
		xassert(g->progress[i].tag == g->members.v[i].tag);
		for (uint32_t j = 0; j < i; j++)
			xassert(g->progress[i].inflight != g->progress[j].inflight);
	}
}

static inline void order_check_sessions(const struct order_group *g)
{
	const struct order_config *cfg = &g->o->cfg;
	uint64_t n = g->sessions.n, keys = 0;

	xassert(n <= session_room(cfg));
	for (uint32_t i = 0; i < n; i++) {
		const struct osession *s = &g->sessions.v[i];

		xassert(!i || s[-1].id < s->id);
		xassert((s->id & ORDER_KEY) || s->id <= s->used);
		/* An entry that the service has deferred has already used its session. */
		xassert(s->used <= g->applied.index + 1);
		xassert(s->state <= OSESSION_FORGOTTEN && (s->state == OSESSION_NEW) == !s->seq);
		xassert(s->reply_len <= cfg->reply_max);
		if (s->state == OSESSION_NEW || s->state == OSESSION_FORGOTTEN)
			xassert(!s->reply_len);
		/* Insertion and eviction shift the table; neither may duplicate a reply buffer. */
		xassert(i + 1 == session_room(cfg) || s->reply != s[1].reply);
		keys += (s->id & ORDER_KEY) != 0;
	}
	xassert(keys <= cfg->keys_max && n - keys <= cfg->sessions_max);
}

/* Assert the invariants of all replicas. */
static inline void order_check(const struct order *o)
{
	uint32_t making = 0;

	if (!o->started)
		return;
	for (uint32_t i = 0; i < o->group_n; i++) {
		const struct order_group *g = &o->group[i];

		xassert(!g->open || (g->slot.used && !g->slot.dead && !g->slot.gone));
		if (!g->slot.used)
			continue;
		order_check_log(g);
		order_check_indexes(g);
		order_check_role(g);
		order_check_members(g);
		if (g->open && !g->snaps.restoring)
			order_check_sessions(g);
		if (g->applied.index % ORDER_CHECKED_ENTRIES == 0)
			keytab_check((struct keytab *)&g->keytab);
		making += g->make.active;
	}
	xassert(making == o->making);
}

#endif
