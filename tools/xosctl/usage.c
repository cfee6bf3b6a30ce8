// SPDX-License-Identifier: GPL-2.0-or-later
#include "usage.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define TOKEN_SIZE (SUGGEST_WORD_MAX + 1)

static bool next_token(const char **usage, char *token)
{
	size_t len;

	*usage += strspn(*usage, " \n");
	len = strcspn(*usage, " \n");
	snprintf(token, TOKEN_SIZE, "%.*s", (int)len, *usage);
	*usage += len;
	return len;
}

static bool is_keyword(const char *token)
{
	return islower((unsigned char)*token);
}

static bool is_data(const char *token)
{
	static const char *const names[] = { "KEY",	"VALUE", "PREFIX", "TOPIC",
					     "MESSAGE", "ID",	 "TEXT" };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (!strcmp(token, names[i]))
			return true;
	}
	return false;
}

struct usage_operands usage_operands(const char *usage)
{
	struct usage_operands ops = { .opaque = strstr(usage, "ARGUMENT...") };
	bool optional = false;
	char token[TOKEN_SIZE];

	while (next_token(&usage, token) && !is_keyword(token)) {
		if (*token == '[' || *token == ']') {
			optional = true;
			ops.repeats |= strstr(token, "..") != NULL;
			continue;
		}
		/* A choice is one operand, of the kind of its first alternative. */
		if (*token == '{' && next_token(&usage, token))
			usage = strchrnul(usage, '}') + (strchr(usage, '}') != NULL);
		ops.data |= (unsigned int)is_data(token) << ops.n++;
		ops.required += !optional;
	}
	return ops;
}

static bool find_keyword(const char **usage, const char *word)
{
	char token[TOKEN_SIZE];

	while (next_token(usage, token)) {
		if (is_keyword(token) && !strcmp(token, word))
			return true;
	}
	return false;
}

bool usage_has_keyword(const char *usage, const char *word)
{
	return find_keyword(&usage, word);
}

bool usage_data_follows(const char *usage, const char *word)
{
	char token[TOKEN_SIZE];

	return find_keyword(&usage, word) && next_token(&usage, token) && is_data(token);
}

enum usage_value usage_value(const char *usage, const char *word)
{
	char token[TOKEN_SIZE];

	if (!find_keyword(&usage, word) || !next_token(&usage, token) ||
	    !isalpha((unsigned char)*token))
		return USAGE_NONE;
	if (strstr(token, "..."))
		return USAGE_REST;
	return strchr(token, '=') || !strncmp(usage, " ]..", strlen(" ]..")) ? USAGE_MANY :
									       USAGE_ONE;
}

static bool is_required(const char *usage, const char *word)
{
	const char *end = usage;
	int depth = 0;

	if (!find_keyword(&end, word))
		return false;
	for (; usage < end; usage++)
		depth += (*usage == '[' || *usage == '{') - (*usage == ']' || *usage == '}');
	return !depth;
}

bool usage_repeats_after(const char *usage, const char *word, const char *head)
{
	char token[TOKEN_SIZE];
	const char *at = usage;

	if (!find_keyword(&at, word))
		return false;
	if (usage_has_keyword(at, word) && is_required(usage, head))
		return true;
	if (!find_keyword(&usage, head) || at < usage)
		return false;
	return find_keyword(&usage, head) && at < usage && next_token(&usage, token) &&
	       next_token(&usage, token) && !strcmp(token, "...");
}

void usage_suggest(const char *usage, struct suggestion *s)
{
	char token[TOKEN_SIZE];

	while (next_token(&usage, token)) {
		if (is_keyword(token))
			suggest_offer(s, token);
	}
}
