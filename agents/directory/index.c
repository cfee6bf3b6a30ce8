// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Keys of the directory in the ordered key store. Clients of the Redis protocol do not
 * reach keys that begin with 0xff (redis/value.h).
 *
 *	0xff 'd' NAMESPACE 'r' KEY provider		the record
 *	0xff 'd' NAMESPACE 'i' ATTRIBUTE value KEY provider	the same record once more
 *
 * Names and keys have their length in front. A value is a byte that says what it is and
 * bytes that have its order; so the records with a value in a range are a range of keys.
 */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <select/lang/compare.h>

#define KEY_MARK \
	"\xff"   \
	"d"
/* Bytes of a text that count in an index. */
#define TEXT_MAX 64

/* What a value is. */
enum { VALUE_NUMBER = 1, VALUE_TEXT, VALUE_OTHER, VALUE_END };

/* RING_DIR_KEY_MAX is enough for the longest key. */
static void put(struct buf *b, const void *data, size_t len)
{
	xassert(!buf_append(b, data, len));
}

static void put_byte(struct buf *b, uint8_t byte)
{
	put(b, &byte, 1);
}

static void put_name(struct buf *b, const char *name)
{
	put_byte(b, (uint8_t)strlen(name));
	put(b, name, strlen(name));
}

static struct buf begin(const struct dir_space *s, uint8_t what, uint8_t out[RING_DIR_KEY_MAX])
{
	struct buf b = buf_of(out, RING_DIR_KEY_MAX);

	put(&b, KEY_MARK, 2);
	put_name(&b, s->name);
	put_byte(&b, what);
	return b;
}

static void put_key(struct buf *b, struct bytes key)
{
	uint8_t len[2];

	be16_store(len, (uint16_t)key.len);
	put(b, len, sizeof(len));
	put(b, key.data, key.len);
}

/* A range of all keys that begin with what is in @from, which ends in a byte below 0xff. */
static void all_below(struct dir_range *r)
{
	memcpy(r->to, r->from, r->from_len);
	r->to_len = r->from_len;
	xassert(r->to[r->to_len - 1] < 0xff);
	r->to[r->to_len - 1]++;
}

void dir_index_records(const struct dir_space *s, struct dir_range *out)
{
	out->from_len = (uint16_t)begin(s, 'r', out->from).len;
	all_below(out);
}

void dir_index_all(struct dir_range *out)
{
	struct buf b = buf_of(out->from, RING_DIR_KEY_MAX);

	put(&b, KEY_MARK, 2);
	out->from_len = (uint16_t)b.len;
	all_below(out);
}

uint16_t dir_index_record(const struct dir_space *s, struct bytes key,
			  const struct xos_id *provider, uint8_t out[RING_DIR_KEY_MAX])
{
	struct buf b = begin(s, 'r', out);

	put_key(&b, key);
	put(&b, provider->b, sizeof(provider->b));
	return (uint16_t)b.len;
}

void dir_index_key(const struct dir_space *s, struct bytes key, struct dir_range *out)
{
	static const struct xos_id last = { { 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff,
					      0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff } };
	static const struct xos_id first;

	out->from_len = dir_index_record(s, key, &first, out->from);
	out->to_len = dir_index_record(s, key, &last, out->to);
	out->to[out->to_len++] = 0;
}

/* --- values ---------------------------------------------------------------------------- */

static void put_number(struct buf *b, int64_t whole, uint16_t thousandths)
{
	uint8_t number[8], rest[2];

	be64_store(number, (uint64_t)whole ^ 1ULL << 63);
	be16_store(rest, thousandths);
	put(b, number, sizeof(number));
	put(b, rest, sizeof(rest));
}

/* A zero is told apart from the end. */
static void put_text(struct buf *b, struct bytes text)
{
	for (size_t i = 0; i < text.len && i < TEXT_MAX; i++) {
		put_byte(b, text.data[i]);
		if (!text.data[i])
			put_byte(b, 0xff);
	}
	put_byte(b, 0);
}

static void put_value(struct buf *b, const struct attr *a)
{
	int64_t whole = a->num, rest = 0;

	if (a->type == ATTR_INT) {
		if (a->unit == ATTR_MILLI) {
			rest = (a->num % 1000 + 1000) % 1000;
			whole = (a->num - rest) / 1000;
		}
		put_byte(b, VALUE_NUMBER);
		put_number(b, whole, (uint16_t)rest);
	} else if (a->type == ATTR_STRING) {
		put_byte(b, VALUE_TEXT);
		put_text(b, a->text);
		put_byte(b, 0);
	} else {
		put_byte(b, VALUE_OTHER);
	}
}

static struct buf begin_index(const struct dir_space *s, uint32_t i, uint8_t out[RING_DIR_KEY_MAX])
{
	struct buf b = begin(s, 'i', out);

	xassert(i < s->index_n);
	put_name(&b, s->index[i]);
	return b;
}

uint16_t dir_index_place(const struct dir_space *s, uint32_t i, const struct wire_dir_record *m,
			 const struct attr_set *set, uint8_t out[RING_DIR_KEY_MAX])
{
	struct attr a = { .type = ATTR_STRING, .text = m->key };
	struct buf b = begin_index(s, i, out);

	/* As in record_matches(): its key is an attribute of a record that has none of that name. */
	if (!attr_set_get(set, bytes_str(s->index[i]), &a) && strcmp(s->index[i], "key"))
		return 0;
	put_value(&b, &a);
	put_key(&b, m->key);
	put(&b, m->provider.b, sizeof(m->provider.b));
	return (uint16_t)b.len;
}

/* --- plans ------------------------------------------------------------------------------ */

/* How much a condition leaves of an index; the least is best. */
enum { PLAN_ALL, PLAN_HALF, PLAN_RANGE, PLAN_ONE };

