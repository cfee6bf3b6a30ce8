// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Where new versions of entries come from. A node publishes its own entry, and corrects what others
 * have written about it. They write only what it cannot: that it is down or removed, and a first
 * entry if they have none.
 */
#include <overlay/ring/members/members_priv.h>

#include <common/base/minmax.h>

/* Times the number of members: the pause between two minor updates, so a grid makes at most 50/s. */
#define MINOR_EACH_NS  (20 * ENV_MS)
/* After a major update, the lease and the catching up are awaited this long, to publish them together. */
#define SETTLE_NS      (5 * ENV_SEC)
/* A smaller change of the size is not published. */
#define SIZE_STEP_MIN  32
#define USED_STEP_MIN  (1024 * 1024UL)
#define MISSED_NS      (10 * ENV_SEC)
#define DOWN_KEEP_S    (7 * 86400ULL)
#define RETIRED_KEEP_S 86400ULL
/* The permitted offset between two wall clocks. */
#define SKEW_S	       300

static bool major_change(const struct member *m, const struct wire_ring_member *w)
{
	return m->state != MEMBER_OWNER || m->class != w->arc.class || m->epoch != w->arc.epoch ||
	       m->level != w->level || m->custody != w->custody || m->disk.full != w->full ||
	       m->disk.stalled != w->stalled || !xos_addr_eq(&m->peer.addr, &w->peer.addr) ||
	       !bytes_eq(member_bytes(m, MEMBER_MACHINE), w->machine) ||
	       !bytes_eq(member_bytes(m, MEMBER_RACK), w->rack) ||
	       !bytes_eq(member_bytes(m, MEMBER_SITE), w->site);
}

static uint64_t distance(uint64_t a, uint64_t b)
{
	return max_u64(a, b) - min_u64(a, b);
}

static bool minor_change(const struct member *m, const struct wire_ring_member *w)
{
	uint64_t size = w->has_size ? w->size : w->items;

	return m->leased != w->leased || m->claiming != w->claiming || m->behind != w->behind ||
	       distance(size, m->size) > m->size / 8 + SIZE_STEP_MIN ||
	       distance(w->capacity, m->disk.capacity) > m->disk.capacity / 16 ||
	       distance(w->used, m->disk.used) >
		       min_u64(m->disk.capacity / 16, m->disk.used / 8 + USED_STEP_MIN) ||
	       !bytes_eq(member_bytes(m, MEMBER_START), w->arc.start) ||
	       !bytes_eq(member_bytes(m, MEMBER_END), w->arc.end);
}

static void state_set(struct ring *ring, const struct member *m, enum member_state state)
{
	struct wire_members_entry e = member_entry(m);

	/* A member without an arc reports its level too. */
	if (state == MEMBER_JOINING)
		e.member.level = level_reported(ring);
	if (m->state == state && m->level == e.member.level)
		return;
	e.version++;
	e.state = state;
	e.expires = 0;
	if (state >= MEMBER_DOWN)
		e.expires = ring_time_us(ring) / 1000000 +
			    (state == MEMBER_DOWN ? DOWN_KEEP_S : RETIRED_KEEP_S);
	members_spread(ring, &e);
}

void members_publish(struct ring *ring)
{
	struct ring_members *s = ring->members;
	struct wire_members_entry e = { .summary = bytes_of(s->summary, s->summary_len) };
	uint64_t now = env_now(ring->env);
	const struct member *m;

	member_presence_own(ring);
	if (!member_table_bind(ring, ring->hard.grid))
		return;
	m = members_by_id(ring, &ring->hard.id);
	if (ring->state != RING_OWNER) {
		if (m)
			state_set(ring, m,
				  members_has_left(ring) ? MEMBER_RETIRED : MEMBER_JOINING);
		return;
	}
	e.member = ring_describe_self(ring);
	if (m && !major_change(m, &e.member)) {
		if (now < s->minor_ns || (!minor_change(m, &e.member) &&
					  bytes_eq(member_bytes(m, MEMBER_SUMMARY), e.summary)))
			return;
		s->minor_ns = now + s->table.n * MINOR_EACH_NS;
	} else {
		s->minor_ns = now + min_u64(s->table.n * MINOR_EACH_NS, SETTLE_NS);
	}
	/* The clock saves a restarted node the detour of correcting its earlier entry. */
	e.version = max_u64(m ? m->version + 1 : 0, ring_time_us(ring) / 1000);
	members_spread(ring, &e);
}

/* Another node has described itself. */
void members_observed(struct ring *ring, const struct env_peer *from,
		      const struct wire_ring_describe_answer *a)
{
	struct member *m = member_table_find(&ring->members->table, &from->id);
	const struct wire_members_entry e = { .member = a->member, .version = 1 };

	if (m)
		m->missed_ns = 0;
	else if (a->has_member)
		member_table_merge(ring, &e);
}

void members_missed(struct ring *ring, const struct xos_id *id)
{
	struct member *m = member_table_find(&ring->members->table, id);

	if (m)
		m->missed_ns = env_now(ring->env) + MISSED_NS;
}

/* A node without a lease may be the one that is cut off. Its verdicts would spread on its return. */
void members_declare_down(struct ring *ring, const struct xos_id *id)
{
	const struct member *m = members_by_id(ring, id);

	if (!m || m->state >= MEMBER_DOWN || ring->state != RING_OWNER || !ring_leased(ring))
		return;
	ring->members->count.declared_down++;
	state_set(ring, m, MEMBER_DOWN);
}

/* A node that has just started has only the expiry time of the entry to go by. */
uint64_t members_down_ns(const struct ring *ring, const struct member *m)
{
	uint64_t latest_s = ring_time_us(ring) / 1000000 + DOWN_KEEP_S - SKEW_S;

	xassert(m->state == MEMBER_DOWN);
	return max_u64(env_now(ring->env) - m->since_ns,
		       (latest_s - min_u64(m->expires_s ?: latest_s, latest_s)) * ENV_SEC);
}

void members_retire(struct ring *ring, const struct xos_id *id)
{
	struct member_record *r = member_record_find(ring, id);
	const struct member *m = members_by_id(ring, id);

	if (xos_id_eq(id, &ring->hard.id))
		return;
	if (r && r->presence != PRESENCE_CONTACT)
		member_record_set(ring, r, PRESENCE_RETIRED);
	if (m)
		state_set(ring, m, MEMBER_RETIRED);
}

void members_summary_set(struct ring *ring, struct bytes summary)
{
	xassert(summary.len <= WIRE_MEMBERS_SUMMARY_LEN);
	ring->members->summary_len = summary.len;
	if (summary.len)
		memcpy(ring->members->summary, summary.data, summary.len);
}
