// SPDX-License-Identifier: GPL-2.0-or-later
/* Serving one's own arc: reads, writes and scans that coordinators ask for. */
#include <kv/replica/items.h>

#include <kv/api/guard.h>
#include <kv/replica/line.h>
#include <kv/replica/pin.h>
#include <kv/replica/repair/repair.h>
#include <kv/replica/repair/stale.h>
#include <overlay/ring/items/horizon.h>
#include <overlay/ring/items/zones.h>
#include <kv/api/watch.h>
#include <overlay/ring/transfer/page.h>
#include <overlay/ring/items/prefetch.h>
#include <overlay/ring/reconfigure/reconfigure.h>
#include <kv/api/receipt.h>
#include <kv/api/subkey.h>

/* Store key of a batch that only waits for those before it. */
#define BARRIER_KEY "d/barrier"
/* Classes of keys whose unsynced writes are counted together. */
#define DHT_BUCKETS 256

/**
 * struct dht_write - a write that waits for the store
 * @ticket: of the store
 * @dht: dht
 * @to: who asked
 * @answer: what it gets to hear
 * @bucket: where it counts as unsynced
 * @epochs: memory of the answer
 */
struct dht_write {
	struct store_ticket ticket;
	struct dht *dht;
	struct env_peer to;
	struct wire_dht_write_answer answer;
	uint32_t bucket;
	uint8_t epochs[RING_EPOCHS_LEN];
};

/* The write-backs that wait for the store: @unsynced in all, and their number for each class of keys. */
struct dht_write_backs {
	struct pool writes;
	uint32_t unsynced;
	uint32_t bucket[DHT_BUCKETS];
};

static const struct replica_span any_key;

size_t write_backs_size(const struct dht_config *cfg)
{
	return sizeof(struct dht_write_backs) + cfg->writes_max * (sizeof(struct dht_write) + 16) +
	       32;
}

void write_backs_init(struct dht *dht, struct arena *arena)
{
	dht->write_backs = arena_alloc(arena, sizeof(*dht->write_backs));
	pool_init(&dht->write_backs->writes, arena, sizeof(struct dht_write), dht->cfg.writes_max);
}

static uint32_t bucket_of(struct bytes key)
{
	uint32_t h = 2166136261u;

	xassert(key.len <= RING_KEY_MAX);
	for (size_t i = 0; i < key.len; i++)
		h = (h ^ key.data[i]) * 16777619u;
	return (h ^ h >> 16) % DHT_BUCKETS;
}

static bool is_unsynced(const struct dht *dht, struct bytes key)
{
	return (dht->write_backs->unsynced && dht->write_backs->bucket[bucket_of(key)]) ||
	       repair_unsynced(dht, key) || reconfigure_unsynced(dht->ring, key);
}

/* May this node act? Return: enum wire_dht_status. */
static uint8_t replica_check(struct dht *dht, const struct replica_span *span, uint8_t class,
			     struct bytes key, bool write, uint64_t want, uint64_t *epoch)
{
	enum ring_access access = replica_access(span, dht->ring, class, key, write, epoch);
	uint8_t status = replica_status(access, want, *epoch);

	dht->count.replica_refused += status != WIRE_DHT_STATUS_OK;
	return status;
}

/* Is a transaction about to write the key? With a snapshot (@at), one that belongs to it? */
static bool stored_doubt(const struct wire_dht_stored *s, uint64_t at)
{
	struct wire_dht_vote v;
	size_t pos = 0;

	xassert(s);
	while (s->votes.n && wire_dht_vote_list_next(&s->votes, &pos, &v)) {
		if (at && (v.counter > at || MUTANT(dht_snapshot_in_doubt)))
			continue;
		if (v.write && dht_vote_holds(v.state))
			return true;
	}
	return false;
}

/* The item without the votes. */
struct wire_dht_record dht_stored_item(const struct wire_dht_stored *s)
{
	xassert(s->counter || !s->has_value);
	return (struct wire_dht_record){
		.counter = s->counter,
		.writer = s->writer,
		.tombstone = s->tombstone,
		.value = s->value,
		.has_value = s->has_value,
	};
}

