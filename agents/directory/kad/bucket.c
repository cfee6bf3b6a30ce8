// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The holders of a provider's buckets. One lookup serves all entries of a bucket. If it finds the
 * same holders in the same incarnations, nothing needs to be sent again.
 */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

/* A change uses holders that were looked up this long ago at most; after half, a lookup starts. */
#define FRESH_NS	 (2 * ENV_SEC)
/* Next lookup after an entry was stored nowhere. */
#define RETRY_NS	 (2 * ENV_SEC)
/* A former holder that does not reply for this many lookups is assumed to have lost its records. */
#define FORMER_ROUNDS	 60
/* More buckets than this mostly observe the same nodes again. */
#define OBSERVED_BUCKETS 8

struct own_bucket *bucket_find(const struct directory *d, uint64_t id)
{
	struct tree_node *n = tree_find(d->own.by_id, id, 0);

	return n ? caa_container_of(n, struct own_bucket, by_id) : NULL;
}

static void due_by(struct own_bucket *b, uint64_t ns)
{
	struct own *own = &b->d->own;

	if (b->look || b->by_due.major <= ns)
		return;
	tree_remove(&own->by_due, &b->by_due);
	tree_insert(&own->by_due, &b->by_due, ns, b->by_id.major);
	own_wake(b->d);
}

struct own_bucket *bucket_get(struct directory *d, const struct trie_key *place, bool index,
			      const struct own_policy *policy)
{
	struct own_bucket *b = bucket_find(d, place->w[0]);
	uint64_t period_ns = policy->period_ns;

	if (!b) {
		b = pool_get(&d->own.pool);
		if (!b)
			return NULL;
		b->d = d;
		b->place = *place;
		b->index = index;
		b->policy.period_ns = b->interval_ns = period_ns;
		CDS_INIT_LIST_HEAD(&b->dirty);
		CDS_INIT_LIST_HEAD(&b->ready);
		tree_insert(&d->own.by_id, &b->by_id, place->w[0], 0);
		tree_insert(&d->own.by_due, &b->by_due, 0, place->w[0]);
		own_wake(d);
	}
	period_ns = period_ns < b->policy.period_ns ? period_ns : b->policy.period_ns;
	b->policy = *policy;
	b->policy.period_ns = period_ns;
	return b;
}

uint16_t bucket_holders(const struct own_bucket *b, bool former)
{
	uint16_t mask = 0;

	for (uint32_t i = 0; i < OWN_HOLDERS_MAX; i++)
		mask |= (uint16_t)((b->holder[i].used && b->holder[i].drop == former) << i);
	return mask;
}

uint8_t bucket_count(uint16_t holders)
{
	uint8_t n = 0;

	for (; holders; holders >>= 1)
		n += holders & 1;
	return n;
}

void bucket_ready(struct own_bucket *b)
{
	cds_list_del(&b->ready);
	if (cds_list_empty(&b->dirty))
		cds_list_add_tail(&b->ready, &b->d->own.ready);
	else
		cds_list_add(&b->ready, &b->d->own.ready);
}

bool bucket_is_fresh(struct own_bucket *b)
{
	uint64_t age = env_now(b->d->env) - b->looked_ns;
	bool known = b->looked_ns && !b->stale;

	if (!known || age > FRESH_NS / 2)
		due_by(b, 0);
	return known && age <= FRESH_NS;
}

void bucket_dirty(struct own_bucket *b, struct table_entry *e)
{
	table_unlink(&b->d->own.table, e);
	cds_list_add_tail(&e->link, &b->dirty);
	e->pending = true;
	e->stamp = ++b->d->own.stamps;
	bucket_ready(b);
	own_wake(b->d);
}

void bucket_holder_failed(struct own_bucket *b, uint32_t slot)
{
	b->holder[slot].failed = true;
	b->incomplete = true;
	if (b->holder[slot].drop)
		return;
	b->stale = true;
	due_by(b, 0);
}

void bucket_holder_started(struct directory *d, const struct xos_id *id, uint64_t incarnation)
{
	struct tree_node *root = d->own.by_id;

	for (struct tree_node *n = tree_first(root); n; n = tree_next(root, n)) {
		struct own_bucket *b = caa_container_of(n, struct own_bucket, by_id);

		for (const struct own_holder *h = b->holder; h < b->holder + OWN_HOLDERS_MAX; h++) {
			if (h->used && xos_id_eq(&h->peer.id, id) && h->incarnation != incarnation)
				due_by(b, 0);
		}
	}
}

