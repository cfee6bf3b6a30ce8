// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A page is copied when a pass first changes it, and is edited in place from then on, so that
 * many changes in one transaction cost memory for each page rather than for each change.
 *
 * Pages are split when they are full and deleted when they are empty; they are not merged.
 * Pages that were read at different moments can contradict each other. That is reported as
 * damage, which the engine believes only after it has validated the reads.
 */
#include <frontends/redis/types/tree.h>

/* A longer page is split, if it has enough entries. */
#define PAGE_BYTES   2048
/* A write in the middle of a tree rewrites a leaf of its own, so one of many entries is split sooner. */
#define LEAF_BYTES   1024
#define LEAF_ENTRIES 24
/* The level (1 byte; 0: leaf) and, in the root, the last page number in use (8 bytes). */
#define PAGE_HEAD    9
/* The value of an entry of an inner page: the child's page number and its number of entries. */
#define CHILD_LEN    16
#define ROOT	     0
#define DEPTH_MAX    48
#define FIELD_LEN    17
#define VARINT_MAX   5

/* A page on the way to a key, and the offset of the entry that was chosen in it. */
struct step {
	struct item *page;
	size_t at;
};

/**
 * struct path - the way from the root to where a key is, or belongs
 * @step: the pages; the last one is a leaf
 * @depth: how many; 0 in an empty tree
 * @rank: number of smaller keys
 * @last: there is no greater or equal key
 * @found: the key exists
 * @entry: its entry
 * @end: offset after that entry
 */
struct path {
	struct step step[DEPTH_MAX + 1];
	unsigned int depth;
	uint64_t rank;
	bool last;
	bool found;
	struct entry entry;
	size_t end;
};

static size_t varint_store(uint8_t *to, size_t n)
{
	size_t len = 0;

	for (; n >= 0x80; n >>= 7)
		to[len++] = (uint8_t)(n | 0x80);
	to[len++] = (uint8_t)n;
	return len;
}

static inline bool varint_load(struct bytes page, size_t *at, size_t *n)
{
	*n = 0;
	for (unsigned int i = 0; i < VARINT_MAX && *at < page.len; i++) {
		uint8_t byte = page.data[(*at)++];

		*n |= (size_t)(byte & 0x7f) << (7 * i);
		if (byte < 0x80)
			return true;
	}
	return false;
}

static unsigned int level_of(const struct item *page)
{
	return page->now.data[0];
}

/* Read the entry at *@at and advance. Return: false at the end, or if it is malformed. */
static inline bool entry_next(const struct item *page, size_t *at, struct entry *e)
{
	struct bytes data = page->now;
	size_t pos = *at, key, value;

	if (!varint_load(data, &pos, &key) || !varint_load(data, &pos, &value) ||
	    key + value > data.len - pos || (level_of(page) && value != CHILD_LEN))
		return false;
	e->key = bytes_of(data.data + pos, key);
	e->value = bytes_of(data.data + pos + key, value);
	*at = pos + key + value;
	return true;
}

static uint64_t child_number(const struct entry *e)
{
	return be64_load(e->value.data);
}

static uint64_t entry_count(const struct item *page, const struct entry *e)
{
	return level_of(page) ? be64_load(e->value.data + 8) : 1;
}

static uint64_t page_count(const struct item *page)
{
	size_t at = PAGE_HEAD;
	uint64_t n = 0;
	struct entry e;

	while (entry_next(page, &at, &e))
		n += entry_count(page, &e);
	return n;
}

static struct bytes page_field(uint8_t field[static FIELD_LEN], struct tree t, uint64_t number)
{
	field[0] = TREE_PAGE;
	be64_store(field + 1, t.number);
	be64_store(field + 9, number);
	return bytes_of(field, FIELD_LEN);
}

/* *@root is NULL in an empty tree. */
static enum call_result root_get(struct tree t, struct item **root)
{
	uint8_t field[FIELD_LEN];
	unsigned int levels = t.k->v.packed ? 1 : DEPTH_MAX;
	enum call_result res = CALL_DONE;

	t.k->root.now = t.k->v.str;
	if (t.k->v.packed)
		*root = t.k->v.str.len ? &t.k->root : NULL;
	else
		res = coll_get(t.k, page_field(field, t, ROOT), root);
	if (*root && ((*root)->now.len <= PAGE_HEAD || level_of(*root) >= levels))
		return call_damaged(t.k->c);
	return res;
}

