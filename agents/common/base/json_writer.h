/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A streaming JSON writer for the agents and xosctl. It allocates nothing. */
#ifndef _XOS_BASE_JSON_WRITER_H
#define _XOS_BASE_JSON_WRITER_H

#include <common/base/bytes.h>

/**
 * struct json_writer - the caller sets the first five members and zeroes the others
 * @output: takes the text, and keeps track of its own errors
 * @ctx: its argument
 * @pretty: one indented line for each value
 * @terminal: escape all characters that are not visible, and all but the newline in lower-case hexadecimal
 * @ascii: escape all characters beyond ASCII
 * @depth: open objects and arrays
 * @comma: the innermost one has a value already
 */
struct json_writer {
	void (*output)(void *ctx, struct bytes text);
	void *ctx;
	bool pretty;
	bool terminal;
	bool ascii;
	unsigned int depth;
	bool comma;
};

/* An @output for a FILE. */
void jsonw_to_file(void *file, struct bytes text);

/* In all of these, @key is NULL outside of an object. @bracket is '{' or '['. */
void jsonw_open(struct json_writer *w, const char *key, char bracket);
/* @bracket is '}' or ']'. A newline follows the outermost one. */
void jsonw_close(struct json_writer *w, char bracket);

/* Bytes that are not UTF-8 become U+FFFD. */
void jsonw_text(struct json_writer *w, const char *key, struct bytes text);
void jsonw_string(struct json_writer *w, const char *key, const char *text);
void jsonw_uint(struct json_writer *w, const char *key, uint64_t value);
void jsonw_int(struct json_writer *w, const char *key, int64_t value);
void jsonw_bool(struct json_writer *w, const char *key, bool value);
/* @json is a value that is formatted already. */
void jsonw_literal(struct json_writer *w, const char *key, const char *json);

#endif
