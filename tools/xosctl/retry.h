/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A command that reads something, changes it and writes it back makes the write conditional on what
 * it has read. If another command was faster, it starts again.
 */
#ifndef _XOS_XOSCTL_RETRY_H
#define _XOS_XOSCTL_RETRY_H

#include "xosctl.h"

/* Call @attempt until it does not return conflict(), for some seconds. Return: its exit status. */
int retry(int (*attempt)(void *ctx), void *ctx);

/* The same for a whole command. Each attempt gets a new copy of @args. */
int retry_command(int (*run)(struct args *args), struct args *args);

/*
 * The condition of a write did not hold. Return: a status that the caller must pass on to retry().
 * If no attempt will follow, this fails with the message @why.
 */
int conflict(const char *why);
/* Must @status be passed on to retry()? */
bool is_conflict(int status);

#endif
