// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * An owner as a source of the copies. It logs the keys that change, and each reader follows that log at
 * its own position. Writers wait for a lagging reader, which bounds what is left to copy after the seal.
 */
#include <overlay/ring/reconfigure/reconfigure_priv.h>

#include <common/base/crc32c.h>

/* Capacity of the log, and the slots of its index. A key that has lost its slot is logged again. */
#define LOG_ENTRIES	 16384
#define LOG_KEY_BYTES	 (1024 * 1024)
#define LOG_SLOTS	 2048
/* The weight of unread records at which writers wait, for a reader that copies pages and for a later one. */
#define LAG_COPYING	 4096
#define LAG_FOLLOWING	 2048
/* A reader that is silent for this long delays no writer. */
#define READER_SILENT_NS (1 * ENV_SEC)

/* @offset of the key and the @weight of all earlier records count from the start of the log. */
struct log_entry {
	uint64_t offset;
	uint64_t weight;
	uint32_t len;
};

struct log_reader {
	struct xos_id id;
	uint64_t position;
	uint64_t heard_ns;
	bool copying;
};

/**
 * struct change_source - a circular log of changed keys
 * @end: position of the next entry
 * @next: its offset and weight
 * @read: no entry from this position on has been sent
 * @failed: an entry that a reader needs has been overwritten
 * @reader_n: readers
 * @slot: by the hash of a key, the position of its latest entry
 * @reader: the readers
 * @entry: the entries
 * @keys: their keys; one that starts near the end extends beyond it
 */
struct change_source {
	uint64_t end;
	struct log_entry next;
	uint64_t read;
	bool failed;
	uint32_t reader_n;
	uint64_t slot[LOG_SLOTS];
	struct log_reader reader[RECONFIGURE_NODES_MAX];
	struct log_entry entry[LOG_ENTRIES];
	uint8_t keys[LOG_KEY_BYTES + RING_KEY_MAX];
};

static bool log_has(const struct change_source *s, uint64_t position)
{
	return position < s->end && s->end - position <= LOG_ENTRIES &&
	       s->next.offset - s->entry[position % LOG_ENTRIES].offset <= LOG_KEY_BYTES;
}

static struct bytes log_key(const struct change_source *s, uint64_t position)
{
	const struct log_entry *e = &s->entry[position % LOG_ENTRIES];

	return bytes_of(s->keys + e->offset % LOG_KEY_BYTES, e->len);
}

static bool is_logging(const struct ring *ring)
{
	const struct change_part *p = &ring->reconfigure->part;

	return p->step >= STEP(FREEZE) && p->step < STEP(SEAL) && p->role == ROLE(OWNER);
}

static void item_written(void *ctx, struct bytes stored, uint32_t weight)
{
	struct bytes key = bytes_of(stored.data + 2, stored.len - 2);
	struct ring *ring = ctx;
	struct change_source *s = ring->reconfigure->source;
	uint64_t *slot;

	if (!is_logging(ring) || !s->reader_n || stored.data[1] != ring->hard.arc.class ||
	    !ring_arc_has(&ring->hard.arc, key))
		return;
	slot = &s->slot[crc32c(0, key.data, key.len) % LOG_SLOTS];
	if (*slot >= s->read && log_has(s, *slot) && bytes_eq(log_key(s, *slot), key))
		return;
	*slot = s->end;
	s->next.len = (uint32_t)key.len;
	s->entry[s->end++ % LOG_ENTRIES] = s->next;
	memcpy(s->keys + s->next.offset % LOG_KEY_BYTES, key.data, key.len);
	s->next.offset += key.len;
	s->next.weight += weight;
}

static bool reader_lags(const struct change_source *s, const struct log_reader *r)
{
	const struct log_entry *e = &s->entry[r->position % LOG_ENTRIES];

	return log_has(s, r->position) &&
	       (s->next.weight - e->weight > (r->copying ? LAG_COPYING : LAG_FOLLOWING) ||
		s->next.offset - e->offset > LOG_KEY_BYTES / 4);
}

bool reconfigure_throttles(struct ring *ring)
{
	const struct change_source *s = ring->reconfigure->source;

	for (uint32_t i = 0; is_logging(ring) && i < s->reader_n; i++) {
		if (reader_lags(s, &s->reader[i]) &&
		    env_now(ring->env) - s->reader[i].heard_ns < READER_SILENT_NS) {
			ring->reconfigure->count.throttled++;
			return true;
		}
	}
	return false;
}

