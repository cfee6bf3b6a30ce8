// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What a transaction has read, and what it changes: single keys (items) and
 * keys in order (spans). Both are asked for by commands and read by work.c.
 */
#include <frontends/redis/redis_priv.h>

#include <kv/api/watch.h>

/* Time that a first attempt gets for each item, in addition to WORK_NS. */
#define ITEM_NS	     ENV_MS
/* Items that guesses_stale() examines. */
#define RECHECKS_MAX 64
/* So many bytes of a value count as a further guess. */
#define GUESS_BYTES  4096
/* A transaction with CUT_FROM bytes keeps only the start of values above CUT_LEN that no command needs. */
#define CUT_FROM     (WORK_MEM_SMALL / 4)
#define CUT_LEN	     (2UL * DHT_BRIEF_LEN)

static bool items_grow(struct work *w)
{
	uint32_t cap = w->items_cap ? 4 * w->items_cap : 16;
	struct item **grown = realloc(w->item, cap * sizeof(struct item *));

	if (!grown)
		return false;
	w->item = grown;
	w->items_cap = cap;
	return true;
}

static struct item *item_find(struct work *w, struct bytes key)
{
	uint64_t hash = cmd_hash(w->r, key);
	struct index_node *node = NULL;
	struct item *item;

	while ((node = index_find(&w->set.items, hash, node))) {
		item = caa_container_of(node, struct item, index);
		if (bytes_eq(item->key, key))
			return item;
	}
	w->set.keys_n += key.len && key.data[0] != REDIS_HIDDEN && !dht_key_reserved(key);
	if (w->set.keys_n > TXN_KEYS_MAX || w->items_n == TXN_ITEMS_MAX ||
	    (w->items_n == w->items_cap && !items_grow(w))) {
		w->status = -E2BIG;
		return NULL;
	}
	item = work_mem(w, &w->keep, sizeof(*item));
	if (!item)
		return NULL;
	*item = (struct item){ .work = w };
	if (!work_copy(w, &w->keep, key, &item->key))
		return NULL;
	w->item[w->items_n++] = item;
	index_add(&w->set.items, &item->index, hash);
	if (!w->job.retry.lost)
		w->job.retry.deadline_ns += ITEM_NS;
	return item;
}

/* The item of a key, a new one when there is none; NULL, and w->status set, over a limit. */
struct item *work_item(struct work *w, struct bytes key)
{
	if (!w->set.recent || !bytes_eq(w->set.recent->key, key))
		w->set.recent = item_find(w, key);
	return w->set.recent;
}

/* An item has been read in the middle of a pass. */
static void item_arrived(struct item *item)
{
	if (!item->dirty) {
		item->exists = item->found;
		item->now = item->old;
	}
}

static void count_use(struct work *w, bool *used)
{
	if (!*used && !w->exec.missed) {
		*used = true;
		w->replay.used++;
	}
}

/* Request all of the value, unless the transaction has replaced it. */
static void item_want_whole(struct item *item)
{
	item->whole |= !item->dirty;
	if (item->unread && !item->dirty) {
		/* Earlier commands of this pass have used a version that is now discarded. */
		item->known = false;
		item->peeked = true;
		item->work->wait = true;
		item->work->set.keeps_values = true;
	}
}

static enum call_result item_use(struct item *item)
{
	struct work *w = item->work;

	item->wanted = true;
	if (!item->known && replay_await(w, item)) {
		item_arrived(item);
		if (item->whole)
			item_want_whole(item);
	}
	if (!item->known)
		return CALL_WAIT;
	count_use(w, &item->used);
	/* An earlier command of this pass took it for a string, so the pass must run again. */
	if (item->blind && item->found && txn_spares(&redis_not_strings, item->old))
		w->wait = true;
	return CALL_DONE;
}

enum call_result work_get_advisory(struct work *w, struct bytes key, struct item **out)
{
	struct item *item = work_item(w, key);

	if (!item)
		return CALL_WAIT;
	*out = item;
	item->advisory = item->advisory || !item->wanted;
	item_want_whole(item);
	return item_use(item);
}

bool item_keep(struct item *item, struct bytes value, uint32_t len)
{
	struct work *w = item->work;

	if (value.len > CUT_LEN && !item->whole && !w->set.keeps_values && w->mem_used > CUT_FROM)
		value.len = DHT_BRIEF_LEN;
	item->unread = len - (uint32_t)value.len;
	return work_copy(w, &w->keep, value, &item->old);
}

