// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The votes in this node's arc, kept in memory beside the store: who holds
 * which key or range, and which votes have been there for too long. Read anew
 * from the store whenever the arc has changed.
 */
#include <common/base/crc32c.h>
#include <kv/replica/owner.h>
#include <overlay/ring/items/zones.h>

/* Who waits for an old vote makes its owner take over sooner. */
#define DOUBT_NS	    (400 * ENV_MS)
/* A live manager needs two round trips to decide, and TCP one more for a lost segment. */
#define MANAGER_ROUND_TRIPS 3
/* A greater distance counts once it has lasted for a whole window of this length. */
#define DISTANCE_WINDOW_NS  (2500 * ENV_MS)

uint64_t txn_manager_delay_ns(const struct replica *rp)
{
	return MANAGER_ROUND_TRIPS * rp->dht->farthest_ns;
}

static uint64_t due_of(struct replica *rp, uint8_t state)
{
	uint64_t now = env_now(rp->env);

	if (state == WIRE_DHT_VOTE_STATE_COMMITTED || state == WIRE_DHT_VOTE_STATE_ABORTED)
		return now + TXN_RETAIN_NS + env_random_below(rp->env, TXN_RETAIN_NS / 4);
	return now + TXN_TAKEOVER_NS + txn_manager_delay_ns(rp) +
	       env_random_below(rp->env, TXN_TAKEOVER_NS);
}

/* Keys are compared for each message, and most are others: a number tells them apart. */
static uint32_t mark_of(struct bytes key)
{
	return crc32c(0, key.data, key.len);
}

static bool held_at(const struct txn_held *h, struct bytes key)
{
	return bytes_eq(ring_key_bytes(&h->key), key);
}

/* The next vote with this mark; @after is NULL for the first one. */
static struct txn_held *held_next(const struct replica *rp, uint32_t mark,
				  const struct txn_held *after)
{
	const struct index_node *node =
		index_find(&rp->held_index, mark, after ? &rp->held_node[after - rp->held] : NULL);

	return node ? &rp->held[node - rp->held_node] : NULL;
}

static void held_fill(struct replica *rp, struct txn_held *h, const struct wire_dht_vote *v)
{
	xassert(v->counter == h->id.counter);
	if (!h->due_ns || h->state != v->state)
		h->due_ns = due_of(rp, v->state);
	h->age = v->age;
	h->state = v->state;
	h->managed = v->managed;
	h->write = v->write;
	rp->held_ranges += v->range - h->range;
	h->range = v->range;
	/* It lies in other cache lines, and is read only for a range. */
	if (v->range)
		ring_key_set(&h->end, v->has_end ? v->end : bytes_of(NULL, 0));
}

static void held_add(struct replica *rp, struct bytes key, uint32_t mark,
		     const struct wire_dht_vote *v)
{
	struct txn_held *h;

	xassert(rp->held_n <= rp->cfg.votes_max);
	if (rp->held_n == rp->cfg.votes_max) {
		rp->held_full = true;
		return;
	}
	index_link(&rp->held_index, &rp->held_node[rp->held_n], mark);
	h = &rp->held[rp->held_n++];
	h->id = (struct dht_version){ v->counter, v->writer };
	h->due_ns = 0;
	h->nonce = 0;
	h->range = false;
	h->awaited = false;
	h->reading = rp->held_reading;
	ring_key_set(&h->key, key);
	held_fill(rp, h, v);
}

static void held_remove(struct replica *rp, uint32_t i)
{
	struct txn_held *h = &rp->held[i], *last = &rp->held[rp->held_n - 1];

	xassert(i < rp->held_n);
	rp->held_ranges -= h->range;
	index_del(&rp->held_index, &rp->held_node[i]);
	rp->held_n--;
	if (h == last)
		return;
	index_move(&rp->held_index, &rp->held_node[rp->held_n], &rp->held_node[i]);
	/* Of the keys only what is in use. */
	memcpy(h, last, offsetof(struct txn_held, key));
	ring_key_set(&h->key, ring_key_bytes(&last->key));
	if (h->range)
		ring_key_set(&h->end, ring_key_bytes(&last->end));
}