static enum call_result child_get(struct tree t, const struct item *parent, const struct entry *e,
				  struct item **child)
{
	uint8_t field[FIELD_LEN];
	enum call_result res = coll_get(t.k, page_field(field, t, child_number(e)), child);

	if (res)
		return res;
	if (*child && (*child)->now.len > PAGE_HEAD && level_of(*child) + 1 == level_of(parent))
		return CALL_DONE;
	call_damaged(t.k->c);
	return CALL_FAILED;
}

static enum call_result page_del(struct tree t, uint64_t number)
{
	uint8_t field[FIELD_LEN];

	t.k->v.str = NO_BYTES;
	return t.k->v.packed ? CALL_DONE : elem_del(t.k->c, &t.k->v, page_field(field, t, number));
}

/* The buffer of a changed page of @len bytes has at least this size. */
static size_t capacity(size_t len)
{
	size_t cap = 128;

	while (cap < len)
		cap = cap < PAGE_BYTES / 2 ? 2 * cap : cap + cap / 2;
	return cap;
}

/* Replace @cut bytes at @at with a gap of @len bytes. Return: the gap, or NULL without memory. */
static uint8_t *page_splice(struct coll *k, struct item *page, size_t at, size_t cut, size_t len)
{
	struct bytes old = page->now;
	size_t size = old.len - cut + len;
	uint8_t *data = (uint8_t *)(uintptr_t)old.data;

	if (!page->dirty || !old.len || size > capacity(old.len)) {
		data = call_alloc(k->c, 1, capacity(size));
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

/* Replace @cut bytes at @at with an entry, which must not lie in that page. */
static bool entry_write(struct coll *k, struct item *page, size_t at, size_t cut, struct entry e)
{
	uint8_t head[2 * VARINT_MAX], *to;
	size_t len = varint_store(head, e.key.len);

	len += varint_store(head + len, e.value.len);
	to = page_splice(k, page, at, cut, len + e.key.len + e.value.len);
	if (to)
		bytes_put(bytes_put(bytes_put(to, bytes_of(head, len)), e.key), e.value);
	return to;
}

static bool child_insert(struct coll *k, struct step where, struct bytes key, uint64_t number,
			 uint64_t count)
{
	uint8_t value[CHILD_LEN];

	be64_store(value, number);
	be64_store(value + 8, count);
	return entry_write(k, where.page, where.at, 0,
			   (struct entry){ key, bytes_of(value, CHILD_LEN) });
}

/* Add to the count of the child at @where, and advance past it. */
static bool child_adjust(struct coll *k, struct step *where, int64_t by)
{
	struct entry e;
	uint64_t count;
	uint8_t *to;

	xassert(entry_next(where->page, &where->at, &e));
	count = entry_count(where->page, &e);
	to = page_splice(k, where->page, where->at - 8, 8, 8);
	if (to)
		be64_store(to, count + (uint64_t)by);
	return to;
}

static struct item *page_create(struct coll *k, struct bytes field, unsigned int level,
				struct bytes entries)
{
	struct item *page = k->v.packed ? &k->root : elem_item(k->c, &k->v, field);
	uint8_t *to;

	if (!page)
		return NULL;
	page->now = NO_BYTES;
	to = page_splice(k, page, 0, 0, PAGE_HEAD + entries.len);
	if (!to)
		return NULL;
	memset(to, 0, PAGE_HEAD);
	to[0] = (uint8_t)level;
	bytes_put(to + PAGE_HEAD, entries);
	return page;
}

enum call_result tree_page_copy(struct coll *k, struct bytes field, struct bytes page)
{
	struct item *copy;

	if (page.len < PAGE_HEAD)
		return call_damaged(k->c);
	copy = page_create(k, field, page.data[0], bytes_from(page, PAGE_HEAD));
	if (!copy)
		return CALL_WAIT;
	memcpy(page_splice(k, copy, 0, PAGE_HEAD, PAGE_HEAD), page.data, PAGE_HEAD);
	return CALL_DONE;
}

bool tree_packed_fits(const struct coll *k, struct bytes key)
{
	return (k->v.str.len ?: PAGE_HEAD) + VARINT_MAX + 1 + key.len <= PAGE_BYTES;
}

bool tree_packed_next(const struct coll *k, size_t *at, struct entry *e)
{
	const struct item page = { .now = k->v.str };

	*at = *at ?: PAGE_HEAD;
	return entry_next(&page, at, e);
}

enum call_result tree_unpack(struct coll *k)
{
	struct bytes page = k->v.str;
	uint8_t field[FIELD_LEN];

	key_unpack(k->c, &k->v);
	k->fresh = true;
	if (!page.len)
		return CALL_DONE;
	return tree_page_copy(k, page_field(field, (struct tree){ k, 0 }, ROOT), page);
}

/* Move the entries of @page from @at on to a new page. */
static struct item *page_move(struct tree t, struct item *root, struct item *page, size_t at,
			      uint64_t *number)
{
	uint8_t field[FIELD_LEN], *last;
	struct item *to;

	*number = be64_load(root->now.data + 1) + 1;
	last = page_splice(t.k, root, 1, 8, 8);
	if (!last)
		return NULL;
	be64_store(last, *number);
	to = page_create(t.k, page_field(field, t, *number), level_of(page),
			 bytes_from(page->now, at));
	return to && page_splice(t.k, page, at, page->now.len - at, 0) ? to : NULL;
}

/* The first child of an inner page has no lower bound: its key is ignored. */
static bool inner_search(struct path *p, struct step *s, struct bytes key, struct entry *child)
{
	size_t at = PAGE_HEAD, next;
	struct entry e;

	s->at = at;
	if (!entry_next(s->page, &at, child))
		return false;
	for (next = at; entry_next(s->page, &next, &e); at = next) {
		if (bytes_cmp(e.key, key) > 0) {
			p->last = false;
			break;
		}
		p->rank += entry_count(s->page, child);
		*child = e;
		s->at = at;
	}
	return true;
}

/* Return: false if the page is malformed. */
static bool leaf_search(struct path *p, struct step *s, struct bytes key)
{
	for (p->end = s->at = PAGE_HEAD; entry_next(s->page, &p->end, &p->entry); s->at = p->end) {
		int order = bytes_cmp(p->entry.key, key);

		if (order >= 0) {
			p->found = !order;
			p->last = false;
			return true;
		}
		p->rank++;
	}
	return s->at == s->page->now.len;
}

static enum call_result search(struct tree t, struct bytes key, struct path *p)
{
	struct item *page;
	enum call_result res = root_get(t, &page);
	struct entry child;

	p->depth = 0;
	p->rank = 0;
	p->last = true;
	p->found = false;
	while (!res && page) {
		struct step *s = &p->step[p->depth++];

		s->page = page;
		if (!level_of(page))
			return leaf_search(p, s, key) ? CALL_DONE : call_damaged(t.k->c);
		if (!inner_search(p, s, key, &child))
			return call_damaged(t.k->c);
		res = child_get(t, s->page, &child, &page);
	}
	return res;
}

enum call_result tree_count(struct tree t, uint64_t *n)
{
	struct item *root;
	enum call_result res = root_get(t, &root);

	*n = !res && root ? page_count(root) : 0;
	return res;
}

enum call_result tree_rank(struct tree t, struct bytes key, uint64_t *rank)
{
	struct path p;
	enum call_result res = search(t, key, &p);

	*rank = p.rank;
	return res;
}

/* Make @s independent of later changes to @page. */
static bool detach(struct tree t, const struct item *page, struct bytes *s)
{
	struct work *w = t.k->c->work;

	return !page->dirty || work_copy(w, &w->pass, *s, s);
}

enum call_result tree_get(struct tree t, struct bytes key, struct bytes *value, bool *found)
{
	struct path p;
	enum call_result res = search(t, key, &p);

	*found = !res && p.found;
	*value = *found ? p.entry.value : NO_BYTES;
	return *found && !detach(t, p.step[p.depth - 1].page, value) ? CALL_WAIT : res;
}

/* NOLINTNEXTLINE(misc-no-recursion): the level decreases, and is below DEPTH_MAX. */
static enum call_result page_read(struct tree t, const struct item *page, uint64_t rank, uint64_t n,
				  struct entries *out)
{
	enum call_result res = CALL_DONE, one;
	size_t at = PAGE_HEAD;
	struct item *child;
	struct entry e;

	while (n && entry_next(page, &at, &e)) {
		uint64_t count = entry_count(page, &e), take;

		if (rank >= count) {
			rank -= count;
			continue;
		}
		take = min_u64(n, count - rank);
		if (level_of(page)) {
			one = child_get(t, page, &e, &child);
			one = one ?: page_read(t, child, rank, take, out);
		} else if (detach(t, page, &e.key) && detach(t, page, &e.value)) {
			one = entries_add(t.k->c, out, e.key, e.value);
		} else {
			one = CALL_WAIT;
		}
		if (one == CALL_FAILED || t.k->c->work->status)
			return one;
		res = both(res, one);
		rank = 0;
		n -= take;
	}
	return n ? call_damaged(t.k->c) : res;
}

enum call_result tree_read(struct tree t, uint64_t rank, uint64_t n, struct entries *out)
{
	enum call_result res;
	struct item *root;

	if (!n)
		return CALL_DONE;
	res = root_get(t, &root);
	return res ?: root ? page_read(t, root, rank, n, out) : call_damaged(t.k->c);
}

enum call_result tree_all(struct tree t, struct entries *out)
{
	uint64_t n;

	return tree_count(t, &n) ?: tree_read(t, 0, n, out);
}

/*
 * Where to split a page: in the middle, or before the last entry when keys are appended, which
 * leaves full pages behind. Return: the offset, or 0 if the page stays as it is.
 */
static size_t split_point(const struct item *page, bool append, struct bytes *before)
{
	size_t len = page->now.len, at = PAGE_HEAD, best = 0, best_size = SIZE_MAX, n = 1;
	struct entry e;

	if (len <= (append || level_of(page) ? PAGE_BYTES : LEAF_BYTES))
		return 0;
	for (; entry_next(page, &at, &e) && at < len; n++) {
		size_t larger = at > len - at ? at : len - at;

		if (append || larger < best_size) {
			best = at;
			best_size = larger;
			*before = e.key;
		}
	}
	/* Long keys must not make the tree a chain. */
	return n < (level_of(page) ? 4 : len <= PAGE_BYTES ? LEAF_ENTRIES : 0) ? 0 : best;
}

/* Move the root's entries to a new page, which becomes its only child. */
static bool root_deepen(struct tree t, struct path *p)
{
	struct item *root = p->step[0].page, *child;
	uint64_t number;

	child = page_move(t, root, root, PAGE_HEAD, &number);
	if (!child)
		return false;
	*page_splice(t.k, root, 0, 1, 1) = (uint8_t)(level_of(child) + 1);
	p->step[0].at = PAGE_HEAD;
	p->step[1].page = child;
	return child_insert(t.k, p->step[0], NO_BYTES, number, page_count(child));
}

/* Split the page at depth @d of the path if it is too long. Return: false without memory. */
static bool split(struct tree t, struct path *p, unsigned int d)
{
	struct bytes before = NO_BYTES;
	size_t at = split_point(p->step[d].page, p->last, &before), len = 0;
	struct item *right;
	struct entry first;
	uint64_t number, count;

	/* A packed set is limited by tree_packed_fits(). */
	if (!at || t.k->v.packed)
		return true;
	if (!d) {
		if (!root_deepen(t, p))
			return false;
		at = split_point(p->step[++d].page, p->last, &before);
	}
	right = page_move(t, p->step[0].page, p->step[d].page, at, &number);
	if (!right)
		return false;
	at = PAGE_HEAD;
	xassert(entry_next(right, &at, &first));
	/* Between leaves, the shortest prefix that separates them is enough. */
	if (!level_of(right)) {
		while (len < before.len && len < first.key.len &&
		       before.data[len] == first.key.data[len])
			len++;
		first.key.len = min_u64(len + 1, first.key.len);
	}
	count = page_count(right);
	return child_adjust(t.k, &p->step[d - 1], -(int64_t)count) &&
	       child_insert(t.k, p->step[d - 1], first.key, number, count);
}

enum call_result tree_put(struct tree t, struct bytes key, struct bytes value)
{
	uint8_t field[FIELD_LEN];
	enum call_result res;
	struct step *leaf;
	struct path p;

	if (key.len > TREE_KEY_MAX || value.len > DHT_VALUE_MAX - 2 * PAGE_BYTES - key.len)
		return call_refuse(t.k->c,
				   "ERR the member, name or entry is too long to be stored");
	res = search(t, key, &p);
	if (res)
		return res;
	if (!p.depth) {
		p.step[0].page = page_create(t.k, page_field(field, t, ROOT), 0, NO_BYTES);
		p.step[0].at = PAGE_HEAD;
		p.depth = 1;
	}
	leaf = &p.step[p.depth - 1];
	if (!leaf->page || !entry_write(t.k, leaf->page, leaf->at, p.found ? p.end - leaf->at : 0,
					(struct entry){ key, value }))
		return CALL_WAIT;
	for (unsigned int d = 0; d + 1 < p.depth && !p.found; d++) {
		struct step where = p.step[d];

		if (!child_adjust(t.k, &where, 1))
			return CALL_WAIT;
	}
	for (unsigned int d = p.depth; d--;) {
		if (!split(t, &p, d))
			return CALL_WAIT;
	}
	return CALL_DONE;
}

/* A range of entries to delete. A first run without @apply reads and checks the pages. */
struct cut {
	struct tree t;
	bool apply;
};

static enum call_result page_cut(struct cut cut, struct item *page, uint64_t rank, uint64_t n);

/* NOLINTNEXTLINE(misc-no-recursion): the level decreases, and is below DEPTH_MAX. */
static enum call_result child_cut(struct cut cut, const struct item *page, const struct entry *e,
				  uint64_t rank, uint64_t n)
{
	bool whole = n == entry_count(page, e);
	enum call_result res = CALL_DONE;
	struct item *child;

	if (!whole || level_of(page) > 1)
		res = child_get(cut.t, page, e, &child) ?: page_cut(cut, child, rank, n);
	return res ?: whole && cut.apply ? page_del(cut.t, child_number(e)) : CALL_DONE;
}

/* NOLINTNEXTLINE(misc-no-recursion): see child_cut(). */
static enum call_result page_cut(struct cut cut, struct item *page, uint64_t rank, uint64_t n)
{
	size_t at = PAGE_HEAD, next = at, from = 0, to = 0;
	enum call_result res = CALL_DONE, one;
	struct entry e;

	for (; n && entry_next(page, &next, &e); at = next) {
		uint64_t count = entry_count(page, &e), take;
		struct step where = { page, at };

		if (rank >= count) {
			rank -= count;
			continue;
		}
		take = min_u64(n, count - rank);
		one = level_of(page) ? child_cut(cut, page, &e, rank, take) : CALL_DONE;
		if (one == CALL_FAILED || cut.t.k->c->work->status)
			return one;
		res = both(res, one);
		if (take == count) {
			from = from ?: at;
			to = next;
		} else if (cut.apply && !child_adjust(cut.t.k, &where, -(int64_t)take)) {
			return CALL_WAIT;
		}
		rank = 0;
		n -= take;
	}
	if (n)
		return call_damaged(cut.t.k->c);
	if (cut.apply && from && !page_splice(cut.t.k, page, from, to - from, 0))
		return CALL_WAIT;
	return res;
}

/* Delete an empty root, and replace a root that has one child with that child. */
static enum call_result root_shrink(struct tree t, struct item *root)
{
	if (root->now.len == PAGE_HEAD)
		return page_del(t, ROOT);
	while (level_of(root)) {
		size_t at = PAGE_HEAD;
		enum call_result res;
		struct bytes entries;
		struct item *child;
		struct entry e;
		uint64_t number;
		uint8_t *to;

		if (!entry_next(root, &at, &e) || at < root->now.len)
			break;
		res = child_get(t, root, &e, &child);
		if (res)
			return res;
		number = child_number(&e);
		entries = bytes_from(child->now, PAGE_HEAD);
		to = page_splice(t.k, root, PAGE_HEAD, at - PAGE_HEAD, entries.len);
		if (!to)
			return CALL_WAIT;
		bytes_put(to, entries);
		to[-PAGE_HEAD] = (uint8_t)level_of(child);
		if (page_del(t, number))
			return CALL_WAIT;
	}
	return CALL_DONE;
}

enum call_result tree_cut(struct tree t, uint64_t rank, uint64_t n)
{
	enum call_result res;
	struct item *root;

	if (!n)
		return CALL_DONE;
	res = root_get(t, &root);
	if (res || !root)
		return res ?: call_damaged(t.k->c);
	res = page_cut((struct cut){ t, false }, root, rank, n);
	res = res ?: page_cut((struct cut){ t, true }, root, rank, n);
	return res ?: root_shrink(t, root);
}

enum call_result tree_del(struct tree t, struct bytes key, bool *found)
{
	struct path p;
	enum call_result res = search(t, key, &p);

	*found = !res && p.found;
	return *found ? tree_cut(t, p.rank, 1) : res;
}
