/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Buffers of many megabytes that last as long as the process. As static variables they would make each
 * command of a sanitizer build seven times slower, because LeakSanitizer reads all of them at exit.
 */
#ifndef _XOS_XOSCTL_LARGE_H
#define _XOS_XOSCTL_LARGE_H

#include <stddef.h>

/* Map @len zero bytes unless *@mem is set. Return: *@mem. The program ends if there is no memory. */
void *large_map(void **mem, size_t len);

/* Like a static variable of @len bytes. */
#define LARGE_STATIC(len)              \
	({                             \
		static void *_mem;     \
		large_map(&_mem, len); \
	})

#endif
