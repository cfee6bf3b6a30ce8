/* SPDX-License-Identifier: GPL-2.0-or-later */
/* An ordered map of nodes that the caller allocates: a treap, with priorities hashed from keys. */
#ifndef _XOS_DIRECTORY_TREE_H
#define _XOS_DIRECTORY_TREE_H

#include <stdint.h>

/**
 * struct tree_node - a node; ordered by @major, then @minor, which together are unique
 * @child: lower and higher keys
 * @major: first part of the key
 * @minor: second part
 */
struct tree_node {
	struct tree_node *child[2];
	uint64_t major;
	uint64_t minor;
};

void tree_insert(struct tree_node **root, struct tree_node *n, uint64_t major, uint64_t minor);
void tree_remove(struct tree_node **root, struct tree_node *n);
/* The first node with this @major and at least this @minor, or NULL. */
struct tree_node *tree_from(struct tree_node *root, uint64_t major, uint64_t minor);
/* The node with this key, or NULL. */
struct tree_node *tree_find(struct tree_node *root, uint64_t major, uint64_t minor);
/* The node with the lowest key, or NULL. */
struct tree_node *tree_first(struct tree_node *root);
/* The node after @n, or NULL. */
struct tree_node *tree_next(struct tree_node *root, const struct tree_node *n);

#endif
