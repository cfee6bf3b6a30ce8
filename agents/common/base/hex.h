/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_BASE_HEX_H
#define _XOS_BASE_HEX_H

#include <stddef.h>
#include <stdint.h>

/**
 * hex_digit() - value of a hexadecimal digit
 * @c: character, upper or lower case
 *
 * Return: 0 to 15, -1 when it is none.
 */
static inline int hex_digit(int c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	c |= 0x20;
	return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

/* Write 2 * @len digits and a terminator. Return: @out. */
static inline char *hex_format(const uint8_t *data, size_t len, char *out)
{
	for (size_t i = 0; i < 2 * len; i++)
		out[i] = "0123456789abcdef"[i % 2 ? data[i / 2] & 15 : data[i / 2] >> 4];
	out[2 * len] = 0;
	return out;
}

#endif
