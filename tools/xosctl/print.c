// SPDX-License-Identifier: GPL-2.0-or-later
#include "print.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/textfile.h>

#include "progress.h"
#include "stream.h"

#define DEPTH_MAX 16

struct print_options print_options;

static struct {
	int depth;
	bool has_members[DEPTH_MAX];
} json;

static const char *const color_on[] = {
	[COLOR_NONE] = "",	  [COLOR_GOOD] = "\033[32m", [COLOR_WARN] = "\033[33m",
	[COLOR_BAD] = "\033[31m", [COLOR_KEY] = "\033[36m",
};

static bool to_json(enum print_type type)
{
	return print_options.json && type != PRINT_TEXT;
}

static bool to_text(enum print_type type)
{
	return !print_options.json && type != PRINT_JSON;
}

static void json_indent(void)
{
	if (!print_options.pretty)
		return;
	putchar('\n');
	for (int i = 0; i < json.depth; i++)
		fputs("    ", stdout);
}

static void json_text(FILE *to, const char *text)
{
	struct bytes s = bytes_str(text);
	uint32_t c;
	size_t n;

	fputc('"', to);
	for (; s.len; s = bytes_of(s.data + n, s.len - n)) {
		n = utf8_next(s, &c);
		if (!n)
			fputs("\\ufffd", to);
		else if (c == '"' || c == '\\')
			fprintf(to, "\\%c", (char)c);
		else if (c == '\n')
			fputs("\\n", to);
		else if (c < 0x20 || c == 0x7f)
			fprintf(to, "\\u%04x", c);
		else
			fwrite(s.data, 1, n, to);
		n += !n;
	}
	fputc('"', to);
}

void print_json_error(const char *message, int status, const char *file, unsigned int line)
{
	fputs("{\"error\":", stderr);
	json_text(stderr, message);
	fprintf(stderr, ",\"status\":%d", status);
	if (line) {
		fputs(",\"file\":", stderr);
		json_text(stderr, file);
		fprintf(stderr, ",\"line\":%u", line);
	}
	fputs("}\n", stderr);
}

static void json_key(const char *key)
{
	if (json.has_members[json.depth])
		putchar(',');
	if (json.depth)
		json_indent();
	json.has_members[json.depth] = true;
	if (!key)
		return;
	json_text(stdout, key);
	fputs(print_options.pretty ? ": " : ":", stdout);
}

static void json_open(const char *key, char bracket)
{
	json_key(key);
	putchar(bracket);
	if (json.depth + 1 >= DEPTH_MAX)
		abort();
	json.has_members[++json.depth] = false;
}

static void json_close(char bracket)
{
	bool had = json.has_members[json.depth--];

	if (had)
		json_indent();
	putchar(bracket);
	if (!json.depth) {
		putchar('\n');
		json.has_members[0] = false;
	}
}

void print_open_object(const char *key)
{
	progress_clear();
	if (print_options.json)
		json_open(key, '{');
}

void print_close_object(void)
{
	if (print_options.json)
		json_close('}');
}

void print_open_array(const char *key)
{
	if (print_options.json)
		json_open(key, '[');
}

void print_close_array(void)
{
	if (print_options.json)
		json_close(']');
}

void print_nl(void)
{
	if (!print_options.json)
		putchar('\n');
}

void print_break(void)
{
	if (!print_options.json)
		fputs(print_options.oneline ? "\\" : "\n    ", stdout);
}

void print_flush_line(void)
{
	int status = stream_flush_stdout();

	if (status)
		exit(status);
}

void print_color_string(enum print_type type, enum print_color color, const char *key,
			const char *fmt, const char *value)
{
	if (to_json(type)) {
		json_key(key);
		json_text(stdout, value);
	} else if (to_text(type) && fmt) {
		bool on = print_options.color && color != COLOR_NONE;

		if (on)
			fputs(color_on[color], stdout);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
		printf(fmt, value);
#pragma GCC diagnostic pop
		if (on)
			fputs("\033[0m", stdout);
	}
}

void print_string(enum print_type type, const char *key, const char *fmt, const char *value)
{
	print_color_string(type, COLOR_NONE, key, fmt, value);
}

void print_uint(enum print_type type, const char *key, const char *fmt, uint64_t value)
{
	char text[24];

	if (to_json(type)) {
		json_key(key);
		printf("%" PRIu64, value);
		return;
	}
	snprintf(text, sizeof(text), "%" PRIu64, value);
	print_string(type, key, fmt, text);
}

void print_int(enum print_type type, const char *key, const char *fmt, int64_t value)
{
	char text[24];

	if (to_json(type)) {
		json_key(key);
		printf("%" PRId64, value);
		return;
	}
	snprintf(text, sizeof(text), "%" PRId64, value);
	print_string(type, key, fmt, text);
}

void print_bool(enum print_type type, const char *key, const char *fmt, bool value)
{
	if (to_json(type)) {
		json_key(key);
		fputs(value ? "true" : "false", stdout);
		return;
	}
	print_string(type, key, fmt, value ? "yes" : "no");
}

void print_id(enum print_type type, const char *key, const char *fmt, const struct xos_id *id)
{
	char text[2 * XOS_ID_LEN + 1];

	for (int i = 0; i < XOS_ID_LEN; i++)
		snprintf(text + 2 * i, 3, "%02x", id->b[i]);
	/* In text eight digits tell nodes apart; JSON and -d have all. */
	if (!print_options.json && !print_options.details)
		text[8] = 0;
	print_string(type, key, fmt, text);
}

void print_addr(enum print_type type, const char *key, const char *fmt, const struct xos_addr *addr)
{
	char text[XOS_ADDR_STR_MAX];

	print_string(type, key, fmt, xos_addr_format(addr, text));
}

/* Controls, invisible characters and those that reorder text could disguise a key. */
static bool is_visible(uint32_t c)
{
	return c > 0xa0 && c != 0xad && c != 0x61c && !(c >= 0x200b && c <= 0x200f) &&
	       !(c >= 0x2028 && c <= 0x202e) && !(c >= 0x2060 && c <= 0x206f) && c != 0xfeff;
}

void print_bytes(enum print_type type, const char *key, const char *fmt, struct bytes value)
{
	char *text = malloc(4 * value.len + 1), *p = text;
	bool utf8 = print_options.utf8 && !print_options.json;

	if (!text)
		abort();
	for (size_t i = 0; i < value.len; i++) {
		uint32_t c = value.data[i], code = 0;
		size_t n = utf8 ? utf8_next(bytes_of(value.data + i, value.len - i), &code) : 0;

		if (n && is_visible(code)) {
			p = mempcpy(p, value.data + i, n);
			i += n - 1;
		} else if (c >= 0x20 && c < 0x7f && c != '\\') {
			*p++ = (char)c;
		} else {
			p += sprintf(p, "\\x%02x", c);
		}
	}
	*p = 0;
	print_string(type, key, fmt, text);
	free(text);
}

void print_text(const char *fmt, ...)
{
	va_list args;

	if (print_options.json)
		return;
	va_start(args, fmt);
	vprintf(fmt, args);
	va_end(args);
}