/**
 * struct bounds - values that a condition allows, ends included
 * @low: the least, NULL: any
 * @high: the greatest, NULL: any
 */
struct bounds {
	const struct query_node *low;
	const struct query_node *high;
};

static int bounds_of(const struct query *q, const struct query_node *n, struct bounds *out)
{
	const struct query_node *a = n->a ? &q->node[n->a] : NULL;

	*out = (struct bounds){ .low = NULL };
	if (n->of)
		return PLAN_ALL;
	if (n->kind == QUERY_RANGE) {
		out->low = a;
		out->high = n->b ? &q->node[n->b] : NULL;
		return out->low && out->high ? PLAN_RANGE : PLAN_HALF;
	}
	if (n->kind != QUERY_CMP)
		return PLAN_ALL;
	if (n->op == QUERY_EQ || n->op == QUERY_GT || n->op == QUERY_GE)
		out->low = a;
	if (n->op == QUERY_EQ || n->op == QUERY_LT || n->op == QUERY_LE)
		out->high = a;
	return out->low && out->high ? PLAN_ONE : out->low || out->high ? PLAN_HALF : PLAN_ALL;
}

static int index_of(const struct dir_space *s, struct bytes name)
{
	for (int i = 0; i < s->index_n; i++) {
		if (bytes_eq(bytes_str(s->index[i]), name))
			return i;
	}
	return -1;
}

/* What put_name() has written; false when it is none. */
static bool take_name(struct bytes *from, struct bytes *out)
{
	size_t len = from->len ? from->data[0] : 0;

	if (!len || from->len <= len)
		return false;
	*out = bytes_of(from->data + 1, len);
	*from = bytes_of(from->data + 1 + len, from->len - 1 - len);
	return true;
}

uint16_t dir_index_used(const struct dir_spaces *all, struct bytes key)
{
	struct bytes rest = bytes_of(key.data + 2, key.len - 2), name, index;
	const struct dir_space *s;
	uint8_t what;

	if (!take_name(&rest, &name) || !rest.len)
		return 0;
	s = dir_spaces_find(all, name);
	what = rest.data[0];
	rest = bytes_of(rest.data + 1, rest.len - 1);
	if (!s || s->backend != DIR_RING ||
	    (what != 'r' && (what != 'i' || !take_name(&rest, &index) || index_of(s, index) < 0)))
		return 0;
	return (uint16_t)(key.len - rest.len);
}

/* Can a number be compared with this bound? */
static bool admits_numbers(const struct query *q, const struct query_node *bound)
{
	return !bound || !compare_is_plain(query_text(q, bound));
}

/*
 * Numbers between the bounds, with what is a little above the upper one; false: there are none.
 * A bound such as 3.9.1 admits numbers but has no place among them, and leaves its side open.
 */
static bool number_range(const struct query *q, const struct bounds *b, struct buf *from,
			 struct buf *to)
{
	if (!admits_numbers(q, b->low) || !admits_numbers(q, b->high))
		return false;
	if (b->low && b->low->numeric)
		put_number(from, b->low->num.value, 0);
	if (b->high && b->high->numeric) {
		put_number(to, b->high->num.value, UINT16_MAX);
		return true;
	}
	to->data[to->len - 1]++;
	return true;
}

/* Do the strings that satisfy a bound lie on one side of it in byte order? See compare.h. */
static bool narrows_text(const struct query *q, const struct bounds *b,
			 const struct query_node *bound)
{
	return bound && !bound->alias &&
	       (b->low == b->high || compare_is_plain(query_text(q, bound)));
}

static void text_range(const struct query *q, const struct bounds *b, struct buf *from,
		       struct buf *to)
{
	if (narrows_text(q, b, b->low)) {
		put_text(from, query_text(q, b->low));
		from->len--;
	}
	if (narrows_text(q, b, b->high)) {
		put_text(to, query_text(q, b->high));
		put_byte(to, 1);
	} else {
		to->data[to->len - 1]++;
	}
}

/* The ranges of one index: a value in a query may be meant as number or as text. */
static uint32_t plan_index(const struct dir_space *s, const struct query *q, uint32_t index,
			   const struct bounds *b, struct dir_range *out)
{
	uint32_t n = 0;

	for (uint8_t what = VALUE_NUMBER; what < VALUE_END; what++) {
		struct buf from = begin_index(s, index, out[n].from);
		struct buf to = begin_index(s, index, out[n].to);

		put_byte(&from, what);
		put_byte(&to, what);
		if (what == VALUE_NUMBER && !number_range(q, b, &from, &to))
			continue;
		if (what == VALUE_TEXT)
			text_range(q, b, &from, &to);
		if (what == VALUE_OTHER)
			to.data[to.len - 1]++;
		if (bytes_cmp(buf_bytes(&from), buf_bytes(&to)) >= 0)
			continue;
		out[n].from_len = (uint16_t)from.len;
		out[n++].to_len = (uint16_t)to.len;
	}
	return n;
}

uint32_t dir_index_plan(const struct dir_space *s, const struct query *q,
			struct dir_range out[RING_DIR_RANGES])
{
	struct bounds best_bounds = { .low = NULL }, b;
	int best = PLAN_ALL, best_index = -1;

	for (uint16_t c = q->root ? query_conditions(q) : 0; c; c = q->node[c].next) {
		const struct query_node *n = &q->node[c];
		int index = index_of(s, query_text(q, n)), worth = bounds_of(q, n, &b);

		if (index < 0 || worth <= best)
			continue;
		best = worth;
		best_index = index;
		best_bounds = b;
	}
	if (best_index >= 0)
		return plan_index(s, q, (uint32_t)best_index, &best_bounds, out);
	dir_index_records(s, out);
	return 1;
}