/* Anchored votes are only counted (anchored.c), except that a range needs an entry to lock its keys. */
static bool held_alone(struct bytes key, const struct wire_dht_vote *v)
{
	return v->range || !txn_scope_anchored(key, v->scope);
}

/* The record of @key goes to the store with these votes: remember them, and no other ones. */
void txn_held_follow(struct replica *rp, struct bytes key, const struct wire_dht_vote *votes,
		     uint32_t n)
{
	uint32_t had = rp->held_n, known = 0, mark = mark_of(key);

	_Static_assert(WIRE_DHT_VOTES <= 32, "a bit for each vote");
	for (struct txn_held *h = held_next(rp, mark, NULL), *next; h; h = next) {
		uint32_t v = 0;

		next = held_next(rp, mark, h);
		if (!held_at(h, key))
			continue;
		while (v < n &&
		       (votes[v].counter != h->id.counter || votes[v].writer != h->id.writer))
			v++;
		if (v < n) {
			held_fill(rp, h, &votes[v]);
			known |= 1u << v;
		} else {
			/* The last vote moves to this position. */
			if (next == &rp->held[rp->held_n - 1])
				next = h;
			held_remove(rp, (uint32_t)(h - rp->held));
		}
	}
	/* There is room for some that were left out. */
	if (rp->held_full && rp->held_n < had)
		rp->held_for = false;
	for (uint32_t i = 0; i < n; i++) {
		if (!(known >> i & 1) && held_alone(key, &votes[i]))
			held_add(rp, key, mark, &votes[i]);
	}
	xassert(rp->held_n <= rp->cfg.votes_max);
}

/* The youngest transaction that has a vote here; @key: for that key. Return: NULL when there is none. */
const struct txn_held *txn_held_youngest(const struct replica *rp, const struct bytes *key)
{
	const struct txn_held *best = NULL;
	uint32_t mark = key ? mark_of(*key) : 0;

	xassert(rp->held_n <= rp->cfg.votes_max);
	for (uint32_t i = 0; i < rp->held_n; i++) {
		const struct txn_held *h = &rp->held[i];

		if (key && (rp->held_node[i].hash != mark || !held_at(h, *key)))
			continue;
		if (!best || h->age > best->age ||
		    (h->age == best->age && h->id.writer > best->id.writer))
			best = h;
	}
	return best;
}

static struct txn_held *held_find(const struct replica *rp, struct bytes key, uint32_t mark,
				  const struct dht_version *id)
{
	for (struct txn_held *h = NULL; (h = held_next(rp, mark, h));) {
		if (held_at(h, key) && txn_id_eq(&h->id, id))
			return h;
	}
	return NULL;
}

/* A number that stays the same only while the vote has been here without a break. Return: 0 without one. */
uint64_t txn_held_nonce(struct replica *rp, struct bytes key, const struct dht_version *id)
{
	struct txn_held *h = held_find(rp, key, mark_of(key), id);

	if (h && !h->nonce)
		h->nonce = env_random(rp->env) | 1;
	return h ? h->nonce : 0;
}

/* A vote that was read from the store. One that is known keeps its time: arcs may change all the time. */
static void held_meet(struct replica *rp, struct bytes key, uint32_t mark,
		      const struct wire_dht_vote *v)
{
	struct txn_held *h =
		held_find(rp, key, mark, &(struct dht_version){ v->counter, v->writer });

	xassert(rp->held_n <= rp->cfg.votes_max);
	if (!h) {
		held_add(rp, key, mark, v);
		return;
	}
	h->reading = rp->held_reading;
	h->nonce = 0;
	held_fill(rp, h, v);
}

