/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of reads from kernels, and of the item table. They hold between events. */
#ifndef _XOS_KV_COORDINATOR_HOT_TESTS_INVARIANTS_H
#define _XOS_KV_COORDINATOR_HOT_TESTS_INVARIANTS_H

#include <kv/coordinator/hot/hot_priv.h>

/* The count must be exact: while it is 0, writes invalidate nothing. */
static inline void hot_table_check(const struct hot *hot)
{
	const struct xos_lookup_items *table = hot->host.table;
	uint32_t sets = hot->host.capacity / XOS_LOOKUP_WAYS, valid = 0;

	for (uint32_t i = 0; i < sets; i++) {
		const struct xos_lookup_set *set = &table->set[i];

		for (int way = 0; way < XOS_LOOKUP_WAYS; way++) {
			const struct xos_lookup_item *item = &set->item[way];

			if (item->seq & 1 || item->generation != table->generation)
				continue;
			/* A write finds the item by its tag, and only the first with that tag. */
			xassert(set->tag[way] == item->id[0] && item->id[0] % sets == i);
			for (int earlier = 0; earlier < way; earlier++)
				xassert(set->tag[earlier] != set->tag[way]);
			xassert(item->head_len <= item->len && item->len <= XOS_LOOKUP_DATA_MAX);
			valid++;
		}
	}
	xassert(valid == table->count);
}

/* No node holds more than two sessions. The slots after the first unused one were never taken. */
static inline void hot_grants_check(const struct hot *hot)
{
	uint64_t now = env_now(hot->dht->env);

	for (uint32_t i = 0; i < XOS_LOOKUP_SESSIONS_MAX && hot->grant[i].end_ns; i++) {
		uint32_t sessions = 0;

		for (const struct hot_grant *g = hot->grant; g <= hot->grant + i; g++)
			sessions += g->end_ns > now && xos_id_eq(&g->holder, &hot->grant[i].holder);
		xassert(sessions <= 2);
	}
}

/* A read has one request in flight for each reply that it lacks, and each request can time out. */
static inline void hot_calls_check(const struct hot *hot)
{
	const struct hot_call *call;
	uint32_t owned = 0, listed = 0;

	for (const struct hot_probe *p = hot->probe; p < hot->probe + HOT_PROBES_MAX; p++) {
		uint32_t sent = 0;

		for (uint32_t i = 0; i < QUORUM_MAX; i++)
			sent += p->call[i].hot != NULL;
		xassert(p->task ? sent && p->n + sent == p->needed : !sent);
		owned += sent;
	}
	for (uint32_t i = 0; i < RING_CLASSES_MAX; i++)
		owned += hot->owner_call[i].hot != NULL;
	cds_list_for_each_entry(call, &hot->calls, node) {
		xassert(call->hot == hot && env_timer_armed(&call->timer));
		xassert(call->peer >= hot->peer && call->peer < hot->peer + hot->peers_n);
		listed++;
	}
	xassert(listed == owned);
}

static inline void hot_check(const struct hot *hot)
{
	if (hot->host.table)
		hot_table_check(hot);
	hot_grants_check(hot);
	hot_calls_check(hot);
}

#endif
