// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A node's own repair: pass after pass over its arc, class after class. It only
 * takes; what the others lack they take themselves. What it takes is written like
 * any other item, by a message to itself: a newer one stays, votes stay.
 */
#include <kv/replica/repair/repair.h>

#include <overlay/ring/transfer/page.h>

/* How often a node that rests looks whether it has been away. */
#define REST_NS	     (1 * ENV_SEC)
/* Least pause between two questions: of a node that may be behind, and of others. */
#define BEHIND_NS    (5 * ENV_MS)
#define CALM_NS	     (100 * ENV_MS)
/* While clients keep the node busy, the pause for each item that a question has covered. */
#define YIELD_NS     50000
/* First pause after a pass that left something out; it doubles so many times. */
#define FAILED_NS    (5 * ENV_SEC)
#define FAILS_MAX    6
/* Questions to one place in vain before the rest of the class is left to the next pass. */
#define TRIES_MAX    4
/* What a key costs on the wire besides its bytes. */
#define KEY_OVERHEAD 32

static void repair_step(struct dht_repair *r);

static struct repair_level *level_of(struct dht_repair *r)
{
	xassert(r->depth < REPAIR_LEVELS);
	return &r->level[r->depth];
}

static uint32_t first_differing(const struct repair_level *l)
{
	xassert(l->differ);
	return (uint32_t)__builtin_ctz(l->differ);
}

static const struct ring_key *part_begin(const struct repair_level *l, uint32_t i)
{
	return i ? &l->part[i - 1].end : &l->at;
}

/* Return: true when it has no end. */
static bool part_end(const struct repair_level *l, uint32_t i, struct bytes *end)
{
	xassert(i < l->n);
	*end = ring_key_bytes(&l->part[i].end);
	return l->open && i == l->n - 1;
}

/* The next question is on this level, from this key on. */
static void level_begin(struct dht_repair *r, uint32_t depth, const struct ring_key *at)
{
	r->depth = depth;
	level_of(r)->at = *at;
	level_of(r)->differ = 0;
}

static void repair_wait(struct dht_repair *r, enum repair_state state, uint64_t ns)
{
	xassert(state != REPAIR_ROUTE);
	r->state = state;
	env_timer_set(r->dht->env, &r->timer, ns);
}

/* The next question, when what was sent and received allows it. */
static void repair_pause(struct dht_repair *r)
{
	uint64_t ns = r->behind ? BEHIND_NS : CALM_NS, rate = r->dht->cfg.repair_rate;
	uint64_t paid = rate ? r->debt * (ENV_SEC / 1000) / rate * 1000 : 0;

	r->dht->count.repair_bytes += r->debt;
	r->debt = 0;
	if (ring_busy(r->dht->ring) && r->scanned * YIELD_NS > ns)
		ns = r->scanned * YIELD_NS;
	r->scanned = 0;
	repair_wait(r, REPAIR_PAUSE, paid > ns ? paid : ns);
}

static void repair_end(struct dht_repair *r)
{
	uint64_t every = r->dht->cfg.repair_every_ns, ns = every;

	xassert(every);
	if (r->failed) {
		r->dht->count.repair_failed++;
		ns = FAILED_NS << (r->fails < FAILS_MAX ? r->fails : FAILS_MAX);
		ns = ns < every ? ns : every;
		r->fails++;
	} else {
		r->dht->count.repair_passes++;
		r->fails = 0;
		r->behind = false;
		ring_behind_set(r->dht->ring, false);
	}
	r->next_ns = env_now(r->dht->env) + ns / 2 + env_random_below(r->dht->env, ns);
	repair_wait(r, REPAIR_REST, REST_NS);
}

/* Is it still the node that began the pass? */
static bool repair_may(const struct dht_repair *r)
{
	struct ring *ring = r->dht->ring;

	xassert(r->dht);
	return r->dht->cfg.repair_rate && ring_arc(ring) && ring_complete(ring) &&
	       ring_leased(ring) && ring_changes(ring) == r->changes;
}

