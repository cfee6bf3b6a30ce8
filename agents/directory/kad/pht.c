// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Codes are shortened from the encoding of values in index.c, so that both backends agree on what
 * a range contains. The first digit is the kind of value. A number follows as exponent and
 * mantissa, which keeps the trie shallow at any magnitude. A string follows as its first four
 * bytes and a hash, which keeps apart the values that share a prefix.
 */
#include <directory/kad/pht.h>

#include <common/base/be.h>
#include <common/base/siphash.h>

enum { KIND_NEGATIVE, KIND_POSITIVE, KIND_TEXT, KIND_OTHER };

#define KIND_SHIFT (64 - PHT_DIGIT_BITS)
#define REST_MASK  ((1ULL << KIND_SHIFT) - 1)
#define TEXT_BYTES 4
#define HASH_MASK  (REST_MASK >> 8 * TEXT_BYTES)
#define NUMBER_LEN 10

static uint64_t kind(uint64_t k)
{
	return k << KIND_SHIFT;
}

uint64_t pht_root(const struct dir_space *s, uint32_t index)
{
	const uint64_t key[2] = { dir_space_hash(bytes_str(s->name)), 0 };

	return siphash(key, s->index[index], strlen(s->index[index]));
}

static uint64_t leading(uint64_t word, uint32_t digits)
{
	return digits ? word & ~0ULL << (64 - digits * PHT_DIGIT_BITS) : 0;
}

static struct pht_key prefix_of(struct pht_key key, uint32_t depth)
{
	if (depth <= PHT_CODE_DEPTH)
		return (struct pht_key){ leading(key.code, depth), 0 };
	return (struct pht_key){ leading(key.code, PHT_CODE_DEPTH),
				 leading(key.id, depth - PHT_CODE_DEPTH) };
}

uint64_t pht_bucket(uint64_t root, struct pht_key key, uint32_t depth)
{
	const uint64_t seed[2] = { root, depth };
	uint8_t bytes[16];

	key = prefix_of(key, depth);
	be64_store(bytes, key.code);
	be64_store(bytes + 8, key.id);
	return depth ? siphash(seed, bytes, sizeof(bytes)) : root;
}

void pht_place(uint64_t bucket, struct trie_key *out)
{
	*out = (struct trie_key){ .w = { bucket, 0 } };
}

static uint32_t shift_of(uint32_t depth)
{
	return KIND_SHIFT - depth % PHT_CODE_DEPTH * PHT_DIGIT_BITS;
}

uint32_t pht_digit(struct pht_key key, uint32_t depth)
{
	return (uint32_t)((depth < PHT_CODE_DEPTH ? key.code : key.id) >> shift_of(depth)) %
	       PHT_FANOUT;
}

struct pht_key pht_child(struct pht_key key, uint32_t depth, uint32_t digit)
{
	key = prefix_of(key, depth);
	*(depth < PHT_CODE_DEPTH ? &key.code : &key.id) |= (uint64_t)digit << shift_of(depth);
	return key;
}

/* Six bits of length, then the bits after the leading one. */
static uint64_t magnitude_code(uint64_t thousandths)
{
	uint32_t zeroes = thousandths ? (uint32_t)__builtin_clzll(thousandths) : 64;

	if (!zeroes)
		return REST_MASK;
	if (!thousandths)
		return 0;
	return (uint64_t)(64 - zeroes) << (KIND_SHIFT - 6) |
	       thousandths << zeroes << 1 >> (PHT_DIGIT_BITS + 6);
}

static uint64_t number_code(const uint8_t *bytes)
{
	int64_t whole = (int64_t)(be64_load(bytes) ^ 1ULL << 63), n;
	uint16_t rest = be16_load(bytes + 8);

	if (__builtin_mul_overflow(whole, 1000, &n) ||
	    __builtin_add_overflow(n, rest < 1000 ? rest : 999, &n))
		n = whole < 0 ? INT64_MIN : INT64_MAX;
	if (n < 0)
		return kind(KIND_NEGATIVE) | (REST_MASK - magnitude_code(-(uint64_t)n));
	return kind(KIND_POSITIVE) | magnitude_code((uint64_t)n);
}

/* @text ends at its first zero byte. */
static uint64_t text_code(struct bytes text)
{
	static const uint64_t key[2];
	const uint8_t *end = text.len ? memchr(text.data, 0, text.len) : NULL;
	uint64_t first = 0;

	text.len = end ? (size_t)(end - text.data) : text.len;
	for (size_t i = 0; i < TEXT_BYTES; i++)
		first = first << 8 | (i < text.len ? text.data[i] : 0);
	return kind(KIND_TEXT) | first << (KIND_SHIFT - 8 * TEXT_BYTES) |
	       (siphash(key, text.data, text.len) & HASH_MASK);
}

