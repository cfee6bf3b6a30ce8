// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Stores the number of this node's subscribers in the node lists of topics, many topics in one
 * transaction. A changed list also changes the topic's item, so that publishers read it again.
 *
 * An entry is a lease. Beyond struct pubsub_config.leases_max topics, the entries last for
 * LONG_LEASE_NS and depend on the node's session instead (listing.c), which is a single lease.
 *
 * A transaction on the item of a busy topic would always lose against its publishers. A mere
 * renewal therefore does not read the item, and any other change guards it after conflicts.
 */
#include <pubsub/feed/feed.h>

#include <kv/api/attempt.h>
#include <overlay/ring/members/members.h>

/* Transactions in flight. */
#define REGISTRATIONS 4
/* Attempts that may time out before the subscriptions fail. */
#define ATTEMPTS      3
/* A topic is busy if it has a message of at most this age. */
#define BUSY_US	      (DHT_GUARD_MAX_NS / 1000)

/**
 * struct entry - a topic of a transaction
 * @feed: its feed
 * @count: subscriptions when the attempt began
 * @status: -EBADMSG: its items are damaged; -ECANCELED: its list did not fit in this transaction
 * @renews: only the lease is expected to change, so @head is not read
 * @exists: it has an item
 * @changed: publishers must read the list again
 * @attaches: the list stays as it is, and the feed attaches to @parent
 * @provisional: it does so although the list is not full
 * @parent: see relay.c
 * @head: its item
 * @members: its new list; without data if that is empty
 * @head_key: key of @head
 * @members_key: key of @members
 * @text: @head, encoded
 * @key_mem: memory of the keys
 */
struct entry {
	struct pubsub_feed *feed;
	uint32_t count;
	int status;
	bool renews;
	bool exists;
	bool changed;
	bool attaches;
	bool provisional;
	struct env_peer parent;
	struct wire_pubsub_topic head;
	struct bytes members;
	struct bytes head_key;
	struct bytes members_key;
	uint8_t text[TOPIC_ITEM_MAX];
	uint8_t key_mem[2][PUBSUB_KEY_MAX];
};

/* A transaction; free if @n is 0. It counts the subscriptions up to @serial. */
struct registration {
	struct change change;
	uint64_t serial;
	bool long_lease;
	bool probe;
	uint32_t n;
	struct entry entry[CHANGE_TOPICS_MAX];
	struct txn_step step[2 * CHANGE_TOPICS_MAX];
	struct entry *step_entry[2 * CHANGE_TOPICS_MAX];
	struct buf lists;
	uint8_t lists_mem[2 * MEMBERS_ROOM];
};

/*
 * @listed counts the registered topics. Some of them may depend on the @session. Topics that lost
 * subscribers wait in @removals, so that the many of a closed connection delay no subscription.
 */
struct registrar {
	struct cds_list_head queue;
	struct cds_list_head removals;
	struct cds_list_head short_leases;
	struct cds_list_head long_leases;
	uint32_t listed;
	bool session;
	struct registration txn[REGISTRATIONS];
};

static struct bytes label_of(struct pubsub_feed *f)
{
	struct cds_list_head *subs = cds_list_empty(&f->subs) ? &f->waiting : &f->subs;

	return cds_list_empty(subs) ? bytes_of(NULL, 0) :
				      cds_list_first_entry(subs, struct pubsub_sub, node)->label;
}

/* A child sends periodic requests for each topic, so a node with many prefers the list. */
static bool parent_choose(struct registration *r, struct entry *e, uint32_t listed)
{
	struct pubsub *p = r->change.p;
	bool reluctant = r->long_lease || e->feed->children.next ||
			 e->feed->parents_lost == PARENTS_TRIED;
	const struct wire_pubsub_member *m;
	/* When hundreds of nodes subscribe at once, their conflicts keep the list from filling. */
	bool crowded = e->feed->attempts > 2;

	if (listed < (reluctant ? WIRE_PUBSUB_NODES : crowded ? 1 : p->listed_max))
		return false;
	m = &p->member[env_random_below(p->home.env, listed)];
	e->parent = (struct env_peer){ m->id, m->addr };
	e->provisional = listed < p->listed_max;
	return true;
}

