/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads batch files and transaction scripts, in the encodings of <common/base/textfile.h>. */
#ifndef _XOS_XOSCTL_LINES_H
#define _XOS_XOSCTL_LINES_H

#include <stdbool.h>
#include <stdio.h>

/* Words on one line. */
#define LINE_WORDS_MAX	64
/* Bytes that are held at once: one line, or a whole file that is UTF-16 or has no LF. */
#define LINES_CHUNK_MAX (64UL * 1024 * 1024)

#define LINES_INNER_QUOTES \
	"quotes inside a word are ambiguous; put the whole word in the other kind of quotes, or write them as \\x22 or \\x27"

/**
 * struct lines - an open file
 * @number: of the line that was read last
 * @error: why lines_next() failed
 * @inner_quotes: quotes were removed inside a word of the line, as in a="x y". That is wrong if
 *	the word is user data, so the caller then fails with LINES_INNER_QUOTES
 * @in: the stream
 * @raw: the current chunk, as read
 * @raw_size: size of that buffer
 * @text: the current chunk, decoded
 * @rest: its lines that have not been returned yet
 */
struct lines {
	unsigned int number;
	const char *error;
	bool inner_quotes;
	FILE *in;
	char *raw;
	size_t raw_size;
	char *text;
	char *rest;
};

/**
 * lines_open() - open a file
 * @l: result
 * @path: the file, or "-" for standard input
 *
 * Return: EXIT_OK, or EXIT_SYNTAX after printing the error.
 */
int lines_open(struct lines *l, const char *path);

/**
 * lines_next() - read the next line that has words
 * @l: the file
 * @words: LINE_WORDS_MAX pointers, valid until the next call
 *
 * Words are separated by blanks, except within single or double quotes. A '#' at the start of a
 * word begins a comment. A line from a pipe is returned without waiting for the next one.
 * Quotes within braces or brackets are kept, so that JSON needs no further quoting.
 *
 * Return: the number of words; 0 at the end; -1 with @l->error set.
 */
int lines_next(struct lines *l, char **words);

/**
 * lines_close() - release the file
 * @l: the file
 */
void lines_close(struct lines *l);

#endif