int dht_stored_replace(struct wire_dht_stored *s, const struct wire_dht_record *item,
		       struct buf *out)
{
	s->counter = item->counter;
	s->writer = item->writer;
	s->tombstone = item->tombstone;
	s->value = item->value;
	s->has_value = item->has_value;
	return wire_set_encode(&wire_dht_stored_set, s, out);
}

/* Read the stored record of a key. Return: 0, -ENOENT, -EIO. */
int replica_get(struct dht *dht, uint8_t class, struct bytes key, struct wire_dht_stored *r)
{
	struct buf b = buf_of(dht->record, PAGE_RECORD_MAX);
	uint8_t mem[PAGE_KEY_MAX];
	int err = store_get(zones_base(dht->store), page_key(class, key, mem), &b);

	xassert(r);
	if (err)
		return err == -ENOENT ? err : -EIO;
	return wire_set_decode(&wire_dht_stored_set, buf_bytes(&b), r) ? -EIO : 0;
}

bool replica_settled(const struct dht *dht, struct bytes key, const struct wire_dht_stored *s)
{
	return (!stored_doubt(s, 0) || MUTANT(hot_admits_in_doubt)) && !dht_given_up(s) &&
	       (!is_unsynced(dht, key) || MUTANT(hot_admits_unsynced));
}

int dht_replica_own(struct dht *dht, struct bytes key, struct wire_dht_stored *r)
{
	const struct ring_arc *arc = ring_arc(dht->ring);
	uint64_t epoch;
	int err;

	if (!arc || ring_access(dht->ring, arc->class, key, false, &epoch) != RING_ACCESS_OK)
		return -EAGAIN;
	err = replica_get(dht, arc->class, key, r);
	return err && err != -ENOENT ? -EAGAIN : err;
}

/*
 * Would this node reply to a read with a durable item, or with none, and without doubt? The kernel
 * repeats that reply (hot/table.c) until the key's record is written or the ring changes.
 */
bool dht_replica_cacheable(struct dht *dht, struct bytes key, struct wire_dht_stored *s)
{
	int err = dht_replica_own(dht, key, s);

	if (err)
		return err == -ENOENT;
	return replica_settled(dht, key, s);
}

int dht_peek(struct dht *dht, struct bytes key, uint64_t age, struct dht_item *item)
{
	struct wire_dht_stored s;
	int err = dht_replica_own(dht, key, &s);

	if (err == -EAGAIN || (!err && (stored_doubt(&s, 0) || dht_given_up(&s))) ||
	    (age && (dht_line_taken(dht, key, age) || dht_guarded(dht, key, age))))
		return -EAGAIN;
	if (!err && dht_head_len(s.value))
		return -EAGAIN;
	dht->count.peeks++;
	*item = (struct dht_item){ .key = key };
	if (err)
		return err;
	item->version = (struct dht_version){ s.counter, s.writer };
	item->value = s.value;
	return s.counter && !s.tombstone ? 0 : -ENOENT;
}

void dht_peek_prefetch(struct dht *dht, const struct bytes *keys, uint32_t n)
{
	const struct ring_arc *arc = ring_arc(dht->ring);
	struct page_prefetch ahead;

	page_prefetch_init(&ahead);
	for (uint32_t i = 0; arc && i < n; i++) {
		if (keys[i].len <= DHT_KEY_MAX)
			page_prefetch_add(&ahead, arc->class, keys[i]);
	}
	page_prefetch_run(&ahead, dht->store);
}

static void read_serve(struct dht *dht, const struct replica_origin *from,
		       const struct wire_dht_read *q, const struct replica_span *span,
		       enum replica_wait wait)
{
	struct wire_dht_read_answer a = { .op = q->op, .class = q->class };
	struct buf kept = buf_of(dht->stored, DHT_PAGE_ROOM);
	struct wire_dht_stored s;
	uint8_t epochs[RING_EPOCHS_LEN];
	int err = -ENOENT;