void item_guess(struct work *w, struct item *item)
{
	struct dht_item found;
	uint32_t cost;
	int err;

	w->set.guesses--;
	item->peeked = true;
	err = dht_peek(w->r->config.dht, item->key, w->batch.writes ? w->job.retry.age : 0, &found);
	if (err == -EAGAIN || (!err && !item_keep(item, found.value, (uint32_t)found.value.len)))
		return;
	cost = (uint32_t)(found.value.len / GUESS_BYTES);
	w->set.guesses -= cost < w->set.guesses ? cost : w->set.guesses;
	item->known = true;
	item->guessed = true;
	item->found = !err;
	item->version = found.version;
	item_arrived(item);
}

void guesses_prefetch(struct work *w)
{
	struct bytes keys[DHT_PEEK_AHEAD];
	uint32_t n = 0;

	if (w->at % DHT_PEEK_AHEAD || w->batch.writes || !w->set.guesses)
		return;
	for (uint32_t i = w->at; i < w->cmds_n && i < w->at + DHT_PEEK_AHEAD; i++) {
		if (w->cmd[i]->argc > 1 && !w->cmd[i]->db)
			keys[n++] = w->cmd[i]->argv[1];
	}
	if (n > 1)
		dht_peek_prefetch(w->r->config.dht, keys, n);
}

bool guesses_stale(struct work *w)
{
	for (uint32_t i = 0; w->batch.writes && i < w->items_n && i < RECHECKS_MAX; i++) {
		const struct item *item = w->item[i];
		struct dht_item now;

		if (item->guessed && !item->advisory && item->key.data[0] != REDIS_HIDDEN &&
		    dht_peek(w->r->config.dht, item->key, 0, &now) != -EAGAIN &&
		    now.version.counter != item->version.counter)
			return true;
	}
	return false;
}

static enum call_result item_want(struct item *item)
{
	struct work *w = item->work;

	if (!item->known && !item->peeked && w->set.guesses)
		item_guess(w, item);
	item->advisory = false;
	return item_use(item);
}

enum call_result work_get_brief(struct work *w, struct bytes key, struct item **out)
{
	*out = work_item(w, key);
	return *out ? item_want(*out) : CALL_WAIT;
}

enum call_result work_get(struct work *w, struct bytes key, struct item **out)
{
	*out = work_item(w, key);
	if (!*out)
		return CALL_WAIT;
	item_want_whole(*out);
	return item_want(*out);
}

static void item_change(struct work *w, struct item *item, bool exists)
{
	if (!item->dirty) {
		item->next_dirty = w->set.unsorted;
		w->set.unsorted = item;
	}
	item->dirty = true;
	item->exists = exists;
	item->advisory = false;
	item->writer = w->at;
}

void item_set(struct item *item, struct bytes value)
{
	item->now = value;
	item_change(item->work, item, true);
}

enum call_result work_put(struct work *w, struct bytes key, struct bytes value)
{
	struct item *item = work_item(w, key);

	if (!item || !work_copy(w, &w->pass, value, &value))
		return CALL_WAIT;
	item_set(item, value);
	return CALL_DONE;
}

enum call_result work_del(struct work *w, struct bytes key)
{
	struct item *item = work_item(w, key);

	if (!item)
		return CALL_WAIT;
	item_change(w, item, false);
	return CALL_DONE;
}

static enum call_result span_use(struct span *s)
{
	/* The command has yet to set struct span.own. */
	if (!s->known && dht_key_reserved(s->from))
		s->work->exec.missed = true;
	if (!s->known && !replay_await(s->work, NULL))
		return CALL_WAIT;
	xassert(s->known);
	count_use(s->work, &s->used);
	return CALL_DONE;
}

static enum call_result span_get(struct work *w, struct bytes from, struct bytes to, uint32_t limit,
				 bool listing, struct span **out)
{
	uint64_t hash = cmd_hash(w->r, from) + 3 * cmd_hash(w->r, to) + limit;
	struct index_node *node = NULL;
	struct span *s;

	while ((node = index_find(&w->set.span_index, hash, node))) {
		s = caa_container_of(node, struct span, index);
		if (s->limit == limit && s->listing == listing && bytes_eq(s->from, from) &&
		    bytes_eq(s->to, to)) {
			*out = s;
			return span_use(s);
		}
	}
	s = w->set.span_index.n < TXN_KEYS_MAX ? calloc(1, sizeof(*s)) : NULL;
	if (!s) {
		w->status = -E2BIG;
		return CALL_WAIT;
	}
	s->work = w;
	s->limit = limit;
	s->listing = listing;
	/* The collection's own key changes with every element, and is validated. */
	s->advisory = redis_is_element(from);
	cds_list_add_tail(&s->node, &w->set.spans);
	cds_list_add_tail(&s->unread, &w->reads.unread);
	index_add(&w->set.span_index, &s->index, hash);
	*out = s;
	if (work_copy(w, &s->mem, from, &s->from))
		work_copy(w, &s->mem, to, &s->to);
	s->resume = s->from;
	return span_use(s);
}

