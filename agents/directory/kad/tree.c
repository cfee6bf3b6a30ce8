// SPDX-License-Identifier: GPL-2.0-or-later
#include <directory/kad/tree.h>

#include <stdbool.h>
#include <stddef.h>

static uint64_t priority(const struct tree_node *n)
{
	uint64_t x = n->major * 0x9e3779b97f4a7c15ULL + n->minor;

	x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9ULL;
	x = (x ^ x >> 27) * 0x94d049bb133111ebULL;
	return x ^ x >> 31;
}

static bool is_below(const struct tree_node *n, uint64_t major, uint64_t minor)
{
	return n->major != major ? n->major < major : n->minor < minor;
}

void tree_insert(struct tree_node **root, struct tree_node *n, uint64_t major, uint64_t minor)
{
	struct tree_node **side[2] = { &n->child[0], &n->child[1] }, *rest;
	uint64_t rank;

	n->major = major;
	n->minor = minor;
	rank = priority(n);
	while (*root && priority(*root) > rank)
		root = &(*root)->child[is_below(*root, major, minor)];
	rest = *root;
	*root = n;
	/* Split the subtree that was here into the two children. */
	while (rest) {
		bool below = is_below(rest, major, minor);

		*side[!below] = rest;
		side[!below] = &rest->child[below];
		rest = rest->child[below];
	}
	*side[0] = NULL;
	*side[1] = NULL;
}

void tree_remove(struct tree_node **root, struct tree_node *n)
{
	struct tree_node *side[2] = { n->child[0], n->child[1] };

	while (*root != n)
		root = &(*root)->child[is_below(*root, n->major, n->minor)];
	while (side[0] && side[1]) {
		bool high = priority(side[1]) > priority(side[0]);

		*root = side[high];
		root = &side[high]->child[!high];
		side[high] = *root;
	}
	*root = side[0] ? side[0] : side[1];
}

struct tree_node *tree_from(struct tree_node *root, uint64_t major, uint64_t minor)
{
	struct tree_node *best = NULL;

	while (root) {
		bool below = is_below(root, major, minor);

		best = below ? best : root;
		root = root->child[below];
	}
	return best && best->major == major ? best : NULL;
}

struct tree_node *tree_find(struct tree_node *root, uint64_t major, uint64_t minor)
{
	struct tree_node *n = tree_from(root, major, minor);

	return n && n->minor == minor ? n : NULL;
}

struct tree_node *tree_first(struct tree_node *root)
{
	while (root && root->child[0])
		root = root->child[0];
	return root;
}

struct tree_node *tree_next(struct tree_node *root, const struct tree_node *n)
{
	struct tree_node *best = NULL;

	while (root) {
		bool after = is_below(n, root->major, root->minor);

		best = after ? root : best;
		root = root->child[!after];
	}
	return best;
}
