// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Ranges of a transaction. What was read is kept, key by key and version by
 * version; at commit the range is cut where arcs end, and the owners of each
 * piece vote on its digest and hold it, so that nothing can come in between.
 */
#include <kv/coordinator/txn_priv.h>

static bool before_end(struct bytes key, struct bytes end)
{
	return !end.len || bytes_cmp(key, end) < 0;
}

/* Digest of what was read between two keys, as an owner computes it. */
static uint64_t range_digest(const struct txn_range *r, struct bytes from, struct bytes end)
{
	uint64_t digest = 0;

	xassert(r->items);
	for (uint32_t i = 0; i < r->items->n; i++) {
		const struct dht_item *item = &r->items->v[i];

		if (bytes_cmp(item->key, from) >= 0 && before_end(item->key, end))
			digest = txn_digest_add(digest, item->key, &item->version);
	}
	return digest;
}

/* Ends of ranges, where empty is the end of all keys. */
static int end_cmp(struct bytes a, struct bytes b)
{
	if (!a.len || !b.len)
		return !a.len ? b.len != 0 : -1;
	return bytes_cmp(a, b);
}

/*
 * Let the owners vote on a piece of a range. Two pieces that begin at one key
 * become the longer of them, and must agree about the shorter.
 * Return: 0 or -E2BIG.
 */
static int piece_add(struct txn *txn, struct txn_range *r, struct bytes from, struct bytes end)
{
	struct txn_part *p = txn_part_get(txn, from);
	int cmp;

	if (!p)
		return -E2BIG;
	cmp = p->range ? end_cmp(p->end, end) : -1;
	if (p->range && range_digest(p->of, from, cmp < 0 ? p->end : end) !=
				range_digest(r, from, cmp < 0 ? p->end : end))
		txn->exec.doomed = true;
	if (cmp >= 0)
		return 0;
	xassert(before_end(from, end));
	txn->table.piece_n += !p->range;
	p->range = true;
	p->of = r;
	p->end = end;
	p->digest = range_digest(r, from, end);
	return 0;
}

static int item_copy(struct txn *txn, const struct dht_item *from, struct dht_item *to)
{
	xassert(from->version.counter);
	to->version = from->version;
	to->len = from->len;
	if (from->version.counter > txn->seen)
		txn->seen = from->version.counter;
	if (txn_charge(txn, &txn->table.read_bytes, from->key.len + from->value.len) ||
	    txn_copy(txn, from->key, &to->key) || txn_copy(txn, from->value, &to->value))
		return -E2BIG;
	return 0;
}

static struct txn_items *items_alloc(struct txn *txn, uint32_t n)
{
	struct txn_items *items = txn_mem(txn, sizeof(*items) + (size_t)n * sizeof(items->v[0]));

	if (items)
		items->n = 0;
	xassert(!items || (uintptr_t)items % 16 == 0);
	return items;
}

static bool own_write(const struct txn_part *p, const struct txn_range *r)
{
	return p->write && bytes_cmp(p->key, r->from) >= 0 && before_end(p->key, r->end) &&
	       !dht_key_reserved(p->key);
}

static void sift_down(struct dht_item *v, uint32_t at, uint32_t n)
{
	struct dht_item item = v[at];

	for (uint32_t child; (child = 2 * at + 1) < n; at = child) {
		if (child + 1 < n && bytes_cmp(v[child].key, v[child + 1].key) < 0)
			child++;
		if (bytes_cmp(item.key, v[child].key) >= 0)
			break;
		v[at] = v[child];
	}
	v[at] = item;
}

/* Heapsort by key; the C library's sort may allocate memory. */
static void items_sort(struct dht_item *v, uint32_t n)
{
	for (uint32_t i = n / 2; i--;)
		sift_down(v, i, n);
	while (n > 1) {
		struct dht_item top = v[0];

		v[0] = v[--n];
		v[n] = top;
		sift_down(v, 0, n);
	}
}

/* What was read, with what the transaction has written itself. Return: NULL without memory. */
static struct txn_items *items_merge(struct txn *txn, const struct txn_range *r)
{
	uint32_t own_n = 0, i = 0, k = 0;
	struct txn_items *out;
	struct dht_item *own;

