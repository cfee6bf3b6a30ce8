// SPDX-License-Identifier: GPL-2.0-or-later
/* Records that this node keeps for others, because it lies near to their places. */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

/* A message may be on its way for so long. */
#define DROPPED_NS (30 * ENV_SEC)

/* Those whose time is over go when somebody comes across them. */
static bool expired(struct directory *d, struct dir_piece *p)
{
	if (p->until_ns > env_now(d->env))
		return false;
	d->count.expired++;
	dir_map_del(&d->held, p->id);
	d->count.held = d->held.n;
	return true;
}

static void drop_expired(struct directory *d)
{
	struct dir_piece *p = dir_map_from(&d->held, 0);

	while (p) {
		uint64_t next = p->id + 1;

		expired(d, p);
		p = next ? dir_map_from(&d->held, next) : NULL;
	}
}

/* A full table gives up its oldest tombstone rather than refuse a record. */
static void evict_withdrawn(struct directory *d)
{
	const struct dir_piece *oldest = NULL;

	for (uint32_t b = 0; b < MAP_BUCKETS; b++) {
		for (const struct dir_piece *p = d->held.bucket[b]; p; p = p->next) {
			if (p->gone && (!oldest || p->version < oldest->version))
				oldest = p;
		}
	}
	if (!oldest)
		return;
	d->count.evicted++;
	dir_map_del(&d->held, oldest->id);
}

/* A record is not to be held any more. What was sent before may still arrive. */
static void drop(struct directory *d, struct dir_piece *p, uint64_t stamp)
{
	p->dropped = true;
	p->stamp = stamp;
	p->until_ns = env_now(d->env) + DROPPED_NS;
}

/* Only its provider decides about a record, and who sent a message is known for sure. */
static bool may_store(struct directory *d, const struct xos_id *provider,
		      const struct wire_dir_held *held, struct wire_dir_record *m)
{
	if (wire_dir_record_decode(held->record, m) || m->ttl_ms > DIR_TTL_MAX_MS ||
	    held->left_ms > m->ttl_ms) {
		d->count.malformed++;
		return false;
	}
	if (xos_id_eq(&m->provider, provider) || MUTANT(dir_anyone_stores))
		return true;
	d->count.forged++;
	return false;
}

bool held_put(struct directory *d, const struct xos_id *provider, const struct wire_dir_store *in)
{
	uint64_t until = env_now(d->env) + in->held.left_ms * ENV_MS, id;
	struct wire_dir_record m;
	struct dir_piece *p;

	if (!may_store(d, provider, &in->held, &m))
		return false;
	id = dir_record_id(&m);
	p = dir_map_from(&d->held, id);
	p = p && p->id == id ? p : NULL;
	if (p && MUTANT(dir_stale_wins))
		p->version = p->stamp = 0;
	if (p && in->stamp < p->stamp)
		return true;
	if (MUTANT(dir_never_expires))
		until += DIR_TTL_MAX_MS * ENV_MS;
	if (!in->held.left_ms) {
		if (p)
			drop(d, p, in->stamp);
		return true;
	}
	/* What was withdrawn must not come back from a holder that keeps it for longer. */
	if (p && m.gone && p->until_ns > until)
		until = p->until_ns;
	if (d->held_pool.used == d->held_pool.limit)
		drop_expired(d);
	if (!p && d->held_pool.used == d->held_pool.limit)
		evict_withdrawn(d);
	if (dir_map_put(&d->held, &m, in->held.record, until) < 0) {
		d->count.held_refused++;
		return false;
	}
	p = dir_map_from(&d->held, id);
	p->stamp = in->stamp;
	p->dropped = false;
	d->count.stored++;
	d->count.held = d->held.n;
	return true;
}

static void answer(struct directory *d, const struct env_peer *to, const struct wire_dir_answer *m)
{
	struct buf b = buf_of(d->out, sizeof(d->out));

	xassert(!wire_dir_answer_encode(m, &b));
	/* Lost or refused is the same: the question comes again. */
	(void)env_send_peer(d->env, to, b.len <= ENV_DGRAM_MSG_MAX ? ENV_DGRAM : ENV_STREAM,
			    buf_bytes(&b));
}

