// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/index.h>

#include <stdlib.h>

static uint32_t bucket_count(const struct index *x)
{
	return x->bucket ? x->mask + 1 : INDEX_SMALL;
}

void index_rehash(struct index *x, struct index_node **bucket, uint32_t buckets)
{
	struct index_node *node;
	struct index to;

	index_init(&to, bucket, buckets);
	for (uint32_t i = 0; i < bucket_count(x); i++) {
		struct index_node **head = index_bucket(x, i);

		while ((node = *head)) {
			*head = node->next;
			index_link(&to, node, node->hash);
		}
	}
	xassert(to.n == x->n);
	*x = to;
}

static void index_grow(struct index *x)
{
	uint32_t buckets = 4 * bucket_count(x);
	struct index_node **old = x->bucket,
			  **bucket = calloc(buckets, sizeof(struct index_node *));

	if (!bucket)
		return;
	index_rehash(x, bucket, buckets);
	free(old);
}

void index_add(struct index *x, struct index_node *node, uint64_t hash)
{
	if (x->n >= 2 * INDEX_SMALL && x->n > x->mask)
		index_grow(x);
	index_link(x, node, hash);
}

void index_clear(struct index *x)
{
	if (!x->n && !x->bucket)
		return;
	free(x->bucket);
	*x = (struct index){ 0 };
}
