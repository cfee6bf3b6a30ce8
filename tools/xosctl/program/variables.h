/* SPDX-License-Identifier: GPL-2.0-or-later */
/* References to variables in the values of a program's environment. Results are in scratch memory. */
#ifndef _XOS_XOSCTL_PROGRAM_VARIABLES_H
#define _XOS_XOSCTL_PROGRAM_VARIABLES_H

/* Turn NAME=VALUE as it was typed into what the program gets. Return: an exit status. */
int variables_unescape(const char *pair, const char **out);
/* The value as it has to be typed. */
const char *variables_escape(const char *value);

#endif
