// SPDX-License-Identifier: GPL-2.0-or-later
#include "text.h"

#include <string.h>
#include <unistd.h>

#include <common/base/escape.h>

#include "cmd.h"
#include "large.h"
#include "stream.h"

int text_unescape(char *s, struct bytes *out)
{
	int n = escape_undo(s, strlen(s), (uint8_t *)s);

	if (n < 0)
		return n;
	*out = bytes_of(s, (size_t)n);
	return 0;
}

const char *text_unescape_word(char *s, bool is_value, struct bytes *out)
{
	bool json = is_value && escape_resembles_json(bytes_str(s));

	if (!(json && strstr(s, "\\\\")) && !text_unescape(s, out))
		return nullptr;
	return json ? "write each backslash of JSON as \\x5c" : "a backslash starts \\\\ or \\xHH";
}

int text_parse(const char *what, char *s, struct bytes *out)
{
	const char *wrong = text_unescape_word(s, false, out);

	return wrong ? fail(EXIT_SYNTAX, "%s: %s", what, wrong) : EXIT_OK;
}

int text_take_value(struct args *args, const char *what, size_t max, struct bytes *out)
{
	char *word = args_next(args);

	if (!word)
		return fail(EXIT_SYNTAX, "%s is missing", what);
	if (strcmp(word, "-") != 0) {
		const char *wrong = text_unescape_word(word, true, out);

		if (wrong)
			return fail(EXIT_SYNTAX,
				    "%s: %s; or give '-', and the text as it is on standard input",
				    what, wrong);
	} else {
		uint8_t *input = LARGE_STATIC(TEXT_VALUE_MAX + 1);
		size_t len = 0;
		ssize_t n;

		if (stream_claim_stdin())
			return EXIT_SYNTAX;
		while ((n = read(STDIN_FILENO, input + len, max + 1 - len)) > 0)
			len += (size_t)n;
		if (n < 0)
			return fail(EXIT_SYNTAX, "standard input: %m");
		*out = bytes_of(input, len);
	}
	if (out->len > max)
		return fail(EXIT_SYNTAX, "%s is longer than %zu bytes", what, max);
	return EXIT_OK;
}
