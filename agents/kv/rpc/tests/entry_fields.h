/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Set the has_ members of an entry, so that a test can encode it as a txn-ask or a dht-read. */
#ifndef _XOS_KV_RPC_ENTRY_FIELDS_H
#define _XOS_KV_RPC_ENTRY_FIELDS_H

#include <kv/rpc/entry.h>

static inline void entry_ask_complete(struct wire_txn_ask *m)
{
	m->has_age = m->what < WIRE_TXN_WHAT_DECIDE;
	m->has_want_counter = m->has_want_writer = m->read;
	m->has_digest = m->range;
	m->has_round = m->round;
	m->has_proposer = m->proposer;
	m->has_nonce = m->nonce;
	m->has_delta_head = m->has_delta_tail = m->has_delta_sum = m->has_delta;
	m->has_except = m->has_spared;
	m->read |= m->has_spared;
}

static inline void entry_read_complete(struct wire_dht_read *m)
{
	m->has_at = m->at;
	m->has_age = m->age;
	m->has_turn_us = m->turn_us;
	m->chunks = true;
}

#endif
