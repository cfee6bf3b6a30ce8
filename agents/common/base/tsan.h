/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Declares to ThreadSanitizer the ordering that liburcu provides, which it cannot observe. */
#ifndef _XOS_BASE_TSAN_H
#define _XOS_BASE_TSAN_H

#ifdef __SANITIZE_THREAD__
#include <sanitizer/tsan_interface.h>
#define tsan_release(object) __tsan_release(object)
#define tsan_acquire(object) __tsan_acquire(object)
#else
#define tsan_release(object) ((void)(object))
#define tsan_acquire(object) ((void)(object))
#endif

#endif
