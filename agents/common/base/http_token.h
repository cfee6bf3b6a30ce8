/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The tokens of RFC 9110: methods, and the names of fields and parameters. */
#ifndef _XOS_BASE_HTTP_TOKEN_H
#define _XOS_BASE_HTTP_TOKEN_H

#include <stdint.h>
#include <string.h>

static inline bool http_is_token_char(uint8_t c)
{
	return (c >= 'A' && c <= 'Z') || (c > ' ' && c < 127 && !strchr("\"(),/:;<=>?@[\\]{}", c));
}

static inline bool http_is_token(const char *text)
{
	const char *c = text;

	while (http_is_token_char((uint8_t)*c))
		c++;
	return !*c && c != text;
}

#endif
