// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Restore keys: merge the backup with the grid in key order.
 *
 * A hash, list or set is replaced as a whole. Its elements are written first, under an id that
 * the grid does not use. One transaction then writes the header and marks the elements of the
 * previous collection as garbage. Readers, and the grid after an interrupted restore, therefore
 * see either the old or the new collection, and the collector never removes restored elements.
 */
#include "restore.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/random.h>

#include <common/base/be.h>

#include "agent.h"
#include "progress.h"
#include "restore_directory.h"
#include "scratch.h"

/* The last writes of a collection: header, garbage mark, removal of the unfinished mark. */
#define SWITCH_STEPS	 3
#define SWITCH_KEY_BYTES (WIRE_CTL_KEY_MAX + 2UL * (UNFINISHED_PREFIX_LEN + REDIS_ID_LEN))
#define SWITCH_BYTES	 (SWITCH_KEY_BYTES + REDIS_COLL_LEN + 1)

/**
 * struct merge - state of the stage
 * @r: the restore
 * @salt: XORed into the ids of collections; zero if the grid has no elements to collide with
 * @namespaces: those of the backup, or NULL
 * @space: the namespace whose keys are being changed
 * @probed: @is_operator is known
 * @is_operator: the caller may not write the keys of the directory
 */
struct merge {
	struct restore *r;
	struct redis_id salt;
	const struct dir_spaces *namespaces;
	struct dir_space space;
	bool probed;
	bool is_operator;
};

bool restore_covers(const struct restore *r, const struct backup_range *range)
{
	if (r->new_grid)
		return false;
	for (uint32_t i = 0; i < r->index.header.gaps_n; i++) {
		struct backup_range gap = r->index.header.gaps[i];

		if (range_intersect(&gap, range))
			return false;
	}
	return true;
}

static void mark_garbage(struct grid *g, const struct redis_id *id, enum redis_type type)
{
	uint8_t value = (uint8_t)type;
	struct backup_key key;

	grid_put(g, collection_key(&key, REDIS_GARBAGE, id, bytes_of(NULL, 0)),
		 bytes_of(&value, 1));
}

/* Write the elements of the backup's collection @from as those of @to. */
static void put_elements(struct restore *r, const struct redis_value *from,
			 const struct redis_value *to)
{
	uint8_t index[sizeof(uint64_t)];
	struct backup_range elements;
	struct backup_item item;
	struct backup_key key;
	uint64_t n = 0;

	range_of_elements(&elements, &from->id);
	index_for_each(&r->index, &elements, item) {
		struct bytes field =
			bytes_of(item.key.b + REDIS_ELEM_PREFIX, item.key.len - REDIS_ELEM_PREFIX);

		if (to->type == REDIS_LIST && redis_list_stale(from, field))
			continue;
		be64_store(index, to->head + n++);
		if (to->type == REDIS_LIST)
			field = bytes_of(index, sizeof(index));
		grid_put(&r->grid, collection_key(&key, REDIS_ELEM, &to->id, field), item.value);
	}
	r->written += n;
}

/* @old: the collection that the grid has under @key, or NULL. */
static void put_collection(struct merge *m, struct bytes key, const struct redis_value *saved,
			   const struct redis_value *old)
{
	struct restore *r = m->r;
	struct elements_found found = check_collection(&r->index, saved);
	struct redis_value v = *saved;
	struct backup_key unfinished;
	uint8_t *header;
	size_t bytes;
	bool large;

	if (!found.count)
		return;
	/* A tree cannot be renumbered: commands report the parts that are missing. */
	if (!found.whole && v.type < REDIS_ZSET) {
		v.count = found.count;
		v.head = REDIS_LIST_START;
	}
	/* put_elements() closes the gaps of a list. An incomplete set keeps all members that it has. */
	if (v.type == REDIS_LIST || (v.type == REDIS_SET && !found.whole)) {
		v.str = bytes_of(NULL, 0);
		v.sweep = (struct redis_sweep){ 0 };
	}
	bytes = SWITCH_BYTES - REDIS_COLL_LEN + redis_value_len(&v);
	header = malloc(redis_value_len(&v));
	if (!header) {
		r->status = fail(EXIT_REFUSED, "out of memory");
		return;
	}
	for (size_t i = 0; i < REDIS_ID_LEN; i++)
		v.id.b[i] ^= m->salt.b[i];
	large = !grid_reserve(&r->grid, found.count + SWITCH_STEPS,
			      found.key_bytes + SWITCH_KEY_BYTES, found.bytes + bytes);
	if (large)
		grid_put(&r->grid, unfinished_key(&unfinished, &v.id), key);
	put_elements(r, saved, &v);
	grid_reserve(&r->grid, SWITCH_STEPS, SWITCH_KEY_BYTES, bytes);
	if (large)
		grid_delete(&r->grid, backup_key_of(&unfinished));
	/* The ids are equal if the grid has only the header, as a format 1 restore left it. */
	if (old && memcmp(&old->id, &v.id, sizeof(v.id)) != 0)
		mark_garbage(&r->grid, &old->id, old->type);
	redis_value_encode(&v, header);
	grid_put(&r->grid, key, bytes_of(header, redis_value_len(&v)));
	free(header);
	r->written++;
}

