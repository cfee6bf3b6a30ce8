// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/routing/rank.h>

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/buf.h>
#include <common/base/mutant.h>
#include <common/base/siphash.h>
#include <select/lang/compare.h>
#include <select/lang/eval.h>
#include <select/lang/scalar.h>
#include <select/lang/version.h>

/* Strings of this many digits sort as numbers, because some of them can be stored only as strings. */
static constexpr size_t LARGE_DIGITS = 19;

static const uint64_t group_key[2] = { 0x78732d73656c6563ULL, 0x742d67726f757000ULL };

void rank_of_query(const struct query *q, struct rank *out)
{
	bool limited = q->limit && q->limit < RANK_MAX;

	*out = (struct rank){ .on = q->mode == QUERY_FIND &&
				    (q->orders_n || q->prefers_n || q->spread.len || q->same.len ||
				     q->claim),
			      .same = q->same.len,
			      .limit = limited ? q->limit : RANK_MAX,
			      .spread_max = q->spread_max };
}

/* --- keys ----------------------------------------------------------------------------- */

static uint32_t score_of(const struct query *q, const struct attr_set *set)
{
	uint32_t sum = 0;

	for (uint32_t i = 0; i < q->prefers_n; i++) {
		if (query_eval_node(q, q->prefer[i].node, set) == TRI_TRUE)
			sum += q->prefer[i].weight;
	}
	return sum;
}

static void put(struct buf *b, uint8_t byte)
{
	if (b->len < b->cap)
		b->data[b->len++] = byte;
}

/* An end, which is lower than whatever may follow; a zero inside is told apart from it. */
static void put_text(struct buf *b, struct bytes text)
{
	for (size_t i = 0; i < text.len; i++) {
		put(b, text.data[i]);
		if (!text.data[i])
			put(b, 0xff);
	}
	put(b, 0);
	put(b, 0);
}

static void put_bytes(struct buf *b, uint64_t value, uint32_t n)
{
	while (n--)
		put(b, (uint8_t)(value >> 8 * n));
}

static void invert(struct buf *b, size_t start)
{
	for (size_t i = start; i < b->len; i++)
		b->data[i] = (uint8_t)~b->data[i];
}

/*
 * The whole part and the thousandths, as in the directory's indexes: so 0.5 lies below 12. A number
 * between two thousandths extends the one that sorts before it, with @gap bytes that sort after
 * whatever may follow that one in a key. Its further decimals follow in pairs, whose lowest bit says
 * that more come. @milli is rounded down, and @rest has @n digits from 0 to 9.
 */
static void put_parts(struct buf *b, __int128 milli, const uint8_t *rest, size_t n, bool descending,
		      uint32_t gap)
{
	uint64_t thousandths;

	while (n && !rest[n - 1])
		n--;
	milli += n && descending;
	thousandths = (uint64_t)((milli % 1000 + 1000) % 1000);
	put_bytes(b, (uint64_t)((milli - thousandths) / 1000) ^ 1ULL << 63, 8);
	put_bytes(b, thousandths, 2);
	if (n)
		put_bytes(b, descending ? 0 : UINT64_MAX, gap);
	for (size_t i = 0; i < n; i += 2)
		put(b, (uint8_t)(2 * (10 * rest[i] + (i + 1 < n ? rest[i + 1] : 0)) + (i + 2 < n)));
}

static void put_number(struct buf *b, const struct ratio *r, bool descending, uint32_t gap)
{
	const int64_t step = RATIO_SCALE / 1000;
	__int128 scaled = r->den == 1 ? r->num * RATIO_SCALE : ratio_scaled(r);
	uint64_t rest = (uint64_t)((scaled % step + step) % step);
	__int128 milli = (scaled - rest) / step;
	uint8_t digits[18];
	size_t n = 0;

	for (uint64_t unit = step / 10; rest && unit; rest %= unit, unit /= 10)
		digits[n++] = (uint8_t)(rest / unit);
	put_parts(b, milli, digits, n, descending, gap);
}

/* A number beyond 63 bits, such as a hash, sorts beyond all others by the count of its digits. */
static void put_large(struct buf *b, struct bytes digits, bool negative)
{
	size_t start;

	while (digits.data[0] == '0')
		digits = bytes_of(digits.data + 1, digits.len - 1);
	put_bytes(b, negative ? 0 : UINT64_MAX, 8);
	put_bytes(b, negative ? 0 : 1000, 2);
	start = b->len;
	put_bytes(b, compare_point(digits), 2);
	while (digits.data[digits.len - 1] == '0' || digits.data[digits.len - 1] == '.')
		digits.len--;
	put_text(b, digits);
	if (negative)
		invert(b, start);
}