static void repair_rest(struct dht_repair *r)
{
	struct ring *ring = r->dht->ring;

	repair_wait(r, REPAIR_REST, REST_NS);
	if (!r->dht->cfg.repair_rate) {
		r->behind = false;
		ring_behind_set(ring, false);
		return;
	}
	/* Who serves nothing may be missing what the others agree about. */
	if (!ring_arc(ring) || !ring_complete(ring) || !ring_leased(ring) ||
	    ring_changes(ring) != r->changes) {
		if (!r->behind)
			r->next_ns = 0;
		r->behind = true;
		r->changes = ring_changes(ring);
		ring_behind_set(ring, true);
		return;
	}
	if (env_now(r->dht->env) < r->next_ns || MUTANT(dht_repair_never))
		return;
	xassert(ring_replicas(ring));
	r->failed = false;
	r->class = 0;
	level_begin(r, 0, &ring_arc(ring)->start);
	r->tries = 0;
	repair_pause(r);
}

/* The rest of this class, or all of it, is done or left out. */
static void class_next(struct dht_repair *r, bool failed)
{
	r->failed |= failed;
	r->class ++;
	level_begin(r, 0, &ring_arc(r->dht->ring)->start);
	r->tries = 0;
	xassert(r->class <= RING_CLASSES_MAX);
	repair_pause(r);
}

/* No answer, or none of use: somebody else may be the owner by now. */
static void repair_again(struct dht_repair *r)
{
	xassert(r->state != REPAIR_REST);
	dht_cache_drop(r->dht, &r->peer.id);
	level_begin(r, 0, &level_of(r)->at);
	if (!repair_may(r) || ++r->tries >= TRIES_MAX) {
		if (repair_may(r))
			class_next(r, true);
		else
			repair_pause(r);
		return;
	}
	repair_wait(r, REPAIR_PAUSE, DHT_AGAIN_NS << r->tries);
}

/**
 * struct split - a scan that cuts the node's items into parts
 * @r: repair
 * @seed: where each digest begins
 * @digest: of the part so far
 * @part_items: items of a part; a long one counts as several (store_weight())
 * @items: items in it
 * @full: there are more than fit into one question
 */
struct split {
	struct dht_repair *r;
	uint64_t seed;
	uint64_t digest;
	uint32_t part_items;
	uint32_t items;
	bool full;
};

static bool split_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct split *s = ctx;
	struct dht_repair *r = s->r;
	struct repair_level *l = level_of(r);
	struct dht_version v;

	if (!repair_item(&key, value, &v))
		return true;
	if (s->items >= s->part_items) {
		struct repair_part *p = &l->part[l->n++];

		p->digest = s->digest;
		ring_key_set(&p->end, key);
		r->debt += key.len + KEY_OVERHEAD;
		s->digest = s->seed;
		s->items = 0;
		s->full = !r->depth || l->n == REPAIR_PARTS_MAX;
	}
	xassert(l->n <= REPAIR_PARTS_MAX);
	s->digest = repair_digest(s->digest, key, &v);
	s->items += store_weight(value.len);
	r->scanned += store_weight(value.len);
	return !s->full;
}

/* Where the part ends whose children are compared; for the roots, the arc. Return: true: nowhere. */
static bool level_end(const struct dht_repair *r, struct bytes *end)
{
	const struct ring_arc *arc = ring_arc(r->dht->ring);

	if (r->depth)
		return part_end(&r->level[r->depth - 1], first_differing(&r->level[r->depth - 1]),
				end);
	*end = ring_key_bytes(&arc->end);
	return arc->open;
}

/* As far as that, and as the arc of the other owner. */
static bool repair_reach(const struct dht_repair *r, const struct ring_arc *theirs,
			 struct bytes *to)
{
	bool open = level_end(r, to);

	xassert(theirs->class == r->class);
	if (theirs->open || (!open && bytes_cmp(ring_key_bytes(&theirs->end), *to) >= 0))
		return open;
	*to = ring_key_bytes(&theirs->end);
	return false;
}

