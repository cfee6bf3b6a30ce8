/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Text files as editors save them: byte order marks, UTF-16, CRLF and CR line endings. */
#ifndef _XOS_BASE_TEXTFILE_H
#define _XOS_BASE_TEXTFILE_H

#include <stdbool.h>

#include <common/base/bytes.h>

/* Size of the buffer that textfile_decode() needs for @len bytes. */
#define TEXTFILE_SIZE(len) ((len) + (len) / 2 + 1)

/**
 * textfile_is_utf16() - detect UTF-16, with or without a byte order mark
 * @start: the beginning of a file
 *
 * Return: whether the file is UTF-16.
 */
bool textfile_is_utf16(struct bytes start);

/**
 * textfile_decode() - convert a file to a string with LF line endings
 * @in: the contents
 * @out: buffer of TEXTFILE_SIZE(@in.len) bytes
 * @line: set to the number of the offending line on failure
 *
 * UTF-16 becomes UTF-8; other encodings pass unchanged. Byte order marks at the start of a line
 * and a final Ctrl-Z are dropped. A CR without an LF ends a line only in a file that has no LF.
 *
 * Return: NULL, or why the file is not text.
 */
const char *textfile_decode(struct bytes in, char *out, unsigned int *line);

/**
 * utf8_next() - decode the first character
 * @s: text
 * @code: set to the code point
 *
 * Return: its length in bytes, or 0 if @s does not start with valid UTF-8.
 */
size_t utf8_next(struct bytes s, uint32_t *code);

bool utf8_valid(struct bytes s);

#endif