static int list_update(struct registration *r, struct entry *e, struct bytes stored)
{
	struct buf out = buf_of(r->lists.data + r->lists.len, MEMBERS_ROOM);
	struct pubsub *p = r->change.p;
	struct bytes label = label_of(e->feed);
	struct wire_pubsub_members list;
	struct wire_pubsub_member old;

	if (r->lists.len > MEMBERS_ROOM)
		return -ECANCELED;
	if (members_others(p, stored, &list, &old))
		return -EBADMSG;
	e->attaches = e->count && !old.count && parent_choose(r, e, list.members.n);
	e->changed = !e->attaches &&
		     (old.count != e->count || (old.has_session && old.session != p->session));
	if (e->attaches)
		return 0;
	/* A node that is not listed still polls. */
	if (e->count && list.members.n == WIRE_PUBSUB_NODES) {
		p->count.unlisted++;
		e->changed = false;
	} else if (e->count) {
		struct wire_pubsub_member *m = members_add_own(
			p, &list, e->count, r->long_lease ? LONG_LEASE_NS : LEASE_NS);

		m->has_session = r->long_lease;
	}
	if (label.data && label.len <= LABEL_MAX) {
		list.label = label;
		list.has_label = true;
	}
	if (wire_set_encode(&wire_pubsub_members_set, &list, &out))
		return -EBADMSG;
	r->lists.len += out.len;
	e->members = list.members.n ? buf_bytes(&out) : bytes_of(NULL, 0);
	return 0;
}

static int item_read(struct change *c, uint32_t i, const struct bytes *stored)
{
	struct registration *r = c->ctx;
	struct entry *e = r->step_entry[i];
	uint64_t now = txn_now(c->p->home.txns);

	if (r->step[i].key.data == e->members_key.data) {
		e->status = e->status ?: list_update(r, e, stored ? *stored : bytes_of(NULL, 0));
		return 0;
	}
	e->exists = stored;
	e->head = (struct wire_pubsub_topic){ .first = now, .next = now, .time = now };
	if (stored && wire_set_decode(&wire_pubsub_topic_set, *stored, &e->head))
		e->status = -EBADMSG;
	return 0;
}

/* An entry may have expired meanwhile. */
static bool heads_missing(struct registration *r)
{
	bool missing = false;

	for (struct entry *e = r->entry; e < r->entry + r->n; e++) {
		if (e->status || !e->renews || !(e->changed || e->attaches))
			continue;
		e->renews = false;
		missing = true;
	}
	return missing;
}

static void items_write(struct change *c)
{
	uint64_t now = txn_now(c->p->home.txns);
	struct registration *r = c->ctx;
	uint32_t n = 0;

	if (heads_missing(r)) {
		change_lost(c);
		return;
	}
	for (struct entry *e = r->entry; e < r->entry + r->n; e++) {
		struct buf text = buf_of(e->text, sizeof(e->text));

		if (e->status)
			continue;
		if (!e->attaches)
			r->step[n++] = change_step(e->members_key, e->members);
		/* An item that is only read is validated too. */
		if (e->renews || (e->exists ? !e->changed : !e->count))
			continue;
		e->head.changes = now > e->head.changes ? now : e->head.changes + 1;
		if (e->head.first == e->head.next)
			e->head.since = 0;
		xassert(!wire_set_encode(&wire_pubsub_topic_set, &e->head, &text));
		r->step[n++] = change_step(e->head_key, buf_bytes(&text));
	}
	if (r->probe && n)
		change_give_up(c, -ECANCELED);
	else
		change_commit_steps(c, r->step, n);
}

/*
 * In a large grid, an unlisted node precedes each attempt with a read-only probe. A node that can
 * attach needs no more; any other tries again later.
 */
static bool probe_next(struct registration *r)
{
	const struct pubsub *p = r->change.p;
	bool probe = true;

	if (members_count(p->home.ring) <= p->listed_max || r->long_lease)
		return false;
	for (struct entry *e = r->entry; e < r->entry + r->n; e++)
		probe &= (!e->feed->listed || e->feed->parent || e->feed->parents_lost) &&
			 !(e->feed->attempts % 2);
	for (struct entry *e = r->entry; e < r->entry + r->n; e++)
		e->feed->attempts += probe || e->feed->attempts % 2;
	return probe;
}

static void heads_guard(void *ctx, struct dht_guard_list *list)
{
	const struct registration *r = ctx;
	uint64_t now = txn_now(r->change.p->home.txns);

	for (const struct entry *e = r->entry; e < r->entry + r->n; e++) {
		if (!e->renews && topic_newest(&e->head) + BUSY_US > now)
			dht_guard_key(list, e->head_key);
	}
}

