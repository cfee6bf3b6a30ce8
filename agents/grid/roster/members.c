// SPDX-License-Identifier: GPL-2.0-or-later
/* The members of the member table, with what walks have observed of them. */
#include "roster_priv.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include <common/base/crc32c.h>
#include <common/daemon/place.h>

#include "name.h"

const char *roster_state_name(enum roster_state state)
{
	static const char *const names[] = { "up", "joining", "suspect", "down", "retired" };

	return names[state];
}

uint64_t roster_hash(const struct xos_id *id)
{
	return crc32c(0, id, sizeof(*id));
}

struct roster_member *roster_find(const struct roster *r, const struct xos_id *id)
{
	struct roster_member *m;

	index_for_each_hash(m, &r->by_id, roster_hash(id), by_id) {
		if (xos_id_eq(&m->ring.id, id))
			return m;
	}
	return NULL;
}

uint32_t roster_count(const struct roster *r, enum roster_state state)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < r->n; i++)
		n += r->members[i]->state == state;
	return n;
}

/* Count the members that respond but accept no writes. A bad disk may cost others their lease, so it is the @cause. */
uint32_t roster_impaired(const struct roster *r, const struct ring_member **cause)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < r->n; i++) {
		const struct ring_member *m = &r->members[i]->ring;

		if (!m->reachable || ring_member_is_able(m, ABLE_WRITE))
			continue;
		if (cause && (!n || !ring_disk_writable(&m->disk)))
			*cause = m;
		n++;
	}
	return n;
}

/* Once such a member has been replaced it cannot join again, so it counts as down although it responds. */
bool roster_disk_hangs(const struct roster *r, const struct roster_member *m)
{
	const struct member *entry = members_by_id(node_ring(r->config.node), &m->ring.id);

	return entry && entry->disk.stalled;
}

static void drop_detail(struct roster_member *m)
{
	free((void *)m->ring.detail.data);
	m->ring.detail = bytes_of(NULL, 0);
}

static void copy_detail(struct roster_member *m, struct bytes detail)
{
	void *copy = detail.len ? malloc(detail.len) : NULL;

	drop_detail(m);
	if (!copy)
		return;
	memcpy(copy, detail.data, detail.len);
	m->ring.detail = bytes_of(copy, detail.len);
}

/* @e is not listed yet. Return: NULL if the list is full. */
struct roster_member *roster_add(struct roster *r, const struct wire_roster_entry *e,
				 enum roster_state state)
{
	const struct member_record *known = members_record(roster_ring(r), &e->id);
	bool retired = known && known->standing == STANDING_RETIRED;
	struct roster_member *m = NULL;

	if (r->n < ROSTER_MAX && (retired || members_record_set(roster_ring(r), e)))
		m = calloc(1, sizeof(*m));
	if (!m) {
		r->count.full++;
		return NULL;
	}
	m->ring.id = e->id;
	m->ring.addr = e->addr;
	m->ring.arc.class = e->class;
	if (e->machine.len)
		memcpy(m->ring.machine, e->machine.data, e->machine.len);
	if (e->rack.len)
		memcpy(m->ring.rack, e->rack.data, e->rack.len);
	m->state = retired ? ROSTER_RETIRED : state;
	m->missing_s = e->missing;
	r->members[r->n++] = m;
	r->changes++;
	index_add(&r->by_id, &m->by_id, roster_hash(&e->id));
	return m;
}

struct wire_roster_entry roster_entry_of(const struct roster_member *m)
{
	return (struct wire_roster_entry){ .id = m->ring.id,
					   .addr = m->ring.addr,
					   .machine = bytes_str(m->ring.machine),
					   .rack = bytes_str(m->ring.rack),
					   .class = m->ring.arc.class,
					   .missing = m->missing_s,
					   .has_missing = m->missing_s != 0,
					   .retired = m->state == ROSTER_RETIRED };
}

static void record(struct roster *r, const struct roster_member *m)
{
	struct wire_roster_entry e = roster_entry_of(m);

	/* Only a response as an owner undoes a removal. */
	e.retired |= m->state != ROSTER_UP && roster_standing(r, m) == STANDING_RETIRED;
	members_record_set(roster_ring(r), &e);
}

void roster_set_state(struct roster *r, struct roster_member *m, enum roster_state state)
{
	char place[PLACE_TEXT_MAX];

	if (m->state == state)
		return;
	if ((state >= ROSTER_DOWN || m->state >= ROSTER_DOWN) && !roster_is_self(r, &m->ring.id))
		env_log(roster_env(r), ENV_INFO, ENV_SUB_MAIN, "%s is %s",
			place_text(m->ring.machine, &m->ring.addr, place),
			roster_state_name(state));
	if (state == ROSTER_RETIRED)
		members_retire(node_ring(r->config.node), &m->ring.id);
	m->state = state;
	r->changes++;
	if (state != ROSTER_UP) {
		m->ring.reachable = false;
		drop_detail(m);
	}
	if (state <= ROSTER_JOINING) {
		m->missing_s = 0;
		m->misses = 0;
	} else if (!m->missing_s) {
		m->missing_s = env_wall(roster_env(r)) / ENV_SEC;
	}
	if (state != ROSTER_SUSPECT)
		record(r, m);
}

