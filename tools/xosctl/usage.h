/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Questions about the syntax of a command, answered from the usage text in its table. Lower-case
 * words there are keywords, and upper-case words are operands.
 */
#ifndef _XOS_XOSCTL_USAGE_H
#define _XOS_XOSCTL_USAGE_H

#include <stdbool.h>

#include <common/base/suggest.h>

/**
 * struct usage_operands - the positional operands of a command
 * @n: their number, including optional ones
 * @required: how many of them are not optional
 * @data: bit i is set if operand i is user data, such as a key, and may look like an option
 * @repeats: the last one can be repeated
 * @opaque: the last one stands for arguments that are passed on to a service
 */
struct usage_operands {
	int n;
	int required;
	unsigned int data;
	bool repeats;
	bool opaque;
};

/**
 * usage_operands() - describe the operands in front of the first keyword
 * @usage: usage text
 *
 * Return: the description.
 */
struct usage_operands usage_operands(const char *usage);

/**
 * usage_has_keyword() - test for a keyword
 * @usage: usage text
 * @word: any word
 *
 * Return: whether @word is a keyword of the command.
 */
bool usage_has_keyword(const char *usage, const char *word);

/**
 * usage_data_follows() - test for a keyword that takes user data, as in "prefix KEY"
 * @usage: usage text
 * @word: any word
 *
 * Return: whether @word is such a keyword.
 */
bool usage_data_follows(const char *usage, const char *word);

/**
 * enum usage_value - what follows a word
 * @USAGE_NONE: it is a flag, or no keyword
 * @USAGE_ONE: a value, as in "[ keep N ]"
 * @USAGE_MANY: a value each time, as in "[ addr ADDRESS ]..." and "[ option NAME=VALUE ]"
 * @USAGE_REST: the rest of the line, as in "[ where QUERY... ]"
 */
enum usage_value { USAGE_NONE, USAGE_ONE, USAGE_MANY, USAGE_REST };

enum usage_value usage_value(const char *usage, const char *word);

/*
 * May @word follow again after @head? In "port N [ server S ] [ port N ... ]", both may after "port".
 * In "from A [ user U ] to A [ user U ]", "user" may after "from" and "to".
 */
bool usage_repeats_after(const char *usage, const char *word, const char *head);

/**
 * usage_suggest() - offer all keywords
 * @usage: usage text
 * @s: the search
 */
void usage_suggest(const char *usage, struct suggestion *s);

/* Of the command that is running, for suggestions. */
extern const char *running_usage;

#endif
