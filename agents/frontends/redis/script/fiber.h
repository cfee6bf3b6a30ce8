/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A function that runs on a stack of its own, in the caller's thread, and can pause. */
#ifndef _XOS_REDIS_SCRIPT_FIBER_H
#define _XOS_REDIS_SCRIPT_FIBER_H

#include <stdbool.h>

struct fiber;

/* Return: NULL without memory. */
struct fiber *fiber_new(void (*fn)(void *ctx), void *ctx);

/* A paused function is abandoned, so its frames must own nothing. */
void fiber_free(struct fiber *f);

/* Call the function, or continue it if it has paused. Return: true if it has returned. */
bool fiber_run(struct fiber *f);

/* Called by the function: return from fiber_run(). */
void fiber_pause(struct fiber *f);

#endif
