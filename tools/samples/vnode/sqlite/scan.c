// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Finds the statements that control transactions before anything runs. SQLite's parser cannot:
 * it rejects a statement whose table an earlier one has yet to create.
 */
#include "sample.h"

#include <string.h>

struct token {
	const char *text;
	size_t len;
};

static const char *after(const char *text, const char *end)
{
	const char *at = strstr(text, end);

	return at ? at + strlen(end) : text + strlen(text);
}

static const char *skip_space(const char *at)
{
	for (;;) {
		at += strspn(at, " \t\n\v\f\r");
		if (!strncmp(at, "--", 2))
			at = after(at, "\n");
		else if (!strncmp(at, "/*", 2))
			at = after(at + 2, "*/");
		else if (!strncmp(at, "\xef\xbb\xbf", 3))
			at += 3;
		else
			return at;
	}
}

static bool in_word(unsigned char c)
{
	return c >= 0x80 || c == '_' || c == '$' || (c >= '0' && c <= '9') ||
	       ((c | 0x20) >= 'a' && (c | 0x20) <= 'z');
}

/* A word, a quoted text or one character. It is empty at the end of the text. */
static struct token next(struct token previous)
{
	const char *start = skip_space(previous.text + previous.len), *end = start;

	while (in_word((unsigned char)*end))
		end++;
	if (*start && strchr("'\"`[", *start))
		end = after(start + 1, (char[]){ *start == '[' ? ']' : *start, '\0' });
	else if (*start && end == start)
		end++;
	return (struct token){ start, (size_t)(end - start) };
}

static bool is(struct token t, const char *word)
{
	return t.len == strlen(word) && !sqlite3_strnicmp(t.text, word, (int)t.len);
}

static struct token skip(struct token t, const char *word)
{
	return is(t, word) ? next(t) : t;
}

/* Return: the first token of the next statement. */
static struct token next_statement(struct token t)
{
	while (t.len && !is(t, ";"))
		t = next(t);
	return next(t);
}

static bool creates_trigger(struct token t)
{
	t = skip(skip(skip(t, "EXPLAIN"), "QUERY"), "PLAN");
	return is(t, "CREATE") && is(skip(skip(next(t), "TEMP"), "TEMPORARY"), "TRIGGER");
}

static struct token unquoted(struct token t)
{
	return t.len >= 2 && strchr("'\"`[", *t.text) ? (struct token){ t.text + 1, t.len - 2 } : t;
}

static bool same_name(struct token a, struct token b)
{
	a = unquoted(a);
	b = unquoted(b);
	return a.len == b.len && !sqlite3_strnicmp(a.text, b.text, (int)a.len);
}

/* Releasing the outermost savepoint releases all, so only those with its name are counted. */
bool spans_transaction(const char *text)
{
	bool begun = false;
	struct token outermost = {};
	size_t savepoints = 0;

	for (struct token t = next((struct token){ text, 0 }); t.len; t = next_statement(t)) {
		bool rollback = is(t, "ROLLBACK");

		if (creates_trigger(t)) {
			while (t.len && !is(t, "END"))
				t = next_statement(t);
		} else if (is(t, "BEGIN")) {
			begun = true;
		} else if (is(t, "RELEASE") ||
			   (rollback && is(skip(next(t), "TRANSACTION"), "TO"))) {
			if (!begun && !savepoints)
				return true;
			savepoints -= !begun && !rollback &&
				      same_name(skip(next(t), "SAVEPOINT"), outermost);
		} else if (rollback || is(t, "COMMIT") || is(t, "END")) {
			if (!begun)
				return true;
			begun = false;
		} else if (!begun && is(t, "SAVEPOINT") &&
			   (!savepoints || same_name(next(t), outermost))) {
			outermost = next(t);
			savepoints++;
		}
	}
	return begun || savepoints;
}