/* A machine that was reinstalled has a new identity at its old address. */
static void retire_predecessors(struct roster *r, const struct roster_member *m)
{
	for (uint32_t i = 0; i < r->n; i++) {
		if (r->members[i] != m && xos_addr_eq(&r->members[i]->ring.addr, &m->ring.addr))
			roster_set_state(r, r->members[i], ROSTER_RETIRED);
	}
}

/* A walk has reached a node, or has found it in the ring without getting a response. */
struct roster_member *roster_seen(struct roster *r, const struct ring_member *ring,
				  bool keep_detail)
{
	const struct wire_roster_entry e = { .id = ring->id,
					     .addr = ring->addr,
					     .class = ring->arc.class };
	struct roster_member *m = roster_find(r, &ring->id);
	struct bytes detail;

	if (!m)
		m = roster_add(r, &e, ROSTER_UP);
	if (!m || !ring->reachable)
		return m;
	/* A full walk in flight keeps its exact figures here. */
	if (!ring->cached || !r->walking) {
		if (keep_detail)
			copy_detail(m, ring->detail);
		detail = m->ring.detail;
		m->ring = *ring;
		m->ring.detail = detail;
	}
	m->seen_ns = env_now(roster_env(r));
	m->heard_ns = 0;
	roster_set_state(r, m, ROSTER_UP);
	record(r, m);
	if (!ring->cached)
		retire_predecessors(r, m);
	return m;
}

static void import(struct roster *r, const struct member_record *from)
{
	const struct wire_roster_entry e = member_record_wire(from);
	const struct member *entry = members_by_id(roster_ring(r), &e.id);
	enum roster_state state = e.has_missing ? ROSTER_DOWN : ROSTER_UP;
	struct roster_member *m;

	/* The next walk finds a member that runs. */
	if (from->standing == STANDING_CONTACT || (entry && members_alive(roster_ring(r), entry)))
		return;
	m = roster_find(r, &e.id) ?: roster_add(r, &e, state);
	if (m && !m->ring.machine[0]) {
		memcpy(m->ring.machine, from->machine, RING_NAME_MAX);
		memcpy(m->ring.rack, from->rack, RING_NAME_MAX);
	}
	if (m && entry && !m->ring.site[0])
		snprintf(m->ring.site, RING_NAME_MAX, "%s", member_name(entry, MEMBER_SITE));
	/* The table may have lacked the entry when the member was removed. */
	if (e.retired && entry && entry->state == MEMBER_DOWN)
		members_retire(roster_ring(r), &e.id);
}

/* Follow the records of the member table. */
void roster_import(struct roster *r)
{
	const struct member_record *from;

	for (uint32_t i = r->n; i--;) {
		if (roster_standing(r, r->members[i]) != STANDING_CONTACT)
			continue;
		drop_detail(r->members[i]);
		index_del(&r->by_id, &r->members[i]->by_id);
		free(r->members[i]);
		r->members[i] = r->members[--r->n];
		r->changes++;
	}
	for (uint32_t i = 0; (from = members_record_at(roster_ring(r), i)); i++)
		import(r, from);
}

/* A walk that started at @started_ns has ended without a response from @m. */
void roster_missed(struct roster *r, struct roster_member *m, uint64_t started_ns)
{
	if (m->state >= ROSTER_DOWN)
		return;
	if (!m->misses++)
		m->first_miss_ns = started_ns;
	roster_set_state(r, m,
			 started_ns >= m->first_miss_ns + ROSTER_DOWN_NS ? ROSTER_DOWN :
									   ROSTER_SUSPECT);
}

static int by_position(const void *a, const void *b)
{
	const struct ring_member *x = &(*(struct roster_member *const *)a)->ring;
	const struct ring_member *y = &(*(struct roster_member *const *)b)->ring;
	int order = bytes_cmp(ring_key_bytes(&x->arc.start), ring_key_bytes(&y->arc.start));

	if (x->arc.class != y->arc.class)
		return x->arc.class - y->arc.class;
	return order ? order : memcmp(&x->id, &y->id, sizeof(x->id));
}

void roster_sort(struct roster *r)
{
	qsort(r->members, r->n, sizeof(struct roster_member *), by_position);
}

void roster_check(const struct roster *r)
{
	xassert(r->n <= ROSTER_MAX && r->n == r->by_id.n);
	for (uint32_t i = 0; i < r->n; i++) {
		const struct roster_member *m = r->members[i];

		/* Only a member that is up counts as a replica, or reports on its services. */
		xassert(m->state == ROSTER_UP || (!m->ring.reachable && !m->ring.detail.len));
		xassert(m->state != ROSTER_SUSPECT || m->misses);
		xassert(m->state > ROSTER_JOINING || !m->misses);
	}
}

int roster_remove(struct roster *r, const char *name)
{
	struct roster_member *found = NULL;
	int err = -ENOENT;

	for (uint32_t i = 0; i < r->n; i++) {
		struct roster_member *m = r->members[i];

		if (m->state == ROSTER_RETIRED ||
		    !member_has_name(m->ring.machine, &m->ring.id, &m->ring.addr, name))
			continue;
		if (!roster_is_absent(m))
			err = -EBUSY;
		else if (found)
			return -ENOTUNIQ;
		else
			found = m;
	}
	if (!found)
		return err;
	roster_set_state(r, found, ROSTER_RETIRED);
	r->retired = found->ring.id;
	members_save(roster_ring(r), true);
	return 0;
}
