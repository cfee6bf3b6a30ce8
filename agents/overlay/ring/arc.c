// SPDX-License-Identifier: GPL-2.0-or-later
/* Arcs: on the wire, how wide, and where to split one. */
#include <overlay/ring/ring_priv.h>

/* Until there are items to go by, keys are taken for words. */
#define WORD_FIRST 'a'
#define WORD_END   ('z' + 1)
/* Hardly any key has this many bytes of 0xff in a row. */
#define LAST_BYTES 8

struct wire_ring_arc ring_arc_wire(const struct ring_arc *a)
{
	xassert(a->class < RING_CLASSES_MAX);
	return (struct wire_ring_arc){
		.class = a->class,
		.epoch = a->epoch,
		.start = ring_key_bytes(&a->start),
		.end = ring_key_bytes(&a->end),
		.has_end = !a->open,
	};
}

void ring_arc_get(struct ring_arc *out, const struct wire_ring_arc *in)
{
	xassert(in->class < RING_CLASSES_MAX);
	out->class = in->class;
	out->epoch = in->epoch;
	out->open = !in->has_end;
	ring_key_set(&out->start, in->start);
	ring_key_set(&out->end, in->has_end ? in->end : bytes_of(NULL, 0));
}

/*
 * Take a part out of an arc: what is before it stays, or else what is behind it. Return: false when
 * nothing would be left; then the arc is as it was.
 */
bool ring_arc_without(struct ring_arc *a, const struct ring_arc *part)
{
	xassert(part->class == a->class);
	if (bytes_cmp(ring_key_bytes(&part->start), ring_key_bytes(&a->start)) > 0) {
		a->open = false;
		a->end = part->start;
		return true;
	}
	if (part->open ||
	    (!a->open && bytes_cmp(ring_key_bytes(&part->end), ring_key_bytes(&a->end)) >= 0))
		return false;
	a->start = part->end;
	return true;
}

/* The first seven bytes of a key as a number, so that the end of all keys has one too. */
static uint64_t key_number(const struct ring_key *k, bool end_of_all)
{
	uint64_t v = 0;

	xassert(k->len <= RING_KEY_MAX);
	if (end_of_all)
		return 1ULL << 56;
	for (uint32_t i = 0; i < 7; i++)
		v = v << 8 | (i < k->len ? k->b[i] : 0);
	return v;
}

/* How much of the keys an arc holds, as far as can be told without items. */
uint64_t ring_arc_width(const struct ring_arc *a)
{
	uint64_t lo = key_number(&a->start, false), hi = key_number(&a->end, a->open);
	uint64_t first = (uint64_t)WORD_FIRST << 48, end = (uint64_t)WORD_END << 48;
	uint64_t words_lo = lo > first ? lo : first, words_hi = hi < end ? hi : end;

	xassert(hi >= lo);
	/* Any part of the words outweighs what lies outside of them. */
	return ((words_lo < words_hi ? words_hi - words_lo : 0) << 6) + ((hi - lo) >> 8);
}

/* The shortest prefix of @m above @a; false when @m is not between @a and the arc's end. */
static bool shorten(const struct ring_arc *a, struct bytes above, struct bytes m,
		    struct ring_key *at)
{
	xassert(at);
	if (m.len > RING_KEY_MAX || bytes_cmp(m, above) <= 0 || !ring_arc_has(a, m))
		return false;
	for (size_t len = 1; len <= m.len; len++) {
		if (bytes_cmp(bytes_of(m.data, len), above) <= 0)
			continue;
		ring_key_set(at, bytes_of(m.data, len));
		return true;
	}
	return false;
}

static uint8_t key_byte(const struct ring_key *k, uint32_t i)
{
	return i < k->len ? k->b[i] : 0;
}

/* Half-way between two keys, read as fractions in base 256. */
static bool middle(const struct ring_arc *a, const struct ring_key *lo, const struct ring_key *hi,
		   bool hi_open, struct ring_key *at)
{
	uint32_t len = (lo->len > hi->len ? lo->len : hi->len) + 1u, carry = hi_open;
	uint8_t m[RING_KEY_MAX + 1];
	uint32_t sum = 0;

	xassert(len <= sizeof(m));
	/* Sum from the last digit, then halve from the first. */
	for (uint32_t i = len; i-- > 0;) {
		sum += key_byte(lo, i) + (hi_open ? 0u : key_byte(hi, i));
		m[i] = (uint8_t)sum;
		sum >>= 8;
	}
	carry += sum;
	for (uint32_t i = 0; i < len; i++) {
		uint32_t digit = carry << 8 | m[i];

		m[i] = (uint8_t)(digit >> 1);
		carry = digit & 1;
	}
	if (len > RING_KEY_MAX)
		len = RING_KEY_MAX;
	return shorten(a, ring_key_bytes(&a->start), bytes_of(m, len), at);
}

/**
 * struct median - a scan that stops at an item in the middle
 * @store: the store
 * @left: size of the items before the one wanted
 * @round_up: an item that is larger than what is @left is passed too
 * @found: it was reached
 * @prev: key before it
 * @key: its key
 */
struct median {
	struct store *store;
	uint64_t left;
	bool round_up;
	bool found;
	struct ring_key prev;
	struct ring_key key;
};

static bool median_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct median *m = ctx;
	uint64_t size = zones_weight_of(m->store, key, value);

	xassert(key.len >= 2);
	m->found = m->round_up ? !m->left : size > m->left;
	ring_key_set(m->found ? &m->key : &m->prev, bytes_of(key.data + 2, key.len - 2));
	m->left -= size < m->left ? size : m->left;
	return !m->found;
}