/*
 * Is this item of the backup restored by itself? Elements are restored with their header, and
 * garbage is dropped. What only looks like an element is a binary key of a libxos client.
 */
static bool stands_alone(struct restore *r, const struct backup_item *item)
{
	struct bytes key = backup_key_of(&item->key);
	struct backup_item mark;
	struct backup_key k;
	struct redis_id id;

	switch (collection_part(key, item->value, &id)) {
	case PART_NONE:
		return !dht_key_reserved(key);
	case PART_ELEMENT:
		return !index_has_id(&r->index, IDS_IN_BACKUP, &id) &&
		       !index_get(&r->index,
				  collection_key(&k, REDIS_GARBAGE, &id, bytes_of(NULL, 0)),
				  &mark) &&
		       !index_get(&r->index, unfinished_key(&k, &id), &mark);
	default:
		return false;
	}
}

/* The whole name of a long Redis key is an item outside the key's prefix. */
static void put_name(struct restore *r, struct bytes key)
{
	uint8_t buf[NAME_ITEM_LEN];
	struct bytes name = name_item_key(key, buf);
	struct backup_item item;

	if (name.len && index_get(&r->index, name, &item))
		grid_put(&r->grid, name, item.value);
}

/* @current: the grid's item with the same key, or NULL. */
static void put_item(struct merge *m, const struct backup_item *item,
		     const struct grid_scan *current)
{
	struct bytes key = backup_key_of(&item->key);
	struct restore *r = m->r;
	struct redis_value v, old;
	bool had = current && collection_decode(key, current->value, &old);
	bool visible = current && !restore_dir_is_garbage(r->namespaces, key, current->value);

	restore_dir_advance(&r->grid, &m->space, key);
	if (restore_dir_put_head(&r->grid, key, item->value)) {
		r->written++;
		return;
	}
	restore_change_key(r,
			   visible ? restore_compare(r, key, item->value, current->value) : KEY_ADD,
			   key, item->value);
	put_name(r, key);
	if (collection_decode(key, item->value, &v)) {
		put_collection(m, key, &v, had ? &old : NULL);
		return;
	}
	if (had) {
		grid_reserve(&r->grid, SWITCH_STEPS, SWITCH_KEY_BYTES,
			     SWITCH_BYTES +
				     (item->value.len > WIRE_CTL_VALUE_MAX ? 0 : item->value.len));
		mark_garbage(&r->grid, &old.id, old.type);
	}
	grid_put(&r->grid, key, item->value);
	r->written++;
	progress_show("restore: %llu keys %s", (unsigned long long)r->written,
		      r->grid.dry_run ? "compared" : "written");
}

/* The restore of an operator leaves the records of the directory as they are. */
static bool is_off_limits(struct merge *m, struct bytes key)
{
	struct client *c;

	if (!dir_owns_key(key))
		return false;
	if (!m->probed && !m->r->system && !agent_open(AGENT_XOSD, &c)) {
		m->is_operator = grid_probe_system(c) == -EPERM;
		if (m->is_operator)
			restore_notice(
				m->r,
				"the records of the directory are not restored; that needs root");
	}
	m->probed = true;
	return m->is_operator;
}

