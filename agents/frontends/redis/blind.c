// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Writes without a read. A string that replaces a string needs nothing of the old value, so the first
 * attempt leaves it to the owners to check that the key is not a collection. If it is one, or if
 * another node writes it too, the attempt loses and the next one reads.
 */
#include <frontends/redis/redis_priv.h>

/* Only reads enter a key's wait queue, so a key is read first for this long after a conflict. */
#define CONTENDED_NS (200 * ENV_MS)

static struct contended *slot_of(const struct item *item)
{
	return &item->work->r->contended[item->index.hash % CONTENDED_KEYS];
}

void work_contended(struct work *w)
{
	uint64_t until_ns = env_now(w->r->config.env) + CONTENDED_NS;

	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		if (item->dirty && item->key.data[0] != REDIS_HIDDEN)
			*slot_of(item) = (struct contended){ item->index.hash, until_ns };
	}
}

bool work_blind(struct work *w, struct bytes key)
{
	const struct contended *c;
	struct item *item;

	/* Quotas count new keys. */
	if (w->retry.lost || !cds_list_empty(&w->r->holds))
		return false;
	item = work_item(w, key);
	if (!item || item->wanted || item->known)
		return false;
	c = slot_of(item);
	/* An earlier write of this pass may have relied on it, and the table changes between slices. */
	item->blind |= c->hash != item->index.hash || w->attempt.started_ns >= c->until_ns;
	return item->blind;
}
