// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/merge.h>

void store_merge_from(struct store_merge *m, struct bytes from)
{
	for (int i = 0; i < STORE_MERGE_MAPS; i++) {
		if (m->map[i])
			m->at[i] = store_map_find(m->map[i], from, NULL);
	}
}

/* The first item that is left, from the newest map that has it. */
static struct store_item *merge_peek(const struct store_merge *m)
{
	struct store_item *first = NULL;

	for (int i = 0; i < STORE_MERGE_MAPS; i++) {
		struct store_item *item = m->map[i] ? store_map_at(m->map[i], m->at[i]) : NULL;

		if (item && (!first || bytes_cmp(store_item_key(item), store_item_key(first)) < 0))
			first = item;
	}
	if (first && m->to.len && bytes_cmp(store_item_key(first), m->to) >= 0)
		return NULL;
	return first;
}

/* Go behind a key in all maps. */
static void merge_pass(struct store_merge *m, struct bytes key)
{
	for (int i = 0; i < STORE_MERGE_MAPS; i++) {
		struct store_item *item = m->map[i] ? store_map_at(m->map[i], m->at[i]) : NULL;

		if (item && bytes_eq(store_item_key(item), key))
			store_map_next(m->map[i], &m->at[i]);
	}
}

/* Visit one item, if it is not the mark of a removal. */
static void merge_item(struct store_merge *m, struct store_item *item)
{
	merge_pass(m, store_item_key(item));
	if (!item->del)
		store_merge_visit(m, store_item_key(item), store_item_value(item));
}

bool store_merge_row(struct store_merge *m, struct bytes key)
{
	struct store_item *item;
	int c = -1;

	while (!m->ended && c < 0) {
		item = merge_peek(m);
		c = item ? bytes_cmp(store_item_key(item), key) : 1;
		if (c <= 0)
			merge_item(m, item);
	}
	return !m->ended && c > 0;
}

void store_merge_rest(struct store_merge *m)
{
	struct store_item *item;

	while (!m->ended && (item = merge_peek(m)))
		merge_item(m, item);
}
