// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Who leads. Before a member stands for election it asks the others whether
 * they would vote for it (pre-vote), which they do only when they hear no
 * leader themselves; so a member that was cut off disturbs nobody. A leader
 * that hears no majority steps down (check-quorum). A vote, the own one
 * included, counts when it is durable.
 */
#include <vnode/order/order_priv.h>
#include <vnode/order/replay.h>

#define TO(role) (1u << ORDER_##role)

/* The roles that may follow each one. The target of a leadership transfer skips the pre-vote. */
static const uint32_t successors[] = {
	[ORDER_FOLLOWER] = TO(FOLLOWER) | TO(ASKING) | TO(CANDIDATE),
	[ORDER_ASKING] = TO(FOLLOWER) | TO(ASKING) | TO(CANDIDATE),
	[ORDER_CANDIDATE] = TO(FOLLOWER) | TO(ASKING) | TO(CANDIDATE) | TO(LEADER),
	[ORDER_LEADER] = TO(FOLLOWER),
};

void elect_set_role(struct order_group *g, enum order_role role)
{
	xassert(successors[g->role] & (1u << role));
	g->role = role;
}

void elect_deadline(struct order_group *g)
{
	uint64_t t = order_election_ns(g);

	g->elect.deadline_ns = env_now(g->o->env) + t + env_random_below(g->o->env, t);
	if (g->o->avoids)
		g->elect.deadline_ns += 3 * t;
	if (g->leader)
		g->elect.deadline_ns += g->timing.grace_ns;
}

void elect_notify(struct order_group *g)
{
	if (g->open && g->service->role)
		g->service->role(g->ctx, g->role, g->term, g->leader);
}

bool elect_leader_lives(const struct order_group *g)
{
	if (g->role == ORDER_LEADER)
		return true;
	return g->leader && !g->elect.suspected &&
	       env_now(g->o->env) - g->elect.contact_ns < order_silence_ns(g);
}

static void lead_end(struct order_group *g)
{
	if (g->role != ORDER_LEADER)
		return;
	g->o->stats.stepped_down++;
	g->lead.transfer = 0;
	g->beat.round_want = false;
	g->outage.isolated_ns = 0;
	memset(g->beat.remote, 0, sizeof(g->beat.remote));
	ops_abort(g, false, ORDER_UNKNOWN);
}

void elect_follow(struct order_group *g, uint64_t term, uint64_t leader)
{
	enum order_role was = g->role;
	uint64_t before = g->leader;

	xassert(term >= g->term);
	lead_end(g);
	elect_set_role(g, ORDER_FOLLOWER);
	if (leader != g->leader || term > g->term)
		read_abort(g);
	if (term > g->term) {
		g->term = term;
		g->vote = 0;
		g->disk.hard_dirty = true;
		g->elect.vote_to = 0;
		g->follow.matched = 0;
		g->follow.acked = 0;
		g->follow.refuse_owed = false;
		g->follow.ack_owed = false;
	}
	g->leader = leader;
	elect_deadline(g);
	order_touch(g);
	if (was != ORDER_FOLLOWER || before != leader)
		elect_notify(g);
}

/* --- standing for election ------------------------------------------------------- */

static bool up_to_date(const struct order_group *g, const struct wire_order_vote *m)
{
	uint64_t term = olog_last_term(&g->log);

	if (MUTANT(order_vote_for_stale_log))
		return true;
	if (!rollback_electable(g, m->last_term, m->last_index))
		return false;
	return m->last_term > term || (m->last_term == term && m->last_index >= g->log.last);
}

static void ask_votes(struct order_group *g, bool pre)
{
	struct wire_order_vote m = {
		.last_index = g->log.last,
		.last_term = olog_last_term(&g->log),
		.pre = pre,
		.force = g->elect.force,
	};

	for (uint32_t i = 0; i < g->members.n; i++) {
		const struct order_member *to = &g->members.v[i];

		if (to->tag == g->tag || !(to->roles & (ORDER_VOTER | ORDER_OUTGOING)) ||
		    g->progress[i].vote)
			continue;
		m.head = order_head(g, to->tag);
		m.head.term = g->term + pre;
		order_send(g->o, &(struct env_peer){ to->id, to->addr }, ENV_DGRAM,
			   &wire_order_vote_msg, &m);
	}
}

