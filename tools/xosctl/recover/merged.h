/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The ordered map in which a salvage collects the newest record of each key. It is in a spool, so it
 * leaves no clear data on a disk. Functions that return int return 0 or a negative errno.
 */
#ifndef _XOS_XOSCTL_RECOVER_MERGED_H
#define _XOS_XOSCTL_RECOVER_MERGED_H

#include <common/store/store.h>

struct merged;

/* Return: NULL after an error, which is printed. */
struct merged *merged_new();
void merged_free(struct merged *m);

/* Append the record to @out. -ENOENT if there is none. */
[[nodiscard]] int merged_get(struct merged *m, struct bytes key, struct buf *out);
[[nodiscard]] int merged_put(struct merged *m, struct bytes key, struct bytes record);
/* Visit the keys in order. @visit may call merged_get(). */
[[nodiscard]] int merged_scan(struct merged *m, store_visit_fn visit, void *ctx);

#endif
