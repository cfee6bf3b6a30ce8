// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A snapshot for a member whose next entry the leader does not have any more, or whose
 * state is wrong: chunk by chunk, each acknowledged when it is durable.
 */
#include <errno.h>

#include <common/base/crc32c.h>
#include <vnode/order/order_priv.h>
#include <vnode/order/replay.h>

/* No log gets this long. Later indexes must stay below ORDER_KEY, as they identify sessions. */
#define INSTALL_INDEX_MAX (ORDER_KEY / 2)

/* --- the leader ------------------------------------------------------------------ */

/**
 * struct sending - chunks that go to a member
 * @g: group
 * @p: the member
 * @to: where it is
 * @m: the message
 * @end: the first one that does not go yet
 * @stopped: the connection takes no more
 */
struct sending {
	struct order_group *g;
	struct oprogress *p;
	struct env_peer to;
	struct wire_order_install m;
	uint32_t end;
	bool stopped;
};

static bool send_chunk(void *ctx, struct bytes key, struct bytes value)
{
	struct sending *s = ctx;
	struct oprogress *p = s->p;
	struct order *o = s->g->o;
	struct wire_order_chunk c;

	if (wire_order_chunk_decode(value, &c) || c.snapshot != p->snapshot ||
	    c.number != p->chunk_next)
		return false;
	s->m.number = p->chunk_next;
	s->m.chunk = value;
	s->stopped = !order_send(o, &s->to, ENV_STREAM, &wire_order_install_msg, &s->m);
	if (s->stopped)
		return false;
	o->stats.chunks++;
	p->sent_ns = env_now(o->env);
	return ++p->chunk_next < s->end;
}

void install_send(struct order_group *g, struct oprogress *p, const struct order_member *to)
{
	struct wire_order_member v[ORDER_MEMBERS_MAX];
	struct sending s = { .g = g, .p = p, .to = { to->id, to->addr } };

	/* Chunks of a snapshot that is not in force may still go. */
	if (!g->snap.id || g->snaps.told != g->snap.id || g->install.diverged)
		return;
	if (p->snapshot != g->snap.id) {
		p->snapshot = g->snap.id;
		p->chunk_next = 0;
		p->chunk_acked = 0;
	}
	s.end = p->chunk_acked + g->o->cfg.chunks_inflight;
	s.end = s.end < g->snap.chunks ? s.end : g->snap.chunks;
	if (p->chunk_next >= s.end)
		return;
	s.m = (struct wire_order_install){ .head = order_head(g, to->tag),
					   .chunks = g->snap.chunks,
					   .crc = g->snap.crc };
	snap_to_wire(&g->snap, v, &s.m.base);
	if (snap_scan(g, p->chunk_next, send_chunk, &s) || (p->chunk_next < s.end && !s.stopped))
		order_group_damaged(g, "a chunk of its snapshot is damaged");
}

void install_recv_answer(struct order_group *g, const struct wire_order_install_answer *m)
{
	struct oprogress *p = progress_of(g, m->head.from);

	if (m->head.term > g->term) {
		elect_follow(g, m->head.term, 0);
		return;
	}
	if (!p || g->role != ORDER_LEADER || m->head.term < g->term)
		return;
	p->heard_ns = env_now(g->o->env);
	order_touch(g);
	if (p->send != OSEND_SNAPSHOT || p->snapshot != m->snapshot || m->snapshot != g->snap.id)
		return;
	if (m->done) {
		replicate_match(g, p, g->snap.index);
		replicate_probe(p, g->snap.index + 1);
		return;
	}
	if (m->next > p->chunk_acked)
		p->sent_ns = p->heard_ns;
	/* Less than before: it was restarted. */
	if (m->next < p->chunk_acked)
		p->chunk_next = m->next;
	p->chunk_acked = m->next < g->snap.chunks ? m->next : g->snap.chunks;
	if (p->chunk_next < p->chunk_acked)
		p->chunk_next = p->chunk_acked;
}

