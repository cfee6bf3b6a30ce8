// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * An owner's part of snapshots. The first version of a key behind a pinned time pushes the item
 * aside, under a store key of that pin. Pins are in memory only and end when the arc changes: a
 * reader then gets the later version, and knows by it that this owner is of no use.
 */
#include <kv/replica/pin.h>
#include <kv/api/watch.h>

#include <common/base/be.h>
#include <kv/replica/repair/stale.h>
#include <kv/base/votes.h>
#include <overlay/ring/items/horizon.h>

/* Store keys: this letter, the number of the pin, the key. */
#define KEPT_PREFIX  'k'
#define KEPT_HEAD    9
#define KEPT_KEY_MAX (KEPT_HEAD + DHT_KEY_MAX)
/* What ended pins have kept is removed a batch at a time, so often. */
#define SWEEP_NS     (20 * ENV_MS)

/**
 * struct pin - a snapshot that is kept
 * @at: its time
 * @number: in its store keys; later pins have greater ones
 * @until_ns: when it ends
 * @changes: state of the arc when it began
 * @fenced: no more votes for transactions up to @at; only without a prefix
 * @vouches: no write up to @at that this owner has given up was replaced by one after @at
 * @reader: with a prefix, the number that its sender has given it
 * @prefix_len: bytes of @prefix; 0 for a snapshot of all keys
 * @prefix: start of the keys that it keeps
 */
struct pin {
	uint64_t at;
	uint64_t number;
	uint64_t until_ns;
	uint64_t changes;
	bool fenced;
	bool vouches;
	uint64_t reader;
	uint8_t prefix_len;
	uint8_t prefix[WIRE_PIN_PREFIX_LEN];
};

/**
 * struct dht_pins - all of them
 * @n: pins
 * @pin: pins
 * @number: of the newest
 * @tickets: of writes under way
 * @sweep: removes what is of no pin
 * @mem: one item, or the keys of a sweep
 */
struct dht_pins {
	uint32_t n;
	struct pin pin[DHT_PINS_MAX + DHT_PREFIX_PINS_MAX];
	uint64_t number;
	struct pool tickets;
	struct env_timer sweep;
	uint8_t mem[DHT_PAGE_ROOM];
};

struct pin_ticket {
	struct store_ticket ticket;
	struct dht_pins *pins;
};

static struct bytes kept_key(uint64_t number, struct bytes key, uint8_t *mem)
{
	xassert(key.len <= DHT_KEY_MAX);
	mem[0] = KEPT_PREFIX;
	be64_store(mem + 1, number);
	if (key.len)
		memcpy(mem + KEPT_HEAD, key.data, key.len);
	return bytes_of(mem, KEPT_HEAD + key.len);
}

static void stored(void *ctx, int status)
{
	struct pin_ticket *t = ctx;

	pool_put(&t->pins->tickets, t);
}

static int submit(struct dht *dht, const struct store_op *ops, uint32_t n)
{
	struct pin_ticket *t = pool_get(&dht->pins->tickets);
	int err;

	if (!t)
		return -ENOBUFS;
	t->pins = dht->pins;
	t->ticket = (struct store_ticket){ .done = stored, .ctx = t, .lazy = true };
	err = store_submit(dht->store, ops, n, &t->ticket);
	if (err)
		pool_put(&dht->pins->tickets, t);
	return err;
}

/* The pins, without those that have ended. */
static struct dht_pins *pins_now(struct dht *dht)
{
	struct dht_pins *all = dht->pins;

	for (uint32_t i = all->n; i--;) {
		struct pin *p = &all->pin[i];
		bool moved = p->changes != ring_changes(dht->ring);

		dht->count.pins_lost += moved;
		if (moved || p->until_ns <= env_now(dht->env))
			*p = all->pin[--all->n];
	}
	return all;
}

static struct bytes prefix_of(const struct pin *p)
{
	return bytes_of(p->prefix, p->prefix_len);
}

/* Prefixes are pinned all the time, so they must not stop load balancing. */
static void pin_renew(struct dht *dht, struct pin *p)
{
	p->until_ns = env_now(dht->env) + DHT_PIN_NS;
	if (!p->prefix_len)
		ring_balance_hold(dht->ring, DHT_PIN_NS);
}

static void pin_begin(struct dht *dht, struct pin *p, uint64_t at)
{
	struct dht_pins *all = dht->pins;

	/* Numbers of an earlier life are not met again. */
	all->number = (all->number ? all->number : env_random(dht->env) >> 1) + 1;
	*p = (struct pin){ .at = at, .number = all->number, .changes = ring_changes(dht->ring) };
	if (!env_timer_armed(&all->sweep))
		env_timer_set(dht->env, &all->sweep, DHT_PIN_NS);
}

