/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Lets AddressSanitizer see the use of memory that is kept for reuse. Other builds need no headers of it. */
#ifndef _XOS_BASE_POISON_H
#define _XOS_BASE_POISON_H

#ifdef XOS_DEBUG
#include <sanitizer/asan_interface.h>
#else
#define ASAN_POISON_MEMORY_REGION(at, len)   ((void)0)
#define ASAN_UNPOISON_MEMORY_REGION(at, len) ((void)0)
#endif

#endif