void bucket_retry(struct own_bucket *b)
{
	b->incomplete = true;
	due_by(b, env_now(b->d->env) + RETRY_NS);
}

void bucket_idle(struct own_bucket *b)
{
	for (uint32_t i = 0; i < OWN_HOLDERS_MAX && !b->incomplete; i++)
		b->holder[i].used &= !b->holder[i].drop;
}

/* --- lookups --------------------------------------------------------------------------- */

static const struct kad_cand *cand_of(const struct kad_look *look, const struct xos_id *id)
{
	for (uint32_t i = 0; i < look->n; i++) {
		if (xos_id_eq(&look->cand[i].peer.id, id))
			return &look->cand[i];
	}
	return NULL;
}

/* Count the holders that were lost since the last lookup, and choose the number of replicas. */
static void observe(struct own_bucket *b, const struct kad_look *look)
{
	struct own *own = &b->d->own;
	uint64_t elapsed = b->looked_ns ? env_now(b->d->env) - b->looked_ns : b->interval_ns;
	double weight =
		own->pool.used > OBSERVED_BUCKETS ? 1.0 * OBSERVED_BUCKETS / own->pool.used : 1;
	uint32_t seen = 0, lost = 0;

	for (const struct own_holder *h = b->holder; h < b->holder + OWN_HOLDERS_MAX; h++) {
		const struct kad_cand *c = h->used && !h->drop ? cand_of(look, &h->peer.id) : NULL;

		if (!c || (c->state != KAD_DONE && c->state != KAD_FAILED))
			continue;
		seen++;
		lost += c->state == KAD_FAILED || c->incarnation != h->incarnation;
	}
	churn_observe(&own->churn, weight * lost, weight * seen * ((double)elapsed / 1e9));
	/* A longer interval counts at once, a shorter one gradually. */
	b->interval_ns = elapsed > b->interval_ns ? elapsed : (3 * b->interval_ns + elapsed) / 4;
	b->replicas = b->policy.loss_ppb ? churn_replicas(&own->churn, b->interval_ns,
							  b->policy.loss_ppb, b->replicas) :
					   b->policy.replicas;
}

/* The nearest nodes that replied, this one included. Return: how many. */
static uint32_t nearest(const struct own_bucket *b, const struct kad_look *look,
			struct own_holder out[DIR_REPLICAS_MAX])
{
	const struct own_holder self = { .peer = b->d->kad.self, .incarnation = b->d->incarnation };
	bool has_self = false;
	uint32_t n = 0;

	for (const struct kad_cand *c = look->cand; c < look->cand + look->n && n < b->replicas;
	     c++) {
		if (c->state != KAD_DONE)
			continue;
		if (!has_self && kad_nearer(&b->place, &b->d->kad.place, &c->place)) {
			has_self = true;
			out[n++] = self;
		}
		if (n < b->replicas)
			out[n++] = (struct own_holder){ .peer = c->peer,
							.incarnation = c->incarnation };
	}
	if (n < b->replicas && !has_self)
		out[n++] = self;
	return n;
}

/* The slot of a node; else a free one; else that of the oldest former holder. */
static uint32_t slot_for(const struct own_bucket *b, const struct xos_id *id, uint16_t taken)
{
	uint32_t best = 0, best_worth = 0;

	for (uint32_t i = 0; i < OWN_HOLDERS_MAX; i++) {
		const struct own_holder *h = &b->holder[i];
		uint32_t worth = !h->used ? UINT32_MAX : h->drop ? h->rounds + 1u : 0;

		if (h->used && xos_id_eq(&h->peer.id, id))
			return i;
		if (!(taken >> i & 1) && worth > best_worth) {
			best = i;
			best_worth = worth;
		}
	}
	return best;
}

