// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Snapshots in the store: chunks with a checksum each, first those with the
 * sessions, then the bytes of the service, then the key table; last a description.
 * A record of the append log puts one in force; only then entries and older snapshots go.
 */
#include <errno.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <vnode/order/order_priv.h>

/* Chunks shown to the service in one turn. */
#define RESTORE_TURN 16
/* A chunk of keys counts as this many, because each of its keys has to be indexed. */
#define KEYS_WEIGHT  4
/* Chunks of an old snapshot that are deleted in one batch. */
#define DROP_KEYS    256

static const char snap_prefix[] = "order/";

void snap_key(const struct order_group *g, uint64_t snapshot, uint32_t number, uint8_t *key)
{
	memcpy(key, snap_prefix, 6);
	be64_store(key + 6, g->id);
	be64_store(key + 14, snapshot);
	be32_store(key + 22, number);
}

void snap_to_wire(const struct osnap *s, struct wire_order_member *v, struct wire_order_base *out)
{
	*out = (struct wire_order_base){
		.index = s->index,
		.term = s->term,
		.time = s->time,
		.snapshot = s->id,
	};
	members_to_wire(&s->members, v, &out->members);
}

int snap_from_wire(const struct wire_order_base *in, struct osnap *out)
{
	*out = (struct osnap){ .id = in->snapshot, .index = in->index };
	out->term = in->term;
	out->time = in->time;
	return members_from_wire(&in->members, &out->members);
}

int snap_submit(struct order_group *g, enum owrite_kind kind, uint64_t id, uint32_t number,
		struct bytes value)
{
	struct owrite *w = disk_write_get(g, kind);
	uint8_t key[ORDER_SNAP_KEY_LEN];
	struct store_op op = { .key = bytes_of(key, sizeof(key)), .value = value };
	int err;

	if (!w)
		return -ENOSPC;
	w->snapshot = id;
	w->get_gen = g->install.gen;
	snap_key(g, id, number, key);
	err = store_submit(g->o->store, &op, 1, &w->ticket);
	if (!err)
		return 0;
	disk_write_put(w);
	g->o->stats.refused_writes++;
	if (err != -ENOSPC)
		order_fail(g->o, "the store refuses a chunk", err);
	return err;
}

static int read_key(struct order_group *g, uint64_t id, uint32_t number)
{
	uint8_t key[ORDER_SNAP_KEY_LEN];

	snap_key(g, id, number, key);
	g->o->chunk.len = 0;
	return store_get(g->o->store, bytes_of(key, sizeof(key)), &g->o->chunk);
}

int snap_load_meta(struct order_group *g, uint64_t id, struct osnap *out)
{
	struct wire_order_snapshot m;
	int err = read_key(g, id, ORDER_META_NUMBER);

	if (!err)
		err = wire_order_snapshot_decode(buf_bytes(&g->o->chunk), &m);
	if (!err)
		err = snap_from_wire(&m.base, out);
	if (err || out->id != id)
		return err ? err : -EBADMSG;
	out->chunks = m.chunks;
	out->crc = m.crc;
	return 0;
}

int snap_read_chunk(struct order_group *g, uint64_t id, uint32_t number, struct bytes *stored,
		    struct wire_order_chunk *c)
{
	int err = read_key(g, id, number);

	*stored = buf_bytes(&g->o->chunk);
	if (!err)
		err = wire_order_chunk_decode(*stored, c);
	if (!err && (c->snapshot != id || c->number != number))
		err = -EBADMSG;
	return err;
}

int snap_scan(struct order_group *g, uint32_t number, store_visit_fn visit, void *ctx)
{
	uint8_t from[ORDER_SNAP_KEY_LEN], to[ORDER_SNAP_KEY_LEN];

	snap_key(g, g->snap.id, number, from);
	snap_key(g, g->snap.id, g->snap.chunks, to);
	return store_scan(g->o->store, bytes_of(from, sizeof(from)), bytes_of(to, sizeof(to)),
			  visit, ctx);
}

/*
 * Delete a long snapshot without a look at it: each step of a scan reads a whole chunk. False: it is
 * short, or the disk is behind, so it is to be swept.
 */
