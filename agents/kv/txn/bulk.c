// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The manager's side of bulk requests. Small transactions share a request if their keys have the same
 * owners. A batch of a large transaction has one of its own.
 */
#include <kv/txn/bulk.h>

/* Transactions of one request. */
#define MEMBERS_MAX    64
/* Requests that take further transactions; they differ in their owners. */
#define OPEN_MAX       8
/* Small transactions use bulk requests for this long after 1/32 of the limit was in flight. */
#define BUSY_NS	       (100 * ENV_MS)
/* None are used for this long after an owner has served no key of one. */
#define REFUSED_NS     (100 * ENV_MS)
/* Longest wait for the answers. */
#define WAIT_NS	       (250 * ENV_MS)
/* Pause while the node has no free slots for single requests. */
#define RETRY_NS       (2 * ENV_MS)
/* With this many clients, a shared request waits for more of them: one round trip at most, and this long. */
#define GATHER_CLIENTS 12
#define GATHER_NS      (4 * ENV_MS)
/* Sixteenths of the clients that it waits for, with and without other busy managers. */
#define GATHER_SHARED  16
#define GATHER_ALONE   7

enum bulk_state { BULK_FREE, BULK_OPEN, BULK_ASKED, BULK_ENDING };

/* @txn is NULL, or no longer has @op, when it has left. Its entries start at @first. */
struct member {
	struct txn *txn;
	uint64_t op;
	uint32_t first;
	bool done;
};

struct bulk_owner {
	struct env_peer peer;
	uint64_t epoch;
	struct bulk_bits done;
};

/**
 * struct bulk - a request to all owners of some keys
 * @txns: transactions
 * @state: how far it is
 * @id: number in the messages; its low 16 bits are the index of the request
 * @what: enum wire_txn_what
 * @shared: it is one of small transactions
 * @late: a majority has answered, and the time for the others is over
 * @timer: ends the wait, or retries the single requests
 * @sent_ns: when it was sent
 * @slack_ns: time that the last owners get, besides what the others took
 * @entries: keys of all members
 * @len: upper bound of their bytes
 * @asked: a bit for each class whose owner gets it
 * @answered: a bit for each class
 * @member_n: members
 * @said: epochs of the answers, by class
 * @owner: owners, by class
 * @member: the transactions
 */
struct bulk {
	struct txns *txns;
	enum bulk_state state;
	uint64_t id;
	uint8_t what;
	bool shared;
	bool late;
	struct env_timer timer;
	uint64_t sent_ns;
	uint64_t slack_ns;
	uint32_t entries;
	size_t len;
	uint32_t asked;
	uint32_t answered;
	uint32_t member_n;
	struct ring_said said[RING_CLASSES_MAX];
	struct bulk_owner owner[RING_CLASSES_MAX];
	struct member member[MEMBERS_MAX];
};

/**
 * struct txn_bulks - all bulk requests of a node
 * @busy_until_ns: small transactions use them until then
 * @refused_until_ns: no transaction does until then
 * @shared_until_ns: other managers count as busy until then
 * @rtt_ns: moving average of the time that a shared request takes
 * @gathered: transactions in shared requests that are not sent yet
 * @in_flight: those in shared requests that await their answers
 * @expected: clients that were answered and may be about to send their next transaction
 * @gather: sends @open
 * @gather_ends: it is about to
 * @open: those in BULK_OPEN, or NULL
 * @entries: memory for the entries of a message
 * @n: requests
 * @bulk: requests
 */
struct txn_bulks {
	uint64_t busy_until_ns;
	uint64_t refused_until_ns;
	uint64_t shared_until_ns;
	uint64_t rtt_ns;
	uint32_t gathered;
	uint32_t in_flight;
	uint32_t expected;
	struct env_timer gather;
	bool gather_ends;
	struct bulk *open[OPEN_MAX];
	uint8_t *entries;
	uint32_t n;
	struct bulk bulk[];
};

/* The owners of a transaction's keys, as far as the cache knows. */
struct owners {
	uint32_t classes;
	const struct env_peer *peer[RING_CLASSES_MAX];
	uint64_t epoch[RING_CLASSES_MAX];
};

static struct txn *member_txn(const struct member *m)
{
	return m->txn && m->txn->used && m->txn->op == m->op ? m->txn : NULL;
}

static uint32_t gather_clients(const struct txns *t)
{
	return t->cfg.txns_max / 8 < GATHER_CLIENTS ? t->cfg.txns_max / 8 : GATHER_CLIENTS;
}

