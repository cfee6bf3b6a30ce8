// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Heartbeats, those of all groups to a node in one datagram, and what rests on
 * them: a leader that is answered by a majority was the leader when it sent
 * the question. So a read asks for a round of heartbeats and then needs no
 * entry (read index; Ongaro, 2014, section 6.4).
 */
#include <vnode/order/order_priv.h>

/*
 * Others hear this much later at most that entries are committed. Under load the next entries tell
 * them before that, and nobody waits: clients are answered by the leader, and a read brings a heartbeat.
 */
#define TELL_NS (5 * ENV_MS)

/* With marks, fewer heartbeats fit into a datagram than the WIRE_ORDER_BEATS of older senders. */
#define BEATS_MAX 9

/* --- heartbeats ------------------------------------------------------------------ */

static void packet_send(struct order *o, struct opacket *p)
{
	struct wire_order_beat m = { .beats = { .v = p->v, .n = p->n } };

	if (p->n)
		order_send(o, &p->peer, ENV_DGRAM, &wire_order_beat_msg, &m);
	p->n = 0;
}

/* Packets are kept from the front: the first free one ends the search. */
static void packet_add(struct order *o, const struct order_member *to,
		       const struct wire_order_beat_item *item)
{
	struct opacket *p = o->packets;

	while (p < o->packets + ORDER_PACKETS && p->n &&
	       !(xos_addr_eq(&p->peer.addr, &to->addr) && xos_id_eq(&p->peer.id, &to->id)))
		p++;
	if (p == o->packets + ORDER_PACKETS) {
		for (p = o->packets; p < o->packets + ORDER_PACKETS; p++)
			packet_send(o, p);
		p = o->packets;
	}
	if (p->n == BEATS_MAX) {
		struct wire_order_beat m = { .beats = { .v = p->v, .n = p->n } };

		order_send(o, &p->peer, ENV_DGRAM, &wire_order_beat_msg, &m);
		p->n = 0;
	}
	p->peer = (struct env_peer){ to->id, to->addr };
	p->v[p->n++] = *item;
}

void beat_send(struct order *o, bool all)
{
	for (uint32_t i = 0; i < o->group_n; i++) {
		struct order_group *g = &o->group[i];
		struct wire_order_beat_item item = { .commit = g->commit };

		if (!g->open || g->role != ORDER_LEADER || !(all || g->beat.now))
			continue;
		g->beat.now = false;
		if (outage_silences_leader(g))
			continue;
		item.round = ++g->beat.round;
		for (uint32_t j = 0; j < g->members.n; j++) {
			if (g->members.v[j].tag == g->tag)
				continue;
			item.head = order_head(g, g->members.v[j].tag);
			packet_add(o, &g->members.v[j], &item);
		}
		if (!cds_list_empty(&g->ops))
			order_touch(g);
	}
	for (uint32_t i = 0; i < ORDER_PACKETS; i++)
		packet_send(o, &o->packets[i]);
}

void beat_tell(struct order_group *g)
{
	struct order *o = g->o;

	g->beat.untold = true;
	if (!env_timer_armed(&o->tell))
		env_timer_set(o->env, &o->tell, TELL_NS);
}

void beat_tell_fire(void *ctx)
{
	struct order *o = ctx;

	for (uint32_t i = 0; i < o->group_n; i++) {
		o->group[i].beat.now |= o->group[i].beat.untold;
		o->group[i].beat.untold = false;
	}
	beat_send(o, false);
}

static void beat_one(struct order_group *g, const struct env_peer *from,
		     const struct wire_order_beat_item *b, struct wire_order_beat_reply *r)
{
	if (elect_hear_leader(g, from, &b->head)) {
		uint64_t commit = b->commit < g->follow.matched ? b->commit : g->follow.matched;

		if (MUTANT(order_commit_unmatched))
			commit = b->commit < g->log.last ? b->commit : g->log.last;
		if (commit > g->commit) {
			g->commit = commit;
			order_touch(g);
		}
		r->match = g->follow.matched < g->disk.stable ? g->follow.matched : g->disk.stable;
	}
	r->head = order_head(g, b->head.from);
	r->round = b->round;
}

/* Reply to the heartbeats from @pos on. Return: true if the datagram is full and more may follow. */
static bool beat_take(struct order *o, const struct env_peer *from, const struct wire_order_beat *m,
		      size_t *pos)
{
	struct wire_order_beat_reply v[BEATS_MAX];
	struct wire_order_beat_answer a = { .full = 0 };
	struct wire_order_beat_item b;
	uint32_t n = 0;

	while (n < BEATS_MAX && wire_order_beat_item_list_next(&m->beats, pos, &b)) {
		struct order_group *g = order_find(o, b.head.group);

		if (!g || !g->open || g->tag != b.head.to) {
			o->stats.strange++;
			continue;
		}
		if (!rollback_admit(g, from, &b.head) || elect_rival(g, &b.head))
			continue;
		v[n] = (struct wire_order_beat_reply){ 0 };
		beat_one(g, from, &b, &v[n]);
		a.full |= (uint32_t)!apply_room(g, 0, ORDER_ROOM_NEW) << n++;
	}
	a.has_full = a.full != 0;
	a.wall_ns = env_wall(o->env);
	a.has_wall_ns = true;
	a.replies = (struct wire_order_beat_reply_list){ .v = v, .n = n };
	if (n)
		order_send(o, from, ENV_DGRAM, &wire_order_beat_answer_msg, &a);
	return n == BEATS_MAX;
}

