// SPDX-License-Identifier: GPL-2.0-or-later
/* The records of the member table. Through them a node finds its grid after a restart or a partition. */
#include <overlay/ring/members/members_priv.h>

/* A retired member that is drawn as a contact is accepted once in this many times. */
#define RETIRED_ODDS 8

static uint32_t records_max(const struct ring_config *cfg)
{
	return members_max(cfg) + cfg->known_max + MEMBERS_RETIRED_MAX;
}

size_t member_records_size(const struct ring_config *cfg)
{
	return records_max(cfg) * (sizeof(struct member_record) + sizeof(struct member_record *)) +
	       sizeof(struct member_image) + 64;
}

void member_records_init(struct ring *ring, struct arena *arena)
{
	struct member_records *t = &ring->members->records;

	t->max = records_max(&ring->cfg);
	t->by_id = arena_alloc(arena, t->max * sizeof(struct member_record *));
	t->memory = arena_alloc(arena, t->max * sizeof(*t->memory));
	t->image = arena_alloc(arena, sizeof(*t->image));
}

/* The index of the first record with a higher identity. */
static uint32_t index_after(const struct member_records *t, const struct xos_id *id)
{
	uint32_t low = 0, high = t->n;

	while (low < high) {
		uint32_t mid = (low + high) / 2;

		if (memcmp(&t->by_id[mid]->peer.id, id, sizeof(*id)) <= 0)
			low = mid + 1;
		else
			high = mid;
	}
	return low;
}

struct member_record *member_record_find(const struct ring *ring, const struct xos_id *id)
{
	const struct member_records *t = &ring->members->records;
	uint32_t i = index_after(t, id);

	return i && xos_id_eq(&t->by_id[i - 1]->peer.id, id) ? t->by_id[i - 1] : NULL;
}

static struct member_record *add(struct ring *ring, const struct xos_id *id,
				 const struct xos_addr *addr)
{
	struct member_records *t = &ring->members->records;
	uint32_t at = index_after(t, id);
	struct member_record *r;

	if (t->n == t->max) {
		ring->members->count.full++;
		return NULL;
	}
	r = t->by_id[t->n] ?: &t->memory[t->n];
	*r = (struct member_record){ .peer = { *id, *addr }, .presence = PRESENCE_CONTACT };
	memmove(t->by_id + at + 1, t->by_id + at, (t->n++ - at) * sizeof(struct member_record *));
	t->by_id[at] = r;
	t->dirty = true;
	return r;
}

static void drop(struct member_records *t, struct member_record *r)
{
	uint32_t at = index_after(t, &r->peer.id) - 1;

	/* A member is listed until it is retired. */
	xassert(t->by_id[at] == r && r->presence >= PRESENCE_RETIRED);
	memmove(t->by_id + at, t->by_id + at + 1, (--t->n - at) * sizeof(struct member_record *));
	t->by_id[t->n] = r;
}

/* Drop the oldest record with this presence if there are @max of them. */
static void evict(struct member_records *t, enum presence presence, uint32_t max)
{
	struct member_record *oldest = NULL;
	uint32_t n = 0;

	for (uint32_t i = 0; i < t->n; i++) {
		struct member_record *r = t->by_id[i];

		if (r->presence != presence)
			continue;
		n++;
		if (!oldest || (presence == PRESENCE_CONTACT ? r->heard_ns < oldest->heard_ns :
							       r->missing_s < oldest->missing_s))
			oldest = r;
	}
	xassert(n <= max);
	if (oldest && n == max)
		drop(t, oldest);
}

void members_heard(struct ring *ring, const struct xos_id *id, const struct xos_addr *addr)
{
	struct member_records *t = &ring->members->records;
	struct member_record *r = member_record_find(ring, id);

	if (xos_id_eq(id, &ring->hard.id) || xos_addr_eq(addr, &ring->cfg.addr))
		return;
	if (!r) {
		/* A machine that was reinstalled has a new identity at its old address. */
		for (uint32_t i = t->n; i--;) {
			if (t->by_id[i]->presence == PRESENCE_CONTACT &&
			    xos_addr_eq(&t->by_id[i]->peer.addr, addr))
				drop(t, t->by_id[i]);
		}
		evict(t, PRESENCE_CONTACT, ring->cfg.known_max);
		r = add(ring, id, addr);
	}
	if (!r)
		return;
	t->dirty |= !xos_addr_eq(&r->peer.addr, addr);
	r->peer.addr = *addr;
	r->heard_ns = env_now(ring->env);
	t->unsettled |= presence_is_absent(r->presence);
}

/* Return: whether the name has changed. A source that knows only the identity passes no name. */
static bool name_set(char name[RING_NAME_MAX], struct bytes to)
{
	xassert(to.len < RING_NAME_MAX);
	if (!to.len || bytes_eq(bytes_str(name), to))
		return false;
	memcpy(name, to.data, to.len);
	name[to.len] = 0;
	return true;
}