static void lead_begin(struct order_group *g)
{
	uint64_t now = env_now(g->o->env);

	xassert(g->role == ORDER_CANDIDATE && g->vote == g->tag);
	/* Without room for its first entry a leader could never commit anything. */
	if (!olog_room(&g->log, 0, 0, 0)) {
		elect_follow(g, g->term, 0);
		return;
	}
	g->o->stats.won++;
	elect_set_role(g, ORDER_LEADER);
	g->leader = g->tag;
	g->elect.leader_id = g->o->self;
	g->elect.suspected = false;
	g->lead.since_ns = now;
	g->lead.transfer = 0;
	g->uncommitted = 0;
	g->beat.round_done = g->beat.round;
	g->elect.force = false;
	g->elect.blocking = false;
	g->get.active = false;
	memset(g->beat.remote, 0, sizeof(g->beat.remote));
	replicate_reset(g);
	order_append_own(g, WIRE_ORDER_KIND_NOOP, &(struct order_request){});
	g->lead.term_index = g->log.last;
	g->beat.now = true;
	read_abort(g);
	order_touch(g);
	elect_notify(g);
}

static bool may_stand(struct order_group *g);

static void count_votes(struct order_group *g)
{
	uint32_t yes = 0, no = 0;

	for (uint32_t i = 0; i < g->members.n; i++) {
		yes |= (uint32_t)(g->progress[i].vote == 1) << i;
		no |= (uint32_t)(g->progress[i].vote == 2) << i;
	}
	if (members_quorum(&g->members, yes)) {
		if (g->role != ORDER_ASKING)
			lead_begin(g);
		else if (!may_stand(g)) /* The disk may have filled during the pre-vote. */
			elect_follow(g, g->term, 0);
		else if (!outage_delays_election(g))
			elect_start(g, false);
	} else if (members_quorum(&g->members, no)) {
		elect_follow(g, g->term, 0);
	}
}

static void own_vote(struct order_group *g)
{
	struct oprogress *p = progress_of(g, g->tag);

	if (p)
		p->vote = 1;
	count_votes(g);
}

/*
 * A voter that leaves has to stand as well until its removal is committed: it
 * may be the only one with the entry, and then nobody else can win (Ongaro,
 * 2014, section 4.2.2). So does a learner in the case of blocks_candidate().
 */
static bool may_stand(struct order_group *g)
{
	const struct order_member *was;
	struct order_members before;

	if (g->o->read_only || !rollback_cleared(g) ||
	    !rollback_electable(g, olog_last_term(&g->log), g->log.last))
		return false;
	if (member_votes(g) || (g->elect.blocking && member_self(g)))
		return true;
	if (g->members_index <= g->commit || MUTANT(order_leaver_never_stands))
		return false;
	members_before(g, g->members_index, &before);
	was = member_find(&before, g->tag);
	return was && was->roles & (ORDER_VOTER | ORDER_OUTGOING);
}

void elect_start(struct order_group *g, bool pre)
{
	uint64_t before = g->leader;

	xassert(may_stand(g) && g->role != ORDER_LEADER);
	if (MUTANT(order_no_pre_vote))
		pre = false;
	for (uint32_t i = 0; i < g->members.n; i++) {
		g->progress[i].vote = 0;
		g->progress[i].clock = (struct oclock_report){ .replied = false };
	}
	g->leader = 0;
	elect_deadline(g);
	order_touch(g);
	if (before)
		read_abort(g);
	if (pre) {
		elect_set_role(g, ORDER_ASKING);
		ask_votes(g, true);
		own_vote(g);
		return;
	}
	g->o->stats.campaigns++;
	elect_set_role(g, ORDER_CANDIDATE);
	g->elect.asked = false;
	g->term++;
	g->vote = g->tag;
	g->elect.vote_to = 0;
	g->follow.matched = 0;
	g->follow.acked = 0;
	g->follow.ack_owed = false;
	g->follow.refuse_owed = false;
	g->disk.hard_dirty = true;
	if (MUTANT(order_vote_before_durable))
		elect_durable(g);
	elect_notify(g);
}

void elect_durable(struct order_group *g)
{
	struct wire_order_vote_answer m = { .granted = true, .has_wall_ns = true };

	if (g->role == ORDER_CANDIDATE && !g->elect.asked) {
		g->elect.asked = true;
		ask_votes(g, false);
		own_vote(g);
	}
	if (!g->elect.vote_to)
		return;
	xassert(g->vote == g->elect.vote_to);
	m.head = order_head(g, g->elect.vote_to);
	m.wall_ns = env_wall(g->o->env);
	order_send(g->o, &g->elect.vote_peer, ENV_DGRAM, &wire_order_vote_answer_msg, &m);
	g->elect.vote_to = 0;
}

/* --- voting ---------------------------------------------------------------------- */

static void answer(struct order_group *g, const struct env_peer *from,
		   const struct wire_order_vote *q, bool granted, uint64_t term)
{
	struct wire_order_vote_answer m = {
		.head = order_head(g, q->head.from),
		.pre = q->pre,
		.granted = granted,
	};

	m.head.term = term;
	order_send(g->o, from, ENV_DGRAM, &wire_order_vote_answer_msg, &m);
}