/* Return: false unless it was queued for all owners in @b->asked. */
static bool bulk_transmit(const struct bulk *b, uint8_t what, bool lazy, struct bytes entries)
{
	struct txns *t = b->txns;
	struct wire_txn_bulk m = { .grid = ring_grid(t->ring),
				   .op = b->id,
				   .what = what,
				   .lazy = lazy,
				   .entries = entries };
	/* A request with many members is soon followed by another, which can carry their decisions. */
	bool defer = what == WIRE_TXN_BULK_WHAT_FINAL && b->member_n > gather_clients(t) / 2;
	bool all = true;

	for (uint32_t classes = ring_replicas(t->ring); m.class < classes; m.class ++) {
		const struct env_peer *to = &b->owner[m.class].peer;

		if (!(b->asked >> m.class & 1))
			continue;
		m.epoch = b->owner[m.class].epoch;
		if (defer)
			all &= !ring_link_defer(t->link, &wire_txn_bulk_msg, &m, to);
		else
			all &= !ring_link_send(t->link, &wire_txn_bulk_msg, &m, to, true);
	}
	return all;
}

static void bulk_send(struct bulk *b)
{
	struct txns *t = b->txns;
	struct buf entries = buf_of(t->bulks->entries, WIRE_TXN_BULK_LEN);
	uint8_t what = b->what == WIRE_TXN_WHAT_PREPARE ? WIRE_TXN_BULK_WHAT_PREPARE :
							  WIRE_TXN_BULK_WHAT_RELEASE;
	bool lazy = true, sent;

	b->entries = 0;
	b->slack_ns = WAIT_NS;
	for (struct member *m = b->member; m < b->member + b->member_n; m++) {
		const struct txn *txn = member_txn(m);

		if (!txn)
			continue;
		m->first = b->entries;
		b->entries += txn->part_n;
		lazy &= txn->lazy;
		if (txn_slack_ns(txn) < b->slack_ns)
			b->slack_ns = txn_slack_ns(txn);
		bulk_entries_put(txn, what, &entries);
	}
	b->state = BULK_ASKED;
	b->sent_ns = env_now(t->env);
	sent = b->entries && bulk_transmit(b, what, lazy, buf_bytes(&entries));
	env_timer_set(t->env, &b->timer, sent ? WAIT_NS : 0);
}

static void shared_send(struct txn_bulks *all, struct bulk **slot)
{
	struct bulk *b = *slot;

	if (!b)
		return;
	*slot = NULL;
	all->gathered -= b->member_n;
	all->in_flight += b->member_n;
	bulk_send(b);
}

static void shared_answered(const struct bulk *b)
{
	bool complete = ring_bits(b->answered) == ring_replicas(b->txns->ring);
	struct txn_bulks *all = b->txns->bulks;

	all->in_flight -= b->member_n;
	/* A key that an owner has left out may be locked, and the next request must not wait for it. */
	for (const struct member *m = b->member; m < b->member + b->member_n; m++)
		all->expected += m->done || !complete;
	all->rtt_ns = (7 * all->rtt_ns + env_now(b->txns->env) - b->sent_ns) / 8;
}

static void gather_fire(void *ctx)
{
	struct txn_bulks *all = ctx;

	/* The time is over, so the missing clients are doing something else. */
	if (!all->gather_ends)
		all->expected = 0;
	all->gather_ends = false;
	for (uint32_t i = 0; i < OPEN_MAX; i++)
		shared_send(all, &all->open[i]);
}

void txn_bulk_seen(struct txns *t)
{
	t->bulks->shared_until_ns = env_now(t->env) + BUSY_NS;
}

/*
 * A transaction has joined a shared request. Each request costs every owner a sync and several
 * wake-ups, so it waits for all active clients. Without other managers that would leave the owners
 * idle meanwhile, so the clients then alternate in two halves.
 */
static void gather_add(struct txns *t, uint64_t now)
{
	struct txn_bulks *all = t->bulks;
	uint32_t clients, share = now < all->shared_until_ns ? GATHER_SHARED : GATHER_ALONE;

	all->gathered++;
	all->expected -= all->expected > 0;
	if (all->gather_ends)
		return;
	clients = all->gathered + all->in_flight + all->expected;
	all->gather_ends = clients < gather_clients(t) || 16 * all->gathered >= share * clients;
	if (all->gather_ends)
		env_timer_set(t->env, &all->gather, 0);
	else if (!env_timer_armed(&all->gather))
		env_timer_set(t->env, &all->gather,
			      all->rtt_ns < GATHER_NS ? all->rtt_ns : GATHER_NS);
}