/* Return: false if the log cannot serve this reader. */
static bool reader_update(struct change_source *s, const struct log_reader *r)
{
	uint32_t i = 0;

	while (i < s->reader_n && !xos_id_eq(&s->reader[i].id, &r->id))
		i++;
	if (i == RECONFIGURE_NODES_MAX || (r->position != s->end && !log_has(s, r->position)))
		return false;
	s->reader_n += i == s->reader_n;
	s->reader[i] = *r;
	return true;
}

/* Read the logged keys that the reader has copied already into the ring's page. Return: 0 or -EIO. */
static int changes_fill(struct ring *ring, const struct ring_arc *range,
			struct wire_reconfigure_items *a)
{
	const struct change_source *s = ring->reconfigure->source;
	uint8_t mem[PAGE_KEY_MAX];

	page_clear(&ring->page, 0, ring->cfg.chunk_max);
	for (; a->position < s->end; a->position++) {
		struct buf record = buf_of(ring->merge_mem, PAGE_RECORD_MAX);
		struct bytes key = log_key(s, a->position);
		int err;

		if (!ring_arc_has(range, key) || (a->has_cursor && bytes_cmp(key, a->cursor) >= 0))
			continue;
		err = store_get(ring->store, page_key(range->class, key, mem), &record);
		if (err && err != -ENOENT)
			return -EIO;
		if (!err && !page_append(&ring->page, key, buf_bytes(&record), 0))
			break;
	}
	return 0;
}

static int items_fill(struct ring *ring, const struct ring_arc *range, bool page,
		      struct wire_reconfigure_items *a)
{
	struct page *p = &ring->page;

	if (!page)
		return changes_fill(ring, range, a);
	if (page_fill(p, ring->store, range->class, a->cursor, ring_key_bytes(&range->end),
		      range->open, 0, ring->cfg.chunk_max))
		return -EIO;
	a->has_cursor = p->more;
	a->cursor = ring_key_bytes(&p->next);
	return 0;
}

/* A node that has restarted has lost its log, and has completed no step. */
static bool may_supply(const struct ring *ring, uint64_t change, const struct ring_arc *range)
{
	const struct change_part *p = &ring->reconfigure->part;
	struct ring_arc common;

	return change == p->plan.change && p->completed >= STEP(FREEZE) && p->role == ROLE(OWNER) &&
	       p->arc_changes == ring->changes && range->class == ring->hard.arc.class &&
	       ring_arc_cut(range, &ring->hard.arc, &common) && ring_arc_same(range, &common);
}

void change_pull_recv(struct ring *ring, const struct env_peer *from,
		      const struct wire_reconfigure_pull *q)
{
	struct change_source *s = ring->reconfigure->source;
	struct wire_ring_item items[PAGE_ITEMS_MAX];
	uint8_t horizon[RING_HORIZON_LEN];
	struct wire_reconfigure_items a = { .query_id = q->query_id,
					    .items = { .v = items },
					    .cursor = q->cursor,
					    .has_cursor = q->has_cursor,
					    .position = q->has_position ? q->position : s->end,
					    .horizon = ring_horizon_wire(ring, horizon),
					    .sealed = reconfigure_reached(ring, STEP(SEAL)) };
	const struct log_reader reader = { from->id, a.position, env_now(ring->env),
					   q->has_cursor };
	struct ring_arc range;

	ring_arc_get(&range, &q->range);
	if (!may_supply(ring, q->change, &range) || s->failed)
		return;
	s->failed = !reader_update(s, &reader);
	ring->reconfigure->count.log_full += s->failed;
	if (s->failed || items_fill(ring, &range, q->page, &a))
		return;
	for (const struct page_item *i = ring->page.item; a.items.n < ring->page.n; i++)
		items[a.items.n++] = (struct wire_ring_item){ .key = i->key, .record = i->record };
	s->read = max_u64(s->read, a.position);
	a.pending = a.position < s->end;
	ring_link_send(ring->link, &wire_reconfigure_items_msg, &a, from, true);
}

/* No transfer runs during a change, so the store's one watcher is free. */
void change_source_start(struct ring *ring)
{
	struct change_source *s = ring->reconfigure->source;

	memset(s, 0, offsetof(struct change_source, reader));
	s->failed = !zones_watch(ring->store, item_written, ring);
}

bool change_source_failed(const struct ring *ring)
{
	return ring->reconfigure->source->failed;
}

size_t change_source_size(void)
{
	return sizeof(struct change_source);
}
