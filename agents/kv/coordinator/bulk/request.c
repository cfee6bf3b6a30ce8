// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A manager's bulk requests: filling, sending, and collecting the answers. Transactions share a request
 * for the keys that have the same owners.
 */
#include <kv/coordinator/bulk/request.h>

#include <common/base/minmax.h>

/* No requests are used for this long after an owner has served no key of one. */
#define REFUSED_NS (100 * ENV_MS)
/* Time that the last voters of thrifty transactions get: doing without them takes four round trips. */
#define VOTERS_NS  (20 * ENV_MS)

/* A request with many members is soon followed by another, which can carry their decisions. */
static bool may_defer(const struct bulk_request *b, uint8_t what)
{
	if (what == WIRE_TXN_BULK_WHAT_FINAL || what == WIRE_TXN_BULK_WHAT_COMMIT ||
	    what == WIRE_TXN_BULK_WHAT_INSTALL)
		return b->member_n > bulk_gather_clients(b->txns) / 2;
	return what == WIRE_TXN_BULK_WHAT_FORGET;
}

bool bulk_transmit(const struct bulk_request *b, uint32_t classes, uint8_t what, bool lazy,
		   struct bytes entries)
{
	struct txns *t = b->txns;
	struct wire_txn_bulk m = { .grid = ring_grid(t->ring),
				   .op = b->id,
				   .what = what,
				   .lazy = lazy,
				   .entries = entries };
	bool defer = may_defer(b, what), all = true;

	for (; classes >> m.class; m.class ++) {
		const struct env_peer *to = &b->owner[m.class].peer;

		if (!(classes >> m.class & 1))
			continue;
		m.epoch = b->owner[m.class].epoch;
		if (defer)
			all &= !ring_link_defer(t->link, &wire_txn_bulk_msg, &m, to);
		else
			all &= !ring_link_send(t->link, &wire_txn_bulk_msg, &m, to, true);
	}
	return all;
}

static void bulk_send(struct bulk_request *b)
{
	struct txns *t = b->txns;
	struct buf entries;
	bool lazy = true, sent;

	cds_list_del(&b->node);
	if (b->what == WIRE_TXN_BULK_WHAT_PREPARE)
		bulk_decisions_send(t);
	if (b->gathered)
		bulk_gather_sent(b);
	entries = buf_of(t->bulks->entries, WIRE_TXN_BULK_LEN);
	b->entries = 0;
	b->slack_ns = BULK_WAIT_NS;
	for (struct bulk_member *m = b->member; m < b->member + b->member_n; m++) {
		const struct txn *txn = bulk_member_txn(m);

		if (!txn)
			continue;
		m->first = (uint16_t)b->entries;
		b->entries += m->keys;
		lazy &= txn->lazy;
		b->slack_ns = min_u64(b->slack_ns, b->thrifty ? VOTERS_NS : txn_slack_ns(txn));
		bulk_entries_put(txn, m->shard, b->what, &entries);
	}
	b->state = BULK_ASKED;
	b->sent_ns = env_now(t->env);
	sent = b->entries && bulk_transmit(b, b->asked, b->what, lazy, buf_bytes(&entries));
	env_timer_set(t->env, &b->timer, sent && !bulk_silent(b->what) ? BULK_WAIT_NS : 0);
}

void bulk_send_all(struct cds_list_head *open)
{
	while (!cds_list_empty(open))
		bulk_send(cds_list_first_entry(open, struct bulk_request, node));
}

void bulk_decisions_send(struct txns *t)
{
	bulk_send_all(&t->bulks->open[BULK_DECISIONS]);
}

static void soon_fire(void *ctx)
{
	struct txns *t = ctx;

	bulk_decisions_send(t);
	bulk_send_all(&t->bulks->open[BULK_BATCHES]);
}

/* After this many answers, the other owners are waited for only briefly. */
static uint32_t answers_enough(const struct bulk_request *b)
{
	return b->thrifty ? 1 : ring_replicas(b->txns->ring) / 2 + 1;
}

static void bulk_fire(void *ctx)
{
	struct bulk_request *b = ctx;

	if (b->state == BULK_ASKED)
		b->late = ring_bits(b->answered) >= answers_enough(b);
	bulk_end(b);
}

static struct bulk_request *answer_match(struct txns *t, const struct env_peer *from,
					 const struct wire_txn_bulk_answer *a)
{
	uint32_t at = a->op & 0xffff;
	struct bulk_request *b = at < t->bulks->n ? &t->bulks->bulk[at] : NULL;

	if (!b || b->state != BULK_ASKED || b->id != a->op || !(b->asked >> a->class & 1))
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
	struct bulk_request *b;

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
	else if (ring_bits(b->answered) == answers_enough(b) &&
		 2 * (now - b->sent_ns) + b->slack_ns < BULK_WAIT_NS)
		env_timer_set(t->env, &b->timer, now - b->sent_ns + b->slack_ns);
}

