// SPDX-License-Identifier: GPL-2.0-or-later
/* Answering the owners of other replica classes that compare their items with this node's. */
#include <kv/replica/repair/job.h>

#include <common/base/be.h>
#include <common/base/siphash.h>

/* Items looked at for one comparison; what lies behind is asked for again. */
#define COMPARE_ITEMS_MAX 4096
/* Items that are read for the splits of one response. */
#define SPLIT_ITEMS_MAX	  8192

uint64_t repair_digest(uint64_t digest, struct bytes key, const struct dht_version *v)
{
	uint64_t k[2] = { v->counter, v->writer ^ digest };

	xassert(v->counter);
	return siphash(k, key.data, key.len);
}

bool repair_item(struct bytes *key, struct bytes value, struct dht_version *v)
{
	struct wire_dht_record r;

	xassert(key->len >= 2);
	*key = bytes_of(key->data + 2, key->len - 2);
	if (wire_set_decode(&wire_dht_record_set, value, &r) || !r.counter)
		return false;
	*v = (struct dht_version){ r.counter, r.writer };
	return true;
}

/**
 * struct compare - a scan that looks which parts are the same
 * @seed: where each digest begins
 * @digest: of the part so far
 * @items: items seen; a long one counts as several (store_weight())
 * @n: parts asked for
 * @at: part that the scan is in
 * @differ: bit of each part before it that is not the same
 * @part: parts
 */
struct compare {
	uint64_t seed;
	uint64_t digest;
	uint32_t items;
	uint32_t n;
	uint32_t at;
	uint32_t differ;
	struct wire_dht_part part[REPAIR_PARTS_MAX];
};

static void part_close(struct compare *c)
{
	xassert(c->at < c->n);
	if (c->digest != c->part[c->at].digest)
		c->differ |= 1u << c->at;
	c->digest = c->seed;
	c->at++;
}

static bool compare_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct compare *c = ctx;
	struct dht_version v;

	c->items += store_weight(value.len);
	if (c->items > COMPARE_ITEMS_MAX) {
		/* More than the other side has: it is not the same, and enough for now. */
		c->differ |= 1u << c->at++;
		return false;
	}
	if (!repair_item(&key, value, &v))
		return true;
	while (c->part[c->at].has_end && bytes_cmp(key, c->part[c->at].end) >= 0)
		part_close(c);
	xassert(c->at < c->n);
	c->digest = repair_digest(c->digest, key, &v);
	return true;
}

/* The parts of a question. Return: false when they make no sense. */
static bool compare_parts(struct compare *c, const struct wire_dht_compare *q)
{
	struct bytes last = q->from;
	size_t pos = 0;

	xassert(!c->n);
	while (c->n < REPAIR_PARTS_MAX &&
	       wire_dht_part_list_next(&q->parts, &pos, &c->part[c->n])) {
		const struct wire_dht_part *p = &c->part[c->n++];

		if (p->has_end && bytes_cmp(p->end, last) <= 0)
			return false;
		last = p->end;
		if (!p->has_end)
			break;
	}
	return c->n != 0;
}

/* May this node speak for the range? */
static uint8_t serve_status(struct dht *dht, uint8_t class, struct bytes from, struct bytes to)
{
	uint64_t epoch;

	switch (ring_access_range(dht->ring, class, from, to, &epoch)) {
	case RING_ACCESS_OK:
		return WIRE_DHT_STATUS_OK;
	case RING_ACCESS_NOT_OWNER:
		return WIRE_DHT_STATUS_NOT_OWNER;
	default:
		return WIRE_DHT_STATUS_BUSY;
	}
}

static void serve_compare(struct dht *dht, const struct env_peer *from,
			  const struct wire_dht_compare *q)
{
	struct wire_dht_compare_answer a = { .op = q->op };
	struct compare c = { .seed = q->seed, .digest = q->seed };
	bool open;

	if (!compare_parts(&c, q)) {
		dht->count.strange++;
		return;
	}
	xassert(c.n <= REPAIR_PARTS_MAX);
	open = !c.part[c.n - 1].has_end;
	a.status = serve_status(dht, q->class, q->from,
				open ? bytes_of(NULL, 0) : c.part[c.n - 1].end);
	if (a.status == WIRE_DHT_STATUS_OK) {
		if (page_scan(dht->store, q->class, q->from, c.part[c.n - 1].end, open,
			      compare_visit, &c))
			a.status = WIRE_DHT_STATUS_BUSY;
		while (c.items <= COMPARE_ITEMS_MAX && c.at < c.n)
			part_close(&c);
		a.parts = c.at;
		a.differ = c.differ;
	}
	ring_link_send(dht->link, &wire_dht_compare_answer_msg, &a, from, true);
}

