#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# releases: 0.2.0
#
# A virtual node with the clock and random rules of revision 2 moves to revision 5 after an upgrade,
# and replays each request with the rules that it first had.

. "$(dirname "$0")/lib/release.sh"

NET=143 XOS_VNODE_SERVICES=$XOS_TMP/services
. "$compat/lib/vnode.sh"
build_lazy_service
build_service vn-dice

work() {
	for op in jansson library once generator; do
		once 1 active $op && once 1 semi-active $op || return 1
	done
	once 1 dice draw kept-file
}
state() { { read_all active get && read_all semi-active get && read_all dice last; } | xargs; }
agreed='^[0-9]+ [0-9]+ [0-9a-f]{32}$'

for node in 1 2 3; do boot old $node; done
for policy in active semi-active; do create_ready $policy vn-lazy.so config seed policy $policy; done
create_ready dice vn-dice.so
seed=$(read_all dice seed)
matches "$seed" '^[0-9a-f]{16,}$' "the service draws bytes at its start"
must "replicas of the release execute requests" work
before=$(state)
matches "$before" "$agreed" "and agree"
crash_nodes 1 2 3
for node in 1 2 3; do boot new $node; done
is "$(state)" "$before" "new agents replay the log of the release"
run_ok "all groups move to revision 5" eventually at_revision 2 5
must "they execute more requests" work
before=$(state)
matches "$before" "$agreed" "and agree"
run_ok "a replica takes a snapshot" eventually ctl 2 vnode snapshot dice
crash_nodes 1 2 3
for node in 1 2 3; do boot new $node; done
is "$(state) $(read_all dice seed)" "$before $seed" "the log replays across the change, and start keeps its bytes"
must "they execute more requests" work
matches "$(state)" "$agreed" "the snapshot has the revision"
lacks "no replica diverged" 'does not run|differ' "$d"/?/log
done_testing
