// SPDX-License-Identifier: GPL-2.0-or-later
#include <directory/kad/table.h>

#include <common/base/assert.h>

/* A typical record takes three units, so this is memory for four full namespaces. */
#define UNITS_PER_RECORD 12
#define UNITS_SPARE	 512
/*
 * A namespace grows only while it has less than this many times the free memory (the dynamic
 * threshold of shared switch buffers). However many are full, some memory stays free for the next.
 */
#define SHARE_FACTOR	 2

struct table_chunk {
	struct table_chunk *next;
	uint8_t bytes[sizeof(struct table_entry) - sizeof(void *)];
};

#define CHUNK_BYTES sizeof(((struct table_chunk *)0)->bytes)

static uint32_t units_max(uint32_t records_max)
{
	return records_max * UNITS_PER_RECORD + UNITS_SPARE;
}

size_t table_arena_size(uint32_t records_max)
{
	return units_max(records_max) * ((sizeof(struct table_entry) + 15) & ~(size_t)15);
}

void table_init(struct table *t, struct arena *arena, uint32_t records_max, uint64_t *evicted)
{
	t->records_max = records_max;
	t->evicted = evicted;
	pool_init(&t->pool, arena, sizeof(struct table_entry), units_max(records_max));
}

struct table_share *table_share(struct table *t, struct bytes space, uint64_t now_ns, bool make)
{
	struct table_share *vacant = NULL;
	uint64_t hash = dir_space_hash(space);

	for (struct table_share *s = t->share; s < t->share + TABLE_SHARES; s++) {
		if (s->space == hash)
			return s;
		if (!vacant && !s->units && s->overflow_ns <= now_ns)
			vacant = s;
	}
	if (!make || !vacant)
		return NULL;
	*vacant = (struct table_share){ .space = hash,
					.reserved = bytes_eq(space, bytes_str(DIR_NODES)) };
	CDS_INIT_LIST_HEAD(&vacant->tombstones);
	return vacant;
}

static void evict(struct table *t, struct table_share *s)
{
	++*t->evicted;
	table_del(t, cds_list_first_entry(&s->tombstones, struct table_entry, link));
}

bool table_admits(struct table *t, struct table_share *s)
{
	for (;;) {
		uint32_t left = t->pool.limit - t->pool.used, reserve = t->pool.limit / 16;

		if (s->reserved ? left > 0 :
				  left > reserve && s->units / SHARE_FACTOR < left - reserve)
			return true;
		if (!s->dead)
			return false;
		evict(t, s);
	}
}

static struct table_entry *entry_of(struct tree_node *n)
{
	return n ? caa_container_of(n, struct table_entry, by_id) : NULL;
}

struct table_entry *table_find(const struct table *t, uint64_t bucket, uint64_t id)
{
	return entry_of(tree_find(t->by_id, bucket, id));
}

struct table_entry *table_from(const struct table *t, uint64_t bucket, uint64_t id)
{
	return entry_of(tree_from(t->by_id, bucket, id));
}

struct table_entry *table_next(const struct table *t, const struct table_entry *e)
{
	return e->by_id.minor == UINT64_MAX ? NULL :
					      table_from(t, e->by_id.major, e->by_id.minor + 1);
}

static uint32_t chunks_of(size_t len)
{
	return (uint32_t)((len + CHUNK_BYTES - 1) / CHUNK_BYTES);
}

static void free_data(struct table *t, struct table_entry *e)
{
	while (e->data) {
		struct table_chunk *c = e->data;

		e->data = c->next;
		pool_put(&t->pool, c);
		t->share[e->share].units--;
	}
}

static void write_data(struct table *t, struct table_entry *e, const struct wire_dir_held *held)
{
	struct table_chunk **end = &e->data;
	uint8_t all[TABLE_DATA_MAX];
	struct buf b = buf_of(all, sizeof(all));

	xassert(!buf_append(&b, held->record.data, held->record.len) &&
		!buf_append(&b, held->proof.data, held->proof.len));
	e->len = (uint16_t)held->record.len;
	e->proof_len = (uint16_t)held->proof.len;
	for (size_t at = 0; at < b.len; at += CHUNK_BYTES) {
		*end = pool_get(&t->pool);
		xassert(*end);
		memcpy((*end)->bytes, all + at,
		       b.len - at < CHUNK_BYTES ? b.len - at : CHUNK_BYTES);
		end = &(*end)->next;
		t->share[e->share].units++;
	}
}