/* The store keys of the node's arc. */
static void arc_bounds(const struct ring *ring, uint8_t mem[2][PAGE_KEY_MAX], struct bytes out[2])
{
	const struct ring_arc *a = &ring->hard.arc;

	xassert(ring->hard.has_arc);
	out[0] = page_key(a->class, ring_key_bytes(&a->start), mem[0]);
	out[1] = page_key(a->class, ring_key_bytes(&a->end), mem[1]);
	if (a->open) {
		mem[1][1] = (uint8_t)(a->class + 1);
		out[1].len = 2;
	}
}

/*
 * The shortest key that has items of the node's arc with a size of @n before it, and others behind
 * it. If no key has exactly that, @round_up chooses the next larger size, else the next smaller.
 */
bool ring_arc_cut_at(struct ring *ring, uint64_t n, bool round_up, struct ring_key *at)
{
	/* The scan has to see the item before the cut. */
	const uint64_t margin = store_weight(PAGE_RECORD_MAX);
	struct median m = { .store = ring->store, .round_up = round_up };
	const struct ring_arc *a = &ring->hard.arc;
	uint8_t mem[2][PAGE_KEY_MAX];
	struct bytes range[2];

	xassert(n);
	arc_bounds(ring, mem, range);
	m.left = n - zones_skip(ring->store, &range[0], n > margin ? n - margin : 0);
	return bytes_cmp(range[0], range[1]) < 0 &&
	       !store_scan(ring->store, range[0], range[1], median_visit, &m) && m.found &&
	       m.prev.len && shorten(a, ring_key_bytes(&m.prev), ring_key_bytes(&m.key), at) &&
	       bytes_cmp(ring_key_bytes(at), ring_key_bytes(&a->start)) > 0;
}

/* The end of the arc with a size of @n. An item that does not fit stays, or the neighbour would return it. */
bool ring_arc_end(struct ring *ring, uint64_t n, bool first, struct ring_arc *part)
{
	uint64_t all = ring_arc_size(ring);

	xassert(n < all);
	*part = ring->hard.arc;
	part->open &= !first;
	return ring_arc_cut_at(ring, first ? n : all - n, !first,
			       first ? &part->end : &part->start);
}

/* An end of @a that leaves almost no possible key. Return: false if @a is that narrow already. */
bool ring_arc_nearly_all(const struct ring_arc *a, bool first, struct ring_arc *part)
{
	struct ring_key *cut = first ? &part->end : &part->start;

	*part = *a;
	part->open &= !first;
	if (!first) {
		if (cut->len < RING_KEY_MAX)
			cut->b[cut->len++] = 0;
	} else if (!a->open && !cut->b[cut->len - 1]) {
		cut->len--;
	} else {
		if (a->open)
			cut->len = 0;
		else
			cut->b[cut->len - 1]--;
		for (int i = 0; i < LAST_BYTES && cut->len < RING_KEY_MAX; i++)
			cut->b[cut->len++] = 0xff;
	}
	return ring_arc_has(a, ring_key_bytes(cut)) &&
	       !bytes_eq(ring_key_bytes(cut), ring_key_bytes(&a->start));
}

/*
 * Where the upper part of the node's arc begins when it is split: at half
 * of its size, or half-way between its ends when there are no items.
 */
bool ring_arc_split(struct ring *ring, struct ring_key *at)
{
	const struct ring_arc *a = &ring->hard.arc;
	struct ring_key lo = { .len = 1, .b = { WORD_FIRST } };
	struct ring_key hi = { .len = 1, .b = { WORD_END } };
	uint64_t half = ring_arc_size(ring) / 2;

	xassert(ring->hard.has_arc);
	if (ring->items >= 2 &&
	    (ring_arc_cut_at(ring, half, false, at) || ring_arc_cut_at(ring, half, true, at)))
		return true;
	if (bytes_cmp(ring_key_bytes(&a->start), ring_key_bytes(&lo)) > 0)
		lo = a->start;
	if (!a->open && bytes_cmp(ring_key_bytes(&a->end), ring_key_bytes(&hi)) < 0)
		hi = a->end;
	if (bytes_cmp(ring_key_bytes(&lo), ring_key_bytes(&hi)) < 0 &&
	    middle(a, &lo, &hi, false, at))
		return true;
	return middle(a, &a->start, &a->end, a->open, at);
}

/* The size of the node's arc: each item counts 1, and 1 more for each KiB. */
uint64_t ring_arc_size(const struct ring *ring)
{
	return ring->items + zones_surplus(ring->store);
}

/* The size of the part of the node's arc before @end. */
uint64_t ring_arc_rank(struct ring *ring, struct bytes end)
{
	uint8_t mem[2][PAGE_KEY_MAX];
	struct bytes range[2];
	uint64_t size;

	arc_bounds(ring, mem, range);
	if (zones_weigh(ring->store, range[0], page_key(ring->hard.arc.class, end, mem[1]), &size))
		ring_fail(ring, "cannot read the store");
	return size;
}

/* Items in the node's arc, counted in the store. ring_arc_size() then refers to this arc. */
uint64_t ring_arc_count(struct ring *ring)
{
	uint8_t mem[2][PAGE_KEY_MAX];
	struct bytes range[2];
	uint64_t n;

	/* After a read error the count scans, and meets the error again if it is in the arc. */
	zones_load(ring->store);
	if (!ring->hard.has_arc)
		return 0;
	arc_bounds(ring, mem, range);
	if (zones_track(ring->store, range[0], range[1], &n))
		ring_fail(ring, "cannot read the store");
	return n;
}
