/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Recent events, as this node has observed them. It compares successive views of the grid, which
 * it has anyway, so events cost no messages and are also recorded without a quorum.
 */
#ifndef _XOS_CONSOLE_EVENTS_H
#define _XOS_CONSOLE_EVENTS_H

/* Events that are kept, in memory. */
#define EVENTS_MAX 256

struct events;
struct requests;

/* Return: NULL without memory. */
struct events *events_create(const struct requests *all);

/* NULL is ignored. */
void events_destroy(struct events *e);

#endif
