/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A chained hash table. Entries embed their node, and the caller compares keys.
 *
 * A zeroed table is empty, and index_add() grows it on the heap. Pure cores supply the buckets with
 * index_init() or index_rehash(), and add with index_link(). Entries with one hash are found newest
 * first until the table grows. index_add() and index_clear() free buckets, so they must not be used
 * on a table whose buckets the caller supplied.
 */
#ifndef _XOS_BASE_INDEX_H
#define _XOS_BASE_INDEX_H

#include <stddef.h>
#include <stdint.h>

#include <common/base/assert.h>

struct index_node {
	struct index_node *next;
	uint64_t hash;
};

#define INDEX_SMALL 16

/* It uses the buckets in @small until it has others. */
struct index {
	struct index_node **bucket;
	uint32_t mask;
	uint32_t n;
	struct index_node *small[INDEX_SMALL];
};

/* Cannot fail: without memory to grow, the chains become longer. */
void index_add(struct index *x, struct index_node *node, uint64_t hash);
/* Move all entries to other buckets, as for index_init(). The caller owns the old and the new ones. */
void index_rehash(struct index *x, struct index_node **bucket, uint32_t buckets);
/* Drop all entries, without touching them. */
void index_clear(struct index *x);

/* @bucket is zeroed, and @buckets is a power of two. */
static inline void index_init(struct index *x, struct index_node **bucket, uint32_t buckets)
{
	xassert(buckets && !(buckets & (buckets - 1)));
	*x = (struct index){ .bucket = bucket, .mask = buckets - 1 };
}

static inline struct index_node **index_bucket(struct index *x, uint64_t hash)
{
	return x->bucket ? &x->bucket[hash & x->mask] : &x->small[hash % INDEX_SMALL];
}

static inline void index_link(struct index *x, struct index_node *node, uint64_t hash)
{
	struct index_node **head = index_bucket(x, hash);

	*node = (struct index_node){ .next = *head, .hash = hash };
	*head = node;
	x->n++;
}

/* The pointer to @node. It walks the chain, so few entries should have the same hash. */
static inline struct index_node **index_link_to(struct index *x, const struct index_node *node)
{
	struct index_node **at = index_bucket(x, node->hash);

	while (*at != node) {
		xassert(*at);
		at = &(*at)->next;
	}
	return at;
}

static inline void index_del(struct index *x, struct index_node *node)
{
	*index_link_to(x, node) = node->next;
	x->n--;
}

/* For an entry that moves in memory: @to takes the place of @from in its chain. */
static inline void index_move(struct index *x, const struct index_node *from, struct index_node *to)
{
	*to = *from;
	*index_link_to(x, from) = to;
}

/* The next node with this hash; @after is NULL for the first one. */
static inline struct index_node *index_find(const struct index *x, uint64_t hash,
					    const struct index_node *after)
{
	struct index_node *node = after ? after->next : *index_bucket((struct index *)x, hash);

	while (node && node->hash != hash)
		node = node->next;
	return node;
}

static inline void *index_container(struct index_node *node, size_t offset)
{
	return node ? (char *)node - offset : NULL;
}

/* The entry that has @node as its @member, or NULL if @node is NULL. */
#define index_entry(node, type, member) ((type *)index_container(node, offsetof(type, member)))

/* Visit the entries with a hash. The loop must end once it has deleted @pos. */
#define index_for_each_hash(pos, x, key_hash, member)                                        \
	for ((pos) = index_entry(index_find(x, key_hash, NULL), __typeof__(*(pos)), member); \
	     (pos); (pos) = index_entry(index_find(x, (pos)->member.hash, &(pos)->member),   \
					__typeof__(*(pos)), member))

#endif
