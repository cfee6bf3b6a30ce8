// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/lang/ratio.h>

#include <common/base/assert.h>
#include <select/lang/compare.h>

/* Bytes of the longest name of a unit. */
#define UNIT_NAME_MAX 6
/* Numerators and denominators stay below this, so that ten times as much does not overflow. */
#define TERM_MAX      ((__int128)1 << 123)

/* @b is positive. */
static __int128 gcd(__int128 a, __int128 b)
{
	for (__int128 rest; (rest = a % b); b = rest < 0 ? -rest : rest)
		a = b;
	return b;
}

static bool make(__int128 num, __int128 den, enum attr_unit unit, struct ratio *out)
{
	__int128 common = gcd(num, den), whole = num / den;

	*out = (struct ratio){ num / common, den / common, unit };
	return whole >= INT64_MIN && whole <= INT64_MAX && out->den < TERM_MAX &&
	       out->num < TERM_MAX && out->num > -TERM_MAX;
}

static bool add(struct ratio a, struct ratio b, enum attr_unit unit, struct ratio *out)
{
	__int128 common = gcd(a.den, b.den), left, right, den;

	return !__builtin_mul_overflow(a.num, b.den / common, &left) &&
	       !__builtin_mul_overflow(b.num, a.den / common, &right) &&
	       !__builtin_add_overflow(left, right, &left) &&
	       !__builtin_mul_overflow(a.den / common, b.den, &den) && make(left, den, unit, out);
}

static bool multiply(struct ratio a, struct ratio b, enum attr_unit unit, struct ratio *out)
{
	__int128 x = gcd(a.num, b.den), y = gcd(b.num, a.den), num, den;

	return !__builtin_mul_overflow(a.num / x, b.num / y, &num) &&
	       !__builtin_mul_overflow(a.den / y, b.den / x, &den) && make(num, den, unit, out);
}

static bool is_digit(struct bytes text, size_t i)
{
	return i < text.len && text.data[i] >= '0' && text.data[i] <= '9';
}

/* Read the name of a unit as one such unit. */
static bool parse_unit(struct bytes name, struct ratio *out)
{
	uint8_t one[1 + UNIT_NAME_MAX] = { '1' };
	struct number n;

	if (name.len > UNIT_NAME_MAX || (name.len && name.data[0] == '.'))
		return false;
	memcpy(one + 1, name.data, name.len);
	return !number_parse(bytes_of(one, 1 + name.len), &n) && make(n.value, 1, n.unit, out);
}

bool ratio_parse(struct bytes text, struct ratio *out)
{
	bool negative = text.len && text.data[0] == '-';
	__int128 num = 0, den = 1;
	size_t i = negative;
	struct ratio unit;

	if (!is_digit(text, i))
		return false;
	for (; is_digit(text, i); i++) {
		num = num * 10 + (text.data[i] - '0');
		if (num > INT64_MAX)
			return false;
	}
	if (is_digit(text, i + 1) && text.data[i] == '.')
		i++;
	for (; is_digit(text, i); i++) {
		if (den < RATIO_SCALE) {
			num = num * 10 + (text.data[i] - '0');
			den *= 10;
		}
	}
	return parse_unit(bytes_of(text.data + i, text.len - i), &unit) &&
	       make(negative ? -num : num, den, ATTR_COUNT, out) &&
	       multiply(*out, unit, unit.unit, out);
}

bool ratio_of(const struct attr *a, struct ratio *out)
{
	uint8_t room[COMPARE_EXPANDED_MAX];

	if (a->type != ATTR_INT)
		return ratio_parse(compare_expand(a->text, room), out);
	return a->unit == ATTR_MILLI ? make(a->num, 1000, ATTR_COUNT, out) :
				       make(a->num, 1, a->unit, out);
}

bool ratio_apply(uint8_t sign, struct ratio a, struct ratio b, struct ratio *out)
{
	enum attr_unit unit = a.unit == ATTR_COUNT ? b.unit : a.unit;
	bool bare = a.unit == ATTR_COUNT || b.unit == ATTR_COUNT, same = a.unit == b.unit;

	if (sign == '+' || sign == '-') {
		b.num = sign == '-' ? -b.num : b.num;
		return (bare || same) && add(a, b, unit, out);
	}
	if (sign == '*')
		return bare && multiply(a, b, unit, out);
	xassert(sign == '/');
	if (!b.num || (b.unit != ATTR_COUNT && !same))
		return false;
	b = (struct ratio){ .num = b.num < 0 ? -b.den : b.den, .den = b.num < 0 ? -b.num : b.num };
	return multiply(a, b, same ? ATTR_COUNT : a.unit, out);
}

__int128 ratio_scaled(const struct ratio *r)
{
	__int128 scaled = r->num / r->den, rest = r->num % r->den;

	for (int64_t scale = 1; scale < RATIO_SCALE; scale *= 10) {
		scaled = scaled * 10 + rest * 10 / r->den;
		rest = rest * 10 % r->den;
	}
	return scaled;
}
