// SPDX-License-Identifier: GPL-2.0-or-later
#include "print.h"

#include <inttypes.h>
#include <nettle/base64.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/escape.h>
#include <common/base/json_writer.h>
#include <common/base/textfile.h>

#include "failure.h"
#include "print_json.h"
#include "progress.h"
#include "stream.h"
#include "terminal.h"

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
	w.ascii = print_options.ascii;
	return &w;
}

struct json_writer *print_json(void)
{
	return to_json(PRINT_ANY) ? json() : NULL;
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

static char *text_alloc(size_t len)
{
	char *text = calloc(1, len + 1);

	if (!text)
		abort();
	return text;
}

static void print_escaped(const char *fmt, struct bytes value, unsigned int flags)
{
	char *text = text_alloc(4 * value.len);
	struct buf b = buf_of(text, 4 * value.len);

	escape_text(value, flags | (print_options.ascii ? ESCAPE_NON_ASCII : 0), &b);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
	printf(fmt, text);
#pragma GCC diagnostic pop
	free(text);
}

void print_color_string(enum print_type type, enum print_color color, const char *key,
			const char *fmt, const char *value)
{
	if (to_json(type)) {
		jsonw_string(json(), key, value);
	} else if (to_text(type) && fmt) {
		bool on = print_options.color && color != COLOR_NONE;

		if (on)
			terminal_control(stdout, color_on[color]);
		print_escaped(fmt, bytes_str(value), 0);
		if (on)
			terminal_control(stdout, "\033[0m");
	}
}

void print_string(enum print_type type, const char *key, const char *fmt, const char *value)
{
	print_color_string(type, COLOR_NONE, key, fmt, value);
}

void print_opaque(enum print_type type, const char *key, const char *fmt, uint64_t value)
{
	char text[24];

	snprintf(text, sizeof(text), "%" PRIu64, value);
	print_string(type, key, fmt, text);
}

void print_uint(enum print_type type, const char *key, const char *fmt, uint64_t value)
{
	if (to_json(type))
		status_json_number(json(), key, value);
	else
		print_opaque(type, key, fmt, value);
}

void print_int(enum print_type type, const char *key, const char *fmt, int64_t value)
{
	char text[24];

	if (to_json(type) && value >= -JSON_INTEGER_MAX && value <= JSON_INTEGER_MAX) {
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

static void print_base64(const char *key, struct bytes value)
{
	char *text = text_alloc(BASE64_ENCODE_RAW_LENGTH(value.len)), *name;

	base64_encode_raw(text, value.len, value.data);
	if (asprintf(&name, "%s%sbase64", key ?: "", key ? "_" : "") < 0)
		abort();
	if (!key)
		jsonw_open(json(), NULL, '{');
	jsonw_string(json(), name, text);
	if (!key)
		jsonw_close(json(), '}');
	free(name);
	free(text);
}

void print_bytes(enum print_type type, const char *key, const char *fmt, struct bytes value)
{
	if (to_text(type) && fmt)
		print_escaped(fmt, value,
			      ESCAPE_BACKSLASH |
				      (escape_resembles_json(value) ? ESCAPE_BACKSLASH_HEX : 0));
	else if (to_json(type) && utf8_valid(value))
		jsonw_text(json(), key, value);
	else if (to_json(type))
		print_base64(key, value);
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
