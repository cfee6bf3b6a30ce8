#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.3.0+
# quick: last
#
# Two nodes fence a dead third one and collect the tombstone of a key that it still has on disk.
# The key stays deleted when the node returns, whichever version stored the fence.

. "$(dirname "$0")/lib/grid.sh"

export XOS_GRID_CONF='collect-seconds = 1'
keys_at() { redis_all "$1" <<<'KEYS *'; }

start_grid() {
	must "a grid of the release starts" grid_up old group-key
	must "it stores two keys" redis_all 2 <<<'MSET gone doomed-value kept 1'
	must "which reach node 2" eventually grep -raq doomed-value "$g/2/data"
}

# The time is short only meanwhile, so that a slow restart fences no other node.
fence_node_2() { # version of the other nodes
	must "node 2 dies" grid_stop KILL 2
	must "fences are hastened" eventually ctl "$1" 0 config set grid.fence-seconds 2
	must "a key is deleted" redis_all 0 <<<'DEL gone'
	for i in 0 1; do must "node $i removes the tombstone" eventually counted "$1" $i gc_removed_fenced; done
	must "the default time applies again" eventually ctl "$1" 0 config unset grid.fence-seconds
}

start_grid
fence_node_2 old
must "the other nodes die" grid_stop KILL 0 1
for i in 0 2; do must "node $i starts as the new version" grid new start $i; done
must "node 2 learns of the release's fence" eventually grep 'this node was fenced' "$g/2/log"
if release_since 0.4.0; then
	is "$(keys_at 2)" kept "it serves with one other node, without the deleted key"
else
	# A fence of 0.3.0 ends only with a majority of the other replicas.
	run_fail_with 'no response|unavailable|try again' "it does not serve the deleted key" \
		ctl new 2 -w 1000 key get gone
fi
must "node 1 returns" grid_start new 1
must "and stops again" grid_stop TERM 1
is "$(keys_at 2)" kept "only the remaining key is left"

if full && release_is_last; then
	grid old down
	start_grid
	for node in 0 1; do
		must "node $node stops" grid_stop TERM $node
		must "it starts as the new version" grid_start new $node
	done
	fence_node_2 new
	must "the old node returns" grid_start old 2
	must "another node stops" grid_stop TERM 1
	is "$(keys_at 2)" kept "only the remaining key is left"
fi
done_testing
