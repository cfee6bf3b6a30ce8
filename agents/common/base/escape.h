/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Bytes as text: visible characters stand for themselves, the others are written \xHH. */
#ifndef _XOS_BASE_ESCAPE_H
#define _XOS_BASE_ESCAPE_H

#include <common/base/buf.h>
#include <common/base/bytes.h>

/**
 * enum escape_flags - changes to what escape_text() escapes
 * @ESCAPE_BACKSLASH: also a backslash, as \\, so that escape_undo() gives the same bytes
 * @ESCAPE_BACKSLASH_HEX: with that, as \x5c
 * @ESCAPE_BLANK: also a blank
 * @ESCAPE_NON_ASCII: also valid UTF-8
 * @ESCAPE_KEEP_LAYOUT: not a tab, a newline, or a carriage return before a newline
 */
enum escape_flags : unsigned int {
	ESCAPE_BACKSLASH = 1 << 0,
	ESCAPE_BLANK = 1 << 1,
	ESCAPE_NON_ASCII = 1 << 2,
	ESCAPE_KEEP_LAYOUT = 1 << 3,
	ESCAPE_BACKSLASH_HEX = 1 << 4,
};

/* JSON has \\ too, but not \x5c. Only with that can nobody take its escaped form for the JSON itself. */
bool escape_resembles_json(struct bytes s);

/* False for control characters, and for those that hide or reorder text. */
bool escape_is_visible(uint32_t code);

/**
 * escape_text() - append the text of some bytes
 * @s: bytes
 * @flags: enum escape_flags; with 0, only invalid UTF-8 and what is not visible are escaped
 * @out: where to; at most four times as long
 *
 * Return: 0, or -EMSGSIZE when it does not fit; @out is as before then.
 */
int escape_text(struct bytes s, unsigned int flags, struct buf *out);

/* The same as one word of ASCII, which is the form that files and stored rules have. */
int escape_put(struct bytes s, struct buf *out);

/**
 * escape_undo() - the bytes of a text
 * @text: text; blanks in it stand for themselves
 * @len: its length
 * @out: where to, at least @len bytes; may be @text
 *
 * Return: how many bytes, -EINVAL for a backslash that starts neither \\ nor \xHH.
 */
int escape_undo(const char *text, size_t len, uint8_t *out);

#endif
