// SPDX-License-Identifier: GPL-2.0-or-later
/* The coordinator's side of kv/api/attempt.h. */
#include <kv/coordinator/txn_priv.h>

void txn_hint(struct txn *txn, const struct txn_hints *hints)
{
	txn->table.keys_max = TXN_KEYS_MAX + hints->has_id;
	txn->table.bytes_max = TXN_BYTES_MAX + TXN_BYTES_SLACK;
	txn->seen = hints->seen;
	txn->exec.repeat_only = hints->repeat_only;
	txn->exec.long_len = hints->long_len;
	txn->exec.takes_turns = hints->writes;
	txn->exec.reads_only = !hints->writes;
	txn->exec.reads_first = hints->reads_first;
	txn->exec.may_guess = hints->may_guess;
	txn->exec.again = hints->again;
	txn->exec.patient = hints->patient;
	txn->vote.lazy = hints->lazy;
}

static void guard_list(void *ctx, struct dht_guard_list *list)
{
	struct txn *txn = ctx;

	for (uint32_t i = 0; i < txn->table.key_n; i++) {
		const struct txn_part *p = txn_part_at(txn, i);

		if (p->range)
			dht_guard_range(list, p->key, p->end);
		else if (!dht_key_internal(p->key))
			dht_guard_key(list, p->key);
	}
}

struct txn_report txn_report(struct txn *txn)
{
	return (struct txn_report){ .seen = txn->seen,
				    .extended_ns = txn->extended_ns,
				    .guarded = txn->vote.guarded,
				    .guessed = txn->exec.guessed,
				    .loser = { .keys = txn->table.key_n,
					       .bytes = txn->table.read_bytes +
							txn->table.write_bytes,
					       .ranges = txn->table.piece_n,
					       .writes = !txn->exec.reads_only,
					       .started_ns = txn->started_ns,
					       .list = guard_list,
					       .ctx = txn } };
}

struct txn_counters *txns_attach(struct txns *t, const struct txn_upcalls *up)
{
	t->up = *up;
	return &t->count;
}

struct runner *txns_runner(const struct txns *t)
{
	return t->up.runner;
}

void txn_delete_hidden(struct txns *t, struct bytes key, uint64_t above)
{
	t->up.delete_hidden(t->up.runner, key, above);
}

uint64_t txns_distance_ns(const struct txns *t)
{
	return t->dht->farthest_ns;
}
