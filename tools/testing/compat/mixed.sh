#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: last
#
# Nodes of the release and of this tree serve one grid. Each version reads what the other wrote, delivers
# its messages, admits its nodes, and rebuilds a replica from it. rolling.sh has the upgrade under load.

. "$(dirname "$0")/lib/dataset.sh"

keys=3000
fill() {
	seq -f "k%g $(printf %0100d 0)" $keys | xargs -n 200 echo MSET | redis_all 0
}
push() { python3 -B "$XOS_TOP/tools/testing/host/lib/redis_push.py" "$(grid_address)" "$@"; }
understood() { # node
	ctl new "$1" -j -s status | jq -en 'input.counters |
		[.node_unknown, .ring_strange, .dht_strange, .txn_strange, .pubsub_strange] | debug | all(. == 0)'
}
upgrade() { grid_stop TERM "$1" && grid_start new "$1"; } # node

rebuild() { # version, node
	must "node $2 fails" grid_stop KILL "$2"
	find "$g/$2/data" -mindepth 1 -maxdepth 1 ! -name credentials -exec rm -r {} +
	must "it serves again without its data, as the $1 version" grid_start "$1" "$2"
	must "having copied all keys" counted "$1" "$2" ring_claim_items $keys
}

mixed_grid() { # kind
	local kind=$1

	must "$kind: a grid of the release starts" grid_up old "$kind"
	must "$kind: it stores keys of many pages" fill
	must "$kind: node 1 is upgraded" upgrade 1
	must "$kind: node 2 stops, so that each quorum has both versions" grid_stop TERM 2
	must "$kind: the new node stores a data set" write_set new 1 mixed
	must "$kind: node 2 returns" grid_start old 2
	must "$kind: it reads what the new node wrote" record_set old 2 mixed
	must "$kind: an old node publishes to many channels of the new one" push many subscribe 500 1 0
	must "$kind: and to many patterns" push many psubscribe 200 1 0
	must "$kind: the new node publishes to an old one" push many subscribe 3 2 1
	must "$kind: old nodes leave no client's cache stale" push cache 1 1 1
	run_ok "$kind: the new node has understood every message" understood 1
	# Node 1 alone stores the attribute of the data set, so another node is rebuilt.
	rebuild old 2
	rebuild new 2
	check_set new 2 mixed "$kind: the rebuilt node reads the same as the old one"
	run_ok "$kind: it has understood every message" understood 2
	# In a secure grid node 0, still old, issues its certificate.
	must "$kind: a new node joins through an old one" grid new add
	must "$kind: and takes its share" eventually grid_serves
}

mixed_grid secure
if full; then
	grid old down
	mixed_grid group-key
	must "node 0 is upgraded" upgrade 0
	must "a node of the release joins through it" grid old add
	must "and takes its share" eventually grid_serves
	check_set old 4 mixed "it reads the data"
fi
done_testing
