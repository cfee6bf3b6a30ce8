/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the node needs of the runner. Its clients use txn_run_start() and txn_put_start(). */
#ifndef _XOS_KV_RUNNER_RUNNER_H
#define _XOS_KV_RUNNER_RUNNER_H

#include <kv/api/node_txn.h>

size_t runner_arena_size(const struct txn_config *cfg);
void runner_init(struct arena *arena, const struct txn_home *home, const struct txn_config *cfg,
		 struct txns *txns);

/* A user may have the outcomes of @share idempotency IDs, each of which counts for @retention_ns. */
void runner_ids_set(struct txns *txns, uint64_t share, uint64_t retention_ns);

/*
 * The codec of single writes and of sessions. Only steps with this one, or with none, are forwarded.
 * It must behave the same on all nodes.
 */
void runner_codec_set(struct txns *txns, const struct txn_codec *codec);
const struct txn_codec *runner_codec(struct txns *txns);

#endif
