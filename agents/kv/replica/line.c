// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/replica/line.h>

#include <kv/replica/items.h>
#include <kv/replica/owner.h>

/**
 * struct place - a read in the line
 * @from: who asks
 * @q: its question; the key is in @key
 * @turn: it was answered, and the key is kept for its write
 * @limit_ns: latest end of its wait
 * @until_ns: end of its wait, or of its turn
 * @key: key
 */
struct place {
	struct replica_origin from;
	struct wire_dht_read q;
	bool turn;
	uint64_t limit_ns;
	uint64_t until_ns;
	struct ring_key key;
};

/**
 * struct dht_line - the lines of all keys of a node
 * @timer: next end of a wait or of a turn
 * @n: places in use
 * @place: places, in no order
 */
struct dht_line {
	struct env_timer timer;
	uint32_t n;
	struct place place[DHT_LINE_MAX];
};

static bool place_at(const struct place *p, struct bytes key)
{
	return bytes_eq(ring_key_bytes(&p->key), key);
}

static void place_answer(struct dht *dht, struct place *p)
{
	xassert(!p->turn);
	p->q.key = ring_key_bytes(&p->key);
	p->q.waits = false;
	replica_read_one(dht, &p->from, &p->q, REPLICA_DEFERRED);
}

/* Answer if that is still to be done, and give the place to the last one. */
static void place_leave(struct dht *dht, uint32_t i)
{
	struct dht_line *l = dht->line;
	struct place *p = &l->place[i], *last = &l->place[--l->n];

	xassert(i <= l->n);
	if (!p->turn)
		place_answer(dht, p);
	if (p == last)
		return;
	memcpy(p, last, offsetof(struct place, key));
	ring_key_set(&p->key, ring_key_bytes(&last->key));
}

static void line_arm(struct dht *dht)
{
	struct dht_line *l = dht->line;
	uint64_t now = env_now(dht->env), due = UINT64_MAX;

	for (uint32_t i = 0; i < l->n; i++)
		due = l->place[i].until_ns < due ? l->place[i].until_ns : due;
	if (l->n)
		env_timer_set(dht->env, &l->timer, due > now ? due - now : 0);
}

/* When a turn was not used all go on at once: many look at a key, and then have nothing to write. */
static void line_fire(void *ctx)
{
	struct dht *dht = ctx;
	struct dht_line *l = dht->line;
	uint64_t now = env_now(dht->env);

	for (uint32_t i = 0; i < l->n; i++) {
		const struct place *p = &l->place[i];

		if (!p->turn || p->until_ns > now)
			continue;
		dht->count.turns_unused++;
		for (uint32_t k = 0; k < l->n; k++) {
			if (place_at(&l->place[k], ring_key_bytes(&p->key)))
				l->place[k].until_ns = now;
		}
	}
	for (uint32_t i = l->n; i--;) {
		if (l->place[i].until_ns <= now)
			place_leave(dht, i);
	}
	line_arm(dht);
}

static struct place *turn_find(struct dht_line *l, struct bytes key)
{
	for (struct place *p = l->place; p < l->place + l->n; p++) {
		if (p->turn && place_at(p, key))
			return p;
	}
	return NULL;
}

bool dht_line_taken(const struct dht *dht, struct bytes key, uint64_t age)
{
	const struct place *turn = turn_find(dht->line, key);

	return turn && turn->q.age != age;
}

/* A writer that left the queue during a long grant would overtake its holder. */
static void wait_extend(struct place *p, const struct place *turn)
{
	p->until_ns = min_u64(max_u64(p->until_ns, turn->until_ns), p->limit_ns);
}

static void turn_grant(struct dht *dht, struct place *turn)
{
	struct dht_line *l = dht->line;

	place_answer(dht, turn);
	turn->turn = true;
	turn->until_ns = env_now(dht->env) + DHT_TURN_NS +
			 min_u64(1000 * (uint64_t)turn->q.turn_us, DHT_TURN_FAR_NS);
	for (struct place *p = l->place; turn->q.turn_us && p < l->place + l->n; p++) {
		if (p != turn && place_at(p, ring_key_bytes(&turn->key)))
			wait_extend(p, turn);
	}
	line_arm(dht);
}

/*
 * @held: there is a vote to write the key. @written: the counter of its version.
 *
 * Nearer writers would always change a hot key before the vote request of a distant one arrives. If the key
 * was written since that one began, it gets a grant although the key is free, or that of a younger writer.
 *
 * Return: true if the queue has taken over the read.
 */
bool line_join(struct dht *dht, const struct replica_origin *from, const struct wire_dht_read *q,
	       bool held, uint64_t written)
{
	struct dht_line *l = dht->line;
	struct place *p, *turn = q->waits && q->age ? turn_find(l, q->key) : NULL;
	bool claims = q->age && q->turn_us && !held && written > q->age &&
		      (!turn || q->age <= turn->q.age);

	if (!q->waits || !(held || claims || (turn && turn->q.age != q->age)))
		return false;
	if (l->n == DHT_LINE_MAX) {
		dht->count.line_full++;
		return false;
	}
	p = claims && turn ? turn : &l->place[l->n++];
	p->from = *from;
	p->q = *q;
	p->turn = false;
	p->until_ns = env_now(dht->env) + DHT_LINE_WAIT_NS + txn_manager_delay_ns(dht->replica);
	p->limit_ns = p->until_ns + DHT_TURN_FAR_NS;
	ring_key_set(&p->key, q->key);
	if (claims) {
		turn_grant(dht, p);
		return true;
	}
	dht->count.line_waits++;
	if (turn)
		wait_extend(p, turn);
	line_arm(dht);
	return true;
}

void dht_line_held(struct dht *dht, struct bytes key, uint64_t age)
{
	struct dht_line *l = dht->line;

	for (uint32_t i = l->n; i--;) {
		const struct place *p = &l->place[i];

		if (place_at(p, key) && (p->turn || (age && p->q.age == age)))
			place_leave(dht, i);
	}
}

void dht_line_free(struct dht *dht, struct bytes key)
{
	struct dht_line *l = dht->line;
	struct place *next = NULL;

	for (uint32_t i = l->n; i--;) {
		if (!l->place[i].q.age && place_at(&l->place[i], key))
			place_leave(dht, i);
	}
	/* By age and not by arrival: so all owners choose the same. */
	for (uint32_t i = 0; i < l->n; i++) {
		struct place *p = &l->place[i];

		if (!place_at(p, key))
			continue;
		if (p->turn)
			return;
		if (!next || p->q.age < next->q.age)
			next = p;
	}
	if (next)
		turn_grant(dht, next);
}

size_t line_size(void)
{
	return sizeof(struct dht_line) + 16;
}

void line_init(struct dht *dht, struct arena *arena)
{
	dht->line = arena_alloc(arena, sizeof(*dht->line));
	dht->line->timer.fire = line_fire;
	dht->line->timer.ctx = dht;
}