/* Continue with single requests for what the owners have not done. Return: false without free slots. */
static bool member_continue(const struct bulk *b, const struct member *m)
{
	struct txn *txn = m->txn;
	uint32_t classes = ring_replicas(b->txns->ring);
	uint64_t now = env_now(b->txns->env);

	if (txn_legs_get(txn)) {
		if (now < txn->deadline_ns)
			return false;
		if (txn->batching)
			txn_large_late(txn);
		else
			txn_end(txn, -ETIMEDOUT);
		return true;
	}
	for (uint32_t i = 0; i < txn->part_n; i++) {
		for (uint32_t c = 0; c < classes; c++) {
			struct txn_leg *leg = txn->part[i].leg[c];

			leg->sent = b->what == WIRE_TXN_WHAT_PREPARE;
			if (bulk_bit(&b->owner[c].done, m->first + i))
				txn_leg_adopt(leg, b->what, &b->owner[c].peer, &b->said[c].epochs);
			else
				txn_leg_ask(leg, b->what);
		}
	}
	if (b->late)
		txn->grace_ns = now;
	txn_step_on(txn);
	return true;
}

/* Mark the members for which all owners have done all keys, with epochs that agree. */
static void members_judge(struct bulk *b)
{
	uint32_t classes = ring_replicas(b->txns->ring);
	struct bulk_bits all = b->owner[0].done;
	bool agreed = b->answered == (1u << classes) - 1 &&
		      (ring_agreed(b->said, classes, classes) || MUTANT(txn_bulk_any_epoch));

	for (uint32_t c = 1; c < classes; c++) {
		for (size_t i = 0; i < sizeof(all.byte); i++)
			all.byte[i] &= b->owner[c].done.byte[i];
	}
	for (struct member *m = b->member; m < b->member + b->member_n; m++) {
		const struct txn *txn = member_txn(m);

		if (!txn)
			continue;
		m->done = agreed;
		for (uint32_t i = 0; i < txn->part_n && !MUTANT(txn_bulk_any_answer); i++)
			m->done &= bulk_bit(&all, m->first + i);
		*(m->done ? &b->txns->count.bulk_keys : &b->txns->count.bulk_retries) +=
			txn->part_n;
	}
}

static bool takes_final(const struct member *m)
{
	return m->done && member_txn(m) && m->txn->part_n == 1 && !m->txn->batching;
}

/* The decisions must precede the next requests of their clients. Return: false if they were not sent. */
static bool finals_send(const struct bulk *b)
{
	struct buf entries = buf_of(b->txns->bulks->entries, WIRE_TXN_BULK_LEN);

	for (const struct member *m = b->member; m < b->member + b->member_n; m++) {
		if (takes_final(m))
			bulk_entries_put(m->txn, WIRE_TXN_BULK_WHAT_FINAL, &entries);
	}
	return entries.len && bulk_transmit(b, WIRE_TXN_BULK_WHAT_FINAL, true, buf_bytes(&entries));
}

/* Let all members go on. Their clients may begin and abort other transactions meanwhile. */
static void bulk_end(struct bulk *b)
{
	bool finals = false, waiting = false;

	if (b->state == BULK_ASKED) {
		members_judge(b);
		if (b->shared)
			shared_answered(b);
		finals = finals_send(b);
	}
	b->state = BULK_ENDING;
	env_timer_cancel(b->txns->env, &b->timer);
	for (struct member *m = b->member; m < b->member + b->member_n; m++) {
		struct txn *txn = member_txn(m);

		if (txn && m->done && txn->batching) {
			txn_large_all_done(txn);
		} else if (finals && takes_final(m)) {
			txn_final_sent(txn);
		} else if (txn && !member_continue(b, m)) {
			waiting = true;
			continue;
		}
		m->txn = NULL;
	}
	if (waiting)
		env_timer_set(b->txns->env, &b->timer, RETRY_NS);
	else
		b->state = BULK_FREE;
}

static void bulk_fire(void *ctx)
{
	struct bulk *b = ctx;

	if (b->state == BULK_ASKED)
		b->late = ring_bits(b->answered) > ring_replicas(b->txns->ring) / 2;
	bulk_end(b);
}

