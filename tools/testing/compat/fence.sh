#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# A node of the release is dead while two upgraded ones delete a key, and then returns as it is.
# One of 0.2.0 is fenced meanwhile. One of 0.1.0 is not, because it could not discard its data.

. "$(dirname "$0")/lib/dataset.sh"

variant_for 0.2.0 || { skip "a dead node of this release" "only with FULL=1" && done_testing && exit; }

counter() { ctl new 0 -j -s status | jq ".counters.$1"; }
collected() { [ "$(counter gc_removed_fenced)" -gt 0 ]; }
one_key() { [ "$(redis 2 keys '*')" = kept ]; }

must "a grid of the release starts" grid_up old group-key
for node in 0 1; do
	must "node $node stops" grid_stop TERM $node
	sed -i 's/^\[grid\]$/&\ncollect-seconds = 1\nfence-seconds = 2/' "$g/$node/xosd.conf"
	must "it starts as the new version" grid_start new $node
done
must "a key is stored" eventually ctl old 2 key put gone 1
must "and another" eventually ctl old 2 key put kept 1
must "the old node dies" grid_stop KILL 2
must "a key is deleted" eventually ctl new 0 key del gone
if [ "$XOS_RELEASE" = 0.1.0 ]; then
	run_fail "the tombstone stays" wait_until 15 collected
	is "$(counter gc_fences)" 0 "and the node is not fenced"
else
	must "the tombstone is removed" eventually collected
fi
must "the old node returns" grid_start old 2
must "another node stops" grid_stop TERM 1
must "only the remaining key is left" eventually one_key
done_testing
