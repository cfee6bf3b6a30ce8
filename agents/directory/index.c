// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Keys of the directory in the ordered key store. Clients of the Redis protocol do not
 * reach keys that begin with 0xff (redis/value.h).
 *
 *	0xff 'd' NAMESPACE 'r' KEY provider		the record
 *	0xff 'd' NAMESPACE 'i' ATTRIBUTE value KEY provider	the same record once more
 *	0xff 'd' NAMESPACE 'k' KEY provider		again, if it has an attribute named "key"
 *	0xff 'd' NAMESPACE 'x' time KEY provider	empty: the record expires at that time
 *	0xff 'd' NAMESPACE 'h'				the head, a dir-head
 *	0xff 'd' NAMESPACE 'l' position			the change log, each a dir-change
 *
 * Names and keys have their length in front. A value is a byte that says what it is and
 * bytes that have its order; so the records with a value in a range are a range of keys.
 */
#include <directory/index.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <select/lang/compare.h>

/* Bytes of a text that count in an index. */
#define TEXT_MAX 64

/* What a value is. */
enum { VALUE_NUMBER = 1, VALUE_TEXT, VALUE_OTHER };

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

	put(&b, DIR_KEY_PREFIX, 2);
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

void dir_index_space(const struct dir_space *s, struct dir_range *out)
{
	out->from_len = (uint16_t)(begin(s, 0, out->from).len - 1);
	all_below(out);
}

void dir_index_records(const struct dir_space *s, struct dir_range *out)
{
	out->from_len = (uint16_t)begin(s, 'r', out->from).len;
	all_below(out);
}

uint16_t dir_index_head(const struct dir_space *s, uint8_t out[RING_DIR_KEY_MAX])
{
	return (uint16_t)begin(s, 'h', out).len;
}

static struct buf begin_number(const struct dir_space *s, uint8_t what, uint64_t number,
			       uint8_t out[RING_DIR_KEY_MAX])
{
	struct buf b = begin(s, what, out);
	uint8_t bytes[8];

	be64_store(bytes, number);
	put(&b, bytes, sizeof(bytes));
	return b;
}

uint16_t dir_index_log(const struct dir_space *s, uint64_t position, uint8_t out[RING_DIR_KEY_MAX])
{
	return (uint16_t)begin_number(s, 'l', position, out).len;
}

/* Bytes that all keys of one kind in a namespace have in common. */
static size_t prefix_len(const struct dir_space *s)
{
	return 2 + 1 + strlen(s->name) + 1;
}

uint16_t dir_index_key_at(const struct dir_space *s)
{
	return (uint16_t)prefix_len(s);
}

uint16_t dir_index_expiry(const struct dir_space *s, uint64_t end_ms, struct bytes record_key,
			  uint8_t out[RING_DIR_KEY_MAX])
{
	struct buf b = begin_number(s, 'x', end_ms, out);

	if (record_key.len)
		put(&b, record_key.data + prefix_len(s), record_key.len - prefix_len(s));
	return (uint16_t)b.len;
}

uint16_t dir_index_expiring(const struct dir_space *s, struct bytes key, uint64_t *end_ms,
			    uint8_t out[RING_DIR_KEY_MAX])
{
	struct buf b = begin(s, 'r', out);

	if (key.len <= b.len + 8 || key.len > RING_DIR_KEY_MAX)
		return 0;
	*end_ms = be64_load(key.data + b.len);
	put(&b, key.data + b.len + 8, key.len - b.len - 8);
	return (uint16_t)b.len;
}

void dir_index_all(struct dir_range *out)
{
	struct buf b = buf_of(out->from, RING_DIR_KEY_MAX);

	put(&b, DIR_KEY_PREFIX, 2);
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

uint16_t dir_index_value_at(const struct dir_space *s, uint32_t i)
{
	return (uint16_t)(prefix_len(s) + 1 + strlen(s->index[i]));
}

uint16_t dir_index_place(const struct dir_space *s, uint32_t i, const struct wire_dir_record *m,
			 const struct attr_set *set, uint8_t out[RING_DIR_KEY_MAX])
{
	struct attr a = { .type = ATTR_STRING, .text = m->key };
	struct buf b;

	if (i == DIR_INDEX_KEY) {
		b = begin(s, 'k', out);
		put_key(&b, m->key);
		put(&b, m->provider.b, sizeof(m->provider.b));
		return attr_set_get(set, bytes_str("key"), &a) ? (uint16_t)b.len : 0;
	}
	if (i >= s->index_n)
		return 0;
	b = begin_index(s, i, out);
	/* As in record_matches(): its key is an attribute of a record that has none of that name. */
	if (!attr_set_get(set, bytes_str(s->index[i]), &a) && strcmp(s->index[i], "key"))
		return 0;
	put_value(&b, &a);
	put_key(&b, m->key);
	put(&b, m->provider.b, sizeof(m->provider.b));
	return (uint16_t)b.len;
}

/* --- ranges ----------------------------------------------------------------------------- */

void dir_range_raise(struct dir_range *r, struct bytes from)
{
	xassert(from.len <= sizeof(r->from));
	if (bytes_cmp(from, dir_range_from(r)) > 0) {
		memcpy(r->from, from.data, from.len);
		r->from_len = (uint16_t)from.len;
	}
}

void dir_range_lower(struct dir_range *r, struct bytes to)
{
	xassert(to.len <= sizeof(r->to));
	if (bytes_cmp(to, dir_range_to(r)) < 0) {
		memcpy(r->to, to.data, to.len);
		r->to_len = (uint16_t)to.len;
	}
}

/**
 * struct bounds - values that a condition allows, ends included
 * @name: the attribute
 * @low: the least, NULL: any
 * @high: the greatest, NULL: any
 */
struct bounds {
	struct bytes name;
	const struct query_node *low;
	const struct query_node *high;
};

int dir_index_of(const struct dir_space *s, struct bytes name)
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

uint16_t dir_index_used(const struct dir_spaces *all, struct bytes key,
			const struct dir_space **records_of)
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
	    (what == 'i' && (!take_name(&rest, &index) || dir_index_of(s, index) < 0)))
		return 0;
	*records_of = what == 'r' ? s : NULL;
	return (uint16_t)(key.len - rest.len);
}