/* Exact for any number of digits. */
static void put_decimal(struct buf *b, struct bytes text, bool descending, uint32_t gap)
{
	const bool negative = text.data[0] == '-';
	const struct bytes digits = bytes_of(text.data + negative, text.len - negative);
	const size_t point = compare_point(digits), end = compare_trim_zeros(digits).len;
	uint8_t rest[QUERY_KEY_MAX * 2];
	__int128 milli = 0;
	size_t n = 0;

	for (size_t i = 0; i < point + 4; i++) {
		if (i != point)
			milli = milli * 10 + (i < end ? digits.data[i] - '0' : 0);
		if (i < point && milli > INT64_MAX) {
			put_large(b, digits, negative);
			return;
		}
	}
	/* A negative number lies above the thousandth before it by the complement of its digits. */
	for (size_t i = point + 4; i < end && n < sizeof(rest); i++)
		rest[n++] = (uint8_t)(negative ? '9' - digits.data[i] + (i + 1 == end) :
						 digits.data[i] - '0');
	put_parts(b, negative ? -milli - (n != 0) : milli, rest, n, descending, gap);
}

static void put_version(struct buf *b, const struct attr *a)
{
	uint8_t padded[COMPARE_VERSION_MAX];

	version_key(compare_spelling(a, a->text, padded), b);
}

static void put_value(struct buf *b, const struct scalar *s, bool descending, uint32_t gap)
{
	const struct attr *a = &s->attr;
	uint8_t room[COMPARE_EXPANDED_MAX];
	struct bytes text = a->type == ATTR_STRING ? compare_expand(a->text, room) : bytes_str("");
	bool dotted = compare_point(text) < text.len, decimal = compare_is_decimal(text);
	struct ratio r = s->fraction;

	if (r.den || (a->type == ATTR_INT && ratio_of(a, &r))) {
		put(b, ATTR_INT);
		put_number(b, &r, descending, gap);
	} else if (decimal && (dotted || text.data == room || text.len >= LARGE_DIGITS)) {
		/* A string such as 9.2 sorts among the numbers. */
		put(b, ATTR_INT);
		put_decimal(b, text, descending, gap);
	} else if (a->type == ATTR_VERSION || (dotted && compare_is_version(a->text)) ||
		   (a->type == ATTR_STRING && compare_has_v(a->text))) {
		put(b, ATTR_VERSION);
		put_version(b, a);
	} else if (a->type == ATTR_STRING) {
		put(b, ATTR_STRING);
		put_text(b, a->text);
	} else {
		put(b, (uint8_t)a->type);
		put_number(b, &(struct ratio){ .num = a->num, .den = 1 }, descending, gap);
	}
}

uint32_t rank_key(const struct query *q, const struct attr_set *set, uint64_t chance,
		  uint8_t out[QUERY_KEY_MAX])
{
	struct buf b = buf_of(out, QUERY_KEY_MAX);
	uint8_t room[ATTR_STR_MAX], first[8];
	struct scalar s;

	if (q->prefers_n) {
		be32_store(first, UINT32_MAX - score_of(q, set));
		for (uint32_t i = 0; i < 4; i++)
			put(&b, first[i]);
	}
	for (uint32_t i = 0; i < q->orders_n; i++) {
		size_t start = b.len;

		if (!scalar_eval(q, q->order[i].scalar, set, room, &s)) {
			put(&b, RANK_MISSING);
			continue;
		}
		/* The directory ends a single key with that of the record. */
		put_value(&b, &s, q->order[i].descending,
			  q->orders_n == 1 ? QUERY_ORDERS_MAX : q->orders_n - 1 - i);
		if (q->order[i].descending)
			invert(&b, start);
	}
	be64_store(first, chance);
	for (uint32_t i = 0; !q->orders_n && i < sizeof(first); i++)
		put(&b, first[i]);
	return (uint32_t)b.len;
}

