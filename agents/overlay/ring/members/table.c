// SPDX-License-Identifier: GPL-2.0-or-later
/* The entries of the member table, their two orders, and their digests. */
#include <overlay/ring/members/members_priv.h>

#include <common/base/be.h>
#include <common/base/siphash.h>

/* Memory for each entry of a full table; a usual one takes two thirds of it. */
#define ENTRY_BYTES 1024

size_t member_table_size(uint32_t max)
{
	return max * (sizeof(uint64_t) + 2 * sizeof(struct member *) + ENTRY_BYTES) + 64;
}

void member_table_init(struct member_table *t, struct arena *arena, uint32_t max)
{
	size_t bytes = (size_t)max * ENTRY_BYTES;

	t->max = max;
	t->ranks = arena_alloc(arena, max * sizeof(*t->ranks));
	t->by_rank = arena_alloc(arena, max * sizeof(struct member *));
	t->by_position = arena_alloc(arena, max * sizeof(struct member *));
	t->memory = buf_of(arena_alloc(arena, bytes), bytes);
}

/* A node that has no grid yet keeps the members of the last one that responded. */
bool member_table_bind(struct ring *ring, uint64_t grid)
{
	struct member_table *t = &ring->members->table;

	if (grid && grid != t->grid) {
		*t = (struct member_table){ .grid = grid,
					    .max = t->max,
					    .ranks = t->ranks,
					    .by_rank = t->by_rank,
					    .by_position = t->by_position,
					    .memory = buf_of(t->memory.data, t->memory.cap) };
		ring->members->ready = false;
		ring->members->records.unsettled = true;
	}
	return grid;
}

uint64_t member_rank(const struct xos_id *id)
{
	const uint64_t key[2] = { 0, 0 };

	return siphash(key, id->b, sizeof(id->b));
}

/* The index of the first entry with at least this rank. */
uint32_t member_table_seek(const struct member_table *t, uint64_t rank)
{
	uint32_t low = 0, high = t->n;

	while (low < high) {
		uint32_t mid = (low + high) / 2;

		if (t->ranks[mid] < rank)
			low = mid + 1;
		else
			high = mid;
	}
	return low;
}

static struct member *find_rank(const struct member_table *t, uint64_t rank)
{
	uint32_t i = member_table_seek(t, rank);

	return i < t->n && t->by_rank[i]->rank == rank ? t->by_rank[i] : NULL;
}

struct member *member_table_find(const struct member_table *t, const struct xos_id *id)
{
	return find_rank(t, member_rank(id));
}

/* The index of the first entry after this position and rank. */
static uint32_t position_after(const struct member_table *t, uint8_t class, struct bytes key,
			       uint64_t rank)
{
	uint32_t low = 0, high = t->n;

	while (low < high) {
		uint32_t mid = (low + high) / 2;
		const struct member *m = t->by_position[mid];
		int order = ring_pos_cmp(m->class, member_bytes(m, MEMBER_START), class, key);

		if (order < 0 || (!order && m->rank <= rank))
			low = mid + 1;
		else
			high = mid;
	}
	return low;
}

static size_t grains_of(size_t text_len)
{
	return (sizeof(struct member) + text_len + MEMBERS_GRAIN - 1) / MEMBERS_GRAIN;
}

static void digest_toggle(struct member_table *t, const struct member *m)
{
	t->digest ^= m->hash;
	t->bucket[m->rank >> (64 - MEMBERS_BUCKET_BITS)] ^= (uint32_t)m->hash;
}

static void index_insert(struct member **index, uint32_t n, uint32_t at, struct member *m)
{
	memmove(index + at + 1, index + at, (n - at) * sizeof(struct member *));
	index[at] = m;
}

static void index_remove(struct member **index, uint32_t n, uint32_t at, const struct member *m)
{
	xassert(index[at] == m);
	memmove(index + at, index + at + 1, (n - at - 1) * sizeof(struct member *));
}

static void entry_insert(struct member_table *t, struct member *m)
{
	uint32_t at = member_table_seek(t, m->rank);

	memmove(t->ranks + at + 1, t->ranks + at, (t->n - at) * sizeof(*t->ranks));
	t->ranks[at] = m->rank;
	index_insert(t->by_rank, t->n, at, m);
	index_insert(t->by_position, t->n,
		     position_after(t, m->class, member_bytes(m, MEMBER_START), m->rank), m);
	t->n++;
	digest_toggle(t, m);
}

