/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The syntax of one line of a configuration file. */
#ifndef _XOS_DAEMON_CONF_SYNTAX_H
#define _XOS_DAEMON_CONF_SYNTAX_H

#include <common/daemon/config.h>

/**
 * struct conf_line - a parsed line; the pointers are NULL for a blank line or a comment
 * @section: name in a section header
 * @name: name of an option
 * @value: its value, without quotes and comment
 */
struct conf_line {
	char *section;
	char *name;
	char *value;
};

/**
 * conf_line_parse() - parse a line
 * @text: the line without its ending; modified in place
 * @out: result; points into @text
 *
 * Return: NULL, or what is wrong.
 */
const char *conf_line_parse(char *text, struct conf_line *out);

/**
 * conf_value_parse() - parse a value that stands on a line of its own
 * @text: the line without its ending; modified in place
 * @out: result, without a name
 *
 * Return: NULL, or what is wrong.
 */
const char *conf_value_parse(char *text, struct conf_line *out);

/**
 * conf_name_eq() - compare names of sections or options
 * @known: a name from the table
 * @typed: a name from a file; letter case is ignored, and '_' stands for '-'
 *
 * Return: whether they are the same.
 */
bool conf_name_eq(const char *known, const char *typed);

/* Check the characters of a value. Return: NULL, or what is wrong. */
const char *conf_value_check(const char *value);

#endif