	a.status = replica_check(dht, span, q->class, q->key, false, q->epoch, &a.epoch);
	if (a.status == WIRE_DHT_STATUS_OK) {
		err = replica_get(dht, q->class, q->key, &s);
		a.in_doubt = !err && stored_doubt(&s, q->at);
		if (a.in_doubt) {
			dht->count.replica_doubts++;
			txn_held_doubt(dht->replica, q->key);
		}
		if (line_join(dht, from, q, a.in_doubt, err ? 0 : s.counter))
			return;
		/* The reader retries, as it does while a write is undecided. */
		if (!a.in_doubt && dht_guarded(dht, q->key, q->age)) {
			dht->count.guard_waits++;
			a.in_doubt = a.guarded = true;
		}
		dht->count.replica_reads++;
		ring_requested(dht->ring, q->key);
		a.unsynced = is_unsynced(dht, q->key);
		a.given_up = !err && dht_given_up(&s);
		if (!err)
			a.record = dht_stored_item(&s);
		if (q->at)
			pin_read(dht, q->at, q->key, &kept, &a.record);
		/* A later version tells the reader to use other owners. */
		if (q->at && !err && pin_unsure(dht, q->at, q->key, &s))
			a.record =
				(struct wire_dht_record){ .counter = q->at + 1, .tombstone = true };
		a.has_record = a.record.counter;
		a.epochs = replica_epochs(span, dht->ring, q->key, epochs);
		a.has_epochs = true;
	} else if (a.status == WIRE_DHT_STATUS_NOT_OWNER) {
		a.has_hint = ring_hint(dht->ring, q->class, q->key, &a.hint);
	}
	if (err == -EIO) {
		/* A record that cannot be read is no record that does not exist. */
		a.has_record = false;
		a.status = WIRE_DHT_STATUS_BUSY;
	}
	if (a.has_record &&
	    (q->version_only || (q->has_value_max && a.record.value.len > q->value_max))) {
		a.record.has_value = false;
		a.record.value = bytes_of(NULL, 0);
	}
	xassert(!a.has_record || a.status == WIRE_DHT_STATUS_OK);
	from->sink->read(from, &a, wait);
}

void replica_read(struct dht *dht, const struct replica_origin *from, const struct wire_dht_read *q,
		  uint32_t n)
{
	struct replica_span span = { 0 };
	struct page_prefetch ahead;

	page_prefetch_init(&ahead);
	for (uint32_t i = 0; i < n; i++) {
		page_prefetch_add(&ahead, q[i].class, q[i].key);
		replica_span_add(&span, q[i].key);
	}
	page_prefetch_run(&ahead, dht->store);
	replica_span_check(&span, dht->ring, q->class);
	for (uint32_t i = 0; i < n; i++)
		read_serve(dht, from, &q[i], &span, REPLICA_AT_ONCE);
}

void replica_read_one(struct dht *dht, const struct replica_origin *from,
		      const struct wire_dht_read *q, enum replica_wait wait)
{
	read_serve(dht, from, q, &any_key, wait);
}

static void write_stored(void *ctx, int status)
{
	struct dht_write *w = ctx;
	struct dht *dht = w->dht;

	xassert(dht->write_backs->bucket[w->bucket] && dht->write_backs->unsynced);
	dht->write_backs->bucket[w->bucket]--;
	dht->write_backs->unsynced--;
	/* After a failed sync nothing is acknowledged; the store is at its end. */
	if (!status)
		ring_link_send(dht->link, &wire_dht_write_answer_msg, &w->answer, &w->to, true);
	pool_put(&dht->write_backs->writes, w);
}

/* Submit one operation and answer when it, and all before it, are durable. */
static int write_submit(struct dht *dht, const struct store_op *op, const struct env_peer *from,
			const struct wire_dht_write_answer *a, uint32_t bucket)
{
	struct dht_write *w = pool_get(&dht->write_backs->writes);
	int err;

	if (!w) {
		dht->count.writes_refused++;
		return -ENOBUFS;
	}
	w->dht = dht;
	w->to = *from;
	w->answer = *a;
	xassert(a->epochs.len <= sizeof(w->epochs));
	memcpy(w->epochs, a->epochs.data, a->epochs.len);
	w->answer.epochs.data = w->epochs;
	w->bucket = bucket;
	w->ticket.done = write_stored;
	w->ticket.ctx = w;
	err = store_submit(dht->store, op, 1, &w->ticket);
	if (err) {
		dht->count.writes_refused++;
		pool_put(&dht->write_backs->writes, w);
		return err;
	}
	dht->write_backs->bucket[bucket]++;
	dht->write_backs->unsynced++;
	xassert(dht->write_backs->unsynced <= dht->cfg.writes_max);
	return 0;
}

