/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the routing table and of gossip. They hold between events. */
#ifndef _XOS_OVERLAY_GOSSIP_TESTS_INVARIANTS_H
#define _XOS_OVERLAY_GOSSIP_TESTS_INVARIANTS_H

#include <common/base/assert.h>
#include <overlay/gossip/gossip.h>

/* Each node is in the slot of its key. Slots before the neighbourhood are bounded. */
static inline void trie_check(const struct trie *t)
{
	uint32_t in_slot = 0;

	for (uint32_t i = 0; i < t->n; i++) {
		uint32_t slot = t->mark[i].slot;

		in_slot = i && t->mark[i - 1].slot == slot ? in_slot + 1 : 1;
		xassert(slot == trie_key_slot(&t->key, &t->v[i].key));
		xassert(!i || t->mark[i - 1].slot <= slot);
		xassert(slot >= t->depth || (in_slot <= t->cfg->candidates && !trie_lost(t, slot)));
		xassert(trie_find(t, &t->v[i].peer.id) == i &&
			!xos_id_eq(&t->v[i].peer.id, &t->self));
	}
	xassert(t->depth == TRIE_BITS || trie_near(t) <= t->cfg->near_max);
}

static inline void gossip_check(const struct gossip *g)
{
	trie_check(&g->trie);
	xassert(!trie_key_differs(&g->trie.key, &g->self.key));
	xassert(!g->find_id || env_timer_armed(&g->find_timer));
	for (uint32_t i = 0; i < g->sample.n; i++)
		xassert(!xos_id_eq(&g->sample.v[i].peer.id, &g->self.peer.id));
}

#endif
