// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/lang/compare.h>

#include <stdcountof.h>

#include <common/base/assert.h>

static size_t skip_digits(struct bytes t, size_t i)
{
	while (i < t.len && t.data[i] >= '0' && t.data[i] <= '9')
		i++;
	return i;
}

size_t compare_point(struct bytes text)
{
	size_t i = 0;

	while (i < text.len && text.data[i] != '.')
		i++;
	return i;
}

static bool has_point(struct bytes text)
{
	return compare_point(text) < text.len;
}

static bool is_negative(struct bytes t)
{
	return t.len && t.data[0] == '-';
}

bool compare_is_decimal(struct bytes text)
{
	size_t start = is_negative(text), i = skip_digits(text, start);

	if (i == start || i == text.len)
		return i > start;
	return text.data[i] == '.' && i + 1 < text.len && skip_digits(text, i + 1) == text.len;
}

/* The digit with weight 10 to the @power; 0 outside the text. */
static int digit_at(struct bytes t, ptrdiff_t power)
{
	ptrdiff_t point = (ptrdiff_t)compare_point(t);
	ptrdiff_t i = power >= 0 ? point - 1 - power : point - power;

	return i < is_negative(t) || i >= (ptrdiff_t)t.len ? 0 : t.data[i] - '0';
}

struct bytes compare_expand(struct bytes text, uint8_t out[COMPARE_EXPANDED_MAX])
{
	constexpr size_t TEXT_MAX = 32;
	constexpr ptrdiff_t EXPONENT_MAX = 324;
	static_assert(COMPARE_EXPANDED_MAX >= EXPONENT_MAX + TEXT_MAX + 2);
	const uint8_t *e = text.len <= TEXT_MAX && text.len ? memchr(text.data, 'e', text.len) :
							      nullptr;
	struct bytes mantissa = bytes_of(text.data, e ? (size_t)(e - text.data) : 0);
	size_t at = mantissa.len + 2, len = 0;
	ptrdiff_t exponent = 0, whole = (ptrdiff_t)compare_point(mantissa);

	if (!e || !compare_is_decimal(mantissa) || text.len <= at || text.len > at + 3 ||
	    skip_digits(text, at) != text.len || (e[1] != '-' && e[1] != '+'))
		return text;
	while (at < text.len)
		exponent = exponent * 10 + (text.data[at++] - '0');
	if (exponent > EXPONENT_MAX)
		return text;
	exponent = e[1] == '-' ? -exponent : exponent;
	if (is_negative(text))
		out[len++] = '-';
	for (ptrdiff_t power = whole + exponent > 0 ? whole + exponent : 0;
	     power >= 0 || power > exponent - (ptrdiff_t)mantissa.len; power--) {
		if (power == -1)
			out[len++] = '.';
		out[len++] = (uint8_t)('0' + digit_at(mantissa, power - exponent));
	}
	return bytes_of(out, len);
}

/* Do digits, a point and a digit begin at @start? */
static bool is_dotted(struct bytes t, size_t start)
{
	size_t i = skip_digits(t, start);

	return i > start && i < t.len && t.data[i] == '.' && skip_digits(t, i + 1) > i + 1;
}

bool compare_has_v(struct bytes text)
{
	return text.len > 1 && text.data[0] == 'v' &&
	       (skip_digits(text, 1) == text.len || is_dotted(text, 1));
}

bool compare_is_version(struct bytes text)
{
	return (text.len && skip_digits(text, 0) == text.len) || is_dotted(text, 0) ||
	       compare_has_v(text);
}

bool compare_is_quantity(struct bytes name)
{
	static const char *const words[] = {
		"amount", "cost",      "lat",	      "latency", "latitude", "load",
		"lon",	  "longitude", "price",	      "rate",	 "rating",   "ratio",
		"score",  "speed",     "temperature", "weight",
	};
	size_t end = name.len, start;

	while (end && name.data[end - 1] >= '0' && name.data[end - 1] <= '9')
		end--;
	for (start = end; start && name.data[start - 1] >= 'a' && name.data[start - 1] <= 'z';)
		start--;
	for (size_t i = 0; start < end && i < countof(words); i++) {
		if (bytes_eq(bytes_of(name.data + start, end - start), bytes_str(words[i])))
			return true;
	}
	return false;
}

bool compare_is_ambiguous(struct bytes name, struct bytes text)
{
	size_t point = compare_point(text), digits = text.len - point - 1;

	return digits && digits <= NUMBER_FRACTION_MAX &&
	       (digits == 1 || text.data[point + 1] != '0') && text.data[0] >= '1' &&
	       compare_is_decimal(text) && !compare_is_quantity(name);
}

bool compare_ignores_zeros(const struct attr *a)
{
	return a->type == ATTR_STRING && compare_is_decimal(a->text) && has_point(a->text) &&
	       (a->text.len > compare_point(a->text) + 1 + NUMBER_FRACTION_MAX ||
		compare_is_quantity(a->name));
}

struct bytes compare_trim_zeros(struct bytes decimal)
{
	size_t point = compare_point(decimal);

	while (decimal.len > point &&
	       (decimal.len == point + 1 || decimal.data[decimal.len - 1] == '0'))
		decimal.len--;
	return decimal;
}

bool compare_is_plain(struct bytes text)
{
	uint8_t room[COMPARE_EXPANDED_MAX];
	struct number n;

	return !compare_is_decimal(compare_expand(text, room)) && !compare_is_version(text) &&
	       number_parse(text, &n);
}

