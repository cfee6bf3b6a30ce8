/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Deferred removal. A command that removes many elements changes only the header and a few pages, in such
 * a way that readers can tell which stored elements are *stale*. A sweep deletes those later.
 */
#ifndef _XOS_REDIS_REMOVAL_REMOVAL_H
#define _XOS_REDIS_REMOVAL_REMOVAL_H

#include <frontends/redis/types/types.h>

/* Elements from which on a removal is deferred. */
#define REMOVAL_DEFER_ITEMS 4096

/* sweep.c */
/* Should a removal that would change @n items be deferred? */
bool removal_defers(const struct coll *k, uint64_t n);
/* Record in the header that there are further stale elements. */
void removal_note(struct coll *k);

/* set_pop.c */
/* Choose @n members, but not all, and make them stale. */
enum call_result set_pop_deferred(struct coll *k, uint64_t n, struct entries *out);
/* @stamp: the value of the member. */
bool set_member_stale(const struct redis_value *v, struct bytes stored_field, struct bytes stamp);
/* The value for a member that is added now. */
struct bytes set_stamp(const struct redis_value *v);

/* list_matches.c */
/* Positions in a list, counted and sorted from the end at which the search began. */
struct list_matches {
	uint64_t *at;
	size_t n;
	size_t cap;
};

/*
 * Find up to @wanted elements that equal @value, with memory only for the result. The transaction must not
 * have changed the list.
 */
enum call_result list_matches_find(struct coll *k, bool left, struct bytes value, uint64_t wanted,
				   struct list_matches *out);

#endif
