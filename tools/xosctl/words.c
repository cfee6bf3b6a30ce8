// SPDX-License-Identifier: GPL-2.0-or-later
#include "words.h"

#include <inttypes.h>
#include <stdlib.h>

void fields_add(struct fields *f, const char *key, const char *value)
{
	*SCRATCH_PUSH(f) = (struct field){ key, value };
}

static int field_order(const void *left, const void *right)
{
	const struct field *a = left, *b = right;

	return strcmp(a->key, b->key) ?: strcmp(a->value, b->value);
}

void fields_sort(struct fields *f, uint32_t first)
{
	if (first < f->n)
		qsort(f->v + first, f->n - first, sizeof(*f->v), field_order);
}

/* The history stores this encoding: keys and values in turn, each ended by NUL. */
struct bytes fields_encode(const struct fields *f)
{
	size_t size = 0;
	struct buf b;

	for (uint32_t i = 0; i < f->n; i++)
		size += strlen(f->v[i].key) + strlen(f->v[i].value) + 2;
	b = scratch_buf(size);
	for (uint32_t i = 0; i < f->n; i++) {
		buf_append(&b, f->v[i].key, strlen(f->v[i].key) + 1);
		buf_append(&b, f->v[i].value, strlen(f->v[i].value) + 1);
	}
	return buf_bytes(&b);
}

void fields_decode(struct bytes encoded, struct fields *out)
{
	const char *text = scratch_text(encoded), *key = NULL;

	for (size_t at = 0; at < encoded.len; at += strlen(text + at) + 1) {
		if (key)
			fields_add(out, key, text + at);
		key = key ? NULL : text + at;
	}
}

int word_take_text(struct args *args, const struct word *w, void *member)
{
	const char *word = args_next(args);

	if (!word || !strcmp(word, "--"))
		return fail(EXIT_SYNTAX, "%s: a value is missing", w->name);
	if (w->type->max && strlen(word) > w->type->max)
		return fail(EXIT_SYNTAX, "%s: the value is too long; the limit is %lu bytes",
			    w->name, w->type->max);
	*(struct bytes *)member = bytes_str(word);
	return EXIT_OK;
}

void word_show_text(const void *member, const struct word *w, struct fields *out)
{
	const struct bytes *text = member;

	if (text->len)
		fields_add(out, w->name, scratch_text(*text));
}

int word_take_number(struct args *args, const struct word *w, void *member)
{
	unsigned long n;

	if (args_uint(args, w->name, w->type->max, &n))
		return EXIT_SYNTAX;
	if (n < w->type->min)
		return fail(EXIT_SYNTAX, "%s: at least %lu is expected", w->name, w->type->min);
	if (w->size == sizeof(uint16_t))
		*(uint16_t *)member = (uint16_t)n;
	else if (w->size == sizeof(uint32_t))
		*(uint32_t *)member = (uint32_t)n;
	else
		*(uint64_t *)member = n;
	return EXIT_OK;
}

void word_show_number(const void *member, const struct word *w, struct fields *out)
{
	uint64_t n;

	if (w->size == sizeof(uint16_t))
		n = *(const uint16_t *)member;
	else if (w->size == sizeof(uint32_t))
		n = *(const uint32_t *)member;
	else
		n = *(const uint64_t *)member;
	if (n != w->type->usual)
		fields_add(out, w->name, scratch_printf("%" PRIu64, n));
}

static int take_flag(struct args *args, const struct word *w, void *member)
{
	*(bool *)member = !args_match(args, "off");
	return EXIT_OK;
}

static void show_flag(const void *member, const struct word *w, struct fields *out)
{
	if (*(const bool *)member)
		fields_add(out, w->name, "yes");
}

const struct word_type word_text = { .take = word_take_text, .show = word_show_text };
const struct word_type word_flag = { .take = take_flag, .show = show_flag };
const struct word_type word_custom = { .take = NULL };

const struct word *words_find(const struct word *table, const char *name)
{
	while (table->name && strcmp(table->name, name) != 0)
		table++;
	return table->name ? table : NULL;
}

int words_take(const struct word *table, struct args *args, void *target)
{
	const struct word *w = words_find(table, *args->argv);

	if (!w || !w->type->take)
		return args_end(args);
	args_next(args);
	return w->type->take(args, w, (char *)target + w->offset);
}

void words_show(const struct word *table, const void *target, struct fields *out)
{
	for (const struct word *w = table; w->name; w++) {
		if (w->type->show)
			w->type->show((const char *)target + w->offset, w, out);
	}
}
