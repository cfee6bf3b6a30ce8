// SPDX-License-Identifier: GPL-2.0-or-later
/* Builds a tree from fields, and prints it so that other YAML tools read the same texts. */
#include "doc.h"

#include <ctype.h>
#include <stdio.h>
#include <strings.h>

#include <common/base/escape.h>
#include <common/base/textfile.h>

#define DIGITS	     "0123456789"
/* Longer numbers lose digits in a double. */
#define EXACT_DIGITS 15

struct doc *doc_add(struct doc *map, const char *key)
{
	struct doc *t = SCRATCH_PUSH(map);

	*t = (struct doc){ .type = DOC_MAP, .key = key };
	return t;
}

static void add_field(struct doc *t, const struct field *f)
{
	size_t len = strcspn(f->key, FIELD_LIST FIELD_EMPTY);

	for (char *rest = scratch_text(bytes_of(f->key, len)); rest;) {
		const char *key = strsep(&rest, FIELD_NEST);

		t = (struct doc *)doc_find(t, key) ?: doc_add(t, key);
	}
	if (f->key[len] == *FIELD_EMPTY)
		return;
	if (f->key[len] == *FIELD_LIST) {
		t->type = DOC_LIST;
		t = doc_add(t, NULL);
	}
	t->type = DOC_TEXT;
	t->text = f->value;
}

void doc_add_fields(struct doc *map, const struct fields *f)
{
	for (uint32_t i = 0; i < f->n; i++)
		add_field(map, &f->v[i]);
}

static bool needs_quotes(const char *text)
{
	static const char *const typed[] = { "y",   "n",    "yes",   "no",  "on",
					     "off", "true", "false", "null" };
	size_t digits = strspn(text, DIGITS);

	for (size_t i = 0; i < sizeof(typed) / sizeof(*typed); i++) {
		if (!strcasecmp(text, typed[i]))
			return true;
	}
	for (const char *c = text; *c; c++) {
		if (!isalnum((unsigned char)*c) && !strchr("-_./@=", *c))
			return true;
	}
	/* A decimal number, which may have a unit. */
	if (digits)
		return (*text == '0' && text[1]) || digits > EXACT_DIGITS ||
		       strpbrk(text + digits, DIGITS "._");
	return *text != '/' && !isalpha((unsigned char)text[strspn(text, "-")]);
}

static void print_scalar(const char *text)
{
	if (!needs_quotes(text)) {
		fputs(text, stdout);
		return;
	}
	putchar('"');
	for (struct bytes rest = bytes_str(text); rest.len;) {
		uint32_t code;
		size_t len = utf8_next(rest, &code);

		if (!len) {
			fprintf(stderr,
				"Warning: the byte 0x%02x is not UTF-8; it is exported as Latin-1.\n",
				*rest.data);
			code = *rest.data;
			len = 1;
		}
		if (code == '"' || code == '\\' || code == '\n')
			printf("\\%c", code == '\n' ? 'n' : (int)code);
		else if (!escape_is_visible(code) || (code >= 0xfeff && code <= 0xffff) ||
			 (code > '~' && (len == 1 || print_options.ascii)))
			printf(code > 0xffff ? "\\U%08x" : "\\u%04x", code);
		else
			fwrite(rest.data, 1, len, stdout);
		rest = bytes_of(rest.data + len, rest.len - len);
	}
	putchar('"');
}

static void print_yaml(const struct doc *map, int indent)
{
	doc_for_each(t, map) {
		printf("%*s", indent, "");
		print_scalar(t->key);
		if (t->type == DOC_MAP) {
			puts(t->n ? ":" : ": {}");
			print_yaml(t, indent + 2);
		} else if (t->type == DOC_TEXT) {
			fputs(": ", stdout);
			print_scalar(t->text);
			putchar('\n');
		} else {
			doc_for_each(element, t) {
				fputs(element == t->v ? ": [" : ", ", stdout);
				print_scalar(element->text);
			}
			puts("]");
		}
	}
}

static void print_json(const struct doc *t)
{
	if (t->type == DOC_TEXT) {
		print_string(PRINT_JSON, t->key, NULL, t->text);
		return;
	}
	(t->type == DOC_MAP ? print_open_object : print_open_array)(t->key);
	doc_for_each(child, t)
		print_json(child);
	(t->type == DOC_MAP ? print_close_object : print_close_array)();
}

void doc_print(const struct doc *root)
{
	if (print_options.json)
		print_json(root);
	else
		print_yaml(root, 0);
}
