/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of an owner's watches and change streams. They hold between events. */
#ifndef _XOS_KV_REPLICA_WATCH_TESTS_INVARIANTS_H
#define _XOS_KV_REPLICA_WATCH_TESTS_INVARIANTS_H

#include <kv/api/watch.h>
#include <kv/replica/watch/watch_priv.h>

/* Watches expire in the order of their list, and a node has at most one for a key. */
static inline void hints_check(struct dht *dht)
{
	struct dht_hints *all = dht->hints;
	struct hint *h, *other;
	uint64_t until_ns = 0;
	uint32_t n = 0;

	cds_list_for_each_entry(h, &all->watches, node) {
		uint32_t same = 0;

		xassert(until_ns <= h->until_ns);
		until_ns = h->until_ns;
		index_for_each_hash(other, &all->by_key, h->by_key.hash, by_key)
			same += xos_id_eq(&other->from.id, &h->from.id);
		xassert(same == 1);
		n++;
	}
	xassert(until_ns <= env_now(dht->env) + DHT_WATCH_NS);
	xassert(n == all->pool.used && n == all->by_key.n);
}

/* Unsent changes are within the stream's range, and a timer will send them. */
static inline void listener_check(const struct reporter *r, const struct listener *l)
{
	size_t at = 0;

	xassert(!l->keys.len || env_timer_armed(&r->timer));
	while (at < l->keys.len) {
		struct bytes key =
			bytes_of(l->mem + at + CHANGE_KEY, be16_load(l->mem + at + CHANGE_LEN));

		xassert(bytes_cmp(key, l->from) >= 0 && bytes_cmp(key, l->to) < 0);
		at += CHANGE_KEY + key.len;
	}
	xassert(at == l->keys.len);
}

static inline void reporter_check(const struct reporter *r)
{
	const struct listener *l, *other;
	uint32_t n = 0;

	cds_list_for_each_entry(l, &r->listeners, node) {
		listener_check(r, l);
		cds_list_for_each_entry(other, &r->listeners, node)
			xassert(other == l || other->stream != l->stream ||
				!xos_id_eq(&other->peer.id, &l->peer.id));
		n++;
	}
	xassert(n == r->pool.used);
}

#endif
