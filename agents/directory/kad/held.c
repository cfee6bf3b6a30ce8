// SPDX-License-Identifier: GPL-2.0-or-later
/* Records that this node keeps for others, because it lies near to their places. */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

/* A message may be on its way for so long. */
#define DROPPED_NS (30 * ENV_SEC)
/* Work for one reply: a record that is evaluated counts 16, one of another part 1. */
#define PAGE_WORK  (16 * 2048)
/* A start is announced this many times, at doubling intervals, because datagrams may be lost. */
#define ANNOUNCEMENTS 5
#define ANNOUNCE_NS   (250 * ENV_MS)

static void expire(struct directory *d)
{
	d->count.expired += table_expire(&d->held, env_now(d->env));
	d->count.held = d->held.n;
}

/* Only its provider decides about a record, and who sent a message is known for sure. */
static bool may_store(struct directory *d, const struct xos_id *provider,
		      const struct wire_dir_store *in, struct wire_dir_record *m)
{
	const struct wire_dir_held *held = &in->held;

	if (wire_dir_record_decode(held->record, m) || m->ttl_ms > DIR_TTL_MAX_MS ||
	    held->left_ms > m->ttl_ms ||
	    (in->has_child && (!in->has_bucket || in->child >= PHT_FANOUT))) {
		d->count.malformed++;
		return false;
	}
	if (xos_id_eq(&m->provider, provider) || MUTANT(dir_anyone_stores))
		return true;
	d->count.forged++;
	return false;
}

void held_describe(const struct directory *d, uint64_t bucket, struct wire_dir_answer *a)
{
	a->has_load = a->has_children = true;
	for (const struct table_entry *e = table_from(&d->held, bucket, 0);
	     e && a->load < d->cfg.bucket_max; e = table_next(&d->held, e)) {
		if (e->by_id.minor < PHT_FANOUT)
			a->children |= (uint16_t)(1U << e->by_id.minor);
		else
			a->load += !e->gone && !e->dropped;
	}
}

static bool has_space(struct directory *d, struct table_share *s, const struct wire_dir_store *in,
		      const struct table_entry *e, bool gone)
{
	bool adds_record = !gone && !in->has_bucket && !(e && e->counted);

	if (adds_record &&
	    (s->records >= d->held.records_max || (in->has_quota && s->records >= in->quota)))
		return false;
	return e || table_admits(&d->held, s);
}

/* Until its provider has tried again, results from this node may lack the record. */
static void refuse(struct directory *d, struct table_share *s, const struct wire_dir_store *in)
{
	uint64_t ns = in->held.left_ms * ENV_MS, max = 2 * d->cfg.republish_ns;
	uint64_t until = env_now(d->env) + (ns < max ? ns : max);

	d->count.held_refused++;
	if (s && !(in->awaited && in->first) && until > s->overflow_ns)
		s->overflow_ns = until;
}

static bool keep(struct directory *d, const struct wire_dir_store *in,
		 const struct wire_dir_record *m, uint64_t bucket, uint64_t id)
{
	uint64_t now = env_now(d->env), until = now + in->held.left_ms * ENV_MS;
	struct table_share *s = table_share(&d->held, m->space, now, true);
	struct table_entry *e = table_find(&d->held, bucket, id);

	if (MUTANT(dir_never_expires))
		until += DIR_TTL_MAX_MS * ENV_MS;
	/* A tombstone must outlast what it replaces, and a mark the entries of all providers. */
	if (e && (m->gone || in->has_child) && table_until(e) > until)
		until = table_until(e);
	e = s && has_space(d, s, in, e, m->gone) ?
		    table_put(&d->held, s, bucket, id, &in->held, until) :
		    NULL;
	if (!e) {
		refuse(d, s, in);
		return false;
	}
	e->version = m->version;
	e->stamp = in->stamp;
	e->copies = in->held.copies;
	e->gone = m->gone;
	e->dropped = false;
	if (!in->has_bucket && !e->keyed) {
		e->key_hash = dir_key_hash(m->key);
		e->keyed = true;
		tree_insert(&d->held.by_key, &e->by_key, bucket ^ e->key_hash, id);
	}
	if (m->gone)
		table_bury(&d->held, e);
	else if (!in->has_bucket)
		table_count(&d->held, e);
	d->count.stored++;
	d->count.held = d->held.n;
	return true;
}

void held_put(struct directory *d, const struct xos_id *provider, const struct wire_dir_store *in,
	      struct wire_dir_answer *a)
{
	struct wire_dir_record m;
	struct table_entry *e;
	uint64_t bucket, id;

	a->refused = !may_store(d, provider, in, &m);
	if (a->refused ||
	    (!in->has_child && in->held.left_ms && m.version < names_cutoff(d, m.space)))
		return;
	expire(d);
	bucket = in->has_bucket ? in->bucket : dir_space_hash(m.space);
	id = in->has_child ? in->child : dir_record_id(&m);
	e = table_find(&d->held, bucket, id);
	if (e && MUTANT(dir_stale_wins))
		e->version = e->stamp = 0;
	/* A duplicate would extend the lifetime. */
	if (e && !in->has_child && in->stamp <= e->stamp)
		return;
	if (!in->held.left_ms) {
		/* What was sent before may still arrive. */
		if (e && !in->has_child) {
			e->dropped = true;
			e->stamp = in->stamp;
			table_set_until(&d->held, e, env_now(d->env) + DROPPED_NS);
			table_bury(&d->held, e);
		}
		return;
	}
	if (e && e->version > m.version)
		return;
	if (e && in->first && !e->gone && e->version < m.version) {
		a->previous = table_read(e, 0, d->page).record;
		a->has_previous = true;
	}
	a->refused = !keep(d, in, &m, bucket, id);
	if (in->has_bucket)
		held_describe(d, bucket, a);
}