/* The pin of all keys for @at. A new one may replace the one that was not used for longest. */
static struct pin *pin_get(struct dht *dht, uint64_t at)
{
	struct dht_pins *all = pins_now(dht);
	struct pin *oldest = NULL;
	uint32_t n = 0;

	for (struct pin *p = all->pin; p < all->pin + all->n; p++) {
		if (p->prefix_len)
			continue;
		if (p->at == at)
			return p;
		if (!n++ || p->until_ns < oldest->until_ns)
			oldest = p;
	}
	if (n < DHT_PINS_MAX)
		oldest = &all->pin[all->n++];
	else
		dht->count.pins_lost++;
	pin_begin(dht, oldest, at);
	oldest->vouches = ring_time_us(dht->ring) < at;
	return oldest;
}

void pin_hold(struct dht *dht, uint64_t at)
{
	/* Its fence would push all that is written to the time of a clock that is wrong. */
	if (at > ring_time_us(dht->ring) + DHT_AHEAD_US)
		dht->count.pins_lost++;
	else
		pin_renew(dht, pin_get(dht, at));
}

void pin_prefix(struct dht *dht, const struct wire_dht_pin_prefix *m)
{
	struct dht_pins *all = pins_now(dht);
	uint32_t n = 0;
	struct pin *p;

	for (p = all->pin; p < all->pin + all->n; p++) {
		n += p->prefix_len != 0;
		if (p->reader != m->reader || !bytes_eq(prefix_of(p), m->prefix))
			continue;
		if (!m->at)
			p->until_ns = 0;
		return;
	}
	if (!m->at)
		return;
	if (n == DHT_PREFIX_PINS_MAX) {
		dht->count.pins_lost++;
		return;
	}
	all->n++;
	pin_begin(dht, p, m->at);
	p->vouches = true;
	p->reader = m->reader;
	p->prefix_len = (uint8_t)m->prefix.len;
	memcpy(p->prefix, m->prefix.data, m->prefix.len);
	pin_renew(dht, p);
}

static int kept_get(struct dht *dht, struct bytes kept, struct buf *room,
		    struct wire_dht_record *out)
{
	struct buf b = buf_of(room->data + room->len, room->cap - room->len);
	int err = store_get(dht->store, kept, &b);

	room->len += b.len;
	return err ? err : wire_set_decode(&wire_dht_record_set, buf_bytes(&b), out);
}

void pin_read(struct dht *dht, uint64_t at, struct bytes key, struct buf *room,
	      struct wire_dht_record *item)
{
	struct dht_pins *all = pins_now(dht);
	struct wire_dht_record kept;
	uint8_t mem[KEPT_KEY_MAX];

	/* A later tombstone may be gone. A later version tells the reader to use other owners. */
	if (ring_horizon_removed(dht->ring, at)) {
		*item = (struct wire_dht_record){ .counter = at + 1, .tombstone = true };
		return;
	}
	for (struct pin *p = all->pin; p < all->pin + all->n; p++) {
		if (p->at != at || !bytes_has_prefix(key, prefix_of(p)))
			continue;
		pin_renew(dht, p);
		p->fenced = true;
		if (item->counter > at &&
		    !kept_get(dht, kept_key(p->number, key, mem), room, &kept))
			*item = kept;
	}
}

/* May the owner have given up a write of the snapshot? Its record tells only of the last one. */
static bool given_up_before(const struct wire_dht_stored *s, uint64_t at)
{
	return dht_given_up(s) && s->counter <= at && !MUTANT(dht_snapshot_trusts_given_up);
}

bool pin_unsure(struct dht *dht, uint64_t at, struct bytes key, const struct wire_dht_stored *s)
{
	const struct dht_pins *all = pins_now(dht);

	if (!given_up_before(s, at))
		return false;
	for (const struct pin *p = all->pin; p < all->pin + all->n; p++) {
		if (p->at == at && p->vouches && bytes_has_prefix(key, prefix_of(p)))
			return false;
	}
	return true;
}

static int keep(struct dht *dht, struct bytes kept, const struct wire_dht_stored *have)
{
	struct buf b = buf_of(dht->pins->mem, DHT_PAGE_ROOM);
	struct wire_dht_record item = dht_stored_item(have);
	int err = wire_set_encode(&wire_dht_record_set, &item, &b);

	dht->count.pins_kept++;
	return err ? err :
		     submit(dht, &(struct store_op){ .key = kept, .value = buf_bytes(&b) }, 1);
}