void held_store(struct directory *d, const struct env_peer *from, struct bytes msg)
{
	struct wire_dir_answer a = { .ask_id = 0 };
	struct wire_dir_store m;

	if (wire_dir_store_decode(msg, &m)) {
		d->count.malformed++;
		return;
	}
	a.ask_id = m.ask_id;
	a.refused = !held_put(d, &from->id, &m);
	answer(d, from, &a);
}

static bool held_matches(struct directory *d, const struct wire_dir_record *m,
			 struct query_notes *notes)
{
	bool matches = record_matches(&d->query, m, &d->set);

	notes_take(notes, &d->query, &d->set);
	return matches;
}

uint64_t held_each(struct directory *d, const struct kad_want *want, uint64_t from,
		   struct query_notes *notes,
		   bool (*fn)(void *ctx, const struct dir_piece *p, uint32_t left_ms), void *ctx)
{
	uint64_t now = env_now(d->env), next = from;
	struct dir_piece *p = dir_map_from(&d->held, from);
	struct trie_key space;

	dir_place(want->space, 0, &space);
	for (; p; p = next ? dir_map_from(&d->held, next) : NULL) {
		struct wire_dir_record m;

		next = p->id + 1;
		if (p->dropped || p->space != space.w[0] ||
		    p->key_hash % want->parts != want->part || expired(d, p))
			continue;
		xassert(!wire_dir_record_decode(bytes_of(p->record, p->len), &m));
		if (!bytes_eq(m.space, want->space) ||
		    (want->by_key && !bytes_eq(m.key, want->key)))
			continue;
		/* Also those that were withdrawn: another holder may not know it. */
		if (!p->gone && want->text.len && !held_matches(d, &m, notes))
			continue;
		if (!fn(ctx, p, p->until_ns > now ? (uint32_t)((p->until_ns - now) / ENV_MS) : 0))
			return p->id;
	}
	return 0;
}

/* Records on the way into an answer. */
struct pile {
	struct wire_dir_held *v;
	uint32_t n;
	size_t bytes;
};

static bool pile_add(void *ctx, const struct dir_piece *p, uint32_t left_ms)
{
	struct pile *pile = ctx;

	if (pile->n == WIRE_DIR_HELD_MAX || pile->bytes + p->len > HELD_ANSWER_MAX - 8192)
		return false;
	pile->bytes += p->len + 32u;
	pile->v[pile->n++] =
		(struct wire_dir_held){ .left_ms = left_ms, .record = bytes_of(p->record, p->len) };
	return true;
}

/* What somebody wants of the records here; false when that is not understood. */
static bool find_held(struct directory *d, const struct wire_dir_ask *m, struct wire_dir_answer *a,
		      struct query_notes *notes)
{
	struct kad_want want = { .space = m->space,
				 .part = m->part,
				 .parts = m->parts,
				 .key = m->key,
				 .by_key = m->has_key,
				 .text = m->text };
	struct pile pile = { .v = d->held_out };
	struct query_error err;

	if (!m->parts || (m->text.len && query_parse(m->text, &d->query, &err)))
		return false;
	a->next = held_each(d, &want, m->from, notes, pile_add, &pile);
	a->has_next = a->next != 0;
	a->held = (struct wire_dir_held_list){ .v = pile.v, .n = pile.n };
	return true;
}

void held_ask(struct directory *d, const struct env_peer *from, struct bytes msg)
{
	struct wire_dir_answer a = { .ask_id = 0 };
	const struct contact *near[KAD_K];
	struct wire_node nodes[KAD_K];
	struct wire_dir_ask m;
	struct query_notes notes = { .v = { 0 } };
	uint8_t encoded[NOTES_WIRE_MAX];
	struct trie_key place;

	if (wire_dir_ask_decode(msg, &m) || (m.has_space && !find_held(d, &m, &a, &notes))) {
		d->count.malformed++;
		return;
	}
	a.ask_id = m.ask_id;
	a.notes = notes_encode(&notes, encoded);
	a.has_notes = m.has_space;
	if (m.has_place) {
		dir_place_load(m.place, &place);
		a.nodes.n = kad_nearest(&d->kad, &place, near);
		a.nodes.v = nodes;
		for (uint32_t i = 0; i < a.nodes.n; i++)
			nodes[i] = (struct wire_node){ near[i]->peer.id, near[i]->peer.addr };
	}
	answer(d, from, &a);
}
