// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/transfer/page.h>

void page_init(struct page *p, struct arena *arena)
{
	memset(p, 0, sizeof(*p));
	p->mem = arena_alloc(arena, PAGE_ROOM);
	p->item = arena_alloc(arena, PAGE_ITEMS_MAX * sizeof(*p->item));
	xassert(p->mem && p->item);
}

struct bytes page_key(uint8_t class, struct bytes key, uint8_t *mem)
{
	xassert(key.len <= RING_KEY_MAX);
	mem[0] = PAGE_PREFIX;
	mem[1] = class;
	if (key.len)
		memcpy(mem + 2, key.data, key.len);
	return bytes_of(mem, 2 + key.len);
}

void page_clear(struct page *p, uint32_t limit, size_t room)
{
	p->len = 0;
	p->n = 0;
	p->more = false;
	p->limit = limit && limit < PAGE_ITEMS_MAX ? limit : PAGE_ITEMS_MAX;
	p->room = room && room < PAGE_ROOM ? room : PAGE_ROOM;
}

bool page_append(struct page *p, struct bytes key, struct bytes value, size_t overhead)
{
	struct page_item *item;

	xassert(key.len <= RING_KEY_MAX && value.len <= PAGE_RECORD_MAX);
	if (p->n == p->limit ||
	    (p->n && p->len + p->n * overhead + key.len + value.len > p->room)) {
		p->more = true;
		ring_key_set(&p->next, key);
		return false;
	}
	xassert(p->len + key.len + value.len <= PAGE_ROOM);
	item = &p->item[p->n++];
	item->key = bytes_of(p->mem + p->len, key.len);
	item->record = bytes_of(p->mem + p->len + key.len, value.len);
	if (key.len)
		memcpy(p->mem + p->len, key.data, key.len);
	if (value.len)
		memcpy(p->mem + p->len + key.len, value.data, value.len);
	p->len += key.len + value.len;
	return true;
}

int page_scan(struct store *store, uint8_t class, struct bytes from, struct bytes to, bool open,
	      store_visit_fn visit, void *ctx)
{
	uint8_t from_mem[PAGE_KEY_MAX], to_mem[PAGE_KEY_MAX];
	struct bytes last = page_key(class, to, to_mem);

	xassert(class < RING_CLASSES_MAX);
	if (open) {
		to_mem[1] = (uint8_t)(class + 1);
		last.len = 2;
	}
	if (bytes_cmp(page_key(class, from, from_mem), last) >= 0)
		return 0;
	return store_scan(store, page_key(class, from, from_mem), last, visit, ctx);
}

static bool page_visit(void *ctx, struct bytes key, struct bytes value)
{
	return page_append(ctx, bytes_of(key.data + 2, key.len - 2), value, 0);
}

int page_extend(struct page *p, struct store *store, uint8_t class, struct bytes from,
		struct bytes to, bool open)
{
	return page_scan(store, class, from, to, open, page_visit, p);
}

int page_fill(struct page *p, struct store *store, uint8_t class, struct bytes from,
	      struct bytes to, bool open, uint32_t limit, size_t room)
{
	page_clear(p, limit, room);
	return page_extend(p, store, class, from, to, open);
}

struct removals {
	struct buf keys;
	struct store_op *ops;
	struct store_read *reads;
	int n;
};

static bool removal_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct removals *r = ctx;
	struct bytes copy = bytes_of(r->keys.data + r->keys.len, key.len);

	xassert(r->n < PAGE_REMOVALS_MAX);
	if (buf_append(&r->keys, key.data, key.len) ||
	    (r->reads && buf_append(&r->keys, value.data, value.len)))
		return false;
	r->ops[r->n] = (struct store_op){ .key = copy, .del = true };
	if (r->reads) {
		r->reads[r->n] =
			(struct store_read){ .key = copy,
					     .value = bytes_of(copy.data + copy.len, value.len) };
		r->ops[r->n].read = &r->reads[r->n];
	}
	r->n++;
	return r->n < PAGE_REMOVALS_MAX;
}

int page_removals(struct store *store, struct bytes from, struct bytes to, struct buf keys,
		  struct store_op *ops, struct store_read *reads)
{
	struct removals r = { .keys = keys, .ops = ops, .reads = reads };

	xassert(keys.cap >= (reads ? PAGE_ROOM : STORE_KEY_MAX));
	return store_scan(store, from, to, removal_visit, &r) ?: r.n;
}