/* Add or update a record; an existing one keeps its address. Return: NULL if the table is full. */
struct member_record *member_record_describe(struct ring *ring, const struct env_peer *peer,
					     uint8_t class, struct bytes machine, struct bytes rack)
{
	struct member_records *t = &ring->members->records;
	struct member_record *r = member_record_find(ring, &peer->id) ?:
					  add(ring, &peer->id, &peer->addr);

	if (!r)
		return NULL;
	t->dirty |= r->class != class;
	t->dirty |= name_set(r->machine, machine);
	t->dirty |= name_set(r->rack, rack);
	r->class = class;
	return r;
}

/* Other records may be dropped. */
void member_record_set(struct ring *ring, struct member_record *r, enum presence to)
{
	struct member_records *t = &ring->members->records;

	xassert(to != PRESENCE_CONTACT);
	if (r->presence == to)
		return;
	if (to == PRESENCE_RETIRED)
		evict(t, to, MEMBERS_RETIRED_MAX);
	if (to <= PRESENCE_JOINING)
		r->missing_s = 0;
	else if (!r->missing_s)
		r->missing_s = env_wall(ring->env) / ENV_SEC;
	t->dirty |= r->presence >= PRESENCE_DOWN || to >= PRESENCE_DOWN;
	t->unsettled = true;
	t->changes++;
	r->presence = to;
}

/* Take a record from the store or from another node. */
void member_record_import(struct ring *ring, const struct wire_roster_entry *e)
{
	struct member_record *r = member_record_describe(ring, &(struct env_peer){ e->id, e->addr },
							 e->class, e->machine, e->rack);

	if (!r)
		return;
	r->missing_s = e->has_missing ? e->missing : 0;
	member_record_set(ring, r,
			  e->retired   ? PRESENCE_RETIRED :
			  r->missing_s ? PRESENCE_DOWN :
					 PRESENCE_UP);
	/* The first entry to arrive may be older than the record. */
	r->silent = r->presence == PRESENCE_DOWN;
}

struct wire_roster_entry member_record_wire(const struct member_record *r)
{
	return (struct wire_roster_entry){ .id = r->peer.id,
					   .addr = r->peer.addr,
					   .machine = bytes_str(r->machine),
					   .rack = bytes_str(r->rack),
					   .class = r->class,
					   .missing = r->missing_s,
					   .has_missing = r->presence >= PRESENCE_DOWN,
					   .retired = r->presence == PRESENCE_RETIRED };
}

/* The entry @m replaces @old, which may be NULL. */
void member_record_follow(struct ring *ring, const struct member *old, const struct member *m)
{
	struct member_record *r = member_record_describe(ring, &m->peer, m->class,
							 member_bytes(m, MEMBER_MACHINE),
							 member_bytes(m, MEMBER_RACK));

	if (!r)
		return;
	/* The address from which a node has sent is more recent than gossip about it. */
	if (old && xos_addr_eq(&r->peer.addr, &old->peer.addr)) {
		ring->members->records.dirty |= !xos_addr_eq(&r->peer.addr, &m->peer.addr);
		r->peer.addr = m->peer.addr;
	}
	member_presence_follow(ring, r, m);
}

void members_records_reset(struct ring *ring)
{
	struct ring_members *s = ring->members;

	s->records.n = 0;
	s->records.dirty = true;
	member_table_bind(ring, ring->hard.grid);
	for (uint32_t i = 0; i < s->table.n; i++)
		member_record_follow(ring, NULL, s->table.by_rank[i]);
}

const struct member_record *members_record(const struct ring *ring, const struct xos_id *id)
{
	return member_record_find(ring, id);
}

uint64_t members_changes(const struct ring *ring)
{
	return ring->members->records.changes;
}

uint32_t members_known(const struct ring *ring)
{
	return ring->members->records.n - (members_record(ring, &ring->hard.id) != NULL);
}

const struct member_record *members_record_at(const struct ring *ring, uint32_t i)
{
	const struct member_records *t = &ring->members->records;

	return i < t->n ? t->by_id[(index_after(t, &ring->hard.id) + i) % t->n] : NULL;
}

void members_address(const struct ring *ring, struct env_peer *peer)
{
	const struct member_record *r = members_record(ring, &peer->id);

	if (r && !xos_id_eq(&peer->id, &ring->hard.id) &&
	    !xos_addr_eq(&r->peer.addr, &ring->cfg.addr))
		peer->addr = r->peer.addr;
}

/* Retired members are tried too, because the sides of a partition may have removed each other. */
bool ring_known_pick(const struct ring *ring, struct env_peer *out)
{
	uint32_t n = members_known(ring);
	uint64_t draw = n ? env_random_below(ring->env, (uint64_t)n * RETIRED_ODDS) : 0;
	bool found = false;

	for (uint32_t i = 0; i < n; i++) {
		const struct member_record *r =
			members_record_at(ring, (draw / RETIRED_ODDS + i) % n);

		if (xos_addr_eq(&r->peer.addr, &ring->cfg.addr))
			continue;
		*out = r->peer;
		found = true;
		if (r->presence != PRESENCE_RETIRED || draw % RETIRED_ODDS == 0)
			break;
	}
	return found;
}
