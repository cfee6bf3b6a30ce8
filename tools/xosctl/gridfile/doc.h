/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A YAML document in scratch memory. Every scalar is text. Functions that return int return an exit status. */
#ifndef _XOS_XOSCTL_GRIDFILE_DOC_H
#define _XOS_XOSCTL_GRIDFILE_DOC_H

#include "words.h"

/* Bytes of a grid file, also with its aliases expanded. */
#define GRIDFILE_SIZE_MAX    (4 * 1024 * 1024)
/* Nesting of its lists and mappings. */
#define GRIDFILE_DEPTH_MAX   16
/* Its anchors. */
#define GRIDFILE_ANCHORS_MAX 4096

enum doc_type { DOC_NOTHING, DOC_TEXT, DOC_LIST, DOC_MAP };

/* A value, with its @key in a mapping. Aliases share their children @v. */
struct doc {
	enum doc_type type;
	const char *key;
	const char *text;
	const char *file;
	unsigned int line;
	struct doc *v;
	uint32_t n;
};

#define doc_for_each(child, t) \
	for (const struct doc *(child) = (t)->v; (t)->n && (child) < (t)->v + (t)->n; (child)++)

/* The bytes of a grid file, and its name for messages. */
struct doc_source {
	const char *name;
	struct bytes raw;
};

/* read.c. @path may be "-". */
int doc_load(const char *path, struct doc_source *out);
int doc_parse(struct doc_source source, struct doc *out);
/* Further errors name the file and the line of @t. */
void doc_blame(const struct doc *t);

/* options.c. These call doc_blame(). */
const struct doc *doc_find(const struct doc *map, const char *key);
/* A key without a value counts as an empty mapping. */
int doc_need_map(const struct doc *t);
/* A text or a list of texts, as copies. */
int doc_texts(const struct doc *t, struct args *out);
int doc_text(const struct doc *t, char **out);
/* The same, or a list that is joined with commas. */
int doc_joined(const struct doc *t, char **out);
int doc_flag(const struct doc *t, bool *out);
/* @path as seen from the directory of the file. */
char *doc_path(const struct doc *t, const char *path);
/* Refuse the key of @t; @nearest may be empty. */
int doc_unknown(const struct doc *t, const char *nearest);
/* Read the mapping @t into @target. */
int doc_options(const struct doc *t, const struct word *table, void *target);

/* write.c. Return: a new, empty mapping in @map; valid until the next one is added there. */
struct doc *doc_add(struct doc *map, const char *key);
void doc_add_fields(struct doc *map, const struct fields *f);
/* As YAML, or with -j as JSON. */
void doc_print(const struct doc *root);

#endif
