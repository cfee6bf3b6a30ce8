/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Memory for large tables that are read at random. Huge pages save a TLB miss on each lookup, which
 * is expensive in a virtual machine. Small tables do not get them, so an idle node stays small.
 */
#ifndef _XOS_STORE_HUGE_H
#define _XOS_STORE_HUGE_H

#include <stddef.h>

#define HUGE_PAGE ((size_t)2 * 1024 * 1024)

/* Return: zeroed memory, aligned to HUGE_PAGE if @len is at least that; NULL without memory. */
void *huge_alloc(size_t len);
void huge_free(void *mem, size_t len);

/* Ask for huge pages for memory from huge_alloc(). The kernel may ignore this. */
void huge_advise(void *mem, size_t len);

#endif
