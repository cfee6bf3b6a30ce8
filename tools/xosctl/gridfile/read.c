// SPDX-License-Identifier: GPL-2.0-or-later
/* Builds a tree from the events of libyaml, whose own loader has no limits and accepts repeated keys. */
#include "doc.h"

#include <yaml.h>

#include <common/base/textfile.h>

#include "failure.h"
#include "stream.h"

/* @size is what the value adds to &reader.size. */
struct anchor {
	const char *name;
	struct doc value;
	size_t size;
};

/* @size is that of the values so far, with aliases expanded. */
struct reader {
	const char *file;
	const char *text;
	yaml_parser_t parser;
	yaml_event_t event;
	size_t size;
	struct {
		struct anchor *v;
		uint32_t n;
	} anchors;
};

void doc_blame(const struct doc *t)
{
	failure_options.context = scratch_printf("%s:%u", t->file, t->line);
}

static int refuse(const struct reader *r, size_t line, const char *why)
{
	doc_blame(&(struct doc){ .file = r->file, .line = (unsigned int)line });
	return fail(EXIT_SYNTAX, "%s", why);
}

static int refuse_syntax(const struct reader *r)
{
	const yaml_parser_t *p = &r->parser;
	const char *why = p->problem ?: "out of memory", *at = r->text;
	size_t line = 1;

	if (p->error == YAML_READER_ERROR) {
		for (; *at && at < r->text + p->problem_offset; at++)
			line += *at == '\n';
		return refuse(r, line, scratch_printf("%s; save the file as UTF-8 text", why));
	}
	for (; *at && line <= p->problem_mark.line; at++)
		line += *at == '\n';
	if (at[strspn(at, " ")] == '\t')
		return refuse(r, line, "the line is indented with a tab; YAML needs spaces");
	if (p->context && p->context_mark.line + 1 != line)
		why = scratch_printf("%s %s that begins in line %zu", why, p->context,
				     p->context_mark.line + 1);
	return refuse(
		r, line,
		scratch_printf("%s; check the indentation, and quote values that have punctuation",
			       why));
}

static int advance(struct reader *r)
{
	yaml_event_delete(&r->event);
	return yaml_parser_parse(&r->parser, &r->event) ? EXIT_OK : refuse_syntax(r);
}

/* "<<: *defaults" adds the keys that the mapping lacks. */
static int merge(struct reader *r, const struct doc *from, struct name_set *keys, struct doc *map)
{
	bool several = from->type == DOC_LIST;

	for (uint32_t i = 0; i < (several ? from->n : 1); i++) {
		const struct doc *source = several ? &from->v[i] : from;

		if (source->type != DOC_MAP)
			return refuse(r, from->line, "'<<' needs a mapping or a list of mappings");
		doc_for_each(child, source) {
			if (name_set_add(keys, child->key))
				*SCRATCH_PUSH(map) = *child;
		}
	}
	return EXIT_OK;
}

static int read_value(struct reader *r, int depth, struct doc *out);

static int read_map(struct reader *r, int depth, struct doc *out)
{
	struct doc key, value, merged = { .type = DOC_LIST };
	struct name_set keys = { 0 };
	int status;

	out->type = DOC_MAP;
	while (!(status = advance(r)) && r->event.type != YAML_MAPPING_END_EVENT) {
		status = read_value(r, depth, &key) ?: advance(r) ?: read_value(r, depth, &value);
		if (status != EXIT_OK)
			return status;
		if (key.type != DOC_TEXT)
			return refuse(r, key.line, "a key must be a text; put it in quotes");
		if (!name_set_add(&keys, key.text))
			return refuse(r, key.line, scratch_printf("'%s' is given twice", key.text));
		value.key = key.text;
		value.line = key.line;
		if (strcmp(key.text, "<<") != 0)
			*SCRATCH_PUSH(out) = value;
		else
			merged = value;
	}
	return status ?: merge(r, &merged, &keys, out);
}

static int read_list(struct reader *r, int depth, struct doc *out)
{
	int status = advance(r);

	out->type = DOC_LIST;
	while (status == EXIT_OK && r->event.type != YAML_SEQUENCE_END_EVENT)
		status = read_value(r, depth, SCRATCH_PUSH(out)) ?: advance(r);
	return status;
}

/* Word processors and web pages put these in the place of quotes and spaces. */
static bool begins_typographic(const char *text)
{
	static const char *const marks[] = { "\u2018", "\u201c", "\u201e", "\u00a0" };

	for (size_t i = 0; i < sizeof(marks) / sizeof(*marks); i++) {
		if (bytes_has_prefix(bytes_str(text), bytes_str(marks[i])))
			return true;
	}
	return false;
}

static int read_scalar(struct reader *r, struct doc *out)
{
	const struct bytes value =
		bytes_of(r->event.data.scalar.value, r->event.data.scalar.length);
	bool plain = r->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
	const char *text = scratch_text(value);
	bool null = !r->event.data.scalar.tag && (!strcmp(text, "~") || !strcasecmp(text, "null"));

	if (plain && (!value.len || null)) {
		out->type = DOC_NOTHING;
		out->text = scratch_text(bytes_str(""));
		return EXIT_OK;
	}
	out->type = DOC_TEXT;
	out->text = text;
	r->size += value.len;
	if (plain && begins_typographic(out->text))
		return refuse(
			r, out->line,
			"the line has a typographic quote or a no-break space; use the ASCII one");
	return strlen(out->text) == value.len ? EXIT_OK :
						refuse(r, out->line, "a value cannot contain NUL");
}

