/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A Bloom filter of the keys of another store. Every insert reads its key first, and the filter
 * answers most of those reads without a search. It is built by a scan in small steps, and built
 * again when it has taken as many keys as it was sized for, which also drops the deleted ones.
 */
#ifndef _XOS_STORE_FILTER_H
#define _XOS_STORE_FILTER_H

#include <common/store/store.h>

struct store_filter;

/*
 * @base: all writes to it must pass through the filter from now on.
 * @bytes_max: size of the filter for a large store; two exist during a scan.
 * @keys: estimate of the keys of @base. One that is over four times too low costs a second scan.
 * Return: the filter, or NULL without memory.
 */
struct store_filter *store_filter_open(struct store *base, size_t bytes_max, uint64_t keys);
void store_filter_close(struct store_filter *f);

struct store *store_filter_store(struct store_filter *f);

/* Scan up to @records, if a scan is due. Not to be called during another scan. */
void store_filter_step(struct store_filter *f, uint32_t records);

/* Return: an estimate of the keys, including recently deleted ones; 0 until the first scan ends. */
uint64_t store_filter_keys(const struct store_filter *f);

/* Reads that the filter has answered. */
uint64_t store_filter_answered(const struct store_filter *f);

#endif