void rebuild_recv(struct order_group *g, const struct wire_order_rebuild *m)
{
	struct oprogress *p = progress_of(g, m->head.from);

	if (!p || g->role != ORDER_LEADER || m->head.term != g->term)
		return;
	p->diverged_until_ns = env_now(g->o->env) + 4 * order_election_ns(g);
	if (g->install.diverged)
		return;
	if (g->snap.index < m->index) {
		snap_ask(g);
		return;
	}
	p->rebuild_until_ns = env_now(g->o->env) + order_election_ns(g);
	if (p->send == OSEND_SNAPSHOT)
		return;
	p->send = OSEND_SNAPSHOT;
	p->snapshot = 0;
	order_touch(g);
}

/* --- the follower ---------------------------------------------------------------- */

void order_rebuild(struct order_group *g)
{
	if (!g->open || g->snaps.restoring || MUTANT(order_never_rebuilt))
		return;
	g->install.diverged = true;
	snap_give_up(g);
}

bool order_rebuild_cancel(struct order_group *g)
{
	bool arriving = g->get.active && g->get.synced != g->install.seen;

	g->install.seen = g->get.synced;
	if (arriving)
		return false;
	g->install.diverged = false;
	order_touch(g);
	return true;
}

/* What is applied never goes back, and a snapshot replaces only an older one. */
static uint64_t rebuild_index(const struct order_group *g)
{
	return g->applied.index > g->snap.index ? g->applied.index : g->snap.index + 1;
}

void rebuild_tick(struct order_group *g, uint64_t now)
{
	struct wire_order_rebuild m;

	if (!g->install.diverged || !g->leader)
		return;
	if (g->role == ORDER_LEADER) {
		if (now - g->lead.since_ns >= order_election_ns(g))
			order_transfer(g, 0);
		return;
	}
	m = (struct wire_order_rebuild){ .head = order_head(g, g->leader),
					 .index = rebuild_index(g) };
	order_send(g->o, &(struct env_peer){ g->elect.leader_id, g->elect.leader_addr }, ENV_DGRAM,
		   &wire_order_rebuild_msg, &m);
}

static void get_begin(struct order_group *g, const struct wire_order_install *m)
{
	struct omake *k = &g->get;

	/* Writes of an aborted transfer may still be in flight, even for the same snapshot. */
	g->install.gen++;
	*k = (struct omake){ .active = true };
	if (snap_from_wire(&m->base, &k->s) || !k->s.members.n || !k->s.id || !m->chunks ||
	    k->s.index > INSTALL_INDEX_MAX) {
		k->active = false;
		g->o->stats.strange++;
		return;
	}
	k->s.chunks = m->chunks;
	g->install.crc = m->crc;
	g->snaps.janitor = true;
}

static bool chunk_good(struct order_group *g, const struct wire_order_install *m)
{
	struct wire_order_chunk c;

	if (!wire_order_chunk_decode(m->chunk, &c) && c.snapshot == m->base.snapshot &&
	    c.number == m->number)
		return true;
	g->o->stats.bad_chunks++;
	return false;
}

/* Are all entries up to there here already? Then they are committed. */
static bool has_entries(struct order_group *g, const struct wire_order_base *b)
{
	uint64_t term;

	if (b->index <= g->commit)
		return true;
	if (!olog_term(&g->log, b->index, &term) || term != b->term)
		return false;
	if (g->follow.matched < b->index)
		g->follow.matched = b->index;
	g->commit = b->index;
	return true;
}

static bool needless(struct order_group *g, const struct wire_order_base *b)
{
	return has_entries(g, b) && !(g->install.diverged && b->index >= rebuild_index(g));
}

