// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A restore changes records without logging the changes, so it must invalidate the positions of
 * all watches. It starts a new log when it writes the head of a namespace, in case it is
 * interrupted, and again after the records, for the watches that began in between.
 */
#include "restore_directory.h"

#include <time.h>

#include <directory/migrate/record1.h>

#include "check.h"
#include "lack.h"

/* Attempts to count the records of a namespace while clients change them. */
#define COUNT_TRIES 3

/* This must match no more than is_garbage() in directory/ring/clean.c. */
bool restore_dir_is_garbage(const struct dir_spaces *all, struct bytes key, struct bytes value)
{
	const struct dir_space *s;
	struct wire_dir_record m;

	if (!all || !dir_owns_key(key) || key.len > RING_DIR_KEY_MAX ||
	    dir_index_used(all, key, &s))
		return false;
	if (wire_dir_record_decode(value, &m))
		return dir_index_internal(key);
	return !record1_awaits_namespace(&m);
}

bool restore_dir_is_log(struct bytes key, struct bytes value)
{
	struct wire_dir_change c;

	return dir_owns_key(key) && dir_index_internal(key) && !wire_dir_change_decode(value, &c);
}

bool restore_dir_is_head(struct bytes key, struct bytes value)
{
	struct wire_dir_head head;

	return dir_owns_key(key) && dir_index_internal(key) && !wire_dir_head_decode(value, &head);
}

uint64_t restore_dir_put_head(struct grid *g, struct bytes key, struct bytes value)
{
	uint8_t data[WIRE_DIR_HEAD_SIZE_MAX];
	struct buf b = buf_of(data, sizeof(data));
	struct wire_dir_head head;
	struct timespec t;
	uint64_t start;

	if (!dir_owns_key(key) || !dir_index_internal(key) || wire_dir_head_decode(value, &head))
		return 0;
	/* As in a new namespace, positions start at the time, which advances faster than they do. */
	clock_gettime(CLOCK_REALTIME, &t);
	start = (uint64_t)t.tv_sec * 1000000 + (uint64_t)t.tv_nsec / 1000;
	head = (struct wire_dir_head){ .first = start, .last = start, .records = head.records };
	if (wire_dir_head_encode(&head, &b))
		return 0;
	grid_put(g, key, buf_bytes(&b));
	return start;
}

/* The head counts the keys of the expiry index. */
static uint64_t count_records(struct grid *g, const struct dir_space *s)
{
	const struct bytes any = { 0 };
	uint8_t key[RING_DIR_KEY_MAX];
	struct backup_range range;
	struct grid_scan scan;
	uint64_t n = 0;

	backup_key_set(&range.from, bytes_of(key, dir_index_expiry(s, 0, any, key)));
	backup_key_set(&range.to, bytes_of(key, dir_index_expiry(s, UINT64_MAX, any, key)));
	grid_scan_begin(&scan, g, &range, false);
	while (grid_scan_next(&scan))
		n++;
	grid_scan_end(&scan);
	return n;
}

/*
 * Clients and the garbage collector may have added or removed records during the restore. A renewal
 * moves a key of the index, which a scan can then count twice. It changes only the head's version.
 */
static void recount(struct grid *g, const struct dir_space *s)
{
	uint8_t name[RING_DIR_KEY_MAX], data[WIRE_DIR_HEAD_SIZE_MAX];
	struct bytes key = bytes_of(name, dir_index_head(s, name));
	struct wire_dir_head head;
	uint64_t before, after, records;
	struct backup_item old;

	for (int i = 0; i < COUNT_TRIES; i++) {
		struct buf b = buf_of(data, sizeof(data));

		if (!grid_get(g, key, &old, &before))
			return;
		records = count_records(g, s);
		if (!grid_get(g, key, &old, &after) || wire_dir_head_decode(old.value, &head))
			return;
		head.records = records;
		if (*g->status || wire_dir_head_encode(&head, &b) ||
		    (before == after && grid_test_set(g, key, old.value, buf_bytes(&b))))
			return;
	}
	lack_add(
		&g->lacks,
		"namespace %s keeps changing, so the count for its quota may be wrong; stop its writers and repeat the restore with 'replace'",
		s->name);
}

static void restart_log(struct grid *g, const struct dir_space *s)
{
	uint8_t key[RING_DIR_KEY_MAX];
	struct backup_range old;
	struct backup_item head;
	struct grid_scan scan;
	uint64_t start;

	grid_flush(g);
	if (!grid_get(g, bytes_of(key, dir_index_head(s, key)), &head, NULL))
		return;
	start = restore_dir_put_head(g, backup_key_of(&head.key), head.value);
	if (!start)
		return;
	grid_flush(g);
	/* Nothing else would delete what clients have logged during the restore. */
	backup_key_set(&old.from, bytes_of(key, dir_index_log(s, 0, key)));
	backup_key_set(&old.to, bytes_of(key, dir_index_log(s, start, key)));
	grid_scan_begin(&scan, g, &old, false);
	while (grid_scan_next(&scan))
		grid_delete(g, scan.key);
	grid_scan_end(&scan);
}

void restore_dir_advance(struct grid *g, struct dir_space *at, struct bytes key)
{
	struct bytes name = dir_index_name(key);

	if (g->dry_run || bytes_eq(name, bytes_str(at->name)))
		return;
	if (at->name[0]) {
		restart_log(g, at);
		recount(g, at);
	}
	memcpy(at->name, name.data, name.len);
	at->name[name.len] = 0;
}
