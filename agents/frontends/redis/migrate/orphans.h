/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Up to release 0.4.0, a write through another interface than Redis replaced a collection's header and
 * left its elements. With redis.free-orphans, one node searches for such orphans, once, and marks them as
 * garbage.
 */
#ifndef _XOS_REDIS_MIGRATE_ORPHANS_H
#define _XOS_REDIS_MIGRATE_ORPHANS_H

#include <node/node.h>

struct orphans;

/* Return: NULL without memory. */
struct orphans *orphans_create(struct env *env, struct node *node);
/* @o may be NULL. */
void orphans_destroy(struct orphans *o);

#endif
