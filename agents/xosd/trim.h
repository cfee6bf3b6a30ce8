/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Returns free heap memory to the system. free() does so only at the top of the heap. */
#ifndef _XOS_XOSD_TRIM_H
#define _XOS_XOSD_TRIM_H

#include <common/env/env.h>

struct trim {
	struct env *env;
	struct env_timer timer;
	uint32_t periods;
};

/* @t is in use until the event loop ends. */
void trim_start(struct trim *t, struct env *env);

#endif
