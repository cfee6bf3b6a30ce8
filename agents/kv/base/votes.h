/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the states of stored votes mean, for all who read records. */
#ifndef _XOS_KV_BASE_VOTES_H
#define _XOS_KV_BASE_VOTES_H

#include <common/wire/generated/dht.h>

/**
 * dht_vote_holds() - does a vote in this state hold its key against others?
 * @state: enum wire_dht_vote_state
 *
 * Return: true when it does: the transaction may be committed, and is not known to be.
 */
static inline bool dht_vote_holds(uint8_t state)
{
	return state == WIRE_DHT_VOTE_STATE_PREPARED || state == WIRE_DHT_VOTE_STATE_HELD;
}

/*
 * Was a newer write than the item given up here? It may have been committed all the same, and
 * forgotten: the other owners have it by now, but need not have had it when they answered before.
 */
static inline bool dht_given_up(const struct wire_dht_stored *s)
{
	return s->given_up > s->counter;
}

#endif