/* May the value have been deleted, and its tombstone collected, since the sender read it? */
static bool write_back_suspect(struct dht *dht, const struct wire_dht_write *q,
			       const struct wire_dht_stored *have)
{
	int cmp = dht_version_cmp(&(struct dht_version){ q->record.counter, q->record.writer },
				  &(struct dht_version){ have->counter, have->writer });

	if (q->record.tombstone || !cmp)
		return false;
	if (cmp > 0)
		return !MUTANT(gc_late_write_back) &&
		       dht_value_suspect(dht, have, q->record.counter);
	/* Nothing would be stored, but the acknowledgement would let the sender return the value. */
	return q->record.counter <= ring_horizon(dht->ring)->floor &&
	       !MUTANT(gc_superseded_write_back);
}

/* Store a record unless there is a newer one. Return: 0 when the answer follows. */
static int replica_store(struct dht *dht, const struct env_peer *from,
			 const struct wire_dht_write *q, const struct wire_dht_write_answer *a)
{
	struct dht_version new = { q->record.counter, q->record.writer }, old = { 0 };
	struct buf b = buf_of(dht->stored, PAGE_RECORD_MAX);
	uint32_t bucket = bucket_of(q->key);
	uint8_t mem[PAGE_KEY_MAX];
	struct wire_dht_stored r = { 0 };
	struct store_op op;
	int err = replica_get(dht, q->class, q->key, &r);
	bool fresh = err == -ENOENT;

	xassert(q->class < RING_CLASSES_MAX);
	if (err && !fresh)
		return err;
	if (!fresh)
		old = (struct dht_version){ r.counter, r.writer };
	if (write_back_suspect(dht, q, &r))
		return dht_version_cmp(&new, &old) > 0 && dht_write_back_defer(dht, from, q) ?
			       0 :
			       -ESTALE;
	dht_pins_offer(dht, q->key, &r, &new);
	if (dht_version_cmp(&new, &old) <= 0 && !MUTANT(dht_older_write_wins)) {
		if (!is_unsynced(dht, q->key)) {
			ring_link_send(dht->link, &wire_dht_write_answer_msg, a, from, true);
			return 0;
		}
		op = (struct store_op){ .key = bytes_str(BARRIER_KEY), .value = bytes_str("") };
		return write_submit(dht, &op, from, a, bucket);
	}
	err = dht_stored_replace(&r, &q->record, &b);
	if (err)
		return err;
	op = (struct store_op){ .key = page_key(q->class, q->key, mem), .value = buf_bytes(&b) };
	err = write_submit(dht, &op, from, a, bucket);
	if (err)
		return err;
	dht->count.replica_writes++;
	if (!q->record.tombstone)
		repair_missed(dht, new.counter);
	if (fresh)
		ring_items_add(dht->ring);
	return 0;
}

static void replica_write(struct dht *dht, const struct env_peer *from,
			  const struct wire_dht_write *q)
{
	struct wire_dht_write_answer a = { .op = q->op, .class = q->class };
	uint8_t epochs[RING_EPOCHS_LEN];

	a.status = replica_check(dht, &any_key, q->class, q->key, true, q->epoch, &a.epoch);
	if (a.status == WIRE_DHT_STATUS_OK) {
		a.epochs = replica_epochs(&any_key, dht->ring, q->key, epochs);
		a.has_epochs = true;
		if (q->record.counter && !replica_store(dht, from, q, &a))
			return;
		a.status = WIRE_DHT_STATUS_BUSY;
	} else if (a.status == WIRE_DHT_STATUS_NOT_OWNER) {
		a.has_hint = ring_hint(dht->ring, q->class, q->key, &a.hint);
	}
	xassert(a.status != WIRE_DHT_STATUS_OK);
	ring_link_send(dht->link, &wire_dht_write_answer_msg, &a, from, true);
}

