// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Pages are split when they are full and deleted when they are empty; they are not merged.
 * Pages that were read at different moments can contradict each other. That is reported as
 * damage, which the engine believes only after it has validated the reads.
 */
#include <frontends/redis/types/tree.h>

#include <frontends/redis/removal/removal.h>
#include <frontends/redis/types/page.h>

/* A longer page is split, if it has enough entries. */
#define LEAF_BYTES    2048
#define INNER_BYTES   3072
/* Pending keys of one leaf, encoded. More would mean fewer writes of leaves, but more inner pages. */
#define PENDING_BYTES 128
#define ROOT	      0
#define DEPTH_MAX     48
#define FIELD_LEN     17

/**
 * struct path - the way from the root to where a key is, or belongs
 * @step: the pages, and the entries that were chosen in them
 * @depth: how many; 0 in an empty tree
 * @child: the entry that was chosen in the last inner page
 * @rank: number of smaller keys
 * @last: there is no greater or equal key
 * @found: the key exists
 * @entry: its entry
 * @end: offset after that entry, if the leaf has no pending keys
 */
struct path {
	struct step step[DEPTH_MAX + 1];
	unsigned int depth;
	struct entry child;
	uint64_t rank;
	bool last;
	bool found;
	struct entry entry;
	size_t end;
};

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
	if (*child && (*child)->now.len >= PAGE_HEAD && level_of(*child) + 1 == level_of(parent))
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
	/* A new root must not hand out the numbers of detached pages. */
	be64_store(to + 1, k->v.sweep.pages);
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
	return (k->v.str.len ?: PAGE_HEAD) + VARINT_MAX + 1 + key.len <= LEAF_BYTES;
}

