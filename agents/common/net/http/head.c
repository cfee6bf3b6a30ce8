// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/http/head.h>

#include <stdlib.h>
#include <strings.h>

#define TEXT_MIN    512
#define FIELDS_MIN  16
/* Digits of a position; more could overflow. */
#define DIGITS_MAX  18
/* Connection options that are looked up among the fields. This bounds the work per head. */
#define OPTIONS_MAX 32

void head_clear(struct head *h)
{
	free(h->text.data);
	free(h->field);
	*h = (struct head){ .n = 0 };
}

int head_extend(struct head *h, struct head_string *s, struct bytes more)
{
	struct buf *t = &h->text;

	if (more.len + 2 > t->cap - t->len) {
		size_t cap = TEXT_MIN + 2 * t->len + more.len;
		uint8_t *data = realloc(t->data, cap);

		if (!data)
			return -ENOMEM;
		t->data = data;
		t->cap = cap;
	}
	if (!s->at)
		s->at = t->len ? (uint32_t)t->len : 1;
	if (more.len)
		memcpy(t->data + s->at + s->len, more.data, more.len);
	s->len += (uint32_t)more.len;
	t->len = s->at + s->len + 1;
	t->data[t->len - 1] = 0;
	return 0;
}

void head_trim(struct head *h, struct head_string *s)
{
	uint8_t *text = h->text.data + s->at;

	while (s->len && (text[s->len - 1] == ' ' || text[s->len - 1] == '\t')) {
		text[--s->len] = 0;
		h->text.len--;
	}
}

struct head_field *head_new_field(struct head *h)
{
	if (h->n == h->cap) {
		uint32_t cap = h->cap ? 2 * h->cap : FIELDS_MIN;
		struct head_field *field = realloc(h->field, cap * sizeof(*field));

		if (!field)
			return NULL;
		h->field = field;
		h->cap = cap;
	}
	h->field[h->n] = (struct head_field){ .dropped = false };
	return &h->field[h->n++];
}

int head_add(struct head *h, struct bytes name, struct bytes value)
{
	struct head_field *f = head_new_field(h);

	return !f || head_extend(h, &f->name, name) ? -ENOMEM : head_extend(h, &f->value, value);
}

bool head_same(struct bytes a, struct bytes b)
{
	return a.len == b.len &&
	       (!a.len || !strncasecmp((const char *)a.data, (const char *)b.data, a.len));
}

uint32_t head_find(const struct head *h, const char *name, struct bytes *value)
{
	const struct bytes wanted = bytes_str(name);
	uint32_t n = 0;

	for (uint32_t i = 0; i < h->n; i++) {
		if (!head_same(head_get(h, h->field[i].name), wanted))
			continue;
		n++;
		if (value)
			*value = head_get(h, h->field[i].value);
	}
	return n;
}

struct bytes head_next_part(struct bytes *rest, char separator)
{
	const uint8_t *end = rest->len ? memchr(rest->data, separator, rest->len) : NULL;
	struct bytes part = bytes_of(rest->data, end ? (size_t)(end - rest->data) : rest->len);

	*rest = end ? bytes_of(end + 1, rest->len - part.len - 1) : bytes_of(NULL, 0);
	while (part.len && (part.data[0] == ' ' || part.data[0] == '\t'))
		part = bytes_of(part.data + 1, part.len - 1);
	while (part.len && (part.data[part.len - 1] == ' ' || part.data[part.len - 1] == '\t'))
		part.len--;
	return part;
}

void head_drop(struct head *h, struct bytes name)
{
	for (uint32_t i = 0; i < h->n; i++)
		h->field[i].dropped |= head_same(head_get(h, h->field[i].name), name);
}

void head_drop_hop_fields(struct head *h)
{
	unsigned int options = 0;

	for (uint32_t i = 0; i < h->n; i++) {
		struct head_field *f = &h->field[i];
		struct bytes name = head_get(h, f->name), rest = head_get(h, f->value);
		bool connection = head_is(name, "connection");

		f->dropped |= connection || head_is(name, "content-length") ||
			      head_is(name, "transfer-encoding") || head_is(name, "keep-alive") ||
			      head_is(name, "proxy-connection") || head_is(name, "te") ||
			      head_is(name, "upgrade");
		while (connection && rest.len && options++ < OPTIONS_MAX) {
			struct bytes option = head_next_part(&rest, ',');

			if (!head_is(option, "host"))
				head_drop(h, option);
		}
	}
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
	for (i = unit; i < v.len && i < unit + DIGITS_MAX && v.data[i] >= '0' && v.data[i] <= '9';
	     i++)
		*first = *first * 10 + (v.data[i] - '0');
	return i > unit && i < v.len && v.data[i] == '-';
}