bool rank_group(const struct query *q, const struct attr_set *set, const struct query_word *w,
		uint64_t *out)
{
	char text[ATTR_STR_MAX + 1];
	struct attr a;

	if (!w->len)
		return true;
	if (!attr_set_get(set, query_word(q, w), &a))
		return false;
	/* 1GiB and 1024MiB are one value, and so are yes and true; 3.1 and 3.10 are two. */
	if (a.type == ATTR_BOOL || (a.type == ATTR_INT && a.unit != ATTR_MILLI))
		a.text.len = 0;
	*out = siphash(group_key, text, attr_format(&a, text, sizeof(text)));
	return true;
}

void rank_place(const struct query *q, const struct attr_set *set, uint64_t chance,
		struct found_extra *e)
{
	e->key_len = (uint8_t)rank_key(q, set, chance, e->key);
	e->key_cut = e->key_len == QUERY_KEY_MAX;
}

void rank_show(const struct query *q, const struct attr_set *set, struct found_extra *e,
	       char out[FOUND_SHOW_MAX])
{
	struct attr a;

	for (uint32_t i = 0; i < q->show_n; i++) {
		size_t room = FOUND_SHOW_MAX - e->show_len - (q->show_n - 1 - i);

		if (attr_set_get(set, query_word(q, &q->show[i]), &a))
			e->show_len += attr_format(&a, out + e->show_len, room);
		out[e->show_len++] = 0;
	}
	e->show = out;
	e->show_cut = e->show_len == FOUND_SHOW_MAX;
}

/* --- order ---------------------------------------------------------------------------- */

int rank_cmp(const struct found *a, const struct found *b)
{
	static const struct found_extra none;
	const struct found_extra *x = a->extra ? a->extra : &none;
	const struct found_extra *y = b->extra ? b->extra : &none;
	int c = bytes_cmp(bytes_of(x->key, x->key_len), bytes_of(y->key, y->key_len));

	return c ? c : xos_id_cmp(&a->peer.id, &b->peer.id);
}

bool rank_undecided(const struct found_extra *a, const struct found_extra *b)
{
	return a->key_cut && b->key_len >= a->key_len && !memcmp(a->key, b->key, a->key_len);
}

int rank_check(const struct rank *r, struct found *const *v, uint32_t n, uint32_t matched)
{
	for (uint32_t i = 0; i < n; i++) {
		const struct found_extra *e = v[i]->extra;
		/* Without groups, the matches that were left out sort after the last entry. */
		bool beside_omitted = n < matched && (i + 1 == n || r->spread_max || r->same);

		if (!e)
			continue;
		if (e->show_cut)
			return -E2BIG;
		if ((e->key_cut && beside_omitted) ||
		    (i + 1 < n && v[i + 1]->extra && rank_undecided(e, v[i + 1]->extra)))
			return -EDOM;
	}
	return 0;
}

const char *rank_error(int status)
{
	static_assert(QUERY_KEY_MAX == 232 && FOUND_SHOW_MAX == 4096, "the messages name them");

	if (status == -EDOM)
		return "the values of 'order by' are too long to decide the order: a sort key has 232 bytes, and 48 on a node of release 0.4.0; order by fewer or shorter values";
	if (status == -E2BIG)
		return "the values of 'show' are too long: together they must be under 4096 bytes per machine, and under 96 on a node of release 0.4.0; show fewer attributes";
	return NULL;
}

static int cmp_u64(uint64_t a, uint64_t b)
{
	return a == b ? 0 : a < b ? -1 : 1;
}

static uint64_t same_of(const struct found *f)
{
	return f->extra ? f->extra->same : 0;
}

static uint64_t spread_of(const struct found *f)
{
	return f->extra ? f->extra->spread : 0;
}

/* By what has to be the same, then by key. */
static int cmp_group(const struct found *a, const struct found *b)
{
	int c = cmp_u64(same_of(a), same_of(b));

	return c ? c : rank_cmp(a, b);
}

/* By what has to be the same, then by what is spread, then by key. */
static int cmp_spread(const struct found *a, const struct found *b)
{
	int c = cmp_u64(same_of(a), same_of(b));

	c = c ? c : cmp_u64(spread_of(a), spread_of(b));
	return c ? c : rank_cmp(a, b);
}

/* The same machine once more is behind its better key. */
static int cmp_identity(const struct found *a, const struct found *b)
{
	int c = xos_id_cmp(&a->peer.id, &b->peer.id);

	return c ? c : rank_cmp(a, b);
}

typedef int (*cmp_fn)(const struct found *a, const struct found *b);