struct wire_dir_held table_read(const struct table_entry *e, uint64_t now_ns, uint8_t *out)
{
	size_t len = (size_t)e->len + e->proof_len, at = 0;
	uint64_t left_ns = table_until(e) > now_ns ? table_until(e) - now_ns : 0;

	for (const struct table_chunk *c = e->data; c; c = c->next, at += CHUNK_BYTES)
		memcpy(out + at, c->bytes, len - at < CHUNK_BYTES ? len - at : CHUNK_BYTES);
	return (struct wire_dir_held){ .left_ms = (uint32_t)(left_ns / ENV_MS),
				       .record = bytes_of(out, e->len),
				       .proof = bytes_of(out + e->len, e->proof_len),
				       .has_proof = e->proof_len != 0,
				       .copies = e->copies,
				       .has_copies = e->copies != 0 };
}

void table_unlink(struct table *t, struct table_entry *e)
{
	t->share[e->share].dead -= e->buried;
	e->buried = false;
	cds_list_del_init(&e->link);
}

static void uncount(struct table *t, struct table_entry *e)
{
	t->share[e->share].records -= e->counted;
	e->counted = false;
}

void table_set_until(struct table *t, struct table_entry *e, uint64_t until_ns)
{
	tree_remove(&t->by_time, &e->by_time);
	tree_insert(&t->by_time, &e->by_time, until_ns, ++t->serial);
}

struct table_entry *table_put(struct table *t, struct table_share *s, uint64_t bucket, uint64_t id,
			      const struct wire_dir_held *held, uint64_t until_ns)
{
	struct table_entry *e = table_find(t, bucket, id);
	uint32_t had = e ? 1 + chunks_of((size_t)e->len + e->proof_len) : 0;

	if (1 + chunks_of(held->record.len + held->proof.len) > had + t->pool.limit - t->pool.used)
		return NULL;
	if (e) {
		table_unlink(t, e);
		uncount(t, e);
		free_data(t, e);
		table_set_until(t, e, until_ns);
	} else {
		e = pool_get(&t->pool);
		e->share = (uint8_t)(s - t->share);
		CDS_INIT_LIST_HEAD(&e->link);
		tree_insert(&t->by_id, &e->by_id, bucket, id);
		tree_insert(&t->by_time, &e->by_time, until_ns, ++t->serial);
		s->units++;
		t->n++;
	}
	write_data(t, e, held);
	return e;
}

void table_count(struct table *t, struct table_entry *e)
{
	t->share[e->share].records += !e->counted;
	e->counted = true;
}

void table_bury(struct table *t, struct table_entry *e)
{
	struct table_share *s = &t->share[e->share];

	table_unlink(t, e);
	uncount(t, e);
	if (s->dead >= t->records_max)
		evict(t, s);
	e->buried = true;
	s->dead++;
	cds_list_add_tail(&e->link, &s->tombstones);
}

void table_del(struct table *t, struct table_entry *e)
{
	table_unlink(t, e);
	uncount(t, e);
	free_data(t, e);
	tree_remove(&t->by_id, &e->by_id);
	tree_remove(&t->by_time, &e->by_time);
	if (e->keyed)
		tree_remove(&t->by_key, &e->by_key);
	t->share[e->share].units--;
	t->n--;
	pool_put(&t->pool, e);
}

uint32_t table_expire(struct table *t, uint64_t now_ns)
{
	struct tree_node *first;
	uint32_t n = 0;

	for (; (first = tree_first(t->by_time)) && first->major <= now_ns; n++)
		table_del(t, caa_container_of(first, struct table_entry, by_time));
	return n;
}
