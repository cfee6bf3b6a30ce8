/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Gaps: key ranges that were unreadable when a damaged database was rebuilt. Each is a row of the new
 * database, which the store's user deletes once it has taken note of the loss. The key is
 * STORE_GAPS_FROM and a random number. The value is the length of @from in two bytes, @from and @to.
 */
#ifndef _XOS_STORE_REPAIR_GAP_H
#define _XOS_STORE_REPAIR_GAP_H

#include <common/base/be.h>
#include <common/store/store.h>

#define STORE_GAPS_FROM bytes_of("\0gap/", 5)
#define STORE_GAPS_TO	bytes_of("\0gap0", 5)
#define STORE_GAP_KEY	13
#define STORE_GAP_MAX	(STORE_GAP_KEY + 2 + 2 * STORE_KEY_MAX)

/* Rows in [@from, @to) may be missing. An empty @to is no bound. */
struct store_gap {
	struct bytes from;
	struct bytes to;
};

/* @mem: STORE_GAP_MAX bytes. */
static inline struct store_op store_gap_encode(struct store_gap gap, uint64_t random, uint8_t *mem)
{
	struct buf value = buf_of(mem + STORE_GAP_KEY, STORE_GAP_MAX - STORE_GAP_KEY);

	memcpy(mem, STORE_GAPS_FROM.data, STORE_GAPS_FROM.len);
	be64_store(mem + STORE_GAPS_FROM.len, random);
	be16_store(buf_reserve(&value, 2), (uint16_t)gap.from.len);
	buf_append(&value, gap.from.data, gap.from.len);
	buf_append(&value, gap.to.data, gap.to.len);
	return (struct store_op){ .key = bytes_of(mem, STORE_GAP_KEY), .value = buf_bytes(&value) };
}

/* A malformed value stands for all keys. */
static inline struct store_gap store_gap_decode(struct bytes value)
{
	size_t len = value.len < 2 ? 0 : be16_load(value.data);

	if (value.len < 2 + len)
		return (struct store_gap){ 0 };
	return (struct store_gap){ bytes_of(value.data + 2, len),
				   bytes_of(value.data + 2 + len, value.len - 2 - len) };
}

#endif