/* Ask the owner of the next keys in the other class whether it has the same. */
static void repair_compare(struct dht_repair *r, const struct dht_cached *c)
{
	struct dht *dht = r->dht;
	struct repair_level *l = level_of(r);
	struct split s = { .r = r, .seed = env_random(dht->env), .part_items = REPAIR_LEAF_ITEMS };
	struct wire_dht_part parts[REPAIR_PARTS_MAX];
	struct wire_dht_compare m = {
		.grid = ring_grid(dht->ring),
		.class = r->class,
		.seed = s.seed,
		.from = ring_key_bytes(&l->at),
		.parts = { .v = parts },
	};
	uint8_t mem[2 * PAGE_KEY_MAX];
	struct bytes range[2], to;

	for (uint32_t i = r->depth + 1; i < REPAIR_LEVELS; i++)
		s.part_items *= REPAIR_PARTS_MAX;
	r->peer = c->owner;
	l->open = repair_reach(r, &c->arc, &to);
	l->n = 0;
	s.digest = s.seed;
	repair_range(ring_arc(dht->ring)->class, m.from, to, l->open, mem, range);
	if (store_scan(dht->store, range[0], range[1], split_visit, &s)) {
		class_next(r, true);
		return;
	}
	if (!s.full) {
		ring_key_set(&l->part[l->n].end, to);
		l->part[l->n++].digest = s.digest;
	}
	l->open &= !s.full;
	for (uint32_t i = 0; i < l->n; i++)
		parts[i] = (struct wire_dht_part){ .end = ring_key_bytes(&l->part[i].end),
						   .has_end = true,
						   .digest = l->part[i].digest };
	xassert(l->n && l->n <= REPAIR_PARTS_MAX);
	parts[l->n - 1].has_end = !l->open;
	m.parts.n = l->n;
	m.op = r->op = env_random(dht->env) | 0xffff;
	r->debt += 2 * KEY_OVERHEAD;
	ring_link_send(dht->link, &wire_dht_compare_msg, &m, &r->peer, true);
	repair_wait(r, REPAIR_COMPARE, dht->cfg.ask_ns);
}

/* Do the parts reach as far as their level? */
static bool level_through(struct dht_repair *r)
{
	struct bytes have, want;

	if (part_end(level_of(r), level_of(r)->n - 1, &have) || MUTANT(dht_repair_first_arc))
		return true;
	return !level_end(r, &want) && bytes_cmp(have, want) >= 0;
}

/* Depth first: up from what is done, then down into what differs, or on to what was not compared. */
static void tree_next(struct dht_repair *r)
{
	struct repair_level *l = level_of(r);

	while (!l->differ && level_through(r)) {
		if (!r->depth) {
			class_next(r, false);
			return;
		}
		l = &r->level[--r->depth];
		l->differ &= l->differ - 1;
	}
	if (!l->differ)
		level_begin(r, r->depth, &l->part[l->n - 1].end);
	else if (r->depth + 1 < REPAIR_LEVELS)
		level_begin(r, r->depth + 1, part_begin(l, first_differing(l)));
	repair_pause(r);
}

static void repair_compared(struct dht_repair *r, const struct wire_dht_compare_answer *a)
{
	struct repair_level *l = level_of(r);

	if (a->status != WIRE_DHT_STATUS_OK || !a->parts || a->parts > l->n) {
		repair_again(r);
		return;
	}
	xassert(r->state == REPAIR_COMPARE);
	r->tries = 0;
	l->open &= a->parts == l->n;
	l->n = a->parts;
	l->differ = a->differ & ((1u << l->n) - 1);
	r->dht->count.repair_parts += l->n;
	r->more = false;
	tree_next(r);
}

/**
 * struct list - a scan that notes what the node has
 * @n: items
 * @v: items
 * @keys: memory of their keys
 * @more: there is more, from @next on
 * @next: see @more
 */
struct list {
	uint32_t n;
	struct wire_dht_seen v[REPAIR_SEEN_MAX];
	struct buf keys;
	bool more;
	struct ring_key *next;
};

