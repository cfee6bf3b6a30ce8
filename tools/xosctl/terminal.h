/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Much of the output comes from other users and machines. On a terminal, stdout and stderr therefore
 * escape all control characters but tabs and line ends, whichever command prints them.
 */
#ifndef _XOS_XOSCTL_TERMINAL_H
#define _XOS_XOSCTL_TERMINAL_H

#include <stdio.h>

/* Replace those of stdout and stderr that are terminals, before any output. */
void terminal_init(void);

/* Is stdout a terminal whose locale is not UTF-8? */
bool terminal_needs_ascii(void);

/* Send one of xosctl's own control sequences to stdout or stderr. */
void terminal_control(FILE *stream, const char *sequence);

#endif