/* Return: NULL unless the namespaces of the backup are known, and restored with its keys. */
static const struct dir_spaces *saved_namespaces(struct restore *r)
{
	struct dir_spaces *all = scratch_alloc(sizeof(*all));
	struct backup_item item;
	uint32_t line = 0;

	if (!r->system ||
	    !index_get(&r->index, bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN), &item) ||
	    dir_spaces_parse(item.value, all, &line))
		return NULL;
	return all;
}

/* The backup has no such item. */
static void remove_item(struct merge *m, struct bytes key, struct bytes value)
{
	struct restore *r = m->r;
	struct backup_range range;
	struct redis_value old;
	struct redis_id id;
	enum collection_part part = collection_part(key, value, &id);
	uint8_t buf[NAME_ITEM_LEN];
	struct bytes name = name_item_key(key, buf);

	range_of_key(&range, key);
	if (!restore_covers(r, &range) || is_off_limits(m, key) ||
	    (part != PART_NONE && !index_has_id(&r->index, IDS_REPLACED, &id)))
		return;
	restore_dir_advance(&r->grid, &m->space, key);
	if (restore_dir_is_log(key, value)) {
		grid_delete(&r->grid, key);
		return;
	}
	if (part == PART_NONE && !restore_dir_is_garbage(r->namespaces, key, value))
		restore_change_key(r, KEY_REMOVE, key, value);
	if (collection_decode(key, value, &old)) {
		grid_reserve(&r->grid, SWITCH_STEPS, SWITCH_KEY_BYTES, SWITCH_BYTES);
		mark_garbage(&r->grid, &old.id, old.type);
	}
	grid_delete(&r->grid, key);
	if (name.len)
		grid_delete(&r->grid, name);
	r->removed += part != PART_GARBAGE;
}

static void merge_range(struct merge *m, const struct backup_range *range)
{
	struct restore *r = m->r;
	struct backup_item item;
	struct grid_scan scan;
	bool more;

	grid_scan_begin(&scan, &r->grid, range, false);
	more = r->replace && grid_scan_next(&scan);
	index_for_each(&r->index, range, item) {
		struct bytes key = backup_key_of(&item.key);
		bool same;

		if (!stands_alone(r, &item) || is_off_limits(m, key) ||
		    restore_dir_is_garbage(m->namespaces, key, item.value) ||
		    restore_dir_is_log(key, item.value))
			continue;
		for (; more && bytes_cmp(scan.key, key) < 0; more = grid_scan_next(&scan))
			remove_item(m, scan.key, scan.value);
		same = more && bytes_eq(scan.key, key);
		put_item(m, &item, same ? &scan : NULL);
		if (same)
			more = grid_scan_next(&scan);
	}
	for (; more; more = grid_scan_next(&scan))
		remove_item(m, scan.key, scan.value);
	grid_scan_end(&scan);
	restore_dir_advance(&r->grid, &m->space, bytes_str(""));
	grid_flush(&r->grid);
}

/* Turn the elements that an interrupted restore of these keys left behind into garbage. */
static void drop_unfinished(struct restore *r)
{
	struct backup_range range;
	struct grid_scan scan;
	struct redis_id id;

	range_of_prefix(&range, bytes_str(UNFINISHED_PREFIX));
	grid_scan_begin(&scan, &r->grid, &range, false);
	while (grid_scan_next(&scan)) {
		if (collection_part(scan.key, scan.value, &id) != PART_UNFINISHED ||
		    !index_selects(&r->index, &r->want, scan.value))
			continue;
		mark_garbage(&r->grid, &id, REDIS_HASH);
		grid_delete(&r->grid, scan.key);
	}
	grid_scan_end(&scan);
	grid_flush(&r->grid);
}

/* Does the grid have elements or garbage marks? With @record, add their ids to IDS_REPLACED. */
static bool scan_ids(struct restore *r, bool record)
{
	const struct backup_range range = { .from = { 2, { REDIS_HIDDEN, REDIS_ELEM } },
					    .to = { 2, { REDIS_HIDDEN, REDIS_GARBAGE + 1 } } };
	struct grid_scan scan;
	struct redis_id id;
	bool any = false;

	grid_scan_begin(&scan, &r->grid, &range, false);
	while ((record || !any) && grid_scan_next(&scan)) {
		if (collection_part(scan.key, scan.value, &id) == PART_NONE)
			continue;
		any = true;
		if (record)
			index_add_id(&r->index, IDS_REPLACED, &id);
	}
	grid_scan_end(&scan);
	return any;
}

