/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds the known word that a mistyped one was probably meant to be. */
#ifndef _XOS_BASE_SUGGEST_H
#define _XOS_BASE_SUGGEST_H

#include <stddef.h>

/* Longer words are never suggested. */
#define SUGGEST_WORD_MAX 32

/**
 * struct suggestion - a search; initialize @typed and zero the rest
 * @typed: the unknown word
 * @best: the closest candidate so far; empty if none is close
 * @distance: its edit distance
 */
struct suggestion {
	const char *typed;
	char best[SUGGEST_WORD_MAX + 1];
	size_t distance;
};

/**
 * suggest_offer() - consider one candidate; the first of equally close ones wins
 * @s: the search
 * @word: the candidate
 */
void suggest_offer(struct suggestion *s, const char *word);

#endif