/*
 * Does this log have uncommitted entries of a later term in place of the candidate's last ones?
 * Those may include the promotion of this learner. The candidate then needs a vote that it never
 * gets, and its own log can be too new for it to vote for any other voter.
 */
static bool blocks_candidate(const struct order_group *g, const struct wire_order_vote *m)
{
	uint64_t term;

	if (m->last_index <= g->commit || m->last_term >= olog_last_term(&g->log))
		return false;
	return !olog_term(&g->log, m->last_index, &term) || term != m->last_term;
}

static void recv_pre_vote(struct order_group *g, const struct env_peer *from,
			  const struct wire_order_vote *m)
{
	bool granted = m->head.term > g->term && up_to_date(g, m) && !elect_leader_lives(g);

	g->outage.pre_vote_ns = env_now(g->o->env);
	if (!elect_leader_lives(g) && blocks_candidate(g, m))
		g->elect.blocking = true;
	answer(g, from, m, granted, granted ? m->head.term : g->term);
}

void elect_recv_vote(struct order_group *g, const struct env_peer *from,
		     const struct wire_order_vote *m)
{
	if (m->pre) {
		recv_pre_vote(g, from, m);
		return;
	}
	if (m->head.term > g->term) {
		/* Whoever hears a leader does not help to replace it. */
		if (elect_leader_lives(g) && !m->force && !MUTANT(order_no_pre_vote))
			return;
		elect_follow(g, m->head.term, 0);
	}
	if (m->head.term < g->term ||
	    (g->vote && g->vote != m->head.from && !MUTANT(order_votes_twice)) || g->leader ||
	    !up_to_date(g, m)) {
		answer(g, from, m, false, g->term);
		return;
	}
	if (!g->vote)
		g->disk.hard_dirty = true;
	g->vote = m->head.from;
	g->elect.vote_to = m->head.from;
	g->elect.vote_peer = *from;
	elect_deadline(g);
	if (MUTANT(order_vote_before_durable) || (!g->disk.hard_dirty && !g->disk.hard_pending))
		elect_durable(g);
	order_touch(g);
}

void elect_recv_vote_answer(struct order_group *g, const struct wire_order_vote_answer *m)
{
	struct oprogress *p = progress_of(g, m->head.from);

	if (!m->granted && m->head.term > g->term) {
		elect_follow(g, m->head.term, 0);
		return;
	}
	if (!p || g->role != (m->pre ? ORDER_ASKING : ORDER_CANDIDATE))
		return;
	if (m->granted && m->head.term != g->term + m->pre)
		return;
	p->vote = m->granted ? 1 : 2;
	if (m->granted && !m->pre)
		oclock_report(g, p->tag, m->wall_ns);
	count_votes(g);
}

bool elect_rival(struct order_group *g, const struct wire_order_head *h)
{
	bool rival = g->role == ORDER_LEADER && h->term == g->term;

	g->o->stats.second_leader += rival;
	return rival;
}

bool elect_hear_leader(struct order_group *g, const struct env_peer *from,
		       const struct wire_order_head *h)
{
	if (h->term < g->term)
		return false;
	/* The caller has checked elect_rival(). */
	xassert(h->term > g->term || g->role != ORDER_LEADER);
	g->elect.leader_id = from->id;
	g->elect.leader_addr = from->addr;
	if (h->term > g->term || g->role != ORDER_FOLLOWER || g->leader != h->from)
		elect_follow(g, h->term, h->from);
	g->elect.suspected = false;
	g->elect.blocking = false;
	g->elect.contact_ns = env_now(g->o->env);
	elect_deadline(g);
	return true;
}

/* --- the passing of time --------------------------------------------------------- */

static void check_quorum(struct order_group *g, uint64_t now)
{
	uint64_t patience = 2 * order_silence_ns(g);
	uint32_t heard = 0;

	if (now - g->lead.since_ns < patience || MUTANT(order_no_check_quorum))
		return;
	for (uint32_t i = 0; i < g->members.n; i++) {
		bool self = g->members.v[i].tag == g->tag;

		heard |= (uint32_t)(self || now - g->progress[i].heard_ns < patience) << i;
	}
	if (members_quorum(&g->members, heard)) {
		g->outage.isolated_ns = 0;
		return;
	}
	if (outage_keeps_leader(g, now))
		return;
	g->o->stats.quorum_lost++;
	elect_follow(g, g->term, 0);
}

/*
 * A leader that cannot write would stop its group, because its heartbeats prevent an election.
 * The target may be read-only too, so each attempt picks one at random. Of two members the other
 * one would need a vote that this one cannot store.
 */
