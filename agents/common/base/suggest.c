// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/suggest.h>

#include <ctype.h>
#include <stdbool.h>
#include <string.h>

static bool same(char a, char b)
{
	return tolower((unsigned char)a) == tolower((unsigned char)b);
}

static size_t least(size_t a, size_t b)
{
	return a < b ? a : b;
}

/* Optimal string alignment distance: swapping two adjacent letters is one edit. */
static size_t distance(const char *a, size_t a_len, const char *b, size_t b_len)
{
	size_t d[SUGGEST_WORD_MAX + 1][SUGGEST_WORD_MAX + 1] = { { 0 } };

	for (size_t i = 0; i <= a_len; i++) {
		for (size_t j = 0; j <= b_len; j++) {
			if (!i || !j) {
				d[i][j] = i + j;
				continue;
			}
			d[i][j] = least(least(d[i - 1][j], d[i][j - 1]) + 1,
					d[i - 1][j - 1] + !same(a[i - 1], b[j - 1]));
			if (i > 1 && j > 1 && same(a[i - 1], b[j - 2]) && same(a[i - 2], b[j - 1]))
				d[i][j] = least(d[i][j], d[i - 2][j - 2] + 1);
		}
	}
	return d[a_len][b_len];
}

void suggest_offer(struct suggestion *s, const char *word)
{
	size_t typed_len = strlen(s->typed), len = strlen(word), d;

	if (typed_len > SUGGEST_WORD_MAX || len > SUGGEST_WORD_MAX)
		return;
	d = distance(s->typed, typed_len, word, len);
	if (d > (len + 1) / 3 || (*s->best && d >= s->distance))
		return;
	memcpy(s->best, word, len + 1);
	s->distance = d;
}
