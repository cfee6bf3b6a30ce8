/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A fiber is a function that runs on a stack of its own, in the caller's thread, and can pause. */
#ifndef _XOS_REDIS_FIBER_H
#define _XOS_REDIS_FIBER_H

#include <stdbool.h>

struct fiber;

/**
 * struct fiber_ops - fibers, which need system calls
 * @create: returns NULL without memory
 * @destroy: a paused function is abandoned, so its frames must own nothing; NULL is ignored
 * @run: call the function, or continue it if it has paused; returns true if it has returned
 * @pause: called by the function; @run then returns
 */
struct fiber_ops {
	struct fiber *(*create)(void (*fn)(void *ctx), void *ctx);
	void (*destroy)(struct fiber *f);
	bool (*run)(struct fiber *f);
	void (*pause)(struct fiber *f);
};

/* server/fiber.c */
extern const struct fiber_ops ucontext_fibers;

#endif