static void sift(struct found **v, uint32_t i, uint32_t n, cmp_fn cmp)
{
	for (;;) {
		uint32_t child = 2 * i + 1;
		struct found *x = v[i];

		if (child >= n)
			return;
		child += child + 1 < n && cmp(v[child], v[child + 1]) < 0;
		if (cmp(x, v[child]) >= 0)
			return;
		v[i] = v[child];
		v[child] = x;
		i = child;
	}
}

static void sort(struct found **v, uint32_t n, cmp_fn cmp)
{
	for (uint32_t i = n / 2; i-- > 0;)
		sift(v, i, n, cmp);
	for (uint32_t end = n; end > 1; end--) {
		struct found *last = v[end - 1];

		v[end - 1] = v[0];
		v[0] = last;
		sift(v, 0, end - 1, cmp);
	}
}

/* --- what is kept --------------------------------------------------------------------- */

static uint32_t gather(struct found_list *l, struct found **v, uint32_t room)
{
	uint32_t n = 0;

	if (l->n > room)
		return 0;
	for (struct found_piece *p = l->first; p; p = p->next) {
		for (uint32_t i = 0; i < p->n; i++)
			v[n++] = &p->v[i];
	}
	return n;
}

static uint32_t without_dropped(struct found **v, uint32_t n)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < n; i++) {
		if (!v[i]->drop)
			v[kept++] = v[i];
	}
	return kept;
}

/* Of machines in an order: those behind the first @max of a run are dropped. */
static uint32_t cut_runs(struct found **v, uint32_t n, uint32_t max, bool by_spread)
{
	uint32_t run = 0;

	for (uint32_t i = 0; i < n; i++) {
		bool more = i && same_of(v[i]) == same_of(v[i - 1]) &&
			    (!by_spread || spread_of(v[i]) == spread_of(v[i - 1]));

		run = more ? run + 1 : 1;
		v[i]->drop = run > max;
	}
	return without_dropped(v, n);
}

/* A machine that moved while it was looked for may have answered twice. */
static uint32_t cut_twice(struct found **v, uint32_t n)
{
	sort(v, n, cmp_identity);
	for (uint32_t i = 0; i < n; i++)
		v[i]->drop = i && xos_id_eq(&v[i]->peer.id, &v[i - 1]->peer.id);
	return without_dropped(v, n);
}

/* Sorts the machines of a list and gives how many of them are kept; the others are marked. */
static uint32_t keep(const struct rank *r, struct found_list *l, struct found **v, uint32_t room)
{
	uint32_t all = gather(l, v, room), n = cut_twice(v, all);

	l->count -= all - n < l->count ? all - n : l->count;
	if (r->spread_max && !MUTANT(select_spreads_none)) {
		sort(v, n, cmp_spread);
		n = cut_runs(v, n, r->spread_max, true);
	}
	sort(v, n, cmp_group);
	return cut_runs(v, n, r->limit, false);
}

void rank_trim(const struct rank *r, struct found_list *l, struct found **scratch, uint32_t room,
	       struct pool *pieces)
{
	struct found_list kept = { .tally = l->tally, .notes = l->notes };
	struct rank best = *r;

	if (MUTANT(select_keeps_first))
		best.limit = 1;
	if ((!best.spread_max && l->n <= best.limit) || l->n > room ||
	    keep(&best, l, scratch, room) == l->n)
		return;
	kept.count = l->count;
	for (struct found_piece *p = l->first, *next; p; p = next) {
		for (uint32_t i = 0; i < p->n; i++) {
			if (p->v[i].drop)
				found_extra_put(p->v[i].extra);
		}
		next = p->next;
		found_keep(&kept, pieces, p);
	}
	*l = kept;
}

/* Of groups in a row, the one with most machines; of those, with the best one. */
static uint32_t best_group(struct found **v, uint32_t n, uint32_t *start)
{
	uint32_t best = 0, len;

	for (uint32_t i = 0; i < n; i += len) {
		for (len = 1; i + len < n && same_of(v[i + len]) == same_of(v[i]); len++)
			;
		if (len > best || (len == best && rank_cmp(v[i], v[*start]) < 0)) {
			best = len;
			*start = i;
		}
	}
	return best;
}

uint32_t rank_choose(const struct rank *r, struct found_list *l, struct found **scratch,
		     uint32_t room)
{
	uint32_t n = keep(r, l, scratch, room), start = 0;

	if (!r->same)
		return n;
	n = best_group(scratch, n, &start);
	memmove(scratch, scratch + start, n * sizeof(*scratch));
	return n;
}
