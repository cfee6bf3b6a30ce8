// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/conf/syntax.h>

#include <ctype.h>
#include <string.h>

#include <common/base/textfile.h>

/* Text that is pasted from a web page or a word processor has no-break spaces. */
#define NBSP "\xc2\xa0"

static size_t blank_len(const char *p)
{
	if (isspace((unsigned char)*p))
		return 1;
	return strncmp(p, NBSP, 2) ? 0 : 2;
}

static char *skip_blanks(char *p)
{
	while (blank_len(p))
		p += blank_len(p);
	return p;
}

/* Ends the string at @end, or before the blanks in front of it. */
static char *trim(char *start, char *end)
{
	for (;;) {
		if (end > start && blank_len(end - 1) == 1)
			end--;
		else if (end - start >= 2 && blank_len(end - 2) == 2)
			end -= 2;
		else
			break;
	}
	*end = 0;
	return skip_blanks(start);
}

static bool is_quote(char c)
{
	return c == '"' || c == '\'';
}

static bool is_comment(char c)
{
	return c == '#' || c == ';';
}

static bool only_comment(char *p)
{
	p = skip_blanks(p);
	return !*p || is_comment(*p);
}

/* A comment follows a blank, and is not inside a string literal of an expression. */
static char *unquoted_end(char *value)
{
	char *p, *close;

	for (p = value; *p; p++) {
		if (blank_len(p) && is_comment(p[blank_len(p)]))
			break;
		close = is_quote(p[1]) && strchr(" \t=~<>(,", *p) ? strchr(p + 2, p[1]) : NULL;
		if (close)
			p = close;
	}
	return p;
}

const char *conf_value_check(const char *value)
{
	uint32_t code;
	size_t n;

	for (const char *p = value; *p; p += n) {
		n = utf8_next(bytes_str(p), &code);
		if (!n)
			return "the value is not valid UTF-8; save the file as UTF-8";
		if (code < ' ' && code != '\t')
			return "the value contains a control character";
		if (p == value && code >= 0x2018 && code <= 0x201f)
			return "the value starts with a typographic quote; use \" or no quotes";
	}
	return NULL;
}

const char *conf_value_parse(char *text, struct conf_line *out)
{
	char *value = skip_blanks(text), *end;

	if (is_quote(*value)) {
		end = strchr(value + 1, *value);
		if (!end)
			return "the closing quote is missing";
		if (!only_comment(end + 1))
			return "unexpected text after the closing quote; quote the whole value";
		*end = 0;
		value++;
	} else if ((*value == ';' && value > text) ||
		   (*value == '#' && (!value[1] || blank_len(value + 1)))) {
		/* "colour = #ff0000" has a value; "rack = # none" does not. */
		*value = 0;
	} else {
		value = trim(value, unquoted_end(value));
	}
	out->value = value;
	return conf_value_check(value);
}

const char *conf_line_parse(char *text, struct conf_line *out)
{
	char *end;

	*out = (struct conf_line){ .section = NULL };
	text = skip_blanks(text);
	if (only_comment(text))
		return NULL;
	if (*text == '[') {
		end = strchr(text, ']');
		if (!end)
			return "the closing ']' is missing";
		if (!only_comment(end + 1))
			return "unexpected text after the section header; start a new line";
		out->section = trim(text + 1, end);
		return NULL;
	}
	end = strpbrk(text, "=:");
	if (!end || end == text)
		return "expected '[section]', 'name = value' or a '#' comment";
	out->name = trim(text, end);
	return conf_value_parse(end + 1, out);
}

bool conf_name_eq(const char *known, const char *typed)
{
	for (; *known; known++, typed++) {
		if (*known != (*typed == '_' ? '-' : tolower((unsigned char)*typed)))
			return false;
	}
	return !*typed;
}