	for (uint32_t at = 0; at < txn->table.key_n; at++)
		own_n += own_write(txn_part_at(txn, at), r);
	if (!own_n)
		return r->items;
	out = items_alloc(txn, r->items->n + own_n);
	if (!out)
		return NULL;
	/* They are sorted at the end of the result, which never overtakes them. */
	own = out->v + r->items->n;
	for (uint32_t at = 0, n = 0; n < own_n; at++) {
		const struct txn_part *p = txn_part_at(txn, at);

		if (own_write(p, r))
			own[n++] = (struct dht_item){ p->key, p->value, p->want,
						      (uint32_t)p->value.len };
	}
	items_sort(own, own_n);
	while (k < own_n || i < r->items->n) {
		int cmp = k == own_n	   ? -1 :
			  i == r->items->n ? 1 :
					     bytes_cmp(r->items->v[i].key, own[k].key);
		struct dht_item item = cmp < 0 ? r->items->v[i] : own[k++];

		i += cmp <= 0;
		/* A key that it has deleted has no data. */
		if (item.value.data)
			out->v[out->n++] = item;
	}
	return out;
}

static int range_take(struct txn *txn, struct txn_step *step, const struct dht_op *op)
{
	struct txn_range *r = txn_mem(txn, sizeof(*r));
	struct dht_item item;
	size_t pos = 0;

	if (!r)
		return -E2BIG;
	*r = (struct txn_range){ .next = txn->table.ranges };
	r->items = items_alloc(txn, op->count);
	if (!r->items || txn_copy(txn, step->key, &r->from) ||
	    txn_copy(txn, op->more ? op->resume : step->to, &r->end))
		return -E2BIG;
	while (dht_op_item(op, &pos, &item)) {
		if (item_copy(txn, &item, &r->items->v[r->items->n++]))
			return -E2BIG;
		r->scanned += dht_scanned_len(item.len);
	}
	xassert(r->items->n == op->count);
	txn->table.ranges = r;
	step->more = op->more;
	step->resume = r->end;
	if (before_end(r->from, r->end) && piece_add(txn, r, r->from, r->end))
		return -E2BIG;
	step->state = items_merge(txn, r);
	return step->state ? 0 : -E2BIG;
}

/* A range was read: remember it, and tell the step. */
void txn_range_done(struct txn *txn, struct txn_step *step, const struct dht_op *op)
{
	const struct txn_items *items;

	xassert(step->kind == TXN_RANGE);
	step->status = op->status ? op->status : range_take(txn, step, op);
	items = step->state;
	step->count = items ? items->n : 0;
	/* Half a range must not be taken for one that was read. */
	if (step->status)
		txn->exec.doomed |= step->status == -E2BIG;
}

bool txn_step_item(const struct txn_step *step, size_t *pos, struct dht_item *item)
{
	const struct txn_items *items = step->state;

	xassert(step->kind == TXN_RANGE);
	if (!items || *pos >= items->n)
		return false;
	*item = items->v[(*pos)++];
	return true;
}

/* Where the first of the owners of a range's beginning has its end. Return: false: nowhere inside. */
static bool piece_cut(struct txn *txn, const struct txn_part *p, struct bytes *cut)
{
	struct txns *t = txn->txns;
	bool found = false;

	xassert(p->range);
	for (uint8_t c = 0; c < ring_replicas(t->ring); c++) {
		const struct ring_arc *arc = NULL;
		struct bytes end;

		if (!dht_owner_find(t->dht, c, p->key, &arc) || arc->open)
			continue;
		end = ring_key_bytes(&arc->end);
		if (bytes_cmp(end, p->key) <= 0 || end_cmp(end, found ? *cut : p->end) >= 0)
			continue;
		*cut = end;
		found = true;
	}
	return found;
}

/* Cut ranges where arcs end. Return: true when there are new pieces, whose owners are not known yet. */
bool txn_ranges_cut(struct txn *txn)
{
	uint32_t n = txn->table.key_n;
	bool any = false;

	xassert(n);
	for (uint32_t i = 0; i < n; i++) {
		struct txn_part *p = txn_part_at(txn, i);
		struct bytes cut, end = p->end;

		if (!p->range || !piece_cut(txn, p, &cut))
			continue;
		if (txn_copy(txn, cut, &cut) || piece_add(txn, p->of, cut, end)) {
			txn->exec.doomed = true;
			return false;
		}
		p->end = cut;
		p->digest = range_digest(p->of, p->key, cut);
		any = true;
	}
	return any;
}
