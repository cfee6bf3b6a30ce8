// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * From the leader's log to those of the others, and when an entry is
 * committed: when a majority has it durably and its term is that of the leader
 * (Ongaro, 2014, section 3.6.2). The leader writes its own disk meanwhile.
 */
#include <vnode/order/order_priv.h>

static void inflight_free(struct order_group *g, struct oprogress *p, uint64_t match)
{
	while (p->inflight_n && p->inflight[p->inflight_at] <= match) {
		p->inflight_at = (p->inflight_at + 1) % g->o->cfg.inflight;
		p->inflight_n--;
	}
}

void replicate_probe(struct oprogress *p, uint64_t next)
{
	p->send = OSEND_PROBE;
	p->next = next > p->match ? next : p->match + 1;
	p->probed = false;
	p->inflight_n = 0;
}

void replicate_reset(struct order_group *g)
{
	uint64_t now = env_now(g->o->env);

	for (uint32_t i = 0; i < g->members.n; i++) {
		struct oprogress *p = &g->progress[i];

		p->match = 0;
		p->round = g->beat.round;
		p->heard_ns = now;
		p->sent_ns = now;
		p->resends = 0;
		p->snapshot = 0;
		replicate_probe(p, g->log.last + 1);
	}
}

/* --- sending --------------------------------------------------------------------- */

static uint32_t take_entries(struct order_group *g, uint64_t from)
{
	struct wire_order_entry *v = g->o->entries;
	size_t bytes = 0;
	uint32_t n = 0;

	for (uint64_t i = from; i <= g->disk.written && n < WIRE_ORDER_ENTRIES; i++, n++) {
		const struct oentry *e = olog_at(&g->log, i);

		bytes += e->len;
		if (n && bytes > g->o->cfg.append_bytes)
			break;
		v[n] = olog_to_wire(&g->log, e);
	}
	return n;
}

/* False when nothing was sent. */
static bool send_entries(struct order_group *g, struct oprogress *p, const struct order_member *to)
{
	struct wire_order_append m = { .commit = g->commit, .prev_index = p->next - 1 };
	uint32_t n;

	if (!olog_term(&g->log, m.prev_index, &m.prev_term)) {
		p->send = OSEND_SNAPSHOT;
		p->snapshot = 0;
		return false;
	}
	m.head = order_head(g, to->tag);
	n = take_entries(g, p->next);
	m.entries = (struct wire_order_entry_list){ .v = g->o->entries, .n = n };
	if (!order_send(g->o, &(struct env_peer){ to->id, to->addr }, ENV_STREAM,
			&wire_order_append_msg, &m))
		return false;
	g->o->stats.appends++;
	p->sent_ns = env_now(g->o->env);
	if (p->send == OSEND_PROBE) {
		p->probed = true;
		return true;
	}
	if (!n)
		return true;
	g->beat.untold = false;
	p->next += n;
	p->inflight[(p->inflight_at + p->inflight_n++) % g->o->cfg.inflight] = p->next - 1;
	return true;
}

void replicate_send(struct order_group *g)
{
	for (uint32_t i = 0; i < g->members.n && g->role == ORDER_LEADER; i++) {
		struct oprogress *p = &g->progress[i];
		const struct order_member *to = &g->members.v[i];

		if (to->tag == g->tag)
			continue;
		if (p->send == OSEND_PROBE && !p->probed)
			send_entries(g, p, to);
		while (p->send == OSEND_STREAM && p->next <= g->disk.written &&
		       p->inflight_n < g->o->cfg.inflight) {
			if (!send_entries(g, p, to))
				break;
		}
		if (p->send == OSEND_SNAPSHOT)
			install_send(g, p, to);
	}
}

/* --- the leader learns ----------------------------------------------------------- */

