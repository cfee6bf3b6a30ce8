/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Zeroed memory that lasts until the command ends. The program exits if there is none. */
#ifndef _XOS_XOSCTL_SCRATCH_H
#define _XOS_XOSCTL_SCRATCH_H

#include <stdbool.h>

#include <common/base/buf.h>
#include <common/base/index.h>

void *scratch_alloc(size_t size);
/* Take over @memory from malloc(), and return it. */
void *scratch_adopt(void *memory);
struct buf scratch_buf(size_t size);
/* A copy with a terminator. */
char *scratch_text(struct bytes value);
struct bytes scratch_copy(struct bytes value);
__attribute__((format(printf, 1, 2))) char *scratch_printf(const char *fmt, ...);
void scratch_release(void);

/* Return: the array @v of @n elements, or a copy, with space for one more. */
void *scratch_grow(void *v, uint32_t n, size_t size);

/* Append to a struct with the members v and n, which are zero at first. Return: the new element. */
#define SCRATCH_PUSH(list)                                                   \
	((list)->v = scratch_grow((list)->v, (list)->n, sizeof(*(list)->v)), \
	 &(list)->v[(list)->n++])

/* In scratch memory. */
struct name_list {
	const char **v;
	uint32_t n;
};

/* A set of strings; zeroed at first. It borrows them. */
struct name_set {
	struct index index;
};

/* Return: false if it has @name already. */
bool name_set_add(struct name_set *set, const char *name);

#endif
