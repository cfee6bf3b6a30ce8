/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Questions before a command destroys something. Only a typed command asks, and -y answers yes.
 * Each text is a full sentence. The functions print their error and return an enum xosctl_exit.
 */
#ifndef _XOS_XOSCTL_CONFIRM_H
#define _XOS_XOSCTL_CONFIRM_H

#include "xosctl.h"

/* Would confirm() ask? */
bool confirm_asks(void);

/* A script continues silently. */
__attribute__((format(printf, 1, 2))) int confirm(const char *fmt, ...);

/* For a likely mistake that earlier releases accepted. A script continues with a warning. */
__attribute__((format(printf, 1, 2))) int confirm_or_warn(const char *fmt, ...);

/* This asks in a script too. Without a terminal it fails unless -y was given. */
__attribute__((format(printf, 1, 2))) int confirm_required(const char *fmt, ...);

/* Ask about repeated options and destructive commands. @typed is the word that chose @command. */
int confirm_command(const struct object *object, const struct command *command, const char *typed,
		    const struct args *args);

#endif