enum call_result work_range(struct work *w, struct bytes from, struct bytes to, uint32_t limit,
			    struct span **out)
{
	return span_get(w, from, to, limit, false, out);
}

_Static_assert(DHT_LISTED_LEN > REDIS_COLL_LEN, "a listing tells a collection from a longer value");

enum call_result work_list(struct work *w, struct bytes from, struct bytes to, uint32_t limit,
			   struct span **out)
{
	return span_get(w, from, to, limit, true, out);
}

void work_forget(struct work *w, struct span *s)
{
	span_stop(s);
	work_mem_free(w, &s->mem);
	w->mem_used -= s->cap * sizeof(*s->items);
	index_del(&w->set.span_index, &s->index);
	cds_list_del(&s->unread);
	cds_list_del(&s->node);
	free(s->items);
	free(s);
}

void span_again(struct span *s)
{
	s->checked = false;
	s->seen = 0;
	s->next = s->from;
	cds_list_del_init(&s->unread);
	if (!s->advisory)
		cds_list_add_tail(&s->unread, &s->work->reads.unread);
}

struct bytes span_end(const struct span *s)
{
	return s->more ? s->resume : s->to;
}

bool span_is_walk(const struct span *s)
{
	return !s->from.len || s->from.data[0] != REDIS_HIDDEN;
}

bool span_same(struct span *s, const struct dht_item *item)
{
	const struct dht_item *old = &s->items[s->seen];

	if (s->seen == s->n || !bytes_eq(old->key, item->key) ||
	    dht_version_cmp(&old->version, &item->version))
		return false;
	s->seen++;
	return true;
}

bool work_expired(struct work *w, const struct redis_value *v)
{
	if (!v->expire_ms)
		return false;
	if (v->expire_ms <= w->now_ms)
		return true;
	if (!w->exec.until_ms || v->expire_ms < w->exec.until_ms)
		w->exec.until_ms = v->expire_ms;
	return false;
}

/* A loose command never shares its transaction. */
bool work_strict(const struct work *w)
{
	return !(w->cmd[0]->def->flags & CMD_LOOSE);
}

/* The keyed hash is the priority, so the depth is logarithmic whatever the keys are. */
static struct item *treap_insert(struct item *root, struct item *item)
{
	struct item *up;
	int side;

	if (!root) {
		item->child[0] = NULL;
		item->child[1] = NULL;
		return item;
	}
	side = bytes_cmp(item->key, root->key) > 0;
	up = treap_insert(root->child[side], item);
	root->child[side] = up;
	if (up->index.hash <= root->index.hash)
		return root;
	root->child[side] = up->child[!side];
	up->child[!side] = root;
	return up;
}

/* Next key that the transaction changes in a span, behind the last one given. */
static const struct item *changed_next(struct work *w, const struct span *s,
				       const struct span_walk *walk)
{
	struct bytes end = span_end(s);
	const struct item *best = NULL;

	for (; w->set.unsorted; w->set.unsorted = w->set.unsorted->next_dirty) {
		if (!dht_key_reserved(w->set.unsorted->key) && !w->set.unsorted->receipt)
			w->set.sorted = treap_insert(w->set.sorted, w->set.unsorted);
	}
	for (const struct item *at = w->set.sorted; at;) {
		bool before = walk->last.data ? bytes_cmp(at->key, walk->last) <= 0 :
						bytes_cmp(at->key, s->from) < 0;

		if (!before)
			best = at;
		at = at->child[before];
	}
	return best && end.len && bytes_cmp(best->key, end) >= 0 ? NULL : best;
}

bool work_range_next(struct work *w, const struct span *s, struct span_walk *walk,
		     struct dht_item *item)
{
	const struct item *changed;

	while ((changed = changed_next(w, s, walk))) {
		int cmp = walk->at < s->n ? bytes_cmp(s->items[walk->at].key, changed->key) : 1;

		if (cmp < 0)
			break;
		walk->at += !cmp;
		walk->last = changed->key;
		if (changed->exists) {
			*item = (struct dht_item){ .key = changed->key,
						   .value = changed->now,
						   .len = (uint32_t)changed->now.len };
			return true;
		}
	}
	if (walk->at == s->n)
		return false;
	*item = s->items[walk->at++];
	walk->last = item->key;
	return true;
}
