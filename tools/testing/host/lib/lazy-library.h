/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_TESTING_LAZY_LIBRARY_H
#define _XOS_TESTING_LAZY_LIBRARY_H

#include <stdint.h>

void lazy_use(void);
long lazy_futex(uint32_t *word, long op, long value);

#endif