void restore_keys(struct restore *r)
{
	struct backup_range visible = { .to = { 1, { REDIS_HIDDEN } } };
	struct backup_range hidden = { .from = visible.to };
	/* If no previous collection survives, their elements go now and not in the background. */
	bool sweep = r->replace && !r->new_grid && range_is_all(&r->want) && !r->report.gaps &&
		     !r->report.incomplete;
	struct merge m = { .r = r, .namespaces = saved_namespaces(r) };

	drop_unfinished(r);
	if (scan_ids(r, sweep) && getentropy(m.salt.b, sizeof(m.salt.b)))
		r->status = fail(EXIT_REFUSED, "cannot get random bytes: %s", strerror(errno));
	if (range_intersect(&visible, &r->want))
		merge_range(&m, &visible);
	if (range_intersect(&hidden, &r->want))
		merge_range(&m, &hidden);
	for (uint8_t db = 1; db < index_databases(&r->index); db++) {
		if (range_in_database(&visible, &r->want, db))
			merge_range(&m, &visible);
	}
}

/* Return: NULL if the namespaces of the grid are not known. */
static const struct dir_spaces *current_namespaces(struct restore *r)
{
	struct dir_spaces *all = scratch_alloc(sizeof(*all));
	struct backup_item item;
	uint32_t line = 0;

	if (!grid_get(&r->grid, bytes_of(DIR_SPACES_KEY, DIR_SPACES_KEY_LEN), &item, NULL) ||
	    dir_spaces_parse(item.value, all, &line))
		return NULL;
	return all;
}

/* Until its keys are deleted, they look like any others to a scan. */
static bool flush_is_running(struct restore *r)
{
	struct backup_item item;

	return grid_get(&r->grid, bytes_str(REDIS_FLUSH_KEY), &item, NULL);
}

static int refuse_key(struct restore *r, struct bytes key, struct bytes value)
{
	struct bytes space = dir_index_name(key);
	struct wire_dir_record m;
	char text[KEY_TEXT_MAX];
	const char *what;

	if (flush_is_running(r))
		return fail(
			EXIT_REFUSED,
			"a FLUSHALL or FLUSHDB is still deleting keys in the background; nothing was restored. Repeat the restore when it has finished");
	if (space.len && !wire_dir_record_decode(value, &m))
		what = scratch_printf("the records of namespace %s", key_text(space, text));
	else
		what = scratch_printf("'%s'", key_text(key, text));
	if (r->status)
		return r->status;
	return fail(EXIT_REFUSED,
		    "there are keys already, such as %s; add 'replace' to overwrite them and delete"
		    " those that the backup lacks",
		    what);
}

static int refuse_remains(struct bytes key)
{
	char text[KEY_TEXT_MAX];

	return fail(
		EXIT_REFUSED,
		"the grid is still removing what was deleted from namespace %s; nothing was restored. Repeat the restore in a few minutes",
		key_text(dir_index_name(key), text));
}

/* The head and the log of a namespace without records are no obstacle: a restore renews both. */
static void refuse_keys_in(struct restore *r, const struct backup_range *range)
{
	struct grid_scan scan;
	struct redis_id id;

	grid_scan_begin(&scan, &r->grid, range, false);
	while (grid_scan_next(&scan)) {
		if (dir_owns_key(scan.key) && !r->namespaces)
			r->namespaces = current_namespaces(r);
		if (restore_dir_is_garbage(r->namespaces, scan.key, scan.value))
			r->status = refuse_remains(scan.key);
		else if (collection_part(scan.key, scan.value, &id) == PART_NONE &&
			 !restore_dir_is_log(scan.key, scan.value) &&
			 !restore_dir_is_head(scan.key, scan.value))
			r->status = refuse_key(r, scan.key, scan.value);
	}
	grid_scan_end(&scan);
}

void restore_keys_check(struct restore *r)
{
	struct backup_range range;

	if (r->system)
		r->namespaces = current_namespaces(r);
	for (uint8_t db = 0; !r->replace && db < index_databases(&r->index); db++) {
		if (range_in_database(&range, &r->want, db))
			refuse_keys_in(r, &range);
	}
}
