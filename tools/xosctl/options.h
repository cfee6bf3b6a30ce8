/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Options, which may stand anywhere on a command line. */
#ifndef _XOS_XOSCTL_OPTIONS_H
#define _XOS_XOSCTL_OPTIONS_H

#include "xosctl.h"

/**
 * options_leading() - apply the options at the front of the words, and consume them
 * @args: words
 *
 * Return: EXIT_OK, or the exit status after printing an error.
 */
int options_leading(struct args *args);

/**
 * options_extract() - apply the options among the words after a command, and remove them
 * @args: the words after the command
 * @usage: the command's usage text
 *
 * A word that looks like an option stays if the command needs it as a key, a value or the like,
 * or if it follows "--".
 *
 * Return: EXIT_OK, or the exit status after printing an error.
 */
int options_extract(struct args *args, const char *usage);

/**
 * options_want_json() - look for -j before the command is known, for the format of an error
 * @args: words
 */
void options_want_json(const struct args *args);

#endif
