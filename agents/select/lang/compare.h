/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Comparison of an attribute with a value of a query.
 *
 * Two strings are equal only if their bytes are equal, or by compare_ignores_zeros(); routing by
 * hash (space/) and the directory's indexes (directory/index.c) depend on that. Strings that look
 * like numbers or versions are ordered as such, so an index may narrow a range of strings only by
 * a bound for which compare_is_plain() is true.
 */
#ifndef _XOS_SELECT_COMPARE_H
#define _XOS_SELECT_COMPARE_H

#include <select/lang/query.h>
#include <select/lang/version.h>

/* Bytes of a version after compare_spelling(). */
#define COMPARE_VERSION_MAX (ATTR_STR_MAX + VERSION_PAD_MAX)

/**
 * enum compare_result - outcome of a comparison
 * @COMPARE_UNKNOWN: the types or units cannot be compared
 * @COMPARE_AS_TEXT: the types differ, and the spellings were compared
 * @COMPARE_OK: the types agree
 */
enum compare_result { COMPARE_UNKNOWN, COMPARE_AS_TEXT, COMPARE_OK };

/**
 * struct compare_value - the right side of a comparison
 * @node: its node in the query
 * @text: its text
 * @ordered: the test needs an order, not only equality
 * @versions: read untyped values such as 3.10 as versions instead of decimals
 */
struct compare_value {
	const struct query_node *node;
	struct bytes text;
	bool ordered;
	bool versions;
};

/**
 * compare_attr() - compare an attribute with a value
 * @a: attribute
 * @v: value
 * @out: negative, 0 or positive; without @v->ordered only 0 has a meaning
 *
 * Return: whether and how they were compared.
 */
enum compare_result compare_attr(const struct attr *a, const struct compare_value *v, int *out);

/* A version of the attribute @a as it is compared: padded, except that packages follow dpkg. */
struct bytes compare_spelling(const struct attr *a, struct bytes version,
			      uint8_t out[COMPARE_VERSION_MAX]);

/* Compare the text of @a with @value as versions. Return: -1, 0 or 1. */
int compare_versions(const struct attr *a, struct bytes value);

/* Is the text an optional '-', digits, and optionally a point and any number of digits? */
bool compare_is_decimal(struct bytes text);

/* A mantissa, and the zeros of any double before or after it. */
#define COMPARE_EXPANDED_MAX 360

/* Write 2.5e-05, whose exponent has a sign, as a decimal in @out. Other texts stay. */
struct bytes compare_expand(struct bytes text, uint8_t out[COMPARE_EXPANDED_MAX]);

/* Does the text start with 'v' and digits, followed by its end or by a point and a digit? */
bool compare_has_v(struct bytes text);

/* The same, but the 'v' is optional. */
bool compare_is_version(struct bytes text);

/* Does the name of an attribute say that it is a quantity, as "price" and "cpu-load5" do? */
bool compare_is_quantity(struct bytes name);

/*
 * May this untyped value of the attribute @name be a version as well as a decimal? 3.9 and 535.104
 * may; 0.25, 1.05, 47.3769 and all values of a quantity are decimals.
 */
bool compare_is_ambiguous(struct bytes name, struct bytes text);

/*
 * Is this string certainly a decimal, as 12.2400 and a price of 0.50 are? It then equals the
 * unquoted values with the same compare_trim_zeros().
 */
bool compare_ignores_zeros(const struct attr *a);

/* A decimal without the zeros that end its fraction, and without a point that is then last. */
struct bytes compare_trim_zeros(struct bytes decimal);

/* Is every string ordered against this value by its bytes? */
bool compare_is_plain(struct bytes text);

/* Offset of the first '.', or the length of the text if there is none. */
size_t compare_point(struct bytes text);

#endif
