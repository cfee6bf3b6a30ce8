// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/json_body.h>

#include <errno.h>
#include <stdlib.h>

static void append(void *ctx, struct bytes more)
{
	struct json_body *b = ctx;
	struct buf *text = &b->text;

	if (!b->err && more.len > b->max - text->len)
		b->err = -E2BIG;
	if (b->err)
		return;
	if (more.len > text->cap - text->len) {
		size_t cap = 2 * text->cap + more.len + 256;
		uint8_t *grown = realloc(text->data, cap);

		if (!grown) {
			b->err = -ENOMEM;
			return;
		}
		text->data = grown;
		text->cap = cap;
	}
	buf_append(text, more.data, more.len);
}

void json_body_init(struct json_body *b, size_t max)
{
	*b = (struct json_body){ .writer = { .output = append, .ctx = b }, .max = max };
}

void json_body_members(struct json_body *b, const json_t *object)
{
	json_t *members = (json_t *)object;

	if (!object && !b->err)
		b->err = -ENOMEM;
	for (void *i = json_object_iter(members); i; i = json_object_iter_next(members, i))
		json_body_value(b, json_object_iter_key(i), json_object_iter_value(i));
}

void json_body_value(struct json_body *b, const char *key, const json_t *value)
{
	struct json_writer *w = &b->writer;
	char literal[32] = "";

	if (b->err)
		return;
	if (json_is_object(value)) {
		jsonw_open(w, key, '{');
		json_body_members(b, value);
		jsonw_close(w, '}');
	} else if (json_is_array(value)) {
		jsonw_open(w, key, '[');
		for (size_t i = 0; i < json_array_size(value); i++)
			json_body_value(b, NULL, json_array_get(value, i));
		jsonw_close(w, ']');
	} else if (json_is_string(value)) {
		jsonw_text(w, key, bytes_of(json_string_value(value), json_string_length(value)));
	} else if (json_is_integer(value)) {
		jsonw_int(w, key, json_integer_value(value));
	} else if (json_is_boolean(value)) {
		jsonw_bool(w, key, json_is_true(value));
	} else if (json_dumpb(value, literal, sizeof(literal) - 1, JSON_ENCODE_ANY)) {
		/* A floating-point number, or null. */
		jsonw_literal(w, key, literal);
	} else {
		b->err = -ENOMEM;
	}
}

struct bytes json_body_line(json_t *value)
{
	struct json_body b;

	json_body_init(&b, SIZE_MAX);
	json_body_value(&b, NULL, value);
	json_decref(value);
	if (!b.err)
		return buf_bytes(&b.text);
	free(b.text.data);
	return bytes_of(NULL, 0);
}