static void offer_leadership(struct order_group *g)
{
	if (g->members.n > 2 && !g->lead.transfer)
		order_transfer(g, g->members.v[env_random_below(g->o->env, g->members.n)].tag);
}

void elect_tick(struct order_group *g, uint64_t now)
{
	if (g->role == ORDER_LEADER) {
		check_quorum(g, now);
		if (g->role == ORDER_LEADER && g->lead.transfer && now >= g->lead.transfer_until_ns)
			g->lead.transfer = 0;
		if (g->o->read_only)
			offer_leadership(g);
		return;
	}
	if (now < g->elect.deadline_ns) {
		/* Who has not answered may not have been asked: datagrams get lost. */
		if (g->role == ORDER_ASKING || (g->role == ORDER_CANDIDATE && g->elect.asked))
			ask_votes(g, g->role == ORDER_ASKING);
		return;
	}
	if (g->leader)
		g->outage = (struct ooutage){ .timeout_ns = g->elect.deadline_ns, .term = g->term };
	if (may_stand(g)) {
		g->elect.force = false;
		elect_start(g, true);
		return;
	}
	if (g->leader)
		elect_follow(g, g->term, 0);
	elect_deadline(g);
}

/* --- handing over ---------------------------------------------------------------- */

static const struct oprogress *transfer_target(struct order_group *g, uint64_t tag)
{
	uint64_t now = env_now(g->o->env), patience = 2 * order_election_ns(g);
	const struct oprogress *self = progress_of(g, g->tag), *best = NULL;
	uint32_t from = self ? (uint32_t)(self - g->progress) : 0;

	for (uint32_t i = 0; i < g->members.n; i++) {
		uint32_t at = (from + i) % g->members.n;
		const struct oprogress *p = &g->progress[at];

		if (p->tag == g->tag || !(g->members.v[at].roles & ORDER_VOTER) ||
		    (tag ? p->tag != tag : now - p->heard_ns >= patience))
			continue;
		/* Diverged replicas would pass the leadership round until the log is full. */
		if (g->install.diverged &&
		    (now < p->diverged_until_ns || p->send == OSEND_SNAPSHOT) &&
		    !MUTANT(order_diverged_rotate))
			continue;
		if (!best || p->match > best->match)
			best = p;
	}
	return best;
}

bool order_rebuild_stuck(struct order_group *g)
{
	return g->role == ORDER_LEADER && g->install.diverged && !transfer_target(g, 0);
}

enum order_status order_transfer(struct order_group *g, uint64_t tag)
{
	const struct oprogress *best = transfer_target(g, tag);

	if (g->role != ORDER_LEADER)
		return ORDER_NOT_LEADER;
	if (g->lead.transfer)
		return ORDER_CHANGING;
	if (!best)
		return ORDER_BAD;
	g->lead.transfer = best->tag;
	g->lead.transfer_told = false;
	g->lead.transfer_until_ns = env_now(g->o->env) + 2 * order_election_ns(g);
	order_touch(g);
	return ORDER_OK;
}

void elect_transfer(struct order_group *g)
{
	const struct oprogress *p = g->lead.transfer ? progress_of(g, g->lead.transfer) : NULL;
	const struct order_member *to;
	struct wire_order_lead m;

	if (!p || g->lead.transfer_told ||
	    p->match < (g->o->read_only ? g->disk.written : g->log.last))
		return;
	to = member_find(&g->members, g->lead.transfer);
	m.head = order_head(g, to->tag);
	order_send(g->o, &(struct env_peer){ to->id, to->addr }, ENV_STREAM, &wire_order_lead_msg,
		   &m);
	g->lead.transfer_told = true;
	g->o->stats.transfers++;
}

void elect_recv_lead(struct order_group *g, const struct wire_order_lead *m)
{
	if (m->head.term != g->term || g->role == ORDER_LEADER || !may_stand(g))
		return;
	g->elect.force = true;
	elect_start(g, false);
}

void order_suspect(struct order *o, const struct xos_id *id, bool suspected)
{
	for (uint32_t i = 0; i < o->group_n; i++) {
		struct order_group *g = &o->group[i];
		uint64_t soon;

		if (!g->open || !g->leader || g->role == ORDER_LEADER || g->timing.grace_ns ||
		    !xos_id_eq(&g->elect.leader_id, id) || g->elect.suspected == suspected)
			continue;
		g->elect.suspected = suspected;
		/* Not all at once, or they take each other's votes. */
		soon = env_now(o->env) + env_random_below(o->env, order_election_ns(g) / 2);
		if (!suspected)
			elect_deadline(g);
		else if (soon < g->elect.deadline_ns && !o->avoids)
			g->elect.deadline_ns = soon;
	}
}
