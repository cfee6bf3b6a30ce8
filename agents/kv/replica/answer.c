// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Answers of an owner that wait until its change is durable. Equal answers for consecutive parts of a
 * transaction become one. It is sent after the last of their changes, as the store reports in order.
 */
#include <kv/coordinator/txn_priv.h>

static void write_done(void *ctx, int status)
{
	struct txn_write *w = ctx;
	struct txns *t = w->txns;

	/* After a failed sync nothing is said; the store is at its end. */
	if (!status && !w->silent)
		ring_link_send(t->link, &wire_txn_answer_msg, &w->answer, &w->to, true);
	if (t->answering == w)
		t->answering = NULL;
	pool_put(&t->writes, w);
}

/* The client has its answer when the votes are durable, unless they are those of a batch. */
static bool ask_lazy(const struct wire_txn_ask *q)
{
	return q->lazy || (q->what >= WIRE_TXN_WHAT_DECIDE && !q->release);
}

/* A write for the request that is being served. Return: NULL if too many are waiting. */
struct txn_write *txn_write_new(struct txns *t, const struct env_peer *to,
				const struct wire_txn_answer *a, bool silent)
{
	struct txn_write *w = pool_get(&t->writes);

	if (!w)
		return NULL;
	w->ticket = (struct store_ticket){ .done = write_done, .ctx = w, .lazy = ask_lazy(t->ask) };
	w->txns = t;
	w->silent = silent;
	if (silent)
		return w;
	w->to = *to;
	w->answer = *a;
	xassert(a->epochs.len <= sizeof(w->epochs));
	memcpy(w->epochs, a->epochs.data, a->epochs.len);
	w->answer.epochs.data = w->epochs;
	return w;
}

/* A stored vote or decision is answered with no other attributes than these. */
static bool answer_continues(const struct txn_write *before, const struct txn_write *w)
{
	const struct wire_txn_answer *a = &before->answer, *b = &w->answer;

	return a->op == b->op && b->part == a->part + a->more_parts + 1 && a->class == b->class &&
	       a->what == b->what && a->state == b->state && a->given_up == b->given_up &&
	       a->epoch == b->epoch && bytes_eq(a->epochs, b->epochs) &&
	       xos_id_eq(&before->to.id, &w->to.id);
}

/* The store has accepted the write. */
void txn_write_submitted(struct txn_write *w)
{
	struct txns *t = w->txns;
	struct txn_write *before = t->answering;

	if (w->silent || !t->ask->takes_more ||
	    (t->ask->what != WIRE_TXN_WHAT_PREPARE && t->ask->what != WIRE_TXN_WHAT_DECIDE))
		return;
	t->answering = w;
	if (!before || !answer_continues(before, w))
		return;
	before->silent = true;
	w->answer.part = before->answer.part;
	w->answer.more_parts = before->answer.more_parts + 1;
	w->answer.has_more_parts = true;
}