/* A version of the snapshot comes after a later one: when what was kept is older, it is wrong. */
static int overtaken(struct dht *dht, struct bytes kept, const struct dht_version *version)
{
	struct buf b = buf_of(dht->pins->mem, DHT_PAGE_ROOM);
	struct wire_dht_record r;

	if (!kept_get(dht, kept, &b, &r) &&
	    dht_version_cmp(&(struct dht_version){ r.counter, r.writer }, version) >= 0)
		return 0;
	return submit(dht, &(struct store_op){ .key = kept, .del = true }, 1);
}

void dht_pins_offer(struct dht *dht, struct bytes key, const struct wire_dht_stored *have,
		    const struct dht_version *version)
{
	struct dht_pins *all = pins_now(dht);
	uint8_t mem[KEPT_KEY_MAX];

	hints_offer(dht, key, version);
	for (struct pin *p = all->pin; p < all->pin + all->n; p++) {
		bool later = version->counter > p->at;
		struct bytes kept;

		if (later == (have->counter > p->at) || !bytes_has_prefix(key, prefix_of(p)))
			continue;
		if (later && !p->vouches && given_up_before(have, p->at))
			continue;
		kept = kept_key(p->number, key, mem);
		if (later ? keep(dht, kept, have) : overtaken(dht, kept, version)) {
			dht->count.pins_lost++;
			p->until_ns = 0;
		}
	}
}

void dht_pins_given_up(struct dht *dht, struct bytes key, const struct wire_dht_stored *have,
		       const struct dht_version *version)
{
	struct dht_pins *all = pins_now(dht);

	for (struct pin *p = all->pin; p < all->pin + all->n; p++)
		p->vouches &= p->prefix_len || version->counter > p->at;
	/* If a later version has come already, what was kept instead of it may be too old. */
	if (have->counter > version->counter)
		dht_pins_offer(dht, key, have, version);
}

bool dht_pins_any(struct dht *dht)
{
	return pins_now(dht)->n;
}

/* Does @p forbid a vote of time @counter? After a later one has asked, it forbids all earlier ones. */
static bool pin_fences(struct pin *p, uint64_t counter)
{
	if (p->prefix_len)
		return false;
	p->fenced |= counter > p->at;
	return p->fenced && counter <= p->at;
}

uint64_t dht_pins_fence(struct dht *dht, uint64_t counter)
{
	struct dht_pins *all = pins_now(dht);
	uint64_t fence = 0;

	for (struct pin *p = all->pin; p < all->pin + all->n; p++) {
		if (pin_fences(p, counter) && p->at > fence)
			fence = p->at;
	}
	return fence;
}

void dht_pins_unfence(struct dht *dht, uint64_t counter)
{
	struct dht_pins *all = pins_now(dht);

	for (struct pin *p = all->pin; p < all->pin + all->n; p++) {
		if (!pin_fences(p, counter))
			continue;
		dht->count.pins_lost++;
		p->until_ns = 0;
	}
}

bool dht_pins_before(struct dht *dht, uint64_t counter)
{
	const struct dht_pins *all = pins_now(dht);

	for (uint32_t i = 0; i < all->n; i++) {
		if (all->pin[i].at < counter)
			return true;
	}
	return false;
}

/* --- tidying up ------------------------------------------------------------------ */

static void sweep(void *ctx)
{
	struct dht *dht = ctx;
	struct dht_pins *all = pins_now(dht);
	struct store_op ops[PAGE_REMOVALS_MAX];
	uint8_t from[KEPT_HEAD], to[KEPT_HEAD];
	struct bytes none = bytes_of(NULL, 0);
	uint64_t oldest = UINT64_MAX;
	int n;

	for (uint32_t i = 0; i < all->n; i++)
		oldest = all->pin[i].number < oldest ? all->pin[i].number : oldest;
	n = page_removals(dht->store, kept_key(0, none, from), kept_key(oldest, none, to),
			  buf_of(all->mem, DHT_PAGE_ROOM), ops, NULL);
	if (n > 0 && !submit(dht, ops, (uint32_t)n))
		env_timer_set(dht->env, &all->sweep, SWEEP_NS);
	else if (n || all->n)
		env_timer_set(dht->env, &all->sweep, DHT_PIN_NS);
}

size_t pins_size(const struct dht_config *cfg)
{
	return sizeof(struct dht_pins) +
	       DHT_PINS_MAX * cfg->writes_max * (sizeof(struct pin_ticket) + 16) + 64;
}

void pins_init(struct dht *dht, struct arena *arena)
{
	dht->pins = arena_alloc(arena, sizeof(*dht->pins));
	dht->pins->sweep = (struct env_timer){ .fire = sweep, .ctx = dht };
	pool_init(&dht->pins->tickets, arena, sizeof(struct pin_ticket),
		  DHT_PINS_MAX * dht->cfg.writes_max);
}

void pins_start(struct dht *dht)
{
	env_timer_set(dht->env, &dht->pins->sweep, DHT_PIN_NS);
}