static bool list_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct list *l = ctx;
	struct dht_version v;
	uint8_t *mem;

	if (!repair_item(&key, value, &v))
		return true;
	mem = l->n < REPAIR_SEEN_MAX ? buf_reserve(&l->keys, key.len) : NULL;
	if (!mem) {
		l->more = true;
		ring_key_set(l->next, key);
		return false;
	}
	memcpy(mem, key.data, key.len);
	xassert(v.counter);
	l->v[l->n++] = (struct wire_dht_seen){ .key = bytes_of(mem, key.len),
					       .counter = v.counter,
					       .writer = v.writer };
	return true;
}

/* Ask for what is newer there, from the first leaf that differs to the last one. */
static void repair_fetch(struct dht_repair *r)
{
	struct dht *dht = r->dht;
	const struct repair_level *leaves = level_of(r);
	struct list l = { .keys = buf_of(r->keys, REPAIR_KEYS_ROOM), .next = &r->next };
	uint8_t mem[2 * PAGE_KEY_MAX];
	struct wire_dht_newer m = {
		.grid = ring_grid(dht->ring),
		.class = r->class,
		.seen = { .v = l.v },
	};
	struct bytes range[2];
	bool open = part_end(leaves, 31 - (uint32_t)__builtin_clz(leaves->differ), &m.to);

	r->from = r->more ? r->next : *part_begin(leaves, first_differing(leaves));
	m.from = ring_key_bytes(&r->from);
	repair_range(ring_arc(dht->ring)->class, m.from, m.to, open, mem, range);
	if (store_scan(dht->store, range[0], range[1], list_visit, &l)) {
		class_next(r, true);
		return;
	}
	r->more = l.more;
	if (l.more)
		m.to = ring_key_bytes(&r->next);
	m.has_to = l.more || !open;
	ring_key_set(&r->to, m.has_to ? m.to : bytes_of(NULL, 0));
	m.seen.n = l.n;
	m.op = r->op = env_random(dht->env) | 0xffff;
	r->debt += l.keys.len + l.n * KEY_OVERHEAD;
	ring_link_send(dht->link, &wire_dht_newer_msg, &m, &r->peer, true);
	repair_wait(r, REPAIR_FETCH, dht->cfg.ask_ns);
}

/* What was fetched is stored: go on behind it. */
static void fetch_done(struct dht_repair *r)
{
	xassert(level_of(r)->differ && !r->writes);
	if (!r->more)
		level_of(r)->differ = 0;
	tree_next(r);
}

static void repair_fetched(struct dht_repair *r, const struct wire_dht_newer_answer *a)
{
	struct dht *dht = r->dht;
	struct wire_dht_entry e;
	size_t pos = 0;

	if (a->status != WIRE_DHT_STATUS_OK ||
	    (a->has_next && bytes_cmp(a->next, ring_key_bytes(&r->from)) <= 0)) {
		r->more = false;
		repair_again(r);
		return;
	}
	xassert(r->state == REPAIR_FETCH && !r->writes);
	r->tries = 0;
	if (a->has_next) {
		r->more = true;
		ring_key_set(&r->next, a->next);
	}
	while (wire_dht_entry_list_next(&a->items, &pos, &e)) {
		struct wire_dht_write m = {
			.grid = ring_grid(dht->ring),
			.op = r->op,
			.class = ring_arc(dht->ring)->class,
			.key = e.key,
			.record = e.record,
		};

		r->debt += e.key.len + e.record.value.len + KEY_OVERHEAD;
		if (!ring_link_send(dht->link, &wire_dht_write_msg, &m, &dht->link->self, true))
			r->writes++;
		else
			r->failed = true;
	}
	if (r->writes)
		repair_wait(r, REPAIR_STORE, 2 * dht->cfg.ask_ns);
	else
		fetch_done(r);
}

static void repair_stored(struct dht_repair *r, const struct wire_dht_write_answer *a)
{
	if (r->state != REPAIR_STORE || a->op != r->op || !r->writes)
		return;
	xassert(level_of(r)->differ);
	if (a->status == WIRE_DHT_STATUS_OK)
		r->dht->count.repair_taken++;
	else
		r->failed = true;
	if (--r->writes)
		return;
	if (repair_may(r))
		fetch_done(r);
	else
		repair_pause(r);
}

