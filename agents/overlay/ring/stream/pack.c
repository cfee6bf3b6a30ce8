// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/stream/pack.h>

#include <errno.h>

#include <common/base/be.h>
#include <common/base/bytes_common.h>
#include <common/base/minmax.h>

#define HEADER_LEN 8
#define DELTA_MAX  40

/* What the deltas refer to. */
struct previous {
	uint8_t header[HEADER_LEN];
	uint8_t record[DELTA_MAX];
	struct bytes key;
};

static void delta_put(struct buf *out, uint8_t *old, const uint8_t *new, size_t len)
{
	uint8_t *at = out->data + out->len, *mask = at;

	for (size_t i = 0; i < len; i++) {
		if (i % 8 == 0) {
			mask = at++;
			*mask = 0;
		}
		if (old[i] != new[i]) {
			*mask |= 1U << i % 8;
			*at++ = old[i] = new[i];
		}
	}
	out->len = (size_t)(at - out->data);
}

static void tail_put(struct buf *out, struct bytes all, size_t from)
{
	if (all.len > from)
		buf_append(out, all.data + from, all.len - from);
}

void page_pack(const struct page *p, struct buf *out)
{
	struct previous prev = { 0 };

	for (const struct page_item *it = p->item; it < p->item + p->n; it++) {
		size_t shared = bytes_common_head(prev.key.data, it->key.data,
						  min_u64(prev.key.len, it->key.len));
		uint8_t header[HEADER_LEN];

		xassert(out->cap - out->len >= it->key.len + it->record.len + PACK_OVERHEAD);
		be16_store(header, (uint16_t)shared);
		be16_store(header + 2, (uint16_t)it->key.len);
		be32_store(header + 4, (uint32_t)it->record.len);
		delta_put(out, prev.header, header, HEADER_LEN);
		tail_put(out, it->key, shared);
		delta_put(out, prev.record, it->record.data, min_u64(it->record.len, DELTA_MAX));
		tail_put(out, it->record, DELTA_MAX);
		prev.key = it->key;
	}
}

static bool take(struct bytes *in, uint8_t *out, size_t len)
{
	if (len > in->len)
		return false;
	memcpy(out, in->data, len);
	*in = bytes_of(in->data + len, in->len - len);
	return true;
}

static bool delta_take(struct bytes *in, uint8_t *old, size_t len)
{
	for (size_t base = 0; base < len; base += 8) {
		uint8_t mask;

		if (!take(in, &mask, 1))
			return false;
		for (; mask; mask &= mask - 1) {
			if (!take(in, old + base + __builtin_ctz(mask), 1))
				return false;
		}
	}
	return true;
}

static bool item_take(struct page *p, struct bytes *in, struct previous *prev)
{
	size_t shared = be16_load(prev->header), key_len = be16_load(prev->header + 2);
	size_t len = be32_load(prev->header + 4), head = min_u64(len, DELTA_MAX);
	uint8_t *key = p->mem + p->len;

	if (shared > min_u64(key_len, prev->key.len) || key_len > RING_KEY_MAX ||
	    len > PAGE_RECORD_MAX || p->len + key_len + len > PAGE_ROOM || p->n == PAGE_ITEMS_MAX)
		return false;
	if (!take(in, key + shared, key_len - shared) || !delta_take(in, prev->record, head) ||
	    !take(in, key + key_len + head, len - head))
		return false;
	if (shared)
		memcpy(key, prev->key.data, shared);
	memcpy(key + key_len, prev->record, head);
	prev->key = bytes_of(key, key_len);
	p->item[p->n++] = (struct page_item){ prev->key, bytes_of(key + key_len, len) };
	p->len += key_len + len;
	return true;
}

int page_unpack(struct page *p, struct bytes in)
{
	struct previous prev = { 0 };

	page_clear(p, 0, 0);
	while (in.len) {
		if (!delta_take(&in, prev.header, HEADER_LEN) || !item_take(p, &in, &prev))
			return -EBADMSG;
	}
	return 0;
}
