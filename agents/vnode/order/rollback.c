// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Raft assumes that a replica never loses what it has synced. An older copy of a disk, or a virtual
 * machine that is reverted, breaks that assumption and is locally consistent.
 *
 * A replica's mark is the sequence number of its newest durable record. Every message carries the
 * sender's mark and the highest mark that the sender has seen from the receiver. A receiver whose
 * own mark is lower fences itself before it acts on the message. After a restart a replica first
 * queries all members, so that it cannot form a majority with lagging ones while another knows better.
 */
#include <vnode/order/order_priv.h>

/* Recorded for a peer that is proven to have lost data, whatever mark it has reached since. */
#define MARK_FORKED   UINT64_MAX
/* Datagrams can be lost. */
#define ANNOUNCEMENTS 3

bool rollback_cleared(const struct order_group *g)
{
	return !g->rollback.fence && !g->rollback.check.nonce;
}

uint64_t rollback_known(const struct order_group *g, uint64_t tag)
{
	for (uint32_t i = 0; i < g->rollback.known_n; i++) {
		if (g->rollback.known[i].tag == tag)
			return g->rollback.known[i].mark;
	}
	return 0;
}

/* The table has a slot for every other member, so a full one contains a former member. */
static struct wire_order_mark *slot_for(struct order_group *g, uint64_t tag)
{
	struct orollback *r = &g->rollback;
	struct wire_order_mark *former = NULL;

	for (uint32_t i = 0; i < r->known_n; i++) {
		if (r->known[i].tag == tag)
			return &r->known[i];
		if (!member_find(&g->members, r->known[i].tag))
			former = &r->known[i];
	}
	return r->known_n < ORDER_MEMBERS_MAX ? &r->known[r->known_n++] : former;
}

static void record_mark(struct order_group *g, uint64_t tag, uint64_t mark)
{
	struct wire_order_mark *slot = mark > rollback_known(g, tag) ? slot_for(g, tag) : NULL;

	if (!slot)
		return;
	*slot = (struct wire_order_mark){ .tag = tag, .mark = mark };
	g->rollback.dirty = true;
}

/* --- on disk --------------------------------------------------------------------- */

void rollback_durable(struct order_group *g, uint64_t seq)
{
	/* A group that is only rewritten for trimming must not catch up with a mark that it lost. */
	if (!rollback_cleared(g))
		return;
	g->rollback.mark = seq;
	g->rollback.announcements = ANNOUNCEMENTS;
}

void rollback_save(const struct order_group *g, struct wire_order_record *r)
{
	if (!MUTANT(order_marks_not_saved))
		r->marks = (struct wire_order_mark_list){ .v = g->rollback.known,
							  .n = g->rollback.known_n };
	r->commit = g->rollback.commit;
	r->has_commit = true;
	r->fence = (uint8_t)g->rollback.fence;
	r->has_fence = r->fence && !MUTANT(order_fence_not_saved);
}

void rollback_load(struct order_group *g, const struct wire_order_record *r, uint64_t seq)
{
	struct orollback *to = &g->rollback;
	struct wire_order_mark m;
	size_t pos = 0;

	to->mark = seq;
	if (!r->has_commit)
		return;
	to->commit = r->commit;
	to->fence = r->has_fence ? (enum order_fence)r->fence : ORDER_UNFENCED;
	to->known_n = 0;
	while (wire_order_mark_list_next(&r->marks, &pos, &m))
		to->known[to->known_n++] = m;
}

/* No message waits for this record. */
static void flush(struct order_group *g)
{
	uint64_t commit = g->commit < g->disk.written ? g->commit : g->disk.written;
	struct orollback *r = &g->rollback;

	if (g->disk.base_owed || g->disk.rewriting || g->o->read_only)
		return;
	if (commit > r->commit) {
		r->commit = commit;
		r->dirty = true;
	}
	if (r->dirty)
		r->dirty = !disk_marks(g);
}

/* --- messages -------------------------------------------------------------------- */

void rollback_fence(struct order_group *g, enum order_fence why)
{
	if (g->rollback.fence)
		return;
	g->o->stats.fenced++;
	g->rollback.fence = why;
	g->rollback.dirty = true;
	g->rollback.check.nonce = 0;
	g->elect.vote_to = 0;
	g->get.active = false;
	elect_follow(g, g->term, 0);
	flush(g);
}

void rollback_leader_forked(struct order_group *g)
{
	record_mark(g, g->leader, MARK_FORKED);
}

