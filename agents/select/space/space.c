// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/space/space.h>

#include <common/base/assert.h>
#include <common/base/siphash.h>
#include <select/lang/compare.h>

/* Of a logarithmic code: bits below the exponent. */
#define LOG_FRACTION_BITS 10
/* Places between two borders. */
#define PIECE		  (65536 / SPACE_PIECES)

static const uint64_t hash_key[2] = { 0x78732d73656c6563ULL, 0x742d737061636500ULL };

void space_take_turns(struct space *s, uint32_t levels)
{
	xassert(levels && levels <= SPACE_CODE_BITS && s->axes * levels <= SPACE_BITS_MAX);
	s->bits = (uint8_t)(s->axes * levels);
	for (uint32_t i = 0; i < s->bits; i++)
		s->turn[i] = (uint8_t)(i % s->axes);
}

static uint32_t levels_that_fit(const struct space *s)
{
	uint32_t levels = SPACE_BITS_MAX / s->axes;

	return levels < SPACE_CODE_BITS ? levels : SPACE_CODE_BITS;
}

bool space_turns_plain(const struct space *s)
{
	for (uint32_t i = 0; i < s->bits; i++) {
		if (s->turn[i] != i % s->axes)
			return false;
	}
	return s->bits % s->axes == 0;
}

void space_init(struct space *s)
{
	uint64_t hash = 0;

	xassert(s->axes && s->axes <= SPACE_AXES_MAX);
	if (!s->bits)
		space_take_turns(s, levels_that_fit(s));
	for (uint32_t k = 0; k < s->axes; k++) {
		const struct space_axis *a = &s->axis[k];
		uint64_t key[2] = { hash, (uint64_t)a->kind | (uint64_t)a->mixed << 8 };

		hash = siphash(key, a->name, strlen(a->name));
		key[0] = hash;
		if (a->cut)
			hash = siphash(key, a->border, sizeof(a->border));
	}
	if (space_turns_plain(s))
		hash ^= s->bits / s->axes;
	else
		hash = siphash((uint64_t[2]){ hash, 0 }, s->turn, s->bits);
	s->id = (uint32_t)s->epoch << 16 | (uint16_t)hash;
}

/* Borders below a code, or up to it. */
static uint32_t borders_to(const struct space_axis *a, uint16_t code, bool with)
{
	uint32_t lo = 0, hi = SPACE_BORDERS;

	while (lo < hi) {
		uint32_t mid = (lo + hi) / 2;

		if (a->border[mid] < code || (with && a->border[mid] == code))
			lo = mid + 1;
		else
			hi = mid;
	}
	return lo;
}

uint16_t space_place(const struct space_axis *a, uint16_t code)
{
	uint32_t below, to, from, end;

	if (!a->cut)
		return code;
	below = borders_to(a, code, false);
	to = borders_to(a, code, true);
	if (to > below)
		return (uint16_t)((below + 1 + to) * PIECE / 2);
	from = below ? a->border[below - 1] : 0;
	end = below < SPACE_BORDERS ? a->border[below] : UINT16_MAX + 1u;
	return (uint16_t)(below * PIECE + (code - from) * PIECE / (end - from));
}

uint16_t space_code_at(const struct space_axis *a, uint16_t place)
{
	uint32_t piece = place / PIECE, from, end;

	if (!a->cut)
		return place;
	from = piece ? a->border[piece - 1] : 0;
	end = piece < SPACE_BORDERS ? a->border[piece] : UINT16_MAX + 1u;
	return (uint16_t)(from + place % PIECE * (end - from) / PIECE);
}

void space_place_boxes(const struct space *s, struct boxes *boxes)
{
	for (uint32_t i = 0; i < boxes->n; i++) {
		struct space_box *b = &boxes->v[i];

		for (uint32_t k = 0; k < s->axes; k++) {
			/* All of an axis is all of it, wherever the first machine lies. */
			b->lo[k] = b->lo[k] ? space_place(&s->axis[k], b->lo[k]) : 0;
			b->hi[k] = b->hi[k] == UINT16_MAX ? UINT16_MAX :
							    space_place(&s->axis[k], b->hi[k]);
		}
	}
}

uint16_t space_code(enum space_kind kind, int64_t value)
{
	uint32_t exponent, fraction;

	if (value <= 0)
		return 1;
	if (kind == SPACE_CODE)
		return value < UINT16_MAX ? (uint16_t)value : UINT16_MAX;
	exponent = 63 - (uint32_t)__builtin_clzll((uint64_t)value);
	fraction = exponent > LOG_FRACTION_BITS ?
			   (uint32_t)((uint64_t)value >> (exponent - LOG_FRACTION_BITS)) :
			   (uint32_t)((uint64_t)value << (LOG_FRACTION_BITS - exponent));
	fraction &= (1u << LOG_FRACTION_BITS) - 1;
	return (uint16_t)(2 + (exponent << LOG_FRACTION_BITS | fraction));
}