/*
 * What was sent and not answered for so long is taken for lost. A member that
 * says less than it did was restarted, and has to compare the logs anew.
 */
static void resend_late(struct order_group *g, struct oprogress *p, uint64_t match, uint64_t now)
{
	if (p->match == g->log.last && p->send != OSEND_SNAPSHOT)
		p->resends = 0;
	if (now - p->sent_ns < order_resend_ns(g, p->resends))
		return;
	p->resends += p->send == OSEND_SNAPSHOT ? p->chunk_acked < p->chunk_next :
						  p->match < g->disk.written;
	if (p->send == OSEND_PROBE) {
		p->probed = false;
	} else if (p->send == OSEND_SNAPSHOT) {
		/* All chunks arrived and nothing came of it: it may have forgotten them. */
		if (p->chunk_acked >= g->snap.chunks)
			p->chunk_acked = 0;
		p->chunk_next = p->chunk_acked;
	} else if (p->match + 1 < p->next || match < p->match) {
		replicate_probe(p, p->match + 1);
	}
	order_touch(g);
}

/*
 * A member whose log is full and takes nothing more, for want of a snapshot: its requests may need
 * entries to end that do not fit. Those are in the leader's snapshot, or in the next one.
 */
static void rescue_stuck(struct order_group *g, struct oprogress *p, uint64_t now)
{
	if (!p->full || p->match == g->log.last)
		p->stuck_ns = 0;
	else if (!p->stuck_ns)
		p->stuck_ns = now;
	if (!p->stuck_ns || now - p->stuck_ns < ORDER_STUCK_ELECTIONS * order_election_ns(g) ||
	    p->send == OSEND_SNAPSHOT)
		return;
	if (g->snap.index > p->match) {
		p->send = OSEND_SNAPSHOT;
		p->snapshot = 0;
	} else {
		snap_ask(g);
	}
}

static void beat_answered(struct order_group *g, const struct wire_order_beat_reply *r, bool full,
			  uint64_t wall_ns)
{
	struct oprogress *p = progress_of(g, r->head.from);
	uint64_t now = env_now(g->o->env);

	if (r->head.term > g->term) {
		elect_follow(g, r->head.term, 0);
		return;
	}
	if (!p || g->role != ORDER_LEADER || r->head.term < g->term)
		return;
	p->heard_ns = now;
	p->full = full;
	oclock_report(g, p->tag, wall_ns);
	if (r->round > p->round && r->round <= g->beat.round)
		p->round = r->round;
	replicate_match(g, p, r->match);
	rescue_stuck(g, p, now);
	resend_late(g, p, r->match, now);
}

bool beat_recv(struct order *o, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_order_beat_answer a;
	struct wire_order_beat_reply r;
	struct wire_order_beat m;
	size_t pos = 0;
	uint32_t full;

	if (h->type == WIRE_ORDER_BEAT) {
		if (wire_order_beat_body_decode(h, &m))
			o->stats.strange++;
		else
			while (beat_take(o, from, &m, &pos))
				;
		return true;
	}
	if (h->type != WIRE_ORDER_BEAT_ANSWER)
		return false;
	if (wire_order_beat_answer_body_decode(h, &a)) {
		o->stats.strange++;
		return true;
	}
	full = a.has_full ? a.full : 0;
	for (; wire_order_beat_reply_list_next(&a.replies, &pos, &r); full >>= 1) {
		struct order_group *g = order_find(o, r.head.group);

		if (!g || !g->open || g->tag != r.head.to)
			o->stats.strange++;
		else if (rollback_admit(g, from, &r.head))
			beat_answered(g, &r, full & 1, a.wall_ns);
	}
	return true;
}

void beat_round(struct order_group *g)
{
	uint64_t round[ORDER_MEMBERS_MAX];

	for (uint32_t i = 0; i < g->members.n; i++)
		round[i] = g->members.v[i].tag == g->tag ? g->beat.round : g->progress[i].round;
	if (members_reached(&g->members, round) > g->beat.round_done)
		g->beat.round_done = members_reached(&g->members, round);
}

uint64_t order_round_next(const struct order_group *g)
{
	return g->beat.round + 1;
}

bool order_round_answered(struct order_group *g, uint64_t round)
{
	if (g->role != ORDER_LEADER)
		return false;
	beat_round(g);
	return round <= g->beat.round_done;
}

/* --- reads ----------------------------------------------------------------------- */

enum order_status order_read(struct order_group *g, struct order_op *op)
{
	bool leads = g->role == ORDER_LEADER;

	if (!g->open)
		return ORDER_CLOSED;
	if (!leads && !g->leader)
		return ORDER_NOT_LEADER;
	if (!op_begin(g, op, leads ? OOP_READ_TERM : OOP_READ_ASKED))
		return ORDER_BUSY;
	op->round = 0;
	order_touch(g);
	return ORDER_OK;
}