static bool drop(struct order_group *g, const struct osnap *s)
{
	uint8_t keys[DROP_KEYS][ORDER_SNAP_KEY_LEN];
	struct store_op op[DROP_KEYS] = { 0 };
	uint32_t n;

	/* A scan would stop at a damaged chunk. */
	if (s->chunks <= ORDER_JANITOR_KEYS && !g->slot.dead)
		return false;
	for (uint32_t at = 0; at <= s->chunks; at += n) {
		struct owrite *w = disk_write_get(g, OWRITE_JANITOR);

		if (!w)
			return false;
		for (n = 0; n < DROP_KEYS && at + n <= s->chunks; n++) {
			snap_key(g, s->id, at + n < s->chunks ? at + n : ORDER_META_NUMBER,
				 keys[n]);
			op[n].key = bytes_of(keys[n], ORDER_SNAP_KEY_LEN);
			op[n].del = true;
		}
		if (store_submit(g->o->store, op, n, &w->ticket)) {
			disk_write_put(w);
			return false;
		}
	}
	return true;
}

/* --- making one ------------------------------------------------------------------ */

static bool submit_chunk(struct order_group *g, struct wire_order_chunk *c)
{
	struct omake *k = &g->make;
	struct buf *b = &g->o->chunk;

	c->snapshot = k->s.id;
	c->number = k->s.chunks;
	b->len = 0;
	xassert(!wire_order_chunk_encode(c, b));
	if (snap_submit(g, OWRITE_CHUNK, k->s.id, k->s.chunks, buf_bytes(b)))
		return false;
	k->s.crc = crc32c(k->s.crc, b->data, b->len);
	k->s.chunks++;
	k->pending++;
	return true;
}

/* The sessions as they are now. They wait for the disk like everything else. */
static bool submit_sessions(struct order_group *g)
{
	struct wire_order_session *v = g->o->sessions;
	uint32_t at = 0;

	while (at < g->sessions.n) {
		uint32_t n = session_save(g, at, g->o->cfg.chunk_bytes, v);
		struct wire_order_chunk c = { .sessions = { .v = v, .n = n } };

		if (!submit_chunk(g, &c))
			return false;
		at += n;
	}
	return true;
}

static bool submit_buf(struct order_group *g)
{
	struct omake *k = &g->make;
	struct wire_order_chunk c = { .has_data = !k->keys,
				      .data = buf_bytes(&k->buf),
				      .has_keys = k->keys,
				      .keys = buf_bytes(&k->buf) };

	if (!k->buf.len && !k->keys)
		return true;
	if (k->pending >= 2 * g->o->cfg.chunks_inflight || !submit_chunk(g, &c))
		return false;
	k->buf.len = 0;
	k->keys = false;
	return true;
}

/* The last bytes of the service and the key table, as fast as the disk takes them. */
static bool submit_rest(struct order_group *g)
{
	while (submit_buf(g)) {
		g->make.keys = keytab_save(&g->keytab, &g->make.buf);
		if (!g->make.keys)
			return true;
	}
	return false;
}

static void make_free(struct order_group *g)
{
	if (!g->make.active)
		return;
	g->make.active = false;
	keytab_save_end(&g->keytab);
	g->o->making--;
	g->snaps.janitor = true;
}

/*
 * The first members stand in no entry. Who joined and gets the log from its beginning knows of none
 * until it has applied a change, and nobody could use a snapshot without them.
 */
static bool has_news(const struct order_group *g)
{
	return !g->snaps.restoring && !g->install.diverged && g->applied.index > g->snap.index &&
	       (g->applied.members.n || MUTANT(order_snapshot_of_nobody));
}

enum order_status order_snapshot_begin(struct order_group *g)
{
	struct omake *k = &g->make;

	if (!g->open)
		return ORDER_CLOSED;
	if (k->active || g->o->making == g->o->cfg.snapshots_max || g->snaps.told != g->snap.id)
		return ORDER_BUSY;
	if (!has_news(g))
		return ORDER_BAD;
	*k = (struct omake){ .buf = k->buf, .active = true };
	k->buf.len = 0;
	k->s.id = env_random(g->o->env) | 1;
	k->s.index = g->applied.index;
	k->s.term = g->applied.term;
	k->s.time = g->applied.time;
	k->s.members = g->applied.members;
	g->o->making++;
	keytab_save_begin(&g->keytab);
	if (submit_sessions(g))
		return ORDER_OK;
	make_free(g);
	return ORDER_BUSY;
}

