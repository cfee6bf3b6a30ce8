// SPDX-License-Identifier: GPL-2.0-or-later
#include "lines.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/textfile.h>

#include "stream.h"
#include "xosctl.h"

#define BLANKS " \t"
#define QUOTES "\"'"

int lines_open(struct lines *l, const char *path)
{
	*l = (struct lines){ .in = strcmp(path, "-") ? fopen(path, "re") : stdin };
	if (l->in == stdin)
		stream_note_stdin();
	return l->in ? EXIT_OK : fail(EXIT_SYNTAX, "%s: %s", path, strerror(errno));
}

void lines_close(struct lines *l)
{
	if (l->in != stdin)
		fclose(l->in);
	free(l->raw);
	free(l->text);
}

static int failed(struct lines *l, const char *why)
{
	l->error = why;
	return -1;
}

static bool grow(char **buffer, size_t size)
{
	char *larger = realloc(*buffer, size);

	if (larger)
		*buffer = larger;
	return larger;
}

/* Return: 1, 0 at the end of the file, or -1. */
static int read_chunk(struct lines *l)
{
	bool first = !l->number++;
	unsigned int line;
	size_t len = 0;
	int c;

	while ((c = getc(l->in)) != EOF) {
		if (len == LINES_CHUNK_MAX)
			return failed(l, "the line is too long");
		if (len == l->raw_size) {
			l->raw_size = len ? 2 * len : 256;
			if (!grow(&l->raw, l->raw_size))
				return failed(l, strerror(ENOMEM));
		}
		l->raw[len++] = (char)c;
		if (c == '\n' && !(first && textfile_is_utf16(bytes_of(l->raw, len))))
			break;
	}
	if (ferror(l->in))
		return failed(l, strerror(errno));
	if (!len)
		return 0;
	if (!first && memchr(l->raw, 0, len))
		return failed(l, "unexpected NUL byte; write it as \\x00");
	if (!grow(&l->text, TEXTFILE_SIZE(len)))
		return failed(l, strerror(ENOMEM));
	l->error = textfile_decode(bytes_of(l->raw, len), l->text, &line);
	l->number += l->error ? line - 1 : 0;
	l->rest = l->text;
	return l->error ? -1 : 1;
}

/* Is quoted text between these characters an operand, as in a="x y" or ("x","y")? */
static bool is_operand(char before, char after)
{
	return strchr("=<>~(,.:", before) && strchr(BLANKS "),.", after);
}

/* Remove the quotes from the word at *@at, and move past it. Return: 0 or -1. */
static int unquote(struct lines *l, char **at)
{
	char *p = *at, *to = p, before = 0;
	int depth = 0;

	while (*p && !strchr(BLANKS, *p)) {
		char *close;
		size_t len;

		if (!strchr(QUOTES, *p)) {
			depth += (*p == '{' || *p == '[') - (depth && (*p == '}' || *p == ']'));
			before = *to++ = *p++;
			continue;
		}
		close = strchr(p + 1, *p);
		if (!close)
			return failed(l, "a quote is not closed");
		/* Quotes of alternating kinds may follow each other, as in 'it'"'"'s'. */
		if (!depth && (before || close[1] == *p || !strchr(BLANKS QUOTES, close[1]))) {
			if (!is_operand(before, close[1]))
				return failed(l, LINES_INNER_QUOTES);
			l->inner_quotes = true;
		}
		len = (size_t)(close - p) + (depth ? 1 : -1);
		memmove(to, p + !depth, len);
		to += len;
		p = close + 1;
	}
	*at = p + (*p != 0);
	*to = 0;
	return 0;
}

static int split(struct lines *l, char *p, char **words)
{
	int n = 0;

	l->inner_quotes = false;
	for (p += strspn(p, BLANKS); *p && *p != '#'; p += strspn(p, BLANKS)) {
		if (n == LINE_WORDS_MAX)
			return failed(l, "too many words");
		words[n++] = p;
		if (unquote(l, &p))
			return -1;
	}
	return n;
}

int lines_next(struct lines *l, char **words)
{
	int n = 0;

	while (!n) {
		if (l->rest && *l->rest) {
			l->number++;
		} else {
			n = read_chunk(l);
			if (n <= 0)
				return n;
		}
		n = split(l, strsep(&l->rest, "\n"), words);
	}
	return n;
}