/* Exact for any number of digits. */
static int decimal_cmp(struct bytes a, struct bytes b)
{
	ptrdiff_t width = (ptrdiff_t)(a.len > b.len ? a.len : b.len);
	int sign_a = is_negative(a) ? -1 : 1, sign_b = is_negative(b) ? -1 : 1;

	for (ptrdiff_t power = width; power >= -width; power--) {
		int difference = sign_a * digit_at(a, power) - sign_b * digit_at(b, power);

		if (difference)
			return difference;
	}
	return 0;
}

struct bytes compare_spelling(const struct attr *a, struct bytes version,
			      uint8_t out[COMPARE_VERSION_MAX])
{
	xassert(version.len <= ATTR_STR_MAX);
	return bytes_has_prefix(a->name, bytes_str("package.")) ? version :
								  version_pad(version, out);
}

int compare_versions(const struct attr *a, struct bytes value)
{
	uint8_t left[COMPARE_VERSION_MAX], right[COMPARE_VERSION_MAX];

	return version_cmp(compare_spelling(a, a->text, left), compare_spelling(a, value, right));
}

static bool units_fit(enum attr_unit unit, const struct query_node *v)
{
	return v->numeric && (v->num.unit == ATTR_COUNT || v->num.unit == unit);
}

/* Compare a text as a decimal or a version; false unless both sides look like one. */
static bool digits_cmp(const struct attr *a, const struct compare_value *v, int *out)
{
	uint8_t room[COMPARE_EXPANDED_MAX];
	struct bytes text = compare_expand(a->text, room);
	bool decimals = compare_is_decimal(text) && compare_is_decimal(v->text);
	bool versions = text.data != room && compare_is_version(text) &&
			compare_is_version(v->text) &&
			compare_has_v(text) == compare_has_v(v->text);

	if (versions && (!decimals || (v->versions && has_point(text) && has_point(v->text))))
		*out = compare_versions(a, v->text);
	else if (decimals)
		*out = decimal_cmp(text, v->text);
	return decimals || versions;
}

static enum compare_result string_cmp(const struct attr *a, const struct compare_value *v, int *out)
{
	struct bytes text = a->text;
	struct number n;

	*out = bytes_cmp(text, v->text);
	if (!v->ordered && !v->node->quoted && compare_is_decimal(v->text) &&
	    compare_ignores_zeros(a))
		*out = bytes_cmp(compare_trim_zeros(text), compare_trim_zeros(v->text));
	/* Quotes select byte order for keys and other strings that only happen to be digits. */
	if (v->ordered && (!v->node->quoted || has_point(text))) {
		bool quantity = !number_parse(text, &n) && n.unit != ATTR_COUNT;

		if (quantity && units_fit(n.unit, v->node)) {
			*out = number_cmp(n.value, &v->node->num);
			return COMPARE_OK;
		}
		if (digits_cmp(a, v, out))
			return COMPARE_OK;
		if (!v->node->quoted && !compare_is_plain(v->text))
			return COMPARE_AS_TEXT;
	}
	return v->node->numeric && !v->node->quoted && compare_is_plain(text) ? COMPARE_AS_TEXT :
										COMPARE_OK;
}

static enum compare_result int_cmp(const struct attr *a, const struct compare_value *v, int *out)
{
	bool untyped = a->text.len != 0, fits = units_fit(a->unit, v->node);
	char digits[48];

	if (untyped && (v->versions || (v->ordered && !v->node->numeric)) && digits_cmp(a, v, out))
		return COMPARE_OK;
	if (fits) {
		*out = a->unit == ATTR_MILLI ? number_cmp_milli(a->num, &v->node->num) :
					       number_cmp(a->num, &v->node->num);
		return COMPARE_OK;
	}
	/* The value has more decimals than a struct number holds. */
	if (compare_is_decimal(v->text) && (a->unit == ATTR_COUNT || a->unit == ATTR_MILLI)) {
		*out = decimal_cmp(bytes_of(digits, attr_format(a, digits, sizeof(digits))),
				   v->text);
		return COMPARE_OK;
	}
	*out = 1;
	return untyped && !v->ordered ? COMPARE_AS_TEXT : COMPARE_UNKNOWN;
}

static enum compare_result bool_cmp(const struct attr *a, const struct compare_value *v, int *out)
{
	int64_t truth;

	if (attr_parse_bool(v->text, &truth)) {
		*out = a->num != truth;
		return v->ordered ? COMPARE_UNKNOWN : COMPARE_OK;
	}
	/* An untyped NO may be a country. */
	*out = bytes_cmp(a->text, v->text);
	return a->text.len && !v->node->numeric ? COMPARE_AS_TEXT : COMPARE_UNKNOWN;
}

enum compare_result compare_attr(const struct attr *a, const struct compare_value *v, int *out)
{
	bool inferred = (a->type == ATTR_INT || a->type == ATTR_BOOL) && a->text.len;

	/* "007", "1m" and "NO" in quotes mean these spellings, not 7, 1 MiB and false. */
	if (inferred && v->node->quoted && !v->ordered) {
		*out = bytes_cmp(a->text, v->text);
		return COMPARE_OK;
	}
	switch (a->type) {
	case ATTR_INT:
		return int_cmp(a, v, out);
	case ATTR_STRING:
		if (v->node->alias && bytes_eq(a->text, query_alias(v->node))) {
			*out = 0;
			return COMPARE_OK;
		}
		return string_cmp(a, v, out);
	case ATTR_VERSION:
		*out = compare_versions(a, v->text);
		return COMPARE_OK;
	case ATTR_BOOL:
		return bool_cmp(a, v, out);
	default:
		return COMPARE_UNKNOWN;
	}
}