static struct bulk *answer_match(struct txns *t, const struct env_peer *from,
				 const struct wire_txn_bulk_answer *a)
{
	uint32_t at = a->op & 0xffff;
	struct bulk *b = at < t->bulks->n ? &t->bulks->bulk[at] : NULL;

	if (!b || b->state != BULK_ASKED || b->id != a->op || a->class >= ring_replicas(t->ring))
		return NULL;
	return b->answered >> a->class & 1 || !xos_id_eq(&b->owner[a->class].peer.id, &from->id) ?
		       NULL :
		       b;
}

void txn_bulk_answered(struct txns *t, const struct env_peer *from, const struct wire_header *h)
{
	uint32_t classes = ring_replicas(t->ring);
	uint64_t now = env_now(t->env);
	struct wire_txn_bulk_answer a;
	struct ring_said *said;
	struct bulk *b;

	if (wire_txn_bulk_answer_body_decode(h, &a) || a.done.len != sizeof(struct bulk_bits)) {
		t->count.strange++;
		return;
	}
	txn_owner_present(t, a.class, &from->id);
	b = answer_match(t, from, &a);
	if (!b) {
		t->count.late++;
		return;
	}
	b->answered |= 1u << a.class;
	said = &b->said[a.class];
	said->class = a.class;
	ring_epochs_get(&said->epochs, a.epochs);
	if (said->epochs.n == classes)
		memcpy(&b->owner[a.class].done, a.done.data, a.done.len);
	else
		t->bulks->refused_until_ns = now + REFUSED_NS;
	if (b->answered == b->asked)
		bulk_end(b);
	else if (ring_bits(b->answered) == classes / 2 + 1 &&
		 2 * (now - b->sent_ns) + b->slack_ns < WAIT_NS)
		env_timer_set(t->env, &b->timer, now - b->sent_ns + b->slack_ns);
}

/* Is it likely to need no more than a bulk request, and can it wait for one? */
static bool txn_suits(const struct txn *txn, uint8_t what, uint64_t now)
{
	if (what == WIRE_TXN_WHAT_CHECK || txn->settler || txn->abort || txn->again ||
	    txn->reads_first || txn->piece_n || txn->chunked || txn->deadline_ns <= now + WAIT_NS)
		return false;
	for (uint32_t i = 0; i < txn->part_n; i++) {
		const struct txn_part *p = &txn->part[i];

		if (p->value.len > BULK_VALUE_MAX || (!p->read && !p->write))
			return false;
	}
	return true;
}

/* Return: false unless all keys have the same owners. */
static bool owners_find(const struct txn *txn, struct owners *o)
{
	struct bytes low = txn->part->key, high = low;
	struct txns *t = txn->txns;

	for (uint32_t i = 1; i < txn->part_n; i++) {
		if (bytes_cmp(txn->part[i].key, low) < 0)
			low = txn->part[i].key;
		else if (bytes_cmp(txn->part[i].key, high) > 0)
			high = txn->part[i].key;
	}
	o->classes = ring_replicas(t->ring);
	for (uint32_t c = 0; c < o->classes; c++) {
		const struct ring_arc *arc;
		const struct env_peer *peer = dht_owner_find(t->dht, (uint8_t)c, low, &arc);

		if (!peer || (txn->part_n > 1 && !ring_arc_has(arc, high)))
			return false;
		o->peer[c] = peer;
		o->epoch[c] = arc->epoch;
	}
	return true;
}

/*
 * The classes to ask, or 0 if bulk requests are of no use. Small transactions leave out owners that
 * are silent. They ask these singly afterwards, and go through their second round together.
 */
static uint32_t owners_to_ask(const struct txn *txn, const struct owners *o)
{
	struct txns *t = txn->txns;
	uint32_t classes = 0;

	for (uint32_t c = 0; c < o->classes; c++) {
		const struct xos_id *id = &o->peer[c]->id;

		if (txn_owner_missed(t, (uint8_t)c, id))
			continue;
		if (!xos_id_eq(id, &t->link->self.id) && !ring_link_accepts(t->link, id))
			return 0;
		classes |= 1u << c;
	}
	return ring_bits(classes) >= (txn->batching ? o->classes : o->classes / 2 + 1) ? classes :
											 0;
}