/* An anchor is known only after its value has ended, so there are no cycles. */
static int read_alias(struct reader *r, struct doc *out)
{
	const char *name = (const char *)r->event.data.alias.anchor;

	for (uint32_t i = r->anchors.n; i--;) {
		if (strcmp(r->anchors.v[i].name, name) != 0)
			continue;
		r->size += r->anchors.v[i].size;
		if (r->size > GRIDFILE_SIZE_MAX)
			return refuse(r, out->line, "the aliases make the file too large");
		*out = r->anchors.v[i].value;
		return EXIT_OK;
	}
	return refuse(r, out->line,
		      scratch_printf("there is no anchor '&%s' before this alias", name));
}

/* Read the value that begins with the current event. All three kinds begin with anchor and tag. */
static int read_value(struct reader *r, int depth, struct doc *out)
{
	const char *anchor = (const char *)r->event.data.scalar.anchor;
	const char *tag = (const char *)r->event.data.scalar.tag;
	size_t before = r->size++;
	int status;

	*out = (struct doc){ .file = r->file, .line = (unsigned int)r->event.start_mark.line + 1 };
	if (r->event.type == YAML_ALIAS_EVENT)
		return read_alias(r, out);
	if (depth > GRIDFILE_DEPTH_MAX)
		return refuse(r, out->line, "the values are nested too deeply");
	if (tag && strcmp(tag, YAML_STR_TAG) != 0)
		return refuse(r, out->line,
			      "tags are not supported; quote a value that begins with '!'");
	if (anchor && r->anchors.n >= GRIDFILE_ANCHORS_MAX)
		return refuse(r, out->line, "the file has too many anchors");
	anchor = anchor ? scratch_text(bytes_str(anchor)) : NULL;
	if (r->event.type == YAML_MAPPING_START_EVENT)
		status = read_map(r, depth + 1, out);
	else if (r->event.type == YAML_SEQUENCE_START_EVENT)
		status = read_list(r, depth + 1, out);
	else
		status = read_scalar(r, out);
	if (anchor)
		*SCRATCH_PUSH(&r->anchors) = (struct anchor){ anchor, *out, r->size - before };
	return status;
}

static int read_stream(struct reader *r, struct doc *out)
{
	struct doc document;
	int status;

	while (!(status = advance(r)) && r->event.type != YAML_STREAM_END_EVENT) {
		if (r->event.type != YAML_DOCUMENT_START_EVENT)
			continue;
		status = advance(r) ?: read_value(r, 0, &document);
		if (status != EXIT_OK)
			return status;
		if (document.type == DOC_NOTHING)
			continue;
		if (out->type != DOC_NOTHING)
			return refuse(r, document.line,
				      "a second document begins here; remove the '---' before it");
		*out = document;
	}
	/* A failed command at the other end of a pipe must not prune the grid. */
	if (status == EXIT_OK && out->type == DOC_NOTHING)
		return fail(EXIT_SYNTAX,
			    "%s is empty; \"xosctl export\" prints a file to start from", r->file);
	return status;
}

int doc_load(const char *path, struct doc_source *out)
{
	bool piped = !strcmp(path, "-");
	struct buf raw = scratch_buf(GRIDFILE_SIZE_MAX + 1);
	FILE *f = piped ? stdin : fopen(path, "re");
	int status;

	if (!f)
		return fail(EXIT_REFUSED, "%s: %m", path);
	status = piped ? stream_claim_stdin() : EXIT_OK;
	raw.len = status ? 0 : fread(raw.data, 1, raw.cap, f);
	*out = (struct doc_source){ piped ? "standard input" : path, buf_bytes(&raw) };
	if (ferror(f))
		status = fail(EXIT_REFUSED, "%s: %m", out->name);
	if (!piped)
		fclose(f);
	if (raw.len == raw.cap)
		return fail(EXIT_SYNTAX, "%s is larger than %d MiB", out->name,
			    GRIDFILE_SIZE_MAX >> 20);
	return status;
}

int doc_parse(struct doc_source source, struct doc *out)
{
	char *text = scratch_alloc(TEXTFILE_SIZE(source.raw.len));
	struct reader r = { .file = source.name, .text = text };
	unsigned int line;
	const char *why = textfile_decode(source.raw, text, &line);
	int status;

	*out = (struct doc){ .type = DOC_NOTHING };
	if (why)
		return refuse(&r, line, why);
	if (!yaml_parser_initialize(&r.parser))
		return fail(EXIT_REFUSED, "out of memory");
	yaml_parser_set_input_string(&r.parser, (const unsigned char *)r.text, strlen(r.text));
	status = read_stream(&r, out);
	yaml_event_delete(&r.event);
	yaml_parser_delete(&r.parser);
	return status;
}
