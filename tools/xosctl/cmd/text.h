/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Small things that several commands need. */
#ifndef _XOS_XOSCTL_CMD_TEXT_H
#define _XOS_XOSCTL_CMD_TEXT_H

#include <stdio.h>

#include <common/base/bytes.h>

/**
 * text_of() - a string attribute as a C string
 * @s: attribute
 * @out: where it goes
 * @cap: its size
 *
 * Return: @out.
 */
static inline const char *text_of(struct bytes s, char *out, size_t cap)
{
	snprintf(out, cap, "%.*s", (int)s.len, s.len ? (const char *)s.data : "");
	return out;
}

/**
 * counter_item() - print a ctl-counter; see agent_item_fn
 * @ctx: not used
 * @type: of the message
 * @msg: message
 *
 * Return: 0 or -EPROTO.
 */
int counter_item(void *ctx, uint16_t type, struct bytes msg);

/**
 * text_unescape() - read \\xHH and \\\\ as print_bytes() writes them
 * @s: text; changed in place
 * @out: the bytes, in @s
 *
 * Return: 0, or -EINVAL for a backslash that starts neither.
 */
int text_unescape(char *s, struct bytes *out);

/* The same for a word that a user typed; a value may be JSON. Return: NULL, or what is wrong with it. */
const char *text_unescape_word(char *s, bool is_value, struct bytes *out);

/* The same for a key or a name. Return: EXIT_OK, or EXIT_SYNTAX after an error that names @what. */
int text_parse(const char *what, char *s, struct bytes *out);

constexpr size_t TEXT_VALUE_MAX = 16UL * 1024 * 1024;

struct args;

/* The next word, or with '-' all of standard input. Return: EXIT_OK, or EXIT_SYNTAX after an error that names @what. */
int text_take_value(struct args *args, const char *what, size_t max, struct bytes *out);

#endif