/* What follows the byte with the kind of value in a key of an index. */
static struct bytes value_of(const struct dir_space *s, uint32_t index, const uint8_t *key,
			     size_t len)
{
	size_t skip = dir_index_value_at(s, index) + 1u;

	return bytes_of(key + skip, len - skip);
}

bool pht_code(const struct dir_space *s, uint32_t index, const struct wire_dir_record *m,
	      const struct attr_set *set, uint64_t *out)
{
	uint8_t key[RING_DIR_KEY_MAX];
	uint16_t len = dir_index_place(s, index, m, set, key);
	struct bytes value;

	if (!len)
		return false;
	value = value_of(s, index, key, len);
	switch (key[dir_index_value_at(s, index)] - 1) {
	case DIR_RANGE_NUMBER:
		*out = number_code(value.data);
		break;
	case DIR_RANGE_TEXT:
		*out = text_code(value);
		break;
	default:
		*out = kind(KIND_OTHER);
	}
	return true;
}

/* The codes of range @i of a plan, ends included; false if it is empty. */
static bool codes_of(const struct dir_space *s, const struct query *q, const struct dir_plan *p,
		     uint32_t i, uint64_t out[2])
{
	const struct dir_term *term = &p->term[i / DIR_RANGE_KINDS];
	struct bytes from, to;
	struct dir_range r;

	if (!dir_plan_range(s, q, p, i, &r))
		return false;
	from = value_of(s, term->index, r.from, r.from_len);
	to = value_of(s, term->index, r.to, r.to_len);
	if (i % DIR_RANGE_KINDS == DIR_RANGE_NUMBER) {
		out[0] = from.len == NUMBER_LEN ? number_code(from.data) : kind(KIND_NEGATIVE);
		out[1] = to.len == NUMBER_LEN ? number_code(to.data) : kind(KIND_TEXT) - 1;
	} else if (i % DIR_RANGE_KINDS == DIR_RANGE_OTHER) {
		out[0] = out[1] = kind(KIND_OTHER);
	} else if (term->low == term->high && memchr(to.data, 0, to.len)) {
		/* The range has one whole string. */
		out[0] = out[1] = text_code(to);
	} else {
		out[0] = text_code(from) & ~HASH_MASK;
		out[1] = to.len ? text_code(to) | HASH_MASK : kind(KIND_OTHER) - 1;
	}
	return true;
}

static bool has_codes(struct pht_key prefix, uint32_t depth, uint64_t low, uint64_t high)
{
	uint64_t mask = leading(~0ULL, depth < PHT_CODE_DEPTH ? depth : PHT_CODE_DEPTH);

	return low <= (prefix.code | ~mask) && high >= (prefix.code & mask);
}

bool pht_overlaps(const struct dir_space *s, const struct query *q, const struct dir_plan *p,
		  uint32_t index, struct pht_key prefix, uint32_t depth)
{
	uint64_t codes[2];

	for (uint32_t i = 0; i < p->n * DIR_RANGE_KINDS; i++) {
		if (p->term[i / DIR_RANGE_KINDS].index == index && codes_of(s, q, p, i, codes) &&
		    has_codes(prefix, depth, codes[0], codes[1]))
			return true;
	}
	return false;
}

/* The lowest code of the first value in a sort key if @fill is 0, the highest if it is all ones. */
static uint64_t sort_code(struct bytes key, bool descending, uint64_t fill)
{
	uint8_t value[1 + NUMBER_LEN] = { 0 };

	if (!key.len)
		return fill;
	for (size_t i = 0; i < key.len && i < sizeof(value); i++)
		value[i] = descending ? ~key.data[i] : key.data[i];
	if (value[0] == ATTR_INT)
		return number_code(value + 1);
	if (value[0] == ATTR_STRING)
		return (text_code(bytes_of(value + 1, TEXT_BYTES)) & ~HASH_MASK) |
		       (fill & HASH_MASK);
	return value[0] ? kind(KIND_OTHER) : 0;
}

bool pht_in_page(struct bytes first, struct bytes last, bool descending, struct pht_key prefix,
		 uint32_t depth)
{
	/* Codes do not have the order of versions, booleans, and strings such as v3.9 or -0.12345. */
	return has_codes(prefix, depth, kind(KIND_OTHER), kind(KIND_OTHER)) ||
	       has_codes(prefix, depth, text_code(bytes_str("-")), text_code(bytes_str(":"))) ||
	       has_codes(prefix, depth, text_code(bytes_str("v/")), text_code(bytes_str("v:"))) ||
	       has_codes(prefix, depth, sort_code(descending ? last : first, descending, 0),
			 sort_code(descending ? first : last, descending, ~0ULL));
}
