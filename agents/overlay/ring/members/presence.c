// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Whether a member is up, down or retired. Its record follows its entry, unless this node's own queries
 * show otherwise. The member is then queried until both agree. That needs no quorum and no lease.
 */
#include <overlay/ring/members/members_priv.h>

/* A member that does not respond is suspect at first, and down after this time. */
#define SUSPECT_NS  (4 * ENV_SEC)
#define CHECK_TRIES 3

/* A member whose disk hangs cannot join again, so it counts as down although it responds. */
static enum presence without_arc(const struct member *m)
{
	return m && m->disk.stalled ? PRESENCE_DOWN : PRESENCE_JOINING;
}

static enum presence presence_of(const struct member *m)
{
	if (m->state == MEMBER_OWNER)
		return PRESENCE_UP;
	if (m->state == MEMBER_JOINING)
		return without_arc(m);
	return m->state == MEMBER_DOWN ? PRESENCE_DOWN : PRESENCE_RETIRED;
}

/* Apply evidence that dates from @since_ns. It does not undo a removal. */
static void conclude(struct ring *ring, struct member_record *r, enum presence to,
		     uint64_t since_ns)
{
	if (r->presence == PRESENCE_RETIRED ||
	    (to == PRESENCE_DOWN && presence_is_absent(r->presence)))
		return;
	r->suspect_ns = since_ns;
	member_record_set(ring, r, to == PRESENCE_DOWN ? PRESENCE_SUSPECT : to);
}

/* @m is about to become the entry of @r. It may be older than this node's last query. */
void member_presence_follow(struct ring *ring, struct member_record *r, const struct member *m)
{
	if (!r->silent || m->state == MEMBER_RETIRED)
		conclude(ring, r, presence_of(m), env_now(ring->env));
	ring->members->records.unsettled |= r->presence != presence_of(m);
}

/* Query @q has ended; @a is NULL unless the node that it was meant for has responded. */
void member_presence_queried(struct ring *ring, const struct member_query *q,
			     const struct wire_ring_describe_answer *a)
{
	struct member_record *r = member_record_find(ring, &q->peer.id);
	const struct member *m = members_by_id(ring, &q->peer.id);
	bool owner = a && a->has_member;

	if (owner)
		r = member_record_describe(ring, &q->peer, a->member.arc.class, a->member.machine,
					   a->member.rack);
	if (!r || (!owner && r->presence == PRESENCE_CONTACT))
		return;
	/* It has responded to another query in the meantime. */
	if (!a && !r->silent && r->queried_ns > q->started_ns)
		return;
	r->queried_ns = env_now(ring->env);
	r->silent = !a;
	if (owner)
		member_record_set(ring, r, PRESENCE_UP);
	else if (m && m->state == MEMBER_RETIRED)
		member_record_set(ring, r, PRESENCE_RETIRED);
	else
		conclude(ring, r, a ? without_arc(m) : PRESENCE_DOWN, q->started_ns);
}

void member_presence_own(struct ring *ring)
{
	struct member_record *r = member_record_find(ring, &ring->hard.id);

	if (r && ring->state == RING_OWNER)
		member_record_set(ring, r, PRESENCE_UP);
	else if (r)
		member_record_set(ring, r,
				  members_has_left(ring) ? PRESENCE_RETIRED : PRESENCE_JOINING);
}

/* @owner has responded. A machine that was reinstalled has a new identity at its old address. */
void members_retire_predecessors(struct ring *ring, const struct wire_ring_peer *owner)
{
	const struct member_records *t = &ring->members->records;

	for (uint32_t i = 0; i < t->n; i++) {
		const struct member_record *r = t->by_id[i];

		if (r->presence < PRESENCE_RETIRED && xos_addr_eq(&r->peer.addr, &owner->addr) &&
		    !xos_id_eq(&r->peer.id, &owner->id))
			members_retire(ring, &r->peer.id);
	}
}

/* Hearsay never overrides what this node knows of a member that runs. */
void members_learn(struct ring *ring, const struct wire_roster_entry *e)
{
	const struct member_record *r = members_record(ring, &e->id);

	if (xos_id_eq(&e->id, &ring->hard.id))
		return;
	if (!r || r->presence == PRESENCE_CONTACT)
		member_record_import(ring, e);
	else if (e->retired && presence_is_absent(r->presence))
		members_retire(ring, &e->id);
}

/* Could a query change the presence of @r, whose entry is @m or NULL? */
static bool is_doubtful(const struct member_record *r, const struct member *m)
{
	if (r->presence == PRESENCE_RETIRED)
		return m && m->state == MEMBER_OWNER;
	if (!presence_is_absent(r->presence))
		return m ? presence_of(m) != r->presence : r->presence == PRESENCE_JOINING;
	return m ? presence_of(m) != PRESENCE_DOWN : r->heard_ns > r->queried_ns;
}

/* An owner that runs soon has an entry, also after a restart of the whole grid. */
static bool entries_have_arrived(const struct ring *ring)
{
	const struct ring_members *s = ring->members;

	return !s->pull.active && s->table.n < s->table.max &&
	       env_now(ring->env) - s->table.grown_ns >= ring->cfg.stabilize_ns;
}

/* Draw the conclusions that depend on time. Return: the next member to query, or NULL. */
const struct member_record *member_presence_review(struct ring *ring)
{
	struct member_records *t = &ring->members->records;
	const struct member_record *next = NULL;
	uint64_t now = env_now(ring->env);

	member_presence_own(ring);
	if (!t->unsettled)
		return NULL;
	t->unsettled = false;
	for (uint32_t i = 0; i < t->n; i++) {
		struct member_record *r = t->by_id[i];
		const struct member *m = members_by_id(ring, &r->peer.id);

		if (r->presence == PRESENCE_CONTACT || xos_id_eq(&r->peer.id, &ring->hard.id))
			continue;
		if (r->presence == PRESENCE_UP && !m && entries_have_arrived(ring))
			conclude(ring, r, PRESENCE_DOWN, now);
		if (r->presence == PRESENCE_SUSPECT && now - r->suspect_ns >= SUSPECT_NS)
			member_record_set(ring, r, PRESENCE_DOWN);
		/* The table may have lacked the entry when the member was removed. */
		if (r->presence == PRESENCE_RETIRED && m && m->state == MEMBER_DOWN)
			members_retire(ring, &r->peer.id);
		else if (is_doubtful(r, m) && !xos_addr_eq(&r->peer.addr, &ring->cfg.addr) &&
			 (!next || r->queried_ns < next->queried_ns))
			next = r;
		t->unsettled |= next || r->presence == PRESENCE_SUSPECT ||
				(r->presence == PRESENCE_UP && !m);
	}
	return next;
}

/* After a partition many members return at once, so the next one does not wait for a round. */
static void checked(struct member_query *q, const struct wire_ring_describe_answer *a)
{
	struct ring *ring = q->call.ring;

	if (a && members_changes(ring) != ring->members->records.checked_changes)
		member_presence_tick(ring);
}

void member_presence_tick(struct ring *ring)
{
	const struct member_record *r = member_presence_review(ring);
	struct member_records *t = &ring->members->records;

	if (!r || t->check.call.active)
		return;
	t->checked_changes = t->changes;
	t->check = (struct member_query){
		.peer = r->peer, .request.has_members = true, .tries = CHECK_TRIES, .done = checked
	};
	member_query_start(ring, &t->check);
}