static bool held_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct bytes client = bytes_of(key.data + 2, key.len - 2);
	struct wire_dht_stored s;
	struct wire_dht_vote v;
	struct replica *rp = ctx;
	size_t pos = 0;

	xassert(key.len >= 2);
	/* A damaged record is refused when it is asked for. */
	if (wire_set_decode(&wire_dht_stored_set, value, &s))
		return true;
	while (wire_dht_vote_list_next(&s.votes, &pos, &v)) {
		if (txn_scope_anchored(client, v.scope))
			txn_group_add(rp, client, &(struct dht_version){ v.counter, v.writer },
				      v.age, NULL);
		if (held_alone(client, &v))
			held_meet(rp, client, mark_of(client), &v);
	}
	return true;
}

/* Has the arc changed since the votes in it were read? Then read them again. */
void txn_held_sync(struct replica *rp)
{
	const struct ring_arc *a = ring_arc(rp->ring);
	uint8_t from[PAGE_KEY_MAX], to[PAGE_KEY_MAX];
	struct bytes last;
	bool gone = false;

	if (!a) {
		while (rp->held_n)
			held_remove(rp, rp->held_n - 1);
		rp->group_n = 0;
		rp->held_for = false;
		return;
	}
	if (rp->held_for && rp->held_changes == ring_changes(rp->ring))
		return;
	rp->held_reading++;
	rp->held_full = false;
	txn_groups_reset(rp);
	last = page_key(a->class, ring_key_bytes(&a->end), to);
	if (a->open) {
		to[1] = (uint8_t)(a->class + 1);
		last.len = 2;
	}
	if (store_scan(zones_view(rp->store, ZONE_VOTES),
		       page_key(a->class, ring_key_bytes(&a->start), from), last, held_visit, rp))
		rp->held_full = true;
	for (uint32_t i = rp->held_n; i--;) {
		if (rp->held[i].reading == rp->held_reading)
			continue;
		held_remove(rp, i);
		gone = true;
	}
	/* Those that are gone may have taken the room of others. */
	rp->held_for = !rp->held_full || !gone;
	txn_groups_prune(rp);
	rp->held_changes = ring_changes(rp->ring);
	rp->held_class = a->class;
	xassert(rp->held_n <= rp->cfg.votes_max);
}

/*
 * A vote of another transaction, for another record, that what is asked must
 * wait for: a range over a key that is to be written, or a key in a range that
 * is to be read.
 */
const struct txn_held *txn_held_conflict(const struct replica *rp, const struct wire_txn_ask *q)
{
	xassert(q->write || q->range || q->read);
	if (!q->range && (!rp->held_ranges || dht_key_internal(q->key)))
		return NULL;
	for (uint32_t i = 0; i < rp->held_n; i++) {
		const struct txn_held *h = &rp->held[i];
		struct bytes at = ring_key_bytes(&h->key);

		if (!dht_vote_holds(h->state) ||
		    (h->id.counter == q->counter && h->id.writer == q->writer))
			continue;
		if (h->range && q->write && bytes_in_range(q->key, at, ring_key_bytes(&h->end)))
			return h;
		if (h->write && q->range && bytes_in_range(at, q->key, q->end) &&
		    !dht_key_internal(at))
			return h;
	}
	return NULL;
}

/* A read, or another transaction, waits for what holds this key. */
void txn_held_doubt(struct replica *rp, struct bytes key)
{
	uint64_t sooner = env_now(rp->env) + DOUBT_NS + txn_manager_delay_ns(rp);
	uint32_t mark = mark_of(key);

	xassert(rp->held_n <= rp->cfg.votes_max);
	for (struct txn_held *h = NULL; (h = held_next(rp, mark, h));) {
		if (!held_at(h, key) || h->state == WIRE_DHT_VOTE_STATE_COMMITTED ||
		    h->state == WIRE_DHT_VOTE_STATE_ABORTED)
			continue;
		h->awaited = true;
		if (h->due_ns > sooner)
			h->due_ns = sooner;
	}
	txn_groups_doubt(rp, key);
}

/* There is no room for a vote. Those that their managers would have removed need not be retained. */
void txn_held_crowded(struct replica *rp)
{
	uint64_t sooner = env_now(rp->env) + DOUBT_NS;

	for (uint32_t i = 0; i < rp->held_n; i++) {
		if (rp->held[i].managed && rp->held[i].due_ns > sooner)
			rp->held[i].due_ns = sooner;
	}
}

