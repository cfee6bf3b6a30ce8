/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Sorted sets: one element for each member with its score, and a tree ordered by score. */
#ifndef _XOS_REDIS_TYPES_ZSET_H
#define _XOS_REDIS_TYPES_ZSET_H

#include <frontends/redis/types/tree.h>

struct member {
	struct bytes name;
	double score;
};

/* A growing array, zeroed at first. */
struct members {
	struct member *at;
	size_t n;
	size_t cap;
};

/* One end of a range of scores. */
struct score_bound {
	double score;
	bool exclusive;
};

enum call_result members_add(struct call *c, struct members *m, struct bytes name, double score);
void members_sort_by_score(struct call *c, struct members *m);
/* Members, with scores as pairs in RESP3 and in turn in RESP2. */
enum call_result reply_members(struct call *c, const struct members *m, bool scores);

enum call_result zset_score(struct coll *k, struct bytes name, double *score, bool *found);
/* Decode an element whose field starts with ZSET_MEMBER. */
enum call_result zset_member_decode(struct coll *k, struct entry element, struct member *out);
/* Has a deferred removal left the element of this member behind? */
enum call_result zset_member_stale(struct coll *k, struct member m, bool *stale);
/* Add a member, or change its score if @old is given. Both update the count. */
enum call_result zset_put(struct coll *k, struct member m, const double *old);
enum call_result zset_del(struct coll *k, struct member m);
/* Request the pages that adding @m needs. */
void zset_prefetch(struct coll *k, struct member m);
enum call_result zset_rank(struct coll *k, struct member m, uint64_t *rank);
/* The rank at which a range starts, or with @upper the rank after its end. */
enum call_result zset_score_rank(struct coll *k, struct score_bound bound, bool upper,
				 uint64_t *rank);
/* The same for a name, if the names are in the order of their scores. */
enum call_result zset_name_rank(struct coll *k, struct bytes name, bool after, uint64_t *rank);
/* Append @n members from @rank on, the last one first if @reverse. */
enum call_result zset_read(struct coll *k, uint64_t rank, uint64_t n, bool reverse,
			   struct members *out);
/* Delete @n members from @rank on, and save the header. */
enum call_result zset_cut(struct coll *k, uint64_t rank, uint64_t n, const char *event);
/* Replace @key with these members, which are different, and reply with their number. */
enum call_result zset_store(struct call *c, struct bytes key, struct members *m, const char *event);

/* Options of ZADD. */
struct zadd {
	bool nx, xx, gt, lt, ch, incr;
};

/* Add @m to argument 1 and reply, as ZADD does. */
enum call_result zset_add(struct call *c, const struct zadd *o, const struct members *m);

#endif
