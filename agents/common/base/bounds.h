/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Arrays whose length the compiler knows, so that _FORTIFY_SOURCE and UBSan check accesses to them. */
#ifndef _XOS_BASE_BOUNDS_H
#define _XOS_BASE_BOUNDS_H

/*
 * For a flexible array or a pointer: @member, which is declared before it, has the number of
 * elements. Set that member before the first access.
 */
#define counted_by(member) __attribute__((__counted_by__(member)))

#endif
