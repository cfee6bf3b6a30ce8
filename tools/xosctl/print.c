// SPDX-License-Identifier: GPL-2.0-or-later
#include "print.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/json_writer.h>
#include <common/base/textfile.h>

#include "failure.h"
#include "progress.h"
#include "stream.h"

struct print_options print_options;

static const char *const color_on[] = {
	[COLOR_NONE] = "",	  [COLOR_GOOD] = "\033[32m", [COLOR_WARN] = "\033[33m",
	[COLOR_BAD] = "\033[31m", [COLOR_KEY] = "\033[36m",
};

static bool muted;

void print_mute(bool on)
{
	muted = on;
}

static bool to_json(enum print_type type)
{
	return !muted && print_options.json && type != PRINT_TEXT;
}

static bool to_text(enum print_type type)
{
	return !muted && !print_options.json && type != PRINT_JSON;
}

static struct json_writer *json(void)
{
	static struct json_writer w = { .output = jsonw_to_file, .terminal = true };

	w.ctx = stdout;
	w.pretty = print_options.pretty;
	return &w;
}

void print_json_error(const char *message, int status, const char *file, unsigned int line)
{
	struct json_writer w = { .output = jsonw_to_file, .ctx = stderr, .terminal = true };

	jsonw_open(&w, NULL, '{');
	jsonw_string(&w, "error", message);
	jsonw_int(&w, "status", status);
	if (line) {
		jsonw_string(&w, "file", file);
		jsonw_uint(&w, "line", line);
	}
	jsonw_close(&w, '}');
}

void print_open_object(const char *key)
{
	progress_clear();
	if (to_json(PRINT_ANY))
		jsonw_open(json(), key, '{');
}

void print_close_object(void)
{
	if (to_json(PRINT_ANY))
		jsonw_close(json(), '}');
}

void print_open_array(const char *key)
{
	if (to_json(PRINT_ANY))
		jsonw_open(json(), key, '[');
}

void print_close_array(void)
{
	if (to_json(PRINT_ANY))
		jsonw_close(json(), ']');
}

void print_nl(void)
{
	if (to_text(PRINT_ANY))
		putchar('\n');
}

void print_break(void)
{
	if (to_text(PRINT_ANY))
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
		jsonw_string(json(), key, value);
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
		jsonw_uint(json(), key, value);
		return;
	}
	snprintf(text, sizeof(text), "%" PRIu64, value);
	print_string(type, key, fmt, text);
}

void print_int(enum print_type type, const char *key, const char *fmt, int64_t value)
{
	char text[24];

	if (to_json(type)) {
		jsonw_int(json(), key, value);
		return;
	}
	snprintf(text, sizeof(text), "%" PRId64, value);
	print_string(type, key, fmt, text);
}

void print_bool(enum print_type type, const char *key, const char *fmt, bool value)
{
	if (to_json(type)) {
		jsonw_bool(json(), key, value);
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

	if (!to_text(PRINT_ANY))
		return;
	va_start(args, fmt);
	vprintf(fmt, args);
	va_end(args);
}