/* Return: the slots whose acknowledgements no longer count. */
static uint16_t choose_holders(struct own_bucket *b, const struct kad_look *look)
{
	struct own_holder v[DIR_REPLICAS_MAX];
	uint32_t n = nearest(b, look, v);
	uint16_t current = 0, changed = 0;

	for (uint32_t i = 0; i < n; i++) {
		uint32_t slot = slot_for(b, &v[i].peer.id, current);
		struct own_holder *h = &b->holder[slot];

		if (!h->used || h->drop || !xos_id_eq(&h->peer.id, &v[i].peer.id) ||
		    h->incarnation != v[i].incarnation)
			changed |= (uint16_t)(1U << slot);
		*h = v[i];
		h->used = true;
		current |= (uint16_t)(1U << slot);
	}
	for (uint32_t slot = 0; slot < OWN_HOLDERS_MAX; slot++) {
		struct own_holder *h = &b->holder[slot];
		const struct kad_cand *c = cand_of(look, &h->peer.id);

		if (!h->used || current >> slot & 1)
			continue;
		changed |= (uint16_t)(!h->drop << slot);
		h->drop = true;
		h->failed = c && c->state == KAD_FAILED;
		h->used = ++h->rounds < FORMER_ROUNDS;
	}
	return changed;
}

static void look_reply(struct kad_look *look, const struct wire_dir_answer *m)
{
	struct own_bucket *b = look->ctx;

	b->load_seen = m->load > b->load_seen ? m->load : b->load_seen;
	b->children |= m->children;
}

static void look_done(struct kad_look *look)
{
	struct own_bucket *b = look->ctx;
	struct directory *d = b->d;
	uint64_t now = env_now(d->env), period = b->policy.period_ns;
	uint16_t changed;

	observe(b, look);
	changed = choose_holders(b, look);
	send_forget(b, changed);
	for (struct table_entry *e = changed ? table_from(&d->own.table, b->by_id.major, 0) : NULL;
	     e; e = table_next(&d->own.table, e))
		e->acked &= (uint16_t)~changed;
	if (changed || (b->incomplete && !b->repairing)) {
		b->incomplete = false;
		b->repairing = true;
		b->repair_from = 0;
	}
	b->look = NULL;
	b->looked_ns = now;
	b->load = b->load_seen;
	b->stale = false;
	d->own.looks--;
	if (MUTANT(dir_no_republish))
		period = DIR_TTL_MAX_MS * ENV_MS;
	tree_insert(&d->own.by_due, &b->by_due,
		    now + period - period / 4 + env_random_below(d->env, period / 4 + 1),
		    b->by_id.major);
	bucket_ready(b);
	own_wake(d);
}

static bool look_start(struct own_bucket *b)
{
	struct directory *d = b->d;
	struct wire_dir_answer here = { .load = 0 };

	b->look = kad_look_new(&d->kad, &b->place);
	if (!b->look)
		return false;
	tree_remove(&d->own.by_due, &b->by_due);
	d->own.looks++;
	b->look->want.bucket = b->index ? b->by_id.major : 0;
	b->look->reply = look_reply;
	b->look->done = look_done;
	b->look->ctx = b;
	if (b->index)
		held_describe(d, b->by_id.major, &here);
	b->load_seen = here.load;
	b->children |= here.children;
	for (const struct own_holder *h = b->holder; h < b->holder + OWN_HOLDERS_MAX; h++) {
		if (h->used && !h->drop)
			kad_look_add(b->look, &h->peer, 0);
	}
	if (d->saved.starting && env_now(d->env) < d->joined_ns)
		search_add_members(d, b->look);
	kad_look_start(b->look);
	return true;
}

/* An entry that is descending in an index may still need an empty bucket. */
static bool is_unused(const struct own_bucket *b)
{
	const struct own *own = &b->d->own;

	return !b->sends && !table_from(&own->table, b->by_id.major, 0) &&
	       own->descending.next == &own->descending;
}

uint64_t bucket_work(struct directory *d)
{
	struct own *own = &d->own;
	struct tree_node *n;

	while ((n = tree_first(own->by_due)) && own->looks < OWN_LOOKS_MAX) {
		struct own_bucket *b = caa_container_of(n, struct own_bucket, by_due);

		if (n->major > env_now(d->env))
			return n->major;
		if (!is_unused(b)) {
			if (!look_start(b))
				return env_now(d->env) + RETRY_NS / 16;
			continue;
		}
		tree_remove(&own->by_due, &b->by_due);
		tree_remove(&own->by_id, &b->by_id);
		cds_list_del(&b->ready);
		pool_put(&own->pool, b);
	}
	return 0;
}