static void read_add(struct registration *r, uint32_t *n, struct entry *e, struct bytes key)
{
	r->step_entry[*n] = e;
	r->step[(*n)++] = (struct txn_step){ .kind = TXN_READ, .key = key };
}

static void attempt_begin(struct change *c)
{
	struct registration *r = c->ctx;
	uint32_t n = 0;

	r->probe = probe_next(r);
	if (r->probe)
		txn_hint(c->txn, &(struct txn_hints){ .writes = false });
	r->serial = c->p->serial;
	r->lists = buf_of(r->lists_mem, sizeof(r->lists_mem));
	for (struct entry *e = r->entry; e < r->entry + r->n; e++) {
		e->count = e->feed->subs_n;
		e->status = 0;
		if (!e->renews)
			read_add(r, &n, e, e->head_key);
		read_add(r, &n, e, e->members_key);
	}
	change_steps(c, r->step, n, item_read, items_write);
}

static void listed_set(struct pubsub *p, struct pubsub_feed *f, uint32_t count)
{
	p->registrar->listed += (uint32_t)!f->listed - !count;
	f->listed = count;
	cds_list_del_init(&f->lease.node);
}

static void entry_stored(struct registration *r, const struct entry *e)
{
	struct pubsub *p = r->change.p;
	struct pubsub_feed *f = e->feed;
	uint64_t now = env_now(p->home.env);

	/* A feed that patterns have used may still deliver earlier messages. */
	if (!e->renews && !f->listed && cds_list_empty(&f->subs))
		f->from = e->head.next;
	if (!f->first)
		feed_track(p, f, e->head.next, topic_newest(&e->head));
	if (!e->renews && !e->attaches && f->next >= e->head.next &&
	    f->stamp < r->change.commit.version.counter)
		f->stamp = r->change.commit.version.counter;
	f->failures = f->attempts = 0;
	f->stale = false;
	listed_set(p, f, e->count);
	if (e->attaches)
		relay_attach(p, f, &e->parent, e->provisional);
	else
		relay_request(p, f, 0);
	if (!f->parent && e->count && r->long_lease)
		due_set(&f->lease, &p->registrar->long_leases, now + LONG_LEASE_NS / 3);
	else if (!f->parent && e->count)
		due_set(&f->lease, &p->registrar->short_leases, now + LEASE_NS / 3);
	subs_begin(p, &f->waiting, r->serial, 0);
}

bool registration_fails(uint8_t *failures, int status)
{
	if (status == -ECANCELED)
		return false;
	*failures += *failures < ATTEMPTS;
	return *failures == ATTEMPTS || (status != -ETIMEDOUT && status != -ENOBUFS);
}

static void feed_failed(struct pubsub *p, struct pubsub_feed *f, int status)
{
	/* After a timeout the store may have the new entry. */
	f->stale |= status == -ETIMEDOUT;
	if (status == -EBADMSG) {
		p->count.strange++;
		f->stale = false;
		listed_set(p, f, 0);
		relay_request(p, f, 0);
	}
	if (registration_fails(&f->failures, status))
		subs_begin(p, &f->waiting, p->serial, f->listed ? 0 : status);
}

/* Half of the transactions prefer each queue. */
static struct pubsub_feed *queue_first(struct registrar *all, const struct registration *r)
{
	bool removes = cds_list_empty(&all->queue) ||
		       ((r - all->txn) % 2 && !cds_list_empty(&all->removals));
	struct cds_list_head *queue = removes ? &all->removals : &all->queue;

	if (cds_list_empty(queue))
		return NULL;
	/* NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): a list has no null link */
	return cds_list_first_entry(queue, struct pubsub_feed, queued);
}

static void registration_end(struct change *c, int status)
{
	struct registration *r = c->ctx;
	struct pubsub *p = c->p;
	struct pubsub_feed *f;

	/* The owners have responded to the probe, so the wait queue was too long. */
	if (status == -EHOSTUNREACH && r->entry->feed->attempts == 2)
		status = -ECANCELED;
	for (struct entry *e = r->entry; e < r->entry + r->n; e++) {
		int err = status ?: e->status;

		e->feed->registering = false;
		if (err)
			feed_failed(p, e->feed, err);
		else
			entry_stored(r, e);
		feed_check(p, e->feed, err && err != -ECANCELED);
	}
	r->n = 0;
	/* Each further transaction would take as long to fail. */
	while ((status == -EHOSTUNREACH || status == -EAGAIN) &&
	       (f = queue_first(p->registrar, r))) {
		cds_list_del_init(&f->queued);
		feed_failed(p, f, status);
		feed_check(p, f, true);
	}
}