enum order_status order_snapshot_write(struct order_group *g, struct bytes data, size_t *taken)
{
	struct buf *b = &g->make.buf;

	*taken = 0;
	if (!g->make.active || g->make.ended)
		return ORDER_CLOSED;
	while (*taken < data.len) {
		size_t n = data.len - *taken;

		if (b->len == b->cap && !submit_buf(g)) {
			g->make.blocked = true;
			return ORDER_BUSY;
		}
		n = n < b->cap - b->len ? n : b->cap - b->len;
		buf_append(b, data.data + *taken, n);
		*taken += n;
	}
	return ORDER_OK;
}

/* When all chunks are durable, the description follows. */
static void make_go_on(struct order_group *g)
{
	struct wire_order_member v[ORDER_MEMBERS_MAX];
	struct wire_order_snapshot m = { 0 };
	struct omake *k = &g->make;
	struct buf *b = &g->o->chunk;

	if (!k->ended || !submit_rest(g) || k->pending || k->meta)
		return;
	snap_to_wire(&k->s, v, &m.base);
	m.chunks = k->s.chunks;
	m.crc = k->s.crc;
	b->len = 0;
	xassert(!wire_order_snapshot_encode(&m, b));
	k->meta = !snap_submit(g, OWRITE_META, k->s.id, ORDER_META_NUMBER, buf_bytes(b));
}

void snap_make_run(struct order_group *g)
{
	struct omake *k = &g->make;

	if (!k->active)
		return;
	make_go_on(g);
	if (!k->blocked || k->ended)
		return;
	k->blocked = false;
	if (g->service->snapshot_room)
		g->service->snapshot_room(g->ctx);
}

void order_snapshot_end(struct order_group *g)
{
	if (!g->make.active)
		return;
	g->make.ended = true;
	make_go_on(g);
	order_touch(g);
}

void order_snapshot_cancel(struct order_group *g)
{
	make_free(g);
}

void snap_give_up(struct order_group *g)
{
	uint64_t index = g->make.s.index;

	if (!g->make.active)
		return;
	make_free(g);
	if (g->service->snapshot_done)
		g->service->snapshot_done(g->ctx, index, ORDER_CLOSED);
}

void snap_written(struct order_group *g, const struct owrite *w)
{
	struct omake *k = &g->make;

	if (!k->active || w->snapshot != k->s.id)
		return;
	if (w->kind == OWRITE_META) {
		g->snaps.old = g->snap;
		g->snap = k->s;
		g->snaps.foreign = false;
		make_free(g);
		g->o->stats.snapshots++;
		disk_base(g, false);
		return;
	}
	k->pending--;
	snap_make_run(g);
}

void snap_durable(struct order_group *g, uint64_t id)
{
	if (id != g->snap.id || g->snaps.told == id)
		return;
	g->snaps.told = id;
	g->snaps.janitor = true;
	drop(g, &g->snaps.old);
	g->snaps.old.chunks = 0;
	snap_compact(g);
	g->install.owed |= g->leader != 0;
	if (g->open && g->service->snapshot_done && !g->snaps.foreign)
		g->service->snapshot_done(g->ctx, g->snap.index, ORDER_OK);
}

/* What the contents of all entries from @index on take. */
static uint64_t bytes_from(const struct olog *l, uint64_t index)
{
	return index <= l->last ? l->tail - olog_at(l, index)->pos : 0;
}

void snap_compact(struct order_group *g)
{
	uint64_t to = g->snap.index,
		 late = to - (to < g->o->cfg.trailing ? to : g->o->cfg.trailing);

	if (g->snaps.told != g->snap.id || !to || to > g->applied.index)
		return;
	/* Members that are a little late get entries, unless these take much, or somebody waits for the room. */
	olog_drop(&g->log, late);
	if (bytes_from(&g->log, g->log.first) - bytes_from(&g->log, to + 1) > g->log.size / 8 ||
	    !apply_room(g, ORDER_DATA_MAX, ORDER_ROOM_NEW))
		olog_drop(&g->log, to);
}

