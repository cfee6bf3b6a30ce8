/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * An ordered map inside a collection: a B+ tree whose pages are elements of the collection.
 * Inner pages count the entries below each child, so a lookup by key or by rank reads one page
 * per level. Documentation/design/redis-types.rst has the format.
 *
 * An operation that returns CALL_WAIT has requested pages and left the tree consistent, so a
 * handler can go on to request the pages of its other arguments. Entries that are returned stay
 * valid until the end of the pass.
 */
#ifndef _XOS_REDIS_TYPES_TREE_H
#define _XOS_REDIS_TYPES_TREE_H

#include <frontends/redis/types/types.h>

/* An inner page with four keys must fit in an item. */
#define TREE_KEY_MAX (1024UL * 1024)

/* Tree @number of collection @k. A tree without entries has no pages. */
struct tree {
	struct coll *k;
	uint64_t number;
};

enum call_result tree_count(struct tree t, uint64_t *n);
/* The number of entries with smaller keys. */
enum call_result tree_rank(struct tree t, struct bytes key, uint64_t *rank);
enum call_result tree_get(struct tree t, struct bytes key, struct bytes *value, bool *found);
/* Append @n entries, which must exist, from @rank on. */
enum call_result tree_read(struct tree t, uint64_t rank, uint64_t n, struct entries *out);
enum call_result tree_all(struct tree t, struct entries *out);
/* Insert an entry, or replace its value. */
enum call_result tree_put(struct tree t, struct bytes key, struct bytes value);
/*
 * Delete @n entries, which must exist, from @rank on. Whole leaves are not read. If removal_defers(), whole
 * subtrees are only detached.
 */
enum call_result tree_cut(struct tree t, uint64_t rank, uint64_t n);
/* Delete some detached pages of a collection. *@found: there were any. */
enum call_result tree_sweep(struct coll *k, bool *found);
enum call_result tree_del(struct tree t, struct bytes key, bool *found);
/*
 * Add a key that is known to be absent, or delete one that is known to exist. Such changes collect in
 * the parent of the leaf, so most of them neither read nor write it. This is for trees without
 * values, and in place of tree_put().
 */
enum call_result tree_toggle(struct tree t, struct bytes key, bool add);
/* Request the pages that tree_toggle() always needs. */
enum call_result tree_prefetch(struct tree t, struct bytes key);
/* Store the copy of a page of another collection. Pages must not be written in any other way. */
enum call_result tree_page_copy(struct coll *k, struct bytes field, struct bytes page);

/* A packed collection has one tree, of one page, in its header. May a key without value be added? */
bool tree_packed_fits(const struct coll *k, struct bytes key);
/* Its next entry; *@at is 0 at first. Return: false after the last one. */
bool tree_packed_next(const struct coll *k, size_t *at, struct entry *e);
/* Make the page an element, as the root of tree 0. */
enum call_result tree_unpack(struct coll *k);

#endif