void replica_write_confirm(struct dht *dht, const struct env_peer *from,
			   const struct wire_dht_write *q)
{
	struct wire_dht_write_answer a = { .op = q->op,
					   .class = q->class,
					   .status = WIRE_DHT_STATUS_BUSY };
	struct wire_dht_stored have;

	if (!replica_get(dht, q->class, q->key, &have) && have.counter == q->record.counter &&
	    have.writer == q->record.writer)
		replica_write(dht, from, q);
	else
		ring_link_send(dht->link, &wire_dht_write_answer_msg, &a, from, true);
}

/* Where a scan ends: at the end that was asked for, or that of the arc, whichever is first. */
static bool scan_end(const struct ring_arc *arc, const struct wire_dht_scan *q, struct bytes *to)
{
	xassert(arc);
	*to = ring_key_bytes(&arc->end);
	if (q->has_to && (arc->open || bytes_cmp(q->to, *to) < 0))
		*to = q->to;
	return arc->open && !q->has_to;
}

/**
 * struct scan - the reply to a scan while it is filled
 * @q: the request
 * @items: PAGE_ITEMS_MAX entries
 * @page: memory of their keys and values, their number, and where the scan has stopped
 * @scanned: bytes of the records that were read
 * @damaged: one of them could not be decoded
 * @skip_to: the scan has stopped at subkeys, and continues here; or empty
 */
struct scan {
	const struct wire_dht_scan *q;
	struct wire_dht_entry *items;
	struct page *page;
	size_t scanned;
	bool damaged;
	struct ring_key skip_to;
};

static bool scan_visit(void *ctx, struct bytes key, struct bytes record)
{
	struct scan *scan = ctx;
	const struct wire_dht_scan *q = scan->q;
	struct wire_dht_entry e = { .key = bytes_of(key.data + 2, key.len - 2) };
	struct page *p = scan->page;
	struct wire_dht_stored s;

	if (dht_key_receipt(e.key) && !MUTANT(forward_receipt_listed))
		return true;
	if (q->shallow && dht_key_subkey(e.key)) {
		scan->skip_to.len = (uint16_t)subkeys_end(e.key, scan->skip_to.b).len;
		return false;
	}
	scan->damaged = wire_set_decode(&wire_dht_stored_set, record, &s);
	if (scan->damaged)
		return false;
	e.in_doubt = stored_doubt(&s, q->at) || dht_given_up(&s);
	e.record = dht_stored_item(&s);
	/* For a snapshot, pin_read() may still replace the value. */
	e.has_whole_len = q->listing && !q->at && s.value.len > DHT_LISTED_LEN;
	if (e.has_whole_len)
		e.record.value = dht_item_listed(s.value, &e.whole_len);
	/* Most readers skip the reserved keys, so a page ends where those begin. */
	if (scan->scanned >= DHT_LISTING_BYTES ||
	    (dht_key_reserved(e.key) && !dht_key_reserved(q->from)))
		p->limit = p->n;
	scan->scanned += record.len;
	if (!page_append(p, e.key, e.record.value, DHT_ENTRY_HEAD))
		return false;
	e.key = p->item[p->n - 1].key;
	e.record.value = p->item[p->n - 1].record;
	scan->items[p->n - 1] = e;
	return true;
}

static int scan_store(struct scan *scan, struct store *store, struct bytes to, bool open)
{
	struct bytes from = scan->q->from;
	int err;

	do {
		scan->skip_to.len = 0;
		err = page_scan(store, scan->q->class, from, to, open, scan_visit, scan);
		from = ring_key_bytes(&scan->skip_to);
	} while (!err && from.len);
	return scan->damaged ? -EIO : err;
}

/* Fill in the items. Return: 0 or -EIO. */
static int scan_fill(struct dht *dht, const struct wire_dht_scan *q, struct wire_dht_entry *items,
		     struct wire_dht_scan_answer *a)
{
	struct page *p = ring_page(dht->ring);
	struct scan scan = { .q = q, .items = items, .page = p };
	struct buf kept = buf_of(dht->stored, DHT_PAGE_ROOM);
	struct bytes to, cut;
	uint32_t n = 0;
	bool open = scan_end(ring_arc(dht->ring), q, &to);