static bool bulk_has(const struct bulk *b, const struct owners *o)
{
	for (uint32_t c = 0; c < o->classes; c++) {
		if (!xos_id_eq(&b->owner[c].peer.id, &o->peer[c]->id) ||
		    b->owner[c].epoch != o->epoch[c])
			return false;
	}
	return true;
}

/* Return: NULL if too few owners would answer, or over the limit. */
static struct bulk *bulk_new(const struct txn *txn, const struct owners *o, uint8_t what)
{
	uint32_t asked = owners_to_ask(txn, o);
	struct txns *t = txn->txns;
	struct txn_bulks *all = t->bulks;
	struct bulk *b = all->bulk;

	if (!asked)
		return NULL;
	while (b < all->bulk + all->n && b->state != BULK_FREE)
		b++;
	if (b == all->bulk + all->n) {
		t->count.bulks_full++;
		return NULL;
	}
	memset(b, 0, offsetof(struct bulk, said));
	b->txns = t;
	b->state = BULK_OPEN;
	b->id = ++t->gen << 16 | (uint64_t)(b - all->bulk);
	b->what = what;
	b->shared = !txn->batching;
	b->asked = asked;
	b->timer = (struct env_timer){ .fire = bulk_fire, .ctx = b };
	for (uint32_t c = 0; c < o->classes; c++)
		b->owner[c] = (struct bulk_owner){ .peer = *o->peer[c], .epoch = o->epoch[c] };
	return b;
}

/* An open request to these owners with space for @txn, whose entries take @len bytes. May be NULL. */
static struct bulk *bulk_shared(const struct txn *txn, const struct owners *o, size_t len)
{
	struct txns *t = txn->txns;
	struct bulk **open = t->bulks->open, **slot = NULL;

	for (uint32_t i = 0; i < OPEN_MAX; i++) {
		const struct bulk *b = open[i];

		if (b && !bulk_has(b, o))
			continue;
		slot = &open[i];
		if (!b)
			continue;
		if (b->member_n < MEMBERS_MAX && b->entries + txn->part_n <= BULK_ENTRIES_MAX &&
		    b->len + len <= WIRE_TXN_BULK_LEN)
			return open[i];
		break;
	}
	if (!slot) {
		t->count.bulks_full++;
		return NULL;
	}
	shared_send(t->bulks, slot);
	*slot = bulk_new(txn, o, WIRE_TXN_WHAT_PREPARE);
	return *slot;
}

bool txn_bulk_join(struct txn *txn, uint8_t what)
{
	struct txns *t = txn->txns;
	struct txn_bulks *all = t->bulks;
	uint64_t now = env_now(t->env);
	struct owners o;
	struct bulk *b;
	size_t len;

	if (t->cfg.txns_max - t->spare_n >= t->cfg.txns_max / 32)
		all->busy_until_ns = now + BUSY_NS;
	if (!t->link->flags || now < all->refused_until_ns ||
	    (!txn->batching && now >= all->busy_until_ns) || !txn_suits(txn, what, now))
		return false;
	len = bulk_entries_len(txn);
	if (len > WIRE_TXN_BULK_LEN || !owners_find(txn, &o))
		return false;
	b = txn->batching ? bulk_new(txn, &o, what) : bulk_shared(txn, &o, len);
	if (!b)
		return false;
	xassert(!txn->part->leg[0]);
	env_timer_cancel(t->env, &txn->timer);
	b->member[b->member_n++] = (struct member){ .txn = txn, .op = txn->op };
	b->entries += txn->part_n;
	b->len += len;
	/* The client of a release is told next, and its further requests must follow this one. */
	if (txn->batching)
		bulk_send(b);
	else
		gather_add(t, now);
	return true;
}

static uint32_t bulks_max(const struct txn_config *cfg)
{
	return cfg->txns_max;
}

size_t txn_bulks_size(const struct txn_config *cfg)
{
	return sizeof(struct txn_bulks) + bulks_max(cfg) * sizeof(struct bulk) + WIRE_TXN_BULK_LEN +
	       32;
}

void txn_bulks_init(struct txns *t, struct arena *arena)
{
	uint32_t n = bulks_max(&t->cfg);

	t->bulks = arena_alloc(arena, sizeof(*t->bulks) + n * sizeof(struct bulk));
	t->bulks->n = n;
	t->bulks->gather = (struct env_timer){ .fire = gather_fire, .ctx = t->bulks };
	t->bulks->entries = arena_alloc(arena, WIRE_TXN_BULK_LEN);
}
