/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Interrupts the event loop's thread periodically while it runs scripts, to limit their CPU time. */
#ifndef _XOS_REDIS_SERVER_WATCHDOG_H
#define _XOS_REDIS_SERVER_WATCHDOG_H

#include <stdbool.h>
#include <stdint.h>

/* Create the timer of the calling thread, unless it has one. Return: 0 or a negative errno. */
int watchdog_open(void);

/* See struct redis_config.watchdog. */
void watchdog_start(bool (*tick)(uint64_t ns));

#endif
