/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Interrupts the event loop's thread when a script has used too much CPU time. */
#ifndef _XOS_REDIS_SERVER_WATCHDOG_H
#define _XOS_REDIS_SERVER_WATCHDOG_H

#include <stdint.h>

/* Create the timer of the calling thread, unless it has one. Return: 0 or a negative errno. */
int watchdog_open(void);

/* See struct redis_config.watchdog. */
uint64_t watchdog_set(uint64_t ns, void (*expired)(void));

#endif
