// SPDX-License-Identifier: GPL-2.0-or-later
#include "cores.h"

#include <stdlib.h>

#include <common/suspect/tests/invariants.h>
#include <kv/coordinator/hot/tests/invariants.h>
#include <kv/coordinator/read/tests/invariants.h>
#include <kv/coordinator/tests/invariants.h>
#include <kv/gc/tests/invariants.h>
#include <kv/replica/repair/tests/invariants.h>
#include <kv/replica/tests/invariants.h>
#include <kv/replica/watch/tests/invariants.h>
#include <kv/rpc/tests/invariants.h>
#include <kv/runner/forward/tests/invariants.h>
#include <kv/runner/tests/invariants.h>
#include <overlay/ring/placement/tests/invariants.h>
#include <overlay/ring/reconfigure/tests/invariants.h>
#include <overlay/ring/stream/tests/invariants.h>
#include <overlay/ring/tests/invariants.h>
#include <overlay/ring/witness/tests/invariants.h>
#include <pubsub/tests/invariants.h>

#include "machine.h"
#include "publog.h"
#include "rediswork.h"

#define CHECK_EVERY 128

bool check_cores_due(uint64_t hash)
{
	static int all = -1;

	if (all < 0)
		all = getenv("XOS_CHECK_ALL") != NULL;
	return all || (hash >> 32) % CHECK_EVERY == 0;
}

void check_cores(const struct machine *m)
{
	const struct pubwork *work = m->sim->pubwork;

	suspect_check(node_ring(m->node)->suspect);
	ring_check(node_ring(m->node));
	placement_check(node_ring(m->node));
	streams_check(node_ring(m->node));
	witness_check(node_witness(m->node));
	reconfigure_check(node_ring(m->node));
	replica_check(node_dht(m->node)->replica);
	repair_check(node_dht(m->node)->repair);
	hints_check(node_dht(m->node));
	reporter_check(node_dht(m->node)->reporter);
	reads_check(node_dht(m->node));
	hot_check(node_hot(m->node));
	rpc_check(node_dht(m->node)->rpc);
	txns_check(node_txns(m->node));
	runner_check(txns_runner(node_txns(m->node)));
	forwarder_check(txns_forwarder(node_txns(m->node)));
	gc_check(node_gc(m->node), witness_phase(node_witness(m->node)) == WITNESS_RUNNING);
	rediswork_check_engine(m);
	pubsub_check(node_pubsub(m->node));
	for (uint32_t i = 0; work && i < PUBWORK_CLIENTS; i++) {
		const struct pubwork_client *c = &work->client[i];

		if (c->busy && c->machine == m && c->sub.feed)
			pubsub_feed_check(node_pubsub(m->node), c->sub.feed);
	}
}
