// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/json_writer.h>

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/base/escape.h>
#include <common/base/textfile.h>

#define DEL 0x7f

void jsonw_to_file(void *file, struct bytes text)
{
	fwrite(text.data, 1, text.len, file);
}

static void put(struct json_writer *w, const char *text)
{
	w->output(w->ctx, bytes_str(text));
}

/* Return: the length of the longest prefix that needs no escape. */
static size_t plain_prefix(const struct json_writer *w, struct bytes s)
{
	size_t at = 0, n = 1;

	while (n && at < s.len) {
		uint32_t c = s.data[at];

		if (c > DEL)
			n = w->ascii ? 0 : utf8_next(bytes_of(s.data + at, s.len - at), &c);
		else
			n = c >= ' ' && c != '"' && c != '\\';
		if (w->terminal && !escape_is_visible(c))
			n = 0;
		at += n;
	}
	return at;
}

static void put_code_unit(struct json_writer *w, uint16_t unit)
{
	char text[8];

	snprintf(text, sizeof(text), w->terminal ? "\\u%04x" : "\\u%04X", unit);
	put(w, text);
}

/* Escape the first character of @s. Return: its length. */
static size_t put_escape(struct json_writer *w, struct bytes s)
{
	const char *named = w->terminal ? "\"\\\n" : "\"\\\n\b\f\r\t", *names = "\"\\nbfrt";
	const char *found = *s.data ? strchr(named, *s.data) : NULL;
	uint32_t c;
	size_t n = utf8_next(s, &c);

	if (found) {
		put(w, (char[]){ '\\', names[found - named], 0 });
	} else if (n && c > UINT16_MAX) {
		put_code_unit(w, (uint16_t)(0xd800 + ((c - 0x10000) >> 10)));
		put_code_unit(w, (uint16_t)(0xdc00 + (c & 0x3ff)));
	} else {
		put_code_unit(w, n ? (uint16_t)c : 0xfffd);
	}
	return n ?: 1;
}

static void put_quoted(struct json_writer *w, struct bytes s)
{
	put(w, "\"");
	while (s.len) {
		size_t n = plain_prefix(w, s);

		if (n)
			w->output(w->ctx, bytes_of(s.data, n));
		else
			n = put_escape(w, s);
		s = bytes_of(s.data + n, s.len - n);
	}
	put(w, "\"");
}

static void indent(struct json_writer *w)
{
	if (!w->pretty)
		return;
	put(w, "\n");
	for (unsigned int i = 0; i < w->depth; i++)
		put(w, "    ");
}

static void value_begin(struct json_writer *w, const char *key)
{
	if (w->comma)
		put(w, ",");
	if (w->depth)
		indent(w);
	w->comma = true;
	if (!key)
		return;
	put_quoted(w, bytes_str(key));
	put(w, w->pretty ? ": " : ":");
}

void jsonw_open(struct json_writer *w, const char *key, char bracket)
{
	value_begin(w, key);
	w->output(w->ctx, bytes_of(&bracket, 1));
	w->depth++;
	w->comma = false;
}

void jsonw_close(struct json_writer *w, char bracket)
{
	xassert(w->depth > 0);
	w->depth--;
	if (w->comma)
		indent(w);
	w->output(w->ctx, bytes_of(&bracket, 1));
	w->comma = w->depth;
	if (!w->depth)
		put(w, "\n");
}

void jsonw_text(struct json_writer *w, const char *key, struct bytes text)
{
	value_begin(w, key);
	put_quoted(w, text);
}

void jsonw_string(struct json_writer *w, const char *key, const char *text)
{
	jsonw_text(w, key, bytes_str(text));
}

void jsonw_literal(struct json_writer *w, const char *key, const char *json)
{
	value_begin(w, key);
	put(w, json);
}

void jsonw_uint(struct json_writer *w, const char *key, uint64_t value)
{
	char text[24];

	snprintf(text, sizeof(text), "%" PRIu64, value);
	jsonw_literal(w, key, text);
}

void jsonw_int(struct json_writer *w, const char *key, int64_t value)
{
	char text[24];

	snprintf(text, sizeof(text), "%" PRId64, value);
	jsonw_literal(w, key, text);
}

void jsonw_bool(struct json_writer *w, const char *key, bool value)
{
	jsonw_literal(w, key, value ? "true" : "false");
}