/* May the arc be split at @key? Not inside of a range that somebody has a vote for. */
static bool held_guard(void *ctx, struct bytes key)
{
	struct replica *rp = ctx;

	txn_held_sync(rp);
	for (uint32_t i = 0; i < rp->held_n; i++) {
		const struct txn_held *h = &rp->held[i];

		if (h->range && !bytes_eq(ring_key_bytes(&h->key), key) &&
		    bytes_in_range(key, ring_key_bytes(&h->key), ring_key_bytes(&h->end)))
			return true;
	}
	return rp->held_full;
}

static void held_recover(struct replica *rp, struct txn_held *h)
{
	struct wire_dht_vote *v;

	h->awaited = false;
	h->due_ns = due_of(rp, h->state == WIRE_DHT_VOTE_STATE_ABORTED ?
				       h->state :
				       WIRE_DHT_VOTE_STATE_PREPARED);
	if (txn_record_load(rp, rp->held_class, ring_key_bytes(&h->key), &rp->record))
		return;
	v = txn_record_vote(&rp->record, &h->id);
	xassert(!v || v->state == h->state);
	if (v && !txn_scope_anchored(rp->record.key, v->scope))
		rp->recovery.small(rp->recovery.ctx, rp->record.key, v);
}

/* Slow responses of a busy peer must not pass for distance, which enlarges the congestion window. */
static void farthest_update(struct replica *rp, uint64_t now)
{
	uint64_t ns = dht_distance_ns(rp->dht, NULL);

	/* A node whose own timers are that late lacks CPU time, and has measured that. */
	if (!rp->dht->farthest_ns && now > rp->sweep_ns + ns / 2)
		ns = 0;
	if (now >= rp->window_end_ns) {
		rp->least_ns[1] = rp->least_ns[0];
		rp->least_ns[0] = ns;
		rp->window_end_ns = now + DISTANCE_WINDOW_NS;
	}
	rp->least_ns[0] = min_u64(rp->least_ns[0], ns);
	rp->dht->farthest_ns = min_u64(rp->least_ns[0], rp->least_ns[1]);
}

/* Look for votes that have been there for too long, and settle what they belong to. */
static void held_sweep(void *ctx)
{
	struct replica *rp = ctx;
	uint64_t now = env_now(rp->env), period_ns;

	farthest_update(rp, now);
	txn_held_sync(rp);
	txn_writers_sweep(rp);
	period_ns = rp->held_n || rp->group_n ? TXN_SWEEP_NS : ENV_TICK_NS;
	rp->sweep_ns = now + env_timer_set_aligned(rp->env, &rp->sweep, period_ns);
	if (!ring_complete(rp->ring) || MUTANT(txn_never_settles))
		return;
	/* Votes that block a request go first, and may use any slot. */
	for (uint32_t i = 0; i < rp->held_n; i++) {
		if (rp->held[i].awaited && rp->held[i].due_ns <= now &&
		    rp->recovery.fits(rp->recovery.ctx, REPLICA_AWAITED))
			held_recover(rp, &rp->held[i]);
	}
	txn_groups_sweep(rp);
	/* A sweep continues where the last one stopped, so undecidable votes cannot starve the rest. */
	for (uint32_t i = 0; i < rp->held_n; i++, rp->held_swept++) {
		struct txn_held *h = &rp->held[rp->held_swept % rp->held_n];

		if (h->due_ns > now)
			continue;
		if (!rp->recovery.fits(rp->recovery.ctx, REPLICA_OVERDUE))
			return;
		held_recover(rp, h);
	}
}

void txn_held_init(struct replica *rp)
{
	xassert(rp->held);
	rp->sweep.fire = held_sweep;
	rp->sweep.ctx = rp;
	ring_guard_set(rp->ring, held_guard, rp);
	ring_merge_set(rp->ring, txn_record_merge, rp);
}