void snap_ask(struct order_group *g)
{
	if (!g->open || g->make.active || g->snaps.told != g->snap.id || !has_news(g) ||
	    !g->service->snapshot_wanted)
		return;
	g->snaps.wanted_at = g->applied.index;
	g->service->snapshot_wanted(g->ctx, g->applied.index);
}

/* Is the newest snapshot on its way to a member? With another one it would have to begin anew. */
static bool snap_travels(const struct order_group *g)
{
	uint64_t now = env_now(g->o->env), patience = 2 * order_election_ns(g);

	for (uint32_t i = 0; i < g->members.n && g->role == ORDER_LEADER; i++) {
		const struct oprogress *p = &g->progress[i];

		if (p->tag != g->tag && p->send == OSEND_SNAPSHOT && p->snapshot == g->snap.id &&
		    now - p->heard_ns < patience)
			return true;
	}
	return false;
}

bool snap_due(const struct order_group *g)
{
	uint64_t bytes = (uint64_t)g->snap.chunks * g->o->cfg.chunk_bytes,
		 entries = g->o->cfg.snapshot_entries;

	return g->applied.index >= g->snap.index + entries &&
	       g->applied.index >= g->snaps.wanted_at + entries / 2 &&
	       bytes_from(&g->log, g->snap.index + 1) >= bytes;
}

void snap_want(struct order_group *g)
{
	uint64_t entries = g->o->cfg.log_entries / 8, bytes = g->log.size / 8;
	bool travels = snap_travels(g);

	snap_compact(g);
	/* a quarter of it is in use, or half; in any case less than what clients may use */
	if ((snap_due(g) && !travels) ||
	    !olog_room(&g->log, 0, entries * (travels ? 4 : 6), bytes * (travels ? 5 : 6)))
		snap_ask(g);
}

/* --- restoring ------------------------------------------------------------------- */

void snap_restore_start(struct order_group *g)
{
	snap_give_up(g);
	ops_replaced(g);
	g->snaps.restoring = true;
	g->snaps.restore_chunk = 0;
	g->snaps.restore_crc = 0;
	g->snaps.restore_begun = false;
	order_touch(g);
}

static void restore_end(struct order_group *g)
{
	g->snaps.restoring = false;
	g->applied.index = g->snap.index;
	g->applied.term = g->snap.term;
	g->applied.time = g->snap.time;
	if (g->commit < g->applied.index)
		g->commit = g->applied.index;
	g->service->restore_end(g->ctx);
	members_committed(g, &g->snap.members, g->snap.index);
}

/**
 * struct restoring - chunks that are shown to the service
 * @g: group
 * @n: how many were
 * @good: none of them is damaged
 */
struct restoring {
	struct order_group *g;
	uint32_t n;
	bool good;
};

static int restore_keys(struct order_group *g, const struct wire_order_chunk *c)
{
	if (!c->has_keys || MUTANT(order_key_not_saved))
		return 0;
	if (c->has_data || !g->o->cfg.keytab.capacity)
		return -EPROTO;
	if (!g->keytab.started)
		keytab_start(&g->keytab, env_random(g->o->env));
	return keytab_load(&g->keytab, c->keys);
}

static bool restore_chunk(void *ctx, struct bytes key, struct bytes value)
{
	struct restoring *r = ctx;
	struct order_group *g = r->g;
	struct wire_order_chunk c;

	r->good = !wire_order_chunk_decode(value, &c) && c.snapshot == g->snap.id &&
		  c.number == g->snaps.restore_chunk && !session_load(g, &c.sessions) &&
		  !restore_keys(g, &c);
	if (!r->good)
		return false;
	if (c.has_data && !g->service->restore_data(g->ctx, c.data)) {
		g->applied.paused = true;
		return false;
	}
	g->snaps.restore_crc = crc32c(g->snaps.restore_crc, value.data, value.len);
	g->snaps.restore_chunk++;
	r->n += c.has_keys ? KEYS_WEIGHT : 1;
	return r->n < RESTORE_TURN && g->snaps.restore_chunk < g->snap.chunks;
}