static void repair_routed(struct ring_route *route, int status, const struct env_peer *from,
			  const struct wire_ring_find_answer *a)
{
	struct dht_repair *r = route->ctx;

	xassert(r->state == REPAIR_ROUTE);
	if (!status)
		dht_cache_add(r->dht, from, &a->arc);
	if (status)
		repair_again(r);
	else
		repair_pause(r);
}

static void repair_step(struct dht_repair *r)
{
	const struct dht_cached *c;

	xassert(r->state == REPAIR_PAUSE);
	if (!repair_may(r)) {
		r->failed = true;
		repair_end(r);
		return;
	}
	if (r->class == ring_arc(r->dht->ring)->class)
		r->class ++;
	if (r->class >= ring_replicas(r->dht->ring)) {
		repair_end(r);
		return;
	}
	if (level_of(r)->differ) {
		repair_fetch(r);
		return;
	}
	c = dht_cache_find(r->dht, r->class, ring_key_bytes(&level_of(r)->at));
	if (c) {
		repair_compare(r, c);
		return;
	}
	r->state = REPAIR_ROUTE;
	ring_route_start(&r->route, r->class, ring_key_bytes(&level_of(r)->at), false, NULL);
}

static void repair_fire(void *ctx)
{
	struct dht_repair *r = ctx;

	xassert(r->state != REPAIR_ROUTE);
	if (r->state == REPAIR_REST) {
		repair_rest(r);
	} else if (r->state == REPAIR_PAUSE) {
		repair_step(r);
	} else {
		r->more = false;
		r->writes = 0;
		repair_again(r);
	}
}

void repair_init(struct dht *dht, struct arena *arena)
{
	struct dht_repair *r = arena_alloc(arena, sizeof(*r));

	r->dht = dht;
	r->keys = arena_alloc(arena, REPAIR_KEYS_ROOM);
	r->timer.fire = repair_fire;
	r->timer.ctx = r;
	xassert(r->keys);
	ring_route_init(&r->route, dht->ring, repair_routed, r);
	dht->repair = r;
}

void repair_start(struct dht *dht)
{
	xassert(dht->repair);
	if (dht->cfg.repair_every_ns)
		repair_wait(dht->repair, REPAIR_REST, REST_NS);
}

void repair_configure(struct dht *dht, const struct dht_config *cfg)
{
	uint64_t latest_ns = env_now(dht->env) + cfg->repair_every_ns;

	if (cfg->repair_every_ns < dht->cfg.repair_every_ns && dht->repair->next_ns > latest_ns)
		dht->repair->next_ns = latest_ns;
	dht->cfg.repair_every_ns = cfg->repair_every_ns;
	dht->cfg.repair_rate = cfg->repair_rate;
}

bool repair_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	struct dht_repair *r = dht->repair;
	union {
		struct wire_dht_compare_answer compare;
		struct wire_dht_newer_answer newer;
		struct wire_dht_write_answer write;
	} m;
	bool asked = xos_id_eq(&from->id, &r->peer.id);

	xassert(h);
	if (h->type == WIRE_DHT_COMPARE_ANSWER) {
		if (wire_dht_compare_answer_body_decode(h, &m.compare))
			dht->count.strange++;
		else if (asked && r->state == REPAIR_COMPARE && m.compare.op == r->op)
			repair_may(r) ? repair_compared(r, &m.compare) : repair_again(r);
		return true;
	}
	if (h->type == WIRE_DHT_NEWER_ANSWER) {
		if (wire_dht_newer_answer_body_decode(h, &m.newer))
			dht->count.strange++;
		else if (asked && r->state == REPAIR_FETCH && m.newer.op == r->op)
			repair_may(r) ? repair_fetched(r, &m.newer) : repair_again(r);
		else
			repair_probe_answer(dht, &m.newer);
		return true;
	}
	/* Numbers of operations of clients never end like those of a repair. */
	if (h->type == WIRE_DHT_WRITE_ANSWER && xos_id_eq(&from->id, &dht->link->self.id) &&
	    !wire_dht_write_answer_body_decode(h, &m.write) && (m.write.op & 0xffff) == 0xffff) {
		repair_stored(r, &m.write);
		return true;
	}
	return repair_serve(dht, from, h);
}
