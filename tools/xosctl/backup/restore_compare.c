// SPDX-License-Identifier: GPL-2.0-or-later
/* Find out whether a restore changes a key. Equal collections can be stored differently. */
#include "restore.h"

static struct bytes field_of(struct bytes key)
{
	return bytes_of(key.data + REDIS_ELEM_PREFIX, key.len - REDIS_ELEM_PREFIX);
}

/* The tree of a sorted set follows from its members, but its shape depends on their history. */
static bool is_content(const struct redis_value *v, struct bytes key)
{
	struct bytes field = field_of(key);

	if (v->type == REDIS_ZSET)
		return field.len && field.data[0] == ZSET_MEMBER;
	return v->type != REDIS_LIST || !redis_list_stale(v, field);
}

static bool next_content(struct grid_scan *scan, const struct redis_value *v)
{
	while (grid_scan_next(scan)) {
		if (is_content(v, scan->key))
			return true;
	}
	return false;
}

/* The indexes of a list and the values of a set's items are not visible to clients. */
static bool same_elements(struct restore *r, const struct redis_value *saved,
			  const struct redis_value *current)
{
	struct backup_range range;
	struct backup_item item;
	struct grid_scan scan;
	bool same = true;

	range_of_elements(&range, &current->id);
	grid_scan_begin(&scan, &r->grid, &range, false);
	range_of_elements(&range, &saved->id);
	index_for_each(&r->index, &range, item) {
		struct bytes key = backup_key_of(&item.key);

		if (!is_content(saved, key))
			continue;
		same = next_content(&scan, current) &&
		       (saved->type == REDIS_LIST || bytes_eq(field_of(key), field_of(scan.key))) &&
		       (saved->type == REDIS_SET || bytes_eq(item.value, scan.value));
		if (!same)
			break;
	}
	same = same && !next_content(&scan, current);
	grid_scan_end(&scan);
	return same;
}

/* Only in a list does the key of an item show that it is stale. */
static bool is_comparable(const struct redis_value *v)
{
	return redis_has_elements(v) && (v->type == REDIS_LIST || !v->sweep.due_ms);
}

static uint64_t length_of(const struct redis_value *v)
{
	return v->type == REDIS_STREAM ? v->head : v->count;
}

enum key_change restore_compare(struct restore *r, struct bytes key, struct bytes saved,
				struct bytes current)
{
	struct redis_value a, b;

	if (!collection_decode(key, saved, &a) && !collection_decode(key, current, &b))
		return bytes_eq(saved, current) ? KEY_SAME : KEY_CHANGE;
	redis_value_decode(current, &b);
	if (a.type != b.type || a.expire_ms != b.expire_ms || length_of(&a) != length_of(&b))
		return KEY_CHANGE;
	/* One request for each collection would slow down the restore itself. */
	if (!r->grid.dry_run || !is_comparable(&a) || !is_comparable(&b))
		return KEY_OVERWRITE;
	return same_elements(r, &a, &b) ? KEY_SAME : KEY_CHANGE;
}