/* Has the other side an item in this version, or a newer one? Both lists are in order. */
static bool newer_seen(const struct wire_dht_newer *q, size_t *pos, struct wire_dht_seen *seen,
		       bool *more, struct bytes key, const struct dht_version *v)
{
	struct dht_version theirs;

	while (*more && bytes_cmp(seen->key, key) < 0)
		*more = wire_dht_seen_list_next(&q->seen, pos, seen);
	xassert(v->counter);
	if (!*more || !bytes_eq(seen->key, key))
		return false;
	theirs = (struct dht_version){ seen->counter, seen->writer };
	return dht_version_cmp(&theirs, v) >= 0;
}

/* A scan that cuts a range into pieces of at most @piece_bytes, and appends their ends to @out. */
struct splits {
	struct buf out;
	size_t piece_bytes;
	size_t bytes;
	uint32_t items;
	uint32_t scanned;
	uint32_t n;
};

static bool splits_visit(void *ctx, struct bytes key, struct bytes value)
{
	size_t len = key.len + value.len;
	struct splits *s = ctx;

	if (s->items && (s->items == REPAIR_ITEMS_MAX || s->bytes + len > s->piece_bytes)) {
		/* The length takes the place of the prefix and the class. */
		if (buf_append(&s->out, key.data, key.len))
			return false;
		be16_store(s->out.data + s->out.len - key.len, (uint16_t)(key.len - 2));
		s->bytes = s->items = 0;
		s->n++;
	}
	s->items++;
	s->bytes += len;
	s->scanned += store_weight(value.len);
	return s->n < REPAIR_SPLITS_MAX && s->scanned < SPLIT_ITEMS_MAX;
}

/* The requester does not know which keys follow the response. With splits it can fetch them in parallel. */
static int splits_fill(struct dht *dht, const struct wire_dht_newer *q,
		       struct wire_dht_newer_answer *a)
{
	struct splits s = { .out = buf_of(dht->repair->scratch.data,
					  WIRE_DHT_NEWER_ANSWER_SPLITS_LEN_MAX),
			    .piece_bytes = q->bytes };
	int err = page_scan(dht->store, q->class, a->next, q->to, !q->has_to, splits_visit, &s);

	a->splits = buf_bytes(&s.out);
	a->has_splits = s.n;
	return err;
}

static int newer_fill(struct dht *dht, const struct wire_dht_newer *q, struct wire_dht_entry *items,
		      struct wire_dht_newer_answer *a)
{
	struct page *p = ring_page(dht->ring);
	struct wire_dht_seen seen;
	struct dht_version v;
	size_t pos = 0;
	bool more;

	if (page_fill(p, dht->store, q->class, q->from, q->to, !q->has_to, REPAIR_ITEMS_MAX,
		      q->bytes ?: REPAIR_BYTES_MAX))
		return -EIO;
	more = wire_dht_seen_list_next(&q->seen, &pos, &seen);
	for (uint32_t i = 0; i < p->n; i++) {
		struct wire_dht_entry *e = &items[a->items.n];

		*e = (struct wire_dht_entry){ 0 };
		if (wire_set_decode(&wire_dht_record_set, p->item[i].record, &e->record) ||
		    !e->record.counter || (e->record.tombstone && MUTANT(dht_repair_skips_deleted)))
			continue;
		v = (struct dht_version){ e->record.counter, e->record.writer };
		e->key = p->item[i].key;
		if (!newer_seen(q, &pos, &seen, &more, e->key, &v))
			a->items.n++;
	}
	xassert(a->items.n <= REPAIR_ITEMS_MAX);
	a->has_next = p->more;
	a->next = ring_key_bytes(&p->next);
	return p->more && q->split ? splits_fill(dht, q, a) : 0;
}

static void serve_newer(struct dht *dht, const struct env_peer *from,
			const struct wire_dht_newer *q)
{
	struct wire_dht_entry items[REPAIR_ITEMS_MAX];
	struct wire_dht_newer_answer a = { .op = q->op, .items = { .v = items } };

	xassert(from);
	if (q->has_to && bytes_cmp(q->from, q->to) >= 0) {
		dht->count.strange++;
		return;
	}
	a.status = serve_status(dht, q->class, q->from, q->has_to ? q->to : bytes_of(NULL, 0));
	if (a.status == WIRE_DHT_STATUS_OK && newer_fill(dht, q, items, &a)) {
		a.items.n = 0;
		a.has_next = false;
		a.status = WIRE_DHT_STATUS_BUSY;
	}
	dht->count.repair_given += a.items.n;
	ring_link_send(dht->link, &wire_dht_newer_answer_msg, &a, from, true);
}

bool repair_serve(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_dht_compare compare;
	struct wire_dht_newer newer;

	xassert(from && h);
	if (h->type == WIRE_DHT_COMPARE) {
		if (wire_dht_compare_body_decode(h, &compare))
			dht->count.strange++;
		else if (compare.grid == ring_grid(dht->ring))
			serve_compare(dht, from, &compare);
		return true;
	}
	if (h->type == WIRE_DHT_NEWER) {
		if (wire_dht_newer_body_decode(h, &newer))
			dht->count.strange++;
		else if (newer.grid == ring_grid(dht->ring))
			serve_newer(dht, from, &newer);
		return true;
	}
	return false;
}