static void entry_remove(struct member_table *t, struct member *m)
{
	void **unused = &t->unused[grains_of(m->offset[MEMBER_FIELDS])];
	uint32_t at = member_table_seek(t, m->rank);

	memmove(t->ranks + at, t->ranks + at + 1, (t->n - at - 1) * sizeof(*t->ranks));
	index_remove(t->by_rank, t->n, at, m);
	index_remove(t->by_position, t->n,
		     position_after(t, m->class, member_bytes(m, MEMBER_START), m->rank) - 1, m);
	t->n--;
	digest_toggle(t, m);
	memcpy(m, unused, sizeof(*unused));
	*unused = m;
}

static struct member *entry_clone(struct member_table *t, const struct member *from)
{
	size_t grains = grains_of(from->offset[MEMBER_FIELDS]);
	void *m = t->unused[grains];

	if (m)
		memcpy(&t->unused[grains], m, sizeof(m));
	else
		m = buf_reserve(&t->memory, grains * MEMBERS_GRAIN);
	return m ? memcpy(m, from, sizeof(*from) + from->offset[MEMBER_FIELDS]) : NULL;
}

/* Most updates keep their place in both orders, and fit into the memory of the entry. */
static bool entry_overwrite(struct member_table *t, struct member *old, const struct member *m)
{
	if (old->class != m->class ||
	    !bytes_eq(member_bytes(old, MEMBER_START), member_bytes(m, MEMBER_START)) ||
	    grains_of(old->offset[MEMBER_FIELDS]) != grains_of(m->offset[MEMBER_FIELDS]))
		return false;
	digest_toggle(t, old);
	memcpy(old, m, sizeof(*m) + m->offset[MEMBER_FIELDS]);
	digest_toggle(t, old);
	return true;
}

/* Store a copy of @from in place of @old, which may be NULL. Return: false if the table is full. */
static bool entry_store(struct member_table *t, struct member *old, const struct member *from)
{
	struct member *m;

	if (old && entry_overwrite(t, old, from))
		return true;
	m = old || t->n < t->max ? entry_clone(t, from) : NULL;
	if (!m)
		return false;
	if (old)
		entry_remove(t, old);
	else
		t->grown_ns = m->since_ns;
	entry_insert(t, m);
	return true;
}

/* Nodes compare these hashes, so they must not depend on the byte order. */
static uint64_t entry_hash(const struct member *m)
{
	uint8_t head[34 + sizeof(m->peer.addr.ip)] = {
		m->state, m->class, m->custody, m->level, m->leased, m->claiming, m->behind, m->open
	};
	uint64_t key[2] = { m->rank, m->version };

	be64_store(head + 8, m->epoch);
	be64_store(head + 16, m->size);
	be64_store(head + 24, m->expires_s);
	be16_store(head + 32, m->peer.addr.port);
	memcpy(head + 34, m->peer.addr.ip, sizeof(m->peer.addr.ip));
	key[0] = siphash(key, head, sizeof(head));
	key[1] ^= m->disk.capacity + 3 * m->disk.used + 2ULL * m->disk.full + m->disk.stalled;
	return siphash(key, m->text, m->offset[MEMBER_FIELDS]);
}

static void entry_decode(struct member *m, const struct wire_members_entry *e)
{
	const struct wire_ring_member *w = &e->member;
	const struct bytes field[MEMBER_FIELDS] = { w->machine,	  w->rack,    w->site,
						    w->arc.start, w->arc.end, e->summary };

	*m = (struct member){
		.rank = member_rank(&w->peer.id),
		.version = e->version,
		.epoch = w->arc.epoch,
		.size = w->has_size ? w->size : w->items,
		.expires_s = e->expires,
		.peer = { w->peer.id, w->peer.addr },
		.state = e->state,
		.class = w->arc.class,
		.custody = w->custody,
		.level = w->level,
		.leased = w->leased,
		.claiming = w->claiming,
		.behind = w->behind,
		.disk = ring_disk_of(w),
		.open = !w->arc.has_end,
	};
	for (int i = 0; i < MEMBER_FIELDS; i++) {
		if (field[i].len)
			memcpy(m->text + m->offset[i], field[i].data, field[i].len);
		m->offset[i + 1] = (uint16_t)(m->offset[i] + field[i].len + 1);
		m->text[m->offset[i + 1] - 1] = 0;
	}
	m->hash = entry_hash(m);
}