	/* One page has one set of epochs. */
	if (ring_epochs_end(dht->ring, q->from, &cut) && (open || bytes_cmp(cut, to) < 0)) {
		to = cut;
		open = false;
	}

	xassert(a->status == WIRE_DHT_STATUS_OK);
	page_clear(p, q->limit, q->room);
	/* A snapshot needs the tombstones. Other readers read a key singly if only some pages have it. */
	if ((q->at && ring_horizon_removed(dht->ring, q->at)) ||
	    scan_store(&scan, q->at ? dht->store : zones_view(dht->store, ZONE_VISIBLE), to, open))
		return -EIO;
	for (struct wire_dht_entry *e = items; e < items + p->n; e++) {
		if (q->at)
			pin_read(dht, q->at, e->key, &kept, &e->record);
		e->unsynced = is_unsynced(dht, e->key);
		/* A key that only has votes is no item, but it may become one. */
		if (e->record.counter || e->in_doubt)
			items[n++] = *e;
	}
	a->items.n = n;
	a->has_next = p->more || !open;
	a->next = p->more ? ring_key_bytes(&p->next) : to;
	return 0;
}

void replica_scan(struct dht *dht, const struct env_peer *from, const struct wire_dht_scan *q)
{
	struct wire_dht_scan_answer a = { .op = q->op, .class = q->class };
	struct wire_dht_entry items[PAGE_ITEMS_MAX];
	uint8_t epochs[RING_EPOCHS_LEN];

	a.items.v = items;
	a.status = replica_check(dht, &any_key, q->class, q->from, false, q->epoch, &a.epoch);
	if (a.status == WIRE_DHT_STATUS_OK) {
		if (q->has_repair_from && dht_scan_defer(dht, from, q))
			return;
		dht->count.replica_scans++;
		ring_requested(dht->ring, q->from);
		a.epochs = replica_epochs(&any_key, dht->ring, q->from, epochs);
		a.has_epochs = true;
		if (scan_fill(dht, q, items, &a)) {
			a.items.n = 0;
			a.has_next = false;
			a.status = WIRE_DHT_STATUS_BUSY;
		}
	} else if (a.status == WIRE_DHT_STATUS_NOT_OWNER) {
		a.has_hint = ring_hint(dht->ring, q->class, q->from, &a.hint);
	}
	xassert(a.status == WIRE_DHT_STATUS_OK || !a.items.n);
	ring_link_send(dht->link, &wire_dht_scan_answer_msg, &a, from, true);
}

static bool grid_ok(const struct dht *dht, uint64_t grid)
{
	xassert(dht->ring);
	return !grid || grid == ring_grid(dht->ring);
}

bool dht_replica_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_dht_write write;
		struct wire_dht_scan scan;
		struct wire_dht_pin pin;
		struct wire_dht_pin_prefix prefix;
	} m;
	int err;

	xassert(from && h);
	switch (h->type) {
	case WIRE_DHT_WRITE:
		err = wire_dht_write_body_decode(h, &m.write);
		if (!err && grid_ok(dht, m.write.grid))
			replica_write(dht, from, &m.write);
		break;
	case WIRE_DHT_SCAN:
		err = wire_dht_scan_body_decode(h, &m.scan);
		if (!err && grid_ok(dht, m.scan.grid))
			replica_scan(dht, from, &m.scan);
		break;
	case WIRE_DHT_PIN:
		err = wire_dht_pin_body_decode(h, &m.pin);
		if (!err && grid_ok(dht, m.pin.grid))
			pin_hold(dht, m.pin.at);
		break;
	case WIRE_DHT_PIN_PREFIX:
		err = wire_dht_pin_prefix_body_decode(h, &m.prefix);
		if (!err && grid_ok(dht, m.prefix.grid))
			pin_prefix(dht, &m.prefix);
		break;
	default:
		return false;
	}
	dht->count.strange += err != 0;
	return true;
}