bool snap_restore_run(struct order_group *g)
{
	struct restoring r = { .g = g };

	if (!g->snaps.restore_begun) {
		g->snaps.restore_begun = true;
		session_clear(g);
		g->service->restore_begin(g->ctx, g->snap.index);
	}
	if (g->snaps.restore_chunk < g->snap.chunks) {
		if (snap_scan(g, g->snaps.restore_chunk, restore_chunk, &r) || !r.good) {
			order_group_damaged(g, "a chunk of its snapshot is damaged");
			return false;
		}
		if (g->applied.paused)
			return false;
		if (r.n >= RESTORE_TURN) {
			order_touch(g);
			return false;
		}
		if (g->snaps.restore_chunk < g->snap.chunks) {
			order_group_damaged(g, "a chunk of its snapshot is missing");
			return false;
		}
	}
	if (g->snaps.restore_crc != g->snap.crc) {
		order_group_damaged(g, "a chunk belongs to another snapshot");
		return false;
	}
	restore_end(g);
	return true;
}

/* --- tidying up ------------------------------------------------------------------ */

struct sweep {
	uint8_t keys[ORDER_JANITOR_KEYS][ORDER_SNAP_KEY_LEN];
	uint32_t n;
};

static bool sweep_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct sweep *s = ctx;

	if (key.len == ORDER_SNAP_KEY_LEN)
		memcpy(s->keys[s->n++], key.data, key.len);
	return s->n < ORDER_JANITOR_KEYS;
}

/* Delete some chunks of the group but those of @keep. False: nothing is left, or the disk is behind. */
static bool sweep(struct order_group *g, uint64_t keep)
{
	uint8_t from[ORDER_SNAP_KEY_LEN], to[ORDER_SNAP_KEY_LEN];
	struct store_op op[ORDER_JANITOR_KEYS] = { 0 };
	struct sweep s = { .n = 0 };
	struct owrite *w;
	int err;

	snap_key(g, 0, 0, from);
	snap_key(g, keep ? keep : UINT64_MAX, keep ? 0 : UINT32_MAX, to);
	err = store_scan(g->o->store, bytes_of(from, sizeof(from)), bytes_of(to, sizeof(to)),
			 sweep_visit, &s);
	if (!err && s.n < ORDER_JANITOR_KEYS && keep) {
		snap_key(g, keep + 1, 0, from);
		snap_key(g, UINT64_MAX, UINT32_MAX, to);
		err = store_scan(g->o->store, bytes_of(from, sizeof(from)),
				 bytes_of(to, sizeof(to)), sweep_visit, &s);
	}
	if (!s.n)
		return false;
	w = disk_write_get(g, OWRITE_JANITOR);
	if (!w)
		return false;
	for (uint32_t i = 0; i < s.n; i++) {
		op[i].key = bytes_of(s.keys[i], ORDER_SNAP_KEY_LEN);
		op[i].del = true;
	}
	err = store_submit(g->o->store, op, s.n, &w->ticket);
	if (err)
		disk_write_put(w);
	return !err;
}

void snap_janitor(struct order_group *g)
{
	if (!g->snaps.janitor || g->make.active || g->get.active || g->disk.base_owed ||
	    g->disk.base_seq > g->o->wal_durable)
		return;
	/* If the log is older than the store, the chunks that look abandoned are the newest. */
	if (!rollback_cleared(g))
		return;
	/* Until then a scan reads them all, to skip them: a GiB takes longer than heartbeats may. */
	if (g->o->deleting)
		return;
	g->snaps.janitor = sweep(g, g->snap.id);
}

void snap_delete_all(struct order_group *g)
{
	uint64_t keep = drop(g, &g->snap) && g->snap.chunks ? g->snap.id : 0;

	drop(g, &g->snaps.old);
	if (g->make.s.id != g->snap.id)
		drop(g, &g->make.s);
	if (g->get.s.id != g->snap.id)
		drop(g, &g->get.s);
	while (sweep(g, keep))
		;
}