struct bytes dir_index_name(struct bytes key)
{
	struct bytes rest, name;

	if (!dir_owns_key(key))
		return bytes_str("");
	rest = bytes_of(key.data + 2, key.len - 2);
	return take_name(&rest, &name) && name.len <= DIR_SPACE_MAX ? name : bytes_str("");
}

bool dir_index_internal(struct bytes key)
{
	struct bytes rest = bytes_of(key.data + 2, key.len - 2), name;

	return take_name(&rest, &name) && rest.len &&
	       (rest.data[0] == 'h' || rest.data[0] == 'l' || rest.data[0] == 'x');
}

/* Can a number be compared with this bound? */
static bool admits_numbers(const struct query *q, const struct query_node *bound)
{
	return !bound || !compare_is_plain(query_text(q, bound));
}

/*
 * A bound with decimals narrows a range to about a thousandth; one with a unit is rounded. So is
 * one that may be a version: "above 3.9" must read 3.10 to find that it is undecided.
 */
static bool has_thousandths(const struct query *q, const struct bounds *b,
			    const struct query_node *bound)
{
	return bound->num.unit == ATTR_COUNT && bound->num.value >= 0 && bound->num.milli > 0 &&
	       (b->low == b->high || !compare_is_ambiguous(b->name, query_text(q, bound)));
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
		put_number(from, b->low->num.value,
			   has_thousandths(q, b, b->low) ? b->low->num.milli : 0);
	if (b->high && b->high->numeric) {
		put_number(to, b->high->num.value,
			   has_thousandths(q, b, b->high) ? (uint16_t)(b->high->num.milli + 1) :
							    UINT16_MAX);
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

/* The spellings of a decimal with any number of trailing zeros. */
static void zeros_range(struct bytes decimal, struct buf *from, struct buf *to)
{
	struct bytes stem = compare_trim_zeros(decimal);

	put_text(from, stem);
	from->len--;
	put_text(to, stem);
	to->len--;
	if (compare_point(stem) == stem.len)
		put_byte(to, '.');
	put_byte(to, '1');
}

static void text_range(const struct query *q, const struct bounds *b, struct buf *from,
		       struct buf *to)
{
	if (b->low && b->low == b->high && !b->low->quoted &&
	    compare_is_decimal(query_text(q, b->low))) {
		zeros_range(query_text(q, b->low), from, to);
		return;
	}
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

/* A key is a string. The records that hide theirs behind an attribute are all read. */
static bool key_range(const struct dir_space *s, struct bytes key, uint32_t kind,
		      struct dir_range *out)
{
	if (kind == DIR_RANGE_TEXT && key.len <= DIR_KEY_MAX) {
		dir_index_key(s, key, out);
		return true;
	}
	out->from_len = (uint16_t)begin(s, 'k', out->from).len;
	all_below(out);
	return kind == DIR_RANGE_OTHER;
}

bool dir_index_range(const struct dir_space *s, const struct query *q, const struct dir_term *term,
		     uint32_t kind, struct dir_range *out)
{
	struct bounds b = { .low = term->low ? &q->node[term->low] : NULL,
			    .high = term->high ? &q->node[term->high] : NULL };
	uint8_t what = (uint8_t)(VALUE_NUMBER + kind);
	struct buf from, to;

	if (term->index == DIR_INDEX_KEY)
		return key_range(s, query_text(q, &q->node[term->low]), kind, out);
	b.name = bytes_str(s->index[term->index]);
	from = begin_index(s, term->index, out->from);
	to = begin_index(s, term->index, out->to);
	put_byte(&from, what);
	put_byte(&to, what);
	if (what == VALUE_NUMBER && !number_range(q, &b, &from, &to))
		return false;
	if (what == VALUE_TEXT)
		text_range(q, &b, &from, &to);
	if (what == VALUE_OTHER)
		to.data[to.len - 1]++;
	out->from_len = (uint16_t)from.len;
	out->to_len = (uint16_t)to.len;
	return bytes_cmp(buf_bytes(&from), buf_bytes(&to)) < 0;
}