static void send_check(struct order_group *g, const struct env_peer *to, uint64_t tag,
		       struct wire_order_check m)
{
	m.head = order_head(g, tag);
	if (member_votes(g) && !g->rollback.fence) {
		m.last_index = g->log.last;
		m.last_term = olog_last_term(&g->log);
	}
	order_send(g->o, to, ENV_DGRAM, &wire_order_check_msg, &m);
}

static void compare_marks(struct order_group *g, const struct wire_order_head *h)
{
	if (h->has_mark)
		record_mark(g, h->from, h->mark);
	if (h->has_known && h->known > g->rollback.mark && !MUTANT(order_rollback_ignored))
		rollback_fence(g, ORDER_ROLLED_BACK);
}

static void responded(struct order_group *g, uint64_t tag)
{
	const struct order_member *m = member_find(&g->members, tag);
	struct ocheck *c = &g->rollback.check;

	if (m)
		c->pending &= ~(1U << (m - g->members.v));
	if (!c->pending)
		c->nonce = 0;
}

bool rollback_admit(struct order_group *g, const struct env_peer *from,
		    const struct wire_order_head *h)
{
	compare_marks(g, h);
	if (rollback_known(g, h->from) != MARK_FORKED)
		return rollback_cleared(g);
	send_check(g, from, h->from, (struct wire_order_check){ 0 });
	return false;
}

static bool reaches(const struct ocheck *c, uint64_t last_term, uint64_t last_index)
{
	return last_term > c->last_term ||
	       (last_term == c->last_term && last_index >= c->last_index);
}

void rollback_recv_check(struct order_group *g, const struct env_peer *from,
			 const struct wire_order_check *m)
{
	struct ocheck *c = &g->rollback.check;

	compare_marks(g, &m->head);
	if (m->request)
		send_check(g, from, m->head.from,
			   (struct wire_order_check){ .response = m->request });
	if (!c->nonce || m->response != c->nonce)
		return;
	if (reaches(c, m->last_term, m->last_index)) {
		c->last_term = m->last_term;
		c->last_index = m->last_index;
	}
	responded(g, m->head.from);
}

/*
 * Peers store marks lazily, so after a power cut they may have entries whose marks they lack. The
 * first election therefore goes to the most up-to-date log, unless that member fails to win in time.
 */
bool rollback_electable(const struct order_group *g, uint64_t last_term, uint64_t last_index)
{
	const struct ocheck *c = &g->rollback.check;

	return reaches(c, last_term, last_index) || MUTANT(order_restart_elects_any) ||
	       env_now(g->o->env) >= c->until_ns + g->o->cfg.check_ns;
}

/* --- time ------------------------------------------------------------------------ */

static void send_to_members(struct order_group *g, uint32_t bits)
{
	for (uint32_t i = 0; i < g->members.n; i++) {
		const struct order_member *m = &g->members.v[i];

		if (bits >> i & 1 && !xos_id_eq(&m->id, &g->o->self) && m->tag != g->leader)
			send_check(g, &(struct env_peer){ m->id, m->addr }, m->tag,
				   (struct wire_order_check){ .request = g->rollback.check.nonce });
	}
}

void rollback_open(struct order_group *g)
{
	struct orollback *r = &g->rollback;

	if (r->commit > g->log.last)
		r->commit = g->log.last;
	if (r->commit > g->commit)
		g->commit = r->commit;
	if (r->fence || MUTANT(order_restart_unchecked))
		return;
	r->check = (struct ocheck){ .nonce = env_random(g->o->env) | 1,
				    .pending = (1U << g->members.n) - 1,
				    .until_ns = env_now(g->o->env) + g->o->cfg.check_ns };
	responded(g, g->tag);
	send_to_members(g, r->check.pending);
}

/* A replica that is opened without its majority knows only this commit index. */
void rollback_close(struct order_group *g)
{
	if (!g->o->failed && !g->slot.dead && !g->slot.gone)
		flush(g);
}

void rollback_tick(struct order_group *g, uint64_t now)
{
	struct orollback *r = &g->rollback;

	if (r->check.nonce) {
		elect_deadline(g);
		if (now < r->check.until_ns || g->o->excused)
			send_to_members(g, r->check.pending);
		else
			r->check.nonce = 0;
		return;
	}
	if (g->o->ticks % g->o->cfg.election_ticks)
		return;
	flush(g);
	/* Raft has no messages between followers, and one may be the only witness of another. */
	if (r->announcements && g->role != ORDER_LEADER && !MUTANT(order_mark_unannounced)) {
		r->announcements--;
		send_to_members(g, UINT32_MAX);
	}
}
