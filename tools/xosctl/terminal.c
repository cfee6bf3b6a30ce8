// SPDX-License-Identifier: GPL-2.0-or-later
#include "terminal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/escape.h>
#include <common/base/minmax.h>
#include <common/base/textfile.h>

constexpr size_t CHUNK_LEN = 1024;
constexpr size_t UTF8_LEN_MAX = 4;

/* @pending has @len bytes. Between writes, those are the start of a character. */
struct terminal {
	int fd;
	size_t len;
	uint8_t pending[CHUNK_LEN];
};

static bool ascii_locale;

/* Terminals use UTF-8 unless the locale says otherwise. */
static bool locale_is_utf8(void)
{
	static const char *const names[] = { "LC_ALL", "LC_CTYPE", "LANG" };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const char *locale = getenv(names[i]);

		if (locale && *locale)
			return strcasestr(locale, "utf-8") || strcasestr(locale, "utf8");
	}
	return true;
}

static bool write_all(int fd, struct bytes data)
{
	while (data.len) {
		ssize_t n = write(fd, data.data, data.len);

		if (n < 0 && errno != EINTR)
			return false;
		if (n > 0)
			data = bytes_of(data.data + n, data.len - (size_t)n);
	}
	return true;
}

/* Return: the bytes at the end whose meaning may depend on the next write. */
static size_t unfinished_len(struct bytes s)
{
	uint32_t code;

	if (s.data[s.len - 1] == '\r')
		return 1;
	for (size_t n = 1; n < UTF8_LEN_MAX && n <= s.len && s.data[s.len - n] >= 0x80; n++) {
		if (s.data[s.len - n] >= 0xc0)
			return utf8_next(bytes_of(s.data + s.len - n, n), &code) ? 0 : n;
	}
	return 0;
}

static bool pending_write(struct terminal *t, size_t n)
{
	uint8_t text[4 * CHUNK_LEN];
	struct buf b = buf_of(text, sizeof(text));

	escape_text(bytes_of(t->pending, n),
		    ESCAPE_KEEP_LAYOUT | (ascii_locale ? ESCAPE_NON_ASCII : 0), &b);
	t->len -= n;
	memmove(t->pending, t->pending + n, t->len);
	return write_all(t->fd, buf_bytes(&b));
}

static ssize_t terminal_write(void *cookie, const char *data, size_t len)
{
	struct terminal *t = cookie;

	for (size_t at = 0, n; at < len; at += n) {
		n = min_u64(len - at, sizeof(t->pending) - t->len);
		memcpy(t->pending + t->len, data + at, n);
		t->len += n;
		if (!pending_write(t, t->len - unfinished_len(bytes_of(t->pending, t->len))))
			return 0;
	}
	return (ssize_t)len;
}

static struct terminal terminals[] = { { .fd = STDOUT_FILENO }, { .fd = STDERR_FILENO } };

/* This runs before the C library flushes the streams. */
static void terminals_finish(void)
{
	fflush(stdout);
	for (size_t i = 0; i < sizeof(terminals) / sizeof(*terminals); i++)
		pending_write(&terminals[i], terminals[i].len);
}

static void stream_replace(FILE **stream, struct terminal *t, int buffering)
{
	if (!isatty(t->fd))
		return;
	*stream = fopencookie(t, "w", (cookie_io_functions_t){ .write = terminal_write });
	if (!*stream)
		abort();
	/* So that fileno() keeps working. */
	(*stream)->_fileno = t->fd;
	setvbuf(*stream, NULL, buffering, BUFSIZ);
}

void terminal_init(void)
{
	ascii_locale = !locale_is_utf8();
	stream_replace(&stdout, &terminals[0], _IOLBF);
	stream_replace(&stderr, &terminals[1], _IONBF);
	atexit(terminals_finish);
}

bool terminal_needs_ascii(void)
{
	return ascii_locale && isatty(STDOUT_FILENO);
}

void terminal_control(FILE *stream, const char *sequence)
{
	fflush(stream);
	write_all(fileno(stream), bytes_str(sequence));
}