void read_abort(struct order_group *g)
{
	struct order_op *op, *next;

	cds_list_for_each_entry_safe(op, next, &g->ops, node) {
		if (op->state == OOP_READ_TERM || op->state == OOP_READ_ROUND ||
		    op->state == OOP_READ_ASKED)
			op_finish(op, ORDER_UNKNOWN, 0);
	}
	g->beat.read_sent_ns = 0;
}

static bool may_answer(const struct order_group *g)
{
	return g->commit >= g->lead.term_index || MUTANT(order_read_before_term);
}

/* @index and @round of a question that waits at the leader; true when it is answered. */
static bool settle(struct order_group *g, uint64_t *index, uint64_t *round)
{
	if (!*round) {
		if (!may_answer(g))
			return false;
		*index = g->commit;
		*round = g->beat.round + 1;
		g->o->stats.read_rounds++;
	}
	if (*round <= g->beat.round_done || MUTANT(order_read_without_round))
		return true;
	/* One round at a time, for all reads that came meanwhile; a lost one is repeated. */
	if (g->beat.round_done == g->beat.round)
		g->beat.now = true;
	return false;
}

static void remote_advance(struct order_group *g, struct oremote *r)
{
	struct wire_order_read_answer m = { .number = r->number };

	if (!r->number || !settle(g, &r->index, &r->round))
		return;
	m.index = r->index;
	m.time_ns = order_time(g);
	m.has_time_ns = true;
	m.head = order_head(g, r->tag);
	order_send(g->o, &r->peer, ENV_DGRAM, &wire_order_read_answer_msg, &m);
	*r = (struct oremote){ 0 };
}

/* One question at a time, for all reads that came meanwhile. */
static void ask_leader(struct order_group *g, uint64_t now, bool again)
{
	struct wire_order_read m;
	struct order_op *op;
	bool any = false;

	if (g->beat.read_sent_ns && !again)
		return;
	cds_list_for_each_entry(op, &g->ops, node) {
		if (op->state != OOP_READ_ASKED)
			continue;
		any = true;
		if (!g->beat.read_sent_ns)
			op->round = g->beat.read_number + 1;
	}
	if (!any || !g->leader)
		return;
	g->beat.read_number += !g->beat.read_sent_ns;
	g->beat.read_sent_ns = now;
	m = (struct wire_order_read){ .head = order_head(g, g->leader),
				      .number = g->beat.read_number };
	order_send(g->o, &(struct env_peer){ g->elect.leader_id, g->elect.leader_addr }, ENV_DGRAM,
		   &wire_order_read_msg, &m);
}

void read_advance(struct order_group *g)
{
	struct order_op *op, *next;

	if (g->role == ORDER_LEADER) {
		beat_round(g);
		for (uint32_t i = 0; i < ORDER_MEMBERS_MAX; i++)
			remote_advance(g, &g->beat.remote[i]);
	}
	cds_list_for_each_entry_safe(op, next, &g->ops, node) {
		if (op->state == OOP_READ_TERM && settle(g, &op->index, &op->round))
			op->state = OOP_READ_APPLY;
		if (op->state != OOP_READ_APPLY || op->index > g->applied.index ||
		    g->snaps.restoring)
			continue;
		g->o->stats.reads++;
		op_finish(op, ORDER_OK, op->index);
	}
	if (g->role != ORDER_LEADER && g->leader)
		ask_leader(g, env_now(g->o->env), false);
}

void read_tick(struct order_group *g, uint64_t now)
{
	if (g->role != ORDER_LEADER && g->beat.read_sent_ns &&
	    now - g->beat.read_sent_ns >= 2 * (g->o->cfg.tick_ns + order_rtt_ns(g)))
		ask_leader(g, now, true);
}

void read_recv(struct order_group *g, const struct env_peer *from, const struct wire_order_read *m)
{
	struct oremote *r = NULL;

	if (g->role != ORDER_LEADER || m->head.term > g->term)
		return;
	for (uint32_t i = 0; i < ORDER_MEMBERS_MAX; i++) {
		if (g->beat.remote[i].tag == m->head.from && g->beat.remote[i].number == m->number)
			return;
		if (!g->beat.remote[i].number || g->beat.remote[i].tag == m->head.from)
			r = &g->beat.remote[i];
	}
	if (!r)
		return;
	*r = (struct oremote){ .tag = m->head.from, .number = m->number, .peer = *from };
	order_touch(g);
}

void read_recv_answer(struct order_group *g, const struct wire_order_read_answer *m)
{
	struct order_op *op;

	if (g->role == ORDER_LEADER || m->number != g->beat.read_number || !g->beat.read_sent_ns)
		return;
	g->beat.read_sent_ns = 0;
	g->clock.read_ns = m->time_ns;
	oclock_observe(g, m->time_ns);
	cds_list_for_each_entry(op, &g->ops, node) {
		if (op->state != OOP_READ_ASKED || op->round != m->number)
			continue;
		op->index = m->index;
		op->state = OOP_READ_APPLY;
	}
	order_touch(g);
}