void install_recv(struct order_group *g, const struct env_peer *from,
		  const struct wire_order_install *m)
{
	struct omake *k = &g->get;

	if (elect_rival(g, &m->head))
		return;
	if (!elect_hear_leader(g, from, &m->head)) {
		struct wire_order_install_answer a = { .head = order_head(g, m->head.from) };

		order_send(g->o, from, ENV_STREAM, &wire_order_install_answer_msg, &a);
		return;
	}
	order_touch(g);
	if (needless(g, &m->base)) {
		if (g->follow.matched < g->commit)
			g->follow.matched = g->commit;
		g->follow.ack_owed = true;
		return;
	}
	if (!k->active || k->s.id != m->base.snapshot)
		get_begin(g, m);
	g->install.owed = true;
	if (!k->active || m->number != k->synced + k->pending || !chunk_good(g, m))
		return;
	if (snap_submit(g, OWRITE_GET, k->s.id, m->number, m->chunk))
		return;
	k->s.crc = crc32c(k->s.crc, m->chunk.data, m->chunk.len);
	k->pending++;
}

static void get_meta(struct order_group *g)
{
	struct wire_order_member v[ORDER_MEMBERS_MAX];
	struct wire_order_snapshot m = { .chunks = g->get.s.chunks, .crc = g->get.s.crc };
	struct buf *b = &g->o->chunk;

	if (g->get.s.crc != g->install.crc) {
		g->o->stats.bad_chunks++;
		g->get.active = false;
		return;
	}
	snap_to_wire(&g->get.s, v, &m.base);
	b->len = 0;
	xassert(!wire_order_snapshot_encode(&m, b));
	g->get.meta =
		!snap_submit(g, OWRITE_GET_META, g->get.s.id, ORDER_META_NUMBER, buf_bytes(b));
}

/* The log begins anew behind the snapshot. */
static void log_replace(struct order_group *g, const struct osnap *s)
{
	olog_reset(&g->log, s->index, s->term);
	g->disk.gen++;
	g->disk.written = s->index;
	/* Nothing of the log is durable before the record that says so. */
	g->disk.stable = 0;
	g->commit = s->index;
	g->follow.matched = s->index;
	members_set(g, &s->members, s->index);
}

static void install(struct order_group *g)
{
	const struct osnap *s = &g->get.s;
	struct wire_order_base b = { .index = s->index, .term = s->term };
	/* Who is rebuilt may have acknowledged entries behind the snapshot: those stay. */
	bool fresh = !has_entries(g, &b);

	g->get.active = false;
	if (needless(g, &b)) {
		g->follow.ack_owed = true;
		return;
	}
	g->snaps.old = g->snap;
	g->snap = *s;
	g->snaps.foreign = true;
	g->install.diverged = false;
	if (fresh)
		log_replace(g, s);
	g->o->stats.installed++;
	disk_base(g, fresh);
	snap_restore_start(g);
}

void install_written(struct order_group *g, const struct owrite *w)
{
	struct omake *k = &g->get;

	if (!k->active || w->get_gen != g->install.gen)
		return;
	order_touch(g);
	if (w->kind == OWRITE_GET_META) {
		install(g);
		return;
	}
	k->pending--;
	k->synced++;
	g->install.owed = true;
}

static bool installable(struct order_group *g)
{
	struct env_peer leader = { g->elect.leader_id, g->elect.leader_addr };
	struct wire_order_chunk c;
	struct bytes stored;

	if (!g->service->installable || g->get.s.chunks != 1)
		return true;
	if (!snap_read_chunk(g, g->get.s.id, 0, &stored, &c))
		return g->service->installable(g->ctx, g->get.s.index, c.data, &leader);
	g->o->stats.bad_chunks++;
	g->get.active = false;
	return false;
}

void install_run(struct order_group *g)
{
	struct wire_order_install_answer m = { .snapshot = g->get.s.id, .next = g->get.synced };

	if (g->get.active && g->get.synced == g->get.s.chunks && !g->get.meta && installable(g))
		get_meta(g);
	if (!g->install.owed || !g->leader || g->role == ORDER_LEADER)
		return;
	g->install.owed = false;
	m.head = order_head(g, g->leader);
	m.done = !g->get.active && g->snaps.told == m.snapshot;
	if (m.snapshot && (g->get.active || m.done))
		order_send(g->o, &(struct env_peer){ g->elect.leader_id, g->elect.leader_addr },
			   ENV_STREAM, &wire_order_install_answer_msg, &m);
}
