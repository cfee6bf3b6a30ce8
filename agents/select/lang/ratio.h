/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Exact arithmetic on fractions with a unit. */
#ifndef _XOS_SELECT_RATIO_H
#define _XOS_SELECT_RATIO_H

#include <select/lang/attr.h>

/* Numbers are read, compared and sorted with 18 decimals. */
#define RATIO_SCALE 1000000000000000000

/**
 * struct ratio - a fraction in lowest terms, whose whole part fits into 64 bits
 * @num: numerator
 * @den: denominator, positive
 * @unit: never ATTR_MILLI
 */
struct ratio {
	__int128 num;
	__int128 den;
	enum attr_unit unit;
};

/* Like number_parse(), but with any number of decimals. False if it is no number, or too large. */
bool ratio_parse(struct bytes text, struct ratio *out);

/* The number that an attribute has or spells; false if there is none. */
bool ratio_of(const struct attr *a, struct ratio *out);

/* @sign is one of + - * /. False if the units do not fit, on overflow, and for a divisor of 0. */
bool ratio_apply(uint8_t sign, struct ratio a, struct ratio b, struct ratio *out);

/* The number times RATIO_SCALE, rounded towards zero. */
__int128 ratio_scaled(const struct ratio *r);

#endif
