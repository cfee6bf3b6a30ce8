// SPDX-License-Identifier: GPL-2.0-or-later
/* When a manager commits thriftily, with which voters, and what it does if that fails. */
#include <kv/coordinator/thrifty/thrifty.h>

/* No transaction is thrifty for this long after an owner has failed one. */
#define PAUSE_NS (250 * ENV_MS)
/* Time between two searches for an owner that is no voter. */
#define SEEK_NS	 (50 * ENV_MS)

static void pause_all(struct txns *t)
{
	t->thrifty.paused_until_ns = env_now(t->env) + PAUSE_NS;
}

/* The manager's own class and those after it, so that the managers share the work evenly. */
static uint32_t voters_choose(const struct txns *t, uint32_t usable)
{
	const struct ring_arc *arc = ring_arc(t->ring);
	uint32_t classes = ring_replicas(t->ring), class = arc ? arc->class : 0, voters = 0;

	for (uint32_t missing = classes / 2 + 1; missing; class = (class + 1) % classes) {
		voters |= usable & 1u << class;
		missing -= usable >> class & 1;
	}
	return voters;
}

uint32_t thrifty_begin(struct txn *txn, uint32_t usable)
{
	const struct txn_part *p = txn->part;
	struct txns *t = txn->txns;
	struct bytes scope;
	uint32_t voters;

	if (txn->part_n > 1 || txn->large || txn->unthrifty || p->read || p->clears ||
	    ring_replicas(t->ring) < 3 || txn->phase_ns < t->thrifty.paused_until_ns ||
	    !txn_large_known(t))
		return 0;
	xassert(ring_bits(usable) > ring_replicas(t->ring) / 2);
	voters = voters_choose(t, usable);
	scope = thrifty_scope_make(txn, voters, p->spared);
	if (!scope.len)
		return 0;
	txn->scope = scope;
	t->count.thrifty++;
	return voters;
}

bool thrifty_repeats(struct txn *txn)
{
	if (!thrifty_voters(txn->scope) || txn->settler)
		return false;
	txn->txns->count.thrifty_aborts++;
	/* It has lost a conflict, which the client must know to queue for the key. */
	for (uint32_t c = 0; c < ring_replicas(txn->txns->ring); c++) {
		uint8_t vote = txn->part->leg[c]->vote;

		if (vote == WIRE_TXN_STATE_LOCKED || vote == WIRE_TXN_STATE_REFUSED)
			return false;
	}
	if (!txn->conflict)
		pause_all(txn->txns);
	txn->unthrifty = true;
	return true;
}

void thrifty_owner_doubt(struct txns *t, uint8_t class, struct bytes key)
{
	uint64_t now = env_now(t->env);

	if (now < t->thrifty.seek_ns)
		return;
	t->thrifty.seek_ns = now + SEEK_NS;
	dht_cache_seek(t->dht, class, key);
}

void thrifty_install_refused(struct txns *t, const struct env_peer *from, uint8_t status)
{
	t->count.installs_refused++;
	pause_all(t);
	if (status != WIRE_DHT_STATUS_BUSY)
		dht_owner_drop(t->dht, &from->id);
}