bool tree_packed_next(const struct coll *k, size_t *at, struct entry *e)
{
	*at = *at ?: PAGE_HEAD;
	return entry_load(k->v.str, at, 0, e);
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

static struct bytes pending_of(const struct path *p)
{
	return p->depth > 1 ? child_pending(&p->child) : NO_BYTES;
}

/* Return: false if the page is malformed. */
static bool leaf_search(struct path *p, struct step *s, struct bytes key)
{
	struct leaf l = leaf_of(s->page, pending_of(p));

	for (p->end = s->at = PAGE_HEAD; leaf_next(&l, &p->entry); s->at = p->end) {
		int order = bytes_cmp(p->entry.key, key);

		p->end = s->page->now.len - l.stored.len;
		if (order >= 0) {
			p->found = !order;
			p->last = false;
			return true;
		}
		p->rank++;
	}
	return !l.stored.len && !l.pending.len;
}

/* Find the inner pages on the way to @key. *@root is NULL in an empty tree. */
static enum call_result descend(struct tree t, struct bytes key, struct path *p, struct item **root)
{
	enum call_result res = root_get(t, root);
	struct item *page = *root;

	p->depth = 0;
	p->rank = 0;
	p->last = true;
	p->found = false;
	while (!res && page && level_of(page)) {
		struct step *s = &p->step[p->depth++];

		s->page = page;
		if (!inner_search(p, s, key, &p->child))
			return call_damaged(t.k->c);
		if (level_of(page) == 1)
			break;
		res = child_get(t, s->page, &p->child, &page);
	}
	return res;
}

static enum call_result search(struct tree t, struct bytes key, struct path *p)
{
	struct item *page;
	enum call_result res = descend(t, key, p, &page);
	struct step *s = &p->step[p->depth];

	if (!res && p->depth)
		res = child_get(t, s[-1].page, &p->child, &page);
	if (res || !page)
		return res;
	s->page = page;
	p->depth++;
	return leaf_search(p, s, key) ? CALL_DONE : call_damaged(t.k->c);
}

enum call_result tree_prefetch(struct tree t, struct bytes key)
{
	struct item *root;
	struct path p;

	return descend(t, key, &p, &root);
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

/* Make @s independent of later changes to the pages, if they are edited in place. */
static bool detach(struct tree t, bool dirty, struct bytes *s)
{
	struct work *w = t.k->c->work;

	return !dirty || work_copy(w, &w->pass, *s, s);
}

enum call_result tree_get(struct tree t, struct bytes key, struct bytes *value, bool *found)
{
	struct path p;
	enum call_result res = search(t, key, &p);

	*found = !res && p.found;
	*value = *found ? p.entry.value : NO_BYTES;
	return *found && !detach(t, p.step[p.depth - 1].page->dirty, value) ? CALL_WAIT : res;
}

static enum call_result leaf_read(struct tree t, struct leaf l, bool dirty, uint64_t rank,
				  uint64_t n, struct entries *out)
{
	enum call_result res = CALL_DONE;
	struct entry e;

	leaf_skip(&l, rank);
	for (; n && !res; n--) {
		if (!leaf_next(&l, &e))
			return call_damaged(t.k->c);
		if (!detach(t, dirty, &e.key) || !detach(t, dirty, &e.value))
			return CALL_WAIT;
		res = entries_add(t.k->c, out, e.key, e.value);
	}
	return res;
}

/* NOLINTNEXTLINE(misc-no-recursion): the level decreases, and is below DEPTH_MAX. */
static enum call_result inner_read(struct tree t, const struct item *page, uint64_t rank,
				   uint64_t n, struct entries *out)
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
		one = child_get(t, page, &e, &child);
		if (!one && level_of(child))
			one = inner_read(t, child, rank, take, out);
		else if (!one)
			one = leaf_read(t, leaf_of(child, child_pending(&e)),
					child->dirty || (page->dirty && child_pending(&e).len),
					rank, take, out);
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
	if (res || !root)
		return res ?: call_damaged(t.k->c);
	return level_of(root) ? inner_read(t, root, rank, n, out) :
				leaf_read(t, leaf_of(root, NO_BYTES), root->dirty, rank, n, out);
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

	if (len <= (level_of(page) ? INNER_BYTES : LEAF_BYTES))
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
	return level_of(page) && n < 4 ? 0 : best;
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

	if (!at)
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

static enum call_result path_split(struct tree t, struct path *p)
{
	for (unsigned int d = p->depth; d--;) {
		if (!split(t, p, d))
			return CALL_WAIT;
	}
	return CALL_DONE;
}

/* Add to the counts in the inner pages. Return: false without memory. */
static bool path_count(struct tree t, const struct path *p, int64_t by)
{
	for (unsigned int d = 0; d < p->depth && level_of(p->step[d].page); d++) {
		struct step where = p->step[d];

		if (!child_adjust(t.k, &where, by))
			return false;
	}
	return true;
}

enum call_result tree_put(struct tree t, struct bytes key, struct bytes value)
{
	uint8_t field[FIELD_LEN];
	enum call_result res;
	struct step *leaf;
	struct path p;

	if (key.len > TREE_KEY_MAX || value.len > DHT_VALUE_MAX - 2 * LEAF_BYTES - key.len)
		return call_refuse(t.k->c,
				   "ERR the member, name or entry is too long to be stored");
	res = search(t, key, &p);
	if (res)
		return res;
	if (pending_of(&p).len)
		return call_damaged(t.k->c);
	if (!p.depth) {
		p.step[0].page = page_create(t.k, page_field(field, t, ROOT), 0, NO_BYTES);
		p.step[0].at = PAGE_HEAD;
		p.depth = 1;
	}
	leaf = &p.step[p.depth - 1];
	if (!leaf->page || !entry_write(t.k, leaf->page, leaf->at, p.found ? p.end - leaf->at : 0,
					(struct entry){ key, value }))
		return CALL_WAIT;
	return p.found || path_count(t, &p, 1) ? path_split(t, &p) : CALL_WAIT;
}

/* A range of entries to delete. A first run without @apply reads and checks the pages. */
struct cut {
	struct tree t;
	bool apply;
	bool detach;
};

static enum call_result page_detach(struct tree t, uint64_t number)
{
	uint8_t field[FIELD_LEN];
	struct bytes marker = page_field(field, t, number);

	field[0] = TREE_DETACHED;
	return elem_put(t.k->c, &t.k->v, marker, NO_BYTES);
}

/* Delete an inner page and its marker. Its children are deleted if they are leaves, and else detached. */
static enum call_result detached_delete(struct coll *k, struct bytes marker)
{
	struct tree t = { k, be64_load(marker.data + 1) };
	uint64_t number = be64_load(marker.data + 9);
	uint8_t field[FIELD_LEN];
	struct item *page;
	struct entry e;
	enum call_result res = coll_get(k, page_field(field, t, number), &page);

	if (res || !page || page->now.len < PAGE_HEAD || !level_of(page))
		return res ?: call_damaged(k->c);
	for (size_t at = PAGE_HEAD; !res && entry_next(page, &at, &e); k->c->cmd->sum++)
		res = (level_of(page) > 1 ? page_detach : page_del)(t, child_number(&e));
	res = res ?: page_del(t, number);
	return res ?: elem_del(k->c, &k->v, marker);
}

enum call_result tree_sweep(struct coll *k, bool *found)
{
	static const uint8_t markers[] = { TREE_DETACHED, TREE_DETACHED + 1 };
	struct entries e = { 0 };
	enum call_result res = coll_range(k, bytes_of(markers, 1), bytes_of(markers + 1, 1), 1, &e);

	*found = e.n;
	if (res || !e.n)
		return res;
	return e.at->key.len == FIELD_LEN ? detached_delete(k, e.at->key) : call_damaged(k->c);
}

/* The entries are contiguous in the page and among the pending keys. The root has none of those. */
static enum call_result leaf_cut(struct cut cut, struct step parent, struct bytes pending,
				 struct item *page, uint64_t rank, uint64_t n)
{
	struct leaf from = leaf_of(page, pending), to;
	struct coll *k = cut.t.k;

	leaf_skip(&from, rank);
	to = from;
	if (!leaf_skip(&to, n))
		return call_damaged(k->c);
	if (!cut.apply)
		return CALL_DONE;
	if (from.stored.len > to.stored.len &&
	    !page_splice(k, page, page->now.len - from.stored.len, from.stored.len - to.stored.len,
			 0))
		return CALL_WAIT;
	if (from.pending.len > to.pending.len &&
	    !pending_splice(k, parent, pending.len - from.pending.len,
			    from.pending.len - to.pending.len, NO_BYTES))
		return CALL_WAIT;
	return CALL_DONE;
}

static enum call_result inner_cut(struct cut cut, struct item *page, uint64_t rank, uint64_t n);

/* NOLINTNEXTLINE(misc-no-recursion): the level decreases, and is below DEPTH_MAX. */
static enum call_result child_cut(struct cut cut, struct step where, const struct entry *e,
				  uint64_t rank, uint64_t n)
{
	bool whole = n == entry_count(where.page, e), leaf = level_of(where.page) == 1;
	enum call_result res;
	struct item *child;

	if (whole && !leaf && cut.detach)
		return cut.apply ? page_detach(cut.t, child_number(e)) : CALL_DONE;
	if (!whole || !leaf) {
		res = child_get(cut.t, where.page, e, &child);
		if (!res && leaf)
			res = leaf_cut(cut, where, child_pending(e), child, rank, n);
		else if (!res)
			res = inner_cut(cut, child, rank, n);
		if (res)
			return res;
	}
	return whole && cut.apply ? page_del(cut.t, child_number(e)) : CALL_DONE;
}

/* NOLINTNEXTLINE(misc-no-recursion): see child_cut(). */
static enum call_result inner_cut(struct cut cut, struct item *page, uint64_t rank, uint64_t n)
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
		one = child_cut(cut, where, &e, rank, take);
		if (one == CALL_FAILED || cut.t.k->c->work->status)
			return one;
		res = both(res, one);
		if (take == count) {
			from = from ?: at;
			to = next;
		} else if (cut.apply) {
			if (!child_adjust(cut.t.k, &where, -(int64_t)take))
				return CALL_WAIT;
			/* The entry may have lost pending keys. */
			next = where.at;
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

		if (!entry_next(root, &at, &e) || at < root->now.len || child_pending(&e).len)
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
	struct cut cut = { .t = t };
	enum call_result res;
	struct item *root;

	if (!n)
		return CALL_DONE;
	res = root_get(t, &root);
	if (res || !root)
		return res ?: call_damaged(t.k->c);
	if (level_of(root) > 1)
		cut.detach = removal_defers(t.k, n);
	if (level_of(root))
		res = inner_cut(cut, root, rank, n);
	if (res)
		return res;
	if (cut.detach) {
		removal_note(t.k);
		t.k->v.sweep.pages = max_u64(t.k->v.sweep.pages, be64_load(root->now.data + 1));
	}
	cut.apply = true;
	res = level_of(root) ? inner_cut(cut, root, rank, n) :
			       leaf_cut(cut, (struct step){ 0 }, NO_BYTES, root, rank, n);
	return res ?: root_shrink(t, root);
}

enum call_result tree_del(struct tree t, struct bytes key, bool *found)
{
	struct path p;
	enum call_result res = search(t, key, &p);

	*found = !res && p.found;
	return *found ? tree_cut(t, p.rank, 1) : res;
}

/* Move the pending keys of the leaf of @key to its page. */
static enum call_result leaf_flush(struct tree t, struct bytes key)
{
	struct step *parent;
	uint8_t *merged, *end, *to;
	struct item *page;
	uint64_t n = 0;
	struct entry e;
	struct leaf l;
	struct path p;
	enum call_result res = search(t, key, &p);

	if (res || p.depth < 2 || !child_pending(&p.child).len)
		return res;
	parent = &p.step[p.depth - 2];
	page = parent[1].page;
	l = leaf_of(page, pending_of(&p));
	merged = end = call_alloc(t.k->c, 1, l.stored.len + l.pending.len);
	if (!merged)
		return CALL_WAIT;
	for (; leaf_next(&l, &e); n++)
		end = entry_store(end, e);
	if (n != entry_count(parent->page, &p.child))
		return call_damaged(t.k->c);
	to = page_splice(t.k, page, PAGE_HEAD, page->now.len - PAGE_HEAD, (size_t)(end - merged));
	if (!to || !pending_splice(t.k, *parent, 0, pending_of(&p).len, NO_BYTES))
		return CALL_WAIT;
	memcpy(to, merged, (size_t)(end - merged));
	return path_split(t, &p);
}

/* Can the parent of the leaf take the change? A leaf without entries must be deleted. */
static bool may_pend(const struct path *p, struct bytes key, bool add)
{
	return p->depth &&
	       child_pending(&p->child).len + 2 * VARINT_MAX + key.len <= PENDING_BYTES &&
	       (add || entry_count(p->step[p->depth - 1].page, &p->child) > 1);
}

/* Make @key pending, or no longer pending. Return: false without memory. */
static bool pending_toggle(struct tree t, const struct path *p, struct bytes key)
{
	struct bytes pending = child_pending(&p->child);
	struct step parent = p->step[p->depth - 1];
	uint8_t added[PENDING_BYTES], *end;
	size_t at = 0, next = 0;
	struct entry e;

	for (; entry_load(pending, &next, 0, &e); at = next) {
		int order = bytes_cmp(e.key, key);

		if (!order)
			return pending_splice(t.k, parent, at, next - at, NO_BYTES);
		if (order > 0)
			break;
	}
	end = entry_store(added, (struct entry){ key, NO_BYTES });
	return pending_splice(t.k, parent, at, 0, bytes_of(added, (size_t)(end - added)));
}

enum call_result tree_toggle(struct tree t, struct bytes key, bool add)
{
	struct item *root;
	struct path p;
	bool found;
	enum call_result res = descend(t, key, &p, &root);

	if (res)
		return res;
	if (may_pend(&p, key, add))
		return pending_toggle(t, &p, key) && path_count(t, &p, add ? 1 : -1) ?
			       path_split(t, &p) :
			       CALL_WAIT;
	res = p.depth ? leaf_flush(t, key) : CALL_DONE;
	if (res || add)
		return res ?: tree_put(t, key, NO_BYTES);
	res = tree_del(t, key, &found);
	return res || found ? res : call_damaged(t.k->c);
}
