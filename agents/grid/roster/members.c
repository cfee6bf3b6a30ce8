// SPDX-License-Identifier: GPL-2.0-or-later
/* The list of members and its record in the store. Earlier releases ignore that record. */
#include "roster_priv.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include <common/daemon/place.h>

#define RECORD_KEY  "r/roster"
#define STORED_MAX  WIRE_ROSTER_RECORD_ENTRIES_COUNT_MAX
#define RECORD_MAX  (STORED_MAX * 256UL)
/* Retired members that are kept, to inform nodes that were off. */
#define RETIRED_MAX 256
/* Hexadecimal digits that select a member by its identity. */
#define ID_MIN	    4

const char *roster_state_name(enum roster_state state)
{
	static const char *const names[] = { "up", "joining", "suspect", "down", "retired" };

	return names[state];
}

struct roster_member *roster_find(const struct roster *r, const struct xos_id *id)
{
	for (uint32_t i = 0; i < r->n; i++) {
		if (xos_id_eq(&r->members[i]->ring.id, id))
			return r->members[i];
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

/* Evict the member that was retired first, if there are too many or the list is full. */
static void evict_retired(struct roster *r)
{
	uint32_t oldest = r->n;

	if (r->n < ROSTER_MAX && roster_count(r, ROSTER_RETIRED) < RETIRED_MAX)
		return;
	for (uint32_t i = 0; i < r->n; i++) {
		if (r->members[i]->state == ROSTER_RETIRED &&
		    (oldest == r->n || r->members[i]->missing_s < r->members[oldest]->missing_s))
			oldest = i;
	}
	if (oldest == r->n)
		return;
	free(r->members[oldest]);
	r->members[oldest] = r->members[--r->n];
}

/* @e is not listed yet. Return: NULL if the list is full. */
struct roster_member *roster_add(struct roster *r, const struct wire_roster_entry *e,
				 enum roster_state state)
{
	struct roster_member *m;

	evict_retired(r);
	m = r->n < ROSTER_MAX ? calloc(1, sizeof(*m)) : NULL;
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
	m->state = state;
	m->missing_s = e->missing;
	r->members[r->n++] = m;
	r->dirty = true;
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

void roster_set_state(struct roster *r, struct roster_member *m, enum roster_state state)
{
	char place[PLACE_TEXT_MAX];

	if (m->state == state)
		return;
	if ((state >= ROSTER_DOWN || m->state >= ROSTER_DOWN) && !roster_is_self(r, &m->ring.id)) {
		env_log(roster_env(r), ENV_INFO, ENV_SUB_MAIN, "%s is %s",
			place_text(m->ring.machine, &m->ring.addr, place),
			roster_state_name(state));
		r->dirty = true;
	}
	if (state == ROSTER_RETIRED)
		members_retire(node_ring(r->config.node), &m->ring.id);
	m->state = state;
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
	r->dirty |= !xos_addr_eq(&m->ring.addr, &ring->addr) ||
		    m->ring.arc.class != ring->arc.class ||
		    strcmp(m->ring.machine, ring->machine) != 0 ||
		    strcmp(m->ring.rack, ring->rack) != 0;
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
	if (!ring->cached)
		retire_predecessors(r, m);
	return m;
}

/* Add the members that have failed before any walk or survey of this node has met them. */
void roster_import(struct roster *r)
{
	struct ring *ring = node_ring(r->config.node);

	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *from = members_at(ring, i);
		const struct wire_roster_entry e = { .id = from->peer.id,
						     .addr = from->peer.addr,
						     .class = from->class };
		struct roster_member *m;

		if (from->state == MEMBER_RETIRED || members_alive(ring, from))
			continue;
		m = roster_find(r, &e.id) ?: roster_add(r, &e, ROSTER_UP);
		/* The table may have lacked the entry when the member was removed. */
		if (m && m->state == ROSTER_RETIRED && from->state == MEMBER_DOWN) {
			members_retire(ring, &e.id);
			continue;
		}
		if (!m || m->ring.machine[0])
			continue;
		snprintf(m->ring.machine, RING_NAME_MAX, "%s", member_name(from, MEMBER_MACHINE));
		snprintf(m->ring.rack, RING_NAME_MAX, "%s", member_name(from, MEMBER_RACK));
		snprintf(m->ring.site, RING_NAME_MAX, "%s", member_name(from, MEMBER_SITE));
		r->dirty = true;
	}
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
	xassert(r->n <= ROSTER_MAX);
	for (uint32_t i = 0; i < r->n; i++) {
		const struct roster_member *m = r->members[i];

		/* Only a member that is up counts as a replica, or reports on its services. */
		xassert(m->state == ROSTER_UP || (!m->ring.reachable && !m->ring.detail.len));
		xassert(m->state != ROSTER_SUSPECT || m->misses);
		xassert(m->state > ROSTER_JOINING || !m->misses);
	}
}

static bool has_name(const struct roster_member *m, const char *name)
{
	char id[2 * XOS_ID_LEN + 1];
	struct xos_addr addr;

	for (size_t i = 0; i < XOS_ID_LEN; i++)
		snprintf(id + 2 * i, 3, "%02x", m->ring.id.b[i]);
	return (*name && !strcmp(name, m->ring.machine)) ||
	       (strlen(name) >= ID_MIN && !strncasecmp(id, name, strlen(name))) ||
	       (!xos_addr_parse(name, m->ring.addr.port, &addr) &&
		xos_addr_eq(&addr, &m->ring.addr));
}

int roster_remove(struct roster *r, const char *name)
{
	struct roster_member *found = NULL;
	int err = -ENOENT;

	for (uint32_t i = 0; i < r->n; i++) {
		struct roster_member *m = r->members[i];

		if (m->state == ROSTER_RETIRED || !has_name(m, name))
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
	roster_save(r);
	return 0;
}

void roster_load(struct roster *r)
{
	struct buf b = buf_of(malloc(RECORD_MAX), RECORD_MAX);
	struct wire_roster_record record;
	struct wire_roster_entry e;
	size_t pos = 0;

	if (b.data && !store_get(r->config.store, bytes_str(RECORD_KEY), &b) &&
	    !wire_set_decode(&wire_roster_record_set, buf_bytes(&b), &record)) {
		while (wire_roster_entry_list_next(&record.entries, &pos, &e))
			roster_add(r, &e,
				   e.retired	 ? ROSTER_RETIRED :
				   e.has_missing ? ROSTER_DOWN :
						   ROSTER_UP);
	}
	free(b.data);
	r->dirty = false;
}

static void saved(void *ctx, int status)
{
	struct roster *r = ctx;

	r->saving = false;
}

/* If the store has no space, the next call tries again. */
void roster_save(struct roster *r)
{
	struct wire_roster_record record = { .entries.n = 0 };
	struct store_op op = { .key = bytes_str(RECORD_KEY) };
	struct wire_roster_entry *entries;
	struct buf b;

	if (!r->dirty || r->saving)
		return;
	entries = malloc(STORED_MAX * sizeof(*entries) + RECORD_MAX);
	if (!entries)
		return;
	b = buf_of(entries + STORED_MAX, RECORD_MAX);
	record.entries.v = entries;
	/* Members that are up come last: the next walk finds those that do not fit. */
	for (int state = ROSTER_RETIRED; state >= ROSTER_UP; state--) {
		for (uint32_t i = 0; i < r->n && record.entries.n < STORED_MAX; i++) {
			if ((int)r->members[i]->state != state)
				continue;
			entries[record.entries.n] = roster_entry_of(r->members[i]);
			entries[record.entries.n++].has_missing = state >= ROSTER_DOWN;
		}
	}
	r->ticket = (struct store_ticket){ .done = saved, .ctx = r };
	if (!wire_set_encode(&wire_roster_record_set, &record, &b)) {
		op.value = buf_bytes(&b);
		r->saving = !store_submit(r->config.store, &op, 1, &r->ticket);
		r->dirty = !r->saving;
	}
	free(entries);
}
