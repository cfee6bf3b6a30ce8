// SPDX-License-Identifier: GPL-2.0-or-later
/* The view of the member table's records, with what walks have fetched from the members. */
#include "roster_priv.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include <common/base/crc32c.h>
#include <common/daemon/place.h>

#include "name.h"

const char *roster_state_name(enum presence state)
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

uint32_t roster_count(const struct roster *r, enum presence state)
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

/* Return: NULL if the list is full. */
static struct roster_member *find_or_add(struct roster *r, const struct member_record *of)
{
	struct roster_member *m = roster_find(r, &of->peer.id);

	if (m)
		return m;
	m = r->n < ROSTER_MAX ? calloc(1, sizeof(*m)) : NULL;
	if (!m) {
		r->count.full++;
		return NULL;
	}
	m->ring.id = of->peer.id;
	m->state = of->presence;
	r->members[r->n++] = m;
	index_add(&r->by_id, &m->by_id, roster_hash(&of->peer.id));
	return m;
}

static void show_state(struct roster *r, struct roster_member *m, enum presence state)
{
	char place[PLACE_TEXT_MAX];

	if (m->state != state && (state >= PRESENCE_DOWN || m->state >= PRESENCE_DOWN) &&
	    !roster_is_self(r, &m->ring.id))
		env_log(roster_env(r), ENV_INFO, ENV_SUB_MAIN, "%s is %s",
			place_text(m->ring.machine, &m->ring.addr, place),
			roster_state_name(state));
	m->state = state;
	/* Only a member that is up counts as a replica, or reports on its services. */
	if (state != PRESENCE_UP) {
		m->ring.reachable = false;
		drop_detail(m);
	}
}

/* Keep what a walk has found. Return: false if that is no member which is up. */
bool roster_seen(struct roster *r, const struct ring_member *ring, bool keep_detail)
{
	const struct member_record *record = members_record(roster_ring(r), &ring->id);
	struct roster_member *m;
	struct bytes detail;

	if (!ring->reachable || !record || record->presence != PRESENCE_UP)
		return false;
	m = find_or_add(r, record);
	if (!m)
		return true;
	/* A full walk in flight keeps its exact figures here. */
	if (!ring->cached || !r->walking) {
		if (keep_detail)
			copy_detail(m, ring->detail);
		detail = m->ring.detail;
		m->ring = *ring;
		m->ring.detail = detail;
	}
	m->seen_ns = env_now(roster_env(r));
	m->missing_s = 0;
	show_state(r, m, PRESENCE_UP);
	return true;
}

static void show_record(struct roster *r, const struct member_record *record, uint64_t started_ns)
{
	const struct member *entry = members_by_id(roster_ring(r), &record->peer.id);
	struct roster_member *m = find_or_add(r, record);
	enum presence state = record->presence;

	r->in_table &= entry || state == PRESENCE_RETIRED;
	if (!m)
		return;
	/* Callers count on the figures of a member that is up, and this walk has none. */
	if (state == PRESENCE_UP && m->seen_ns < started_ns)
		state = roster_is_self(r, &m->ring.id) ? PRESENCE_JOINING : PRESENCE_SUSPECT;
	m->missing_s = record->missing_s;
	show_state(r, m, state);
	if (m->ring.reachable)
		return;
	m->ring.addr = record->peer.addr;
	m->ring.arc.class = record->class;
	memcpy(m->ring.machine, record->machine, RING_NAME_MAX);
	memcpy(m->ring.rack, record->rack, RING_NAME_MAX);
	if (entry)
		snprintf(m->ring.site, RING_NAME_MAX, "%s", member_name(entry, MEMBER_SITE));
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

/* Renew the view after a walk that began at @started_ns, or without one if that is 0. */
void roster_refresh(struct roster *r, uint64_t started_ns)
{
	const struct member_record *record;

	for (uint32_t i = r->n; i--;) {
		struct roster_member *m = r->members[i];

		record = members_record(roster_ring(r), &m->ring.id);
		if (record && record->presence != PRESENCE_CONTACT)
			continue;
		drop_detail(m);
		index_del(&r->by_id, &m->by_id);
		free(m);
		r->members[i] = r->members[--r->n];
	}
	r->in_table = true;
	for (uint32_t i = 0; (record = members_record_at(roster_ring(r), i)); i++) {
		if (record->presence != PRESENCE_CONTACT)
			show_record(r, record, started_ns);
	}
	qsort(r->members, r->n, sizeof(struct roster_member *), by_position);
	xassert(r->n == r->by_id.n);
}

int roster_remove(struct roster *r, const char *name)
{
	struct roster_member *found = NULL;
	int err = -ENOENT;

	for (uint32_t i = 0; i < r->n; i++) {
		struct roster_member *m = r->members[i];

		if (m->state == PRESENCE_RETIRED ||
		    !member_has_name(m->ring.machine, &m->ring.id, &m->ring.addr, name))
			continue;
		if (!presence_is_absent(m->state))
			err = -EBUSY;
		else if (found)
			return -ENOTUNIQ;
		else
			found = m;
	}
	if (!found)
		return err;
	members_retire(roster_ring(r), &found->ring.id);
	show_state(r, found, PRESENCE_RETIRED);
	r->retired = found->ring.id;
	members_save(roster_ring(r), true);
	return 0;
}