uint16_t space_code_name(struct bytes name)
{
	return (uint16_t)(1 + siphash(hash_key, name.data, name.len) % UINT16_MAX);
}

uint16_t space_code_of(const struct space_axis *axis, const struct attr *a)
{
	if (axis->kind == SPACE_NAME && a->type == ATTR_STRING &&
	    !(axis->mixed && compare_ignores_zeros(a)))
		return space_code_name(a->text);
	if (axis->kind != SPACE_NAME && a->type == ATTR_INT &&
	    !(axis->mixed && a->unit == ATTR_MILLI))
		return space_code(axis->kind, a->num);
	return axis->mixed ? SPACE_OTHER : 0;
}

void space_locate(const struct space *s, const struct attr_set *set, struct space_point *out)
{
	struct attr a;

	memset(out, 0, sizeof(*out));
	for (uint32_t k = 0; k < s->axes; k++) {
		if (attr_set_get(set, bytes_str(s->axis[k].name), &a))
			out->c[k] = space_code_of(&s->axis[k], &a);
	}
}

void space_key_end(struct trie_key *key, const struct xos_id *id)
{
	key->w[1] &= ~(uint64_t)UINT32_MAX;
	key->w[1] |= (uint32_t)siphash(hash_key, id->b, sizeof(id->b));
}

void space_key(const struct space *s, const struct space_point *p, const struct xos_id *id,
	       struct trie_key *out)
{
	uint64_t hash = siphash(hash_key, id->b, sizeof(id->b)) * 0x9e3779b97f4a7c15ULL;
	uint16_t place[SPACE_AXES_MAX];

	for (uint32_t k = 0; k < s->axes; k++)
		place[k] = space_place(&s->axis[k], p->c[k]);
	*out = (struct trie_key){ { 0, 0 } };
	for (uint32_t i = 0; i < SPACE_BITS_MAX; i++) {
		uint64_t bit;

		if (i < s->bits) {
			bit = place[s->turn[i]] >> (SPACE_CODE_BITS - 1);
			place[s->turn[i]] <<= 1;
		} else {
			bit = hash >> ((i - s->bits) % 64);
		}
		out->w[i / 64] |= (bit & 1) << (63 - i % 64);
	}
	space_key_end(out, id);
}

void space_region(const struct space *s, const struct trie_key *key, uint32_t bits,
		  struct space_box *out)
{
	uint8_t known[SPACE_AXES_MAX] = { 0 };

	xassert(bits <= TRIE_BITS);
	if (bits > s->bits)
		bits = s->bits;
	memset(out->lo, 0, sizeof(out->lo));
	for (uint32_t i = 0; i < bits; i++) {
		uint32_t k = s->turn[i];

		out->lo[k] |= (uint16_t)(trie_key_bit(key, i) << (SPACE_CODE_BITS - ++known[k]));
	}
	for (uint32_t k = 0; k < s->axes; k++)
		out->hi[k] = (uint16_t)(out->lo[k] | (UINT16_MAX >> known[k]));
}

float space_cover(const struct space *s, const struct space_box *cell, const struct boxes *boxes)
{
	float sum = 0;

	for (uint32_t i = 0; i < boxes->n; i++) {
		const struct space_box *b = &boxes->v[i];
		float share = 1;

		for (uint32_t k = 0; k < s->axes; k++) {
			uint32_t lo = b->lo[k] > cell->lo[k] ? b->lo[k] : cell->lo[k];
			uint32_t hi = b->hi[k] < cell->hi[k] ? b->hi[k] : cell->hi[k];

			if (lo > hi) {
				share = 0;
				break;
			}
			share *= (float)(hi - lo + 1) / (float)(cell->hi[k] - cell->lo[k] + 1u);
		}
		sum += share;
	}
	return sum < 1 ? sum : 1;
}

void space_box_full(struct space_box *box)
{
	memset(box->lo, 0, sizeof(box->lo));
	memset(box->hi, 0xff, sizeof(box->hi));
}

int space_axis_find(const struct space *s, struct bytes name)
{
	for (uint32_t k = 0; k < s->axes; k++) {
		if (bytes_eq(name, bytes_str(s->axis[k].name)))
			return (int)k;
	}
	return -1;
}

void space_default(struct space *s)
{
	static const struct {
		const char *name;
		enum space_kind kind;
	} axes[] = {
		{ "memory", SPACE_LOG }, { "cores", SPACE_LOG },    { "arch", SPACE_NAME },
		{ "os", SPACE_NAME },	 { "rack", SPACE_NAME },    { "dc", SPACE_NAME },
		{ "disk", SPACE_LOG },	 { "machine", SPACE_NAME },
	};

	*s = (struct space){ .axes = sizeof(axes) / sizeof(axes[0]) };
	for (uint32_t k = 0; k < s->axes; k++) {
		memcpy(s->axis[k].name, axes[k].name, strlen(axes[k].name));
		s->axis[k].kind = axes[k].kind;
	}
	space_init(s);
}
