/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Thrifty commits: a blind write of one key commits in one round with the votes of a majority that its
 * manager names beforehand, the voters. The other owners get only the result. Recovery that reaches
 * too few voters makes up a majority with late votes. See Documentation/design/txn.rst.
 */
#ifndef _XOS_KV_COORDINATOR_THRIFTY_THRIFTY_H
#define _XOS_KV_COORDINATOR_THRIFTY_THRIFTY_H

#include <kv/coordinator/txn_priv.h>

/* First byte of the scope of a thrifty transaction. A txn-scope starts with 0. */
#define THRIFTY_MARK	   0xff
/* The mark, the voters, and the length of the spared prefix. */
#define THRIFTY_SCOPE_HEAD 3

/* Return: a bit for each voter's class; 0 if the transaction is not thrifty. */
static inline uint32_t thrifty_voters(struct bytes scope)
{
	return scope.len >= THRIFTY_SCOPE_HEAD && scope.data[0] == THRIFTY_MARK ? scope.data[1] : 0;
}

/* scope.c */
/* Return: the scope, in the memory of @txn; empty without memory. @spared may be NULL. */
struct bytes thrifty_scope_make(struct txn *txn, uint32_t voters, const struct txn_spared *spared);
/* Is it forbidden for the write to replace @value? */
bool thrifty_spares(struct bytes scope, struct bytes value);

/* manager.c */
/* Make @txn thrifty if it may be. @usable: the classes to choose from. Return: the voters, or 0. */
uint32_t thrifty_begin(struct txn *txn, uint32_t usable);
/* The transaction is aborted. Return: true if its client is not told, and it is tried again. */
bool thrifty_repeats(struct txn *txn);
/* The owner of @key in @class, which is no voter, may have been replaced. */
void thrifty_owner_doubt(struct txns *t, uint8_t class, struct bytes key);
/* An owner has not stored a result. @status: enum wire_dht_status. */
void thrifty_install_refused(struct txns *t, const struct env_peer *from, uint8_t status);

/* owner.c */
/* Complete the answer to a promise about @v in t->record, and cast a late vote if @q allows one. */
void thrifty_promise(struct txns *t, const struct wire_txn_ask *q, struct wire_dht_vote *v,
		     struct wire_txn_answer *a);
/* The voters that a copy of @v from @class shows to have voted, besides that class itself. */
uint8_t thrifty_copied_voters(const struct wire_dht_vote *v, uint8_t class);

/* recover.c */
/*
 * What a ballot may propose. @promised: a majority. @accepted: the value of the highest ballot, or -1.
 * Return: 1 to commit, 0 to abort, -1 if it is not known yet.
 */
int thrifty_value(struct txn *txn, uint32_t promised, int accepted);
/* Add the request for a late vote to a promise, if this node holds the key for the transaction. */
void thrifty_offer(const struct txn_leg *leg, struct wire_txn_ask *m);

#endif