void replicate_match(struct order_group *g, struct oprogress *p, uint64_t match)
{
	uint64_t term;

	if (match > g->log.last) {
		g->o->stats.strange++;
		return;
	}
	if (match > p->match) {
		p->match = match;
		p->stuck_ns = 0;
		p->sent_ns = env_now(g->o->env);
	}
	if (p->next <= p->match)
		p->next = p->match + 1;
	inflight_free(g, p, p->match);
	if (p->send == OSEND_SNAPSHOT && !p->stuck_ns && olog_term(&g->log, p->match, &term) &&
	    p->match && env_now(g->o->env) >= p->rebuild_until_ns)
		p->send = OSEND_STREAM;
	order_touch(g);
}

void replicate_recv_answer(struct order_group *g, const struct wire_order_append_answer *m)
{
	struct oprogress *p = progress_of(g, m->head.from);

	if (m->head.term > g->term) {
		elect_follow(g, m->head.term, 0);
		return;
	}
	if (!p || m->head.term < g->term || g->role != ORDER_LEADER)
		return;
	p->heard_ns = env_now(g->o->env);
	replicate_match(g, p, m->match);
	if (!m->has_refused) {
		if (p->send == OSEND_PROBE)
			p->send = OSEND_STREAM;
		return;
	}
	g->o->stats.rejects++;
	if (m->refused <= p->match || p->send == OSEND_SNAPSHOT ||
	    (p->send == OSEND_PROBE && m->refused != p->next - 1))
		return;
	replicate_probe(p, m->has_hint && m->hint < m->refused ? m->hint + 1 : m->refused);
}

void replicate_commit(struct order_group *g)
{
	uint64_t have[ORDER_MEMBERS_MAX], reached, term;
	bool idle = true;

	for (uint32_t i = 0; i < g->members.n; i++) {
		bool self = g->members.v[i].tag == g->tag;

		have[i] = self ? g->disk.stable : g->progress[i].match;
		if (self && MUTANT(order_commit_before_durable))
			have[i] = g->log.last;
		idle &= self || g->progress[i].next > g->log.last;
	}
	reached = members_reached(&g->members, have);
	if (reached <= g->commit || !olog_term(&g->log, reached, &term) ||
	    (term != g->term && !MUTANT(order_commits_old_term)))
		return;
	for (uint64_t i = g->commit + 1; i <= reached; i++) {
		uint64_t bytes = i >= g->log.first ? olog_at(&g->log, i)->len : 0;

		g->uncommitted -= bytes < g->uncommitted ? bytes : g->uncommitted;
	}
	g->o->stats.committed += reached - g->commit;
	g->commit = reached;
	batch_committed(g);
	/* Else the next entries tell the others. */
	if (idle)
		beat_tell(g);
}

/* --- the follower ---------------------------------------------------------------- */

static void truncate(struct order_group *g, uint64_t index)
{
	/* What is committed is never taken back. */
	xassert(index > g->commit && index > g->applied.index);
	g->o->stats.truncated += g->log.last + 1 - index;
	olog_cut(&g->log, index);
	g->disk.gen++;
	if (g->disk.written >= index)
		g->disk.written = index - 1;
	if (g->disk.stable >= index)
		g->disk.stable = index - 1;
	/* Only if the leader contradicts itself, or the term has two. */
	if (g->follow.matched >= index) {
		g->o->stats.strange++;
		g->follow.matched = index - 1;
	}
	members_revert(g, index);
}

/* A leader that was reverted with its memory assigns an index a second time in the same term. */
static bool same_entry(struct order_group *g, uint64_t index, const struct wire_order_entry *in)
{
	const struct oentry *e = olog_at(&g->log, index);

	if ((e->time == in->time && bytes_eq(olog_data(&g->log, e), in->data)) ||
	    MUTANT(order_fork_ignored))
		return true;
	rollback_leader_forked(g);
	return false;
}

/* Any leader has the committed entries, unless a rollback of its voters went undetected. */
static bool replaceable(struct order_group *g, uint64_t index)
{
	if (index <= g->commit)
		rollback_fence(g, ORDER_CONFLICT);
	return index > g->commit;
}

