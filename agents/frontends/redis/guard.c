// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What a transaction guards after it has lost (api/guard.h). A collection needs only a guard on its own
 * key, since every writer of an element reads that. A loose command such as FLUSHDB does not
 * validate its ranges, and loses only if it writes.
 */
#include <frontends/redis/redis_priv.h>

static void guard_list(void *ctx, struct dht_guard_list *list)
{
	const struct work *w = ctx;
	const struct span *s;

	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		if (!item->advisory && item->key.data[0] != REDIS_HIDDEN)
			dht_guard_key(list, item->key);
	}
	cds_list_for_each_entry(s, &w->set.spans, node) {
		if (work_strict(w) && span_is_walk(s) && !s->advisory)
			dht_guard_range(list, s->from, span_end(s));
	}
}

static size_t items_bytes(const struct work *w)
{
	size_t bytes = 0;

	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		bytes += item->old.len + (item->dirty ? item->unread + item->now.len : 0);
	}
	return bytes;
}

void guard_begin(struct work *w)
{
	const struct dht_loser loser = { .age = w->retry.age,
					 .tries = w->retry.lost,
					 .keys = w->items_n,
					 .bytes = items_bytes(w),
					 .ranges = work_strict(w) && !cds_list_empty(&w->set.spans),
					 .writes = w->batch.writes || !work_strict(w),
					 .started_ns = w->attempt.started_ns,
					 .deadline_ns = &w->retry.deadline_ns,
					 .list = guard_list,
					 .ctx = w };

	w->r->counters.guards += dht_guard_lost(w->r->config.dht, &w->retry.guard, &loser);
}