static void registration_start(struct pubsub *p, struct registration *r, bool long_lease)
{
	struct bytes none = { 0 };
	struct pubsub_feed *f;
	size_t names_len = 0;

	while ((f = queue_first(p->registrar, r)) && change_fits(r->n + 1, names_len + f->len)) {
		struct entry *e = &r->entry[r->n++];

		names_len += f->len;
		cds_list_del_init(&f->queued);
		f->registering = true;
		e->feed = f;
		e->renews = f->first && f->listed && f->listed == f->subs_n && !f->parent;
		e->head_key = pubsub_key(e->key_mem[0], 't', feed_name(f), none);
		e->members_key = pubsub_key(e->key_mem[1], 'm', feed_name(f), none);
	}
	r->long_lease = long_lease;
	change_init(&r->change, p, attempt_begin, registration_end, r);
	r->change.guards = heads_guard;
	change_start(&r->change);
}

/*
 * Is the lease due, and its renewal has failed? That keeps its priority only for LEASE_NS, so that
 * topics which are unavailable for long cannot starve new subscriptions.
 */
static bool renewal_overdue(struct pubsub *p, struct pubsub_feed *f)
{
	return f->stale && f->listed && cds_list_empty(&f->lease.node) &&
	       env_now(p->home.env) < f->lease.due_ns + LEASE_NS;
}

void registrar_add(struct pubsub *p, struct pubsub_feed *f)
{
	bool removal = !f->subs_n ||
		       (f->subs_n < f->listed && !f->stale && cds_list_empty(&f->waiting));

	if (f->parent && !f->stale) {
		listed_set(p, f, f->subs_n);
		relay_request(p, f, f->listed);
		feed_check(p, f, false);
	} else if (!f->registering && (cds_list_empty(&f->queued) || (f->removal && !removal))) {
		f->removal = removal;
		cds_list_del(&f->queued);
		if (removal)
			cds_list_add_tail(&f->queued, &p->registrar->removals);
		else if (renewal_overdue(p, f))
			cds_list_add(&f->queued, &p->registrar->queue);
		else
			cds_list_add_tail(&f->queued, &p->registrar->queue);
	}
}

static bool lease_renew(struct pubsub *p, struct cds_list_head *leases)
{
	struct due *d = due_take(leases, env_now(p->home.env));
	struct pubsub_feed *f;

	if (!d)
		return false;
	f = cds_list_entry(d, struct pubsub_feed, lease);
	f->stale = true;
	f->removal = false;
	/* It must not expire behind a backlog of new subscriptions. */
	if (!f->registering)
		cds_list_move(&f->queued, &p->registrar->queue);
	return true;
}

void registrar_run(struct pubsub *p)
{
	struct registrar *all = p->registrar;
	bool many = all->listed > p->cfg.leases_max, session;
	/* Long leases get half of what the transactions take from the queue. */
	uint32_t renewals = CHANGE_TOPICS_MAX / (cds_list_empty(&all->removals) ? 2 : 4);

	all->session = many || (all->session && all->listed);
	session = listing_session(p, all->session);
	if (many || all->listed < p->cfg.leases_max / 2)
		poller_stream(p, many);
	while (lease_renew(p, &all->short_leases))
		;
	for (uint32_t i = 0; i < renewals && lease_renew(p, &all->long_leases); i++)
		;
	for (struct registration *r = all->txn; r < all->txn + REGISTRATIONS; r++) {
		if (!r->n && queue_first(all, r))
			registration_start(p, r, many && session);
	}
}

size_t registrar_arena_size(void)
{
	return sizeof(struct registrar);
}

void registrar_init(struct pubsub *p, struct arena *arena)
{
	p->registrar = arena_alloc(arena, registrar_arena_size());
	CDS_INIT_LIST_HEAD(&p->registrar->queue);
	CDS_INIT_LIST_HEAD(&p->registrar->removals);
	CDS_INIT_LIST_HEAD(&p->registrar->short_leases);
	CDS_INIT_LIST_HEAD(&p->registrar->long_leases);
}