static bool bulk_has_owners(const struct bulk_request *b, const struct bulk_shard *s,
			    uint32_t classes)
{
	for (uint32_t c = 0; c < classes; c++) {
		if (b->owner[c].epoch != s->epoch[c] ||
		    !xos_id_eq(&b->owner[c].peer.id, &s->peer[c]->id))
			return false;
	}
	return b->asked == s->asked && b->thrifty == s->thrifty;
}

static struct bulk_request *bulk_new(struct txns *t, uint8_t what, const struct bulk_shard *s)
{
	struct txn_bulks *all = t->bulks;
	struct bulk_request *b = all->bulk;

	xassert(all->free_n);
	all->free_n--;
	while (b->state != BULK_FREE)
		b++;
	memset(b, 0, offsetof(struct bulk_request, said));
	b->txns = t;
	b->state = BULK_OPEN;
	b->id = ++t->gen << 16 | (uint64_t)(b - all->bulk);
	b->what = what;
	b->asked = s->asked;
	b->thrifty = s->thrifty;
	b->timer = (struct env_timer){ .fire = bulk_fire, .ctx = b };
	for (uint32_t c = 0; c < ring_replicas(t->ring); c++)
		b->owner[c] = (struct bulk_owner){ .peer = *s->peer[c], .epoch = s->epoch[c] };
	return b;
}

static enum bulk_list list_for(const struct txn *txn, uint8_t what)
{
	if (what != WIRE_TXN_BULK_WHAT_PREPARE)
		return BULK_DECISIONS;
	return txn->batching ? BULK_BATCHES : BULK_VOTES;
}

/* The open request to these owners. If that is full, it is sent, and a new one takes its place. */
static struct bulk_request *bulk_open(struct txns *t, enum bulk_list list, uint8_t what,
				      const struct bulk_shard *s)
{
	struct txn_bulks *all = t->bulks;
	struct cds_list_head *open = &all->open[list];
	uint32_t classes = ring_replicas(t->ring);
	struct bulk_request *b;

	cds_list_for_each_entry(b, open, node) {
		if (b->what != what || !bulk_has_owners(b, s, classes))
			continue;
		if (b->member_n < BULK_MEMBERS_MAX && b->entries + s->keys <= BULK_ENTRIES_MAX &&
		    b->len + s->len <= WIRE_TXN_BULK_LEN)
			return b;
		bulk_send(b);
		break;
	}
	b = bulk_new(t, what, s);
	b->gathered = list == BULK_VOTES;
	cds_list_add_tail(&b->node, open);
	if (!b->gathered && !env_timer_armed(&all->soon))
		env_timer_set(t->env, &all->soon, 0);
	return b;
}

struct bulk_member *bulk_enter(struct txn *txn, uint8_t what, const struct bulk_shard *shard,
			       uint8_t number)
{
	struct bulk_request *b = bulk_open(txn->txns, list_for(txn, what), what, shard);
	struct bulk_member *m = &b->member[b->member_n++];

	*m = (struct bulk_member){ .txn = txn,
				   .op = txn->op,
				   .bulk = b,
				   .shard = number,
				   .keys = shard->keys,
				   .len = shard->len };
	b->entries += shard->keys;
	b->len += shard->len;
	b->clients += !number;
	return m;
}

void bulk_release(struct bulk_request *b)
{
	/* Members leave in order, so this search is short. */
	for (uint32_t i = b->member_n; i--;) {
		if (bulk_member_txn(&b->member[i]))
			return;
	}
	env_timer_cancel(b->txns->env, &b->timer);
	b->state = BULK_FREE;
	b->txns->bulks->free_n++;
}

static uint32_t bulks_max(const struct txn_config *cfg)
{
	return (uint32_t)min_u64(2 * (uint64_t)cfg->txns_max, UINT16_MAX);
}

size_t txn_bulks_size(const struct txn_config *cfg)
{
	return sizeof(struct txn_bulks) + bulks_max(cfg) * sizeof(struct bulk_request) +
	       WIRE_TXN_BULK_LEN + 32;
}

void txn_bulks_init(struct txns *t, struct arena *arena)
{
	uint32_t n = bulks_max(&t->cfg);
	struct txn_bulks *all = arena_alloc(arena, sizeof(*all) + n * sizeof(struct bulk_request));

	t->bulks = all;
	all->n = all->free_n = n;
	for (int i = 0; i < BULK_LISTS; i++)
		CDS_INIT_LIST_HEAD(&all->open[i]);
	all->soon = (struct env_timer){ .fire = soon_fire, .ctx = t };
	all->entries = arena_alloc(arena, WIRE_TXN_BULK_LEN);
	bulk_gather_init(all);
}