static bool take_entry(struct order_group *g, uint64_t index, const struct wire_order_entry *in)
{
	struct oentry e = olog_from_wire(in);
	struct order_members members;
	uint64_t term;

	if (index < g->log.first)
		return true;
	if (olog_term(&g->log, index, &term)) {
		if (term == in->term)
			return same_entry(g, index, in);
		if (!replaceable(g, index))
			return false;
		if (!MUTANT(order_keeps_conflict))
			truncate(g, index);
		else
			return true;
	}
	if (in->kind == WIRE_ORDER_KIND_MEMBERS && members_decode(in->data, &members)) {
		g->o->stats.strange++;
		return false;
	}
	if (!olog_room(&g->log, in->data.len, 0, ORDER_DATA_MAX)) {
		g->o->stats.log_full++;
		snap_want(g);
		return false;
	}
	olog_push(&g->log, &e, in->data);
	oclock_observe(g, e.time);
	if (in->kind == WIRE_ORDER_KIND_MEMBERS)
		members_set(g, &members, index);
	return true;
}

/* Is the entry before the first of the message the one that the leader has there? */
static bool prev_matches(struct order_group *g, const struct wire_order_append *m)
{
	uint64_t at = m->prev_index, term;

	if (at + 1 < g->log.first)
		return true; /* committed, so it is */
	if (olog_term(&g->log, at, &term) && term == m->prev_term)
		return true;
	if (!replaceable(g, at))
		return false;
	if (at <= g->log.last && MUTANT(order_skips_prev_check))
		return true;
	g->follow.refused = at;
	g->follow.refuse_owed = true;
	if (at > g->log.last)
		at = g->log.last + 1;
	/* The logs can only be equal where the term is not greater. */
	while (at > g->log.first && olog_term(&g->log, at - 1, &term) && term > m->prev_term)
		at--;
	g->follow.hint = at - 1;
	return false;
}

void replicate_recv_append(struct order_group *g, const struct env_peer *from,
			   const struct wire_order_append *m)
{
	struct wire_order_entry in;
	uint64_t index, last = g->log.last;
	size_t pos = 0;

	if (elect_rival(g, &m->head))
		return;
	if (!elect_hear_leader(g, from, &m->head)) {
		struct wire_order_append_answer a = { .head = order_head(g, m->head.from) };

		order_send(g->o, from, ENV_STREAM, &wire_order_append_answer_msg, &a);
		return;
	}
	order_touch(g);
	if (!prev_matches(g, m))
		return;
	index = m->prev_index;
	while (wire_order_entry_list_next(&m->entries, &pos, &in) && take_entry(g, index + 1, &in))
		index++;
	if (index > g->log.last)
		index = g->log.last;
	if (index > g->follow.matched)
		g->follow.matched = index;
	if (m->commit > g->commit && g->follow.matched > g->commit)
		g->commit = m->commit < g->follow.matched ? m->commit : g->follow.matched;
	/* Others are told when they are durable. */
	g->follow.ack_owed |= g->log.last == last || MUTANT(order_ack_before_durable);
}

void replicate_answer(struct order_group *g)
{
	struct wire_order_append_answer m = { .refused = g->follow.refused,
					      .hint = g->follow.hint };

	if (g->role == ORDER_LEADER || !g->leader)
		return;
	if (!g->follow.refuse_owed && !g->follow.ack_owed)
		return;
	/* The term is a promise too. */
	if (g->disk.hard_dirty || g->disk.hard_pending)
		return;
	m.head = order_head(g, g->leader);
	m.match = g->follow.matched < g->disk.stable ? g->follow.matched : g->disk.stable;
	if (MUTANT(order_ack_before_durable))
		m.match = g->follow.matched;
	m.has_refused = m.has_hint = g->follow.refuse_owed;
	if (!order_send(g->o, &(struct env_peer){ g->elect.leader_id, g->elect.leader_addr },
			ENV_STREAM, &wire_order_append_answer_msg, &m))
		return;
	g->follow.acked = m.match;
	g->follow.ack_owed = false;
	g->follow.refuse_owed = false;
}
