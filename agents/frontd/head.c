// SPDX-License-Identifier: GPL-2.0-or-later
#include "head.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <strings.h>

/* Digits of a position; more could overflow. */
#define DIGITS_MAX 18

static bool same(struct bytes a, struct bytes b)
{
	return a.len == b.len &&
	       (!a.len || !strncasecmp((const char *)a.data, (const char *)b.data, a.len));
}

bool head_is(struct bytes b, const char *text)
{
	return same(b, bytes_str(text));
}

static struct bytes trim(struct bytes b)
{
	while (b.len && isblank(b.data[0]))
		b = bytes_of(b.data + 1, b.len - 1);
	while (b.len && isblank(b.data[b.len - 1]))
		b.len--;
	return b;
}

ssize_t head_length(struct bytes in)
{
	size_t max = in.len < HEAD_MAX ? in.len : HEAD_MAX, from = 0;
	bool begun = false;

	for (size_t i = 0; i + 1 < max; i++) {
		if (i == from && isblank(in.data[i]))
			return -EBADMSG;
		if (in.data[i] >= ' ' || in.data[i] == '\t')
			continue;
		if (in.data[i] != '\r' || in.data[i + 1] != '\n')
			return -EBADMSG;
		/* Empty lines before the first one are ignored. */
		if (begun && i == from)
			return (ssize_t)i + 2;
		begun = i > from;
		from = ++i + 1;
	}
	return in.len < HEAD_MAX ? 0 : -EMSGSIZE;
}

void head_init(struct head *h, struct bytes raw)
{
	const uint8_t *end;

	while (raw.data[0] == '\r')
		raw = bytes_of(raw.data + 2, raw.len - 2);
	end = memchr(raw.data, '\r', raw.len);
	h->start = bytes_of(raw.data, (size_t)(end - raw.data));
	h->n = 0;
}

int head_add(struct head *h, struct bytes name)
{
	if (h->n == HEAD_FIELDS_MAX)
		return -EMSGSIZE;
	/* http-parser accepts spaces in a name. */
	if (memchr(name.data, ' ', name.len))
		return -EBADMSG;
	h->field[h->n].name = name;
	h->field[h->n++].value = bytes_str("");
	return 0;
}

void head_set_value(struct head *h, struct bytes value)
{
	if (h->n)
		h->field[h->n - 1].value = trim(value);
}

uint32_t head_find(const struct head *h, const char *name, struct bytes *value)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < h->n; i++) {
		if (!head_is(h->field[i].name, name))
			continue;
		n++;
		if (value)
			*value = h->field[i].value;
	}
	return n;
}

static bool among(struct bytes name, const char *const *names)
{
	while (*names && !head_is(name, *names))
		names++;
	return *names;
}

static bool in_list(struct bytes name, struct bytes list)
{
	for (size_t from = 0, i = 0; i <= list.len; i++) {
		if (i < list.len && list.data[i] != ',')
			continue;
		if (same(name, trim(bytes_of(list.data + from, i - from))))
			return true;
		from = i + 1;
	}
	return false;
}

static bool of_connection(const struct head *h, struct bytes name)
{
	static const char *const names[] = {
		"connection",	     "keep-alive",     "proxy-connection", "te", "trailer",
		"transfer-encoding", "content-length", "upgrade",	   NULL
	};

	for (uint32_t i = 0; i < h->n && !head_is(name, "host"); i++) {
		if (head_is(h->field[i].name, "connection") && in_list(name, h->field[i].value))
			return true;
	}
	return among(name, names);
}

int head_copy(const struct head *h, const char *const *skip, struct buf *out)
{
	int err = 0;

	for (uint32_t i = 0; i < h->n && !err; i++) {
		struct bytes name = h->field[i].name, value = h->field[i].value;

		if (!of_connection(h, name) && !among(name, skip))
			err = head_printf(out, "%.*s: %.*s\r\n", (int)name.len, name.data,
					  (int)value.len, value.data);
	}
	return err;
}

int head_printf(struct buf *out, const char *fmt, ...)
{
	va_list args;
	int n;

	va_start(args, fmt);
	n = vsnprintf((char *)out->data + out->len, out->cap - out->len, fmt, args);
	va_end(args);
	if (n < 0 || (size_t)n >= out->cap - out->len)
		return -EMSGSIZE;
	out->len += (size_t)n;
	return 0;
}

bool head_range(const struct head *h, uint64_t *first)
{
	const size_t unit = strlen("bytes ");
	struct bytes v = { NULL, 0 };
	size_t i;

	if (head_find(h, "content-range", &v) != 1 || v.len < unit ||
	    !head_is(bytes_of(v.data, unit), "bytes "))
		return false;
	*first = 0;
	for (i = unit; i < v.len && i < unit + DIGITS_MAX && isdigit(v.data[i]); i++)
		*first = *first * 10 + (v.data[i] - '0');
	return i > unit && i < v.len && v.data[i] == '-';
}