/* The result borrows the memory of @m. */
struct wire_members_entry member_entry(const struct member *m)
{
	struct wire_ring_member w = {
		.peer = { .id = m->peer.id, .addr = m->peer.addr, .class = m->class },
		.arc = { .class = m->class,
			 .epoch = m->epoch,
			 .start = member_bytes(m, MEMBER_START),
			 .end = member_bytes(m, MEMBER_END),
			 .has_end = !m->open },
		.items = m->size,
		.machine = member_bytes(m, MEMBER_MACHINE),
		.has_machine = true,
		.rack = member_bytes(m, MEMBER_RACK),
		.has_rack = true,
		.site = member_bytes(m, MEMBER_SITE),
		.has_site = true,
		.custody = m->custody,
		.leased = m->leased,
		.claiming = m->claiming,
		.behind = m->behind,
		.level = m->level,
		.has_level = true,
	};

	ring_disk_wire(&m->disk, &w);
	return (struct wire_members_entry){ .member = w,
					    .version = m->version,
					    .state = m->state,
					    .expires = m->expires_s,
					    .summary = member_bytes(m, MEMBER_SUMMARY) };
}

static bool is_newer(const struct member *a, const struct member *b)
{
	if (a->version != b->version)
		return a->version > b->version;
	return a->state != b->state ? a->state > b->state : a->hash > b->hash;
}

static bool has_expired(const struct ring *ring, const struct member *m)
{
	return m->expires_s && m->expires_s <= ring_time_us(ring) / 1000000;
}

/* Return: true if @e was stored. It may borrow from the entry that it replaces. */
bool member_table_merge(struct ring *ring, const struct wire_members_entry *e)
{
	union {
		struct member m;
		uint8_t bytes[MEMBER_SIZE_MAX];
	} in;
	struct ring_members *s = ring->members;
	struct member *old;

	entry_decode(&in.m, e);
	old = find_rank(&s->table, in.m.rank);
	if (old ? !is_newer(&in.m, old) : has_expired(ring, &in.m))
		return false;
	in.m.since_ns = old && old->state == in.m.state ? old->since_ns : env_now(ring->env);
	in.m.stalled_ns = old && old->disk.stalled ? old->stalled_ns : env_now(ring->env);
	/* The first copy of a table is no news to other nodes. */
	in.m.recent_until = old || s->ready ? s->rounds + MEMBERS_RECENT_ROUNDS : 0;
	member_record_follow(ring, old, &in.m);
	if (!entry_store(&s->table, old, &in.m)) {
		s->count.full++;
		return false;
	}
	s->recent += in.m.recent_until != 0;
	s->count.updates++;
	return true;
}

void member_table_expire(struct ring *ring)
{
	struct member_table *t = &ring->members->table;

	for (uint32_t i = t->n; i--;) {
		if (has_expired(ring, t->by_rank[i])) {
			entry_remove(t, t->by_rank[i]);
			ring->members->count.updates++;
		}
	}
}

uint32_t members_count(const struct ring *ring)
{
	return ring->members->table.n;
}

const struct member *members_at(const struct ring *ring, uint32_t i)
{
	xassert(i < members_count(ring));
	return ring->members->table.by_position[i];
}

uint32_t members_after(const struct ring *ring, uint8_t class, struct bytes key)
{
	return position_after(&ring->members->table, class, key, UINT64_MAX);
}

const struct member *members_by_id(const struct ring *ring, const struct xos_id *id)
{
	return member_table_find(&ring->members->table, id);
}

bool members_alive(const struct ring *ring, const struct member *m)
{
	return m->state <= MEMBER_JOINING && (!m->missed_ns || env_now(ring->env) >= m->missed_ns);
}

bool members_ready(const struct ring *ring)
{
	return ring->members->ready;
}

const struct members_counters *members_counters(const struct ring *ring)
{
	return &ring->members->count;
}