static void answer(struct directory *d, const struct env_peer *to, const struct wire_dir_answer *m)
{
	struct buf b = buf_of(d->out, sizeof(d->out));

	xassert(!wire_dir_answer_encode(m, &b));
	/* Lost or refused is the same: the question comes again. */
	(void)env_send_peer(d->env, to, b.len <= ENV_DGRAM_MSG_MAX ? ENV_DGRAM : ENV_STREAM,
			    buf_bytes(&b));
}

void held_announce(void *ctx)
{
	struct directory *d = ctx;
	const struct wire_dir_ask m = { .started = d->incarnation, .has_started = true };
	struct buf b = buf_of(d->out, sizeof(d->out));
	struct env_peer peer;
	uint32_t pos = 0;

	if (!d->cfg.next_member)
		return;
	xassert(!wire_dir_ask_encode(&m, &b));
	while (d->cfg.next_member(d->cfg.ctx, &pos, &peer)) {
		if (!xos_id_eq(&peer.id, &d->kad.self.id))
			(void)env_send_peer(d->env, &peer, ENV_DGRAM, buf_bytes(&b));
	}
	if (++d->announced < ANNOUNCEMENTS)
		env_timer_set(d->env, &d->announce, ANNOUNCE_NS << (d->announced - 1));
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
	held_put(d, &from->id, &m, &a);
	answer(d, from, &a);
}

/* --- requests for records -------------------------------------------------------------- */

static const struct table_entry *entry_from(const struct directory *d, const struct kad_want *want,
					    uint64_t bucket, uint64_t id)
{
	struct tree_node *n;

	if (!want->by_key || want->bucket)
		return table_from(&d->held, bucket, id < PHT_FANOUT ? PHT_FANOUT : id);
	n = tree_from(d->held.by_key, bucket, id);
	return n ? caa_container_of(n, struct table_entry, by_key) : NULL;
}

static bool is_wanted(struct directory *d, const struct kad_want *want, const struct query *q,
		      struct bytes record, struct query_notes *notes)
{
	struct wire_dir_record m;
	bool matches;

	xassert(!wire_dir_record_decode(record, &m));
	if (!bytes_eq(m.space, want->space) || (want->by_key && !bytes_eq(m.key, want->key)))
		return false;
	/* Also those that were withdrawn: another holder may not know it. */
	if (m.gone || !want->text.len)
		return true;
	matches = record_matches(q, &m, &d->set);
	notes_take(notes, q, &d->set);
	return matches;
}

void held_page(struct directory *d, const struct kad_want *want, const struct query *q,
	       struct wire_dir_answer *a, struct query_notes *notes)
{
	uint64_t now = env_now(d->env), bucket = want->bucket;
	const struct table_share *s = table_share(&d->held, want->space, now, false);
	const struct table_entry *e;
	uint32_t work = 0;
	size_t bytes = 0;

	expire(d);
	if (!bucket)
		bucket = dir_space_hash(want->space) ^ (want->by_key ? dir_key_hash(want->key) : 0);
	a->overflow = s && s->overflow_ns > now;
	a->held = (struct wire_dir_held_list){ .v = d->held_out };
	for (e = entry_from(d, want, bucket, want->from); e;
	     e = e->by_id.minor + 1 ? entry_from(d, want, bucket, e->by_id.minor + 1) : NULL) {
		size_t len = (size_t)e->len + e->proof_len + 48;

		if (a->held.n == WIRE_DIR_HELD_MAX || bytes + len > sizeof(d->page) ||
		    work > PAGE_WORK)
			break;
		work++;
		if (e->dropped || (!want->bucket && e->key_hash % want->parts != want->part))
			continue;
		work += 15;
		d->held_out[a->held.n] = table_read(e, now, d->page + bytes);
		if (is_wanted(d, want, q, d->held_out[a->held.n].record, notes)) {
			bytes += len;
			a->held.n++;
		}
	}
	a->next = e ? e->by_id.minor : 0;
	a->has_next = e != NULL;
}

/* What somebody wants of the records here; false when that is not understood. */
static bool find_held(struct directory *d, const struct wire_dir_ask *m, struct wire_dir_answer *a,
		      struct query_notes *notes)
{
	const struct kad_want want = { .space = m->space,
				       .part = m->part,
				       .parts = m->parts,
				       .key = m->key,
				       .by_key = m->has_key,
				       .text = m->text,
				       .bucket = m->bucket,
				       .from = m->from };
	struct query_error err;

	if (!m->parts || (m->text.len && query_parse(m->text, &d->query, &err)))
		return false;
	held_page(d, &want, &d->query, a, notes);
	return true;
}

void held_ask(struct directory *d, const struct env_peer *from, struct bytes msg)
{
	struct wire_dir_answer a = { .incarnation = d->incarnation, .has_incarnation = true };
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
	if (m.has_started) {
		bucket_holder_started(d, &from->id, m.started);
		return;
	}
	a.ask_id = m.ask_id;
	a.notes = notes_encode(&notes, encoded);
	a.has_notes = m.has_space;
	if (m.has_bucket) {
		expire(d);
		held_describe(d, m.bucket, &a);
	}
	if (m.has_place) {
		dir_place_load(m.place, &place);
		a.nodes.n = kad_nearest(&d->kad, &place, near);
		a.nodes.v = nodes;
		for (uint32_t i = 0; i < a.nodes.n; i++)
			nodes[i] = (struct wire_node){ near[i]->peer.id, near[i]->peer.addr };
	}
	answer(d, from, &a);
}
