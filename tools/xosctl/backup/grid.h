/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The grid as a restore sees it: paged scans and batched writes, retried while a node fails over. */
#ifndef _XOS_XOSCTL_BACKUP_GRID_H
#define _XOS_XOSCTL_BACKUP_GRID_H

#include "index.h"

/* Of one transaction; below the limits in kv/api/txn.h and the size of a control message. */
#define BATCH_STEPS_MAX	    64
#define BATCH_BYTES_MAX	    (80 * 1024UL)
#define BATCH_KEY_BYTES_MAX (14 * 1024UL)

/**
 * struct grid - a connection and its pending writes
 * @status: exit status shared with the caller. After the first error nothing is read or written
 * @dry_run: writes are discarded
 * @guard: if set, must return EXIT_OK before each batch of writes
 * @changed: a write has been sent
 * @lacks: see lack.h
 * @steps: pending writes
 * @n: how many
 * @system: they write reserved keys
 * @key_bytes: length of their keys
 * @used: bytes of @data
 * @data: their keys and values
 */
struct grid {
	int *status;
	bool dry_run;
	int (*guard)(void);
	bool changed;
	const char *lacks;
	struct wire_ctl_txn_step steps[BATCH_STEPS_MAX];
	uint32_t n;
	bool system;
	size_t key_bytes;
	size_t used;
	uint8_t data[BATCH_BYTES_MAX];
};

/* Call the guard. Return: false after any error. */
bool grid_may_write(struct grid *g);
/* Make sure that the next writes share a transaction. Return: false if they are too large. */
bool grid_reserve(struct grid *g, uint64_t steps, size_t key_bytes, size_t bytes);
void grid_put(struct grid *g, struct bytes key, struct bytes value);
void grid_delete(struct grid *g, struct bytes key);
void grid_flush(struct grid *g);
/* Write at once, if @key has the value @old. Return: false otherwise, and after any error. */
bool grid_test_set(struct grid *g, struct bytes key, struct bytes old, struct bytes value);

/**
 * struct grid_scan - items of a range, in order
 * @key: of the current item, valid until the next call
 * @value: the same
 * @version: its version: hybrid time in microseconds
 * @grid: private, as all below
 * @left: the range that is still to be read
 * @more: @left is not empty
 * @system: see grid_scan_begin()
 * @page: ctl-key-item messages
 * @len: bytes of them
 * @cap: size of @page
 * @at: offset of the next one
 * @n: messages in @page
 */
struct grid_scan {
	struct bytes key;
	struct bytes value;
	uint64_t version;
	struct grid *grid;
	struct backup_range left;
	bool more;
	bool system;
	uint8_t *page;
	size_t len;
	size_t cap;
	size_t at;
	uint32_t n;
};

/* With @system the scan includes the reserved keys of system_keys.h. */
void grid_scan_begin(struct grid_scan *s, struct grid *g, const struct backup_range *r,
		     bool system);
bool grid_scan_next(struct grid_scan *s);
void grid_scan_end(struct grid_scan *s);

/* Copy one item. @version may be NULL. */
bool grid_get(struct grid *g, struct bytes key, struct backup_item *item, uint64_t *version);

/* May this user write system keys? Return: 0; -EPERM; otherwise as client_call(). */
struct client;
int grid_probe_system(struct client *c);

#endif
