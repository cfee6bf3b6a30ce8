// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A page is copied when a pass first changes it, and is edited in place from then on, so that
 * many changes in one transaction cost memory for each page rather than for each change.
 */
#include <frontends/redis/types/page.h>

static size_t varint_store(uint8_t *to, size_t n)
{
	size_t len = 0;

	for (; n >= 0x80; n >>= 7)
		to[len++] = (uint8_t)(n | 0x80);
	to[len++] = (uint8_t)n;
	return len;
}

static size_t head_store(uint8_t *to, size_t key_len, size_t value_len)
{
	size_t len = varint_store(to, key_len);

	return len + varint_store(to + len, value_len);
}

uint8_t *entry_store(uint8_t *to, struct entry e)
{
	to += head_store(to, e.key.len, e.value.len);
	return bytes_put(bytes_put(to, e.key), e.value);
}

bool leaf_next(struct leaf *l, struct entry *e)
{
	for (;;) {
		size_t stored = 0, pending = 0;
		bool has_stored = entry_load(l->stored, &stored, 0, e);
		struct entry other;
		int order;

		if (!entry_load(l->pending, &pending, 0, &other)) {
			l->stored = bytes_from(l->stored, stored);
			return has_stored;
		}
		order = has_stored ? bytes_cmp(e->key, other.key) : 1;
		if (order <= 0)
			l->stored = bytes_from(l->stored, stored);
		if (order >= 0)
			l->pending = bytes_from(l->pending, pending);
		if (order > 0)
			*e = other;
		if (order)
			return true;
	}
}

bool leaf_skip(struct leaf *l, uint64_t n)
{
	struct entry e;

	while (n && leaf_next(l, &e))
		n--;
	return !n;
}

uint64_t page_count(const struct item *page)
{
	size_t at = PAGE_HEAD;
	uint64_t n = 0;
	struct entry e;

	while (entry_next(page, &at, &e))
		n += entry_count(page, &e);
	return n;
}

/* The buffer of a changed page of @len bytes has at least this size. */
static size_t capacity(size_t len)
{
	size_t cap = 128;

	while (cap < len)
		cap = cap < 1024 ? 2 * cap : cap + cap / 2;
	return cap;
}

uint8_t *page_splice(struct coll *k, struct item *page, size_t at, size_t cut, size_t len)
{
	struct bytes old = page->now;
	size_t size = old.len - cut + len;
	uint8_t *data = (uint8_t *)(uintptr_t)old.data;

	if (!page->dirty || !old.len || size > capacity(old.len)) {
		data = work_mem(k->c->work, &k->c->work->pass, capacity(size));
		if (!data)
			return NULL;
		if (page == &k->root)
			page->dirty = true;
		else
			item_set(page, NO_BYTES);
		bytes_put(data, bytes_of(old.data, at));
	}
	if (at + cut < old.len && (data != old.data || cut != len))
		memmove(data + at + len, old.data + at + cut, old.len - at - cut);
	page->now = bytes_of(data, size);
	if (page == &k->root)
		k->v.str = page->now;
	return data + at;
}

bool entry_write(struct coll *k, struct item *page, size_t at, size_t cut, struct entry e)
{
	uint8_t head[2 * VARINT_MAX], *to;
	size_t len = head_store(head, e.key.len, e.value.len);

	to = page_splice(k, page, at, cut, len + e.key.len + e.value.len);
	if (to)
		entry_store(to, e);
	return to;
}

bool child_insert(struct coll *k, struct step where, struct bytes key, uint64_t number,
		  uint64_t count)
{
	uint8_t value[CHILD_LEN];

	be64_store(value, number);
	be64_store(value + 8, count);
	return entry_write(k, where.page, where.at, 0,
			   (struct entry){ key, bytes_of(value, CHILD_LEN) });
}

bool child_adjust(struct coll *k, struct step *where, int64_t by)
{
	struct entry e;
	uint64_t count;
	uint8_t *to;

	xassert(entry_next(where->page, &where->at, &e));
	count = entry_count(where->page, &e);
	to = page_splice(k, where->page, where->at - e.value.len + 8, 8, 8);
	if (to)
		be64_store(to, count + (uint64_t)by);
	return to;
}

bool pending_splice(struct coll *k, struct step where, size_t at, size_t cut, struct bytes with)
{
	size_t end = where.at, head_len, len;
	uint8_t head[2 * VARINT_MAX], *to;
	struct entry e;

	xassert(entry_next(where.page, &end, &e) && at + cut <= child_pending(&e).len);
	head_len = end - where.at - e.key.len - e.value.len;
	len = head_store(head, e.key.len, e.value.len - cut + with.len);
	to = page_splice(k, where.page, end - child_pending(&e).len + at, cut, with.len);
	if (!to)
		return false;
	bytes_put(to, with);
	to = page_splice(k, where.page, where.at, head_len, len);
	if (to)
		memcpy(to, head, len);
	return to;
}
