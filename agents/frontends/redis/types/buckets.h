/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A node's cached division of large hashes and sets into buckets of about equal size. */
#ifndef _XOS_REDIS_TYPES_BUCKETS_H
#define _XOS_REDIS_TYPES_BUCKETS_H

#include <frontends/redis/types/types.h>

/* Elements that a bucket is expected not to exceed. */
#define BUCKET_SLOTS 64

/* Bucket i has the fields from bucket_start() of i to that of i + 1. There are @n + 1 buckets. */
struct buckets {
	uint32_t n;
	struct resp_reply fields;
	struct resp_reply ends;
};

/* Empty for the first bucket and after the last one. */
struct bytes bucket_start(const struct buckets *b, uint32_t i);

/*
 * Continue to read the collection's buckets if they are missing or outdated. *@out is valid until
 * the next call, and NULL if there are none yet.
 */
enum call_result buckets_get(struct coll *k, const struct buckets **out);

/* The buckets no longer fit the collection. Unless they are @usable, they are dropped at once. */
void buckets_outdated(struct coll *k, bool usable);

#endif
